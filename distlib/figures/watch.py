"""A figure with dials in which simulated runs fall, one dot each, into the piles that a model predicts.

Every frame is the finished picture, which print shows. The runs are stored beside the frames, in the order in which
they were simulated, and ``watch.js`` only replays them. Pictures and sentences that several runs share are stored once.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import cache
from importlib import import_module
from typing import Any, NamedTuple

import numpy as np

from distlib.figures.figure import Frame, Shown, resource, scroll_box, squeeze
from distlib.figures.interactive import Dial, Interactive, json_script
from distlib.figures.svg import Drawing, circle, element, escape, group, path, path_data, rectangle, segment, text

__all__ = ["Run", "Trials", "Watch"]

WIDTH, HEIGHT, TOP, FLOOR = 360, 312, 44, 202  # in pixels; the piles stand on FLOOR, and stay below TOP
BAR_LEFT, BAR_WIDTH = 72, 156
RARE = 2  # With fewer expected failures than this, the runs say little about their probability.
BUTTONS = """<div class="ds-buttons" hidden><button type="button"><span>Run the simulation</span><span>Pause</span>\
<span>Continue</span><span>Replay</span></button><button type="button"><span class="ds-add">Add one</span>\
<span>Skip to the end</span></button></div>"""


class Run(NamedTuple):
    """A run's result, a sentence that explains it, and the SVG elements of its picture, which is 200 by 104 pixels."""

    value: float
    words: str
    picture: Sequence[str]


class Trials(NamedTuple):
    """The runs for one setting of the dials, with the model's survival function `sf` and a `summary` of its answer.

    `edges` divide the piles, each of which includes its upper edge. With `whole`, they are the counts 0, 1, 2 and so
    on. A run fails if its value exceeds `limit`, which must be one of the edges.
    """

    runs: Sequence[Run]
    sf: Callable[[float], Any]
    edges: Sequence[float]
    limit: float
    summary: str
    whole: bool = False


