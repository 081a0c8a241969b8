"""Run the book's protocols in the simulator, on the network and disks that a `Deployment` describes.

Each function here measures a quantity that a method of `Deployment` predicts, so the two can be compared. The latency
functions send one request at a time to an idle system, with timeouts and heartbeats turned off, which makes their
samples independent. A lost packet is retransmitted by the transport, and so it appears as a longer delay.

>>> from distlib.planning import Deployment
>>> system = Deployment(["east/1", "east/2", "west/1"], delays={("", ""): 0.001, ("east", "west"): 0.030})
>>> simulate_raft(system, "west", "east/1", samples=3).round(3).tolist()
[0.062, 0.062, 0.062]
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import groupby, pairwise, permutations
from typing import Any, Literal, NamedTuple, TypeAlias

import numpy as np
from numpy.typing import NDArray

from distlib.client import Answer, Request
from distlib.consistency.voting import protocol as abd
from distlib.mathematics.latency import Constant, Law
from distlib.node import Map, Node
from distlib.planning._network import most_specific, most_specific_pair
from distlib.planning._nodes import (
    _CLIENT,
    _INCREMENT,
    _NEVER,
    _Client,
    _EtcdServer,
    _ParallelServer,
    _Prober,
    _raft_servers,
    _RegisterClient,
    _Server,
    _ThreePhaseCoordinator,
    _ThreePhaseParticipant,
    _TwoPhaseCoordinator,
)
from distlib.planning.availability import HOURS_PER_YEAR, _Component
from distlib.planning.deployment import Deployment
from distlib.runtimes.faults import Crash, Fault, Link, Network, Partition
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import require_count
from distlib.transactions.two_phase_commit import protocol as two_phase

_Floats: TypeAlias = NDArray[np.float64]
_Nodes: TypeAlias = dict[str, Node[Any, Any]]

_COORDINATOR = "*coordinator"  # a replica's name can't contain "*"
_REQUESTS_PER_RUN = 40  # logs grow with every request, so several short runs are faster than one long one
_MAX_OUTAGES = 20_000


# ---- Latency ---------------------------------------------------------------------------------------------------------


def simulate_raft(
    system: Deployment,
    client: str,
    leader: str,
    *,
    leader_saves_first: bool = False,
    samples: int = 2000,
    seed: int = 0,
) -> _Floats:
    """Return the latencies, in seconds, of simulated writes to a Raft cluster. Compare `Deployment.raft_latency`.

    With `leader_saves_first`, the servers are the consensus chapter's `Server`. Otherwise the leader writes to its disk
    while it replicates. Replicas that are `down` never start, and without a quorum every latency is infinite.
    """
    system.raft_latency(client, leader)  # the model checks the arguments
    _refuse_service_time(system, leader)
    pairs = [(leader, name) for name in system.replicas if name != leader]
    network = _network(system, {_CLIENT: client}, [(_CLIENT, leader), *pairs], data=pairs)
    disks = _disks(system)
    leader_disk = Constant(0) if leader_saves_first else disks.pop(leader)

    def nodes(count: int, rng: np.random.Generator) -> _Nodes:
        servers = _raft_servers(system, leader, _Server if leader_saves_first else _ParallelServer, _NEVER, _NEVER)
        if not leader_saves_first:
            writes = tuple(leader_disk.rvs(size=count, random_state=rng).tolist())
            servers[leader] = replace(servers[leader], write_seconds=writes)
        return {**servers, _CLIENT: _Client(leader, _increments(count))}

    return _latencies(system, nodes, network, disks, samples, seed)


def simulate_etcd(
    system: Deployment, client: str, leader: str, *, via: str = "", samples: int = 2000, seed: int = 0
) -> _Floats:
    """Return the latencies, in seconds, of writes to Raft servers that work as etcd's members do.

    Compare `Deployment.etcd_latency`. The leader sends an entry before it saves it, and no server handles a message
    while it is saving. The client is connected to the member `via`, or by default to the leader.
    """
    system.etcd_latency(client, leader, via=via)  # the model checks the arguments
    _refuse_service_time(system, leader)
    member = via or leader
    if system.write_delays and member != leader:
        raise ValueError(
            "A simulated link has one delay for all messages, but the leader sends both the entry and the commit to "
            "`via` over the same link. Simulate dataclasses.replace(system, write_delays=None) instead."
        )
    pairs = [(leader, name) for name in system.replicas if name != leader]
    network = _network(system, {_CLIENT: client}, [(_CLIENT, member), *pairs], data=pairs, ordered=True)

    def nodes(count: int, rng: np.random.Generator) -> _Nodes:
        servers = _raft_servers(system, leader, _EtcdServer, _NEVER, _NEVER)
        return {**servers, _CLIENT: _Client(member, _increments(count))}

    return _latencies(system, nodes, network, _disks(system), samples, seed)


def _increments(count: int) -> tuple[Any, ...]:
    return tuple(Request(serial, _INCREMENT) for serial in range(1, count + 1))


def _refuse_service_time(system: Deployment, leader: str) -> None:
    if most_specific(system.service_times, leader) is not None:
        raise ValueError(
            "The simulator doesn't model processing time, so it can't reproduce `service_times`. "
            "Simulate dataclasses.replace(system, service_times={}) instead."
        )


def simulate_quorum(
    system: Deployment,
    client: str,
    operation: Literal["read", "write"] = "write",
    *,
    samples: int = 2000,
    seed: int = 0,
) -> _Floats:
    """Return the latencies, in seconds, of operations on the quorum register. Compare `Deployment.quorum_latency`.

    A read returns as soon as a read quorum has replied, as in Dynamo, without the write-back phase of ABD.
    """
    if operation not in ("read", "write"):
        raise ValueError(f"`operation` must be 'read' or 'write', but is {operation!r}.")
    system.quorum_latency(client, operation)  # the model checks the arguments
    rule = system._rule(operation)
    pairs = [(_CLIENT, name) for name in rule.names]
    network = _network(system, {_CLIENT: client}, pairs, data=pairs if operation == "write" else ())

    def nodes(count: int, rng: np.random.Generator) -> _Nodes:
        operations = ("read" if operation == "read" else 1,) * count
        register_client = _RegisterClient(tuple(rule.names), 0, 0, operations, rule=rule)
        return {**dict.fromkeys(system.replicas, abd.Replica()), _CLIENT: register_client}

    return _latencies(system, nodes, network, _disks(system), samples, seed)


def simulate_two_phase_commit(
    system: Deployment, client: str, coordinator: str, *, samples: int = 2000, seed: int = 0
) -> _Floats:
    """Return the latencies, in seconds, of simulated transactions. Compare `Deployment.two_phase_commit_latency`."""
    return _atomic_commit(
        system, client, coordinator, _TwoPhaseCoordinator, two_phase.Bank(timeout=_NEVER), samples, seed
    )


def simulate_three_phase_commit(
    system: Deployment, client: str, coordinator: str, *, samples: int = 2000, seed: int = 0
) -> _Floats:
    """Return the latencies, in seconds, of simulated transactions. Compare `Deployment.three_phase_commit_latency`."""
    if system.write_delays:
        raise ValueError(
            "A simulated link has one delay for all messages, but three-phase commit sends both data and small "
            "messages over the same link. Simulate dataclasses.replace(system, write_delays=None) instead."
        )
    return _atomic_commit(
        system, client, coordinator, _ThreePhaseCoordinator, _ThreePhaseParticipant((), _NEVER), samples, seed
    )


def _atomic_commit(
    system: Deployment,
    client: str,
    coordinator: str,
    make_coordinator: Callable[[tuple[str, ...]], Node[Any, Any]],
    participant: Node[Any, Any],
    samples: int,
    seed: int,
) -> _Floats:
    system.two_phase_commit_latency(client, coordinator)  # the model checks the arguments
    participants = tuple(name for name in system.replicas if name != coordinator)
    pairs = [(_COORDINATOR, name) for name in participants]
    places = {_CLIENT: client, _COORDINATOR: coordinator}
    network = _network(system, places, [(_CLIENT, _COORDINATOR), *pairs], data=pairs)
    disks = _disks(system) | {_COORDINATOR: _law(most_specific(system.disks, coordinator) or 0)}
    amounts = Map(dict.fromkeys(participants, 0))

    def nodes(count: int, rng: np.random.Generator) -> _Nodes:
        transactions = tuple(two_phase.Begin(f"t{number}", amounts) for number in range(count))
        return {
            **dict.fromkeys(system.replicas, participant),
            _COORDINATOR: make_coordinator(participants),
            _CLIENT: _Client(_COORDINATOR, transactions),
        }

    return _latencies(system, nodes, network, disks, samples, seed)


def _latencies(
    system: Deployment,
    nodes: Callable[[int, np.random.Generator], _Nodes],
    network: Network,
    disks: Mapping[str, Law],
    samples: int,
    seed: int,
) -> _Floats:
    """Return the duration of each of the client's operations, which is infinite if it never completes."""
    require_count("samples", samples, at_least=1)
    require_count("seed", seed, at_least=0)
    rng, latencies = np.random.default_rng(seed), np.full(samples, math.inf)
    for first in range(0, samples, _REQUESTS_PER_RUN):
        run = simulate(
            nodes(min(_REQUESTS_PER_RUN, samples - first), rng),
            seed=int(rng.integers(2**63)),
            network=network,
            save_latency=disks,
            faults=_permanent_crashes(system),
            until_seconds=_NEVER[0] / 2,
        )
        times = [event.time_seconds for event in run.trace.of(Kind.INVOKE, Kind.COMPLETE)]
        durations = np.diff(times)[::2]
        latencies[first : first + len(durations)] = durations
    return latencies


