"""The photo's blueprint: how changes are ordered, and how tombstones are cleared out."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.photo import TAKEN, SharedTombstone, is_tombstone, photo_on_both, time_of_day
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Happening, Label
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import UPDATE_INTERVAL, Replica
from distlib.node import Map, SetTimer, Step, World

_MONTH, _MONTH_SECONDS = "month", 30 * 24 * 3600.0
_CORRECT, _FAST_TIME, _TRUE_TIME = "correct", 131, 129
"""The timer that corrects the phone's clock, and the time of day before and after it fires."""


@dataclass(frozen=True)
class _Device(Replica):
    """A replica that stamps a deletion with its `clock` if it has one, and otherwise with the next version number.

    Its `cleanup` policy discards a tombstone once it is "acknowledged", or after a `_MONTH`. With "latest", it keeps
    only the newest tombstone, which blocks every older sync. This album has only one photo, so its tombstone stays.
    """

    cleanup: str = "latest"
    clock: int | None = None

    def on_start(self, saved: Any) -> Step[Self]:
        node, effects = super().on_start(saved)
        return node, (*effects, SetTimer(_CORRECT, UPDATE_INTERVAL)) if self.clock else effects

    def store(self, data: Crdt, seen: Any) -> Step[Self]:
        node, effects = super().store(data, seen)
        if self.cleanup == _MONTH and is_tombstone(data) and not is_tombstone(self.data):
            return node, (*effects, SetTimer(_MONTH, (_MONTH_SECONDS, _MONTH_SECONDS)))
        return node, effects

    def tidy(self) -> Step[Self]:
        """Discard the tombstone."""
        return self.store(LwwRegister(), self.seen)

    def on_timer(self, name: str) -> Step[Self]:
        if name == _CORRECT:
            return replace(self, clock=_TRUE_TIME), ()
        if name == "update" and self.clock:
            return self.store(LwwRegister(None, self.clock, self.name), self.seen | {self.name: 2})
        return self.tidy() if name == _MONTH else super().on_timer(name)

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        is_acknowledged = is_tombstone(data) and (self.name, self.cleanup) == ("a", "acknowledged")
        return self.tidy() if is_acknowledged else super().on_state(peer, data, seen)


class _Stamps(SharedTombstone):
    """Shows any of the designs, with the stamp on every photo and deletion."""

    triumph = "Deleted for good"
    timers: ClassVar = {**SharedTombstone.timers, _MONTH: "Wait a month", _CORRECT: "Set the clock"}

    def __init__(self, order: str) -> None:
        self.uses_clock = order == "clock"
        self.cause = "The photo looked newer than its deletion." if self.uses_clock else "The phone forgot too much."

    def stamp(self, data: Any) -> str:
        """Return a register's time of day or version number."""
        return time_of_day(data.time) if self.uses_clock else f"#{data.time}"

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        (picture,) = super().entries(name, world)
        return [picture._replace(text=f"{picture.text} {self.stamp(node.data)}") if node.data.time else picture]

    def message(self, message: Any) -> Label:
        return super().message(message)._replace(detail=self.stamp(message.data))

    def explain(self, step: Happening) -> str:
        return ""  # the scripts have their own notes

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if not _is_gone(world):
            return "The laptop still has its old copy.", "wait"
        return "The photo is gone from both devices.", "good"


def _is_gone(world: World) -> bool:
    """Return whether neither device has the photo."""
    devices: list[Any] = [*world.nodes.values()]
    return not any(device.data.value for device in devices)


_PHOTO, _DELETION = "State(data LwwRegister(value x", "State(data LwwRegister(value nothing"
_SO_FAR = "Both devices have the photo. The laptop has just synced, and the engineer is holding that sync back."
_HELD, _OLD_SYNC = Move("timer b gossip"), f"deliver b>a {_PHOTO}"
_DELETED = (
    _HELD,
    Move("timer a update", "Taking the photo was change #1. Ann deletes it, so its tombstone is #2."),
    Move("timer a gossip", "The phone sends the tombstone to the laptop."),
    Move(f"deliver a>b {_DELETION}", "#2 is newer than #1, so the laptop deletes its copy."),
)
_RETURNS = Move(_OLD_SYNC, "The old sync arrives. The phone has no record of #2, so it saves the photo.")

