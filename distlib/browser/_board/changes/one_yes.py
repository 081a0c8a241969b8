"""The two hotfixes for the ringmaster who commits after a single yes."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import AMOUNTS, adds_up, is_yes
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.circus import HUGO, LOLA, RINGMASTER, Circus
from distlib.node import Map, Message, Save, Send, SetTimer, World
from distlib.puzzles import banks as mistakes
from distlib.puzzles import tpc as chapter

_SOMERSAULT = "somersault"
"""The name of the timer that triggers Lola's irreversible action."""


def _after_refusal(coordinator: Any, acrobat: Any, refuser: str) -> dict[str, Any]:
    """Return a game in which one acrobat's no is in flight, and so is the other acrobat's `Prepare`."""
    nodes = chapter.banks(2, coordinator=coordinator, bank=acrobat)
    del nodes["customer"]
    counting, (*requests, _) = nodes[RINGMASTER].on_begin("customer", TRANSFER, AMOUNTS)
    unread = [request for request in requests if request.target != refuser]
    log = Map({TRANSFER: tpc.Entry(tpc.ABORTED, 0)})
    refusal = replace(nodes[refuser], log=log), (Save(log), Send(RINGMASTER, tpc.Vote(TRANSFER, "no")))
    return {"nodes": nodes, "start": {RINGMASTER: (counting, (Save(Map()), *unread)), refuser: refusal}}


@dataclass(frozen=True)
class _NumberedYes(tpc.Vote):  # type: ignore[misc]
    """A yes vote with a serial number, which lets the coordinator detect duplicates."""

    number: int


@dataclass(frozen=True)
class _NumberingAcrobat(tpc.Bank):  # type: ignore[misc]
    """A participant that numbers its yes votes. The numbers stop at two, which keeps the game finite."""

    sent: int = 0  # in memory; supports only one transfer

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if transfer not in node.in_doubt():
            return node, effects
        number = min(self.sent + 1, 2)
        saves = [effect for effect in effects if isinstance(effect, Save)]
        return replace(node, sent=number), (*saves, Send(coordinator, _NumberedYes(transfer, "yes", number)))


@dataclass(frozen=True)
class _CountingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that commits once it has received as many distinct yes votes as there are participants."""

    counted: frozenset[tuple[str, int]] = frozenset()  # in memory; supports only one transfer

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _NumberedYes):
            return super().on_message(source, message)
        if message.transfer not in self.missing:
            return self, ()
        node = replace(self, counted=self.counted | {(source, message.number)})
        return node.decide(message.transfer, tpc.COMMITTED) if len(node.counted) == len(self.banks) else (node, ())


class _Counting(Circus):
    goal = "It’s Hugo’s turn for the custard."
    can_nag = False

    def tally(self, ringmaster: Any) -> str:
        return f"has counted {len(ringmaster.counted)} of 2"

    def message(self, message: Any) -> Label:
        if isinstance(message, _NumberedYes):
            return Label(f"Ready! #{message.number}", symbol="thumb")
        return super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if isinstance(step.subject, tpc.Prepare) and before == tpc.IN_DOUBT:
            return "Asked again, Hugo politely answers again."
        if not is_yes(step) or before:
            return ""
        if step.is_ignored:
            return "He has heard this number before, so the duplicate doesn’t count. Nice try!"
        if after:
            return "Two calls, two numbers, so he shouts “Go!” He never checks who called!"
        return "That’s one “Ready!”, and he needs another. You can resend any message that has arrived."

    def verdict(self, world: World) -> str:
        return "Lola had quit, but Hugo was ready enough for two."

    def harm(self, world: World) -> str:
        return "A duet for one" if self.victim(world) else ""


@dataclass(frozen=True)
class _Undo(Message):
    """The coordinator's order to reverse a commit."""

    transfer: str


class _UndoingCoordinator(mistakes.EagerCoordinator):  # type: ignore[misc]
    """A coordinator that commits after one yes, and reverses the commit if a no arrives later."""

    def on_vote(self, bank: str, transfer: str, answer: str) -> Any:
        if answer == "yes" or self.log.get(transfer) != tpc.COMMITTED:
            return super().on_vote(bank, transfer, answer)
        log = self.log | {transfer: tpc.ABORTED}
        orders = [Send(other, _Undo(transfer)) for other in self.banks if other != bank]
        return replace(self, log=log), (Save(log), *orders)


@dataclass(frozen=True)
class _RopedAcrobat(tpc.Bank):  # type: ignore[misc]
    """A participant that reverses a commit on request, unless it has already acted on that commit."""

    log: Map = Map()  # on disk: the state of the act
    has_unclipped: bool = False

    def on_timer(self, name: str) -> Any:
        if self.log[TRANSFER].state == tpc.COMMITTED:
            return replace(self, has_unclipped=True), ()
        return self, (SetTimer(_SOMERSAULT, self.timeout),)

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Undo):
            return super().on_message(source, message)
        if self.has_unclipped:
            return self, ()
        log = self.log | {message.transfer: self.log[message.transfer]._replace(state=tpc.ABORTED)}
        return replace(self, log=log), (Save(log),)


