"""Three patches for the vote in which one voter lies: comparing notes, a larger quorum, and more voters."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.liar import OWNERS, VOTERS, Liar, RememberingVoter
from distlib.fault_tolerance.byzantine.protocol import Vote, Voter, count
from distlib.node import Message, Node, Send, Step, World
from distlib.puzzles import puzzle

_NAME = "a majority with a liar"


@dataclass(frozen=True)
class _Report(Message):
    """Tells the other server how the liar has just voted."""

    value: str


@dataclass(frozen=True)
class _ComparingVoter(Voter):
    """A voter that counts the liar's latest vote only if it matches the other server's latest report."""

    heard: str = ""
    reported: str = ""

    def on_start(self, saved: None) -> Step[Self]:
        """Start with both honest votes counted, which keeps their envelopes off the board."""
        return replace(self, votes=frozenset({("a", "x"), ("b", "y")})), ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if source == "liar":
            reports = tuple(Send(peer, _Report(message.value)) for peer in self.peers)
            return (self if self.decided else replace(self, heard=message.value).tally()), reports
        if self.decided:
            return self, ()
        return replace(self, reported=message.value).tally(), ()

    def tally(self) -> Self:
        """Decide on a value if the two reports match and the liar's vote completes a quorum."""
        if self.heard == self.reported and count(self.votes, self.heard) + 1 >= self.quorum:
            return replace(self, decided=self.heard, votes=frozenset(), heard="", reported="")
        return self


@dataclass(frozen=True)
class _Plea(Message):
    """Asks a newcomer to vote for the sender."""

    value: str


@dataclass(frozen=True)
class _Candidate(RememberingVoter):
    """A voter that asks each newcomer for a vote."""

    newcomers: tuple[str, ...] = ()

    def on_start(self, saved: None) -> Step[Self]:
        node, votes = super().on_start(saved)
        return node, (*votes, *(Send(newcomer, _Plea(self.value)) for newcomer in self.newcomers))


@dataclass(frozen=True)
class _Newcomer(Node[Any, None]):
    """An honest voter that runs no server. It grants the first plea, and sends the same vote to both servers."""

    value: str = ""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.value:
            return self, ()
        return replace(self, value=message.value), tuple(Send(server, Vote(message.value)) for server in "ab")


@dataclass(frozen=True)
class _Supporter(_Newcomer):
    """A newcomer that sends its vote only to the server that has won it, which keeps a crowded board small."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return (self, ()) if self.value else (replace(self, value=message.value), (Send(source, Vote(message.value)),))


def _with_servers(kind: type[Voter], **settings: Any) -> dict[str, Any]:
    """Return the puzzle's nodes, with another kind of server."""
    return {**puzzle(_NAME)["nodes"], "a": kind("a", ("b",), "x", **settings), "b": kind("b", ("a",), "y", **settings)}


def _three_of_five() -> dict[str, Any]:
    """Return the arguments for a game that starts once Cat's vote for Ann has been counted.

    Each honest vote goes only to the server of the person whom it supports, which keeps a crowded board small.
    """
    a, b = (_Candidate(name, (), value, quorum=3, newcomers=("d",)) for name, value in ("ax", "by"))
    a = replace(a, votes=frozenset({("c", "x")}))
    return {"nodes": {**puzzle(_NAME)["nodes"], "a": a, "b": b, "c": _Supporter("x"), "d": _Supporter()}}


def _four_of_five() -> dict[str, Any]:
    """Return the arguments for a game from the very start, in which every vote goes to both servers."""
    return {"nodes": {**_with_servers(_Candidate, quorum=4, newcomers=("c", "d")), "c": _Newcomer(), "d": _Newcomer()}}


def _slot(caption: str, value: str, wording: str = "{}") -> Entry:
    """Return a box that shows a vote, or a question mark if the vote is missing."""
    if not value:
        return Entry("?", caption, 2, is_firm=False)
    return Entry(wording.format(OWNERS[value]), caption, [*OWNERS].index(value))


