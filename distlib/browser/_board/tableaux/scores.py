"""Two fans on their sofas, the web page that shows the score, and an inset of the reporter at the match."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal, TypeAlias

from distlib.browser._board.tableaux.pieces import (
    Colour,
    Look,
    Mood,
    Person,
    Picture,
    Piece,
    Pose,
    Prop,
    Shape,
    Sign,
    box,
    disc,
    picture,
)

Doing: TypeAlias = Literal[
    "away",
    "waiting",
    "refused",
    "dialling",
    "talking",
    "on hold",
    "ringing the board",
    "cheering",
    "fooled",
    "yawning",
    "asleep",
    "eating",
]
Gadget: TypeAlias = Literal["", "padlock", "clock", "alarm", "question", "heart", "phone"]
Gag: TypeAlias = Literal["", "ages", "cut off", "deadlock", "stampede", "two Bobs", "nonsense", "stale", "party"]


@dataclass(frozen=True)
class Fan:
    """What a fan is doing and saying, and the fan's `ticket` to call, which may be a lease with a `number`."""

    doing: Doing
    ticket: Literal["", "valid", "expired"] = ""
    number: int = 0
    says: str = ""
    is_cut_off: bool = False


@dataclass(frozen=True)
class Scoreboard:
    """The score that is up, whose turn it is, the notice under the score, and the gadget that governs the turn."""

    score: str = ""
    holder: str = ""
    notice: str = ""
    gadget: Gadget = ""


_CUP, _PIZZA, _RECEIVER = picture("hot-beverage"), picture("pizza"), picture("telephone-receiver")
_VIOLIN, _ZZZ, _BISON, _BALL = picture("violin"), picture("zzz"), picture("bison"), picture("soccer-ball")
_MEGAPHONE, _MICROPHONE, _TROPHY = picture("megaphone"), picture("microphone"), picture("trophy")
_POPCORN, _YARN, _SCISSORS = picture("popcorn"), picture("yarn"), picture("scissors")
_GADGETS = {
    "padlock": picture("locked"),
    "clock": picture("stopwatch"),
    "alarm": picture("alarm-clock"),
    "question": picture("red-question-mark"),
    "heart": picture("beating-heart"),
    "phone": picture("telephone"),
}
_PLACES = {"Ann": -184, "Bob": 82}
_PAGE, _MATCH = -52, 184
_SOFAS: dict[str, Colour] = {"Ann": "gold", "Bob": "purple"}
_COLOURS: dict[str, Colour] = {"Ann": "blue", "Bob": "purple"}
_ACTS: dict[Doing, tuple[Pose, Mood, Picture | None, str]] = {
    "away": ("sit", "calm", _CUP, ""),
    "waiting": ("sit", "worried", None, ""),
    "refused": ("sit", "suspicious", None, ""),
    "dialling": ("phone", "calm", _RECEIVER, ""),
    "talking": ("phone", "calm", _RECEIVER, ""),
    "on hold": ("phone", "silly", _RECEIVER, "La la la…"),
    "ringing the board": ("phone", "smug", _RECEIVER, ""),
    "cheering": ("cheer", "happy", None, ""),
    "fooled": ("cheer", "silly", None, "Go, Hold!"),
    "yawning": ("sit", "calm", _CUP, "Yawn."),
    "eating": ("carry", "smug", _PIZZA, ""),
}
"""A fan's pose, mood, prop and usual remark."""
_BEARD = "M-19-62q19 14 38 0q0 20-12 34q-4 30-30 33q-22 2-26-12q30 8 38-20q-9-14-8-35z"
_WHISKERS = "M-8-48q0 10 4 16M8-48q0 8-5 16M-2-24q-4 20-20 24"
_KNOT = "M0 0c30-50 60 10 20 6s-10-56 22-34s-30 50-30 12s50-20 34 8s-44-30-14-34s20 44 44 36"
_SCARF = "M0-28q0 28 30 28h92"
_STRIPES = "".join(box(x, 9, 10, 18, 1) for x in range(34, 120, 20))


def match_day(ann: Fan, bob: Fan, board: Scoreboard, gag: Gag = "") -> Iterator[Piece]:
    """Yield the scene. An ending leaves out anybody who has no part in its sight gag."""
    fans = {"Ann": ann, "Bob": bob}
    match gag:
        case "ages":
            yield from _long_wait(ann, board)
        case "deadlock":
            yield from _deadlock(board)
        case "stampede":
            yield from _stampede()
        case "two Bobs":
            yield from _two_bobs(board)
        case _:
            yield from _page(board, _PAGE, gag)
            for name, fan in fans.items():
                yield from _phone_line(name, fan, is_cut=fan.is_cut_off or gag == "cut off")
            yield from _reporter([ann.doing, bob.doing], gag)
            for name, fan in fans.items():
                is_knitting = gag == "cut off" and fan.doing == "waiting"
                yield from _knitter(name) if is_knitting else _fan(name, fan, _PLACES[name])


