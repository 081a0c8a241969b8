"""Two hotfixes for the server that deletes a file as it sends it, and two shortcuts in the careful move."""

from __future__ import annotations

from importlib import import_module
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.essay import Essay, TrustedSave, disks_with_essay, sharding, was_sent
from distlib.node import CancelTimer, Save, Send, SetTimer, Step, World

runs: Any = import_module("distlib.file_systems.sharding.runs")
mistakes: Any = import_module("distlib.file_systems.sharding.mistakes")

_PATIENCE = (10.0, 10.0)  # seconds
_NO_CLIENT_RETRIES = {"client": 0}


# The changed protocols ------------------------------------------------------------------------------------------------


class QuietDirectory(sharding.Directory):  # type: ignore[misc]
    """A directory that leaves it to the old server to decide when to delete its copy."""

    def on_taken(self, server: str, move: int) -> Step[Self]:
        node, effects = super().on_taken(server, move)
        return node, tuple(effect for effect in effects if isinstance(effect, Save))


class _ImpatientServer(sharding.Server):  # type: ignore[misc]
    """A server that keeps a chunk it has sent until it gets an ack, and resumes serving it if the ack is slow."""

    def on_take(self, server: str, move: int, text: Any) -> Step[Self]:
        node, effects = super().on_take(server, move, text)
        return node, (*effects, Send(server, sharding.Taken(move)))

    def on_give(self, directory: str, move: int, target: str) -> Any:
        if self.copy.state == sharding.NONE:  # the chunk has been handed over, but the directory hasn't heard
            return self, (Send(directory, sharding.Taken(move)),)
        node, effects = super().on_give(directory, move, target)
        return node, effects if node == self else (*effects, SetTimer("unfreeze", _PATIENCE))

    def on_timer(self, unfreeze: str) -> Any:
        return self.save(self.copy._replace(state=sharding.SERVES))

    def on_taken(self, server: str, move: int) -> Any:
        node, effects = self.on_drop(server, move)
        return node, (*effects, CancelTimer("unfreeze")) if effects else ()


class _SilentServer(mistakes.EagerServer):  # type: ignore[misc]
    """A server that saves writes, but leaves it to the other server to acknowledge them."""

    def on_write(self, client: str, word: str) -> Step[Self]:
        node, effects = super().on_write(client, word)
        return node, tuple(effect for effect in effects if isinstance(effect, Save))


class _DualWriter(sharding.Client):  # type: ignore[misc]
    """A client that also sends its write to the old server."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, (Send("s1", sharding.Write(self.word)), *self.ask())


def _saving_to_both_servers() -> dict[str, Any]:
    """Return a game in which the client writes to both servers, and only the new one replies."""
    nodes = runs.chunk(server=_SilentServer)
    old = nodes["s1"]
    return {
        "nodes": nodes | {"s2": mistakes.EagerServer(old.copy), "client": _DualWriter(place="s2")},
        "start": {"s1": old.save(old.copy)},  # so that the board shows the blank file on the old disk
        "timers": _NO_CLIENT_RETRIES,
    }


def _blank_file_in_flight(server: Any) -> dict[str, Any]:
    """Return a game in which the old server has sent the blank file, and the client's first save has timed out."""
    nodes = runs.chunk(server=server)
    start = {
        "s1": nodes["s1"].on_give("directory", 1, "s2"),
        "client": nodes["client"].on_timer("again"),
    }
    return {"nodes": nodes, "start": start, "timers": {"directory": 0}}


# Their displays -------------------------------------------------------------------------------------------------------


class _ImpatientMove(TrustedSave):
    cause = "The receipt was for the blank file, but the old server wiped the essay."
    can_ann_retry = False
    timers: ClassVar = {**Essay.timers, "unfreeze": "Unfreeze"}

    def message(self, message: Any) -> Label:
        return Label("Receipt") if isinstance(message, sharding.Taken) else super().message(message)

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world) == ("s1",):
            return "The essay is on the old disk, for now.", "wait"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        holders = disks_with_essay(step.before)
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case "unfreeze":
                return "No receipt yet, and Ann has a deadline. It unfreezes its copy and accepts saves again."
            case sharding.Write() if step.is_ignored and node.copy.state == sharding.STOPPED:
                return "Its copy is frozen, so it ignores the save. You can resend it later."
            case sharding.Write() if step.is_ignored:
                return "It no longer has the file, so it promises Ann nothing."
            case sharding.Give() if node.copy.state == sharding.NONE:
                return "It no longer has the file, so it passes on the receipt."
            case sharding.Take() if not step.before.saved["s2"]:
                return "It saves the file, takes charge of it and sends out its receipts."
            case sharding.Taken() if step.name == "s1" and not step.is_ignored:
                if holders == ("s1",):
                    return "A receipt at last! It wipes its disk, without asking which version the receipt is for."
                return "It wipes its disk. The new server has the same version, so nothing is lost."
        return super().explain(step)

    def is_last_copy(self, message: Any) -> bool:
        return False  # the new server would ignore a second file anyway


