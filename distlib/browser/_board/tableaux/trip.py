"""Alice's holiday: the airline's plane, the travel agent's computer and the hotel's beds."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Look, Mood, Person, Piece, Prop, Shape, Sign, box, disc, picture

Use: TypeAlias = Literal["free", "held", "booked", "resold"]
Yes: TypeAlias = Literal["missing", "fresh", "stale"]
Fate: TypeAlias = Literal["waiting", "let down", "beach", "bench", "swimming", "paper", "twice", "forever"]

_SUITCASE, _THUMB, _COBWEB = picture("luggage"), picture("thumbs-up"), picture("spider-web")
_DRINK, _GULL = picture("tropical-drink"), picture("bird")
_RAIN, _SHARK = picture("cloud-with-rain"), picture("shark")
_CAR, _MONEY, _SHADES = picture("automobile"), picture("money-with-wings"), picture("sunglasses")
_CHOCOLATE, _BANG = picture("chocolate-bar"), picture("collision")

_PLANE, _ALICE, _AGENT, _HOTEL = -166, -60, 34, 168
_LABELS: dict[Use, tuple[str, Look]] = {
    "free": ("", "plain"),
    "held": ("On hold", "wait"),
    "booked": ("Booked", "good"),
    "resold": ("Resold", "bad"),
}
_CLOUD = box(0, -104, 124, 58, 28) + disc(-22, -156, 17) + disc(14, -156, 20) + disc(26, -98, 6)
_FUSELAGE = "M-44-58h78l18-34h16l-4 52q-4 26-40 26h-68q-26 0-26-20q0-24 26-24z"
_WAVES = "M-238-22" + "q11-14 22 0q11 12 22 0" * 5 + "q4 38-40 38h-140q-44 0-40-38z"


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
    """Yield the scene from left to right, with Alice in front."""
    fate = scene.fate
    if not scene.seats:
        yield Prop(_CAR, _PLANE, 8, 116, is_flipped=True)
    elif fate == "swimming":
        yield from _plane(scene.seats, _PLANE + 8, -62)
    elif fate != "bench":
        yield from _plane(scene.seats, _PLANE, 0)
    yield from _hotel(scene.rooms, fate)
    yield from _agent(scene.agent, fate)
    yield from _alice(fate)


def _spread(places: Sequence[Place], middle: float, gap: float) -> Iterator[tuple[Place, float]]:
    """Yield each place with its x, in a row that is centred on `middle`."""
    for index, place in enumerate(places):
        yield place, middle + gap * (index - (len(places) - 1) / 2)


def _occupant(place: Place, stranger: str, x: float, y: float) -> Iterator[Piece]:
    """Yield a place's occupant: a stranger if it was resold, or else the guest, drawn faintly while on hold."""
    key = f"{stranger}’s place {place.tag}"
    if place.use == "resold":
        yield Person(stranger, x, y, "wave", "smug", scale=0.8, is_flipped=True, motion="bounce", key=key)
    elif place.use == "held":
        yield Person(place.guest, x, y, scale=0.8, is_faint=True, key=key)
    elif place.use == "booked" and place.guest != "Alice":
        yield Person(place.guest, x, y, "cheer", "happy", scale=0.8, motion="bounce", key=key)
    elif place.use == "booked":
        yield Prop(_SUITCASE, x, y - 26, 54, motion="bounce", key=key)


def _label(place: Place, company: str, x: float, y: float) -> Iterator[Piece]:
    words, look = _LABELS[place.use]
    if text := place.tag or words:
        yield Sign(text, x, y, look, key=f"{company}’s label {place.tag}")


def _plane(seats: Sequence[Place], x: float, y: float) -> Iterator[Piece]:
    row = [*_spread(seats, x - 8, 50)]
    for seat, across in row:
        yield Shape(box(8, -50, 30, 32, 9), "purple", across, y, key=f"seat {seat.tag}")
        yield from _occupant(seat, "Director", across, y - 22)
    yield Shape("M-36-16v10M28-16v10", "slate", x, y, width=4)
    yield Shape(disc(-36, -5, 8) + disc(28, -5, 8), "black", x, y)
    yield Shape(_FUSELAGE, "white", x, y)
    yield Shape("M34-58l18-34h16l-3 40zM-62-50q-16 15 0 31zM-16-24h40l22 22h-20z", "red", x, y)
    yield Shape(disc(-71, -50, 3.5, 15) + disc(-71, -20, 3.5, 15), "slate", x, y)
    for seat, across in row:
        yield from _label(seat, "airline", across, y - 26)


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
        elif not (fate == "twice" and room is rooms[0]):
            yield from _occupant(room, "Queen", x, -8)
        else:
            yield Person("Alice", x, -8, "cheer", "shocked", scale=0.85)
        yield Shape(box(0, 0, width + 2, 42, 9), "blue", x, key=f"blanket {room.tag}")
        yield Shape(box(0, -34, width + 2, 9), "water", x, key=f"sheet {room.tag}")
        yield from _label(room, "hotel", x, -6)


