/* A puzzle's second round. The player chooses one of three changes to the protocol, and the model checker judges it.
 * A change that can be broken becomes a game of its own, and one that holds gets a rematch. */
"use strict";
(() => {
  const { el, icon, button, say, text, fill, drawSearch, statesIn, isStill } = dsBoard;

  /* The sentences that depend on whether the player is patching a broken protocol or sabotaging a correct one. */
  const PATCHING = {
    title: "fixIt",
    role: "engineer",
    goal: "pickPatch",
    holds: "rightPatch",
    breaks: "wrongPatch",
    rematch: "attackAgain",
    headline: "patchHolds",
    back: "patches",
    another: "anotherPatch",
    others: "breakOthers",
    finished: "patchesDone",
  };
  const SABOTAGING = {
    title: "sabotageIt",
    role: "saboteur",
    goal: "pickRule",
    holds: "harmlessRule",
    breaks: "fatalRule",
    rematch: "seeWhy",
    headline: "stillHolds",
    back: "rules",
    another: "anotherRule",
    others: "anotherRule",
    finished: "rulesDone",
  };

  dsBoard.Workshop = class {
    /* `game` is the first round. Its `options.load` takes the number of a change, and returns a promise of its level. */
    constructor(game) {
      this.game = game;
      this.words = game.level.search.distance === null ? SABOTAGING : PATCHING;
      this.changes = game.level.changes.map((change) => ({ ...change, level: null, isPlayed: false, isBroken: false }));
      this.chosen = null;
      this.number = (game.options.round ?? 1) + 1;
      this.host = el("");
      for (const part of ["brief", "changes", "bench", "note", "tools"]) this[`${part}Part`] = el(`.${part}`);
      this.notePart.role = "status";
      this.root = el(".workshop", {}, this.briefPart, this.changesPart, this.benchPart, this.notePart, this.toolsPart);
    }

    get invitation() {
      return text(this.words.title, this);
    }

    get open() {
      return this.changes.filter(({ isPlayed }) => !isPlayed);
    }

    /* The button that leads on from this round. */
    get onward() {
      const { sequel, onward } = this.game.options;
      return (this.changes.some(({ level }) => level?.rematch) && sequel) || onward;
    }

    /* Show the three changes in place of the first round, or of a change's own board. */
    show() {
      this.game.view.root.parentNode.replaceWith(this.host);
      this.host.replaceChildren(el(".board", { role: "group", "aria-label": this.invitation }, this.root));
      this.chosen = null;
      this.draw();
      if (this.open.length) drawSearch(this.benchPart, this.game.level.search, { isOriginal: true });
      else this.applaud();
      this.bringIntoView();
      this.focus(this.open.length ? `[data-do="change ${this.changes.indexOf(this.open[0])}"]` : "[data-do=onward]");
    }

    applaud() {
      const cover = el(".cover", {}, el(".verdict.held", {}, text("roundComplete", this)), el("span", {}, text(this.words.finished)));
      drawSearch(this.benchPart, this.changes.find(({ level }) => level.rematch).level.search, { cover });
      dsBoard.confetti(this.benchPart.firstChild);
    }

    leave() {
      const { view } = this.game;
      this.host.replaceWith(view.root.parentNode);
      view.bringIntoView();
      view.control("round 2")?.focus({ preventScroll: true });
    }

    bringIntoView() {
      this.root.scrollIntoView({ block: "nearest", behavior: isStill() ? "instant" : "smooth" });
    }

    focus(selector) {
      this.root.querySelector(selector)?.focus({ preventScroll: true });
    }

    async choose(change) {
      const place = this.changes.indexOf(change);
      this.chosen = change;
      this.message = !change.level && text("checking");
      this.draw();
      this.focus(`[data-do="change ${place}"]`);
      try {
        const level = await this.game.options.load(place + 1);
        if (this.chosen !== change) return;
        await drawSearch(this.benchPart, level.search, { isLively: !change.level });
        change.isFirstChoice ??= this.changes.every((other) => !other.level);
        change.level = level;
      } catch {
        this.message = text("cannotLoad");
      }
      if (this.chosen !== change) return;
      this.draw();
      this.bringIntoView();
      this.focus("[data-do=begin]");
      if (change.level?.rematch && this.words === PATCHING) dsBoard.confetti(this.benchPart.firstChild);
    }

    /* Open the chosen change on a board of its own. If it `isShown`, the model checker plays instead of the player. */
    begin({ isShown = false } = {}) {
      const { chosen, words } = this;
      const place = el("");
      place.addEventListener("boardwon", (event) => {
        event.stopPropagation(); // the page keeps track of first rounds only
        chosen.isPlayed = chosen.isBroken = true;
      });
      this.host.replaceChildren(place);
      const back = { label: text(words.back), go: () => this.show() };
      const isLast = this.open.every((other) => other === chosen);
      const { level } = chosen;
      chosen.isPlayed ||= Boolean(level.rematch) || isShown;
      const another = level.rematch ? words.others : words.another;
      const again = { ...back, label: text(isLast ? "finishRound" : another, this) };
      const { sequel } = this.game.options;
      const exits = sequel && level.rematch && !isLast ? { onward: sequel, aside: again } : { onward: again, aside: this.onward };
      const game = level.rematch
        ? dsBoard.rematch(place, level, { ...exits, back, headline: words.headline })
        : dsBoard.play(place, level, { ...exits, back, isPuzzle: true, par: level.search.distance });
      if (isShown) game.act(() => game.demonstrate()).then(() => place.querySelector("[data-do=play]").focus({ preventScroll: true }));
      game.view.bringIntoView();
      place.querySelector(".db-pointed, button.db-letter, .db-card button")?.focus({ preventScroll: true });
    }

    card(change, place) {
      const { title, text: rule, symbol, level, isBroken } = change;
      const tone = level && (level.rematch ? "good" : "bad");
      const result = level && (level.rematch ? text("holds") : text(isBroken ? "youBrokeIt" : "breakable"));
      const attributes = { type: "button", "data-do": `change ${place}`, "data-hue": place, "aria-pressed": change === this.chosen };
      return el(
        "button.change",
        { ...attributes, click: () => this.choose(change) },
        el("span.badge", {}, icon(symbol)),
        el("b.name", {}, title),
        el("span.new-rule", {}, rule),
        result && el("span.pill", { "data-tone": tone }, result),
      );
    }

    note() {
      const { chosen, words } = this;
      if (!chosen) return this.open.length > 0 && el(".said", {}, say("checkerWaits"));
      if (!chosen.level) return el(".said", {}, this.message);
      const { search, rematch, why, goal } = chosen.level;
      const praise = rematch && words === PATCHING && chosen.isFirstChoice && [el("b", {}, text("firstTry")), " "];
      const verdict = rematch ? say(words.holds, { count: statesIn(search).toLocaleString("en") }) : say(words.breaks, { count: search.distance });
      const begin = button("begin", () => this.begin(), { look: "primary", symbol: "next" }, text(rematch ? words.rematch : "breakItYourself"));
      const spoiler = !rematch && button("show", () => this.begin({ isShown: true }), {}, text("showAttack"));
      const detail = rematch ? why : goal !== this.game.level.goal && say("newGoal", { goal });
      return [el(".said", {}, praise, verdict, detail && [" ", detail]), el(".actions", {}, begin, spoiler)];
    }

    draw() {
      const { words, changes, game } = this;
      const { onward } = this;
      const { aside } = game.options;
      const goal = el(".goal", {}, el("b", {}, text(words.role)), " ", text(words.goal));
      fill(this.briefPart, el(".title", {}, this.invitation), goal, !game.options.round && dsBoard.storyOf(game.level));
      fill(this.changesPart, changes.map((change, place) => this.card(change, place)));
      fill(this.notePart, this.note());
      fill(
        this.toolsPart,
        button("back", () => this.leave(), { symbol: "previous" }, text("round", { number: this.number - 1 })),
        aside && button("aside", aside.go, {}, aside.label),
        onward && button("onward", onward.go, { look: !this.open.length && "primary", symbol: "next" }, onward.label),
      );
    }
  };
})();
