"""A change to one rule of a puzzle's protocol, and the game level that is built from it.

Nothing here declares whether a change is safe. The model checker decides that when the level is built.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from copy import copy
from dataclasses import dataclass
from typing import Any, NamedTuple

from distlib.browser._board.board import Board
from distlib.browser._board.display import Display
from distlib.browser._board.precomputed import required_scenes
from distlib.browser._board.scene import Json
from distlib.browser.game import Ahead


class Move(NamedTuple):
    """A scripted move, named by the start of its key, such as "deliver p1>coordinator Vote" or "timer p1".

    `note` replaces the display's explanation. With `crash_after`, the node crashes after that many lines of its to-do
    list.
    """

    key: str
    note: str = ""
    crash_after: int | None = None


@dataclass(frozen=True, kw_only=True)
class Change:
    """A patch, or the removal of a safeguard."""

    title: str
    """A few words in the imperative, such as "Wait for both votes"."""
    symbol: str
    """The icon beside the title, by its name in `static/board/dom.js`."""
    rule: str
    """The new rule, which gives no sign of whether it works. It is the only story that the second round shows."""
    why: str
    """The explanation that is shown once the result has been played out."""
    boast: str = ""
    """What the engineer says before the player attacks the changed protocol."""
    last_word: str = ""
    """What the engineer says once that attack has succeeded or failed."""
    is_hotfix: bool = False
    """Whether this is the first of the two breakable patches that the engineer ships once the puzzle is broken."""
    display: Display
    """Draws the changed protocol. Its `goal` and `triumph` are used, and its other texts are not."""
    arguments: Mapping[str, Any]
    """The arguments for `explore` that differ from the puzzle's, which usually include `nodes`."""
    so_far: str = ""
    """What has already happened, if the game or the rematch starts partway through a run."""
    hint: str = ""
    """A nudge for the player, if the changed protocol can be broken."""
    rematch: Sequence[Move] = ()
    """A failed attack, if the changed protocol holds. The board shows it from the first move that has a note."""

    def board(self, original: Mapping[str, Any]) -> Board:
        """Return the board of the changed protocol, given the puzzle's arguments for `explore`."""
        display = copy(self.display)
        display.title, display.story, display.why, display.hint = self.title, self.rule, self.why, self.hint
        display.boast, display.last_word, display.prelude = self.boast, self.last_word, ()
        display.opening, display.normal, display.experiments, display.plays_on = self.so_far, "", (), False
        display.guarantees = ()
        return Board(display=display, **{**original, **self.arguments})

    def card(self) -> Json:
        """Return what the player sees before choosing this change."""
        return {"title": self.title, "text": self.rule, "symbol": self.symbol}

    def level(self, original: Mapping[str, Any]) -> Json:
        """Return the level, with the model checker's result and either every scene or the frames of the rematch."""
        board = self.board(original)
        level = {**board.level(), "search": search(board), "isChange": True}
        if level["search"]["distance"] is None:
            return {**level, "rematch": [*scripted_frames(board, self.rematch)]}
        return {**level, "scenes": required_scenes(board)}


def search(board: Board) -> Json:
    """Run the model checker, and return the number of states at each depth and the length of the shortest win."""
    ahead = Ahead(board, [*board.space.initial()])
    while not ahead.is_over:
        ahead.go_on()
    way = ahead.shortest_way()
    if ahead.stopped_by is not None and not way:
        raise ValueError(f"The search of “{board.display.title}” gave up after {len(ahead.states):,} states")
    depths = Counter(len(ahead.way_to(number)) for number in range(len(ahead.states)))
    return {"layers": [depths[depth] for depth in sorted(depths)], "distance": len(way) - 1 if way else None}


def scripted_frames(board: Board, script: Sequence[Move]) -> Iterator[Json]:
    """Yield the event of each scripted move, the scene after it, and the scene that it would give without a crash."""
    run, is_shown = "", False
    keeps_messages = board.space.network == "set"
    for wanted in script:
        scene = board.scene(run)
        event, step = _event(scene, wanted, keeps_messages=keeps_messages)
        _, whole_step = _event(scene, wanted._replace(crash_after=None), keeps_messages=keeps_messages)
        is_shown |= bool(wanted.note)
        after, uncut = (_picture(board.scene(run + each)) for each in (step, whole_step))
        yield {"event": event, "scene": after, "uncut": uncut, "isShown": is_shown}
        run += step


def _picture(scene: Json) -> Json:
    return {key: scene[key] for key in ("nodes", "flying", "stake")}


def _event(scene: Json, wanted: Move, *, keeps_messages: bool) -> tuple[Json, str]:
    """Return the event of a scripted move and its step, which is empty if the protocol's state stays the same."""
    moves = scene["moves"]
    if keeps_messages:  # then losing a message isn't a step, since it only means never delivering it
        losses = ({"key": f"lose {one['id']}", "kind": "lose", "node": one["to"]} for one in scene["flying"])
        moves = [*moves, *losses]
    found = [move for move in moves if move["key"].startswith(wanted.key)]
    if len(found) != 1:
        raise ValueError(f"{wanted.key!r} must match exactly one of {[move['key'] for move in moves]}")
    (move,) = found
    kind, key = move["kind"], move["key"]
    outcome = next(iter(move.get("outcomes", ())), {"step": "", "effects": [], "isIgnored": kind == "deliver", **move})
    event = {"kind": kind, "node": move["node"], "effects": outcome["effects"], "isIgnored": outcome["isIgnored"]}
    event["note"] = wanted.note or outcome.get("note", "")
    timers = (timer for card in scene["nodes"] for timer in card["timers"])
    event["envelope"] = next((one for one in scene["flying"] if key == f"{kind} {one['id']}"), None)
    event["timer"] = next((one for one in timers if key == f"timer {one['id']}"), None)
    if wanted.crash_after is None:
        return event, outcome["step"]
    cuts = [cut for cut in outcome["cuts"] if cut["done"] == wanted.crash_after]
    if not cuts:
        raise ValueError(f"{wanted.key!r} can't be cut short after {wanted.crash_after} lines")
    return {**event, "done": wanted.crash_after}, cuts[0]["step"]
