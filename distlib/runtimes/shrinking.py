"""From a failing run to a few steps: leave out what happened, as long as it still fails.

Theory of operation
-------------------
A simulated night in which a claim breaks has thousands of events, and most have nothing to do with it. Handlers are
pure, so any part of the list of choices that made the run can be played again (:mod:`distlib.runtimes.manual_run`).
Choices are left out a half at a time, then a quarter, down to one, as in delta debugging [1]_. Then two at a time: a
question and its answer, a crash and the restart. What is left fails, and with any one of its choices less it does not;
nor with any two less, where few are left.

So it is short, but perhaps not the shortest: that would be found by trying everything, as an exploration does.
It is a run like any other, from the boot, but without durations. A timer may fire earlier than a clock would allow.

References
----------
.. [1] A. Zeller and R. Hildebrandt, "Simplifying and isolating failure-inducing input", *IEEE Transactions on Software
   Engineering* 28(2), 2002. For runs of distributed systems: C. Scott et al., "Minimizing faulty executions of
   distributed systems", NSDI 2016.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import partial
from itertools import combinations
from typing import TypeAlias

from distlib.node import World
from distlib.runtimes.choices import Choice, choices_of
from distlib.runtimes.manual_run import Play
from distlib.runtimes.progress_bar import Progress
from distlib.runtimes.run import Run
from distlib.runtimes.trace import Kind, Trace
from distlib.runtimes.validation import Network, join

__all__ = ["Shortened", "shorten", "shorten_choices"]

Predicate: TypeAlias = Callable[[World], bool]
MOST_TO_PAIR = 60
"""Choices of which every two are tried without: 1,770 pairs."""


@dataclass(frozen=True, repr=False)
class Shortened:
    """A short run that breaks a claim. Printed, it says so; a space-time diagram draws its `trace`.

    `choices` are what has to happen, one after another, once all nodes have booted as `boots` say: a crash may cut that
    short. `events` is how many the run had from which it was made.
    """

    claim: str
    choices: tuple[Choice, ...]
    boots: tuple[Choice, ...]
    events: int
    trace: Trace

    def __str__(self) -> str:
        count = len(self.choices)
        steps = "1 step" if count == 1 else f"{count} steps"
        return f'"{self.claim}" fails after {steps}: all that matters of {self.events:,} events.'

    __repr__ = __str__


def shorten(run: Run, *, always: Mapping[str, Predicate], messages: Network = "multiset") -> Shortened:
    r"""Shrink a simulated run that violates an invariant to a few steps that still violate it.

    This uses delta debugging. No single step can be removed from the result, although a shorter counterexample may
    exist. Durations are ignored, so a timer may fire earlier than a real clock would allow.

    Parameters
    ----------
    run : Run
        A simulated run with its trace.
    always : mapping
        Invariants by name. The run is shrunk for the first one that it violates.
    messages : str
        The network model, as for :func:`~distlib.explore`. With ``"set"``, a message stays in flight after delivery
        and can arrive again.

    Returns
    -------
    Shortened
        An object with the violated invariant's name (``claim``), the remaining steps (``choices``), how each node
        booted (``boots``), the number of events in the original run (``events``) and the new ``trace``. Pass it to
        :func:`~distlib.spacetime` to draw it.

    Raises
    ------
    ValueError
        If the run has no trace or violates none of the invariants.

    Examples
    --------
    The keeper acknowledges a request before saving it, and crashes in between:

    >>> from dataclasses import dataclass, replace
    >>> from distlib import shorten, simulate
    >>> from distlib.node import Node, Save, Send, SetTimer
    >>> from distlib.runtimes.faults import CrashAfterEffect
    >>> class Keeper(Node):
    ...     def on_start(self, saved):
    ...         return self, ()
    ...     def on_message(self, source, message):
    ...         return self, (Send(source, "kept"), Save(message))
    >>> @dataclass(frozen=True)
    ... class Owner(Node):
    ...     value: str
    ...     acknowledged: bool = False
    ...     def on_start(self, saved):
    ...         return self, (SetTimer("remember", (1.0, 9.0)),)
    ...     def on_timer(self, name):
    ...         return self, (Send("keeper", self.value),)
    ...     def on_message(self, source, message):
    ...         return replace(self, acknowledged=True), ()
    >>> def kept(world):
    ...     acked = any(owner.acknowledged for owner in world.of(Owner))
    ...     return world.saved["keeper"] is not None or not acked
    >>> nodes = {"keeper": Keeper(), "ann": Owner("a key"),
    ...          "bob": Owner("a ring"), "eve": Owner("a book")}
    >>> crash = CrashAfterEffect("keeper", 1)
    >>> run = simulate(nodes, seed=1, faults=[crash])
    >>> found = shorten(run, always={"kept": kept})
    >>> found
    "kept" fails after 3 steps: all that matters of 19 events.
    >>> print(*found.choices, sep="\n")
    bob sees timer “remember” fire
    keeper gets a ring from bob, and crashes after effect 1
    bob gets kept from keeper
    """
    if not run.initial or not run.records:
        raise ValueError("`run` must be a simulated run with its trace: was it simulated with `record=False`?")
    boots, chosen = choices_of(run.trace)
    begin = partial(Play, run.initial, messages=messages, boots=boots)
    claim = first_to_fail(begin(), chosen, always)
    if claim is None:
        raise ValueError(f"`run` never breaks {join(map(repr, always))}: there is nothing to shorten")
    play = shorten_choices(begin, chosen, always[claim])
    return Shortened(claim, tuple(play.taken), tuple(boots), len(run.records), without_idle_lanes(play.trace))


def first_to_fail(
    play: Play, choices: Iterable[Choice], always: Mapping[str, Predicate], within: Predicate | None = None
) -> str | None:
    """Return the name of the first claim that breaks, if one does. Afterwards nothing more has happened in `play`.

    What comes after a state in which `within` does not hold does not count.
    """
    for choice in (None, *choices):
        if choice is None or play.take(choice):
            world = play.world
            if within is not None and not within(world):
                return None
            for name, predicate in always.items():
                if not predicate(world):
                    return name
    return None


def shorten_choices(
    begin: Callable[[], Play], choices: Iterable[Choice], claim: Predicate, within: Predicate | None = None
) -> Play:
    """Return a play that breaks a claim as `choices` do, and would not if one of its choices were left out."""

    def attempt(choices: Iterable[Choice]) -> Play | None:
        play = begin()
        return None if first_to_fail(play, choices, {"": claim}, within) is None else play

    def without(*places: int) -> Play | None:
        return attempt(choice for place, choice in enumerate(play.taken) if place not in places)

    def without_crash_in(place: int) -> Play | None:
        before, choice, later = play.taken[:place], play.taken[place], play.taken[place + 1 :]
        return None if choice.effects is None else attempt([*before, choice._replace(effects=None), *later])

    failing = attempt(choices)
    if failing is None:
        raise ValueError("`choices` must break the claim")
    play: Play = failing
    size = len(play.taken)
    with Progress() as progress:
        while True:
            size, before = max(1, size // 2), play
            # From the end: what lies before a place is then the same, whatever was left out behind it.
            for place in reversed(range(0, len(play.taken), size)):
                progress.tell(f"{len(play.taken):,} steps are enough so far")
                play = without(*range(place, place + size)) or without_crash_in(place) or play
            if size > 1 or play is not before:
                continue
            pairs = combinations(range(len(play.taken)), 2) if len(play.taken) <= MOST_TO_PAIR else ()
            shorter = next(filter(None, (without(*pair) for pair in pairs)), None)
            if shorter is None:
                return play
            play = shorter


def without_idle_lanes(trace: Trace) -> Trace:
    """Return a trace that names only the nodes to which something happened, or who were heard."""
    later = [event for event in trace if event.time_seconds > 0]
    busy = {event.node for event in later} | {event.peer for event in later if event.kind is Kind.DELIVER}
    return Trace(trace.events, tuple(name for name in trace.names if name in busy))
