"""The theatre: a singer, the last seat, a velvet rope that stands for the promise, and the box office."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Literal, NamedTuple, TypeAlias

from distlib.browser._board.tableaux.pieces import Mood, Person, Piece, Prop, Shape, Sign, box, disc, picture

AnnIs: TypeAlias = Literal["queuing", "kept out", "sneaking in", "seated", "too late"]
BobIs: TypeAlias = Literal["queuing", "denying", "holding a slip", "giving way", "seated", "refused", "stamped"]

KEEP_ANN_OUT = "Keep Ann out!"

_MICROPHONE, _NOTES, _POPCORN = picture("microphone"), picture("musical-notes"), picture("popcorn")
_SLIP, _TICKET, _MONEY = picture("memo"), picture("admission-tickets"), picture("dollar-banknote")
_DISK, _PLUG, _PEN = picture("floppy-disk"), picture("electric-plug"), picture("fountain-pen")
_RAIN, _BOUQUET, _CRUNCH = picture("cloud-with-rain"), picture("bouquet"), picture("collision")
_STAGE, _SEAT, _ROPE, _QUEUE, _BOOTH, _STREET = -210, -118, -66, 22, 112, 205
_COLLAPSED_SEAT = -76
_AWNING = "".join(box(x, -112, 16, 20, 6) for x in (-48, -16, 16, 48))


class Office(NamedTuple):
    """Whether the box office is running and open, whether it remembers its promise, and what its disk says."""

    is_up: bool
    is_closed: bool
    has_promise: bool
    has_forgotten: bool
    on_disk: str


def last_seat(ann: AnnIs, bob: BobIs, office: Office) -> Iterator[Piece]:
    """Yield the theatre, from the stage on the left to the street on the right."""
    is_shared, is_refused = ann == bob == "seated", bob in ("refused", "stamped")
    yield from _singer(has_audience="seated" in (ann, bob), is_shared=is_shared)
    yield from _booth(office, is_shared=is_shared, is_refused=is_refused)
    if not is_shared:
        yield from _rope(is_up=office.has_promise)
    yield from _seat(is_shared=is_shared)
    yield from _ann(ann, is_shared=is_shared)
    yield from _bob(bob, is_shared=is_shared)
    if "seated" not in (ann, bob):
        yield Sign("Last seat", _SEAT, -98, "lamps")


def _singer(*, has_audience: bool, is_shared: bool) -> Iterator[Piece]:
    yield Shape(box(0, 4, 76, 38), "wood", _STAGE)
    yield Shape("".join(disc(x, -22, 5) for x in (-24, -8, 8, 24)), "gold", _STAGE)
    mood: Mood = "shocked" if is_shared else "happy" if has_audience else "calm"
    yield Person("Alice", _STAGE - 2, -33, "phone" if has_audience else "carry", mood, _MICROPHONE, 0.85)
    if has_audience and not is_shared:
        yield Prop(_NOTES, _STAGE + 42, -122, 42, motion="sway")


def _seat(*, is_shared: bool) -> Iterator[Piece]:
    x, tilt = (_COLLAPSED_SEAT, -7) if is_shared else (_SEAT, 0)
    yield Shape("M-28-14V2M28-14V2", "black", x, width=7, turn=tilt)
    yield Shape(box(0, -12, 72, 82, 22), "gold", x, turn=tilt)
    yield Shape(box(0, -16, 62, 73, 18), "red", x, turn=tilt)
    yield Shape("".join(disc(across, up, 2.5) for across in (-13, 13) for up in (-70, -52)), "gold", x, turn=tilt)
    yield Shape(box(0, -12, 66, 20, 8), "pink", x, turn=tilt)
    yield Shape(box(-36, -10, 13, 38, 6) + box(36, -10, 13, 38, 6), "wood", x, turn=tilt)


def _rope(*, is_up: bool) -> Iterator[Piece]:
    yield Shape("M0 2v-58M56 2v-58M-8 3h16M48 3h16", "gold", _ROPE, width=6)
    yield Shape(disc(0, -60, 6.5) + disc(56, -60, 6.5), "gold", _ROPE)
    yield Shape("M0 0q28 30 56 0", "purple", _ROPE, -52, 9, turn=0 if is_up else 74)
    if is_up:
        yield Shape(disc(28, -34, 16), "red", _ROPE, motion="bounce")
        yield Shape("M19-34h18", "white", _ROPE, width=6, motion="bounce")


def _booth(office: Office, *, is_shared: bool, is_refused: bool) -> Iterator[Piece]:
    yield Shape(box(0, 4, 100, 124), "purple", _BOOTH)
    yield Shape(box(0, -48, 82, 64), "sand" if office.is_up else "black", _BOOTH)
    if office.is_up:
        is_puzzled = office.has_forgotten or office.is_closed
        mood: Mood = "smug" if office.has_promise else "silly" if is_puzzled else "calm"
        if is_shared or is_refused:
            mood = "sheepish"
        yield Person(
            "Usher", _BOOTH, -10, "point" if office.has_promise else "shrug", mood, scale=0.88, is_flipped=True
        )
    else:
        yield Shape(disc(-9, -80, 7, 9) + disc(9, -80, 7, 9), "white", _BOOTH)
        yield Shape(disc(-7, -79, 3) + disc(11, -79, 3), "black", _BOOTH, motion="shake")
    if office.is_closed:
        yield Shape("".join(f"M{x} -110v60" for x in (-32, -16, 16, 32)), "slate", _BOOTH, width=4)
    yield Shape(box(0, 4, 100, 52), "purple", _BOOTH)
    yield Shape(box(0, -44, 110, 8), "wood", _BOOTH)
    yield Shape(box(0, -112, 112, 20, 6), "white", _BOOTH)
    yield Shape(_AWNING, "red", _BOOTH)
    yield Prop(_DISK, _BOOTH, -12 if office.on_disk else -4, 32)
    if office.on_disk:
        yield Sign(office.on_disk, _BOOTH, 6, "wait", 14, key="on disk", motion="bounce")
    if not office.is_up:
        yield Prop(_PLUG, _BOOTH, -128, 42, turn=20, motion="shake")
    elif office.has_promise:
        yield Sign(KEEP_ANN_OUT, _BOOTH, -130, "thought", 18, key="in memory", motion="bounce")
    elif office.is_closed or office.has_forgotten:
        yield Sign("What does Bob say?" if office.is_closed else "La la la…", _BOOTH, -130, "thought", key="in memory")


def _ann(ann: AnnIs, *, is_shared: bool) -> Iterator[Piece]:
    match ann:
        case "seated" if is_shared:
            yield Person("Ann", _COLLAPSED_SEAT - 26, -18, "cheer", "shocked", _TICKET, turn=76, motion="shake")
            yield Sign("Mmmph!", _COLLAPSED_SEAT + 78, -84, "speech", 20)
        case "seated":
            yield Person("Ann", _SEAT, 0, "sit", "smug", _POPCORN, is_flipped=True)
        case "sneaking in":
            yield Person("Ann", _QUEUE - 30, 6, "walk", "smug", _MONEY, is_flipped=True)
            yield Sign("Ooh!", _QUEUE - 30, -110, "speech", key="Ann says")
        case "kept out":
            yield Person("Ann", _QUEUE, 6, "shrug", "suspicious", is_flipped=True, motion="shake")
        case "too late":
            yield Person("Ann", _STREET, 6, "walk", "sheepish")
            yield Sign("Hmph.", _STREET, -110, "speech", key="Ann says")
        case _:
            yield Person("Ann", _QUEUE, 6, "carry", "happy", _MONEY)


def _bob(bob: BobIs, *, is_shared: bool) -> Iterator[Piece]:
    match bob:
        case "seated" if is_shared:
            yield Prop(_CRUNCH, _COLLAPSED_SEAT - 48, 10, 44, motion="shake")
            yield Person("Bob", _COLLAPSED_SEAT, -20, "sit", "happy", _TICKET, turn=-5, is_flipped=True)
            yield Sign("Lumpy seat.", _COLLAPSED_SEAT - 10, -132, "speech")
        case "seated":
            yield Person("Bob", _SEAT, 0, "sit", "happy", _BOUQUET, is_flipped=True, motion="bounce")
        case "refused":
            yield Shape(disc(0, 5, 38, 6), "water", _STREET)
            yield Person("Bob", _STREET, 6, "hang", "worried", scale=0.95, is_flipped=True, motion="shake")
            yield Prop(_RAIN, _STREET, -102, 70, motion="sway")
            yield Shape("M-34-88L0-108L34-88l-3 6L0-99L-31-82z", "white", _STREET, motion="shake")
        case "stamped":
            yield Person("Bob", _STREET, 6, "carry", "shocked", _PEN, is_flipped=True, motion="shake")
            yield Shape(box(0, 0, 104, 138), "white", 0, 4, turn=-5, motion="bounce")
            yield Shape("M-36-118h72M-36-104h56M-38-16h76", "stone", 0, 4, 4, turn=-5, motion="bounce")
            yield Shape("M-34-22l6-30q22 2 0 14q26 4-2 16q22-22 24-4t12-6t10 2l20-8", "blue", 0, 4, 4, turn=-5)
            yield Sign("REFUSED", -2, -62, "bad", 24, turn=-16, motion="shake")
        case "holding a slip":
            yield Person("Bob", _STREET, 6, "carry", "smug", is_flipped=True)
            yield Prop(_SLIP, _STREET - 32, -22, 42, turn=-12, motion="bounce")
        case "denying":
            yield Person("Bob", _STREET, 6, "shrug", "worried", is_flipped=True)
        case "giving way":
            yield Person("Bob", _STREET, 6, "walk", "sheepish")
            yield Sign("Oh well.", _STREET - 6, -110, "speech")
        case _:
            yield Person("Bob", _STREET, 6, "stand", "calm", is_flipped=True)
