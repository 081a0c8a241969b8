"""Alice's holiday: the airline's plane, the travel agent's computer and the hotel's beds."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Look, Person, Piece, Prop, Shape, Sign, box, disc, picture

Use: TypeAlias = Literal["free", "held", "booked", "resold"]
Yes: TypeAlias = Literal["missing", "fresh", "stale"]
Fate: TypeAlias = Literal["waiting", "beach", "bench", "left behind", "swimming", "paper", "twice", "forever"]

_SUITCASE, _COBWEB = picture("luggage"), picture("spider-web")
_DRINK, _GULL = picture("tropical-drink"), picture("bird")
_RAIN, _SHARK = picture("cloud-with-rain"), picture("shark")
_CAR, _SHADES = picture("automobile"), picture("sunglasses")
_CHOCOLATE, _BANG = picture("chocolate-bar"), picture("collision")

_PLANE, _AGENT, _HOTEL = -154, 0, 158
_LABELS: dict[Use, tuple[str, Look]] = {
    "free": ("", "plain"),
    "held": ("", "wait"),
    "booked": ("Booked", "good"),
    "resold": ("Resold", "bad"),
}
_FUSELAGE = "M-44-58h78l18-34h16l-4 52q-4 26-40 26h-68q-26 0-26-20q0-24 26-24z"
_SEA = "M-704-26" + "q11-12 22 0t22 0" * 32 + "v500H-704z"


class Place(NamedTuple):
    """A seat or a room, with the number of the request for it and the customer who made that request."""

    use: Use
    tag: str = ""
    guest: str = "Alice"


class Agent(NamedTuple):
    """What the travel agent has in memory and on disk.

    While it is collecting votes, `yeses` (the airline's, then the hotel's) is shown instead of `thought`. If the log
    is a high-water mark, `mark` is shown instead of `lines`.
    """

    is_up: bool = True
    thought: str = ""
    yeses: Sequence[Yes] = ()
    lines: int = 0
    mark: int = 0


class Holiday(NamedTuple):
    """A whole scene. A trip without `seats` is by car."""

    fate: Fate
    agent: Agent
    seats: Sequence[Place]
    rooms: Sequence[Place]


def holiday(scene: Holiday) -> Iterator[Piece]:
    """Yield the agent between the two companies or, at an ending, what has become of Alice."""
    if scene.fate in ("waiting", "beach", "paper"):
        yield from _plane(scene.seats, _PLANE, 0) if scene.seats else [Prop(_CAR, _PLANE, 8, 130, is_flipped=True)]
    if scene.fate == "swimming":
        yield from _swim()
        return
    yield from _hotel(scene.rooms, scene.fate)
    yield from _agent(scene.agent) if scene.fate == "waiting" else _ending(scene.fate)


def _spread(places: Sequence[Place], middle: float, gap: float) -> Iterator[tuple[Place, float]]:
    """Yield each place with its x, in a row that is centred on `middle`."""
    for index, place in enumerate(places):
        yield place, middle + gap * (index - (len(places) - 1) / 2)


def _occupant(place: Place, stranger: str, x: float, y: float) -> Iterator[Piece]:
    """Yield a place's occupant: a stranger if it was resold, or the guest or her luggage if it is booked."""
    key = f"{stranger}’s place {place.tag}"
    if place.use == "resold":
        yield Person(stranger, x, y, "wave", "smug", scale=0.8, is_flipped=True, motion="bounce", key=key)
    elif place.use == "booked" and place.guest != "Alice":
        yield Person(place.guest, x, y, "cheer", "happy", scale=0.8, motion="bounce", key=key)
    elif place.use == "booked":
        yield Prop(_SUITCASE, x, y - 26, 54, motion="bounce", key=key)


def _label(place: Place, company: str, x: float, y: float) -> Iterator[Piece]:
    words, look = _LABELS[place.use]
    if text := place.tag or words:
        yield Sign(text, x, y, look, key=f"{company}’s label {place.tag}")


