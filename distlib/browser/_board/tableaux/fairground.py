"""The fairground: a Ferris wheel, its riders, the tally on its hub, and two attendants with numbered keys."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from math import cos, radians, sin
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Colour, Mood, Person, Piece, Prop, Shape, Sign, disc, picture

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
    """The counter, which either shuts out every key up to `fenced_key` or shows a `notice`."""

    value: int
    fenced_key: int = 0
    notice: str = ""


_GHOST, _TORCH = picture("ghost"), picture("flashlight")
_BALLOON, _SAUCER = picture("balloon"), picture("flying-saucer")
_ON_FOOT = {"Rex": picture("dog"), "Dolly": picture("horse")}
_SEATED = {"Rex": picture("dog-face"), "Dolly": picture("horse-face"), "Ghost": _GHOST}
_CRIES = {"Rex": "Awoooo!", "Dolly": "Neigh?!", "Ghost": "Wheee!"}
_SIDES = {"Ann": -1, "Rex": -1, "Bob": 1, "Dolly": 1}
_HUB_X, _HUB_Y, _RADIUS = 0, -86, 66
_CABINS: Sequence[Colour] = ("red", "blue", "green", "gold")
_SPOKES = "M-66 0H66M0-66V66M-47-47L47 47M47-47L-47 47"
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
    yield from _tally(tally, counted if ending else ())
    for rider, walking in _ON_FOOT.items():
        if rider not in seated:
            side = _SIDES[rider]
            yield Prop(walking, 138 * side, 6, 54, key=rider, is_flipped=(side > 0) == (ending == "stranded"))
    for attendant in attendants:
        yield from _at_closing_time(attendant.name, ending, seated) if ending else _at_work(attendant, tally.value)
    if is_night:
        yield Sign(_CRIES[riders[0]], -104, -140, "wait", 22, turn=-8, motion="shake", key="cry")
    if is_night and riders[0] == "Dolly":
        yield Prop(_SAUCER, 104, -112, 68, turn=12, motion="sway")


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
    yield Shape("M-38 88L0 0l38 88M-48 88h96", "slate", _HUB_X, _HUB_Y, width=7)
    yield Shape(_SPOKES, "purple", _HUB_X, _HUB_Y, width=2.5, turn=turn)
    yield Shape(disc(0, 0, _RADIUS), "purple", _HUB_X, _HUB_Y, width=6)
    for seat, colour in enumerate(_CABINS):
        angle = radians(135 + turn - 90 * seat)
        x, y = round(_HUB_X + _RADIUS * cos(angle)), round(_HUB_Y + _RADIUS * sin(angle))
        for rider in riders[seat : seat + 1]:
            yield Prop(_SEATED[rider], x, y + 10, 52, key=rider, motion="bounce")
        yield Shape("M-26 5h52q-2 21-18 21h-16q-16 0-18-21z", colour, x, y, key=f"cabin {seat}", motion="sway")


def _tally(tally: Tally, names: Sequence[str]) -> Iterator[Piece]:
    """Yield the number on the hub, and a sign with the riders' `names` or else the tally's current rule."""
    yield Shape(disc(0, 0, 28), "gold", _HUB_X, _HUB_Y)
    yield Shape(disc(0, 0, 24), "black", _HUB_X, _HUB_Y)
    yield _digit(tally.value, "white", _HUB_X, _HUB_Y, 1.7, "count")
    rule = tally.notice or (f"Key {tally.fenced_key} is too old" if tally.fenced_key else "Rider tally")
    text = f"Tally: {', '.join(names)}" if names else rule
    yield Sign(text, _HUB_X, 16 if names else 0, "plain", 16, key="notice", motion="bounce")


def _at_work(attendant: Attendant, count: int) -> Iterator[Piece]:
    name, side = attendant.name, _SIDES[attendant.name]
    x, is_right = 198 * side, side > 0
    if attendant.is_done:
        yield Person(name, x, 6, "cheer", "happy", is_flipped=is_right)
        return
    if not attendant.key:
        yield Person(name, x, 6, "stand", "suspicious", is_flipped=is_right)
        return
    mood: Mood = "shocked" if attendant.is_refused else "calm" if attendant.belief is None else "smug"
    yield Person(name, x, 6, "wave", mood, is_flipped=is_right)
    yield from _key(attendant, 152 * side)
    if attendant.is_refused:
        yield Sign("Boing!", 180 * side, -126, "bad", 20, turn=-8, motion="shake")
    elif attendant.belief is not None:
        text = f"The tally is {attendant.belief}." if attendant.belief == count else f"It’s still {attendant.belief}."
        yield Sign(text, 176 * side, -122, "thought", 18, key=f"{name}’s belief", motion="bounce")


def _key(attendant: Attendant, x: float) -> Iterator[Piece]:
    """Yield a numbered key, which turns grey when it expires."""
    key = f"key {attendant.key}"
    outline = disc(0, -98, 19) + "M-4-82h8v8h9v6h-9v4h9v6h-9v4h-8z"
    yield Shape(outline, "slate" if attendant.has_expired else "wood", x, width=4, key=f"edge of {key}")
    yield Shape(outline, "stone" if attendant.has_expired else "gold", x, key=key)
    yield _digit(attendant.key, "black", x, -98, 1.25, f"number on {key}")


def _at_closing_time(name: str, ending: Ending, seated: Sequence[str]) -> Iterator[Piece]:
    side = _SIDES[name]
    if ending == "stranded" and _SIDES[seated[0]] == side:
        yield Person(name, 198 * side, 6, "shrug", "shocked", is_flipped=side > 0, motion="shake")
    elif ending == "stranded":
        yield Person(name, 198 * side, 6, "walk", "happy", is_flipped=side < 0)
    elif ending == "haunted":
        yield Shape(f"M{160 * side}-56L{_HUB_X + 20}{-150 + 30 * side}l-40 {-60 * side}z", "gold", is_faint=True)
        yield Person(name, 198 * side, 6, "point", "shocked", _TORCH, is_flipped=side > 0, motion="shake")
    else:
        yield Prop(_BALLOON, 160 * side, -66, 70, key=f"{name}’s balloon", is_flipped=side > 0, motion="sway")
        yield Person(name, 198 * side, 6, "cheer", "happy", is_flipped=side > 0, motion="bounce")
