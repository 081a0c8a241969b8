"""Guess a server's term, role and log from the messages that it sends and receives."""

from __future__ import annotations

from typing import Any, NamedTuple

from distlib.project.messages import Appended, AppendEntries, Entry, Request, RequestVote
from distlib.runtimes.trace import Kind


class Guess(NamedTuple):
    """What a server's messages suggest about its state. A wrong guess can weaken the search, but not its verdict."""

    term: int = 0
    leads: bool = False
    has_led: bool = False
    last_entry: tuple[int, int] = 0, 0
    """The term and index at which its log ends."""
    acknowledged: tuple[int, int] = 0, 0
    """The latest term in which it has acknowledged entries, and the highest index."""
    commit_index: int = 0
    highest_heard: int = 0
    """The highest index that any follower has ever acknowledged to it."""
    stranded: int = 0
    """How many requests it has received as a leader since a follower last acknowledged anything."""


def updated(guess: Guess, kind: Kind, received: Any, sent: list[Any]) -> Guess:
    """Return the guess after a step of this kind, in which the server received and sent these messages."""
    term, leads, has_led, last_entry, acknowledged, commit_index, highest_heard, stranded = guess
    if kind is Kind.START:
        leads, commit_index = False, 0
    if getattr(received, "term", 0) > term:
        term, leads = received.term, False
    if isinstance(received, Appended):
        highest_heard, stranded = max(highest_heard, received.index), 0
    stranded += leads and isinstance(received, Request)
    for message in sent:
        if isinstance(message, AppendEntries):
            term, leads, has_led = message.term, True, True
            last_entry, commit_index = max(last_entry, _end_of(message)), max(commit_index, message.commit_index)
        elif isinstance(message, RequestVote):
            term, leads, last_entry = message.term, False, (message.last_term, message.last_index)
        elif isinstance(message, Appended) and (message.term, message.index) > acknowledged:
            term, leads, acknowledged = message.term, False, (message.term, message.index)
            if isinstance(received, AppendEntries) and received.entries and message.index == _end_of(received)[1]:
                last_entry = _end_of(received)
    return Guess(term, leads, has_led, last_entry, acknowledged, commit_index, highest_heard, stranded)


def _end_of(message: AppendEntries) -> tuple[int, int]:
    """Return the term and index of the last entry that a message mentions."""
    last = message.entries[-1] if message.entries else None
    return last.term if isinstance(last, Entry) else message.previous_term, message.previous_index + len(
        message.entries
    )
