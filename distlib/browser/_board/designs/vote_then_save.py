"""The blueprint for "vote, then save": when a robot votes, and what it does with its promise after a restart."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from distlib.browser._board.changes.payments import same_outcome
from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.vote_then_save import JOB, Pizza, WorkingRobot, one_job_at_a_time
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.horse import MAYOR, ROBOTS, RUSTY
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import Map, Save, World
from distlib.puzzles import tpc as chapter


@dataclass(frozen=True)
class _Robot(WorkingRobot):
    """A participant whose `order` says when it sends its vote, and whose `recovery` says what it does after a crash."""

    log: Map = Map()  # on disk: the parade and the pizza order
    order: str = "after"
    recovery: str = "hold"
    delivers_pizza: bool = False
    is_lock_lifted: bool = False  # in memory: whether it restarted in doubt and didn't reacquire its lock

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved)
        if node.in_doubt() and self.recovery == "go":
            node, effects = node.settle(TRANSFER, tpc.COMMITTED)
        elif node.in_doubt() and self.recovery == "ask":
            node = replace(node, is_lock_lifted=True)
        return node, (*effects, *(node.await_job() if self.delivers_pizza else ()))

    def is_reserved(self) -> bool:
        return super().is_reserved() and not (self.is_lock_lifted and self.in_doubt())

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        if self.order == "during":  # a save takes effect only when the disk finishes, which may be after the vote
            effects = tuple(sorted(effects, key=lambda effect: isinstance(effect, Save)))
        return node, effects


def _all_or_nothing(world: World) -> bool:
    """Check that if any node has committed, both robots know of the parade and no node has aborted."""
    states = [state_of(name, world) for name in (MAYOR, *ROBOTS)]
    return tpc.COMMITTED not in states or (same_outcome(world) and all(states[1:]))


class _Parade(Pizza):
    """Adds the mayor's timeout, and a restarted robot's question to the mayor."""

    def timer(self, name: str, timer: Hashable) -> str:
        return "Give up" if name == MAYOR else super().timer(name, timer)

    def is_redundant(self, target: str, message: Any) -> bool:
        return target != MAYOR if isinstance(message, tpc.Ask) else super().is_redundant(target, message)


_SPARKY_VOTES = (Move(REQUEST), Move("deliver coordinator>p2 Prepare"), Move("deliver p2>coordinator Vote"))
_QUESTION, _PIZZA = "deliver coordinator>p1 Prepare", f"timer p1 {JOB}"
_TELL_RUSTY, _TELL_SPARKY = "deliver coordinator>p1 Decision", "deliver coordinator>p2 Decision"
_CRASH = Move(_QUESTION, "Rusty saves its promise and says yes, and the engineer pulls the plug.", 2)
_GO = Move("deliver p1>coordinator Vote", "That’s a yes from each end, so the mayor shouts “Go!”")

_ENDINGS: dict[str, dict[str, Any]] = {
    "during": {
        "script": (
            Move(_QUESTION, "Rusty says yes, and the engineer pulls the plug while the disk is still writing.", 1),
            _GO,
        ),
        "why": (
            "If Rusty crashes during those five seconds, its yes still counts but its promise is never saved. It "
            "restarts with no idea which end of the horse it is."
        ),
        "last_word": "It was 99% saved. I do love a progress bar.",
    },
    "go": {
        "script": (
            _CRASH,
            Move("timer coordinator", "The engineer delays that yes until the mayor gives up and calls it off."),
            Move(_TELL_SPARKY),
            Move("start p1", "Rusty finds its promise on disk, and trots off before “It’s off” can reach it."),
        ),
        "why": (
            "A yes is a promise to go only if the mayor says so. The mayor may have called it off while Rusty was "
            "down, and then Rusty parades alone."
        ),
        "last_word": "Such a loyal robot. Such a short horse.",
    },
    "ask": {
        "script": (
            _CRASH,
            _GO,
            Move("start p1", "Rusty finds its promise, and asks the mayor whether the horse is still on."),
            Move(_PIZZA, "The engineer orders a pizza. Rusty has had no answer yet, so it takes the order."),
        ),
        "why": (
            "While Rusty is waiting for news, the mayor may already have shouted “Go!” If Rusty takes a pizza order "
            "in the meantime, it has committed to two jobs."
        ),
        "last_word": "I delayed one little question, and I got lunch out of it.",
    },
    "hold": {
        "script": (
            _CRASH,
            _GO,
            Move("start p1", "This time, the promise is on its disk. Rusty asks the mayor for news, and waits."),
            Move(_PIZZA, "The engineer orders a pizza. “Sorry, I’m a horse today.”"),
            Move(_TELL_RUSTY, "Rusty knows its part and has no pizza to deliver, so it climbs into the tail."),
            Move(_TELL_SPARKY, "Sparky takes the head. The crash only made the parade late."),
        ),
        "why": (
            "Rusty saves before it says yes, so no crash can erase a promise that the mayor has heard. That’s "
            "write-ahead logging. And because only the mayor knows the outcome, Rusty stays BUSY until it is told."
        ),
        "last_word": "It’s slow, it’s right, and I never got my pizza.",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(order: str, recovery: str) -> Draft:
    nodes = chapter.banks(2, bank=partial(_Robot, order=order, recovery=recovery))
    nodes[RUSTY] = replace(nodes[RUSTY], delivers_pizza=True)
    claims = {"all or nothing": _all_or_nothing, "one job at a time": one_job_at_a_time}
    ending = _ENDINGS[recovery if order == "after" else order]
    return Draft(
        display=_Parade(),
        arguments={"nodes": nodes, "always": claims},
        so_far="Sparky has promised to be the head. The mayor is asking Rusty to be the tail.",
        script=(*_SPARKY_VOTES, *ending["script"]),
        why=ending["why"],
        last_word=ending["last_word"],
    )


BLUEPRINTS = {
    "vote, then save": Blueprint(
        goal="Parade one whole horse, with no pizza.",
        premise="Rusty can crash, and still delivers pizza. If a yes is slow, the mayor may call the parade off.",
        decisions=(
            Decision(
                "order",
                "When does Rusty say yes?",
                (
                    Option("during", "Say yes while saving", "Rusty answers now, and the disk catches up.", "bolt"),
                    Option("after", "Say yes after saving", "Rusty ignores the mayor for five seconds.", "disk"),
                ),
                (
                    Panel("mayor/happy tail", "The mayor asks Rusty: “Be the tail?”"),
                    Panel("rusty/happy floppy-disk", "Rusty starts saving its promise. That takes five seconds."),
                    Panel("goat electric-plug", "The mayor is in a hurry. A goat is eyeing Rusty’s cable."),
                ),
            ),
            Decision(
                "recovery",
                "What does Rusty do after a crash?",
                (
                    Option("go", "On restart, join the parade", "A promise is a promise, so off it trots.", "pony"),
                    Option("hold", "On restart, ask and sit idle", "No pizzas until the mayor answers.", "pause"),
                    Option("ask", "On restart, ask and keep working", "Pizzas until the mayor answers.", "pizza"),
                ),
                (
                    Panel("rusty/shocked goat", "Rusty saves its promise and says yes. The goat bites."),
                    Panel("rusty/worried floppy-disk", "Rusty restarts an hour later. Its disk says “I’m the tail”."),
                    Panel("telephone pizza", "No word from the mayor. The phone rings: “One pizza!”"),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: all(state_of(name, world) == tpc.COMMITTED for name in ROBOTS),
    )
}
