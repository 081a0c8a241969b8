"""List the steps of a counterexample and the state in which it ends, in the same form for `explore` and `stress`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import fields, is_dataclass
from itertools import groupby
from math import inf
from textwrap import fill
from typing import Any

from distlib.node import World
from distlib.runtimes._lasso import Lasso
from distlib.runtimes.trace import Event, Kind, Trace, told

MOST_LINES = 20
"""How many steps or nodes a failure lists."""
ENDING = "The run ended in this state:"


def wrapped(line: str) -> str:
    """Wrap a paragraph, or an indented entry of a list."""
    return fill(line, 88, break_on_hyphens=False, subsequent_indent=" " * 8 if line.startswith(" ") else "")


def step_lines(trace: Trace, first: float = 0, last: float = inf) -> Iterator[str]:
    """Yield a line for each of these steps, with the node's new label and without the setting of timers."""
    hidden = Kind.SET_TIMER, Kind.CANCEL_TIMER, Kind.DUPLICATE
    shown = (event for event in trace if first <= event.time_seconds <= last and event.kind not in hidden)
    form = "4.0f" if trace._counts_steps else "8.6g"
    for (step, name), group in groupby(shown, key=lambda event: (event.time_seconds, event.node)):
        events = [*group]
        states = [event.state for event in events if event.state is not None or event.kind is Kind.CRASH]
        line = f" {step:{form}}  {name}: {'; '.join(map(described, events))}"
        with suppress(Exception):  # A label needn't work in a broken state, and must not cost us the finding.
            if states and states[-1] is not None and (label := states[-1].label()):
                line += f" [{label if isinstance(label, str) else label[0]}]"
        yield line


def listed(trace: Trace) -> str:
    """Return all the steps of a counterexample, one on each line."""
    if not isinstance(trace, Lasso):
        return "\n".join(step_lines(trace))
    if not trace.cycle_steps:
        return "\n".join([*step_lines(trace), "Nothing more happens."])
    stem, cycle = step_lines(trace, last=trace.stem_steps), step_lines(trace, first=trace.stem_steps + 1)
    return "\n".join([*stem, "The following steps repeat forever:", *cycle])


def note_the_step(error: Exception, kind: Kind, node: str, value: Any, source: str | None = None) -> None:
    """Remember the input on which a handler raised an error, for `note_the_steps`."""
    vars(error)["_step"] = Event(0, 0, kind, node, value, source)


def note_the_steps(error: Exception, trace: Trace) -> None:
    """Add the steps that led to an error to its notes, ending with the one that raised it."""
    lines, vars(error)["_trace"] = [*step_lines(trace)], trace
    if event := vars(error).pop("_step", None):
        number = f"{trace.steps + 1 if trace else 0:4}" if trace._counts_steps else " " * 8
        lines.append(f" {number}  {event.node}: {described(event)}; raise {type(error).__name__}")
    error.add_note("\n".join(["after these steps:", *lines]))


def state_lines(world: World, *, with_disks: bool) -> Iterator[str]:
    """Yield a line for each node. Each field is shortened separately, so that a long log can't hide a commit index."""
    for name, node in [*world.nodes.items()][:MOST_LINES]:
        parts: list[str] = [each.name for each in fields(node) if each.repr] if is_dataclass(node) else []
        values = ", ".join(f"{part}={_shown(getattr(node, part, None))}" for part in parts)
        yield f"  {name} is down" if node is None else f"  {name}: {type(node).__name__}({values})"
        if with_disks and world.saved[name] is not None:
            yield f"    on disk: {_shown(world.saved[name])}"
    if len(world.nodes) > MOST_LINES:
        yield f"  … and {len(world.nodes) - MOST_LINES:,} more"


def described(event: Event) -> str:
    """Describe an event in at most one line."""
    with suppress(Exception):  # A faulty `__str__` of a message must not cost us the finding.
        return _cut(told(event))
    return event.kind.value


def _shown(value: Any) -> str:
    with suppress(Exception):
        return _cut(_written(value))
    return "…"


def _written(value: Any) -> str:
    """Return a value's `repr`, but the same in every process: with sorted sets, and without addresses."""
    kind = type(value)
    if isinstance(value, frozenset | set) and value:
        return f"{{{', '.join(sorted(map(_written, value), key=lambda text: (len(text), text)))}}}"
    if isinstance(value, dict):
        return f"{{{', '.join(f'{_written(key)}: {_written(part)}' for key, part in value.items())}}}"
    if kind is tuple:
        return f"({', '.join(map(_written, value))}{',' * (len(value) == 1)})"
    if is_dataclass(kind) or (isinstance(value, tuple) and hasattr(value, "_fields")):
        names = [each.name for each in fields(kind) if each.repr] if is_dataclass(kind) else value._fields
        return f"{kind.__name__}({', '.join(f'{name}={_written(getattr(value, name))}' for name in names)})"
    return re.sub(r" at 0x\w+>", ">", repr(value))


def _cut(text: str) -> str:
    return text if len(text) <= 80 else f"{text[:40]}…{text[-39:]}"
