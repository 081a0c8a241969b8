"""What one node can do next: its handlers run once for each local state and stimulus, with every crash in between.

A handler is pure, so what came of a stimulus is remembered. To be sure that it is pure it runs twice, the second time
under watch: see :mod:`distlib.runtimes.purity`.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import FrozenInstanceError, dataclass
from typing import Any, NamedTuple, TypeAlias

from distlib.node import (
    NEVER_CHANGES,
    CancelTimer,
    Complete,
    Effect,
    Effects,
    Invoke,
    Node,
    ReadClock,
    Save,
    Send,
    SetTimer,
    handler_of,
    require_value,
)
from distlib.runtimes.equality import exactly, same
from distlib.runtimes.explorer.history_order import Recorded
from distlib.runtimes.explorer.options import Rules
from distlib.runtimes.purity import content, outside, reverse_sets, watched

AnyNode: TypeAlias = Node[Any, Any]
READINGS_LIMIT = 100
"""How often a node may read its clock in one step: more is a loop in its `on_clock`."""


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
        saved, unforced = local.saved, local.unforced
        timers = {exactly(name): name for name in local.timers}
        sent: list[tuple[str, Any]] = []
        recorded: list[Recorded] = []
        for happening in script.happenings[:applied]:
            match happening:
                case Send(target, message):
                    sent.append((target, message))
                case Save(value, forced=True):
                    saved, unforced = value, ()
                case Save(value):
                    is_known = any(same(value, other) for other in (saved, *unforced))
                    unforced = unforced if is_known else (*unforced, value)
                case SetTimer(name):
                    timers[exactly(name)] = name
                case CancelTimer(name):
                    timers.pop(exactly(name), None)
                case Invoke() | Complete():
                    recorded.append(happening)
                case ReadClock() | Reading():
                    pass
                case _:
                    raise TypeError(f"{type(script.returned).__name__} returned {happening!r}, which is not an effect")
        after = Local(script.node, saved, unforced, self._ordered(timers.values()), local.crashes, local.fired)
        return Reaction(script, applied, False, after, tuple(sent), tuple(recorded))

    def _ordered(self, timers: Iterable[Hashable]) -> tuple[Hashable, ...]:
        """Return timers in the order in which their names were first seen, which needs no order on names."""
        order = self._timer_order
        return tuple(sorted(timers, key=lambda name: order.setdefault(exactly(name), len(order))))


def ask(node: AnyNode, handler: str, *stimulus: Any) -> tuple[AnyNode, Effects]:
    """Return the step that a handler takes, if it is one, and the same each time."""
    own = handler_of(stimulus[1].__class__) if handler == "on_message" else handler
    where = f"{type(node).__name__}.{own if hasattr(node, own) else handler}"
    try:
        step = require_step(where, getattr(node, handler)(*stimulus))
        require_pure(where, node, handler, stimulus, step)
    except FrozenInstanceError as error:
        error.add_note(f"in {where}: {NEVER_CHANGES}")
        raise
    return step


def require_pure(where: str, node: AnyNode, handler: str, stimulus: tuple[Any, ...], step: Any) -> None:
    """Refuse a handler that need not take the same step again."""
    variables = outside(type(node))
    before = [content(look()) for _, look in variables]
    again, source = watched(getattr(reverse_sets(node), handler), *map(reverse_sets, stimulus))
    if source:
        raise TypeError(
            f"{where} uses {source}, so it need not do the same again, and nobody can try all that it may do. Let it "
            "ask by `ReadClock`, and say in `clock_readings` what it may get"
        )
    node_again, effects_again = require_step(where, again)
    # In whatever order the members of a set are written to, they are written to.
    if step[0] != node_again or Counter(step[1]) != Counter(effects_again):
        raise TypeError(
            f"{where} must always do the same, but did {step!r} and then {again!r}: it may use nothing that changes, "
            "such as a global variable, nor the order of a set (take `sorted(…)`), and what it sends must be frozen "
            "dataclasses"
        )
    for (name, look), old in zip(variables, before, strict=True):
        if content(look()) != old:
            raise TypeError(
                f"{where} changes `{name}`, which is no part of its node, so it need not do the same again: keep that "
                "in a field, and return `replace(self, …)`"
            )


def require_step(where: str, step: Any) -> tuple[AnyNode, Effects]:
    """Return what was given for a step, if it is one, and made of values."""
    node, effects = step if isinstance(step, tuple) and len(step) == 2 else (None, None)
    if not isinstance(node, Node) or not isinstance(effects, tuple | list):
        comma = ". One effect needs a comma to be a tuple: `(Send(…),)`" * isinstance(effects, Effect)
        raise TypeError(f"{where} must return (node, tuple of effects), got {step!r}{comma}")
    for part in (node, *effects):
        require_value(f"{where}: {type(part).__name__}", part)
    return node, tuple(effects)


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
