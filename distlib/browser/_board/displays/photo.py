"""The puzzle about purging tombstones, told as an embarrassing photo that two devices keep in sync."""

from __future__ import annotations

from collections.abc import Hashable
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.file_systems.gossip.protocol import stays_deleted
from distlib.node import World


def _content(register: Any) -> str:
    if register.value:
        return "the photo"
    return "“deleted” note" if register.time else "nothing"


class _Photo(Story):
    title = "Back from the dead"
    story = (
        "Ann takes an embarrassing photo, and then deletes it, which leaves a “deleted” note. Her phone and laptop "
        "sync by sending each other what they have, and the newer item wins. To save space, a device throws the note "
        "away when it next syncs."
    )
    goal = "Bring the photo back to Ann’s phone after she has deleted it."
    hint = "Get the photo onto the laptop first. Once the note is gone, how would the phone know that it was deleted?"
    why = (
        "Without its note, the phone couldn’t tell a photo that it had deleted from one that it had never seen, so it "
        "took the photo back. Such a note, called a tombstone, must be kept until every device has seen it."
    )
    names: ClassVar = {"a": "Ann’s phone", "b": "Ann’s laptop"}
    symbols: ClassVar = {"a": "phone", "b": "laptop"}
    timers: ClassVar = {"gossip": "Sync", "update": "Take a photo"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        return "Delete it" if timer == "update" and node.seen.get(name) else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return Label("has the photo", "wait") if node.data.value else Label("no photo")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return "party.jpg" if node.data.value else ""

    def disk(self, name: str, saved: Any) -> str:
        return _content(saved.data) if saved and saved.data.time else ""

    def message(self, message: Any) -> Label:
        if message.data.value:
            return Label("Photo", "good", "party.jpg")
        return Label("Deleted", "bad") if message.data.time else Label("Nothing here")

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        if step.subject == "update" and new.data.value:
            return "Ann takes the photo, which so far is only on her phone."
        if step.subject == "update":
            return "Ann deletes the photo, and a “deleted” note takes its place."
        if step.subject == "gossip" and old.data != new.data:
            return "It throws its “deleted” note away before it syncs, so it has nothing to send."
        if step.subject == "gossip":
            return "It sends what it has to the other device."
        if old.data == new.data:
            return "This is no newer than what it already has."
        if new.data.value:
            return "It has no photo and no note, so this photo looks new, and it keeps it."
        return "The note is newer than the photo, so this device deletes it too."

    def stake(self, world: World) -> Stake:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        figures = [("Laptop", _content(laptop.data)), ("Phone", _content(phone.data))]
        photos = [Token("photo", is_missing=not device.data.value) for device in (laptop, phone)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, photos)
        notes = ("Ann hasn’t taken the photo yet.", "Ann is about to regret this photo.", "Ann thinks that it’s gone.")
        return Stake(notes[phone.seen.get("a", 0)], "good", figures, photos)

    def harm(self, world: World) -> str:
        return "" if stays_deleted(world) else "The photo is back"


DISPLAYS: dict[str, Display] = {"back from the dead": _Photo()}
