"""The village parade: two robots, their memories and disks, a mayor and the two halves of a horse costume."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal, TypeAlias

from distlib.browser._board.tableaux.pieces import (
    Colour,
    Look,
    Mood,
    Person,
    Piece,
    Pose,
    Prop,
    Shape,
    Sign,
    box,
    disc,
    picture,
)

Doing: TypeAlias = Literal["idle", "promised", "forgetful", "dressed", "fishing"]


@dataclass(frozen=True)
class Robot:
    """What a robot is doing and what it knows."""

    name: str
    doing: Doing
    end: str
    """The end of the horse that the robot has saved, which is "head" or "tail", or an empty string."""
    is_counted: bool
    """Whether the mayor has the robot's yes."""
    is_down: bool = False
    can_crash: bool = False
    lock: str = ""
    """The words on the robot's BUSY sign, if it has one."""
    pizza: Literal["", "the mayor’s", "delivered", "new"] = ""

    @property
    def side(self) -> int:
        """-1 for the robot on the left, and 1 for the robot on the right."""
        return -1 if self.name == "Rusty" else 1


_HEAD = picture("horse-face")
_CUP, _QUESTION, _YES = picture("hot-beverage"), picture("red-question-mark"), picture("check-mark-button")
_GOAT, _PLUG, _BOOT, _CARROT = picture("goat"), picture("electric-plug"), picture("hiking-boot"), picture("carrot")
_PIZZA, _SCOOTER, _DRUM = picture("pizza"), picture("motor-scooter"), picture("drum")
_CONFETTI, _ROSETTE = picture("confetti-ball"), picture("rosette")
_LOCKED, _UNLOCKED = picture("locked"), picture("unlocked")
_FLAGS: tuple[Colour, ...] = ("red", "gold", "blue")
_CLOUD = "".join(
    disc(*puff) for puff in ((-20, -24, 19), (20, -24, 19), (-11, -42, 19), (13, -42, 19), (0, -19, 19), (-40, 0, 4))
)
_HALVES = {
    "head": (
        "M-41-62H22Q34-84 38-120l-3-24l15 14l9-15l5 20L101-101q9 17-6 25q-14 3-30-12Q62-18 28-18H-41z",
        "M22-62Q14-108 38-126l22-3l-14 12Q34-96 33-66z" + disc(94, -94, 3) + disc(65, -111, 4) + disc(36, -38, 11, 8),
    ),
    "tail": (
        "M41-62H-26q-26 0-26 22t22 22H41z",
        "M-44-56q-20-24-32 2q-4 20-12 32q24 0 28-22q2-8 10-4z" + disc(-28, -38, 12, 9),
    ),
}
"""The outline and the markings of each half of the costume, for a horse that faces right."""


def preparations(rusty: Robot, sparky: Robot, decision: str, *, is_declared_fine: bool) -> Iterator[Piece]:
    """Yield the village before the parade. The mayor's `decision` is "go", "off" or an empty string."""
    yield from _bunting()
    yield from _mayor(decision, rusty, sparky)
    for robot, partner in ((rusty, sparky), (sparky, rusty)):
        if robot.doing == "fishing":
            yield from _angler(robot)
            continue
        yield from _disk(robot)
        if robot.doing == "dressed":
            yield from _in_costume(robot, 94 * robot.side, "calm")
        else:
            yield from _memory(robot)
            yield from _out_of_costume(robot)
        if robot.is_down:
            yield Prop(_GOAT, 76 * robot.side, 12, 62, is_flipped=robot.side > 0, motion="bounce")
            yield Prop(_PLUG, 106 * robot.side, 2, 28)
        elif remark := _remark(robot, partner):
            yield Sign(remark, (80 if robot.doing == "dressed" else 104) * robot.side, -122, "speech", 15)
    if is_declared_fine and rusty.doing not in ("dressed", "fishing"):
        yield Sign("All fine", -134, -18, "good", 14, turn=-8, motion="bounce")
    if rusty.pizza == "new":
        yield Prop(_PIZZA, -84, -30, 46, key="new pizza", motion="bounce")
    if rusty.pizza:
        x, y = (-86, -30) if rusty.pizza == "the mayor’s" else (34, -62)
        yield Prop(_PIZZA, x, y, 40)


def whole_horse(rusty: Robot, sparky: Robot) -> Iterator[Piece]:
    """Yield the parade that the village was hoping for."""
    yield from _bunting()
    yield Person("Mayor", 192, 4, "cheer", "happy", is_flipped=True, motion="bounce")
    yield Prop(_GOAT, -190, 6, 72, is_flipped=True, motion="bounce")
    if rusty.pizza:
        yield Prop(_PIZZA, -148, -10, 36)
    yield from _in_costume(rusty, -52, "happy")
    yield from _in_costume(sparky, 28, "happy")
    yield Prop(_ROSETTE, 76, -52, 34)
    yield Prop(_CONFETTI, -165, -108, 60, motion="sway")
    yield Sign("Neigh!", 132, -122, "speech")


