"""The puzzles about migrating a file, told as Ann's essay moving to a new server."""

from __future__ import annotations

from collections.abc import Hashable
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

sharding: Any = import_module("distlib.file_systems.sharding.protocol")

_SETTING = (
    "Ann is saving her essay and will read it back. A directory, which tracks where files live, is moving hers to a "
    "new server. "
)
_PLACES = {(): "no disk", ("s1",): "old disk", ("s2",): "new disk", ("s1", "s2"): "both"}


def disks_with_essay(world: World) -> tuple[str, ...]:
    """Return the servers whose disks hold the essay."""
    return tuple(name for name in ("s1", "s2") if getattr(world.saved[name], "text", ()))


def was_sent(world: World, kind: type) -> bool:
    """Return whether the network holds a message of the given class."""
    return any(isinstance(message, kind) for *_, message in world.in_flight)


def _has_heard(world: World) -> bool:
    """Return whether Ann has been told that her essay is saved."""
    client: Any = world.nodes["client"]
    return bool(client.written)


def _old_copy_state(world: World) -> str:
    """Return whether the old server is serving its copy, has frozen it or has none."""
    server: Any = world.nodes["s1"]
    return str(server.copy.state)


def _is_save_at_old_server(step: Happening, state: str) -> bool:
    """Return whether “Save essay” has reached the old server while its copy is in the given state."""
    return step.name == "s1" and isinstance(step.subject, sharding.Write) and _old_copy_state(step.before) == state


def _brings_blank_file(step: Happening) -> bool:
    return isinstance(step.subject, sharding.Take) and not step.subject.text


class Essay(Story):
    """The story of a move, whichever rules the servers follow."""

    goal = "Make Ann see “Saved” while neither disk has her essay."
    normal = "When nothing fails, Ann saves her essay, and it moves to the new server with the file."
    cause = "The old server said that the essay was safe and then wiped its disk, so one lost envelope is fatal."
    """What the stake says once the essay is gone."""
    top = ("client", "directory")
    names: ClassVar = {"client": "Ann’s laptop", "directory": "Directory", "s1": "Old server", "s2": "New server"}
    symbols: ClassVar = {"client": "laptop"}
    timers: ClassVar = {"again": "Time out: retry", "move": "Move the file"}
    normal_timers = (("directory", "move"),)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Return a button's label, which says whether the move is starting or being retried."""
        if timer == "move" and world.saved[name]:
            return ""
        return "Time out: retry" if timer == "move" and was_sent(world, sharding.Give) else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        """Return what Ann has been told, how far the move has got, or what a server may do with the file."""
        node: Any = world.nodes[name]
        if name == "client":
            return Label("told “Saved”", "good") if node.written else Label("saving…", "wait")
        if name == "directory":
            return Label("move complete" if node.moved else "not moved yet")
        texts = {sharding.SERVES: "in charge", sharding.STOPPED: "frozen", sharding.NONE: "no file"}
        return Label(texts[node.copy.state], sharding.TONES[node.copy.state])

    def figure(self, name: str, world: World) -> str:
        """Say whether a server has the essay."""
        if name in self.top:
            return ""
        return "Essay ✓" if name in disks_with_essay(world) else "No essay"

    def disk(self, name: str, saved: Any) -> str:
        """Return the address or the file that is on a disk."""
        if name == "directory":
            return "use new server" if saved else "use old server"
        if saved is None:
            return "blank file" if name == "s1" else ""
        if saved.state == sharding.NONE:
            return ""
        return "Ann’s essay" if saved.text else "blank file"

    def message(self, message: Any) -> Label:
        """Return the label of an envelope."""
        match message:
            case sharding.Take():
                return Label("File with essay", "good") if message.text else Label("Blank file")
            case sharding.Answer():  # a save and a read get the very same reply, so its label must suit both
                return Label("Essay is here", "good", "safe on my disk") if message.text else Label("Nothing found")
            case sharding.At():
                return Label("Use old server" if message.server == "s1" else "Use new server")
        texts = {
            sharding.Write: "Save essay",
            sharding.Read: "Read essay",
            sharding.Where: "Which server?",
            sharding.Give: "Send the file",
            sharding.Taken: "Got the file",
            sharding.Drop: "Delete the file",
        }
        return Label(texts[type(message)])

    def explain(self, step: Happening) -> str:
        """Return what a step means for the essay."""
        node: Any = step.after.nodes[step.name]
        match step.subject:
            case sharding.Write() | sharding.Read() if step.is_ignored:
                return "It isn’t in charge of the file, so Ann will have to retry."
            case sharding.Give() | sharding.Drop() if step.is_ignored:
                return "It no longer has the file."
            case _ if step.is_ignored:
                return "This message tells it nothing new."
            case sharding.Write():
                return "With the essay on its disk, it tells Ann that her work is safe."
            case sharding.Read():
                return "It looks on its disk and tells Ann what it finds."
            case sharding.Answer() if _has_heard(step.before):
                return "Ann has read her essay back and closes her laptop."
            case sharding.Answer():
                return "The laptop shows “Saved”. Ann believes it, and asks to read her essay back."
            case sharding.Give() if node.copy.state == sharding.NONE:
                return "It sends the file and wipes its own disk, with touching faith in the network."
            case sharding.Give():
                return "It sends the file, and keeps a frozen copy that accepts no more changes."
            case sharding.Take() if step.before.saved[step.name]:
                return "It already has the file, so it keeps its own version and acknowledges again."
            case sharding.Take():
                return "With the file on its disk, it is in charge from now on."
            case sharding.Taken():
                return "It records the new address, and tells the old server to delete its copy."
            case sharding.Drop():
                return "It wipes its disk, so everything now depends on the new server."
            case sharding.Where() if not node.moved:
                return "It answers with the address on its disk, which may soon be stale."
            case sharding.At():
                return "Ann’s laptop will use that server from now on."
            case "move" if node.moved:
                return "The file has already moved, so there is nothing left to do."
            case "move":
                return "It tells the old server to send the file, whatever Ann may be doing."
            case "again":
                return "It has had no answer, so it asks the directory where the file is."
        return ""

    def stake(self, world: World) -> Stake:
        """Return what Ann believes and where her essay really is."""
        holders = disks_with_essay(world)
        figures = [("Ann sees", "“Saved”" if _has_heard(world) else "saving…"), ("Essay on", _PLACES[holders])]
        pages = [Token("page")] * len(holders) or [Token("page", is_missing=True)]
        note, tone = (self.cause, "bad") if self.harm(world) else self.outlook(world)
        return Stake(note, tone, figures, pages)

    def outlook(self, world: World) -> tuple[str, str]:
        """Say why the essay doesn't count as lost yet, in one line of a phone's screen, and return a tone to match."""
        holders = disks_with_essay(world)
        if not holders and was_sent(world, sharding.Answer):  # the player may have lost that reply
            return "No disk has it. Deliver or resend “Essay is here”.", "wait"
        if not holders:
            return "Ann hasn’t been promised anything yet.", "wait"
        if holders == ("s1",) and was_sent(world, sharding.Give):
            return "The only copy is on a server that must give it up.", "wait"
        if holders == ("s2",) and _old_copy_state(world) == sharding.NONE:
            return "The old disk is wiped, but the new one has it.", "good"
        return "Two disks have the essay, for now." if holders[1:] else "The essay is safe on one disk.", "good"

    def is_last_copy(self, message: Any) -> bool:
        """Return whether a message carries the essay to the new server."""
        return isinstance(message, sharding.Take) and bool(message.text)

    def harm(self, world: World) -> str:
        """Return a headline if an acknowledged save has been lost."""
        return "" if sharding.nothing_lost(world) else "Ann’s essay is gone"


