"""The blueprint for a move that turns no save away: what each server does with a save while the file is in flight."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from distlib.browser._board.changes.essay import TrustingClient, runs
from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.slow_move import Forward, Forwarded, ForwardingServer, no_forwarding_loop
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Label
from distlib.browser._board.displays.essay import disks_with_essay, sharding
from distlib.node import Send, World


@dataclass(frozen=True)
class _OpenServer(ForwardingServer):
    """An old server that keeps accepting writes after it has sent the chunk, and forwards each of them as well."""

    has_sent_chunk: bool = False

    def on_give(self, directory: str, move: int, target: str) -> Any:
        _, effects = super().on_give(directory, move, target)
        return _OpenServer(self.copy, has_sent_chunk=True), effects[1:]  # without the Save that freezes it

    def on_write(self, client: str, word: str) -> Any:
        node, effects = super().on_write(client, word)
        return node, (*effects, Send("s2", Forward(word))) if self.has_sent_chunk and node != self else effects


class _PromisingServer(ForwardingServer):
    """An old server that acknowledges a write as it forwards it."""

    def on_write(self, client: str, word: str) -> Any:
        node, effects = super().on_write(client, word)
        promise = Send(client, sharding.Answer(((client, word),)))
        return node, effects if self.copy.state == sharding.SERVES else (*effects, promise)


class _HastyServer(ForwardingServer):
    """A new server that saves a write even if the chunk hasn't arrived."""

    def on_forward(self, source: str, word: str, hops: int) -> Any:
        node = replace(self, copy=self.copy._replace(state=sharding.SERVES))
        return ForwardingServer.on_forward(node, source, word, hops)


@dataclass(frozen=True)
class _QueueingServer(ForwardingServer):
    """A new server that queues a write until the chunk has arrived."""

    queued: str | None = None

    def on_forward(self, source: str, word: str, hops: int) -> Any:
        if self.copy.state == sharding.SERVES:
            return super().on_forward(source, word, hops)
        return replace(self, queued=word), ()

    def on_take(self, server: str, move: int, text: Any) -> Any:
        node, installing = super().on_take(server, move, text)
        if not self.queued:
            return node, installing
        node, writing = replace(node, queued=None).on_write("client", self.queued)
        return node, (*installing, *writing)


class _Handover(Forwarded):
    """Shows what the new server does with a save that arrives before the file."""

    triumph = "Saved in mid-move"
    cause = "Ann has seen “Saved”, but no disk has her essay."

    def status(self, name: str, world: World) -> Label:
        is_queued = getattr(world.nodes[name], "queued", None)
        return Label("holding the save", "wait") if is_queued else super().status(name, world)

    def outlook(self, world: World) -> tuple[str, str]:
        new_server: Any = world.nodes["s2"]
        if "s2" not in disks_with_essay(world):
            return super().outlook(world)
        if new_server.copy.move:
            return "The essay is safe on the new disk.", "good"
        return "The blank file is still on its way.", "wait"


class _Attack(NamedTuple):
    """The engineer's moves once the blank file has left, and what the board says about their result."""

    moves: Sequence[Move]
    why: str
    last_word: str


_FILE_LEAVES = Move("deliver directory>s1")
_SAVE, _FORWARDED, _FILE = "deliver client>s1 Write", "deliver s1>s2 Forward", "deliver s1>s2 Take"
_IS_FORWARDED = Move(_SAVE, "The old server is frozen, so it forwards the save, and promises Ann nothing.")
_IS_LOST = Move("lose s1>s2 Forward", "The engineer loses the forwarded copy of the save.")