# ---- Availability ----------------------------------------------------------------------------------------------------


class ObservedAvailability(NamedTuple):
    """The service that a client received from a simulated Raft cluster.

    Attributes
    ----------
    availability : float
        The fraction of the time during which requests were answered.
    minutes_per_year : float
        The time during which they were not, in minutes a year.
    outages_per_year : float
        The rate of interruptions, including failovers.
    no_quorum_minutes_per_year : float
        The time for which the injected faults left no quorum. The rest of the downtime is the protocol's own.
    interruptions_seconds : tuple of float
        The length of each interruption.
    """

    availability: float
    minutes_per_year: float
    outages_per_year: float
    no_quorum_minutes_per_year: float
    interruptions_seconds: tuple[float, ...]


class _Outage(NamedTuple):
    start: float
    end: float
    replicas: frozenset[str]
    is_partition: bool


def simulate_outages(
    system: Deployment,
    leader: str,
    *,
    hours: float,
    client: str = "",
    election_timeout: tuple[float, float] = (1.0, 2.0),
    seed: int = 0,
) -> ObservedAvailability:
    """Run Raft under the deployment's `outages` and `partitions`, and return the availability that a client observes.

    Compare `Deployment.downtime`. Times to failure and to repair are exponentially distributed. The client sends a
    write to every replica four times per (shortest) election timeout, and the service counts as down whenever a write
    isn't answered within that timeout.

    Only the seconds after each failure and repair are simulated. Once the cluster has settled, the clock skips to the
    next one, so a year with a hundred outages takes a few seconds. Whenever everything has been repaired, leadership
    returns to the preferred leader at no cost, as it does in the model.

    The model assumes that a returning server doesn't disturb the leader, as in Raft with pre-vote. These servers have
    no pre-vote. A follower that is cut off keeps starting elections, and when the partition heals, its higher term
    deposes the leader. The model counts only the leader's partitions, so with n replicas that are partitioned equally
    often, expect up to n times as many interruptions, each as short as an election. A server that has campaigned
    through a loss of quorum can depose the next leader in the same way.

    Parameters
    ----------
    system : Deployment
        The deployment, with delays between all its replicas.
    leader : str
        The preferred leader.
    hours : float
        The length of the observation, in which at most 20,000 outages may be expected. A loss of quorum is rare in a
        good deployment, so a short observation will usually see only failovers.
    client : str, optional
        The client's place. By default it is next to the preferred leader, but outside any partition.
    election_timeout : (float, float)
        The shortest and the longest election timeout, in seconds.
    seed : int
        The seed for the outages and the simulation.
    """
    system._check_is_up(leader, "leader")
    system._check_place(client, "client", strictly=bool(system.partitions))
    system.check_quorums()
    require_count("seed", seed, at_least=0)
    if not 0 < hours < math.inf:
        raise ValueError(f"`hours` must be a positive number, but is {hours}.")
    if not 0 < election_timeout[0] < election_timeout[1] < math.inf:
        raise ValueError(
            f"`election_timeout` must be a range of seconds such as (1.0, 2.0), because Raft relies on random timeouts "
            f"to break ties, but is {election_timeout}."
        )
    pairs = [*permutations(system.replicas, 2), *((_CLIENT, name) for name in system.replicas)]
    network = _network(system, {_CLIENT: client or leader}, pairs)
    rng = np.random.default_rng(seed)
    experiment = _OutageExperiment(system, leader, network, _disks(system), election_timeout, rng)

    seconds, interruptions, no_quorum = 3600 * hours, [], 0.0
    for episode in _episodes(_draw_outages(system, client, seconds, rng), experiment.settling_seconds):
        interruptions += experiment.interruptions(episode)
        times = _changes(episode)
        no_quorum += sum(end - start for start, end in pairwise(times) if not experiment.has_quorum(episode, start))
    if not system.quorum().is_met_by(system.replicas):  # `down` alone leaves no quorum
        interruptions, no_quorum = [seconds], seconds
    fraction, minutes = min(sum(interruptions) / seconds, 1.0), 60 * HOURS_PER_YEAR
    rate = len(interruptions) * HOURS_PER_YEAR / hours
    return ObservedAvailability(
        1 - fraction, fraction * minutes, rate, no_quorum / seconds * minutes, (*interruptions,)
    )


