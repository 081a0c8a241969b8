"""Protocols to be broken, the book's and others, without a word on which is which.

Each is what :func:`~distlib.runtimes.explorer.exploration.explore` takes. The page of puzzles says what its nodes do.

>>> from distlib import explore
>>> print(explore(**puzzle("a shop and its warehouse")))
"one parcel each" always holds.
Tried: all 47 states of customer, shop and warehouse, with 1 crash of any of them, and
messages late, twice or never.
"""

from __future__ import annotations

from collections.abc import Callable
from importlib import import_module
from typing import Any

# What is read beside a chapter has types only where they tell the reader something.
tpc: Any = import_module("distlib.transactions.two_phase_commit")
banks: Any = import_module("distlib.transactions.two_phase_commit.mistakes")
lb: Any = import_module("distlib.transactions.log_based")
shops: Any = import_module("distlib.transactions.log_based.mistakes")
sharding: Any = import_module("distlib.file_systems.sharding")
servers: Any = import_module("distlib.file_systems.sharding.mistakes")
ft: Any = import_module("distlib.caching.fault_tolerance")
cp: Any = import_module("distlib.fault_tolerance.checkpointing")
le: Any = import_module("distlib.consistency.leader_election")


def _transfer(**who: Any) -> dict[str, Any]:
    return {"nodes": tpc.banks(2, **who), "crashes": 1, "always": {"all or nothing": tpc.all_or_nothing}}


def _chunk(**who: Any) -> dict[str, Any]:
    return {"nodes": sharding.chunk(**who), "always": {"nothing lost": sharding.nothing_lost}}


def _page(cache: Any) -> dict[str, Any]:
    return {"nodes": ft.site(cache), "eventually_possible": {"nobody waits": ft.nobody_waits}}


PUZZLES: dict[str, Callable[[], dict[str, Any]]] = {
    "tell, then write": lambda: _transfer(coordinator=banks.HastyCoordinator),
    "one yes": lambda: _transfer(coordinator=banks.EagerCoordinator),
    "a shop and its warehouse": lambda: {
        "nodes": lb.business(shop=shops.DirectShop),
        "crashes": 1,
        "always": {"one parcel each": lb.one_parcel_each},
    },
    "a file moves": lambda: _chunk(server=servers.EagerServer),
    "a file moves slowly": _chunk,
    "yes, and a note of it": lambda: _transfer(bank=banks.HastyBank),
    "a deaf bank": lambda: _transfer(bank=banks.DeafBank),
    "a page for two": lambda: _page(ft.LockingCache()),
    "a page for two, for a while": lambda: _page(ft.LeasingCache()),
    "a bank loses patience": lambda: _transfer(bank=banks.ImpatientBank),
    "everybody in doubt": lambda: _transfer(bank=banks.AgreeingBank),
    "money on its way": lambda: {"nodes": cp.bank(), "messages": "fifo", "always": {"adds up": cp.in_full(300)}},
    "a short log": lambda: _transfer(coordinator=banks.ThriftyCoordinator),
    "a lock with numbers": lambda: {
        "nodes": le.office(le.WriteDisk),
        "timers": {"lock": 1},
        "always": {"nothing lost": le.nothing_lost},
    },
}


def puzzle(name: str) -> dict[str, Any]:
    """Return the puzzle of this name, as arguments of `explore`."""
    if name not in PUZZLES:
        raise ValueError(f"`name` must be one of {', '.join(PUZZLES)}, got {name!r}")
    return PUZZLES[name]()
