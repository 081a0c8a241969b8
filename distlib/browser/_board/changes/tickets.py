"""Two hotfixes for the Ferris wheel's counter: only the last reader may write, or an expired lease is reissued."""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import RIDERS, Tickets
from distlib.browser._board.displays.tickets_state import aboard, office
from distlib.node import CancelTimer, Save, Send, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")

GHOST = "A ghost on the Ferris wheel"
"""The headline for a rider who is listed twice."""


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


class _Desk(PromptDesk):
    """A worker that writes when the player says so, as in round 1, and stops on any acknowledgement."""

    on_count = office.Worker.on_count

    def on_written(self, disk: str, token: int) -> Any:
        desk: Any = self
        if desk.done:
            return desk, ()
        cancels = (CancelTimer(name) for name in ("again", *range(len(RIDERS))))  # a timer is named after the count
        return replace(desk, done=1, asks=None), (*cancels, Send("lock", office.Release(desk.token)))


@dataclass(frozen=True)
class _QueueLock(office.Lock):  # type: ignore[misc]
    """A lock that sends Ann the next token when one expires, and passes to the `waiting` desk when it is released."""

    waiting: str = ""

    def on_timer(self, over: str) -> Any:
        return self._lend("ann")

    def on_release(self, worker: str, token: int) -> Any:
        lock: Any = self
        if worker != lock.holder:
            return lock, ()
        return (replace(lock, holder=""), ()) if worker == self.waiting else self._lend(self.waiting)

    def _lend(self, worker: str) -> Any:
        lock: Any = self
        grant = Send(worker, office.Granted(lock.token + 1))
        return replace(lock, token=lock.token + 1, holder=worker), (CancelTimer("over"), grant)


@dataclass(frozen=True)
class _ReservedCounter(office.Disk):  # type: ignore[misc]
    """A counter that accepts one write from the desk that read it last, regardless of the write's token."""

    reader: str = ""

    def on_read(self, worker: str, token: int) -> Any:
        counter: Any = self
        if token <= counter.newest:
            return self, ()  # a duplicate
        return replace(counter, reader=worker, newest=token), (Send(worker, office.Count(token, counter.count)),)

    def on_write(self, worker: str, token: int, count: int) -> Any:
        counter: Any = self
        if token == counter.written:
            return self, (Send(worker, office.Written(token)),)  # a duplicate
        if worker != self.reader:
            return self, (Send(worker, office.Refused(token)),)
        node = replace(counter, reader="", count=count, written=token, writes=counter.writes + 1)
        return node, (Save(node), Send(worker, office.Written(token)))


def _both_are_writing() -> dict[str, Any]:
    """Return a game in which Ann's token has expired, Bob has read 0 after her, and both writes are in flight."""
    lock, counter = _QueueLock(token=2, holder="bob", waiting="ann"), _ReservedCounter(newest=2, reader="bob")
    return {
        "nodes": {"ann": _Desk(), "bob": _Desk(), "lock": lock, "disk": counter},
        "start": {
            "ann": _Desk(token=1).ask("disk", office.Write(1, 1)),
            "bob": _Desk(token=2).ask("disk", office.Write(2, 1)),
            "lock": (lock, (lock.expiry(),)),
        },
    }


class _Hotfix(Tickets):
    """Narrates the steps that both hotfixes share."""

    def explain(self, step: Happening) -> str:
        clerk = step.name.title()
        match step.subject:
            case office.Refused():
                return f"{clerk} needs a newer key."
            case office.Release() if not step.is_ignored and (lock := step.after.of(_QueueLock)[0]).holder:
                return f"{str(step.source).title()} has finished, so it’s {lock.holder.title()}’s turn."
        return super().explain(step)


class _Reserving(_Hotfix):
    """Shows whose name the counter will accept next."""

    goal = "Now get Dolly listed, then erased."
    first_riders = ("Dolly",)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "disk" and not self.harm(world):
            return Label(f"only {node.reader.title()} may write" if node.reader else "nobody may write")
        if name == "lock" and node.holder == "bob":
            return Label("Ann gets the next key")
        return super().status(name, world)

    def explain(self, step: Happening) -> str:
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "over":
                return "Bob’s time is up, so the booth sends key 3 to Ann."
            case office.Granted() if not step.is_ignored:
                return "Ann starts over by reading the list."
            case office.Read(token=token) if token > counter.newest:
                return "It sends her a copy. Now Ann is the last reader."
            case office.Read():
                return "It has already answered that."
            case office.Write(token=token) if token != counter.written:
                return self._explain_write(str(step.source), step.subject.count, counter)
        return super().explain(step)

    def dead_end(self, world: World) -> str:
        if "bob" not in self.writers(world):
            return "Bob is no longer the last reader, so Dolly can’t be listed."
        return "Ann’s new write used up her turn, so the list will refuse her old one."

    def _explain_write(self, desk: str, count: int, counter: Any) -> str:
        clerk = desk.title()
        if not counter.reader:
            return f"Boing! Each read allows one write, so {clerk} must read again."
        if desk != counter.reader:
            return f"Boing! {counter.reader.title()} read last, so the list refuses {clerk}’s write."
        if count <= counter.count:
            return "It’s from Ann, and Ann read last. Her old write says only “Rex”, so it erases Dolly."
        return f"{clerk} read last, so the write gets in. {RIDERS[desk]} is listed."

    def stake(self, world: World) -> Stake:
        writers = self.writers(world)
        if len(writers) == len(RIDERS):
            return super().stake(world)
        if not writers:
            return Stake("Dolly isn’t listed yet.", "wait")
        if writers[0] == "ann":
            return Stake("Dolly was never listed, so she can’t be erased.", "wait")
        return Stake("Dolly is listed, and enjoying the view.", "wait")

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "A pony among the stars"