class Watch(Interactive):
    """A figure that plays the :class:`Trials` that `simulate` returns for each setting of the `dials`.

    `run` says what one dot is, such as "day", and `failures` labels the runs beyond the limit.
    """

    _repr_mimebundle_ = Shown._repr_mimebundle_  # A widget can't run the script, so Jupyter gets the stored runs too.

    def __init__(
        self, simulate: Callable[..., Trials], *dials: Dial, run: str, failures: str, x_label: str, caption: str
    ) -> None:
        super().__init__(self._finished, dials, alt=f"Predicted and simulated: {failures}.", caption=caption)
        self.simulate, self.run, self.failures, self.x_label = cache(simulate), run, failures, x_label

    def _finished(self, **settings: Any) -> Frame:
        """Draw the picture in which every run has landed."""
        runs, sf, edges, limit, summary, _ = trials = self.simulate(**settings)
        if limit not in edges:
            raise ValueError(f"`limit` must be one of the edges {list(edges)}, got {limit!r}")
        counts = np.bincount(np.searchsorted(edges, [run.value for run in runs]), minlength=len(edges) + 1)
        step, first_bad, predicted = WIDTH / len(counts), list(edges).index(limit) + 1, float(sf(limit))
        is_rare = predicted * len(runs) < RARE
        drawn = (
            group([rectangle(step * first_bad, 24, WIDTH - step * first_bad, FLOOR - 24, "ds-tint ds-dim")], "ds-bad"),
            text(WIDTH - 6, 40, self.failures, "ds-e ds-bad"),
            text(WIDTH - 6, 58, f"too rare to see in {len(runs)} runs", "ds-e ds-strong") if is_rare else "",
            circle((4, 9), 3.5, "ds-fill ds-accent") + circle((13, 9), 3.5, "ds-fill ds-bad"),
            text(22, 13, f"one simulated {self.run}"),
            segment((204, 9), (222, 9), "ds-line") + text(228, 13, "predicted by scipy"),
            segment((0, FLOOR + 1), (WIDTH, FLOOR + 1), "ds-thin ds-soft"),
            *(text(step * at, FLOOR + 17, label, "ds-m") for at, label in _ticks(trials)),
            text(WIDTH / 2, FLOOR + 35, self.x_label, "ds-m ds-soft") + text(0, FLOOR + 62, self.failures, "ds-strong"),
            *_piles(counts, -len(runs) * np.diff([1, *map(sf, edges), 0]), first_bad),
            *_bars(predicted, int(counts[first_bad:].sum()), len(runs)),
        )
        return Frame(Drawing(WIDTH, HEIGHT, drawn, "Plot"), summary)

    def _render(self) -> str:
        parts: dict[str, int] = {}
        scenes: dict[tuple[int, ...], int] = {}

        def stored(run: Run, edges: Sequence[float]) -> int:
            numbers = (parts.setdefault(part, len(parts)) for part in (run.words, *run.picture))
            return scenes.setdefault((int(np.searchsorted(edges, run.value)), *numbers), len(scenes))

        every = [self.simulate(**settings) for settings in self]
        runs = [[stored(run, trials.edges) for run in trials.runs] for trials in every]
        table = {"runs": runs, "scenes": [*scenes], "parts": [*parts], "verdicts": [*map(_verdict, every)]}
        default = self.simulate(**{dial.name: dial.default for dial in self.dials})
        html, plot = super()._render().replace("ds-interactive", "ds-interactive ds-watch", 1), '<div class="ds-scroll"'
        html = html.replace("</style><div", f"</style><style>{watch_stylesheet()}</style><div", 1)
        html = html.replace(plot, f'<div class="ds-stage">{self._side(default)}{plot}')
        verdict = f'<p class="ds-verdict" aria-live="polite">{escape(_verdict(default))}</p>'
        html = html.replace("<figcaption>", f"</div>{verdict}<figcaption>").removesuffix("</figure>")
        script = resource("watch.js").replace("IDENTIFIER", self.identifier)
        return f"{html}{json_script(table)}<script>{script}</script></figure>"

    def _side(self, trials: Trials) -> str:
        """Return the buttons and the picture of one run, which in print is the last that failed."""
        has_failed, number, run = max((run.value > trials.limit, at, run) for at, run in enumerate(trials.runs, 1))
        picture = Drawing(200, 104, (group(run.picture, "ds-scene"),))
        return (
            f'<div class="ds-side">{BUTTONS}<div class="ds-card{" is-failed" if has_failed else ""}">'
            f"{scroll_box(picture, f'{self.identifier}-run', run.words)}"
            f"<p><b data-runs='{len(trials.runs)}'>{escape(self.run.capitalize())} {number}</b> "
            f"<span>{escape(run.words)}</span><i hidden>Each run appears here, and falls into the plot as a dot.</i>"
            '</p></div><p class="ds-hint" hidden>'
            "<span>Pick any dot, or use the ← → keys.</span><span>Tap any dot to see its run.</span></p></div>"
        )


def _ticks(trials: Trials) -> list[tuple[float, str]]:
    """Return the axis's labels, with their places in piles from the left. Narrow piles are labelled at their edges."""
    edges, last = trials.edges, len(trials.edges)
    if trials.whole:
        labels = [*map(str, edges), f"{last}+" if trials.sf(last) > 0 else str(last)]
    elif last < 8:
        labels = [*(f"≤ {edge:.0f}" if edge else "0" for edge in edges), f"> {edges[-1]:.0f}"]
    else:
        return [*((at + 1, f"{edges[at]:.0f}") for at in range(0, last - 1, 2)), (last + 0.5, f"{edges[-1]:.0f}+")]
    return [(pile + 0.5, label) for pile, label in enumerate(labels)]


