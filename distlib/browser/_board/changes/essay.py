"""Two hotfixes for the server that deletes a file as it sends it."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.essay import Essay, TrustedSave, disks_with_essay, sharding
from distlib.node import CancelTimer, Save, Send, SetTimer, Step, World

runs: Any = import_module("distlib.file_systems.sharding.runs")
mistakes: Any = import_module("distlib.file_systems.sharding.mistakes")

_PATIENCE = (10.0, 10.0)  # seconds
NO_RETRIES = {"client": 0, "directory": 1}


# The changed protocols ------------------------------------------------------------------------------------------------


class QuietDirectory(sharding.Directory):  # type: ignore[misc]
    """A directory that leaves it to the old server to decide when to delete its copy."""

    def on_taken(self, server: str, move: int) -> Step[Self]:
        node, effects = super().on_taken(server, move)
        return node, tuple(effect for effect in effects if isinstance(effect, Save))


class TrustingClient(sharding.Client):  # type: ignore[misc]
    """A client that doesn't read its write back. The board hides that read, which would multiply the states."""

    def on_answer(self, server: str, text: Any) -> Any:
        return replace(self, written=True, found=text), (CancelTimer("again"),)


@dataclass(frozen=True)
class _ImpatientServer(sharding.Server):  # type: ignore[misc]
    """A server that keeps a chunk it has sent until it gets an ack, and resumes serving it if the ack is slow."""

    has_sent_chunk: bool = False

    def on_take(self, server: str, move: int, text: Any) -> Step[Self]:
        node, effects = super().on_take(server, move, text)
        return node, (*effects, Send(server, sharding.Taken(move)))

    def on_give(self, directory: str, move: int, target: str) -> Any:
        if self.has_sent_chunk:
            return self, ()
        node, effects = super().on_give(directory, move, target)
        return replace(node, has_sent_chunk=True), (*effects, SetTimer("unfreeze", _PATIENCE))

    def on_timer(self, unfreeze: str) -> Any:
        return self.save(self.copy._replace(state=sharding.SERVES))

    def on_taken(self, server: str, move: int) -> Any:
        node, effects = self.on_drop(server, move)
        return node, (*effects, CancelTimer("unfreeze")) if effects else ()


def _servers_in_charge(world: World) -> int:
    return sum(server.copy.state == sharding.SERVES for server in world.of(sharding.Server))


def _one_version(world: World) -> bool:
    """Two servers are never in charge of different versions of the file."""
    return _servers_in_charge(world) <= 1 or len(disks_with_essay(world)) != 1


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
        "timers": NO_RETRIES,
    }


# Their displays -------------------------------------------------------------------------------------------------------


class _ImpatientMove(TrustedSave):
    goal = "Put both servers in charge, but get the essay onto only one."
    cause = "Ann gets an A on one server, and a zero on the other."
    can_ann_retry = False
    timers: ClassVar = {**Essay.timers, "unfreeze": "Give up waiting"}

    def status(self, name: str, world: World) -> Label:
        status = super().status(name, world)
        return status._replace(text="frozen: no saves") if status.text == "frozen" else status

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        entries = super().entries(name, world)
        server: Any = world.nodes[name]
        if entries and server.copy.state == sharding.SERVES:
            return [entries[0]._replace(text="Essay: A" if server.copy.text else "Blank: zero")]
        return entries

    def is_redundant(self, target: str, message: Any) -> bool:
        return target == "directory" or super().is_redundant(target, message)

    def disk(self, name: str, saved: Any) -> str:
        is_unfrozen = name == "s1" and saved == sharding.Copy(sharding.SERVES)
        return "“in charge again”" if is_unfrozen else super().disk(name, saved)

    def outlook(self, world: World) -> tuple[str, str]:
        if _servers_in_charge(world) > 1:
            contents = "have the essay" if disks_with_essay(world) else "are blank"
            return f"Both are in charge, but both {contents}.", "wait"
        return "Ann gets one grade per server in charge.", "calm"

    def harm(self, world: World) -> str:
        return "" if _one_version(world) else "One essay, two opinions"

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case "unfreeze":
                return "It hasn’t heard “Got the file”, so it assumes that the move failed, and accepts saves again."
            case sharding.Write() if step.is_ignored and node.copy.state == sharding.STOPPED:
                return "Its copy is frozen, so it ignores the save. You can resend it later."
            case sharding.Write() if step.is_ignored:
                return "It no longer has the file, so it promises Ann nothing."
            case sharding.Give() if step.is_ignored:
                return "It has already sent the file."
            case sharding.Take() if not step.before.saved["s2"]:
                return "It saves the file, takes charge of it and replies “Got the file”."
            case sharding.Taken() if step.name == "s1" and not step.is_ignored:
                return "It wipes its disk, which leaves only the new server in charge."
        return super().explain(step)

    def is_last_copy(self, message: Any) -> bool:
        return False  # the new server would ignore a second file anyway


