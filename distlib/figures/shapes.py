"""Pictures of structures: a ring, a small graph and rows of boxes. They take plain data, and know no protocol.

Theory of operation
-------------------
As in :meth:`~distlib.node.Node.label`, a label is a text, or a pair of a text and a tone. Each tone has an outline of
its own as well as a colour, so that a picture can be read in grey:

- ``"accent"`` is thick and shaded, and ``"good"`` is shaded;
- ``"bad"`` is double, ``"wait"`` is dashed, and ``"calm"`` is dotted.

A picture is as wide as a phone, unless its boxes need more room, in which case it scrolls sideways there. Text is never
shrunk or left out, so labels that would cover each other are refused.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping, Sequence
from itertools import combinations, islice, pairwise
from math import atan2, cos, dist, hypot, sin, tau
from typing import Any, TypeVar

from distlib.figures import svg
from distlib.figures._handles import handle
from distlib.figures.figure import Figure
from distlib.figures.labels import Box
from distlib.figures.svg import Drawing, Point, text_width

_Item = TypeVar("_Item")
_WIDTH = 360.0  # pixels
_LINE = 16.0  # the height of a line of text, in pixels
_RADIUS = 118.0  # of a ring, in pixels
_ROW = 76.0  # the height of one unit of a graph, in pixels
_ROUNDING = 1e-6  # pixels
_STROKES = {
    "": "ds-thin", "good": "ds-line", "accent": "ds-line ds-heavy", "bad": "ds-line ds-heavy",
    "wait": "ds-line ds-dash", "calm": "ds-line ds-dots",
}  # fmt: skip


def ring(
    members: Mapping[Any, Any],
    caption: str,
    *,
    alt: str,
    size: float = 1,
    keys: Mapping[Any, Any] | None = None,
    arcs: Iterable[tuple[float, float, str]] = (),
    arrows: Iterable[Sequence[Any]] = (),
    legend: Mapping[str, str] | None = None,
    drag: Mapping[str, Any] | None = None,
) -> Figure:
    """Draw a ring, whose positions run clockwise from 0 at the top.

    Parameters
    ----------
    members : mapping
        The label at each position, for at most 20 members. A label is a text or a pair ``(text, tone)``, where the
        tone is "accent", "good", "bad", "wait" or "calm".
    caption : str
        The text under the picture.
    alt : str
        What the picture shows, for readers who can't see it.
    size : float
        The length of one turn, such as ``2**64`` for hashes.
    keys : mapping or None
        The label at each position, for at most 100 small marks inside the ring. Most texts should be empty.
    arcs : iterable of (start, end, tone)
        The stretches to highlight, clockwise. One that ends where it starts is the whole ring.
    arrows : iterable of (start, end) or (start, end, label)
        At most 40 arrows across the ring, between different positions.
    legend : mapping or None
        The meaning of each tone.
    drag : mapping or None
        The position of each dial's handle, by the dial's name. The reader can then drag or click on the ring.

    Returns
    -------
    Figure
        The picture.

    Examples
    --------
    >>> from distlib.figures.shapes import ring
    >>> ring({1: "A", 5: ("B", "accent")}, "A ring.", size=8, keys={3: "k"}, alt="B owns k.")
    [Figure: B owns k.]
    """

    def turn(position: float) -> float:
        if not 0 <= position < size:
            raise ValueError(f"a position must be at least 0 and less than `size`, which is {size}, got {position}")
        return position / size % 1  # rounding can make the largest hash a whole turn

    canvas = _Canvas()
    canvas.back.append(svg.circle(_on_ring(0, 0), _RADIUS, "ds-thin ds-soft"))
    for start, end, tone in _at_most(40, arcs, "arcs"):
        length = (turn(end) - turn(start)) % 1 or 1
        steps = 1 + round(72 * length)
        canvas.line([_on_ring(turn(start) + length * step / steps) for step in range(steps + 1)], ("", tone))
    positions = sorted(_at_most(20, members, "members"))
    sizes = [_size_of(members[position]) for position in positions]
    for position, box in zip(positions, _outside([*map(turn, positions)], sizes), strict=True):
        canvas.back.append(svg.segment(_on_ring(turn(position)), _centre(box), "ds-thin ds-soft"))
        canvas.ends.append(_around(_on_ring(turn(position)), (10, 10)))
        canvas.front.append(svg.circle(_on_ring(turn(position)), 4, "ds-fill"))
        canvas.box(box, members[position], corner=12)
    for position, label in _at_most(100, (keys or {}).items(), "keys"):
        text, tone = _read_label(label)
        canvas.mark(_on_ring(turn(position), _RADIUS - 12), tone)
        depths = range(26, 40 + round(min(text_width(text) / 2, _RADIUS)), 4)
        centres = [_on_ring(turn(position) + aside, _RADIUS - depth) for aside in (0, 0.02, -0.02) for depth in depths]
        canvas.labels.append((text, tone, centres, ()))
    for start, end, *label in _at_most(40, _with_labels(arrows), "arrows"):
        if start == end:
            raise ValueError(f"an arrow must join two different positions, got {start} twice")
        tail, head = _on_ring(turn(start), _RADIUS - 5), _on_ring(turn(end), _RADIUS - 5)
        inwards = _between(_between(tail, head, 0.5), _on_ring(0, 0), 0.5)
        canvas.line(_curve(tail, inwards, head), *label, has_head=True)
    for dial, position in (drag or {}).items():
        canvas.handle(dial, _around(_on_ring(turn(position), _RADIUS - 6), (18, 18)))
    return Figure(canvas.finish("Ring", legend, 2 * _RADIUS + 96), alt=alt, caption=caption)


def graph(
    places: Mapping[Any, Point],
    edges: Iterable[Sequence[Any]],
    caption: str,
    *,
    alt: str,
    labels: Mapping[Any, Any] | None = None,
    directed: bool = True,
    legend: Mapping[str, str] | None = None,
    drag: Mapping[str, Any] | None = None,
) -> Figure:
    """Draw a small graph, such as a state diagram or a tree. An edge bends to avoid other nodes and edges.

    Parameters
    ----------
    places : mapping
        Each node's ``(column, row)``, for at most 32 nodes. The columns are spread over the width, and up to 12 rows
        run downwards. Both may be fractions.
    edges : iterable of (source, target) or (source, target, label)
        At most 64 edges, which may also be a mapping from pairs to labels. A label is as in :func:`ring`.
    caption : str
        The text under the picture.
    alt : str
        What the picture shows, for readers who can't see it.
    labels : mapping or None
        The labels of the nodes that shouldn't just show their names. They may have several lines.
    directed : bool
        Whether the edges have arrowheads.
    legend : mapping or None
        The meaning of each tone.
    drag : mapping or None
        The node that is each dial's handle, by the dial's name. The reader can then click on another node.

    Returns
    -------
    Figure
        The picture.

    Examples
    --------
    >>> from distlib.figures.shapes import graph
    >>> graph({"up": (0, 0), "down": (1, 0)}, [("up", "down", "crash")], "States.", alt="A crash ends being up.")
    [Figure: A crash ends being up.]
    """
    edges, labels = _at_most(64, _with_labels(edges), "edges"), labels or {}
    for name in [*labels, *(name for edge in edges for name in edge[:2])]:
        if name not in places:
            raise ValueError(f"every node must be in `places`, got {name!r}")
    shown = {name: labels.get(name, str(name)) for name in _at_most(32, places, "places")}
    boxes = _on_grid(places, shown)
    canvas = _Canvas()
    for name, box in boxes.items():
        canvas.box(box, shown[name], corner=10)
    routes: list[list[Point]] = []
    for source, target, *label in edges:
        is_two_way = any((target, source) == tuple(edge[:2]) for edge in edges)
        others = [box for name, box in boxes.items() if name not in (source, target)]
        for route in _routes(boxes[source], boxes[target], is_two_way):
            is_inside = all(canvas.left < x < canvas.right for x, _ in route)
            is_blocked = any(box.meets(*piece) for box in others for piece in pairwise(route))
            if len(route) > 3 and is_inside and not is_blocked and route not in routes:
                break
        else:
            raise ValueError(f"there is no room for the edge from {source!r} to {target!r}; change `places`")
        routes.append(route)
        canvas.line(route, *label, has_head=directed)
    for dial, name in (drag or {}).items():
        canvas.handle(dial, boxes[name])
    return Figure(canvas.finish("Graph", legend), alt=alt, caption=caption)


def rows(
    boxes: Mapping[Any, Iterable[Any]],
    caption: str,
    *,
    alt: str,
    columns: Iterable[Any] = (),
    legend: Mapping[str, str] | None = None,
    drag: Mapping[str, Any] | None = None,
) -> Figure:
    """Draw rows of equal boxes, such as logs, quorums or the blocks of a stripe.

    Parameters
    ----------
    boxes : mapping
        Each row's labels by its name, for at most 16 rows of 16 boxes. A label is a text or a pair ``(text, tone)``,
        as in :func:`ring`, and None leaves a gap. Names and texts may have several lines.
    caption : str
        The text under the picture.
    alt : str
        What the picture shows, for readers who can't see it.
    columns : iterable
        The columns' headings.
    legend : mapping or None
        The meaning of each tone.
    drag : mapping or None
        The ``(row name, column index)`` of each dial's handle, by the dial's name. The reader can then drag it.

    Returns
    -------
    Figure
        The picture.

    Examples
    --------
    >>> from distlib.figures.shapes import rows
    >>> rows({"s1": ["a", ("b", "wait")], "s2": ["a"]}, "Two logs.", columns=[1, 2], alt="s2 lacks b.")
    [Figure: s2 lacks b.]
    """
    table = [(str(name), _at_most(16, boxes[name], "boxes")) for name in _at_most(16, boxes, "boxes")]
    headings = [*map(str, _at_most(16, columns, "columns"))]
    sizes = [_size_of(label) for _, row in table for label in row if label is not None]
    names = [_size_of(name) for name, _ in table]
    count = max([1, len(headings), *(len(row) for _, row in table)])
    margin = max((width for width, _ in names), default=0)
    needed = max((width for width, _ in [*sizes, *map(_size_of, headings)]), default=0)
    step = min(max(needed + 12, 52), (_WIDTH - margin) / count)
    step = max(step, needed - 4)
    height = 8 + max((height for _, height in [*sizes, *names]), default=0)
    left = (_WIDTH + margin - count * step) / 2
    canvas = _Canvas()
    for column, heading in enumerate(headings):
        size = _size_of(heading)
        canvas.text(_around((left + (column + 0.5) * step, -size[1] / 2), size), heading, "ds-soft")
    for number, (name, row) in enumerate(table):
        y = height / 2 + number * (height + 8)
        canvas.text(_around((left - margin / 2, y), (margin, height)), name, "ds-strong")
        for column, label in enumerate(row):
            if label is not None:
                canvas.box(_around((left + (column + 0.5) * step, y), (step - 5, height)), label, corner=3)
    for dial, (name, column) in (drag or {}).items():
        y = height / 2 + [*boxes].index(name) * (height + 8)
        canvas.handle(dial, _around((left + (column + 0.5) * step, y), (step - 5, height)))
    return Figure(canvas.finish("Rows of boxes", legend), alt=alt, caption=caption)


class _Canvas:
    """A picture under construction, with its layers and the labels that still need a place."""

    def __init__(self) -> None:
        self.left, self.right = 0.0, _WIDTH
        self.back: list[str] = []
        self.front: list[str] = []
        self.taken: list[Box] = []
        self.ends: list[Box] = []
        self.lines: list[Sequence[Point]] = []
        self.labels: list[tuple[str, str, Sequence[Point], Sequence[Point]]] = []

    def text(self, box: Box, text: str, css: str = "") -> None:
        """Write some lines in the middle of a box."""
        (x, y), lines = _centre(box), text.splitlines()
        first = y + 4.5 - _LINE * (len(lines) - 1) / 2
        self.front += [svg.text(x, first + _LINE * row, line, f"ds-m {css}".strip()) for row, line in enumerate(lines)]
        self.taken.append(box)
        self.widen_for(box)

    def widen_for(self, box: Box) -> None:
        """Move the picture's edges outwards, if a box reaches beyond them."""
        if box.left < self.left - _ROUNDING:
            self.left = box.left - 4
        if box.right > self.right + _ROUNDING:
            self.right = box.right + 4

    def box(self, box: Box, label: Any, corner: float) -> None:
        """Draw a label in a box."""
        text, tone = _read_label(label)
        self.widen_for(box)
        self._room_for(text, [box])
        self.front.append(_outline(box, tone, corner))
        self.text(box, text)

    def mark(self, centre: Point, tone: str) -> None:
        """Draw a small square, which may overlap others."""
        self.taken.append(_around(centre, (12, 12)))  # with room for a label's halo
        self.front.append(_outline(_around(centre, (7, 7)), tone, 0))

    def handle(self, dial: str, box: Box) -> None:
        """Put a dial's handle around a box."""
        self.front.append(handle(dial, Box(box.left - 3, box.top - 3, box.right + 3, box.bottom + 3)))

    def line(self, points: Sequence[Point], label: Any = "", *, has_head: bool = False) -> None:
        """Draw a line through some points. Its label interrupts it, or else stands beside it."""
        text, tone = _read_label(label)
        corners = [*points[:-3:3], points[-3]] if has_head else points
        parts = [svg.path(corners, css) for css in _strokes(tone)]
        if has_head:
            parts.append(_arrowhead(points[-4], points[-1]))
        self.back.append(svg.group(parts, f"ds-{tone or 'ink'}"))
        self.lines.append(corners)
        self.ends += [_around(points[0], (14, 14)), _around(points[-1], (26, 26))]
        if dist(points[0], points[-1]) < 30:  # A label would hide most of a loop.
            self.ends.append(_around(points[len(points) // 2], (20, 10)))
        aside = text_width(text) / 2 + 8
        along = [points[len(points) * tenths // 10] for tenths in (5, 4, 6, 3, 7)]
        offsets = ((0, 0), (0, -14), (0, 14), (aside, 0), (-aside, 0), (0, -24), (0, 24))
        centres = [(x + right, y + down) for right, down in offsets for x, y in along]
        self.labels.append((text, tone, centres, corners))

    def _has_room(self, box: Box) -> bool:
        is_inside = self.left - _ROUNDING <= box.left and box.right <= self.right + _ROUNDING
        return is_inside and not any(box.overlap(other) > 4 for other in self.taken)

    def _room_for(self, text: str, boxes: Iterable[Box]) -> Box:
        """Return the first of these boxes that is free."""
        for box in filter(self._has_room, boxes):
            return box
        raise ValueError(f"there is no room for the label {text!r}; shorten it, move it, or draw fewer things")

    def _place(self, text: str, tone: str, centres: Sequence[Point], own_line: Sequence[Point]) -> None:
        """Write a label at the first of its places where it hides the fewest other lines and ends of lines."""

        def hidden(box: Box) -> int:
            others = (line for line in self.lines if line is not own_line)
            crossed = sum(any(box.meets(*piece) for piece in pairwise(line)) for line in others)
            return crossed + 2 * sum(box.overlap(end) > 0 for end in self.ends)

        boxes = [_around(centre, (text_width(text) + 4, _LINE * len(text.splitlines()))) for centre in centres]
        self.text(self._room_for(text, sorted(boxes, key=hidden)), text, f"ds-halo ds-clear ds-{tone or 'ink'}")

    def finish(self, kind: str, legend: Mapping[str, str] | None, least_height: float = 0) -> Drawing:
        """Place the remaining labels, add the legend, and return the drawing."""
        for text, tone, centres, own_line in self.labels:
            if text:
                self._place(text, tone, centres, own_line)
        heights = [0, least_height, *(y for line in self.lines for _, y in line)]
        heights += [y for box in self.taken for y in (box.top, box.bottom)]
        top, bottom = min(heights) - 4, max(heights) + 8
        for tone, meaning in (legend or {}).items():
            self.widen_for(Box(40, bottom, 40 + text_width(meaning), bottom + _LINE))
            self.front.append(_outline(Box(8, bottom + 4, 32, bottom + 18), _read_label((meaning, tone))[1], 3))
            self.front.append(svg.text(40, bottom + 15, meaning, "ds-soft"))
            bottom += 23
        shift = f'<g transform="translate({svg.number(-self.left)} {svg.number(-top)})">'
        return Drawing(self.right - self.left, bottom - top, (shift, *self.back, *self.front, "</g>"), kind, 13)


def _with_labels(lines: Iterable[Sequence[Any]]) -> Iterable[Sequence[Any]]:
    """Return edges or arrows as sequences that end in their labels, even if they are given as a mapping."""
    return ((*ends, lines[ends]) for ends in lines) if isinstance(lines, Mapping) else lines


def _read_label(label: Any) -> tuple[str, str]:
    """Return a label's text and its tone."""
    if not isinstance(label, tuple):
        return str(label), ""
    if len(label) != 2 or label[1] not in _STROKES:
        raise ValueError(f"a label must be a text, or a pair of a text and one of {[*_STROKES]}, got {label!r}")
    return str(label[0]), label[1]


def _size_of(label: Any) -> Point:
    lines = _read_label(label)[0].split("\n")
    return max(24, *(text_width(line) + 16 for line in lines)), _LINE * len(lines) + 10


def _strokes(tone: str) -> list[str]:
    """Return the classes of a tone's strokes. A double line is a heavy one with a gap drawn along its middle."""
    return [_STROKES[tone], "ds-gap"] if tone == "bad" else [_STROKES[tone]]


def _outline(box: Box, tone: str, corner: float) -> str:
    layers = ["ds-blank", *(["ds-tint"] if tone in ("accent", "good") else []), *_strokes(tone)]
    size = box.right - box.left, box.bottom - box.top
    parts = [svg.rectangle(box.left, box.top, *size, css, corner=corner) for css in layers]
    return svg.group(parts, f"ds-{tone or 'ink'}")


def _arrowhead(tail: Point, tip: Point) -> str:
    angle = atan2(tail[1] - tip[1], tail[0] - tip[0])
    wings = [(tip[0] + 13 * cos(angle + twist), tip[1] + 13 * sin(angle + twist)) for twist in (-0.45, 0.45)]
    return svg.polygon([tip, *wings], "ds-fill")


def _at_most(most: int, items: Iterable[_Item], name: str) -> list[_Item]:
    """Return the items as a list, or refuse them without reading them all."""
    found = [*islice(items, most + 1)]
    if len(found) > most:
        raise ValueError(f"`{name}` must have at most {most} items, or the picture would be too crowded to read")
    return found


def _on_ring(turn: float, radius: float = _RADIUS) -> Point:
    return _WIDTH / 2 + radius * sin(tau * turn), _RADIUS + 48 - radius * cos(tau * turn)


def _outside(turns: list[float], sizes: Sequence[Point]) -> list[Box]:
    """Place boxes around the ring, in order, pushing neighbours apart until they have room."""
    lengths = [hypot(*size) / (tau * (_RADIUS + 27)) for size in sizes]
    for _ in range(400):
        for later in range(len(turns)):
            gap = turns[later] - turns[later - 1] + (1 if later == 0 else 0)
            missing = max(0, (lengths[later - 1] + lengths[later]) / 2 - gap)
            turns[later - 1] -= missing / 2
            turns[later] += missing / 2
    boxes = []
    for turn, (width, height) in zip(turns, sizes, strict=True):
        depth = abs(width * sin(tau * turn)) + abs(height * cos(tau * turn))
        boxes.append(_around(_on_ring(turn, _RADIUS + 14 + depth / 2), (width, height)))
    return boxes


def _on_grid(places: Mapping[Hashable, Point], labels: Mapping[Hashable, Any]) -> dict[Hashable, Box]:
    """Return each node's box, with the columns as far apart as a phone allows, or as the boxes need."""
    if not places:
        return {}
    columns, levels = zip(*places.values(), strict=True)
    if max(levels) - min(levels) > 11:
        raise ValueError(f"`places` must span at most 12 rows, got rows {min(levels)} to {max(levels)}")
    middle, step = (min(columns) + max(columns)) / 2, 220.0
    for name, (column, _) in places.items():
        if column != middle:
            step = min(step, (_WIDTH / 2 - _size_of(labels[name])[0] / 2 - 4) / abs(column - middle))
    for (one, (x, y)), (other, (far, level)) in combinations(places.items(), 2):
        apart = (_size_of(labels[one])[0] + _size_of(labels[other])[0]) / 2
        if y == level and x != far and step * abs(far - x) < apart - 1:
            step = (apart + 30) / abs(far - x)  # with room for an edge
    centres = {name: (_WIDTH / 2 + step * (x - middle), _ROW * (y - min(levels))) for name, (x, y) in places.items()}
    return {name: _around(centre, _size_of(labels[name])) for name, centre in centres.items()}


def _routes(source: Box, target: Box, is_two_way: bool) -> Iterable[list[Point]]:
    """Yield the ways from one box's edge to another's, straightest first."""
    tail, head = _centre(source), _centre(target)
    if source == target:
        turns = [0.5 * step / 32 for step in range(33)]
        for y, reach in ((source.top - 2, -26), (source.bottom + 2, 26)):
            yield [(tail[0] - 11 * cos(tau * turn), y + reach * sin(tau * turn)) for turn in turns]
        return
    x, y = _between(tail, head, 0.5)
    for bend in (36, 72, 108, 144) if is_two_way else (0, 48, -48, 96, -96, 144, -144):
        share = bend / dist(tail, head)
        curve = _curve(tail, (x + share * (head[1] - tail[1]), y - share * (head[0] - tail[0])), head)
        yield [point for point in curve if not any(box.overlap(_around(point, (5, 5))) for box in (source, target))]


def _curve(tail: Point, control: Point, head: Point) -> list[Point]:
    """Return points along a quadratic Bézier curve, a few pixels apart."""
    steps = 2 + round((dist(tail, control) + dist(control, head)) / 3)
    shares = [step / steps for step in range(steps + 1)]
    return [_between(_between(tail, control, share), _between(control, head, share), share) for share in shares]


def _between(one: Point, other: Point, share: float) -> Point:
    return one[0] + share * (other[0] - one[0]), one[1] + share * (other[1] - one[1])


def _around(centre: Point, size: Point) -> Box:
    (x, y), (width, height) = centre, size
    return Box(x - width / 2, y - height / 2, x + width / 2, y + height / 2)


def _centre(box: Box) -> Point:
    return (box.left + box.right) / 2, (box.top + box.bottom) / 2
