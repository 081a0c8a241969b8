"""Two hotfixes for the vote in which one voter lies: a shared ballot box, and a fourth voter."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.liar import BALLOTS, DEBTS, OWNERS, VOTERS, Liar, RememberingVoter, payees, picture
from distlib.fault_tolerance.byzantine.protocol import Vote, Voter
from distlib.node import Message, Node, Send, Step, World
from distlib.puzzles import puzzle

_NAME = "a majority with a liar"


@dataclass(frozen=True)
class _Look(Message):
    """A server's request for the vote in the ballot box."""


@dataclass(frozen=True)
class _Seal(Message):
    """A server's notice to the ballot box that it has paid."""


@dataclass(frozen=True)
class _Box(Node[Any, None]):
    """A register for the liar's vote, which he can overwrite until it is sealed."""

    vote: str = ""
    is_sealed: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Look):
            return self, (Send(source, Vote(self.vote)),) if self.vote else ()
        if isinstance(message, _Seal):
            return replace(self, is_sealed=True), ()
        return self if self.is_sealed else replace(self, vote=message.value), ()


@dataclass(frozen=True)
class _BoxVoter(RememberingVoter):
    """A voter that reads the liar's vote from the ballot box, and seals the box after deciding."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, (Send("box", _Look()),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.decided:
            return self, ()
        node, _ = self.on_vote("liar", message.value)
        return node, (Send("box", _Seal()),)


@dataclass(frozen=True)
class _Forgery(Message):
    """A vote that the liar casts in another voter's name."""

    voter: str
    value: str


_FORGERIES = tuple(
    Send(server, _Forgery(voter, value)) for voter in "bc" for value in OWNERS for server in "ab" if server != voter
)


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

    def on_start(self, saved: None) -> Step[Self]:
        """Count and send this voter's own vote, unless the game starts after that."""
        return (self, ()) if self.votes else super().on_start(saved)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        voter = _name_on(source, message)
        return (self, ()) if voter in dict(self.votes) else self.on_vote(voter, message.value)


def _name_on(source: str, vote: Any) -> str:
    """Return the voter that a vote claims to be from."""
    return vote.voter if isinstance(vote, _Forgery) else source


def _with_servers(kind: type[Voter], **settings: Any) -> dict[str, Any]:
    """Return the puzzle's nodes, with another kind of server."""
    return {**puzzle(_NAME)["nodes"], "a": kind("a", ("b",), "x", **settings), "b": kind("b", ("a",), "y", **settings)}


def _ballot_box() -> dict[str, Any]:
    """Return the arguments for a game that starts once both servers have counted Ann's vote and Bob's."""
    servers = _with_servers(_BoxVoter, quorum=2, votes=frozenset({("a", "x"), ("b", "y")}))
    return {"nodes": {**servers, "box": _Box(), "liar": Sender(tuple(Send("box", Vote(value)) for value in OWNERS))}}


def _unsigned_votes() -> dict[str, Any]:
    """Return the arguments for a game that starts once Ann's vote and Mal's are counted, and Bob's has been lost."""
    counted = frozenset({("a", "x"), ("liar", "y")})
    servers = _with_servers(TrustingVoter, quorum=3, votes=counted)
    bobs_server = replace(servers["b"], votes=counted | {("b", "y")})
    return {"nodes": {**servers, "b": bobs_server, "c": CAT, "liar": Sender(_FORGERIES)}}


