"""Space-time diagrams of the messages in a run. Time runs down the page, so that a diagram fits on a phone.

Theory of operation
-------------------
Each node has a lane and each message is an arrow (Lamport, *Communications of the ACM* 21(7), 1978, figure 1).
:mod:`~distlib.figures.spacetime_filter` removes uninformative events. The rest are drawn in order and spaced in
proportion to the time between them, except that a minimum gap keeps them distinguishable and long waits are compressed.
If the labels don't fit, the whole diagram is stretched vertically.

Kinds of event are distinguished primarily by shape, and also by colour. The legend lists only the symbols in use.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise
from typing import Any

from distlib import _hooks
from distlib.figures import _spacetime_words, svg
from distlib.figures.figure import Figure
from distlib.figures.labels import Box, Label, Place, place
from distlib.figures.spacetime_filter import Arrow, Band, _trigger, arrows, bands, in_words, labels, marks, who_matters
from distlib.figures.spacetime_model import Partition, Period, downtimes, partitions
from distlib.figures.spacetime_symbols import arrowhead, cross, sample, sign
from distlib.figures.svg import Drawing, Point, text_width
from distlib.runtimes._lasso import Lasso
from distlib.runtimes.run import Run
from distlib.runtimes.trace import Event, Kind, Trace

MOST_ARROWS = 40
MARGIN = 38.0  # left margin for the time axis, in pixels
TOP = 46.0  # top margin for the node names, in pixels
TEXT = 12  # font size in pixels
ROOM = 13.5  # space reserved for a line of text, in pixels
ROW = 22.0  # average distance between consecutive events, in pixels
LONGEST_WAIT = 55.0  # pixels
NEAR = 13.0  # minimum distance between two events on one lane, in pixels
STUB = 30.0  # length in pixels of an arrow that enters from the side
NARROWEST_GAP = 100.0  # pixels between lanes, below which they don't make way for such an arrow
STRETCHES = (1.0, 1.2, 1.5)
FAULT = 30.0  # extra height, in pixels, that is worth paying to avoid one label collision
UNITS = ((0.1, "s", 1.0), (1e-4, "ms", 1e3), (0.0, "µs", 1e6))  # minimum tick interval, unit, units per second


@_hooks.SPACETIME.attach
def spacetime(
    run: Any,
    caption: str,
    *,
    names: Sequence[str] | None = None,
    start_seconds: float | None = None,
    end_seconds: float | None = None,
    message_label: Callable[[Any], str] | None = None,
    node_label: Callable[[Any], str | tuple[str, str]] = lambda node: node.label(),
    alt: str | None = None,
    width: float = 385,
    identifier: str | None = None,
    every_step: bool = False,
) -> Figure:
    """Draw a space-time diagram, with a lane for each node, an arrow for each message, and time running downwards.

    Parameters
    ----------
    run : Run or Trace
        What to draw: a run, a trace from an exploration, or anything else with a ``trace`` attribute. In a
        counterexample to an `eventually` claim, the cycle that repeats forever is shaded.
    caption : str
        The text under the diagram.
    names : sequence of str or None
        The nodes that get a lane, from left to right. Messages from other nodes come in from the side, with their
        sender's name. By default every node gets a lane, except nodes that only send one message and have no message
        handler.
    start_seconds, end_seconds : float or None
        The part of the run to draw. For a trace from an exploration, these count steps.
    message_label : callable or None
        Takes a message and returns the text for its arrow. By default the message is abbreviated to fit.
    node_label : callable
        Takes a node and returns the text beside its lane. By default it calls :meth:`~distlib.node.Node.label`.
    alt : str or None
        A summary for readers who can't see the diagram. By default it gives the nodes' final states. A screen reader
        goes on to read the drawn events in order.
    width : float
        The width in pixels. The default fits a phone and has room for three or four lanes.
    identifier : str or None
        The figure's ``id`` in the page.
    every_step : bool
        If true, timers that fire without sending a message are drawn as well. They always are if a run has no messages.

    Returns
    -------
    Figure
        The diagram.

    Raises
    ------
    ValueError
        If the chosen part has nothing to draw, or more than 40 messages.

    Examples
    --------
    >>> from distlib import simulate, spacetime
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> run = simulate(tpc.banks(2), seed=1)
    >>> spacetime(run, "A transfer commits.", names=["p1", "p2"])
    [Figure: Final state: p1 committed, p2 committed.]
    """
    trace = getattr(run, "trace", run)
    if not isinstance(trace, Trace):
        raise TypeError(f"`run` must be a run, or a trace such as `found.violations[…]`, got {type(run).__name__}")
    if not trace:
        raise ValueError("`run` has no recorded events. Was it simulated with `record=False`?")
    start = trace[0].time_seconds if start_seconds is None else start_seconds
    end = trace[-1].time_seconds if end_seconds is None else end_seconds
    shown = tuple(names or who_matters(trace) or trace.names)
    if not set(shown) <= set(trace.names):
        raise ValueError(f"`names` must be chosen from {list(trace.names)}, got {list(shown)}")
    told = arrows(trace, shown, start, end)
    if len(told) > MOST_ARROWS:
        late = sorted(arrow.end.time_seconds for arrow in told)[-MOST_ARROWS // 2]  # a counterexample fails at its end
        interval = f"start_seconds={late:.10g}" + ("" if end_seconds is None else f", end_seconds={end:.10g}")
        raise ValueError(
            f"`run` has {len(told)} messages to draw, but a diagram has room for {MOST_ARROWS}. Choose an interval, "
            f"such as the last part, with {interval}"
        )
    marked = marks(trace, shown)
    is_whole = names is None and start_seconds is None and end_seconds is None
    # A cycle may consist of timers alone, and so may a whole run.
    every_step = every_step or isinstance(trace, Lasso) or (is_whole and not told)
    if every_step:
        seen = {cause.number for arrow in told if (cause := _trigger(trace, arrow.send))}
        marked += [event for event in trace.of(Kind.TIMER) if event.node in shown and event.number not in seen]
    if not (told or is_whole or (every_step and marked)):
        raise ValueError(f"`run` has no message to draw for {list(shown)} between {start:g} and {end:g}")
    lasting, walls = bands(trace, shown, node_label), partitions(trace)
    periods = [period for period in downtimes(trace) if period.node in shown]
    moments = [arrow.end for arrow in told] + [arrow.send for arrow in told if arrow.send.node in shown] + marked
    moments += [timer for arrow in told if arrow.send.node in shown and (timer := _timer_before_save(trace, arrow))]
    things: list[Band | Period | Partition] = [*lasting, *periods, *walls]
    moments += [event for one in things for event in (one.start, one.end) if event is not None]
    moments += trace.of(Kind.START) if is_whole and not told else ()
    drawn = {event.number: event for event in moments if start <= event.time_seconds <= end}
    events = [drawn[number] for number in sorted(drawn)]

    gap = (width - MARGIN) / len(shown)
    said = labels((arrow.send.value for arrow in told), lambda words: 2 * half_width(words) < gap - 12)
    if message_label is not None:
        said = {message: message_label(message) for message in said}
    is_simulated = isinstance(run, Run)  # Its times are seconds, even if all of them are whole.
    outside = _room_outside(told, said, shown, width)
    tries = []
    for stretch in STRETCHES:
        heights = _heights(events, told, shown, stretch)
        sheet = Sheet(trace, shown, width, events, heights, _is_simulated=is_simulated, _outside=outside)
        sheet._draw_cycle()
        sheet.draw_lanes(periods)
        for band in lasting:
            sheet.draw_band(band)
        for wall in walls:
            sheet.draw_wall(wall)
        sheet.draw_axis()
        sheet.draw_arrows(told, said)
        for mark in marked:
            if mark.number in drawn:
                sheet.draw_mark(mark)
        tries.append(sheet.finish())
        if not tries[-1][0]:
            break
    _, drawing = min(tries, key=lambda found: FAULT * found[0] + found[1].height)
    alt = alt or in_words(trace, shown, lasting, end) + _cycle_in_words(trace)
    sentences = [
        *_spacetime_words.of_arrows(trace, told, said),
        *_spacetime_words.of_marks([mark for mark in marked if mark.number in drawn]),
        *_spacetime_words.of_bands(lasting, start),
        *_spacetime_words.of_partitions(walls, shown, start),
    ]
    drawing = replace(drawing, description=_spacetime_words.in_order(sentences, end))
    return Figure(drawing, alt=alt, caption=caption, identifier=identifier)


def _cycle_in_words(trace: Trace) -> str:
    """Return a sentence for the alternative text that says which steps repeat, if the trace has a cycle."""
    if not isinstance(trace, Lasso) or not trace.cycle_steps:
        return ""
    first, last = trace.stem_steps + 1, trace.stem_steps + trace.cycle_steps
    return f" Step {first} repeats forever." if first == last else f" Steps {first} to {last} repeat forever."


def half_width(words: str) -> float:
    """Return half the width of a label, including its padding."""
    return text_width(words, ROOM) / 2 + 2


def _pace(events: Sequence[Event]) -> float:
    """Return the vertical scale in pixels per second, after capping the height of the longest waits."""
    waits = sorted((later.time_seconds - event.time_seconds for event, later in pairwise(events)), reverse=True)
    waits = [wait for wait in waits if wait > 0]
    for cut in range(len(waits)):
        pace = (ROW * len(waits) - LONGEST_WAIT * cut) / sum(waits[cut:])
        if pace * waits[cut] <= LONGEST_WAIT:
            return pace
    return 0.0


def _comes_in(arrow: Arrow, names: Sequence[str]) -> bool:
    """Return whether a message enters from the side, because its sender has no lane or is also its receiver."""
    return arrow.send.node not in names or arrow.send.node == arrow.end.node


def _room_outside(told: Sequence[Arrow], said: Mapping[Any, str], names: Sequence[str], width: float) -> float:
    """Return the room for messages to enter the last lane from outside, where no arrow crosses their labels, or 0."""
    sends = [arrow.send for arrow in told if arrow.end.node == names[-1] and _comes_in(arrow, names)]
    labelled = [STUB + 2 * half_width(said[send.value]) for send in sends]
    room = max([0.0, *labelled, *(7 + 2 * half_width(f"from {send.node}") for send in sends)])
    return room if width - MARGIN - room >= NARROWEST_GAP * (len(names) - 0.57) else 0.0


def _timer_before_save(trace: Trace, arrow: Arrow) -> Event | None:
    """Return the timer that caused a message, if the node saved something in between."""
    cause = _trigger(trace, arrow.send)
    if cause is None or cause.kind is not Kind.TIMER:
        return None
    between = (trace[number] for number in range(cause.number, arrow.send.number))
    return cause if any(event.kind is Kind.SAVE and event.node == cause.node for event in between) else None


def _heights(events: Sequence[Event], told: Sequence[Arrow], names: Sequence[str], stretch: float) -> dict[int, float]:
    """Return the y coordinate of each event, keyed by event number."""
    pace, near = _pace(events), NEAR * stretch
    sent = {arrow.end.number: arrow.send.number for arrow in told}
    from_the_side = {arrow.end.number for arrow in told if _comes_in(arrow, names)}
    heights: dict[int, float] = {}
    latest: dict[str, float] = defaultdict(float)
    written: dict[str, float] = defaultdict(float)
    bursts: dict[Any, float] = {}
    y = TOP
    for before, event in pairwise([events[0], *events]):
        y += min(pace * (event.time_seconds - before.time_seconds), LONGEST_WAIT) * stretch
        if event.kind in (Kind.SEND, Kind.INVOKE, Kind.COMPLETE):  # no gap is needed, except after a disk write
            y = max(y, written[event.node] + NEAR)
        else:
            y = max(y, latest[event.node] + near, heights.get(sent.get(event.number, -1), 0) + near)
        if event.number in from_the_side:  # its label needs two lines of its own, one of them for the sender
            y = max(y, TOP + ROOM, max(latest.values()) + near + ROOM + 4)
        if event.kind is Kind.SAVE:
            written[event.node] = y
        y = round(y, 1)  # floating-point noise must not affect label placement
        latest[event.node] = heights[event.number] = y
        if event.kind is Kind.SEND:  # messages sent together start at one point, even if the first is lost
            heights[event.number] = bursts.setdefault((event.node, event.cause, written[event.node]), y)
    return heights


@dataclass
class Sheet:
    """A diagram under construction, with its coordinates, its layers and the labels still to be placed."""

    trace: Trace
    names: tuple[str, ...]
    width: float
    events: Sequence[Event]
    heights: dict[int, float]
    back: list[str] = field(default_factory=list)
    front: list[str] = field(default_factory=list)
    labels: list[Label] = field(default_factory=list)
    boxes: list[Box] = field(default_factory=list)
    lines: list[tuple[Point, Point]] = field(default_factory=list)
    legend: dict[str, str] = field(default_factory=dict)
    _is_simulated: bool = False
    _outside: float = 0.0

    def __post_init__(self) -> None:
        self.bottom = max(self.heights.values()) + 18
        across, count = self.width - MARGIN, len(self.names)
        self.gap = min(across / count, (across - self._outside) / (count - 0.57))
        # Labels prefer the right of a lane, so leave more room after the last lane than before the first.
        self.lanes = {name: MARGIN + self.gap * (index + 0.43) for index, name in enumerate(self.names)}
        self.pace = _pace(self.events)
        in_steps = self.trace._counts_steps and not self._is_simulated
        self.tick_seconds = 1.0 if in_steps or not self.pace else svg.ticks(0, 200 / self.pace, 5)[1]
        _, self.unit, self.per_second = next(row for row in UNITS if self.tick_seconds >= row[0])
        if in_steps:
            self.unit, self.per_second = "step", 1.0

    def at(self, event: Event | None) -> float:
        """Return the y coordinate of an event. Events outside the diagram are clamped to its edge."""
        if event is None or event.time_seconds > self.events[-1].time_seconds:
            return self.bottom
        return self.heights.get(event.number, TOP - 14)

    def when(self, *events: Event) -> str:
        """Format the times of the given events for a tooltip."""
        return " to ".join(f"{event.time_seconds * self.per_second:.4g}" for event in events) + f" ({self.unit})"

    def say(self, words: str, places: Iterable[Place], css: str = "") -> None:
        """Add a label with its candidate positions, discarding those where it would be clipped."""
        half = text_width(words, TEXT) / 2
        inside = [at for at in places if half <= at.x <= self.width - half]
        self.labels.append(Label(words, inside, f"ds-small ds-halo ds-clear {css}".strip(), ROOM))

    def say_beside(self, words: str, x: float, heights: Iterable[float], css: str) -> None:
        """Add a label beside a lane, preferring the right side and the earliest of `heights`."""
        away = half_width(words) + 8
        places = enumerate((side, y) for y in heights for side in (1, -1))
        self.say(words, [Place(x + side * away, y, number) for number, (side, y) in places], css)

    def draw_lanes(self, periods: Sequence[Period]) -> None:
        """Draw the lanes with their names, dotted where a node is down."""
        for name, x in self.lanes.items():
            parts, y = [], TOP - 14
            for period in periods:
                if period.node == name:
                    start, end = self.at(period.start), self.at(period.end)
                    parts.append(svg.segment((x, y), (x, start), "ds-line"))
                    parts.append(svg.segment((x, start), (x, end), "ds-thin ds-dots"))
                    y = end
            parts.append(svg.segment((x, y), (x, self.bottom), "ds-line"))
            self.back.append(svg.group(parts, "ds-calm"))
            self.front.append(svg.text(x, 18, name, "ds-strong ds-m"))
            self.lines.append(((x, 0), (x, self.bottom)))

    def _draw_cycle(self) -> None:
        """Shade the steps that repeat forever, with an arrow from their end back to their beginning."""
        trace = self.trace
        repeated = [self.at(event) for event in self.events if isinstance(trace, Lasso) and trace.repeats(event)]
        if not repeated:
            return
        top, bottom, right = min(repeated) - NEAR / 2, self.bottom - 4, self.width - 3
        shade = svg.rectangle(MARGIN, top, self.width - MARGIN, self.bottom - top, "ds-tint")
        loop = [(right - 12, bottom), (right, bottom), (right, top + 5), (right - 14, top + 5)]
        self.back.append(svg.group([shade, svg.path(loop, "ds-line"), arrowhead(loop[2], loop[3])], "ds-accent"))
        self.legend["repeats forever"] = svg.group([svg.rectangle(2, -6, 20, 12, "ds-tint")], "ds-accent")

    def draw_band(self, band: Band) -> None:
        """Draw a state, operation or pause as a bar on its node's lane."""
        x, start, end = self.lanes[band.node], self.at(band.start), self.at(band.end)
        if end - start < 1:
            return
        shape = [svg.rectangle(x - 6, start, 12, end - start, css, corner=3) for css in ("ds-open", "ds-tint")]
        self.back.append(svg.group(shape, f"ds-{band.tone}", tooltip=band.words))
        self.boxes.append(Box(x - 6, start, x + 6, end))
        heights = range(10, max(12, min(int(end - start), 60)), 6)
        self.say_beside(band.words, x, [start + down for down in heights], f"ds-{band.tone}")

    def draw_wall(self, wall: Partition) -> None:
        """Draw a network partition as a wall between adjacent lanes."""
        start, end = self.at(wall.start), self.at(wall.end)
        for (name, x), (other, far) in pairwise(self.lanes.items()):
            if {(name, other), (other, name)} & wall.pairs and start < end:
                middle, manner = (x + far) / 2, "ds-line ds-bold ds-long"
                self.back.append(svg.group([svg.segment((middle, start), (middle, end), manner)], "ds-wait"))
                self.legend["partition"] = svg.group([svg.segment((12, -7), (12, 7), manner)], "ds-wait")

    def draw_axis(self) -> None:
        """Draw the time axis on the left, and break the lanes wherever a long wait is compressed."""
        times: dict[float, float] = {}
        step = self.tick_seconds
        for event, later in pairwise(self.events):
            near, far = self.heights[event.number], self.heights[later.number]
            begin, wait = event.time_seconds, later.time_seconds - event.time_seconds
            if wait * self.pace > 1.5 * LONGEST_WAIT and far - near > NEAR:
                self.back.append(svg.rectangle(MARGIN, (near + far) / 2 - 4, self.width - MARGIN, 8, "ds-blank"))
                times[round(later.time_seconds / step, 1) * step] = far
                continue
            number = -(-begin // step)
            while number * step <= begin + wait:
                times.setdefault(number * step, near + (far - near) * ((number * step - begin) / wait if wait else 0))
                number += 1
        previous, rules = 0.0, []
        shown = [svg.text(MARGIN - 6, TOP - 12, self.unit, "ds-small ds-e")]
        for label, y in zip(svg.tick_labels([time * self.per_second for time in times]), times.values(), strict=True):
            if y - previous >= 16:
                rules.append(svg.segment((MARGIN, y), (self.width, y), "ds-grid"))
                right = max(MARGIN - 6, round(text_width(label, TEXT) + 1, 1))  # so that long labels aren't clipped
                shown.append(svg.text(right, y + 4, label, "ds-small ds-e"))
                previous = y
        self.back.insert(0, svg.group(rules, "ds-faint"))
        self.front.append(svg.group(shown, "ds-soft"))
        self.boxes.append(Box(0, 0, MARGIN - 4, self.bottom))

    def draw_arrows(self, told: Sequence[Arrow], said: Mapping[Any, str]) -> None:
        """Draw the messages. A message broadcast to several nodes is labelled only once."""
        places: dict[tuple[str, str, int | None], list[Place]] = defaultdict(list)
        for arrow in told:
            tail, head = self.draw_arrow(arrow)
            words, line = said[arrow.send.value], len(self.lines) - 1
            if words and arrow.times > 1:
                words = f"{arrow.times} × {words}"
            if self.comes_in(arrow):
                side = 1 if tail[0] > head[0] else -1
                self._write_at(f"from {arrow.send.node}", (head[0] + 7 * side, tail[1] - ROOM), side, "ds-soft")
                self._write_at(words, tail, side, "")
            if self.comes_in(arrow) or not words:
                continue
            span = max(1, round(abs(head[0] - tail[0]) / self.gap))
            for share in (step / 16 for step in range(3, 14)):
                x, y = tail[0] + share * (head[0] - tail[0]), tail[1] + share * (head[1] - tail[1])
                cost = 10 * abs((share * span) % 1 - 0.5) + 3 * abs(share - 0.5)  # prefer the midpoint between lanes
                spots = [Place(x, y, cost, line), Place(x, y - 14, cost + 8, line)]
                places[words, arrow.send.node, arrow.send.cause] += spots
        for (words, *_), found in places.items():
            self.say(words, found)

    def _write_at(self, words: str, start: Point, side: int, css: str) -> None:
        """Write a label to one side of a point. Unlike the labels that `finish` places, it is never left out."""
        if words:
            half = half_width(words)
            x, y = min(max(start[0] + side * half, half), self.width - half), start[1]
            self.front.append(svg.text(x, y + 4, words, f"ds-small ds-halo ds-m {css}".strip()))
            self.boxes.append(Box(x - half, y - ROOM / 2, x + half, y + ROOM / 2))

    def comes_in(self, arrow: Arrow) -> bool:
        """Return whether a message enters from the side."""
        return _comes_in(arrow, self.names)

    def draw_arrow(self, arrow: Arrow) -> tuple[Point, Point]:
        """Draw one message, and return the start and end points of its arrow."""
        source = None if self.comes_in(arrow) else self.lanes[arrow.send.node]
        target = self.lanes[arrow.end.node]
        is_lost = arrow.end.kind is Kind.LOSE
        head = target, self.at(arrow.end)
        if source is None:
            is_cramped = arrow.end.node == self.names[-1] and not self._outside
            tail = target + (-STUB if is_cramped else STUB), head[1] - 8
        else:
            tail = source, self.at(arrow.send)
            if is_lost and arrow.end.note != "down":  # lost in flight: end the arrow midway, between two lanes
                span = max(1, round(abs(target - source) / self.gap))
                share = (span // 2 + 0.5) / span
                head = source + share * (target - source), tail[1] + share * (head[1] - tail[1])
        tone, manner = "ds-bad" if is_lost else "ds-calm", " ds-dash" if arrow.is_copy else ""
        parts = [svg.segment(tail, head, f"ds-line{manner}"), cross(head, 5) if is_lost else arrowhead(tail, head)]
        if source is not None:
            is_timed = (cause := _trigger(self.trace, arrow.send)) is not None and cause.kind is Kind.TIMER
            timer = _timer_before_save(self.trace, arrow)
            parts.append(_clock(tail) if is_timed and not timer else svg.circle(tail, 3, "ds-fill"))
            if timer and timer.number in self.heights:
                parts.append(svg.group([_clock((source, self.at(timer)))], "ds-calm"))
                self.boxes.append(Box(source - 5, self.at(timer) - 5, source + 5, self.at(timer) + 5))
            if is_timed:
                self.legend["timer fires"] = svg.group([_clock((12, 0))], "ds-calm")
        if is_lost:
            self.legend["lost"] = svg.group([svg.segment((0, 0), (18, 0), "ds-line"), cross((19, 0), 5)], "ds-bad")
        if arrow.is_copy:
            self.legend["duplicate"] = sample("ds-calm", manner)
        self.front.append(svg.group(parts, tone, tooltip=f"{arrow.send.value}, {self.when(arrow.send, arrow.end)}"))
        self.lines.append((tail, head))
        back = head[0] + (12 if head[0] < tail[0] else -12)
        self.boxes.append(Box(min(head[0], back), head[1] - 4, max(head[0], back), head[1] + 4))
        return tail, head

    def draw_mark(self, mark: Event) -> None:
        """Draw a save, a crash or a restart."""
        x, y = self.lanes[mark.node], self.at(mark)
        glyph, tone = sign(mark)
        what = f"{mark.kind.value} {'' if mark.value is None else mark.value}".strip()
        self.front.append(svg.group([svg.moved(glyph, (x, y))], tone, tooltip=f"{what}, {self.when(mark)}"))
        self.boxes.append(Box(x - 8, y - 8, x + 8, y + 8))
        if mark.kind is Kind.SAVE:
            words = "saved, not yet flushed" if mark.note == "unforced" else "saved to disk"
            self.legend[words] = svg.group([svg.moved(glyph, (12, 0))], tone)
        elif mark.kind is Kind.TIMER:
            self.legend["timer fires"] = svg.group([_clock((12, 0))], "ds-calm")
            self.say_beside(str(self.trace[mark.number].value), x, (y, y + 8, y - 8, y + 14), tone)
        else:
            words = "crash" if mark.kind is Kind.CRASH else "restart"
            self.say_beside(words, x, (y, y + 8, y - 8, y + 14), tone)

    def finish(self) -> tuple[int, Drawing]:
        """Place the labels, and return the number of collisions and the drawing."""
        faults, written = 0, []
        for label, at in place(self.labels, marks=self.boxes, lines=self.lines):
            if at is None:
                faults += 6
                continue
            box = label.box(at)
            faults += sum(box.overlap(other) > 4 for other in self.boxes)
            faults += sum(box.meets(*line) for index, line in enumerate(self.lines) if index != at.own)
            self.boxes.append(box)
            written.append(svg.text(at.x, at.y + 4, label.content, f"{label.css} ds-m"))
        legend, x, y = [], MARGIN, self.bottom + 18
        for words, glyph in sorted(self.legend.items()):
            if x + 30 + text_width(words, TEXT) > self.width:
                x, y = MARGIN, y + 20
            legend.append(svg.moved(glyph, (x, y)) + svg.text(x + 30, y + 4, words, "ds-small ds-soft"))
            x += text_width(words, TEXT) + 42
        elements = (*self.back, *self.front, *written, *legend)
        return faults, Drawing(self.width, y + 12, elements, "Space-time diagram", TEXT)


def _clock(centre: Point) -> str:
    """Return the symbol for a timer."""
    x, y = centre
    return svg.circle(centre, 4.5, "ds-open") + svg.path([(x, y - 3), centre, (x + 2, y)], "ds-thin")
