/* Play, pause and step through a list of frames. distlib/browser/_board/film.py makes frames from any trace. */
"use strict";
(() => {
  const { el, button, say, text, fill, isStill, View } = dsBoard;
  const SHORTEST_PAUSE_MILLISECONDS = 1100;
  const READING_MILLISECONDS = 2500; // before the first step of a run that starts by itself
  const MILLISECONDS_PER_LETTER = 40; // about 250 words a minute

  const clock = (seconds) => (seconds < 1 ? `${Number((1000 * seconds).toPrecision(4))} ms` : `${Number(seconds.toPrecision(5))} s`);

  class Player {
    /* Options: `index` is the first frame to show, `hasDiagram` shows the space-time diagram, `caption` replaces the
     * opening note, and `exit` is a button {label, lastLabel, go} that leaves the replay. `goal` draws what follows the story.
     * `isDiagramInFront` makes a narrow board, which has no room for both, start with the diagram instead of the stage.
     * `narrate` describes a frame, and `opponent` draws the engineer. An exit that `isAutomatic` is taken at the end. */
    constructor(view, frames, { index = 0, hasDiagram = true, caption, exit, goal, narrate, opponent, pace = 1, isDiagramInFront = false } = {}) {
      Object.assign(this, { view, frames, index, hasDiagram, caption, exit, goal, opponent, pace, isDiagramInFront });
      this.narrate = narrate ?? ((frame) => view.cast.narrate(frame));
      this.isPlaying = false;
      this.turn = 0; // counts jumps, so that an animation that has been overtaken draws nothing
      const step = (by) => () => this.pause().show(this.index + by);
      const range = { type: "range", min: 0, max: frames.length - 1, "aria-label": text("position"), "data-do": "position" };
      this.slider = el("input.slider", { ...range, input: () => this.pause().show(this.slider.valueAsNumber) });
      this.toggle = button("play", () => (this.isPlaying ? this.pause().draw() : this.play()), { look: "toggle" });
      this.flip = button("diagram", () => this.flipDiagram(), { look: "flip", symbol: "diagram", label: text("diagram") });
      view.tools.shown = undefined;
      view.tools.replaceChildren(
        this.toggle,
        button("previous", step(-1), { look: "square", symbol: "previous", label: text("previous") }),
        this.slider,
        button("forward", step(1), { look: "square", symbol: "next", label: text("next") }),
        ...(hasDiagram ? [this.flip] : []),
      );
      this.draw();
    }

    get isAtEnd() {
      return this.index === this.frames.length - 1;
    }

    /* Say where the replay is. A player's run is counted as its verdict counts it, without the aftermath. */
    get position() {
      const { frames, index } = this;
      const stepOf = (frame) => frame.step ?? frames.indexOf(frame);
      const flaw = frames.findIndex(({ isFlaw }) => isFlaw);
      const last = flaw < 0 ? frames.findLastIndex(({ isAftermath }) => !isAftermath) : flaw;
      if (index > last) return text(frames.at(-1).isHeld ? "recovery" : "afterwards");
      if (stepOf(frames[0]) < 0 && stepOf(frames[index]) <= 0) return text("prelude");
      return text("stepOf", { step: stepOf(frames[index]), count: stepOf(frames[last]) });
    }

    flipDiagram() {
      this.isDiagramInFront = !this.isDiagramInFront;
      this.draw();
    }

    /* Go to a frame, animating the step if it is the next one. */
    async show(index) {
      if (index < 0 || index >= this.frames.length) return;
      const turn = ++this.turn;
      const isNext = index === this.index + 1;
      this.index = index;
      this.view.mail.hurry();
      if (isNext) await this.view.carry(this.frames[index].event, this.frames[index].scene);
      if (turn === this.turn) this.draw(isNext);
    }

    async play() {
      this.pause().isPlaying = true;
      if (this.isAtEnd) await this.show(0);
      else this.draw();
      this.schedule(this.index ? 200 : this.exit?.isOpening || this.exit?.isAutomatic ? READING_MILLISECONDS : 900);
    }

    /* Show the next frame after a while, and then leave enough time to read its note. */
    schedule(milliseconds) {
      clearTimeout(this.timer);
      this.timer = setTimeout(async () => {
        if (!this.isPlaying || !this.view.root.isConnected) return;
        if (this.isAtEnd && this.exit?.isAutomatic) return this.leave();
        await this.show(this.index + 1);
        if (this.isAtEnd && this.isPlaying && !this.exit?.isAutomatic) this.pause().draw();
        const letters = this.frames[this.index].event?.note?.length ?? 0;
        if (this.isPlaying) this.schedule(this.pace * (SHORTEST_PAUSE_MILLISECONDS + MILLISECONDS_PER_LETTER * letters));
      }, milliseconds);
    }

    pause() {
      clearTimeout(this.timer);
      this.isPlaying = false;
      return this;
    }

    /* Start playing when the stage and its caption first come into view, unless the reader prefers reduced motion. */
    playWhenSeen() {
      if (isStill()) return;
      const { stage, note, tools } = this.view;
      const unseen = new Set(this.exit?.isOpening ? [stage] : [stage, note, tools]);
      this.watcher = new IntersectionObserver((entries) => {
        for (const { target, intersectionRatio } of entries) unseen[intersectionRatio >= 0.5 ? "delete" : "add"](target);
        if (unseen.size) return;
        this.watcher.disconnect();
        if (!this.turn) this.play();
      }, { threshold: 0.5 });
      for (const part of unseen) this.watcher.observe(part);
    }

    /* Stop for good, because something else is about to use the view. */
    close() {
      this.pause().turn++;
      this.watcher?.disconnect();
    }

    leave() {
      this.close();
      this.exit.go(this.index);
    }

    /* Return a numbered button for each phase of the run, which jumps to its first step. */
    phaseButtons() {
      const starts = this.frames.flatMap(({ phase }, index) => (phase ? [index] : []));
      const current = starts.findLast((start) => start <= this.index);
      const jump = (start, place) => {
        const label = text("phase", { number: place + 1, title: this.frames[start].phase.title });
        const go = () => (this.isPlaying ? this.show(start).then(() => this.schedule(2 * SHORTEST_PAUSE_MILLISECONDS)) : this.show(start));
        return button(`phase ${place}`, go, { look: "phase", label, isPressed: start === current }, String(place + 1));
      };
      return starts.length > 1 && el("span.phases", {}, starts.map(jump));
    }

    draw(isLively = false) {
      const { view, frames, index, exit, isAtEnd, isPlaying, position } = this;
      const frame = frames[index];
      const { event, scene } = frame;
      const [symbol, word] = isPlaying ? ["pause", "pause"] : isAtEnd ? ["reset", "again"] : ["play", "play"];
      fill(this.toggle, dsBoard.icon(symbol), el("span", {}, text(word)));
      this.slider.value = index;
      this.slider.setAttribute("aria-valuetext", position);
      this.flip.setAttribute("aria-pressed", this.isDiagramInFront);

      const leave = (action, look, label = exit.label) => button(action, () => view.player.leave(), { look, symbol: "next" }, label);
      const isInvited = isAtEnd && exit?.isInvitation;
      const time = Number.isFinite(event?.seconds) && ` · ${clock(event.seconds)}`;
      const story = event && !isInvited ? this.narrate(frame) : (this.caption ?? say(isPlaying ? "starting" : "pressPlay"));
      const said = el(".said", {}, story, isAtEnd && !exit && view.level.why && [" ", el("b", {}, view.level.why)]);
      const heading = exit?.isInvitation ? text("normalFirst") : frames.slice(0, index + 1).findLast(({ phase }) => phase)?.phase.title;
      const hasList = event?.effects.length > 0 && this.hasDiagram;
      view.draw({
        mode: "watch",
        mood: exit?.isOpening ? "demo" : "",
        scene,
        flying: isInvited || (isAtEnd && frame.stamp) ? [] : (frame.flying ?? scene.flying),
        working: event?.node,
        isLively,
        goal: this.goal?.(),
        opponent: this.opponent?.(index),
        stamp: isInvited ? leave("accept", "invitation") : isAtEnd && frame.stamp && el(frame.isHeld ? ".verdict.held" : ".verdict", {}, frame.stamp),
        note: [
          el(".telling", {}, el(".position", {}, this.phaseButtons(), heading && [el("b", {}, heading), " "], position, time), said),
          hasList && view.cast.list(event.effects, event.done ?? Infinity),
          exit && !isInvited && el(".actions", {}, leave("leave", exit.isAutomatic ? "skipper" : "primary", exit.isInvitation ? text("skip") : (isAtEnd && (frame.stamp || exit.isAutomatic) && exit.lastLabel) || exit.label)),
        ],
        history: this.hasDiagram && { frames, index, isInFront: this.isDiagramInFront },
      });
      if (!isPlaying && this.turn) view.announce(said);
    }
  }

  /* Replace whatever the view is playing with these frames, and return the player. */
  dsBoard.playFrames = (view, frames, options) => {
    view.player?.close();
    view.player = new Player(view, frames, options);
    return view.player;
  };

  /* Show a film in `place`. With `autoplay`, it starts when it comes into view. Return the player. */
  dsBoard.watch = (place, film, { autoplay = false, ...options } = {}) => {
    const view = new View(place, film, film.frames[0].scene);
    const player = dsBoard.playFrames(view, film.frames, { caption: film.normal || undefined, ...options });
    if (autoplay) player.playWhenSeen();
    return player;
  };
})();
