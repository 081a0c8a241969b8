"""What one node can do next: its handlers run once for each local state and stimulus, with every crash in between.

A handler is pure, so what came of a stimulus is remembered. To be sure that it is pure it runs twice, the second time
under watch: see :mod:`distlib.runtimes.purity`.
"""

from __future__ import annotations

import math
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from distlib.node import (
    AnyNode,
    Complete,
    Effect,
    Effects,
    Invoke,
    ReadClock,
    SetTimer,
)
from distlib.runtimes._effects import Interpreter
from distlib.runtimes.equality import exactly, same
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.history_order import Recorded
from distlib.runtimes.purity import ask as ask
from distlib.runtimes.purity import require_pure as require_pure
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import require_step as require_step

READINGS_LIMIT = 100
"""How many clock readings the model checker allows in one step. Each one multiplies the number of branches."""


class Local(NamedTuple):
    """What one node is at one instant, apart from the messages on their way to it.

    `node` is None while it is down. `unforced` holds the values that were saved but not forced since `saved` became
    durable: a crash leaves one of them, or `saved`, on the disk. `crashes` is what is left of the node's own budget,
    and `fired` holds (timer, how often it fired) for each timer that has a limit.
    """

    node: AnyNode | None
    saved: Any = None
    unforced: tuple[Any, ...] = ()
    timers: tuple[Hashable, ...] = ()
    crashes: int = 0
    fired: frozenset[tuple[Hashable, int]] = frozenset()


@dataclass(frozen=True, slots=True)
class Reading:
    """A node took a reading of its clock. It follows the effects of the step that asked for it."""

    name: Hashable
    reading_seconds: float
    node: AnyNode


class Script(NamedTuple):
    """One way in which a handler can run: what it returned, all that happens after it in order, and the node then.

    The two nodes differ where the clock is read.
    """

    returned: AnyNode
    happenings: tuple[Effect | Reading, ...]
    node: AnyNode


class Reaction(NamedTuple):
    """One thing that can come of a stimulus.

    The first `applied` happenings of the script took place; if it `crashed`, the others never will. `sent` holds
    (target, message).
    """

    script: Script
    applied: int
    crashed: bool
    local: Local
    sent: tuple[tuple[str, Any], ...] = ()
    recorded: tuple[Recorded, ...] = ()


class _LocalEffects(Interpreter):
    """Applies effects to a copy of one node's local state. It keeps no trace, and a timer's handle is its name."""

    # A local state doesn't know whether an operation is open, so `history_order` checks that instead.
    _rejects_overlapping_operations = False

    def __init__(self, name: str, local: Local) -> None:
        super().__init__(name)
        self.timers = {exactly(timer): timer for timer in local.timers}
        self.saved, self.unforced = local.saved, local.unforced
        self.sent: list[tuple[str, Any]] = []
        self.recorded: list[Recorded] = []

    def _record(self, kind: Kind, value: Any, cause: int | None, note: str = "") -> None:
        """Do nothing. A counterexample gets its events when `path_to_trace` replays it."""

    def _transmit(self, target: str, message: Any, cause: int | None) -> None:
        self.sent.append((target, message))

    def _write(self, value: Hashable, *, forced: bool) -> None:
        if forced:
            self.saved, self.unforced = value, ()
        elif not any(same(value, other) for other in (self.saved, *self.unforced)):
            self.unforced = (*self.unforced, value)

    def _start_timer(self, effect: SetTimer, number: int | None) -> Hashable:
        return effect.name

    def _stop_timer(self, handle: Hashable) -> None:
        """Do nothing, because only the timers in `self.timers` can fire."""

    def _clock_seconds(self) -> float:
        """Return a placeholder. `scripts` has already branched on every possible reading."""
        return math.nan

    def _add_to_history(self, effect: Invoke | Complete) -> None:
        self.recorded.append(effect)


