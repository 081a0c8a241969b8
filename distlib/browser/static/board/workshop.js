/* The rounds that follow a game's first, in which one rule of its protocol is changed in three different ways.
 *
 * A change that can be broken becomes a game of its own, which is worth a star, and the one that holds gets a rematch.
 * If the changes include hotfixes, the player breaks each in turn, and is then shown the real fix. Otherwise the player
 * chooses a change, and the model checker judges it. */
"use strict";
(() => {
  const { el, icon, button, say, text, fill, drawSearch, statesIn, isStill } = dsBoard;
  const BANNER_MILLISECONDS = 2200;

  /* The sentences that depend on whether the player is patching a broken protocol, sabotaging a correct one, or
   * breaking hotfixes. */
  const PATCHING = {
    title: "fixIt",
    role: "fixer",
    goal: "pickPatch",
    holds: "rightPatch",
    breaks: "wrongPatch",
    rematch: "attackAgain",
    headline: "patchHolds",
    back: "patches",
    another: "anotherPatch",
    others: "breakOthers",
    last: "seeLastPatch",
    complete: "roundComplete",
    before: "beforePatching",
    during: "whilePatching",
    after: "afterPatching",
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
    last: "seeLastRule",
    complete: "roundComplete",
    before: "beforeSabotage",
    during: "whileSabotaging",
    after: "afterSabotage",
  };
  const HOTFIXING = {
    ...PATCHING,
    title: "realFix",
    role: "thirdTime",
    goal: "oneFixHolds",
    headline: "fixHolds",
    complete: "puzzleComplete",
    before: "whilePatching",
    after: "afterHotfixes",
  };
  /* The sentences of the first hotfix and of the second. */
  const HOTFIXES = [
    { invitation: "breakHotfix", banner: "deployed", title: "hotfix" },
    { invitation: "breakSecondHotfix", banner: "deployedAgain", title: "secondHotfix" },
  ];

  dsBoard.Workshop = class {
    /* `game` is the first round. Its `options.load` takes the number of a change, and returns a promise of its level. */
    constructor(game) {
      const { level, options } = game;
      this.game = game;
      this.changes = level.changes.map((change, place) => {
        const hasStar = Boolean(options.starred?.includes(place));
        return { ...change, level: null, isPlayed: hasStar, isBroken: hasStar, hasStar }; // `level` is set once it is judged
      });
      this.hotfixes = level.hotfixes.map((place) => this.changes[place]);
      this.words = this.hotfixes.length ? HOTFIXING : level.search.distance === null ? SABOTAGING : PATCHING;
      this.chosen = null;
      this.number = (options.round ?? 1) + 1;
      this.host = el("");
      for (const part of ["brief", "changes", "bench", "note", "tools"]) this[`${part}Part`] = el(`.${part}`);
      this.notePart.role = "status";
      this.root = el(".workshop", {}, this.briefPart, this.changesPart, this.benchPart, this.notePart, this.toolsPart);
    }

    get open() {
      return this.changes.filter(({ isPlayed }) => !isPlayed);
    }

    get stars() {
      const { options, isSolved } = this.game;
      return options.starred && Number(isSolved) + this.changes.filter(({ hasStar }) => hasStar).length;
    }

    /* The button that leads on from this round. */
    get onward() {
      const { sequel, onward } = this.game.options;
      return (this.changes.some(({ level }) => level?.rematch) && sequel) || onward;
    }

    /* Return the button that leads on from the first round or, if one is given, from a hotfix. */
    entrance(hotfix) {
      if (!this.hotfixes.length) return { label: text(this.words.title, this), go: () => this.show() };
      const next = this.hotfixes.slice(this.hotfixes.indexOf(hotfix) + 1).find(({ hasStar }) => !hasStar);
      if (!next) return { label: text("seeRealFix"), go: () => this.revealFix() };
      return { label: text(this.wordsOf(next).invitation), go: () => this.deploy(next) };
    }

    wordsOf(hotfix) {
      return HOTFIXES[this.hotfixes.indexOf(hotfix)];
    }

    /* Load a change's level, and return whether that worked. */
    async load(change) {
      change.loaded ??= await this.game.options.load(this.changes.indexOf(change) + 1).catch(() => undefined);
      return Boolean(change.loaded);
    }

    /* Record that the player knows whether a change holds. One that does needn't be played. */
    judge(change) {
      change.level = change.loaded;
      change.isPlayed ||= Boolean(change.level.rematch);
    }

    /* Open a hotfix as a round of its own. */
    async deploy(hotfix) {
      if (!(await this.load(hotfix))) return this.showAndChoose(hotfix); // which tries again, and reports a failure
      this.judge(hotfix);
      const { stage } = this.begin(hotfix).view;
      if (isStill()) return undefined;
      const banner = el(".banner", { "aria-hidden": true }, text(this.wordsOf(hotfix).banner), el("b", {}, hotfix.title));
      const unfolding = { opacity: [0, 1, 1, 0], scale: ["1 0", "1", "1", "1 0"], offset: [0, 0.1, 0.88, 1] };
      stage.parentNode.append(banner);
      banner.animate(unfolding, BANNER_MILLISECONDS).onfinish = () => banner.remove();
      return undefined;
    }

    async revealFix() {
      const fix = this.changes.find((change) => !this.hotfixes.includes(change));
      if (!(await this.load(fix))) return this.showAndChoose(fix);
      this.judge(fix);
      return this.show(fix);
    }

    /* Put an element in place of the first round, or of whatever has followed it. */
    mount(element) {
      this.game.view.root.parentNode.replaceWith(this.host);
      this.host.replaceChildren(element);
    }

    /* Show the three changes, and the verdict on the `chosen` one if there is one. */
    show(chosen = null) {
      this.mount(el(".board", { role: "group", "aria-label": text(this.words.title, this) }, this.root));
      this.chosen = chosen;
      this.draw();
      this.drawInterval();
      this.bringIntoView();
      this.focus(this.open.length ? `[data-do="change ${this.changes.indexOf(this.open[0])}"]` : "[data-do=onward]");
    }

    showAndChoose(change) {
      this.show();
      return this.choose(change);
    }

    leave() {
      const { view } = this.game;
      this.host.replaceWith(view.root.parentNode);
      this.game.draw(); // its stars and its invitation may have changed
      view.bringIntoView();
      view.control("round 2")?.focus({ preventScroll: true });
    }

    bringIntoView() {
      this.root.scrollIntoView({ block: "nearest", behavior: isStill() ? "instant" : "smooth" });
    }

    focus(selector) {
      this.root.querySelector(selector)?.focus({ preventScroll: true });
    }

    /* Show the model checker's search of a change, and then its verdict. */
    async choose(change) {
      this.chosen = change;
      this.message = !change.level && text("checking");
      this.draw();
      this.focus(`[data-do="change ${this.changes.indexOf(change)}"]`);
      const isLoaded = await this.load(change);
      if (this.chosen !== change) return;
      if (isLoaded) {
        await drawSearch(this.benchPart, change.loaded.search, { isLively: !change.level });
        change.isFirstChoice ??= this.changes.every((other) => !other.level);
        this.judge(change);
      } else this.message = text("cannotLoad");
      if (this.chosen !== change) return;
      this.draw();
      this.bringIntoView();
      this.focus(".db-note .db-primary, [data-do=begin]");
      if (change.level?.rematch && this.words === PATCHING) dsBoard.confetti(this.benchPart.firstChild);
    }

    /* Record that the player has broken a change, which earns a star if it `isSolved` without the gold ring. */
    credit(change, { isSolved }) {
      change.isPlayed = change.isBroken = true;
      change.hasStar ||= isSolved && this.stars !== undefined;
      const detail = this.changes.flatMap(({ hasStar }, place) => (hasStar ? [place] : []));
      this.host.dispatchEvent(new CustomEvent("boardstarred", { bubbles: true, detail }));
    }

    /* Return the button that leads on from a change's own board. */
    afterwards(change) {
      if (this.hotfixes.includes(change)) return this.entrance(change);
      const { words } = this;
      const left = this.open.filter((other) => other !== change);
      const go = () => this.show();
      if (!left.length) return { label: text(words === HOTFIXING ? "finishPuzzle" : "finishRound", this), go };
      if (change.level.rematch) return { label: text(words.others), go };
      if (left.length > 1 || this.changes.some(({ level }) => level?.rematch)) return { label: text(words.another), go };
      return { label: text(words.last), go: () => this.showAndChoose(left[0]) };
    }

    /* Open a change on a board of its own, and return that game. If it `isShown`, the model checker plays instead. */
    begin(change, { isShown = false } = {}) {
      const { words } = this;
      const place = el("");
      place.addEventListener("boardwon", (event) => {
        event.stopPropagation(); // it would count as a win of the first round
        this.credit(change, event.detail);
      });
      this.mount(place);
      change.isPlayed ||= isShown;
      const isHotfix = this.hotfixes.includes(change);
      const level = isHotfix ? { ...change.level, title: text(this.wordsOf(change).title, change) } : change.level;
      const again = this.afterwards(change);
      const back = isHotfix ? { label: text("skipRound"), go: again.go, isSkip: true } : { label: text(words.back), go: () => this.show() };
      const { sequel } = this.game.options;
      const exits = sequel && this.open.length ? { onward: sequel, aside: again } : { onward: again, aside: this.onward };
      const game = level.rematch
        ? dsBoard.rematch(place, level, { ...exits, back, headline: words.headline })
        : dsBoard.play(place, level, { onward: again, back, isPuzzle: true, par: level.search.distance, workshop: this });
      if (isShown) game.act(() => game.demonstrate()).then(() => place.querySelector("[data-do=play]").focus({ preventScroll: true }));
      game.view.bringIntoView();
      place.querySelector(".db-pointed, button.db-letter, .db-card button")?.focus({ preventScroll: true });
      return game;
    }

    // Drawing ---------------------------------------------------------------------------------------------------------

    /* Until the model checker is called on, show the engineer in its place. */
    drawInterval() {
      const { words, stars, open } = this;
      const hasStarted = open.length < this.changes.length;
      const [mood, key] = !open.length ? ["sheepish", words.after] : hasStarted ? ["suspicious", words.during] : ["smug", words.before];
      const engineer = el(".opponent", {}, dsBoard.drawEngineer({ mood, words: this.chosen?.level.boast ?? text(key) }));
      const verdict = !open.length && [el(".verdict.held", {}, text(words.complete, this)), stars !== undefined && dsBoard.drawStars(stars)];
      this.benchPart.replaceChildren(el(".interval", {}, dsBoard.scenery(this.game.level.scenery), verdict, engineer));
      if (verdict) dsBoard.confetti(this.benchPart.firstChild);
    }

    card(change, place) {
      const { title, text: rule, symbol, level, isBroken, hasStar } = change;
      const result = isBroken ? text("youBrokeIt") : level && text(level.rematch ? "holds" : "breakable");
      const attributes = { type: "button", "data-do": `change ${place}`, "data-hue": place, "aria-pressed": change === this.chosen };
      return el(
        "button.change",
        { ...attributes, click: () => this.choose(change) },
        el("span.badge", {}, icon(symbol)),
        el("b.name", {}, title),
        el("span.new-rule", {}, rule),
        result && el("span.pill", { "data-tone": level?.rematch ? "good" : "bad" }, hasStar && icon("star"), result),
      );
    }

    note() {
      const { chosen, words } = this;
      if (!chosen) return this.open.length > 0 && el(".said", {}, say("checkerWaits"));
      if (!chosen.level) return el(".said", {}, this.message);
      const { search, rematch, why, goal } = chosen.level;
      const begin = (look, word) => button("begin", () => this.begin(chosen), { look, symbol: "next" }, text(word));
      if (!rematch) {
        const spoiler = button("show", () => this.begin(chosen, { isShown: true }), {}, text("showAttack"));
        const newGoal = goal !== this.game.level.goal && [" ", say("newGoal", { goal })];
        return [el(".said", {}, say(words.breaks, { count: search.distance }), newGoal), el(".actions", {}, begin("primary", "breakItYourself"), spoiler)];
      }
      const praise = words === PATCHING && chosen.isFirstChoice && [el("b", {}, text("firstTry")), " "];
      const { sequel } = this.game.options;
      const next = sequel && button("sequel", sequel.go, { look: "primary" }, sequel.label);
      const isByElimination = words === SABOTAGING && !this.open.length;
      const verdict = say(isByElimination ? "lastRule" : words.holds, { count: statesIn(search).toLocaleString("en") });
      return [el(".said", {}, praise, verdict, " ", why), el(".actions", {}, next, begin(!next && this.open.length > 0 && "primary", words.rematch))];
    }

    draw() {
      const { words, changes, chosen, game, onward } = this;
      const { aside, round, sequel } = game.options;
      const goal = el(".goal", {}, el("b", {}, text(words.role)), " ", text(words.goal, game.level.guarantees.find(({ holds }) => holds)));
      const story = !round && dsBoard.storyOf(game.level);
      if (story) story.prepend(text("originalRule"), " ");
      fill(this.briefPart, el(".title", {}, text(words.title, this)), goal, story);
      const inOrder = [...new Set([...this.hotfixes, ...changes])];
      fill(this.changesPart, inOrder.map((change) => this.card(change, changes.indexOf(change))));
      fill(this.notePart, this.note());
      const isInNote = sequel && chosen?.level?.rematch;
      fill(
        this.toolsPart,
        button("back", () => this.leave(), { symbol: "previous" }, text("round", { number: this.number - 1 })),
        aside && button("aside", aside.go, {}, aside.label),
        onward && !isInNote && button("onward", onward.go, { look: !this.open.length && "primary", symbol: "next" }, onward.label),
      );
    }
  };
})();
