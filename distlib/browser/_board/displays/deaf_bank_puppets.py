"""The bank manager, Bob, the pennies and the pizzas, as they stand in the scenery of "a deaf bank"."""

from __future__ import annotations

from distlib.browser._board.display import Puppet
from distlib.browser._board.displays.banks import tpc

_HEAP = ((22, 0), (0, 0), (-22, 0), (-11, -19), (11, -19), (0, -38))
"""The place of each coin in a heap. A small sum is only the first coin."""
_DESK, _VAULT, _BOBS_TABLE = (-8, -64), (-168, -84), (138, -64)
_POSES = {tpc.COMMITTED: ("happy", "cheer"), tpc.ABORTED: ("sheepish", "stand"), tpc.IN_DOUBT: ("calm", "stand")}
"""Bob's mood and pose in each state of two-phase commit."""


def _heap(place: tuple[int, int], dollars: int) -> list[Puppet]:
    """Return a heap of coins. Unused coins are hidden in the vault, so that they can fly out later."""
    count = {0: 0, 10: 1}.get(dollars, len(_HEAP))
    coins = [Puppet(place[0] + x, place[1] + y, picture="coin", size=0.5) for x, y in _HEAP[:count]]
    return coins + [Puppet(*_VAULT, picture="coin", size=0)] * (len(_HEAP) - count)


def manager(counted: int, paid: int) -> list[Puppet]:
    """Return the manager on his desk, and the dollars that he has counted out and paid."""
    coins = [*(_heap(_BOBS_TABLE, paid) if paid else ()), *_heap(_DESK, counted)]
    if counted:
        return [Puppet(55, -41, "Bank manager", mood="smug", pose="sit"), *coins]
    crossword = Puppet(48, -58, picture="newspaper", size=0.7, tilt=-12)
    return [Puppet(55, -41, "Bank manager", mood="happy", pose="sit"), *coins, crossword]


def bob(state: str, pizzas: int) -> list[Puppet]:
    """Return Bob and his pizzas, which he balances on his head until he delivers or drops them."""
    mood, pose = _POSES.get(state, ("calm", "stand"))
    pile = range(min(pizzas, 3) if state else 0)
    places = {
        tpc.IN_DOUBT: [(205, -86 - 20 * level, 10 * level - 10) for level in pile],
        tpc.COMMITTED: [(900, -300, 180) for _ in pile],
        tpc.ABORTED: [(110 + 30 * level, -10, 170) for level in pile],
    }
    slices = [Puppet(x, y, picture="pizza", size=0.7, tilt=tilt) for x, y, tilt in places.get(state, ())]
    return [Puppet(205, 12, "Bob", mood=mood, pose=pose), *slices]
