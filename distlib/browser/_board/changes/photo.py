"""Two hotfixes for the phone that drops its tombstone too soon."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.photo import Photo
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import UPDATE_INTERVAL, Replica
from distlib.node import Map, Message, Send, SetTimer, Step, World

TAKEN = 130
"""The photo's timestamp in round 3. A time of day is written as its digits, so this is 1:30."""
_READINGS = (135, 155, 115, 135, 155)
"""What the phone's clock shows at intervals of 20 minutes, on the night when it goes back from 2:00 to 1:00."""


def is_tombstone(data: Any) -> bool:
    """Return whether a register records a deletion."""
    return bool(data.time) and not data.value


def _is_photo(message: Any) -> bool:
    return not isinstance(message, Deleted) and bool(message.data.value)


# The changed protocols ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Deleted(Message):
    """Laptop to phone: an acknowledgement that the laptop has the tombstone."""


class _AcknowledgingReplica(Replica):
    """A replica that acknowledges every tombstone that it receives."""

    def on_state(self, peer: str, data: Crdt, seen: Map) -> Step[Self]:
        node, effects = super().on_state(peer, data, seen)
        return node, (*effects, Send(peer, Deleted())) if is_tombstone(data) else effects


@dataclass(frozen=True)
class _CautiousReplica(Replica):
    """A replica that discards its tombstone on request, provided that its only peer has acknowledged it."""

    is_acknowledged: bool = False
    has_refused: bool = False
    """Whether it has refused to tidy up, which is recorded so that the attempt counts as a step."""

    def on_start(self, saved: Any) -> Step[Self]:
        node, effects = super().on_start(saved)
        return node, (*effects, SetTimer("tidy", UPDATE_INTERVAL))

    def on_timer(self, name: str) -> Step[Self]:
        if name != "tidy":
            return super().on_timer(name)
        if self.is_acknowledged:
            return self.store(LwwRegister(), self.seen)
        return replace(self, has_refused=is_tombstone(self.data)), (SetTimer("tidy", UPDATE_INTERVAL),)

    def on_deleted(self, peer: str) -> Step[Self]:
        return replace(self, is_acknowledged=True, has_refused=False), ()


@dataclass(frozen=True)
class _WallClockReplica(Replica):
    """A replica that never discards its tombstone, and takes the tombstone's timestamp from the local time of day."""

    ticks: int = 0

    @property
    def clock(self) -> int:
        """The local time of day."""
        return _READINGS[self.ticks]

    def on_start(self, saved: Any) -> Step[Self]:
        node, effects = super().on_start(saved)
        return node, (*effects, SetTimer("wait", UPDATE_INTERVAL))

    def on_timer(self, name: str) -> Step[Self]:
        if name == "update":
            return self.store(LwwRegister(None, self.clock, self.name), self.seen | {self.name: 2})
        if name != "wait":
            return super().on_timer(name)
        if self.is_too_late_to_wait:
            return self, ()
        return replace(self, ticks=self.ticks + 1), (SetTimer("wait", UPDATE_INTERVAL),)

    @property
    def is_too_late_to_wait(self) -> bool:
        """Whether the game has stopped the clock, because the night is over or the tombstone has its timestamp."""
        return is_tombstone(self.data) or self.ticks == len(_READINGS) - 1


def photo_on_both(phone: type[Replica], time: int = 1, laptop: type[Replica] = Replica) -> dict[str, Replica]:
    """Return a phone and a laptop of the given classes, both of which already have the photo."""
    nodes = {"a": deletion(phone)["a"], "b": deletion(laptop)["b"]}
    return {name: replace(node, data=LwwRegister("x", time, "a"), seen=Map(a=1)) for name, node in nodes.items()}


# Their displays -------------------------------------------------------------------------------------------------------


class SharedTombstone(Photo):
    """A game that starts with the photo on both devices, and in which a sync can carry the tombstone."""

    def message(self, message: Any) -> Label:
        return Label("Tombstone", "good") if is_tombstone(message.data) else super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        if step.subject == "gossip" and is_tombstone(old.data):
            return f"The {self.device(step)} sends a copy of its tombstone."
        if isinstance(step.subject, str) or not is_tombstone(step.subject.data):
            return super().explain(step)
        if old.data.value:
            return f"The {self.device(step)} deletes its copy of the photo, and keeps the tombstone instead."
        return f"The {self.device(step)} already has this tombstone."

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        is_in_flight = any(target == "a" and _is_photo(message) for _, target, message in world.in_flight)
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if not laptop.data.value and not is_in_flight:
            return "It worked: no copy can reach the phone. Try “Undo”.", "good"
        if phone.data.time:
            return "The tombstone is standing guard.", "good"
        return "The phone is spotless. Party? What party?", "wait"


