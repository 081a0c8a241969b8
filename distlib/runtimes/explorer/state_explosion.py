"""Where a search gives up: what made the states so many, in words."""

from __future__ import annotations

from collections import Counter
from dataclasses import fields, is_dataclass

from distlib.node import words
from distlib.runtimes.explorer.state_space import Space
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import join


def what_is_many(space: Space) -> tuple[str, str]:
    """Return which field, which messages and which timer to make fewer; and the field alone, if it still grows."""
    largest, is_growing = _largest_field(space)
    timers: Counter[str] = Counter()
    for name, reacted in zip(space.names, space.reacted, strict=True):
        # A timer that may not fire comes to nothing.
        fired = [moves[0].subject for (_, event, _), moves in reacted.items() if event is Kind.TIMER and moves]
        timers.update(f"{words(timer)} of {name}" for timer in fired)
    messages = Counter(type(message).__name__ for _, _, message in space.messages)
    told = [largest] if largest else []
    told += [f"{count:,} different {name} messages are sent" for name, count in messages.most_common(1)]
    told += [f"the timer {timer} fires in {count:,} situations" for timer, count in timers.most_common(1)]
    advice = f"{join(told)} (`timers` limits how often)" if timers else join(told)
    return advice, largest if is_growing else ""


def _largest_field(space: Space) -> tuple[str, bool]:
    """Return the field of a node that takes new values for longest, with their number, and whether it still does."""
    counts: dict[str, tuple[int, int]] = {}
    for name, local_states in zip(space.names, space.local_states, strict=True):
        nodes = [local.node for local in local_states.values if local.node is not None]
        for field in fields(nodes[0]) if nodes and is_dataclass(nodes[0]) else ():
            if field.compare:
                values = [getattr(node, field.name, None) for node in nodes]
                # Local states are in the order in which they were met. What has an end has mostly come to it early.
                early, every = len(set(values[: len(values) * 3 // 4])), len(set(values))
                counts[f"`{field.name}` of {name}"] = (every - early, every)
    name = max(counts, key=counts.__getitem__, default="")
    late, every = counts.get(name, (0, 0))
    return f"{name} takes {every:,} values" if name else "", late > 0
