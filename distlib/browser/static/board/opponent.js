/* The engineer who designed the protocol, and who comments on the player's attempts to break it. */
"use strict";
(() => {
  const { el, text } = dsBoard;
  const MOVES_TO_READ = 3; // after this many, a boast or a complaint gives way to small talk
  const CLOSE_CALL_STEPS = 2;

  /* The mood and the sentences, taken in turn, with which the engineer reacts to each of the player's tricks. */
  const COMPLAINTS = {
    medal: ["suspicious", "onMedal", "onAnotherMedal"],
    lose: ["suspicious", "onLoss", "onAnotherLoss", "onYetAnotherLoss"],
    crash: ["worried", "onCrash", "onAnotherCrash"],
    start: ["worried", "onRestart", "onAnotherRestart"],
    duplicate: ["suspicious", "onDuplicate", "onAnotherDuplicate"],
    overtake: ["suspicious", "onOvertaking", "onMoreOvertaking"],
  };

  /* What the engineer says on playing those tricks against the player. */
  const GLOATS = { lose: "onOwnLoss", crash: "onOwnCrash", duplicate: "onOwnDuplicate", overtake: "onOwnOvertaking" };

  const SMALL_TALK = ["onRoutine", "onMoreRoutine", "onYetMoreRoutine", "onEndlessRoutine"];
  const DOUBTS = ["onCloseCall", "onAnotherCloseCall", "onYetAnotherCloseCall"];
  const PLEAS = ["onLastStep", "onAnotherLastStep", "onYetAnotherLastStep"];
  const SECOND_BOASTS = ["secondBoast", "anotherSecondBoast", "yetAnotherSecondBoast"];
  const THIRD_BOASTS = ["thirdBoast", "anotherThirdBoast", "yetAnotherThirdBoast"];

  /* Choose among equivalent sentences, so that they vary between levels but each level always starts with the same one. */
  dsBoard.variantFor = ({ story }, keys, turn = 0) => keys[(story.length + turn) % keys.length];

  const remark = (mood, key) => ({ mood, words: text(key) });

  /* Return the trick that the player used to get from one frame to the next, or undefined. */
  const trickOf = (before, frame, experiments) => {
    const { kind, envelope, done } = frame.event;
    if (experiments?.completedBy(frame) !== undefined) return "medal";
    if (kind === "crash" || done !== undefined) return "crash";
    if (kind === "lose" || kind === "start" || (kind === "duplicate" && !envelope.offer)) return kind;
    const oldest = envelope && before.flying.find(({ from, to }) => from === envelope.from && to === envelope.to);
    return kind === "deliver" && oldest && oldest.id !== envelope.id ? "overtake" : undefined;
  };

  const complaint = ({ run, experiments, isHuntingMedals }) => {
    const frames = run.frames.slice(run.start); // the prelude isn't the player's doing
    const tricks = frames.slice(1).map((frame, place) => trickOf(frames[place], frame, isHuntingMedals ? experiments : null));
    const latest = tricks.slice(-MOVES_TO_READ).findLast(Boolean);
    if (!latest) return undefined;
    const [mood, ...keys] = COMPLAINTS[latest];
    const count = latest === "medal" ? experiments.done.size : tricks.filter((trick) => trick === latest).length;
    return remark(mood, latest === "medal" && experiments.areFinished ? "onAllMedals" : keys[(count - 1) % keys.length]);
  };

  const smallTalk = ({ run, level }) => {
    const turn = Math.floor((run.frames.length - run.start - 1) / MOVES_TO_READ);
    return turn > 0 ? remark("suspicious", dsBoard.variantFor(level, SMALL_TALK, turn)) : undefined;
  };

  /* Return the engineer's mood and words at the current point of a game. */
  dsBoard.engineerIn = (game) => {
    const { run, level, won, proof } = game;
    const { scene } = run.now;
    if (game.hasEnded) return { mood: won ? "sheepish" : "happy", words: level.lastWord };
    if (game.breach) return { mood: "shocked", words: game.breach.lastWord };
    if (proof) return remark("smug", game.showsGuarantees ? "onLastGuarantee" : "onVerdict");
    if (won || scene.flaw) return remark("shocked", "onFlaw");
    if (run.flawedFrame) return remark("sheepish", "onEscape");
    if (game.message && game.isRefuted) return remark("sheepish", "onWrongVerdict");
    if (game.isChecking) return remark("worried", "whileChecked");
    if (run.job) return remark("worried", "onToDoList");
    const { isKnownBreakable, distance } = game;
    if (isKnownBreakable ? distance === null : game.isPlayedOut && !game.showsGuarantees) return remark("happy", "onDeadEnd");
    // Unless the player already knows that the protocol can be broken, the engineer worries only at the last step.
    const isCloseCall = distance !== null && run.length && distance <= (isKnownBreakable ? CLOSE_CALL_STEPS : 1);
    if (isCloseCall) return remark("worried", dsBoard.variantFor(level, distance === 1 ? PLEAS : DOUBTS));
    const boasts = [level.boast, ...[SECOND_BOASTS, THIRD_BOASTS].map((keys) => text(dsBoard.variantFor(level, keys)))];
    return complaint(game) ?? smallTalk(game) ?? { mood: "smug", words: game.guarantees.current?.holds ? boasts[2] : boasts[game.guarantees.brokenCount] };
  };

  /* Return the engineer's mood and words after the frames of an attack on the player's design. */
  dsBoard.attackerIn = (frames) => {
    const trick = frames.slice(1).map((frame, place) => trickOf(frames[place], frame)).findLast((one) => one in GLOATS);
    return trick ? remark("happy", GLOATS[trick]) : remark("smug", "whileAttacking");
  };

  /* Return the engineer's face and speech bubble. */
  dsBoard.drawEngineer = ({ mood, words }) => [
    el("span.avatar", {}, dsBoard.face("engineer", mood)),
    el("span.speech", {}, el("span.job-title", {}, text("opponent")), " ", el("span", {}, words)),
  ];
})();
