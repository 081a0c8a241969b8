"""Space-time diagrams of the messages in a run. Time runs down the page, so that a diagram fits on a phone.

Theory of operation
-------------------
Each node has a lane and each message is an arrow (Lamport, *Communications of the ACM* 21(7), 1978, figure 1).
:mod:`~distlib.figures.spacetime_filter` removes uninformative events. The rest are drawn in order and spaced in
proportion to the time between them, except that a minimum gap keeps them distinguishable and long waits are compressed.
If the labels don't fit, the whole diagram is stretched vertically.

Kinds of event are distinguished primarily by shape, and also by colour. The legend lists only the symbols in use.

A diagram is laid out for a phone, with each label confined to the space between two lanes. In a wide column,
``figure.css`` spreads the same drawing horizontally, and keeps its text and symbols in shape.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import pairwise
from typing import Any

from distlib._cells import hooks
from distlib.figures import _spacetime_marks, _spacetime_words
from distlib.figures._spacetime_marks import Excerpt
from distlib.figures._spacetime_sheet import (
    BESIDE,
    FAULT,
    MARGIN,
    ROW,
    STUB,
    Sheet,
    _comes_in,
    _heights,
    _timer_before_save,
    half_width,
)
from distlib.figures._wrapping import LINE, Block
from distlib.figures.figure import Figure
from distlib.figures.spacetime_filter import Arrow, Band, _trigger, arrows, bands, in_words, labels, marks, who_matters
from distlib.figures.spacetime_model import Partition, Period, downtimes, partitions
from distlib.runtimes._lasso import Lasso
from distlib.runtimes.run import Run
from distlib.runtimes.trace import Kind, Trace

MOST_ARROWS = 40
NARROWEST_GAP = 100.0  # pixels between lanes, below which they don't make way for such an arrow
STRETCHES = (1.0, 1.2, 1.5)


@hooks.SPACETIME.attach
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
        counterexample to an `eventually` claim, the cycle that repeats forever is shaded. In any other counterexample,
        the failing step is marked, or the last line says how the run ends.
    caption : str
        The text under the diagram.
    names : sequence of str or None
        The nodes that get a lane, from left to right. Messages from other nodes come in from the side, with their
        sender's name. By default every node gets a lane, except nodes that only send one message and have no message
        handler.
    start_seconds, end_seconds : float or None
        The part of the run to draw. For a trace from an exploration, these count steps.
    message_label : callable or None
        Takes a message and returns the text for its arrow. By default the message is abbreviated to fit, and so is a
        message in flight for which the function raises an exception or returns None.
    node_label : callable
        Takes a node and returns the text beside its lane. By default it calls :meth:`~distlib.node.Node.label`.
    alt : str or None
        A summary for readers who can't see the diagram. By default it gives the nodes' final states. A screen reader
        goes on to read the drawn events in order.
    width : float
        The width in pixels. The default fits a phone, has room for three or four lanes, and spreads in a wide column.
    identifier : str or None
        The figure's ``id`` in the page.
    every_step : bool
        If true, every timer is drawn. By default a timer is drawn if its message is, if the run has no messages, or if
        it changed something in a counterexample.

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
    is_excerpt = isinstance(run, Excerpt)
    kept = run.kept if is_excerpt else range(trace[-1].number + 1)
    notes = [note for note in _spacetime_marks.notes_of(trace) if start <= note.step.time_seconds <= end]
    lanes = {*(who_matters(trace) or trace.names), *(note.step.node for note in notes if not note.is_ending)}
    shown = tuple(names or (name for name in trace.names if name in lanes))
    if not set(shown) <= set(trace.names):
        raise ValueError(f"`names` must be chosen from {list(trace.names)}, got {list(shown)}")
    told = _spacetime_marks.arrivals(trace, shown, kept) if is_excerpt else arrows(trace, shown, start, end)
    if len(told) > MOST_ARROWS:
        late = sorted(arrow.end.time_seconds for arrow in told)[-MOST_ARROWS // 2]  # a counterexample fails at its end
        interval = f"start_seconds={late:.10g}" + ("" if end_seconds is None else f", end_seconds={end:.10g}")
        raise ValueError(
            f"`run` has {len(told)} messages to draw, but a diagram has room for {MOST_ARROWS}. Choose an interval, "
            f"such as the last part, with {interval}"
        )
    elsewhere = [note for note in notes if note.is_failure and note.step.node not in shown]
    notes = [note for note in notes if note.step.node in shown]
    notes += [note._replace(text=note.text or f"fails at {note.step.node}") for note in elsewhere]
    noted = [note for note in notes if not note.is_ending]
    told += _spacetime_marks.arrivals(trace, shown, {note.step.number for note in noted} - {a.end.number for a in told})
    marked = marks(trace, shown)
    is_whole = names is None and start_seconds is None and end_seconds is None
    # A cycle may consist of timers alone, and so may a whole run.
    every_step = every_step or isinstance(trace, Lasso) or is_excerpt or (is_whole and not told)
    timers = trace.of(Kind.TIMER) if every_step else _spacetime_marks.timers_with_effects(trace) if notes else []
    timers += [note.step for note in noted if note.step.kind is Kind.TIMER and note.step not in timers]
    busy = {event.node for event in (*marked, *timers, *(event for arrow in told for event in arrow[:2]))}
    idle, arrived = set(shown) - busy, list(told)
    for arrow in _spacetime_marks.in_flight(trace, notes, idle) if notes else ():
        is_inside = arrow.send.number in kept and start <= arrow.send.time_seconds <= end
        if is_inside and {arrow.send.node, arrow.end.node} <= set(shown):
            told.append(arrow)
    seen = {cause.number for arrow in told if timers and (cause := _trigger(trace, arrow.send))}
    marked += [timer for timer in timers if timer.node in shown and timer.number not in seen]
    if not (told or is_whole or noted or is_excerpt or (every_step and marked)):
        raise ValueError(f"`run` has no message to draw for {list(shown)} between {start:g} and {end:g}")
    lasting, walls = bands(trace, shown, node_label), partitions(trace)
    failed = [note.event for note in noted if note.is_failure and note.event.kind is Kind.COMPLETE]
    lasting = [band._replace(tone="bad") if band.end in failed else band for band in lasting]
    periods = [period for period in downtimes(trace) if period.node in shown]
    moments = [arrow.end for arrow in told] + [arrow.send for arrow in told if arrow.send.node in shown] + marked
    moments += [timer for arrow in told if arrow.send.node in shown and (timer := _timer_before_save(trace, arrow))]
    things: list[Band | Period | Partition] = [*lasting, *periods, *walls]
    moments += [event for one in things for event in (one.start, one.end) if event is not None]
    moments += trace.of(Kind.START) if (is_whole or is_excerpt) and not told else ()
    moments += [event for note in notes if note.step.node in shown for event in (note.step, note.event)]
    drawn = {event.number: event for event in moments if start <= event.time_seconds <= end and event.number in kept}
    drawn = drawn or {trace[-1].number: trace[-1]}
    events = [drawn[number] for number in sorted(drawn)]

    gap = (width - MARGIN) / len(shown)
    said: dict[Any, str] = {}
    for group in told, arrived:  # A message in flight mustn't change how the others are abbreviated.
        said |= labels((arrow.send.value for arrow in group), lambda words: 2 * half_width(words) < gap - 12)
    for message in (arrow.send.value for arrow in told if arrow.end.node in idle):
        said[message] = _spacetime_marks.with_field_names(message, said[message])
    if message_label is not None:
        labelled = {arrow.send.value: message_label(arrow.send.value) for arrow in arrived}
        for message in (message for message in said if message not in labelled):
            with suppress(Exception):  # The caller can't foresee which messages in flight are drawn.
                said[message] = said[message] if (label := message_label(message)) is None else label
        said |= labelled
    is_simulated = isinstance(run, Run)  # Its times are seconds, even if all of them are whole.
    outside = _room_outside(told, said, shown, width)
    cuts = [later for event, later in pairwise(events) if not all(n in kept for n in range(event.number, later.number))]
    above = {note.step.number: 9.0 for note in noted} | {event.number: 2 * ROW for event in cuts}
    for arrow in told:
        if _comes_in(arrow, shown):  # Its label and its sender's name stand above it.
            lines = len(_from_the_side(arrow, said, gap - 2 * BESIDE))
            above[arrow.end.number] = above.get(arrow.end.number, 0) + LINE * max(0, lines - 2)
    tries = []
    for stretch in STRETCHES:
        heights = _heights(events, told, shown, stretch, above)
        sheet = Sheet(trace, shown, width, events, heights, _is_simulated=is_simulated, _outside=outside)
        sheet.bottom += ROW * any(arrow.end.kind is Kind.SEND for arrow in told)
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
        for cut in cuts:
            sheet._draw_rule(sheet.at(cut) - 1.5 * ROW, "part of the run is left out", "ds-soft")
        for note in notes:
            sheet._draw_note(note)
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
        *_spacetime_words.of_notes(trace, notes),
    ]
    sentences = [(event, words) for event, words in sentences if event.number in kept]
    drawing = replace(drawing, description=_spacetime_words.in_order(sentences, end))
    return Figure(drawing, alt=alt, caption=caption, identifier=identifier)


def _cycle_in_words(trace: Trace) -> str:
    """Return a sentence for the alternative text that says which steps repeat, if the trace has a cycle."""
    if not isinstance(trace, Lasso) or not trace.cycle_steps:
        return ""
    first, last = trace.stem_steps + 1, trace.stem_steps + trace.cycle_steps
    return f" Step {first} repeats forever." if first == last else f" Steps {first} to {last} repeat forever."


def _room_outside(told: Sequence[Arrow], said: Mapping[Any, str], names: Sequence[str], width: float) -> float:
    """Return the room for messages to enter the last lane from outside, where no arrow crosses their labels, or 0."""
    sends = [arrow.send for arrow in told if arrow.end.node == names[-1] and _comes_in(arrow, names)]
    labelled = [STUB + 2 * half_width(said[send.value]) for send in sends]
    room = max([0.0, *labelled, *(7 + 2 * half_width(f"from {send.node}") for send in sends)])
    return room if width - MARGIN - room >= NARROWEST_GAP * (len(names) - 0.57) else 0.0


def _from_the_side(arrow: Arrow, said: Mapping[Any, str], room: float) -> list[str]:
    """Return the lines above a message that enters from the side."""
    return [*Block(f"from {arrow.send.node}", room).lines, *Block(said[arrow.send.value] or "", room).lines]