def _draw_outages(system: Deployment, client: str, seconds: float, rng: np.random.Generator) -> list[_Outage]:
    """Return a random schedule of outages, which starts in the steady state."""
    components: list[tuple[_Component, bool]] = [(each, False) for each in system._components(system.outages)]
    components += [(each, True) for each in system._components({}, system.partitions, client)]
    expected = sum(seconds / 3600 / (failures.mttf_hours + failures.mttr_hours) for (_, failures), _ in components)
    if expected > _MAX_OUTAGES:
        raise ValueError(
            f"This observation would contain about {expected:,.0f} outages, but at most {_MAX_OUTAGES:,} can be "
            "simulated. Reduce `hours`."
        )
    outages = []
    for (replicas, failures), is_partition in components:
        start = 0.0 if rng.random() < failures.unavailability else rng.exponential(3600 * failures.mttf_hours)
        while start < seconds:
            end = start + rng.exponential(3600 * failures.mttr_hours)
            outages.append(_Outage(start, min(end, seconds), replicas, is_partition))
            start = end + rng.exponential(3600 * failures.mttf_hours)
    return outages


def _episodes(outages: Collection[_Outage], quiet_seconds: float) -> Iterator[list[_Outage]]:
    """Split a schedule wherever everything stays up for `quiet_seconds`."""
    episode: list[_Outage] = []
    end = -math.inf
    for outage in sorted(outages, key=lambda outage: outage.start):
        if episode and outage.start > end + quiet_seconds:
            yield episode
            episode = []
        episode.append(outage)
        end = max(end, outage.end)
    if episode:
        yield episode


