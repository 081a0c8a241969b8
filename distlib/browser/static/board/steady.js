/* Keep the cards still during a game. The stage, the stake and the cards never shrink, and on a narrow board the last two
 * start as tall as they will get. A long commentary is set in smaller type, instead of taking room from the stage. */
"use strict";
(() => {
  const { el, button, Card, drawStake } = dsBoard;
  const MOST_PROBES = 24; // how many pictures of a card, or of the stake, are measured before a game

  /* Return the wordiest of the distinct values in a list. */
  const wordiest = (values) => {
    const distinct = new Map([...new Set(values)].map((value) => [JSON.stringify(value ?? null), value]));
    return [...distinct.keys()].sort((one, other) => other.length - one.length).slice(0, MOST_PROBES).map((key) => distinct.get(key));
  };

  /* Return the greatest height that any of the `probes` would have in an element's place. */
  const tallest = (element, probes) => {
    const width = `${element.getBoundingClientRect().width}px`;
    for (const probe of probes) Object.assign(probe.style, { position: "absolute", width, visibility: "hidden" });
    element.after(...probes);
    const height = Math.max(0, ...probes.map((probe) => probe.getBoundingClientRect().height));
    for (const probe of probes) probe.remove();
    return height;
  };

  dsBoard.Steadier = class {
    constructor(view) {
      this.view = view;
      this.heights = new Map(); // the height reserved for the stage, the stake and each card
      this.measuredWidth = undefined;
    }

    /* Measure again before the next drawing, because the fonts have changed or the prelude has ended. */
    forget() {
      this.measuredWidth = undefined;
    }

    steady() {
      const { heights } = this;
      const { root, stage, note } = this.view;
      if (root.dataset.mode !== "play" || ["won", "held"].includes(root.dataset.mood) || !stage.offsetWidth) return;
      if (this.measuredWidth !== stage.offsetWidth) this.measure();
      note.classList.remove("db-tight");
      const isPushingStage = !this.view.isNarrow && heights.get(stage) > 0 && stage.offsetHeight > heights.get(stage);
      note.classList.toggle("db-tight", isPushingStage);
      for (const [part, height] of heights) heights.set(part, Math.max(height, part.offsetHeight));
      for (const [part, height] of heights) part.style.setProperty("--db-reserved", `${height}px`);
      if (note.scrollHeight > note.clientHeight) note.classList.add("db-tight");
    }

    /* Find out how tall the stake and each card can become, by drawing them out of sight. */
    measure() {
      const { level, stage, stake, cards, cast, isNarrow } = this.view;
      const { claims = [], opening } = level;
      // A level that is computed live has no scenes.
      const scenes = isNarrow && level.scenes ? dsBoard.precomputed(level.scenes).scenesAfter(level.prelude) : [];
      const moves = new Set(scenes.flatMap((scene) => scene.moves?.map(({ key }) => key) ?? []));
      this.measuredWidth = stage.offsetWidth;
      for (const part of this.heights.keys()) part.style.removeProperty("--db-reserved");
      this.heights.set(stage, 0);
      const stakeProbe = (shown) => {
        const probe = el(".stake");
        drawStake(probe, { ...opening, stake: shown }, claims);
        return probe;
      };
      this.heights.set(stake, tallest(stake, wordiest(scenes.map((scene) => scene.stake)).map(stakeProbe)));
      for (const [id, { element }] of cards) {
        const copies = (selector) => [...element.querySelectorAll(selector)].map((control) => control.cloneNode(true));
        const timer = ({ id: which, text: words, isNamed }) =>
          words && moves.has(`timer ${which}`) && button("probe", () => {}, { look: "timer", symbol: !isNamed && "timer" }, words);
        const cardProbe = (node) => {
          const card = new Card(cast.name(id), cast.hue(id));
          card.draw(node, [copies("[data-do^=send]"), node.timers.map(timer), copies(".db-crash")], { isWorking: false, isActedOut: this.view.isActedOut(id) });
          return card.element;
        };
        const pictures = wordiest(scenes.map(({ nodes }) => nodes.find((node) => node.id === id)));
        this.heights.set(element, tallest(element, pictures.map(cardProbe)));
      }
    }
  };
})();
