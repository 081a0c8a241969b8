/* Turn the model checker's advice into the next button to press. */
"use strict";
dsBoard.Adviser = class {
  /* `known` is the level's own `search`, if it has one. `onProgress` is called with the number of states checked, while a
   * search is still running. While the current one of the `guarantees` can be broken, the advice leads there. */
  constructor(run, known, guarantees, onProgress) {
    Object.assign(this, { run, known, guarantees, onProgress });
    this.searches = 0;
  }

  /* Abandon the current search, because the position has changed. */
  cancel() {
    this.searches++;
  }

  /* Search from the end of a run until there is a verdict. It is "cancelled" if the player moves first. */
  async search(steps) {
    if (this.guarantees.hasTarget) return this.guarantees.advice(steps);
    if (this.known?.distance === null) return { verdict: "safe", states: dsBoard.statesIn(this.known) };
    const mine = this.searches;
    for (;;) {
      const advice = await this.run.source.advice(steps);
      if (mine !== this.searches) return { verdict: "cancelled" };
      if (advice.verdict !== "looking") return advice;
      this.onProgress(advice.states);
    }
  }

  /* Return the advice for the current position. If a to-do list is open, only its remaining steps are considered. */
  async advise() {
    const { job, now } = this.run;
    if (now.scene.flaw) return this.towardsHarm();
    const advice = await this.search(now.run);
    if (!job || advice.verdict !== "breakable") return advice;
    const steps = [job.outcome.step, ...job.outcome.cuts.filter(({ done }) => done >= job.done).map(({ step }) => step)];
    if (steps.includes(advice.step)) return advice;
    let best = { verdict: "safe", distance: Infinity };
    for (const step of steps) {
      const after = await this.search(now.run + step);
      if (after.verdict === "cancelled") return after;
      if (after.verdict === "unknown" && best.verdict === "safe") best = { ...after, distance: Infinity };
      if (after.distance + 1 < best.distance) best = { ...after, distance: after.distance + 1, step };
    }
    return best;
  }

  /* Return the advice once the protocol is broken, and only the harm remains to be done. */
  towardsHarm() {
    const { wayToHarm, job } = this.run;
    const [{ kind, node, envelope, timer }] = wayToHarm;
    const key = `${kind} ${(envelope ?? timer)?.id ?? node}`;
    const next = job || kind === "lose" ? { action: job ? "all" : key } : { step: this.run.move(key).outcomes[0].step };
    return { verdict: "breakable", distance: wayToHarm.length, ...next };
  }

  /* Return the action of the button that leads towards a step, and the option to pick if it opens a list. */
  buttonFor(step) {
    const { run } = this;
    if (run.job) return { action: run.cuts.some((cut) => cut.step === step) ? "plug" : "next", option: `option ${step}` };
    const found = run.find(step);
    if (!found) return {};
    const { move, outcome } = found;
    const { envelope } = run.eventOf(move, outcome);
    const option = `option ${outcome.step}`;
    if (move.kind === "other") return { action: "more", option };
    if (run.now.old.includes(envelope?.id) && envelope.offer) return { action: run.offers(envelope.from).find(({ label }) => label === envelope.offer).action };
    if (run.now.old.includes(envelope?.id)) return { action: "resend", option: `option ${envelope.id}`, resent: envelope.id };
    const isToCrashedNode = move.kind === "lose" && !run.now.scene.nodes.find(({ id }) => id === move.node).isUp;
    return { action: isToCrashedNode ? `deliver ${envelope.id}` : move.key, option };
  }
};
