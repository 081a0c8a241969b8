"""Convert the states and effects of a protocol to the JSON values that the board draws.

A *scene* has a card for each node, an envelope for each message in flight, the stake, and perhaps a tableau. Games and
replays share this format. The board treats every string as text, so a scene can't inject markup into a page.
"""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache
from typing import Any, NamedTuple, TypeAlias

from distlib.browser._board.display import Display, Drawable, Label
from distlib.figures.wording import words
from distlib.node import CancelTimer, Complete, Invoke, Save, Send, SetTimer, World

Json: TypeAlias = dict[str, Any]

PROSE = {"title", "story", "goal", "normal", "hint", "why", "name", "text", "detail", "note", "harm", "label"}
PROSE |= {"caption", "value", "disk", "tag", "figure", "triumph", "finding", "offer", "prompt", "boast", "lastWord"}
PROSE |= {"role", "rule", "onLoss", "farewell"}
"""The keys whose values a reader sees, and which a translated edition therefore translates."""
_LISTS = (list, tuple)


class Painter:
    """Builds scenes with a display. It learns which fields and disks are in use from the states that it is shown."""

    def __init__(self, display: Display, names: Sequence[str]) -> None:
        self.display, self.names = display, names
        self._first: dict[str, Any] = {}
        self._changing: dict[str, set[str]] = {name: set() for name in names}
        self._has_disk: set[str] = set()
        self._envelopes: dict[tuple[Display, str, str, int], tuple[Json, Any]] = {}
        """Each envelope by the identity of its message, together with that message so that it stays alive."""
        self._unread_saves: dict[str, list[Any]] = {name: [] for name in names}

    def learn(self, name: str, node: Any, saved: Any) -> None:
        """Note which of a node's fields differ from the first state seen, and what it has saved."""
        if saved is not None and name not in self._has_disk:
            self._unread_saves[name].append(saved)
        if node is not None:
            first = self._first.setdefault(name, node)
            changed = [field for field in _fields(node) if getattr(node, field) != getattr(first, field, None)]
            self._changing[name].update(changed)

    def level(self) -> Json:
        """Return the parts of a board that stay the same throughout a run."""
        display = self.display
        texts = {key: getattr(display, key) for key in ("title", "story", "goal", "normal", "hint", "why", "triumph")}
        top = [name for name in display.top if name in self.names] or self.names[: max(1, len(self.names) // 2)]
        experiments = [
            {"title": each.title, "text": each.text, "finding": each.finding} for each in display.experiments
        ]
        texts |= {"role": display.role, "prompt": display.opening, "onLoss": display.on_loss}
        texts |= {"boast": display.boast, "lastWord": display.last_word}
        layout = {"top": [*top], "keySentence": display.key_sentence, "scenery": display.scenery}
        layout |= {"offstage": [*display.offstage], "withoutPlug": [*display.without_plug]}
        layout |= {"actedOut": [*display.acted_out], "automaticTimers": [*display.automatic_timers]}
        return {**texts, "experiments": experiments, **layout}

    def scene(self, world: World, timers: Mapping[str, Iterable[Any]]) -> Json:
        """Return the scene for a state, given each node's pending timers."""
        extras = {"tableau": as_json(self.display.tableau(world)), "suspense": as_json(self.display.suspense(world))}
        extras["deadEnds"] = self._dead_ends(world)
        return {
            "nodes": [self._card(name, world, timers[name]) for name in self.names],
            "flying": [self.envelope(*message) for message in world.in_flight],
            "stake": self._stake(world),
            **{key: value for key, value in extras.items() if value},
        }

    def envelope(self, source: str, target: str, message: Any) -> Json:
        """Return a message's envelope. Equal messages on the same link have the same `id`."""
        key = self.display, source, target, id(message)  # a display that fails is replaced during a game
        if key not in self._envelopes:
            self._envelopes[key] = self._envelope(source, target, message), message
        return self._envelopes[key][0]

    def _envelope(self, source: str, target: str, message: Any) -> Json:
        label = self.display.message_from(source, message)
        envelope = {"id": f"{source}>{target} {words(message)}", "from": source, "to": target, **_label(label)}
        extras = {
            "isRedundant": self.display.is_redundant(target, message),
            "isLastCopy": self.display.is_last_copy(message),
            "isAnonymous": self.display.hides_senders,
            "offer": self.display.offer(source, target, message),
        }
        return {**envelope, **{key: value for key, value in extras.items() if value}}

    def timer(self, name: str, timer: Any, world: World) -> Json:
        """Return a timer's button. One that the display has named may stand for a person's action."""
        text = self.display.action(name, timer, world)
        return {"id": f"{name} {words(timer)}", "text": text, "isNamed": text != Display().timer(name, timer)}

    def effect(self, name: str, effect: object) -> Json:
        """Return the line of a node's to-do list for one of its effects."""
        match effect:
            case Send():
                return {"kind": "send", "envelope": self.envelope(name, effect.target, effect.message)}
            case Save():
                return {"kind": "save" if effect.forced else "buffer", "disk": self.display.disk(name, effect.value)}
            case SetTimer():
                text = self.display.timer(name, effect.name)
                is_named = text and text != Display().timer(name, effect.name)
                return {"kind": "timer", "text": text} if is_named else {"kind": "timer"}
            case CancelTimer():
                return {"kind": "cancel"}
            case Invoke() | Complete():
                return {"kind": "other", "text": self.display.operation(name, effect)}
        text = str(effect)
        return {"kind": "other", "text": text[:1].upper() + text[1:]}

    def _card(self, name: str, world: World, timers: Iterable[Any]) -> Json:
        display, node, saved = self.display, world.nodes[name], world.saved[name]
        self.learn(name, node, saved)
        # A crashed node keeps the memory box that it had while running, so that its card doesn't change shape.
        example = self._first.get(name) if node is None else node
        changing = [field for field in _fields(example) if field in self._changing[name]]
        memory = None if example is None else display.memory(name, example, changing)
        entries = display.entries(name, world)
        beside_log = display.beside_log(name, saved)
        disk = display.disk(name, saved) if beside_log is None else beside_log
        return {
            "id": name,
            "symbol": display.symbol(name, world),
            "name": display.name(name),
            "portrait": display.name(name),  # unlike the name, it isn't translated
            "isUp": node is not None,
            "status": _label(Label("") if node is None else display.status(name, world)),
            "figure": display.figure(name, world),
            "entries": None if entries is None else [entry._asdict() for entry in entries],
            "memory": None if memory is None else _pairs(() if node is None else memory),
            "disk": disk if self._shows_disk(name) or beside_log is not None else None,
            "isLogOnDisk": beside_log is not None,
            "timers": [self.timer(name, timer, world) for timer in timers],
        }

    def _shows_disk(self, name: str) -> bool:
        """Return whether a node has been seen to save anything that the display shows."""
        if any(self.display.disk(name, saved) for saved in self._unread_saves[name]):
            self._has_disk.add(name)
        self._unread_saves[name].clear()
        return name in self._has_disk

    def _dead_ends(self, world: World) -> list[Json]:
        """Return why this state would be a dead end for each guarantee, or for the goal if there are no guarantees."""
        explainers = [each.dead_end for each in self.display.guarantees] or [self.display.dead_end]
        reasons = [explain(world) if explain else "" for explain in explainers]
        return [{"text": reason} for reason in reasons] if any(reasons) else []

    def _stake(self, world: World) -> Json | None:
        stake = self.display.stake(world)
        if stake is None:
            return None
        tokens = [token._asdict() for token in stake.tokens]
        return {"note": stake.note, "tone": stake.tone, "figures": _pairs(stake.figures), "tokens": tokens}


def as_json(pieces: Iterable[Drawable]) -> list[Json]:
    """Return a tableau as JSON values. Pieces that share a key are told apart by their order."""
    seen: Counter[str] = Counter()
    tableau = []
    for piece in pieces:
        value = piece.as_json()
        repeats = seen[value["key"]]
        seen[value["key"]] += 1
        tableau.append({**value, "key": f"{value['key']} {repeats}"} if repeats else value)
    return tableau


def _label(label: Label) -> Json:
    return {key: value for key, value in label._asdict().items() if value or key != "symbol"}


def _fields(node: Any) -> Sequence[str]:
    return getattr(node, "__match_args__", ())


def _pairs(pairs: Iterable[tuple[str, str]]) -> list[Json]:
    return [{"caption": caption, "value": value} for caption, value in pairs]


class _Scalar(NamedTuple):
    """A number, a boolean or None with its type, which tells 1 from True."""

    kind: type
    value: Any


def pack(value: Any) -> str:
    """Encode a value as a JSON table that holds each distinct part once. `dsBoard.unpack` decodes it in a page.

    Lists and dictionaries hold the numbers of earlier rows, and the last row is the value itself. A dictionary is a
    list that starts with the negated row number of its keys.

    >>> print(pack({"twice": ["a", "a"]}))
    ["","twice",[1],"a",[3,3],[-2,4]]
    """
    rows: dict[Any, int] = {"": 0}
    known: dict[int, int] = {}  # by identity, because scenes share many of their parts

    @cache
    def row_of_keys(*keys: str) -> int:
        return rows.setdefault(tuple(map(row_of, keys)), len(rows))

    def row_of(part: Any) -> int:
        if (number := known.get(id(part))) is not None:
            return number
        if isinstance(part, str):
            return rows.setdefault(part, len(rows))
        if isinstance(part, dict):
            row: Any = (-row_of_keys(*part), *map(row_of, part.values()))
        else:
            row = tuple(map(row_of, part)) if isinstance(part, _LISTS) else _Scalar(type(part), part)
        number = known[id(part)] = rows.setdefault(row, len(rows))
        return number

    row_of(value)
    table = [row.value if isinstance(row, _Scalar) else row for row in rows]
    return json.dumps(table, separators=(",", ":"), ensure_ascii=False).replace("</", r"<\/")


def translated(value: Any, say: Callable[[str], str | None], key: str = "") -> Any:
    """Return a copy of a JSON value in which the text that a reader sees is translated where possible."""
    copies: dict[int, Json] = {}  # by identity, so that a shared part is translated once and stays shared

    def copy(part: Any, key: str) -> Any:
        if isinstance(part, str):
            return (say(part) or part) if part and key in PROSE else part
        if isinstance(part, dict):
            if id(part) not in copies:
                copies[id(part)] = {name: copy(each, name) for name, each in part.items()}
            return copies[id(part)]
        return [copy(each, key) for each in part] if isinstance(part, _LISTS) else part

    return copy(value, key)
