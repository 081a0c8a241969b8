"""The games on the cover: a faulty coordinator, a faulty bank, and a harsher test of the correct protocol.

They run the chapter's own two-phase commit, starting just after the coordinator has asked the banks to prepare. In the
first two games, only the coordinator can crash and the banks never time out. In the third, any node may crash or time
out, and any message may be lost or duplicated.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from dataclasses import replace
from importlib import import_module
from itertools import permutations
from typing import Any

from distlib.browser._board.board import Board
from distlib.browser._board.display import Experiment, Guarantee, Happening, Label, Stake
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
from distlib.browser._board.tableaux.banknote import Account, Progress, Robot, long_wait, overruled, street
from distlib.browser._board.tableaux.pieces import Piece
from distlib.node import Map, Save, World
from distlib.runtimes.trace import Kind

mistakes: Any = import_module("distlib.transactions.two_phase_commit.mistakes")

AMOUNT = 40


def _states(world: World) -> list[str]:
    """Return the state of the transfer at the coordinator and at each bank."""
    return [state_of(name, world) for name in ("coordinator", *OWNERS)]


def _blocks_both_banks(step: Happening) -> bool:
    return _is_blocked(step.after)


def _is_blocked(world: World) -> bool:
    return world.nodes["coordinator"] is None and _states(world) == ["", tpc.IN_DOUBT, tpc.IN_DOUBT]


def _is_overruled(world: World) -> bool:
    return _states(world) == [tpc.ABORTED, tpc.IN_DOUBT, tpc.IN_DOUBT]


def _commits_for(bank: str, world: World) -> int:
    """Return the number of commit messages in flight to a bank, plus one if it has already committed."""
    in_flight = world.in_flight.count(("coordinator", bank, tpc.Decision(TRANSFER, tpc.COMMITTED)))
    return in_flight + int(state_of(bank, world) == tpc.COMMITTED)


def _victims(world: World) -> list[str]:
    """Return the banks whose abort would split the payment, starting with any that has no commit message coming."""
    pairs = permutations(OWNERS)
    banks = [bank for bank, other in pairs if state_of(bank, world) == tpc.IN_DOUBT and _commits_for(other, world)]
    return sorted(banks, key=lambda bank: (_commits_for(bank, world), bank == "p1"))


class StreetBanks(Banks):
    """Shows the payment as a street scene."""

    def tableau(self, world: World) -> Iterable[Piece]:
        """Return Alice, Bob, the coordinator and the $40."""
        return street(self._account("p1", world), self._account("p2", world), self._robot(world))

    def _account(self, bank: str, world: World) -> Account:
        commits: Sequence[Progress] = ("committed nothing", "committed", "committed twice")
        progress: dict[str, Progress] = {
            tpc.IN_DOUBT: "promised",
            tpc.ABORTED: "aborted",
            tpc.COMMITTED: commits[abs(self.balance(bank, world) - OPENING) // AMOUNT],
        }
        is_asking = (bank, "coordinator", tpc.Ask(TRANSFER)) in world.in_flight
        return Account(progress.get(state_of(bank, world), "idle"), is_asking, world.nodes[bank] is None)

    def _robot(self, world: World) -> Robot:
        coordinator: Any = world.nodes["coordinator"]
        if coordinator is None:
            return "down"
        if coordinator.missing:
            return "counting" if len(coordinator.missing[TRANSFER]) == 1 else "listening"
        decision = state_of("coordinator", world)
        if decision == tpc.ABORTED:
            return "guessing" if any(_commits_for(bank, world) for bank in OWNERS) else "abort"
        return "commit" if decision else "blank"


class _Tutorial(StreetBanks, HastyBanks):
    """A game in which the banks can't crash, so only the coordinator shows its memory and its disk."""

    def status(self, name: str, world: World) -> Label:
        return Label("hasn’t voted") if name in OWNERS and not state_of(name, world) else super().status(name, world)

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        return None if name in OWNERS else super().memory(name, node, changing)

    def disk(self, name: str, saved: Any) -> str:
        return "" if name in OWNERS else super().disk(name, saved)

    def explain(self, step: Happening) -> str:
        if step.kind is Kind.START and not state_of(step.name, step.after):
            return "It finds no decision. A waiting bank will ask for one when it gets “I’m back”."
        return super().explain(step)


class _Vanishing(_Tutorial):
    """The first game. Once the player has made the coordinator forget a commit, each caption names the next move."""

    def explain(self, step: Happening) -> str:
        victims = _victims(step.after)
        if step.is_ignored or not victims or state_of("coordinator", step.after) == tpc.COMMITTED:
            return super().explain(step)
        victim = self.name(victims[0])
        match step.kind, step.subject:
            case Kind.START, _:
                return "It has forgotten its “Commit”, so your trap is set. Deliver “I’m back” to a bank in doubt."
            case Kind.DELIVER, tpc.Recover() if not state_of("coordinator", step.after):
                return "It takes the bait and asks what was decided. Deliver its question."
            case Kind.DELIVER, tpc.Ask() if is_decision(step):
                return f"With nothing on disk, it aborts! Spring the trap: deliver “Abort” to {victim}."
            case Kind.DELIVER, tpc.Decision() if step.after.nodes["coordinator"] is None:
                return "It commits, and can’t undo that. Now restart the coordinator."
        return super().explain(step)