def half_a_horse(dressed: Robot, gone: Robot) -> Iterator[Piece]:
    """Yield one end parading beside the outline of the other, which has gone fishing."""
    yield from _bunting()
    missing = "head" if dressed.end == "tail" else "tail"
    x = 40 * dressed.side - 28
    yield Shape(_HALVES[missing][0], "ink", 40 * gone.side - 28, width=2.5, is_dashed=True)
    yield Person("Mayor", 196 * dressed.side, 4, "shrug", "shocked", is_flipped=dressed.side > 0, motion="shake")
    yield from _in_costume(dressed, x, "happy")
    yield Sign("Clip, clip, clip…", x - 30, -122, "speech")
    yield from _angler(gone)


def no_horse(rusty: Robot, sparky: Robot) -> Iterator[Piece]:
    """Yield the mayor riding an imaginary horse."""
    yield from _bunting()
    for end, x in (("tail", -60), ("head", 20)):
        yield Shape(_HALVES[end][0], "ink", x, width=2.5, is_dashed=True)
    yield Shape("M-86-18V2M-62-18V2M18-18V2M42-18V2", "ink", width=2.5, is_dashed=True)
    yield Person("Mayor", -20, 0, "run", "sheepish", _CARROT, motion="bounce")
    yield Sign("Er… neigh?", -20, -120, "speech")
    yield from _angler(rusty)
    yield from _angler(sparky)


def two_heads(rusty: Robot, sparky: Robot) -> Iterator[Piece]:
    """Yield a horse that pulls in both directions."""
    yield from _bunting()
    yield Person("Mayor", 205, 4, "shrug", "shocked", scale=0.9, is_flipped=True)
    yield Prop(_DRUM, -200, 4, 64)
    for robot in (rusty, sparky):
        yield from _in_costume(robot, 40 * robot.side, "suspicious")
        yield Sign("This way!", 150 * robot.side, -122, "speech", motion="shake")


def pizza_delivery(rusty: Robot, sparky: Robot) -> Iterator[Piece]:
    """Yield the tail riding off on a scooter."""
    yield from _bunting()
    yield Person("Mayor", 30, 0, "run", "shocked", is_flipped=True)
    yield Sign("Whoa! WHOA!", 30, -120, "speech", motion="shake")
    yield Shape("M-70-22h44M-62-42h44M-66-62h36", "white", width=5)
    yield Prop(_SCOOTER, -150, 12, 116)
    yield from _in_costume(rusty, -128, "happy", y=-36)
    yield Prop(_PIZZA, -184, -92, 58, key="new pizza", motion="bounce")
    if sparky.doing == "dressed":
        yield from _in_costume(sparky, 130, "shocked")
    else:
        yield Person(sparky.name, 160, 0, "shrug", "shocked", is_flipped=True)


def _bunting() -> Iterator[Piece]:
    yield Shape("M-600-186H600", "slate", width=1.5)
    for first, colour in enumerate(_FLAGS):
        yield Shape("".join(f"M{30 * flag} -186h22l-11 20z" for flag in range(first - 20, 20, len(_FLAGS))), colour)


def _mayor(decision: str, *robots: Robot) -> Iterator[Piece]:
    """Yield the mayor on a podium that has a window for each robot's yes."""
    looks: dict[str, tuple[Pose, Mood]] = {"go": ("cheer", "happy"), "off": ("shrug", "sheepish")}
    yield Person("Mayor", 0, -46, *looks.get(decision, ("stand", "worried")), scale=0.8)
    yield Shape(box(0, 2, 100, 50), "purple")
    for robot, end in zip(robots, ("tail", "head"), strict=True):
        x = 24 * robot.side
        yield Shape(box(x, -3, 42, 40), "white")
        yield from _emblem(end, x, -4, f"{end}’s vote", is_faint=not robot.is_counted)
        if robot.is_counted:
            yield Prop(_YES, 44 * robot.side, -40, 22, motion="bounce", key=f"{robot.name}’s yes")
    if decision:
        yield Sign("Go!" if decision == "go" else "It’s off", 0, -136, "speech")


def _emblem(end: str, x: float, y: float, key: str, *, is_faint: bool = False) -> Iterator[Piece]:
    """Yield a small picture of one end of the horse."""
    if end == "head":
        yield Prop(_HEAD, x, y, 40, is_flipped=True, is_faint=is_faint, key=key)
    else:
        yield Shape("M18-34H2q-11 0-11 12l2 9v11h7v-13h5v13h7v-14h6z", "wood", x, y, is_faint=is_faint, key=key)
        yield Shape("M-6-30q-11-8-11 6q0 7-2 11", "black", x, y, width=6, is_faint=is_faint, key=f"{key}’s hair")


