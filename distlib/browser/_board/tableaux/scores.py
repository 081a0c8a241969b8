"""The football ground: a big scoreboard between two fans, and the reporter's desk.

The spotlight shows whose turn the scoreboard thinks it is, and a ticket shows that a fan has been given a turn.
"""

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
    """What a fan is doing and saying, and the fan's ticket, which may have a `number`."""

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
_PHONE, _VIOLIN, _NOTES = picture("telephone"), picture("violin"), picture("musical-notes")
_WEB, _ZZZ, _BISON, _DUST = picture("spider-web"), picture("zzz"), picture("bison"), picture("dashing-away")
_MEGAPHONE, _BALL, _TROPHY = picture("megaphone"), picture("soccer-ball"), picture("trophy")
_MICROPHONE, _NEST = picture("microphone"), picture("nest-with-eggs")
_GADGETS = {
    "padlock": picture("locked"),
    "question": picture("red-question-mark"),
    "heart": picture("beating-heart"),
    "phone": _PHONE,
}
_PLACES = {"Ann": -182, "Bob": 102}
_BOARD, _DESK = -40, 198
_COLOURS: dict[str, Colour] = {"Ann": "blue", "Bob": "purple"}
_ACTS: dict[Doing, tuple[Pose, Mood, Picture | None, str]] = {
    "away": ("carry", "calm", _CUP, ""),
    "waiting": ("shrug", "worried", None, ""),
    "refused": ("sit", "suspicious", None, ""),
    "dialling": ("phone", "calm", _RECEIVER, "Ring, ring…"),
    "talking": ("phone", "calm", _RECEIVER, ""),
    "on hold": ("phone", "silly", _RECEIVER, "La la la…"),
    "ringing the board": ("phone", "smug", _RECEIVER, ""),
    "cheering": ("cheer", "happy", None, ""),
    "fooled": ("cheer", "silly", None, "Go, Hold!"),
    "yawning": ("sit", "calm", _CUP, "Yawn."),
    "eating": ("carry", "smug", _PIZZA, ""),
}
"""A fan's pose, mood, prop and usual remark."""
_TICKET = "M-26 0v-10a5 5 0 0 0 0-10v-10h52v10a5 5 0 0 0 0 10v10z"
_STAR = "M0-26l3 7.5l8 .5l-6 5l2 8l-7-4.5l-7 4.5l2-8l-6-5l8-.5z"
_BEARD = "M-19-62q19 14 38 0q0 20-12 34q-4 30-30 33q-22 2-26-12q30 8 38-20q-9-14-8-35z"
_WHISKERS = "M-8-48q0 10 4 16M8-48q0 8-5 16M-2-24q-4 20-20 24"
_KNOT = "M0 0c30-50 60 10 20 6s-10-56 22-34s-30 50-30 12s50-20 34 8s-44-30-14-34s20 44 44 36"
_LAMPS = "".join(disc(x, -161, 2.5) for x in range(-75, 76, 15))


def ground(ann: Fan, bob: Fan, board: Scoreboard, gag: Gag = "") -> Iterator[Piece]:
    """Yield the scene, with the sight gag of an ending if there is one."""
    fans = {"Ann": ann, "Bob": bob}
    if board.holder:
        beam = "M-14-175h28l36 175q-50 18-100 0z"
        yield Shape(beam, "gold", _PLACES[board.holder], key="beam", is_faint=True)
        yield Shape(disc(0, 0, 50, 10), "gold", _PLACES[board.holder], key="spot", is_faint=True)
    yield from _scoreboard(board, gag)
    yield from _reporter(fans, gag)
    for name, fan in fans.items():
        yield from _phone_line(name, fan, is_cut=fan.is_cut_off or gag == "cut off")
    if gag == "two Bobs":
        yield from _fan("Ann", ann, "")
        yield from _two_bobs()
        return
    for name, fan in fans.items():
        yield from _rider(name) if gag == "stampede" else _fan(name, fan, gag)
    if not (board.score or gag) and all(fan.ticket != "valid" for fan in fans.values()):
        yield from _spare_ticket(board.holder)
    if gag == "party":
        yield from _confetti()


