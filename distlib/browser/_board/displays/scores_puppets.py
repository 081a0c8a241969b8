"""The people and the things on the pitch in the football score puzzles."""

from __future__ import annotations

from collections.abc import Sequence

from distlib.browser._board.display import Puppet

SIDES = {"Ann": -1, "Bob": 1}
GRASS = -14
CROSSBAR = -86
_ACTS = {  # distance from the middle, mood, pose, and the thing beside the fan's head
    "away": (185, "calm", "stand", "hot-beverage"),
    "waiting": (150, "worried", "stand", ""),
    "calling": (135, "smug", "wave", ""),
    "served": (175, "happy", "cheer", ""),
    "gone": (200, "happy", "walk", "pizza"),
    "asleep": (195, "happy", "stand", "zzz"),
    "bored": (175, "suspicious", "stand", "zzz"),
    "humming": (175, "silly", "cheer", "musical-notes"),
    "stuck": (175, "worried", "stand", "spider-web"),
}


def actor(who: str, act: str, holding: str = "") -> list[Puppet]:
    """Return a fan and the fan's props. The thing named by `holding` is drawn in a raised hand."""
    distance, mood, pose, prop = _ACTS[act]
    x = SIDES[who] * distance
    puppets = [Puppet(x, GRASS, who, mood=mood, pose=pose, size=1.1)]
    if prop:
        is_in_hand = act in ("away", "gone")
        puppets.append(Puppet(x - SIDES[who] * 32, GRASS - (25 if is_in_hand else 85), picture=prop, size=0.75))
    if holding:
        puppets.append(Puppet(x + 36, GRASS - (72 if pose == "wave" else 25), picture=holding, size=0.75, tilt=12))
    return puppets


def aside(puppets: Sequence[Puppet]) -> list[Puppet]:
    """Return the puppets smaller and further from the middle, which an ending's cartoon covers."""
    scale, shift = 0.7, 92
    return [
        one._replace(
            x=round(one.x * scale) + (shift if one.x > 0 else -shift),
            y=round(one.y * scale),
            size=round(one.size * scale, 2),
        )
        for one in puppets
    ]


def reporter(calls: int) -> list[Puppet]:
    """Return the reporter, who stands in the goal with one telephone for each call."""
    mood, pose = (("calm", "stand"), ("happy", "wave"), ("shocked", "cheer"))[calls]
    phones = [Puppet(side * 38, GRASS - 62, picture="telephone", size=0.6, tilt=side * 20) for side in (1, -1)]
    return [Puppet(0, GRASS, "Reporter", mood=mood, pose=pose), *phones[:calls]]
