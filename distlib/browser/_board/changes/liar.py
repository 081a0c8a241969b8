"""Two hotfixes for the vote in which one voter lies: comparing notes, and a fourth voter."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.liar import OWNERS, VOTERS, Liar, RememberingVoter, picture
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
class _Forgery(Message):
    """A vote that the liar casts in another voter's name."""

    voter: str
    value: str


_FORGERIES = (Send("b", _Forgery("a", "y")), Send("a", _Forgery("b", "x")), Send("b", _Forgery("c", "y")))


@dataclass(frozen=True)
class Sender(Node[Any, None]):
    """A voter that runs no server, and sends a fixed list of messages."""

    sends: tuple[Send, ...]

    def on_start(self, saved: None) -> Step[Self]:
        return self, self.sends


CAT = Sender((Send("a", Vote("x")), Send("b", Vote("x"))))


@dataclass(frozen=True)
class TrustingVoter(RememberingVoter):
    """A voter that counts the first vote cast under each name, regardless of who sent it."""

    has_sent: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        """Count this voter's own vote, and send it to the other server unless it `has_sent` it already."""
        return (self, ()) if self.has_sent else super().on_start(saved)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        voter = _name_on(source, message)
        return (self, ()) if voter in dict(self.votes) else self.on_vote(voter, message.value)


def _name_on(source: str, vote: Any) -> str:
    """Return the voter that a vote claims to be from."""
    return vote.voter if isinstance(vote, _Forgery) else source


def _with_servers(kind: type[Voter], **settings: Any) -> dict[str, Any]:
    """Return the puzzle's nodes, with another kind of server."""
    return {**puzzle(_NAME)["nodes"], "a": kind("a", ("b",), "x", **settings), "b": kind("b", ("a",), "y", **settings)}


def _unsigned_votes() -> dict[str, Any]:
    """Return the arguments for a game that starts once both servers have counted Ann's vote and Mal's."""
    counted = frozenset({("a", "x"), ("liar", "y")})
    servers = _with_servers(TrustingVoter, quorum=3, votes=counted)
    return {"nodes": {**servers, "a": replace(servers["a"], has_sent=True), "c": CAT, "liar": Sender(_FORGERIES)}}


def _story(caption: str, value: str) -> Entry:
    """Return a picture of a vote, or of a question mark if the vote is missing."""
    return picture(value, caption) if value else Entry(caption, shade=2, is_firm=False, symbol="question")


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
        if not isinstance(node, _ComparingVoter) or node.decided:
            return super().entries(name, world)
        stories = {"Mal’s vote": node.heard, f"{VOTERS[node.peers[0]]}’s report": node.reported}
        return [_story(caption, value) for caption, value in stories.items()]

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


class Electorate(Liar):
    """Shows the voters that run no server, and whose votes each server is still missing."""

    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person", "d": "person"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if name in ("c", "d"):
            return Label("backs Ann" if name == "c" else "backs Bob")
        if not isinstance(node, Voter) or node.decided:
            return super().status(name, world)
        missing = [VOTERS[voter] for voter in sorted(world.nodes) if voter not in dict(node.votes)]
        return Label(f"awaits {', '.join(missing)}" if missing else "has every vote", "wait")


class _FourVoters(Electorate):
    """Shows Cat beside the liar, and the votes that he casts in other people's names."""

    top = ("liar", "c")

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"Pose as {VOTERS[message.voter]}" if isinstance(message, _Forgery) else ""

    def message(self, message: Any) -> Label:
        if isinstance(message, _Forgery):
            return Label(f"{OWNERS[message.value]}!", "bad", f"“from {VOTERS[message.voter]}”", "mask")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        voter, owner = VOTERS[_name_on(str(step.source), step.subject)], OWNERS[step.subject.value]
        if before.decided:
            return super().explain(step)
        if step.is_ignored:
            return f"It already has a vote in {voter}’s name, and only the first one counts."
        result = f"That’s three votes, so it pays {owner}." if after.decided else "Nobody has three votes here yet."
        if not isinstance(step.subject, _Forgery):
            return f"It counts {voter}’s real vote. {result}"
        return f"It’s a forgery, but the server counts it as {voter}’s vote. {result}"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            figures = [("Real voters", "4"), ("Played by Mal", "3")]
            return stake._replace(note="Mal was most of the electorate.", figures=figures)
        a, b = world.of(Voter)
        if ("b", "y") in a.votes or ("c", "x") in b.votes:
            return stake._replace(note="A real vote got there before Mal’s forgery. Undo!", tone="good")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    _NAME: (
        Change(
            title="Compare notes",
            symbol="lens",
            rule="The servers swap reports of Mal’s vote, and pay only if his latest vote matches the latest report.",
            hint="Mal must tell both servers the same story. Must he stick to it?",
            why=(
                "Mal changed his story, and each server paid as soon as it held a matching pair. Telling conflicting "
                "stories is called equivocation, and servers that remember only the latest one can’t catch it."
            ),
            so_far="Ann and Bob have voted for themselves, so Mal’s vote decides. You cast it.",
            boast="Now the servers gossip. If Mal tells them different things, he gets nowhere.",
            last_word="I checked that his stories matched. I never asked how many he had.",
            star=0,
            display=_Comparing(),
            arguments={"nodes": _with_servers(_ComparingVoter, quorum=2)},
        ),
        Change(
            title="Add a fourth voter",
            symbol="hub",
            rule="Cat joins, and winning takes three votes out of four. Only the first vote under each name counts.",
            hint="Whose votes is each server still missing? Get there before those votes do.",
            why=(
                "The servers believed the name on each vote, so one liar became three voters. A quorum protects you "
                "only if each message proves who sent it, which is called authentication."
            ),
            so_far="Mal has voted for Bob, and can’t take it back. He does excellent impressions, though.",
            boast="One name, one vote, and three honest voters to one liar. I almost pity him.",
            last_word="I did wonder why Bob was so keen for Ann to win.",
            star=2,
            display=_FourVoters(),
            arguments=_unsigned_votes(),
        ),
    )
}
