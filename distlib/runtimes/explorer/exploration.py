"""Try everything: every order of events, and every crash point, of a small instance of a protocol.

Theory of operation
-------------------
:func:`explore` starts from the booted nodes and follows, breadth first, all that can happen next: a message arrives, or
is lost; a timer fires, whatever its duration; a node crashes, between two handlers or between two effects of one; a
node that is down restarts, as its initial self, with what is on its disk. Two states that are equal have equal futures,
so each is expanded once. The first state that breaks a claim is reached by a shortest run, which is replayed. Where
there are more than `max_states`, it begins again with states that stand for many others, which often comes to an end:
:mod:`distlib.runtimes.explorer.covering_search`. Where it does not, deep runs go on as far again:
:mod:`distlib.runtimes.explorer.novelty_search`.

Claims are of three kinds. `always`: an invariant (AG in computation tree logic). `sometimes`: some state satisfies it
(EF); a protocol that does nothing is safe, too. `eventually_possible`: from every state it can still be reached without
another fault (AG EF). Where messages may get lost, this is asked twice: with all that is on its way, and without it.
That it can be reached does not say that it will be.

`generated` counts initial states and steps, also those back to a known state, and `depth` counts levels, as the model
checker TLC does. A handler that returns its own node and no effects ignored its stimulus: where messages are a set,
nothing happened then.

Sources: Clarke, Grumberg and Peled, *Model Checking*, 1999, chapters 3 and 4; Yu, Manolios and Lamport, "Model checking
TLA+ specifications", CHARME 1999 (TLC). How states are packed: :mod:`distlib.runtimes.explorer.state_space`.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import Enum
from textwrap import fill
from typing import Any

from distlib import _hooks
from distlib.node import Map, Node, Step, require_nodes
from distlib.runtimes.explorer.breadth_first import Bounds, Predicate, Search, SearchAfterLoss
from distlib.runtimes.explorer.covering_search import Cover, can_cover
from distlib.runtimes.explorer.novelty_search import dive, shortest
from distlib.runtimes.explorer.options import Network, Rules, TimerLimits, join
from distlib.runtimes.explorer.state_explosion import what_is_many
from distlib.runtimes.explorer.state_space import Space
from distlib.runtimes.explorer.timer_feasibility import fits_clocks
from distlib.runtimes.explorer.world_view import HistoryIsReadError
from distlib.runtimes.trace import Trace
from distlib.runtimes.validation import from_the_reader_on, require_by_name

NONE = Map()
CUT_SHORT = "cut short"


class Verdict(Enum):
    """What an exploration found."""

    HOLDS = "holds"
    """Every state was explored and every claim holds."""
    VIOLATED = "violated"
    """A claim is refuted; a bound does not change that."""
    BOUNDS_REACHED = "bounds reached"
    """No claim is refuted, but not every state was explored."""


@dataclass(frozen=True, repr=False)
class Exploration:
    """What was explored and what was found. Printed, it says so in a sentence or two.

    `violations`, `witnesses` and `stuck` have shortest runs by name: to where an `always` breaks, to where a
    `sometimes` comes true, and to where an `eventually_possible` is out of reach.
    """

    verdict: Verdict
    bound: str | None  # the one that was met, in words
    states: int
    generated: int  # initial states and steps
    depth: int  # levels: one more than the longest of all shortest runs has steps
    instance: str  # who took part, and what could happen, in words
    advice: str  # where the search gave up: what made the states so many
    claims: Mapping[str, tuple[str, ...]]
    violations: Mapping[str, Trace]
    witnesses: Mapping[str, Trace]
    stuck: Mapping[str, Trace]
    unwitnessed: tuple[str, ...]  # each `sometimes` that no state satisfies
    stuck_by_loss: tuple[str, ...] = ()  # out of reach only if all that is on its way gets lost
    after_loss: str = ""  # "tried", or `CUT_SHORT`: only what can come after a loss met the bound
    growing: str = ""  # the field that grows, if one does
    in_vain: tuple[str, ...] = ()  # what claims looked at that never was there: such a claim says nothing
    deeper: str = ""  # what was tried beyond the bound
    is_covered: bool = False  # these states stand for others, too; runs may not be the shortest, and `depth` is 0

    @property
    def tried(self) -> str:
        """How many states of what instance were tried, in words."""
        if self.is_covered:
            all_of = "all that `within` lets in," * (self.bound == "within") or "all"
            return f"{self.states:,} states that cover {all_of} of {self.instance}"
        if self.bound is None or self.after_loss == CUT_SHORT:
            return f"all {self.states:,} states of {self.instance}"
        if self.bound == "within":
            return f"the {self.states:,} states that `within` lets in, of {self.instance}"
        return f"the first {self.states:,} states of {self.instance}"

    def __str__(self) -> str:
        sentences = [fill(sentence, 88, break_on_hyphens=False) for sentence in (*self._findings(), *self.in_vain)]
        return "\n".join([*sentences, *self._hint()])

    def __repr__(self) -> str:
        return str(self)

    def __format__(self, specification: str) -> str:
        """Say the same as a part of a longer text, which has no use for the hint."""
        return str(self).removesuffix("\n".join(["", *self._hint()]))

    def _hint(self) -> list[str]:
        """Say how to see a run that fails, if one does."""
        runs = {"violations": self.violations, "stuck": self.stuck}
        places = [(kind, name) for kind, named in runs.items() for name in named]
        return [f"To see it: spacetime(found.{kind}[{name!r}], {name!r})" for kind, name in places[:1]]

    def _findings(self) -> Iterator[str]:
        if self.verdict is Verdict.VIOLATED:
            yield from (f'"{name}" fails after {_steps(trace)}.' for name, trace in self.violations.items())
            if late := [name for name, trace in self.violations.items() if not fits_clocks(trace, trace.durations)]:
                order = "that order" if len(late) == 1 else "these orders"
                yield f"No clock lets the timers fire in {order}: durations are ignored here. `simulate` keeps to them."
            if self.deeper:
                yield self.deeper
            for name, trace in self.stuck.items():
                loss = ", if what is on its way gets lost" * (name in self.stuck_by_loss)
                yield f'"{name}" is out of reach after {_steps(trace)}{loss}.'
            yield from (f'"{name}" never happens.' for name in self.unwitnessed if self.bound is None)
            return
        if self.verdict is Verdict.BOUNDS_REACHED:
            yield f"Nothing fails in {self.tried}."
            if self.after_loss == CUT_SHORT:
                yield f"But what can still happen after messages got lost was not tried to its end: {self.bound}."
            elif self.advice:
                yield f"But there are more, so this proves nothing. What makes them many: {self.advice}."
            if self.deeper:
                yield self.deeper
            return
        if any(self.claims.values()):
            # The claims of the last kind are those that outlast a loss.
            held = ", and ".join(_holding(kind, names) for kind, names in self.claims.items() if names)
            yield held + (", whatever gets lost." if self.after_loss else ".")
        yield f"Tried: {self.tried}."
        if self.is_covered:
            yield "In any other state the nodes stand as in one of these, and less is on its way."

    def require_holds(self) -> Exploration:
        """Return the exploration itself if every claim holds in every state.

        Otherwise raise an AssertionError, with a shortest counterexample. A bound that was met proves nothing, either.
        """
        if self.verdict is Verdict.HOLDS:
            return self
        runs = {**self.violations, **self.stuck}
        raise AssertionError("\n".join([f"{self}", *(f"{name}:\n{trace}" for name, trace in runs.items())]))


def _steps(trace: Trace) -> str:
    count = round(trace[-1].time_seconds)
    return f"{count} step{'s' * (count != 1)}"


def _holding(kind: str, names: tuple[str, ...]) -> str:
    """Return that these claims are true."""
    one = len(names) == 1
    says = {
        "always": f"always hold{'s' * one}",
        "sometimes": "can happen",
        "eventually_possible": f"{'is' if one else 'are'} never out of reach",
    }
    return join(f'"{name}"' for name in names) + f" {says[kind]}"


@_hooks.EXPLORE.attach
def explore(
    nodes: Mapping[str, Node[Any, Any]],
    *,
    crashes: int | Mapping[str, int] = 0,
    always: Mapping[str, Predicate] = NONE,
    sometimes: Mapping[str, Predicate] = NONE,
    eventually_possible: Mapping[str, Predicate] = NONE,
    repair: bool = False,
    messages: Network = "set",
    losses: int | None = 0,
    restarts: int | None = None,
    timers: TimerLimits = None,
    start: Mapping[str, Step[Any]] = NONE,
    clock_readings: Sequence[float] = (),
    record_history: bool = False,
    within: Predicate | None = None,
    max_states: int = 1_000_000,
    max_depth: int | None = None,
    crash_between_effects: bool = True,
    stop_at_violation: bool = False,
) -> Exploration:
    """Explore every state that the nodes can reach, and judge the claims about them.

    Claims have names, and are functions of a :class:`~distlib.node.World` that return a bool and depend on nothing
    else. An `always` holds in every state, a `sometimes` in one at least, and from every state there is a way to an
    `eventually_possible`. An `always` with two parameters, `(before, after)`, is asked about every step: "a commit
    index never falls".

    - `crashes`, `restarts`: how many the whole run may have; or crashes by node. `None` restarts: as many as crashes.
    - `messages`: in a "set", one may come late, again and again, or never, so a protocol that resends for ever has
      finitely many states. In a "multiset" each arrives once, in any order; with "fifo" each link keeps its order.
      `losses` says how many may get lost nevertheless; None: any number.
    - `timers`: how often each may fire: a number for all, by node, or by (node, timer). Who is not named has no limit.
    - `clock_readings`: what a clock may show, in seconds, each time a node reads it.
    - `start`: steps with which nodes begin instead of booting, by name: the node as it is then, and what it has done.
      What it saved is on its disk, what it sent is on its way, its timers are set. After a crash it recovers as in
      `nodes`.
    - `repair`: whether `eventually_possible` may wait for a crash, and restarts are no faults.
    - `record_history`: whether states include what clients invoked and completed, in one order with the run's real-time
      order. A claim that reads `World.history` has it recorded.
    - `within`, `max_states`, `max_depth`: bounds. Where `within` does not hold, a state is left out, with all after it.
    - `crash_between_effects`: whether a crash may fall between two effects of one handler. Real ones do.

    Two clients take a lock from a server that forgets, when it crashes, to whom it gave it:

    >>> from dataclasses import dataclass, replace
    >>> from distlib.node import Node, Send
    >>> @dataclass(frozen=True)
    ... class Server(Node):
    ...     taken: bool = False
    ...     def on_start(self, saved):
    ...         return self, ()
    ...     def on_message(self, source, message):
    ...         return (self, ()) if self.taken else (replace(self, taken=True), (Send(source, "yours"),))
    >>> @dataclass(frozen=True)
    ... class Client(Node):
    ...     holds: bool = False
    ...     def on_start(self, saved):
    ...         return self, (Send("server", "lock"),)
    ...     def on_message(self, source, message):
    ...         return replace(self, holds=True), ()
    >>> nodes = {"a": Client(), "b": Client(), "server": Server()}
    >>> exclusive = {"one at a time": lambda world: not all(client.holds for client in world.of(Client))}
    >>> print(explore(nodes, always=exclusive))
    "one at a time" always holds.
    Tried: all 5 states of a, b and server, with messages late, twice or never.
    >>> found = explore(nodes, crashes={"server": 1}, always=exclusive)
    >>> print(found)
    "one at a time" fails after 6 steps.
    To see it: spacetime(found.violations['one at a time'], 'one at a time')
    >>> [event.kind.name for event in found.violations["one at a time"] if event.node == "server"]
    ['START', 'DELIVER', 'SEND', 'CRASH', 'START', 'DELIVER', 'SEND']
    """
    require_by_name("nodes", nodes, "{'a': Server(), 'b': Server()}")
    claims = {"always": always, "sometimes": sometimes, "eventually_possible": eventually_possible}
    for kind, named in claims.items():
        require_by_name(kind, named, "{'agree': agree}")
    require_nodes(nodes)
    rules = Rules(
        names=tuple(nodes),
        messages=messages,
        losses=losses,
        crashes=crashes,
        restarts=restarts,
        timers=timers,
        clock_readings=tuple(clock_readings),
        repair=repair,
        record_history=record_history,
        crash_between_effects=crash_between_effects,
        start=start,
    )
    bounds = Bounds(within, max_states, max_depth, stop_at_violation)
    try:
        return _explore(nodes, rules, claims, bounds)
    except HistoryIsReadError:
        return _explore(nodes, replace(rules, record_history=True), claims, bounds)
    except Exception as error:
        raise from_the_reader_on(error)  # noqa: B904


def _explore(nodes: Any, rules: Rules, claims: Mapping[str, Mapping[str, Predicate]], bounds: Bounds) -> Exploration:
    """Search, and return what that comes to."""
    search = Search(Space(nodes, rules), claims, bounds)
    search.run()
    first_states = len(search.states)
    gave_up = bool(search.bound and search.bound.startswith("max_states"))
    search, found = _cover(search, nodes, rules) if gave_up else (search, {})
    is_covered = isinstance(search, Cover)
    bound = search.bound
    advice, growing = _advise(search)
    stuck = {name: search.trace(numbers[0]) for name, numbers in search.find_stuck().items()}
    stuck_by_loss: dict[str, Trace] = {}
    goals = {name: goal for name, goal in search.claims["eventually_possible"].items() if name not in stuck}
    after_loss = ""
    # Where no timer may fire, nobody can say anything again.
    may_repeat = rules.messages == "set" and search.space.messages and rules.timers != 0
    if goals and may_repeat and bound != "stop_at_violation":
        later = SearchAfterLoss(search, goals)
        later.run()
        stuck_by_loss = later.stuck_runs()
        after_loss = "tried"
        if later.bound and not bound:
            after_loss, bound = CUT_SHORT, later.bound
            advice, growing = _advise(later)
    unwitnessed = tuple(name for name in search.claims["sometimes"] if name not in search.witnessed)
    violations, deeper = search.violations() or found, ""
    if gave_up and not is_covered and search.unbroken() and not (violations or stuck or stuck_by_loss):
        dived = dive(nodes, rules, search.unbroken(), max_steps=search.generated, within=bounds.within)
        deeper = str(dived)
        if dived.claim is not None and dived.trace is not None:
            violations = found = {dived.claim: dived.trace}
    if found:
        deeper = f"This lies beyond the first {first_states:,} states, so there may be a shorter way."
    verdict = Verdict.HOLDS if bound is None else Verdict.BOUNDS_REACHED
    if violations or stuck or stuck_by_loss or (unwitnessed and search.bound is None):
        verdict = Verdict.VIOLATED
    return Exploration(
        verdict=verdict,
        bound=bound,
        states=len(search.states),
        generated=search.generated,
        depth=search.depth,
        instance=str(rules),
        advice=advice,
        claims={kind: tuple(named) for kind, named in search.claims.items()},
        violations=violations,
        witnesses={name: search.trace(number) for name, number in search.witnessed.items()},
        stuck=stuck | stuck_by_loss,
        unwitnessed=unwitnessed,
        stuck_by_loss=tuple(stuck_by_loss),
        after_loss=after_loss,
        growing=growing,
        in_vain=search.space.looks_in_vain(),
        deeper=deeper,
        is_covered=is_covered,
    )


def _cover(search: Search, nodes: Any, rules: Rules) -> tuple[Search, dict[str, Trace]]:
    """Return a search of states that cover all others, if it comes to its end, or else the one that gave up.

    Return short runs to the claims that break on the way, too.
    """
    always = search.unbroken()
    if len(always) < len(search.claims["always"]) or not can_cover(search, rules):
        return search, {}
    cover = Cover(search)
    cover.run()
    if cover.violated:
        within, broken = search.bounds.within, cover.violations()
        return search, {name: shortest(nodes, rules, run, always[name], within) for name, run in broken.items()}
    return (cover if cover.bound in (None, "within") and can_cover(cover, rules) else search), {}


def _advise(search: Search) -> tuple[str, str]:
    """Return what made the states many, and which field grows, if the search gave up."""
    gave_up = search.bound not in (None, "within", "stop_at_violation")
    return what_is_many(search.space) if gave_up else ("", "")
