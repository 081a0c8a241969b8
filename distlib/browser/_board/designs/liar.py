"""The liar's blueprint: the size of the quorum, and what a voter's signature covers."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any, Self

from distlib.browser._board.changes.liar import Sender
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Label, Stake
from distlib.browser._board.displays.liar import BALLOTS, ITEMS, VOTERS, Liar, RememberingVoter, purchases
from distlib.fault_tolerance.byzantine.protocol import Vote, Voter, all_decided
from distlib.node import Message, Send, Step, World

_CHOICES = {"a": "x", "b": "y", "c": "x"}
"""How each honest voter votes in this week's poll."""
_ELECTIONS = {"two of three": ("ab", 2), "three of four": ("abc", 3), "all four": ("abc", 4)}
"""The honest voters and the quorum for each option."""
_UNDETECTED = {"name": (), "choice": ("altered",), "week": ("old",)}
"""The kinds of fake that pass for real votes, by the part of a vote that isn't signed.

A vote with a false name never passes, because its signature is checked against the voter that it names.
"""
_FAKES = ("forged", "altered", "old")


@dataclass(frozen=True)
class _Fake(Message):
    """A vote on which the liar has rewritten the name ("forged"), the choice ("altered") or the week ("old")."""

    voter: str
    kind: str
    value: str


@dataclass(frozen=True)
class _CheckingVoter(RememberingVoter):
    """A voter that counts the first vote under each name, unless its signature shows it to be a fake."""

    undetected: tuple[str, ...] = ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Fake):
            if message.kind not in self.undetected:
                return self, ()
            source = message.voter
        return (self, ()) if source in dict(self.votes) else self.on_vote(source, message.value)


def _lies(voters: str) -> Iterator[Send]:
    """Yield the liar's own votes for both sides, and every kind of fake that contradicts an honest vote."""
    for target in "ab":
        for value in ITEMS:
            yield Send(target, Vote(value))
            opponents = (voter for voter in voters if voter != target and _CHOICES[voter] != value)
            yield from (Send(target, _Fake(voter, kind, value)) for voter in opponents for kind in _FAKES)


def _nodes(election: str, unsigned: str) -> dict[str, Any]:
    voters, quorum = _ELECTIONS[election]
    nodes: dict[str, Any] = {
        name: _CheckingVoter(name, (peer,), _CHOICES[name], quorum, undetected=_UNDETECTED[unsigned])
        for name, peer in ("ab", "ba")
    }
    nodes["liar"] = Sender(tuple(_lies(voters)))
    if "c" in voters:
        nodes["c"] = Sender(tuple(Send(target, Vote(_CHOICES["c"])) for target in "ab"))
    return nodes


def _has_lost(name: str, world: World) -> bool:
    """Return whether a voter has counted every vote without finding a quorum, although another voter has found one."""
    node = world.nodes[name]
    is_short = isinstance(node, Voter) and not node.decided and len(node.votes) == len(world.nodes)
    return is_short and bool(purchases(world))


class _SignedVotes(Liar):
    """Shows any of the designs."""

    triumph = "No coin is spent twice"

    def __init__(self, election: str) -> None:
        self.top = ("liar", *_ELECTIONS[election][0][2:])

    def status(self, name: str, world: World) -> Label:
        if _has_lost(name, world):
            return Label("spends nothing", "good")
        if name == "liar" and not purchases(world):
            return Label("wants both")
        return Label(f"voted “{BALLOTS[_CHOICES[name]]}”") if name == "c" else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if _has_lost(name, world):
            return [Entry(f"Too few votes for a {ITEMS[_CHOICES[name]]}", shade=1, is_firm=False, symbol="ban")]
        return super().entries(name, world)

    def offer(self, source: str, target: str, message: Any) -> str:
        return "Fake a vote" if isinstance(message, _Fake) else super().offer(source, target, message)

    def message(self, message: Any) -> Label:
        if isinstance(message, _Fake):
            return Label(BALLOTS[message.value], "bad", f"{VOTERS[message.voter]}’s {message.kind} vote", "mask")
        return super().message(message)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Ann and Bob both counted enough votes.")
        if not purchases(world):
            return stake._replace(note="Nothing has been bought.", tone="wait")
        if all(voter.decided or len(voter.votes) == len(world.nodes) for voter in world.of(Voter)):
            return stake._replace(note="One coin, one bike, and no pizza for Mal.", tone="good")
        return stake


_MAL_FOR_BIKE, _MAL_FOR_PIZZA = "deliver liar>a Vote(value x", "deliver liar>b Vote(value y"
_CAT_IS_LATE = "Ann and Cat vote “Bike”, and Bob votes “Pizza”. The engineer is delaying Cat’s vote to Bob."
_TRICKS = {
    "altered": "Mal copies {}’s vote and changes the choice. That part isn’t signed, so it counts.",
    "old": "Mal writes this week on one of {}’s old votes. That part isn’t signed, so it counts.",
}
_FOOLED: dict[str, dict[str, Any]] = {
    "altered": {
        "why": (
            "The signature proved who voted and when, but not what for, so Mal filled that in himself. Which part of "
            "a vote does a signature already give away?"
        ),
        "last_word": "A signed vote with the choice left open? That’s a blank cheque.",
    },
    "old": {
        "why": (
            "The week wasn’t signed, so Mal replayed an old vote, just as you did to get the jet. Which part of a "
            "vote does a signature already give away?"
        ),
        "last_word": "Forgery is such an ugly word. I prefer “recycling”.",
    },
}


