"""The desert bank: Cat and the safe, Dan and the horse, an hourglass for each of them, and head office."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Literal, TypeAlias

from distlib.browser._board.tableaux.pieces import Colour, Mood, Person, Piece, Prop, Shape, Sign, box, disc, picture

Doing: TypeAlias = Literal["idle", "promised", "on standby", "asking", "starving", "working", "at lunch"]
Yes: TypeAlias = Literal["", "sent", "counted", "crossed out"]
Gag: TypeAlias = Literal["", "robbery", "rich horse", "no gold", "ghost", "empty bank", "takeaway"]

_GOLD, _HORSE, _SUSHI, _THUMB = picture("money-bag"), picture("horse"), picture("sushi"), picture("thumbs-up")
_SOUP, _CHOPSTICKS, _CUTLERY = picture("steaming-bowl"), picture("chopsticks"), picture("fork-and-knife")
_GHOST, _DUST, _COIN, _SWEAT = picture("ghost"), picture("dashing-away"), picture("coin"), picture("sweat-droplets")
_HAT, _DRINK, _PALM = picture("top-hat"), picture("tropical-drink"), picture("palm-tree")
_CACTUS, _MEGAPHONE, _SPARKLES = picture("cactus"), picture("megaphone"), picture("sparkles")
_MOTH = picture("butterfly")
_SIDES = {"Cat": -1, "Dan": 1}
_SAFE_X = -200


@dataclass(frozen=True)
class Teller:
    """What a teller is doing, and what has become of the teller's yes."""

    doing: Doing
    yes: Yes


@dataclass(frozen=True)
class Town:
    """Everything that the tableau shows."""

    cat: Teller
    dan: Teller
    decision: Literal["", "go", "off"]
    gag: Gag = ""
    remark: str = ""
    """What head office is saying."""


def gold_run(town: Town) -> Iterator[Piece]:
    """Yield the street in front of the bank."""
    yield from _safe(is_open=town.cat.doing == "working")
    match town.gag:
        case "robbery":
            yield from _robbery()
        case "rich horse":
            yield from _rich_horse()
        case "no gold":
            yield from _long_ride()
        case "takeaway":
            yield from _takeaway()
        case _:
            yield from _head_office(town)
            yield from _ghost() if town.gag == "ghost" else _roof(town.remark)
            yield from _cat(town)
            yield from _dan(town)
            yield from _yeses(town)
            yield from _flourish(town)


def _safe(*, is_open: bool) -> Iterator[Piece]:
    yield Shape(box(0, -4, 76, 84, 8) + box(-24, 2, 14, 10) + box(24, 2, 14, 10), "slate", _SAFE_X)
    yield Shape(box(0, -12, 60, 68), "black", _SAFE_X)
    if is_open:
        yield Shape("M-30-12l-10 10v-88l10 10z", "stone", _SAFE_X)
    else:
        yield Prop(_GOLD, _SAFE_X, -14, 60)
        yield Shape("M-30-12v-68h60v68zM-15-12v-68M15-12v-68", "stone", _SAFE_X, width=3)


def _head_office(town: Town) -> Iterator[Piece]:
    """Yield a booth whose counter has a place for each teller's yes, and turns green or red with the decision."""
    colours: dict[str, Colour] = {"": "wood", "go": "green", "off": "red"}
    mood: Mood = "shocked" if town.gag else "happy" if town.decision else "suspicious"
    yield Shape(box(0, 0, 92, 104), "sand", key="booth")
    yield Shape("M-45 0v-100M45 0v-100", "wood", width=6)
    yield Person("Head office", 0, -6, mood=mood, scale=0.76)
    yield Shape("M-58-96l22-26h72l22 26z", "red")
    yield Shape(box(0, 4, 100, 46), colours[town.decision], key="counter")
    yield Shape(disc(-23, -19, 19) + disc(23, -19, 19), "white")


def _roof(remark: str) -> Iterator[Piece]:
    yield Sign(remark, 0, -104, "speech", 18, motion="shake") if remark else Prop(_COIN, 0, -104, 40, key="emblem")


def _sand_left(teller: Teller, town: Town) -> float:
    """Return the fraction of the sand that has yet to fall, which shrinks as a teller's wait goes on."""
    if teller.doing in ("asking", "starving"):
        return 0
    if town.decision or teller.doing == "on standby":
        return 0.4
    return 0.85 if teller.yes == "sent" else 0.6