_CLOCK_GOES_BACK: dict[str, Any] = {
    "script": (
        _HELD,
        Move(f"timer a {_CORRECT}", "The phone’s clock was two minutes fast, so the internet sets it back to 1:29."),
        Move("timer a update", "Ann deletes the photo at 1:29."),
        Move(_OLD_SYNC, "The old sync arrives. 1:30 is later than 1:29, so the photo wins."),
    ),
    "why": (
        "Correcting a fast clock sets it back, so the deletion looked older than the photo again. A later change "
        "must always get a higher timestamp, and a wall clock can’t guarantee that."
    ),
    "last_word": "It’s a very accurate clock. Now.",
}
_WITH_NUMBERS: dict[str, dict[str, Any]] = {
    "acknowledged": {
        "script": (
            *_DELETED,
            Move("timer b gossip", "The laptop acknowledges the tombstone by sending it back."),
            Move(f"deliver b>a {_DELETION}", "Both devices have the tombstone, so the phone drops its own."),
            _RETURNS,
        ),
        "why": (
            "Both devices had deleted the photo, but the network still had a copy. Version numbers help only if the "
            "phone keeps one to compare."
        ),
        "last_word": "I learnt that one from you, in round 2.",
    },
    _MONTH: {
        "script": (
            *_DELETED,
            Move(f"timer a {_MONTH}", "The engineer takes a month off, and the phone drops its tombstone."),
            _RETURNS,
        ),
        "why": (
            "The old sync stayed in flight for longer than the tombstone lasted. A longer wait makes that less "
            "likely, but the network can outwait any deadline."
        ),
        "last_word": "I held it for a month and a day. I’m very patient when I’m being petty.",
    },
    "latest": {
        "script": (
            *_DELETED,
            Move(_OLD_SYNC, "The old sync arrives. It’s only #1, so the newest tombstone, #2, turns it away."),
        ),
        "why": (
            "Your count is a version number, which never decreases, so tombstone #2 always beats photo #1. Refusing "
            "an older sync loses nothing, because only the phone changes the album. Always keep the "
            "newest number."
        ),
        "last_word": "Beaten by one tombstone. I had plans for that space.",
    },
}


def _draft(order: str, cleanup: str) -> Draft:
    uses_clock = order == "clock"
    nodes = {
        name: _Device(**vars(node), cleanup=cleanup, clock=_FAST_TIME if uses_clock and name == "a" else None)
        for name, node in photo_on_both(Replica, TAKEN if uses_clock else 1).items()
    }
    attack = _CLOCK_GOES_BACK if uses_clock else _WITH_NUMBERS[cleanup]
    return Draft(display=_Stamps(order), arguments={"nodes": nodes}, so_far=_SO_FAR, **attack)


BLUEPRINTS = {
    "back from the dead": Blueprint(
        goal="Keep the deleted photo off Ann’s phone.",
        premise="Only the phone adds or deletes photos; the laptop just copies. The phone can’t keep every tombstone.",
        decisions=(
            Decision(
                "order",
                "How does a device tell which change is newer?",
                (
                    Option("clock", "Use internet time", "It’s very accurate, and ignores summer time.", "timer"),
                    Option("count", "Number the changes", "The phone counts them: #1, #2, #3…", "ticket"),
                ),
            ),
            Decision(
                "cleanup",
                "Which tombstones does the phone keep?",
                (
                    Option(
                        "acknowledged",
                        "Keep unacknowledged tombstones",
                        "Bin each one once the laptop says “Deleted it too”.",
                        "link",
                    ),
                    Option(
                        "latest",
                        "Keep the newest tombstone",
                        "Refuse older syncs: the phone already has every older change.",
                        "shield",
                    ),
                    Option(_MONTH, "Keep a month of tombstones", "A sync normally takes only seconds.", "tombstone"),
                ),
            ),
        ),
        draft=_draft,
        is_done=_is_gone,
    )
}
