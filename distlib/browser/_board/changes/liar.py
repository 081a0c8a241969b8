"""Three patches for the vote in which one voter lies: a check before paying, a fourth voter, and a fifth."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.liar import OWNERS, VOTERS, Liar
from distlib.fault_tolerance.byzantine.protocol import Vote, Voter, count
from distlib.node import Message, Node, Send, Step, World
from distlib.puzzles import puzzle

_NAME = "a majority with a liar"


@dataclass(frozen=True)
class _Question(Message):
    """Asks the other server whether it has decided."""


@dataclass(frozen=True)
class _Answer(Message):
    """The value on which the sender has decided, or an empty string."""

    value: str


@dataclass(frozen=True)
class _CheckingVoter(Voter):
    """A voter that asks its peer before it decides, and adopts the peer's decision if there is one."""

    winner: str = ""  # the value that has a quorum, while the answer is pending

    def on_message(self, source: str, message: Message) -> Step[Self]:
        if isinstance(message, _Question):
            return self, (Send(source, _Answer(self.decided)),)
        if isinstance(message, _Answer):
            return (self if self.decided else replace(self, decided=message.value or self.winner)), ()
        if self.winner:
            return self, ()
        node, _ = super().on_message(source, message)
        if not node.decided:
            return node, ()
        return replace(node, decided="", winner=node.decided), tuple(Send(peer, _Question()) for peer in self.peers)


@dataclass(frozen=True)
class _Guest(Node[Any, None]):
    """An honest voter that runs no server, and sends the same vote to both servers."""

    value: str

    def on_start(self, saved: None) -> Step[Self]:
        return self, tuple(Send(server, Vote(self.value)) for server in "ab")


def _checking_servers() -> dict[str, Any]:
    """Return the puzzle's nodes, with servers that check before they pay."""
    servers = {"a": _CheckingVoter("a", ("b",), "x", quorum=2), "b": _CheckingVoter("b", ("a",), "y", quorum=2)}
    return {**puzzle(_NAME)["nodes"], **servers}


def _with_guests(**votes: str) -> dict[str, Any]:
    """Return the puzzle's nodes with more honest voters, and with servers that need three votes."""
    nodes = puzzle(_NAME)["nodes"]
    servers = {name: replace(nodes[name], quorum=3) for name in "ab"}
    return {**nodes, **servers, **{name: _Guest(value) for name, value in votes.items()}}