def _scoreboard(board: Scoreboard, gag: Gag) -> Iterator[Piece]:
    frame: Colour = "red" if gag in ("nonsense", "stale") else "green" if board.score else "slate"
    yield Shape("M-70 0v-64M70 0v-64M-80 0h20M60 0h20", "slate", _BOARD, width=8)
    yield Shape(box(0, -60, 176, 110, 10), frame, _BOARD)
    yield Shape(box(0, -65, 166, 100, 6), "black", _BOARD)
    yield Shape(_LAMPS, "gold" if board.score else "slate", _BOARD, 3)
    if gag == "nonsense":
        yield Sign("PLEASE", _BOARD, -111, "lamps", 30, motion="shake")
        yield Sign("HOLD", _BOARD, -70, "lamps", 30, motion="shake")
    elif board.score:
        yield Sign(board.score, _BOARD, -76, "lamps", 52, key="score", motion="bounce")
    else:
        yield Sign("? – ?", _BOARD, -99, "lamps", 38, key="score")
    if board.notice:
        look: Look = "bad" if gag == "deadlock" or board.gadget == "alarm" else "wait"
        yield Sign(board.notice, _BOARD, -70, look, 19, key="notice")
    if board.gadget in ("clock", "alarm"):
        yield from _stopwatch(has_run_out=board.gadget == "alarm")
    elif board.gadget:
        yield Prop(_GADGETS[board.gadget], _BOARD, -2, 56, key="gadget", motion="shake" if gag else "")
    if gag in ("ages", "cut off", "deadlock", "stale"):
        yield Prop(_WEB, _BOARD + 66, -118, 52)
    if gag in ("ages", "cut off", "deadlock"):
        yield Prop(_NEST, _BOARD - 62, -158, 36)
    if gag == "stale":
        yield Prop(_BALL, _BOARD - 74, -132, 44, motion="bounce")
        yield Shape("M0 0l8 10l-7 14l4 14M8 10l16-10l14 2", "white", _BOARD - 60, -146, width=2)
    if gag == "party":
        yield Prop(_TROPHY, _BOARD, 2, 60, motion="bounce")


def _stopwatch(*, has_run_out: bool) -> Iterator[Piece]:
    """Yield the clock on which a lease runs down, and the time that is left."""
    x = _BOARD - 40
    yield Shape(disc(0, -26, 24) + box(0, -48, 12, 9, 2), "red" if has_run_out else "black", x, key="watch")
    yield Shape(disc(0, -26, 19), "white", x, key="dial")
    if not has_run_out:
        yield Shape("M0-26v-17a17 17 0 1 1-12 5z", "green", x)
        yield Sign("10 s", x + 58, -11, "good", 22)
    yield Shape("M0 0v-15", "black", x, -26, width=4, turn=0 if has_run_out else 315, key="hand")


def _reporter(fans: dict[str, Fan], gag: Gag) -> Iterator[Piece]:
    doings = [fan.doing for fan in fans.values()]
    pose: Pose = "phone"
    mood: Mood = "happy"
    held, says = _RECEIVER, ""
    if gag == "stampede":
        pose, mood, says = "cheer", "shocked", "Help!"
    elif gag == "stale":
        pose, mood, held, says = "phone", "shocked", _MEGAPHONE, "It’s 2–1!"
    elif gag == "nonsense" or "on hold" in doings:
        pose, mood, held = "wave", "smug", _VIOLIN
    elif "talking" not in doings:
        pose, mood, held = ("cheer", "happy", _MICROPHONE) if gag == "party" else ("phone", "calm", _MICROPHONE)
    is_playing = held == _VIOLIN
    yield Person("Reporter", _DESK, -8, pose, mood, None if is_playing else held, 0.92, is_flipped=True)
    yield Shape(box(0, 4, 72, 38) + box(0, -30, 82, 8, 3), "wood", _DESK)
    yield Prop(_PHONE, _DESK, 2, 34, key="desk phone", motion="shake" if "talking" in doings else "")
    if is_playing:
        yield Prop(_VIOLIN, _DESK - 22, -34, 50, is_flipped=True, motion="sway")
        yield Prop(_NOTES, _DESK, -116, 46, motion="bounce")
    if gag == "cut off":
        yield Prop(_WEB, _DESK + 8, 6, 54, key="desk web")
        yield Prop(_ZZZ, _DESK + 8, -112, 38, key="reporter’s snores")
    if says:
        yield Sign(says, _DESK - 4, -116, "speech", 18, key="reporter says", motion="shake")


def _phone_line(name: str, fan: Fan, *, is_cut: bool) -> Iterator[Piece]:
    """Yield a fan's telephone cord, which is dashed and stops short of the desk until the reporter picks up."""
    start, key = _PLACES[name] + (26 if name == "Ann" else -26), f"{name}’s line"
    if fan.doing == "ringing the board":
        cord = f"M{start} -52Q{start} -4 {_BOARD} -16"
        yield Shape(cord, _COLOURS[name], width=4, key=key)
    elif fan.doing in ("dialling", "talking", "on hold"):
        low = 10 if name == "Ann" else 4
        cord = f"M{start} -52Q{start - 8} {low} {start + 24} {low}"
        if is_cut:
            cord += "q14 0 16-14m5-5l5-7m1 14l8-1m-22-9l-2-8"
        else:
            cord += "h44" if fan.doing == "dialling" else f"H{_DESK - 30}q12 0 20-16"
        yield Shape(cord, _COLOURS[name], width=4, is_dashed=fan.doing == "dialling" and not is_cut, key=key)