class _OneBox(Liar):
    """Shows the ballot box beside the liar."""

    top = ("liar", "box")
    names: ClassVar = {**Liar.names, "box": "Ballot box"}
    symbols: ClassVar = {"box": "parcel"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, _Box):
            return Label("sealed", "good") if node.is_sealed else Label("open")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if not isinstance(node, _Box):
            return super().entries(name, world)
        if node.vote:
            return [picture(node.vote, BALLOTS[node.vote])]
        return [Entry("Empty", shade=2, is_firm=False, symbol="question")]

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"Vote “{BALLOTS[message.value]}”" if source == "liar" else ""

    def message(self, message: Any) -> Label:
        if isinstance(message, _Look):
            return Label("What’s inside?", symbol="lens")
        return Label("Seal the box", symbol="lock") if isinstance(message, _Seal) else super().message(message)

    def explain(self, step: Happening) -> str:
        box: Any = step.before.nodes["box"]
        match step.subject:
            case _Look() if box.vote:
                return f"The box holds a vote for the {DEBTS[box.vote]}, and says so."
            case _Look():
                return "The box is empty, so it doesn’t answer. “Resend” asks again."
            case _Seal():
                return "The box is sealed, so Mal’s vote is final."
            case Vote(value=value) if step.name != "box" and not step.is_ignored and not self.harm(step.after):
                return f"It pays {OWNERS[value]}, and sends “Seal the box”. Once that arrives, Mal’s vote is final."
            case Vote() if step.name != "box":
                return super().explain(step)
            case Vote() if box.is_sealed:
                return "Too late: the box is sealed."
            case Vote(value=value) if box.vote not in ("", value):
                return f"Mal has had a change of heart. His vote for the {DEBTS[box.vote]} goes in the bin."
        return "Mal’s vote is in the box, for both servers to see."

    def stake(self, world: World) -> Stake:
        stake, paid = super().stake(world), payees(world)
        box: Any = world.nodes["box"]
        if self.harm(world):
            return stake._replace(note="One box, one vote at a time, and two payouts.")
        if len(paid) == 1 and not box.is_sealed:
            return stake._replace(note=f"{paid[0]} has the coin, and the box is still open…")
        return stake._replace(note=f"{paid[0]} has the coin, and the box is sealed.") if len(paid) == 1 else stake


class Electorate(Liar):
    """Shows the voters that run no server, and whose votes each server is still missing."""

    names: ClassVar = {**VOTERS, **Liar.names}
    symbols: ClassVar = {"c": "person", "d": "person"}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if name in ("c", "d"):
            return Label("honest")
        if not isinstance(node, Voter) or node.decided:
            return super().status(name, world)
        missing = [VOTERS[voter] for voter in sorted(world.nodes) if voter not in dict(node.votes)]
        return Label(f"awaits {', '.join(missing)}" if missing else "has every vote", "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node: Any = world.nodes[name]
        if name not in ("c", "d"):
            return super().entries(name, world)
        value = node.sends[0].message.value
        return [picture(value, f"Votes “{BALLOTS[value]}”")]


class _FourVoters(Electorate):
    """Shows Cat beside the liar, and the votes that he casts in other people's names."""

    top = ("liar", "c")

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"Pose as {VOTERS[message.voter]}: {BALLOTS[message.value]}" if source == "liar" else ""

    def message(self, message: Any) -> Label:
        if isinstance(message, _Forgery):
            return Label(f"Forged: {BALLOTS[message.value]}", "bad", f"in {VOTERS[message.voter]}’s name", "mask")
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
        for server, wrong in ((a, {("b", "y"), ("c", "y")}), (b, {("c", "x")})):
            if server.votes & wrong:
                note = f"The {DEBTS[server.value]} can’t reach three votes now. Undo!"
                return stake._replace(note=note, tone="good")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    _NAME: (
        Change(
            title="Share one ballot box",
            rule="Mal’s vote goes into one box, which both servers read. After paying, a server sends “Seal the box”.",
            hint="The box holds one vote at a time. Must it hold the same vote when each server looks?",
            why=(
                "Mal replaced his vote after one server had looked, and before “Seal the box” arrived. He still told "
                "the servers different things, which is called equivocation. He just did it one server at a time."
            ),
            so_far="Each debt has one vote, so Mal decides. Both servers are asking what’s in the box.",
            boast="One box, with room for one vote. Let’s see him be two-faced in there.",
            last_word="I sealed the box. Admittedly, the horse had voted.",
            star=0,
            display=_OneBox(),
            arguments=_ballot_box(),
        ),
        Change(
            title="Add a fourth voter",
            rule="Cat joins, and winning takes three votes out of four. Only the first vote under each name counts.",
            hint="Whose votes is each server still missing, and what would Mal like those votes to say?",
            why=(
                "The servers believed the name on each vote, so one liar became three voters. A quorum protects you "
                "only if each message proves who sent it, which is called authentication."
            ),
            so_far="Mal has already voted “Pizza”, but he does excellent impressions. Bob’s envelope got lost.",
            boast="One name, one vote, and three honest voters to one liar. I almost pity him.",
            last_word="I did wonder why Bob was so keen on the bike.",
            star=2,
            display=_FourVoters(),
            arguments=_unsigned_votes(),
        ),
    )
}
