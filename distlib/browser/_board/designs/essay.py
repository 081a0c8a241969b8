"""The blueprint for moving Ann's file: what the servers do with a late save and with a second file."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, ClassVar, NamedTuple

from distlib.browser._board.changes.essay import QuietDirectory, TrustingClient
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label
from distlib.browser._board.displays.essay import Essay, disks_with_essay, sharding
from distlib.node import Message, Send, SetTimer, World

_MOVE = 1
"""The number of the only migration."""
_RETRANSMIT = SetTimer("retransmit", (10.0, 10.0))


@dataclass(frozen=True)
class Receipt(Message):
    """The new server's acknowledgement of one version of the file."""

    text: Any


@dataclass(frozen=True)
class Forwarded(Message):
    """A write that the old server passes on to the new server."""

    client: str
    word: str


@dataclass(frozen=True)
class _OldServer(sharding.Server):  # type: ignore[misc]
    """A server that retransmits its latest version until it is acknowledged, and then deletes its copy."""

    late_save: str = "refuse"
    sent: Any = None

    def on_give(self, directory: str, move: int, target: str) -> Any:
        if self.copy.state == sharding.NONE:  # the file has been handed over, but the directory hasn't heard
            return self, (Send(directory, sharding.Taken(move)),)
        node = replace(self, sent=self.copy.text)
        if self.late_save == "refuse":
            node, effects = sharding.Server.on_give(node, directory, move, target)
            return node, (*effects, _RETRANSMIT)
        return node.on_timer(_RETRANSMIT.name)

    def on_timer(self, retransmit: Any) -> Any:
        if self.copy.state == sharding.NONE:
            return self, ()
        return self, (Send("s2", sharding.Take(_MOVE, self.sent)), _RETRANSMIT)

    def on_write(self, client: str, word: str) -> Any:
        if self.copy.state != sharding.SERVES:
            return self, (Send(client, sharding.At("s2")),)
        node, effects = super().on_write(client, word)
        if self.sent is None:
            return node, effects
        if self.late_save == "forward":
            return node, (*effects, Send("s2", Forwarded(client, word)))
        return replace(node, sent=node.copy.text), (*effects, Send("s2", sharding.Take(_MOVE, node.copy.text)))

    def on_receipt(self, server: str, text: Any) -> Any:
        return self.on_drop(server, _MOVE) if text == self.sent else (self, ())


@dataclass(frozen=True)
class _NewServer(sharding.Server):  # type: ignore[misc]
    """A server that acknowledges every file, and may install one that differs from its own copy."""

    second_file: str = "discard"

    def on_take(self, server: str, move: int, text: Any) -> Any:
        receipt = Send(server, Receipt(text))
        if self.second_file == "install" and text != self.copy.text:
            copy = sharding.Copy(sharding.SERVES, text, move)
            return self.save(copy, Send("directory", sharding.Taken(move)), receipt)
        node, effects = super().on_take(server, move, text)
        return node, (*effects, receipt)

    def on_forwarded(self, server: str, client: str, word: str) -> Any:
        return self.on_write(client, word)


class _Handover(Essay):
    """Shows any of the designs, starting once the directory has ordered the move."""

    triumph = "The essay survives"
    can_ann_retry = False
    top = ("client",)
    offstage = ("directory",)
    timers: ClassVar = {**Essay.timers, _RETRANSMIT.name: ""}

    def __init__(self, cause: str) -> None:
        self.cause = cause

    def status(self, name: str, world: World) -> Label:
        return Label("wide awake now", "bad") if name == "client" and self.harm(world) else super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, Receipt):
            return Label("Got the file", detail="with essay" if message.text else "still blank", symbol="thumb")
        return Label("Ann’s save", symbol="page") if isinstance(message, Forwarded) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        return target == "directory" or super().is_redundant(target, message)

    def is_last_copy(self, message: Any) -> bool:
        return False  # the scripted attacks lose nothing

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world) == ("s1",):
            return "Only the old disk has the essay.", "wait"
        return super().outlook(world)


class _Attack(NamedTuple):
    """The engineer's moves after the blank file has left, and what the board says about their result."""

    moves: tuple[Move, ...]
    why: str
    last_word: str
    cause: str = ""


_BLANK_FILE, _FULL_FILE = "deliver s1>s2 Take(move 1, text )", "deliver s1>s2 Take(move 1, text (client"
_BLANK_RECEIPT, _FULL_RECEIPT = "deliver s2>s1 Receipt(text )", "deliver s2>s1 Receipt(text (client"
_SAVE, _SAVED = "deliver client>s1 Write", "deliver s1>client Answer"
_FILE_ARRIVES = Move(_BLANK_FILE, "It installs the blank file, takes charge of it and replies “Got the file”.")
_RESENT = (
    Move(_SAVE, "It saves the essay and sends the file again. Now it needs a new “Got the file”."),
    Move(_SAVED),
)
_REDIRECTED = (
    Move(_SAVE, "The engineer tries your late save. The old server refuses it, and promises Ann nothing."),
    Move("deliver s1>client At", "Ann sends her essay again, this time to the new server."),
    _FILE_ARRIVES,
    Move(_BLANK_RECEIPT, "It wipes its copy, which hasn’t changed since the file left."),
    Move("deliver client>s2 Write"),
    Move("deliver s2>client Answer"),
)