def _page(board: Scoreboard, x: float, gag: Gag = "") -> Iterator[Piece]:
    """Yield the scoreboard as a browser window."""
    frame: Colour = "red" if gag in ("nonsense", "stale") else "green" if board.score else "slate"
    yield Shape(box(0, -46, 144, 124, 9), frame, x)
    yield Shape(box(0, -51, 134, 91, 5), "black", x)
    yield Sign("www.score", x + 14, -145, size=13)
    yield Shape("".join(disc(dot, -156, 3) for dot in (-61, -52, -43)), "white", x)
    if gag == "nonsense":
        yield Sign("PLEASE", x, -97, "lamps", 25, motion="shake")
        yield Sign("HOLD", x, -60, "lamps", 25, motion="shake")
    elif board.score:
        yield Sign(board.score, x, -66, "lamps", 42, key="score", motion="bounce")
    elif board.gadget:
        yield Sign("?–?", x - 22, -94, "lamps", 28, key="score")
        yield Prop(_GADGETS[board.gadget], x + 41, -95, 40, key="gadget", motion="bounce")
    else:
        yield Sign("?–?", x, -88 if board.notice else -72, "lamps", 34, key="score")
    if board.notice:
        look: Look = "bad" if gag == "deadlock" or board.gadget == "alarm" else "wait"
        yield Sign(board.notice, x, -58, look, 17, key="notice")
    if gag == "party":
        yield Prop(_TROPHY, x, 10, 52, motion="bounce")


def _reporter(doings: list[Doing], gag: Gag) -> Iterator[Piece]:
    """Yield the reporter in a framed inset, because the match is far away from the fans."""
    pose: Pose = "phone"
    mood: Mood = "happy"
    held, says = _RECEIVER, ""
    if gag == "stampede":
        pose, mood, says = "cheer", "shocked", "Help!"
    elif gag == "stale":
        mood, held, says = "shocked", _MEGAPHONE, "It’s 2–1!"
    elif gag == "nonsense" or "on hold" in doings:
        pose, mood, held = "carry", "smug", _VIOLIN
    elif "talking" not in doings:
        pose, mood, held = ("cheer", "happy", _MICROPHONE) if gag == "party" else ("phone", "calm", _MICROPHONE)
    yield Shape(box(0, -62, 96, 108, 16), "white", _MATCH)
    yield Shape(box(0, -66, 88, 100, 12), "water", _MATCH)
    yield Shape("M-44-104h88v26q0 12-12 12h-64q-12 0-12-12z", "green", _MATCH)
    yield Shape("M-37-102v-34h74v34", "white", _MATCH, width=3)
    yield Person("Reporter", _MATCH - 2, -74, pose, mood, held, 0.78, is_flipped=True)
    yield Prop(_BALL, _MATCH + 29, -75, 20)
    if says:
        yield Sign(says, _MATCH, -44, "bad", 19, key="caption", motion="shake")
    else:
        yield Sign("At the match", _MATCH, -50, size=13, key="caption")


def _phone_line(name: str, fan: Fan, *, is_cut: bool) -> Iterator[Piece]:
    """Yield a fan's telephone line, which is dashed until the reporter picks up."""
    x, key, colour = _PLACES[name], f"{name}’s line", _COLOURS[name]
    if fan.doing == "ringing the board":
        yield Shape(f"M{x} -20Q{_PAGE} 0 {_PAGE} -45", colour, width=4, key=key)
    elif fan.doing in ("dialling", "talking", "on hold"):
        if is_cut:
            yield Shape(f"M{x} -20h44q16 12 26-2", colour, width=4, key=key)
            yield Prop(_SCISSORS, x + 86, -4, 36, motion="shake")
            return
        line = f"M{x} -20h40q20 30 50 30H160q34 0 34-72" if name == "Ann" else f"M{x} -20h60q32 0 32-42"
        yield Shape(line, colour, width=4, is_dashed=fan.doing == "dialling", key=key)


def _sofa(name: str, x: float) -> Iterator[Piece]:
    arms = box(-38, -4, 18, 42, 8) + box(38, -4, 18, 42, 8)
    yield Shape("M-36 2v-8M36 2v-8", "wood", x, width=6, key=f"{name}’s sofa legs")
    yield Shape(box(0, -4, 80, 66, 14) + arms, _SOFAS[name], x, key=f"{name}’s sofa")
    seams = "M-40-46q11 0 11 10v30M40-46q-11 0-11 10v30M-29-24h58"
    yield Shape(seams, "black", x, width=2, is_faint=True, key=f"{name}’s cushions")


