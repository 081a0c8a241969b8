"""Two hotfixes for the Ferris wheel's counter: it checks each token with the lock, or the lock renews a late desk."""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import RIDERS, Tickets, head_count, office
from distlib.node import CancelTimer, Message, Send, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")

GHOST = "A ghost on the Ferris wheel"
"""The headline for a rider who is counted twice."""


class PromptDesk(office.Worker):  # type: ignore[misc]
    """A worker that writes as soon as it has read, and starts over with each new token until it is acknowledged."""

    def on_granted(self, lock: str, token: int, last: int = 0) -> Any:
        desk: Any = self
        if desk.done or token <= desk.token:
            return desk, ()
        return replace(desk, token=token).ask("disk", office.Read(token))

    def on_refused(self, disk: str, token: int) -> Any:
        return self, ()  # its token has expired, so it waits for another

    def on_count(self, disk: str, token: int, count: int) -> Any:
        return self.ask("disk", office.Write(token, count + 1)) if self.waits_for(office.Read, token) else (self, ())


@dataclass(frozen=True)
class Check(Message):
    """The counter's request that the lock say whether a write's token is still valid."""

    worker: str
    token: int
    count: int


@dataclass(frozen=True)
class Checked(Message):
    """The lock's answer to a `Check`."""

    worker: str
    token: int
    count: int
    is_valid: bool


class _QueueLock(office.Lock):  # type: ignore[misc]
    """A lock that passes from Ann to Bob when she releases it or her token expires, and that answers checks."""

    def on_timer(self, over: str) -> Any:
        return self._lend("bob")

    def on_release(self, worker: str, token: int) -> Any:
        lock: Any = self
        if worker != lock.holder:
            return lock, ()
        return self._lend("bob") if worker == "ann" else (replace(lock, holder=""), ())

    def on_check(self, disk: str, worker: str, token: int, count: int) -> Any:
        return self, (Send(disk, Checked(worker, token, count, (worker, token) == (self.holder, self.token))),)

    def _lend(self, worker: str) -> Any:
        lock: Any = self
        grant = Send(worker, office.Granted(lock.token + 1))
        return replace(lock, token=lock.token + 1, holder=worker), (CancelTimer("over"), grant)


class _CheckingCounter(mistakes.WriteDisk):  # type: ignore[misc]
    """A counter that applies a write only after the lock has said that its token is valid."""

    def on_write(self, worker: str, token: int, count: int) -> Any:
        return self, (Send("lock", Check(worker, token, count)),)

    def on_checked(self, lock: str, worker: str, token: int, count: int, is_valid: bool) -> Any:
        return super().on_write(worker, token, count) if is_valid else (self, (Send(worker, office.Refused(token)),))


def _ann_is_writing(lock_type: Any, counter: Any) -> dict[str, Any]:
    """Return a game in which Ann has token 1, her write is in flight, and Bob is waiting for the lock."""
    lock, bob = lock_type(token=1, holder="ann"), PromptDesk(asks=("lock", office.Acquire(0)))
    return {
        "nodes": {"ann": PromptDesk(), "bob": bob, "lock": lock, "disk": counter},
        "start": {
            "ann": PromptDesk(token=1).ask("disk", office.Write(1, 1)),
            "bob": (bob, ()),
            "lock": (lock, (lock.expiry(),)),
        },
    }


def _bob_was_told_zero(world: World) -> bool:
    return any(
        target == "bob" and isinstance(message, office.Count) and not message.count
        for _, target, message in world.in_flight
    )


def _read_stays_fresh(world: World) -> bool:
    """Ann's write never lands between Bob's read and his write, which would then erase hers."""
    counter: Any = world.nodes["disk"]
    return not (counter.written == 1 and _bob_was_told_zero(world))


class _Hotfix(Tickets):
    """Narrates the steps that both hotfixes share."""

    def explain(self, step: Happening) -> str:
        clerk = step.name.title()
        match step.subject:
            case office.Refused():
                return f"{clerk} needs a newer key."
            case office.Count(count=value) if not step.is_ignored:
                return f"{clerk} adds {RIDERS[step.name]} to {value}, and sends “Set to {value + 1}”."
            case office.Release() if step.source == "ann" and not step.is_ignored:
                return "Ann has finished, so it’s Bob’s turn."
        return super().explain(step)


class _Checking(_Hotfix):
    """Shows the counter's questions to the lock, and the answers."""

    goal = "Get Rex counted, then erased."

    def message(self, message: Any) -> Label:
        if isinstance(message, Check):
            return Label(f"Is key {message.token} still good?")
        if isinstance(message, Checked) and message.is_valid:
            return Label(f"Yes, key {message.token} is good", "good")
        if isinstance(message, Checked):
            return Label(f"No, key {message.token} is too old", "bad")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        lock: Any = step.before.nodes["lock"]
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "over":
                return "Ann took too long, so the booth sends key 2 to Bob."
            case office.Write():
                return "It holds on to the write, and asks the booth first."
            case Check(worker=worker, token=token) if worker == lock.holder:
                return f"{worker.title()} still has key {token}, so the booth says yes."
            case Check(token=token):
                return f"Key {token} is no longer good, so the booth says no."
            case Checked(token=token) if not step.subject.is_valid or token < counter.newest:
                return f"Boing! Key {token} is too old, so the tally refuses the write. Nobody is erased."
            case Checked(token=token) if token == counter.written:
                return "It has already made this write, so it only repeats its “Done!”"
            case Checked(worker=worker, count=count) if worker != lock.holder:
                return f"That yes is out of date, but the tally trusts it and sets the count to {count}."
            case Checked(count=count) if count <= counter.count:
                return "Bob’s key is good, but his count is stale. His “Set to 1” erases Rex."
            case Checked(worker=worker):
                return f"The booth said yes, so {RIDERS[worker]} is counted."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        counter: Any = world.nodes["disk"]
        if self.harm(world) or counter.count == len(RIDERS):
            return super().stake(world)
        if not _read_stays_fresh(world):
            note = "The count is 1, but Bob was told 0…"
        elif counter.written == 1:
            note = "Rex was counted before Bob’s read, so he’s safe."
        elif counter.count:
            note = "Nobody is erased. Ann will need a new key for Rex."
        elif _bob_was_told_zero(world):
            note = "The tally has told Bob that the count is 0."
        else:
            note = "Nobody is counted until the booth says yes."
        return head_count(world, note, "wait")


