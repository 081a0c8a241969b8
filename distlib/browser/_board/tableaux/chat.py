"""The street on which Ann and Bob stand back to back, reading their phones, between a pizzeria and a sushi bar."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import (
    Colour,
    Mood,
    Person,
    Piece,
    Prop,
    Shape,
    Sign,
    box,
    disc,
    picture,
)

Text: TypeAlias = Literal["", "Pizza", "Sushi", "Got it", "Got it twice", "on hold"]
Gag: TypeAlias = Literal["", "stood up", "snail", "avalanche", "proposal"]

_FOOD = {"Pizza": picture("pizza"), "Sushi": picture("sushi")}
_TICK, _HOURGLASS, _CANDLE = picture("check-mark-button"), picture("hourglass-not-done"), picture("candle")
_HEART, _HEARTBREAK = picture("red-heart"), picture("broken-heart")
_TEDDY, _OCTOPUS, _SNAIL = picture("teddy-bear"), picture("octopus"), picture("snail")
_RING = picture("ring")
_NEW_EMOJI = (picture("unicorn"), picture("zany-face"), picture("pile-of-poo"))

_SIDES = {"Bob": -1, "Ann": 1, "Pizza": -1, "Sushi": 1}
_CASES: dict[str, Colour] = {"Bob": "green", "Ann": "blue"}
_RESTAURANT, _FAR_SEAT, _NEAR_SEAT, _KERB = 188, 208, 168, 29
_PHONE_IN_USE, _PHONE_LEFT_BEHIND = 100, 47
_STRIPES = "".join(box(x, -104, 12, 22, 6) for x in (-36, -12, 12, 36))
_CHECKS = "".join(box(x * 11 - 33, -8 - 11 * (x % 2), 11, 11, 1) for x in range(7))


class Diner(NamedTuple):
    """What a friend has heard from each sender, the dish that the friend wants, and whether the friend has left."""

    name: str
    texts: Mapping[str, Text]
    wants: str
    has_left: bool
    counter: str = ""
    """The number that the phone is keeping track of, if any."""
    remark: str = ""
    has_restarted: bool = False


def evening_out(bob: Diner, ann: Diner, gag: Gag, *, have_split: bool) -> Iterator[Piece]:
    """Yield the scene: the set-up for the `gag` or, once the friends have split up, its punchline."""
    if have_split and gag == "avalanche":
        return _sushi_avalanche()
    if have_split and gag == "proposal":
        return _proposal()
    return _street(bob, ann, gag, have_split=have_split)


def _street(bob: Diner, ann: Diner, gag: Gag, *, have_split: bool) -> Iterator[Piece]:
    ending: Gag = gag if have_split else ""
    have_met = bob.has_left and ann.has_left and not have_split
    yield from _restaurants()
    for diner in (bob, ann):
        yield from _phone(diner)
    for diner in (bob, ann):
        yield from _dining(diner, ending, have_met=have_met) if diner.has_left else _waiting(diner)
    if have_split:
        yield Prop(_OCTOPUS, _NEAR_SEAT - 4, -30, 52, motion="sway")
        yield Prop(_TEDDY, 4 - _NEAR_SEAT, -26, 52, motion="sway")
    for dish in _FOOD:
        is_served = any(diner.has_left and diner.wants == dish for diner in (bob, ann))
        yield from _table(dish, gag, is_served=is_served)
    if have_met:
        yield Prop(_RING if gag == "proposal" else _HEART, -118, -88, 52, turn=12, motion="bounce")
    yield from _gag(ending)
    if bob.has_restarted and not have_split:
        for emoji, offset in zip(_NEW_EMOJI, (0, -28, 28), strict=True):
            yield Prop(emoji, _phone_position(bob) + offset, -128, 30, turn=offset / 2, motion="bounce")


def _restaurants() -> Iterator[Piece]:
    yield Shape(box(0, 0, 82, 126), "sand", -_RESTAURANT)
    yield Shape(box(0, -104, 84, 22, 6), "white", -_RESTAURANT)
    yield Shape(_STRIPES, "red", -_RESTAURANT)
    yield Shape(box(0, 0, 82, 120), "wood", _RESTAURANT)
    yield Shape(box(0, 0, 70, 104), "sand", _RESTAURANT)
    yield Shape("M-45-114q10-2 13-16h64q3 14 13 16l-4 8h-82z", "black", _RESTAURANT)
    for dish, food in _FOOD.items():
        yield Shape(box(0, -124, 58, 45, 6), "green" if dish == "Pizza" else "black", _RESTAURANT * _SIDES[dish])
        yield Prop(food, _RESTAURANT * _SIDES[dish], -126, 40, key=f"{dish} sign")


def _table(dish: str, gag: Gag, *, is_served: bool) -> Iterator[Piece]:
    """Yield a table whose cloth hides the legs of a friend who has walked up to it."""
    side = _SIDES[dish]
    x = _RESTAURANT * side
    yield Shape(box(0, 4, 82, 40, 6), "white", x)
    yield Shape(_CHECKS if dish == "Pizza" else box(0, -8, 82, 12, 1), "red" if dish == "Pizza" else "black", x)
    if gag == "avalanche" and dish == "Sushi":
        yield from _mountain(x - 12 * is_served, -30, rows=2 if is_served else 3, size=28)
    elif is_served:
        yield Prop(_FOOD[dish], x - 2 * side, -22, 36, key=f"{dish} for dinner", motion="bounce")
    elif gag == "proposal" and dish == "Pizza":
        yield Prop(_RING, x, -34, 52)
    else:
        yield Prop(_CANDLE, x, -32, 32, key=f"{dish} candle")


def _mountain(x: float, y: float, rows: int, size: float) -> Iterator[Piece]:
    """Yield a pyramid of sushi."""
    for row in range(rows):
        for place in range(rows - row):
            across = (place - (rows - row - 1) / 2) * size * 0.85
            yield Prop(_FOOD["Sushi"], x + across, y - row * size * 0.6, size, key=f"sushi {row} {place}")


def _phone_position(diner: Diner) -> float:
    return _SIDES[diner.name] * (_PHONE_LEFT_BEHIND if diner.has_left else _PHONE_IN_USE)


def _phone(diner: Diner) -> Iterator[Piece]:
    """Yield a giant phone with a row for each sender. Each sender's legs are hidden by the part below."""
    x, case, owner = _phone_position(diner), _CASES[diner.name], diner.name
    yield Shape(box(0, 4, 86, 134, 12), case, x, key=f"{owner}’s phone")
    for (sender, text), y in zip(diner.texts.items(), (-72, -24), strict=True):
        key = f"{sender} on {owner}’s phone"
        yield Shape(box(0, 2, 76, 50, 3), case, x, y, key=f"{key}: frame")
        yield Shape(box(0, 0, 76, 46, 3), "white" if text else "stone", x, y, key=f"{key}: row")
        yield Person(sender, x - 20, y + 26, mood="happy" if text else "calm", scale=0.62, key=key)
        yield from _text(text, x + 18, y - 5, f"{key}: text")
    yield Shape("M-43-24h86v16q0 12-12 12h-62q-12 0-12-12z", case, x, key=f"{owner}’s phone: foot")
    yield Shape(disc(0, -10, 7) + box(0, -122, 22, 4, 2), "white", x, key=f"{owner}’s phone: button")
    if diner.counter:
        yield Sign(diner.counter, x, 2, "lamps", 15, key=f"{owner}’s counter", motion="shake")


