/* The engineer's attack on the player's design, which plays by itself and is followed by the verdict. */
"use strict";
(() => {
  const { el, button, say, text, View, Run, playFrames } = dsBoard;
  const HEADLINES = { broken: "designBroken", idle: "designIdle", holds: "designHolds" };

  /* Return the frames of a level's attack, starting just before the first one that is shown. */
  const framesOf = (level) => {
    const run = new Run(level);
    let first;
    for (const { event, scene, isShown } of level.attack) {
      if (isShown) first ??= run.frames.length - 1;
      const isHidden = run.now.old.includes(event.envelope?.id);
      if (isHidden && event.kind === "lose") continue; // it has been lost already
      if (isHidden) run.resend(event.envelope);
      run.push(event, scene);
    }
    const [start, ...rest] = run.frames.slice(first);
    return [{ ...start, event: null }, ...rest];
  };

  class Attack {
    constructor(place, level, options) {
      Object.assign(this, { level, options, frames: framesOf(level) });
      this.view = new View(place, level, level.opening);
      this.view.followClicks();
      this.play();
      if (options.isQuiet) return;
      this.view.bringIntoView();
      this.view.control("leave").focus({ preventScroll: true });
    }

    /* Stop at a frame or, without one, go to the verdict. */
    pauseAt(index) {
      const { view } = this;
      if (index !== undefined) return view.player.pause().show(Math.min(index, this.frames.length - 1));
      view.player.close();
      view.player = null;
      return this.showVerdict();
    }

    /* Describe a frame. The reader hasn't seen a to-do list that is cut short, so say where it stopped. */
    narrate(frame) {
      const { cast } = this.view;
      const { event } = frame;
      if (event.done === undefined) return cast.narrate(frame);
      const trigger = cast.narrate({ ...frame, event: { ...event, done: undefined, note: " " } });
      const missed = event.effects[event.done];
      return [trigger, event.note || (missed ? [say("crashesBefore"), " ", cast.line(missed)] : say("crash", { node: cast.name(event.node) }))];
    }

    play(hasDiagram = false) {
      const { level, view, frames } = this;
      const go = () => {
        view.player = null;
        view.holdFocus();
        this.showVerdict();
      };
      playFrames(view, frames, {
        hasDiagram,
        isDiagramInFront: hasDiagram,
        caption: level.prompt,
        narrate: (frame) => this.narrate(frame),
        goal: () => text("willItSurvive"),
        opponent: (index) => dsBoard.drawEngineer(dsBoard.attackerIn(frames.slice(0, index + 1))),
        exit: { label: text("skipToVerdict"), lastLabel: text("seeVerdict"), go, isAutomatic: !hasDiagram },
      }).play();
    }

    showVerdict() {
      const { level, view, options } = this;
      const { scene } = this.frames.at(-1);
      const holds = level.verdict === "holds";
      const next = holds ? options.onward : options.revise;
      const count = dsBoard.statesIn(level.search).toLocaleString("en");
      view.draw({
        mode: "play",
        mood: holds ? "held" : "won",
        scene: { ...scene, nodes: dsBoard.reacting(scene.nodes, level.harm, level) },
        flying: [],
        stamp: dsBoard.drawEnding(level.harm, level, { isHeld: holds, scene }),
        invitation: button("onward", next.go, { look: "invitation", symbol: "next" }, next.label),
        note: [
          el(holds ? ".headline" : ".headline.failed", {}, text(HEADLINES[level.verdict])),
          el(".said", {}, level.why),
          holds && el(".facts", {}, text("noOtherAttack", { count })),
        ],
        opponent: dsBoard.drawEngineer({ mood: holds ? "sheepish" : "happy", words: level.lastWord }),
        tools: [
          holds && button("back", options.revise.go, { symbol: "lens" }, text("whyNotOthers")), // otherwise revising is the main button
          button("replay", () => this.play(true), { symbol: "diagram" }, text("replay")),
        ],
      });
      view.announce(view.note);
      if (holds) view.celebrate();
    }
  }

  /* Play the attack on a design in `place`. `options` has the buttons `revise` and `onward`. If it `isQuiet`, the page doesn't scroll. */
  dsBoard.attack = (place, level, options) => new Attack(place, level, options);
})();