class _SavingTwice(TrustedSave):
    cause = "The blank file arrived after the essay, and took its place."
    can_ann_retry = False

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "client":
            return Label("uses both servers", self.mood(world))
        if name == "s2" and not node.copy.move:
            return Label("expects the file", "wait")
        return super().status(name, world)

    def outlook(self, world: World) -> tuple[str, str]:
        new_server: Any = world.nodes["s2"]
        if disks_with_essay(world) == ("s2",) and not new_server.copy.move:
            return "The essay has arrived before the old server’s file.", "wait"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        match step.subject:
            case sharding.Take() if disks_with_essay(step.before) and not disks_with_essay(step.after):
                return "Here is the file at last! It writes the blank file to disk, right over Ann’s essay."
            case sharding.Take() if disks_with_essay(step.before) and not step.before.saved["s2"].move:
                return "The file overwrites its saved copy. Luckily, the essay is in the file too."
            case sharding.Write() if step.name == "s1" and "s1" in disks_with_essay(step.after):
                return "It saves the essay into the file, and leaves the reply to the new server."
            case sharding.Write() if step.name == "s1":
                return "The file has already left, so it ignores the save."
            case sharding.Write() if not step.after.saved["s2"].move:
                return "It doesn’t wait for the file. It saves the essay, and tells Ann that her work is safe."
        return super().explain(step)


class _Unfrozen(Essay):
    cause = "The new server got the blank file, and the essay was wiped with the old copy."
    can_ann_retry = False

    def outlook(self, world: World) -> tuple[str, str]:
        files = [message for *_, message in world.in_flight if isinstance(message, sharding.Take)]
        if disks_with_essay(world) == ("s1",) and not all(file.text for file in files):
            return "The file was sent blank, without the essay.", "wait"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        match step.subject:
            case sharding.Give() if not step.is_ignored:
                return "It sends the file as it is now, and carries on accepting saves."
            case sharding.Write() | sharding.Read() if step.is_ignored:
                return "It no longer has the file."
            case sharding.Write() if was_sent(step.before, sharding.Take) and not disks_with_essay(step.before):
                return "The file has already left without the essay, but it accepts the save anyway."
            case sharding.Take() if not step.before.saved["s2"]:
                return "It takes charge of the file, although the old server is still in charge too."
            case sharding.Drop() if disks_with_essay(step.before) == ("s1",):
                return "It wipes its disk, including the essay that the new server never got."
        return super().explain(step)

    def is_last_copy(self, message: Any) -> bool:
        return False  # the new server would ignore a second file anyway


class _Overwriting(Essay):
    cause = "A duplicate of the blank file has overwritten the essay."

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world):
            return "The essay is on the new disk, for now.", "wait"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        if not isinstance(step.subject, sharding.Take) or not step.before.saved["s2"]:
            return super().explain(step)
        if disks_with_essay(step.before):
            return "It installs the same blank file again, right over Ann’s essay."
        return "It installs the file again, replacing one blank file with another."


# The changes ----------------------------------------------------------------------------------------------------------

_HOTFIXES = (
    Change(
        title="Save on both servers",
        boast="Go on, lose the file. The new server already has the essay from Ann.",
        last_word="I was so afraid of the file getting lost, I forgot it might arrive.",
        star=1,
        rule=(
            "Ann saves to both servers, and sees “Saved” once the new one has her essay. "
            "The old server still sends its file, and the new one installs it."
        ),
        so_far="Ann has sent her essay to both servers. Her file is on the old server, and is still blank.",
        why=(
            "The old server missed the save and sent a blank file, which the new server installed over the essay. "
            "Saving in two places is called a dual write, and nothing keeps its halves in step."
        ),
        hint="Suppose the file isn’t lost this time. Does it have to contain the essay?",
        display=_SavingTwice(),
        arguments=_saving_to_both_servers(),
    ),
    Change(
        title="Freeze, with a timeout",
        boast="Take two: no receipt, no wipe, and Ann never waits long. Safe and polite.",
        last_word="I did have a receipt. It just didn’t say what for.",
        star=2,
        rule=(
            "The old server freezes its copy, sends the file, and wipes its disk when a receipt arrives. If the "
            "receipt is late, the server unfreezes so that Ann can save."
        ),
        why=(
            "The old server stopped waiting and accepted the essay, but the blank file had already left. "
            "The receipt, or acknowledgement, came late and vouched for a version without the essay."
        ),
        hint="A receipt proves that a file has arrived. Does it prove that Ann’s essay was in it?",
        display=_ImpatientMove(),
        arguments={
            "nodes": runs.chunk(server=_ImpatientServer) | {"directory": QuietDirectory()},
            "timers": _NO_CLIENT_RETRIES,
        },
    ),
)

_SHORTCUTS = (
    Change(
        title="Stay open during the move",
        boast="You wanted zero downtime? I took out the freeze. Marketing is thrilled.",
        last_word="The service was up the whole time it was losing her essay.",
        star=0,
        rule="The old server never freezes. It accepts saves right up until it is told to delete its copy.",
        why=(
            "Ann saved after the file had left, so her essay stayed behind and was wiped with the old copy. "
            "Freezing the file ensures that the version that moves is the final one."
        ),
        hint="What happens to a save that reaches the old server just after the file has left?",
        display=_Unfrozen(),
        arguments={"nodes": runs.chunk(server=mistakes.PlainServer), "timers": _NO_CLIENT_RETRIES},
    ),
    Change(
        title="Install without checking",
        boast="The freeze is back. But I found a check that never fires, and deleted it.",
        last_word="So that’s what the check was for. I wish I’d left myself a comment.",
        star=2,
        rule="The new server installs the file as soon as it arrives, without stopping to look at its own disk.",
        so_far="The blank file is in flight. Ann’s save timed out, so she is asking which server to use.",
        why=(
            "The new server installed a duplicate of the blank file, right over Ann’s essay. A duplicate must have no "
            "effect, however late it arrives."
        ),
        hint="You can deliver an envelope twice. When would the blank file do the most damage?",
        display=_Overwriting(),
        arguments=_blank_file_in_flight(mistakes.GullibleServer),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a file moves": _HOTFIXES, "a file moves slowly": _SHORTCUTS}