def _fan(name: str, fan: Fan, gag: Gag) -> Iterator[Piece]:
    x, is_right = _PLACES[name], name == "Bob"
    if fan.doing == "asleep":
        yield from _bed(name)
        yield from _ticket(name, fan, x + 22, -22)
        return
    pose, mood, held, says = _ACTS[fan.doing]
    is_old = gag in ("ages", "cut off", "deadlock") and fan.doing in ("waiting", "refused")
    if is_old:
        pose, mood, says = "sit", "sheepish", "Any day now…"
    if pose == "sit":
        yield Shape("M-24-72l4 48h40M-20-24l-4 24M16-24l4 24", "wood", x, width=6, is_flipped=is_right)
    is_turned_away = fan.doing in ("away", "eating")
    is_jumping = fan.doing in ("cheering", "fooled")
    yield Person(
        name, x, 0, pose, mood, held, is_flipped=is_right != is_turned_away, motion="bounce" if is_jumping else ""
    )
    if is_old and name == "Bob":
        yield Shape(_BEARD, "white", x)
        yield Shape(_WHISKERS, "stone", x, width=2)
    if gag == "cut off" and not is_old:
        yield Prop(_WEB, x - 26, 4, 54, key=f"{name}’s web")
    if gag == "deadlock" and fan.doing == "ringing the board":
        yield Shape(_KNOT, "red", x + 46, -10, width=4, motion="shake")
    yield from _ticket(name, fan, x, -14)
    if says := fan.says or says:
        yield Sign(says, x + (12 if is_right else -2), -116, "speech", 17, key=f"{name} says")


def _rider(name: str) -> Iterator[Piece]:
    """Yield a fan who is charging at the reporter on a bison."""
    x = _PLACES[name]
    yield Prop(_DUST, x - 44, 8, 36)
    yield Person(name, x - 6, -50, "phone", "silly", _RECEIVER, motion="bounce")
    yield Prop(_BISON, x + 4, 12, 108, is_flipped=True, motion="bounce")


def _bed(name: str) -> Iterator[Piece]:
    x = _PLACES[name]
    yield Shape("M-52 0v-62M50 0v-40M-52-14H50", "wood", x, width=8)
    yield Shape(box(-26, -18, 44, 14, 7), "white", x)
    yield Person(name, x + 46, -44, "stand", "smug", scale=0.85, turn=-90)
    yield Shape("M0-16v-40q10-10 24-4q22-2 24 14v30z", "pink", x)
    yield Prop(_ZZZ, x - 10, -78, 40, motion="sway")


def _ticket(name: str, fan: Fan, x: float, y: float) -> Iterator[Piece]:
    """Yield the ticket that a fan has been given, which turns grey when it expires."""
    if not fan.ticket:
        return
    is_valid = fan.ticket == "valid"
    key = "ticket" if is_valid else f"{name}’s old ticket"
    yield Shape(_TICKET, "gold" if is_valid else "stone", x, y, key=key, turn=-8)
    if fan.number:
        yield Sign(str(fan.number), x - 1, y - 3, "wait" if is_valid else "plain", 19, key=f"{key} number", turn=-8)
    elif is_valid:
        yield Shape(_STAR, "red", x, y, key="star", turn=-8)
    else:
        yield Shape("M-8-23l16 16m0-16l-16 16", "red", x, y, width=4, turn=-8)


def _spare_ticket(holder: str) -> Iterator[Piece]:
    """Yield the ticket, which hangs under the scoreboard, or is faint because it hasn't reached its holder."""
    x, y, turn = {"": (_BOARD + 26, -18, 0), "Ann": (-134, -16, -20), "Bob": (56, -16, 20)}[holder]
    if not holder:
        yield Shape("M0-30v-12", "slate", x, y, width=2)
    yield Shape(_TICKET, "gold", x, y, key="ticket", turn=turn, is_faint=bool(holder))
    yield Shape(_STAR, "red", x, y, key="star", turn=turn, is_faint=bool(holder))


def _two_bobs() -> Iterator[Piece]:
    """Yield Bob in a queue behind the Bob who has the lease."""
    yield Person("Bob", 66, 0, "stand", "smug", is_flipped=True, key="the other Bob")
    yield from _ticket("Bob", Fan("waiting", "valid"), 66, -18)
    yield Person("Bob", 132, 0, "shrug", "suspicious", is_flipped=True, motion="shake")
    yield Shape("M30 8v-30M156 8v-30", "gold", width=6)
    yield Shape("M30-20q63 34 126 0", "red", width=5)
    yield Sign("Hurry up, Bob!", 132, -116, "speech", 17)


def _confetti() -> Iterator[Piece]:
    colours: tuple[Colour, ...] = ("gold", "pink", "blue")
    for number, colour in enumerate(colours):
        places = (x for x in range(-230 + 13 * number, 235, 39) if abs(x - _BOARD) > 94)
        yield Shape("".join(box(x, -122 - x * 37 % 47, 7, 10, 1) for x in places), colour, motion="bounce")
