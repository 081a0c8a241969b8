"""A run that begins in the middle, without saying what follows from it: what is on the disk, and which timers are set.

Whoever puts a node into a state by hand forgets a timer easily, and then explores a run that never was. So the nodes
are watched from their boot, and the state is looked up among those that they come to.

>>> from dataclasses import dataclass, replace
>>> from distlib.node import Node, Save, Send, SetTimer
>>> @dataclass(frozen=True)
... class Sleeper(Node):
...     asleep: bool = False
...     def on_start(self, saved):
...         return self, (Send("bed", "good night"),)
...     def on_message(self, source, message):
...         return replace(self, asleep=True), (Save("asleep"), SetTimer("wake", (1, 9)))
...     def on_timer(self, name):
...         return replace(self, asleep=False), ()
>>> nodes = {"bed": Sleeper()}
>>> step = begun(nodes, {"bed": Sleeper(asleep=True)})["bed"]
>>> print(*step[1], sep=", ")
save asleep, set timer wake (1 to 9 s)
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any

from distlib.node import Effect, Node, Save, SetTimer, Step, words
from distlib.runtimes.equality import Exactly, same
from distlib.runtimes.explorer.novelty_search import NoveltySearch
from distlib.runtimes.explorer.options import Rules, join
from distlib.runtimes.explorer.state_space import Space

MOST_STEPS = 100_000


def begun(
    nodes: Mapping[str, Node[Any, Any]],
    states: Mapping[str, Node[Any, Any]],
    clock_readings: Sequence[float] = (),
) -> dict[str, Step[Any]]:
    """Return what `start` of an exploration takes, so that some nodes begin in other states than from their boot.

    `states` says by name how each node is when the run begins. Nothing that it has sent is on its way. It must have
    been seen like this, and with one thing on its disk and the same timers each time.
    """
    space = Space(nodes, Rules(names=tuple(nodes), start={}, clock_readings=tuple(clock_readings)))
    NoveltySearch(space, {}, None, width=1).go(MOST_STEPS)
    return {name: (node, _left_by(space, [*nodes].index(name), node)) for name, node in states.items()}


def _left_by(space: Space, number: int, node: Node[Any, Any]) -> tuple[Effect, ...]:
    """Return the saves and timers that a node has behind it wherever it is like this."""
    name = space.names[number]
    seen = [local for local in space.local_states[number].values if same(local.node, node)]
    ways = {Exactly((local.saved, local.unforced, frozenset(local.timers))): local for local in seen}
    if len(ways) != 1:
        told = [
            f"{local.saved!r} on its disk and {join(map(words, local.timers or ['no timer']))} set" for local in seen
        ]
        why = f"was seen with {'; and with '.join(told[:2])}" if told else "was never seen so"
        raise ValueError(f"{name!r} {why}: say in `start` what it has done, as (node, effects), got {node!r}")
    [local] = ways.values()
    reactions = (move.reaction for moves in space.reacted[number].values() for move in moves)
    happened = (happening for reaction in reactions if reaction for happening in reaction.script.happenings)
    set_before = {Exactly(each.name): each for each in happened if isinstance(each, SetTimer)}
    saves = [Save(local.saved)] * (local.saved is not None) + [Save(value, forced=False) for value in local.unforced]
    return (*saves, *(set_before[Exactly(timer)] for timer in local.timers))
