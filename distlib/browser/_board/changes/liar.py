"""Three patches for the vote in which one voter lies: servers that compare notes, a fourth voter, and a fifth."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.liar import OWNERS, TONES, VOTERS, Liar, RememberingVoter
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
class _Flatterer(Node[Any, None]):
    """A liar that sends each server only the vote that its owner wants to hear, which keeps a crowded board small."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, (Send("a", Vote("x")), Send("b", Vote("y")))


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


def _five_voters() -> dict[str, Any]:
    """Return five voters, set up so that each server receives only votes for its owner."""
    a, b = (_Candidate(name, (), value, quorum=3, newcomers=("c", "d")) for name, value in ("ax", "by"))
    return {"a": a, "b": b, "liar": _Flatterer(), "c": _Supporter(), "d": _Supporter()}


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
            return Label(f"Mal said {OWNERS[message.value]}", TONES[message.value])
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


class _Crowd(Liar):
    """Shows the newcomers beside the liar, and servers that need three votes."""

    top = ("c", "liar", "d")
    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person", "d": "person"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _Newcomer):
            return Label("has voted", "good") if node.value else Label("undecided")
        return Label("shameless") if name == "liar" else super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        node = world.nodes[name]
        if isinstance(node, _Newcomer):
            return f"{OWNERS[node.value]}!" if node.value else "Hmm…"
        return super().figure(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Plea):
            return Label("Will you back me?")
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
            return f"Three votes are a majority, so it pays {owner}."
        if count(after.votes, step.subject.value) == 1:
            return f"That’s the first vote for {owner} here, and it takes three."
        return f"Two votes for {owner} are no longer enough. Who could supply a third?"


def _is_tied(node: Any) -> bool:
    return isinstance(node, Voter) and count(node.votes, "x") == count(node.votes, "y") == 2


class _FourVoters(_Crowd):
    """Shows that the liar can keep a server waiting, but can't give it a second quorum."""

    triumph = "No coin is spent twice"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Shorten the slots, so that four of them fit in one row on a phone."""
        slots = super().entries(name, world)
        return slots and [
            slot._replace(text=slot.text.removeprefix("✓"), tag=f"{VOTERS[voter]}:")
            for voter, slot in zip(sorted(world.nodes), slots, strict=True)
        ]

    def status(self, name: str, world: World) -> Label:
        return Label("tied 2–2", "wait") if _is_tied(world.nodes[name]) else super().status(name, world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if any(map(_is_tied, world.nodes.values())):
            return stake._replace(note="Mal can force a tie, but never a second payout.", tone="good")
        return stake


class _FiveVoters(_Crowd):
    """Shows how the honest voters are split, and names the two majorities of three."""

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a slot for each of the three votes that a server needs."""
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return None
        slots = [_slot(f"{VOTERS[voter]} says", str(value)) for voter, value in sorted(node.votes)]
        return [*slots, *[_slot("needed", "")] * (node.quorum - len(slots))]

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"Tell {VOTERS[target]} “{OWNERS[message.value]}”" if source == "liar" else ""

    def figure(self, name: str, world: World) -> str:
        """Omit a server's figure, because five cards leave no room for it. The status names the payee."""
        return "" if isinstance(world.nodes[name], Voter) else super().figure(name, world)

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, Voter) and node.decided:
            return Label(f"pays {OWNERS[node.decided]}", "good")
        return super().status(name, world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        cat, dan = (newcomer.value for newcomer in world.of(_Newcomer))
        if self.harm(world):
            for_ann, for_bob = ("Cat", "Dan") if cat == "x" else ("Dan", "Cat")
            return stake._replace(figures=[("For Ann", f"Ann, {for_ann}, Mal"), ("For Bob", f"Bob, {for_bob}, Mal")])
        if cat and cat == dan:
            return stake._replace(note=f"{OWNERS[cat]} doesn’t need Mal now. Undo, and try again.", tone="good")
        if cat and dan and not any(server.decided for server in world.of(Voter)):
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
            title="Grow to four voters",
            symbol="person",
            rule=(
                "Dan leaves, so winning now takes three votes out of four. Cat, who is honest, backs whoever "
                "asks first."
            ),
            why=(
                "Any two groups of three now share at least two voters, so they share an honest one, who votes only "
                "once. Mal can still force a tie, which pays nobody, so real protocols then hold another round."
            ),
            so_far="Ann and Bob have voted for themselves, and each is asking Cat for a vote.",
            boast="One voter fewer, and the bar stays at three. Mal will hate this.",
            last_word="He can stall it, but he can’t rob it. And I’ve saved Dan’s salary.",
            display=_FourVoters(),
            arguments={"nodes": {**_with_servers(_Candidate, quorum=3, newcomers=("c",)), "c": _Newcomer()}},
            rematch=(
                Move("deliver a>b"),
                Move("deliver b>a"),
                Move("deliver a>c", "Cat backs Ann, who asked first, and tells both servers so."),
                Move("deliver liar>a Vote(value x", "Mal is up to his old trick, but two votes are no longer enough."),
                Move("deliver liar>b Vote(value y", "Last time, this lie finished the job."),
                Move("deliver c>a", "That makes three votes, so the server pays Ann."),
                Move("deliver b>c", "Bob needs a third vote too, but Cat, unlike Mal, votes only once."),
                Move("deliver c>b", "Cat’s vote leaves Bob’s server tied 2–2, and nobody is left to break the tie."),
            ),
        ),
        Change(
            title="Grow to five voters",
            symbol="hub",
            rule=(
                "Cat and Dan, both honest, back whoever asks first. Winning takes three votes out of five, and Mal is "
                "outnumbered four to one."
            ),
            hint="Mal’s vote matters only in a close race. Who decides which request Cat and Dan see first?",
            why=(
                "You split the honest voters 2–2, so the two majorities shared only Mal. Any two groups that are big "
                "enough to decide (quorums) must share an honest voter, so with five voters a winner needs four votes."
            ),
            so_far="Ann and Bob have voted for themselves, and each is asking Cat and Dan for a vote.",
            boast="Forget the gossip. It’s now four honest voters to one liar. I almost pity him.",
            last_word="I hired two more honest people, and Mal still had the casting vote. Twice.",
            display=_FiveVoters(),
            arguments={"nodes": _five_voters()},
        ),
    )
}
