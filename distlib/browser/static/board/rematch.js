/* A scripted attack on a protocol that holds. The player makes each move, and only the next one is on offer. */
"use strict";
(() => {
  const { el, button, text, View, Run } = dsBoard;

  class Rematch {
    constructor(place, level, options) {
      Object.assign(this, { level, options });
      this.view = new View(place, level, level.opening);
      this.view.followClicks();
      this.queue = Promise.resolve();
      this.start();
    }

    /* Go to the first move that is shown. */
    start() {
      this.run = new Run(this.level);
      this.rest = [...this.level.rematch];
      this.last = null;
      while (!this.rest[0].isShown) this.take();
      this.draw();
    }

    /* Put the next move's envelope back in flight, if that move delivers a duplicate. */
    prepare() {
      const envelope = this.rest[0]?.event.envelope;
      if (this.run.now.old.includes(envelope?.id)) this.run.resend(envelope);
    }

    take() {
      this.prepare();
      const { event, scene } = this.rest.shift();
      this.run.push(event, scene);
      return this.run.now;
    }

    advance() {
      this.view.mail.hurry();
      this.view.root.setAttribute("aria-busy", true);
      this.queue = this.queue.then(async () => {
        if (this.rest.length) await this.view.carry(this.rest[0].event, this.run.now.scene);
        if (this.rest.length) this.last = this.take();
        this.draw(true);
        this.view.keepInView();
        if (!this.rest.length) this.view.celebrate();
      });
    }

    cardButtons({ id, name }) {
      const { kind, node, timer } = this.rest[0].event;
      const next = (looks, words) => [button("finale", () => this.advance(), looks, ...(words ? [words] : []))];
      if (node !== id) return [];
      if (kind === "timer") return next({ look: "timer" }, timer.text);
      if (kind === "crash") return next({ look: "crash", symbol: "plug", label: text("unplugNode", { node: name }) });
      return kind === "start" ? next({ look: "start", symbol: "power" }, text("plugIn")) : [];
    }

    /* Say what the next move is. */
    prompt() {
      const { kind, node, envelope, timer, done } = this.rest[0].event;
      const { cast } = this.view;
      const fields = { node: cast.name(node), timer: timer?.text, ...(envelope && cast.about(envelope)) };
      const isDuplicate = this.run.now.event?.kind === "duplicate" && !envelope.offer;
      const key = { deliver: isDuplicate ? "deliverAgain" : "deliver", lose: "lose", timer: "pressTimer", crash: "unplugNode", start: "plugInNode" }[kind];
      return el(".remark", {}, text(done === undefined ? "nextMove" : "nextMoveCut", { move: text(key, fields), node: fields.node }));
    }

    draw(isLively = false) {
      this.prepare();
      const { view, level, options, last, rest } = this;
      const { scene, flying } = this.run.now;
      const isOver = !rest.length;
      const told = last && el(".said", {}, view.cast.narrate(last, true), last.event.done !== undefined && [" ", last.event.note]);
      const ending = () => [
        el(".headline", {}, text(options.headline)),
        last.event.note && el(".facts", {}, last.event.note),
        el(".said", {}, level.why),
        dsBoard.exits(options),
      ];
      view.draw({
        mode: "play",
        mood: isOver ? "held" : last ? "" : "fresh",
        scene: { ...scene, crashes: null },
        flying: isOver ? [] : flying,
        working: isOver ? undefined : last?.event.node,
        isLively,
        buttons: isOver ? undefined : (node) => this.cardButtons(node),
        envelope: isOver ? undefined : (message) => dsBoard.scriptedEnvelope(view, message, rest[0].event, () => this.advance()),
        goal: [el("b", {}, text("role")), " ", text("rematchGoal")],
        stamp: isOver && el(".verdict.held", {}, level.triumph),
        note: isOver ? ending() : [told ?? dsBoard.soFar(level), this.prompt()],
        tools: [
          button("back", options.back.go, { symbol: "previous" }, options.back.label),
          button("reset", () => this.start(), { symbol: "reset", isOff: !last }, text("startOver")),
        ],
      });
      view.root.setAttribute("aria-busy", false);
      const pointed = view.point("finale");
      if (pointed && view.root.contains(document.activeElement)) pointed.focus({ preventScroll: true });
      if (last) view.announce(view.note);
    }
  }

  /* Start a level's `rematch` in `place`. `options` has a `headline`, and the buttons `back`, `onward` and `aside`. */
  dsBoard.rematch = (place, level, options) => new Rematch(place, level, options);
})();
