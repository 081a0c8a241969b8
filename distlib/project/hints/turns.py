"""Split a run into turns, the input to the hint rules. In one turn, a server handles one event and produces effects."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from distlib.project._names import group_of, is_server
from distlib.project.messages import AppendEntries, Entry
from distlib.runtimes.trace import Kind, Trace

_DEFAULT_LONGEST = 100
"""The value of `longest` in the scenarios that don't test compaction."""


class Turn(NamedTuple):
    """One call of a handler: the event, the log before and after it, the messages sent, and whether a timer was set.

    `commits` is the new value of the server's `commit_index` if it has increased, and 0 otherwise. `term` is the
    highest term that the server must have adopted: one in a message that it has sent, or in an `AppendEntries` that it
    has received since it last started. `past` holds its earlier turns, and `servers` is the size of its replica group.
    """

    server: str
    kind: Kind
    got: Any
    source: str | None
    before: dict[int, Entry] | None
    after: dict[int, Entry] | None
    sent: list[tuple[str | None, Any]]
    waits: bool
    term: int
    past: list[Turn]
    servers: int
    commits: int

    def told(self, kind: type, term: int | None = None) -> list[tuple[str | None, Any]]:
        """Return (target, message) for each message of type `kind` sent in this turn, optionally only for `term`."""
        return [(to, one) for to, one in self.sent if isinstance(one, kind) and term in (None, getattr(one, "term", 0))]


def turns(trace: Trace) -> Iterator[Turn]:
    """Yield the turns of all servers in the order in which they happened."""
    effects, past = defaultdict(list), defaultdict[str, list[Turn]](list)
    count = Counter(group_of(name) for name in trace.names if is_server(name))
    for event in trace:
        effects[event.cause].append(event)
    states: list[Any] = [event.state for event in trace if hasattr(event.state, "look")]
    entries = [event for event in trace.of(Kind.SEND) if isinstance(event.value, AppendEntries) and event.value.entries]
    is_seen = not entries or any(
        state.look("log") for state in dict.fromkeys(states)
    )  # otherwise the log is in another field
    is_seen = is_seen and not _may_compact(trace)
    log_in, commit_index_in = cache(log_of), cache(_commit_index)  # each look is a call to the student's process
    for event in trace:
        state: Any = event.state
        if hasattr(state, "look"):
            own, mine = effects[event.number], past[event.node]
            sent = [(each.peer, each.value) for each in own if each.kind is Kind.SEND]
            waits = any(each.kind is Kind.SET_TIMER for each in own)
            term = _adopted_term(mine, restarts=event.kind is Kind.START)
            before, after = mine[-1].after if mine else {}, log_in(state) if is_seen else None
            stimulus = event.node, event.kind, event.value, event.peer
            committed, commit_index = max([0, *(each.commits for each in mine)]), commit_index_in(state)
            commits = commit_index if commit_index is not None and commit_index > committed else 0
            servers = count[group_of(event.node)]
            turn = Turn(*stimulus, before, after, sent, waits, term, mine, servers, commits)
            yield turn
            past[event.node] = [*mine, turn]


def _adopted_term(past: list[Turn], restarts: bool) -> int:
    """Return the highest term that a server must have adopted. It may forget one that it has told no other server."""
    sent = [getattr(message, "term", 0) for turn in (past if restarts else past[-1:]) for _, message in turn.sent]
    if restarts or not past:
        return max(sent, default=0)
    return max(past[-1].term, past[-1].got.term if isinstance(past[-1].got, AppendEntries) else 0, *sent)


def _commit_index(server: Any) -> int | None:
    """Return a server's commit index, or None if no field has one of the usual names."""
    values = (server.look(name) for name in ("commit_index", "commit", "committed", "commitIndex"))
    return next((value for value in values if type(value) is int), None)


def _may_compact(trace: Trace) -> bool:
    """Return whether any log in a run may have grown beyond `longest` entries."""
    servers: list[Any] = [event.state for event in trace.of(Kind.START) if is_server(event.node)]
    longest = servers[0].look("longest") if servers else None
    sent = [event.value for event in trace.of(Kind.SEND)]
    lengths = [one.previous_index + len(one.entries) for one in sent if isinstance(one, AppendEntries)]
    if not lengths:  # a single server sends no entries, but it appends about one for each message that it receives
        lengths = [sum(is_server(event.node) for event in trace.of(Kind.DELIVER)) + 1]
    return isinstance(longest, int) and longest < min(max(lengths), _DEFAULT_LONGEST)


def log_of(server: Any) -> dict[int, Entry] | None:
    """Return the entries of a server's `log` by index, or None if it is compacted or isn't a tuple of `Entry`."""
    log = server.look("log") or ()
    if server.look("longest") in (0, 1) or not isinstance(log, tuple):
        return None
    return {entry.index: entry for entry in log} if all(isinstance(entry, Entry) for entry in log) else None
