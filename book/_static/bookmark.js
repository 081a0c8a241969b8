/* For the rest of a visit (see store.js), show the text as the reader left it: its folds, its figures and their place in it. */
"use strict";
{
  const READING_LINE = 160; // as in place.js
  const BLOCKS = "h1, h2, h3, h4, p, li, dt, tr, summary, figure, pre, div.math, .cell, .replay-place";

  /* Return the elements of the text that match a selector, each under a name that it has in both editions: its section's
   * anchor, and its position in that section. Other scripts add to the page later, and the bet already has. */
  const named = (selector) => {
    const elements = [...document.querySelectorAll(`article :is(${selector}):not(.bet-told *)`)];
    const sections = Map.groupBy(elements, (element) => element.closest("section")?.id);
    return new Map([...sections].flatMap(([id, members]) => members.map((element, place) => [`${id} ${place}`, element])));
  };
  /* Keep the state that `read` finds in each element, and give it back through `write`. */
  const keepEach = (key, elements, read, write) => {
    for (const [name, state] of book.visit.get(key) ?? []) if (elements.has(name)) write(elements.get(name), state);
    book.visit.keep(key, () => [...elements].map(([name, element]) => [name, read(element)]));
  };

  keepEach("folds", named("details"), (fold) => fold.open, (fold, isOpen) => (fold.open = isOpen));

  /* A figure's own scripts redraw it on "input", and one that replays a simulation runs it to the end. See distlib/figures. */
  const dialsOf = (figure) => [...figure.querySelectorAll(".ds-dial > input")];
  const readFigure = (figure) => ({
    positions: dialsOf(figure).map((dial) => dial.value),
    hasRun: figure.matches("[data-state]:not([data-state=ready])"),
  });
  const writeFigure = (figure, { positions, hasRun }) => {
    const tell = (part) => part.dispatchEvent(new Event("input", { bubbles: true }));
    for (const [index, dial] of dialsOf(figure).entries()) {
      if (dial.value === (positions[index] ?? dial.value)) continue;
      dial.value = positions[index];
      tell(dial);
    }
    if (hasRun && !readFigure(figure).hasRun) tell(figure);
  };
  keepEach("figures", named("figure.ds-figure"), readFigure, writeFigure);

  const blocks = named(`:is(${BLOCKS}):not(:is(.cell, figure, tr) *)`);
  /* Return the block at the reading line, with the `share` of it that is above that line, or the `gap` between them. */
  const currentPlace = () => {
    const isInnermost = (block) => block.matches(".cell, figure, tr") || !block.querySelector(BLOCKS);
    for (const [name, block] of blocks) {
      const { top, bottom, height } = block.getBoundingClientRect();
      if (bottom <= READING_LINE || !height || !block.checkVisibility() || !isInnermost(block)) continue;
      return { name, share: Math.max(0, READING_LINE - top) / height, gap: Math.max(0, top - READING_LINE) };
    }
    return undefined;
  };
  const scrollTo = ({ name, share, gap }) => {
    if (!blocks.get(name).checkVisibility()) return;
    const { top, height } = blocks.get(name).getBoundingClientRect();
    scrollBy({ top: top + share * height - gap - READING_LINE, behavior: "instant" });
  };

  /* The history may skip to an earlier anchor of the visit, whose position only the browser knows. */
  const { place, path, anchor } = book.visit.get("place") ?? {};
  const isWhereLeft = path !== location.pathname || anchor === location.hash;
  if (isWhereLeft && blocks.has(place?.name)) addEventListener("DOMContentLoaded", () => book.holdInView(() => scrollTo(place)));
  book.visit.keep("place", () => ({ place: scrollY > 0 ? currentPlace() : undefined, path: location.pathname, anchor: location.hash }));
}
