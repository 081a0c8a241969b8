"""The lectures' pictures: `graph`, `rows`, `timeline` and `plot`.

Each takes a caption and returns a `Picture`, on which you can draw more. Pictures are never scaled to fit their
contents, so they stay put between steps. Any label may have several lines, and subscripts as in "a₁".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from html import escape
from itertools import cycle
from math import atan2, cos, log, sin
from typing import NamedTuple, Self
from urllib.parse import quote

WIDTH, HEIGHT = 1160, 440
INK, GREY, BLUE, PURPLE = "#1e2238", "#666b7d", "#2458c5", "#8a38b8"
GREEN, AMBER, RED = "#17754a", "#a35f00", "#c4283c"
_DIGITS = str.maketrans("₀₁₂₃₄₅₆₇₈₉", "0123456789")

Point = tuple[float, float]


class Box(NamedTuple):
    """A node of a graph, or a cell of a row. It is tinted with its colour, or filled with it if it is solid."""

    label: str
    colour: str = BLUE
    solid: bool = False


class Arrow(NamedTuple):
    """An arrow between two nodes of a graph, or between two rows."""

    source: str
    target: str
    label: str = ""
    colour: str = INK


class Message(NamedTuple):
    """A message on a timeline. If it doesn't arrive, its arrow is dashed and stops short."""

    source: str
    sent: float
    target: str
    received: float
    label: str = ""
    colour: str = INK
    arrives: bool = True


class Event(NamedTuple):
    """A moment on a node's timeline, drawn as a solid box."""

    node: str
    time: float
    label: str = ""
    colour: str = INK


class Span(NamedTuple):
    """A stretch of a node's timeline, drawn as a tinted bar that covers any earlier one."""

    node: str
    start: float
    end: float
    label: str = ""
    colour: str = BLUE


class Picture:
    """A canvas of 1160 by 440 pixels, with y running downwards. Each method draws on it and returns it."""

    def __init__(self, caption: str) -> None:
        self.caption = caption
        self._shapes: list[str] = []

    def text(self, at: Point, label: str, colour: str = INK, size: int = 28, anchor: str = "middle") -> Self:
        """Write a label with its "start", "middle" or "end" at a point."""
        lines = label.splitlines()
        for number, line in enumerate(lines):
            y = at[1] + size * (0.35 + 1.2 * (number - (len(lines) - 1) / 2))
            style = f"fill='{colour}' font-size='{size}' text-anchor='{anchor}'"
            words = re.sub("([₀-₉]+)([^₀-₉]*)", _subscript, escape(line))
            self._shapes.append(f"<text x='{at[0]:.0f}' y='{y:.0f}' {style}>{words}</text>")
        return self

    def box(self, centre: Point, width: float, height: float, box: Box, size: int = 30) -> Self:
        """Draw a box, with a label of the given size."""
        left, top = centre[0] - width / 2, centre[1] - height / 2
        place = f"x='{left:.0f}' y='{top:.0f}' width='{width:.0f}' height='{height:.0f}'"
        fill = box.colour if box.solid else _tint(box.colour)
        self._shapes.append(f"<rect {place} rx='8' fill='{fill}' stroke='{box.colour}'/>")
        return self.text(centre, box.label, "white" if box.solid else INK, size)

    def line(self, points: Iterable[Point], colour: str = INK, dashed: bool = False, width: int = 3) -> Self:
        """Join the points with straight lines."""
        path = " ".join(f"{x:.0f},{y:.0f}" for x, y in points)
        dashes = " stroke-dasharray='9 7'" if dashed else ""
        self._shapes.append(f"<polyline points='{path}' stroke='{colour}' stroke-width='{width}'{dashes}/>")
        return self

    def circle(self, centre: Point, radius: float, colour: str = INK, solid: bool = False) -> Self:
        """Draw a ring, or a dot if it is solid."""
        style = f"stroke='{colour}' stroke-width='3' fill='{colour if solid else 'none'}'"
        self._shapes.append(f"<circle cx='{centre[0]:.0f}' cy='{centre[1]:.0f}' r='{radius:.0f}' {style}/>")
        return self

    def arrow(self, points: Sequence[Point], colour: str = INK, dashed: bool = False) -> Self:
        """Join the points, and put an arrowhead on the last one."""
        x, y = points[-1]
        angle = _angle(points[-2], points[-1])
        left, right = ((x - 16 * cos(angle + turn), y - 16 * sin(angle + turn)) for turn in (-0.45, 0.45))
        return self.line(points, colour, dashed).line([left, (x, y), right], colour)

    def __repr__(self) -> str:
        return "[Picture]"

    def _repr_html_(self) -> str:
        # JupyterLab removes inline SVG from an untrusted notebook, but shows an image.
        svg = (
            f"<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 {WIDTH} {HEIGHT}' style='background:white' "
            f"font-family='Figtree,Arial,sans-serif' fill='none' stroke-width='2'>{''.join(self._shapes)}</svg>"
        )
        address = "data:image/svg+xml," + quote(svg, safe=" '=/:,")
        caption = escape(self.caption).replace("\n", "<br>")
        caption = re.sub("[₀-₉]+", lambda found: f"<sub>{found[0].translate(_DIGITS)}</sub>", caption)
        return f'<figure><img width="760" alt="" src="{address}"><figcaption>{caption}</figcaption></figure>'