def _piles(counts: Any, expected: Any, first_bad: int) -> Iterator[str]:
    """Draw each pile, with the largest dots that fit, and a line at its expected height."""
    step, most, lines = WIDTH / len(counts), max(*counts, *expected), ""
    for pitch in np.arange(9, 1, -0.2).round(1):
        across = max(1, int(0.92 * step / pitch))
        if np.ceil(most / across) * pitch <= FLOOR - TOP:
            break
    for pile, (count, height) in enumerate(zip(counts, expected / across * pitch, strict=True)):
        left, width = round(step * (pile + 0.5) - across * pitch / 2, 1), across * pitch
        rows = [(FLOOR - pitch * (done // across + 0.5), min(across, count - done)) for done in range(0, count, across)]
        yield rectangle(left, FLOOR - height, width, height, "ds-tint ds-soft")
        # A pile is one dotted line, row after row, along which the script finds the place of each dot.
        yield (
            f'<path class="ds-pile ds-{"bad" if pile >= first_bad else "accent"}" stroke="currentColor" '
            f'stroke-width="{0.82 * pitch:.2f}" stroke-linecap="round" stroke-dasharray="0 {pitch}" '
            f'stroke-dashoffset="{pitch / 2}" '
            f'd="{"".join(path_data([(left, y), (left + dots * pitch, y)]) for y, dots in rows)}"/>'
        )
        lines += segment((left, FLOOR - height), (left + width, FLOOR - height), "ds-line") if height > 1 else ""
    yield group([], "ds-landed") + lines


def _bars(predicted: float, failed: int, runs: int) -> Iterator[str]:
    """Compare the predicted and the simulated share of failed runs."""
    y, (low, high) = FLOOR + 71, _allowed(runs, predicted)
    for top, label in ((y, "predicted"), (y + 20, "simulated")):
        yield text(0, top + 11, label) + rectangle(BAR_LEFT, top, BAR_WIDTH, 13, "ds-tint ds-soft")
    percent = np.format_float_positional(100 * predicted, 3, fractional=False, trim="-")
    yield rectangle(BAR_LEFT, y, BAR_WIDTH * predicted, 13, "ds-fill ds-soft")
    yield text(WIDTH, y + 11, f"{percent}%" if predicted > 1e-9 else "≈ 0%", "ds-e ds-strong")
    bar = rectangle(BAR_LEFT, y + 20, BAR_WIDTH * failed / runs, 13, "ds-fill ds-bad")
    share = text(WIDTH, y + 31, f"{failed}/{runs} = {failed / runs:.1%}", "ds-e ds-strong")
    yield element("g", bar + share, class_="ds-tally", data_width=BAR_WIDTH)
    for left, right, top in (
        (BAR_LEFT + BAR_WIDTH * low / runs, BAR_LEFT + BAR_WIDTH * high / runs, y + 22),
        (226, 244, y - 18),
    ):
        corners = [(left, top), (left, top + 9), (left, top + 4.5), (right, top + 4.5), (right, top), (right, top + 9)]
        yield path(corners, "ds-thin")
    yield text(250, y - 9, "range of chance", "ds-soft")


def _allowed(runs: int, predicted: float) -> Any:
    """Return the fewest and the most failures that chance explains, at the level of a claim's three standard errors."""
    stats: Any = import_module("scipy.stats")  # It is slow to import, and tools need only our style sheet.
    return stats.binom.interval(0.997, runs, predicted)


def _verdict(trials: Trials) -> str:
    """Say whether chance explains the number of failed runs."""
    failed, predicted = sum(run.value > trials.limit for run in trials.runs), float(trials.sf(trials.limit))
    low, high = _allowed(len(trials.runs), predicted)
    found = f"{failed} of {len(trials.runs)} runs failed, and chance allows {low:.0f} to {high:.0f}."
    if not low <= failed <= high:
        return f"✗ Simulation and model disagree: {found}"
    if predicted * len(trials.runs) < RARE:
        return f"Failures are too rare for {len(trials.runs)} runs to measure. Only the model can tell how rare."
    return f"✓ Simulation and model agree: {found}"


@cache
def watch_stylesheet() -> str:
    """Return a minified copy of ``watch.css``."""
    return squeeze(resource("watch.css"))