def _changes(outages: Collection[_Outage]) -> list[float]:
    """Return the times of all failures and repairs, in order."""
    return sorted({time for outage in outages for time in (outage.start, outage.end)})


@dataclass(frozen=True)
class _OutageExperiment:
    """A Raft cluster that is exposed to one episode of outages at a time, each starting under the preferred leader."""

    system: Deployment
    leader: str
    network: Network
    disks: Mapping[str, Law]
    election_timeout: tuple[float, float]
    rng: np.random.Generator

    @property
    def settling_seconds(self) -> float:
        """How long the cluster is simulated after each failure or repair, unless it needs longer to recover."""
        return 3 * self.election_timeout[1]

    def has_quorum(self, outages: Collection[_Outage], time: float) -> bool:
        """Return whether the replicas that are reachable at this time can both elect a leader and commit."""
        lost = {name for outage in outages if outage.start <= time < outage.end for name in outage.replicas}
        up = set(self.system.replicas) - lost
        return self.system.quorum("write").is_met_by(up) and self.system.quorum("read").is_met_by(up)

    def interruptions(self, outages: Sequence[_Outage]) -> list[float]:
        """Return the length of each interruption of service that these outages cause."""
        deadline = self.election_timeout[0]
        times, interval, seed = _changes(outages), deadline / 4, int(self.rng.integers(2**63))
        gaps = np.diff([*times, math.inf])
        # A random offset keeps the faults from always falling at the same point between two requests.
        first = deadline + self.rng.uniform(0, interval)
        for settling in self.settling_seconds * 2.0 ** np.arange(6):
            simulated = first + np.cumsum([0, *np.minimum(gaps, settling)])
            served = self._probe(outages, dict(zip(times, simulated.tolist(), strict=False)), simulated[-1], seed)
            # Each request stands for one interval, and the last one that a gap decides also for the time skipped.
            weights = np.full(len(served), interval)
            has_settled = True
            for time, gap, end in zip(times, gaps, simulated[1:], strict=True):
                if gap > settling:
                    last = int((end - deadline) / interval) - 1
                    weights[last] += gap - settling if gap < math.inf else 0
                    has_settled &= bool(served[last]) or not self.has_quorum(outages, time)
            if has_settled:
                runs = groupby(zip(served, weights.tolist(), strict=True), key=lambda probe: probe[0])
                return [sum(weight for _, weight in run) for is_served, run in runs if not is_served]
        raise ValueError(
            f"Raft had a quorum but answered no request in time for {settling:.0f} seconds. An election timeout of "
            f"{deadline} s is too short for this deployment's delays, so increase `election_timeout`."
        )

    def _probe(self, outages: Sequence[_Outage], clock: Mapping[float, float], until: float, seed: int) -> list[bool]:
        """Return whether each request was answered in time. `clock` maps the schedule's times to simulated ones."""
        deadline = self.election_timeout[0]
        interval, heartbeat = deadline / 4, (deadline / 3, deadline / 3)
        shifted = [outage._replace(start=clock[outage.start], end=clock[outage.end]) for outage in outages]
        nodes: _Nodes = {**_raft_servers(self.system, self.leader, _Server, self.election_timeout, heartbeat)}
        nodes[_CLIENT] = _Prober(tuple(self.system.replicas), interval)
        run = simulate(
            nodes,
            seed=seed,
            network=self.network,
            save_latency=self.disks,
            faults=_faults(self.system, shifted),
            until_seconds=float(until),
            max_events=10**9,
        )
        answered = np.full(int(until / interval) + 2, math.inf)
        for event in run.trace.of(Kind.DELIVER):
            if isinstance(event.value, Answer):
                answered[event.value.serial] = min(answered[event.value.serial], event.time_seconds)
        return [bool(answered[n] <= n * interval + deadline) for n in range(int((until - deadline) / interval))]


