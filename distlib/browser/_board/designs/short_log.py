"""The blueprint for a travel agent that saves no aborts: what it stamps on messages, and who ignores which stamps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any, cast

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label
from distlib.browser._board.displays.banks import TRANSFER, tpc
from distlib.browser._board.displays.trip import COMPANIES, Trip
from distlib.node import Map, Message, Save, Send, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter

_STAMP = "stamp"


@dataclass(frozen=True)
class _Stamped(Message):
    """A message of two-phase commit, with the coordinator's stamp."""

    stamp: int
    message: Any


def _stamped(effects: Sequence[Any], stamp: int, saved_stamp: int) -> tuple[Any, ...]:
    """Return effects that put `stamp` on every message, and save `saved_stamp`, if there is one, beside the log."""

    def marked(effect: Any) -> Any:
        if isinstance(effect, Send) and not isinstance(effect.message, tpc.Ask):
            return Send(effect.target, _Stamped(stamp, effect.message))
        if isinstance(effect, Save) and saved_stamp:
            return Save(cast(Map, effect.value) | {_STAMP: saved_stamp})
        return effect

    return tuple(map(marked, effects))


@dataclass(frozen=True)
class _Coordinator(mistakes.ThriftyCoordinator):  # type: ignore[misc]
    """A coordinator that stamps its messages, and counts only the votes that echo its current stamp."""

    counts: str = "restarts"
    stamp: int = 0

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved and saved - {_STAMP})
        stamps = {"request": 1, "log": len(node.log) + 1, "restarts": (saved or Map()).get(_STAMP, 0) + 1}
        sends = [effect for effect in effects if isinstance(effect, Send)]
        return self._step(replace(node, stamp=stamps[self.counts]), (Save(node.log), *sends))

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Stamped):
            if message.stamp != self.stamp:
                return self, ()
            message = message.message
        return self._step(*super().on_message(source, message))

    def on_timer(self, transfer: str) -> Any:
        return self._step(*super().on_timer(transfer))

    def _step(self, node: Any, effects: Sequence[Any]) -> Any:
        return node, _stamped(effects, node.stamp, node.stamp if self.counts == "restarts" else 0)


@dataclass(frozen=True)
class _Bank(tpc.Bank):  # type: ignore[misc]
    """A bank that echoes the stamp in its vote, and has one `guard` against old messages."""

    guard: str = "yes"
    oldest: int = 0  # on disk: the oldest stamp that the bank still accepts

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved and saved - {_STAMP})
        return replace(node, oldest=(saved or Map()).get(_STAMP, 0)), effects

    def on_message(self, source: str, stamped: _Stamped) -> Any:
        is_prepare = isinstance(stamped.message, tpc.Prepare)
        if stamped.stamp < self.oldest or (self.guard == "once" and is_prepare and self.log):
            return self, ()
        node, effects = super().on_message(source, stamped.message)
        is_news = {"yes": is_prepare and node.in_doubt(), "told": isinstance(stamped.message, tpc.Recover)}
        if is_news.get(self.guard) and stamped.stamp > self.oldest:
            node = replace(node, oldest=stamped.stamp)
            effects = (Save(node.log), *(effect for effect in effects if not isinstance(effect, Save)))
        return node, _stamped(effects, stamped.stamp, node.oldest)


class _Stamps(Trip):
    """Shows any of the designs."""

    verdict = "The {cancelled} obeyed an old “Abort”, and the {booked} obeyed the new “Commit”."
    shows_restart = False

    def message(self, message: Any) -> Label:
        if not isinstance(message, _Stamped):
            return super().message(message)
        label = super().message(message.message)
        return label._replace(text=f"{label.text} #{message.stamp}", detail="")

    def offer(self, source: str, target: str, message: Any) -> str:
        return ""

    def is_redundant(self, target: str, message: Any) -> bool:
        plain = message.message if isinstance(message, _Stamped) else message
        return not self.shows_restart if isinstance(plain, tpc.Recover) else super().is_redundant(target, plain)

    def figure(self, name: str, world: World) -> str:
        stamp = getattr(world.nodes[name], "stamp", 0)
        return f"Stamp #{stamp}" if stamp else super().figure(name, world)

    def disk(self, name: str, saved: Any) -> str:
        stamp = f"#{saved[_STAMP]}" if _STAMP in (saved or {}) else ""
        return ", ".join(filter(None, (super().disk(name, saved), stamp)))


