/* The blueprint on which the player designs a fix, by choosing one option for each of its decisions. The model checker
 * has judged every combination in advance (distlib/browser/_board/designs/), and attack.js shows the result. */
"use strict";
(() => {
  const { el, icon, button, say, text, fill, least } = dsBoard;
  const DARES = ["beforeDesign", "beforeAnotherDesign", "beforeYetAnotherDesign"];

  dsBoard.Designer = class {
    constructor(rounds, blueprint) {
      Object.assign(this, { rounds, blueprint });
      this.keys = blueprint.decisions.map(() => undefined); // the chosen options
      this.shipped = []; // the designs that have been attacked, in order
      this.message = null;
      for (const part of ["brief", "decisions", "note", "opponent", "tools"]) this[part] = el(`.${part}`);
      this.note.role = "status";
      this.footer = el(".title-block");
      this.sketch = el(".sketch", { "aria-hidden": true });
      const sheet = el(".blueprint", {}, this.sketch, this.decisions, this.footer);
      this.root = el(".designer", {}, this.brief, sheet, this.note, this.opponent, this.tools);
    }

    /* The design that the player has put together, or undefined while a decision is still open. */
    get design() {
      return this.blueprint.designs.find(({ keys }) => keys.every((key, place) => key === this.keys[place]));
    }

    /* The option chosen for each decision, or undefined if there is none yet. */
    get chosen() {
      return this.blueprint.decisions.map(({ options }, place) => options.find(({ key }) => key === this.keys[place]));
    }

    /* The number of the current design. One that has been shipped before keeps its number. */
    get version() {
      return this.shipped.indexOf(this.design) + 1 || this.shipped.length + 1;
    }

    show() {
      this.message = null;
      this.draw();
      this.rounds.show(this.root, this.rounds.designTitle, "[data-do^=option]");
    }

    /* Redraw after a press, and keep the focus on the button that was pressed. */
    respond(action, message = null) {
      this.message = message;
      this.draw();
      this.root.querySelector(`[data-do="${action}"]`).focus({ preventScroll: true });
    }

    /* Name a decision in which the latest design differs from the nearest one that holds. */
    hint() {
      const { decisions, designs } = this.blueprint;
      const mistakes = ({ keys }) => decisions.filter((_, place) => keys[place] !== this.shipped.at(-1).keys[place]);
      const nearest = least(designs.filter(({ verdict }) => verdict === "holds"), (design) => mistakes(design).length);
      this.respond("hint", say("rethink", mistakes(nearest)[0]));
    }

    ship() {
      const { design, version, rounds } = this;
      if (!design) return this.respond("ship", text("decideFirst"));
      if (!this.shipped.includes(design)) this.shipped.push(design);
      const story = this.chosen.map(({ title }) => title).join(" · ");
      const level = { ...design, story, title: text("yourDesign", { version }), scenery: rounds.game.level.scenery, isChange: true };
      const revise = { label: text("revise"), go: () => this.show() };
      return dsBoard.attack(rounds.mount(el("")), level, { revise, onward: rounds.sequel, isFirstTry: version === 1 });
    }

    decision({ title, options }, place) {
      const option = ({ key, title: name, text: words, symbol }) => {
        const action = `option ${place} ${key}`;
        const choose = () => {
          this.keys[place] = key;
          this.respond(action);
        };
        const attributes = { type: "button", "data-do": action, "aria-pressed": key === this.keys[place], click: choose };
        return el("button.option", attributes, icon(symbol), el("span", {}, el("b", {}, name), " ", words));
      };
      const question = el(".query", {}, el("span.ordinal", { "aria-hidden": true }, place + 1), title);
      return el(".decision", { role: "group", "aria-label": title }, question, el(".alternatives", {}, options.map(option)));
    }

    /* Return the engineer's mood and words, which never depend on whether the current design would hold. */
    get engineer() {
      const latest = this.shipped.at(-1);
      if (latest?.verdict === "holds") return { mood: "sheepish", words: text("onRedesign") };
      if (this.design && !this.shipped.includes(this.design)) return { mood: "suspicious", words: text(latest ? "onNewDesign" : "onFirstDesign") };
      return { mood: "smug", words: text(latest ? "onFailedDesign" : dsBoard.variantFor(this.blueprint, DARES)) };
    }

    /* The mood of the characters, who are hopeful about a new design until they have seen it attacked. */
    get castMood() {
      if (!this.design) return "worried";
      if (!this.shipped.includes(this.design)) return "calm";
      return this.design.verdict === "holds" ? "happy" : "shocked";
    }

    draw() {
      const { rounds, blueprint, design, version } = this;
      const { aside, onward } = rounds.game.options;
      const latest = this.shipped.at(-1);
      const hasFailed = latest && latest.verdict !== "holds";
      fill(this.brief, el(".title", {}, rounds.designTitle), el(".goal", {}, el("b", {}, text("designer")), " ", blueprint.goal), el(".story", {}, blueprint.story));
      fill(this.sketch, dsBoard.actorsOf(rounds.game.level, this.castMood));
      fill(this.decisions, blueprint.decisions.map((decision, place) => this.decision(decision, place)));
      const fate = this.shipped.includes(design) && el("span.pill", { "data-tone": design.verdict === "holds" ? "good" : "bad" }, design.harm);
      const ship = button("ship", () => this.ship(), { look: "ship", symbol: "next", isOff: !design }, text(fate ? "shipAgain" : "ship"));
      fill(this.footer, el("span.version", {}, el("span.caption", {}, text("version", { version })), fate), ship);
      const report = hasFailed && [el("b", {}, text("versionFailed", { version: this.shipped.length })), " ", latest.why];
      fill(this.note, this.message ? el(".remark", {}, this.message) : report && el(".said", {}, report));
      fill(this.opponent, dsBoard.drawEngineer(this.engineer));
      const exit = (action, link) => link && button(action, link.go, {}, link.label);
      const hint = hasFailed && button("hint", () => this.hint(), { symbol: "hint" }, text("hint"));
      fill(this.tools, rounds.backButton(), hint || exit("aside", aside), exit("onward", onward));
    }
  };
})();
