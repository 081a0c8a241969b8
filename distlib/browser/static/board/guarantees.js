/* The first round of a puzzle whose protocol is correct. The engineer gives three guarantees, only one of which is true,
 * and the player finds it by breaking the others. A guarantee stays broken after Undo and Start over. */
"use strict";
(() => {
  const { el, icon, text, isStill } = dsBoard;

  dsBoard.Guarantees = class {
    /* `list` is the `guarantees` of a level, and `source` supplies its scenes (see run.js). */
    constructor(list, source) {
      Object.assign(this, { list, source });
      this.reset();
    }

    reset() {
      this.broken = new Set();
      this.latest = null; // the most recently broken guarantee: its number, and the frame that broke it
      this.wereGuided = false; // whether the gold ring has helped to break one
      this.ways = new Map(); // the advice for each run
    }

    /* Take the guarantees off the board for good. */
    withdraw() {
      this.list = [];
      this.reset();
    }

    /* The numbers of the guarantees that haven't been broken yet. */
    get standing() {
      return [...this.list.keys()].filter((number) => !this.broken.has(number));
    }

    get truth() {
      return this.list.find(({ holds }) => holds);
    }

    /* Whether any false guarantee is still standing. */
    get haveTargets() {
      return this.standing.some((number) => !this.list[number].holds);
    }

    /* Return, as a source's advice, the shortest path from the end of a run that breaks a standing guarantee. */
    advice(run) {
      const target = ({ breaks }) => breaks?.find((number) => !this.broken.has(number));
      if (!this.ways.has(run)) this.ways.set(run, this.source.wayTo(run, (event) => target(event) !== undefined));
      const way = this.ways.get(run);
      return way ? { verdict: "breakable", distance: way.distance, step: way.step, number: target(way.event) } : { verdict: "safe" };
    }

    /* Return a nudge towards the guarantee that is easiest to break after a run or, failing that, towards any false one. */
    hint(run) {
      const { number = this.standing.find((one) => !this.list[one].holds) } = this.advice(run);
      return this.list[number].hint;
    }

    /* Cross off the first standing guarantee that a frame's event breaks, and return whether there was one. */
    credit(frame, isGuided) {
      const number = this.standing.find((one) => frame.event.breaks?.includes(one));
      if (number === undefined) return false;
      this.broken.add(number);
      this.latest = { number, frame };
      this.wereGuided ||= isGuided;
      this.ways.clear();
      return true;
    }

    /* Return the guarantee that a frame has just broken, or undefined. */
    brokenBy(frame) {
      return this.latest?.frame === frame ? this.list[this.latest.number] : undefined;
    }

    /* Return the list. If `isProved`, the model checker has confirmed the true guarantee. */
    draw(isProved) {
      const item = ({ text: words, holds }, number) => {
        const state = this.broken.has(number) ? "broken" : isProved ? "holds" : "";
        const seal = el("span.seal", { "aria-hidden": true }, state ? icon(holds ? "check" : "cross") : number + 1);
        const attributes = { role: "listitem", "data-tone": { broken: "bad", holds: "good" }[state] };
        return el(".guarantee", attributes, seal, el("span.wording", {}, words), state && el("span.ruling", {}, text(state)));
      };
      return el(".guarantees", { role: "list", "aria-label": text("guarantees") }, this.list.map(item));
    }

    /* Draw attention to the guarantee that a frame has just broken, in the list that `draw` has put in `element`. */
    flash(frame, element) {
      if (!this.brokenBy(frame) || isStill()) return;
      element.querySelectorAll(".db-guarantee")[this.latest.number].animate({ rotate: ["0deg", "-3deg", "2deg", "-1deg", "0deg"] }, 600);
    }
  };
})();
