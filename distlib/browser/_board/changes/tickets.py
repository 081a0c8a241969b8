"""Two hotfixes for the Ferris wheel's counter: a counter that consults the lock, and a write that needs no read."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.tickets import Tickets, head_count, office
from distlib.node import Message, Send, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")

GHOST = "A ghost on the Ferris wheel"
"""The headline for a rider who is counted twice."""


@dataclass(frozen=True)
class _Check(Message):
    """The counter's request that the lock validate a write's token. It carries the write, which the reply echoes."""

    worker: str
    token: int
    count: int


@dataclass(frozen=True)
class _Verdict(Message):
    """The lock's reply, which says whether the token was current when the question arrived."""

    check: _Check
    is_good: bool


@dataclass(frozen=True)
class _ConsultedLock(office.Lock):  # type: ignore[misc]
    """A lock that answers questions about tokens, and keeps one worker waiting. Only its first lease expires."""

    waiting: str = ""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Check):
            is_good = (message.worker, message.token) == (self.holder, self.token)
            return self, (Send(source, _Verdict(message, is_good)),)
        return super().on_message(source, message)

    def on_acquire(self, worker: str, last: int) -> Any:
        lock = replace(self, waiting=worker)
        return (lock, ()) if self.holder else lock.pass_on()

    def on_release(self, worker: str, token: int) -> Any:
        return self.pass_on() if (worker, token) == (self.holder, self.token) else (self, ())

    def on_timer(self, over: str) -> Any:
        return self.pass_on() if self.token == 1 else (self, ())

    def pass_on(self) -> Any:
        """End the current lease, and grant the next one if a worker is waiting."""
        lock: Any = self
        if not self.waiting:
            return replace(lock, holder=""), ()
        grant = Send(self.waiting, office.Granted(self.token + 1))
        return replace(lock, token=self.token + 1, holder=self.waiting, waiting=""), (grant,)


@dataclass(frozen=True)
class _AskingCounter(office.Disk):  # type: ignore[misc]
    """A counter that accepts a write once the lock has approved its token. Both added fields are ghost state."""

    accepted: tuple[_Check, ...] = ()
    has_shown_zero: bool = False

    def on_read(self, worker: str, token: int) -> Any:
        counter = replace(self, has_shown_zero=self.has_shown_zero or not self.count)
        return counter, (Send(worker, office.Count(token, self.count)),)

    def on_write(self, worker: str, token: int, count: int) -> Any:
        return self, (Send("lock", _Check(worker, token, count)),)

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Verdict):
            return super().on_message(source, message)
        check = message.check
        if not message.is_good:
            return self, (Send(check.worker, office.Refused(check.token)),)
        counter = replace(self, accepted=(*self.accepted, check))
        return counter.write(check.worker, check.token, check.count)


class PromptDesk(office.Worker):  # type: ignore[misc]
    """A worker that writes as soon as it has read."""

    def on_count(self, disk: str, token: int, count: int) -> Any:
        return self.ask("disk", office.Write(token, count + 1)) if self.waits_for(office.Read, token) else (self, ())


class _PatientDesk(PromptDesk):
    """A worker for a network that loses nothing, so it sends each request only once."""

    def ask(self, whom: str, message: Message) -> Any:
        desk: Any = self
        return replace(desk, asks=(whom, message)), (Send(whom, message),)


def _bob_is_next() -> dict[str, Any]:
    """Return a game in which Ann's write is in flight, her lease is still running, and Bob is queuing for the lock."""
    ann, bob = _PatientDesk(token=1), _PatientDesk(asks=("lock", office.Acquire(0)))
    lock_type: Any = _ConsultedLock
    lock = lock_type(token=1, holder="ann", waiting="bob")
    return {
        "nodes": {"ann": ann, "bob": bob, "lock": lock, "disk": _AskingCounter()},
        "start": {"ann": ann.ask("disk", office.Write(1, 1)), "bob": (bob, ()), "lock": (lock, (lock.expiry(),))},
        "messages": "multiset",
        "always": {"Bob’s read stays true": _read_stays_true},
    }


