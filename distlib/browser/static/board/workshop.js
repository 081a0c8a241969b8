/* A puzzle's later rounds. The player chooses one of three changes to the protocol, and the model checker judges it.
 * A change that can be broken becomes a game of its own, and one that holds gets a rematch.
 * If one of the changes is a hotfix, the player has to break that before choosing. */
"use strict";
(() => {
  const { el, icon, button, say, text, fill, drawSearch, statesIn, isStill } = dsBoard;
  const BANNER_MILLISECONDS = 2200;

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
    last: "seeLastPatch",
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
    before: "beforeSabotage",
    during: "whileSabotaging",
    after: "afterSabotage",
  };

  dsBoard.Workshop = class {
    /* `game` is the first round. Its `options.load` takes the number of a change, and returns a promise of its level. */
    constructor(game) {
      this.game = game;
      this.words = game.level.search.distance === null ? SABOTAGING : PATCHING;
      this.changes = game.level.changes.map((change, place) => {
        const hasStar = Boolean(game.options.starred?.includes(place));
        return { ...change, level: null, isPlayed: hasStar, isBroken: false, hasStar };
      });
      this.hotfix = this.changes.find(({ isHotfix }) => isHotfix);
      this.chosen = null;
      this.firstRound = game.options.round ?? 1;
      this.number = this.firstRound + (this.hotfix ? 2 : 1);
      this.host = el("");
      for (const part of ["brief", "changes", "bench", "note", "tools"]) this[`${part}Part`] = el(`.${part}`);
      this.notePart.role = "status";
      this.root = el(".workshop", {}, this.briefPart, this.changesPart, this.benchPart, this.notePart, this.toolsPart);
    }

    get invitation() {
      return text(this.isHotfixDue ? "breakHotfix" : this.words.title, this);
    }

    get isHotfixDue() {
      return Boolean(this.hotfix) && !this.hotfix.isPlayed;
    }

    get stars() {
      const { options, isSolved } = this.game;
      return options.starred && Number(isSolved) + this.changes.filter(({ hasStar }) => hasStar).length;
    }

    /* Return whether a change can still earn a star. The two patches that follow a hotfix share one, which goes to a player
     * who picks the right patch first, or who breaks the wrong one. */
    offersStar(change) {
      const rivals = this.hotfix && !change.isHotfix ? this.changes.filter(({ isHotfix }) => !isHotfix) : [change];
      return this.stars !== undefined && !rivals.some(({ hasStar }) => hasStar);
    }

    award(change) {
      if (!this.offersStar(change)) return;
      change.hasStar = true;
      const detail = this.changes.flatMap(({ hasStar }, place) => (hasStar ? [place] : []));
      this.host.dispatchEvent(new CustomEvent("boardstarred", { bubbles: true, detail }));
    }

    get open() {
      return this.changes.filter(({ isPlayed }) => !isPlayed);
    }

    /* The button that leads on from this round. */
    get onward() {
      const { sequel, onward } = this.game.options;
      return (this.changes.some(({ level }) => level?.rematch) && sequel) || onward;
    }

    /* The button to offer once the change that holds has been found, or undefined. */
    get nextChallenge() {
      const { sequel } = this.game.options;
      const [last, ...others] = this.open;
      if (sequel || !last || others.length) return sequel;
      return { label: text(this.offersStar(last) ? "breakNext" : "breakAsBonus", last), go: () => this.attack(last) };
    }

    /* Load a change's level, and return whether that worked. */
    async load(change) {
      change.loaded ??= await this.game.options.load(this.changes.indexOf(change) + 1).catch(() => undefined);
      return Boolean(change.loaded);
    }

    /* Go on from the first round, to the hotfix if there is one to break, and otherwise to the choice. */
    async enter() {
      if (!this.isHotfixDue) return this.show();
      const game = await this.attack(this.hotfix, { isOwnRound: true });
      return game && this.announceHotfix(game.view.stage);
    }

    /* Open a change that is known to be breakable, without showing the model checker's search first. */
    async attack(change, options) {
      if (!(await this.load(change))) return void this.showJudged(change); // which tries again, and reports a failure
      this.game.view.root.parentNode.replaceWith(this.host);
      this.chosen = Object.assign(change, { level: change.loaded });
      return this.begin(options);
    }

    announceHotfix(stage) {
      if (isStill()) return;
      const banner = el(".banner", { "aria-hidden": true }, text("deployed"), el("b", {}, this.hotfix.title));
      stage.firstChild.after(banner);
      banner.animate({ opacity: [0, 1, 1, 0], scale: ["1 0", "1", "1", "1 0"], offset: [0, 0.1, 0.88, 1] }, BANNER_MILLISECONDS).onfinish = () => banner.remove();
    }

    /* Show the three changes in place of the first round, or of a change's own board. */
    show() {
      this.game.view.root.parentNode.replaceWith(this.host);
      this.host.replaceChildren(el(".board", { role: "group", "aria-label": text(this.words.title, this) }, this.root));
      this.chosen = null;
      this.draw();
      this.drawInterval();
      this.bringIntoView();
      this.focus(this.open.length ? `[data-do="change ${this.changes.indexOf(this.open[0])}"]` : "[data-do=onward]");
    }

    /* Until a change is chosen, show the engineer where the model checker will be. */
    drawInterval() {
      const { words, stars, open } = this;
      const hasStarted = this.changes.some(({ isPlayed, isHotfix }) => isPlayed && !isHotfix);
      const key = !open.length ? words.after : hasStarted ? words.during : this.hotfix?.isPlayed ? "afterHotfix" : words.before;
      const engineer = dsBoard.drawEngineer({ mood: !open.length ? "sheepish" : hasStarted ? "suspicious" : "smug", words: text(key) });
      const verdict = !open.length && [el(".verdict.held", {}, text("roundComplete", this)), stars !== undefined && dsBoard.drawStars(stars)];
      this.benchPart.replaceChildren(el(".interval", {}, dsBoard.scenery(this.game.level.scenery), verdict, el(".opponent", {}, engineer)));
      if (verdict) dsBoard.confetti(this.benchPart.firstChild);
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
      const isLoaded = await this.load(change);
      if (this.chosen !== change) return;
      if (isLoaded) await this.judge(change);
      else this.message = text("cannotLoad");
      if (this.chosen !== change) return;
      this.draw();
      this.bringIntoView();
      this.focus(".db-note .db-primary");
      if (change.level?.rematch && this.words === PATCHING) dsBoard.confetti(this.benchPart.firstChild);
    }

    /* Show the model checker's search, after which the player knows whether the change holds. */
    async judge(change) {
      await drawSearch(this.benchPart, change.loaded.search, { isLively: !change.level });
      change.isFirstChoice ??= this.changes.every((other) => other.isHotfix || !(other.level || other.isPlayed));
      change.level = change.loaded;
      change.isPlayed ||= Boolean(change.level.rematch);
      if (change.level.rematch && this.hotfix && change.isFirstChoice) this.award(change);
    }

    /* Return the button that leads on from the chosen change's own board. */
    afterwards(isOwnRound) {
      const { chosen, words } = this;
      const left = this.open.filter((other) => other !== chosen);
      const go = () => this.show();
      if (isOwnRound) return { label: text(words.title, this), go };
      if (!left.length) return { label: text("finishRound", this), go };
      if (chosen.level.rematch) return { label: text(words.others), go };
      const isFound = this.changes.some(({ level }) => level?.rematch);
      if (left.length > 1 || isFound) return { label: text(words.another), go };
      return { label: text(words.last), go: () => this.showJudged(left[0]) };
    }

    showJudged(change) {
      this.show();
      return this.choose(change);
    }

    /* Open the chosen change on a board of its own, and return that game. If it `isShown`, the model checker plays
     * instead of the player. A hotfix `isOwnRound` the first time. */
    begin({ isShown = false, isOwnRound = false } = {}) {
      const { chosen, words } = this;
      const place = el("");
      place.addEventListener("boardwon", (event) => {
        event.stopPropagation(); // it would count as a win of the first round
        chosen.isPlayed = chosen.isBroken = true;
        if (event.detail.isSolved) this.award(chosen);
      });
      this.host.replaceChildren(place);
      const back = { label: text(isOwnRound ? "skipRound" : words.back), go: () => this.show(), isSkip: isOwnRound };
      const level = chosen.isHotfix ? { ...chosen.level, title: text("hotfix", chosen) } : chosen.level;
      chosen.isPlayed ||= isShown;
      const again = this.afterwards(isOwnRound);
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

    card(change, place) {
      const { title, text: rule, symbol, level, isBroken, hasStar } = change;
      const tone = !level ? "wait" : level.rematch ? "good" : "bad";
      const verdict = level && (level.rematch ? "holds" : isBroken ? "youBrokeIt" : "breakable");
      const result = (verdict || hasStar) && text(verdict || "starred"); // a star from an earlier visit has no verdict yet
      const attributes = { type: "button", "data-do": `change ${place}`, "data-hue": place, "aria-pressed": change === this.chosen };
      return el(
        "button.change",
        { ...attributes, click: () => this.choose(change) },
        el("span.badge", {}, icon(symbol)),
        el("b.name", {}, title),
        el("span.new-rule", {}, rule),
        result && el("span.pill", { "data-tone": tone }, hasStar && icon("star"), result),
      );
    }

    note() {
      const { chosen, words } = this;
      if (!chosen) return this.open.length > 0 && el(".said", {}, say("checkerWaits"));
      if (!chosen.level) return el(".said", {}, this.message);
      const { search, rematch, why, goal } = chosen.level;
      const praise = rematch && words === PATCHING && chosen.isFirstChoice && [el("b", {}, text("firstTry")), " "];
      const reward = rematch && chosen.hasStar && el(".headline", {}, text("firstTry"), dsBoard.drawStars(this.stars));
      const verdict = rematch ? say(words.holds, { count: statesIn(search).toLocaleString("en") }) : say(words.breaks, { count: search.distance });
      // A player who has found the patch that works is sent on to a real challenge, rather than to the rematch.
      const next = rematch && this.nextChallenge;
      const challenge = next && button("challenge", next.go, { look: "primary" }, next.label);
      const label = rematch ? words.rematch : this.offersStar(chosen) ? "breakForStar" : "breakItYourself";
      const begin = button("begin", () => this.begin(), { look: !next && "primary", symbol: "next" }, text(label));
      const spoiler = !rematch && button("show", () => this.begin({ isShown: true }), {}, text("showAttack"));
      const detail = rematch ? why : goal !== this.game.level.goal && say("newGoal", { goal });
      return [reward, el(".said", {}, !reward && praise, verdict, detail && [" ", detail]), el(".actions", {}, challenge, begin, spoiler)];
    }

    draw() {
      const { words, changes, game } = this;
      const { onward } = this;
      const { aside } = game.options;
      const goal = el(".goal", {}, el("b", {}, text(words.role)), " ", text(this.hotfix?.level || this.hotfix?.isPlayed ? "pickBetterPatch" : words.goal));
      const story = !game.options.round && dsBoard.storyOf(game.level);
      if (story) story.prepend(text("originalRule"), " ");
      fill(this.briefPart, el(".title", {}, text(words.title, this)), goal, story);
      fill(this.changesPart, changes.map((change, place) => this.card(change, place)));
      fill(this.notePart, this.note());
      fill(
        this.toolsPart,
        button("back", () => this.leave(), { symbol: "previous" }, text("round", { number: this.firstRound })),
        aside && button("aside", aside.go, {}, aside.label),
        onward && !(this.chosen?.level?.rematch && onward === game.options.sequel) && button("onward", onward.go, { look: !this.open.length && "primary", symbol: "next" }, onward.label),
      );
    }
  };
})();
