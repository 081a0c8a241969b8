"""The games that the book shows by name: those on the cover, and the puzzles."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from operator import itemgetter
from typing import Any

from distlib.browser._board import cover
from distlib.browser._board.board import Board
from distlib.browser._board.changes.change import search
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.designs.puzzles import BLUEPRINTS
from distlib.browser._board.display import Display
from distlib.browser._board.displays.puzzles import for_puzzle
from distlib.browser._board.displays.reactions import with_reactions
from distlib.browser._board.displays.takeaways import TAKEAWAYS
from distlib.browser._board.precomputed import events_in, required_scenes
from distlib.browser._board.scene import Json
from distlib.puzzles import puzzle


def arguments(name: str) -> dict[str, Any]:
    """Return a game's protocol as keyword arguments for `explore`."""
    return cover.arguments(name) if name in cover.DISPLAYS else puzzle(name)


def board(name: str) -> Board:
    """Return the board of a game's first round."""
    return Board(display=cover.DISPLAYS.get(name) or for_puzzle(name), **arguments(name))


def levels(name: str) -> Iterator[Json]:
    """Yield the level of a game's first round, then that of each change, and then that of its blueprint if it has one.

    Raise a ValueError if a level has too many states to precompute its scenes.
    """
    first, changes = board(name), CHANGES.get(name, ())
    level = {**first.level(), "scenes": required_scenes(first), "search": search(first)}
    level["guarantees"] = _guarantees(first.display, level["scenes"])
    troupe = {"troupe": [node["id"] for node in level["opening"]["nodes"]]}
    later = [{**change.level(arguments(name)), **troupe, "scenery": level["scenery"]} for change in changes]
    level |= {"changes": [{"star": change.star} for change in changes], "hasBlueprint": name in BLUEPRINTS}
    if name in TAKEAWAYS:
        level["takeaway"] = TAKEAWAYS[name]._asdict()
    # A game has three challenges, and each takes the next turn, so that a player doesn't hear the same remark twice.
    turn = 3 * [*CHANGES].index(name) if changes else 0
    yield with_reactions(level, turn)
    yield from (with_reactions(changed, turn + place) for place, changed in enumerate(later, 1))
    if name in BLUEPRINTS:
        blueprint = BLUEPRINTS[name].level(arguments(name))
        designs = [with_reactions(each | troupe, turn + place) for place, each in enumerate(blueprint["designs"], 3)]
        yield {**blueprint, "designs": designs}


def _guarantees(display: Display, scenes: Sequence[Json]) -> list[Json]:
    """Return the display's guarantees with the false ones first, in the order in which the player can break them.

    A guarantee `holds` if nothing in any scene breaks it. Events refer to it by its `number`.
    """
    broken = {each["number"] for scene in scenes for event in events_in(scene) for each in event.get("breaks", ())}
    if any(scene["won"] for scene in scenes):
        broken |= {number for number, guarantee in enumerate(display.guarantees) if not guarantee.is_broken_by}
    guarantees = [
        {key: getattr(guarantee, key) for key in ("text", "hint", "why", "rule")}
        | {"harm": guarantee.headline, "lastWord": guarantee.last_word, "onLoss": guarantee.on_loss}
        | {"finding": guarantee.flaw, "number": number, "holds": number not in broken}
        for number, guarantee in enumerate(display.guarantees)
    ]
    return sorted(guarantees, key=itemgetter("holds"))
