"""Multi-Paxos: one instance of Paxos for each slot of a log, with a single phase 1 for all the slots.

A leader makes one attempt each time it starts. Deciding when to start a new leader is left to a failure detector.

Source: Lamport, "Paxos made simple" (2001), section 3.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import Self

from distlib.consistency.paxos.protocol import Prepare, Proposal
from distlib.node import Map, Message, Node, Save, Send, Step, World

NO_OP = "no-op"
"""The command that fills a gap in the log. It leaves the state machine unchanged."""


@dataclass(frozen=True)
class PromiseLog(Message):
    """Phase 1 reply: a promise for all slots, with the proposal that the acceptor last accepted in each."""

    ballot: int
    accepted: Map


@dataclass(frozen=True)
class AcceptSlot(Message):
    """Phase 2 request for one slot."""

    ballot: int
    slot: int
    command: str


@dataclass(frozen=True)
class AcceptedSlot(Message):
    """Phase 2 reply for one slot."""

    ballot: int
    slot: int


@dataclass(frozen=True)
class LogAcceptor(Node[Message, "LogAcceptor"]):
    """A Multi-Paxos acceptor, with one promise for the log and one proposal per slot."""

    promised: int = 0
    accepted: Map = Map()

    def on_start(self, saved: LogAcceptor | None) -> Step[LogAcceptor]:
        return saved or self, ()

    def on_prepare(self, leader: str, ballot: int) -> Step[Self]:
        if ballot <= self.promised:
            return self, ()
        node = replace(self, promised=ballot)
        return node, (Save(node), Send(leader, PromiseLog(ballot, self.accepted)))

    def on_accept_slot(
        self,
        leader: str,
        ballot: int,
        slot: int,
        command: str,
    ) -> Step[Self]:
        if ballot < self.promised:
            return self, ()
        accepted = self.accepted | {slot: (ballot, command)}
        node = replace(self, promised=ballot, accepted=accepted)
        return node, (Save(node), Send(leader, AcceptedSlot(ballot, slot)))


def recover_log(reports: Iterable[Mapping[int, Proposal]]) -> dict[int, str]:
    """Return the command that a new leader must propose in each slot."""
    highest: dict[int, Proposal] = {}
    for report in reports:
        for slot, proposal in report.items():
            highest[slot] = max(proposal, highest.get(slot, proposal))
    slots = range(1, max(highest, default=0) + 1)
    return {slot: highest[slot][1] if slot in highest else NO_OP for slot in slots}


@dataclass(frozen=True)
class Leader(Node[Message, int]):
    """A Multi-Paxos leader, which recovers the log in phase 1 and then appends its own `commands`.

    It appends them again after a restart, like a client that retries, so a command may be chosen in more than one slot.
    Give each command a unique ID, and have the state machine skip the IDs that it has already applied.
    """

    commands: tuple[str, ...]
    acceptors: tuple[str, ...]
    ballot: int  # rises by `step` with each restart, so that leaders never share a ballot
    step: int = 2
    promises: Map = Map()
    proposed: Map = Map()
    accepts: Map = Map()
    chosen: Map = Map()

    def on_start(self, saved: int | None) -> Step[Self]:
        ballot = self.ballot if saved is None else saved + self.step
        requests = [Send(acceptor, Prepare(ballot)) for acceptor in self.acceptors]
        return replace(self, ballot=ballot), (Save(ballot), *requests)

    def on_promise_log(self, acceptor: str, ballot: int, accepted: Map) -> Step[Self]:
        if ballot != self.ballot or self._is_majority(len(self.promises)):
            return self, ()
        node = replace(self, promises=self.promises | {acceptor: accepted})
        if not self._is_majority(len(node.promises)):
            return node, ()
        log = recover_log(node.promises.values())
        log.update(enumerate(self.commands, start=len(log) + 1))
        requests = [AcceptSlot(ballot, slot, command) for slot, command in log.items()]
        sends = [Send(target, request) for request in requests for target in self.acceptors]
        return replace(node, proposed=Map(log)), tuple(sends)

    def on_accepted_slot(self, acceptor: str, ballot: int, slot: int) -> Step[Self]:
        if ballot != self.ballot:
            return self, ()
        accepts = self.accepts.get(slot, frozenset()) | {acceptor}
        node = replace(self, accepts=self.accepts | {slot: accepts})
        if not self._is_majority(len(accepts)):
            return node, ()
        return replace(node, chosen=self.chosen | {slot: self.proposed[slot]}), ()

    def _is_majority(self, count: int) -> bool:
        return 2 * count > len(self.acceptors)


def one_command_per_slot(world: World) -> bool:
    """Agreement: no two leaders learn different commands for the same slot."""
    learned = {entry for leader in world.of(Leader) for entry in leader.chosen.items()}
    return len(learned) == len({slot for slot, _ in learned})