class _Acknowledgement(SharedTombstone):
    """Shows a phone with separate buttons for syncing and for tidying up, and the laptop's acknowledgement."""

    cause = "An old sync was still carrying the photo."
    timers: ClassVar = {**SharedTombstone.timers, "tidy": "Tidy up"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        if timer == "tidy" and not is_tombstone(node.data):
            return ""
        if (name, timer) == ("b", "gossip") and is_tombstone(node.data):
            return ""  # the laptop has already acknowledged the tombstone
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "a" and is_tombstone(node.data) and node.has_refused:
            return Label("won’t tidy yet", "good")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label("Deleted it too", symbol="thumb") if isinstance(message, Deleted) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        return not isinstance(message, Deleted) and super().is_redundant(target, message)

    def explain(self, step: Happening) -> str:
        phone: Any = step.after.nodes["a"]
        match step.subject:
            case "tidy" if phone.is_acknowledged:
                return "Both devices have deleted the photo, so the phone bins its tombstone. Twelve bytes saved!"
            case "tidy":
                return "Not this time! The laptop hasn’t said “Deleted it too”, so the phone keeps its tombstone."
            case Deleted() if step.is_ignored:
                return "The phone already knows."
            case Deleted():
                return "The phone now knows that the laptop’s copy is gone, so it is willing to tidy up."
        return super().explain(step)


def time_of_day(digits: int) -> str:
    return f"{digits // 100}:{digits % 100:02}"


class _Timestamps(SharedTombstone):
    """Shows the phone's clock, and the timestamp of every photo and tombstone."""

    cause = "The clocks went back, and the photo came back."
    timers: ClassVar = {**SharedTombstone.timers, "wait": "Wait 20 min"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        if timer == "wait" and node.is_too_late_to_wait:
            return ""
        if (name, timer) == ("a", "gossip") and node.data.value:
            return ""  # the laptop already has the photo
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "a" and not node.covers(Map(a=2)):
            return Label(f"{time_of_day(node.clock)} am")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        (picture,) = super().entries(name, world)
        return [picture._replace(text=f"{'Taken' if node.data.value else 'Deleted'} {time_of_day(node.data.time)}")]

    def message(self, message: Any) -> Label:
        return super().message(message)._replace(detail=time_of_day(message.data.time))

    def stake(self, world: World) -> Stake:
        phone: Any = world.nodes["a"]
        stake = super().stake(world)
        return stake._replace(figures=[*stake.figures, ("Phone’s clock", time_of_day(phone.clock))])

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        if phone.data.value:
            if phone.clock < TAKEN:
                return f"The clocks have gone back! It’s {time_of_day(phone.clock)} again.", "wait"
            is_past = phone.ticks > _READINGS.index(min(_READINGS))
            return "It’s getting late. Try “Undo”." if is_past else "Ann wants the photo gone.", "good"
        if phone.data.time > TAKEN:
            return "This tombstone will always win. Try “Undo”.", "good"
        return f"Taken at {time_of_day(TAKEN)}, and deleted at {time_of_day(phone.data.time)}…", "wait"

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        match step.subject:
            case "wait" if new.clock < old.clock:
                return f"At 2:00 the clocks go back, so it’s now {time_of_day(new.clock)}. An extra hour of party!"
            case "wait":
                return f"Ann dances on. It’s now {time_of_day(new.clock)}."
            case "update":
                return f"The phone checks its clock, and writes “Deleted {time_of_day(new.clock)}” on the tombstone."
            case str():
                return super().explain(step)
        if step.subject.data == old.data:
            return super().explain(step)
        earlier, later = sorted((old.data, step.subject.data), key=lambda data: data.time)
        winner = "photo" if later.value else "tombstone"
        return f"{time_of_day(later.time)} is later than {time_of_day(earlier.time)}, so the {winner} wins."

    def harm(self, world: World) -> str:
        return super().harm(world) and "Deleted before it was taken"


# The changes ----------------------------------------------------------------------------------------------------------

_HOTFIXES = (
    Change(
        title="Wait for the laptop",
        boast="Fixed. Once both copies are gone, where could a zombie come from?",
        last_word="I checked both devices. Nobody said to look between them.",
        star=2,
        rule="“Sync” now sends the tombstone. “Tidy up” bins it, but only once the laptop says “Deleted it too”.",
        so_far="Ann has taken the photo and synced it, so her phone and her laptop each have a copy.",
        why=(
            "You held back an old sync until the phone had tidied up. Both devices had deleted the photo, "
            "but the network still had a copy. Engineers call that a stale message."
        ),
        hint="The laptop will have to delete its copy. Where else could you keep one until later?",
        display=_Acknowledgement(),
        arguments={"nodes": photo_on_both(_CautiousReplica, laptop=_AcknowledgingReplica)},
    ),
    Change(
        title="Keep the tombstone forever",
        boast="No more tidying. Send all the old copies you like.",
        last_word="It works perfectly on 364 nights of the year.",
        star=1,
        rule="Tombstones now stay forever. When a tombstone meets a photo, the later timestamp wins.",
        so_far="Both devices have the photo. Summer time ends tonight: at 2:00, the clocks go back to 1:00.",
        why=(
            "You deleted the photo just after the clocks went back, so the tombstone looked older than the photo. "
            "Keeping the later one is called “last writer wins”, and it’s only as reliable as the clock."
        ),
        hint="The photo says 1:30. Will the phone’s clock ever show an earlier time than that?",
        display=_Timestamps(),
        arguments={"nodes": photo_on_both(_WallClockReplica, TAKEN)},
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"back from the dead": _HOTFIXES}
