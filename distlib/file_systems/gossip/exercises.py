"""Exercises for the chapter on gossip and leaderless replication."""

from __future__ import annotations

import math
from typing import Self

from distlib.exercise import Exercise, number, unproved
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister, OrSet
from distlib.file_systems.gossip.mistakes import OverwritingReplica
from distlib.file_systems.gossip.protocol import Replica, State, all_delivered, strong_convergence
from distlib.file_systems.gossip.runs import replicas
from distlib.node import Map, Save, Step, World
from distlib.runtimes.explorer.exploration import explore

_MOST_STATES = 20_000  # leaves room for a handler that also replies with its own state
_WRONG_DATA = (
    "A replica's data doesn't match the updates that its version vector lists.\n"
    "What should happen to its own data when a peer's state arrives?"
)


def _has_latest_write(world: World) -> bool:
    """Check that no replica is empty after an update, and that the vectors count only updates that were made."""
    nodes = world.of(Replica)
    made = {node.name: node.seen.get(node.name, 0) for node in nodes}
    is_honest = all(count <= made.get(name, 0) for node in nodes for name, count in node.seen.items())
    return is_honest and all(node.data != LwwRegister() for node in nodes if node.seen)


def _never_forgets(before: World, after: World) -> bool:
    """Check that no replica's version vector decreases."""
    return all(new.covers(old.seen) for old, new in zip(before.of(Replica), after.of(Replica), strict=True))


def _merge_hint(replica: type[Replica]) -> str | None:
    """Hand one replica a state that is partly stale and partly relayed, and return a hint if it merges it wrongly."""
    mine = State(LwwRegister("x", 3, "a"), Map(a=2, b=1))
    theirs = State(LwwRegister("y", 2, "c"), Map(a=1, c=1, d=1))
    try:
        node, effects = replica("b", ("a", "c", "d"), mine.data, seen=mine.seen).on_message("c", theirs)
    except KeyError:
        return "A version vector has no entry for a replica whose count is zero.\nRead it with `.get(name, 0)`."
    if not node.covers(mine.seen):
        return (
            "A replica forgets an update that it had already received.\n"
            "How should it combine two version vectors, if either may be ahead in any entry?"
        )
    if not node.covers(theirs.seen):
        return (
            "Some updates in the peer's state never reach your replica's version vector.\n"
            "Which entries of `seen` should it adopt?"
        )
    if node.seen != Map(a=2, b=1, c=1, d=1):
        return "The version vector counts updates that were never made.\nWhat if both replicas have the same update?"
    if node.data != mine.data:
        return _WRONG_DATA
    if not any(isinstance(effect, Save) for effect in effects):
        return "Your replica doesn't save the merged state. Return the result of `self.store`."
    # Merging two registers picks one of them, whereas a merged set needs both sides.
    own, other = OrSet().add("x", ("b", 1)), OrSet().add("y", ("c", 1))
    node, _ = replica("b", ("c",), own, seen=Map(b=1)).on_message("c", State(other, Map(c=1)))
    return None if node.data == own.merge(other) else _WRONG_DATA


def _judge_state(replica: type[Replica]) -> str | None:
    """Check that a replica's `on_state` gives strong eventual consistency."""
    if hint := _merge_hint(replica):
        return hint
    # One replica writes twice, so that its states can arrive out of order.
    nodes = replicas(LwwRegister(), [("write", "x"), ("write", "z")], [("write", "y")], replica=replica)
    vectors = explore(nodes, always={"grows": _never_forgets}, max_states=_MOST_STATES, stop_at_violation=True)
    if vectors.violations:
        return "A replica forgets an update that it had already received.\nHow should it combine two version vectors?"
    safe = {"converge": strong_convergence, "kept": _has_latest_write}
    found = explore(nodes, always=safe, sometimes={"delivered": all_delivered}, max_states=_MOST_STATES)
    if found.violations:
        return _WRONG_DATA
    if found.unwitnessed:
        return (
            "Your replica is safe, but updates never reach all the replicas.\nWhat should it do with `data` and `seen`?"
        )
    return unproved(vectors, found)


class _DeafReplica(Replica):
    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self, ()


class _ForgetfulReplica(Replica):
    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self.store(self.data.merge(data), seen)


class _RewindingReplica(Replica):
    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self.store(self.data.merge(data), self.seen | seen)


class _PairwiseReplica(Replica):
    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return super().on_state(peer, data, Map({peer: seen.get(peer, 0)}))


class _DictionaryReplica(Replica):
    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        highest = {name: max(seen.get(name, 0), self.seen.get(name, 0)) for name in self.seen | seen}
        return self.store(self.data.merge(data), highest)


state = Exercise(
    "state",
    "What should a replica do with a peer's state?",
    _judge_state,
    right=(Replica, _DictionaryReplica),
    wrong=(
        (_DeafReplica, "never reach"),
        (OverwritingReplica, "its own data"),
        (_ForgetfulReplica, "forgets"),
        (_RewindingReplica, "forgets"),
        (_PairwiseReplica, "Which entries"),
    ),
    explanation="your replicas converge, however the network reorders or duplicates their messages.",
)
reload = Exercise(
    "reload",
    "What is the probability that the post has vanished after the reload?",
    number(
        2 / 3 * math.exp(-0.6),
        hint="The reload must reach another replica, and that replica's lag must exceed the age of the post.",
        relative_tolerance=0.015,
        mistakes={
            math.exp(-0.6): "One reload in three reaches the replica that has already shown you the post.",
            2 / 3 * math.exp(-0.1): "The lag is measured from the write, which was 60 ms before the reload.",
        },
    ),
    right=(0.366, 0.37),
    wrong=((0.549, "One reload in three"), (0.603, "60 ms"), (0.1, "another replica")),
    explanation="the reload reaches another replica with probability 2/3, which is stale with probability 0.549.",
)
