"""The book's nodes, adapted to a deployment's quorum rules and to a client that measures them."""

# The chapters' nodes have no type annotations.
# mypy: allow-untyped-calls

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, replace
from typing import Any

from distlib.client import Answer, Request
from distlib.consistency.consensus import protocol as raft
from distlib.consistency.consensus.parallel_write import ParallelWriteServer
from distlib.consistency.voting import protocol as abd
from distlib.node import Complete, Invoke, Map, Node, Send, SetTimer
from distlib.planning.deployment import Deployment
from distlib.planning.quorums import MET, Quorum
from distlib.transactions.three_phase_commit import protocol as three_phase
from distlib.transactions.two_phase_commit import protocol as two_phase

# A replica's name can't contain "*", so this never collides with one.
_CLIENT = "*client"
_INCREMENT = ("add", 1)
_IDLE = (1e4, 1e4)  # the pause between requests, in which the slowest replica catches up
_NEVER = (1e9, 1e9)


@dataclass(frozen=True)
class _Client(Node[Any, Any]):
    """A client that sends its requests one at a time, with a long pause before each, and never retries."""

    server: str
    requests: tuple[Any, ...]

    def on_start(self, saved: Any) -> Any:
        return self, (SetTimer("next", _IDLE),) if self.requests else ()

    def on_timer(self, name: Any) -> Any:
        return replace(self, requests=self.requests[1:]), (Invoke("request"), Send(self.server, self.requests[0]))

    def on_message(self, source: str, message: Any) -> Any:
        return self, (Complete(None), *self.on_start(None)[1])


@dataclass(frozen=True)
class _Prober(Node[Any, Any]):
    """A client that sends request n to every server at time n * `interval`, whether or not it has had any answer."""

    servers: tuple[str, ...]
    interval: float
    serial: int = 0

    def on_start(self, saved: Any) -> Any:
        return self.on_timer("next")

    def on_timer(self, name: Any) -> Any:
        requests = [Send(server, Request(self.serial, _INCREMENT)) for server in self.servers]
        return replace(self, serial=self.serial + 1), (*requests, SetTimer("next", (self.interval, self.interval)))

    def on_message(self, source: str, message: Any) -> Any:
        return self, ()


@dataclass(frozen=True)
class _Server(raft.Server):
    """A Raft server with the deployment's quorum rules, whose initial role doesn't survive a crash."""

    election_rule: Quorum = MET
    commit_rule: Quorum = MET

    def is_majority(self, servers: Collection[str]) -> bool:
        return (self.election_rule if self.role == raft.CANDIDATE else self.commit_rule).is_met_by(servers)

    def on_start(self: Any, saved: Any) -> Any:
        return raft.Server.on_start(self if saved is None else replace(self, role=raft.FOLLOWER), saved)


@dataclass(frozen=True)
class _EtcdServer(_Server):
    """A Raft server that works in etcd's order: the leader sends, then saves, and no member does anything as it saves.

    A follower forwards its client's request. The leader's answer stands for the message that announces the commit, and
    the follower passes it on when it reaches that message, which on a FIFO link is after it has saved the entry.
    """

    def save_first(self, node: Any, effects: Any) -> Any:
        node, effects = super().save_first(node, effects)
        appends = [each for each in effects if isinstance(each, Send) and isinstance(each.message, raft.AppendEntries)]
        return node, (*appends, *(each for each in effects if each not in appends))

    def on_request(self, client: str, serial: int, operation: Any) -> Any:
        if self.role == raft.LEADER:
            return super().on_request(client, serial, operation)
        assert self.voted_for is not None  # every server starts with its vote for the leader
        return self, (Send(self.voted_for, Request(serial, operation)),)

    def on_answer(self, leader: str, serial: int, result: Any) -> Any:
        return self, (Send(_CLIENT, Answer(serial, result)),)


@dataclass(frozen=True)
class _ParallelServer(_Server, ParallelWriteServer):
    """A Raft server whose background writes take the given times, one for each request."""

    write_seconds: tuple[float, ...] = ()

    def on_request(self: Any, client: str, serial: int, operation: Any) -> Any:
        seconds = self.write_seconds[serial - 1]
        return ParallelWriteServer.on_request(replace(self, flush_delay=(seconds, seconds)), client, serial, operation)


def _raft_servers(
    system: Deployment, leader: str, server: type[_Server], timeout: tuple[float, float], heartbeat: tuple[float, float]
) -> dict[str, Any]:
    """Return a cluster that has just elected `leader`."""
    rules: dict[str, Any] = {"election_rule": system._rule("read"), "commit_rule": system._rule("write")}
    servers = {}
    for name in system.replicas:
        peers = tuple(peer for peer in system.replicas if peer != name)
        role = raft.LEADER if name == leader else raft.FOLLOWER
        servers[name] = server(name, peers, timeout, heartbeat, term=1, voted_for=leader, role=role, **rules)
    return servers


@dataclass(frozen=True)
class _RegisterClient(abd.Client):
    """A client of the quorum register that pauses before each operation and waits for any quorum of `rule`."""

    rule: Quorum = MET

    def begin(self, *before: Any) -> Any:
        return self, (*before, SetTimer("next", _IDLE))

    def on_timer(self, name: Any) -> Any:
        return abd.Client.begin(self) if name == "next" else (self, ())

    def on_answer(self: Any, replica: str, turn: int, version: Any) -> Any:
        # The register counts replies, so ask for one more until the replies satisfy the rule.
        size = len(self.heard) + (1 if self.rule.is_met_by(self.heard | {replica}) else 2)
        return abd.Client.on_answer(replace(self, read=size, write=size), replica, turn, version)

    def found(self) -> Any:
        return self.finish()


@dataclass(frozen=True)
class _TwoPhaseCoordinator(two_phase.Coordinator):
    """A two-phase commit coordinator that also announces its decision to the client."""

    timeout: tuple[float, float] = _NEVER

    def decide(self, transfer: str, state: str) -> Any:
        node, effects = super().decide(transfer, state)
        return node, (*effects, Send(_CLIENT, state))


@dataclass(frozen=True)
class _ThreePhaseCoordinator(three_phase.Coordinator):
    """A three-phase commit coordinator that starts afresh for each request and tells the client its decision."""

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_begin(self: Any, client: str, transfer: str, amounts: Any) -> Any:
        return three_phase.Coordinator.on_start(replace(self, replies=Map()), None)

    def to_all(self, message: Any) -> Any:
        reply = (Send(_CLIENT, message),) if isinstance(message, three_phase.Decision) else ()
        return (*super().to_all(message), *reply)


@dataclass(frozen=True)
class _ThreePhaseParticipant(three_phase.Bank):
    """A three-phase commit participant that starts afresh for each transaction."""

    def on_prepare(self: Any, coordinator: str) -> Any:
        return three_phase.Bank.on_prepare(replace(self, state=three_phase.IDLE), coordinator)