def _read_stays_true(world: World) -> bool:
    """Ann's first write is never accepted once Bob has read 0, because that would cause a lost update."""
    (counter,) = world.of(_AskingCounter)
    return not (counter.has_shown_zero and any(check.token == 1 for check in counter.accepted))


class _Asking(Tickets):
    """Shows the counter's questions and the lock's answers."""

    goal = "Get a rider counted, then erased."

    def action(self, name: str, timer: Hashable, world: World) -> str:
        lock: Any = world.nodes["lock"]
        return super().action(name, timer, world) if lock.token == 1 else ""

    def status(self, name: str, world: World) -> Label:
        return Label("asks the lock first") if name == "disk" and not self.harm(world) else super().status(name, world)

    def writers(self, world: World) -> Sequence[str]:
        (counter,) = world.of(_AskingCounter)
        return [check.worker for check in counter.accepted]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Check):
            return Label(f"Is key {message.token} good?")
        if isinstance(message, _Verdict):
            key = f"Key {message.check.token}"
            return Label(f"{key} is good", "good") if message.is_good else Label(f"{key} has expired", "bad")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        lock: Any = step.before.nodes["lock"]
        match step.subject:
            case office.Write():
                return "It puts the write aside, and asks the lock about the key."
            case _Check(worker, token) if token == lock.token:
                return f"{worker.title()}’s key hasn’t expired, and the lock says so."
            case _Check():
                return "Ann’s key has expired, and the lock says so. Your old trick won’t work."
            case _Verdict(is_good=False):
                return "It refuses Ann’s late write and tells her to retry, so no rider is erased."
            case _Verdict(check) if self.harm(step.after):
                return f"It sets the count to 1 for {check.worker.title()}, although the count was 1 already."
            case _Verdict(check) if check.token < lock.token:
                return "The key was good when the lock answered. The counter accepts Ann’s write."
            case _Verdict(check):
                return f"The lock approves, so {check.worker.title()}’s rider is counted."
            case office.Acquire() if lock.holder:
                return "Ann will get a new key once Bob has finished."
            case "over" | office.Release(token=1) if lock.token == 1:
                return "Key 1 is no longer good, and the lock sends Bob key 2."
        return super().explain(step)

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "Checked, approved, stranded"


class _AddingCounter(mistakes.WriteDisk):  # type: ignore[misc]
    """A counter that adds the number in a write to its count, once for each token."""

    def write(self, worker: str, token: int, count: int) -> Any:
        return super().write(worker, token, self.count + count)


class _AddingDesk(office.Worker):  # type: ignore[misc]
    """A worker that adds 1 without reading, and asks for the lock again if it gets no reply."""

    def on_granted(self, lock: str, token: int, last: int = 0) -> Any:
        node, effects = super().on_granted(lock, token, last)
        return node.ask("disk", office.Write(token, 1)) if effects else (node, effects)

    def on_timer(self, again: str) -> Any:
        return self.on_start(None)


def _ann_is_adding() -> dict[str, Any]:
    """Return a game without Bob, in which Ann has the lock and her write is in flight."""
    ann, lock = _AddingDesk(token=1), office.Lock(token=1, holder="ann")
    return {
        "nodes": {"ann": ann, "lock": lock, "disk": _AddingCounter()},
        "start": {"ann": ann.ask("disk", office.Write(1, 1)), "lock": (lock, (lock.expiry(),))},
        "always": {"counted once": _is_counted_once},
    }


def _is_counted_once(world: World) -> bool:
    """Ann's rider is counted at most once."""
    counter: Any = world.nodes["disk"]
    return bool(counter.count <= 1)


