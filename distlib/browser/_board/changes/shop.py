"""Two shortcuts that cost the shop a bike."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.shop import BikeShop, outbox
from distlib.node import CancelTimer, Save, Send, SetTimer, World
from distlib.runtimes.trace import Kind

lb: Any = import_module("distlib.transactions.log_based")
shops: Any = import_module("distlib.transactions.log_based.mistakes")


@dataclass(frozen=True)
class _CountingWarehouse(outbox.Warehouse):  # type: ignore[misc]
    """A warehouse that deduplicates requests in memory. It uses its saved parcels only as a count."""

    parcels: tuple[str, ...] = ()  # on disk
    shipped: frozenset[str] = frozenset()  # in memory

    def on_deliver(self, shop: str, order: str) -> Any:
        done = Send(shop, outbox.Delivered(order))
        if order in self.shipped:
            return self, (done,)
        node = replace(self, shipped=self.shipped | {order}, parcels=(*self.parcels, order))
        return node, (Save(node.parcels), done)


class _Counting(BikeShop):
    goal = "Get Mia two bikes for the price of one."

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        if name != "warehouse":
            return None
        return [("", "seen #1")] if node.shipped else []

    def disk(self, name: str, saved: Any) -> str:
        return f"bikes out: {len(saved)}" if name == "warehouse" and saved else super().disk(name, saved)

    def pauses(self, step: Happening) -> bool:
        """Step through the warehouse's to-do list only for the first bike, where the shortest win needs a crash."""
        return not step.before.saved["warehouse"] if step.name == "warehouse" else super().pauses(step)

    def is_redundant(self, target: str, message: Any) -> bool:
        return False  # the acknowledgement is an item on the warehouse's to-do list

    def explain(self, step: Happening) -> str:
        _, parcels = outbox.saved(step.before)
        if step.name != "warehouse":
            return super().explain(step)
        if step.kind is Kind.START and parcels:
            return "The warehouse can tell that one bike has left, but not whose it was."
        if step.kind is not Kind.DELIVER:
            return super().explain(step)
        if self.harm(step.after):
            return "Order #1? Never heard of it. Out goes another bike."
        if parcels:
            return "It remembers shipping #1, so the second bike stays on the shelf."
        return "It records #1 only in memory. Its disk stores just the number of bikes."

    def stake(self, world: World) -> Stake:
        stake, (_, parcels) = super().stake(world), outbox.saved(world)
        if self.harm(world):
            return stake._replace(note="Mia paid for one bike and got two.")
        if parcels and not getattr(world.nodes["warehouse"], "shipped", ()):
            return stake._replace(note="The warehouse forgot #1.", tone="wait")
        return stake

    def harm(self, world: World) -> str:
        return super().harm(world) and "Buy one, get one free"


@dataclass(frozen=True)
class _RefundingShop(shops.DirectShop):  # type: ignore[misc]
    """A shop that deletes an order if the warehouse doesn't acknowledge it in time."""

    is_answered: bool = False

    def on_order(self, customer: str, number: int) -> Any:
        node, effects = super().on_order(customer, number)
        return node, effects if node is self else (*effects, SetTimer("refund", outbox.RETRY_SECONDS))

    def on_timer(self, timer: str) -> Any:
        if timer != "refund":
            return super().on_timer(timer)
        shop: Any = self
        node = replace(shop, orders=frozenset())
        return node, (Save((node.orders, node.outbox)),)

    def on_delivered(self, warehouse: str, order: str) -> Any:
        return replace(self, is_answered=True), (CancelTimer("refund"),)


def _is_refunded(world: World) -> bool:
    """Return whether the shop has saved the order and then deleted it."""
    orders, _ = outbox.saved(world)
    return world.saved["shop"] is not None and not orders


class _Refunding(BikeShop):
    goal = "Get Mia her bike and her money back."

    def timer(self, name: str, timer: Hashable) -> str:
        return "Time out: refund" if timer == "refund" else super().timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        return Label("refunded", "wait") if name == "shop" and _is_refunded(world) else super().status(name, world)

    def disk(self, name: str, saved: Any) -> str:
        return "" if name == "shop" and saved and not saved[0] else super().disk(name, saved)

    def pauses(self, step: Happening) -> bool:
        return False

    def is_redundant(self, target: str, message: Any) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        match step.subject:
            case "refund":
                return "The shop hasn’t heard from the warehouse, so it gives up and refunds Mia."
            case outbox.Order() if _is_refunded(step.before):
                return "It has deleted order #1, so it takes this one as new and charges Mia again."
            case outbox.Order() if not step.before.saved["shop"]:
                return "It charges Mia, tells the warehouse and starts the clock."
            case outbox.Deliver() if _is_refunded(step.before):
                return "It knows nothing about the refund, so it ships the bike."
            case outbox.Taken() if _is_refunded(step.before):
                return "The confirmation is stale, but her phone believes it and stops retrying."
            case outbox.Delivered():
                return "The warehouse has answered, so there will be no refund."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake, (_, parcels) = super().stake(world), outbox.saved(world)
        if self.harm(world):
            return stake._replace(note="Mia has the bike and her money.")
        if _is_refunded(world):
            return stake._replace(note="Mia has her money back, and no bike. So far.", tone="wait")
        if getattr(world.nodes["shop"], "is_answered", False):
            return stake._replace(note="Too late for a refund. Try “Undo”.")
        if parcels:
            return stake._replace(note="One bike, paid for. So far.")
        return stake._replace(note="Mia has paid. The clock is ticking.") if world.saved["shop"] else stake

    def harm(self, world: World) -> str:
        return super().harm(world) and "Refunded, but delivered"


CHANGES: dict[str, tuple[Change, ...]] = {
    "a shop and its warehouse": (
        Change(
            title="Refund slow orders",
            boast="Tracking down missing bikes is expensive. It’s cheaper to give the money back.",
            last_word="It turns out that a quiet warehouse can still be a busy one.",
            rule="Nobody pays for a lost order: if the warehouse doesn’t answer in time, the shop refunds Mia.",
            hint="Suppose the shop hears nothing from the warehouse. Does that mean that no bike will leave?",
            why=(
                "The shop heard nothing and refunded Mia, but the warehouse shipped her bike anyway. A timeout "
                "tells you that you have no answer, not that nothing happened."
            ),
            star=2,
            display=_Refunding(),
            arguments={"nodes": lb.business(shop=_RefundingShop), "crashes": 0},
        ),
        Change(
            title="Speed up the warehouse",
            boast="No more refunds. But I’ve made the warehouse a hundred times faster.",
            last_word="It knew that a bike had left. Asking whose seemed nosy.",
            rule="The warehouse now spots duplicates with a fast list in memory. Its disk just counts the bikes.",
            hint="What would make the warehouse forget order #1? “Resend” can deliver a duplicate of “Ship #1”.",
            needs_resend=True,
            why=(
                "The crash erased the warehouse’s list, so it took a duplicate of “Ship #1” for a new order and "
                "shipped a second bike. The record that catches duplicates must survive crashes."
            ),
            star=1,
            display=_Counting(),
            arguments={"nodes": lb.business(shop=shops.DirectShop, warehouse=_CountingWarehouse)},
        ),
    )
}
