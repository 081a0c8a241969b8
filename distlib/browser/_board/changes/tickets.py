"""Three patches for the tally that checks fencing tokens only on writes.

The two that can be broken start in the middle of a run, and their desks give up when refused. That keeps their games
small enough to compute in advance, and neither attack depends on it.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import Tickets, office
from distlib.node import CancelTimer, Message, Send, Step, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")
runs: Any = import_module("distlib.consistency.leader_election.runs")


@dataclass(frozen=True)
class _Check(Message):
    """A worker's request to check that its lease is still valid."""

    token: int


@dataclass(frozen=True)
class _Verdict(Message):
    """The lock service's reply to `_Check`."""

    token: int
    is_valid: bool


class _OneShotDesk(office.Worker):  # type: ignore[misc]
    """A worker that writes as soon as it has read, and gives up if it is refused."""

    def on_count(self, disk: str, token: int, count: int) -> Any:
        return self.ask("disk", office.Write(token, count + 1)) if self.waits_for(office.Read, token) else (self, ())

    def on_refused(self, disk: str, token: int) -> Step[Any]:
        return self.give_up() if self.waits_for(office.Write, token) else (self, ())

    def give_up(self) -> Step[Any]:
        node: Any = self
        return replace(node, jobs=0, asks=None), (CancelTimer("again"),)


class _AnsweringLock(office.Lock):  # type: ignore[misc]
    """A lock service that tells a worker whether its lease is still valid."""

    def on_message(self, source: str, message: Message) -> Any:
        if not isinstance(message, _Check):
            return super().on_message(source, message)
        is_valid = (source, message.token) == (self.holder, self.token)
        return self, (Send(source, _Verdict(message.token, is_valid)),)


@dataclass(frozen=True)
class _CheckingDesk(_OneShotDesk):
    """A worker that checks its lease between reading and writing, and gives up if the lease has expired."""

    seen: int = 0

    def on_count(self, disk: str, token: int, count: int) -> Any:
        if not self.waits_for(office.Read, token):
            return self, ()
        return replace(self, seen=count).ask("lock", _Check(token))

    def on_message(self, source: str, message: Message) -> Any:
        if not isinstance(message, _Verdict):
            return super().on_message(source, message)
        if not self.waits_for(_Check, message.token):
            return self, ()
        return self.ask("disk", office.Write(self.token, self.seen + 1)) if message.is_valid else self.give_up()


@dataclass(frozen=True)
class _LastReaderTally(mistakes.WriteDisk):  # type: ignore[misc]
    """A disk that also refuses a new write unless it comes from the worker whose read arrived last."""

    reader: str = ""

    def on_read(self, worker: str, token: int) -> Step[Any]:
        return replace(self, reader=worker), (Send(worker, office.Count(token, self.count)),)

    def on_write(self, worker: str, token: int, count: int) -> Any:
        if worker != self.reader and token != self.written:
            return self, (Send(worker, office.Refused(token)),)
        return super().on_write(worker, token, count)


def _holder_is_up_to_date(world: World) -> bool:
    """The lease holder hasn't been sent a stale tally that it could still increment and write back."""
    lock: Any = world.nodes["lock"]
    tally: Any = world.nodes["disk"]
    if not lock.holder or lock.token <= tally.written:
        return True
    desk: Any = world.nodes[lock.holder]
    if desk.waits_for(office.Read, lock.token):
        return all(message != office.Count(lock.token, tally.count - 1) for _, _, message in world.in_flight)
    return not desk.waits_for(office.Write, lock.token) or bool(desk.asks[1].count > tally.count)