class _Comparing(Liar):
    """Shows what each server has heard from the liar, beside what the other server has reported."""

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, _ComparingVoter):
            return super().status(name, world)
        if node.decided:
            return Label("stories matched", "good")
        return Label("smells a rat", "bad") if node.heard and node.reported else Label("needs both stories", "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if not isinstance(node, _ComparingVoter):
            return None
        stories = {"Mal’s vote": node.heard, f"{VOTERS[node.peers[0]]}’s report": node.reported}
        return [_slot(caption, node.decided or value, "for {}") for caption, value in stories.items()]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Report):
            return Label(f"Mal said {OWNERS[message.value]}", symbol="mask")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = OWNERS[step.subject.value]
        if before.decided and step.source == "liar":
            return f"It has already paid {OWNERS[before.decided]}, but it still passes on whatever Mal says."
        if before.decided:
            return super().explain(step)
        if step.is_ignored:
            return "That’s nothing new."
        if self.harm(step.after):
            return f"The stories match here too! It pays {owner}, and congratulates itself on its diligence."
        if all(server.decided for server in step.after.of(Voter)):
            return f"It pays {owner} too. Mal has been consistent, and it has cost him dearly."
        if after.decided:
            return f"The stories match, so Mal must be an honest man. The server pays {owner}."
        if after.heard and after.reported:
            return "The stories differ, so Mal’s vote doesn’t count. He’d better get them straight."
        if step.source != "liar":
            return "That’s only hearsay until Mal tells this server the same."
        if before.heard not in ("", after.heard):
            return "It keeps only Mal’s latest story, and passes that on."
        return "It won’t take Mal’s word alone, so it passes his story on and waits to compare."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Mal’s stories matched, twice.")
        paid = [OWNERS[server.decided] for server in world.of(Voter) if server.decided]
        if len(paid) > 1:
            return stake._replace(note=f"Both servers paid {paid[0]}. Undo, and keep one waiting.")
        if paid:
            return stake._replace(note=f"{paid[0]} has the coin. Can the other server be turned?")
        if any(server.heard or server.reported for server in world.of(_ComparingVoter)):
            return stake._replace(note="The servers are checking Mal’s story…", tone="wait")
        return stake


class _FiveVoters(Liar):
    """Shows the newcomers beside the liar, and the votes that each server has counted."""

    top = ("c", "liar", "d")
    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person", "d": "person"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _Newcomer):
            return Label("has voted", "good") if node.value else Label("undecided")
        if not isinstance(node, Voter):
            return Label("shameless")
        return Label(f"pays {OWNERS[node.decided]}", "good") if node.decided else super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        """Omit a server's figure, because five cards leave no room for it. The status names the payee."""
        node = world.nodes[name]
        if not isinstance(node, _Newcomer):
            return ""
        return f"{OWNERS[node.value]}!" if node.value else "Hmm…"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a slot for each vote that a server has counted, and for each that its owner still needs."""
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return None
        slots = [_slot(f"{VOTERS[voter]}:", str(value)) for voter, value in sorted(node.votes)]
        return [*slots, *[_slot("", "")] * (node.quorum - count(node.votes, node.value))]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Plea):
            return Label(f"Back {OWNERS[message.value]}?", symbol="phone")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = OWNERS[step.subject.value]
        if isinstance(before, _Newcomer):
            if before.value:
                return f"{VOTERS[step.name]} has already voted for {OWNERS[before.value]}, and honest voters vote once."
            return f"{owner} asked first, so {VOTERS[step.name]} votes for {owner}."
        if before.decided or step.is_ignored:
            return super().explain(step)
        if after.decided:
            return f"That’s a majority, so it pays {owner}."
        return f"{owner} has {count(after.votes, step.subject.value)} of the {after.quorum} votes needed here."


class _FourOfFive(_FiveVoters):
    """Shows that the liar can keep the servers waiting, but can't give them two quorums."""

    triumph = "No coin is spent twice"

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the votes for each server's rival, which play no part in the rematch."""
        return isinstance(message, Vote) and (target, message.value) in (("a", "y"), ("b", "x"))

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if all(count(server.votes, server.value) == server.quorum - 1 for server in world.of(Voter)):
            return stake._replace(note="Mal can force a tie, but never a second payout.", tone="good")
        return stake


