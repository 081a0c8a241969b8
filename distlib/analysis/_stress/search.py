"""The public `stress`: learn a protocol's pace from one run without faults, and then try many runs with them."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from math import inf
from traceback import extract_tb
from typing import Any

from distlib.analysis._stress import counterexample
from distlib.analysis._stress.adversary import Adversary
from distlib.analysis._stress.result import Findings
from distlib.analysis._stress.run import Claims, Failure, RandomRun, Setup
from distlib.analysis._stress.storm import Storm
from distlib.node import AnyNode, Map, require_nodes
from distlib.runtimes._claims import compares_states, read_claims
from distlib.runtimes.choices import Choice
from distlib.runtimes.explorer.exploration import _require_timed
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.timing import Timing
from distlib.runtimes.explorer.verdict import _count_steps
from distlib.runtimes.progress_bar import Progress
from distlib.runtimes.trace import Kind, Trace
from distlib.runtimes.validation import Network, from_the_reader_on, join, require_by_name, require_count

SHOWN_AFTER_FAULTS = 20
"""How many steps a counterexample to a goal goes on for after its faults have ended."""


def stress(
    nodes: Mapping[str, AnyNode],
    *,
    always: Claims = Map(),
    sometimes: Claims = Map(),
    eventually: Claims = Map(),
    crashes: int | Mapping[str, int] | Iterable[str] = 0,
    repair: bool = True,
    messages: Network = "set",
    timing: Timing | None = None,
    runs: int = 300,
    seed: int = 1,
) -> Findings:
    """Search for a bug with random runs from the initial state, on an instance that is too large for `explore`.

    Some runs are simulations with crashes, pauses, partitions and a bad network. In the others, an adversary gives the
    nodes turns with a bare majority of their class, or one node fewer. Finding nothing proves nothing. The search is
    strongest with invariants that fail early, such as "whatever is committed is on a majority".

    Parameters
    ----------
    nodes
        The initial nodes, by name. Without faults, they must reach the goals within 20,000 steps. The faults of a run
        last for up to three times the steps that they needed, or up to 450 steps if that is more.
    always
        Invariants by name, over states or over steps, as for `explore`.
    sometimes
        Claims, by name, that must hold in at least one state of one run.
    eventually
        Goals, by name, that must hold after the faults have ended. They get at least 3,000 steps, and ten times as
        many as without faults. A goal that a run without faults only passes through may hold at any time. If
        there are invariants too, the goals are tried after every simulation but only a fifth of the adversary's runs.
    crashes
        How many crashes a run may contain, in total or by node, or the names of nodes that may crash again and again.
    repair
        Whether every crashed node restarts. If not, some stay down, and the goals must allow for that.
    messages
        The network model, as for `explore`. With ``"set"``, ``world.in_flight`` holds every message ever sent.
    timing
        Bounds on clock drift, message delay and pauses. Every run is then a simulation that keeps to them.
    runs
        How many runs to try. The search stops at the first one that fails.
    seed
        A non-negative seed. The same arguments give the same result on every machine.

    Returns
    -------
    Findings
        An object that is true if nothing was found. As with `explore`, ``violations`` and ``witnesses`` have a trace
        for each claim by name, and ``unwitnessed`` lists the `sometimes` claims without one. A counterexample is
        shrunk, but needn't be the shortest. If a handler raises an exception, that is a violation too, and ``error``
        holds the exception. ``runs`` and ``steps`` count the work done.

    Examples
    --------
    >>> from distlib import stress
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> atomic = {"all or nothing": tpc.all_or_nothing}
    >>> print(stress(tpc.banks(3), always=atomic, crashes=5, runs=20))
    Nothing failed in 20 random runs of customer, coordinator, p1, p2 and p3, with at most 5
    crashes and a network that may delay, duplicate or lose messages.
    """
    require_by_name("nodes", nodes, "{'a': Server(), 'b': Server()}")
    require_nodes(nodes)
    require_count("runs", runs, at_least=1)
    require_count("seed", seed, at_least=0)
    if timing is not None:
        _require_timed(timing, [])
    always, sometimes = _named("always", always), _named("sometimes", sometimes)
    goals = _named("eventually", eventually)
    for name in goals.keys() & {*always, *sometimes}:
        raise ValueError(f"`eventually` and another argument both have a claim named {name!r}: rename one of them")
    limits, total, faults = _crash_limits(tuple(nodes), crashes, messages)
    of_steps = {name: claim for name, claim in always.items() if compares_states(claim)}
    of_states = {name: claim for name, claim in always.items() if name not in of_steps}
    setup = Setup(nodes, of_states, of_steps, goals, sometimes, limits, total, repair, messages, timing)
    remarks = "" if repair or not crashes else "; a crashed node may stay down", f"; {timing}" if timing else ""
    try:
        return _search(setup, runs, seed, [*sometimes], "".join([faults, *remarks]))
    except Exception as error:
        raise from_the_reader_on(error)  # noqa: B904


def _named(argument: str, given: Any) -> Claims:
    return read_claims(argument, {getattr(given, "__name__", argument): given} if callable(given) else given)


def _crash_limits(names: tuple[str, ...], crashes: Any, messages: Network) -> tuple[Mapping[str, float], float, str]:
    """Return how often each node may crash, how often all may together, and a description of the instance."""
    lists_names = isinstance(crashes, Iterable) and not isinstance(crashes, Mapping | str)
    if not lists_names:
        rules = Rules(names=names, messages=messages, crashes=crashes)
        if isinstance(rules.crashes, Mapping):
            return rules.crashes, inf, str(rules)
        return dict.fromkeys(names, inf), rules.crashes, str(rules)
    crashing = dict.fromkeys(crashes, 0)
    instance, _, network = str(Rules(names=names, messages=messages, crashes=crashing)).partition(", with ")
    victims = "any node" if len(crashing) == len(names) else crashing and join(sorted(crashing, key=names.index))
    faults = ", and ".join(filter(None, [f"crashes of {victims}" if victims else "", network]))
    return dict.fromkeys(crashing, inf), inf, f"{instance}, with {faults}" if faults else instance


def _search(setup: Setup, runs: int, seed: int, wanted: list[str], instance: str) -> Findings:
    witnesses: dict[str, Trace] = {}
    steps = 0
    with Progress() as progress:
        for number in range(runs + 1):
            progress.tell(f"run {number:,} of {runs:,}")
            run = RandomRun(setup, f"{seed} {number}" if number else "without faults")
            if number % 3 == 2:  # Even a common step then counts as rare the first time, and attracts faults.
                run.shapes.clear()
            try:
                if number:
                    _perform(run, is_storm=bool(setup.timing) or number % 4 == 1)
                else:
                    _calibrate(run)
            except Failure as failure:
                trace, sentence = _report(run, failure, f"in run {number:,}" if number else "without any faults")
                steps += len(run.taken)
                return Findings(number, steps, instance, {failure.name: trace}, witnesses, (), failure.error, sentence)
            steps += len(run.taken)
            witnesses |= {name: counterexample.trace_of(run, run.seen[name]) for name in wanted if name in run.seen}
            wanted = [name for name in wanted if name not in witnesses]
            setup.watched = {name: claim for name, claim in setup.watched.items() if name not in witnesses}
    return Findings(runs, steps, instance, {}, witnesses, tuple(wanted))


def _calibrate(run: RandomRun) -> None:
    """Run without faults, and note how long the protocol takes, which timers it sets and which steps are rare."""
    setup, calm = run.setup, Storm(run, has_faults=False)
    run.check()
    if missed := calm.reach(setup.goals, setup.patience_steps):
        raise Failure(missed)
    needed, shapes = len(run.taken), run.shapes.copy()
    calm.rage(max(2 * needed, 300))
    fleeting = {name: goal for name, goal in setup.goals.items() if calm.reach({name: goal}, max(needed, 300))}
    setup.watched = {**setup.watched, **fleeting}
    setup.usual_steps, setup.shapes = max(needed, 150) if setup.goals else 300, shapes
    setup.patience_steps = max(10 * needed, 3_000)
    setup.timer_seconds = sorted({longest for _, longest in run._durations.values() if longest}) or [1.0]


def _perform(run: RandomRun, *, is_storm: bool, most_steps: float = inf) -> None:
    """Take a random number of steps with faults, and then let the run reach its goals."""
    run.check()
    steps = round(min(3 * run.setup.usual_steps, most_steps) * run.random.uniform(0.03, 1))
    if is_storm:
        storm = Storm(run, has_faults=True)
        storm.rage(steps)
    else:
        Adversary(run).play(steps)
        if (run.setup.invariants or run.setup.step_invariants) and not run.chance(0.2):
            return  # Recovering takes as long as the turns did, and finds far less.
        storm = Storm(run, has_faults=False)
    for name in sorted(run.doomed):
        if run.may_crash(name) and run.chance(0.5):
            run.take(Choice(Kind.CRASH, name))
    goals = {name: goal for name, goal in run.setup.goals.items() if name not in run.seen}
    if missed := storm.reach(goals, run.setup.patience_steps):
        raise Failure(missed)


def _report(run: RandomRun, failure: Failure, when: str) -> tuple[Trace, str]:
    """Shrink a failing run, and return its trace with a sentence about it."""
    name, error = failure.name, failure.error
    run = _shortest_in_time(run, name) if run.setup.timing else counterexample.shrunk(run, name)
    stem = _stem(run, name)
    if name in run.setup.goals:
        start = f"Its faults ended after {_count_steps(stem)}, and it" if stem else "It"
        rest = _count_steps(len(run.times) - 1 - stem) + (" more" if stem else "")
        sentence = f'"{name}" was not reached in time {when}. {start} ran for {rest}.'
        return counterexample.trace_of(run, stem + SHOWN_AFTER_FAULTS), sentence
    sentence = f'"{name}" fails after {_count_steps(stem)}, found {when}.'
    if error is not None:
        frame = extract_tb(from_the_reader_on(error).__traceback__)[-1]
        sentence = f"{name} after {_count_steps(stem)}, found {when}, in `{frame.name}`: {error}"
    return counterexample.trace_of(run, stem), sentence


def _stem(run: RandomRun, name: str) -> int:
    """Return the number of steps that led to a failure."""
    return (run.calm_from or 0) if name in run.setup.goals else len(run.taken)


def _shortest_in_time(run: RandomRun, name: str) -> RandomRun:
    """Look for a shorter run that fails in the same way, because removing steps would break the bounds on time."""
    seed, budget = run.seed, counterexample.SHRINKING_STEPS // 4
    while budget > 0 and run.setup.usual_steps and (stem := _stem(run, name)):
        other = RandomRun(run.setup, f"{seed} {budget}")
        try:
            _perform(other, is_storm=True, most_steps=stem - 1)
        except Failure as failure:
            run = other if failure.name == name and _stem(other, name) < stem else run
        budget -= len(other.taken) + 10
    return run
