/* The trays that group envelopes by their receiver. A box has a centre and a size, measured as in mail.js. */
"use strict";
(() => {
  const { svg, text } = dsBoard;
  const [RIM, LABEL, SPOUT] = [5, 17, 13]; // around the envelopes, and then on the receiver's side

  /* Return the x nearest to `wish` at which a wire may touch a card. */
  dsBoard.within = (card, wish) => card.x + Math.max(-0.4 * card.width, Math.min(0.4 * card.width, wish - card.x));

  dsBoard.Tray = class {
    static RIM = RIM;
    static LEAD = LABEL + SPOUT; // between a card and the nearest envelope in its tray

    /* Surround the `slots` of the envelopes for the node `to`, and reach as far as the box of its `card`. */
    constructor(to, card, slots) {
      const [{ side }] = slots;
      const xs = slots.flatMap(({ x, width }) => [x - width / 2 - RIM, x + width / 2 + RIM]);
      const ys = slots.flatMap(({ y, height }) => [y - side * (height / 2 + RIM), y + side * (height / 2 + LABEL)]);
      const spout = dsBoard.within(card, (Math.min(...xs) + Math.max(...xs)) / 2);
      xs.push(spout - 2 * SPOUT, spout + 2 * SPOUT);
      const [left, right, top, bottom] = [Math.min(...xs), Math.max(...xs), Math.min(...ys), Math.max(...ys)];
      Object.assign(this, { to, card, side, spout, x: (left + right) / 2, y: (top + bottom) / 2, width: right - left, height: bottom - top });
    }

    /* Return the tray's picture, with its receiver's name and a spout that points at that card. */
    draw(cast) {
      const { to, card, side, spout, x, y, width, height } = this;
      const edge = y + (side * height) / 2;
      const tip = card.y - side * (card.height / 2 + 2);
      return svg(
        "g.tray",
        { "data-hue": cast.hue(to) },
        svg("rect", { x: x - width / 2, y: y - height / 2, width, height, rx: 11 }),
        svg("path.wire", { d: `M${spout},${edge}V${tip - 8 * side}` }),
        svg("path.tip", { d: `M${spout},${tip}l-9,${-11 * side}h18z` }),
        svg("text", { x, y: edge - (side * LABEL) / 2 }, text("addressee", { to: cast.name(to) })),
      );
    }
  };
})();