def _hourglass(name: str, left: float) -> Iterator[Piece]:
    """Yield a teller's own timer, whose frame turns red when no sand is `left`."""
    top, heap = 27 * left, 27 * left**0.5
    parts: dict[str, tuple[str, Colour]] = {
        "glass": ("M-19-62h38l-16 28l16 28h-38l16-28z", "white"),
        "fallen sand": (f"M-18-6h36L{heap * 0.66:.0f} {-33 + heap:.0f}h{-heap * 1.32:.0f}z", "gold"),
        "sand": (f"M-1-6v-28l{-top * 0.6:.0f} {-top:.0f}h{2 + top * 1.2:.0f}L1-34v28z" if left else "M0 0", "gold"),
        "frame": (box(0, 0, 44, 7, 3) + box(0, -61, 44, 7, 3), "slate" if left else "red"),
    }
    x = 73 * _SIDES[name]
    for part, (path, colour) in parts.items():
        yield Shape(path, colour, x, 8, key=f"{name}’s {part}")
    yield Shape("M-19-62l16 28l-16 28M19-62l-16 28l16 28", "slate" if left else "red", x, 8, 2.5, key=f"{name}’s rim")


def _yeses(town: Town) -> Iterator[Piece]:
    """Yield each yes, on its way to head office or on the counter."""
    for (name, side), teller in zip(_SIDES.items(), (town.cat, town.dan), strict=True):
        thumb = Prop(_THUMB, 23 * side, -4, 30, teller.yes == "crossed out", key=f"{name}’s yes")
        if teller.yes == "sent":
            yield Shape(disc(0, -15, 18), "blue", 70 * side, -70, key=f"{name}’s yes in flight")
            yield replace(thumb, x=70 * side, y=-71, size=27)
        elif teller.yes:
            yield thumb


def _cat(town: Town) -> Iterator[Piece]:
    if town.cat.doing != "working":
        yield from _teller("Cat", town)
        return
    yield Person("Cat", -125, 4, "wave" if town.dan.doing == "working" else "point", "happy")
    if town.dan.doing != "working":
        yield Shape(disc(0, 0, 32, 7), "red", -76, 6, key="doormat")
        yield Prop(_GOLD, -76, 10, 62, motion="bounce")


def _dan(town: Town) -> Iterator[Piece]:
    if town.dan.doing == "working":
        yield from _rider(176, has_gold=town.cat.doing == "working", mood="shocked" if town.gag else "happy")
        return
    if town.dan.doing == "starving":
        yield Prop(_HORSE, 200, -8, 88, is_flipped=True, turn=-22, motion="shake")
        yield Prop(_SWEAT, 222, -108, 30)
    else:
        yield Prop(_HORSE, 200, 4, 88)
    yield from _teller("Dan", town)


def _teller(name: str, town: Town) -> Iterator[Piece]:
    """Yield a teller who isn't working. A thought bubble shows what the teller will do when time runs out."""
    side, part = _SIDES[name], town.cat if name == "Cat" else town.dan
    sand = _sand_left(part, town)
    if part.doing not in ("idle", "at lunch"):
        yield from _hourglass(name, sand)
    teller = Person(name, 122 * side, 4, is_flipped=side > 0)
    match part.doing:
        case "idle":
            yield teller
        case "promised":
            yield replace(teller, mood="worried" if sand < 0.5 else "suspicious")
            yield from _thought(name, Prop(_SUSHI, 0, size=round(52 - 20 * sand)))
        case "on standby":
            yield replace(teller, pose="run", mood="smug")
            yield from _thought(name, Prop(_GOLD, 0, size=42))
        case "asking":
            yield replace(teller, pose="wave", mood="sheepish", holding=_CHOPSTICKS)
            yield Sign("May I go?", teller.x, -114, "speech", key=f"{name} asks")
        case "starving":
            yield replace(teller, pose="run", mood="silly", holding=_CUTLERY, is_flipped=False, motion="shake")
            yield from _thought(name, Prop(_HORSE, 0, size=44))
        case _:
            yield from _lunch(name, 112 * side)


def _thought(name: str, wish: Prop) -> Iterator[Piece]:
    x = 140 * _SIDES[name]
    yield Shape(disc(0, 0, 34, 26) + disc(-8, 31, 5), "white", x, -146, key=f"{name}’s thought", is_flipped=x < 0)
    yield replace(wish, x=x, y=-146 + wish.size / 2, key=f"{name}’s wish", motion="bounce")


