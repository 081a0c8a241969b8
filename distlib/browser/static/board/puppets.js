/* The people and the things that act out a story in its scenery. They only repeat what the cards say, so they are hidden
 * from screen readers with the rest of the picture. Their coordinates are those of scenery.js. */
"use strict";
(() => {
  const { el, svg } = dsBoard;
  const PICTURE_WIDTH = 1000; // as in scenery.js
  const THING_SIZE = 56;
  const [HEIGHT, FACE] = [108, 72]; // the height of a person, and of the head and shoulders
  const REACH = 70; // a thing moves aside with the nearest person who is this close
  const HIPS = 26; // the height at which a person's legs begin

  /* The arms and the legs in each pose, as path data. A person stands on the origin. */
  const [ARMS_DOWN, STRAIGHT_LEGS] = ["M-11-50l-8 22M11-50l8 22", "M-6-26v23h-4M6-26v23h4"];
  const POSES = {
    stand: [ARMS_DOWN, STRAIGHT_LEGS],
    walk: ["M-11-50l-12 10l4 10M11-50l8 12l11-4", "M-5-26l-5 13l-10 6M5-26l9 10v13h5"],
    sit: ["M-11-50l-7 14l10 6M11-50l7 14l-10 6", "M-6-26l-8 5v14h-4M6-26l8 5v14h4"],
    wave: ["M-11-50l-8 22M11-50l17-5l5-17", STRAIGHT_LEGS],
    cheer: ["M-11-50l-17-7l-5-17M11-50l17-7l5-17", "M-6-26l-7 23h-4M6-26l7 23h4"],
    hang: ["M-11-50l-14-12l3-42M11-50l14-12l-3-42", "M-6-26l2 23M6-26l4 12l-6 10"],
  };

  const person = ({ who, mood, pose }) => {
    const [arms, legs] = POSES[pose] ?? POSES.stand;
    const { head, top } = dsBoard.likeness(who, mood);
    const limbs = (d, stroke, width) => svg("path", { d, stroke, "stroke-width": width });
    const body = [limbs(arms, top, 7), svg("rect", { x: -12, y: -HIPS - 31, width: 24, height: 35, rx: 8, fill: top })];
    return [svg("path.legs", { d: legs, "stroke-width": 8 }), body, svg("g", { transform: "translate(-35 -110) scale(1.1)" }, head)];
  };

  const thing = ({ picture }) => {
    const box = { x: -THING_SIZE / 2, y: -THING_SIZE, width: THING_SIZE, height: THING_SIZE };
    return svg("foreignObject", box, el("span", { "data-picture": picture }));
  };

  dsBoard.Puppets = class {
    /* `scenery` is the element that `dsBoard.scenery` has returned, or null. */
    constructor(scenery) {
      this.layer = svg("g.puppets", {});
      this.shown = new Map();
      this.picture = scenery?.firstChild;
      this.picture?.append(this.layer);
    }

    /* Draw a scene's puppets. A puppet from the previous scene keeps its element, and so glides to its new place. */
    draw(puppets = []) {
      const before = this.shown;
      this.shown = new Map();
      for (const puppet of puppets) {
        const { who, picture, x, y, size, tilt } = puppet;
        let key = who || picture;
        while (this.shown.has(key)) key += "+";
        const element = before.get(key)?.element ?? this.layer.appendChild(svg("g.puppet", { "data-puppet": key }));
        dsBoard.fill(element, who ? person(puppet) : thing(puppet));
        element.style.transform = `translate(${x}px, ${y}px) rotate(${tilt}deg) scale(${size})`;
        this.shown.set(key, { ...puppet, element });
      }
      for (const [key, { element }] of before) if (!this.shown.has(key)) element.remove();
    }

    /* Move each person whose face one of `mail`'s trays covers: on top of that tray, or out from under it. */
    dodge(mail) {
      if (!this.picture || !this.shown.size) return;
      const origin = mail.box(this.picture);
      const scale = origin.width / PICTURE_WIDTH;
      const edges = ({ x, y, width, height, side }) => {
        const [across, down] = [(x - origin.x) / scale, (y - origin.y) / scale];
        return { side, left: across - width / scale / 2, right: across + width / scale / 2, top: down - height / scale / 2, bottom: down + height / scale / 2 };
      };
      const [piles, network] = [mail.piles.map(edges), edges(mail.box(mail.network))];
      const shiftOf = ({ x, y, size, pose }) => {
        const crown = y - HEIGHT * size;
        const covers = (shift) => (pile) => pile.left < x + 10 && pile.right > x - 10 && pile.top < crown + shift + FACE * size && pile.bottom > crown + shift + 10;
        const isClear = (shift) => !piles.some(covers(shift)) && crown + shift > network.top - 10 && crown + shift + FACE * size < network.bottom;
        if (pose === "hang" || !piles.some(covers(0))) return 0;
        const refuges = pose === "sit" ? piles.filter(({ side }) => side > 0) : piles; // nobody can sit in mid-air
        return refuges.map(({ side, top, bottom }) => (side > 0 ? top - y : bottom - crown)).sort((one, other) => Math.abs(one) - Math.abs(other)).find(isClear) ?? 0;
      };
      const people = [...this.shown.values()].filter(({ who }) => who);
      for (const puppet of this.shown.values()) {
        const apart = ({ x }) => Math.abs(x - puppet.x);
        const within = people.filter((one) => apart(one) < REACH && Math.abs(one.y - HEIGHT / 2 - puppet.y) < REACH);
        const [owner] = puppet.who ? [puppet] : within.sort((one, other) => apart(one) - apart(other));
        puppet.element.style.translate = `0 ${owner ? Math.round(shiftOf(owner)) : 0}px`;
      }
    }
  };
})();