class _RewritableCounter(mistakes.WriteDisk):  # type: ignore[misc]
    """The first round's counter, except that Ann's overwriting her own first write isn't recorded as a lost update."""

    def write(self, worker: str, token: int, count: int) -> Any:
        counter: Any = self
        if worker == "ann" and token != counter.written and count == counter.count:
            counter = replace(counter, writes=counter.writes - 1)
        return office.Disk.write(counter, worker, token, count)


def _ann_is_writing() -> dict[str, Any]:
    """Return a game in which Ann has token 1, her write is in flight, and Bob is waiting for the lock."""
    lock, bob = _QueueLock(token=1, holder="ann", waiting="bob"), _Desk(asks=("lock", office.Acquire(0)))
    return {
        "nodes": {"ann": _Desk(), "bob": bob, "lock": lock, "disk": _RewritableCounter()},
        "start": {
            "ann": _Desk(token=1).ask("disk", office.Write(1, 1)),
            "bob": (bob, ()),
            "lock": (lock, (lock.expiry(),)),
        },
    }


def _is_counted_once(world: World) -> bool:
    """The count is no higher than the number of desks whose writes have been accepted."""
    counter: Any = world.nodes["disk"]
    return bool(counter.count <= aboard(world))


class _Renewing(_Hotfix):
    """Shows Ann starting over with a new token while Bob waits."""

    goal = "Get Rex on the list twice."
    first_riders = ("Rex",)

    def explain(self, step: Happening) -> str:
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "over":
                return "The booth sends key 2 to Ann. Bob must wait, so he can’t erase Rex."
            case office.Granted() if step.name == "ann" and not step.is_ignored:
                return "Ann hasn’t heard “Done!”, so she starts over by reading the list."
            case office.Written() if step.name == "ann" and not step.is_ignored:
                return "Now Ann knows that Rex is listed, so she stops and hands back the key."
            case office.Read():
                return "It answers “Rex”." if counter.count == 1 else super().explain(step)
            case office.Count(count=1) if step.name == "ann" and not step.is_ignored:
                return "Lots of dogs are called Rex, so Ann can’t tell that this one is hers."
            case office.Write(token=token, count=count) if step.source == "ann" and 0 < counter.written < token:
                if count == counter.count:
                    return "Ann read an empty list both times, so she writes “Rex” again. No harm done."
                return f"Key {token} is new, so the list treats Rex as a new rider."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        return Stake(*self._note(world))

    def dead_end(self, world: World) -> str:
        ann: Any = world.nodes["ann"]
        if ann.done:
            return "Ann has heard “Done!”, so she won’t add Rex again."
        if ("disk", "ann", office.Count(2, 0)) in world.in_flight:
            return "Ann read an empty list both times, so each write has only one Rex."
        return ""

    def _note(self, world: World) -> tuple[str, str]:
        ann: Any = world.nodes["ann"]
        counter: Any = world.nodes["disk"]
        if self.harm(world):
            return "Staff will hunt for the second Rex all night.", "bad"
        if counter.count == len(RIDERS):
            return "Rex and Dolly are listed once each.", "good"
        if ann.done:
            return "Ann knows that Rex is listed, so she has stopped.", "good"
        if counter.count:
            return "Rex is listed, but Ann doesn’t know that yet.", "wait"
        return "Rex isn’t listed yet, and Bob is waiting.", "wait"

    def harm(self, world: World) -> str:
        return "" if _is_counted_once(world) else GHOST


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Last reader only",
            boast="Ann’s write sneaked in after Bob’s read? Go on, try that again.",
            last_word="But it was from Ann! I know her handwriting.",
            star=0,
            rule="The list now ignores keys. It accepts one write from the person who read it last.",
            so_far="Ann read the list, then Bob did. Both writes are in flight. Ann is next in line for a key.",
            hint="Ann’s write can wait. Will she ever be the last reader again?",
            why=(
                "Ann’s old write arrived after her new read, so it got in and erased Dolly. The list checked "
                "only who sent it. A fencing token (the key’s number) would tell the two turns apart."
            ),
            display=_Reserving(),
            arguments=_both_are_writing(),
        ),
        Change(
            title="Let Ann finish",
            boast="No more cutting in. Nobody gets erased if Bob has to wait!",
            last_word="Nobody was erased. In fact, we’ve gained a dog.",
            star=1,
            rule="Bob now waits until Ann has finished. If her key expires, she gets a new one and starts over.",
            so_far="The list checks keys again. Ann’s write, which adds Rex, is in flight.",
            hint="Only “Done!” tells Ann that Rex is listed. What will she read if she starts over without it?",
            why=(
                "You kept “Done!” from Ann, so she started over, mistook Rex for another dog, and added him again. "
                "Her retry had a new key, so the list accepted it. A lock doesn’t make a retry idempotent (safe to "
                "repeat)."
            ),
            display=_Renewing(),
            arguments={
                **_ann_is_writing(),
                "always": {"nothing lost": office.nothing_lost, "counted once": _is_counted_once},
            },
        ),
    ),
}
