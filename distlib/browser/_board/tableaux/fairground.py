"""The fairground: a Ferris wheel, its riders, the tally that counts them, and two attendants with numbered keys."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import cos, radians, sin
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Colour, Mood, Person, Piece, Prop, Shape, Sign, box, disc, picture

Ending: TypeAlias = Literal["", "stranded", "haunted", "home"]


class Attendant(NamedTuple):
    """Ann or Bob. `key` is the number on the attendant's key, or 0, and `belief` is the count that they have read."""

    name: str
    key: int
    has_expired: bool
    belief: int | None
    is_done: bool
    is_refused: bool


class Tally(NamedTuple):
    """The counter. Its fence either shuts out every key up to `fenced_key` or shows a `notice`."""

    value: int
    fenced_key: int = 0
    notice: str = ""


_GHOST, _TORCH = picture("ghost"), picture("flashlight")
_ENVELOPE, _BALLOON, _COBWEB = picture("envelope"), picture("balloon"), picture("spider-web")
_SPARKLES = picture("sparkles")
_ON_FOOT = {"Rex": picture("dog"), "Dolly": picture("horse")}
_SEATED = {"Rex": picture("dog-face"), "Dolly": picture("horse-face"), "Ghost": _GHOST}
_CRIES = {"Rex": "Awoooo!", "Dolly": "Neigh?!", "Ghost": "Wheee!"}
_SIDES = {"Ann": -1, "Rex": -1, "Bob": 1, "Dolly": 1}
_HUB_X, _HUB_Y, _RADIUS, _TALLY_X = -40, -82, 62, 90
_CABINS: Sequence[Colour] = ("red", "blue", "green", "gold")
_SPOKES = "M-62 0H62M0-62V62M-44-44L44 44M44-44L-44 44"
_PICKETS = "".join(f"M{x} 4v-46l5-8l5 8v46z" for x in range(-35, 35, 15)) + box(0, -6, 76, 6, 1) + box(0, -30, 76, 6, 1)
_STARS = "".join(disc(n * 97 % 700 - 350, -50 - n * 53 % 230, 1.2 + n % 3 * 0.6) for n in range(60))
_DIGITS = (
    ((0, -8), (4, -6), (5, 0), (4, 6), (0, 8), (-4, 6), (-5, 0), (-4, -6), (0, -8)),
    ((-4, -4), (1, -8), (1, 8)),
    ((-5, -5), (-2, -8), (2, -8), (5, -5), (4, -1), (-5, 8), (5, 8)),
    ((-4, -8), (4, -8), (-1, -1), (3, 0), (5, 3), (3, 7), (0, 8), (-4, 7)),
    ((3, 8), (3, -8), (-5, 4), (6, 4)),
)
"""The points along each digit's pen stroke. Unlike a sign, a drawn digit has no background."""


def fairground(
    attendants: Sequence[Attendant], tally: Tally, counted: Sequence[str], riders: Sequence[str], ending: Ending
) -> Iterator[Piece]:
    """Yield the scene.

    The tally's number stands for the riders in `counted`. `riders` are on the wheel in the order of boarding, and any
    that is left behind comes first.
    """
    is_night = ending in ("stranded", "haunted")
    if is_night:
        yield from _night()
    seated = riders[:1] if is_night else () if ending else riders
    yield from _wheel(seated, 135 if is_night else 90 * len(riders))
    yield from _tally(tally, is_night=is_night)
    yield from _faces(counted)
    if ending == "stranded":
        yield from _knocked_off(riders[0])
    for rider, walking in _ON_FOOT.items():
        if rider not in seated:
            side = _SIDES[rider]
            yield Prop(walking, 11 + 145 * side, 6, 58, key=rider, is_flipped=(side > 0) == (ending == "stranded"))
    for attendant in attendants:
        yield from _at_closing_time(attendant.name, ending, seated) if ending else _at_work(attendant, tally.value)
    if is_night:
        yield Sign(_CRIES[riders[0]], -140, -132, "wait", 24, turn=-8, motion="shake", key="cry")
    elif ending:
        yield Prop(_SPARKLES, _TALLY_X + 42, -128, 40, motion="bounce")
    elif any(attendant.is_refused for attendant in attendants):
        yield Prop(_ENVELOPE, 44, -22, 38, turn=-35, motion="shake")
        yield Sign("Boing!", -14, -52, "bad", 22, turn=-8, motion="shake")


def _digit(value: int, colour: Colour, x: float, y: float, size: float, key: str) -> Piece:
    """Return a number that is centred on (x, y)."""
    if value >= len(_DIGITS):
        return Sign(str(value), x, y + 12, key=f"{key} in print")
    path = "M" + "L".join(f"{across * size:g} {down * size:g}" for across, down in _DIGITS[value])
    return Shape(path, colour, x, y, width=3.4 * size, key=key, motion="bounce")


def _night() -> Iterator[Piece]:
    yield Shape("M-900-900H900V-22H-900z", "black")
    yield Shape("M-900-22H900V900H-900z", "slate")
    yield Shape("M-900-22H900V900H-900z", "black", is_faint=True)
    yield Shape(_STARS, "white")
    yield Shape(disc(0, 0, 36), "gold", _HUB_X, _HUB_Y - _RADIUS - 8)  # the moon, against which a dark pony shows up