def _text(text: Text, x: float, y: float, key: str) -> Iterator[Piece]:
    match text:
        case "":
            yield Shape("".join(disc(dot, -18, 3.5) for dot in (-10, 0, 10)), "slate", x, y, key=key)
        case "Got it twice":
            yield Prop(_TICK, x - 5, y - 13, 25, key=key)
            yield Prop(_TICK, x + 5, y + 2, 25, key=key, motion="bounce")
        case "on hold":
            yield Prop(_HOURGLASS, x, y, 36, key=key, motion="sway")
        case _:
            yield Prop(_FOOD.get(text, _TICK), x, y, 36, key=key, motion="bounce")


def _waiting(diner: Diner) -> Iterator[Piece]:
    side = _SIDES[diner.name]
    x = _KERB * side
    mood: Mood = "suspicious" if diner.remark else "happy" if diner.wants else "calm"
    yield Person(diner.name, x, 6, "shrug" if diner.remark else "stand", mood, scale=0.92, is_flipped=side < 0)
    if diner.remark:
        yield Sign(diner.remark, x + 22 * side, -126, "speech", key=f"{diner.name} says")
    elif diner.wants:
        yield Shape(disc(0, -138, 27, 24) + disc(0, -108, 4), "white", x, key=f"{diner.name} thinks")
        yield Prop(_FOOD[diner.wants], x, -120, 36, key=f"{diner.name} wants", motion="bounce")


