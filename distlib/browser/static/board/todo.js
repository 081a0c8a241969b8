/* Attach the to-do list to a card: beside it if its row has room, and otherwise on the side of the network. If that would
 * leave a narrow board no room for the envelopes or the tableau, the list covers the text nearest to its card until it is finished. */
"use strict";
(() => {
  const TODO_PIXELS = 246; // the room that a to-do list needs beside a card
  const TODO_GAP = 11; // between a to-do list and its card, as in board.css
  const TRAY_PIXELS = 78; // the room that a tray needs for one row of envelopes

  dsBoard.placeTodo = (view, id, hasMail) => {
    const { todo, mail } = view;
    const { element } = view.cards.get(id);
    const [card, area] = [element, view.network].map((part) => mail.box(part));
    const neighbours = [...element.parentNode.children].filter((other) => other !== element).map((other) => mail.box(other));
    const roomTo = (way) => {
      const walls = neighbours.filter(({ x }) => way * (x - card.x) > 0).map(({ x, width }) => way * x - width / 2);
      return Math.min(way * area.x + area.width / 2, ...walls) - way * card.x - card.width / 2;
    };
    const way = roomTo(1) > roomTo(-1) ? 1 : -1;
    const isBeside = roomTo(way) >= TODO_PIXELS;
    const { place: before } = todo.dataset;
    const [row, place] = [card.y < area.y ? "upper" : "lower", isBeside ? (way > 0 ? "right" : "left") : "network"];
    Object.assign(todo.dataset, { hue: view.cast.hue(id), row, place });
    todo.style.setProperty("--db-room", `${roomTo(way) - TODO_GAP}px`);

    const { offsetWidth: width, offsetHeight: height } = todo;
    const isCramped = area.height < height + TODO_GAP + TRAY_PIXELS * (hasMail ? 2 : 1);
    const fitsAbove = row === "upper" && view.stage.getBoundingClientRect().top - view.root.getBoundingClientRect().top >= height + TODO_GAP;
    const fitsBelow = row === "lower" && height <= view.note.offsetHeight + 2 * TODO_GAP;
    const hidesTableau = view.tableau?.isShown && area.height < height + TRAY_PIXELS * (hasMail ? 2 : 1) + dsBoard.Tableau.BAND_PIXELS;
    const refuge = before ?? ((isCramped || (hidesTableau && (fitsAbove || fitsBelow))) && (fitsAbove ? "above" : "note"));
    if (view.isNarrow && ["above", "note"].includes(refuge)) todo.dataset.place = refuge;
    const centre = card.x - area.x + area.width / 2;
    const wish = centre - width / 2 + (isBeside ? way * ((card.width + width) / 2 + TODO_GAP) : 0);
    const left = Math.max(0, Math.min(area.width - width, wish));
    view.note.style.translate = "none"; // a message floats above its usual place, and the list mustn't follow it
    const note = mail.box(view.note);
    view.note.style.translate = "";
    const lengths = {
      left,
      pointer: centre - left,
      "to-card": Math.abs(card.y - area.y) + (card.height - area.height) / 2, // from the network to the card's far edge
      "to-note": note.y - area.y - (note.height + area.height) / 2,
      "note-height": note.height,
    };
    for (const [name, length] of Object.entries(lengths)) todo.style.setProperty(`--db-${name}`, `${length}px`);
  };
})();
