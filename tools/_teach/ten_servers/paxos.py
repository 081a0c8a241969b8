"""The exam on Paxos."""

from __future__ import annotations

from distlib.consistency.paxos.protocol import Acceptor, Promise, Proposer
from distlib.node import World

SETTING = "Single-decree Paxos has three acceptors. The proposers `p`, `q` and `r` have the values x, y and z."


def harm(world: World) -> str:
    """Describe two proposers that would give their clients different results."""
    proposers = {name: node for name, node in world.nodes.items() if isinstance(node, Proposer)}
    learners = {node.chosen: name for name, node in proposers.items() if node.chosen}
    reports = [f"{name} tells its client that {value} was chosen" for value, name in learners.items()]
    return ", but ".join(reports) + "." if len(reports) > 1 else ""


def brief(value: object) -> object:
    """Return a promise or a saved state in words, and any other value as it is."""
    match value:
        case Promise(ballot, accepted):
            return f"promise {ballot} ({_accepted(*accepted)})"
        case Acceptor(promised, accepted):
            return f"(promised {promised}, {_accepted(*accepted)})"
        case int():
            return f"ballot {value}"
    return value


def _accepted(ballot: int, value: str) -> str:
    return f"accepted {value} in ballot {ballot}" if ballot else "nothing accepted"
