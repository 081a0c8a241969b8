"""The exam on two-phase commit."""

from __future__ import annotations

from typing import Any, Self

from distlib.node import Save, Send, Step, World
from distlib.project._exams import Variant
from distlib.transactions.two_phase_commit import mistakes
from distlib.transactions.two_phase_commit import protocol as _tpc
from distlib.transactions.two_phase_commit.runs import banks

SETTING = "A coordinator runs one transfer between two banks, `p1` and `p2`."


def harm(world: World) -> str:
    """Describe a transfer that one bank has committed, while the other has aborted or forgotten it."""
    banks = {name: node for name, node in world.nodes.items() if isinstance(node, _tpc.Bank)}
    states = {name: bank.log["t1"].state if "t1" in bank.log else None for name, bank in banks.items()}
    # A bank that commits without having prepared moves no money.
    committed = [name for name, bank in banks.items() if bank.balance() != bank.opening]
    for name, state in states.items():
        if committed and state in (_tpc.ABORTED, None):
            fate = "has aborted it" if state else "has no record of it"
            return f"{committed[0]} has committed the transfer and {name} {fate}, so the balances no longer add up."
    return ""


class _CommitsOnTimeout(_tpc.Coordinator):
    def on_timer(self, transfer: str) -> Step[Self]:
        return self.decide(transfer, _tpc.COMMITTED)


class _PresumesCommit(_tpc.Coordinator):
    def on_ask(self, bank: str, transfer: str) -> Step[Self]:
        if transfer in self.missing or transfer in self.log:
            return super().on_ask(bank, transfer)
        return self.decide(transfer, _tpc.COMMITTED)


class _AbortsWhenAsked(_tpc.Coordinator):
    def on_ask(self, bank: str, transfer: str) -> Step[Self]:
        if transfer in self.missing:
            return self.decide(transfer, _tpc.ABORTED)
        return super().on_ask(bank, transfer)


class _NeverTimesOut(_tpc.Coordinator):
    def on_timer(self, transfer: str) -> Step[Self]:
        return self, ()


class _SavesNoEmptyLog(_tpc.Coordinator):
    def on_start(self, saved: Any) -> Step[Self]:
        return (self, ()) if saved is None else super().on_start(saved)


class _AnnouncesNothing(_tpc.Coordinator):
    def decide(self, transfer: str, state: str) -> Step[Self]:
        node, effects = super().decide(transfer, state)
        return node, tuple(effect for effect in effects if not isinstance(effect, Send))


class _SavesNoCommit(_tpc.Bank):
    unsaved = _tpc.COMMITTED

    def on_decision(self, source: str, transfer: str, state: str) -> Step[Self]:
        node, effects = super().on_decision(source, transfer, state)
        if state == self.unsaved:
            effects = tuple(effect for effect in effects if not isinstance(effect, Save))
        return node, effects


class _SavesNoAbort(_SavesNoCommit):
    unsaved = _tpc.ABORTED


def _variant(change: str, why: str = "", **classes: Any) -> Variant:
    return Variant(change, lambda: {"nodes": banks(2, **classes), "crashes": 1}, why)


INVARIANT = _tpc.all_or_nothing
UNSAFE = (
    _variant("The coordinator announces its decision before it saves it.", coordinator=mistakes.HastyCoordinator),
    _variant("The coordinator commits once half of the banks have voted yes.", coordinator=mistakes.EagerCoordinator),
    _variant("The coordinator commits if no bank has voted no by its timeout.", coordinator=_CommitsOnTimeout),
    _variant(
        "The coordinator commits if a bank asks about a transfer that it doesn't know.", coordinator=_PresumesCommit
    ),
    _variant("A bank votes yes before it saves its prepare record.", bank=mistakes.HastyBank),
    _variant("A bank that is in doubt aborts when it times out.", bank=mistakes.ImpatientBank),
    _variant(
        "A bank that is in doubt aborts when it learns that its peer is in doubt too.", bank=mistakes.AgreeingBank
    ),
    _variant(
        "A bank that is asked about an unknown transfer answers “aborted”, but doesn't save or remember that.",
        bank=mistakes.CarelessBank,
    ),
)
_ASKS_AGAIN = "A crash puts a prepared bank back in doubt, so it asks again and learns the same outcome."
_LIKE_A_LOSS = "The network could have lost those messages anyway, so only liveness can suffer."
SAFE = (
    _variant("A bank that is told to commit does so, but doesn't save the outcome.", _ASKS_AGAIN, bank=_SavesNoCommit),
    _variant(
        "A bank that is told to abort does so, but doesn't save the outcome.",
        "The node that first aborted has saved the abort, so the transfer can never commit.",
        bank=_SavesNoAbort,
    ),
    _variant(
        "The coordinator saves nothing before its first decision.",
        "Until then it has promised nothing, so it is still free to abort after a crash.",
        coordinator=_SavesNoEmptyLog,
    ),
    _variant(
        "The coordinator saves its decision, but tells only the banks that ask afterwards.",
        "The network could have lost the announcements anyway, and a bank in doubt keeps asking.",
        coordinator=_AnnouncesNothing,
    ),
    _variant(
        "The coordinator aborts if a bank asks for the outcome during the vote.",
        "The coordinator may abort at any time before it has decided, as it does on a timeout.",
        coordinator=_AbortsWhenAsked,
    ),
    _variant(
        "The coordinator ignores its timeout, and commits however late the last yes vote arrives.",
        "A yes vote never expires, because a prepared bank waits for the decision.",
        coordinator=_NeverTimesOut,
    ),
    _variant(
        "A bank never answers its peer's questions, even after it commits.", _LIKE_A_LOSS, bank=mistakes.SilentBank
    ),
    _variant(
        "A bank ignores aborts that arrive before `Prepare`, and may then vote yes.",
        _LIKE_A_LOSS,
        bank=mistakes.DeafBank,
    ),
)