def _reservation(row: Iterable[tuple[Place, float]], company: str, y: float) -> Iterator[Piece]:
    """Yield one sign for all of a company's places that are on hold."""
    if held := [x for place, x in row if place.use == "held"]:
        yield Sign("Reserved", sum(held) / len(held), y, "wait", turn=-4, key=f"{company}’s reservation")


def _plane(seats: Sequence[Place], x: float, y: float) -> Iterator[Piece]:
    row = [*_spread(seats, x - 8, 50)]
    for seat, across in row:
        yield Shape(box(0, -50, 34, 52, 12), "purple", across, y, key=f"seat {seat.tag}")
        yield from _occupant(seat, "Director", across, y - 22)
    yield Shape("M-36-16v10M28-16v10", "slate", x, y, width=4)
    yield Shape(disc(-36, -5, 8) + disc(28, -5, 8), "black", x, y)
    yield Shape(_FUSELAGE, "white", x, y)
    yield Shape("M34-58l18-34h16l-3 40zM-62-50q-16 15 0 31zM-16-24h40l22 22h-20z", "red", x, y)
    yield Shape(disc(-71, -50, 3.5, 15) + disc(-71, -20, 3.5, 15), "slate", x, y)
    for seat, across in row:
        yield from _label(seat, "airline", across, y - 26)
    yield from _reservation(row, "airline", y - (64 if len(seats) == 1 else 110))


def _hotel(rooms: Sequence[Place], fate: Fate) -> Iterator[Piece]:
    yield Shape(box(0, 0, 134, 124), "gold", _HOTEL)
    yield Shape(box(0, 0, 120, 116), "white", _HOTEL)
    yield Shape("M-72-120l22-26h100l22 26z", "red", _HOTEL)
    yield Shape("".join(disc(x, -133, 4) for x in range(-32, 33, 16)), "gold", _HOTEL)
    width = 96 if len(rooms) == 1 else 56
    for room, x in _spread(rooms, _HOTEL, 62):
        yield Shape(box(0, 4, width, 82, 14), "wood", x, key=f"bed {room.tag}")
        yield Shape(box(0, -42, width - 14, 24, 9), "white", x, key=f"pillow {room.tag}")
        if fate == "forever":
            yield Prop(_CHOCOLATE, x, -42, 42)
        elif fate == "twice" and room is rooms[0]:
            yield Prop(_DRINK, x, -36, 48)
        else:
            yield from _occupant(room, "Queen", x, -8)
        yield Shape(box(0, 0, width + 2, 42, 9), "blue", x, key=f"blanket {room.tag}")
        yield Shape(box(0, -34, width + 2, 9), "water", x, key=f"sheet {room.tag}")
        yield from _label(room, "hotel", x, -6)
    is_empty = len(rooms) == 1 and fate != "forever"
    yield from _reservation(_spread(rooms, _HOTEL, 50), "hotel", -52 if is_empty else -90)


def _agent(agent: Agent) -> Iterator[Piece]:
    """Yield a computer on a desk. A speech bubble shows its memory, and a sheet of paper shows its log."""
    yield Shape(box(0, 4, 92, 42) + box(0, -34, 104, 8), "wood", _AGENT)
    yield Shape(box(0, -48, 96, 74, 10) + box(0, -41, 32, 10, 2), "slate", _AGENT)
    yield Shape(box(0, -54, 84, 62, 6), "water" if agent.is_up else "black", _AGENT, key="screen")
    yield from _log(agent)
    if not agent.is_up:
        yield Shape("M-24-100l14 14m0-14l-14 14M10-100l14 14m0-14l-14 14M-10-70h20", "white", _AGENT, width=4)
        yield Prop(_BANG, _AGENT, -112, 56, motion="shake")
        return
    mouth = "M-15-69q15-12 30 0" if agent.thought == "Cancelled" else "M-15-76q15 15 30 0"
    yield Shape(f"M-17-99v8M17-99v8{mouth}", "black", _AGENT, width=5, key="face")
    if "stale" in agent.yeses:
        yield Sign("Stale yes counted", _AGENT, -134, "bad", motion="shake", key="thought")
    elif words := _remark(agent):
        yield Sign(words, _AGENT, -130, "speech", motion="bounce", key="thought")


