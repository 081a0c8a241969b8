/* The game: what happens when the player presses a button. panels.js decides what the board then shows. */
"use strict";
(() => {
  const { say, text, sleep, isStill, View, Run, Adviser, Experiments, Guarantees, playFrames } = dsBoard;
  const PATIENCE_MILLISECONDS = 900;
  const AFTERMATH_MILLISECONDS = 1700;
  const STEPS_BEFORE_QUIET_END = 4;
  const STEPS_BEFORE_DEAD_END = 6;
  const STEPS_OF_SUSPENSE = 12;
  const IDLE_MILLISECONDS = 2000;

  class Game {
    constructor(place, level, options) {
      Object.assign(this, { place, level, options });
      this.view = new View(place, level, level.opening);
      this.run = new Run(level, options.source ?? dsBoard.precomputed(level.scenes));
      this.guarantees = new Guarantees(level.guarantees ?? [], this.run.source);
      this.isHuntingMedals = false; // until then, medals are awarded silently, so that they don't distract from the goal
      this.adviser = new Adviser(this.run, level.search, this.guarantees, (states) => {
        if (this.isGuided || this.waiting) this.tell(say("looking", { count: states.toLocaleString("en") }));
      });
      this.experiments = new Experiments(level.experiments, this.run.source, options.ticks);
      this.queue = Promise.resolve();
      this.waiting = 0;
      this.message = null; // shown in place of the narration, until the next move
      this.advice = null;
      this.proof = null; // the search's result, once the player has rightly said that nobody can break it
      this.isSolved = Boolean(options.isSolved); // whether the player has ever finished without help
      this.isGuided = this.wasGuided = this.wasNudged = this.awaitsApplause = this.hasGuessedWrongly = false;
      this.isBorrowed = false; // whether the run on the board is somebody else's
      this.isDecided = this.isSolved; // whether the player knows if the protocol can be broken
      this.movesMade = 0; // including those that have been undone
      this.rounds = options.load && level.changes ? new dsBoard.Rounds(this) : null;
    }

    /* The steps taken so far, as a source expects them. */
    get steps() {
      return this.run.now.run;
    }

    /* Whether the player has followed the gold ring or built on somebody else's moves, which forfeits the star. */
    get wasHelped() {
      return this.wasGuided || this.run.frames.some(({ isShared }) => isShared);
    }

    get won() {
      return this.run.frames.findLast(({ isAftermath }) => !isAftermath).scene.won;
    }

    /* Whether the game is decided, and its consequences have been played out. */
    get hasEnded() {
      return Boolean(this.won || this.proof) && !this.isInAftermath && !this.run.now.finale;
    }

    /* Whether the board shows the engineer's guarantees, in place of the level's goal. */
    get showsGuarantees() {
      return this.guarantees.list.length > 0;
    }

    /* The number of the medal that the last move has earned, if the board is showing medals. */
    get newMedal() {
      return this.isHuntingMedals ? this.experiments.completedBy(this.run.now) : undefined;
    }

    /* The guarantee that the last move has broken, or undefined. */
    get breach() {
      return this.proof ? undefined : this.guarantees.breachAt(this.run.now);
    }

    /* The number of steps to a win or to a breach of the guarantee, or null if there is no way. It is undefined if unknown. */
    get distance() {
      const { guarantees, run } = this;
      return guarantees.hasTarget ? (guarantees.advice(this.steps).distance ?? null) : run.now.scene.distance;
    }

    /* Whether the player may say that nobody can break the protocol. In a puzzle, an attack must just have failed. */
    get acceptsVerdict() {
      const { options, guarantees } = this;
      if (this.showsGuarantees) return !guarantees.hasTarget;
      if (options.showsDeadEnds || options.par || this.isHuntingMedals) return false;
      return !options.isPuzzle || (this.isPlayedOut && !this.isKnownBreakable);
    }

    /* Whether the player knows that the protocol can be broken. */
    get isKnownBreakable() {
      const { options, level, guarantees } = this;
      if (this.showsGuarantees) return guarantees.hasTarget;
      return Boolean(options.showsDeadEnds || options.par || this.hasGuessedWrongly || this.run.flawedFrame || (this.isDecided && level.search?.distance));
    }

    /* The number of stars that the whole puzzle has earned, or undefined if it awards none. */
    get stars() {
      return (this.rounds ?? this.options.rounds)?.stars;
    }

    /* Whether following the gold ring would forfeit a star. The guarantees have only one star between them. */
    get isStarAtStake() {
      return this.stars !== undefined && (!this.showsGuarantees || (this.guarantees.hasTarget && !this.isSolved));
    }

    /* Whether this run can't be won, and has neither an experiment to offer nor any suspense left. */
    get isPlayedOut() {
      const { run, experiments } = this;
      const { now } = run;
      const isTense = now.flying.length > 0 && now.scene.stake?.tone === "wait" && run.length < STEPS_OF_SUSPENSE;
      const hasMore = this.isHuntingMedals && experiments.ahead(now).length > 0 && (run.source.wayTo || run.length < STEPS_OF_SUSPENSE);
      return this.advice?.verdict === "safe" && !isTense && !hasMore && this.newMedal === undefined;
    }

    draw(isLively = false) {
      if (!this.view.player) dsBoard.drawGame(this, isLively);
    }

    tell(message) {
      this.message = message;
      this.draw();
    }

    /* Run an action after those before it. No press is dropped: one that has to wait hurries the animations along. */
    act(action) {
      this.view.closeSheet?.();
      this.view.mail.hurry();
      this.adviser.cancel();
      this.view.point(null);
      this.waiting++;
      this.queue = this.queue.then(async () => {
        this.message = null;
        this.isRefuted = false; // whether this action was a wrong verdict
        this.isChecking = false; // whether it asked the model checker to test a guarantee
        try {
          await action();
        } catch (error) {
          this.message = [error.message];
        }
        this.guarantees.followTo(this.run.now);
        this.waiting--;
        this.advice = null;
        this.draw(!this.waiting);
        if (this.waiting) return;
        this.view.keepInView();
        if ((this.hasEnded || this.breach) && this.awaitsApplause) this.applaud();
        this.awaitsApplause = false;
        this.consult();
      });
      return this.queue;
    }

    /* Mark the end of a game that the player has just finished. */
    applaud() {
      if (this.view.isInSight) this.view.bringIntoView();
      this.view.celebrate();
      for (const [place, star] of this.view.note.querySelectorAll(".db-earned").entries()) {
        const pop = { scale: [1, 1.8, 1], rotate: ["0deg", "20deg", "0deg"] };
        if (!isStill()) star.animate(pop, { duration: 450, delay: 400 * (place + 1) }).onfinish = () => place === 2 && this.view.celebrate();
      }
    }

    /* The reason why the current scene can't lead to a win, if the display has given one. */
    get deadEnd() {
      const { run, guarantees } = this;
      return this.showsGuarantees ? guarantees.hasTarget && run.now.scene.deadEnds?.[guarantees.current.number]?.text : run.now.scene.deadEnds?.[0].text;
    }

    /* Whether to point out a dead end unasked. Unless the scene has a reason to offer, a puzzle's first round waits until
     * the player has had a fair try. */
    get watchesForDeadEnds() {
      const { run, options } = this;
      const hasTried = run.length >= (run.now.flying.length ? STEPS_BEFORE_DEAD_END : STEPS_BEFORE_QUIET_END);
      return options.showsDeadEnds || (options.isPuzzle && !run.job && (hasTried || this.deadEnd || options.par || this.guarantees.hasTarget || run.flawedFrame || this.hasGuessedWrongly));
    }

    /* Look ahead, if the player has asked for hints or the level points out dead ends. */
    async consult() {
      const { searches } = this.adviser;
      if (!this.isGuided && !this.level.scenes) await sleep(IDLE_MILLISECONDS); // a search would delay the next move
      if (searches !== this.adviser.searches || this.won || this.proof || this.breach || this.view.player) return;
      if (!this.isGuided && !this.watchesForDeadEnds) return;
      const before = this.message;
      try {
        const advice = await this.adviser.advise();
        const isHopeless = advice.verdict === "safe" && !this.guarantees.hasTarget && (await this.adviser.search("")).verdict === "safe";
        if (advice.verdict === "cancelled" || this.waiting) return;
        this.advice = { ...advice, isHopeless, ...(advice.step && this.adviser.buttonFor(advice.step)) };
        this.tell(before);
      } catch (error) {
        this.tell([error.message]);
      }
    }

    /* Return the scene after a step, and say so if that takes a while. */
    async sceneAfter(step) {
      const timer = setTimeout(() => {
        this.tell(say("waiting"));
        this.view.keepInView();
      }, PATIENCE_MILLISECONDS);
      try {
        return await this.run.source.scene(this.steps + step);
      } finally {
        clearTimeout(timer);
        this.message = null;
      }
    }

    carry(event) {
      return this.waiting > 1 ? undefined : this.view.carry(event, this.run.now.scene);
    }

    /* Return the only outcome or cut in a list, or the one that the player picks. */
    async pick(choices, question = "whichOutcome") {
      if (choices.length === 1 && question === "whichOutcome") return choices[0];
      const content = ({ label, disk, missed }) =>
        missed ? this.view.cast.failedStart(missed) : label || say(disk ? "diskKeeps" : "diskKeepsNothing", { value: disk });
      const options = choices.map((choice) => ({ action: `option ${choice.step}`, content: content(choice), choice }));
      return (await this.view.choose(text(question), options, this.isGuided && this.advice?.option))?.choice;
    }

    // Moves -----------------------------------------------------------------------------------------------------------

    /* Return whether another move can be made. A to-do list that the player hasn't started is first run to its end. */
    async finishList() {
      if (this.run.isMidway) return this.nudge();
      await this.advance(Infinity);
      this.draw();
      return !this.won && !this.breach;
    }

    async press(key) {
      if (await this.finishList()) await this.make(this.run.move(key));
    }

    /* Make a move. Its to-do list waits for the player if a crash partway through it would make a difference. */
    async make(move, chosen) {
      const { run } = this;
      const outcome = move && (chosen ?? (await this.pick(move.outcomes)));
      if (!outcome) return undefined;
      const event = run.eventOf(move, outcome);
      const [after] = await Promise.all([this.sceneAfter(outcome.step), this.carry(event)]);
      const isHinted = (cut) => this.isGuided && cut.step === this.advice?.step && !cut.isBorrowed;
      const matters = (cut) => cut.done > 0 && outcome.pauses && !run.isRetry(event, after);
      if (outcome.cuts.some((cut) => matters(cut) || isHinted(cut))) run.job = { event, outcome, after, done: 0 };
      else await this.commit(event, after, outcome.step);
      return this.fireAutomaticTimer();
    }

    /* Fire a timer that leaves the player nothing to decide. Undo takes it back together with the move that set it. */
    async fireAutomaticTimer() {
      const { run, level } = this;
      const move = !run.job && !this.won && level.automaticTimers?.map((id) => run.move(`timer ${id}`)).find(Boolean);
      if (!move) return;
      const [outcome] = move.outcomes;
      await this.commit({ ...run.eventOf(move, outcome), isAutomatic: true }, await this.sceneAfter(outcome.step), outcome.step);
    }

    async commit(event, scene, step) {
      this.run.push(event, scene, step);
      this.count();
      if (this.won) await this.finish();
    }

    /* Record the move that the player has just made. */
    count() {
      this.movesMade++;
      this.isBorrowed = false;
      if (this.guarantees.credit(this.run.now)) {
        this.wasNudged = false; // each guarantee has a nudge of its own
        this.report();
      }
      if (!this.experiments.credit(this.run.now)) return;
      this.place.dispatchEvent(new CustomEvent("boardticked", { bubbles: true, detail: [...this.experiments.done] }));
    }

    /* Continue a won run until the harm is visible. If `isPlayed`, stop at each envelope, and leave it to the player. */
    async playAftermath(milliseconds, isPlayed = false, frames = this.run.now.scene.won?.aftermath ?? []) {
      const { run, won } = this;
      this.isInAftermath = true;
      for (const [place, frame] of frames.entries()) {
        const { event } = frame;
        if (event.kind === "lose" && run.now.old.includes(event.envelope.id)) continue; // the player has lost it already
        if (run.now.old.includes(event.envelope?.id)) run.resend(event.envelope);
        run.now.isAftermath ||= run.now.event.kind === "duplicate";
        if (isPlayed && event.envelope) {
          run.now.finale = { ...frame, rest: frames.slice(place + 1) };
          break;
        }
        if (milliseconds && this.waiting < 2) {
          this.draw(true);
          await sleep(milliseconds);
          await this.carry(event);
        }
        this.pushAftermath(frame);
      }
      this.isInAftermath = false;
      if (won && !run.now.finale) run.now.stamp = won.harm || text("broken");
    }

    /* Play out a win that the player has just achieved, and report it once the harm is visible. */
    async finish(frames) {
      await this.playAftermath(isStill() ? 0 : AFTERMATH_MILLISECONDS, this.options.isPuzzle, frames);
      if (this.hasEnded) this.report();
    }

    pushAftermath({ event, scene }) {
      const { run, won } = this;
      run.push(event, { ...scene, won, crashes: run.now.scene.crashes }, "", { isAftermath: true });
    }

    async deliverFinale() {
      const { finale } = this.run.now;
      if (!finale) return;
      await this.carry(finale.event);
      this.pushAftermath(finale);
      await this.finish(finale.rest);
    }

    /* Go straight to the end of a won run. */
    async skipFinale() {
      const { finale } = this.run.now;
      if (!finale) return;
      await this.playAftermath(0, false, [finale, ...finale.rest]);
      this.report();
    }

    report() {
      if (this.breach || this.won) this.options.photo?.take(this);
      this.awaitsApplause = this.isDecided = true;
      this.isSolved ||= !this.wasHelped;
      const detail = { isSolved: !this.wasHelped, run: this.steps };
      this.place.dispatchEvent(new CustomEvent("boardwon", { bubbles: true, detail }));
    }

    nudge() {
      this.message = say("finishFirst");
      if (!isStill()) this.view.todo.animate({ scale: [1.05, 1] }, 350);
    }

    async deliver(id) {
      const { run } = this;
      if (!(await this.finishList())) return undefined;
      const envelope = run.now.flying.find((message) => message.id === id);
      const move = run.move(`deliver ${id}`);
      if (!envelope) return undefined;
      if (move?.outcomes.length) return this.make(move);
      if (move) return this.hide(run.eventOf(move, { ...move, isIgnored: true }));
      const isUp = run.now.scene.nodes.find((node) => node.id === envelope.to).isUp;
      if (!isUp && (run.keepsMessages || run.move(`lose ${id}`))) return this.lose(id);
      this.message = say(this.level.network === "fifo" ? "queued" : "outOfBounds");
      return undefined;
    }

    async lose(id) {
      const { run } = this;
      if (!(await this.finishList())) return undefined;
      const envelope = run.now.flying.find((message) => message.id === id);
      if (!envelope || !run.keepsMessages) return this.make(run.move(`lose ${id}`));
      return this.hide({ kind: "lose", node: envelope.to, envelope, effects: [] });
    }

    /* Remove an envelope without taking a step, since the state of the protocol stays the same. */
    async hide(event) {
      await this.carry(event);
      await this.commit(event);
    }

    async resend() {
      const { run, view } = this;
      if (!(await this.finishList())) return undefined;
      const option = (envelope) => {
        const content = dsBoard.el("span.letter", { "data-hue": view.cast.hue(envelope.from) }, view.face(envelope));
        return { action: `option ${envelope.id}`, content, envelope };
      };
      const options = run.resendable(this.isGuided && this.advice?.resent).map(option);
      const chosen = options.length && (await view.choose(text("whichDuplicate"), options, this.isGuided && this.advice?.option));
      return chosen && run.resend(chosen.envelope);
    }

    /* Send the envelopes that a button on a card offers. */
    async send(envelopes) {
      if (await this.finishList()) this.run.send(envelopes);
    }

    async more() {
      if (!(await this.finishList())) return;
      const moves = this.run.now.scene.moves.filter(({ kind }) => kind === "other");
      const outcome = moves.length && (await this.pick(moves.flatMap(({ outcomes }) => outcomes), "whichOther"));
      if (outcome) await this.make(moves.find(({ outcomes }) => outcomes.includes(outcome)), outcome);
    }

    /* Carry out the next `count` lines of the to-do list. */
    async advance(count) {
      const { job } = this.run;
      if (!job) return;
      if (job.done + count < job.event.effects.length) this.run.job = { ...job, done: job.done + count };
      else await this.commit(job.event, job.after, job.outcome.step);
    }

    async unplug() {
      const { cuts } = this.run;
      const distinct = cuts.filter((cut, place) => place === cuts.findIndex(({ disk }) => disk === cut.disk));
      const cut = cuts.length && (await this.pick(distinct));
      if (cut) await this.commit(this.run.eventOfCut(cut), await this.sceneAfter(cut.step), cut.step);
    }

    // Tools -----------------------------------------------------------------------------------------------------------

    undo() {
      this.proof = null;
      this.run.undo();
    }

    async startOver() {
      const { guarantees, experiments, run } = this;
      if (this.proof && !this.isSolved && !guarantees.leftover) guarantees.reset(); // so that the star can still be earned
      this.proof = null;
      this.isGuided = this.wasGuided = this.isBorrowed = guarantees.isTruthShown = false;
      await run.restart(this.level.prelude);
      if (this.isHuntingMedals && experiments.ahead(run.now).length < experiments.open.length) await run.restart(); // the prelude rules one out
      if (!this.movesMade) this.view.steadier.forget();
    }

    huntMedals() {
      this.isHuntingMedals = true;
      this.guarantees.withdraw();
      this.experiments.show(null);
      return this.startOver();
    }

    /* Ask which of the other two guarantees is true. Confirm a right answer, and let the player disprove a wrong one. */
    async placeBet() {
      const { guarantees } = this;
      const option = (guarantee) => ({ action: `option ${guarantee.number}`, content: guarantees.drawCandidate(guarantee), guarantee });
      guarantees.bet = (await this.view.choose(text("whichGuarantee"), guarantees.candidates.map(option)))?.guarantee;
      if (guarantees.bet) await (guarantees.bet.holds ? this.declare() : this.nextGuarantee());
    }

    nextGuarantee() {
      this.guarantees.isNextMade = true;
      return this.startOver();
    }

    /* Undo moves until a win is possible again. */
    async rewind() {
      while (!this.run.isAtStart) {
        this.run.undo();
        if ((await this.adviser.advise()).verdict !== "safe") return;
      }
    }

    /* Give the level's own hint first. After that, turn the countdown and the gold ring on or off. */
    hint() {
      const nudge = this.guarantees.hasTarget ? this.guarantees.current.hint : this.level.hint;
      if (nudge && !this.wasNudged) this.message = [nudge, " ", say(this.isStarAtStake ? "pressAgainAndPay" : "pressAgain")];
      else this.isGuided = !this.isGuided;
      this.wasNudged = true;
      this.wasGuided ||= this.isGuided;
    }

    /* Judge the claim that nobody can break the protocol. The player's moves stay on the board either way. */
    async declare() {
      const { search } = this.level;
      if (this.showsGuarantees) {
        this.guarantees.isTruthShown = this.guarantees.isTruthProved = true;
        this.guarantees.isNextMade = true; // the run stays on the board, so that the player can watch the protocol recover
        this.isGuided = false;
        this.isChecking = true;
        this.tell(say("attackingGuarantee", this.guarantees.truth));
      }
      const [advice] = await Promise.all([this.adviser.search(""), search && this.view.showSearch(search)]);
      this.message = null;
      if (advice.verdict === "breakable") {
        this.message = [dsBoard.el("b.alarm", {}, text("wrong")), " ", text("keepGoing")];
        this.hasGuessedWrongly = this.isRefuted = true;
      }
      if (advice.verdict === "unknown") this.message = say("unknown", { count: advice.states.toLocaleString("en") });
      if (advice.verdict !== "safe") return undefined;
      this.proof = advice;
      this.run.job = null;
      try {
        if (this.options.isPuzzle) await dsBoard.playRecovery(this);
      } finally {
        if (this.showsGuarantees) this.awaitsApplause = true; // the star is for breaking a guarantee
        else this.report();
      }
      return undefined;
    }

    async share() {
      const link = await this.options.link(dsBoard.positionOf(this));
      try {
        await navigator.clipboard.writeText(link);
        this.message = say("copied");
      } catch {
        prompt(text("copyByHand"), link);
      }
    }

    // Watching --------------------------------------------------------------------------------------------------------

    resume() {
      this.view.player = null;
      this.view.holdFocus();
    }

    /* Replay the run so far, from which the player can take over at any frame. */
    replay(index = 0, isDiagramInFront = false) {
      const go = (last) => {
        this.resume();
        this.act(() => {
          const won = this.run.frames.findIndex(({ scene }) => scene.won);
          if (last < this.run.frames.length - 1) this.proof = null;
          if (won < 0 || last < won) this.run.truncate(last);
        });
      };
      this.view.holdFocus();
      const frames = this.run.numbered;
      if (this.proof) Object.assign(frames.at(-1), { stamp: this.level.triumph || text("held"), isHeld: true });
      if (this.breach) frames.at(-1).scene = { ...this.run.now.scene, ...this.guarantees.picture };
      const exit = { label: text("takeOver"), lastLabel: text(this.isBorrowed ? "seeResult" : "backToResult"), go };
      return playFrames(this.view, frames, { index, isDiagramInFront, exit });
    }

    /* Show what the protocol does when nothing goes wrong. */
    showNormalRun() {
      const { level } = this;
      const run = new Run(level);
      for (const { event, scene } of level.normalRun) run.push(event, { ...scene, stake: dsBoard.inSuspense(scene.stake), crashes: level.opening.crashes });
      const go = () => {
        this.resume();
        this.draw();
        this.view.bringIntoView();
      };
      const exit = { label: text("yourTurn"), go, isInvitation: true, isOpening: this.options.opensNormally };
      this.view.holdFocus();
      return playFrames(this.view, run.frames, { hasDiagram: false, caption: level.normal, exit, goal: () => dsBoard.goalOf(level), pace: 0.8 });
    }
  }

  /* Start a game in `place`, and return it. `level` is the result of `Board.level`. All options may be omitted:
   *
   * source         supplies scenes and advice; see run.js. By default, they come from `level.scenes`
   * run            the position or the steps to start with; see game/static/board/position.js, which only the book has
   * opensNormally  whether to play the normal run first
   * showsDeadEnds  whether to point out a dead end without being asked
   * isPuzzle       whether a verdict needs an attempt first, and a win is compared with the shortest
   * ticks          the numbers of the experiments that have been done before
   * link           takes a position, and returns a promise of an address that shares it
   * onward         a button {label, go} to offer after a win
   * aside          a second such button
   * load           takes the number of a later level, and returns a promise of it; this enables the later rounds
   * round          the number of this round, if it isn't the first
   * sequel         a button that replaces the closing screen, once the player has designed a fix that holds
   * photo          this round's place in the closing screen's album; see game/static/board/album.js
   * photoOf        takes the number of a later level, and returns its place in that album
   * prequel        the {photo} of the game that led to this one, and a function {go} that returns to it
   * isSolved       whether the second round is open from the start
   * starred        the numbers of the stars that changes have earned before; without it, there are no stars
   * rounds         the Rounds that have opened this game, if it is a later round
   * par            the length of the shortest win, if the player is to be told that there is one
   * skip           a function that leaves such a game unfinished
   *
   * Once its consequences have been shown, a win dispatches "boardwon", whose detail says whether it `isSolved` without hints.
   * An experiment dispatches "boardticked", with the new `ticks`, and a star in a later round "boardstarred", with the new `starred`. */
  dsBoard.play = (place, level, options = {}) => {
    const game = new Game(place, level, options);
    game.draw();
    game.view.followClicks();
    if (options.run) game.act(() => dsBoard.restore(game, options.run));
    else if (level.prelude) game.act(() => game.startOver());
    else if (options.opensNormally && level.normalRun.length) game.showNormalRun().playWhenSeen();
    return game;
  };
})();