def _yes_and_no() -> dict[str, Any]:
    """Return a game in which Hugo's no and Lola's yes are both in flight, and Lola can try a somersault."""
    game = _after_refusal(_UndoingCoordinator, _RopedAcrobat, HUGO)
    counting, (save, request) = game["start"][RINGMASTER]
    lola, (*effects, _) = game["nodes"][LOLA].on_message(RINGMASTER, request.message)
    game["start"] |= {RINGMASTER: (counting, (save,)), LOLA: (lola, (*effects, SetTimer(_SOMERSAULT, lola.timeout)))}
    return game


def _has_unclipped(world: World) -> bool:
    return any(acrobat.has_unclipped for acrobat in world.of(_RopedAcrobat))


def _can_be_undone(world: World) -> bool:
    """No participant has acted irreversibly on a commit that may have to be undone."""
    return not _has_unclipped(world)


class _Undoing(Circus):
    goal = "Rope or no rope, dunk Lola."
    can_nag = False

    def victim(self, world: World) -> str:
        return LOLA if _has_unclipped(world) else ""

    def timer(self, name: str, timer: Hashable) -> str:
        return "Somersault" if timer == _SOMERSAULT else ""

    def status(self, name: str, world: World) -> Label:
        if name == LOLA and state_of(LOLA, world) != tpc.ABORTED and not self.victim(world):
            return Label("roped on", "good")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        return Label("Come back!", "bad", symbol="undo") if isinstance(message, _Undo) else super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        match step.subject:
            case _ if step.subject == _SOMERSAULT and _has_unclipped(step.after):
                return "She unclips the rope, spins beautifully, and reaches for Hugo, who is at the bus stop."
            case _ if step.subject == _SOMERSAULT and after == tpc.ABORTED:
                return "At the bus stop? She saves that for the trapeze."
            case _ if step.subject == _SOMERSAULT:
                return "On a ladder? She saves that for the trapeze."
            case tpc.Vote(answer="yes") if not before:
                return "One “Ready!” is enough, so he shouts “Go!” He can always take it back."
            case tpc.Vote(answer="no") if before == tpc.COMMITTED:
                return "Hugo has quit? No problem. He calls Lola back."
            case tpc.Decision() if (before, after) == (tpc.IN_DOUBT, tpc.COMMITTED):
                return "She swings out on her safety rope, with no reason to doubt that Hugo is coming."
            case _Undo() if before == tpc.COMMITTED:
                return "She hauls herself back along the rope, just as the engineer planned."
        return ""

    def warning(self, world: World) -> str:
        if state_of(LOLA, world) == tpc.COMMITTED:
            return "Hugo has quit, but Lola still has her rope."
        return super().warning(world)

    def verdict(self, world: World) -> str:
        return "It’s a little late for “Come back!”"

    def harm(self, world: World) -> str:
        return "Somersault in custard" if self.victim(world) else ""


_ONE_YES = (
    Change(
        title="Take it back if need be",
        rule="Lola now has a safety rope. If “I quit!” arrives after “Go!”, the ringmaster calls “Come back!”",
        so_far="Hugo has quit without being nagged, and Lola is ready. The ringmaster hasn’t heard from either.",
        hint="“Come back!” works as long as Lola is on the rope. When would she take it off?",
        why=(
            "Lola acted on “Go!” before anyone could stop her, and a somersault can’t be undone. Nor can a commit, "
            "once somebody has relied on it, so the ringmaster must hear every yes before he commits."
        ),
        boast="One “Ready!” is still plenty. If anybody quits, I’ll just press undo.",
        last_word="It turns out that gravity has no undo button.",
        star=2,
        display=_Undoing(),
        arguments={**_yes_and_no(), "always": {"can be undone": _can_be_undone}, "crashes": 0},
    ),
    Change(
        title="Count to two",
        rule="The ringmaster waits for two calls of “Ready!” Calls are numbered, and each number counts once.",
        so_far="Lola has quit to wash her hair, so there’s nobody to nag. Hugo has yet to answer.",
        hint="A duplicate “Ready!” doesn’t count. What else could you resend, to get a new one?",
        needs_resend=True,
        why=(
            "Hugo was asked twice and answered twice, so the ringmaster counted two yes votes before he heard the "
            "no. Count voters, not votes."
        ),
        boast="Fine, two calls it is. I have a good feeling about this: I can count to two.",
        last_word="Two calls of “Ready!” It seemed rude to ask who they were from.",
        star=0,
        display=_Counting(),
        arguments={
            **_after_refusal(_CountingCoordinator, _NumberingAcrobat, LOLA),
            "always": {"all or nothing": adds_up},
            "crashes": 0,
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"one yes": _ONE_YES}
