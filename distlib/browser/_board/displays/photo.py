"""The puzzle about purging tombstones, told as an embarrassing photo that two devices keep in sync."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.file_systems.gossip.protocol import stays_deleted
from distlib.node import World


class _Photo(Story):
    title = "Back from the dead"
    story = (
        "Ann takes an embarrassing photo and deletes it, which leaves a “deleted” note. Her phone and laptop sync by "
        "sending what they have, and the newer item wins. To save space, a device drops the note when it next syncs."
    )
    goal = "Bring the deleted photo back to Ann’s phone."
    normal = "As long as the phone has its “deleted” note, the laptop’s old copy can’t get back in."
    normal_timers = (("a", "update"), ("a", "gossip"), ("a", "update"), ("b", "gossip"))
    hint = "Get the photo onto the laptop first. Once the note is gone, how would the phone know that it was deleted?"
    why = (
        "Without its note, the phone couldn’t tell a photo that it had deleted from one that it had never seen. Such "
        "a note, called a tombstone, must be kept until every device has seen it."
    )
    names: ClassVar = {"a": "Phone", "b": "Laptop"}
    symbols: ClassVar = {"a": "phone", "b": "laptop"}
    timers: ClassVar = {"gossip": "Sync", "update": "Take a photo"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        return "Delete it" if timer == "update" and node.seen.get(name) else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if node.data.value:
            return Label("has the photo", "wait")
        if node.data.time:
            return Label("next sync drops the note", "wait")
        return Label("no photo, no note")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if node.data.value:
            return "party.jpg"
        return "“Deleted”" if node.data.time else ""

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if message.data.value:
            return Label("Photo", "wait", "party.jpg")
        if message.data.time:
            return Label("Deleted", "bad")
        return Label("Nothing", detail="any more" if message.seen else "yet")

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        match step.subject:
            case "update" if new.data.value:
                return "It seemed a good idea at the time. So far, only the phone has it."
            case "update":
                return "A “deleted” note takes the photo’s place, and will beat any older copy."
            case "gossip" if old.data != new.data:
                return "It drops the note to save a few bytes, and forgets that there ever was a photo."
            case "gossip" if new.data.value:
                return "A copy of the photo is now in flight, beyond the reach of any Delete button."
            case "gossip":
                return "It has nothing to send, and dutifully sends that."
        if old.data != new.data:
            return "It has no photo and no note, so this looks like a lovely new picture. It keeps it."
        if not step.subject.data.value:
            return "An empty sync deletes nothing. Only a note could do that."
        return "It has this photo already." if new.data.value else "The note is newer, so the photo bounces off it."

    def stake(self, world: World) -> Stake:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        photos = [Token("photo", is_missing=not device.data.value) for device in (phone, laptop)]
        copies = sum(not photo.is_missing for photo in photos)
        figures = [("Copies wanted", "1" if phone.seen.get("a") == 1 else "0"), ("Copies stored", str(copies))]
        note, tone = ("The laptop helpfully restored what Ann deleted.", "bad") if self.harm(world) else _outlook(world)
        return Stake(note, tone, figures, photos)

    def harm(self, world: World) -> str:
        return "" if stays_deleted(world) else "The photo is back"


def _outlook(world: World) -> tuple[str, str]:
    """Say how close the photo is to coming back, and return a tone to match."""
    phone: Any = world.nodes["a"]
    is_copied = any(message.data.value for _, _, message in world.in_flight)
    if not phone.seen:
        return "Ann hasn’t taken the photo yet.", "good"
    if phone.data.value:
        return ("A copy has left the phone…", "wait") if is_copied else ("Ann is about to regret this photo.", "good")
    if not is_copied:
        return "No copy ever left the phone, so it’s gone for good.", "good"
    if phone.data.time:
        return "Only the note keeps the old copy out…", "wait"
    return "The note is gone, but a copy survives…", "wait"


DISPLAYS: dict[str, Display] = {"back from the dead": _Photo()}