class _SavingTwice(TrustedSave):
    """Shows the file's original contents as a rude draft, which the essay is meant to replace."""

    goal = "Trick Ann into handing in her rude draft."
    cause = "Her tutor will be reading “Why This Course Is Boring”."
    can_ann_retry = False

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        entries = super().entries(name, world)
        is_draft = entries and entries[0].symbol == "blank"
        return [Entry("Rude draft", shade=1, symbol="bolt")] if is_draft else entries

    def disk(self, name: str, saved: Any) -> str:
        text = super().disk(name, saved)
        return "the rude draft" if text and not saved.text else text

    def message(self, message: Any) -> Label:
        is_draft = isinstance(message, sharding.Take) and not message.text
        return Label("File with draft", "wait", symbol="parcel") if is_draft else super().message(message)

    def is_last_copy(self, message: Any) -> bool:
        return False  # a lost file doesn't bring back the draft

    def harm(self, world: World) -> str:
        return "Ann hands in the rude draft" if super().harm(world) else ""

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
        if not disks_with_essay(world):
            return "She won’t submit until she sees “Saved”.", "wait"
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        match step.subject:
            case sharding.Take() if disks_with_essay(step.before) and not disks_with_essay(step.after):
                return "Here is the file at last! It writes the rude draft to disk, right over Ann’s essay."
            case sharding.Take() if disks_with_essay(step.before) and not step.before.saved["s2"].move:
                return "The file overwrites its saved copy. Luckily, the essay is in the file too."
            case sharding.Write() if step.name == "s1" and "s1" in disks_with_essay(step.after):
                return "It replaces the draft with the essay, and leaves the reply to the new server."
            case sharding.Write() if step.name == "s1":
                return "The file has already left, so it ignores the save."
            case sharding.Write() if not step.after.saved["s2"].move:
                return "It doesn’t wait for the file. It saves the essay, and tells Ann that her work is safe."
        return super().explain(step)


# The changes ----------------------------------------------------------------------------------------------------------

_HOTFIXES = (
    Change(
        title="Save on both servers",
        boast="Go on, lose the file. This time, Ann saves to the new server too.",
        last_word="I was so afraid of the file getting lost, I forgot it might arrive.",
        star=1,
        rule=(
            "Ann saves to both servers, and sees “Saved” once the new one has her essay. "
            "The old server still sends its file, and the new one installs it."
        ),
        so_far="Ann’s file holds a rude draft. She has just sent both servers a polite essay to replace it.",
        why=(
            "The old server missed the save and sent the draft, which the new server installed over the essay. "
            "That’s the risk of a dual write: its two halves can get out of step."
        ),
        hint="Suppose the file isn’t lost this time. Does it have to contain the essay?",
        display=_SavingTwice(),
        arguments=_saving_to_both_servers(),
    ),
    Change(
        title="Freeze, with a timeout",
        boast="Take two: one server in charge at a time, and Ann never waits long.",
        last_word="Two servers in charge. In management, we call that a matrix.",
        star=2,
        rule="The old server takes no saves mid-move, unless it gives up waiting for a reply.",
        so_far="Ann has pressed Save. Her tutor gives an A for the essay, and a zero for a blank page.",
        why=(
            "The old server took silence to mean that the move had failed, but the new server took charge anyway. "
            "Both are now in charge, which is called split brain, and a save to one never reaches the other."
        ),
        hint="The old server can give up waiting and take charge again. Does that stop the file from arriving?",
        display=_ImpatientMove(),
        arguments={
            "nodes": runs.chunk(server=_ImpatientServer) | {"directory": QuietDirectory()},
            "always": {"one version": _one_version},
            "timers": NO_RETRIES,
        },
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a file moves": _HOTFIXES}
