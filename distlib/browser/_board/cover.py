"""The two games on the cover: a faulty coordinator to break, and then the corrected one.

They run the chapter's own two-phase commit, starting just after the coordinator has asked the banks to prepare. The
first game is a tutorial, in which only the coordinator can crash and the banks never time out. In the second, any node
may crash or time out, and any message may be lost or duplicated.
"""

from __future__ import annotations

from collections.abc import Hashable
from importlib import import_module
from typing import Any

from distlib.browser._board.board import Board
from distlib.browser._board.display import Experiment, Happening, Label
from distlib.browser._board.displays.banks import (
    OPENING,
    OWNERS,
    TRANSFER,
    Banks,
    HastyBanks,
    is_decision,
    state_of,
    tpc,
)
from distlib.node import Map, Save, World
from distlib.runtimes.trace import Kind

mistakes: Any = import_module("distlib.transactions.two_phase_commit.mistakes")

AMOUNT = 40


class CarefulBanks(Banks):
    """The story of the coordinator that logs its decision before announcing it."""

    title = "Now try the fix"
    story = (
        "One line has moved: the coordinator now writes its decision to disk before announcing it. In return, you may "
        "lose or resend any message, and crash any machine."
    )
    key_sentence = 0
    goal = "Make $40 vanish again, or decide that nobody can."
    experiments = (
        Experiment(
            "Crash the coordinator once “commit” is on disk, and restart it.",
            "This time it finds “commit” on disk and will tell any bank that asks.",
            lambda step: (
                step.kind is Kind.START
                and step.name == "coordinator"
                and state_of(step.name, step.after) == tpc.COMMITTED
            ),
            is_blocked=True,
        ),
        Experiment(
            "Crash a bank after it has voted yes, and restart it.",
            "The bank finds its promise on its disk and asks what was decided.",
            lambda step: step.kind is Kind.START and state_of(step.name, step.after) == tpc.IN_DOUBT,
            is_blocked=True,
        ),
        Experiment(
            "Let both banks vote, then crash the coordinator before it saves.",
            "No money vanishes, but both banks are stuck until it restarts.",
            lambda step: (
                step.after.nodes["coordinator"] is None
                and [state_of(name, step.after) for name in ("coordinator", *OWNERS)]
                == ["", tpc.IN_DOUBT, tpc.IN_DOUBT]
            ),
        ),
    )
    hint = "Your trick needed a moment when a bank had been told and the disk was still empty. Is there one now?"
    why = "The decision is on disk before any bank hears it, so no crash can change the answer. Save, then send."
    triumph = "Every dollar is safe"

    def status(self, name: str, world: World) -> Label:
        """Return a node's status. The coordinator's stays on its card until the decision has been saved."""
        is_deciding = getattr(world.nodes[name], "missing", None)
        return Label("deciding", "wait") if is_deciding else super().status(name, world)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return what a node does when it times out."""
        return "Time out: ask" if name in OWNERS else "Time out: abort"

    def pauses(self, step: Happening) -> bool:
        """Return whether this is the step at which the first game paused."""
        return is_decision(step)


DISPLAYS: dict[str, Banks] = {
    "cover-hasty": HastyBanks(dollars_per_unit=1),
    "cover-careful": CarefulBanks(dollars_per_unit=1),
}


def payment(kind: Any, bank_kind: Any = tpc.Bank) -> dict[str, Any]:
    """Return the nodes of the given classes, just after the coordinator has asked the banks to prepare."""
    coordinator, bank = kind(tuple(OWNERS)), bank_kind(OPENING)
    asking, requests = coordinator.on_begin("customer", TRANSFER, Map(p1=-AMOUNT, p2=AMOUNT))
    return {
        "nodes": {"coordinator": coordinator, "p1": bank, "p2": bank},
        "start": {"coordinator": (asking, (Save(Map()), *requests))},
    }


def arguments(name: str) -> dict[str, Any]:
    """Return one of the two games as keyword arguments for `explore`."""
    claims = {"always": {"the money adds up": lambda world: not DISPLAYS[name].harm(world)}}
    if name == "cover-careful":
        return {**payment(tpc.Coordinator), **claims, "crashes": 1}
    rules = {"messages": "multiset", "crashes": {"coordinator": 1}, "timers": 0}
    return {**payment(mistakes.HastyCoordinator), **claims, **rules}


def hasty() -> Board:
    """Return the game in which the coordinator announces its decision before logging it."""
    return Board(display=DISPLAYS["cover-hasty"], **arguments("cover-hasty"))


def careful() -> Board:
    """Return the game in which the coordinator logs its decision first."""
    return Board(display=DISPLAYS["cover-careful"], **arguments("cover-careful"))
