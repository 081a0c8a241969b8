/* The later rounds of a protocol that can be broken. The player breaks each of the engineer's hotfixes, and then designs
 * the real fix. */
"use strict";
(() => {
  const { el, button, text, isStill } = dsBoard;
  const BANNER_MILLISECONDS = 2200;

  /* The sentences of the first hotfix and of the second. */
  const HOTFIXES = [
    { invitation: "breakHotfix", banner: "deployed", title: "hotfix" },
    { invitation: "breakSecondHotfix", banner: "deployedAgain", title: "secondHotfix" },
  ];

  dsBoard.Repair = class extends dsBoard.Rounds {
    get designTitle() {
      return text(this.changes.length ? "finalRound" : "fixIt", this);
    }

    /* Return the button that leads on from the first round or, if one is given, from a hotfix. */
    entrance(hotfix) {
      const next = this.changes.findIndex(({ hasStar }, place) => !hasStar && place > this.changes.indexOf(hotfix));
      if (next < 0) return { label: this.designTitle, go: () => this.design() };
      return { label: text(HOTFIXES[next].invitation), go: () => this.deploy(next) };
    }

    /* Open a hotfix as a round of its own. */
    async deploy(place) {
      const [hotfix, words] = [this.changes[place], HOTFIXES[place]];
      const level = await this.load(place + 1, () => this.deploy(place));
      if (!level) return;
      const onward = this.entrance(hotfix);
      const back = { label: text("skipRound"), go: onward.go, isSkip: true };
      const { stage } = this.play(hotfix, { ...level, title: text(words.title, hotfix) }, { onward, back }).view;
      if (isStill()) return;
      const banner = el(".banner", { "aria-hidden": true }, text(words.banner), el("b", {}, hotfix.title));
      const unfolding = { opacity: [0, 1, 1, 0], scale: ["1 0", "1", "1", "1 0"], offset: [0, 0.1, 0.88, 1] };
      stage.parentNode.append(banner);
      banner.animate(unfolding, BANNER_MILLISECONDS).onfinish = () => banner.remove();
    }

    async design() {
      const blueprint = await this.load(this.changes.length + 1, () => this.design());
      if (!blueprint) return;
      this.designer ??= new dsBoard.Designer(this, blueprint);
      this.designer.show();
    }

    /* The button that leads on from a design that holds. */
    get sequel() {
      const replay = (_, place) => button(`hotfix ${place}`, () => this.deploy(place), {}, text("round", { number: this.number + place }));
      const replays = () => [this.changes.map(replay), button("design", () => this.design(), {}, text("redesign"))];
      return this.game.options.sequel ?? { label: text("finishPuzzle"), go: () => this.finish("afterRepair", replays()) };
    }
  };
})();