class _FullMove(Essay):
    """A game in which the laptop and the directory each have a button until their work is done."""

    def figure(self, name: str, world: World) -> str:
        """Fill the row that a button leaves, so that its card doesn't collapse."""
        node: Any = world.nodes[name]
        is_done = (name == "client" and node.found is not None) or (name == "directory" and node.moved)
        return "Done" if is_done else super().figure(name, world)


class _EagerMove(_FullMove):
    title = "A file moves"
    story = _SETTING + "The old server sends the file, and deletes its own copy straight away."
    experiments = (
        Experiment(
            "Move the file to the new server while it is still blank.",
            "The file travels in an envelope, and the new server takes charge.",
            lambda step: _brings_blank_file(step) and not step.before.saved["s2"],
        ),
        Experiment(
            "Get “Save essay” to the old server after the file has left.",
            "With no file to write to, the old server promises nothing.",
            lambda step: _is_save_at_old_server(step, sharding.NONE),
            is_blocked=True,
        ),
        Experiment(
            "Get the essay wiped from a disk before Ann sees “Saved”.",
            "Only an envelope has the essay now, but Ann is still waiting.",
            lambda step: (
                disks_with_essay(step.before) and not disks_with_essay(step.after) and not _has_heard(step.after)
            ),
        ),
    )
    hint = "Watch both disks during a move. Is the file always on one of them?"
    why = (
        "The old server wiped its disk as it sent the file, so the only copy of the essay was in an envelope, and a "
        "network may lose any envelope. “Sent” doesn’t mean “safe”."
    )


class _SlowMove(_FullMove):
    title = "A file moves slowly"
    story = _SETTING + "The old server sends the file, and later wipes its disk on the directory’s word alone."
    experiments = (
        Experiment(
            "Make the old server send the file.",
            "It keeps a frozen copy, but only until it is told to delete it.",
            lambda step: _old_copy_state(step.before) == sharding.SERVES != _old_copy_state(step.after),
        ),
        Experiment(
            "Try to get Ann’s save left behind when the file moves.",
            "The old server’s copy is frozen, so it refuses the save.",
            lambda step: _is_save_at_old_server(step, sharding.STOPPED),
            is_blocked=True,
        ),
        Experiment(
            "Try to overwrite the saved essay with something older.",
            "The new server spots the duplicate, and keeps the essay.",
            lambda step: _brings_blank_file(step) and "s2" in disks_with_essay(step.before),
            is_blocked=True,
        ),
    )
    hint = "The essay could be left behind, overwritten or deleted too early. Can you make any of those happen?"
    why = (
        "The old server keeps its copy until the file is on the new server’s disk. That copy is frozen, so Ann "
        "can’t save anything that would be left behind, and the new server ignores a duplicate of the file."
    )
    triumph = "The essay survives"

    def outlook(self, world: World) -> tuple[str, str]:
        """Name the next danger at each stage of the move."""
        holders, state = disks_with_essay(world), _old_copy_state(world)
        client: Any = world.nodes["client"]
        was_blank = any(isinstance(message, sharding.Take) and not message.text for *_, message in world.in_flight)
        if holders == ("s1",) and not was_sent(world, sharding.Give):
            return "The essay is saved, but the move is still to come.", "wait"
        if holders == ("s1",) and state == sharding.STOPPED:
            return "Even if the file is lost, the old disk has it. For now.", "wait"
        if holders[1:]:
            return "Two disks have it, but one is due to be wiped.", "wait"
        if was_blank and not holders:
            return "The old server sent a blank file.", "wait"
        if was_blank and client.found is None:
            return "The file arrived blank, but now it holds the essay.", "good"
        return super().outlook(world)


DISPLAYS: dict[str, Display] = {"a file moves": _EagerMove(), "a file moves slowly": _SlowMove()}