_LEFT_BEHIND = _Attack(
    (
        Move(_SAVE, "The old server saves the essay, tells Ann that it’s safe, and forwards a copy."),
        _IS_LOST,
        Move("deliver s1>client"),
        Move(_FILE, "The file arrives, still blank."),
        Move("deliver s2>directory"),
        Move("deliver directory>s1 Drop", "The old server wipes its disk, and the only copy of the essay with it."),
    ),
    why=(
        "If the forwarded copy is lost, only the old disk has the essay, and that disk gets wiped. "
        "Ann has already seen “Saved”, so she never retries."
    ),
    last_word="I did forward it. I never said it would arrive.",
)
_EMPTY_PROMISE = _Attack(
    (Move(_SAVE, "The old server forwards the save, and tells Ann “Saved”."), _IS_LOST, Move("deliver s1>client")),
    why=(
        "If the forwarded save is lost, no disk has the essay. "
        "The old server has already told Ann “Saved”, so she never retries."
    ),
    last_word="“Saved”, “posted”… they’re very similar words.",
)
_LOOP = _Attack(
    (
        _IS_FORWARDED,
        Move(_FORWARDED, "The engineer delays the file, so the new server sends the save back."),
        Move("deliver s2>s1", "The old server is still frozen, so it forwards the save again."),
    ),
    why="Until the file arrives, neither server will keep the save, so it bounces between them, as in round 2.",
    last_word="I could watch this all day. In fact, I intend to.",
)
_OVERWRITTEN = _Attack(
    (
        _IS_FORWARDED,
        Move(_FORWARDED, "The new server doesn’t wait for the file. It saves the essay, and tells Ann that it’s safe."),
        Move("deliver s2>client"),
        Move(_FILE, "Here is the file at last! The new server installs it, blank, right over Ann’s essay."),
    ),
    why="The new server saves the essay, and then installs the late blank file right over it.",
    last_word="I didn’t lose a single envelope. I just took my time with one.",
)
_FOILED = _Attack(
    (
        _IS_FORWARDED,
        Move(_FORWARDED, "Your old trick: the save arrives before the blank file. But the new server holds it."),
        Move(_FILE, "The new server installs the file, writes the essay into it, and only then replies to Ann."),
        Move("deliver s2>client"),
        Move("deliver s2>directory", "The move is complete, so the old server is told to delete its copy."),
        Move("deliver directory>s1 Drop", "The old server wipes its disk, which held only a blank page."),
    ),
    why=(
        "The new server holds the save until the file arrives, so nothing bounces or gets overwritten. "
        "Ann sees “Saved” only once the new disk has her essay, so if an envelope is lost, she retries."
    ),
    last_word="She thinks the Wi-Fi was slow for a moment. All that work, and no credit.",
)

_OLD_SERVERS = {"accept": _OpenServer, "promise": _PromisingServer, "forward": ForwardingServer}
_NEW_SERVERS = {"return": ForwardingServer, "queue": _QueueingServer, "save": _HastyServer}
_ATTACKS_ON_OLD = {"accept": _LEFT_BEHIND, "promise": _EMPTY_PROMISE}
_ATTACKS_ON_NEW = {"return": _LOOP, "queue": _FOILED, "save": _OVERWRITTEN}


def _draft(late: str, early: str) -> Draft:
    attack = _ATTACKS_ON_OLD.get(late, _ATTACKS_ON_NEW[early])
    nodes = runs.chunk(server=_OLD_SERVERS[late]) | {"s2": _NEW_SERVERS[early](), "client": TrustingClient()}
    return Draft(
        display=_Handover(),
        arguments={
            "nodes": nodes,
            "start": {"directory": nodes["directory"].on_timer("move")},  # the network can still delay this order
            "always": {"nothing lost": sharding.nothing_lost, "no loop": no_forwarding_loop},
        },
        so_far="The blank file has just left, and Ann’s save is about to reach the old server.",
        script=(_FILE_LEAVES, *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "a file moves slowly": Blueprint(
        goal="Keep a “Saved” essay safe, and stop saves from bouncing.",
        premise="The engineer can delay, duplicate or lose any envelope. Ann retries until she sees “Saved”.",
        decisions=(
            Decision(
                "late",
                "What does the old server do?",
                (
                    Option("accept", "Save it, and forward a copy", "Write to the old disk, and say “Saved”.", "disk"),
                    Option("promise", "Forward it, and say “Saved”", "Ann doesn’t have to wait for a disk.", "bolt"),
                    Option("forward", "Forward it, and say nothing", "Ann waits to hear from the new server.", "send"),
                ),
                (
                    Panel("@s1 package", "8:58. The old server sends Ann’s file, still blank."),
                    Panel("tropical-fish hourglass-not-done", "Its disk isn’t wiped yet. The fish must wait."),
                    Panel("ann/worried envelope", "8:59. Ann’s save reaches the old server."),
                ),
            ),
            Decision(
                "early",
                "What does the new server do?",
                (
                    Option("return", "Send an early save back", "The old server still has a copy of the file.", "undo"),
                    Option("queue", "Hold an early save", "Ann waits until the blank file has arrived.", "pause"),
                    Option(
                        "save", "Write an early save to disk", "Say “Saved” now, and install the file later.", "page"
                    ),
                ),
                (
                    Panel("snail package", "The blank file is taking the scenic route."),
                    Panel("envelope @s2", "Ann’s forwarded save reaches the new server first."),
                    Panel("ann/worried alarm-clock", "Thirty seconds to nine. Ann bites her nails."),
                ),
            ),
        ),
        draft=_draft,
        is_done=sharding.cleaned_up,
    )
}
