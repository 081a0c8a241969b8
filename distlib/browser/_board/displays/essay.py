"""The puzzles about migrating a file, told as Ann's essay moving to a new server."""

from __future__ import annotations

from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

sharding: Any = import_module("distlib.file_systems.sharding.protocol")

_SETTING = "Ann is saving her essay to a file, just as the directory moves that file to a new server. "


def _copies(world: World) -> int:
    """Return the number of disks that hold the essay."""
    return sum(bool(saved and saved.text) for saved in (world.saved["s1"], world.saved["s2"]))


class _Essay(Story):
    goal = "Let Ann hear “Saved”, and leave her essay on neither disk."
    normal = "When nothing fails, Ann saves her essay, and it moves to the new server with the file."
    top = ("client", "directory")
    names: ClassVar = {"client": "Ann’s laptop", "directory": "Directory", "s1": "Old server", "s2": "New server"}
    symbols: ClassVar = {"client": "laptop"}
    timers: ClassVar = {"again": "Retry", "move": "Move the file"}
    normal_timers = (("directory", "move"),)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "client":
            return Label("told “Saved”", "good") if node.written else Label("saving", "wait")
        if name == "directory":
            return Label("file moved" if node.moved else "not moved yet")
        texts = {sharding.SERVES: "in charge", sharding.STOPPED: "frozen", sharding.NONE: "no file"}
        return Label(texts[node.copy.state], sharding.TONES[node.copy.state])

    def disk(self, name: str, saved: Any) -> str:
        if name == "directory":
            return "new address" if saved else ""
        if saved is None or saved.state == sharding.NONE:
            return ""
        return "Ann’s essay" if saved.text else "blank file"

    def message(self, message: Any) -> Label:
        match message:
            case sharding.Take():
                return Label("The file", "good", "with the essay" if message.text else "still blank")
            case sharding.Answer():
                return Label("Saved", "good") if message.text else Label("Blank file")
            case sharding.At():
                return Label("Old address" if message.server == "s1" else "New address")
        texts = {
            sharding.Write: "Save essay",
            sharding.Read: "Check essay",
            sharding.Where: "Where is it?",
            sharding.Give: "Hand it over",
            sharding.Taken: "Got the file",
            sharding.Drop: "Delete yours",
        }
        return Label(texts[type(message)])

    def explain(self, step: Happening) -> str:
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
            case sharding.Answer():
                return "Ann now trusts the servers with her only copy."
            case sharding.Give() if node.copy.state == sharding.NONE:
                return "It sends the file and wipes its own disk, so the file now exists only in that envelope."
            case sharding.Give():
                return "It freezes its copy, which means that it accepts no more changes, and sends the file."
            case sharding.Take():
                return "With the file on its disk, it is in charge from now on."
            case sharding.Taken():
                return "It records the new address, and tells the old server to delete its copy."
            case "move":
                return "Unless the file has already moved, it tells the old server to hand it over."
            case "again":
                return "It has had no answer, so it asks the directory where the file is."
        return ""

    def stake(self, world: World) -> Stake:
        client: Any = world.nodes["client"]
        figures = [
            ("Ann was told", "Saved" if client.written else "nothing yet"),
            ("Disks with it", str(_copies(world))),
        ]
        pages = [Token("page")] * _copies(world) or [Token("page", is_missing=True)]
        if self.harm(world):
            return Stake("Ann was told “Saved”, but no disk has her essay.", "bad", figures, pages)
        if _copies(world):
            return Stake("The essay is on a disk.", "good", figures, pages)
        return Stake("The essay isn’t on a disk yet.", "wait", figures, pages)

    def harm(self, world: World) -> str:
        return "" if sharding.nothing_lost(world) else "Essay on no disk"


class _EagerMove(_Essay):
    title = "A file moves"
    story = _SETTING + "The old server sends the file, and deletes its own copy straight away."
    hint = "Save the essay first, and then move the file. Where is the essay at each moment?"
    why = (
        "The only copy of the essay was in an envelope, and a network may lose any envelope. The old server must keep "
        "its copy until the new server has the file on disk."
    )


class _SlowMove(_Essay):
    title = "A file moves slowly"
    story = _SETTING + "The old server freezes its copy, sends the file, and deletes the copy when it is told to."
    hint = "Try saving the essay in the middle of the move, or resending an old envelope. Who answers Ann?"
    why = (
        "The old server keeps its copy until the file is on the new server’s disk. It accepts no changes while it is "
        "frozen, so the file that it sends has everything that Ann was told was saved."
    )


DISPLAYS: dict[str, Display] = {"a file moves": _EagerMove(), "a file moves slowly": _SlowMove()}