def _move(verb: str, bank: str, kind: str, stamp: int, note: str = "") -> Move:
    """Return the move that delivers or loses a stamped message between a bank and the coordinator."""
    route = f"{bank}>coordinator" if kind == "Vote" else f"coordinator>{bank}"
    return Move(f"{verb} {route} _Stamped(stamp {stamp}, message {kind}", note)


_deliver, _lose = partial(_move, "deliver"), partial(_move, "lose")
_REQUEST = Move("deliver customer")
_BOTH_VOTE = (_REQUEST, *(_deliver(bank, "Prepare", 1) for bank in COMPANIES))
_ABORT = (Move("timer coordinator"), _lose("p1", "Decision", 1))
_RESTART = (Move("crash coordinator"), Move("start coordinator"))
_AIRLINE_VOTES_AGAIN = (_REQUEST, _deliver("p1", "Prepare", 2), _deliver("p1", "Vote", 2))
_COMMIT = _deliver("p2", "Vote", 2, "That makes two yes votes with the current stamp, so it commits.")
_REUSED = {
    "request": (
        "It stamps messages with the request’s number, and Alice’s request is still #1.",
        "A retry has the same number as the original request, so the second round of voting reused the stamp. A "
        "yes from before the crash passed for a fresh one.",
        "I sent the same request twice. You kindly gave it the same stamp twice.",
    ),
    "log": (
        "It finds no new commit on its disk, so the stamp is #1 again.",
        "An abort isn’t a commit, so the stamp was the same before and after the crash. A yes from the "
        "first round passed for a fresh one.",
        "You counted my bookings? I’ve spent my whole career avoiding them.",
    ),
}
"""For each stamp that a crash doesn't change: the note on the restart, the explanation and the last word."""