def _ann_is_checking() -> dict[str, Any]:
    """Return a game that starts when Ann has read the tally, and is won as soon as a lost update is within reach."""
    nodes = runs.office(mistakes.WriteDisk, _AnsweringLock, _OneShotDesk)
    nodes["ann"] = runs.office(worker=_CheckingDesk)["ann"]
    lock, _ = nodes["lock"].on_acquire("ann", 0)
    start = {"ann": replace(nodes["ann"], token=1).ask("lock", _Check(1)), "lock": (lock, (lock.expiry(),))}
    claims = {"nothing lost": office.nothing_lost, "no stale read": _holder_is_up_to_date}
    return {"nodes": nodes, "start": start, "always": claims}


def _both_are_reading() -> dict[str, Any]:
    """Return a game that starts when Ann's lease has expired, Bob has the next one, and both reads are in flight."""
    nodes = runs.office(_LastReaderTally, worker=_OneShotDesk)
    start = {
        "ann": replace(nodes["ann"], token=1).ask("disk", office.Read(1)),
        "bob": replace(nodes["bob"], token=2).ask("disk", office.Read(2)),
        "lock": (replace(nodes["lock"], token=2, holder="bob"), ()),
    }
    return {"nodes": nodes, "start": start}


class _OneShotTickets(Tickets):
    """Shows desks that write as soon as they have read, and that may give up."""

    def value_read(self, name: str, world: World) -> int | None:
        desk: Any = world.nodes[name]
        return super().value_read(name, world) if desk.asks else None

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return Label("gave up") if isinstance(node, _OneShotDesk) and not node.jobs else super().status(name, world)

    def explain(self, step: Happening) -> str:
        if isinstance(step.subject, office.Refused) and not step.is_ignored:
            return f"{step.name.title()} hears that the write was refused, and gives up."
        if isinstance(step.subject, office.Count) and not step.is_ignored:
            value = step.subject.count
            return f"{step.name.title()} works out that {value} + 1 = {value + 1}, and sends the write."
        return super().explain(step)


