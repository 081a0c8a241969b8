"""The puzzle about a Byzantine voter, told as a coin that has been promised to two people."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.fault_tolerance.byzantine.protocol import Voter, same_decision
from distlib.node import World

_OWNERS = {"x": "Ann", "y": "Bob"}
_VOTERS = {"a": "Ann", "b": "Bob", "liar": "Mal"}
_HONEST_VOTER = {"x": "a", "y": "b"}


class _Liar(Story):
    title = "A majority with a liar"
    story = (
        "Mal has promised his only coin to both Ann and Bob, so three servers vote on who gets it. Ann and Bob "
        "vote for themselves, and Mal will say anything. A server pays out as soon as it has two matching votes."
    )
    goal = "Get Mal’s one coin paid to both Ann and Bob."
    hint = "Does Mal have to tell both servers the same thing?"
    why = (
        "Each honest server saw a majority, but the two majorities had only the liar in common. Surviving one such "
        "Byzantine fault takes four servers, and three matching votes."
    )
    top = ("liar",)
    names: ClassVar = {"a": "Ann’s server", "b": "Bob’s server", "liar": "Mal"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return Label("not even blushing" if self.harm(world) else "will say anything", "bad")
        return Label("decided for good", "good") if node.decided else Label("needs a majority", "wait")

    def figure(self, name: str, world: World) -> str:
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return ""
        return f"Pays {_OWNERS[node.decided]}" if node.decided else "Pays …"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "liar":
            return None
        node: Any = world.nodes[name]
        # A server discards its votes when it decides, but only one pair of voters can agree on each value.
        votes = [(_HONEST_VOTER[node.decided], node.decided), ("liar", node.decided)] if node.decided else node.votes
        return [
            Entry(_OWNERS[value], f"{_VOTERS[voter]} says", [*_OWNERS].index(value)) for voter, value in sorted(votes)
        ]

    def message(self, message: Any) -> Label:
        return Label(f"Pay {_OWNERS[message.value]}")

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = _OWNERS[step.subject.value]
        if before.decided:
            return f"It has already paid {_OWNERS[before.decided]}, and never changes its mind."
        if after.decided:
            return f"Two votes out of three are a majority, so it pays {owner}. What could go wrong?"
        if step.is_ignored:
            return "It has already counted this vote."
        return f"That is one vote for each of them. A second vote for {owner} would settle it."

    def stake(self, world: World) -> Stake:
        paid = [_OWNERS[server.decided] for server in world.of(Voter) if server.decided]
        figures = [("Real coins", "1"), ("Coins paid out", str(len({*paid})))]
        coins = [Token("$", group) for group in range(len({*paid}))] or [Token("$", is_missing=True)]
        if self.harm(world):
            return Stake(f"Mal told Ann “Pay {paid[0]}”, and told Bob “Pay {paid[1]}”.", "bad", figures, coins)
        if len(paid) == 1:
            return Stake(f"{paid[0]} is paid. One server is still undecided…", "wait", figures, coins)
        note = f"Both servers paid {paid[0]}. Mal was too honest." if paid else "The coin has no owner yet."
        return Stake(note, "good", figures, coins)

    def harm(self, world: World) -> str:
        return "" if same_decision(world) else "One coin, spent twice"


DISPLAYS: dict[str, Display] = {"a majority with a liar": _Liar()}
