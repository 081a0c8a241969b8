/* The first round of a puzzle whose protocol is correct. The engineer makes a false guarantee, which the player breaks for
 * a star. The player then bets on which of two more guarantees is true. The model checker confirms the true one, and the
 * player may break the other. Once the bet is placed, a guarantee stays broken after Undo and Start over. */
"use strict";
(() => {
  const { el, icon, text } = dsBoard;
  const TASKS = ["firstGuarantee", "secondGuarantee", "thirdGuarantee"];

  const seal = (symbol) => el("span.seal", { "aria-hidden": true }, icon(symbol));

  dsBoard.Guarantees = class {
    /* `list` is the `guarantees` of a level, and `source` supplies its scenes (see run.js). */
    constructor(list, source) {
      Object.assign(this, { list, source });
      this.reset();
    }

    reset() {
      this.brokenCount = 0;
      this.latest = null; // the frame that has most recently broken a guarantee
      this.picture = null; // the cards and the stake at that breach, if the guarantee has its own display
      this.isNextMade = true; // whether the player has moved on from that breach
      this.bet = null; // the guarantee that the player has bet on
      this.isTruthShown = false; // whether the true guarantee is on the board, although a false one may still be standing
      this.isTruthProved = false;
      this.ways = new Map(); // the advice for each run
    }

    /* Take the guarantees off the board for good. */
    withdraw() {
      this.list = [];
      this.reset();
    }

    /* The guarantee that is currently on the board. */
    get current() {
      return this.isTruthShown ? this.truth : this.list[this.brokenCount];
    }

    get truth() {
      return this.list.find(({ holds }) => holds);
    }

    /* The two guarantees that the player can bet on, in an order that doesn't give the answer away. */
    get candidates() {
      return this.list.slice(1).sort((one, other) => one.text.localeCompare(other.text));
    }

    /* The false guarantee that was part of the bet, unless the player has broken it. */
    get leftover() {
      return this.bet && this.brokenCount === 1 ? this.list[1] : undefined;
    }

    /* Whether the current guarantee can be broken. */
    get hasTarget() {
      return Boolean(this.current && !this.current.holds);
    }

    /* Return how an event breaks the current guarantee, or undefined if it doesn't. */
    breakIn({ breaks }) {
      return breaks?.find(({ number }) => number === this.current?.number);
    }

    /* Return, as a source's advice, the shortest path from the end of a run that breaks the current guarantee. */
    advice(run) {
      if (!this.ways.has(run)) this.ways.set(run, this.source.wayTo(run, (event) => this.breakIn(event)));
      const way = this.ways.get(run);
      return way ? { verdict: "breakable", distance: way.distance, step: way.step } : { verdict: "safe" };
    }

    /* Cross off the current guarantee if a frame's event breaks it, and return whether it does. */
    credit(frame) {
      const found = this.breakIn(frame.event);
      if (!found) return false;
      this.picture = found.picture;
      this.brokenCount++;
      this.latest = frame;
      this.isNextMade = false;
      this.ways.clear();
      return true;
    }

    /* Put the first guarantee back if the player has moved to another frame without betting. */
    followTo(frame) {
      if (this.latest && this.latest !== frame && !this.bet) this.reset();
    }

    /* Return the guarantee that a frame has just broken, or undefined. */
    breachAt(frame) {
      return this.latest === frame && !this.isNextMade ? this.list[this.brokenCount - 1] : undefined;
    }

    /* Return a guarantee together with the rule that it rests on, which the player needs in order to judge it. */
    drawCandidate({ text: claim, rule }) {
      return el("span.candidate", {}, seal("shield"), el("span", {}, el("span.assertion", {}, claim), rule && [" ", el("span.grounds", {}, rule)]));
    }

    /* Return the player's task and its guarantee: the `breach` if there is one, and otherwise the current guarantee.
     * If `isProved`, the model checker has confirmed it. */
    draw(breach, isProved) {
      const shown = breach ?? this.current;
      const place = this.list.indexOf(shown);
      const state = breach ? "broken" : isProved ? "holds" : "";
      const symbol = { broken: "cross", holds: "check" }[state] ?? "shield";
      const attributes = { "data-tone": { broken: "bad", holds: "good" }[state] };
      const ruling = state && el("span.ruling", {}, text(state));
      return [text(TASKS[place]), " ", el("span.guarantee", attributes, seal(symbol), el("span.wording", {}, shown.text), " ", ruling)];
    }
  };
})();
