/* The blueprint on which the player designs a fix, by choosing one option for each of its decisions in turn. The model
 * checker has judged every combination in advance (game/blueprint.py), and attack.js shows the result. */
"use strict";
(() => {
  const { el, icon, button, text, fill, least } = dsBoard;
  const DARES = ["beforeDesign", "beforeAnotherDesign", "beforeYetAnotherDesign"];

  const drawFate = ({ verdict, harm }) => el("span.pill", { "data-tone": verdict === "holds" ? "good" : "bad" }, harm);
  const drawOrdinal = (place) => el("span.ordinal", { "aria-hidden": true }, place + 1);

  const drawProp = ({ picture, isCrossedOut, portrait, mood }) => {
    if (portrait) return el("span.prop.cameo", {}, dsBoard.face(portrait, mood));
    const selector = isCrossedOut ? "span.prop.crossed-out" : "span.prop";
    return picture === "snapshot" ? el(selector, {}, dsBoard.snapshot("ann")) : el(selector, { "data-picture": picture });
  };

  dsBoard.Designer = class {
    /* The last argument is the `draft` to go on from, if there is one. */
    constructor(rounds, blueprint, { keys = [], open = 0, shipped = [] } = {}) {
      Object.assign(this, { rounds, blueprint });
      this.keys = blueprint.decisions.map(({ options }, place) => options.find(({ key }) => key === keys[place])?.key); // the chosen options
      this.open = open; // the position of the decision whose options are shown
      this.shipped = shipped.flatMap((wanted) => this.designWith(wanted) ?? []); // the designs that have been attacked, in order
      this.message = null;
      for (const part of ["brief", "decisions", "note", "opponent", "tools"]) this[part] = el(`.${part}`);
      this.note.role = "status";
      this.footer = el(".title-block");
      const sheet = el(".blueprint", {}, this.decisions, this.footer);
      this.root = el(".designer", {}, this.brief, sheet, this.note, this.opponent, this.tools);
    }

    /* The player's choices so far, as a position holds them. */
    get draft() {
      return { keys: this.keys, open: this.open, shipped: this.shipped.map(({ keys }) => keys) };
    }

    /* The design that the player has put together, or undefined while a decision is still open. */
    get design() {
      return this.designWith(this.keys);
    }

    designWith(wanted) {
      return this.blueprint.designs.find(({ keys }) => keys.every((key, place) => key === wanted[place]));
    }

    /* The design that has survived an attack, if there is one. The blueprint then reveals the fate of the other options. */
    get winner() {
      return this.shipped.findLast(({ verdict }) => verdict === "holds");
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
      this.rounds.describeShown = () => ({ screen: "design" });
      this.rounds.show(this.root, this.rounds.designTitle, "[data-do^=option]");
    }

    /* Redraw after a press, and give the focus to the button for an action. */
    respond(action, message = null) {
      this.message = message;
      this.draw();
      this.root.querySelector(`[data-do="${action}"]`).focus({ preventScroll: true });
    }

    /* Return to the blueprint. After a failure, open a decision in which the design differs from the nearest one that holds. */
    revise() {
      const mistakes = ({ keys }) => [...keys.keys()].filter((place) => keys[place] !== this.keys[place]);
      const nearest = least(this.blueprint.designs.filter(({ verdict }) => verdict === "holds"), (design) => mistakes(design).length);
      this.open = mistakes(nearest)[0] ?? 0;
      this.show();
    }

    /* Show the options of a decision. */
    turnTo(place) {
      this.open = place;
      this.respond(`option ${place} ${this.keys[place] ?? this.blueprint.decisions[place].options[0].key}`);
    }

    choose(place, key) {
      this.keys = (this.winner?.keys ?? this.keys).with(place, key); // once there is a winner, the options are its variations
      const undecided = this.keys.indexOf(undefined);
      this.turnTo(undecided < 0 ? place : undecided);
    }

    ship() {
      const { design, version, rounds } = this;
      if (!design) return this.respond("ship", text("decideFirst"));
      if (!this.shipped.includes(design)) this.shipped.push(design);
      const story = this.chosen.map(({ title }) => title).join(" · ");
      const level = { ...design, story, title: text("yourDesign", { version }), scenery: rounds.game.level.scenery, isChange: true };
      const revise = { label: text("revise"), go: () => this.revise() };
      const attack = dsBoard.attack(rounds.mount(el("")), level, { revise, onward: rounds.sequel, isQuiet: rounds.isQuiet });
      rounds.describeShown = () => ({ screen: "attack", attack: attack.view.player?.index });
      return attack;
    }

    /* Return the comic strip that shows a decision's situation. A design may have nodes that the first round lacks. */
    drawSituation(situation) {
      const { level } = this.rounds.game;
      const nodes = [level, ...this.blueprint.designs].flatMap(({ opening }) => opening.nodes);
      const cast = new dsBoard.Cast([...Map.groupBy(nodes, ({ id }) => id).values()].map(([first]) => first));
      const prop = (one) => (one.node ? el("span.actor", { "data-hue": cast.hue(one.node) }, dsBoard.badge(nodes.findLast(({ id }) => id === one.node))) : drawProp(one));
      const panel = ({ props, text: caption }) => el(".panel", { role: "listitem" }, el(".vignette", { "aria-hidden": true }, props.map(prop)), el("span", {}, caption));
      return el(".sketch", { role: "list" }, situation.map(panel));
    }

    drawOpen({ title, options, situation }, place) {
      const { winner } = this;
      const option = ({ key, title: name, text: words, symbol }) => {
        const result = winner && this.designWith(winner.keys.with(place, key));
        const attributes = { type: "button", "data-do": `option ${place} ${key}`, "aria-pressed": key === this.keys[place], click: () => this.choose(place, key) };
        const explanation = result && result.verdict !== "holds" ? result.why : words;
        return el("button.option", attributes, !result && icon(symbol), el("span", {}, el("b", {}, name), " ", result && [drawFate(result), " "], explanation));
      };
      const parts = [this.drawSituation(situation), el(".query", {}, drawOrdinal(place), title), el(".alternatives", {}, options.map(option))];
      return el(".decision", { role: "group", "aria-label": title }, parts);
    }

    drawClosed({ title }, place) {
      const answer = this.chosen[place];
      const attributes = { type: "button", "data-do": `decision ${place}`, "aria-expanded": false, click: () => this.turnTo(place) };
      const summary = answer ? el("b", {}, answer.title) : el("span", {}, place === this.open + 1 ? text("comingUp") : text("unanswered"));
      const verb = answer && el("span.verb", {}, text(this.winner ? "compare" : "change"));
      return el("button.folded", { ...attributes, title }, drawOrdinal(place), summary, " ", verb);
    }

    /* Return the engineer's mood and words, which never depend on whether the current design would hold. */
    get engineer() {
      const latest = this.shipped.at(-1);
      if (this.winner) return { mood: "sheepish", words: text("onRedesign") };
      if (this.design && !this.shipped.includes(this.design)) return { mood: "suspicious", words: text(latest ? "onNewDesign" : "onFirstDesign") };
      return { mood: "smug", words: text(latest ? "onFailedDesign" : dsBoard.variantFor(this.blueprint, DARES)) };
    }

    draw() {
      const { rounds, blueprint, design, version } = this;
      const { aside, onward } = rounds.game.options;
      const latest = this.shipped.at(-1);
      const hasFailed = latest && !this.winner;
      fill(this.brief, el(".title", {}, rounds.designTitle), el(".goal", {}, el("b", {}, text("designer")), " ", blueprint.goal), el(".story", {}, blueprint.story));
      fill(this.decisions, blueprint.decisions.map((decision, place) => (place === this.open ? this.drawOpen(decision, place) : this.drawClosed(decision, place))));
      const fate = this.shipped.includes(design) && drawFate(design);
      const { label, go } = design && design === this.winner ? rounds.sequel : { label: text(fate ? "shipAgain" : "ship"), go: () => this.ship() };
      const ship = button("ship", go, { look: fate && design !== this.winner ? "ship.rerun" : "ship", symbol: "next", isOff: !design }, label);
      fill(this.footer, el("span.version", {}, el("span.caption", {}, text("version", { version })), fate), ship);
      const report = hasFailed && [el("b", {}, text("versionFailed", { version: this.shipped.length })), " ", latest.why];
      fill(this.note, this.message ? el(".remark", {}, this.message) : report && el(".said", {}, report));
      fill(this.opponent, dsBoard.drawEngineer(this.engineer));
      const exit = (action, link) => link && button(action, link.go, {}, link.label);
      fill(this.tools, rounds.backButton(), exit("aside", aside), exit("onward", onward));
    }
  };
})();
