/* Bring the reader back to where they were: reopen their folds for the rest of the visit (see store.js), and keep their
 * paragraph when they change language. After a reload, the browser restores the scroll position by itself. */
"use strict";
book.bookmark = (() => {
  const READING_LINE = 160; // as in place.js
  const BLOCKS = "h1, h2, h3, h4, p, li, dt, tr, summary, figure, pre, div.math, .cell, .replay-place";

  /* Return the elements of the text that match a selector, each under a name that it has in both editions: its section's
   * anchor, and its position in that section. Other scripts add to the page later, and the bet already has. */
  const named = (selector) => {
    const elements = [...document.querySelectorAll(`article :is(${selector}):not(.bet-told *)`)];
    const sections = Map.groupBy(elements, (element) => element.closest("section")?.id);
    return new Map([...sections].flatMap(([id, members]) => members.map((element, place) => [`${id} ${place}`, element])));
  };
  const folds = named("details");
  const blocks = named(`:is(${BLOCKS}):not(:is(.cell, figure, tr) *)`);

  const wereOpen = book.visit.get("folds") ?? [];
  for (const name of wereOpen) folds.get(name)?.setAttribute("open", "");
  book.visit.keep("folds", () => [...folds.keys()].filter((name) => folds.get(name).open));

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
    const { top, height } = blocks.get(name).getBoundingClientRect();
    scrollBy({ top: top + share * height - gap - READING_LINE, behavior: "instant" });
  };

  let carried;
  const place = book.visit.get("place");
  if (blocks.has(place?.name)) addEventListener("DOMContentLoaded", () => book.holdInView(() => scrollTo(place)));
  book.visit.keep("place", () => carried);
  addEventListener("pageshow", () => (carried = undefined));
  return {
    /* Note the reader's place for the other edition, which is about to open. */
    carry: () => (carried = scrollY > 0 ? currentPlace() : undefined),
  };
})();
