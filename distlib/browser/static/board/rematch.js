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

    /* Make the next move. One that ends in a crash opens its to-do list, which takes a press for each line. */
    async step() {
      const { run } = this;
      const { event, uncut } = this.rest[0];
      if (!run.job) await this.view.carry(event, run.now.scene);
      const done = run.job ? run.job.done + 1 : 0;
      if (done <= event.done) run.job = { event: { ...event, done: undefined }, after: uncut, done };
      else this.last = this.take();
    }

    advance() {
      this.view.mail.hurry();
      this.view.root.setAttribute("aria-busy", true);
      this.queue = this.queue.then(async () => {
        if (this.rest.length) await this.step();
        this.draw(true);
        this.view.keepInView();
        if (!this.rest.length) this.view.celebrate();
      });
    }

    /* Whether the to-do list has reached the line at which the plug is pulled. */
    get isAtCrash() {
      return this.run.job.done === this.rest[0].event.done;
    }

    todo() {
      const control = (word, looks, isNext) => button(isNext ? "finale" : word, () => isNext && this.advance(), { ...looks, isOff: !isNext }, text(word));
      const buttons = [control("nextLine", { look: "primary" }, !this.isAtCrash), control("unplug", { look: "danger", symbol: "plug" }, this.isAtCrash)];
      return dsBoard.todoList(this.view.cast, this.run.job, buttons);
    }

    cardButtons({ id, name }) {
      const { kind, node, timer } = this.rest[0].event;
      const next = (looks, words) => [button("finale", () => this.advance(), looks, ...(words ? [words] : []))];
      if (node !== id || this.run.job) return [];
      if (kind === "timer") return next({ look: "timer" }, timer.text);
      if (kind === "crash") return next({ look: "crash", symbol: "plug", label: text("unplugNode", { node: name }) });
      return kind === "start" ? next({ look: "start", symbol: "power" }, text("plugIn")) : [];
    }

    /* Say what the next move is. */
    prompt() {
      if (this.run.job) return el(".remark", {}, text("nextMove", { move: text(this.isAtCrash ? "unplug" : "runNextLine") }));
      const { kind, node, envelope, timer } = this.rest[0].event;
      const { cast } = this.view;
      const fields = { node: cast.name(node), timer: timer?.text, ...(envelope && cast.about(envelope)) };
      const isDuplicate = this.run.now.event?.kind === "duplicate" && !envelope.offer;
      const key = { deliver: isDuplicate ? "deliverAgain" : "deliver", lose: "lose", timer: "pressTimer", crash: "unplugNode", start: "plugInNode" }[kind];
      return el(".remark", {}, text("nextMove", { move: text(key, fields) }));
    }

    draw(isLively = false) {
      const { view, level, options, last, rest } = this;
      const { job } = this.run;
      if (!job) this.prepare();
      const { scene, flying } = this.run.picture;
      const isOver = !rest.length;
      const frame = job ? { event: { ...job.event, note: " " }, scene } : last; // a note describes the crash, so it waits
      const told = frame && el(".said", {}, view.cast.narrate(frame, true), frame.event.done !== undefined && [" ", frame.event.note]);
      const ending = () => [
        el(".headline", {}, text("stillHolds")),
        last.event.note && el(".facts", {}, last.event.note),
        el(".said", {}, level.why),
        dsBoard.exits(options),
      ];
      view.draw({
        mode: "play",
        mood: isOver ? "held" : frame ? "" : "fresh",
        scene: { ...scene, crashes: null },
        flying: isOver ? [] : flying,
        working: isOver ? undefined : frame?.event.node,
        isLively,
        buttons: isOver ? undefined : (node) => this.cardButtons(node),
        envelope: isOver || job ? undefined : (message) => dsBoard.scriptedEnvelope(view, message, rest[0].event, () => this.advance()),
        goal: [el("b.role", {}, text("role")), " ", text("rematchGoal")],
        stamp: isOver && [el(".verdict.held", {}, level.triumph), dsBoard.reactionTo(level.triumph, level)],
        note: isOver ? ending() : [told ?? dsBoard.soFar(level), this.prompt()],
        opponent: level.boast && dsBoard.drawEngineer(isOver ? { mood: "happy", words: level.lastWord } : { mood: "smug", words: level.boast }),
        todo: job && this.todo(),
        tools: [
          button("back", options.back.go, { symbol: "previous" }, options.back.label),
          button("reset", () => (this.queue = this.queue.then(() => this.start())), { symbol: "reset", isOff: !frame }, text("startOver")),
        ],
      });
      view.root.setAttribute("aria-busy", false);
      const pointed = view.point("finale");
      if (pointed && view.root.contains(document.activeElement)) pointed.focus({ preventScroll: true });
      if (frame) view.announce(view.note);
    }
  }

  /* Start a level's `rematch` in `place`. `options` has the buttons `back` and `onward`. */
  dsBoard.rematch = (place, level, options) => new Rematch(place, level, options);
})();
