/* The second round of a correct protocol. The player picks one of three changes to its rules, and the model checker judges
 * it. A change that can be broken becomes a game of its own, which is worth a star. The harmless one gets a rematch. */
"use strict";
(() => {
  const { el, icon, button, say, text, fill, drawSearch, statesIn } = dsBoard;

  dsBoard.Sabotage = class extends dsBoard.Rounds {
    constructor(game) {
      super(game);
      this.chosen = null; // a change gains its `level` once the model checker has judged it
      for (const part of ["brief", "changes", "bench", "note", "tools"]) this[`${part}Part`] = el(`.${part}`);
      this.notePart.role = "status";
      this.root = el(".workshop", {}, this.briefPart, this.changesPart, this.benchPart, this.notePart, this.toolsPart);
    }

    get title() {
      return text("sabotageIt", this);
    }

    /* Whether the player has dealt with both of the changes that can be broken, not counting one that is on the board. */
    isOverAfter(current) {
      const others = this.changes.filter((change) => change !== current && !change.isPlayed && !change.level?.rematch);
      return others.length <= (this.changes.some(({ level }) => level?.rematch) ? 0 : 1);
    }

    /* Return the button that leads on from the first round. */
    entrance() {
      return { label: this.title, go: () => this.showCards() };
    }

    showCards() {
      const next = this.changes.findIndex(({ isPlayed, level }) => !isPlayed && !level?.rematch);
      const [mood, key] = this.changes.some(({ isPlayed }) => isPlayed) ? ["suspicious", "whileSabotaging"] : ["smug", "beforeSabotage"];
      const engineer = el(".opponent", {}, dsBoard.drawEngineer({ mood, words: text(key) }));
      this.benchPart.replaceChildren(el(".interval", {}, dsBoard.scenery(this.game.level.scenery), engineer));
      this.chosen = null;
      this.draw();
      this.show(this.root, this.title, `[data-do="change ${Math.max(0, next)}"]`);
    }

    /* Show the model checker's search of a change, and then its verdict. */
    async choose(change) {
      const place = this.changes.indexOf(change);
      this.chosen = change;
      this.draw();
      this.reveal(this.root, `[data-do="change ${place}"]`);
      const level = await this.load(place + 1, () => this.showCards());
      if (!level || this.chosen !== change) return;
      await drawSearch(this.benchPart, level.search, { isLively: !change.level });
      change.level = level;
      if (this.chosen !== change) return;
      this.draw();
      this.reveal(this.root, "[data-do=begin]");
    }

    /* Return the button that leads on from a change's own board. */
    afterwards(change) {
      if (!this.isOverAfter(change)) return { label: text("anotherRule"), go: () => this.showCards() };
      const cards = () => button("cards", () => this.showCards(), {}, text("round", this));
      return { label: text("finishPuzzle"), go: () => this.finish("afterSabotage", cards()) };
    }

    /* Open a change on a board of its own. If it `isShown`, the model checker plays instead of the player. */
    async begin(change, { isShown = false } = {}) {
      const exits = { onward: this.afterwards(change), back: { label: text("rules"), go: () => this.showCards() } };
      if (change.level.rematch) return void this.enter(dsBoard.rematch(this.mount(el("")), change.level, exits));
      const game = this.play(change, change.level, exits);
      if (!isShown) return undefined;
      change.isPlayed = true;
      await game.act(() => game.demonstrate());
      return game.view.control("play").focus({ preventScroll: true });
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
      const { chosen } = this;
      if (!chosen?.level) return el(".said", {}, say(chosen ? "checking" : "checkerWaits"));
      const { search, rematch, why, goal } = chosen.level;
      const begin = (look, word) => button("begin", () => this.begin(chosen), { look, symbol: "next" }, text(word));
      if (rematch) return [el(".said", {}, say("harmlessRule", { count: statesIn(search).toLocaleString("en") }), " ", why), el(".actions", {}, begin(undefined, "seeWhy"))];
      const spoiler = button("show", () => this.begin(chosen, { isShown: true }), {}, text("showAttack"));
      const newGoal = goal !== this.game.level.goal && [" ", say("newGoal", { goal })];
      return [el(".said", {}, say("fatalRule", { count: search.distance }), newGoal), el(".actions", {}, begin("primary", "breakItYourself"), spoiler)];
    }

    draw() {
      const { level, options } = this.game;
      const { aside, onward, round } = options;
      const goal = el(".goal", {}, el("b", {}, text("saboteur")), " ", text("pickRule", level.guarantees.find(({ holds }) => holds)));
      const story = !round && dsBoard.storyOf(level);
      if (story) story.prepend(text("originalRule"), " ");
      fill(this.briefPart, el(".title", {}, this.title), goal, story);
      fill(this.changesPart, this.changes.map((change, place) => this.card(change, place)));
      fill(this.notePart, this.note());
      const exit = (action, link, looks) => link && button(action, link.go, looks, link.label);
      fill(this.toolsPart, this.backButton(), exit("aside", aside, {}), exit("onward", onward, { symbol: "next" }));
    }
  };
})();