class _Checking(Liar):
    """Shows the question that a server asks before it pays, and the answer."""

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _CheckingVoter) and node.winner:
            return Label("has checked", "good") if node.decided else Label("checking first", "wait")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if isinstance(node, _CheckingVoter):  # tick the majority as soon as there is one
            world = replace(world, nodes={**world.nodes, name: replace(node, decided=node.winner)})
        return super().entries(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("Paid yet?", "wait")
        if isinstance(message, _Answer):
            return Label(f"I paid {OWNERS[message.value]}" if message.value else "Not yet", "good")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        if isinstance(step.subject, _Question):
            if before.decided:
                return f"It answers that it has already paid {OWNERS[before.decided]}."
            if before.winner:
                return f"It’s about to pay {OWNERS[before.winner]}, but it truthfully answers “Not yet”."
            return "It hasn’t paid anyone, so it answers “Not yet”."
        if before.decided:
            return f"It has already paid {OWNERS[before.decided]}, and never changes its mind."
        if isinstance(step.subject, _Answer):
            if step.subject.value:
                return f"The check works: it follows the other server and pays {OWNERS[after.decided]}."
            if self.harm(step.after):
                return f"That “Not yet” is stale, but the server trusts it and pays {OWNERS[after.decided]}."
            return f"The coast seems clear, so it pays {OWNERS[after.decided]}."
        if before.winner:
            return "It already has a majority, and is only waiting for an answer."
        if after.winner:
            return f"It has two votes for {OWNERS[after.winner]}, but first asks whether the other server has paid."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Both servers checked, and both heard “Not yet”.")
        if {server.winner for server in world.of(_CheckingVoter) if not server.decided} == {*OWNERS}:
            return stake._replace(note="Two different majorities, and neither server has paid…", tone="wait")
        return stake


class _Crowd(Liar):
    """Shows the extra voters beside the liar, and servers that need three votes."""

    top = ("c", "liar", "d")
    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person", "d": "person"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _Guest):
            return Label(f"votes for {OWNERS[node.value]}")
        if isinstance(node, Voter) and not node.decided and all(count(node.votes, value) < 2 for value in OWNERS):
            return Label("needs 2 more votes", "wait")
        return super().status(name, world)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = OWNERS[step.subject.value]
        if before.decided or step.is_ignored:
            return super().explain(step)
        if self.harm(step.after):
            return f"It also has three votes, so it pays {owner} a coin that has already been spent."
        if after.decided:
            return f"Three votes are a majority, so it pays {owner}."
        if count(after.votes, step.subject.value) == 1:
            return f"That’s the first vote for {owner} here, and it takes three."
        return f"Two votes for {owner} are no longer enough. Who could supply a third?"


class _FourVoters(_Crowd):
    """Shows that the liar can keep a server waiting, but can't give Bob a quorum."""

    triumph = "No coin is spent twice"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if any(count(server.votes, "x") == count(server.votes, "y") == 2 for server in world.of(Voter)):
            return stake._replace(note="Mal can force a tie, but never a second payout.", tone="good")
        return stake


class _FiveVoters(_Crowd):
    """Names the two majorities of three."""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        majorities = [("For Ann", "Ann + Cat + Mal"), ("For Bob", "Mal + Dan + Bob")]
        return stake._replace(figures=majorities) if self.harm(world) else stake


CHANGES: dict[str, tuple[Change, ...]] = {
    _NAME: (
        Change(
            title="Check before paying",
            symbol="lens",
            rule="A server with two votes first asks whether the other one has paid. If so, it pays the same person.",
            hint="“Not yet” is true when it’s sent. Is it still true when it arrives?",
            why=(
                "Each server answered “Not yet” and then paid, so the check was stale before the second payout. "
                "This is a check-then-act race: asking reserves nothing."
            ),
            display=_Checking(),
            arguments={"nodes": _checking_servers()},
        ),
        Change(
            title="Grow to four voters",
            symbol="person",
            rule="Honest Cat joins and votes for Ann. A server now needs three votes out of four.",
            why=(
                "Any two majorities now share two voters, so one liar can’t split them. That’s safety, not progress: "
                "Mal can still stall the vote, which is why real protocols add more rounds."
            ),
            display=_FourVoters(),
            arguments={"nodes": _with_guests(c="x")},
            rematch=(
                Move(
                    "deliver liar>a Vote(value x", "Mal tells Ann’s server “Pay Ann”. Two votes are no longer enough."
                ),
                Move("deliver liar>b Vote(value y", "He tells Bob’s server “Pay Bob”. Last time, that did the trick."),
                Move("deliver c>a", "Cat’s vote makes three, so Ann’s server pays Ann."),
                Move("deliver a>b", "Bob’s server needs a third vote for Bob, and it won’t come from Ann."),
                Move(
                    "deliver c>b",
                    "Cat won’t lie for Mal. This server is stuck at two votes each, but the coin is safe.",
                ),
            ),
        ),
        Change(
            title="Grow to five voters",
            symbol="hub",
            rule="Honest Cat votes for Ann, and honest Dan for Bob. A server now needs three votes out of five.",
            hint="The four honest voters are split evenly. Who has the casting vote, and how often?",
            why=(
                "Two groups of three out of five can share just one voter, and that was Mal. What counts is the "
                "overlap, not the size of the crowd: five voters would need four votes."
            ),
            display=_FiveVoters(),
            arguments={"nodes": _with_guests(c="x", d="y")},
        ),
    )
}
