"""The liar's blueprint: the size of the quorum, and what a voter's signature covers."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any, Self

from distlib.browser._board.changes.liar import CAT, Electorate, Sender, TrustingVoter
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label, Stake
from distlib.browser._board.displays.liar import BALLOTS, OWNERS, VOTERS, payees
from distlib.fault_tolerance.byzantine.protocol import Vote, Voter, all_decided
from distlib.node import Message, Send, Step, World

_CHOICES = {"a": "x", "b": "y", "c": "x", "d": "y"}
"""How each honest voter votes on this week's coin."""
_ELECTIONS = {"three of five": ("abcd", 3), "three of four": ("abc", 3), "all four": ("abc", 4)}
"""The honest voters and the quorum for each option."""


@dataclass(frozen=True)
class _Fake(Message):
    """A forged vote that reuses the signature of a real vote with a different "choice" or "coin"."""

    voter: str
    differs_in: str
    value: str


@dataclass(frozen=True)
class _CheckingVoter(TrustingVoter):
    """A voter that checks signatures, which prove who signed but protect only the parts of a vote that they cover."""

    unsigned: str = ""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if not isinstance(message, _Fake):
            return super().on_message(source, message)
        is_valid = message.differs_in == self.unsigned
        return super().on_message(message.voter, Vote(message.value)) if is_valid else (self, ())


def _lies(voters: str) -> Iterator[Send]:
    """Yield the liar's own votes for both sides, and an edited and a replayed fake of each honest vote."""
    for server in "ab":
        for value in OWNERS:
            yield Send(server, Vote(value))
            opponents = (voter for voter in voters if voter != server and _CHOICES[voter] != value)
            yield from (Send(server, _Fake(voter, part, value)) for voter in opponents for part in ("choice", "coin"))


def _nodes(election: str, unsigned: str) -> dict[str, Any]:
    voters, quorum = _ELECTIONS[election]
    nodes: dict[str, Any] = {
        name: _CheckingVoter(name, (peer,), _CHOICES[name], quorum, unsigned=unsigned)
        for name, peer in (("a", "b"), ("b", "a"))
    }
    nodes["c"] = CAT
    if "d" in voters:
        nodes["d"] = Sender(tuple(Send(server, Vote(_CHOICES["d"])) for server in "ab"))
    return {**nodes, "liar": Sender(tuple(_lies(voters)))}


def _is_shut_out(server: Voter, world: World) -> bool:
    """Return whether a server has counted every vote without paying, while the other server has paid."""
    return bool(payees(world)) and not server.decided and len(server.votes) == len(world.nodes)


class _SignedVotes(Electorate):
    """Shows any of the designs."""

    triumph = "No coin is spent twice"

    def __init__(self, election: str) -> None:
        self.top = ("liar", *_ELECTIONS[election][0][2:])

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if isinstance(node, Voter) and _is_shut_out(node, world):
            return Label("no second payout", "good")
        return super().status(name, world)

    def offer(self, source: str, target: str, message: Any) -> str:
        return "Fake a vote" if isinstance(message, _Fake) else super().offer(source, target, message)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Fake):
            age = "old" if message.differs_in == "coin" else "edited"
            return Label(BALLOTS[message.value], "bad", f"{VOTERS[message.voter]}’s {age} vote", "mask")
        return super().message(message)

    def stake(self, world: World) -> Stake:
        stake, paid = super().stake(world), payees(world)
        if self.harm(world):
            return stake._replace(note="Both servers counted enough signed votes.")
        if any(_is_shut_out(server, world) for server in world.of(Voter)):
            return stake._replace(note=f"{paid[0]} has the coin, and nobody else can get it.", tone="good")
        return stake if paid else stake._replace(note="Nobody has been paid.", tone="wait")


_RIVALS = (Move("deliver a>b"), Move("deliver b>a"))
_BOTH_WAYS = (
    Move(
        "deliver liar>a Vote(value x",
        "Mal signs a vote for the bike. That makes three, so Ann is paid although Bob objects.",
    ),
    Move("deliver liar>b Vote(value y", "He signs one for the pizza too, which now needs just one more."),
)
_CAT_IS_LATE = "Ann and Cat vote “Bike”, and Bob “Pizza”. The engineer is delaying Cat’s vote to Bob’s server."
_TRICKS = {
    "choice": "Mal changes the choice on {}’s vote. That part isn’t signed, so the server counts it.",
    "coin": "Mal resends a vote that {} signed for an earlier coin. The signature is real, so it counts.",
}
_FORGED: dict[str, dict[str, Any]] = {
    "choice": {
        "why": (
            "The signature proved who had voted, but not how, so Mal could flip an honest vote. A signature "
            "protects only what it covers."
        ),
        "last_word": "A signed blank cheque! You shouldn’t have.",
    },
    "coin": {
        "why": (
            "Mal didn’t have to fake a signature. Nothing in the signed text tied a vote to this week, so a vote from "
            "an earlier week still counted. This is called a replay attack."
        ),
        "last_word": "Forgery is such an ugly word. I prefer “recycling”.",
    },
}


