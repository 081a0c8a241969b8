"""The photo's blueprint: what a version number counts, and where a device keeps it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label
from distlib.browser._board.displays.photo import Photo
from distlib.file_systems.gossip import deletion
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister
from distlib.file_systems.gossip.protocol import Replica, all_delivered
from distlib.node import Map, Message, Send, Step, World


@dataclass(frozen=True)
class _Sync(Message):
    """A device's version number and its album. The version vector `seen` is used only to check the claims."""

    version: int
    data: Crdt
    seen: Map


@dataclass(frozen=True)
class _Device(Replica):
    """A replica that keeps no tombstone, and refuses any sync whose version is lower than its own."""

    counts: str = "edits"
    place: str = "album"
    version: int = 0

    def holding(self, data: Any, version: int) -> Self:
        """Return this device with new data and a new version. A version stored in the photo is deleted with it."""
        if data.value:
            return replace(self, data=data, version=version)
        return replace(self, data=LwwRegister(), version=version if self.place == "album" else 0)

    def update(self, method: str, argument: str | None) -> Step[Self]:
        node, effects = super().update(method, argument)
        return node.holding(node.data, self.version + (self.counts != "syncs")), effects

    def on_choice(self, name: str, peer: str) -> Step[Self]:
        node = self.holding(self.data, self.version + (self.counts == "syncs"))
        return node, (Send(peer, _Sync(node.version, node.data, node.seen)),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if message.version < self.version:
            return self, ()
        is_counted = self.counts == "changes" and message.data != self.data
        node = self.holding(message.data, message.version + is_counted)
        return (node if self.covers(message.seen) else replace(node, seen=message.seen)), ()


class _Versions(Photo):
    """Shows the version number of each device and each sync."""

    triumph = "Deleted for good"
    cause = "The old photo’s version was high enough to get in."
    hides_empty_syncs = False

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return super().status(name, world) if node.data.value else Label("no photo")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        return f"Version {node.version}"

    def message(self, message: Any) -> Label:
        label = Label("Photo", "wait") if message.data.value else Label("No photo", "good")
        return label._replace(detail=f"version {message.version}")

    def outlook(self, world: World) -> tuple[str, str]:
        phone: Any = world.nodes["a"]
        laptop: Any = world.nodes["b"]
        if phone.data.value:
            return "Ann wants the photo gone.", "good"
        if laptop.data.value:
            return "The laptop still has its old copy.", "wait"
        return "The photo is gone from both devices.", "good"


_SHARING = (Move("timer a update"), Move("timer a gossip"))
_SHARED = (*_SHARING, Move("deliver a>b"))
_SO_FAR = "Ann has taken the photo and synced it, so both devices have a copy."


def _draft(counts: str, place: str) -> Draft:
    def draft(script: Sequence[Move], why: str, last_word: str, so_far: str = _SO_FAR) -> Draft:
        nodes = {name: _Device(**vars(node), counts=counts, place=place) for name, node in deletion().items()}
        return Draft(
            display=_Versions(), arguments={"nodes": nodes}, script=script, why=why, last_word=last_word, so_far=so_far
        )

    if place == "file":
        return draft(
            script=(
                *_SHARED,
                Move("timer a update", "Ann deletes the photo’s file, and the number inside it. Back to version 0."),
                Move("timer b gossip", "Here comes the laptop’s old copy, as helpful as ever."),
                Move("deliver b>a", "Anything beats version 0, so the phone saves the photo."),
            ),
            why=(
                "Deleting the photo also deleted its version number. The phone was back at version 0, so even the "
                "oldest copy looked new."
            ),
            last_word="I was going to attack your number, but you deleted it for me.",
        )
    if counts == "syncs":
        return draft(
            script=(
                *_SHARED,
                Move("timer a update", "Ann deletes the photo. Both devices are still at version 1."),
                Move("timer a gossip", "The deletion goes out as version 2. The engineer sits on it."),
                Move("timer b gossip", "The laptop sends its old photo, which is now version 2 as well."),
                Move("timer b gossip", "It syncs again, and the same old photo becomes version 3."),
                Move("deliver b>a _Sync(version 3", "Version 3 beats version 2, so the phone saves the photo."),
            ),
            why=(
                "The laptop’s number rose with every sync, although its photo never got any newer. Like a postmark, "
                "that number dates the envelope and not the data."
            ),
            last_word="Say it often enough and it becomes the truth. I learned that in meetings.",
        )
    if counts == "changes":
        return draft(
            so_far="Ann has taken the photo, which is version 1. It’s in flight to the laptop.",
            script=(
                *_SHARING,
                Move("deliver a>b", "Saving the photo changes the laptop’s album, so it adds 1. That’s version 2."),
                Move("timer a update", "Ann deletes the photo, which takes the phone to version 2 as well."),
                Move("timer b gossip", "The laptop sends the old photo under its new number."),
                Move("deliver b>a", "Version 2 is high enough, so the phone saves the photo. That change makes it 3."),
            ),
            why=(
                "The laptop added 1 just for copying the photo, so the old photo looked as new as its deletion: both "
                "were version 2. The phone took the photo back, and counted that change as version 3."
            ),
            last_word="The laptop got promoted for copying someone’s work. I know the feeling.",
        )
    return draft(
        so_far="Both devices have the photo, at version 1. The engineer is holding back a sync from the laptop.",
        script=(
            *_SHARED,
            Move("timer b gossip"),
            Move("timer a update", "Ann deletes the photo. The album is empty, but its cover says version 2."),
            Move("timer a gossip", "The phone syncs, with no tombstone in sight."),
            Move("deliver a>b _Sync(version 2", "Version 2 wins, so the laptop deletes its copy."),
            Move("deliver b>a", "The engineer tries your trick with the held-back sync. Version 1 is refused."),
            Move("deliver a>b _Sync(version 1", "Next comes a stale sync to the laptop, which refuses version 1 too."),
        ),
        why=(
            "Only an edit creates a new version, and the number survives deletion. One number is enough because only "
            "the phone makes edits. If the laptop did too, you’d need a number per device: a version vector."
        ),
        last_word="Two is bigger than one. I’m thinking of publishing, and you’ll get a footnote.",
    )


BLUEPRINTS = {
    "back from the dead": Blueprint(
        goal="Get the photo off both devices for good.",
        premise=(
            "Let’s try version numbers instead of tombstones. A device refuses a sync whose number is lower than its "
            "own. Otherwise it copies the album and the number."
        ),
        decisions=(
            Decision(
                "counts",
                "When does a device add 1 to its version number?",
                (
                    Option(
                        "changes",
                        "Count every change",
                        "Whenever its album changes, whether by an edit or by a sync.",
                        "laptop",
                    ),
                    Option(
                        "edits", "Count Ann’s edits", "Only when Ann takes or deletes a photo on that device.", "person"
                    ),
                    Option("syncs", "Count every sync", "Whenever it sends its album to the other device.", "send"),
                ),
            ),
            Decision(
                "place",
                "Where does a device keep the number?",
                (
                    Option(
                        "album", "Keep the number with the album", "There is one number for the whole album.", "page"
                    ),
                    Option(
                        "file",
                        "Keep the number with the photo",
                        "It’s stored in the photo’s own file, so the two always travel together.",
                        "photo",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=all_delivered,
    )
}
