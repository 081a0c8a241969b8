"""Draw a forecast. The SVG is generated directly, because matplotlib is too slow for a calculator with many frames."""

from __future__ import annotations

import textwrap
from collections.abc import Mapping, Sequence
from functools import lru_cache

import numpy as np

from distlib._reading.wording import shortened
from distlib.figures import svg
from distlib.figures.svg import Drawing
from distlib.planning._command.report import Forecast, nines
from distlib.planning._units import duration, rounded
from distlib.planning.latency import Latency

WIDTH = 350
"""The width in pixels, which leaves room for the margins of a page on a phone."""
CURVES = 6
"""The number of latency curves that one plot can distinguish by colour and dash pattern."""

_DASHES = ("", "ds-dash", "ds-dots", "ds-dashdot", "ds-long", "ds-short")
_LEVELS = (0.001, 0.01, 0.03, *np.linspace(0.1, 0.9, 9), 0.93, 0.96, 0.98, 0.99, 0.996, 0.999)
_LINE = 19


def stacked(*parts: Drawing) -> Drawing:
    """Return several drawings one below the other."""
    elements, top = [], 0.0
    for part in parts:
        elements += [svg.moved(element, (0, top)) if top else element for element in part.elements]
        top += part.height + 14
    return Drawing(WIDTH, top - 14, tuple(elements))


def message(heading: str, text: str) -> Drawing:
    """Return a heading with a paragraph under it."""
    lines = textwrap.wrap(text, 46)
    body = "".join(svg.text(0, 40 + _LINE * row, line) for row, line in enumerate(lines))
    return Drawing(WIDTH, 36 + _LINE * len(lines), (svg.text(0, 15, heading, "ds-strong ds-bad"), body))


def downtime_bar(forecast: Forecast) -> Drawing:
    """Return the yearly downtime, with a bar that divides it into time without a quorum and time in failovers."""
    total, lost = forecast.downtime.minutes_per_year, forecast.minutes_without_quorum
    split = WIDTH * lost / total if total else 0
    details = f"{nines(forecast)} nines, {rounded(forecast.downtime.outages_per_year)} outages a year"
    elements = [
        svg.text(0, 15, f"Downtime: {duration(60 * total)} a year", "ds-strong"),
        svg.text(0, 34, details, "ds-soft"),
        svg.rectangle(0, 43, split, 14, "ds-fill ds-2"),
        svg.text(0, 74, f"no quorum: {duration(60 * lost)}", "ds-2"),
    ]
    if forecast.minutes_in_failover:
        elements += [
            svg.rectangle(split, 43, WIDTH - split, 14, "ds-fill ds-1"),
            svg.text(WIDTH, 74, f"failovers: {duration(60 * forecast.minutes_in_failover)}", "ds-1 ds-e"),
        ]
    return Drawing(WIDTH, 79, ("".join(elements),))


def latency_plot(title: str, latencies: Mapping[str, Latency]) -> Drawing:
    """Return the distribution function of each client's latency, above a legend with its median and p99."""
    return _latency_plot(title, tuple(latencies.items()))


@lru_cache(maxsize=16)
def _latency_plot(title: str, latencies: tuple[tuple[str, Latency], ...]) -> Drawing:
    left, right, top, bottom = 44, WIDTH - 14, 30, 130
    curves = [1000 * latency.quantile(_LEVELS) for _, latency in latencies]
    longest = max(0.1, 1.05 * max(curve[-1] for curve in curves))

    def point(milliseconds: float, level: float) -> svg.Point:
        return left + (right - left) * milliseconds / longest, bottom - (bottom - top) * level

    elements = [svg.text(0, 15, title, "ds-strong")]
    for level in (0, 0.5, 1):
        y = point(0, level)[1]
        elements.append(svg.segment((left, y), (right, y), "ds-thin ds-faint"))
        elements.append(svg.text(left - 5, y + 4, f"{100 * level:g} %", "ds-small ds-e ds-soft"))
    ticks = svg.ticks(0, longest, 4)
    for tick, label in zip(ticks, svg.tick_labels(ticks), strict=True):
        elements.append(svg.text(point(tick, 0)[0], bottom + 16, label, "ds-small ds-m ds-soft"))
    elements.append(svg.text((left + right) / 2, bottom + 33, "latency (ms)", "ds-small ds-m ds-soft"))

    y = bottom + 54
    for x, heading, align in ((32, "client in", ""), (WIDTH - 76, "median", "ds-e"), (WIDTH, "p99", "ds-e")):
        elements.append(svg.text(x, y, heading, f"ds-small ds-soft {align}"))
    for index, ((client, latency), curve) in enumerate(zip(latencies, curves, strict=True)):
        y += _LINE
        style = f"ds-line ds-{index + 1} {_DASHES[index]}"
        elements += [
            svg.path([*map(point, curve, _LEVELS), point(longest, 1)], style),
            svg.segment((1, y - 4), (25, y - 4), style),
            svg.text(32, y, shortened(client, 22)),
            svg.text(WIDTH - 76, y, duration(latency.quantile(0.5)), "ds-e"),
            svg.text(WIDTH, y, duration(latency.quantile(0.99)), "ds-e"),
        ]
    return Drawing(WIDTH, y + 5, ("".join(elements),), "Plot")


def outage_list(spare: Mapping[str, int]) -> Drawing:
    """Return whether the service survives the worst outage of a replica, a zone and a region."""
    elements = [svg.text(0, 15, "Which outages does it survive?", "ds-strong")]
    for depth, kind in enumerate(("region", "zone", "replica")):
        places = {place: count for place, count in spare.items() if place.count("/") == depth}
        fatal = [place for place, count in places.items() if count < 0]
        if not fatal:
            verdict = f"✓ yes, with {min(places.values()) or 'none'} to spare"
        elif len(fatal) == len(places):
            verdict = "✗ no"
        else:
            verdict = f"✗ no, it needs {' and '.join(fatal) if len(fatal) < 3 else f'{len(fatal)} of them'}"
        y = 37 + _LINE * (2 - depth)
        elements += [svg.text(0, y, f"any one {kind}"), svg.text(115, y, verdict, "ds-bad" if fatal else "ds-good")]
    return Drawing(WIDTH, 42 + 2 * _LINE, ("".join(elements),))


def placement_map(replicas: Sequence[str], regions: Sequence[str], zones: Sequence[str], leader: str) -> Drawing:
    """Return a box for each region, with a column of dots for the replicas in each of its zones."""
    box = (WIDTH - 2 - 8 * (len(regions) - 1)) / len(regions)
    elements = []
    for position, region in enumerate(regions):
        left = 1 + position * (box + 8)
        elements.append(svg.rectangle(left, 1, box, 80, "ds-thin ds-soft", corner=5))
        elements.append(svg.text(left + box / 2, 17, region, "ds-m"))
        for row, zone in enumerate(zones):
            y = 34 + 17 * row
            elements.append(svg.text(left + 7, y + 4, zone, "ds-small ds-soft"))
            inside = [name for name in replicas if name.startswith(f"{region}/{zone}/")]
            step = min(15, (box - 34) / max(1, len(inside) - 1))
            for column, name in enumerate(inside):
                style = "ds-fill ds-1" if name == leader else "ds-open ds-1"
                elements.append(svg.circle((left + 25 + step * column, y), 4.5, style))
    return Drawing(WIDTH, 82, ("".join(elements),))