class _GenerousBank(tpc.Bank):  # type: ignore[misc]
    """A faulty participant that credits its account for every commit message, including a duplicate."""

    def on_decision(self, source: str, transfer: str, state: str) -> Any:
        known = self.log.get(transfer)
        if not known or not state == known.state == tpc.COMMITTED:
            return super().on_decision(source, transfer, state)
        log = self.log | {transfer: tpc.Entry(state, known.amount + AMOUNT)}
        return replace(self, log=log), (Save(log),)


class _Windfall(_Tutorial):
    """The story of the bank that pays Bob once for each commit message."""

    title = "Make $40 appear"
    story = (
        "Alice is paying Bob $40 again. The coordinator now saves before it sends, and Bob’s bank simply adds $40 "
        "when it gets “Commit”."
    )
    goal = "Get Bob $80 for Alice’s $40."
    boast = "I shipped your fix, and deleted some useless code at Bob’s bank."
    last_word = "I deleted its check for duplicates. It had never caught one."
    normal = ""
    prelude = ("deliver coordinator>p1 Prepare", "deliver coordinator>p2 Prepare", "deliver p1>coordinator Vote")
    opening = "Both banks have voted yes, and the last vote is still in flight."
    hint = "When the coordinator restarts, a waiting bank asks for the decision. What if “Commit” was only delayed?"
    on_loss = "Losing a message can delay Bob’s money, but it can’t create any."
    why = (
        "While you held back the first “Commit”, Bob’s bank asked for the decision and got another. It obeyed both. A "
        "delayed message looks just like a lost one, so any retry can create a duplicate."
    )

    def _is_paid_twice(self, world: World) -> bool:
        return self.balance("p2", world) > OPENING + AMOUNT

    def _robot(self, world: World) -> Robot:
        return "repeating" if _commits_for("p2", world) > 1 else super()._robot(world)

    def status(self, name: str, world: World) -> Label:
        if name == "p2" and self._is_paid_twice(world):
            return Label("committed twice", "bad")
        return super().status(name, world)

    def explain(self, step: Happening) -> str:
        if self._is_paid_twice(step.after) and not self._is_paid_twice(step.before):
            return "Another “Commit”, another $40. It never checks whether it has already paid Bob."
        if step.kind is Kind.START and state_of(step.name, step.after):
            return "Your fix works: the decision is still on its disk."
        if step.kind is Kind.DELIVER and not step.is_ignored:
            commits = _commits_for("p2", step.after)
            if isinstance(step.subject, tpc.Recover) and step.name == "p2" and commits:
                return "It can’t see the “Commit” that you’re holding back, so it asks. Deliver its question."
            if isinstance(step.subject, tpc.Ask) and step.source == "p2" and commits > 1:
                return "It helpfully sends a second “Commit”. Make sure that Bob’s bank gets both."
        return super().explain(step)

    def warning(self, world: World) -> str:
        commits = sum(target == "p2" and isinstance(message, tpc.Decision) for _, target, message in world.in_flight)
        if state_of("coordinator", world) == tpc.COMMITTED and state_of("p2", world) == tpc.IN_DOUBT:
            if commits > 1:
                return "Two copies of “Commit” are heading for Bob!"
            if not commits and world.nodes["coordinator"] is None:
                return "The decision is on disk, so your old trick fails."
        return super().warning(world)

    def harm(self, world: World) -> str:
        return super().harm(world) and f"${AMOUNT} appeared"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if not self._is_paid_twice(world):
            return stake
        if self.harm(world):
            return stake._replace(note="Alice paid once, and Bob was paid twice.")
        figures = [*stake.figures[:2], ("Owed by Alice", f"${AMOUNT}")]
        return stake._replace(note="Bob got paid twice! Now let Alice pay.", figures=figures)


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
            lambda step: _is_overruled(step.after),
            hint="A vote counts only once it arrives. How long will the coordinator wait for it?",
            flaw="If a vote is late, the coordinator times out and aborts.",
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

    def tableau(self, world: World) -> Iterable[Piece]:
        """Return the payment, or the scene for a broken guarantee."""
        if _is_blocked(world):
            return long_wait()
        return overruled() if _is_overruled(world) else super().tableau(world)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return what a node does when it times out."""
        return "Ask for news" if name in OWNERS else "Time out: abort"

    def pauses(self, step: Happening) -> bool:
        """Return whether a vote makes the coordinator decide in this step, which is where the first game paused."""
        return is_decision(step) and isinstance(step.subject, tpc.Vote)


DISPLAYS: dict[str, Banks] = {
    "cover-hasty": _Vanishing(dollars_per_unit=1),
    "cover-twice": _Windfall(dollars_per_unit=1),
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
    """Return one of the games as keyword arguments for `explore`."""
    claims = {"always": {"the money adds up": lambda world: not DISPLAYS[name].harm(world)}}
    if name == "cover-careful":
        return {**payment(tpc.Coordinator), **claims, "crashes": 1}
    rules = {"messages": "multiset", "crashes": {"coordinator": 1}, "timers": 0}
    if name == "cover-hasty":
        return {**payment(mistakes.HastyCoordinator), **claims, **rules}
    fixed = payment(tpc.Coordinator)
    return {**fixed, "nodes": {**fixed["nodes"], "p2": _GenerousBank(OPENING)}, **claims, **rules}


def hasty() -> Board:
    """Return the game in which the coordinator announces its decision before logging it."""
    return Board(display=DISPLAYS["cover-hasty"], **arguments("cover-hasty"))


def careful() -> Board:
    """Return the game in which the coordinator logs its decision first."""
    return Board(display=DISPLAYS["cover-careful"], **arguments("cover-careful"))
