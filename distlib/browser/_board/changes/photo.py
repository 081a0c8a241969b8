"""Two hotfixes for the phone that drops its tombstone too soon."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.photo import Photo
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import Replica
from distlib.node import Map, Step, World


def _is_tombstone(data: Any) -> bool:
    return bool(data.time) and not data.value


def _is_new(seen: Map) -> bool:
    """Return whether a version vector includes the deletion. If so, a sync that carries it has a new postmark."""
    return bool(seen.get("a", 0) >= 2)


# The changed protocols ------------------------------------------------------------------------------------------------


class _AcknowledgedReplica(Replica):
    """A replica that discards its tombstone once its only peer has sent the tombstone back."""

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self.store(LwwRegister(), self.seen) if _is_tombstone(data) else super().on_state(peer, data, seen)


class _PostmarkReplica(Replica):
    """A replica that refuses states sent before the deletion, and discards its tombstone once its peer has no value."""

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        if _is_new(self.seen) and not _is_new(seen):
            return self, ()
        if _is_tombstone(self.data) and data == LwwRegister():
            return self.store(data, self.seen)
        return super().on_state(peer, data, seen)


class _TidyReplica(Replica):
    """A replica that obeys a tombstone, but doesn't keep it."""

    def store(self, data: Crdt, seen: Any) -> Step[Self]:
        return super().store(LwwRegister() if _is_tombstone(data) else data, seen)


def _photo_on_both(phone: type[Replica], laptop: type[Replica] = Replica) -> dict[str, Replica]:
    """Return a phone and a laptop of the given classes, both of which already have the photo."""
    nodes = {"a": deletion(phone)["a"], "b": deletion(laptop)["b"]}
    return {name: replace(node, data=LwwRegister("x", 1, "a"), seen=Map(a=1)) for name, node in nodes.items()}


# Their displays -------------------------------------------------------------------------------------------------------


class _SharedTombstone(Photo):
    """A game that starts with the photo on both devices, and in which a sync can carry the tombstone."""

    sync_with_tombstone = Photo.timers["gossip"]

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
        return "It already has this tombstone." if old.data.time else "The laptop has sent the tombstone back."

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        is_in_flight = any(target == "a" and message.data.value for _, target, message in world.in_flight)
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if not laptop.data.value and not is_in_flight:
            return "No copy is left that could reach the phone. Try “Undo”.", "good"
        if phone.data.time:
            return "The tombstone is standing guard.", "good"
        return "The phone has forgotten all about the photo.", "wait"


class _Acknowledgement(_SharedTombstone):
    cause = "An old sync was still carrying the photo."

    def explain(self, step: Happening) -> str:
        if step.name != "a" or isinstance(step.subject, str) or not _is_tombstone(step.subject.data):
            return super().explain(step)
        if step.is_ignored:
            return "It already knows that the laptop has the tombstone."
        return "The laptop has the tombstone too, so the phone drops its own. What could go wrong?"


class _Postmarks(_SharedTombstone):
    cause = "The laptop sent an old photo with a new postmark."

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "a" and not node.data.time:
            return Label("checks postmarks", "good")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        label = super().message(message) if message.data.time else Label("Deleted it", "good")
        return label._replace(detail="new postmark" if _is_new(message.seen) else "old postmark")

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if phone.data.time:
            return "The tombstone is standing guard.", "good"
        if laptop.data.value:
            return "The laptop has the photo again!", "wait"
        return "Only a new postmark will get past the phone.", "good"

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        match step.subject:
            case "gossip" if not old.data.time:
                return "It reports that its copy is gone."
            case "gossip" if old.data.value and _is_new(old.seen):
                return "The same old photo goes out in a fresh envelope, with a new postmark."
            case str():
                return super().explain(step)
            case _ if step.name == "a" and _is_new(old.seen) and not _is_new(step.subject.seen):
                return "That sync has an old postmark, so the phone refuses it."
            case _ if step.name == "a" and new.data.value and not old.data.value:
                return "The postmark is new, so the photo must be new too. In it goes."
            case _ if step.name == "a" and old.data != new.data:
                return "The laptop’s copy is gone, so the phone tidies its tombstone away."
            case _ if old.data.value and not new.data.value:
                return "It deletes its copy and keeps no tombstone. From now on, its syncs get a new postmark."
            case _ if old.data != new.data:
                return "Nobody told the laptop to check postmarks, so it saves the photo again."
            case _ if not step.subject.data.value:
                return "This sync tells it nothing new."
        return super().explain(step)


# The changes ----------------------------------------------------------------------------------------------------------

_HOTFIXES = (
    Change(
        title="Wait for the laptop",
        boast="Fixed. The tombstone stays until the laptop’s copy is gone. No copy, no zombie.",
        last_word="I checked both devices. Nobody said to look between them.",
        star=2,
        rule="The phone now syncs its tombstone to the laptop, and tidies it away only when the laptop syncs it back.",
        so_far="Ann has taken the photo and synced it, so her phone and her laptop each have a copy.",
        why=(
            "A stale sync was still in flight after both devices had seen the tombstone, and it brought the photo "
            "back. The network holds copies too, and it never acknowledges anything."
        ),
        hint="The laptop will have to delete its copy. Where else could you keep one until later?",
        display=_Acknowledgement(),
        arguments={"nodes": _photo_on_both(_AcknowledgedReplica)},
    ),
    Change(
        title="Check the postmark",
        boast="New plan. Hoard all the old syncs you like: the phone now reads the date.",
        last_word="An old photo in a new envelope? That’s laundering.",
        star=1,
        rule="Once a device has deleted the photo, its syncs get a new postmark. The phone refuses old postmarks.",
        so_far="Both devices have the photo. Once both have deleted it, neither will keep a tombstone.",
        why=(
            "A stale sync gave the laptop the photo again, and the laptop passed it on with a new postmark. "
            "A timestamp on the envelope says nothing about the age of the data inside."
        ),
        hint="Only the phone checks postmarks. Could anyone put an old photo into a new envelope?",
        display=_Postmarks(),
        arguments={"nodes": _photo_on_both(_PostmarkReplica, _TidyReplica)},
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"back from the dead": _HOTFIXES}
