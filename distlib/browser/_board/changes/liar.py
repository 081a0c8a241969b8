"""Three patches for the vote in which one voter lies: comparing notes, signatures, and a fourth voter."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.script import Move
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
class _Forgery(Message):
    """A vote that the liar casts in another voter's name."""

    voter: str
    value: str


_FORGERIES = (Send("b", _Forgery("a", "y")), Send("a", _Forgery("b", "x")), Send("b", _Forgery("c", "y")))


@dataclass(frozen=True)
class _Sender(Node[Any, None]):
    """A voter that runs no server, and sends a fixed list of messages."""

    sends: tuple[Send, ...]

    def on_start(self, saved: None) -> Step[Self]:
        return self, self.sends


_CAT = _Sender((Send("a", Vote("x")), Send("b", Vote("x"))))


@dataclass(frozen=True)
class _TrustingVoter(RememberingVoter):
    """A voter that counts the first vote cast under each name, regardless of who sent it."""

    has_sent: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        """Count this voter's own vote, and send it to the other server unless it `has_sent` it already."""
        return (self, ()) if self.has_sent else super().on_start(saved)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        voter = _name_on(source, message)
        return (self, ()) if voter in dict(self.votes) else self.on_vote(voter, message.value)


class _CheckingVoter(_TrustingVoter):
    """A voter that checks signatures. A vote's signature is valid only if its sender is the voter that it names."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return super().on_message(source, message) if _name_on(source, message) == source else (self, ())


def _name_on(source: str, vote: Any) -> str:
    """Return the voter that a vote claims to be from."""
    return vote.voter if isinstance(vote, _Forgery) else source


def _with_servers(kind: type[Voter], **settings: Any) -> dict[str, Any]:
    """Return the puzzle's nodes, with another kind of server."""
    return {**puzzle(_NAME)["nodes"], "a": kind("a", ("b",), "x", **settings), "b": kind("b", ("a",), "y", **settings)}


def _unsigned_votes() -> dict[str, Any]:
    """Return the arguments for a game that starts once both servers have counted Ann's vote and Mal's."""
    counted = frozenset({("a", "x"), ("liar", "y")})
    servers = _with_servers(_TrustingVoter, quorum=3, votes=counted)
    return {"nodes": {**servers, "a": replace(servers["a"], has_sent=True), "c": _CAT, "liar": _Sender(_FORGERIES)}}


def _signed_votes() -> dict[str, Any]:
    """Return the arguments for a game from the very start, in which the liar may both forge and vote both ways."""
    own_votes = (Send(server, Vote(value)) for server in "ab" for value in OWNERS)
    return {"nodes": {**_with_servers(_CheckingVoter, quorum=3), "c": _CAT, "liar": _Sender((*own_votes, *_FORGERIES))}}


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


class _FourVoters(Liar):
    """Shows Cat beside the liar, and the votes that he casts in other people's names."""

    top = ("liar", "c")
    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person"}

    def status(self, name: str, world: World) -> Label:
        if name == "c":
            return Label("backs Ann")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Caption each slot with a bare name, because four slots leave no room for more."""
        slots = super().entries(name, world)
        return slots and [slot._replace(tag=slot.tag.removesuffix(" says")) for slot in slots]

    def offer(self, source: str, target: str, message: Any) -> str:
        if isinstance(message, _Forgery):
            return f"Pose as {VOTERS[message.voter]}"
        return super().offer(source, target, message) if source == "liar" else ""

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
        return f"{voter} {'has a deep voice today' if voter == 'Cat' else 'is being oddly generous'}. {result}"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            figures = [("Real voters", "4"), ("Played by Mal", "3")]
            return stake._replace(note="Mal was most of the electorate.", figures=figures)
        a, b = world.of(Voter)
        if ("b", "y") in a.votes or ("c", "x") in b.votes:
            return stake._replace(note="A real vote has taken a slot that Mal needs. Undo!", tone="good")
        return stake


class _Signatures(_FourVoters):
    """Shows that the liar can keep a server waiting, but can't create two conflicting quorums."""

    triumph = "No coin is spent twice"

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the forgeries that play no part in the rematch."""
        return isinstance(message, _Forgery) and message.voter != "c"

    def offer(self, source: str, target: str, message: Any) -> str:
        return "" if self.is_redundant(target, message) else super().offer(source, target, message)

    def stake(self, world: World) -> Stake:
        stake = Liar.stake(self, world)
        if ("c", "x") in world.of(Voter)[1].votes:
            return stake._replace(note="Mal can force a tie, but never a second payout.", tone="good")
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
            is_hotfix=True,
            display=_Comparing(),
            arguments={"nodes": _with_servers(_ComparingVoter, quorum=2)},
        ),
        Change(
            title="Sign every vote",
            symbol="shield",
            rule="Winning takes three votes out of four, and each vote must carry its voter’s signature.",
            why=(
                "Any two quorums of three share at least two voters, so they share an honest one. In general, "
                "more than two thirds of the voters must be honest, so surviving f liars takes 3f + 1 voters."
            ),
            so_far="Ann and Bob have voted for themselves, and Cat backs Ann.",
            boast="Four voters, four signatures. Mal can be only one of them.",
            last_word="He can stall it, but he can’t rob it. I’m calling that a feature.",
            display=_Signatures(),
            arguments=_signed_votes(),
            rematch=(
                Move("deliver a>b"),
                Move("deliver b>a"),
                Move("deliver c>a"),
                Move("deliver liar>a Vote(value x", "With Mal’s vote, Ann has three. She gets the coin."),
                Move("deliver liar>b Vote(value y", "Mal votes both ways, as ever. Bob still needs a third vote."),
                Move("deliver liar>b _Forgery(voter c", "Nice wig, Mal, but that isn’t Cat’s signature."),
                Move("deliver c>b", "The real Cat tells both servers the same thing, so Bob is stuck on two."),
            ),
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
            display=_FourVoters(),
            arguments=_unsigned_votes(),
        ),
    )
}
