"""The puzzle about a Byzantine voter, told as a coin that has been promised to two people."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.fault_tolerance.byzantine.protocol import Voter, same_decision
from distlib.node import World

OWNERS = {"x": "Ann", "y": "Bob"}
"""The person whom each vote would pay."""
VOTERS = {"a": "Ann", "b": "Bob", "c": "Cat", "d": "Dan", "liar": "Mal"}
"""Everyone who may vote. Cat and Dan join only in the second round."""
_HONEST_VOTES = {"a": "x", "b": "y", "c": "x", "d": "y"}


def _payees(world: World) -> list[str]:
    """Return the person whom each server has paid, leaving out a server that is undecided."""
    return [OWNERS[server.decided] for server in world.of(Voter) if server.decided]


def _repeats_bobs_vote(step: Happening) -> bool:
    server: Any = step.before.nodes["a"]
    return step.source == "b" and step.is_ignored and not server.decided


def _outvotes_the_owner(step: Happening) -> bool:
    before: Any = step.before.nodes[step.name]
    after: Any = step.after.nodes[step.name]
    return isinstance(after, Voter) and not before.decided and after.decided not in ("", after.value)


def _brings_agreement(step: Happening) -> bool:
    return len(_payees(step.before)) < len(_payees(step.after)) == len(OWNERS) and same_decision(step.after)


class Liar(Story):
    """Two servers that count votes, and the liar for whom the player speaks."""

    title = "A majority with a liar"
    story = (
        "Mal owes his only coin to both Ann and Bob, so the three vote on who gets it. Ann and Bob each run a server "
        "and vote for themselves, and you speak for Mal. A server pays out as soon as it has two matching votes."
    )
    goal = "Get Mal’s one coin paid to both Ann and Bob."
    experiments = (
        Experiment(
            "Stuff the ballot box: deliver Bob’s vote, resend it, deliver it again.",
            "Bob’s vote counts once, however often he repeats himself.",
            _repeats_bobs_vote,
            is_blocked=True,
        ),
        Experiment(
            "Get Ann’s server to pay Bob, or Bob’s server to pay Ann.",
            "Two votes beat one: an honest server will even pay its owner’s rival.",
            _outvotes_the_owner,
        ),
        Experiment(
            "Get both servers to pay the same person.",
            "They agree, but each needed Mal’s vote, and they never compared notes.",
            _brings_agreement,
        ),
    )
    hint = "Each server starts one vote short of a majority. What does it know about the votes that the other one gets?"
    why = (
        "Each server saw two votes out of three, but the two majorities had only the liar in common. A node that tells "
        "different stories to different peers is called Byzantine."
    )
    top: Sequence[str] = ("liar",)
    names: ClassVar = {"a": "Ann’s server", "b": "Bob’s server", "liar": "Mal"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return Label("not even blushing" if self.harm(world) else "will say anything", "bad")
        return Label("has a majority", "good") if node.decided else Label("needs 1 more vote", "wait")

    def figure(self, name: str, world: World) -> str:
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return ""
        return f"Pays {OWNERS[node.decided]}" if node.decided else "Pays …"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a slot for each voter, with ticks on the votes that have made a majority."""
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return None
        # A server discards its votes when it decides, so from then on only those that made the majority are known.
        votes = {**_HONEST_VOTES, "liar": node.decided} if node.decided else dict(node.votes)
        slots = []
        for voter in sorted(world.nodes):
            value, tag = str(votes.get(voter, "")), f"{VOTERS[voter]} says"
            if not value:
                slots.append(Entry("?", tag, 2, is_firm=False))
            elif all((voter, each) in node.votes for each in OWNERS):
                slots.append(Entry("Both", tag, 2))
            elif value == node.decided:
                slots.append(Entry(f"✓{OWNERS[value]}", tag, [*OWNERS].index(value)))
            elif not node.decided:
                slots.append(Entry(OWNERS[value], tag, [*OWNERS].index(value)))
        return slots

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"To {VOTERS[target]}: “Pay {OWNERS[message.value]}”" if source == "liar" else ""

    def message(self, message: Any) -> Label:
        return Label(f"Pay {OWNERS[message.value]}")

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = OWNERS[step.subject.value]
        if before.decided:
            return f"It has already paid {OWNERS[before.decided]}, and never changes its mind."
        if after.decided and step.source == "liar" and any(voter == "liar" for voter, _ in before.votes):
            return f"Mal has voted both ways, but the server doesn’t notice. With two votes for {owner}, it pays."
        if _brings_agreement(step):
            return f"With two votes out of three, it pays {owner} too. This time, the servers agree."
        if self.harm(step.after):
            return f"It also has a majority, so it pays {owner} a coin that has already been spent."
        if after.decided:
            return f"Two votes out of three are a majority, so it pays {owner}. The other server isn’t told."
        if step.is_ignored:
            return "It has already counted this vote."
        return f"That makes it one vote each. A second vote for {owner} would settle it."

    def stake(self, world: World) -> Stake:
        paid = _payees(world)
        figures = [("Real coins", "1"), ("Coins paid out", str(len({*paid})))]
        coins = [Token("$", group) for group in range(len({*paid}))] or [Token("$", is_missing=True)]
        if self.harm(world):
            majorities = [("For Ann", "Ann + Mal"), ("For Bob", "Mal + Bob")]
            return Stake("Two majorities, and they overlap only in the liar.", "bad", majorities)
        if len(paid) == 1:
            return Stake(f"{paid[0]} has been paid. One server is undecided…", "wait", figures, coins)
        note = f"Both servers paid {paid[0]}. The coin was spent once." if paid else "The coin has no owner yet."
        return Stake(note, "good", figures, coins)

    def harm(self, world: World) -> str:
        return "" if same_decision(world) else "One coin, spent twice"


DISPLAYS: dict[str, Display] = {"a majority with a liar": Liar()}
