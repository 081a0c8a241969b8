"""Two shortcuts in the careful move, both of which spare Ann from retrying her save."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.essay import NO_RETRIES, TrustingClient, runs
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.essay import disks_with_essay, old_copy_state, sharding
from distlib.browser._board.displays.slow_move import CarefulMove
from distlib.node import Message, Save, Send, World
from distlib.runtimes.trace import Kind

_HOPS_IN_A_LOOP = 3  # there, back and there again


# The changed protocols ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Forward(Message):
    """A write that one server passes to the other. It has been forwarded `hops` times."""

    word: str
    hops: int = 1


class ForwardingServer(sharding.Server):  # type: ignore[misc]
    """A server that forwards a write to the other server whenever it isn't serving the chunk itself."""

    def on_write(self, client: str, word: str) -> Any:
        return self.on_forward(client, word, hops=0)

    def on_forward(self, source: str, word: str, hops: int) -> Any:
        if self.copy.state == sharding.SERVES:
            return super().on_write("client", word)
        return self, (Send("s2" if source == "client" else source, Forward(word, hops + 1)),)


@dataclass(frozen=True)
class AnyChanges(Message):
    """Directory to old server: a request to pass on any writes that came after the chunk was sent."""


@dataclass(frozen=True)
class Changes(Message):
    """Old server to new server: the chunk's contents, including those writes."""

    text: Any


@dataclass(frozen=True)
class CaughtUp(Message):
    """Either server to directory: the new server isn't missing any writes."""


class _CatchingUpServer(sharding.Server):  # type: ignore[misc]
    """A server that keeps accepting writes after it has sent the chunk, and passes them on when it is asked to."""

    def on_give(self, directory: str, move: int, target: str) -> Any:
        return self, (Send(target, sharding.Take(move, self.copy.text)),)

    def on_any_changes(self, directory: str) -> Any:
        return self, (Send("s2", Changes(self.copy.text)) if self.copy.text else Send(directory, CaughtUp()),)

    def on_changes(self, server: str, text: Any) -> Any:
        return self.save(self.copy._replace(text=text), Send("directory", CaughtUp()))


class _CheckingDirectory(sharding.Directory):  # type: ignore[misc]
    """A directory that orders the old copy's deletion only once the new server has caught up."""

    def on_taken(self, server: str, move: int) -> Any:
        return self, (Send("s1", AnyChanges()),)

    def on_caught_up(self, server: str) -> Any:
        return replace(self, moved=1), (Save(1), Send("s1", sharding.Drop(1)))


def no_forwarding_loop(world: World) -> bool:
    """No save goes back and forth between the servers."""
    return _hops(world) < _HOPS_IN_A_LOOP


def _hops(world: World) -> int:
    return max((message.hops for *_, message in world.in_flight if isinstance(message, Forward)), default=0)


def _with_the_file_in_flight() -> dict[str, Any]:
    """Return a game in which the blank chunk and the client's write are both in flight."""
    nodes = runs.chunk(server=_CatchingUpServer) | {"directory": _CheckingDirectory(), "client": TrustingClient()}
    start = {"directory": (nodes["directory"], ()), "s1": nodes["s1"].on_give("directory", 1, "s2")}
    return {"nodes": nodes, "start": start, "messages": "multiset", "timers": 0}


# Their displays -------------------------------------------------------------------------------------------------------


class Forwarded(CarefulMove):
    """Shows servers that forward Ann's saves."""

    can_ann_retry = False

    def message(self, message: Any) -> Label:
        if not isinstance(message, Forward):
            return super().message(message)
        return Label("Save essay", "wait", "forwarded again" if message.hops > 1 else "forwarded", "page")

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake if no_forwarding_loop(world) else stake._replace(note="Each server passes the save to the other.")

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world):
            return super().outlook(world)
        return "Ann’s save is looking for a home." if _hops(world) else "Ann’s essay is due at nine.", "wait"

    def harm(self, world: World) -> str:
        return super().harm(world) if no_forwarding_loop(world) else "Round and round it goes"


class _Looping(Forwarded):
    goal = "Make Ann’s save bounce between the servers."

    def explain(self, step: Happening) -> str:
        is_refused = not disks_with_essay(step.after)
        match step.subject:
            case sharding.Write() if is_refused:
                return "The old server is no longer in charge, so it forwards the save."
            case sharding.Take():
                return "The new server has the file, so it is in charge, and will keep any save that arrives."
            case Forward() if is_refused and step.name == "s2":
                return "The new server has no file to write the essay into yet, so it forwards the save back."
            case Forward() if is_refused:
                return "This save looks familiar. The old server still isn’t in charge, so off it goes again."
            case sharding.Write() | Forward():
                return "This server is in charge, so it writes the essay into Ann’s file. No bouncing needed."
        return super().explain(step)


