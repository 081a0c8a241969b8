"""The commit latency of each protocol in a run without failures, from the client's request to its reply.

In these formulas d(a, b) is a one-way delay, w(a) is a durable write, c is the client and l is the leader or
coordinator. Q_i is the time at which the replicas i that have finished form a quorum. All steps are independent.

Dynamo-style write
    Q_i [d(c, i) + w(i) + d(i, c)]
Raft
    d(c, l) + Q_i [d(l, i) + w(i) + d(i, l)] + d(l, c), where the leader's own term is w(l)
etcd, with the client connected to the leader
    d(c, l) + C + d(l, c), where C = max(w(l), Q_i [d(l, i) + w(i) + d(i, l)]) and Q_i is the same as in Raft
etcd, with the client connected to a follower s
    d(c, s) + d(s, l) + max(d(l, s) + w(s), C + d(l, s)) + d(s, c), where C depends on the same d(l, s) + w(s)
Two-phase commit
    d(c, l) + max_i [d(l, i) + w(i) + d(i, l)] + w(l) + d(l, c)
Three-phase commit
    the same as two-phase commit, with a second round of max_i [d(l, i) + w(i) + d(i, l)]
Paxos Commit
    d(c, l) + Q_j [max_i (d(l, i) + w(i) + d(i, j)) + w(j) + d(j, l)] + d(l, c), for participants i and acceptors j

Sources: G. DeCandia and others, "Dynamo", 2007; D. Ongaro, *Consensus: Bridging Theory and Practice*, 2014; D. Skeen,
"Nonblocking Commit Protocols", 1981; J. Gray and L. Lamport, "Consensus on Transaction Commit", 2006; for etcd,
`raftNode.start` in etcdserver/raft.go, versions 3.4.16 and 3.7.1.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from functools import cache
from typing import Any

import numpy as np

from distlib.planning._network import Network
from distlib.planning.latency import Latency, _combined, _from_cdf, wait_for
from distlib.planning.quorums import LOST, Quorum, at_least

MAX_VOTE_MESSAGES = 150
"""The limit on participants times acceptors in Paxos Commit."""
_INTEGRATION_POINTS = 2**16


def quorum_read(network: Network, rule: Quorum, client: str) -> Latency:
    """Return the time until a quorum has answered a request that was sent to every replica."""
    return wait_for(rule, {name: network.round_trip(client, name) for name in rule.names})


def quorum_write(network: Network, rule: Quorum, client: str) -> Latency:
    """Return the time until a quorum has stored and acknowledged data that was sent to every replica."""
    return wait_for(rule, {name: network.acknowledged_store(client, name) for name in rule.names})


def raft_acknowledgements(network: Network, replicas: Sequence[str], leader: str) -> dict[str, Latency]:
    """Return the time until the leader knows that each replica, including itself, has stored a log entry."""
    return {
        name: network.disk(name) if name == leader else network.acknowledged_store(leader, name) for name in replicas
    }


def raft(network: Network, rule: Quorum, leader: str, leader_saves_first: bool) -> Latency:
    """Return the time that the leader takes to commit a log entry."""
    acknowledgements = raft_acknowledgements(network, rule.names, leader)
    if leader_saves_first:
        return network.disk(leader) + wait_for(rule, acknowledgements | {leader: Latency.of(0)})
    return wait_for(rule, acknowledgements)


def etcd(network: Network, rule: Quorum, leader: str, member: str) -> Latency:
    """Return the time from the leader's receipt of a write until `member` has applied it and can reply."""
    acknowledgements = raft_acknowledgements(network, rule.names, leader) | {leader: network.disk(leader)}

    def commit(quorum: Quorum) -> Latency:
        return wait_for(at_least(2, [quorum, leader]), acknowledgements)

    if member == leader:
        return commit(rule)

    # The member's write can be part of the quorum, so the two waits aren't independent. If the commit needed that
    # write, it has finished already. Only the commits that didn't need it can leave the member waiting for its disk.
    notification, stored = network.message(leader, member), network.store(leader, member)
    notified = commit(rule) + notification
    notified_without = commit(rule._given(down=[member])) + notification
    return _combined(lambda done, without, saved: done - without * (1 - saved), [notified, notified_without, stored])


def two_phase(network: Network, participants: Quorum, coordinator: str) -> Latency:
    """Return the time that the coordinator takes to collect every vote and to log its decision."""
    return quorum_write(network, participants, coordinator) + network.disk(coordinator)


def three_phase(network: Network, participants: Quorum, coordinator: str) -> Latency:
    """Return the time of two-phase commit plus the pre-commit round, whose messages carry no data."""
    replies = {name: network.round_trip(coordinator, name) + network.disk(name) for name in participants.names}
    return two_phase(network, participants, coordinator) + wait_for(participants, replies)


def paxos(network: Network, participants: Quorum, acceptors: Quorum, coordinator: str) -> Latency:
    """Return the time until the coordinator learns that a quorum of acceptors has logged every participant's vote.

    All acceptors wait for the same participants, so their replies are dependent and `wait_for` doesn't apply. The
    distribution is integrated over a fixed Sobol sequence instead, with one dimension for each independent step.
    """
    from scipy.stats import qmc

    if LOST in (participants, acceptors):
        return wait_for(LOST, {})
    voters, loggers = participants.names, acceptors.names
    if len(voters) * len(loggers) > MAX_VOTE_MESSAGES:
        raise ValueError(
            f"Paxos Commit with {len(voters)} participants and {len(loggers)} acceptors is too large to evaluate: "
            f"their product must be at most {MAX_VOTE_MESSAGES}. Choose three or five `acceptors`."
        )
    sequence = qmc.Sobol(len(voters) + len(loggers) * (len(voters) + 1), seed=0)
    # In each dimension the sequence visits every one of these levels once, so a step's quantiles can be reused.
    levels = (np.arange(_INTEGRATION_POINTS) + 0.5) / _INTEGRATION_POINTS
    dimensions = iter((sequence.random(_INTEGRATION_POINTS) * _INTEGRATION_POINTS).astype(np.int32).T)
    quantiles = cache(lambda step: step.quantile(levels))

    def durations(step: Latency) -> Any:
        return quantiles(step)[next(dimensions)]

    def message(source: str, target: str) -> Latency:
        return Latency.of(0) if source == target else network.message(source, target)

    prepared = {name: durations(network.store(coordinator, name)) for name in voters}
    replied = {}
    for acceptor in loggers:
        votes = [prepared[name] + durations(message(name, acceptor)) for name in voters]
        replied[acceptor] = np.max(votes, axis=0) + durations(network.disk(acceptor) + message(acceptor, coordinator))
    decided = np.sort(_quorum_times(acceptors, replied))
    return _from_cdf(lambda times: np.searchsorted(decided, times, side="right") / len(decided))


def _quorum_times(rule: Quorum, replied: Mapping[str, Any]) -> Any:
    """Return the time at which a quorum is complete, elementwise for arrays of reply times."""
    times = np.array([_quorum_times(m, replied) if isinstance(m, Quorum) else replied[m] for m, _ in rule.members])
    order = np.argsort(times, axis=0)
    votes = np.array([votes for _, votes in rule.members])[order].cumsum(axis=0)
    return np.where(votes >= rule.threshold, np.take_along_axis(times, order, axis=0), math.inf).min(axis=0)
