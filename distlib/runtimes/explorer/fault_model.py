"""What may happen to nodes besides their own doing: the rules of an exploration, checked, and told in words."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import dataclass
from numbers import Real
from typing import Any, TypeAlias

from distlib.node import Map, Step
from distlib.runtimes.validation import Network as Network
from distlib.runtimes.validation import join as join
from distlib.runtimes.validation import require_count as require_count

TimerLimits: TypeAlias = int | Mapping[str | tuple[str, Hashable], int] | None

MESSAGES = {
    "set": "messages late, twice or never",
    "multiset": "messages in any order",
    "fifo": "messages in the order of each link",
}


@dataclass(frozen=True, kw_only=True)
class Rules:
    """The names of the nodes, and the options of `explore` that define the fault model.

    >>> print(Rules(names=("a", "b", "c"), crashes=1))
    a, b and c, with 1 crash of any of them, and messages late, twice or never
    >>> print(Rules(names=("a", "b"), timers={("a", "wait"): 1}))
    a and b, with messages late, twice or never, and timers limited (“wait” of a once)
    >>> print(Rules(names=("a",), crashes=1, crash_between_effects=False, clock_readings=(0, 0.5)))
    a, with 1 crash of a but none within a step, and clocks that show 0 s or 0.5 s
    """

    names: tuple[str, ...]
    messages: Network = "set"
    losses: int | None = 0
    crashes: int | Mapping[str, int] = 0
    restarts: int | None = None
    timers: TimerLimits = None
    clock_readings: tuple[float, ...] = ()
    repair: bool = False
    record_history: bool = False
    crash_between_effects: bool = True
    start: Mapping[str, Step[Any]] = Map()

    def __post_init__(self) -> None:
        if self.messages not in MESSAGES:
            raise ValueError(f"`messages` must be one of {', '.join(MESSAGES)}, got {self.messages!r}")
        if self.messages == "set" and self.losses != 0:
            raise ValueError(f"`losses` must be 0 where messages are a 'set', for any may get lost, got {self.losses}")
        for argument in ("crashes", "timers", "start"):
            for name in getattr(self, argument) if isinstance(getattr(self, argument), Mapping) else ():
                if (name[0] if isinstance(name, tuple) else name) not in self.names:
                    raise ValueError(f"`{argument}` must name nodes among {join(self.names)}, got {name!r}")
        for argument in ("crashes", "losses", "restarts", "timers"):
            given = getattr(self, argument)
            for count in given.values() if isinstance(given, Mapping) else [given]:
                if count is not None or argument == "crashes":
                    require_count(argument, count, at_least=0)

    def timer_limit(self, node: str, timer: Hashable) -> int | None:
        """Return how often a timer may fire; None: any number of times."""
        if isinstance(self.timers, Mapping):
            return self.timers.get((node, timer), self.timers.get(node))
        return self.timers

    def __str__(self) -> str:
        is_alone = len(self.names) == 1
        whoever = self.names[0] if is_alone else "any of them"
        crashes = self.crashes if isinstance(self.crashes, Mapping) else {whoever: self.crashes}
        told = [f"{count} {'crash' if count == 1 else 'crashes'} of {name}" for name, count in crashes.items() if count]
        if told and not self.crash_between_effects:
            told[-1] += " but none within a step"
        if told and self.restarts is not None:
            told += [f"{self.restarts or 'no'} {'restart' if self.restarts == 1 else 'restarts'}"]
        if not is_alone:
            told += [MESSAGES[self.messages]]
        if self.losses != 0:
            told += [f"{self.losses or 'any number'} of them lost"]
        if isinstance(self.timers, Mapping) and self.timers:
            limits = join(f"{_whose(key)} {_times(count)}" for key, count in self.timers.items())
            told += [f"timers limited ({limits})"]
        elif isinstance(self.timers, int):
            told += [f"each timer {_times(self.timers)}" if self.timers else "no timers"]
        if self.clock_readings:
            count = len(self.clock_readings)
            readings = [f"{float(time):g}" if isinstance(time, Real) else str(time) for time in self.clock_readings]
            shown = " or ".join(f"{reading} s" for reading in readings)
            told += [f"clocks that show {shown if count <= 3 else f'one of {count} times'}"]
        instance = join(self.names)
        if self.start:
            started = "all" if len(self.start) == len(self.names) else join(self.start)
            instance += f" ({started} begun by hand)"
        return f"{instance}, with {', and '.join(told)}" if told else instance


def _times(count: int) -> str:
    return {0: "never", 1: "once", 2: "twice"}.get(count, f"{count} times")


def _whose(key: object) -> str:
    """Say which timers are limited: all of a node, or one of its name."""
    return f"“{key[1]}” of {key[0]}" if isinstance(key, tuple) else str(key)