class _LeftBehind(CarefulMove):
    goal = "Get Ann’s “Saved” essay thrown in the bin."
    cause = "The only copy of the essay was on the old disk."
    can_ann_retry = False

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return ""

    def figure(self, name: str, world: World) -> str:
        return "“Shh!”" if name == "directory" else super().figure(name, world)

    def status(self, name: str, world: World) -> Label:
        if name == "directory" and not world.saved[name]:
            return Label("moving the file")
        if name == "s1" and old_copy_state(world) == sharding.SERVES:
            return Label("still takes saves", "good")
        return Label("has the file", "good") if name == "s2" and world.saved[name] else super().status(name, world)

    def message_from(self, source: str, message: Any) -> Label:
        labels = {
            AnyChanges: Label("Any changes?", symbol="question"),
            Changes: Label("Ann’s essay", "good", symbol="page"),
            CaughtUp: Label("No changes" if source == "s1" else "Got the essay", symbol="thumb"),
            sharding.Drop: Label("Wipe your disk", symbol="ban"),
        }
        return labels.get(type(message)) or self.message(message)

    def outlook(self, world: World) -> tuple[str, str]:
        holders = disks_with_essay(world)
        if "s2" in holders:
            return "It worked: the essay is safe on the new disk.", "good"
        return "Only the old disk has the essay." if holders else "Ann hasn’t seen “Saved” yet.", "wait"

    def explain(self, step: Happening) -> str:
        match step.subject:
            case _ if step.kind is Kind.LOSE:
                return ""
            case sharding.Write() if not disks_with_essay(step.after):
                return "The old server has been wiped, so it ignores the save, and promises Ann nothing."
            case sharding.Write() if not step.before.saved["s2"]:
                return "The old server isn’t frozen, so it saves the essay. Nothing is forwarded, so there’s no loop."
            case sharding.Write():
                return "The old server saves the essay, and tells Ann that her work is safe."
            case sharding.Take():
                return "The new server installs the blank file, and tells the librarian."
            case sharding.Taken():
                return "Before wiping the old server, the librarian asks it whether the file has changed."
            case AnyChanges() if disks_with_essay(step.before):
                return "Yes, Ann has saved her essay! The old server passes it on to the new one."
            case AnyChanges():
                return "The file is still blank, so the old server has nothing to pass on."
            case Changes():
                return "The new server writes the essay into the file, and tells the librarian."
            case CaughtUp():
                return "Satisfied that nothing is missing, the librarian orders the wipe."
            case sharding.Drop() if disks_with_essay(step.before) == ("s1",):
                return "The old server wipes its disk, including the essay that the new server doesn’t have."
        return super().explain(step)

    def harm(self, world: World) -> str:
        return "Left behind in the move" if super().harm(world) else ""


# The changes ----------------------------------------------------------------------------------------------------------


_SHORTCUTS = (
    Change(
        title="Forward the save",
        boast="No more fish, and no more asking for directions. We have mail forwarding!",
        last_word="Zero downtime! Both servers have never been busier.",
        star=2,
        rule="A server that isn’t in charge of the file forwards saves to the other server.",
        so_far="Ann is saving her essay into a blank file. The old server has that file, so it is in charge.",
        why=(
            "You kept the blank file in flight, so neither server was in charge, and each passed Ann’s save to the "
            "other. That’s a forwarding loop, and it lasts until the file arrives."
        ),
        hint="Is there a moment when neither server is in charge?",
        display=_Looping(),
        arguments={
            "nodes": runs.chunk(server=ForwardingServer) | {"client": TrustingClient()},
            "messages": "multiset",
            "timers": NO_RETRIES,
            "always": {"no loop": no_forwarding_loop},
        },
    ),
    Change(
        title="Never freeze",
        boast="No freeze, no loop. And I always check under the bed before I move out.",
        last_word="There were no changes. I have that in writing.",
        star=0,
        rule="The old server never freezes. The librarian wipes it only after checking for changes.",
        so_far="The blank file has just left the old server, and Ann has pressed Save.",
        why=(
            "You slipped the save in between the check and the wipe, so it was never passed on. "
            "That’s called a race condition. A final check is safe only if the server is frozen first."
        ),
        hint="The old server answers “Any changes?” truthfully. How long does its answer stay true?",
        display=_LeftBehind(),
        arguments=_with_the_file_in_flight(),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a file moves slowly": _SHORTCUTS}
