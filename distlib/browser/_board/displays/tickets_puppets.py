"""The riders on the Ferris wheel, who get a balloon when they are counted and an owl when they are erased."""

from __future__ import annotations

from collections.abc import Mapping

from distlib.browser._board.display import Puppet

_RIDERS = {"ann": ("rider", -206), "bob": ("dan", -18)}
"""Each desk's rider, and the x coordinate of that rider's side of the wheel."""
_FATES = {"waiting": (-192, "worried", "wave"), "counted": (-84, "happy", "cheer"), "erased": (-192, "shocked", "hang")}
"""The y coordinate of a rider's car, and the rider's mood and pose."""


def riders_on_wheel(fates: Mapping[str, str], has_ghost: bool) -> list[Puppet]:
    """Return the puppets, given whether each desk's rider is "waiting", "counted" or "erased"."""
    puppets = [Puppet(-206, -192, picture="ghost")] if has_ghost else []
    for desk, fate in fates.items():
        (who, x), (y, mood, pose) = _RIDERS[desk], _FATES[fate]
        puppets.append(Puppet(x, y, who, mood=mood, pose=pose, size=0.62))
        if fate == "counted":
            puppets.append(Puppet(x + 28, y - 42, picture="balloon", size=0.7))
        elif fate == "erased":
            puppets.append(Puppet(x - 14, -142, picture="owl", size=0.6))
    return puppets