def _dining(diner: Diner, gag: Gag, *, have_met: bool) -> Iterator[Piece]:
    side = _SIDES[diner.wants]
    x = side * (_FAR_SEAT if side == _SIDES[diner.name] else _NEAR_SEAT)
    mood: Mood = "happy" if not gag else "shocked" if side > 0 else "worried"
    yield Person(diner.name, x, 2, "cheer" if have_met else "walk", mood, scale=0.92, is_flipped=x > -_RESTAURANT)
    if gag == "stood up":
        yield Sign("Ann?" if side < 0 else "…Bob?", 196 * side, -102, "speech")
    elif not gag and not have_met:
        yield Sign("Two, please!", 172 * side, -102, "speech", key=f"{diner.name} says")


def _gag(gag: Gag) -> Iterator[Piece]:
    match gag:
        case "stood up":
            yield Prop(_HEARTBREAK, 0, -118, 54, motion="shake")
        case "snail":
            yield Prop(_SNAIL, -28, -126, 48, is_flipped=True)
            yield Prop(_FOOD["Pizza"], -58, -132, 34, turn=-20, key="late pizza")
            yield Sign("Coming, Ann!", 56, -136, "plain")


def _sushi_avalanche() -> Iterator[Piece]:
    """Yield the inside of the sushi bar, where Ann is up to her neck in her order."""
    yield Shape(box(0, 6, 460, 166, 8), "wood", key="sushi bar")
    yield Shape(box(0, -6, 440, 144), "sand", key="sushi bar: wall")
    yield from _window(-166, "Bob", "Pizza")
    yield Person("Ann", 10, -12, "cheer", "shocked", scale=1.3, motion="shake")
    for row, count in enumerate((7, 5, 3)):
        for place in range(count):
            x, tilt = 10 + (place - count // 2) * 40, (place * 17 + row * 11) % 40 - 20
            yield Prop(_FOOD["Sushi"], x, 8 - 25 * row, 50, turn=tilt, key=f"sushi {row} {place}", motion="bounce")
    yield Prop(_FOOD["Sushi"], 12, -138, 36, turn=10, key="sushi hat", motion="bounce")
    yield Shape(box(0, 6, 70, 50), "black", 188, key="counter")
    yield Prop(_OCTOPUS, 186, -38, 76, motion="sway")
    yield Prop(_FOOD["Sushi"], 138, -62, 36, turn=-35, key="more sushi", motion="shake")
    yield Sign("That’s the starter!", 144, -116, "speech")


def _proposal() -> Iterator[Piece]:
    """Yield the inside of the pizzeria, where Bob offers the ring to the bear in Ann's chair."""
    yield Shape(box(0, 6, 460, 166, 8), "red", key="pizzeria")
    yield Shape(box(0, -6, 440, 144), "pink", key="pizzeria: wall")
    yield from _window(166, "Ann", "Sushi")
    yield Person("Bob", -126, 4, "point", "sheepish", scale=1.15)
    yield Prop(_RING, -68, -54, 46, motion="bounce")
    yield Sign("Marry me?", -126, -128, "speech")
    yield Shape(box(28, 4, 8, 104) + box(0, -34, 64, 8) + box(-26, 4, 8, 40), "wood", 66, key="chair")
    yield Prop(_TEDDY, 56, -38, 82, motion="sway")
    yield Sign("Yes!", 56, -122, "speech")
    yield Shape(box(0, 4, 82, 44, 6), "white", -14, key="table")
    yield Shape(_CHECKS, "red", -14, key="table: checks")
    yield Prop(_FOOD["Pizza"], -12, -34, 40, key="Pizza for dinner")
    yield Prop(_HEART, -10, -96, 40, turn=12, motion="bounce")


def _window(x: float, friend: str, dish: str) -> Iterator[Piece]:
    """Yield a window with a view of the friend at the other restaurant."""
    yield Shape(box(0, -52, 92, 90), "white", x, key="window")
    yield Shape(box(0, -58, 80, 78), "water", x, key="window: glass")
    yield Person(friend, x - 10, -54, "stand", "worried", scale=0.68)
    yield Shape(box(0, -48, 100, 18), "white", x, key="window: sill")
    yield Prop(_FOOD[dish], x + 24, -62, 32, key=f"{dish} for dinner")