class _ThreeOfFive(_FiveVoters):
    """Shows how the honest voters are split, and names the two majorities of three."""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        cat, dan = (newcomer.value for newcomer in world.of(_Newcomer))
        if self.harm(world):
            return stake._replace(figures=[("For Ann", "Ann, Cat, Mal"), ("For Bob", "Bob, Dan, Mal")])
        if cat == dan:
            return stake._replace(note="Bob can’t reach three votes now. Undo, and try again.", tone="good")
        if dan and not any(server.decided for server in world.of(Voter)):
            return stake._replace(note="The honest voters are split 2–2. Mal smiles…", tone="wait")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    _NAME: (
        Change(
            title="Compare notes",
            symbol="lens",
            rule=(
                "The servers now tell each other how Mal voted. A server pays only when his latest vote matches "
                "the latest report that it has received."
            ),
            hint="Mal must tell both servers the same story. Must he stick to it?",
            why=(
                "Mal changed his story, and each server paid as soon as it held a matching pair. Telling conflicting "
                "stories is called equivocation, and servers that remember only the latest one can’t catch it."
            ),
            so_far="Ann and Bob have voted for themselves, so Mal’s vote decides. You cast it.",
            boast="Now the servers gossip. If Mal tells them different things, he gets nowhere.",
            last_word="I checked that his stories matched. I never asked how many he had.",
            is_hotfix=True,
            display=_Comparing(),
            arguments={"nodes": _with_servers(_ComparingVoter, quorum=2)},
        ),
        Change(
            title="Require four votes",
            symbol="shield",
            rule="Winning now takes four votes out of five. Cat and Dan, both honest, back whoever asks first.",
            why=(
                "Two winners would need three honest votes each, and there are only four honest voters. Mal can still "
                "force a tie, which pays nobody, so real protocols then hold another round."
            ),
            so_far="You’ve split the honest voters 2–2, and Mal has yet to vote.",
            boast="Same five voters, higher bar. Mal will hate this.",
            last_word="He can stall it, but he can’t rob it. I’m calling that a feature.",
            display=_FourOfFive(),
            arguments=_four_of_five(),
            rematch=(
                Move("lose a>b"),
                Move("lose b>a"),
                Move("deliver a>c"),
                Move("deliver b>d"),
                Move("deliver c>a"),
                Move("deliver d>b"),
                Move("deliver liar>a Vote(value x", "That makes three votes for Ann, which used to be enough."),
                Move("deliver liar>b Vote(value y", "Mal votes both ways, as ever. Each side needs a fourth vote."),
                Move("deliver b>c", "Bob tries Cat, but Cat, unlike Mal, votes only once."),
                Move("deliver a>d", "Dan won’t vote twice either, so it’s a 3–3 tie."),
            ),
        ),
        Change(
            title="Grow to five voters",
            symbol="hub",
            rule=(
                "Cat and Dan, both honest, back whoever asks first. Winning takes three votes out of five, and Mal is "
                "outnumbered four to one."
            ),
            hint="Even with Mal’s vote, Bob needs a third. Whose request should Dan see first?",
            why=(
                "You split the honest voters 2–2, so the two majorities shared only Mal. Any two groups that are big "
                "enough to decide (quorums) must share an honest voter, so with five voters a winner needs four votes."
            ),
            so_far="Cat has backed Ann, who now leads 2–1. Dan and Mal have yet to vote.",
            boast="Forget the gossip. It’s now four honest voters to one liar. I almost pity him.",
            last_word="I hired two more honest people, and Mal still had the casting vote. Twice.",
            display=_ThreeOfFive(),
            arguments=_three_of_five(),
        ),
    )
}
