"""Fire the extra timers that two correct designs need, so that the scripted scenarios can test them too.

A scenario normally fires only the timers of the server that is to lead. That isn't enough for a *sticky* follower,
which refuses to vote until its own timer has expired (section 4.2.3 of Ongaro's dissertation), or for a leader that
sends new entries only with its heartbeats. A short probe detects each design, and other stores get no extra timers.
Because a timer may fire at any moment, a probe that guesses wrongly can't make a correct store violate safety.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from dataclasses import replace
from functools import cached_property
from typing import Any, Protocol

from distlib.node import Send
from distlib.project._names import group_of
from distlib.project.grader.student_process import StoppedError
from distlib.project.messages import AppendEntries
from distlib.runtimes.trace import Kind

MOST_HEARTBEATS = 8
"""The limit on extra heartbeats in one exchange of messages, for leaders whose every heartbeat looks new."""


class Moment(Protocol):
    """The part of `cluster_state.Moment` that the probes use."""

    initial: Mapping[str, Any]
    clients: list[str]
    nodes: dict[str, Any]
    timers: dict[str, dict[Any, float]]
    fresh: list[Any]
    sent: dict[Any, None]

    def __init__(self, initial: Mapping[str, Any]) -> None: ...
    def copy(self) -> Moment: ...
    def leaders(self) -> list[tuple[int, str]]: ...
    def take(self, kind: Kind, name: str, subject: Any = None) -> bool: ...
    def deliver(self, message: Any) -> bool: ...
    def next(self, group: Collection[str]) -> Any: ...
    def _fire_timers(self, name: str) -> None: ...


class ExtraTimers:
    """What the probes have found out about one cluster's servers. All copies of a `Moment` share one instance."""

    def __init__(self, start: Moment) -> None:
        self.moment_class, self.initial, self.clients = type(start), start.initial, start.clients
        self.servers = [name for name in start.initial if name not in start.clients]
        self.first, *self.followers = (name for name in self.servers if group_of(name) == group_of(self.servers[0]))
        self.timeouts: dict[Any, list[str]] = {}

    def _with_leader(self, clients: dict[str, Any]) -> Moment:
        """Return a new cluster in which the first server has had the chance to win an election."""
        moment = self.moment_class({name: self.initial[name] for name in self.servers} | clients)
        _campaign(moment, self.first, self.followers, rounds=2)
        return moment

    @cached_property
    def is_sticky(self) -> bool:
        """Whether a follower can replace the leader only after the other followers have timed out."""
        if not self.followers:
            return False
        candidate, *voters = self.followers
        moment = self._with_leader({})
        return bool(moment.leaders()) and bool(_timeouts_needed(moment, candidate, voters, rounds=2))

    @cached_property
    def waits_for_heartbeat(self) -> bool:
        """Whether the leader sends a client's request to its followers only when a timer fires."""
        if not self.followers or not self.clients:
            return False
        client = self.clients[0]
        moment = self._with_leader({client: replace(self.initial[client], operations=(("append", "x", ""),))})
        moment.take(Kind.TIMER, client, self.first)
        _deliver_all(moment, {client, self.first, *self.followers})
        _, next_heartbeat = _heartbeat(moment, self.first)
        already_sent = (message for _, _, message in moment.sent)
        return not _carry_request(already_sent, client) and _carry_request(
            (send.message for send in next_heartbeat), client
        )

    def before_election(self, moment: Moment, candidate: str, peers: Collection[str], rounds: int) -> None:
        """Let sticky voters time out, if `candidate` can't otherwise win by firing its timers `rounds` times."""
        voters = [name for name in peers if group_of(name) == group_of(candidate)]
        if not voters or not self.is_sticky:
            return
        servers = tuple((moment.nodes[name], *moment.timers[name]) for name in (candidate, *voters))
        key = servers, rounds, _latest_term(moment, candidate)
        if key not in self.timeouts:
            self.timeouts[key] = _timeouts_needed(moment, candidate, voters, rounds)
        _time_out(moment, self.timeouts[key])

    def send_news(self, moment: Moment, group: Collection[str]) -> bool:
        """Fire the heartbeat of a leader in `group` that is holding something back, and return whether one fired.

        A heartbeat that would only retransmit doesn't fire, so a lost message stays lost, as it does for other stores.
        """
        if not self.waits_for_heartbeat:
            return False
        for name in self.servers:
            timer, sends = _heartbeat(moment, name) if name in group else (None, [])
            if not sends:
                continue
            old = {(target, _news_in(message)) for source, target, message in moment.sent if source == name}
            if any((news := _news_in(send.message)) and (send.target, news) not in old for send in sends):
                moment.take(Kind.TIMER, name, timer)
                return True
        return False


def _timeouts_needed(moment: Moment, candidate: str, voters: list[str], rounds: int) -> list[str]:
    """Return the servers that must time out, in order, before `candidate` can win. It is empty if that doesn't help."""
    # A leader with CheckQuorum steps down at its second timeout. Without pre-vote, a voter that times out moves to the
    # next term, so the candidate needs a timeout of its own to keep up.
    leaders = [name for name in voters if _heartbeat(moment, name)[1]]
    for names in ([], [*voters, *leaders], [*voters, *leaders, candidate]):
        trial = moment.copy()
        _time_out(trial, names)
        _campaign(trial, candidate, voters, rounds)
        terms = [
            send.message.term for send in _heartbeat(trial, candidate)[1] if isinstance(send.message, AppendEntries)
        ]
        if _latest_term(trial, candidate) in terms:
            return names
    return []


def _latest_term(moment: Moment, server: str) -> int:
    """Return the latest term in which the server's group has had a leader, or 0."""
    return max((term for term, name in moment.leaders() if group_of(name) == group_of(server)), default=0)


def _time_out(moment: Moment, names: Iterable[str]) -> None:
    """Fire the timers of each of these servers, and lose the messages that they send."""
    in_flight = len(moment.fresh)
    for name in names:
        moment._fire_timers(name)
    del moment.fresh[in_flight:]


def _campaign(moment: Moment, candidate: str, voters: Collection[str], rounds: int) -> None:
    for _ in range(rounds):
        moment._fire_timers(candidate)
        _deliver_all(moment, {candidate, *voters})
    moment.fresh.clear()


def _deliver_all(moment: Moment, group: Collection[str]) -> None:
    while message := moment.next(group):
        moment.deliver(message)


def _heartbeat(moment: Moment, name: str) -> tuple[Any, list[Send]]:
    """Return a leader's heartbeat timer and what it would send, without firing it. Other servers send nothing."""
    for timer in moment.timers[name]:
        try:
            _, effects = moment.nodes[name].on_timer(timer)
        except StoppedError:
            moment.copy().take(Kind.TIMER, name, timer)  # this raises the error again, with the run that leads to it
            raise
        sends = [effect for effect in effects if isinstance(effect, Send)]
        if any(isinstance(send.message, AppendEntries) for send in sends):
            return timer, sends
    return None, []


def _carry_request(messages: Iterable[Any], client: str) -> bool:
    """Return whether any of the messages contains a log entry from `client`."""
    appends = (message for message in messages if isinstance(message, AppendEntries))
    return any(entry.client == client for message in appends for entry in message.entries)


def _news_in(message: Any) -> Any:
    """Return what a message tells its receiver apart from a commit index, which is None for a bare heartbeat."""
    if isinstance(message, AppendEntries):
        return (message.term, message.entries) if message.entries else None
    return message
