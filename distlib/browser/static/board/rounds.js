/* The rounds that follow a game's first: loading their levels, putting them in its place, and keeping their stars.
 *
 * repair.js has the rounds of a protocol that can be broken, and sabotage.js has those of a correct one. */
"use strict";
(() => {
  const { el, button, text, isStill } = dsBoard;

  dsBoard.Rounds = class {
    /* `game` is the first round. Its `options.load` takes the number of a later level, and returns a promise of it. */
    constructor(game) {
      const { level, options } = game;
      this.game = game;
      this.changes = level.changes.map((change) => {
        const hasStar = Boolean(options.starred?.includes(change.star));
        return { ...change, isPlayed: hasStar, isBroken: hasStar, hasStar };
      });
      this.number = (options.round ?? 1) + 1;
      this.host = el("");
    }

    get stars() {
      const { options, isSolved } = this.game;
      return options.starred && Number(isSolved) + this.changes.filter(({ hasStar }) => hasStar).length;
    }

    /* Return a later level. If it can't be loaded, say so and offer to call `retry`, and return undefined. */
    async load(number, retry) {
      const level = await this.game.options.load(number).catch(() => undefined);
      if (level) return level;
      const actions = el(".actions", {}, button("retry", retry, { look: "primary" }, text("retry")), this.backButton());
      this.show(el(".note", {}, el(".said", { role: "alert" }, text("cannotLoad")), actions), text("board"), "[data-do=retry]");
      return undefined;
    }

    /* Put an element in place of the first round, or of whatever has followed it, and return that element. */
    mount(element) {
      this.game.view.root.parentNode.replaceWith(this.host);
      this.host.replaceChildren(element);
      return element;
    }

    /* Show a screen that has no stage, and give the focus to the element that a selector matches. */
    show(screen, label, selector) {
      this.mount(el(".board", { role: "group", "aria-label": label }, screen));
      this.reveal(screen, selector);
    }

    reveal(screen, selector) {
      screen.scrollIntoView({ block: "nearest", behavior: isStill() ? "instant" : "smooth" });
      screen.querySelector(selector)?.focus({ preventScroll: true });
    }

    /* Go back to the first round. */
    leave() {
      const { view } = this.game;
      this.host.replaceWith(view.root.parentNode);
      this.game.draw(); // its stars and its invitation may have changed
      view.bringIntoView();
      view.control("round 2")?.focus({ preventScroll: true });
    }

    backButton() {
      return button("back", () => this.leave(), { symbol: "previous" }, text("round", { number: this.number - 1 }));
    }

    /* Record that the player has broken a change, which earns a star if it `isSolved` without the gold ring. */
    credit(change, { isSolved }) {
      change.isPlayed = change.isBroken = true;
      change.hasStar ||= isSolved && this.stars !== undefined;
      const detail = this.changes.flatMap(({ hasStar, star }) => (hasStar ? [star] : []));
      this.host.dispatchEvent(new CustomEvent("boardstarred", { bubbles: true, detail }));
    }

    /* Open the level of a change that can be broken, and return that game. */
    play(change, level, exits) {
      const place = this.mount(el(""));
      place.addEventListener("boardwon", (event) => {
        event.stopPropagation(); // it would count as a win of the first round
        this.credit(change, event.detail);
      });
      return this.enter(dsBoard.play(place, level, { ...exits, isPuzzle: true, par: level.search.distance, rounds: this }));
    }

    enter(game) {
      game.view.bringIntoView();
      game.view.root.querySelector(".db-pointed, button.db-letter, .db-card button")?.focus({ preventScroll: true });
      return game;
    }

    /* Show the closing screen. `remark` is the key of the engineer's last words, and `replays` lead back to the rounds. */
    finish(remark, replays) {
      const { level, options } = this.game;
      const { stars } = this;
      const title = text(level.takeaway ? "puzzleComplete" : "roundComplete", this);
      const engineer = el(".opponent", {}, dsBoard.drawEngineer({ mood: "sheepish", words: text(remark) }));
      const cast = el(".actors", { "aria-hidden": true }, dsBoard.actorsOf(level, "happy"));
      const scene = el(".interval", {}, dsBoard.scenery(level.scenery), el(".verdict.held", {}, title), stars !== undefined && dsBoard.drawStars(stars), cast, engineer);
      const { takeaway } = level;
      const lesson = takeaway && el(".takeaway", {}, el(".caption", {}, text("takeaway")), el(".title", {}, takeaway.title), el(".said", {}, takeaway.text));
      const screen = el(".closing", {}, scene, lesson, dsBoard.exits(options), el(".tools", {}, this.backButton(), replays));
      this.show(screen, title, "[data-do=onward]");
      dsBoard.confetti(scene);
    }
  };
})();
