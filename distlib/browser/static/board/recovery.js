/* The end of a game that nobody can win, in which the protocol finishes its work despite the player's faults. */
"use strict";
(() => {
  const { sleep, isStill } = dsBoard;
  const SETTLING_MILLISECONDS = 500;
  const SPEED_UP = 0.8; // each step of a recovery is shorter than the last, so that a long one doesn't drag
  const MOST_SETTLING_STEPS = 40;

  /* Return the next move of the recovery and its outcome, or nothing if the recovery is complete. */
  const nextMove = async (run) => {
    const { scene, flying } = run.now;
    if (scene.recoveryMove === undefined) {
      // The messages that are already waiting go first, because a timeout would look like one more fault.
      const waiting = flying.map(({ id }) => run.move(`deliver ${id}`)).find((move) => move?.outcomes.length);
      if (waiting && scene.nodes.every(({ isUp }) => isUp)) return { move: waiting, outcome: waiting.outcomes[0] };
      const { recovery } = await run.source.advice(run.now.run);
      return recovery && run.find(recovery);
    }
    const restarts = scene.nodes.map(({ id }) => `start ${id}`);
    const move = [...restarts, ...flying.map(({ id }) => `deliver ${id}`), scene.recoveryMove].map((key) => run.move(key)).find(Boolean);
    return move && { move, outcome: move.outcomes[0] ?? { step: "", note: move.note, isIgnored: true } };
  };

  /* Continue without further faults to a good end, so that the player sees the protocol recover. */
  dsBoard.playRecovery = async (game) => {
    const { run } = game;
    let milliseconds = SETTLING_MILLISECONDS;
    const linger = async () => {
      if (isStill() || game.waiting > 1) return;
      game.draw(true);
      await sleep(milliseconds);
      milliseconds *= SPEED_UP;
    };
    game.isInAftermath = true;
    try {
      for (let count = 0; count < MOST_SETTLING_STEPS; count++) {
        const found = await nextMove(run);
        if (!found) break;
        const { step } = found.outcome;
        const event = run.eventOf(found.move, found.outcome);
        if (run.now.old.includes(event.envelope?.id)) {
          run.resend(event.envelope);
          run.now.isAftermath = true;
        }
        const [scene] = await Promise.all([run.source.scene(game.steps + step), linger()]);
        await game.carry(event);
        run.push(event, scene, step, { isAftermath: true });
      }
      if (run.now.isAftermath) await linger();
    } finally {
      game.isInAftermath = false;
    }
  };
})();
