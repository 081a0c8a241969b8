"""Draw a global state and the next step: each node's state, the contents of its disk, and the messages in flight.

As in a space-time diagram, nodes are placed side by side and time runs downwards. A crashed node's disk is still
shown. A message that is still in flight at the end of the figure is drawn with a dashed line.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field
from textwrap import wrap
from typing import Any

from distlib.figures import svg
from distlib.figures.figure import Figure
from distlib.figures.spacetime_filter import labels
from distlib.figures.spacetime_symbols import arrowhead, sign
from distlib.figures.svg import Drawing
from distlib.figures.wording import words
from distlib.node import World
from distlib.runtimes.trace import Event, Kind

WIDTH = 385.0  # pixels
LINE = 15.0  # line height in pixels
PHRASE_END = re.compile(r", (?![^([{]*[)\]}])")  # a comma outside brackets
LETTER = 6.8  # average character width in pixels
DISK, _ = sign(Event(0, 0.0, Kind.SAVE, ""))


@dataclass(frozen=True)
class Step:
    """One step of a node: the node's name, a description of the step, and the message delivered, if any."""

    name: str
    said: str
    arriving: tuple[str, str, Any] | None = None


def moment(
    before: World, step: Step, after: World, booted: Mapping[str, Any], names: Sequence[str], caption: str
) -> Figure:
    """Draw a global state and the next step for the nodes listed in `names`.

    Fields that still have their initial values, as given by `booted`, are omitted.
    """
    every = dict.fromkeys(message for world in (before, after) for _, _, message in world.in_flight)
    sheet = Sheet(names, booted)
    sheet.said = labels(every, lambda said: svg.text_width(said, 12) < sheet.gap)
    sheet.draw_nodes(before, names)
    sheet.draw_messages([each for each in before.in_flight if each != step.arriving], "ds-dash")
    if step.arriving:
        sheet.draw_messages([step.arriving], "ds-bold")
    else:
        sheet.y = sheet.write(step.name, step.said, "ds-halo") + 8
    sheet.draw_nodes(after, [step.name])
    sheet.draw_messages([each for each in after.in_flight if each not in before.in_flight], "ds-dash")
    lines = [f"{name}: {sheet.in_a_line(before, name)}" for name in names]
    lines += [f"in flight: {sheet.said[message]} from {source} to {to}" for source, to, message in before.in_flight]
    does = step.said.replace(str(step.arriving[2]), sheet.said[step.arriving[2]]) if step.arriving else step.said
    lines += [f"then {step.name} {does}; new state: {sheet.in_a_line(after, step.name)}"]
    return Figure(sheet.finish(), alt="\n".join(lines), caption=caption)


def told(value: object) -> str:
    """Return a short description of a value.

    >>> told({"t1": frozenset({"p2"})}), told({}), told(None)
    ('t1 p2', 'nothing', 'nothing')
    """
    if isinstance(value, Mapping):
        return ", ".join(f"{key} {told(held)}" for key, held in value.items()) or "nothing"
    if isinstance(value, AbstractSet):
        return " and ".join(sorted(map(told, value))) or "nobody"
    return words(value) if type(value).__str__ is object.__str__ else str(value)


@dataclass
class Sheet:
    """A figure under construction, drawn from top to bottom."""

    names: Sequence[str]
    booted: Mapping[str, Any]
    y: float = 28.0
    drawn: list[str] = field(default_factory=list)
    said: Mapping[Any, str] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._line_styles: set[str] = set()
        self.gap = WIDTH / len(self.names)
        self.lanes = {name: self.gap * (place + 0.5) for place, name in enumerate(self.names)}
        self.drawn += [svg.text(x, 18, name, "ds-strong ds-m") for name, x in self.lanes.items()]

    def stands(self, world: World, name: str) -> tuple[str, str]:
        """Return a description of a node's state and its tone. It lists the label and any changed, unsaved fields."""
        node: Any = world.nodes[name]
        if node is None:
            return "down", "calm"
        label, saved = node.label(), world.saved[name]
        said, tone = (label, "calm") if isinstance(label, str) else label
        learnt = [
            f"{field.replace('_', ' ')} {told(value)}"
            for field in type(node).__match_args__
            if (value := getattr(node, field)) not in (getattr(self.booted[name], field), saved)
            and value != getattr(saved, field, None)
            and not (said and isinstance(value, str))
        ]
        return ", ".join([said, *learnt] if said else learnt) or "up", tone

    def in_a_line(self, world: World, name: str) -> str:
        """Return a one-line description of a node's state and the contents of its disk."""
        return f"{self.stands(world, name)[0]}; on disk: {told(world.saved[name])}"

    def write(self, name: str, said: str, css: str = "") -> float:
        """Write text on a node's lane, with each phrase on a new line, and return the y coordinate of the last line."""
        room = int((self.gap - 12) / LETTER)
        lines = [line for phrase in PHRASE_END.split(said) for line in wrap(phrase, room)]
        for number, line in enumerate(lines, 1):
            self.drawn.append(svg.text(self.lanes[name], self.y + number * LINE, line, f"ds-small ds-m {css}"))
        return self.y + len(lines) * LINE

    def draw_nodes(self, world: World, names: Iterable[str]) -> None:
        """Draw each node's state in a box, with a disk symbol and the saved value below it."""
        top, ends = self.y, []
        for name in names:
            said, tone = self.stands(world, name)
            place = len(self.drawn)
            bottom = self.write(name, said) + 7
            box = self.lanes[name] - self.gap / 2 + 4, top, self.gap - 8, bottom - top
            shape = [svg.rectangle(*box, css, corner=4) for css in ("ds-open", "ds-tint")]
            self.drawn.insert(place, svg.group(shape, f"ds-{tone}"))
            self.drawn.append(svg.moved(DISK, (self.lanes[name], bottom + 12)))
            self.y = bottom + 18
            ends.append(self.write(name, told(world.saved[name]), "ds-halo"))
            self.y = top
        self.y = max(ends) + 10

    def draw_messages(self, messages: Iterable[tuple[str, str, Any]], manner: str) -> None:
        """Draw one message per row. Messages from hidden nodes and messages to self enter from the side."""
        for source, target, message in messages:
            self._line_styles.add(manner)
            self.y += 24
            head = self.lanes[target], self.y
            aside = head[0] + (-50 if target == self.names[-1] else 50)
            tail = aside if source == target else self.lanes.get(source, aside), self.y
            line = [svg.segment(tail, head, f"ds-line {manner}"), arrowhead(tail, head)]
            middle = min(max((head[0] + tail[0]) / 2, self.gap / 2), WIDTH - self.gap / 2)
            self.drawn += [
                svg.group(line, "ds-calm"),
                svg.text(middle, self.y - 6, self.said[message], "ds-small ds-halo ds-m"),
            ]
        if messages:
            self.y += 10

    def finish(self) -> Drawing:
        """Return the drawing, with the lanes behind it."""
        lanes = [svg.segment((x, 26), (x, self.y + 4), "ds-thin") for x in self.lanes.values()]
        if "ds-dash" in self._line_styles:
            self.y += 22
            self.drawn.append(svg.text(WIDTH / 2, self.y, "dashed: still in flight", "ds-small ds-soft ds-m"))
        return Drawing(WIDTH, self.y + 8, (svg.group(lanes, "ds-faint"), *self.drawn), "System state", 12)