def _faults(system: Deployment, outages: Collection[_Outage]) -> list[Fault]:
    """Translate outages into faults. A node that two outages affect restarts only when both have ended."""
    faults, everything = _permanent_crashes(system), frozenset([*system.replicas, _CLIENT])
    for start, end, replicas, is_partition in outages:
        if is_partition:
            faults.append(Partition(start, end, groups=(replicas, everything - replicas)))
    for name in system.replicas:
        for overlapping in _episodes([each for each in outages if name in each.replicas and not each.is_partition], 0):
            start, *_, end = _changes(overlapping)
            faults.append(Crash(name, start, end - start))
    return faults


# ---- The deployment as the simulator's environment -------------------------------------------------------------------


@dataclass(frozen=True)
class _Retransmitted:
    """The delay of a message that the transport retransmits after a fixed timeout. It can only be sampled."""

    delay: Law
    loss: float
    timeout_seconds: float

    def rvs(self, *, size: Any = 1, random_state: Any = None) -> Any:
        lost = random_state.geometric(1 - self.loss, size) - 1
        return self.delay.rvs(size=size, random_state=random_state) + lost * self.timeout_seconds

    def ppf(self, q: Any) -> Any:
        if np.any(q):
            raise NotImplementedError("Only the minimum is available. Use `with_retransmission` for other quantiles.")
        return self.delay.ppf(q)

    def cdf(self, x: Any) -> Any:
        raise NotImplementedError("Use `with_retransmission` for the distribution function.")


def _law(duration: Any) -> Law:
    if isinstance(duration, Law):
        return duration
    if hasattr(duration, "cdf"):
        raise ValueError(
            f"The simulator can't sample from {duration!r}, which needs `rvs` and `ppf` methods as well as `cdf`. "
            "Use a frozen scipy.stats distribution or one from distlib.mathematics.latency."
        )
    return Constant(float(duration))


def _network(
    system: Deployment,
    places: Mapping[str, str],
    pairs: Collection[tuple[str, str]],
    data: Collection[tuple[str, str]] = (),
    ordered: bool = False,
) -> Network:
    """Return links in both directions between pairs of nodes. `places` locates the nodes that aren't replicas.

    The links in `data` carry writes, and so use the deployment's `write_delays` if it has any. With `ordered`,
    every link is FIFO.
    """
    down, links = system._replicas_in(system.down), {}
    for pair in {*pairs, *((target, source) for source, target in pairs)}:
        if down.isdisjoint(pair):
            source, target = (places.get(name, name) for name in pair)
            table = system.write_delays if system.write_delays and pair in data else system.delays
            system._network._link(table, "delays" if table is system.delays else "write_delays", source, target)
            key, lossy = (most_specific_pair(each, source, target) for each in (table, system.packet_loss))
            assert key is not None  # the model has just refused a missing delay
            delay = _law(table[key])
            if lossy is not None:
                delay = _Retransmitted(delay, system.packet_loss[lossy], system.retransmit_seconds)
            # The client's links are FIFO, because a server would take a request that was overtaken for a duplicate.
            links[pair] = Link(delay, ordered=ordered or _CLIENT in pair)
    return Network(links=links)


def _disks(system: Deployment) -> dict[str, Law]:
    return {name: _law(most_specific(system.disks, name) or 0) for name in system.replicas}


def _permanent_crashes(system: Deployment) -> list[Fault]:
    return [Crash(name, 0.0) for name in sorted(system._replicas_in(system.down))]
