"""Exercises for the chapter on Byzantine faults."""

from __future__ import annotations

from dataclasses import replace
from typing import Self

from distlib.exercise import Exercise, number
from distlib.fault_tolerance.byzantine.mistakes import DoubleCountingRelay, GullibleRelay, HastyRelay, QuietRelay
from distlib.fault_tolerance.byzantine.protocol import Ready, Relay, all_delivered, count, totality_when_idle
from distlib.fault_tolerance.byzantine.runs import BROADCAST_PROPERTIES, LIAR, bracha
from distlib.node import AnyNode, Message, Send, Step
from distlib.runtimes.explorer.exploration import explore

_MOST_STATES = 80_000
_HINTS = {
    "integrity": "A node delivered a value that the correct sender never sent.",
    "consistency": "Two correct nodes delivered different values.",
    "one ready value": "Two correct nodes became ready for different values.",
    "totality": "One correct node delivered, but another never will, which violates totality.",
}


_DUPLICATE = "A duplicate ready message has an effect. Does your node count distinct senders?"
_TWICE = "Your node becomes ready more than once. What should it check before it calls `become_ready`?"


def _threshold_hint(relay: type[Relay], f: int) -> str | None:
    """Hand one relay ready messages from more and more peers, and return a hint about its first wrong reaction."""
    peers = tuple(f"n{index}" for index in range(3 * f))
    node, announcements = relay("me", peers, peers[0], f), 0
    for senders, peer in enumerate(peers, 1):
        node, effects = node.on_message(peer, Ready("x"))
        announcements += effects.count(Send(peers[0], Ready("x")))
        if announcements > 1:
            return _TWICE
        if node.ready and senders <= f:
            return "Your node becomes ready too early. How many ready messages could come from liars?"
        if senders > f and not announcements:
            return (
                "How many ready messages prove that a correct node is ready?\n"
                "If you call `become_ready` at that point, remember to return its result."
            )
        has_quorum = senders + announcements >= 2 * f + 1
        if node.delivered and not has_quorum:
            return "Your node delivers too early. How many ready messages must come from correct nodes?"
        if has_quorum and not node.delivered:
            return "Your node doesn't deliver after 2f + 1 ready messages, counting its own."
        repeated, effects = node.on_message(peer, Ready("x"))
        if effects or repeated.delivered != node.delivered:
            return _DUPLICATE
    return None


def _group(role: str, relay: type[Relay]) -> dict[str, AnyNode]:
    """Return relays that count the liar among their peers. It ignores messages, so they are left out of the search."""

    def send_to_all(self: Relay, message: Message) -> Step[Relay]:
        node, effects = relay.send_to_all(self, message)
        return node, tuple(effect for effect in effects if effect != Send(LIAR, message))

    nodes = bracha(role, type(relay.__name__, (relay,), {"send_to_all": send_to_all}))
    relays = {name: node for name, node in nodes.items() if isinstance(node, Relay)}
    return nodes | {name: replace(node, peers=(*node.peers, LIAR)) for name, node in relays.items()}


def _judge_ready(relay: type[Relay]) -> str | None:
    """Model-check a relay's `on_ready` with one liar in each role, and test its thresholds in larger groups."""
    try:
        advice = _threshold_hint(relay, 1)
    except RecursionError:
        return f"`become_ready` calls `on_ready` again, for the node's own ready message.\n{_TWICE}"
    if advice in (_DUPLICATE, _TWICE):
        return advice  # such a node has too many states to search
    for role in ("relay", "sender"):
        found = explore(
            _group(role, relay),
            always=BROADCAST_PROPERTIES | {"totality": totality_when_idle},
            messages="fifo",
            sometimes={"delivered": all_delivered},
            stop_at_violation=True,
            max_states=_MOST_STATES,
        )
        for name in found.violations:
            question = advice or _threshold_hint(relay, 3) or "Does your node count each value separately?"
            return "\n".join([f"The {role} lied.", _HINTS[name], question])
        if found.bound:
            return advice or str(found)
        if found.unwitnessed:
            return "Your nodes never all deliver. Call `deliver` once enough nodes are ready."
    # With one liar, f + 1 equals 2 f, so the model checker can't tell these thresholds apart.
    if advice is None and (larger := _threshold_hint(relay, 3)):
        return f"Your handler works for f = 1, but not for f = 3.\n{larger}"
    return advice


class _RepeatingRelay(Relay):
    def on_ready(self, source: str, value: str) -> Step[Self]:
        node = replace(self, readies=self.readies | {(source, value)})
        return node.become_ready(value) if count(node.readies, value) > self.f else (node, ())


class _OneLiarRelay(Relay):
    def on_ready(self, source: str, value: str) -> Step[Self]:
        return Relay.on_ready(replace(self, f=1), source, value)


amplify = Exercise(
    "amplify",
    "How should a node handle a ready message?",
    _judge_ready,
    right=(Relay,),
    wrong=(
        (QuietRelay, "totality"),
        (HastyRelay, "totality"),
        (GullibleRelay, "relay lied"),
        (DoubleCountingRelay, "distinct senders"),
        (_RepeatingRelay, "more than once"),
        (_OneLiarRelay, "not for f = 3"),
    ),
    explanation="f + 1 ready messages include one from a correct node, so it is safe to become ready as well.",
)
quorum = Exercise(
    "quorum",
    "What is the smallest safe quorum among 12 replicas, of which 3 may be Byzantine?",
    number(
        8,
        hint="Two quorums of size q share at least 2q − n replicas. How many must they share?",
        relative_tolerance=0,
        mistakes={
            7: "2f + 1 is enough only if n = 3f + 1. Two quorums of 7 may share just 2 replicas, both of them faulty.",
            9: "Quorums of n − f are safe, but a smaller quorum is safe too.",
        },
    ),
    right=(8,),
    wrong=((7, "only if"), (9, "smaller"), (4, "share")),
    explanation="two quorums of 8 share at least 4 replicas, so at least one of the shared replicas is correct.",
)
