"""A file implemented as a conflict-free replicated data type (CRDT), which any replica can update without waiting.

Each replica keeps a *version vector* that counts the updates it has seen from each device. The counts must be per
device, because two devices that shared a user's name would mistake each other's updates for their own. Comparing
vectors shows whether one replica includes another or the two are concurrent. If a line is in only one replica, the
vector also shows whether the other replica hasn't seen it yet or has already overwritten it.

Sources: Parker et al. (1983) for version vectors, and Bieniusa et al. (2012) for the replicated set of lines.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from itertools import combinations

from distlib.node import Map, Message, Node, Save, Send, SetTimer, World


@dataclass(frozen=True)
class File:
    """One replica of a mergeable file, consisting of its lines and its version vector."""

    seen: Map = Map()  # the version vector: the number of updates from each device
    lines: Map = Map()  # the text of each line, keyed by (position, device, update number)

    def write(self, device, place, text):
        """Return a new version, in which `device` has written `text` at `place`."""
        number = self.seen.get(device, 0) + 1
        replaced = {line for line in self.lines if line[0] == place}
        lines = self.lines - replaced | {(place, device, number): text}
        return replace(self, seen=self.seen | {device: number}, lines=lines)

    def includes(self, other):
        """Return whether this replica has seen every update that `other` has seen."""
        return all(number <= self.seen.get(device, 0) for device, number in other.seen.items())

    def merge(self, other):
        """Return a replica that contains the updates of both replicas."""
        mine = self.lines - self.replaced_in(other)
        yours = other.lines - other.replaced_in(self)
        newer = {device: number for device, number in other.seen.items()
                 if number > self.seen.get(device, 0)}
        return replace(self, seen=self.seen | newer, lines=mine | yours)

    def replaced_in(self, other):
        """Return this replica's lines that `other` has seen and then overwritten."""
        gone = self.lines - other.lines.keys()
        return {(place, device, number) for place, device, number in gone
                if number <= other.seen.get(device, 0)}

    def __str__(self):
        return "\n".join(map(str, self.lines.values()))


@dataclass(frozen=True)
class Share(Message):
    """Laptop to laptop: the sender's current replica of the file."""

    file: File


@dataclass(frozen=True)
class Laptop(Node):
    """A device that writes one line at a random time, and merges every replica that it receives."""

    name: str
    place: int
    others: tuple[str, ...]
    file: File

    def on_start(self, saved):
        node = replace(self, file=saved or self.file)
        return node, node.share() if self.name in node.file.seen else (SetTimer("write", (0.0, 1.0)),)

    def on_timer(self, name):
        if name == "share":
            return self, self.share()
        return self.keep(self.file.write(self.name, self.place, f"line {self.place} by {self.name}"))

    def on_share(self, laptop, file):
        return self.keep(self.file.merge(file))

    def keep(self, file):
        if file == self.file:
            return self, ()
        node = replace(self, file=file)
        return node, (Save(file), *node.share())

    def share(self):
        copies = tuple(Send(other, Share(self.file)) for other in self.others)
        return (*copies, SetTimer("share", (60.0, 60.0)))  # retransmit periodically, in case of message loss

    def label(self):
        return str(self.file.seen)


def agree(world: World) -> bool:
    """Return whether replicas with equal version vectors have equal contents (strong eventual consistency)."""
    files = [laptop.file for laptop in world.of(Laptop)]
    return all(one == other for one, other in combinations(files, 2) if one.seen == other.seen)


def kept(world: World) -> bool:
    """Return whether every replica still has a line at each of the file's two positions."""
    return all({place for place, _, _ in laptop.file.lines} >= {1, 2} for laptop in world.of(Laptop))


def both_stay(world: World) -> bool:
    """Return whether some replica holds two concurrent versions of the same line."""
    places = [[place for place, _, _ in laptop.file.lines] for laptop in world.of(Laptop)]
    return any(len({*each}) < len(each) for each in places)


def merged(world: World) -> bool:
    """Return whether every replica is up and has seen every device's update."""
    files = [laptop.file for laptop in world.of(Laptop)]
    return len(files) == len(world.nodes) and all({*file.seen} >= {*world.nodes} for file in files)