def _agent(agent: Agent, fate: Fate) -> Iterator[Piece]:
    """Yield a computer on a desk. Its memory is a thought bubble, and its log is the paper on the desk's front."""
    yield Shape(box(0, 4, 92, 42) + box(0, -34, 104, 8), "wood", _AGENT)
    yield Shape(box(0, -46, 70, 48, 8) + box(0, -41, 28, 8, 2), "slate", _AGENT)
    yield Shape(box(0, -51, 60, 38, 5), "water" if agent.is_up else "black", _AGENT, key="screen")
    yield from _log(agent)
    if not agent.is_up:
        yield Shape("M-17-79l10 10m0-10l-10 10M7-79l10 10m0-10l-10 10M-8-59h16", "white", _AGENT, width=3)
        yield Prop(_BANG, _AGENT, -96, 62, motion="shake")
        return
    is_at_fault = fate not in ("waiting", "let down", "beach")
    mouth = "M-12-60q4-5 8 0t8 0t8 0" if is_at_fault else "M-10-64q10 10 20 0"
    yield Shape(f"M-12-79v5M12-79v5{mouth}", "black", _AGENT, width=4, key="face")
    if is_at_fault:
        return
    yield Shape(_CLOUD, "white", _AGENT)
    if agent.yeses:
        yield from _yeses(agent.yeses)
    elif agent.thought:
        look: Look = "bad" if agent.thought == "Cancelled" else "plain"
        yield Sign(agent.thought, _AGENT, -122, look, motion="bounce", key="thought")
    else:
        yield Shape("M-26-132h.1M0-132h.1M26-132h.1", "stone", _AGENT, width=9)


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


def _yeses(yeses: Sequence[Yes]) -> Iterator[Piece]:
    """Yield two slots in the agent's thought bubble, with a thumb for each yes that it has counted."""
    for yes, side in zip(yeses, (-1, 1), strict=True):
        x, is_stale = _AGENT + 27 * side, yes == "stale"
        yield Shape(disc(0, -134, 23), "stone", x, width=2.5, is_dashed=True, key=f"slot {side}")
        if yes == "missing":
            continue
        yield Shape(disc(0, -134, 23), "stone" if is_stale else "green", x, key=f"yes {side}")
        yield Prop(_THUMB, x, -118, 33, turn=12 * is_stale, motion="bounce", key=f"thumb {side}")
        if is_stale:
            yield Prop(_COBWEB, x - 17, -132, 30, key=f"cobweb {side}")
            yield Sign("Old yes", x + 14 * side, -94, "bad", 15, key=f"old yes {side}")


def _alice(fate: Fate) -> Iterator[Piece]:
    match fate:
        case "waiting" | "let down":
            mood: Mood = "happy" if fate == "waiting" else "suspicious"
            yield Person("Alice", _ALICE, 6, "carry", mood, _SUITCASE, scale=0.95)
        case "beach":
            yield Shape("M0 0v-130", "wood", _ALICE - 40, 4, width=5, turn=10)
            yield Shape("M-50-122a50 36 0 0 1 100 0z", "red", _ALICE - 40, 4, turn=10)
            yield Shape("M-17-122a17 36 0 0 1 34 0z", "white", _ALICE - 40, 4, turn=10)
            yield Person("Alice", _ALICE, 6, "wave", "happy", _DRINK, motion="bounce")
        case "bench":
            yield Shape("M-66-74h132M-66-56h132M-72-34h144M-56-74V2M56-74V2", "wood", -140, width=10)
            yield Person("Alice", -140, 4, "sit", "worried", scale=1.1)
            yield Prop(_GULL, -92, -76, 50, motion="bounce")
            yield Prop(_SUITCASE, -194, -36, 46)
            yield Prop(_RAIN, -144, -108, 66, motion="sway")
            yield Sign("Do not disturb", _HOTEL - 10, -140, "speech")
        case "swimming":
            yield Person("Alice", _ALICE - 6, 14, "cheer", "shocked", scale=0.95, turn=8, motion="sway")
            yield Shape(_WAVES, "blue")
            yield Prop(_SHARK, -150, 12, 66, is_flipped=True, motion="shake")
            yield Sign("Only 2,000 miles!", 24, -112, "speech")
        case "paper":
            yield Shape("M-44 8l10-22h72l8 22z", "white", _ALICE)
            yield Shape("M-26-8h44M-28-2h30M-30 4h50", "stone", _ALICE, width=2)
            yield Person("Alice", _ALICE, 0, "shrug", "shocked", motion="shake")
            yield Sign("But I have a receipt!", -30, -122, "speech")
        case "twice":
            yield Prop(_SHADES, _HOTEL + 31, -42, 42)
            yield Shape("M-28-150h60v130q0 26-30 26h-60q30 0 30-26z", "white", _ALICE, motion="sway")
            yield Shape("".join(f"M-18 {y}h40" for y in range(-136, -10, 14)), "stone", _ALICE, width=3)
            yield Sign("$1,800", _ALICE, -70, "bad", 24, turn=-10, motion="shake")
            yield Prop(_MONEY, _AGENT, -104, 58, motion="sway")
        case "forever":
            yield from (Prop(_COBWEB, _HOTEL + 38 * side, -62, 62, is_flipped=side > 0) for side in (-1, 1))
            yield Person("Alice", _ALICE, 6, "shrug", "suspicious", scale=0.95)
            yield Sign("No idea", _AGENT, -100, "speech")
            yield Sign("40 years later", _HOTEL - 10, -144, "wait", turn=-4)