def graph(
    caption: str,
    places: Mapping[str, Point],
    arrows: Sequence[Arrow] = (),
    boxes: Mapping[str, Box] | None = None,
    size: Point = (200, 90),
) -> Picture:
    """Draw nodes of one size, centred on `places`. A node shows its name unless it is in `boxes`."""
    picture = Picture(caption)
    for name, place in places.items():
        picture.box(place, *size, (boxes or {}).get(name, Box(name)))
    drawn: set[tuple[str, str]] = set()
    for source, target, label, colour in arrows:
        angle = _angle(places[source], places[target])
        inset = 8 + 0.5 / max(abs(cos(angle)) / size[0], abs(sin(angle)) / size[1])
        aside = 24 if (target, source) in drawn else 0
        drawn.add((source, target))
        start = _moved(places[source], angle, inset, aside)
        end = _moved(places[target], angle, -inset, aside)
        anchor = "middle" if abs(sin(angle)) < 0.1 else "start" if sin(angle) > 0 else "end"
        picture.arrow([start, end], colour)
        picture.text(_moved(_between(start, end), angle, 0, 24), label, colour, 26, anchor)
    return picture


def rows(
    caption: str,
    cells: Mapping[str, Sequence[Box | str | None]],
    headings: Sequence[object],
    arrows: Sequence[Arrow] = (),
    remarks: Mapping[str, str] | None = None,
    cell_width: float = 90,
) -> Picture:
    """Draw named rows of cells, with one column per heading, and with arrows and remarks on their right.

    A cell of None is a gap. A remark that starts with "✗" is red.
    """
    picture = Picture(caption)
    gap = min(130, (HEIGHT - 44) / len(cells))
    left, right = 280, 280 + cell_width * len(headings)
    heights = {name: 40 + gap * (row + 0.5) for row, name in enumerate(cells)}
    box_height = min(76, gap - 12)
    for column, heading in enumerate(headings):
        picture.text((left + cell_width * (column + 0.5), 22), str(heading), GREY, 26)
    for name, y in heights.items():
        picture.text((left - 20, y), name, anchor="end")
        picture.line([(left, y + box_height / 2 + 5), (right, y + box_height / 2 + 5)], GREY, width=1)
        for column, cell in enumerate(cells[name]):
            if cell is not None:
                box = Box(cell) if isinstance(cell, str) else cell
                picture.box((left + cell_width * (column + 0.5), y), cell_width - 8, box_height, box, 32)
    for name, remark in (remarks or {}).items():
        picture.text((right + 75, heights[name]), remark, RED if remark.startswith("✗") else GREEN, anchor="start")
    for source, target, label, colour in arrows:
        start, end = heights[source], heights[target]
        picture.arrow([(right + 10, start), (right + 55, start), (right + 55, end), (right + 10, end)], colour)
        picture.text((right + 75, start + (gap if end > start else -gap) / 2), label, colour, anchor="start")
    return picture