class _CheckedTickets(_OneShotTickets):
    """Shows Ann's question to the lock, and its answer."""

    def value_read(self, name: str, world: World) -> int | None:
        desk: Any = world.nodes[name]
        return int(desk.seen) if desk.waits_for(_Check, desk.token) else super().value_read(name, world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if stake.tone == "good" and not _holder_is_up_to_date(world):
            return stake._replace(note="The answer in flight to Bob is now stale.", tone="wait")
        return stake

    def message(self, message: Any) -> Label:
        if isinstance(message, _Verdict):
            return Label("Still yours", "good") if message.is_valid else Label("Expired", "bad")
        return Label("Still mine?") if isinstance(message, _Check) else super().message(message)

    def explain(self, step: Happening) -> str:
        lock: Any = step.before.nodes["lock"]
        clerk = step.name.title()
        match step.subject:
            case _Check(token=token) if lock.holder and token == lock.token:
                return f"At this moment, the lease is still {lock.holder.title()}’s, and the lock says so."
            case _Check():
                return "That lease has ended, and the lock says so."
            case _ if step.is_ignored:
                return super().explain(step)
            case _Verdict(is_valid=False):
                return f"The check pays off: {clerk} writes nothing, and gives up."
            case _Verdict(token=token) if not lock.holder or token != lock.token:
                return f"That was true when the lock said it. {clerk} believes it, and sends the write."
            case _Verdict():
                return f"Reassured, {clerk} sends the write."
        return super().explain(step)


class _LastReaderTickets(_OneShotTickets):
    """Shows who read the tally last."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "disk":
            return Label(f"last read by {node.reader.title()}" if node.reader else "not read yet")
        return super().status(name, world)

    def stake(self, world: World) -> Stake:
        tally: Any = world.nodes["disk"]
        stake = super().stake(world)
        if tally.reader and not tally.writes:
            return stake._replace(note=f"{tally.reader.title()} read last, so only {tally.reader.title()} may write.")
        return stake

    def explain(self, step: Happening) -> str:
        tally: Any = step.before.nodes["disk"]
        sender = str(step.source).title()
        match step.subject:
            case _ if step.is_ignored:
                return super().explain(step)
            case office.Read():
                return f"It answers {tally.count}, and notes that {sender} is now the last reader."
            case office.Write(token=token) if step.source != tally.reader and token != tally.written:
                return f"{tally.reader.title()} read the tally last, so {sender}’s write is refused."
            case office.Write(token=token, count=count) if token > tally.written and count <= tally.count:
                return "Bob is the last reader, but his write comes from an earlier read. It erases Ann’s sale."
            case office.Write(token=token) if token > tally.written:
                return f"{sender} read the tally last, so the sale is counted."
        return super().explain(step)


class _FencedTickets(Tickets):
    """The story of the chapter's own disk, which records the tokens of reads."""

    triumph = "No accepted sale is lost"


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Check the lease first",
            boast="Ann dawdled until her lease expired. Now she checks it first, so that’s that.",
            last_word="The lease was valid when she checked. Perhaps if she checked twice?",
            is_hotfix=True,
            symbol="lock",
            rule="Just before writing, Ann asks the lock whether her lease is still valid. If it isn’t, she gives up.",
            so_far="Ann has the lease, has read 0 and is checking with the lock, while Bob is asking for his turn.",
            hint="How long does “Still yours” stay true?",
            why=(
                "Ann’s lease expired after her check, so Bob read 0 before her write arrived, and then overwrote her "
                "sale. However late you check, a gap remains, known as a time-of-check to time-of-use race."
            ),
            display=_CheckedTickets(),
            arguments=_ann_is_checking(),
        ),
        Change(
            title="Trust the last reader",
            boast="The last one to read has the latest number. What could be simpler?",
            last_word="He was the last to read. Nobody said he had to look at the answer.",
            symbol="person",
            rule="Every time a “Read” arrives, the tally notes its sender. Only the latest reader may write.",
            so_far=(
                "Ann doesn’t know that her lease has expired. Bob has the next one, and both have asked to read the "
                "tally."
            ),
            hint="“Resend” delivers a message twice. Can Bob become the last reader again after sending his write?",
            why=(
                "A duplicate of Bob’s read made him the last reader again, so his stale write got in and erased Ann’s "
                "sale. The tally knew who had asked last, but not what he had seen."
            ),
            display=_LastReaderTickets(),
            arguments=_both_are_reading(),
        ),
        Change(
            title="Note the reader’s token",
            boast="Tokens on reads? Reading never hurt anyone, but it’s your patch.",
            last_word="So the fence has to go all the way round. I’ll make a note.",
            symbol="shield",
            rule="The tally notes the token on each read, and refuses lower tokens from then on.",
            so_far="Ann read 0 and sent her write, but her lease has expired. Bob has the next one, with token 2.",
            why=(
                "Bob’s read fences off Ann’s token, so she can’t change the tally behind his back. Every write "
                "that gets in is therefore based on the latest count, and erases nothing."
            ),
            display=_FencedTickets(),
            arguments={"nodes": runs.office()},
            rematch=(
                Move("deliver ann>lock Acquire"),
                Move("deliver lock>ann Granted"),
                Move("deliver ann>disk Read"),
                Move("deliver disk>ann Count"),
                Move("timer ann 0"),
                Move("timer lock"),
                Move("deliver bob>lock Acquire"),
                Move("deliver lock>bob Granted"),
                Move("deliver bob>disk Read", "Bob reads 0, just as Ann did. This time, the tally notes his token 2."),
                Move("deliver ann>disk Write", "Last time, this write slipped in. Now Bob’s read has shut it out."),
                Move("deliver disk>ann Refused", "Ann’s sale isn’t lost: she knows that she must try again."),
                Move("deliver disk>bob Count", "Bob hears 0, and that’s still true."),
                Move("timer bob 0", "He sends his write, with the newest token."),
                Move("deliver bob>disk Write", "Bob’s write erases nothing, and Ann will add her sale on top of it."),
            ),
        ),
    ),
}
