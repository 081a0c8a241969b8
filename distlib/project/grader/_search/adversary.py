"""The adversary, which extends runs with random moves that tend to expose bugs in a replicated log."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from math import inf
from random import Random
from typing import Any

from distlib.project import messages
from distlib.project._names import group_of
from distlib.project.grader._search.cluster import Cluster, Envelope, Step
from distlib.project.grader._search.corpus import Corpus
from distlib.project.grader._search.coverage import Family, observe
from distlib.project.grader._search.guesses import Guess
from distlib.project.grader._search.setups import Setup
from distlib.project.grader.student_process import StoppedError
from distlib.runtimes.trace import Kind

MOST_DELIVERIES = 80
"""The most messages delivered in one move, in case the servers reply to each other endlessly."""


class ViolationFound(Exception):
    """Raised when the adversary's current run violates a safety property."""


@dataclass
class Position:
    """A cluster and the adversary's view of it. Only the `connected` servers can reach one another."""

    cluster: Cluster
    guesses: dict[str, Guess]
    focus: str
    """The server that clients and faults concentrate on, which is usually a leader."""
    connected: list[str]
    actor: str = ""
    """The server whose step made this position worth keeping."""

    def copy(self) -> Position:
        """Return a copy that can be advanced independently."""
        return replace(self, cluster=self.cluster.copy(), guesses=self.guesses.copy())