def timeline(
    caption: str, names: Sequence[str], items: Sequence[Message | Event | Span], duration: float = 10
) -> Picture:
    """Draw a line for each node, with time running to the right from 0 (at x = 180) to `duration` (at x = 1140)."""
    picture = Picture(caption).text((1150, 422), "time", GREY, 24, "end")
    gap = 330 / max(1, len(names) - 1)
    spans = [item for item in items if isinstance(item, Span)]
    events = [item for item in items if isinstance(item, Event)]

    def place(node: str, time: float) -> Point:
        return 180 + 960 * time / duration, 45 + gap * names.index(node)

    def edge(node: str, time: float, towards: str) -> Point:
        """Return where a message touches a node's line, or the box that covers the line."""
        x, y = place(node, time)
        in_span = any(span.node == node and span.start <= time <= span.end for span in spans)
        at_event = any((event.node, event.time) == (node, time) for event in events)
        inset = 24 if in_span or at_event else 0
        return x, y + (inset if names.index(towards) > names.index(node) else -inset)

    for name in names:
        x, y = place(name, 0)
        picture.text((x - 16, y), name, anchor="end").arrow([(x, y), (WIDTH - 2, y)], GREY)
    for span in spans:
        start, end = place(span.node, span.start), place(span.node, span.end)
        picture.box(_between(start, end), end[0] - start[0], 44, Box("", span.colour))
        picture.text((start[0] + 10, start[1]), span.label, size=26, anchor="start")
    for node, time, label, colour in events:
        picture.box(place(node, time), 20 + 13 * len(label), 44, Box(label, colour, solid=True), 24)
    for message in (item for item in items if isinstance(item, Message)):
        start = edge(message.source, message.sent, message.target)
        end = edge(message.target, message.received, message.source)
        tip = end if message.arrives else _between(start, end, 0.7)
        picture.arrow([start, tip], message.colour, dashed=not message.arrives)
        lines_apart = abs(names.index(message.source) - names.index(message.target))
        x, y = _between(start, end, 0.4 / lines_apart)
        picture.text((x + 14, y + (-14 if end[1] > start[1] else 14)), message.label, message.colour, 26, "start")
    return picture


class Axis(NamedTuple):
    """An axis of a plot, which runs from its first tick to its last."""

    label: str
    ticks: Sequence[float]
    logarithmic: bool = False

    def fraction(self, value: float) -> float:
        """Return how far a value is from the first tick (0) to the last (1)."""
        first, last = self.ticks[0], self.ticks[-1]
        return log(value / first, last / first) if self.logarithmic else (value - first) / (last - first)


def plot(caption: str, x_axis: Axis, y_axis: Axis, curves: Mapping[str, Sequence[Point]]) -> Picture:
    """Draw curves, each named at its last point. Curves of up to twelve points also get dots."""
    picture = Picture(caption).text((510, 420), x_axis.label).text((20, 20), y_axis.label, anchor="start")

    def place(x: float, y: float) -> Point:
        return 120 + 780 * x_axis.fraction(x), 355 - 290 * y_axis.fraction(y)

    for tick in x_axis.ticks:
        picture.text((place(tick, y_axis.ticks[0])[0], 382), f"{tick:,g}", GREY, 24)
    for tick in y_axis.ticks:
        start, end = place(x_axis.ticks[0], tick), place(x_axis.ticks[-1], tick)
        picture.line([start, end], _tint(GREY)).text((105, start[1]), f"{tick:,g}", GREY, 24, "end")
    for (name, curve), colour in zip(curves.items(), cycle([BLUE, RED, GREEN, PURPLE, AMBER])):
        points = [place(x, y) for x, y in curve]
        picture.line(points, colour, width=4).text((points[-1][0] + 18, points[-1][1]), name, colour, anchor="start")
        if len(points) <= 12:
            for point in points:
                picture.circle(point, 5, colour, solid=True)
    return picture


def _subscript(found: re.Match[str]) -> str:
    """Lower some digits and raise the text after them. A font's own subscripts are too small for a hall."""
    return f"<tspan dy='8' font-size='24'>{found[1].translate(_DIGITS)}</tspan><tspan dy='-8'>{found[2]}</tspan>"


def _tint(colour: str) -> str:
    return "#" + bytes(255 - (255 - channel) // 6 for channel in bytes.fromhex(colour[1:])).hex()


def _angle(start: Point, end: Point) -> float:
    return atan2(end[1] - start[1], end[0] - start[0])


def _between(start: Point, end: Point, fraction: float = 0.5) -> Point:
    return start[0] + fraction * (end[0] - start[0]), start[1] + fraction * (end[1] - start[1])


def _moved(point: Point, angle: float, ahead: float, left: float) -> Point:
    return point[0] + ahead * cos(angle) + left * sin(angle), point[1] + ahead * sin(angle) - left * cos(angle)
