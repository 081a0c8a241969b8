"""Two shortcuts that cost the shop a bike."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.shop import PRICE, BikeShop
from distlib.browser._board.displays.story import Story
from distlib.node import CancelTimer, Message, Node, Send, SetTimer, Step, World
from distlib.runtimes.trace import Kind

_PRICES = {"coffee": 2, "bike": PRICE}  # dollars
_OTHER = {"coffee": "bike", "bike": "coffee"}
_MOST_SWAPS = 4
_BROWSING_SECONDS = (1.0, 1.0)
_RETRY_SECONDS = (1.0, 1.0)
_MOST_REQUESTS = 3


@dataclass(frozen=True)
class Pack(Message):
    """The shop's request that the warehouse put `item` in Mia's parcel, in place of whatever is there."""

    item: str


@dataclass(frozen=True)
class Ship(Message):
    """The shop's request that the warehouse ship the parcel once it has heard of this many `swaps`."""

    swaps: int


@dataclass(frozen=True)
class _Visitor(Node[Any, None]):
    """A customer who deals with the shop in person, and so needs no messages."""

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()


@dataclass(frozen=True)
class _SwappingShop(Node[Any, None]):
    """A shop that tells the warehouse about each change to the basket, and charges for the final contents."""

    item: str = "coffee"
    swaps: int = 0
    paid: int = 0  # dollars

    def on_start(self, saved: None) -> Step[Self]:
        return self, (SetTimer("swap", _BROWSING_SECONDS), SetTimer("pay", _BROWSING_SECONDS))

    def on_timer(self, timer: str) -> Step[Self]:
        if timer == "pay":
            return replace(self, paid=_PRICES[self.item]), (CancelTimer("swap"), Send("warehouse", Ship(self.swaps)))
        node = replace(self, item=_OTHER[self.item], swaps=self.swaps + 1)
        again = (SetTimer("swap", _BROWSING_SECONDS),) if node.swaps < _MOST_SWAPS else ()
        return node, (*again, Send("warehouse", Pack(node.item)))


@dataclass(frozen=True)
class _PackingWarehouse(Node[Any, None]):
    """A warehouse that applies swaps as they arrive, and counts them so that it never ships with one missing."""

    item: str = "coffee"
    swaps: int = 0
    expected: int | None = None

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_pack(self, shop: str, item: str) -> Step[Self]:
        return replace(self, item=item, swaps=self.swaps + 1), ()

    def on_ship(self, shop: str, swaps: int) -> Step[Self]:
        return replace(self, expected=swaps), ()


def _shipped(world: World) -> str:
    """Return the item that has left the warehouse, or an empty string."""
    warehouse: Any = world.nodes["warehouse"]
    return str(warehouse.item) if warehouse.swaps == warehouse.expected else ""


def _paid_in_full(world: World) -> bool:
    """Mia never gets an item that costs more than she has paid."""
    shop: Any = world.nodes["shop"]
    return bool(_PRICES.get(_shipped(world), 0) <= shop.paid)


def _swaps(count: int) -> str:
    return "1 swap" if count == 1 else f"{count} swaps"


def _picture(text: str, item: str) -> Entry:
    return Entry(text, shade=2, symbol="bike") if item == "bike" else Entry(text, shade=3, symbol="cup")


