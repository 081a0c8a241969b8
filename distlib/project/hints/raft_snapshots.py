"""Hints for steps 5 and 6 (log compaction and ReadIndex), found by comparing a server's messages with its earlier ones.

In these steps the logs are compacted and the student defines some of the messages. The grader therefore reconstructs
each log from the standard messages alone: the entries that a server has acknowledged, and those it sent as the leader.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from distlib.project._names import group_of, is_server
from distlib.project.hints._observation import replies
from distlib.project.hints.turns import Turn, turns
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote
from distlib.runtimes.trace import Event, Kind, Trace

SAVE_FIRST = "Return a `Save` of that state before the `Send`, because a server can crash between any two effects."
GIVEN = Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote


@dataclass
class Known:
    """What a server's messages reveal about its log: the term at each index, and the term in which it last said so."""

    log: dict[int, int] = field(default_factory=dict)
    term: int = 0
    crashed: bool = False
    caught_up: str | None = None
    """The server that has sent it a snapshot since then, if any."""

    def last(self) -> tuple[int, int]:
        """Return the term and the index of the last entry."""
        return (self.log[max(self.log)], max(self.log)) if self.log else (0, 0)

    def take(self, got: AppendEntries) -> None:
        """Record the entries of an `AppendEntries`, truncating the log at the first conflict."""
        for index, term in ((got.previous_index, got.previous_term), *((one.index, one.term) for one in got.entries)):
            if index and self.log.get(index) != term:
                self.log = {place: old for place, old in self.log.items() if place < index} | {index: term}

    def learn(self, turn: Turn) -> None:
        """Update the log from one turn, and forget it if the server may have changed it without sending a message."""
        confirmed = [one for _, one in turn.told(Appended)]
        if turn.kind is Kind.START:
            self.crashed = True
        elif isinstance(turn.got, AppendEntries):
            if any(one.index >= turn.got.previous_index + len(turn.got.entries) for one in confirmed):
                self.take(turn.got)
                self.term, self.crashed, self.caught_up = turn.got.term, False, None
            elif turn.got.entries:
                self.log = {}
        elif is_own(turn.got, turn.source) and confirmed:
            end, is_same = confirmed[0].index, confirmed[0].term == self.term
            self.log = {end: 0} | {place: old for place, old in self.log.items() if place > end and is_same}
            self.caught_up, self.term = turn.source, confirmed[0].term
        elif is_own(turn.got, turn.source) and not turn.sent:
            self.log = {}
        for _, one in turn.told(AppendEntries):
            self.take(one)
            self.term, self.crashed, self.caught_up = one.term, False, None


def is_own(message: Any, source: str | None) -> bool:
    """Return whether a message comes from a server and is of a type that the student defined."""
    return bool(source and is_server(source)) and not isinstance(message, GIVEN)


def explain(trace: Trace) -> str:
    """Return the hint for the first server that contradicts its earlier messages or serves a read too early, or ""."""
    known = defaultdict[str, Known](Known)
    for turn in turns(trace):
        if said := next(contradictions(turn, known[turn.server]), ""):
            return said
        known[turn.server].learn(turn)
    told = replies(trace)
    return early_read(trace, told[-1].sent) if told else ""


def contradictions(turn: Turn, known: Known) -> Iterator[str]:
    """Yield hints for messages that contradict what is known about the server's log."""
    who, got, (term, index) = turn.server, turn.got, known.last()
    ends = [(one.last_term, one.last_index) for _, one in turn.told(RequestVote)]
    if isinstance(got, RequestVote) and turn.told(Vote):
        ends.append((got.last_term, got.last_index))
    is_behind = any(end < (term, index) for end in ends)
    yes = [one.index for _, one in turn.told(Appended)]
    place, was = (got.previous_index, got.previous_term) if isinstance(got, AppendEntries) else (0, 0)
    lacks = bool(yes) and max(yes) < place and known.log.get(place) in (0, was)
    if is_behind or (lacks and known.crashed):
        forgets = f"{who} had stored entry {index}, but it now acts as if its log ended earlier."
        if known.crashed:
            yield (
                f"{forgets} It has restarted since, so it probably lost the entry in the crash. The log must be "
                "durable, and from step 5 onwards so must any snapshot that you take or install, together with the "
                f"index and term of its last entry. {SAVE_FIRST}"
            )
        elif known.caught_up and term:
            yield (
                f"{forgets} It probably discarded the entry when it installed a snapshot from {known.caught_up}. "
                "Ignore a snapshot unless it ends after your commit index. If your log contains the snapshot's last "
                "entry, with the same term, keep the entries that follow it."
            )
        else:
            yield (
                f"{forgets} In an election, compare the terms of the last entries first, and then their indexes. If "
                "the log is empty after compaction, do you take both from the snapshot?"
            )
    claimed = max((one.last_index for _, one in turn.told(RequestVote)), default=0)
    if known.caught_up and known.log and claimed > max(index, _highest_index(turn)):
        yield (
            f"{who} claims that its log ends with entry {claimed}, which it has never received. It is probably "
            f"counting some entries twice, because those covered by the snapshot from {known.caught_up} are still in "
            "its log. Keep only the entries that follow the snapshot."
        )
    if yes and max(yes) >= place and (known.log.get(place) or was) != was:
        yield (
            f"{who} reports that its log matches the leader's, but its entry {place} is different, which violates the "
            "Log Matching property. Check the previous entry's index and term, even when it is the last entry in your "
            "snapshot."
        )
    told = [(one.previous_index, one.previous_term) for _, one in turn.told(AppendEntries)]
    for place, said in (*told, *((one.last_index, one.last_term) for _, one in turn.told(RequestVote))):
        if (known.log.get(place) or said) != said:
            yield (
                f"{who} reports that its entry {place} is from term {said}, but that entry was from term "
                f"{known.log[place]}. When you compact the log, store the index and term of the last discarded entry "
                "in the snapshot, because elections and the AppendEntries consistency check need both."
            )


