"""Three patches for the phone that drops its tombstone too soon."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.photo import Photo
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import UPDATE_INTERVAL, Replica, State
from distlib.node import Map, SetTimer, Step, World


def _is_tombstone(data: Any) -> bool:
    return bool(data.time) and not data.value


# The changed protocols ------------------------------------------------------------------------------------------------


class _VersionedReplica(Replica):
    """A replica that keeps no tombstone, but orders states by their version vectors.

    Only one replica makes updates in this puzzle, so no two states are concurrent.
    """

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return (self, ()) if self.covers(seen) else self.store(data, seen)

    def store(self, data: Crdt, seen: Any) -> Step[Self]:
        return super().store(LwwRegister() if _is_tombstone(data) else data, seen)


class _AcknowledgedReplica(Replica):
    """A replica that discards its tombstone once its only peer has sent the tombstone back."""

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        return self.store(LwwRegister(), self.seen) if _is_tombstone(data) else super().on_state(peer, data, seen)


@dataclass(frozen=True)
class _OneTombstoneReplica(Replica):
    """A replica with room for one tombstone, and with a second photo that its user may delete."""

    has_cat: bool = True

    def on_start(self, saved: State | None) -> Step[Self]:
        node, effects = super().on_start(saved)
        return node, (*effects, SetTimer("cat", UPDATE_INTERVAL))

    def on_timer(self, name: str) -> Step[Self]:
        if name != "cat":
            return super().on_timer(name)
        data = LwwRegister() if _is_tombstone(self.data) else self.data
        return replace(self, has_cat=False).store(data, self.seen)


def _photo_on_both(phone: type[Replica]) -> dict[str, Replica]:
    """Return a phone of the given class and an ordinary laptop, both of which already have the photo."""
    nodes = {"a": deletion(phone)["a"], "b": deletion()["b"]}
    return {name: replace(node, data=LwwRegister("x", 1, "a"), seen=Map(a=1)) for name, node in nodes.items()}


# Their displays -------------------------------------------------------------------------------------------------------


class _Versions(Photo):
    triumph = "Deleted for good"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return Label("refuses older versions", "good") if node.covers(Map(a=2)) else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        (picture,) = super().entries(name, world)
        version = node.seen.get("a", 0)
        text = f"Photo, version {version}" if node.data.value else f"No photo, version {version}"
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


class _LastTombstone(_SharedTombstone):
    cause = "The cat took the party’s tombstone, and the party came back."
    timers: ClassVar = {**Photo.timers, "cat": "Delete the cat"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return "Delete the party" if timer == "update" else super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.data.value:
            return Label("has party.jpg", "wait")
        return Label("keeps party.jpg out", "good") if node.data.time else Label("keeps cat.jpg out")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        party = Entry("RIP party", symbol="tombstone") if _is_tombstone(node.data) else super().entries(name, world)[0]
        if name == "b" or (_is_tombstone(node.data) and not node.has_cat):
            return [party]
        cat = Entry("cat.jpg", shade=2, symbol="photo") if node.has_cat else Entry("RIP cat", symbol="tombstone")
        return [party, cat] if node.data.time else [cat]

    def message(self, message: Any) -> Label:
        if message.data.value:
            return Label("party.jpg", "wait")
        return Label("RIP party", "good") if message.data.time else Label("RIP cat")

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        if phone.data.value:
            return "Ann wants party.jpg gone.", "good"
        if _is_tombstone(phone.data) and not phone.has_cat:
            return "Nothing is left to delete. Try “Undo”.", "good"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        match step.subject:
            case "cat" if _is_tombstone(old.data):
                return "It was blurry anyway. The cat gets the phone’s only tombstone, and the party is forgotten."
            case "cat":
                return "It was blurry anyway. The cat is now the last photo deleted, so it gets the tombstone."
            case "update" if not old.has_cat:
                return "The party gets the phone’s only tombstone, and the cat is forgotten."
            case "gossip" if not old.data.time:
                return "It sends its only tombstone, which is the cat’s."
            case State(data=LwwRegister(time=0)):
                return "It never had the cat photo, so there is nothing to delete."
            case State(data=LwwRegister(value=str())) if not old.data.time:
                return "It checks the tombstone. This is clearly not a cat, so in it goes."
        return super().explain(step)


# The changes ----------------------------------------------------------------------------------------------------------

_SYNCED = "Ann has taken the photo and synced it, so her phone and her laptop each have a copy."

_PATCHES = (
    Change(
        title="Keep a version number",
        symbol="ticket",
        rule=(
            "Instead of a tombstone, each device keeps a version number for good. "
            "Every change raises it, and older versions are refused."
        ),
        so_far=_SYNCED,
        why=(
            "A version number never goes down, so it outlasts every old copy, however many photos Ann deletes. "
            "One number is enough because only the phone makes changes."
        ),
        display=_Versions(),
        arguments={"nodes": deletion(_VersionedReplica)},
        rematch=(
            Move("timer a update"),
            Move("timer a gossip"),
            Move("deliver a>b"),
            Move("timer a update", "Taking the photo was version 1, so deleting it is version 2."),
            Move(
                "timer a gossip", "The phone syncs, as it did last time. It has no tombstone, but it keeps its number."
            ),
            Move("timer b gossip", "Here comes the laptop’s old copy, as helpful as ever."),
            Move("deliver b>a", "Version 1 is no match for version 2."),
            Move(
                "deliver a>b State(data LwwRegister(value nothing", "The laptop sees version 2, and deletes its copy."
            ),
            Move("deliver b>a", "Resend the old copy next year, and it’s still version 1. The party never happened."),
        ),
    ),
    Change(
        title="Keep the last tombstone",
        symbol="tombstone",
        rule="The phone always keeps the tombstone of the last photo deleted. Ann deletes a second photo too.",
        so_far="Both devices have party.jpg, the photo that Ann regrets. Her phone also has a photo of her cat.",
        why=(
            "Deleting the cat pushed out the party’s tombstone while an old copy was still around. With room for "
            "1,000 tombstones, it would just take 1,000 cat photos."
        ),
        hint="The phone has room for one tombstone. Whose name should be on it when the old copy arrives?",
        display=_LastTombstone(),
        arguments={"nodes": _photo_on_both(_OneTombstoneReplica)},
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
