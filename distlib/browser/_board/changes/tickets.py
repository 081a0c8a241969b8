"""Two hotfixes for the Ferris wheel's counter: a lock that reuses its keys, and a write that needs no read."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.tickets import Tickets, counted_riders, head_count, office, rider
from distlib.node import CancelTimer, Message, Node, Send, SetTimer, Step, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")

GHOST = "A ghost on the Ferris wheel"
"""The headline for a rider who is counted twice."""
_TERM = (office.TERM_SECONDS, office.TERM_SECONDS)


@dataclass(frozen=True)
class _Brake(Node[Message, None]):
    """A lock that stops the wheel until its token is released, and then reuses that token."""

    token: int = 1
    holder: str = "ann"
    waiting: str = ""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_acquire(self, worker: str, last: int) -> Step[Self]:
        if worker == self.holder:
            return self, ()
        lock = replace(self, waiting=worker)
        return (lock, ()) if self.holder else lock._pass_on()

    def on_release(self, worker: str, token: int) -> Step[Self]:
        return self._pass_on() if self.holder and token == self.token else (self, ())

    def _pass_on(self) -> Step[Self]:
        grants = (Send(self.waiting, office.Granted(self.token)),) if self.waiting else ()
        return replace(self, holder=self.waiting, waiting=""), grants


@dataclass(frozen=True)
class _Loader(Node[Message, None]):
    """A worker that loads one rider while it has a token, and then releases the token."""

    token: int = 0
    is_done: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, (Send("lock", office.Release(self.token) if self.is_done else office.Acquire(0)),)

    def on_granted(self, lock: str, token: int, last: int) -> Step[Self]:
        return (self, ()) if self.token else (replace(self, token=token), (SetTimer("loaded", _TERM),))

    def on_timer(self, loaded: Hashable) -> Step[Self]:
        return replace(self, is_done=True).on_start(None)


def _boards_safely(world: World) -> bool:
    """The wheel never turns while a rider is climbing in."""
    (lock,) = world.of(_Brake)
    return bool(lock.holder) or not any(desk.token and not desk.is_done for desk in world.of(_Loader))


class _Boarding(Tickets):
    """Shows whether the wheel is turning, which key stops it, and how far each rider has got."""

    goal = "Get the wheel turning while Dolly climbs in."

    def timer(self, name: str, timer: Hashable) -> str:
        return "Strap Dolly in"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "lock":
            return Label(f"{node.holder.title()} has key {node.token}" if node.holder else f"next: key {node.token}")
        if node.is_done:
            return Label("finished", "good")
        if self.harm(world):
            return Label("looking up", "bad")
        return Label(f"has key {node.token}" if node.token else "waiting for a key")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        if name == "lock" and node.holder:
            return [Entry("Wheel stopped", shade=3, symbol="lock")]
        if name == "lock":
            return [Entry("Wheel turning", shade=2, symbol="reset")]
        if node.is_done:
            return [rider(name, "{} is strapped in", shade=2)]
        if self.harm(world):
            return [rider(name, "{} is airborne", shade=4)]
        return [rider(name, "{} is half in", shade=1) if node.token else rider(name, "{} is next", is_firm=False)]

    def explain(self, step: Happening) -> str:
        (old,), (new,) = step.before.of(_Brake), step.after.of(_Brake)
        outcome = f"Bob gets key {new.token}." if new.holder else "The wheel turns."
        match step.subject:
            case office.Release() if old.holder == step.source:
                return f"Key {old.token} is back on its hook. {outcome}"
            case office.Release() if old.holder:
                return "That’s Ann’s old message, but Bob has key 1 too, so the wheel turns."
            case "loaded":
                return "Click. Dolly is safe, so Bob sends his key back."
            case office.Acquire() if not old.holder:
                return f"The wheel stops. {outcome}"
            case office.Acquire() if old.holder == "ann":
                return "Bob must wait until Ann’s key is back, so your old trick of delaying Ann won’t work."
            case office.Granted() if not step.is_ignored:
                return "A key means that the wheel has stopped, so Bob starts pushing Dolly into her seat."
        return "That changes nothing."

    def stake(self, world: World) -> Stake:
        bob: Any = world.nodes["bob"]
        if self.harm(world):
            return Stake("Dolly was last seen over the candyfloss stall.", "bad")
        if bob.is_done:
            return Stake("Both riders got on safely. The booth did its job.")
        if bob.token:
            return Stake("Two hooves in, two hooves out. Hold still, Dolly.", "wait")
        return Stake("Dolly won’t climb in until Bob has a key.")

    def harm(self, world: World) -> str:
        return "" if _boards_safely(world) else "A flying pony"


class _AddingCounter(mistakes.WriteDisk):  # type: ignore[misc]
    """A counter that adds the number in a write to its count, once for each token."""

    def write(self, worker: str, token: int, count: int) -> Any:
        return super().write(worker, token, self.count + count)


class _RenewingLock(office.Lock):  # type: ignore[misc]
    """A lock that sends its holder the next token when the current one expires."""

    def on_timer(self, over: str) -> Any:
        lock: Any = self
        if not lock.holder:
            return lock, ()
        return replace(lock, token=lock.token + 1), (Send(lock.holder, office.Granted(lock.token + 1)),)


class _AddingDesk(office.Worker):  # type: ignore[misc]
    """A worker that adds 1 without reading, and retries with its newest token until it is acknowledged."""

    def on_granted(self, lock: str, token: int, last: int = 0) -> Any:
        desk: Any = self
        return desk if desk.done else replace(desk, token=token, asks=("disk", office.Write(token, 1))), ()

    def on_written(self, disk: str, token: int) -> Any:
        desk: Any = self
        if desk.done:
            return desk, ()
        return replace(desk, done=1, asks=None), (CancelTimer("again"), Send("lock", office.Release(desk.token)))


def _ann_is_adding() -> dict[str, Any]:
    """Return a game without Bob, in which Ann has the lock and her write is in flight."""
    ann, lock = _AddingDesk(token=1), _RenewingLock(token=1, holder="ann")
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

    goal = "Get Rex counted twice."

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return "Try again" if name == "ann" else super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "disk":
            return Label(f"key {node.written} is used up" if node.written else "no key used yet")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        ann: Any = world.nodes["ann"]
        counter: Any = world.nodes["disk"]
        if name == "ann" and not ann.done:
            return [rider(name, "Is {} counted?", is_firm=False)]
        return counted_riders(["ann"] * counter.count) if name == "disk" else super().entries(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Write):
            return Label(f"Add 1 (key\N{NO-BREAK SPACE}{message.token})", "wait")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        counter: Any = step.before.nodes["disk"]
        match step.subject:
            case "again":
                return "Ann hasn’t heard “Done!”, so she sends “Add 1” again with the key that she has."
            case "over":
                return "Ann took too long with key 1, so the booth sends her key 2."
            case office.Granted(token=token) if not step.is_ignored:
                return f"Ann throws away her old key, and keeps key {token}."
            case office.Write(token=token) if token == counter.written:
                return f"Key {token} is used up, so the tally ignores the duplicate and repeats its “Done!”"
            case office.Write(token=token) if token < counter.written:
                return f"Key {counter.written} has been used, so the older key {token} is shut out."
            case office.Write(token=token) if token > counter.written and counter.count:
                return f"Key {token} is new, so the tally assumes it’s a new rider."
            case office.Write(token=token) if token > counter.written:
                return "Rex is counted, but Ann won’t know that until the reply arrives."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        ann: Any = world.nodes["ann"]
        counter: Any = world.nodes["disk"]
        if self.harm(world):
            return head_count(world, "The staff search all night for the second rider.", "bad")
        if ann.done:
            return head_count(world, "Ann has her reply, so she won’t retry.")
        if counter.count and ann.token > counter.written:
            return head_count(world, "Ann has a new key, and still no reply.", "wait")
        if counter.count:
            return head_count(world, "Ann doesn’t know that Rex is counted.", "wait")
        return head_count(world, "Rex is the only rider today.")

    def harm(self, world: World) -> str:
        return "" if _is_counted_once(world) else GHOST


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Lock the wheel",
            boast="No tally, so nobody gets erased. I even recycle the keys!",
            last_word="It was the right key. It was just the right key for the second time.",
            star=0,
            rule="To let riders climb in, the booth now stops the wheel until it hears that its key is back.",
            so_far="Keys don’t expire in this round. Ann has loaded Rex, and Bob needs a key to load Dolly.",
            hint="Which key does Bob get once Ann’s is back? Which old envelope has that number on it?",
            why=(
                "The booth reused key 1 for Bob, so your duplicate of Ann’s old message matched his key. A key’s "
                "number is called a fencing token, and it must never be reused."
            ),
            display=_Boarding(),
            arguments={
                "nodes": {"ann": _Loader(token=1, is_done=True), "bob": _Loader(), "lock": _Brake()},
                "always": {"boards safely": _boards_safely},
            },
            needs_resend=True,
        ),
        Change(
            title="Just add 1",
            boast="No more recycling, and one rider per key. Go on, send me a duplicate.",
            last_word="One rider got on, and two must get off. I’m not going up there to look.",
            star=1,
            rule="Ann now just tells the tally “Add 1”. To stop duplicates, it accepts one “Add 1” per key.",
            so_far="Bob is off today. Ann can try again until she hears “Done!”, and gets a new key if hers expires.",
            hint="Don’t let “Done!” reach Ann. What would make her second try look different from her first?",
            why=(
                "Ann never heard that Rex was counted, so she tried again with a new key. The tally remembers "
                "keys rather than riders, so it took her retry for a second rider."
            ),
            display=_Adding(),
            arguments=_ann_is_adding(),
        ),
    ),
}