class Adversary:
    """Plays one run after another, each of which continues from a state that an earlier run has reached."""

    def __init__(self, cluster: Cluster, setup: Setup, random: Random) -> None:
        servers = [*cluster.states]
        self.position = Position(cluster, dict.fromkeys(servers, Guess()), servers[0], servers)
        self.setup, self.random = setup, random
        self.corpus = Corpus(self.position, setup.emphasis, random)
        self.steps = 0

    @property
    def cluster(self) -> Cluster:
        """The current run."""
        return self.position.cluster

    def play(self) -> bool:
        """Continue from one of the kept states, and return whether the result calls for a check of progress."""
        position = self.position = self.corpus.choose().copy()
        is_follower = position.actor and self.setup.servers > 1 and not position.guesses[position.actor].leads
        if is_follower and self._chance(0.7 if self.setup.emphasis is Family.OWN_MESSAGE else 0.4):
            self.audit(position.actor)
            return True
        if self._chance(0.4):
            self.deliver()
        stays = self.position.guesses[self.position.focus].leads and self._chance(0.5)
        if stays:
            self.lead()
        for _ in range(self.random.choice([0, 0, 1] if stays else [1, 1, 2])):
            self.elect(position.actor if position.actor != position.focus and self._chance(0.5) else "")
            position.actor = ""
            self.lead()
        return False

    def audit(self, follower: str) -> None:
        """Elect a follower and put it to work, because a bug inside it can stay hidden until it leads."""
        self.elect(follower)
        self.time_out()
        if self._chance(0.8):
            self.request(everyone=True)
        if self._chance(0.7):
            self.deliver_late(self.position.focus)
            self.deliver()

    def lead(self) -> None:
        """Let the leader work through a few partitions, while other things go wrong."""
        for _ in range(self.random.choice([1, 1, 2] if self.setup.servers > 1 else [2, 4, 8])):
            if len(self.cluster.groups) > 1 and self._chance(0.4):
                (self.position.focus,) = self._other_leader()
                self.partition()
            elif self._chance(0.6):
                self.partition()
            moves = [(self.request, 0.8), (self.deliver_late, 0.4), (self.time_out, 0.5), (self.crash, 0.1)]
            moves += [(self.ask_deposed_leader, 0.7 if self.setup.emphasis is Family.TWO_LEADERS else 0.15)]
            for move, probability in self._shuffled(moves):
                if self._chance(probability):
                    move()

    # The moves.

    def elect(self, favourite: str) -> None:
        """Let a server time out until it wins an election, usually with a bare majority that excludes the leader."""
        position, guesses = self.position, self.position.guesses
        candidate, voters = self._choose_majority(favourite)
        position.focus = candidate
        self._connect([candidate, *voters])
        if guesses[candidate].leads:
            self._restart(candidate)
        for attempt in range(5):
            if attempt == 2:  # With pre-vote, a follower refuses to vote until it has given up on its leader.
                for voter in voters:
                    self.random.choice([self._restart, self._fire_timers])(voter)
                self.cluster.in_flight.clear()
            self._fire_timers(candidate)
            while 0 < guesses[candidate].term <= max((guesses[voter].term for voter in voters), default=0):
                if self._chance(0.2):
                    break
                self.cluster.in_flight.clear()
                term = guesses[candidate].term
                self._fire_timers(candidate)
                if guesses[candidate].term == term:
                    break
            if self._chance(0.1):
                self.deliver_late()
            elif self._chance(0.03 if self.setup.clients else 0.5):
                self.jumble()
            self.deliver(until=lambda: guesses[candidate].leads)
            if guesses[candidate].leads or 2 * (len(voters) + 1) <= len(self._group()):
                break
        if self._chance(0.4):
            self.deliver()

    def request(self, preferred: str = "", everyone: bool = False) -> None:
        """Let one or more clients send a request to the leader, or retry one. New requests are `preferred` ones."""
        cluster = self.cluster
        clients = self._shuffled(self.setup.clients)
        if self._chance(0.6):
            clients.sort(key=lambda client: client in cluster.waiting)
        for client in clients if everyone else clients[: self.random.choice([1, 1, 1, 2, 3, len(clients)])]:
            operation = self.setup.operation(self.random, client, preferred)
            for server in [self.position.focus, *self._other_leader()][: self.random.choice([1, 2, 2])]:
                self._take(Kind.SEND, client, (server, operation))
                self._deliver(cluster.in_flight.pop())
        if self._chance(0.85):
            self.deliver()

    def ask_deposed_leader(self) -> None:
        """Send requests to another server that believes it leads, which can reach the servers that agree with it."""
        position, guesses = self.position, self.position.guesses
        rivals = [name for name in self._group() if guesses[name].leads and name != position.focus]
        if rivals and self.setup.clients:
            position.focus = rival = self.random.choice(rivals)
            self._connect([name for name in self._group() if guesses[name].term <= guesses[rival].term])
            self.request("read")
            if self._chance(0.8):
                self.deliver_late(rival)

    def time_out(self) -> None:
        """Fire a server's timers, so that it sends heartbeats, retransmits or starts an election."""
        self._fire_timers(self.position.focus if self._chance(0.9) else self.random.choice([*self.cluster.states]))
        self.deliver()

    def partition(self) -> None:
        """Connect the leader to a random subset of its followers."""
        focus = self.position.focus
        followers = self._shuffled([name for name in self._group() if name != focus])
        half = len(followers) // 2
        self._connect([focus, *followers[: self.random.choice([0, max(0, half - 1), half, half, len(followers)])]])

    def deliver_late(self, target: str = "") -> None:
        """Deliver some old messages to one server, whether or not they have arrived before."""
        target = target or (self.position.focus if self._chance(0.6) else self.random.choice([*self.cluster.states]))
        self._start(target)
        by_kind: dict[str, dict[tuple[str, int], Envelope]] = {}
        # A message from a later term would only make the server step down.
        latest_term = self.position.guesses[target].term if self._chance(0.8) else inf
        for envelope in self.cluster.sent:
            if envelope.target == target and getattr(envelope.message.content, "term", 0) <= latest_term:
                by_kind.setdefault(envelope.message.kind, {})[envelope.source, envelope.message.number] = envelope
        kinds = self._shuffled([*by_kind])
        if self._chance(0.5):  # The student's own messages carry snapshots, confirmations and handoffs.
            kinds.sort(key=messages.__all__.__contains__)
        for kind in kinds[:3]:
            envelopes = [*by_kind[kind].values()]
            if self._chance(0.5):
                envelopes = self._shuffled(envelopes)
            for envelope in envelopes[-self.random.choice([1, 2, 4]) :]:
                if self.cluster.is_up(target):
                    self._take(Kind.DELIVER, target, envelope, is_late=True)
        if self._chance(0.5):
            self.deliver()

    def jumble(self) -> None:
        """Let a candidate time out again and again, while a few peers hear it and their replies arrive late."""
        cluster, position = self.cluster, self.position
        for _ in range(6):
            requests = [each for each in cluster.in_flight if each.target in position.connected]
            for request in self._shuffled(requests)[: self.random.choice([1, 2, len(requests)])]:
                self._deliver(request)
            cluster.in_flight.clear()
            replies = [each for each in cluster.sent if each.target == position.focus][-4:]
            for reply in reversed(replies) if self._chance(0.7) else ():
                self._deliver(reply)
                if position.guesses[position.focus].leads:
                    return
            if not cluster.in_flight:
                self._fire_timers(position.focus)

    def crash(self) -> None:
        """Crash and restart one server, or a whole group."""
        anyone = self.random.choice([*self.cluster.states])
        for name in self.random.choice([[self.position.focus], [anyone], self._group()]):
            self._restart(name)

    def deliver(self, until: Callable[[], bool] = lambda: False) -> None:
        """Deliver messages between the connected nodes. Some are reordered or held back, and the move may end early."""
        cluster, connected = self.cluster, self.position.connected
        is_orderly, loss = self._chance(0.7), self.random.choice([0, 0, 0, 0.2])
        for _ in range(MOST_DELIVERIES):
            if not cluster.in_flight or until():
                return
            envelope = cluster.in_flight.pop(0 if is_orderly else self.random.randrange(len(cluster.in_flight)))
            is_for_client = envelope.target in cluster.serials
            is_reachable = is_for_client or (envelope.source in connected and envelope.target in connected)
            if is_reachable and not self._chance(loss):
                self._deliver(envelope)
                if self._chance(0.15 if is_for_client else 0.02):
                    return

    # Their parts.

    def _choose_majority(self, favourite: str) -> tuple[str, list[str]]:
        """Return a candidate and its voters. Most often, their logs allow them to vote for it."""
        position, guesses = self.position, self.position.guesses
        favourites = [name for name in self._group() if guesses[name].has_led] if self._chance(0.4) else []
        member = position.focus if self._chance(0.7) else self.random.choice([*guesses])
        if favourite:
            favourites, member = [favourite], favourite
        group = self._shuffled(self.cluster.groups[group_of(member)])
        if self._chance(0.7):  # Prefer the other side of the partition.
            group.sort(key=lambda name: (name == position.focus, name in position.connected))
        needed, is_careful = len(group) // 2, self._chance(0.8)
        for candidate in sorted(group, key=lambda name: name == position.focus or name not in favourites):
            own = guesses[candidate].last_entry
            voters = [
                name for name in group if name != candidate and not (is_careful and guesses[name].last_entry > own)
            ]
            if len(voters) >= needed:
                break
        return candidate, voters[: needed - self._chance(0.08 if self.setup.clients else 0.3)]

    def _other_leader(self) -> list[str]:
        """Return the other group's most likely leader, in a list that is empty if there is only one group."""
        guesses = self.position.guesses
        others = [name for name in guesses if name not in self._group()]
        return sorted(others, key=lambda name: (guesses[name].leads, guesses[name].term))[-1:]

    def _connect(self, members: list[str]) -> None:
        """Connect these members of one group, and perhaps the other group. The messages in flight are held back."""
        others = [name for name in self.cluster.states if group_of(name) != group_of(members[0])]
        self.position.connected = members + (others if self._chance(0.55) else [])
        self.cluster.in_flight[:] = [each for each in self.cluster.in_flight if each.target in self.cluster.serials]
        for name in members:
            self._start(name)

    def _deliver(self, envelope: Envelope) -> None:
        if self.cluster.is_up(envelope.target):
            self._take(Kind.DELIVER, envelope.target, envelope)

    def _fire_timers(self, name: str) -> None:
        self._start(name)
        for timer in self._shuffled([*self.cluster.timers[name]]):
            if timer in self.cluster.timers[name]:
                self._take(Kind.TIMER, name, timer)

    def _start(self, name: str) -> None:
        if not self.cluster.is_up(name):
            self._take(Kind.START, name)

    def _restart(self, name: str) -> None:
        if self.cluster.is_up(name):
            self._take(Kind.CRASH, name)
        self._start(name)

    def _take(self, kind: Kind, node: str, subject: Any = None, is_late: bool = False) -> None:
        """Take a step, in which a server may crash, and keep the resulting state if the step did something new."""
        self.steps += 1
        cluster, step = self.cluster, Step(kind, node, subject, label=self.steps)
        is_handler = node in cluster.states and kind is not Kind.CRASH
        if is_handler and kind is not Kind.START:
            step = self._perhaps_cut(step)
        effects = cluster.take(step)
        if cluster.violation:
            raise ViolationFound
        for feature in observe(cluster, self.position.guesses, step, effects, is_late) if is_handler else ():
            self.corpus.offer(feature, len(cluster.steps), lambda: replace(self.position.copy(), actor=node))

    def _perhaps_cut(self, step: Step) -> Step:
        """Sometimes crash the server during a step, especially between a send and a later save."""
        try:
            _, effects = self.cluster.call(step)
        except StoppedError:
            return step  # Taking the step raises the error again, and then it is part of the run.
        kinds = [effect[0] for effect in effects if effect[0] != "CancelTimer"]
        saves = [place for place, kind in enumerate(kinds) if kind == "Save" and place]
        if saves and ("Send" in kinds[: saves[-1]] or len(saves) > 1) and self._chance(0.1):
            return step._replace(cut=self.random.choice(saves))
        if kinds and self._chance(0.01):
            return step._replace(cut=self.random.randrange(len(kinds)))
        return step

    def _group(self) -> list[str]:
        return self.cluster.groups[group_of(self.position.focus)]

    def _chance(self, probability: float) -> bool:
        return self.random.random() < probability

    def _shuffled(self, items: Sequence[Any]) -> list[Any]:
        return self.random.sample(items, len(items))