def _remark(agent: Agent) -> str:
    if not agent.yeses:
        return agent.thought
    return "One more yes…" if "fresh" in agent.yeses else "A seat? A room?"


def _log(agent: Agent) -> Iterator[Piece]:
    if agent.mark:
        yield Shape(box(0, 8, 132, 40), "white", _AGENT)
        yield Shape(box((agent.mark - 8) * 21, 6, (agent.mark - 5) * 42, 36), "green", _AGENT, key="mark")
        for number in (6, 7, 8):
            yield Sign(f"#{number}", _AGENT + 42 * (number - 7), 0, "good" if number <= agent.mark else "plain", 15)
        return
    yield Shape("M-20-34h40v30l-5 4l-5-4l-5 4l-5-4l-5 4l-5-4l-5 4l-5-4z", "white", _AGENT)
    for _, x in _spread([Place("booked")] * agent.lines, _AGENT, 18):
        yield Shape("M-7-19l5 6l9-14", "green", x, width=4.5, motion="bounce")


def _swim() -> Iterator[Piece]:
    """Yield the open sea, in which Alice swims for her hotel with a shark behind her."""
    yield Shape(_SEA, "water", 22, -44, key="distant sea")
    yield Prop(_SHARK, -156, -4, 130, is_flipped=True, motion="shake")
    yield Person("Alice", -14, 10, "cheer", "shocked", scale=1.45, turn=8, motion="sway")
    yield Shape(box(0, -40, 8, 110), "wood", 156, key="signpost")
    yield Shape(disc(0, -28, 34, 28), "red", 156, key="buoy")
    yield Sign("Your hotel →", 156, -112, size=19)
    yield Sign("2,000 miles", 156, -74, "bad", 19)
    yield Shape(_SEA, "blue", key="sea")


def _ending(fate: Fate) -> Iterator[Piece]:
    match fate:
        case "beach":
            yield Person("Alice", -4, 6, "wave", "happy", _DRINK, scale=1.4, motion="bounce")
        case "bench":
            yield Shape("M-100-80h200M-100-60h200M-106-36h212M-86-80V2M86-80V2", "wood", -96, width=11)
            yield Person("Alice", -96, 6, "sit", "worried", scale=1.3)
            yield Prop(_GULL, -20, -82, 56, motion="bounce")
            yield Prop(_RAIN, -170, -94, 74, motion="sway")
            yield Sign("Do not disturb", _HOTEL, -140, "speech")
        case "left behind":
            yield from _plane([Place("resold")], _PLANE, -56)
            yield Person("Alice", -4, 6, "run", "shocked", scale=1.2, is_flipped=True, motion="shake")
            yield Sign("That’s my seat!", 4, -134, "speech")
        case "paper":
            yield Person("Alice", 0, 6, "shrug", "shocked", scale=1.2, motion="shake")
            yield Sign("But I have a receipt!", 0, -136, "speech")
        case "twice":
            yield Prop(_SHADES, _HOTEL + 31, -42, 42)
            yield Person("Alice", -160, 6, "shrug", "shocked", scale=1.45)
            yield Shape("M-40-160h80v140q0 26-30 26h-80q30 0 30-26z", "white", -6, motion="sway")
            yield Sign("#1: $900", -6, -122, size=15)
            yield Sign("#2: $900", -6, -90, size=15)
            yield Sign("$1,800", -6, -34, "bad", 26, turn=-10, motion="shake")
        case "forever":
            yield from (Prop(_COBWEB, _HOTEL + 44 * side, -40, 46, is_flipped=side > 0) for side in (-1, 1))
            yield Person("Alice", -160, 6, "shrug", "suspicious", scale=1.4)
            yield from _agent(Agent(thought="No idea"))
            yield Sign("40 years later", _HOTEL, -144, turn=-4)
