/* A puzzle's experiments, which the board calls bonus tasks. Completing one ticks it off and shows its finding.
 * The ticks survive Undo and Start over, because one run seldom has room for all three. */
"use strict";
(() => {
  const { el, icon, text, button, isStill } = dsBoard;

  dsBoard.Experiments = class {
    /* `list` is the `experiments` of a level, `source` supplies its scenes (see run.js), and `done` lists earlier ticks. */
    constructor(list, source, done = []) {
      Object.assign(this, { list, source });
      this.done = new Set(done.filter((number) => list[number]));
      this.latest = null; // the experiment that was completed last: its number, and the frame that completed it
      this.chosen = null; // the number of the experiment that the player has asked to see
    }

    /* The numbers of the experiments that are still to do. */
    get open() {
      return [...this.list.keys()].filter((number) => !this.done.has(number));
    }

    /* Return the open experiments that may still be possible after a frame. */
    ahead({ run, scene }) {
      return this.open.filter((number) => scene.won || (this.source.isAhead?.(run, number) ?? true));
    }

    get areFinished() {
      return this.list.length > 0 && !this.open.length;
    }

    /* Tick off the experiments that a frame's event completes, and return whether there were any. */
    credit(frame) {
      const fresh = this.open.filter((number) => frame.event.experiments?.includes(number));
      for (const number of fresh) this.done.add(number);
      if (!fresh.length) return false;
      this.latest = { number: fresh.at(-1), frame };
      this.chosen = null;
      return true;
    }

    /* Return the number of the experiment that a frame has just completed, or undefined. */
    completedBy(frame) {
      return this.latest?.frame === frame ? this.latest.number : undefined;
    }

    /* Return the badge for the card on which an experiment has just been completed, or nothing. */
    badge(frame) {
      const number = this.completedBy(frame);
      const experiment = this.list[number];
      if (!experiment) return undefined;
      const [look, symbol, word] = experiment.isBlocked ? ["blocked", "shield", "blocked"] : ["worked", "check", "worked"];
      return { node: frame.event.node, content: el(`span.result.${look}`, {}, icon(symbol), text(word, { number: number + 1 })) };
    }

    /* Return the list. A narrow board shows only the current line, with a button for each of the others. */
    draw(frame, redraw) {
      if (!this.list.length) return null;
      const ahead = this.ahead(frame);
      const current = this.chosen ?? this.completedBy(frame) ?? ahead[0] ?? this.open[0];
      const mark = (number) => (this.done.has(number) ? icon("check") : String(number + 1));
      const look = (number) => `${this.done.has(number) ? ".tried" : ""}${number === current ? ".current" : ""}`;
      const isLate = (number) => !this.done.has(number) && !ahead.includes(number);
      const lead = (number) => [el("b.try", {}, text("try", { number: number + 1 }), " "), isLate(number) && el("b.late", {}, text("tryAgain"), " ")];
      const showsFinding = (number) => number === current && this.done.has(number);
      const line = ({ text: words, finding }, number) =>
        el(
          `.experiment${look(number)}`,
          { role: "listitem" },
          el("span.pip", { "aria-hidden": true }, mark(number)),
          el("span", {}, lead(number), showsFinding(number) ? finding : words),
        );
      const tab = (_, number) => {
        const show = () => {
          this.chosen = number;
          redraw();
        };
        const label = text(this.done.has(number) ? "experimentDone" : "experiment", { number: number + 1 });
        return button(`experiment ${number}`, show, { look: `pip${look(number)}`, label }, mark(number));
      };
      return [
        el(".caption", {}, text("experiments", { done: this.done.size, count: this.list.length })),
        el(".experiment-list", { role: "list" }, this.list.map(line)),
        current === undefined && el(".summary", {}, text("allTried")),
        el(".pips", {}, this.list.map(tab)),
      ];
    }

    /* Draw attention to the experiment that a frame has just completed, in a list that `draw` has filled. */
    flash(frame, element) {
      if (this.completedBy(frame) === undefined || isStill()) return;
      for (const pip of element.querySelectorAll(".db-current.db-pip, .db-current > .db-pip")) {
        pip.animate({ scale: [0, 1.7, 1], rotate: ["-90deg", "10deg", "0deg"] }, 600);
      }
    }
  };
})();
