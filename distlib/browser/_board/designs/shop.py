"""The shop's blueprint: when it saves a reminder to ship an order, and when it deletes that reminder."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option, Panel
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.shop import BikeShop, outbox, with_phone
from distlib.node import Save, Send, World

lb: Any = import_module("distlib.transactions.log_based")


@dataclass(frozen=True)
class _Shop(outbox.Shop):  # type: ignore[misc]
    """A shop with an outbox, whose `save` and `delete` are the keys of the chosen options."""

    save: str = "together"
    delete: str = "shipped"

    def on_timer(self, again: str) -> Any:
        node, effects = super().on_timer(again)
        if self.delete != "sent" or not node.outbox:
            return node, effects
        node = replace(node, outbox=frozenset())
        return node, (*effects, Save((node.orders, node.outbox)))

    def on_order(self, customer: str, number: int) -> Any:
        node, effects = super().on_order(customer, number)
        if node is self:
            return node, effects
        both, confirmation = effects
        writes = {
            "after": (Save((node.orders, self.outbox)), both),
            "together": (both,),
            "before": (Save((self.orders, node.outbox)), both),
        }
        node, requests = node.on_timer("again")
        return node, (*writes[self.save], *requests, confirmation)


class _PromptWarehouse(outbox.Warehouse):  # type: ignore[misc]
    """A warehouse that acknowledges a request before it ships the order."""

    def on_deliver(self, shop: str, order: str) -> Any:
        node, effects = super().on_deliver(shop, order)
        return node, tuple(sorted(effects, key=lambda effect: not isinstance(effect, Send)))


def _has_reminder(world: World) -> bool:
    saved = world.saved["shop"]
    return bool(saved and saved[1])


def _has_timed_out(name: str, world: World) -> bool:
    """Return whether a node is Mia's phone and has timed out without a confirmation."""
    return getattr(world.nodes[name], "shows_failure", False)


def _is_never_forgotten(world: World) -> bool:
    """A confirmed order has been shipped or is still in the outbox. A request in flight can be lost."""
    _, parcels = outbox.saved(world)
    return not getattr(world.nodes["customer"], "taken", False) or bool(parcels) or _has_reminder(world)


