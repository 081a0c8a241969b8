"""The street on which Ann and Bob stand back to back, reading their phones, between a pizzeria and a sushi bar."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import (
    Colour,
    Mood,
    Person,
    Picture,
    Piece,
    Prop,
    Shape,
    Sign,
    box,
    disc,
    picture,
)

Text: TypeAlias = Literal["", "Pizza", "Sushi", "Got it", "Got it twice", "on hold"]
Gag: TypeAlias = Literal["", "stood up", "parrot", "emoji", "snail"]

_FOOD = {"Pizza": picture("pizza"), "Sushi": picture("sushi")}
_TICK, _HOURGLASS, _CANDLE = picture("check-mark-button"), picture("hourglass-not-done"), picture("candle")
_HEART, _HEARTBREAK = picture("red-heart"), picture("broken-heart")
_TEDDY, _OCTOPUS, _PARROT, _SNAIL = picture("teddy-bear"), picture("octopus"), picture("parrot"), picture("snail")
_NEW_EMOJI: Mapping[Picture, tuple[float, float]] = {
    picture("unicorn"): (-42, -128),
    picture("zany-face"): (-76, -126),
    picture("pile-of-poo"): (-8, -128),
    picture("alien"): (-110, -120),
    picture("clown-face"): (26, -130),
    picture("ghost"): (-122, -82),
    picture("flamingo"): (60, -130),
    picture("t-rex"): (-118, 6),
    picture("robot"): (-112, -40),
    picture("partying-face"): (-166, -52),
    picture("sloth"): (96, -126),
    picture("cowboy-hat-face"): (-146, -112),
}
"""Where each emoji lands when Bob's phone overflows."""

_SIDES = {"Bob": -1, "Ann": 1, "Pizza": -1, "Sushi": 1}
_CASES: dict[str, Colour] = {"Bob": "green", "Ann": "blue"}
_RESTAURANT, _FAR_SEAT, _NEAR_SEAT, _KERB = 190, 212, 164, 32
_PHONE_IN_USE, _PHONE_LEFT_BEHIND = 104, 47
_STRIPES = "".join(box(x, -104, 16, 22, 6) for x in (-48, -16, 16, 48))
_CHECKS = "".join(box(x * 12 - 42, -8 - 12 * (x % 2), 12, 12, 1) for x in range(8))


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


def evening_out(bob: Diner, ann: Diner, gag: Gag) -> Iterator[Piece]:
    """Yield the street. There is a `gag` once the friends have split up."""
    have_met = bob.has_left and ann.has_left and not gag
    yield from _restaurants()
    for diner in (bob, ann):
        yield from _phone(diner)
    for diner in (bob, ann):
        yield from _dining(diner, gag, have_met=have_met) if diner.has_left else _waiting(diner)
    if gag:
        yield Prop(_OCTOPUS, _NEAR_SEAT - 4, -30, 56, motion="sway")
    if gag and gag != "emoji":
        yield Prop(_TEDDY, 4 - _NEAR_SEAT, -26, 56, motion="sway")
    for dish in _FOOD:
        yield from _table(dish, is_served=any(diner.has_left and diner.wants == dish for diner in (bob, ann)))
    if have_met:
        yield Prop(_HEART, -122, -88, 52, turn=12, motion="bounce")
    yield from _gag(gag)
    if bob.has_restarted and not gag:
        for emoji, offset in zip(_NEW_EMOJI, (0, -28, 28), strict=False):
            yield Prop(emoji, _phone_position(bob) + offset, -128, 30, turn=offset / 2, motion="bounce")


def _restaurants() -> Iterator[Piece]:
    yield Shape(box(0, 0, 112, 126), "sand", -_RESTAURANT)
    yield Shape(box(0, -104, 112, 22, 6), "white", -_RESTAURANT)
    yield Shape(_STRIPES, "red", -_RESTAURANT)
    yield Shape(box(0, 0, 108, 120), "wood", _RESTAURANT)
    yield Shape(box(0, 0, 94, 104), "sand", _RESTAURANT)
    yield Shape("M-66-114q16-2 22-16h88q6 14 22 16l-6 8h-120z", "black", _RESTAURANT)
    for dish, food in _FOOD.items():
        yield Shape(box(0, -124, 66, 45, 6), "green" if dish == "Pizza" else "black", _RESTAURANT * _SIDES[dish])
        yield Prop(food, _RESTAURANT * _SIDES[dish], -126, 40, key=f"{dish} sign")


def _table(dish: str, *, is_served: bool) -> Iterator[Piece]:
    """Yield a table whose cloth hides the legs of a friend who has walked up to it."""
    side = _SIDES[dish]
    x = _RESTAURANT * side
    yield Shape(box(0, 4, 100, 40, 6), "white", x)
    yield Shape(_CHECKS if dish == "Pizza" else box(0, -8, 100, 12, 1), "red" if dish == "Pizza" else "black", x)
    if is_served:
        yield Prop(_FOOD[dish], x - 2 * side, -22, 36, key=f"{dish} for dinner", motion="bounce")
    else:
        yield Prop(_CANDLE, x, -32, 32, key=f"{dish} candle")


def _phone_position(diner: Diner) -> float:
    return _SIDES[diner.name] * (_PHONE_LEFT_BEHIND if diner.has_left else _PHONE_IN_USE)


def _phone(diner: Diner) -> Iterator[Piece]:
    """Yield a giant phone with a row for each sender. Each part hides the legs of the sender above it."""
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
        yield Sign("Ann?" if side < 0 else "…Bob?", 205 * side, -102, "speech")
    elif not gag and not have_met:
        yield Sign("Two, please!", 184 * side, -102, "speech", key=f"{diner.name} says")


def _gag(gag: Gag) -> Iterator[Piece]:
    match gag:
        case "stood up":
            yield Prop(_HEARTBREAK, 0, -118, 54, motion="shake")
        case "parrot":
            yield Prop(_PARROT, 122, -66, 70, motion="bounce")
            yield Sign("Got it! Got it!", 66, -134, "speech", 20, motion="shake")
            yield from (Prop(_FOOD["Sushi"], 116, 6 - 25 * level, 40, key="pile") for level in range(3))
        case "emoji":
            for emoji, (x, y) in _NEW_EMOJI.items():
                yield Prop(emoji, x, y, 40, turn=x % 30 - 15, motion="bounce")
        case "snail":
            yield Prop(_SNAIL, -28, -126, 48, is_flipped=True)
            yield Prop(_FOOD["Pizza"], -58, -132, 34, turn=-20, key="late pizza")
            yield Sign("Coming, Ann!", 56, -136, "plain")
