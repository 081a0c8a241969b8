"""Point at the snapshot when a run goes wrong after a server has restored or installed one.

A counterexample has been shrunk, so a restart or an installation that is still in it probably matters.
"""

from __future__ import annotations

from collections.abc import Iterator

from distlib.project._names import group_of
from distlib.project.hints._observation import repeated, replies
from distlib.project.hints.raft_snapshots import is_own
from distlib.project.hints.shard_events import requests
from distlib.project.hints.turns import Turn, _may_compact, turns
from distlib.project.messages import Appended, AppendEntries
from distlib.runtimes.trace import Kind, Trace


def installs(turn: Turn) -> bool:
    """Return whether a server seems to receive a snapshot: a student's own message that it acknowledges or so named."""
    if not is_own(turn.got, turn.source) or group_of(str(turn.source)) != group_of(turn.server):
        return False
    is_named = any(word in str(turn.got)[:20].lower() for word in ("snapshot", "install"))
    is_leader = any(each.told(AppendEntries) for each in turn.past[-1:])
    return any(ack.index for _, ack in turn.told(Appended)) or (is_named and not is_leader)


def restores(trace: Trace) -> Iterator[Turn]:
    """Yield the turns in which a server may have replaced its state with a snapshot."""
    if not _may_compact(trace):
        return
    for turn in turns(trace):
        if installs(turn) or (turn.kind is Kind.START and turn.got is not None and _held_entries(turn)):
            yield turn


def _held_entries(turn: Turn) -> bool:
    """Return whether a restarting server may have had a snapshot, which excludes one that has had no entries."""
    return turn.servers == 1 or any(each.told(Appended) or each.told(AppendEntries) for each in turn.past)


def _describe(turn: Turn) -> str:
    """Say how a server came by its state."""
    if turn.kind is Kind.START:
        return f"{turn.server} restarts, when its saved state may already include a snapshot"
    return f"{turn.server} receives what looks like a snapshot from {turn.source}"


def _whole_state(trace: Trace) -> str:
    """List what a snapshot must contain, given the operations in this run."""
    names = {event.value.operation[0] for event in requests(trace)}
    parts = ["the values", "the last reply to each client"]
    parts += ["the owner of each key", "the pending handoffs"] if "move" in names else []
    parts += ["the locks", "the record of finished swaps"] if "swap" in names else []
    return f"{', '.join(parts[:-1])} and {parts[-1]}"


def _incomplete(trace: Trace, turn: Turn) -> str:
    """Return the guess that the snapshot restored in this turn lacks part of the state."""
    return (
        f"This happens after {_describe(turn)}, so the snapshot is the likely cause. Check that it contains "
        f"{_whole_state(trace)}, and that you restore all of it, both in `on_start` and when you install one."
    )


def explain(trace: Trace) -> str:
    """Return a hint if a wrong reply may depend on a state that came from a snapshot, or ""."""
    told, found = replies(trace), [*restores(trace)]
    if not told:
        return ""
    last = told[-1]
    groups = {group_of(reply.sent.node) for reply in told}
    suspects = [turn for turn in found if turn.server == last.sent.node]
    if not suspects and (len(groups) > 1 or any(installs(turn) for turn in found)):
        suspects = [turn for turn in found if turn.server in {reply.sent.node for reply in told}]
    if not suspects:
        return ""
    turn = suspects[-1]
    if repeated(trace, last):
        return (
            f"This happens after {_describe(turn)}, so the snapshot probably lacks the deduplication table. Store the "
            "last reply to each client in the snapshot, and restore it along with the values."
        )
    return _stale(suspects) or _incomplete(trace, turn)


def _stale(found: list[Turn]) -> str:
    """Return a hint if a server receives a snapshot that ends before entries which it has acknowledged, or ""."""
    for turn in found:
        held = max((ack.index for each in turn.past for _, ack in each.told(Appended, turn.term)), default=0)
        for _, ack in turn.told(Appended, turn.term):
            if ack.index < held:
                return (
                    f"{turn.server} has acknowledged entry {held} when it receives what looks like an older snapshot, "
                    f"which ends at entry {ack.index}. Installing it has probably rolled back the server's state. "
                    "Ignore a snapshot unless it ends after your commit index."
                )
    return ""


def explain_endless(trace: Trace) -> str:
    """Return a hint if a snapshot may be the reason why the servers never agree on their logs, or ""."""
    for turn in turns(trace) if _may_compact(trace) else ():
        if turn.kind is Kind.START and any(installs(each) and each.told(Appended) for each in turn.past):
            return (
                f"{turn.server} acknowledges what looks like a snapshot and later restarts, so it may have lost that "
                "snapshot. Do you save a snapshot before you acknowledge it?"
            )
    return _stale([*restores(trace)])


def explain_waiting(trace: Trace) -> str:
    """Return a hint if a server that now leads has restored its state from a snapshot, or ""."""
    every = [*turns(trace)]
    leaders = {group_of(turn.server): turn.server for turn in every if turn.told(AppendEntries) or turn.servers == 1}
    suspects = [turn for turn in restores(trace) if turn.server in leaders.values()]
    return _incomplete(trace, suspects[-1]) if suspects else ""
