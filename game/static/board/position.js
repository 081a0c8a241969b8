/* A position is what a link holds of a game, so that its recipient sees the sender's board. Links are stored data, so a
 * field must never change its meaning. Any of them may be missing.
 *
 * moves           what has happened so far, without the aftermath. A move is either a `step` of the protocol, or the `kind`
 *                 of an event that only hid or showed the envelope with an `id`. A step whose to-do list was opened has
 *                 that `list`, and `isCut` if the player pulled the plug there
 * list            the to-do list that is open: its `step`, and how many lines are `done`
 * start           how many of the moves are the level's prelude
 * frames          the number of frames, including as much of the aftermath as has been shown
 * isWon           whether the run has broken the protocol
 * isProved        whether the model checker has confirmed that nobody can
 * guarantees      which of the engineer's guarantees is on the board, and the player's bet
 * isHuntingMedals whether the board shows the medals
 * replay          the frame that a replay is showing, of the normal run if `isNormal`
 * change          the `star` of the change that is being played, in a later round
 *
 * A tab keeps the player's own game in the same form, with these fields too:
 *
 * own             what the player has had help with, so that a reload neither costs nor earns a star
 * screen          "design", "attack" or "closing", if one of those is showing in place of a round
 * attack          the frame that the attack on a design is showing, unless it has reached the verdict
 * first           the position of the first round, while something else is showing
 * design          the options that the player has chosen on the blueprint, and the designs that they have shipped
 *
 * The links of releases up to 0.15.0 hold only a string of steps, and so does a figure. */
