/* The layout of the board. It draws whatever play.js or watch.js gives it, and knows nothing about the rules. */
"use strict";
(() => {
  const { el, icon, isIcon, button, text, fill, Cast, Card, Padlock, Mail, drawStake, drawDiagram, isStill } = dsBoard;

  const NARROW_PIXELS = 640; // as in board.css
  const TALLEST_PIXELS = 760; // the most that a narrow board's table is stretched to
  const CONFETTI = 36;
  const VERDICT_MILLISECONDS = 1400;
  const [HEADER_PIXELS, FOOT_PIXELS] = [54, 6]; // the parts of the window that the board keeps clear of

  /* Throw confetti from the middle of an element. */
  dsBoard.confetti = (element) => {
    if (isStill()) return;
    for (let piece = 0; piece < CONFETTI; piece++) {
      const scrap = el(".confetti", { "data-hue": piece % 6 });
      const [angle, reach] = [2.4 * piece, (0.15 + 0.3 * (piece / CONFETTI)) * Math.min(element.offsetWidth, 600)];
      const [x, y] = [reach * Math.cos(angle), 0.7 * reach * Math.sin(angle) - 30];
      const flight = [
        { translate: "0 0", easing: "cubic-bezier(.1, .8, .3, 1)" },
        { translate: `${x}px ${y}px`, opacity: 1, offset: 0.45, easing: "ease-in" },
        { translate: `${x}px ${y + 90}px`, rotate: `${300 + 20 * piece}deg`, opacity: 0 },
      ];
      element.prepend(scrap);
      scrap.animate(flight, 1600).onfinish = () => scrap.remove();
    }
  };

  /* Return a level's story, in which the rule that the puzzle turns on is highlighted. A `rule` takes its place. */
  dsBoard.storyOf = ({ story, keySentence, isChange }, rule) => {
    if (!story) return null;
    const sentences = isChange ? [story] : story.split(/(?<=\. |。)/);
    const key = isChange ? story : Number.isInteger(keySentence) && sentences.at(keySentence);
    const draw = (sentence) => (sentence === key ? el("span.rule", {}, rule ? `${rule} ` : sentence) : el("span.context", {}, sentence));
    return el(".story", {}, sentences.map(draw));
  };

  dsBoard.View = class {
    /* Build an empty board in `place`. `level` has the texts and the upper row, and `scene` names the nodes. */
    constructor(place, level, scene) {
      this.level = level;
      this.skipped = 0; // how many of the `starts` have scrolled out of sight
      this.cast = new Cast(scene.nodes, level.troupe);
      const onstage = this.cast.ids.filter((id) => !level.offstage?.includes(id));
      this.cards = new Map(onstage.map((id) => [id, new Card(this.cast.name(id), this.cast.hue(id))]));
      const row = (isTop) => {
        const ids = isTop ? level.top : onstage.filter((id) => !level.top.includes(id));
        return el(".row", { "data-count": ids.length }, ids.map((id) => this.cards.get(id).element));
      };
      for (const part of ["brief", "stake", "opponent", "experiments", "stamp", "note", "tools"]) this[part] = el(`.${part}`);
      this.todo = el(".todo", { role: "group", hidden: "" });
      this.sheet = el(".sheet", {
        role: "dialog",
        hidden: "",
        keydown: ({ key }) => key === "Escape" && this.closeSheet?.(),
        click: ({ target }) => target === this.sheet && this.closeSheet?.(),
      });
      this.reader = el(".reader", { role: "status" });
      this.diagram = el(".diagram", { role: "group", "aria-label": text("spacetime"), tabindex: 0 });
      this.network = el(".network", { role: "group", "aria-label": text("messages") }, this.stamp, this.todo);
      const scenery = level.scenery ? dsBoard.scenery(level.scenery) : null; // only the book's puzzles have these
      this.tableau = scenery && new dsBoard.Tableau(scenery, this.network);
      this.stage = el(".stage", {}, scenery, row(true), this.network, row(false));
      const arena = el(".arena", {}, this.stage, this.diagram, this.sheet);
      this.table = el(".table", {}, el(".gauges", {}, this.stake, el(".sidelines", {}, this.opponent, this.experiments)), arena, this.note, this.tools);
      this.root = el(level.isChange ? ".layout.later" : ".layout", {}, this.brief, this.table, this.reader);
      const habits = { mayReorder: ["set", "multiset"].includes(level.network), isGame: Boolean(level.opening) };
      const cardOf = (id) => (this.cards.get(id) ?? this.cards.get(level.top[0])).element; // mail from offstage starts there
      this.mail = new Mail(this.stage, this.network, this.cast, cardOf, habits);
      this.padlock = new Padlock(this.cards);
      this.steadier = new dsBoard.Steadier(this);
      place.replaceChildren(el(".board", { role: "group", "aria-label": level.title || text("board") }, this.root));
      new ResizeObserver(() => requestAnimationFrame(() => this.arrange())).observe(this.stage);
      document.fonts?.ready.then(() => {
        this.steadier.forget();
        this.arrange();
      });
    }

    /* From now on, a press of any button brings the board onto the screen. */
    followClicks() {
      const follow = ({ target }) => {
        if (!target.closest?.("[data-do]:not([data-do=onward], [data-do=aside])")) return;
        this.isPressed = true;
        if (this.player || target.closest("[data-do=normal], [data-do=replay]")) requestAnimationFrame(() => this.keepInView());
      };
      this.root.addEventListener("click", follow, true);
    }

    /* The parts with which the visible portion of the board may begin, from the top down. */
    get starts() {
      return [this.root, ...this.brief.querySelectorAll(".db-rule, .db-goal"), this.table].filter((part) => part.offsetHeight);
    }

    get isNarrow() {
      return this.root.offsetWidth < NARROW_PIXELS;
    }

    get isInSight() {
      const { top, bottom } = this.stage.getBoundingClientRect();
      return top < innerHeight && bottom > 0;
    }

    /* Bring the board into view if the player has just pressed a button and hasn't scrolled away since. */
    keepInView() {
      if (this.isPressed && this.isInSight) this.bringIntoView();
      this.isPressed = false;
    }

    /* Scroll to show the stage and the controls and, if there is room, the goal, the highlighted rule and the story. If the
     * story doesn't fit, the first part that does goes right under the header, so that no line is cut in half. */
    bringIntoView() {
      if (this.root.closest("dialog")) return void this.tools.scrollIntoView({ block: "nearest" }); // it has the screen to itself
      const { bottom } = this.root.getBoundingClientRect();
      const { starts } = this;
      const fits = (part) => bottom - part.getBoundingClientRect().top <= innerHeight - HEADER_PIXELS - FOOT_PIXELS;
      const start = starts.slice(this.skipped).find(fits);
      if (!start) return;
      if (this.isNarrow) this.skipped = starts.indexOf(start); // never scroll back and forth in one game
      const isAbove = start.getBoundingClientRect().top < HEADER_PIXELS - 1;
      const behavior = isStill() ? "instant" : "smooth";
      if (isAbove || start !== this.root) start.scrollIntoView({ block: "start", behavior });
      else if (bottom > innerHeight) this.root.scrollIntoView({ block: "end", behavior });
    }

    /* Return whether the tableau takes the place of the pictures on a node's card. */
    isActedOut(id) {
      return Boolean(this.tableau?.isShown && this.level.actedOut?.includes(id));
    }

    control(action) {
      return [...this.root.querySelectorAll("[data-do]")].find((one) => one.dataset.do === action && one.offsetParent);
    }

    /* Return the face of an envelope: what it says, who sent it, and to whom. */
    face({ text: words, detail, symbol, from, to, isAnonymous }) {
      const sender = !isAnonymous && el("span.sender", {}, text("sender", { from: this.cast.name(from) }));
      const addressee = el("span.addressee", { "data-hue": this.cast.hue(to) }, text("addressee", { to: this.cast.name(to) }));
      const ends = [!isAnonymous && el("span", {}, this.cast.name(from)), " ", el("span", { "data-hue": this.cast.hue(to) }, `→ ${this.cast.name(to)}`)];
      const route = el("span.route", {}, ends); // replaces those two lines on a flat envelope
      return [el("b", {}, isIcon(symbol) && icon(symbol), words), detail && el("span.detail", { title: detail }, detail), sender, addressee, route];
    }

    /* Throw confetti from the verdict. */
    celebrate() {
      dsBoard.confetti(this.network);
    }

    /* Draw everything. The focus stays on the same button if that still exists, and otherwise moves to a likely one. */
    draw({ mode, mood = "", scene, flying, working, isLively, buttons, envelope, goal, rule, stamp, invitation, note, todo, tools, history, opponent, experiments, badge }) {
      const { root, level } = this;
      const focused = root.contains(document.activeElement) ? document.activeElement : null;
      if (focused) this.wanted = focused.dataset.do ?? "";
      Object.assign(root.dataset, { mode, mood, diagram: history ? (history.isInFront ? "front" : "beside") : "" });
      fill(this.brief, level.title && el(".title", {}, level.title), dsBoard.storyOf(level, rule), goal && el(".goal", {}, goal));
      if (mood === "fresh" || mood === "demo") {
        this.table.style.minHeight = "";
        this.skipped = 0;
      }
      if (mood) this.mail.loosen();
      drawStake(this.stake, scene, level.claims ?? [], isLively);
      fill(this.opponent, opponent);
      fill(this.experiments, experiments);
      const tableau = (!stamp && scene.suspense) || scene.tableau;
      this.tableau?.draw(tableau);
      this.mail.hasTableau = Boolean(this.tableau?.isShown);
      for (const node of scene.nodes) {
        const result = badge?.node === node.id && badge.content;
        this.cards.get(node.id)?.draw({ ...node, mood: dsBoard.moodIn(tableau, node.portrait) ?? node.mood }, buttons?.(node), { isWorking: node.id === working, isActedOut: this.isActedOut(node.id), isLively, result });
      }
      this.padlock.draw(scene.nodes, isLively);
      // A narrow board is read from top to bottom, so its invitation to the next round follows the explanation.
      const { isNarrow } = this;
      fill(this.stamp, stamp, !isNarrow && invitation);
      fill(this.note, note, isNarrow && invitation);
      fill(this.todo, todo);
      if (tools) fill(this.tools, tools);
      this.todo.hidden = !todo;
      if (!todo) delete this.todo.dataset.place;
      this.working = working;
      this.steadier.steady();
      if (todo) dsBoard.placeTodo(this, working, flying.length > 0);
      this.history = history;
      const resting = (message) => el(".letter", { role: "img", "aria-label": text("inFlight", this.cast.about(message)) }, this.face(message));
      this.mail.draw(flying, envelope ?? resting, { obstacle: this.todo, isLively });
      if (history) drawDiagram(this.diagram, this.cast, history.frames, history.index, level.offstage);
      if (mode === "play" && mood !== "fresh") this.holdHeight();
      this.tableau?.aim();
      if (this.wanted !== undefined && (!focused || !focused.isConnected || !focused.offsetParent)) this.refocus();
      this.wanted = undefined;
    }

    /* Once the table has grown, keep it from shrinking, so that the buttons below it stay where they are. On a phone, it
     * takes the whole screen from the first move on, so that the page needn't scroll again. */
    holdHeight() {
      const above = this.starts.slice(Math.max(1, this.skipped), -1).reduce((sum, part) => sum + part.offsetHeight + FOOT_PIXELS, 0);
      const room = innerHeight - HEADER_PIXELS - 2 * FOOT_PIXELS - above;
      this.table.style.minHeight = `${Math.min(room, this.isNarrow ? TALLEST_PIXELS : this.table.offsetHeight)}px`;
    }

    /* Note that the board has the focus, before an animation removes the button that holds it. */
    holdFocus() {
      if (this.root.contains(document.activeElement)) this.wanted = document.activeElement.dataset.do ?? "";
    }

    refocus() {
      if (document.activeElement !== document.body && !this.root.contains(document.activeElement)) return;
      const likely = [".db-todo .db-primary", ".db-invitation", ".db-note .db-primary", "[data-do=replay]", ".db-toggle", "button.db-letter", ".db-card button", ".db-tools button"];
      const others = likely.map((selector) => this.root.querySelector(selector)).filter((one) => one?.offsetParent);
      (this.control(this.wanted) ?? others[0])?.focus({ preventScroll: true });
    }

    arrange() {
      this.steadier.steady();
      if (!this.todo.hidden) dsBoard.placeTodo(this, this.working, this.mail.envelopes.size > 0);
      this.mail.arrange(this.todo);
      this.tableau?.aim();
      if (this.history) drawDiagram(this.diagram, this.cast, this.history.frames, this.history.index, this.level.offstage);
    }

    /* Animate an event's envelope, and return a promise that is fulfilled when the next scene should be drawn. */
    carry(event, scene) {
      this.holdFocus();
      return this.mail.carry(event, scene.nodes.find(({ id }) => id === event.node)?.isUp);
    }

    /* Put a gold ring around a button, and remove any other. */
    point(action) {
      for (const other of this.root.querySelectorAll(".db-pointed")) other.classList.remove("db-pointed");
      const control = action && this.control(action);
      if (control) control.classList.add("db-pointed");
      return control;
    }

    /* Tell a screen reader what the given elements say. */
    announce(...parts) {
      this.reader.textContent = parts.filter(Boolean).map((part) => part.innerText ?? part).join(" ");
    }

    /* Show the model checker's search over the stage, and return a promise that is fulfilled when it has gone. */
    async showSearch(search) {
      if (isStill()) return;
      const { sheet } = this;
      sheet.setAttribute("aria-label", text("checker"));
      sheet.hidden = false;
      await dsBoard.drawSearch(sheet, search, { isLively: true });
      await dsBoard.sleep(VERDICT_MILLISECONDS);
      sheet.hidden = true;
    }

    /* Show the first round's story over the stage, then the current round's rule. On a phone it fits nowhere else. */
    showStory(first) {
      const story = [dsBoard.storyOf(first), this.level.isChange && [el("b", {}, this.level.title), dsBoard.storyOf(this.level)]];
      this.openSheet(text("story"), el(".choices.recap", {}, story, this.dismissal("backToGame")), "[data-do=cancel]");
    }

    dismissal(word) {
      return button("cancel", () => this.closeSheet(), { look: "cancel", symbol: "cross" }, text(word));
    }

    /* Show `content` over the stage, and return a promise that resolves to `closeSheet`'s argument. */
    openSheet(label, content, selector) {
      const { sheet } = this;
      this.closeSheet?.();
      const opener = document.activeElement;
      sheet.replaceChildren(content);
      sheet.setAttribute("aria-label", label);
      sheet.hidden = false;
      sheet.querySelector(selector).focus({ preventScroll: true });
      return new Promise((resolve) => {
        this.closeSheet = (value) => {
          sheet.hidden = true;
          this.closeSheet = undefined;
          opener.focus({ preventScroll: true });
          resolve(value);
        };
      });
    }

    /* Ask the player to choose among options of the form {action, content}. Return the chosen one, or undefined. */
    async choose(question, options, pointed) {
      const choices = options.map((option) => button(option.action, () => this.closeSheet(option), {}, option.content));
      const content = el(".choices", {}, el("b", {}, question), el(".options", {}, choices), this.dismissal("cancel"));
      const closed = this.openSheet(question, content, "button");
      if (this.point(pointed)) this.control(pointed).focus({ preventScroll: true });
      const chosen = await closed;
      this.point(null);
      return chosen;
    }
  };
})();
