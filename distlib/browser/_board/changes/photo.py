"""Three patches for the phone that drops its tombstone too soon."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.photo import Photo
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.mistakes import PurgingReplica
from distlib.file_systems.gossip.protocol import Replica
from distlib.node import Map, SetTimer, Step, World

_THIRTY_DAYS = (2_592_000.0, 2_592_000.0)  # seconds


def _is_tombstone(data: Any) -> bool:
    return bool(data.time) and not data.value


# The changed protocols ------------------------------------------------------------------------------------------------


class _VersionedReplica(PurgingReplica):
    """A replica that still discards its tombstone, but orders states by their version vectors.

    Only one replica makes updates in this puzzle, so no two states are concurrent.
    """

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return (self, ()) if self.covers(seen) else self.store(data, seen)


class _AcknowledgedReplica(Replica):
    """A replica that discards its tombstone once its only peer has sent the tombstone back."""

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self.store(LwwRegister(), self.seen) if _is_tombstone(data) else super().on_state(peer, data, seen)


class _ExpiringReplica(Replica):
    """A replica that discards a tombstone 30 days after storing it."""

    def store(self, data: Crdt, seen: Any) -> Step[Self]:
        node, effects = super().store(data, seen)
        is_new_tombstone = _is_tombstone(data) and data != self.data
        return node, (*effects, SetTimer("expire", _THIRTY_DAYS)) if is_new_tombstone else effects

    def on_timer(self, name: str) -> Step[Self]:
        return self.store(LwwRegister(), self.seen) if name == "expire" else super().on_timer(name)


def _photo_on_both(phone: type[Replica]) -> dict[str, Replica]:
    """Return a phone of the given class and an ordinary laptop, both of which already have the photo."""
    nodes = {"a": deletion(phone)["a"], "b": deletion()["b"]}
    return {name: replace(node, data=LwwRegister("x", 1, "a"), seen=Map(a=1)) for name, node in nodes.items()}


# Their displays -------------------------------------------------------------------------------------------------------


class _Versions(Photo):
    triumph = "Deleted for good"

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        (picture,) = super().entries(name, world)
        version = node.seen.get("a", 0)
        if node.data.value:
            text = f"Photo, version {version}"
        else:
            text = f"Tombstone, version {version}" if node.data.time else f"No photo, version {version}"
        return [picture._replace(text=text)]

    def message(self, message: Any) -> Label:
        return super().message(message)._replace(detail=f"version {message.seen.get('a', 0)}")

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        if phone.data.value and laptop.data.value:
            return "Ann wants the photo gone.", "good"
        if not phone.covers(Map(a=2)):
            return super().outlook(world)
        if laptop.data.value:
            return "The laptop still has its old copy.", "wait"
        return "The photo is gone from both devices.", "good"


class _SharedTombstone(Photo):
    """A game that starts with the photo on both devices, and in which a sync can carry the tombstone."""

    def message(self, message: Any) -> Label:
        return Label("Tombstone", "good") if _is_tombstone(message.data) else super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        if step.subject == "gossip" and _is_tombstone(old.data):
            return "It sends the tombstone, and keeps it too."
        if isinstance(step.subject, str) or not _is_tombstone(step.subject.data):
            return super().explain(step)
        if old.data.value:
            return "It deletes its copy of the photo, and keeps the tombstone instead."
        return "It already has this tombstone." if old.data.time else "It gets its tombstone back, for another 30 days."

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        is_in_flight = any(target == "a" and message.data.value for _, target, message in world.in_flight)
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if not laptop.data.value and not is_in_flight:
            return "No copy is left that could reach the phone. Try “Undo”.", "good"
        if phone.data.time:
            return "Only the tombstone keeps the old copy out.", "wait"
        return "The phone’s tombstone is gone, but a copy got away.", "wait"


class _Acknowledgement(_SharedTombstone):
    cause = "An old sync was still carrying the photo."

    def explain(self, step: Happening) -> str:
        if step.name != "a" or isinstance(step.subject, str) or not _is_tombstone(step.subject.data):
            return super().explain(step)
        if step.is_ignored:
            return "It already knows that the laptop has the tombstone."
        return "The laptop has the tombstone too, so the phone drops its own. What could go wrong?"


class _GracePeriod(_SharedTombstone):
    cause = "An old copy outlasted the tombstone."
    timers: ClassVar = {**Photo.timers, "expire": "Skip 30 days"}

    def explain(self, step: Happening) -> str:
        if step.subject == "expire":
            return "Surely every device has synced by now? The phone drops its tombstone."
        return super().explain(step)


# The changes ----------------------------------------------------------------------------------------------------------

_SYNCED = "Ann has taken the photo and synced it, so her phone and her laptop each have a copy."

_PATCHES = (
    Change(
        title="Number the changes",
        symbol="ticket",
        rule="The phone still drops the tombstone, but gives each change a version number. The higher version wins.",
        so_far=_SYNCED,
        why=(
            "The phone forgets the photo but remembers that it is at version 2, so a copy from version 1 is always "
            "stale. A single number is enough only because the laptop never edits the photo."
        ),
        display=_Versions(),
        arguments={"nodes": deletion(_VersionedReplica)},
        rematch=(
            Move("timer a update"),
            Move("timer a gossip"),
            Move("deliver a>b"),
            Move("timer a update", "Taking the photo was version 1, so deleting it is version 2."),
            Move("timer a gossip", "The phone drops its tombstone, just as before. All it keeps is the number."),
            Move("timer b gossip", "Here comes the laptop’s old copy, as helpful as ever."),
            Move("deliver b>a", "Version 1 is no match for version 2."),
            Move(
                "deliver a>b State(data LwwRegister(value nothing",
                "The laptop sees version 2, and deletes its copy as well. The party never happened.",
            ),
        ),
    ),
    Change(
        title="Wait for 30 days",
        symbol="timer",
        rule="The phone keeps the tombstone for 30 days, and sends it with every sync until then.",
        so_far=_SYNCED,
        why=(
            "An old copy turned up after the tombstone had expired, so the phone took it for a new photo. Whatever the "
            "time limit, a laptop in a drawer or a delayed sync can outlast it."
        ),
        hint="What if the laptop spends the whole month in a drawer?",
        display=_GracePeriod(),
        arguments={"nodes": _photo_on_both(_ExpiringReplica)},
    ),
    Change(
        title="Wait for the laptop",
        symbol="laptop",
        rule="The phone sends the tombstone with every sync, and keeps it until the laptop sends it back as proof.",
        so_far=_SYNCED,
        why=(
            "Both devices had seen the tombstone, but an older sync was still in flight, and it brought the photo "
            "back. The network holds copies too, and it never acknowledges anything."
        ),
        hint="The laptop will have to delete its copy. Where else could you keep one until later?",
        display=_Acknowledgement(),
        arguments={"nodes": _photo_on_both(_AcknowledgedReplica)},
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"back from the dead": _PATCHES}