"use strict";
(() => {
  const { text } = dsBoard;
  const listOf = (job) => (job ? { step: job.outcome.step, done: job.done } : undefined);

  const moveBetween = (before, { run, event, job }) => {
    const step = run.slice(before.run.length);
    if (!step) return { kind: event.kind, id: event.envelope.id, isBroadcast: event.isBroadcast };
    return { step, list: listOf(job), isCut: Boolean(job) && event.done !== undefined, isAutomatic: event.isAutomatic };
  };

  /* Return the position of a game. */
  dsBoard.positionOf = ({ run, view: { player }, won, proof, breach, guarantees, isHuntingMedals }) => {
    const played = run.frames.filter(({ isAftermath }) => !isAftermath);
    const { brokenCount, bet, isTruthShown, isTruthProved } = guarantees;
    return {
      moves: played.slice(1).map((frame, place) => moveBetween(played[place], frame)),
      list: listOf(run.job),
      start: run.start,
      frames: run.frames.length,
      isWon: Boolean(won),
      isProved: Boolean(proof),
      guarantees: guarantees.current && { brokenCount, bet: bet?.number, isTruthShown, isTruthProved, isBreached: Boolean(breach) },
      isHuntingMedals,
      replay: player ? { index: player.index, isNormal: player.exit.isInvitation, isDiagramInFront: player.isDiagramInFront } : undefined,
    };
  };

  /* Return the position of the player's own game, in whichever round it is. */
  dsBoard.ownPositionOf = (game) => {
    const { options, run, rounds, isGuided, wasGuided, wasNudged, hasGuessedWrongly, isBorrowed } = game;
    if (options.run && !game.isRestored && !game.movesMade) return options.run;
    const own = { isGuided, wasGuided, wasNudged, hasGuessedWrongly, isBorrowed, shared: run.frames.map(({ isShared }) => isShared) };
    const position = { ...dsBoard.positionOf(game), own };
    const later = rounds?.describeShown?.();
    return { ...(later ? { ...later, first: position } : position), design: rounds?.draft };
  };

  // The next three functions each repeat a move, and return whether it is possible in today's protocol.

  const openList = async (run, { step, done }) => {
    const { move, outcome } = run.find(step) ?? {};
    if (!(done < outcome?.effects.length)) return false;
    run.job = { event: run.eventOf(move, outcome), outcome, after: await run.source.scene(run.now.run + step), done };
    return true;
  };

  const takeStep = async (run, { step, list, isCut, isAutomatic }) => {
    const isOpen = list && (await openList(run, list));
    if (isCut) {
      const cut = isOpen && run.cuts.find((one) => one.step === step);
      if (cut) run.push(run.eventOfCut(cut), await run.source.scene(run.now.run + step), step);
      run.job = null;
      return Boolean(cut);
    }
    if (await run.follow(step)) return false;
    run.now.event.isAutomatic = isAutomatic;
    return true;
  };

  const handleEnvelope = (run, { kind, id, isBroadcast }) => {
    const envelope = (kind === "duplicate" ? run.now.scene : run.now).flying.find((one) => one.id === id);
    const move = run.move(`deliver ${id}`);
    if (!envelope || (kind === "deliver" && move?.outcomes.length !== 0)) return false;
    if (kind === "duplicate") run.resend(envelope);
    else if (kind === "lose") run.push({ kind, node: envelope.to, envelope, effects: [] });
    else run.push(run.eventOf(move, { ...move, isIgnored: true }));
    run.now.event.isBroadcast = isBroadcast;
    return true;
  };

  /* Count a run that ends in a flaw as won, and show its consequences up to a number of `frames`. */
  const showHarm = async (game, frames = Infinity) => {
    const { run } = game;
    const { scene } = run.now;
    if (scene.flaw) run.now.scene = { ...scene, stake: scene.flaw.stake, won: { ...scene.flaw, isOpen: false }, flaw: null };
    await game.playAftermath(0, game.options.isPuzzle);
    while (run.now.finale && run.frames.length < frames) {
      const { finale } = run.now;
      game.pushAftermath(finale);
      await game.playAftermath(0, true, finale.rest);
    }
  };

  const restoreGuarantees = ({ guarantees, run }, { brokenCount, bet, isTruthShown, isTruthProved, isBreached }) => {
    guarantees.bet = guarantees.list.find(({ number }) => number === bet) ?? null;
    Object.assign(guarantees, { brokenCount: brokenCount - Number(isBreached), isTruthShown, isTruthProved });
    if (isBreached && run.now.event) guarantees.credit(run.now);
  };

  const restoreProof = async (game) => {
    const advice = await game.adviser.search("");
    if (advice.verdict !== "safe") return;
    game.proof = advice;
    if (game.options.isPuzzle) await dsBoard.playRecovery(game);
  };

  /* Set up a position, and return how many of its moves were impossible. */
  const restorePosition = async (game, { moves = [], list, start = 0, frames, isWon, isProved, guarantees, isHuntingMedals, replay }) => {
    const { run } = game;
    let skipped = 0;
    for (const [place, move] of moves.entries()) {
      if (game.won || !(await (move.step ? takeStep : handleEnvelope)(run, move))) skipped++;
      if (place < start) run.start = run.frames.length - 1;
    }
    if (list && (game.won || !(await openList(run, list)))) skipped++;
    game.isHuntingMedals = Boolean(isHuntingMedals);
    if (isHuntingMedals) game.guarantees.withdraw();
    else if (guarantees) restoreGuarantees(game, guarantees);
    if (isWon || game.won) await showHarm(game, frames);
    else if (isProved && !skipped) await restoreProof(game);
    if (replay && !skipped) {
      const player = replay.isNormal ? game.showNormalRun() : game.replay(0, replay.isDiagramInFront);
      player.index = Math.min(replay.index, player.frames.length - 1);
    }
    return skipped;
  };

  /* Take a string of steps, and return how many were impossible. Those after a dot are offered as a replay. */
  const restoreSteps = async (game, steps) => {
    const { run, level } = game;
    const [taken, later = ""] = steps.split(".");
    let skipped = await run.follow(taken);
    const index = run.frames.length - 1;
    skipped += await run.follow(later);
    run.start = Math.max(0, run.frames.findIndex((frame) => frame.run === level.prelude));
    await showHarm(game);
    const player = later && game.replay(index);
    if (player && !skipped) player.playWhenSeen(); // Otherwise the reader needs time to read the message.
    return skipped;
  };

  /* Give a game back to the player who left it. A win is reported again, in case they left while it was playing out. */
  const restoreOwn = (game, { shared, isGuided, wasGuided, wasNudged, hasGuessedWrongly, isBorrowed }) => {
    Object.assign(game, { isGuided, wasGuided, wasNudged, hasGuessedWrongly, isBorrowed });
    for (const [place, frame] of game.run.frames.entries()) frame.isShared = shared[place];
    if (!isBorrowed && (game.breach || (game.hasEnded && (game.won || !game.showsGuarantees)))) game.report();
    game.awaitsApplause = false;
  };

  const restoreMoves = async (game, saved) => {
    const { run, view } = game;
    game.isBorrowed = true;
    const count = await (typeof saved === "string" ? restoreSteps : restorePosition)(game, saved);
    for (const frame of run.frames.slice(run.start + 1)) frame.isShared = true; // These moves earn the player no star.
    if (saved.own) restoreOwn(game, saved.own);
    if (count) game.message = text(count === 1 ? "stepIsGone" : "stepsAreGone", { count });
    if (count && view.player) view.player.caption = game.message;
    view.player?.draw();
  };

  /* Open the later round or the screen that a position belongs to. */
  const restoreLater = async (game, { first, change, screen, attack, ...position }) => {
    const { rounds } = game;
    await (first ? restoreMoves(game, first) : game.startOver());
    const place = rounds?.changes.findIndex(({ star }) => star === change);
    if (!rounds || (!screen && place < 0)) {
      game.message = text("roundIsGone");
      return;
    }
    rounds.isQuiet = Boolean(first);
    await (screen ? rounds.reopen(screen, attack) : rounds.deploy(place, position));
    rounds.isQuiet = false;
  };

  /* Show a position or a string of steps on the board of a new game. */
  dsBoard.restore = async (game, saved) => {
    const { root } = game.view;
    root.ariaBusy = true; // Python or a download may take a while.
    if (game.rounds) game.rounds.keptDraft = saved.design;
    await (saved.change === undefined && !saved.screen ? restoreMoves : restoreLater)(game, saved);
    game.isRestored = true;
    root.ariaBusy = false;
  };
})();