def _fan(name: str, fan: Fan, x: float) -> Iterator[Piece]:
    if fan.doing == "asleep":
        yield from _bed(name, x + 4)
        return
    pose, mood, held, says = _ACTS[fan.doing]
    is_jumping = fan.doing in ("cheering", "fooled")
    yield from _sofa(name, x)
    y = -20 if is_jumping else 0
    yield Person(name, x, y, pose, mood, held, is_flipped=name == "Bob", motion="bounce" if is_jumping else "")
    if says := fan.says or says:
        yield Sign(says, x, y - 116, "speech", key=f"{name} says")
    elif fan.ticket == "valid":
        yield Sign(f"Lease {fan.number}" if fan.number else "My turn!", x, y - 120, "wait", key=f"{name}’s ticket")
    elif fan.ticket:
        yield Sign("Old lease" if fan.number else "Expired", x, y - 120, "bad", key=f"{name}’s ticket")


def _bed(name: str, x: float) -> Iterator[Piece]:
    yield Shape("M-50 0v-62M48 0v-36M-50-14H48", "wood", x, width=8)
    yield Shape(box(-26, -18, 44, 14, 7), "white", x)
    yield Person(name, x + 46, -44, "stand", "smug", scale=0.85, turn=-90)
    yield Shape("M0-16v-40q10-10 24-4q22-2 24 14v30z", "pink", x)
    yield Prop(_ZZZ, x - 10, -78, 40, motion="sway")


def _long_wait(ann: Fan, board: Scoreboard) -> Iterator[Piece]:
    """Yield Bob, who has grown a beard while waiting for the turn to end."""
    yield from _fan("Ann", ann, -166)
    yield from _page(board, 0)
    yield from _fan("Bob", Fan("refused", says="Any day now…"), 160)
    yield Shape(_BEARD, "white", 160)
    yield Shape(_WHISKERS, "stone", 160, width=2)


def _knitter(name: str) -> Iterator[Piece]:
    """Yield a fan who has had time to knit a very long football scarf."""
    x = _PLACES[name]
    yield from _sofa(name, x)
    yield Person(name, x, 0, "sit", "suspicious", is_flipped=name == "Bob")
    yield Shape(_SCARF, "red", x, width=18)
    yield Shape(_STRIPES, "white", x)
    yield Shape("M124-6h16M124 0h18M124 6h16", "red", x, width=3)
    yield Shape("M-22-44l38 16M22-44l-38 16", "stone", x, width=3.5, motion="shake")
    yield Prop(_YARN, x - 34, 10, 30)
    yield Sign("Knit, knit…", x - 4, -116, "speech", 15)


def _deadlock(board: Scoreboard) -> Iterator[Piece]:
    """Yield the holder and the scoreboard, whose lines are in a knot, and a spectator."""
    side = -1 if board.holder == "Ann" else 1
    spectator = "Bob" if board.holder == "Ann" else "Ann"
    yield Shape("M-140-30q10 10 22-10M-42-46q50 50 62-2", "red", width=5, is_flipped=side > 0)
    yield Shape(_KNOT, "red", 118 * side, -40, width=5, is_flipped=side > 0, motion="shake")
    yield from _page(board, -32 * side, "deadlock")
    yield from _fan(board.holder, Fan("ringing the board", says="You first!"), 180 * side)
    yield from _sofa(spectator, -178 * side)
    yield Person(spectator, -178 * side, 0, "carry", "happy", _POPCORN, is_flipped=side < 0)


def _stampede() -> Iterator[Piece]:
    """Yield both fans, who are charging at the reporter on bison."""
    for name, x in (("Ann", -140), ("Bob", 36)):
        yield Shape("M-90-60h22M-94-40h26M-86-20h18", "slate", x, width=4)
        yield Person(name, x - 8, -60, "phone", "silly", _RECEIVER, motion="bounce")
        yield Prop(_BISON, x + 4, 12, 124, is_flipped=True, motion="bounce")
    yield from _reporter([], "stampede")


def _two_bobs(board: Scoreboard) -> Iterator[Piece]:
    """Yield Bob in a queue behind the Bob who has the lease."""
    yield from _page(board, -140)
    yield Person("Bob", 20, 0, "stand", "smug", scale=1.2, is_flipped=True, key="the other Bob")
    yield Sign("My turn!", 20, -140, "wait")
    yield Person("Bob", 150, 0, "shrug", "suspicious", scale=1.2, is_flipped=True, motion="shake")
    yield Shape("M-36 8v-40M86 8v-40M208 8v-40", "gold", width=6)
    yield Shape("M-36-28q61 34 122 0q61 34 122 0", "red", width=5)
    yield Sign("Hurry up, Bob!", 150, -136, "speech", 17)
