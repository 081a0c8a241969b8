"""Failure detection and membership, after Das, Gupta and Motivala, *SWIM* (2002).

For brevity, every message carries the sender's whole view, probes have no sequence numbers, and members never rejoin.
As in the paper, a report that a member is dead is final, even if it comes from a member that was itself cut off.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from math import comb
from typing import Any, NamedTuple, Self

from distlib.node import CancelTimer, Choose, Effect, Map, Message, Node, Send, SetTimer, Step, spaced

PERIOD = (1.0, 1.0)  # seconds
PING_TIMEOUT = (0.3, 0.3)
_MOST_OPTIONS = 2**53  # a random float can't distinguish more


def _combination(members: Sequence[str], size: int, index: int) -> list[str]:
    """Return the group at `index` in ``itertools.combinations(members, size)``, without listing the others."""
    chosen: list[str] = []
    for position, member in enumerate(members):
        if len(chosen) == size:
            break
        groups_with_member = comb(len(members) - position - 1, size - len(chosen) - 1)
        if index < groups_with_member:
            chosen.append(member)
        else:
            index -= groups_with_member
    return chosen


class Status(NamedTuple):
    """A belief about a member: "alive", "suspect" or "dead", in one of its incarnations."""

    state: str = "alive"
    incarnation: int = 0

    def rank(self) -> tuple[bool, int, bool]:
        """Return a sort key. A status overrides any status with a lower rank."""
        return self.state == "dead", self.incarnation, self.state == "suspect"


@dataclass(frozen=True)
class _Piggybacked(Message):
    """A message that is part of `prober`'s probe of `target`, and also carries the sender's view."""

    prober: str
    target: str
    view: Map

    def __str__(self) -> str:
        return spaced(type(self).__name__).replace(" ", "-")


@dataclass(frozen=True)
class Ping(_Piggybacked):
    """A direct or relayed probe."""


@dataclass(frozen=True)
class PingReq(_Piggybacked):
    """A request to ping the target on the prober's behalf."""


@dataclass(frozen=True)
class Ack(_Piggybacked):
    """The target's answer, which retraces the path of the ping."""


@dataclass(frozen=True)
class Member(Node[_Piggybacked, None]):
    """A member of a SWIM group. `view` maps every member, including this one, to its `Status`."""

    name: str
    view: Map
    helpers: int = 3
    suspicion_seconds: float = 5.0
    target: str | None = None  # the member whose acknowledgement is outstanding

    def on_start(self, saved: None) -> Step[Self]:
        return self, (SetTimer("period", PERIOD),)

    def on_timer(self, name: Any) -> Step[Self]:
        if name == "period":
            return self._next_period()
        if name == "ping":
            others, size = self._candidate_helpers()
            groups = comb(len(others), size)
            return self, (Choose("helpers", range(0, groups, groups // _MOST_OPTIONS + 1)),)
        _, member = name  # a suspicion has timed out
        return self.learn({member: Status("dead")})

    def _next_period(self) -> Step[Self]:
        news = {self.target: Status("suspect", self.view[self.target].incarnation)} if self.target else {}
        node, effects = replace(self, target=None).learn(news)
        probe = (Choose("target", node._peers()),) if node._peers() else ()
        return node, (*effects, *probe, SetTimer("period", PERIOD))

    def on_choice(self, name: str, option: Any) -> Step[Self]:
        if name == "target":
            ping = Send(option, Ping(self.name, option, self.view))
            return replace(self, target=option), (ping, SetTimer("ping", PING_TIMEOUT))
        if self.target is None:
            return self, ()
        helpers = _combination(*self._candidate_helpers(), option) if isinstance(option, int) else option
        return self, tuple(Send(helper, PingReq(self.name, self.target, self.view)) for helper in helpers)

    def on_message(self, source: str, message: _Piggybacked) -> Step[Self]:
        node, effects = self.learn(message.view)
        about = message.prober, message.target, node.view
        if isinstance(message, PingReq):
            return node, (*effects, Send(message.target, Ping(*about)))
        if isinstance(message, Ping):
            return node, (*effects, Send(source, Ack(*about)))
        if message.prober != self.name:
            return node, (*effects, Send(message.prober, Ack(*about)))
        if message.target != self.target:
            return node, effects
        return replace(node, target=None), (*effects, CancelTimer("ping"))

    def learn(self, reports: dict[str, Status]) -> Step[Self]:
        """Merge the reports, refute a suspicion of this member, and update the timers."""
        news = {}
        for member, status in reports.items():
            if status.rank() > self.view[member].rank():
                news[member] = status
        if self.name in news and news[self.name].state == "suspect":
            news[self.name] = Status("alive", news[self.name].incarnation + 1)
        effects: list[Effect] = []
        for member, status in news.items():
            if status.state == "suspect":
                timeout = self.suspicion_seconds, self.suspicion_seconds
                effects.append(SetTimer(("suspicion", member), timeout))
            elif self.view[member].state == "suspect":
                effects.append(CancelTimer(("suspicion", member)))
        return (replace(self, view=self.view | news) if news else self), tuple(effects)

    def _candidate_helpers(self) -> tuple[list[str], int]:
        """Return the members that could relay a probe, and how many of them to ask."""
        others = [peer for peer in self._peers() if peer != self.target]
        return others, min(self.helpers, len(others))

    def _peers(self) -> tuple[str, ...]:
        return tuple(name for name, status in self.view.items() if name != self.name and status.state != "dead")
