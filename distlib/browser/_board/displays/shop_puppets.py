"""Mia, her money and her goods, as they stand in the scenery of "a shop and its warehouse"."""

from __future__ import annotations

from distlib.browser._board.display import Puppet

_PAVEMENT = 16
_BIKE = Puppet(112, _PAVEMENT, picture="bicycle", size=1.6)
_COFFEE = Puppet(112, _PAVEMENT, picture="hot-beverage", size=0.8)
ASLEEP = {"shop": Puppet(-95, -178, picture="zzz"), "warehouse": Puppet(105, -150, picture="zzz")}
"""The sign on the roof of each building whose machine has crashed."""
WAITING_FOREVER = (
    _BIKE,
    Puppet(10, _PAVEMENT, picture="chair", size=1.4),
    Puppet(10, _PAVEMENT - 4, "Mia", mood="worried", pose="sit"),
    Puppet(42, -30, picture="spider-web", size=0.8),
)
"""Mia gathers cobwebs on a chair, while her bike stays at the warehouse."""


def mia(item: str, *, has_paid: bool, is_shipped: bool) -> list[Puppet]:
    """Return Mia, her money, and the item ("bike" or "coffee") that the warehouse has for her."""
    money = Puppet(*((-170, -18) if has_paid else (50, -52)), picture="dollar-banknote", size=0.7)
    standing = Puppet(10, _PAVEMENT, "Mia", pose="stand" if has_paid else "wave")
    if not is_shipped:
        return [_BIKE if item == "bike" else _COFFEE, standing, money]
    if item == "bike":
        return [_BIKE._replace(x=0), standing._replace(y=_PAVEMENT - 22, mood="happy", pose="sit", tilt=-8), money]
    return [_COFFEE._replace(x=42, y=-4), standing._replace(mood="suspicious"), money]
