"""Diagnose a state explosion, so that a search that gives up can say which part of the model to reduce."""

from __future__ import annotations

from collections import Counter
from dataclasses import fields, is_dataclass

from distlib.node import words
from distlib.runtimes.explorer._hidden_state import key_for
from distlib.runtimes.explorer.state_space import Space
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import join


def what_is_many(space: Space, *, _suggests_timers: bool = True) -> tuple[str, str]:
    """Describe the field, message class and timer that vary most, and separately that field if it is still growing."""
    largest, is_growing = _largest_field(space)
    timers: Counter[str] = Counter()
    for name, reacted in zip(space.names, space.reacted, strict=True):
        # A timer that has reached its limit has no moves.
        fired = [moves[0].subject for (_, event, _), moves in reacted.items() if event is Kind.TIMER and moves]
        timers.update(f"{name}'s timer “{words(timer)}”" for timer in fired)
    messages = Counter(type(message).__name__ for _, _, message in space.messages)
    told = [largest] if largest else []
    told += [f"{count:,} different {name} messages are sent" for name, count in messages.most_common(1)]
    told += [f"{timer} fires in {count:,} local states" for timer, count in timers.most_common(1)]
    advice = f"{join(told)} (use `timers` to limit how often it fires)" if timers and _suggests_timers else join(told)
    return advice, largest if is_growing else ""


def _largest_field(space: Space) -> tuple[str, bool]:
    """Describe the field that gained the most new values late in the search, and return whether it gained any."""
    counts: dict[str, tuple[int, int]] = {}
    key = key_for(space.rules)  # Like the search, it tells values apart even by parts that `==` ignores.
    for name, local_states in zip(space.names, space.local_states, strict=True):
        nodes = [local.node for local in local_states.values if local.node is not None]
        for field in fields(nodes[0]) if nodes and is_dataclass(nodes[0]) else ():
            values = [key(getattr(node, field.name, None)) for node in nodes]
            # Local states are stored in order of discovery, and a bounded field usually takes all its values early.
            early, every = len(set(values[: len(values) * 3 // 4])), len(set(values))
            counts[f"`{field.name}` of {name}"] = (every - early, every)
    name = max(counts, key=counts.__getitem__, default="")
    late, every = counts.get(name, (0, 0))
    return f"{name} takes {every:,} values" if name else "", late > 0