_OVERTAKEN = _Attack(
    (
        Move(_SAVE, "It saves the essay, replies to Ann and forwards her save."),
        Move(_SAVED),
        Move(
            "deliver s1>s2 Forwarded",
            "The save has overtaken the file. The server has nowhere to put it, and drops it.",
        ),
        _FILE_ARRIVES,
        Move(_BLANK_RECEIPT, "The file that it sent has arrived, so it wipes its disk, essay and all."),
    ),
    cause="The forwarded save came too early, and the old server wiped the only copy.",
    why=(
        "The old server promised Ann that her late save was safe, but “Got the file” meant the blank file. A "
        "forwarded save can overtake the file or get lost, and the old server never checked that it had been stored."
    ),
    last_word="I didn’t lose a thing. I gave her essay express delivery.",
)
_DISCARDED = _Attack(
    (
        *_RESENT,
        _FILE_ARRIVES,
        Move(_FULL_FILE, "This is a second file, so it replies “Got the file” and discards it, essay and all."),
        Move(_FULL_RECEIPT, "That’s the reply it was waiting for, so it wipes its disk."),
    ),
    cause="The new server said “Got the file”, and threw it away.",
    why=(
        "The late save created a second version of the file, which the new server discarded as a duplicate. "
        "Discarding is safe only if every file that the old server sends is the same."
    ),
    last_word="I delivered everything, in order. I feel I’ve hardly earned this.",
)
_REORDERED = _Attack(
    (
        *_RESENT,
        Move(_FULL_FILE, "The newer file overtakes the blank one. The server installs it and replies."),
        Move(_FULL_RECEIPT, "Its latest version has arrived, so it wipes its disk."),
        Move(_BLANK_FILE, "The blank file differs from what is on disk, so it overwrites Ann’s essay."),
    ),
    cause="The older file arrived last, and replaced the essay.",
    why=(
        "The late save put two versions of the file in flight, and the older one arrived last. The new server could "
        "see that they differed, but not which was newer."
    ),
    last_word="Two files, and I get to pick the order? You spoil me.",
)
_DUPLICATED = _Attack(
    (
        *_REDIRECTED,
        Move(_BLANK_FILE, "A duplicate of the blank file! It differs from the disk, so it replaces the essay."),
    ),
    cause="A duplicate of the blank file has overwritten the essay.",
    why=(
        "The old server did nothing wrong. But Ann then saved on the new server, so a late duplicate of the blank file "
        "differed from the disk and looked like an update."
    ),
    last_word="You liked that file so much, I delivered it twice.",
)
_FOILED = _Attack(
    (*_REDIRECTED, Move(_BLANK_FILE, "One last try: a duplicate of the blank file. The server discards it.")),
    why=(
        "With saves refused, the file can’t change, so a second file must be a duplicate. Discarding it makes the "
        "transfer idempotent: repeating it changes nothing. The price: Ann can’t save while the file is in flight."
    ),
    last_word="Turn the customer away and bin the post. I’ve been doing that for years.",
)
_ATTACKS = {
    ("resend", "discard"): _DISCARDED,
    ("resend", "install"): _REORDERED,
    ("refuse", "discard"): _FOILED,
    ("refuse", "install"): _DUPLICATED,
    ("forward", "discard"): _OVERTAKEN,
    ("forward", "install"): _OVERTAKEN,
}


def _draft(late_save: str, second_file: str) -> Draft:
    attack = _ATTACKS[late_save, second_file]
    nodes = {
        "client": TrustingClient(),
        "s1": _OldServer(sharding.Copy(sharding.SERVES), late_save),
        "s2": _NewServer(second_file=second_file),
        "directory": QuietDirectory(),
    }
    return Draft(
        display=_Handover(attack.cause),
        arguments={"nodes": nodes},
        so_far="The old server has just sent the blank file. Ann’s save is still in flight.",
        script=(Move("timer directory"), Move("deliver directory>s1"), *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "a file moves": Blueprint(
        goal="Move the file without ever losing a saved essay.",
        premise="The old server now keeps its copy, and resends it until it hears “Got the file”.",
        decisions=(
            Decision(
                "late_save",
                "What if Ann saves while the file is in flight?",
                (
                    Option(
                        "resend",
                        "Accept it, and resend the file",
                        "The old server saves her essay, and sends the whole file again.",
                        "page",
                    ),
                    Option(
                        "refuse",
                        "Refuse the save",
                        "The old server turns her away, and she has to try the new one.",
                        "lock",
                    ),
                    Option(
                        "forward",
                        "Accept it, and forward the save",
                        "The old server saves her essay, and passes it on to the new one.",
                        "send",
                    ),
                ),
            ),
            Decision(
                "second_file",
                "What if the new server receives a second file?",
                (
                    Option(
                        "discard", "Keep the first file", "It discards the second, but replies “Got the file”.", "thumb"
                    ),
                    Option(
                        "install",
                        "Install any file that differs",
                        "It overwrites its own copy, so that it never misses an update.",
                        "disk",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=sharding.cleaned_up,
    )
}
