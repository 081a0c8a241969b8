"""The blueprint for the Ferris wheel's counter: when it fences out an old token, and how it recognizes a retry."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.tickets import GHOST, mistakes
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import RIDERS, Tickets, head_count, office
from distlib.node import Message, Send, World


class _PromptDesk(office.Worker):  # type: ignore[misc]
    """A worker that writes as soon as it has read."""

    def on_count(self, disk: str, token: int, count: int) -> Any:
        return self.ask("disk", office.Write(token, count + 1)) if self.waits_for(office.Read, token) else (self, ())


@dataclass(frozen=True)
class _Expired(Message):
    """The lock's notice to the counter that a token has expired."""

    token: int


@dataclass(frozen=True)
class _Lock(office.Lock):  # type: ignore[misc]
    """A lock that may notify the counter when a token expires."""

    notifies: bool = False

    def on_timer(self, over: str) -> Any:
        node, effects = super().on_timer(over)
        return node, (Send("disk", _Expired(self.token)),) if self.notifies and self.holder else effects


@dataclass(frozen=True)
class _Counter(office.Disk):  # type: ignore[misc]
    """A counter that checks tokens on reads and writes, and may recognize a rider whom it has already counted."""

    checks_names: bool = False
    riders: frozenset[str] = frozenset()  # each desk has one rider, so the desk's name serves as the rider's

    def on_write(self, worker: str, token: int, count: int) -> Any:
        if self.checks_names and worker in self.riders:
            return self, (Send(worker, office.Written(token)),)
        return super().on_write(worker, token, count)

    def write(self, worker: str, token: int, count: int) -> Any:
        return office.Disk.write(replace(self, riders=self.riders | {worker}), worker, token, count)


class _OpenCounter(_Counter):
    """A counter that ignores the tokens of reads, but refuses a token once it hears that the token has expired."""

    on_read = mistakes.WriteDisk.on_read

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Expired):
            counter: Any = self
            return replace(counter, newest=max(self.newest, message.token + 1)), ()
        return super().on_message(source, message)


def _nobody_counted_twice(world: World) -> bool:
    """The counter is no higher than the number of riders whom it has counted."""
    (counter,) = world.of(_Counter)
    return bool(counter.count <= len(counter.riders))


class _Designed(Tickets):
    """Shows any of the designs."""

    triumph = "Everyone gets home"

    def message(self, message: Any) -> Label:
        if isinstance(message, _Expired):
            return Label(f"Key {message.token} has expired", "bad")
        return super().message(message)

    def message_from(self, source: str, message: Any) -> Label:
        label = self.message(message)
        return label._replace(detail=f"for {RIDERS[source]}") if isinstance(message, office.Write) else label

    def is_redundant(self, target: str, message: Any) -> bool:
        return bool(message == office.Release(1))  # in every script, that key has already expired

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a note in its script

    def stake(self, world: World) -> Stake:
        if _nobody_counted_twice(world):
            return super().stake(world)
        return head_count(world, "Rex was counted twice.", "bad")

    def harm(self, world: World) -> str:
        return super().harm(world) if _nobody_counted_twice(world) else GHOST


def _routine(*keys: str) -> tuple[Move, ...]:
    return tuple(Move(f"deliver {key}") for key in keys)


_ANN_READS = _routine("lock>ann Granted", "ann>disk Read", "disk>ann Count")
_BOB_TAKES_OVER = (Move("timer lock"), *_routine("bob>lock Acquire", "lock>bob Granted"))


def _lost_update(expiry: str, late_write: str) -> dict[str, Any]:
    """Return the first round's attack, with notes on the lock's expiry and on Ann's late write."""
    return {
        "so_far": "Ann has key 1. She read 0 and sent “Set to 1”. Bob wants the next key.",
        "script": (
            *_ANN_READS,
            Move("timer lock", expiry),
            Move("deliver bob>lock Acquire", "Bob gets key 2."),
            Move("deliver lock>bob Granted", "He asks what the counter shows."),
            Move("deliver bob>disk Read", "It answers 0, just as it did for Ann."),
            Move("deliver ann>disk Write", late_write),
            Move("deliver disk>bob Count", "Bob works out 0 + 1."),
            Move("deliver bob>disk Write", "His key is the newest, but his count is stale, so he erases Rex."),
        ),
    }