class Reactions:
    """What the node `name` can do, which boots and recovers as `initial`."""

    def __init__(self, name: str, initial: AnyNode, rules: Rules) -> None:
        self._name = name
        self._initial = initial
        self._rules = rules
        self._has_own_budget = isinstance(rules.crashes, Mapping)
        self._timer_order: dict[Hashable, int] = {}
        own = rules.crashes.get(name, 0) if isinstance(rules.crashes, Mapping) else 0
        self.before_boot = Local(None, crashes=own)

    def start(self, local: Local) -> Iterator[Reaction]:
        """Yield what can come of a boot or a recovery."""
        yield from self.follow(local, *ask(self._initial, "on_start", local.saved))

    def begin(self, step: Any) -> Iterator[Reaction]:
        """Yield what a step that is given comes to, which took place in full."""
        node, effects = require_step(f"`start[{self._name!r}]`", step)
        yield from (each for each in self.follow(self.before_boot, node, effects) if not each.crashed)

    def receive(self, local: Local, source: str, message: Any) -> Iterator[Reaction]:
        """Yield what can come of a message."""
        assert local.node is not None
        yield from self.follow(local, *ask(local.node, "on_message", source, message))

    def fire(self, local: Local, timer: Hashable) -> Iterator[Reaction]:
        """Yield what can come of a timer."""
        assert local.node is not None
        fired = local.fired
        limit = self._rules.timer_limit(self._name, timer)
        if limit is not None:
            before = [each for each in fired if same(each[0], timer)]
            count = sum(count for _, count in before)
            if count == limit:
                return
            fired = fired.difference(before) | {(timer, count + 1)}
        left = tuple(other for other in local.timers if not same(other, timer))
        yield from self.follow(local._replace(timers=left, fired=fired), *ask(local.node, "on_timer", timer))

    def follow(self, local: Local, returned: AnyNode, effects: Effects) -> Iterator[Reaction]:
        """Yield what can come of a step that a node took in a local state: all of it, or a part and a crash."""
        crashes = local.crashes if self._has_own_budget else self._rules.crashes
        may_be_cut_short = crashes and self._rules.crash_between_effects
        for script in scripts(returned, effects, self._rules.clock_readings):
            yield self._apply(local, script, len(script.happenings))
            # A crash behind the last effect is the full reaction and then a crash: two steps, found anyway.
            for applied in range(len(script.happenings) if may_be_cut_short else 0):
                reaction = self._apply(local, script, applied)
                for fallen in self.fall(reaction.local):
                    yield reaction._replace(crashed=True, local=fallen, recorded=(*reaction.recorded, None))

    def crash(self, local: Local) -> Iterator[Reaction]:
        """Yield what a crash between two handlers can leave."""
        assert local.node is not None
        for fallen in self.fall(local):
            yield Reaction(Script(local.node, (), local.node), 0, True, fallen, (), (None,))

    def fall(self, local: Local) -> Iterator[Local]:
        """Yield what a crash can leave of a local state: one for each value that may be on the disk."""
        crashes = local.crashes - self._has_own_budget
        for kept in (local.saved, *local.unforced):
            yield Local(None, kept, crashes=crashes, fired=local.fired)

    def _apply(self, local: Local, script: Script, applied: int) -> Reaction:
        """Return what is left once the first `applied` happenings of a script took place."""
        effects = _LocalEffects(self._name, local)
        for happening in script.happenings[:applied]:
            if not isinstance(happening, Reading):
                effects.perform(happening, None)
        timers = self._ordered(effects.timers.values())
        after = Local(script.node, effects.saved, effects.unforced, timers, local.crashes, local.fired)
        return Reaction(script, applied, False, after, tuple(effects.sent), tuple(effects.recorded))

    def _ordered(self, timers: Iterable[Hashable]) -> tuple[Hashable, ...]:
        """Return timers in the order in which their names were first seen, which needs no order on names."""
        order = self._timer_order
        return tuple(sorted(timers, key=lambda name: order.setdefault(exactly(name), len(order))))


def scripts(returned: AnyNode, effects: Effects, clock_readings: Sequence[float]) -> Iterator[Script]:
    """Yield every way in which `effects`, returned with a node, can run: one for each combination of clock readings.

    A reading is handed over once the effects of the step that asked for it have applied; several, in order. The effects
    that one leads to apply before the next.
    """

    def run(
        node: AnyNode, past: tuple[Effect | Reading, ...], asked: tuple[Hashable, ...], count: int
    ) -> Iterator[Script]:
        if not asked:
            yield Script(returned, past, node)
            return
        if count == READINGS_LIMIT:
            raise RuntimeError(f"{type(node).__name__} read its clock {READINGS_LIMIT} times in one step")
        if not clock_readings:
            raise ValueError(
                f"{type(node).__name__} reads its clock, for {asked[0]!r}: `clock_readings` must say what it may show"
            )
        for seconds in clock_readings:
            following, more = ask(node, "on_clock", asked[0], seconds)
            happened = (*past, Reading(asked[0], seconds, following), *more)
            yield from run(following, happened, (*asked[1:], *readings_asked(more)), count + 1)

    def readings_asked(coming: Effects) -> tuple[Hashable, ...]:
        return tuple(effect.name for effect in coming if isinstance(effect, ReadClock))

    yield from run(returned, effects, readings_asked(effects), 0)
