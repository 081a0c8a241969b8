/* A puzzle's experiments, each of which earns a medal. A medal shows only its title until the player asks for its clue
 * or earns it. Medals survive Undo and Start over, because one run seldom has room for all three. */
"use strict";
(() => {
  const { el, icon, text, isStill } = dsBoard;
  const MOVES_TO_READ = 3;

  dsBoard.Experiments = class {
    /* `list` is the `experiments` of a level, `source` supplies its scenes (see run.js), and `done` lists earlier ticks. */
    constructor(list, source, done = []) {
      Object.assign(this, { list, source });
      this.done = new Set(done.filter((number) => list[number]));
      this.latest = null; // the experiment that was completed last: its number, and the frame that completed it
      this.show(null);
    }

    /* Open the medal with this number, or none. A clue stays open, but a finding closes after a few moves. */
    show(number) {
      this.chosen = number;
      this.movesSinceFinding = 0;
    }

    /* The numbers of the experiments that are still to do. */
    get open() {
      return [...this.list.keys()].filter((number) => !this.done.has(number));
    }

    /* Return the open experiments that may still be possible after a frame. */
    ahead({ run, scene }) {
      const { wayTo } = this.source;
      return this.open.filter((number) => scene.won || !wayTo || wayTo(run, ({ experiments }) => experiments?.includes(number)));
    }

    get areFinished() {
      return this.list.length > 0 && !this.open.length;
    }

    /* Tick off the experiments that a frame's event completes, and return whether there were any. */
    credit(frame) {
      const fresh = this.open.filter((number) => frame.event.experiments?.includes(number));
      if (this.done.has(this.chosen) && ++this.movesSinceFinding >= MOVES_TO_READ) this.chosen = null;
      if (!fresh.length) return false;
      for (const number of fresh) this.done.add(number);
      this.latest = { number: fresh.at(-1), frame };
      this.show(fresh.at(-1));
      return true;
    }

    /* Return the number of the experiment that a frame has just completed, or undefined. */
    completedBy(frame) {
      return this.latest?.frame === frame ? this.latest.number : undefined;
    }

    /* Return the sticker for the card on which an experiment has just been completed, or nothing. */
    badge(frame) {
      const experiment = this.list[this.completedBy(frame)];
      return experiment && { node: frame.event.node, content: el("span.result", {}, icon("medal"), experiment.title) };
    }

    /* Return a button for each medal. An open one shows its clue or, once it has been earned, its finding. */
    draw(frame, redraw) {
      if (!this.list.length) return null;
      const clue = (number) => [this.list[number].text, !this.ahead(frame).includes(number) && [" ", el("b.late", {}, text("tryAgain"))]];
      const medal = ({ title, finding }, number) => {
        const [isDone, isOpen] = [this.done.has(number), number === this.chosen];
        const toggle = () => {
          this.show(isOpen ? null : number);
          redraw();
        };
        const words = isDone ? finding : isOpen ? clue(number) : text("showClue");
        return el(
          isDone ? "button.experiment.tried" : "button.experiment",
          { type: "button", "data-do": `experiment ${number}`, "aria-expanded": isOpen, click: toggle },
          el("span.medal", { role: "img", "aria-label": text(isDone ? "medalEarned" : "medal") }, icon("medal")),
          el("span.feat", {}, el("b", {}, title), " ", el("span.clue", {}, words)),
        );
      };
      return el(".medals", { role: "group", "aria-label": text("medals") }, this.list.map(medal));
    }

    /* Celebrate the medal that a frame has just earned, among the buttons that `draw` has put in `element`. */
    flash(frame, element) {
      const medal = element.querySelectorAll(".db-medal")[this.completedBy(frame)];
      if (!medal || isStill()) return;
      medal.animate({ scale: [0, 1.9, 1], rotate: ["-90deg", "10deg", "0deg"] }, 700);
    }
  };
})();