def _lunch(name: str, x: float) -> Iterator[Piece]:
    """Yield a teller at a café table under a parasol."""
    side = _SIDES[name]
    yield Shape("M0 0v-140", "wood", x + 34 * side, width=4, key=f"{name}’s pole")
    yield Shape("M-56 0q56-58 112 0z", "red", x + 26 * side, -128, key=f"{name}’s parasol")
    yield Shape("M-19 0q19-58 38 0z", "white", x + 26 * side, -128, key=f"{name}’s stripe")
    yield Person(name, x + 8 * side, 2, "phone", "happy", _CHOPSTICKS, is_flipped=side < 0)
    yield Shape("M-24 0v-20M24 0v-20", "wood", x, 8, width=6, key=f"{name}’s table")
    yield Shape("M-38-38h76l5 26h-86z", "white", x, 8, key=f"{name}’s cloth")
    yield Shape("M-40-17h80", "red", x, 8, width=4, is_dashed=True, key=f"{name}’s hem")
    yield Prop(_SUSHI if name == "Cat" else _SOUP, x - 20 * side, -22, 42, key=f"{name}’s wish")


def _rider(x: float, *, has_gold: bool, mood: Mood) -> Iterator[Piece]:
    yield Prop(_DUST, x - 76, 8, 34, is_flipped=True)
    yield Prop(_HORSE, x, 8, 124, is_flipped=True, motion="bounce")
    yield Person("Dan", x - 22, -38, "sit", mood, scale=0.85, motion="bounce")
    if has_gold:
        yield Prop(_GOLD, x - 66, -40, 56)
    else:
        yield Prop(_GOLD, x - 76, -46, 50, is_crossed_out=True, key="no gold")


def _flourish(town: Town) -> Iterator[Piece]:
    """Yield what an ending adds to the usual street."""
    if town.gag == "empty bank":
        yield Prop(_MEGAPHONE, 34, -38, 44, is_flipped=True, motion="shake")
    elif town.cat.doing == town.dan.doing and town.cat.doing in ("working", "at lunch"):
        yield Prop(_SPARKLES, _SAFE_X if town.cat.doing == "at lunch" else 90, -88, 42, motion="bounce")


def _ghost() -> Iterator[Piece]:
    yield Prop(_GHOST, -8, -82, 98, turn=-8, motion="sway")
    yield Prop(_THUMB, -54, -118, 38, turn=-14, motion="sway", key="ghostly yes")
    yield Sign("Yeeees!", 68, -146, size=18, turn=-8)


def _robbery() -> Iterator[Piece]:
    yield Prop(_HORSE, 208, 0, 76)
    yield from _lunch("Dan", 120)
    yield Person("Cat", -140, 4, "wave", "happy")
    yield Sign("How kind!", -140, -114, "speech")
    yield from (Prop(_COIN, x, y, 20) for x, y in ((-96, 8), (-72, 4), (-66, -28)))
    yield Prop(_GOLD, -22, -52, 104, turn=-22, motion="bounce")
    yield Person("Mal", 28, 8, "run", "smug", scale=1.15, motion="bounce")


def _rich_horse() -> Iterator[Piece]:
    yield from _lunch("Dan", 175)
    yield Person("Cat", -145, 4, "shrug", "shocked")
    yield Prop(_PALM, 84, -8, 130)
    yield Shape(disc(0, -10, 108, 22), "white")
    yield Shape(disc(0, -11, 98, 16), "blue")
    yield Prop(_HORSE, 0, 4, 140, motion="sway")
    yield Shape(disc(0, -4, 84, 11), "blue")
    yield Prop(_HAT, -32, -120, 48, turn=-10, motion="sway")
    yield Shape(box(-9, 0, 17, 12) + box(9, 0, 17, 12), "black", -38, -100, motion="sway")
    yield Prop(_GOLD, 26, -72, 66)
    yield Prop(_DRINK, -86, -14, 56)


def _takeaway() -> Iterator[Piece]:
    """Yield the happy ending, in which Dan has the gold and eats his soup in the saddle."""
    yield from _lunch("Cat", -100)
    yield Shape("M0 0v-130", "wood", 206, width=7)
    yield Sign("Town", 202, -124, "good", turn=4)
    yield Prop(_DUST, -14, 8, 34, is_flipped=True)
    yield Prop(_HORSE, 96, 8, 140, is_flipped=True, motion="bounce")
    yield Prop(_GOLD, 20, -40, 84, turn=-12, motion="bounce")
    yield Person("Dan", 74, -44, "sit", "happy", _CHOPSTICKS, 0.95, motion="bounce")
    yield Prop(_SOUP, 130, -120, 50, motion="sway", key="Dan’s wish")
    yield Prop(_SPARKLES, 4, -118, 42, motion="bounce")


def _long_ride() -> Iterator[Piece]:
    yield from _lunch("Cat", -112)
    yield Prop(_CACTUS, 205, 6, 70)
    yield Shape("M0 0v-130", "wood", 172, width=7)
    yield Sign("Town: 40 miles", 162, -124, "wait", turn=4)
    yield from _rider(78, has_gold=False, mood="shocked")
    yield Prop(_MOTH, -4, -104, 34, turn=-20, motion="sway")
