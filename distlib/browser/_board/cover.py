"""The two games on the cover: a faulty coordinator to break, and then a harsher test of the corrected one.

They run the chapter's own two-phase commit, starting just after the coordinator has asked the banks to prepare. The
first game is a tutorial, in which only the coordinator can crash and the banks never time out. In the second, any node
may crash or time out, and any message may be lost or duplicated.
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from importlib import import_module
from typing import Any

from distlib.browser._board.board import Board
from distlib.browser._board.display import Experiment, Guarantee, Happening, Label
from distlib.browser._board.displays.banks import (
    OPENING,
    OWNERS,
    TRANSFER,
    Banks,
    HastyBanks,
    StreetBanks,
    is_decision,
    state_of,
    tpc,
)
from distlib.node import Map, Save, World
from distlib.runtimes.trace import Kind

mistakes: Any = import_module("distlib.transactions.two_phase_commit.mistakes")

AMOUNT = 40


def _states(step: Happening) -> list[str]:
    """Return the state of the transfer at the coordinator and at each bank, after a step."""
    return [state_of(name, step.after) for name in ("coordinator", *OWNERS)]


def _blocks_both_banks(step: Happening) -> bool:
    return step.after.nodes["coordinator"] is None and _states(step) == ["", tpc.IN_DOUBT, tpc.IN_DOUBT]


class _Tutorial(HastyBanks):
    """The first game, in which the banks can't crash, so only the coordinator shows its memory and its disk."""

    def status(self, name: str, world: World) -> Label:
        return Label("hasn’t voted") if name in OWNERS and not state_of(name, world) else super().status(name, world)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return None if name in OWNERS else super().memory(name, node, changing)

    def disk(self, name: str, saved: Any) -> str:
        return "" if name in OWNERS else super().disk(name, saved)


class CarefulBanks(StreetBanks):
    """The story of the coordinator that logs its decision before announcing it."""

    title = "The stress test"
    story = (
        "With the decision saved first, the payment survived a coordinator crash. A bank that has voted yes waits for "
        "the decision, however long that takes."
    )
    key_sentence = 1
    goal = "Make $40 vanish again, or decide that nobody can."
    boast = "Now everything goes on disk before it goes in the post. Do your worst."
    last_word = "Save, then send. I’ve always said so, ever since this morning."
    scenery = "city"
    experiments = (
        Experiment(
            "Double dip",
            "Get the same “Commit” to a bank twice.",
            "The bank finds the payment in its records, and ignores the duplicate.",
            lambda step: (
                step.kind is Kind.DELIVER
                and isinstance(step.subject, tpc.Decision)
                and state_of(step.name, step.before) == tpc.COMMITTED
            ),
        ),
        Experiment(
            "Rude awakening",
            "Make a bank wake up from a crash with a promise to keep.",
            "The bank finds its promise on its disk and asks what was decided.",
            lambda step: step.kind is Kind.START and state_of(step.name, step.after) == tpc.IN_DOUBT,
        ),
        Experiment(
            "Two hostages",
            "Leave both banks in doubt, with no decision on disk and nobody to ask.",
            "Both banks have promised, so they are stuck until the coordinator restarts.",
            _blocks_both_banks,
        ),
    )
    guarantees = (
        Guarantee(
            "One crash can’t leave both banks stuck.",
            _blocks_both_banks,
            hint="A bank that has voted yes may not decide for itself. Which machine does it depend on?",
            headline="Both banks are stuck",
            why=(
                "Both banks have promised to obey a decision, and the only machine that can make it is down. They must "
                "wait until it restarts. This is called blocking, and it is two-phase commit’s great weakness."
            ),
            last_word="The money is perfectly safe. It’s just that nobody can touch it.",
        ),
        Guarantee(
            "If both banks vote yes, Bob gets paid.",
            lambda step: _states(step) == [tpc.ABORTED, tpc.IN_DOUBT, tpc.IN_DOUBT],
            hint="A vote counts only once it arrives. How long will the coordinator wait for it?",
            headline="Two yes votes, no payment",
            why=(
                "Both banks said yes, but the coordinator didn’t have both votes, so it aborted. No money was lost, so "
                "the fix is sound: two-phase commit promises all or nothing, not that every payment succeeds."
            ),
            last_word="They said yes, but they didn’t say it to me.",
        ),
        Guarantee("Money never vanishes or appears."),
    )
    hint = "What if a bank crashes, or a message arrives twice? Can you make any machine go back on its word?"
    why = (
        "Every machine saves its vote or decision before sending it, and never takes it back. Your faults can delay "
        "or cancel the payment, but they can’t split it."
    )
    triumph = "Every dollar is safe"

    def timer(self, name: str, timer: Hashable) -> str:
        """Return what a node does when it times out."""
        return "Ask for news" if name in OWNERS else "Time out: abort"

    def pauses(self, step: Happening) -> bool:
        """Return whether a vote makes the coordinator decide in this step, which is where the first game paused."""
        return is_decision(step) and isinstance(step.subject, tpc.Vote)


DISPLAYS: dict[str, Banks] = {
    "cover-hasty": _Tutorial(dollars_per_unit=1),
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
