"""The puzzle about a shop and its warehouse, told as Mia's order for a bike."""

from __future__ import annotations

from collections.abc import Hashable
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.runtimes.trace import Kind

outbox: Any = import_module("distlib.transactions.log_based.outbox")


def _is_on_its_way(world: World) -> bool:
    """Return whether the shop has told the warehouse to ship."""
    return any(isinstance(message, outbox.Deliver) for *_, message in world.in_flight)


def _is_confirmed(name: str, world: World) -> bool:
    """Return whether a node is Mia's phone, and has her confirmation."""
    return name == "customer" and getattr(world.nodes[name], "taken", False)


def _strands_the_order(step: Happening) -> bool:
    """Return whether the shop has crashed between saving the order and telling the warehouse."""
    orders, parcels = outbox.saved(step.after)
    return step.after.nodes["shop"] is None and bool(orders) and not parcels and not _is_on_its_way(step.after)


class BikeShop(Story):
    """The story of the shop that saves an order and then tells its warehouse, just once."""

    title = "A shop and its warehouse"
    story = (
        "Mia is ordering one bike, and wouldn’t mind two. The shop passes orders to its warehouse, where one scan at "
        "the door both ships a bike and records it. Mia’s phone keeps retrying until the shop confirms."
    )
    goal = "Get Mia a free bike: a second one, or one with no saved order."
    normal = "When nothing fails, the shop saves one order and the warehouse ships one bike."
    experiments = (
        Experiment(
            "Get the same order to the shop twice.",
            "The shop recognizes order #1 and doesn’t sell a second bike.",
            lambda step: isinstance(step.subject, outbox.Order) and step.before.saved["shop"],
            is_blocked=True,
        ),
        Experiment(
            "Once the bike has shipped, resend “Ship #1” and deliver it.",
            "The warehouse checks its disk and sends no second bike.",
            lambda step: isinstance(step.subject, outbox.Deliver) and step.before.saved["warehouse"],
            is_blocked=True,
        ),
        Experiment(
            "Pull the plug on the shop just after it saves the order.",
            "Mia has ordered but gets no bike at all. That’s bad, but it isn’t a free bike.",
            _strands_the_order,
        ),
    )
    hint = "A free bike needs a machine that forgets order #1. Is there a moment when a crash would make one forget?"
    why = (
        "The shop saves before it sends, and the warehouse remembers what it has shipped. That is safety: nothing bad "
        "ever happens. Liveness means that something good eventually does, and this shop lacks it, because a crash "
        "can leave Mia with no bike at all."
    )
    triumph = "No free bikes"
    names: ClassVar = {"customer": "Mia’s phone", "shop": "Shop", "warehouse": "Warehouse"}
    symbols: ClassVar = {"customer": "phone"}

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label of the phone's timer, which is the only one that does anything."""
        return "Time out: order again" if name == "customer" else ""

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Remove the phone's button once it has stopped retrying."""
        return "" if _is_confirmed(name, world) else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        """Return how far a node has got with the order."""
        node: Any = world.nodes[name]
        if name == "customer":
            return Label("confirmed", "good") if node.taken else Label("ordering", "wait")
        orders, parcels = outbox.saved(world)
        if name == "shop":
            return Label("order saved", "good") if orders else Label("no order yet")
        return Label("bike shipped", "good") if parcels else Label("bike in stock")

    def figure(self, name: str, world: World) -> str:
        """Return how many bikes have been sold or shipped."""
        if world.nodes[name] is None:
            return ""  # the Restart button needs the row
        if _is_confirmed(name, world):
            return "Done"  # fills the row that the button leaves
        orders, parcels = map(len, outbox.saved(world))
        return {"shop": f"{orders} sold", "warehouse": f"{parcels} shipped"}.get(name, "")

    def disk(self, name: str, saved: Any) -> str:
        """Return the shop's record of the order, or the warehouse's record of the scan."""
        if not saved:
            return ""
        return "order #1: Mia" if name == "shop" else "#1 scanned out"

    def message(self, message: Any) -> Label:
        """Return a message in everyday words."""
        labels = {
            outbox.Order: Label("Order #1", detail="one bike, please"),
            outbox.Taken: Label("Confirmed", "good", "order #1"),
            outbox.Deliver: Label("Ship #1", detail="a bike for Mia"),
        }
        return labels.get(type(message), Label("Shipped #1", "good"))

    def explain(self, step: Happening) -> str:
        """Explain what a node does about the order."""
        orders, parcels = outbox.saved(step.before)
        match step.subject:
            case outbox.Order() if orders:
                return "Nice try: order #1 is already on its disk, so it just confirms again."
            case outbox.Order():
                return "Order #1 is new, so it has three things to do: save it, tell the warehouse and confirm."
            case outbox.Deliver() if parcels:
                return "Its disk says that #1 has shipped, so the second bike stays on the shelf."
            case outbox.Deliver():
                return "The order is new to it, so it scans the bike out: shipping and writing to disk are one step."
            case outbox.Taken():
                return "Mia has her confirmation, so her phone stops retrying."
            case "again" if step.name == "customer":
                return "It sends the order again, with the same number. Will the shop notice?"
        if step.kind is not Kind.START:
            return ""
        if step.name == "customer":
            return "It has forgotten everything, so it sends order #1 again."
        if step.name == "warehouse":
            return "It still knows that #1 has shipped." if parcels else "It has shipped nothing so far."
        return "It finds order #1, and assumes that the warehouse was told." if orders else "It has never heard of Mia."

    def stake(self, world: World) -> Stake:
        """Return the numbers of orders and bikes."""
        orders, parcels = map(len, outbox.saved(world))
        figures = [("Orders saved", str(orders)), ("Bikes shipped", str(parcels))]
        bikes = [Token("bike")] * parcels or [Token("bike", is_missing=True)]
        if harm := self.harm(world):
            return Stake(harm, "bad", figures, bikes)
        if parcels and world.nodes["warehouse"] is None:
            return Stake("The scan survives on disk.", "good", figures, bikes)
        if orders and world.nodes["shop"] is None and _is_on_its_way(world):
            return Stake("The order survives on disk.", "good" if parcels else "wait", figures, bikes)
        if parcels:
            return Stake("One bike. Can you make it two?", "good", figures, bikes)
        if not orders:
            return Stake("No order, no bike. So far.", "good", figures, bikes)
        if _is_on_its_way(world):
            return Stake("Mia is waiting for her bike.", "wait", figures, bikes)
        return Stake("No bike, and so no freebie.", "wait", figures, bikes)

    def harm(self, world: World) -> str:
        """Return a headline if a bike has been shipped without an order of its own."""
        return "" if outbox.one_parcel_each(world) else "A free bike"


DISPLAYS: dict[str, Display] = {"a shop and its warehouse": BikeShop()}