class _Adding(Tickets):
    """Shows Ann's retries, and the token that the counter has already accepted."""

    goal = "Get Ann’s one rider counted twice."

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "ann":
            return "Ask for a key" if node.waits_for(office.Write, node.token) else ""
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "disk":
            return Label(f"key {node.written} is used up" if node.written else "no key used yet")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        ann: Any = world.nodes["ann"]
        counter: Any = world.nodes["disk"]
        if name == "ann" and not ann.done:
            return [Entry("No reply yet", is_firm=False, symbol="question")]
        if name != "disk":
            return super().entries(name, world)
        riders = [Entry("Ann’s rider", shade=2, symbol="person"), Entry("A ghost", shade=4, symbol="mask")]
        return riders[: counter.count] or [Entry("Nobody yet", is_firm=False, symbol="person")]

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Write):
            return Label(f"Add 1 (key\N{NO-BREAK SPACE}{message.token})", "wait")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "again":
                return "Ann has had no reply. Once the lock gives her a key, she’ll send “Add 1” again."
            case office.Granted(token=token) if not step.is_ignored:
                return f"Ann sends “Add 1” for the same rider, with key {token}."
            case office.Write(token=token) if token == counter.written:
                return f"Key {token} is used up, so the counter adds nothing and only repeats its reply."
            case office.Write(token=token) if token > counter.written and counter.count:
                return f"Key {token} is new, so the counter assumes the rider is too."
            case office.Write(token=token) if token > counter.written:
                return "The rider is counted, but Ann won’t know that until the reply arrives."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        ann: Any = world.nodes["ann"]
        lock: Any = world.nodes["lock"]
        counter: Any = world.nodes["disk"]
        if self.harm(world):
            return head_count(world, "The staff search all night for the second rider.", "bad")
        if ann.done:
            return head_count(world, "Ann has her reply, so she won’t retry.")
        if counter.count and ann.token > counter.written:
            return head_count(world, "Same rider, new key. Will the counter notice?", "wait")
        if counter.count and lock.token == counter.written and not lock.holder:
            return head_count(world, f"Key {lock.token} has expired, and Ann still has no reply.", "wait")
        if counter.count:
            return head_count(world, "Ann doesn’t know that her rider is counted.", "wait")
        return head_count(world, "Nobody goes home until every counted rider is off.")

    def harm(self, world: World) -> str:
        return "" if _is_counted_once(world) else GHOST


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Ask the lock",
            boast="Who needs a fence? The lock knows which key is good, and it never lies.",
            last_word="The key was good. I have it in writing. I just don’t have it dated.",
            star=0,
            rule="The counter now accepts a write only if the lock says its key is good.",
            so_far="Using key 1, Ann read 0 and sent “Set to 1”. Bob is next. This time, you can’t lose messages.",
            hint="The lock’s answer is true when it’s sent. What could Bob do before it arrives?",
            why=(
                "You held back “Key 1 is good” until the key had expired and Bob had read 0. Both set the count to 1, "
                "so one erased the other’s rider. A check can go stale before it’s used: a check-then-act race."
            ),
            display=_Asking(),
            arguments=_bob_is_next(),
        ),
        Change(
            title="Just add 1",
            boast="No more reading, so nothing can go stale. Go on, send me a duplicate.",
            last_word="One rider got on, and two must get off. I’m not going up there to look.",
            star=1,
            rule="Ann now just sends “Add 1”. The counter accepts only one “Add 1” per key.",
            so_far="Bob is off today. Ann has sent “Add 1”. If she gets no reply, she asks for a key and tries again.",
            hint="Don’t let the reply reach Ann. What must happen before the lock will give her a new key?",
            why=(
                "Ann never heard that her rider was counted, so she sent “Add 1” again with a new key. A key is a "
                "fencing token, not a rider’s ID, so the counter took her retry for a second rider."
            ),
            display=_Adding(),
            arguments=_ann_is_adding(),
        ),
    ),
}
