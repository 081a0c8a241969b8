/* The rounds that follow a game's first. The engineer changes the protocol twice, and the player breaks each change for a
 * star. The player then designs a fix (designer.js), and closing.js sums up. A game may lack any of these. */
"use strict";
(() => {
  const { el, button, text, isStill } = dsBoard;

  /* Return the note for a board that couldn't be downloaded. Its first button calls `retry`. */
  dsBoard.drawFailure = (retry, ...buttons) => {
    const actions = el(".actions", {}, button("retry", retry, { look: "primary" }, text("retry")), buttons);
    return el(".note", {}, el(".said", { role: "alert" }, text("cannotLoad")), actions);
  };

  dsBoard.Rounds = class {
    /* `game` is the first round. Its `options.load` takes the number of a later level, and returns a promise of it. */
    constructor(game) {
      const { level, options } = game;
      this.game = game;
      this.changes = level.changes.map((change) => ({ ...change, hasStar: Boolean(options.starred?.includes(change.star)) }));
      this.invitations = [level.search.distance === null ? "breakShortcut" : "breakHotfix", "breakAgain"];
      this.host = el("");
      this.describeShown = undefined; // returns the position of whatever has replaced the first round; see position.js
      this.isQuiet = false; // whether a kept game is being restored, which must neither scroll the page nor take the focus
    }

    /* The player's work on the blueprint, as a position holds it. */
    get draft() {
      return this.designer?.draft ?? this.keptDraft;
    }

    get stars() {
      const { options, isSolved } = this.game;
      return options.starred && Number(isSolved) + this.changes.filter(({ hasStar }) => hasStar).length;
    }

    get designTitle() {
      return text(this.changes.length ? "finalRound" : "fixIt");
    }

    /* The button that leads on from a design that holds. */
    get sequel() {
      return this.game.options.sequel ?? { label: text("finishPuzzle"), go: () => this.finish() };
    }

    /* Return the button that leads on from the first round or, if its position is given, from a change. */
    entrance(after = -1) {
      const next = this.changes.findIndex(({ hasStar }, place) => !hasStar && place > after);
      if (next >= 0) return { label: text(this.invitations[next]), go: () => this.deploy(next) };
      return this.game.level.hasBlueprint ? { label: this.designTitle, go: () => this.design() } : this.sequel;
    }

    /* Return a later level. If it can't be loaded, say so and offer to call `retry`, and return undefined. */
    async load(number, retry) {
      const level = await this.game.options.load(number).catch(() => undefined);
      if (level) return level;
      this.show(dsBoard.drawFailure(retry, this.backButton()), text("board"), "[data-do=retry]");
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
      if (this.isQuiet) return;
      screen.scrollIntoView({ block: "nearest", behavior: isStill() ? "instant" : "smooth" });
      screen.querySelector(selector).focus({ preventScroll: true });
    }

    returnToFirstRound() {
      const { view } = this.game;
      this.describeShown = undefined;
      this.host.replaceWith(view.root.parentNode);
      this.game.draw(); // its stars and its invitation may have changed
      view.bringIntoView();
      view.control("round 2")?.focus({ preventScroll: true });
    }

    backButton() {
      return button("back", () => this.returnToFirstRound(), { symbol: "reset" }, text("round", { number: this.game.options.round ?? 1 }));
    }

    /* Record that the player has broken a change, which earns a star if it `isSolved` without help. */
    credit(change, { isSolved }) {
      change.hasStar ||= isSolved;
      const detail = this.changes.flatMap(({ hasStar, star }) => (hasStar ? [star] : []));
      this.host.dispatchEvent(new CustomEvent("boardstarred", { bubbles: true, detail }));
    }

    /* Open the change at a position as a round of its own. `run` is what a link holds of that round. */
    async deploy(position, run) {
      const change = this.changes[position];
      this.describeShown = () => ({ ...run, change: change.star });
      const level = await this.load(position + 1, () => this.deploy(position, run));
      if (!level) return;
      const place = this.mount(el(""));
      place.addEventListener("boardwon", (event) => {
        event.stopPropagation(); // it would count as a win of the first round
        this.credit(change, event.detail);
      });
      const onward = this.entrance(position);
      const link = (shown) => this.game.options.link({ ...shown, change: change.star });
      const photo = this.game.options.photoOf(position + 1);
      const options = { run, link, photo, onward, skip: onward.go, isPuzzle: true, par: level.search.distance, rounds: this };
      const round = dsBoard.play(place, { ...level, title: text("roundTitle", { number: position + 2, title: level.title }) }, options);
      this.describeShown = () => ({ ...dsBoard.ownPositionOf(round), change: change.star });
      if (this.isQuiet) return;
      round.view.bringIntoView();
      place.querySelector("button.db-letter, .db-card button")?.focus({ preventScroll: true });
    }

    async design() {
      this.describeShown = () => ({ screen: "design" });
      const blueprint = await this.load(this.changes.length + 1, () => this.design());
      if (!blueprint) return;
      this.designer ??= new dsBoard.Designer(this, blueprint, this.keptDraft);
      this.designer.show();
    }

    /* Return to the `screen` of a position. Each of them depends on the player's design, if there is one. */
    async reopen(screen, attack) {
      const rounds = screen === "closing" && (await this.developAlbum()); // first, or the blueprint would show meanwhile
      if (screen !== "closing" || this.draft) await this.design();
      if (screen === "closing") await this.finish(rounds);
      else if (screen === "attack" && this.designer?.design) this.designer.ship().pauseAt(attack);
    }

    /* Return what the closing screen shows of each round. This may have to download the rounds that the player has won. */
    developAlbum() {
      const { options } = this.game;
      const { prequel } = options;
      const played = [
        ...(prequel ? [{ action: "prequel", number: 1, ...prequel }] : []),
        { action: "back", number: options.round ?? 1, go: () => this.returnToFirstRound(), photo: options.photo },
        ...this.changes.map((_, place) => ({ action: `change ${place}`, number: place + 2, go: () => this.deploy(place), photo: options.photoOf(place + 1) })),
      ];
      return Promise.all(played.map(async (round) => ({ ...round, ending: await round.photo.develop() })));
    }

    /* Show the closing screen, from which every round can be played again. */
    async finish(developed) {
      const { game } = this;
      const { level, options } = game;
      const { prequel } = options;
      this.describeShown = () => ({ screen: "closing" });
      const rounds = developed ?? (await this.developAlbum());
      const happyRun = this.designer?.winner?.attack ?? ((await prequel?.photo.level()) ?? level).normalRun;
      const happyEnding = (happyRun.at(-1)?.scene ?? level.opening).tableau;
      const screen = dsBoard.drawClosing(game, { rounds, happyEnding, redesign: level.hasBlueprint && (() => this.design()) });
      this.show(screen, text("puzzleComplete"), "[data-do=onward]");
      if (!this.isQuiet) dsBoard.confetti(screen.firstChild);
    }
  };
})();
