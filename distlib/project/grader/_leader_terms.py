"""The vocabulary of the fault scenarios: a scenario is a list of leader terms.

A `LeaderTerm` says which server tries to lead, which peers it can reach, what clients ask it, and whether it crashes at
the end. Where a scenario should branch, `any_term` lists the alternatives, and the grader tries each of them:

>>> scenario = [
...     LeaderTerm("s1", peers=["s2"], requests=[WRITE]),
...     any_term(groups=[("s2", "s3"), ("s3", "s2")], requests=[[READ]], may_crash=True),
... ]
>>> [(term.leader, term.crashes) for term in scenario[1]]
[('s2', False), ('s2', True), ('s3', False), ('s3', True)]
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import KW_ONLY, dataclass
from enum import Enum, auto
from itertools import product

from distlib.project.grader.cluster_state import Moment, reign

READERS = ("r", "s", "t")
MOVER = "m"


class AnyIdle(Enum):
    """Stands for whichever idle client of a kind has completed the fewest requests."""

    READER = auto()
    """One of `READERS`."""
    WRITER = auto()
    """A client that is neither a reader nor the `MOVER`."""


class Reach(Enum):
    """Which peers the leader can reach while it handles a request."""

    NO_PEER = auto()
    FIRST_PEER = auto()
    ALL_PEERS = auto()

    def among(self, peers: Sequence[str]) -> Sequence[str]:
        """Return the peers that are reachable."""
        if self is Reach.NO_PEER:
            return []
        if self is Reach.FIRST_PEER:
            return peers[:1]
        return peers


@dataclass(frozen=True)
class RequestFrom:
    """A client sends its next operation to the leader. If the client is busy or has finished, nothing is sent."""

    client: str | AnyIdle
    reach: Reach = Reach.ALL_PEERS


WRITE = RequestFrom(AnyIdle.WRITER)
WRITE_TO_FIRST_PEER = RequestFrom(AnyIdle.WRITER, Reach.FIRST_PEER)
WRITE_TO_LEADER_ONLY = RequestFrom(AnyIdle.WRITER, Reach.NO_PEER)
READ = RequestFrom(AnyIdle.READER)
READ_AT_LEADER_ONLY = RequestFrom(AnyIdle.READER, Reach.NO_PEER)
MOVE = RequestFrom(MOVER)
MOVE_AT_LEADER_ONLY = RequestFrom(MOVER, Reach.NO_PEER)


@dataclass(frozen=True)
class LeaderTerm:
    """A period in which one server leads, or tries to. Messages still in flight at its end aren't delivered.

    Parameters
    ----------
    leader
        The server whose timers fire, so that it starts an election or, if it already leads, sends heartbeats.
    peers
        The servers that it can reach. The others are partitioned away.
    requests
        What clients then send to it, in order.
    stale
        Whether its timers are skipped, so that it handles the requests without having heard from any peer first.
    crashes
        Whether it crashes at the end.
    """

    leader: str
    _: KW_ONLY
    peers: Sequence[str] = ()
    requests: Sequence[RequestFrom] = ()
    stale: bool = False
    crashes: bool = False

    def run(self, moment: Moment) -> Iterator[Moment]:
        """Yield every state that this term can lead to from `moment`, with as many faults as `moment` allows."""
        asks = choose_clients(moment, self.requests, self.peers)
        return reign(moment, self.leader, self.peers, is_late=self.stale, asks=asks, falls=self.crashes)


def any_term(
    *,
    groups: Sequence[Sequence[str]],
    requests: Sequence[Sequence[RequestFrom]] = ((),),
    may_be_stale: bool = False,
    may_crash: bool = False,
) -> list[LeaderTerm]:
    """Return one term for each combination of the alternatives.

    Parameters
    ----------
    groups
        The alternative groups of servers that can reach each other. The first server of a group is its leader.
    requests
        The alternative sequences of requests. By default, clients send nothing.
    may_be_stale
        Whether to try each term with a stale leader as well.
    may_crash
        Whether to try each term with a crash at its end as well.
    """
    staleness = [False, True] if may_be_stale else [False]
    endings = [False, True] if may_crash else [False]
    return [
        LeaderTerm(leader, peers=peers, requests=sent, stale=stale, crashes=crashes)
        for (leader, *peers), sent, stale, crashes in product(groups, requests, staleness, endings)
    ]


def choose_clients(
    moment: Moment, requests: Sequence[RequestFrom], peers: Sequence[str]
) -> list[tuple[str, Sequence[str]]]:
    """Return the client that sends each request, with the peers that the leader can reach while it handles it."""
    idle = sorted(filter(moment.is_free, moment.clients), key=lambda name: moment.nodes[name].serial)
    candidates: dict[str | AnyIdle, list[str]] = {name: [name] for name in idle}
    candidates[AnyIdle.READER] = [name for name in idle if name in READERS]
    candidates[AnyIdle.WRITER] = [name for name in idle if name not in (*READERS, MOVER)]
    chosen = []
    for request in requests:
        if clients := candidates.get(request.client):
            chosen.append((clients.pop(0), request.reach.among(peers)))
    return chosen
