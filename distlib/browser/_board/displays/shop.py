"""The puzzle about a shop and its warehouse, told as Mia's order for a bike."""

from __future__ import annotations

from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.runtimes.trace import Kind

outbox: Any = import_module("distlib.transactions.log_based.outbox")


class _Shop(Story):
    title = "A shop and its warehouse"
    story = (
        "Mia is ordering one bike. The shop writes her order to disk, and then tells the warehouse to ship it. Her "
        "phone keeps retrying until the shop confirms."
    )
    key_sentence = -2
    goal = "Get Mia a free bike: one that is shipped twice, or without a saved order."
    normal = "When nothing fails, the shop saves one order and the warehouse ships one bike."
    hint = "Try resending “Ship it”, or pulling the plug between two lines. What does each disk remember?"
    why = (
        "The order is on disk before the warehouse hears of it, and the warehouse remembers what it has shipped. A "
        "crash can leave Mia with no bike at all, but it can never get her a free one."
    )
    names: ClassVar = {"customer": "Mia’s phone", "shop": "Shop", "warehouse": "Warehouse"}
    symbols: ClassVar = {"customer": "phone"}
    timers: ClassVar = {"again": "Retry"}

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "customer":
            return Label("confirmed", "good") if node.taken else Label("ordering", "wait")
        orders, parcels = outbox.saved(world)
        if name == "shop":
            return Label("order saved", "good") if orders else Label("no order yet")
        return Label("bike shipped", "good") if parcels else Label("bike in stock")

    def disk(self, name: str, saved: Any) -> str:
        if not saved:
            return ""
        return "Mia’s order" if name == "shop" else f"bikes sent: {len(saved)}"

    def message(self, message: Any) -> Label:
        texts = {outbox.Order: "One bike", outbox.Taken: "Confirmed", outbox.Deliver: "Ship it"}
        return Label(texts.get(type(message), "Shipped"))

    def explain(self, step: Happening) -> str:
        orders, parcels = outbox.saved(step.before)
        match step.subject:
            case outbox.Order() if orders:
                return "This order is already on its disk, so it only confirms it again."
            case outbox.Order():
                return "The order is new, so it saves it, tells the warehouse and confirms."
            case outbox.Deliver() if parcels:
                return "Its disk says that this order has been shipped, so no bike leaves."
            case outbox.Deliver():
                return "A bike leaves the warehouse, and the shipment is recorded on disk."
            case outbox.Taken():
                return "The order is confirmed, so the phone stops retrying."
        if step.kind is Kind.START and step.name == "shop" and orders and not parcels:
            return "It finds the order there, but doesn’t tell the warehouse again."
        return ""

    def stake(self, world: World) -> Stake:
        orders, parcels = map(len, outbox.saved(world))
        figures = [("Orders saved", str(orders)), ("Bikes shipped", str(parcels))]
        bikes = [Token("bike")] * parcels or [Token("bike", is_missing=True)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, bikes)
        if orders > parcels:
            return Stake("Mia is waiting for her bike.", "wait", figures, bikes)
        return Stake("No free bike so far.", "good", figures, bikes)

    def harm(self, world: World) -> str:
        return "" if outbox.one_parcel_each(world) else "A free bike"


DISPLAYS: dict[str, Display] = {"a shop and its warehouse": _Shop()}