def _wheel(riders: Sequence[str], turn: float) -> Iterator[Piece]:
    yield Shape("M-38 84L0 0l38 84M-48 84h96", "slate", _HUB_X, _HUB_Y, width=7)
    yield Shape(_SPOKES + disc(0, 0, 34), "purple", _HUB_X, _HUB_Y, width=2.5, turn=turn)
    yield Shape(disc(0, 0, _RADIUS), "purple", _HUB_X, _HUB_Y, width=6)
    yield Shape(disc(0, 0, 9), "gold", _HUB_X, _HUB_Y)
    for seat, colour in enumerate(_CABINS):
        angle = radians(135 + turn - 90 * seat)
        x, y = round(_HUB_X + _RADIUS * cos(angle)), round(_HUB_Y + _RADIUS * sin(angle))
        for rider in riders[seat : seat + 1]:
            yield Prop(_SEATED[rider], x, y + 10, 52, key=rider, motion="bounce")
        yield Shape("M-26 5h52q-2 21-18 21h-16q-16 0-18-21z", colour, x, y, key=f"cabin {seat}", motion="sway")


def _tally(tally: Tally, *, is_night: bool) -> Iterator[Piece]:
    yield Shape(box(0, 2, 12, 66) + box(0, -54, 92, 108, 10), "red", _TALLY_X)
    yield Shape(box(0, -110, 82, 47, 6), "black", _TALLY_X)
    yield Shape(box(0, -59, 82, 47, 6), "white", _TALLY_X)
    yield _digit(tally.value, "gold", _TALLY_X, -133, 1.9, "count")
    if is_night or not (tally.notice or tally.fenced_key):
        return
    yield Shape(_PICKETS, "wood", _TALLY_X, motion="bounce")
    if tally.notice:
        yield Sign(tally.notice, _TALLY_X, -10, "plain", 15, key="notice", motion="bounce")
        return
    yield Shape(disc(0, -21, 24), "white", _TALLY_X)
    yield Shape(disc(-7, -21, 12) + "M0-24h19v13h-5v-7h-14z", "gold", _TALLY_X)
    yield Shape(disc(0, -21, 24) + "M17-38L-17-4", "red", _TALLY_X, width=4)
    yield _digit(tally.fenced_key, "black", _TALLY_X - 7, -21, 0.95, "fenced key")


def _faces(counted: Sequence[str]) -> Iterator[Piece]:
    """Yield a face on the tally for each rider that its number stands for."""
    size = min(46, 84 // max(len(counted), 1))
    for place, rider in enumerate(counted):
        x = _TALLY_X + size * (place - (len(counted) - 1) / 2)
        yield Prop(_SEATED[rider], x, size / 2 - 83, size, key=f"{rider} on the tally", motion="bounce")


def _knocked_off(rider: str) -> Iterator[Piece]:
    """Yield an erased rider's face as it flies off the tally."""
    yield Shape("M50-112q6-16 20-24M54-94q8-16 22-24", "gold", _TALLY_X, width=4)
    yield Shape(disc(0, 0, 27), "white", 192, -143)
    yield Prop(_SEATED[rider], 176, -159, 46, turn=135, key=f"{rider} on the tally", motion="shake")


def _at_work(attendant: Attendant, count: int) -> Iterator[Piece]:
    name, side = attendant.name, _SIDES[attendant.name]
    x, is_right = 208 * side, side > 0
    if attendant.is_done:
        yield Person(name, x, 6, "cheer", "happy", is_flipped=is_right)
        return
    if not attendant.key:
        yield Person(name, x, 6, "shrug", "suspicious", is_flipped=is_right)
        return
    mood: Mood = "shocked" if attendant.is_refused else "calm" if attendant.belief is None else "smug"
    yield Person(name, x, 6, "wave", mood, is_flipped=is_right)
    yield from _key(attendant, 162 * side)
    if attendant.belief is not None and not attendant.is_refused:
        text = f"It says {attendant.belief}." if attendant.belief == count else f"It’s still {attendant.belief}."
        yield Sign(text, 192 * side, -122, "thought", 18, key=f"{name}’s belief", motion="bounce")


def _key(attendant: Attendant, x: float) -> Iterator[Piece]:
    """Yield a numbered key, which turns grey and gathers a cobweb when it expires."""
    key = f"key {attendant.key}"
    outline = disc(0, -98, 19) + "M-4-82h8v8h9v6h-9v4h9v6h-9v4h-8z"
    if attendant.has_expired:
        yield Prop(_COBWEB, x * 0.89, -74, 44, key=f"cobweb on {key}")
    yield Shape(outline, "slate" if attendant.has_expired else "wood", x, width=4, key=f"edge of {key}")
    yield Shape(outline, "stone" if attendant.has_expired else "gold", x, key=key)
    yield _digit(attendant.key, "black", x, -98, 1.25, f"number on {key}")


def _at_closing_time(name: str, ending: Ending, seated: Sequence[str]) -> Iterator[Piece]:
    side = _SIDES[name]
    if ending == "stranded" and _SIDES[seated[0]] == side:
        yield Person(name, 208 * side, 6, "shrug", "shocked", is_flipped=side > 0, motion="shake")
    elif ending == "stranded":
        yield Person(name, 208 * side, 6, "walk", "happy", is_flipped=side < 0)
    elif ending == "haunted":
        yield Shape(f"M{170 * side}-56L{_HUB_X + 20}{-150 + 30 * side}l-40 {-60 * side}z", "gold", is_faint=True)
        yield Person(name, 208 * side, 6, "point", "shocked", _TORCH, is_flipped=side > 0, motion="shake")
    else:
        yield Prop(_BALLOON, 170 * side, -66, 70, key=f"{name}’s balloon", is_flipped=side > 0, motion="sway")
        yield Person(name, 208 * side, 6, "cheer", "happy", is_flipped=side > 0, motion="bounce")
