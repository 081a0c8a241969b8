"""Recognize new or suspicious behaviour in a run. The search returns to the states in which it occurred."""

from __future__ import annotations

from collections.abc import Collection, Hashable, Iterator, Mapping
from enum import Enum, auto
from typing import Any, TypeAlias

from distlib.project._names import group_of
from distlib.project.grader._quick_calls import QuickEffect
from distlib.project.grader._search.cluster import Cluster, Step
from distlib.project.grader._search.guesses import Guess, updated
from distlib.project.messages import Appended, AppendEntries, RequestVote, Vote
from distlib.runtimes.trace import Kind


class Family(Enum):
    """Why a step is interesting."""

    EVENT = auto()
    """A handler has returned some combination of effects."""
    FAULT = auto()
    """A late message has had an effect, or a server has restarted or has crashed between a send and a save."""
    OWN_MESSAGE = auto()
    """A server has saved something on receiving a peer's message that the student defined, such as a snapshot."""
    DIVERGENCE = auto()
    """The logs are moving apart, or one of them has been truncated."""
    TWO_LEADERS = auto()
    """A client has been answered while a deposed leader is still running."""
    SUSPICION = auto()
    """A server has done something that textbook Raft would not do, or has been in a position to."""


Feature: TypeAlias = tuple[Family, Hashable]


def observe(
    cluster: Cluster, guesses: dict[str, Guess], step: Step, effects: list[QuickEffect], is_late: bool
) -> Iterator[Feature]:
    """Update the guess about the server that has just taken a step, and yield that step's features."""
    received = step.subject.message if step.kind is Kind.DELIVER else None
    content = received and received.content
    sent = [effect[2].content for effect in effects if effect[0] == "Send"]
    before = guesses[step.node]
    after = guesses[step.node] = updated(before, step.kind, content, sent)
    if not effects:
        return

    done = tuple(dict.fromkeys(effect[2].kind if effect[0] == "Send" else effect[0] for effect in effects))
    event = received.kind if received else step.kind, before.leads, done
    if not cluster.is_up(step.node):
        if sent and "Save" not in done:
            yield Family.FAULT, ("crash", event)
    elif received and content is None and "Save" in done and group_of(step.subject.source) == group_of(step.node):
        yield Family.OWN_MESSAGE, (event, is_late, frozenset(cluster.crossing.values()))
    elif is_late and ("Save" in done or "Answer" in done):
        yield Family.FAULT, ("late", event)
    elif step.kind is Kind.START:
        yield Family.FAULT, ("restart", frozenset(cluster.crossing.values()))
    else:
        yield Family.EVENT, event

    others = {name: guesses[name] for name in cluster.groups[group_of(step.node)] if name != step.node}
    if "Answer" in done and any(other.leads and other.term < after.term for other in others.values()):
        yield Family.TWO_LEADERS, event
    yield from _divergence(before, after)
    if after.leads and not before.leads:
        yield from _figure_8(before, others.values())
    if isinstance(content, AppendEntries) and any(isinstance(message, Appended) for message in sent):
        matched = content.previous_index + len(content.entries)
        if matched < min(content.commit_index, before.last_entry[1]) and before.last_entry[0] < content.term:
            yield Family.SUSPICION, "is told of commits beyond the entries that it has compared"
    for suspicion in _suspicions(cluster, step.node, before, after, others):
        yield Family.SUSPICION, suspicion
    if _votes_for_worse_log(before, content, sent):
        yield Family.SUSPICION, "votes for a less up-to-date log"


def _divergence(before: Guess, after: Guess) -> Iterator[Feature]:
    """Yield the stages on the way to a re-elected leader for which its old acknowledgements are no longer true."""
    (_, length), (_, earlier_length) = after.last_entry, before.last_entry
    uncommitted = after.highest_heard - after.commit_index
    if after.highest_heard > before.highest_heard and uncommitted > 1 and after.commit_index == before.commit_index:
        yield Family.DIVERGENCE, ("a minority holds entries", min(4, uncommitted))
    if length < earlier_length:
        yield Family.DIVERGENCE, ("truncates its log", before.has_led)
    if after.last_entry != before.last_entry and after.highest_heard > length - after.leads >= 0:
        yield Family.DIVERGENCE, ("has outdated acknowledgements", after.leads, min(2, after.highest_heard - length))


def _figure_8(winner: Guess, others: Collection[Guess]) -> Iterator[Feature]:
    """Yield the stages of Figure 8 in the Raft paper that an election completes, by the number of entries at stake."""
    if stranded := max((other.stranded for other in others), default=0):
        yield Family.DIVERGENCE, ("replaces a leader with stranded entries", stranded.bit_length())
    if winner.stranded and any(other.last_entry[0] > winner.last_entry[0] for other in others):
        yield Family.SUSPICION, ("leads with entries that a rival could overwrite", winner.stranded.bit_length())


def _suspicions(cluster: Cluster, name: str, before: Guess, after: Guess, others: Mapping[str, Guess]) -> Iterator[str]:
    group, safety = group_of(name), cluster.safety

    committed = safety.shown.get((group, after.commit_index), {}).get(after.term)
    if committed and before.leads and after.commit_index > before.commit_index:
        holders = sum(other.acknowledged >= (after.term, after.commit_index) for other in others.values())
        if committed.term == after.term and 2 * (holders + 1) <= len(others) + 1:
            yield "commits without a majority"
        if any(committed.term < other.last_entry[0] < after.term for other in others.values()):
            yield "commits an old entry that a rival could overwrite"
    if after.term > before.term and after.acknowledged == before.acknowledged and after.last_entry < before.last_entry:
        yield "has lost entries"


def _votes_for_worse_log(voter: Guess, received: Any, sent: list[Any]) -> bool:
    is_worse = isinstance(received, RequestVote) and (received.last_term, received.last_index) < voter.last_entry
    return is_worse and any(isinstance(message, Vote) for message in sent)
