"""The audit: a guard and a cushion on either side, the auditor's tally in the middle, and the Queen's only crown."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Mood, Person, Piece, Pose, Prop, Shape, Sign, box, disc, picture

QueensDay: TypeAlias = Literal["setting off", "having tea", "arrived", "jailed", "pardoned"]

_CROWN, _PARCEL, _HORSE, _CUP = picture("crown"), picture("package"), picture("horse"), picture("hot-beverage")
_CROSS, _SUITCASE, _FIRE = picture("cross-mark"), picture("luggage"), picture("fire")
_DINOSAUR, _BURGER = picture("t-rex"), picture("hamburger")
_SIDES = {"x": -1, "y": 1}
_GUARDS = {"x": "Tower guard", "y": "Palace guard"}
_GUARD_X, _CUSHION_X, _QUEEN_X, _EASEL_X = 194, 140, -58, 42
_CAGE = "M-34 4v-92a34 30 0 0 1 68 0v92zM-34-52h68M-17 4v-117M17 4v-117"


class Guard(NamedTuple):
    """What a guard says, whether the guard is too busy to talk, and the time on the guard's clock."""

    says: str = ""
    is_busy: bool = False
    clock: str = ""


def crown_audit(
    holder: str | None,
    guards: Mapping[str, Guard],
    tally: Mapping[str, int],
    queen: QueensDay | None = None,
    *,
    is_over: bool,
) -> Iterator[Piece]:
    """Yield the audit. `holder` is the guard who has the crown, or None while it is in the air."""
    is_wrong = is_over and sum(tally.values()) != 1
    if queen:
        yield from _queen(queen)
    yield from _auditor(tally, _EASEL_X if queen else 0, is_over=is_over)
    for name, guard in guards.items():
        yield from _guard(name, guard, is_watching_the_sky=holder is None, is_wrong=is_wrong)
    if holder is None:
        yield Prop(_CROWN, -84, -124, 54, turn=24, motion="sway")
    elif guards[holder].is_busy:
        yield Prop(_CROWN, _CUSHION_X * _SIDES[holder], -68, 44)
        yield Prop(_PARCEL, _CUSHION_X * _SIDES[holder], -44, 50)
    else:
        yield Prop(_CROWN, _CUSHION_X * _SIDES[holder], -46, 50)


def hot_crown(tally: Mapping[str, int]) -> Iterator[Piece]:
    """Yield two exhausted guards, and a crown that has been thrown so fast that it has caught fire."""
    yield from _auditor(tally, 42, is_over=True)
    yield Prop(_FIRE, -90, -82, 78, motion="shake")
    yield from _cushion(-90)
    yield Prop(_CROWN, -90, -44, 62)
    for name, says in (("x", "Still… here…"), ("y", "Phew!")):
        side = _SIDES[name]
        yield Person(_GUARDS[name], 180 * side, 8, "sit", "silly", is_flipped=side > 0, turn=10 * side)
        yield Sign(says, 184 * side, -108, "speech", 15, key=f"speech {name}")


def crown_at_noon(guards: Mapping[str, Guard], *, is_counted_twice: bool) -> Iterator[Piece]:
    """Yield the crown's trip, according to the logbooks: back in time, or out to lunch."""
    for name, guard in guards.items():
        side = _SIDES[name]
        yield Person(_GUARDS[name], 178 * side, 8, "shrug", "shocked", scale=1.1, is_flipped=side > 0)
        yield Sign(guard.says, 170 * side, -118, "speech", key=f"speech {name}")
    yield Person("Auditor", -76, 8, "cheer", "shocked", motion="shake")
    if is_counted_twice:
        yield Prop(_DINOSAUR, 46, 12, 156, motion="bounce")
        yield Prop(_CROWN, 14, -128, 48)
    else:
        yield Prop(_BURGER, 42, 12, 124, motion="bounce")
        yield Prop(_CROWN, 42, -94, 66)


def _queen(day: QueensDay) -> Iterator[Piece]:
    match day:
        case "setting off":
            yield Person("Queen", _QUEEN_X - 10, 4, "carry", "smug", _SUITCASE, 0.9)
        case "having tea":
            yield Person("Queen", _QUEEN_X - 10, 4, "carry", "calm", _CUP, 0.9)
        case "arrived":
            yield Person("Queen", _QUEEN_X, -26, "wave", "happy", scale=0.85, motion="bounce")
            yield Prop(_HORSE, _QUEEN_X, 10, 80, is_flipped=True, motion="bounce")
        case "jailed":
            yield Person("Queen", _QUEEN_X, 4, "shrug", "suspicious", scale=0.9)
            yield Shape(_CAGE, "slate", _QUEEN_X, width=3.5, motion="shake")
        case "pardoned":
            yield Person("Queen", _QUEEN_X, 4, "cheer", "happy", scale=0.9, motion="bounce")


def _auditor(tally: Mapping[str, int], x: float, *, is_over: bool) -> Iterator[Piece]:
    """Yield the auditor, behind an easel that has a box for each guard's answer."""
    is_wrong = is_over and sum(tally.values()) != 1
    pose: Pose = "cheer" if is_over else "stand"
    mood: Mood = "shocked" if is_wrong else "happy" if is_over else "suspicious"
    yield Person("Auditor", x, -30, pose, mood, scale=0.95)
    yield Shape("M-34 6l8-24M34 6l-8-24", "wood", x, width=6)
    yield Shape(box(0, -12, 104, 62, 6), "wood", x)
    for name, side in _SIDES.items():
        yield Shape(box(0, -17, 45, 52), "white", x + 24.5 * side)
        if name in tally:
            answer = _CROWN if tally[name] else _CROSS
            yield Prop(answer, x + 24.5 * side, -24, 38, key=f"answer {name}", motion="bounce")
    if is_wrong:
        count = "Two crowns?!" if any(tally.values()) else "Stop, thief!"
        yield Sign(count, x, -142, "bad", 22, turn=-3, motion="shake")


def _cushion(x: float) -> Iterator[Piece]:
    yield Shape(box(0, 6, 22, 46, 2) + box(0, 8, 38, 9), "stone", x)
    yield Shape(disc(0, -44, 25, 9), "red", x)


def _guard(name: str, guard: Guard, *, is_watching_the_sky: bool, is_wrong: bool) -> Iterator[Piece]:
    side = _SIDES[name]
    yield from _cushion(_CUSHION_X * side)
    pose: Pose = "cheer" if is_watching_the_sky else "point" if guard.is_busy else "stand"
    mood: Mood = "sheepish" if is_wrong else "worried" if is_watching_the_sky or guard.is_busy else "calm"
    yield Person(_GUARDS[name], _GUARD_X * side, 8, pose, mood, is_flipped=side > 0)
    if guard.says:
        yield Sign(guard.says, 174 * side, -104, "speech", key=f"speech {name}")
    if guard.clock:
        yield Sign(guard.clock, 174 * side, -142, "lamps", 22, key=f"clock {name}")