def _story(fence: str, repeat: str) -> dict[str, Any]:
    """Return the engineer's attack on a design, and its explanation."""
    if fence == "write":
        return {
            **_lost_update("Ann’s key expires.", "Bob hasn’t written yet, so Ann’s write gets in."),
            "why": "Ann’s write landed after Bob’s read but before his write, so he erased it without ever seeing it.",
            "last_word": "That was my design from round 1. I’m touched.",
        }
    if fence == "expiry":
        return {
            **_lost_update(
                "Ann’s key expires. The lock sends its warning, which the engineer holds back.",
                "The counter hasn’t had the warning, so Ann’s write gets in.",
            ),
            "why": (
                "The warning is a message too, so it can be late. Bob got his key before the counter knew that "
                "Ann’s had expired. Her write landed after his read, and he erased it."
            ),
            "last_word": "An urgent warning! I’ve put it somewhere very safe.",
        }
    if repeat == "token":
        return {
            "so_far": "Both riders are counted, but Ann never heard back. She has sent her write again.",
            "script": (
                *_ANN_READS,
                *_routine("ann>disk Write"),
                Move("lose disk>ann Written"),
                *_BOB_TAKES_OVER,
                *_routine("bob>disk Read", "disk>bob Count", "bob>disk Write", "disk>bob Written"),
                *_routine("bob>lock Release"),
                Move("timer ann"),
                Move("deliver ann>disk Write", "Key 1 is stale by now, so the counter refuses it."),
                Move("deliver disk>ann Refused", "Ann thinks that Rex was never counted, and starts over."),
                Move("deliver ann>lock Acquire", "She gets key 3."),
                Move("deliver lock>ann Granted(token 3", "She starts by reading the counter."),
                Move("deliver ann>disk Read(token 3", "It answers 2, which already includes Rex."),
                Move("deliver disk>ann Count(token 3", "She works out 2 + 1."),
                Move("deliver ann>disk Write(token 3", "The counter has never seen key 3, so it accepts the write."),
            ),
            "why": (
                "Your fence stops anyone from erasing a rider. But Ann’s retry came with a new key, "
                "so the counter took it for a new rider."
            ),
            "last_word": "A lovely fence. Ghosts go straight through it.",
        }
    return {
        "so_far": "The engineer has tried your old trick: Bob read 0 with key 2, and then Ann’s late write arrived.",
        "script": (
            *_ANN_READS,
            *_BOB_TAKES_OVER,
            *_routine("bob>disk Read", "disk>bob Count", "ann>disk Write"),
            Move("deliver disk>ann Refused", "Bob’s read has fenced out her write, so she asks for a new key."),
            Move("deliver bob>disk Write", "Bob’s write erases nothing. Dolly is counted."),
            Move("deliver disk>bob Written", "He has finished, and hands back the key."),
            Move("deliver bob>lock Release", "The lock is free again."),
            Move("deliver ann>lock Acquire", "She gets key 3."),
            Move("deliver lock>ann Granted(token 3", "She starts by reading the counter."),
            Move("deliver ann>disk Read(token 3", "This time, she sees Dolly."),
            Move("deliver disk>ann Count(token 3", "She works out 1 + 1."),
            Move("deliver ann>disk Write(token 3", "The counter hasn’t seen Rex’s name before, so that makes 2."),
        ),
        "why": (
            "Fence out old keys as soon as a newer key reads, so no late write can make that read stale. "
            "Recognize a retry by the rider’s name (a request ID), which stays the same with every key."
        ),
        "last_word": "A fence that goes all the way round. I did supply the first half.",
    }


def _draft(fence: str, repeat: str) -> Draft:
    counter = (_Counter if fence == "read" else _OpenCounter)(checks_names=repeat == "name")
    lock = _Lock(notifies=fence == "expiry")
    arguments = {
        "nodes": {"ann": _PromptDesk(), "bob": _PromptDesk(), "lock": lock, "disk": counter},
        "start": {"lock": lock.on_acquire("ann", 0)},  # the desks are alike, so either may as well be first
        "always": {"nothing lost": office.nothing_lost, "nobody counted twice": _nobody_counted_twice},
    }
    return Draft(display=_Designed(), arguments=arguments, **_story(fence, repeat))


_FENCES = (
    Option("expiry", "Refuse once the lock warns", "When a key expires, the lock warns the counter.", "timer"),
    Option("read", "Refuse once Bob has looked", "Key 2’s “How many riders?” shuts out key 1.", "lens"),
    Option("write", "Refuse once Bob has set it", "Key 2’s “Set to 1” shuts out key 1.", "disk"),
)
_REPEATS = (
    Option("token", "Accept each key once", "It ignores a second write with the same key.", "ticket"),
    Option("name", "Count each name once", "It ignores a second write for Rex, or for Dolly.", "puppy"),
)

BLUEPRINTS = {
    "a lock with fencing tokens": Blueprint(
        goal="Count Rex and Dolly: nobody stranded, and no ghosts.",
        premise="Ann and Bob read the counter and then set it, as in round 1. Anyone who is refused gets a new key.",
        decisions=(
            Decision("fence", "When should the counter refuse Ann’s late write?", _FENCES),
            Decision("repeat", "How does the counter recognize a retry?", _REPEATS),
        ),
        draft=_draft,
        is_done=office.all_done,
    )
}
