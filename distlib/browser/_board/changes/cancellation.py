"""The messages and nodes with which an in-doubt bank asks the coordinator for permission to cancel."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.banks import is_settled, tpc
from distlib.browser._board.displays.payments import DesertPayment
from distlib.node import Message
from distlib.runtimes.trace import Kind


@dataclass(frozen=True)
class MayICancel(Message):
    """An in-doubt bank's request for permission to abort."""

    transfer: str


@dataclass(frozen=True)
class GoAhead(Message):
    """The coordinator's answer to `MayICancel` while it is still counting votes."""

    transfer: str


class RequestedCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that aborts at a bank's request, unless it has already decided."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, MayICancel):
            return super().on_message(source, message)
        if message.transfer in self.missing:
            return self.on_request(source, message.transfer)
        return self.on_ask(source, message.transfer)

    def on_request(self, bank: str, transfer: str) -> Any:
        return self.decide(transfer, tpc.ABORTED)


class PoliteBank(tpc.Bank):  # type: ignore[misc]
    """A bank that aborts when the coordinator tells it to go ahead."""

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, GoAhead):
            return self.settle(message.transfer, tpc.ABORTED)
        return super().on_message(source, message)


class Request(DesertPayment):
    """Shows banks that ask to withdraw a yes, and a coordinator that may let them cancel."""

    bank_timer = "Withdraw yes"
    coordinator_timer = ""

    def message(self, message: Any) -> Label:
        labels = {MayICancel: Label("Withdraw my yes"), GoAhead: Label("You may cancel")}
        return labels.get(type(message)) or super().message(message)

    def twist(self, step: Happening, before: str, after: str) -> str:
        if step.kind is not Kind.DELIVER or not is_settled(step.name, step.before):
            return ""
        if isinstance(step.subject, MayICancel):
            return "It has already decided, so it repeats its decision."
        return "It has already settled this payment." if isinstance(step.subject, GoAhead) else ""
