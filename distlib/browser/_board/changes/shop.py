"""Three ways to sabotage the shop and its warehouse."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.script import Move
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.shop import BikeShop, outbox, with_phone
from distlib.node import CancelTimer, Save, Send, SetTimer, World
from distlib.runtimes.trace import Kind

lb: Any = import_module("distlib.transactions.log_based")
shops: Any = import_module("distlib.transactions.log_based.mistakes")


class _TrustingShop(shops.DirectShop):  # type: ignore[misc]
    """A shop that doesn't deduplicate orders, and so notifies the warehouse every time it receives one."""

    def on_order(self, customer: str, number: int) -> Any:
        return shops.DirectShop.on_order(replace(self, orders=self.orders - {f"{customer} {number}"}), customer, number)


class _Trusting(BikeShop):
    triumph = "Still no free bikes"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        _, parcels = outbox.saved(world)
        return stake._replace(note="One order, one bike.", tone="good") if parcels else stake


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
        return "It notes #1 in memory only. The bike leaves with the next write to disk."

    def stake(self, world: World) -> Stake:
        stake, (_, parcels) = super().stake(world), outbox.saved(world)
        if self.harm(world):
            return stake._replace(note="Mia paid for one bike and got two.")
        if parcels and not getattr(world.nodes["warehouse"], "shipped", ()):
            return stake._replace(note="The warehouse forgot #1.", tone="wait")
        return stake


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
                return "The confirmation is stale, but Mia’s phone believes it and stops retrying."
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


CHANGES: dict[str, tuple[Change, ...]] = {
    "a shop and its warehouse": (
        Change(
            title="Pass on every order",
            boast="Pass them all on, then. The warehouse enjoys getting post.",
            last_word="Shout “Ship #1” all day. There’s only one #1.",
            symbol="shop",
            rule="The shop still charges Mia only once, but it sends “Ship #1” for every duplicate of her order.",
            why=(
                "Every duplicate still says #1, and the warehouse ships each number only once. Deduplicating like "
                "this makes it idempotent. The shop’s check saves work, but the warehouse’s check saves bikes."
            ),
            display=_Trusting(),
            arguments={"nodes": with_phone(lb.business(shop=_TrustingShop))},
            rematch=(
                Move("deliver customer>shop Order", "The shop saves the order, and tells the warehouse to ship."),
                Move("deliver shop>warehouse Deliver", "One bike leaves. Now for the free one."),
                Move("timer customer", "The phone hasn’t heard back, so it sends a duplicate."),
                Move("deliver customer>shop Order", "The shop falls for it, and tells the warehouse to ship again!"),
                Move(
                    "deliver shop>warehouse Deliver",
                    "The warehouse has already shipped #1, so the second bike stays on the shelf.",
                ),
            ),
        ),
        Change(
            title="Keep the list in memory",
            boast="Fine, memory is faster. And when did a warehouse last crash?",
            last_word="It knew that a bike had left. Asking whose seemed nosy.",
            symbol="memory",
            rule="The warehouse remembers shipped orders in memory. Its disk only counts the bikes it has shipped.",
            hint="What would make the warehouse forget order #1? “Resend” can deliver a duplicate of “Ship #1”.",
            why=(
                "The crash erased the warehouse’s list, so it took a duplicate of “Ship #1” for a new order and "
                "shipped a second bike. The record that catches duplicates must survive crashes."
            ),
            display=_Counting(),
            arguments={"nodes": lb.business(shop=shops.DirectShop, warehouse=_CountingWarehouse)},
        ),
        Change(
            title="Let orders expire",
            boast="Refunds? Go ahead. If we’ve heard nothing, nothing has happened.",
            last_word="It turns out that a quiet warehouse can still be a busy one.",
            symbol="timer",
            rule="If the warehouse doesn’t answer in time, the shop deletes the order and refunds Mia.",
            hint="Suppose the shop hears nothing from the warehouse. Does that mean that no bike will leave?",
            why=(
                "The shop heard nothing and refunded Mia, but the warehouse shipped her bike anyway. A timeout "
                "tells you that you have no answer, not that nothing happened."
            ),
            display=_Refunding(),
            arguments={"nodes": lb.business(shop=_RefundingShop), "crashes": 0},
        ),
    )
}