class _RenewingLock(_QueueLock):
    """A lock that sends Ann the next token when hers expires, so that Bob waits until she has finished."""

    def on_timer(self, over: str) -> Any:
        return self._lend("ann")


class _RewritableCounter(mistakes.WriteDisk):  # type: ignore[misc]
    """The first round's counter, except that Ann's overwriting her own first write isn't recorded as a lost update."""

    def write(self, worker: str, token: int, count: int) -> Any:
        counter: Any = self
        if worker == "ann" and token != counter.written and count == counter.count:
            counter = replace(counter, writes=counter.writes - 1)
        return office.Disk.write(counter, worker, token, count)


def _is_counted_once(world: World) -> bool:
    """The count is no higher than the number of desks whose writes have been accepted."""
    counter: Any = world.nodes["disk"]
    desks = {desk for _, desk, message in world.in_flight if isinstance(message, office.Written)}
    return bool(counter.count <= len(desks))


class _Renewing(_Hotfix):
    """Shows Ann starting over with a new token while Bob waits."""

    goal = "Get Rex counted twice."

    def explain(self, step: Happening) -> str:
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "over":
                return "The booth sends key 2 to Ann. Bob is still waiting, so he can’t erase Rex."
            case office.Granted() if step.name == "ann" and not step.is_ignored:
                return "Ann hasn’t heard “Done!”, so she starts over by reading the tally."
            case office.Written() if step.is_ignored and not self._has_finished(step):
                return "Ann has started over, so she ignores replies about her old key."
            case office.Read():
                return f"It answers {counter.count}. It keeps only a number, so it can’t say who is counted."
            case office.Write(token=token, count=count) if step.source == "ann" and 0 < counter.written < token:
                if count == counter.count:
                    return "Ann read 0 both times, so she sets the tally to 1 again. No harm done."
                return f"Key {token} is new, so the tally takes this for a new rider."
        return super().explain(step)

    def _has_finished(self, step: Happening) -> bool:
        desk: Any = step.before.nodes[step.name]
        return bool(desk.done)

    def stake(self, world: World) -> Stake:
        ann: Any = world.nodes["ann"]
        counter: Any = world.nodes["disk"]
        if self.harm(world):
            return head_count(world, "Rex counts as two. Staff will hunt a ghost all night.", "bad")
        if counter.count == len(RIDERS):
            return super().stake(world)
        if ann.done:
            return head_count(world, "Ann knows that Rex is counted, so she won’t retry.")
        if counter.count:
            return head_count(world, "Rex is counted, but Ann doesn’t know that yet.", "wait")
        return head_count(world, "Rex isn’t counted yet, and Bob is waiting.", "wait")

    def harm(self, world: World) -> str:
        return "" if _is_counted_once(world) else GHOST


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Ask the booth",
            boast="An expired key got in? Never again. I check every single one.",
            last_word="The booth said yes! I have it in writing.",
            star=0,
            rule="Before each write, the tally now asks the booth whether the key is still good.",
            so_far="Once again, Ann has read 0 and sent “Set to 1”. Bob is next in line for a key.",
            hint="The booth’s answer travels in an envelope too. What could happen while it’s on its way?",
            why=(
                "You held back the booth’s yes until Ann’s key had expired and Bob had read 0, so he erased Rex "
                "again. An answer can go stale on its way. This bug is called “time of check to time of use”."
            ),
            display=_Checking(),
            arguments={
                **_ann_is_writing(_QueueLock, _CheckingCounter()),
                "always": {"nothing lost": office.nothing_lost, "read stays fresh": _read_stays_fresh},
            },
        ),
        Change(
            title="Let Ann finish",
            boast="Forget asking the booth. Bob can’t erase Rex if Bob has to wait!",
            last_word="Nobody was erased. In fact, we’ve gained a dog.",
            star=1,
            rule="Bob now waits until Ann has finished. If her key expires, she gets a new one and starts over.",
            so_far="The tally no longer asks the booth. Once again, Ann has read 0 and sent “Set to 1”.",
            hint="Only “Done!” tells Ann that Rex is counted. What will she read if she starts over without it?",
            why=(
                "Ann didn’t hear that Rex was counted, so she started over and added him again. Her retry had a "
                "new key, so the tally took it for a new rider. A lock doesn’t make a retry safe."
            ),
            display=_Renewing(),
            arguments={
                **_ann_is_writing(_RenewingLock, _RewritableCounter()),
                "always": {"nothing lost": office.nothing_lost, "counted once": _is_counted_once},
            },
        ),
    ),
}