def _fake(server: str, voter: str, part: str, note: str = "") -> Move:
    note = note or _TRICKS[part].format(VOTERS[voter])
    return Move(f"deliver liar>{server} _Fake(voter {voter}, differs_in {part}", note)


def _draft(election: str, unsigned: str) -> Draft:
    protocol: dict[str, Any] = {"display": _SignedVotes(election), "arguments": {"nodes": _nodes(election, unsigned)}}
    script: tuple[Move, ...]
    if election == "three of five":
        script = (*_RIVALS, Move("deliver c>b"), Move("deliver d>a"), Move("deliver c>a"))
        script += (Move("deliver d>b", "Both servers now count two votes each way, so Mal decides."), _BOTH_WAYS[0])
        return Draft(
            so_far="Cat votes “Bike”, and Dan “Pizza”. Only Dan’s vote to Bob’s server is still in flight.",
            script=(
                *script,
                Move("deliver liar>b Vote(value y", "He signs one for the pizza too. That also makes three."),
            ),
            why=(
                "Every vote was real. With five voters, two majorities may overlap in only one voter. Here that was "
                "Mal, who will sign anything."
            ),
            last_word="You hired two more voters, and Mal still had the casting vote. Twice.",
            **protocol,
        )
    if election == "all four" and unsigned in _FORGED:
        script = (Move("deliver c>a"), *(move._replace(note="") for move in _BOTH_WAYS))
        return Draft(
            so_far="Mal has voted both ways, and Cat votes “Bike”. The engineer is delaying three honest votes.",
            script=(*script, _fake("a", "b", unsigned), _fake("b", "a", unsigned), _fake("b", "c", unsigned)),
            **_FORGED[unsigned],
            **protocol,
        )
    if election == "all four":
        return Draft(
            so_far="Both servers have Cat’s vote for the bike. The engineer sits back, and Mal behaves himself.",
            script=(
                *(Move(f"deliver {key}") for key in ("c>a", "c>b", "liar>b Vote(value x")),
                Move("deliver liar>a Vote(value x", "Mal backs the bike too. It needs just one more vote."),
                Move("deliver b>a", "That vote is Bob’s, and he still wants his pizza money."),
                Move("deliver a>b", "Every vote is in, and three to one isn’t enough."),
            ),
            why="Three voters wanted to pay Ann, and Bob alone blocked them. If all must agree, everyone has a veto.",
            last_word="I didn’t touch a thing. You’ve sabotaged it better than I could.",
            **protocol,
        )
    script = (*_RIVALS, Move("deliver c>a"), *_BOTH_WAYS)
    if unsigned in _FORGED:
        return Draft(so_far=_CAT_IS_LATE, script=(*script, _fake("b", "c", unsigned)), **_FORGED[unsigned], **protocol)
    return Draft(
        so_far=_CAT_IS_LATE,
        script=(
            *script,
            _fake("b", "c", "choice", "He changes the choice on Cat’s vote, but her signature no longer matches."),
            _fake("b", "c", "coin", "He resends one of Cat’s old votes, but she signed it for another coin."),
            Move("deliver c>b", "The real Cat tells both servers the same thing, so the pizza is stuck on two votes."),
        ),
        why=(
            "Signing the choice stops edits, signing the coin stops replays, and any signature shows who voted. "
            "Two payouts need six votes. Even if Mal votes twice, there are only five. "
            "Three of four is a Byzantine quorum."
        ),
        last_word="Mal voted twice and still came up short. I’ll sign this design. Just my name.",
        **protocol,
    )


BLUEPRINTS = {
    "a majority with a liar": Blueprint(
        goal="Never pay a coin twice, and never let one voter block all the others.",
        premise=(
            "There’s a new coin every week, and a tie simply leaves it unpaid. Votes now carry signatures that Mal "
            "can’t fake, although he can copy any vote."
        ),
        decisions=(
            Decision(
                "election",
                "Who votes, and how many must agree?",
                (
                    Option(
                        "three of five", "Three votes out of five", "Cat and Dan both join, and a majority wins.", "hub"
                    ),
                    Option("all four", "All four votes", "Only Cat joins, and the vote has to be unanimous.", "lock"),
                    Option(
                        "three of four",
                        "Three votes out of four",
                        "Only Cat joins, and one voter may disagree.",
                        "person",
                    ),
                ),
            ),
            Decision(
                "unsigned",
                "What does a voter sign?",
                (
                    Option("coin", "Sign the name and the choice", "“This is Cat, and I vote for the bike.”", "check"),
                    Option(
                        "name",
                        "Sign the choice and the coin",
                        "“This week’s coin should pay for the bike.”",
                        "ticket",
                    ),
                    Option(
                        "choice", "Sign the name and the coin", "“This is Cat, voting on this week’s coin.”", "page"
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=all_decided,
        standstill="Safe, but Bob has a veto",
    )
}
