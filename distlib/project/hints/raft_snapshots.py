"""What a server says of its log or its reign, held against what it had said before: for help in steps 5 and 6.

There the logs are cut short, and some messages are the student's own. So a log is known here only from the given
messages: what a server has confirmed, and what it has sent as a leader.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from distlib.project._names import group_of, is_server
from distlib.project.hints.turns import Turn, turns
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote
from distlib.runtimes.trace import Event, Kind, Trace

SAVE_FIRST = "Put it into a `Save`, and the `Save` before the `Send`: a crash may fall between any two effects."
GIVEN = Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote


@dataclass
class Known:
    """What a server must have in its log: terms by index, and in which term it last said so. And what came since."""

    log: dict[int, int] = field(default_factory=dict)
    term: int = 0
    crashed: bool = False
    caught_up: str | None = None
    """Who sent what it had cut off."""

    def last(self) -> tuple[int, int]:
        """Return the term and the index of the last entry."""
        return (self.log[max(self.log)], max(self.log)) if self.log else (0, 0)

    def take(self, got: AppendEntries) -> None:
        """Put entries where they belong; what differs behind them is gone."""
        for index, term in ((got.previous_index, got.previous_term), *((one.index, one.term) for one in got.entries)):
            if index and self.log.get(index) != term:
                self.log = {place: old for place, old in self.log.items() if place < index} | {index: term}

    def learn(self, turn: Turn) -> None:
        """Take over what a turn says. What it may have changed without a word is not known any more."""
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
    """Return whether a server got a message of a kind that is not given, from another one."""
    return bool(source and is_server(source)) and not isinstance(message, GIVEN)


def explain(trace: Trace) -> str:
    """Return what is said of the first server that contradicts itself, or nothing."""
    known = defaultdict[str, Known](Known)
    for turn in turns(trace):
        if said := next(contradictions(turn, known[turn.server]), ""):
            return said
        known[turn.server].learn(turn)
    return next((said for event in trace.of(Kind.SEND) if (said := early_read(trace, event))), "")


def contradictions(turn: Turn, known: Known) -> Iterator[str]:
    """What a server says of its log, and should not."""
    who, got, (term, index) = turn.server, turn.got, known.last()
    ends = [(one.last_term, one.last_index) for _, one in turn.told(RequestVote)]
    if isinstance(got, RequestVote) and turn.told(Vote):
        ends.append((got.last_term, got.last_index))
    yes = [one.index for _, one in turn.told(Appended)]
    place, was = (got.previous_index, got.previous_term) if isinstance(got, AppendEntries) else (0, 0)
    lacks = bool(yes) and max(yes) < place and known.log.get(place) in (0, was)
    if known.crashed and (lacks or any(end < (term, index) for end in ends)):
        yield (
            f"{who} had entry {index}, and after a crash it has not. Save the log, and from step 5 on what you have "
            f"cut off or got instead of it. `on_start` takes all of that up. {SAVE_FIRST}"
        )
    if known.caught_up and any(end < (term, index) for end in ends):
        yield (
            f"{who} had confirmed entry {index}. Then it got from {known.caught_up} what that one had cut off, which "
            f"ends earlier, and now entry {index} is gone. Keep what your log has behind that, if the entry at its end "
            "is the same."
        )
    if known.caught_up and known.log and any(one.last_index > index for _, one in turn.told(RequestVote)):
        yield (
            f"{who} says that its log ends later than with entry {index}, and it has never got more. It counts some "
            f"entries twice: those that {known.caught_up} had cut off are still in its log. Keep only what lies behind "
            "the end of what you get, and only if the entry there is the same."
        )
    if yes and max(yes) >= place and (known.log.get(place) or was) != was:
        yield (
            f"{who} says that its log is like the leader's, but its entry {place} is another. Compare the previous "
            "entry, its index and its term, also if it is the last one that was cut off."
        )
    told = [(one.previous_index, one.previous_term) for _, one in turn.told(AppendEntries)]
    for place, said in (*told, *((one.last_index, one.last_term) for _, one in turn.told(RequestVote))):
        if (known.log.get(place) or said) != said:
            yield (
                f"{who} says that its entry {place} is of term {said}, and it was of term {known.log[place]}. If you "
                "cut a log off, keep the index and the term of the last entry that goes: the others compare both."
            )


def early_read(trace: Trace, answer: Event) -> str:
    """Return why a leader may not answer a read yet, or nothing."""
    if not isinstance(answer.value, Answer) or answer.cause is None:
        return ""
    who, client, cause = answer.node, answer.peer, trace[answer.cause]
    heard = [event for event in trace.of(Kind.DELIVER, node=who) if event.number <= cause.number]
    asked = [event for event in heard if event.peer == client and isinstance(event.value, Request)
             and event.value.serial == answer.value.serial and event.value.operation[0] == "read"]  # fmt: skip
    if not asked:
        return ""
    if is_own(cause.value, cause.peer) and group_of(str(cause.peer)) == group_of(who):
        said = [event.number for event in trace.of(Kind.SEND, node=str(cause.peer)) if event.value == cause.value]
        if not any(asked[0].number < number < cause.number for number in said):
            return (
                f"{who} answers {client}'s read, for {cause.peer} has said that {who} leads. But it had said so before "
                f"{client} asked, and another may lead since then. Number your questions, and count only those who "
                "answer the one that you have asked for this read."
            )
    spoke = [event.value for event in trace.of(Kind.SEND, node=who)
             if isinstance(event.value, AppendEntries) and event.number < answer.number]  # fmt: skip
    term = max((one.term for one in spoke), default=0)
    own = min((entry.index for one in spoke for entry in one.entries if entry.term == term), default=None)
    sure = [event for event in heard if isinstance(event.value, Appended) and event.value.term == term]
    if spoke and (own is None or not any(event.value.index >= own for event in sure)):
        return (
            f"{who} leads term {term}, and answers {client}'s read before it knows what earlier leaders have "
            "committed. Begin your reign with an entry that asks for nothing, and answer reads once it is committed."
        )
    return ""
