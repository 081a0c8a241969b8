"""Strict two-phase locking (2PL), and three ways of dealing with deadlock.

A read needs a shared lock and a write needs an exclusive lock. The locks are part of the transaction's session, so they
are released together when it commits or aborts. Requests wait in timestamp order, and the queue is re-examined after
every message. The subclasses differ only in `victim`, which chooses a transaction to abort when a request is blocked.

Sources: Eswaran, Gray, Lorie and Traiger (1976); Rosenkrantz, Stearns and Lewis (1978).
"""

from __future__ import annotations

from dataclasses import replace
from typing import Self

from distlib.node import Message, Send, Step, World
from distlib.transactions.isolation.protocol import Aborted, Database, Read, Write

SHARED, EXCLUSIVE = "shared", "exclusive"


def _mode(request: Read | Write) -> str:
    return SHARED if isinstance(request, Read) else EXCLUSIVE


class Locking(Database):
    """Strict two-phase locking in which a blocked request always waits, so that deadlocks are never resolved."""

    def on_message(self, client: str, message: Message) -> Step[Self]:
        if client in self.sessions and isinstance(message, Read | Write):
            return self.update(client, waiting=message).schedule()
        node, effects = super().on_message(client, message)
        node, more = node.schedule()  # a commit may have unblocked other requests
        return node, effects + more

    def schedule(self) -> Step[Self]:
        for client in self.queue():  # the waiting transactions, oldest first
            blockers = self.blockers(client)
            choices = [self.victim(client, blocker) for blocker in blockers]
            victims = [victim for victim in choices if victim]
            if not blockers:
                node, effects = self.grant(client)
            elif victims:
                node, effects = self.abort(victims[0])
            else:
                continue  # keep waiting
            node, more = node.schedule()
            return node, effects + more
        return self, ()

    def blockers(self, client: str) -> list[str]:
        mine, found = self.sessions[client], []
        key, mode = mine.waiting.key, _mode(mine.waiting)  # SHARED for a read
        for other, theirs in self.sessions.items():
            modes = [theirs.locks[key]] if key in theirs.locks else []
            if theirs.waiting and theirs.waiting.key == key:
                # An older request goes first, unless we already hold a lock on the row.
                is_ahead = self.older(other, client) and key not in mine.locks
                modes += [_mode(theirs.waiting)] if is_ahead else []
            if other != client and modes and EXCLUSIVE in (mode, *modes):
                found.append(other)  # only two shared locks are compatible
        return found

    def grant(self, client: str) -> Step[Self]:
        request, locks = self.sessions[client].waiting, self.sessions[client].locks
        if locks.get(request.key) != EXCLUSIVE:  # never downgrade a lock
            locks = locks | {request.key: _mode(request)}
        node = self.update(client, locks=locks, waiting=None)
        return Database.on_message(node, client, request)

    def abort(self, client: str) -> Step[Self]:
        # A victim that isn't waiting finds out when it sends its next request.
        reply = (Send(client, Aborted()),) if self.sessions[client].waiting else ()
        return replace(self, sessions=self.sessions - {client}), reply

    def victim(self, requester: str, blocker: str) -> str | None:
        """Return the transaction to abort when `blocker` blocks `requester`, or None to let the requester wait."""
        return None

    def older(self, first: str, second: str) -> bool:
        """Return whether the first transaction has a smaller timestamp than the second."""
        return bool(self.sessions[first].timestamp < self.sessions[second].timestamp)

    def queue(self) -> list[str]:
        """Return the transactions that are waiting for a lock, oldest first."""
        waiting = [client for client, session in self.sessions.items() if session.waiting]
        return sorted(waiting, key=lambda client: self.sessions[client].timestamp)

    def waits_for(self, client: str) -> set[str]:
        """Return the transactions that are reachable from this one in the wait-for graph."""
        reached: set[str] = set()
        frontier = [client]
        while frontier:
            waiter = frontier.pop()
            if self.sessions[waiter].waiting:
                new = [blocker for blocker in self.blockers(waiter) if blocker not in reached]
                reached.update(new)
                frontier += new
        return reached

    def label(self) -> str | tuple[str, str]:
        return (f"{len(self.queue())} waiting", "wait") if self.queue() else ""


class Detecting(Locking):
    """Deadlock detection: abort a transaction that is waiting for an older one on a cycle of the wait-for graph."""

    def victim(self, requester: str, blocker: str) -> str | None:
        on_cycle = requester in self.waits_for(blocker)
        return requester if on_cycle and self.older(blocker, requester) else None


class WoundWait(Locking):
    """Deadlock prevention: an older requester aborts the blocker, and a younger requester waits."""

    def victim(self, requester: str, blocker: str) -> str | None:
        return blocker if self.older(requester, blocker) else None


class WaitDie(Locking):
    """Deadlock prevention: an older requester waits, and a younger requester aborts."""

    def victim(self, requester: str, blocker: str) -> str | None:
        return None if self.older(requester, blocker) else requester


def no_deadlock(world: World) -> bool:
    """The wait-for graph has no cycle."""
    locking = [node for node in world.of(Database) if isinstance(node, Locking)]
    return not any(client in node.waits_for(client) for node in locking for client in node.queue())