def _disk(robot: Robot) -> Iterator[Piece]:
    """Yield a floppy disk whose label shows the saved promise or else the lock, and the BUSY sign above it."""
    x = 204 * robot.side
    yield Shape("M-33 0v-68h56l10 10V0z", "blue", x)
    yield Shape(box(-2, -52, 32, 16, 1), "stone", x)
    yield Shape(box(0, -3, 54, 45, 2), "white", x)
    if robot.end:
        yield from _emblem(robot.end, x, -6, f"{robot.name}’s record")
    elif robot.lock:
        yield Prop(_UNLOCKED if robot.lock == "FREE" else _LOCKED, x, -6, 38, key="padlock", motion="shake")
    if robot.lock:
        is_long = " " in robot.lock
        yield Shape("M0-68v-60", "wood", x, width=6)
        look: Look = "good" if robot.lock == "FREE" else "bad"
        yield Sign(robot.lock, x + 24 * is_long, -122, look, 15 if is_long else 22, key="lock", motion="shake")
    if robot.can_crash:
        yield Sign("disk", x, -50, size=14)


def _memory(robot: Robot) -> Iterator[Piece]:
    """Yield a thought bubble that shows the promise in a robot's memory. A crash wipes it."""
    if robot.lock or robot.doing == "idle":
        return
    x, y = 202 * robot.side, -90
    yield Shape(_CLOUD, "white", x, y, is_flipped=robot.side < 0, is_faint=robot.is_down, key=f"{robot.name}’s memory")
    if robot.is_down:
        yield from _emblem("tail" if robot.side < 0 else "head", x, y - 8, f"{robot.name}’s thought", is_faint=True)
        yield Shape("M-20-48l40 40M20-48l-40 40", "red", x, y, width=5, motion="shake")
    elif robot.end:
        yield from _emblem(robot.end, x, y - 8, f"{robot.name}’s thought")
    else:
        yield Prop(_QUESTION, x, y - 10, 36, motion="sway")
    if robot.can_crash:
        yield Sign("memory", x, y - 54, size=14)


def _out_of_costume(robot: Robot) -> Iterator[Piece]:
    x, is_right = 128 * robot.side, robot.side > 0
    if robot.is_down:
        yield Person(robot.name, x, 0, "sit", "silly", is_flipped=is_right, turn=10 * robot.side, is_faint=True)
    elif robot.pizza in ("the mayor’s", "new"):
        yield Person(robot.name, x, 0, "carry", "worried" if robot.end else "happy")
    elif robot.doing == "promised":
        yield Person(robot.name, x, 0, "wave", "happy", is_flipped=is_right)
    elif robot.doing == "forgetful":
        yield Person(robot.name, x, 0, "shrug", "silly", is_flipped=is_right)
    else:
        yield Person(robot.name, x, 0, "carry", "calm", _CUP, is_flipped=is_right)


def _remark(robot: Robot, partner: Robot) -> str:
    if robot.doing == "forgetful":
        return "What horse?"
    if robot.doing == "dressed":
        return "I’ll wait."
    return "I’m coming!" if (robot.doing, partner.doing) == ("promised", "dressed") else ""


def _in_costume(robot: Robot, x: float, mood: Mood, y: float = 0) -> Iterator[Piece]:
    is_backwards = robot.end == "head" and robot.side < 0
    outline, markings = _HALVES[robot.end]
    yield Person(robot.name, x, y, "walk", mood, is_flipped=is_backwards, is_faint=robot.is_down)
    yield Shape(outline, "wood", x, y, is_flipped=is_backwards, key=f"{robot.name}’s costume")
    yield Shape(markings, "black", x, y, is_flipped=is_backwards, key=f"{robot.name}’s markings")
    yield Shape(box(8 if robot.end == "tail" else -10, -30, 36, 32), "red", x, y, is_flipped=is_backwards)


def _angler(robot: Robot) -> Iterator[Piece]:
    side, is_left = robot.side, robot.side < 0
    yield Shape(disc(208 * side, 2, 32, 10), "blue")
    yield Shape(box(150 * side, 2, 36, 26), "wood")
    yield Person(robot.name, 154 * side, 0, "sit", "smug", scale=0.9, is_flipped=is_left)
    yield Shape("M0-32L44-116", "wood", 176 * side, width=4, is_flipped=is_left)
    yield Shape("M220-116V-48", "slate", width=1.5, is_flipped=is_left)
    yield Prop(_BOOT, 218 * side, -20, 36, motion="sway")