def _highest_index(turn: Turn) -> int:
    """Return an upper bound on the entries that a server has received, or has appended as the leader."""
    messages = [message for each in turn.past for message in (each.got, *(one for _, one in each.sent))]
    ends = [one.previous_index + len(one.entries) for one in messages if isinstance(one, AppendEntries)]
    return max(ends, default=0) + sum(isinstance(one, Request) for one in messages)


def early_read(trace: Trace, answer: Event) -> str:
    """Return a hint if a leader replied to a read before the ReadIndex protocol allows it, or ""."""
    if not isinstance(answer.value, Answer):
        return ""
    who, client, serial = answer.node, answer.peer, answer.value.serial
    sent = [event for event in trace.of(Kind.SEND) if event.number < answer.number]
    heard = [event for event in trace.of(Kind.DELIVER, node=who) if event.number < answer.number]
    asked = [event for event in heard if event.peer == client and event.value.serial == serial]
    appends = [event for event in sent if isinstance(event.value, AppendEntries) and _are_peers(event.node, who)]
    is_logged = any(
        (one.client, one.request.serial) == (client, serial) for each in appends for one in each.value.entries
    )
    if not asked or asked[0].value.operation[0] != "read" or is_logged or not appends:
        return ""
    spoke = [event.value for event in appends if event.node == who]
    term = max((one.term for one in spoke), default=0)
    if term < max(event.value.term for event in appends):
        since = [event for event in heard if event.number > asked[0].number and _are_peers(str(event.peer), who)]
        return _unconfirmed_read(trace, asked[0], since, term)
    own = min((entry.index for one in spoke for entry in one.entries if entry.term == term), default=None)
    sure = {event.peer for event in heard if isinstance(event.value, Appended) and event.value.term == term
            and own is not None and event.value.index >= own}  # fmt: skip
    uses_appended = any(isinstance(event.value, Appended) for event in sent)
    if uses_appended and 2 * (1 + len(sure)) <= sum(_are_peers(name, who) for name in trace.names):
        return (
            f"{who}, the leader of term {term}, replies to {client}'s read before it knows which entries earlier "
            "leaders have committed. ReadIndex requires a new leader to append a no-op entry, and to serve reads only "
            "after that entry is committed."
        )
    return ""


def _are_peers(name: str, server: str) -> bool:
    """Return whether a node is a server of the same replica group as `server`."""
    return is_server(name) and group_of(name) == group_of(server)


def _unconfirmed_read(trace: Trace, asked: Event, since: list[Event], term: int) -> str:
    """Explain a read that a server answers after `term` has ended, given what its peers sent it `since` the request."""
    who, client = asked.node, asked.peer
    servers = sum(_are_peers(name, who) for name in trace.names)
    peers = sorted({str(event.peer) for event in since})
    if not peers:
        return (
            f"{who} replies to {client}'s read without hearing from another server, using only its local state, "
            "although it isn't the latest leader. Append the read to the log like a write or, in step 6, have a "
            "majority confirm that you are still the leader."
        )
    if not term:  # a follower may serve a read with its leader's permission
        return ""
    deposed = f"{who} replies to {client}'s read although a newer leader has been elected."
    if 2 * (1 + len(peers)) <= servers:
        return (
            f"{deposed} Since the read arrived, it has heard only from {' and '.join(peers)}, which makes "
            f"{1 + len(peers)} of {servers} servers. The read quorum must be a majority, so check how many "
            "confirmations you wait for, and that a follower counts only once, however often it confirms."
        )
    later = {(event.node, event.value) for event in trace.of(Kind.SEND) if event.number > asked.number}
    fresh = {event.peer for event in since if (event.peer, event.value) in later}
    if 2 * (1 + len(fresh)) <= servers:
        old = [peer for peer in peers if peer not in fresh]
        return (
            f"{deposed} The confirmation from {old[-1]} was sent before the read arrived, so it says nothing about who "
            "leads now. Number your rounds of confirmation, and count only the replies to a round that began after "
            "the read arrived."
        )
    arrived = {(event.peer, event.value) for event in since}
    senders = [
        turn for turn in turns(trace) if any(to == who and (turn.server, one) in arrived for to, one in turn.sent)
    ]
    loyal = {turn.server for turn in senders if turn.term <= term}
    if 2 * (1 + len(loyal)) <= servers:
        moved_on = [peer for peer in peers if peer not in loyal]
        return (
            f"{deposed} It seems to count a confirmation from {moved_on[0]}, which has already seen a higher term. "
            "Does a follower check the term before it confirms a leader, and does the leader check the reply's term?"
        )
    return ""