class _Swapping(Story):
    """Shows the item in Mia's basket, the one in the warehouse's parcel, and the one that she gets."""

    goal = "Get Mia a bike for the price of a coffee."
    top = ("customer", "shop")
    names: ClassVar = BikeShop.names
    timers: ClassVar = {"swap": "Swap", "pay": "Pay"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        shop: Any = world.nodes["shop"]
        return "Let Mia swap" if timer == "swap" else f"Charge Mia ${_PRICES[shop.item]}"

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        shop: Any = world.nodes["shop"]
        if name == "shop":
            return Label(f"${shop.paid} taken", "good") if shop.paid else Label(f"Mia owes ${_PRICES[shop.item]}")
        if name == "customer":
            return Label("out riding", "good") if _shipped(world) == "bike" else Label("wants a bike", "wait")
        if _shipped(world):
            return Label("has shipped", "good")
        if node.expected:
            return Label(f"counted {node.swaps} of {_swaps(node.expected)}", "wait")
        return Label(f"counted {_swaps(node.swaps)}")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        node: Any = world.nodes[name]
        shop: Any = world.nodes["shop"]
        if name != "customer":
            return [_picture(f"{'Basket' if name == 'shop' else 'Parcel'}: a {node.item}", node.item)]
        if item := _shipped(world):
            return [_picture(f"A ${shop.paid} {item}", item)]
        return [Entry("No parcel yet", is_firm=False, symbol="parcel")]

    def message(self, message: Any) -> Label:
        if isinstance(message, Ship):
            return Label("Ship", "good", f"after {_swaps(message.swaps)}", "parcel")
        return Label(f"Pack a {message.item}", symbol="bike" if message.item == "bike" else "cup")

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        node: Any = step.after.nodes[step.name]
        match step.subject:
            case Pack() if step.kind is Kind.LOSE:
                return "The warehouse counts the swaps, so it will notice that one is missing."
            case Pack() if _shipped(step.after):
                return f"That was the last missing swap, so out goes the {node.item}."
            case Pack() if before.item == node.item:
                return f"It has already packed a {node.item}, so it just counts the swap."
            case Pack():
                return f"Out comes the {before.item}, and in goes a {node.item}."
            case Ship() if _shipped(step.after):
                return f"No swaps are missing, so out goes the {node.item}."
            case Ship() if step.kind is Kind.DELIVER:
                return f"Mia made {_swaps(node.expected)}, but the warehouse has counted {node.swaps}, so it waits."
            case "swap" if node.swaps == _MOST_SWAPS:
                return "The assistant sighs, and says that this is Mia’s last swap."
            case "swap":
                return f"Mia’s bill is now ${_PRICES[node.item]}, and the shop tells the warehouse."
            case "pay":
                return f"Mia pays for the {node.item} in her basket, and can’t swap any more."
        return ""

    def stake(self, world: World) -> Stake:
        shop: Any = world.nodes["shop"]
        item = _shipped(world)
        if self.harm(world):
            return Stake("The receipt says “1 coffee, large”.", "bad")
        if item and item != shop.item:
            return Stake("Right trick, wrong way round!", "wait")
        if item:
            return Stake("Mia got just what she paid for. Try “Undo”.", "wait")
        return Stake(f"A coffee costs ${_PRICES['coffee']}, and a bike ${PRICE}.", "calm")

    def harm(self, world: World) -> str:
        return "" if _paid_in_full(world) else "One coffee, with pedals"


@dataclass(frozen=True)
class Request(Message):
    """The shop's request that the warehouse ship Mia's bike."""


@dataclass(frozen=True)
class Answer(Message):
    """The warehouse's reply, which says whether it had a bike to ship."""

    is_shipped: bool


@dataclass(frozen=True)
class _RefundingShop(Node[Any, None]):
    """A shop that retries until the warehouse answers, and refunds the order if the first answer is a refusal."""

    requests: int = 0
    answer: Answer | None = None

    def on_start(self, saved: None) -> Step[Self]:
        return self.on_timer("retry")

    def on_timer(self, timer: str) -> Step[Self]:
        node = replace(self, requests=self.requests + 1)
        again = (SetTimer("retry", _RETRY_SECONDS),) if node.requests < _MOST_REQUESTS else ()
        return node, (*again, Send("warehouse", Request()))

    def on_answer(self, warehouse: str, is_shipped: bool) -> Step[Self]:
        return (self, ()) if self.answer else (replace(self, answer=Answer(is_shipped)), (CancelTimer("retry"),))


@dataclass(frozen=True)
class _LastBikeWarehouse(Node[Any, None]):
    """A warehouse with one bike, which answers each request from its current stock."""

    has_bike: bool = True

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_request(self, shop: str) -> Step[Self]:
        return replace(self, has_bike=False), (Send(shop, Answer(self.has_bike)),)


def _has_shipped(world: World) -> bool:
    warehouse: Any = world.nodes["warehouse"]
    return not warehouse.has_bike


def _answer(world: World) -> Answer | None:
    """Return the answer on which the shop has acted, if any."""
    return getattr(world.nodes["shop"], "answer", None)


def _keeps_the_payment(world: World) -> bool:
    """Check that the shop never refunds a bike that has been shipped."""
    return not (_has_shipped(world) and _answer(world) == Answer(is_shipped=False))


class _Refunding(Story):
    """Shows who has the last bike, and who has Mia's money."""

    goal = "Get Mia the bike and her money back."
    scenery = BikeShop.scenery
    top = ("customer", "shop")
    names: ClassVar = BikeShop.names
    timers: ClassVar = {"retry": "Time out and retry"}

    def status(self, name: str, world: World) -> Label:
        if name == "customer":
            return Label("out riding", "good") if _has_shipped(world) else Label("wants a bike", "wait")
        if name == "warehouse":
            return Label("all done" if _has_shipped(world) else "no order yet")
        if self.harm(world):
            return Label("“So sorry!”", "bad")
        return Label("sale closed", "good") if _answer(world) else Label("no answer yet", "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        if name == "shop":
            if self.harm(world):
                return [Entry("Empty till", is_firm=False, symbol="disk")]
            return [Entry(f"Mia’s ${PRICE}", shade=1, symbol="disk")]
        if name == "warehouse":
            if _has_shipped(world):
                return [Entry("Empty shelf", is_firm=False, symbol="parcel")]
            return [Entry("The last bike", shade=2, symbol="bike")]
        if self.harm(world):
            return [Entry(f"A bike and ${PRICE}", shade=4, symbol="bike")]
        if _has_shipped(world):
            return [Entry("Mia’s bike", shade=2, symbol="bike")]
        return [Entry("No parcel yet", is_firm=False, symbol="parcel")]

    def message(self, message: Any) -> Label:
        if isinstance(message, Request):
            return Label("Ship #1", symbol="parcel")
        return Label("Shipped", "good", symbol="check") if message.is_shipped else Label("Sold out", "bad", "", "ban")

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        if step.kind is Kind.LOSE:
            return "The shop can’t tell a lost message from a slow one."
        match step.subject:
            case Request() if _has_shipped(step.before):
                return "It checks the shelf. Oh dear, somebody has bought the last bike."
            case Request():
                return "Out goes the last bike, straight to Mia."
            case Answer() if _answer(step.before):
                return "The shop has already had its answer, so it ignores this one."
            case Answer(is_shipped=True):
                return f"The shop keeps the ${PRICE} and closes the sale, just as the engineer planned."
            case Answer():
                return f"The shop apologizes, and refunds Mia’s ${PRICE}."
            case "retry":
                return "No answer has come, so the shop retries."
        return ""

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake("Mia was beaten to the last bike by Mia.", "bad")
        if _answer(world):
            return Stake("One bike, one payment. Try “Undo”.", "wait")
        return Stake("The shop is waiting to hear from the warehouse.", "calm")

    def harm(self, world: World) -> str:
        return "" if _keeps_the_payment(world) else "A bike and a refund"


CHANGES: dict[str, tuple[Change, ...]] = {
    "a shop and its warehouse": (
        Change(
            title="Sell coffee too",
            boast="No more crashes. And lose what you like: my warehouse counts the swaps.",
            last_word="We got her whole order. Just not in that order.",
            rule="The shop reports every swap. The warehouse counts them, so it never ships with one missing.",
            so_far="The shop now sells coffee and bikes. It lets Mia swap one for the other until she pays.",
            hint="Mia must pay for a coffee, but she can swap more than once. Which swap does the warehouse obey?",
            why=(
                "Every swap arrived, but an older one came last and overwrote the newest. Counting messages catches "
                "a loss, but not reordering. Sequence numbers would let the warehouse ignore a stale swap."
            ),
            star=2,
            display=_Swapping(),
            arguments={
                "nodes": {"customer": _Visitor(), "shop": _SwappingShop(), "warehouse": _PackingWarehouse()},
                "messages": "multiset",
                "losses": 1,
                "crashes": 0,
                "always": {"paid in full": _paid_in_full},
            },
        ),
        Change(
            title="Offer refunds",
            boast="No more swaps. And with one bike left, I can’t possibly ship two.",
            last_word="We’ve also sent her a voucher, for the disappointment.",
            rule="The shop retries until the warehouse answers. If the bike is sold out, Mia gets a refund.",
            so_far=f"Mia has paid ${PRICE} for the last bike. There are no other customers.",
            hint="Who could buy the last bike before a “Ship #1” arrives? The shop acts on the first answer it gets.",
            why=(
                "One “Ship #1” took the last bike, so its duplicate got “Sold out”, and the shop believed that. "
                "A request should be idempotent: a duplicate changes nothing, and gets the same answer."
            ),
            star=1,
            display=_Refunding(),
            arguments={
                "nodes": {"customer": _Visitor(), "shop": _RefundingShop(), "warehouse": _LastBikeWarehouse()},
                "messages": "multiset",
                "losses": 1,
                "crashes": 0,
                "always": {"keeps the payment": _keeps_the_payment},
            },
        ),
    )
}
