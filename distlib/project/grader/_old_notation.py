"""The string notation for scenarios, such as ``Reign("12 32", "R")``, translated into leader terms.

It exists only so that checks written for release 0.5.0 keep working. Write new scenarios with `_leader_terms`.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from itertools import product
from typing import Any, NamedTuple

from distlib.project.grader._leader_terms import MOVER, AnyIdle, LeaderTerm, Reach, RequestFrom, choose_clients
from distlib.project.grader.cluster_state import Moment

ANYBODY = "12 13 21 23 31 32"
AMONG_FIVE = (
    "123 w, 234 -, 245 W, 15 -, 315 R",
    "123 hhh, 345 -, 312 -, 145 h, 523 R",
    "123 h, 345 W, 423 -, 234 R",
)
COMES_LATE = (
    ("123 -, 12 W, 13 WW", "13 W, 23 R"),
    ("123 -, 12 W, 13 w, 23 W", "13 -"),
    ("123 -, 12 ww, 23 W", "21 W, 13 R"),
)


class Reign(NamedTuple):
    """The alternatives for one leader term, in the string notation. Spaces separate the alternatives.

    Parameters
    ----------
    groups
        The leader and its peers: "12" is s1 with the peer s2, and "A" is t1.
    asks
        The requests: w writes, r reads, m moves a key, "-" is no request, and any other letter names a client. A
        request in upper case reaches all peers and one in lower case none, except that h, a write, reaches the first.
    late
        Whether the leader may be stale.
    falls
        Whether the leader may crash at the end.
    stays
        Whether the leader may stay up at the end.
    """

    groups: str = "12 32"
    asks: str = "- w W"
    late: bool = False
    falls: bool = True
    stays: bool = True

    def choices(self) -> Iterator[Any]:
        """Yield each combination as (group, requests, whether the leader is stale, whether it crashes)."""
        staleness = [False, True] if self.late else [False]
        endings = [crashes for crashes, allowed in ((False, self.stays), (True, self.falls)) if allowed]
        return product(self.groups.split(), self.asks.split(), staleness, endings)


def calm(groups: str, asks: str) -> Reign:
    """Return a `Reign` whose leader doesn't crash."""
    return Reign(groups, asks, falls=False)


def server(sign: str) -> str:
    """Return the name of the server that a character stands for: 1 is s1, and A is t1."""
    return f"s{sign}" if sign.isdecimal() else f"t{ord(sign) - ord('A') + 1}"


def customers_for(moment: Moment, asks: str, peers: Sequence[str]) -> list[tuple[str, Sequence[str]]]:
    """Return the client that sends each request in `asks`, with the peers that the request reaches."""
    return choose_clients(moment, [parse_request(letter, moment.clients) for letter in asks], peers)


def parse_request(letter: str, clients: Collection[str]) -> RequestFrom:
    """Return the request that a letter stands for."""
    reach = Reach.ALL_PEERS if letter.isupper() else Reach.NO_PEER
    if letter == "h":
        reach = Reach.FIRST_PEER
    name = letter.lower()
    if name == "r":
        return RequestFrom(AnyIdle.READER, reach)
    if name == MOVER or name in clients:
        return RequestFrom(name, reach)
    return RequestFrom(AnyIdle.WRITER, reach)


def parse_reign(reign: Reign, clients: Collection[str]) -> list[LeaderTerm]:
    """Return the alternative terms that a `Reign` stands for."""
    terms = []
    for group, asks, stale, crashes in reign.choices():
        leader, *peers = map(server, group)
        requests = [parse_request(letter, clients) for letter in asks.strip("-")]
        terms.append(LeaderTerm(leader, peers=peers, requests=requests, stale=stale, crashes=crashes))
    return terms


def parse_story(story: str) -> list[Reign]:
    """Return the terms of a story such as "12 w!, 32 R", in which "!" is a crash."""
    reigns = []
    for term in story.split(", "):
        groups, asks = term.strip("!").split()
        crashes = term.endswith("!")
        reigns.append(Reign(groups, asks, falls=crashes, stays=not crashes))
    return reigns
