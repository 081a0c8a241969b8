"""Check the safety properties in Figure 3 of the Raft paper, as far as the given messages reveal them.

An `AppendEntries` message shows a part of its sender's log, and says how much of that log is committed. Comparing these
glimpses exposes a bug long before a client could notice it, and needs no knowledge of the servers' fields.
"""

from __future__ import annotations

from copy import copy
from itertools import permutations
from typing import Any

from distlib.project._names import group_of
from distlib.project.messages import AppendEntries, Entry, promise

BAD_ELECTION = "election"
"""A term has two leaders or one without a majority, or a server has voted twice. The hints describe which it is."""


class RaftSafety:
    """What the messages of a run have revealed about its elections and logs. Each replica group has its own keys."""

    def __init__(self, group_size: int) -> None:
        self.group_size = group_size
        self.promises: dict[tuple[str, int, str], str] = {}
        """The leader of each term and every server's vote in it. See `messages.promise`."""
        self.shown: dict[tuple[str, int], dict[int, Entry]] = {}
        """For each index, the entry that each term's leader has sent for it."""
        self.commit_indexes: dict[tuple[str, int], int] = {}
        """The highest commit index that each term's leader has announced."""

    def copy(self) -> RaftSafety:
        """Return an independent copy. The inner dictionaries are shared, because they are never modified."""
        other = copy(self)
        other.promises, other.shown = self.promises.copy(), self.shown.copy()
        other.commit_indexes = self.commit_indexes.copy()
        return other

    def observe(self, source: str, target: str, message: Any) -> str:
        """Record a message that is being sent. Return a description of the property that it violates, or ""."""
        promised = promise(source, target, message)
        if not promised:
            return ""
        key, server = promised
        is_new = key not in self.promises
        if self.promises.setdefault(key, server) != server:
            return BAD_ELECTION
        if is_new and isinstance(message, AppendEntries) and self._lacks_votes(source, message.term):
            return BAD_ELECTION
        return self._observe_log(group_of(source), message) if isinstance(message, AppendEntries) else ""

    def _lacks_votes(self, leader: str, term: int) -> bool:
        """Return whether a leader lacks a majority. If it has no `Vote` at all, the store may have its own message."""
        voters = {voter for (_, when, voter), chosen in self.promises.items() if (when, chosen) == (term, leader)}
        return 1 < len(voters - {"leader"} | {leader}) <= self.group_size // 2

    def _observe_log(self, group: str, message: AppendEntries) -> str:
        term, changed = message.term, []
        for index, entry in enumerate(message.entries, message.previous_index + 1):
            shown = self.shown.get((group, index), {})
            if not isinstance(entry, Entry) or shown.get(term) is entry:
                continue
            if shown.get(term, entry) != entry:
                return (
                    f"Leader Append-Only is violated: as the leader of term {term}, {self._leader(group, term)} sends "
                    f"two different entries for index {index}."
                )
            self.shown[group, index] = shown | {term: entry}
            changed.append(index)
        committed = self.commit_indexes.get((group, term), 0)
        if message.commit_index > committed:
            self.commit_indexes[group, term] = message.commit_index
            changed += [index for other, index in self.shown if other == group and committed < index]
        return next(filter(None, (self._conflict_at(group, index) for index in changed)), "")

    def _conflict_at(self, group: str, index: int) -> str:
        for (term, entry), (later_term, rival) in permutations(self.shown[group, index].items(), 2):
            if later_term < term or rival == entry:
                continue
            leader, later_leader = self._leader(group, term), self._leader(group, later_term)
            if self.commit_indexes.get((group, term), 0) >= index:
                return (
                    f"State Machine Safety is violated: in term {term}, {leader} announces that index {index} is "
                    f"committed, and its entry there is from term {entry.term}. In term {later_term}, {later_leader} "
                    f"leads with a different entry at that index, from term {rival.term}."
                )
            if rival.term == entry.term:
                return (
                    f"Log Matching is violated: {leader} in term {term} and {later_leader} in term {later_term} send "
                    f"different entries for index {index}, although both entries are from term {entry.term}."
                )
        return ""

    def _leader(self, group: str, term: int) -> str:
        return self.promises[group, term, "leader"]
