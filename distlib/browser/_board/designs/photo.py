"""The photo's blueprint: which device keeps its tombstone, and which way photos are synced."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.photo import SharedTombstone, is_tombstone
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import Replica, State, all_delivered
from distlib.node import Map, Send, SetTimer, Step, World

_MONTH, _MONTH_SECONDS = "month", 30 * 24 * 3600.0


@dataclass(frozen=True)
class _Device(Replica):
    """A replica that discards its tombstone unless it is the `keeper`, which is a replica's name or `_MONTH`.

    With `_MONTH`, each replica discards its tombstone when a timer fires. Otherwise the replica that isn't the keeper
    does so as soon as it knows that its peer has the tombstone too.
    """

    keeper: str = ""
    sends_photos: bool = True

    def store(self, data: Crdt, seen: Any) -> Step[Self]:
        node, effects = super().store(data, seen)
        if self.keeper == _MONTH and is_tombstone(data) and not is_tombstone(self.data):
            return node, (*effects, SetTimer(_MONTH, (_MONTH_SECONDS, _MONTH_SECONDS)))
        return node, effects

    def tidy(self) -> Step[Self]:
        """Discard the tombstone."""
        return self.store(LwwRegister(), self.seen)

    def on_timer(self, name: str) -> Step[Self]:
        return self.tidy() if name == _MONTH else super().on_timer(name)

    def on_choice(self, name: str, peer: str) -> Step[Self]:
        data: Any = self.data
        if not data.time or (data.value and not self.sends_photos):
            return self, ()
        node, effects = self.tidy() if is_tombstone(data) and (self.name, self.keeper) == ("b", "a") else (self, ())
        return node, (Send(peer, State(data, self.seen)), *effects)

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        is_acknowledged = is_tombstone(data) and (self.name, self.keeper) == ("a", "b")
        return self.tidy() if is_acknowledged else super().on_state(peer, data, seen)


def _stays_deleted_on_both(world: World) -> bool:
    """A device that has deleted the photo never holds it again."""
    devices: list[Any] = [*world.nodes.values()]
    return not any(device.data.value and device.covers(Map(a=2)) for device in devices)


class _OneTombstone(SharedTombstone):
    """Shows any of the designs."""

    triumph = "Deleted for good"
    cause = "An old sync reached a device with no tombstone."
    timers: ClassVar = {**SharedTombstone.timers, _MONTH: "Wait a month"}

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        if is_tombstone(node.data):
            lifetime = {name: "forever", _MONTH: "for a month"}.get(node.keeper, "for now")
            return [Entry(f"Kept {lifetime}", symbol="tombstone")]
        return super().entries(name, world)

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if laptop.data.value:
            return "The laptop still has its old copy.", "wait"
        return "The photo is gone from both devices.", "good"

    def harm(self, world: World) -> str:
        return "" if _stays_deleted_on_both(world) else "The photo is back"


_PHOTO, _TOMBSTONE = "State(data LwwRegister(value x", "State(data LwwRegister(value nothing"
_SHARED = (Move("timer a update"), Move("timer a gossip"), Move("deliver a>b"))
_DELETED = (
    Move("timer a update", "Ann deletes the photo, and a tombstone takes its place."),
    Move("timer a gossip", "The phone sends the tombstone to the laptop."),
    Move(f"deliver a>b {_TOMBSTONE}", "The laptop deletes its copy. Now both devices have a tombstone."),
)
_PHONE_TIDIES = (
    Move("timer b gossip", "The laptop sends the tombstone back, and keeps it too."),
    Move(f"deliver b>a {_TOMBSTONE}", "The laptop is the keeper, so the phone tidies its own tombstone away."),
)
_HELD_FROM_PHONE = (*_SHARED, Move("timer a gossip"), *_DELETED)
_SO_FAR = "Both devices have the photo. The {} has synced it once more, and the engineer is holding that sync back."
_OLD_SYNC = f"deliver a>b {_PHOTO}"

_UNGUARDED_LAPTOP: dict[str, Any] = {
    "so_far": _SO_FAR.format("phone"),
    "script": (
        *_HELD_FROM_PHONE,
        Move("timer b gossip", "The phone is the keeper, so the laptop syncs and tidies its own tombstone away."),
        Move(_OLD_SYNC, "The old sync arrives, and the laptop saves the photo. Ann is presenting from that laptop."),
    ),
    "why": (
        "The phone’s tombstone protects only the phone. An old sync was in flight to the laptop, which had nothing "
        "left to block it with. A tombstone is needed wherever an old copy can arrive."
    ),
    "last_word": "You guarded the phone beautifully. The lampshade is on slide four.",
}
_UNGUARDED_PHONE: dict[str, Any] = {
    "so_far": _SO_FAR.format("laptop"),
    "script": (
        *_SHARED,
        Move("timer b gossip"),
        *_DELETED,
        *_PHONE_TIDIES,
        Move(f"deliver b>a {_PHOTO}", "The laptop’s old sync arrives, and nothing on the phone blocks it."),
    ),
    "why": (
        "The laptop’s tombstone protects only the laptop. Photos travel both ways, so an old copy can arrive at "
        "either device, and one tombstone can’t guard them both."
    ),
    "last_word": "Two doors and one bouncer. I learned that trick from you.",
}
_EXPIRED: dict[str, Any] = {
    "so_far": _SO_FAR.format("phone"),
    "script": (
        *_HELD_FROM_PHONE,
        Move(f"timer b {_MONTH}", "The engineer takes a month off, and the laptop tidies its tombstone away."),
        Move(_OLD_SYNC, "The old sync arrives, and the laptop saves the photo. Ann is presenting from that laptop."),
    ),
    "why": (
        "The old sync stayed in flight for longer than the tombstone lasted. A longer wait makes that less likely, "
        "but the network can outwait any deadline."
    ),
    "last_word": "I held it for a month and a day. I’m very patient when I’m being petty.",
}
_GUARDED: dict[str, Any] = {
    "so_far": _SO_FAR.format("phone"),
    "script": (
        *_HELD_FROM_PHONE,
        *_PHONE_TIDIES,
        Move(
            _OLD_SYNC, "The tombstone blocks the old sync. The phone needs none, because no photo is ever sent there."
        ),
    ),
    "why": (
        "A tombstone is needed only where an old copy can arrive. Photos now travel only to the laptop, so its "
        "tombstone blocks them all, and the phone can safely forget. The price is that the laptop can’t restore a "
        "photo by syncing."
    ),
    "last_word": "So the phone gets to tidy up after all. I’ve been saying that since round 1.",
}


def _draft(keeper: str, direction: str) -> Draft:
    nodes = {
        name: _Device(**vars(node), keeper=keeper, sends_photos=name == "a" or direction == "both")
        for name, node in deletion().items()
    }
    on_laptop = _UNGUARDED_PHONE if direction == "both" else _GUARDED
    attack = {"a": _UNGUARDED_LAPTOP, "b": on_laptop, _MONTH: _EXPIRED}[keeper]
    arguments = {"nodes": nodes, "always": {"stays deleted": _stays_deleted_on_both}}
    return Draft(display=_OneTombstone(), arguments=arguments, **attack)


BLUEPRINTS = {
    "back from the dead": Blueprint(
        goal="Keep the deleted photo off both devices.",
        premise=(
            "A tombstone now always beats a photo, but an old sync can still arrive late. Ann has room to keep "
            "tombstones forever on only one device."
        ),
        decisions=(
            Decision(
                "keeper",
                "Which tombstone stays forever?",
                (
                    Option(
                        "a",
                        "The phone keeps its tombstone",
                        "The laptop drops its tombstone once both have one.",
                        "phone",
                    ),
                    Option(
                        "b",
                        "The laptop keeps its tombstone",
                        "The phone drops its tombstone once both have one.",
                        "laptop",
                    ),
                    Option(
                        _MONTH, "Tombstones last for a month", "Both expire, but a sync takes only seconds.", "timer"
                    ),
                ),
            ),
            Decision(
                "direction",
                "Which way does Sync copy photos?",
                (
                    Option("both", "Photos sync both ways", "Each device sends whatever it has, as before.", "link"),
                    Option("one", "Photos sync only to the laptop", "The laptop sends back only tombstones.", "send"),
                ),
            ),
        ),
        draft=_draft,
        is_done=all_delivered,
    )
}
