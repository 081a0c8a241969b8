"""The audit: a guard and a cushion on either side, the auditor's tally in the middle, and the Queen's only crown."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Mood, Person, Piece, Pose, Prop, Shape, Sign, box, disc, picture

QueensDay: TypeAlias = Literal["setting off", "having tea", "arrived", "jailed", "pardoned"]

_CROWN, _PARCEL, _HORSE, _CUP = picture("crown"), picture("package"), picture("horse"), picture("hot-beverage")
_CROSS, _QUESTION, _SIREN = picture("cross-mark"), picture("red-question-mark"), picture("police-car-light")
_SUITCASE, _SPARKLES = picture("luggage"), picture("sparkles")
_SIDES = {"x": -1, "y": 1}
_GUARDS = {"x": "Tower guard", "y": "Palace guard"}
_GUARD_X, _CUSHION_X, _QUEEN_X = 208, 148, 88
_CAGE = "M-34 4v-92a34 30 0 0 1 68 0v92zM-34-52h68M-17 4v-117M17 4v-117"


class Guard(NamedTuple):
    """What a guard says, whether the guard is too busy to talk, and the time on the guard's clock."""

    says: str = ""
    is_busy: bool = False
    clock: str = ""


def crown_audit(
    holder: str | None, guards: Mapping[str, Guard], tally: Mapping[str, int], queen: QueensDay, *, is_over: bool
) -> Iterator[Piece]:
    """Yield the audit. `holder` is the guard who has the crown, or None while it is in the air."""
    is_wrong = is_over and sum(tally.values()) != 1
    yield from _queen(queen)
    yield from _auditor(tally, is_over=is_over, is_wrong=is_wrong)
    for name, guard in guards.items():
        yield from _guard(name, guard, is_watching_the_sky=holder is None, is_wrong=is_wrong)
    if holder is None:
        yield Prop(_CROWN, 84, -122, 54, turn=24, motion="sway")
    elif guards[holder].is_busy:
        yield Prop(_CROWN, _CUSHION_X * _SIDES[holder], -68, 44)
        yield Prop(_PARCEL, _CUSHION_X * _SIDES[holder], -44, 50)
    else:
        yield Prop(_CROWN, _CUSHION_X * _SIDES[holder], -46, 58)


def _queen(day: QueensDay) -> Iterator[Piece]:
    match day:
        case "setting off":
            yield Person("Queen", -_QUEEN_X - 6, 4, "carry", "smug", _SUITCASE, 0.9)
        case "having tea":
            yield Person("Queen", -_QUEEN_X - 6, 4, "carry", "calm", _CUP, 0.9)
        case "arrived":
            yield Person("Queen", _QUEEN_X, -26, "wave", "happy", scale=0.85, motion="bounce")
            yield Prop(_HORSE, _QUEEN_X, 10, 80, is_flipped=True, motion="bounce")
        case "jailed":
            yield Person("Queen", -_QUEEN_X, 4, "shrug", "suspicious", scale=0.9)
            yield Shape(_CAGE, "slate", -_QUEEN_X, width=3.5, motion="shake")
        case "pardoned":
            yield Person("Queen", -_QUEEN_X, 4, "cheer", "happy", scale=0.9, motion="bounce")


def _auditor(tally: Mapping[str, int], *, is_over: bool, is_wrong: bool) -> Iterator[Piece]:
    """Yield the auditor, behind an easel that has a box for each guard's answer."""
    pose: Pose = "cheer" if is_over else "stand"
    mood: Mood = "shocked" if is_wrong else "happy" if is_over else "suspicious"
    yield Person("Auditor", 0, -30, pose, mood, scale=0.95)
    yield Shape("M-34 6l8-24M34 6l-8-24", "wood", width=6)
    yield Shape(box(0, -12, 104, 62, 6), "wood")
    for name, side in _SIDES.items():
        yield Shape(box(0, -17, 45, 52), "white", 24.5 * side)
        answer = _QUESTION if name not in tally else _CROWN if tally[name] else _CROSS
        yield Prop(answer, 24.5 * side, -24, 38, key=f"answer {name}", is_faint=name not in tally, motion="bounce")
    if is_wrong:
        count = "Two crowns?!" if any(tally.values()) else "Stop, thief!"
        yield Sign(count, 0, -142, "bad", 22, turn=-3, motion="shake")
        yield Prop(_SIREN, 0, 12, 34, motion="shake")
    elif is_over:
        yield Prop(_SPARKLES, 46, -120, 40, motion="bounce")


def _guard(name: str, guard: Guard, *, is_watching_the_sky: bool, is_wrong: bool) -> Iterator[Piece]:
    side = _SIDES[name]
    yield Shape(box(0, 6, 26, 46, 2) + box(0, 8, 46, 9), "stone", _CUSHION_X * side)
    yield Shape(disc(0, -44, 31, 10), "red", _CUSHION_X * side)
    pose: Pose = "shrug" if is_wrong else "cheer" if is_watching_the_sky else "point" if guard.is_busy else "stand"
    mood: Mood = "sheepish" if is_wrong else "worried" if is_watching_the_sky or guard.is_busy else "calm"
    yield Person(_GUARDS[name], _GUARD_X * side, 8, pose, mood, is_flipped=side > 0)
    if guard.says:
        yield Sign(guard.says, 178 * side, -102, "speech", key=f"speech {name}")
    if guard.clock:
        yield Sign(guard.clock, 178 * side, -140, "lamps", 22, key=f"clock {name}")