class _Reminders(BikeShop):
    """Shows the reminder on the shop's disk, and the warehouse's reply."""

    triumph = "One payment, one bike"

    def __init__(self, reply: str) -> None:
        self.reply = reply

    def timer(self, name: str, timer: Hashable) -> str:
        return "Time out and resend" if name == "shop" else super().timer(name, timer)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return "" if name == "shop" and not _has_reminder(world) else super().action(name, timer, world)

    def disk(self, name: str, saved: Any) -> str:
        if name != "shop" or not saved:
            return super().disk(name, saved)
        return " + ".join(text for text, orders in zip(("#1 paid", "reminder"), saved, strict=True) if orders)

    def status(self, name: str, world: World) -> Label:
        if not _has_timed_out(name, world):
            return super().status(name, world)
        _, parcels = outbox.saved(world)
        return Label("out riding", "good") if parcels else Label("wants a bike", "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if _has_timed_out(name, world) and not self.harm(world):
            _, *bikes = super().entries(name, world) or ()
            return [Entry("“Timed out”", shade=3, symbol="timer"), *bikes]
        if name != "shop" or not _has_reminder(world):
            return super().entries(name, world)
        return [Entry(self.disk(name, world.saved[name]).capitalize(), shade=3, symbol="page")]

    def is_abandoned(self, world: World) -> bool:
        return not _is_never_forgotten(world)

    def message(self, message: Any) -> Label:
        return Label(self.reply, "good") if isinstance(message, outbox.Delivered) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a scripted note

    def outlook(self, world: World) -> tuple[str, str]:
        orders, parcels = outbox.saved(world)
        if parcels:
            return "Mia has paid once, and has her bike.", "good"
        if not orders:
            return ("There’s a reminder, but no payment.", "wait") if _has_reminder(world) else super().outlook(world)
        if _has_reminder(world):
            return "Mia has paid, and the reminder is on disk.", "good"
        return "Mia has paid, and the shop has no reminder.", "wait"

    def stake(self, world: World) -> Stake:
        return (
            Stake("No bike, and nothing left to resend.", "bad") if self.is_abandoned(world) else super().stake(world)
        )

    def harm(self, world: World) -> str:
        return "Paid for, never sent" if self.is_abandoned(world) else super().harm(world)


_ORDER, _SHIP = "deliver customer>shop Order", "deliver shop>warehouse Deliver"
_REPLY, _CONFIRMED = "deliver warehouse>shop Delivered", "deliver shop>customer Taken"
_MIA_WAITS = Move(_CONFIRMED, "Mia reads “Confirmed”, and goes to wait by the door.")

_ENDINGS: dict[str, dict[str, Any]] = {
    "after": {
        "script": (
            Move(_ORDER, "The shop charges Mia, and the engineer pulls the plug before the reminder is saved.", 1),
            Move("start shop", "The shop finds no reminder, so it has nothing to send."),
            Move("timer customer", "Mia’s phone times out and retries."),
            Move(_ORDER, "Order #1 is already paid for, so the shop just confirms."),
            _MIA_WAITS,
        ),
        "why": (
            "A crash between the two writes leaves a payment with no reminder. Mia’s order then looks finished, so "
            "her bike is never sent."
        ),
        "last_word": "You needed a reminder to write the reminder.",
    },
    "before": {
        "script": (
            Move(_ORDER, "The shop saves the reminder, and the engineer pulls the plug before Mia is charged.", 1),
            Move("start shop", "The shop finds the reminder, and dutifully sends “Ship #1”."),
            Move(_SHIP, "Out goes the bike. Mia sees no reason to retry."),
        ),
        "why": (
            "A crash between the two writes leaves a reminder with no payment. The shop then ships a bike that Mia "
            "hasn’t paid for."
        ),
        "last_word": "Free bikes! Even my shop never did that.",
    },
    "sent": {
        "script": (
            Move(_ORDER, "The shop charges Mia, sends “Ship #1”, and deletes the reminder."),
            Move("lose shop>warehouse", "The engineer loses “Ship #1”. With no reminder, the shop won’t resend it."),
            _MIA_WAITS,
        ),
        "why": (
            "If the network loses “Ship #1” after the reminder is deleted, nothing tells the shop to resend it, so "
            "Mia’s bike never comes."
        ),
        "last_word": "You trusted the network. I’m touched.",
    },
    "received": {
        "script": (
            Move(_ORDER, "The shop charges Mia, saves the reminder, and sends “Ship #1”."),
            Move(_SHIP, "The warehouse replies “Got #1”, and the engineer pulls the plug before the bike leaves.", 1),
            Move("start warehouse", "The warehouse restarts, and has never heard of order #1."),
            Move(_REPLY, "The shop reads “Got #1”, and deletes its reminder."),
            _MIA_WAITS,
        ),
        "why": (
            "The warehouse can say “Got #1” and then crash before saving the order. The shop deletes its reminder, "
            "so neither machine remembers Mia’s bike."
        ),
        "last_word": "It said it got the order. It never said it would keep it.",
    },
    "shipped": {
        "script": (
            Move(_ORDER, "Your old trick: the engineer pulls the plug right after Mia is charged.", 1),
            Move("start shop", "This time the shop finds a reminder next to the payment, and sends “Ship #1”."),
            Move(_SHIP, "The bike leaves, and the warehouse replies “Shipped #1”."),
            Move(_REPLY, "Only now does the shop delete its reminder."),
            Move("timer customer", "Mia’s phone still hasn’t heard back, so it retries."),
            Move(_ORDER, "Order #1 is already paid for, so the shop just confirms."),
            Move(_CONFIRMED, "“Confirmed” arrives. Mia is out riding her bike."),
        ),
        "why": (
            "One write saves the payment and the reminder, so no crash can separate them. The shop then resends until "
            "the bike has shipped, so no lost message matters. This is called a transactional outbox."
        ),
        "last_word": "Her money, her order and her bike. Three out of three!",
    },
}
"""Each attack and its explanation, keyed by the option that determines the verdict."""


def _draft(save: str, delete: str) -> Draft:
    nodes = {**with_phone(lb.business()), "shop": _Shop(save=save, delete=delete)}
    if delete == "received":
        nodes["warehouse"] = _PromptWarehouse()
    claims = {"one parcel each": outbox.one_parcel_each, "never forgotten": _is_never_forgotten}
    return Draft(
        display=_Reminders("Got #1" if delete == "received" else "Shipped #1"),
        arguments={"nodes": nodes, "always": claims},
        so_far="Mia has ordered a bike.",
        **_ENDINGS[delete if save == "together" else save],
    )


BLUEPRINTS = {
    "a shop and its warehouse": Blueprint(
        goal="Ship every confirmed order, and give away no bikes.",
        premise="Either machine may crash, and messages may be lost. Retries are now safe.",
        decisions=(
            Decision(
                "save",
                "How should the shop save them?",
                (
                    Option("before", "Reminder, then payment", "No paid order is ever without a reminder.", "page"),
                    Option("together", "Save both in one write", "The reminder is stored with the $200.", "disk"),
                    Option("after", "Payment, then reminder", "No unpaid order ever gets a reminder.", "shop"),
                ),
                (
                    Panel("mia/happy bicycle", "Mia orders a $200 bike."),
                    Panel("dollar-banknote memo", "The shop must save her payment, and a reminder to ship."),
                    Panel("engineer/smug electric-plug", "The engineer is standing very close to the plug."),
                ),
            ),
            Decision(
                "delete",
                "When should the shop delete the reminder?",
                (
                    Option("sent", "Delete it after sending", "The shop sends “Ship #1” just once.", "send"),
                    Option("received", "Delete it on “Got #1”", "The shop waits for the quick reply.", "bolt"),
                    Option("shipped", "Delete it on “Shipped #1”", "The shop waits for the slow reply.", "parcel"),
                ),
                (
                    Panel("@shop memo", "While it has the reminder, the shop resends “Ship #1”."),
                    Panel("@warehouse speech-balloon", "The warehouse reads it, and replies “Got #1”."),
                    Panel("delivery-truck mia/happy", "Later it saves, ships, and says “Shipped #1”."),
                ),
            ),
        ),
        draft=_draft,
        is_done=outbox.all_done,
    )
}