def _fake(target: str, voter: str, kind: str, note: str = "") -> Move:
    note = note or _TRICKS[kind].format(VOTERS[voter])
    return Move(f"deliver liar>{target} _Fake(voter {voter}, kind {kind}", note)


def _draft(election: str, unsigned: str) -> Draft:
    protocol: dict[str, Any] = {"display": _SignedVotes(election), "arguments": {"nodes": _nodes(election, unsigned)}}
    trick = next(iter(_UNDETECTED[unsigned]), "")
    script: tuple[Move, ...]
    if election == "two of three":
        return Draft(
            so_far="Ann votes “Bike”, and Bob votes “Pizza”, so Mal decides.",
            script=(
                Move(_MAL_FOR_BIKE, "It really is Mal’s vote, so she buys the bike."),
                Move(_MAL_FOR_PIZZA, "That really is Mal’s vote too, so Bob buys the pizza."),
            ),
            why=(
                "Every vote was real, and signatures can’t stop Mal from voting both ways. Your two majorities "
                "shared only one voter, and he was the liar. They need to share an honest voter too."
            ),
            last_word="I learnt that one from you, in round 1.",
            **protocol,
        )
    if election == "all four" and trick:
        script = (Move("deliver c>a"), Move(_MAL_FOR_BIKE), Move(_MAL_FOR_PIZZA))
        return Draft(
            so_far="Mal has voted both ways, and Cat votes “Bike”. The engineer is delaying three honest votes.",
            script=(*script, _fake("a", "b", trick), _fake("b", "a", trick), _fake("b", "c", trick)),
            **_FOOLED[trick],
            **protocol,
        )
    if election == "all four":
        return Draft(
            so_far="Ann and Cat vote “Bike”. The engineer sits back, and Mal behaves himself.",
            script=(
                *(Move(f"deliver {key}") for key in ("c>a", "c>b", "liar>b Vote(value x")),
                Move(_MAL_FOR_BIKE, "Mal backs the bike too. It needs just one more vote."),
                Move("deliver b>a", "That vote is Bob’s, and he still wants pizza."),
                Move("deliver a>b", "Every vote is in, and three to one isn’t enough."),
            ),
            why="Three voters wanted the bike, and Bob alone blocked them. If all must agree, everyone has a veto.",
            last_word="I didn’t touch a thing. You’ve sabotaged it better than I could.",
            **protocol,
        )
    script = (
        *(Move(f"deliver {key}") for key in ("a>b", "b>a", "c>a")),
        Move(_MAL_FOR_BIKE, "That makes three votes, so she buys it."),
        Move(_MAL_FOR_PIZZA, "Mal has voted both ways, and the pizza now needs just one more vote."),
    )
    if trick:
        return Draft(so_far=_CAT_IS_LATE, script=(*script, _fake("b", "c", trick)), **_FOOLED[trick], **protocol)
    return Draft(
        so_far=_CAT_IS_LATE,
        script=(
            *script,
            _fake(
                "b",
                "c",
                "forged",
                "Mal writes Cat’s name on his own vote, but the signature is still his. Bob bins it.",
            ),
            _fake("b", "c", "old", "Mal changes the week on one of Cat’s old votes, which spoils her signature."),
            Move(
                "deliver c>b",
                "Cat’s real vote is “Bike”. The pizza can’t reach three votes, so only Ann spends the coin.",
            ),
        ),
        why=(
            "A signature already says who voted, so sign what the vote is for, and when. With three votes out of four, "
            "a winner needs two of the three honest friends, so there can’t be two winners. That’s a Byzantine quorum."
        ),
        last_word="Mal voted twice and still came up short. I’ll sign this design.",
        **protocol,
    )


BLUEPRINTS = {
    "a majority with a liar": Blueprint(
        goal="Never spend a coin twice, and don’t give any one voter a veto.",
        premise=(
            "The engineer plays Mal now. Each week brings a new coin and a new poll. Mal can’t forge a signature, but "
            "he can rewrite anything unsigned."
        ),
        decisions=(
            Decision(
                "election",
                "How many votes does it take to win?",
                (
                    Option("two of three", "Two votes out of three", "Ann, Bob and Mal vote. A majority wins.", "hub"),
                    Option("three of four", "Three votes out of four", "Cat votes too. One may disagree.", "person"),
                    Option("all four", "All four votes", "Cat votes too. Everyone must agree.", "lock"),
                ),
            ),
            Decision(
                "unsigned",
                "A vote reads “Cat, Bike, week 7”. Only two parts can be signed. Which two?",
                (
                    Option("week", "Sign the name and the choice", "“Week 7” is left unsigned.", "check"),
                    Option("choice", "Sign the name and the week", "“Bike” is left unsigned.", "timer"),
                    Option("name", "Sign the choice and the week", "“Cat” is left unsigned.", "ticket"),
                ),
            ),
        ),
        draft=_draft,
        is_done=all_decided,
        standstill="Safe, but Bob has a veto",
    )
}