def _draft(counts: str, guard: str) -> Draft:
    nodes = chapter.banks(2, coordinator=partial(_Coordinator, counts=counts), bank=partial(_Bank, guard=guard))
    nodes |= {bank: replace(nodes[bank], others=()) for bank in COMPANIES}  # they ask only the coordinator
    display = _Stamps()
    display.shows_restart = (counts, guard) == ("restarts", "told")
    draft = partial(Draft, display=display, arguments={"nodes": nodes})
    if counts in _REUSED:
        restart, why, last_word = _REUSED[counts]
        display.verdict = "The {cancelled} had cancelled, but its old yes got the {booked} to commit."
        return draft(
            so_far="Both yes votes got stuck in flight, so the agent aborted. Only the hotel has heard.",
            script=(
                *_BOTH_VOTE,
                *_ABORT,
                _deliver("p2", "Decision", 1),
                Move("crash coordinator", "The engineer copies your trick, and the crash erases the abort."),
                Move("start coordinator", restart),
                _REQUEST._replace(note="Alice’s retry starts a second round of voting, also stamped #1."),
                _deliver("p1", "Vote", 1, "This yes is old, but its stamp matches, so it counts."),
                _deliver("p2", "Vote", 1, "So does this one, although the hotel has cancelled. The agent commits."),
            ),
            why=why,
            last_word=last_word,
        )
    if guard == "once":
        return draft(
            so_far="Both “Prepare” messages were lost, so the agent aborted. Then it crashed and forgot.",
            script=(
                _REQUEST,
                *(_lose(bank, "Prepare", 1) for bank in COMPANIES),
                *_ABORT,
                *_RESTART,
                _REQUEST._replace(note="Alice’s retry starts a second round of voting, stamped #2."),
                _deliver("p1", "Prepare", 2, "It has never voted on this trip, so it votes yes."),
                _deliver("p2", "Prepare", 2, "The hotel hasn’t voted before either, so it votes yes too."),
                _deliver("p1", "Vote", 2, "The stamp is current, so this yes counts."),
                _COMMIT,
                _deliver("p2", "Decision", 1, "The old “Abort” finally arrives. No rule says to ignore it."),
            ),
            why=(
                "Neither company voted twice, because both had missed the first round. But that round’s “Abort” was "
                "still in flight, and the hotel obeyed it after promising Alice a room."
            ),
            last_word="My “Abort” was like any holiday postcard. It arrived after I did.",
        )
    forgotten = (*_BOTH_VOTE, *_ABORT, _lose("p1", "Vote", 1), *_RESTART)
    if guard == "told":
        return draft(
            so_far="The agent aborted, crashed and forgot. It has called a second vote, and has the airline’s yes.",
            script=(
                *forgotten,
                _lose("p2", "Vote", 1),
                _deliver("p1", "Recover", 2),
                *_AIRLINE_VOTES_AGAIN,
                _lose("p2", "Recover", 2, "The engineer drops the announcement, so the hotel still accepts #1."),
                _deliver("p2", "Prepare", 2, "It is still holding the room, so it votes yes again."),
                _COMMIT,
                _deliver("p2", "Decision", 1, "It never got the announcement, so it obeys the old “Abort”."),
            ),
            why=(
                "The announcement was lost, but the second round went ahead without it. The hotel promised the room "
                "again while it was still willing to obey an old “Abort”."
            ),
            last_word="An announcement? Have you ever heard one at an airport?",
        )
    return draft(
        so_far="The agent aborted, crashed and forgot. It has called a second vote, and has the airline’s yes.",
        script=(
            *forgotten,
            *_AIRLINE_VOTES_AGAIN,
            _deliver("p2", "Vote", 1, "The engineer tries your old yes, but its stamp is out of date."),
            _deliver("p2", "Prepare", 2, "It saves the stamp #2, and votes yes again."),
            _deliver(
                "p2", "Decision", 1, "Now your old “Abort”. Its #1 is lower than the saved #2, so the hotel ignores it."
            ),
            _COMMIT,
            _deliver("p1", "Decision", 2, "Alice has her seat."),
            _deliver("p2", "Decision", 2, "Alice has her room too, and the abort never touched the disk."),
        ),
        why=(
            "Your stamp is an epoch number. Every restart raises it, and a new yes fences off all older messages. It "
            "costs one write per restart and none per abort, but the airline and the hotel must save it too."
        ),
        last_word="So I was right not to save aborts. I think I’ve earned a holiday.",
    )


BLUEPRINTS = {
    "a short log": Blueprint(
        goal="Get Alice a whole holiday, still without saving aborts.",
        premise="To spot old votes, the agent stamps its messages #1, #2 and so on. A vote needs the current stamp.",
        decisions=(
            Decision(
                "counts",
                "Which number is the stamp?",
                (
                    Option(
                        "request",
                        "Stamp with the request’s number",
                        "Alice’s app gives every trip a number of its own.",
                        "ticket",
                    ),
                    Option(
                        "restarts",
                        "Stamp with a count of restarts",
                        "The agent keeps a counter on disk, and adds 1 when it starts.",
                        "power",
                    ),
                    Option(
                        "log",
                        "Stamp with the commit count",
                        "Commits are on disk already, so this costs no extra writes.",
                        "disk",
                    ),
                ),
            ),
            Decision(
                "guard",
                "How do the airline and hotel handle old messages?",
                (
                    Option(
                        "yes",
                        "Save the stamp with each yes",
                        "Once the hotel has said yes to #2, it ignores #1.",
                        "thumb",
                    ),
                    Option(
                        "told",
                        "Announce every restart",
                        "Once the hotel has heard “I’m back #2”, it ignores #1.",
                        "send",
                    ),
                    Option(
                        "once",
                        "Never vote twice",
                        "Once the hotel has voted, it ignores another “Prepare”.",
                        "ban",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: tpc.all_committed(world, TRANSFER),
    )
}
