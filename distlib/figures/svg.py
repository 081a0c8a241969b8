"""Small pure functions that generate SVG markup.

Theory of operation
-------------------
A drawing is a fixed view box and a tuple of elements, each of which is a string. Nothing here keeps state, measures a
font or reads the clock, so a call produces the same bytes on every machine, and tests can compare a figure with the
committed version. To keep drawings small, coordinates have one decimal place and paths use relative coordinates.

Colours, dashes and fonts come from the classes in ``figure.css`` rather than from attributes, so one drawing works in
both themes and in print. Elements have no ``id``, which lets several drawings share a page and lets the frames of an
interactive figure share elements.

>>> rule = path([(0, 0), (10, 0.04)], "ds-thin")
>>> rule
'<path class="ds-thin" d="M0 0h10"/>'
>>> Drawing(100, 20, (rule,)).markup()
'<svg viewBox="0 0 100 20" xmlns="http://www.w3.org/2000/svg"><path class="ds-thin" d="M0 0h10"/></svg>'
"""

from __future__ import annotations

import html
import math
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from unicodedata import east_asian_width

Point = tuple[float, float]

NARROW = frozenset("fijlrtI.,:;'`!|()[]{}/\\ -·")
WIDE = frozenset("mwMW@%—…→←↔≤≥≠∞")


@dataclass(frozen=True)
class Drawing:
    """A picture, given by the size of its view box in CSS pixels and its SVG elements in painting order.

    `kind` is the name that a screen reader announces, such as "Line plot". `text_pixels` is the size of its smallest
    text; a page never scales the drawing down so far that this falls below 11 pixels. `description` tells what is
    drawn, with one sentence on each line, and a screen reader reads it after the figure's summary.
    """

    width: float
    height: float
    elements: tuple[str, ...]
    kind: str = "Figure"
    text_pixels: float = 12.0
    description: str = ""

    def __post_init__(self) -> None:
        for name, value in (("width", self.width), ("height", self.height), ("text_pixels", self.text_pixels)):
            if not 0 < value < math.inf:
                raise ValueError(f"`{name}` must be positive and finite, got {value!r}")

    @property
    def view_box(self) -> str:
        """The value of the attribute ``viewBox``."""
        return f"0 0 {number(self.width)} {number(self.height)}"

    @property
    def body(self) -> str:
        """The markup of all the elements, concatenated."""
        return "".join(self.elements)

    def markup(self, opening: str = "", *, extra: str = "") -> str:
        """Return the ``<svg>`` element, with `extra` attributes, and with `opening` before the elements."""
        space = f" {extra}" if extra else ""
        return f'<svg viewBox="{self.view_box}"{space} xmlns="http://www.w3.org/2000/svg">{opening}{self.body}</svg>'


def number(value: float) -> str:
    """Format a coordinate with at most one decimal place.

    >>> number(3.0), number(-0.04), number(2.25), number(0.5)
    ('3', '0', '2.2', '.5')
    """
    if not math.isfinite(value):
        raise ValueError(f"a coordinate must be finite, got {value!r}")
    return _tenths(round(value * 10))


def _tenths(value: int) -> str:
    """Format `value` / 10 as compactly as possible."""
    whole, tenth = divmod(abs(value), 10)
    sign = "-" if value < 0 else ""
    if tenth == 0:
        return f"{sign}{whole}"
    return f"{sign}{whole or ''}.{tenth}"


def escape(content: object) -> str:
    """Escape `content` for use inside an element or a quoted attribute."""
    return html.escape(str(content), quote=True)


def attributes(**values: object) -> str:
    """Format attributes. Numbers are rounded, None is omitted, and underscores become hyphens unless trailing.

    >>> attributes(class_="ds-line", x=1.26, text_anchor="end", y=None)
    ' class="ds-line" x="1.3" text-anchor="end"'
    """
    written = []
    for name, value in values.items():
        if value is None or value == "":
            continue
        shown = number(value) if isinstance(value, int | float) else escape(value)
        written.append(f' {name.rstrip("_").replace("_", "-")}="{shown}"')
    return "".join(written)


def element(tag: str, content: str = "", **values: object) -> str:
    """Return the markup of an element. `content` is inserted without escaping."""
    opening = f"<{tag}{attributes(**values)}"
    return f"{opening}>{content}</{tag}>" if content else f"{opening}/>"


def group(elements: Iterable[str], css: str = "", *, tooltip: str = "") -> str:
    """Wrap elements in a group with a CSS class and an optional tooltip."""
    title = f"<title>{escape(tooltip)}</title>" if tooltip else ""
    return element("g", title + "".join(elements), class_=css)


def moved(markup: str, to: Point) -> str:
    """Translate markup that is centred on the origin to another point."""
    return element("g", markup, transform=f"translate({number(to[0])} {number(to[1])})")


def text(x: float, y: float, content: str, css: str = "") -> str:
    """Draw a line of text whose baseline starts at (x, y). The class ``ds-m`` centres it, and ``ds-e`` ends it."""
    return element("text", escape(content), x=x, y=y, class_=css)


def segment(start: Point, end: Point, css: str) -> str:
    """Draw a straight line."""
    return path([start, end], css)


def rectangle(x: float, y: float, width: float, height: float, css: str, *, corner: float = 0) -> str:
    """Draw a rectangle whose top left corner is at (x, y)."""
    return element("rect", x=x, y=y, width=width, height=height, rx=corner or None, class_=css)


def circle(centre: Point, radius: float, css: str) -> str:
    """Draw a circle."""
    return element("circle", cx=centre[0], cy=centre[1], r=radius, class_=css)


def polygon(points: Sequence[Point], css: str) -> str:
    """Draw a closed shape."""
    return path(points, css, closed=True)


def hatch(x: float, y: float, width: float, height: float, css: str, *, step: float = 6.0) -> str:
    """Fill a rectangle with diagonal hatching that rises to the right.

    The lines are clipped to the rectangle individually, because an SVG pattern would need an ``id``.

    >>> hatch(0, 0, 10, 6, "ds-thin", step=8)
    '<path class="ds-thin" d="M0 4l4-4M6 6l4-4"/>'
    """
    parts = []
    offset = step / 2
    while offset < width + height:
        left, right = max(0.0, offset - height), min(offset, width)
        parts.append(path_data([(x + left, y + (offset - left)), (x + right, y + (offset - right))]))
        offset += step
    return element("path", class_=css, d="".join(parts)) if parts else ""


def path(points: Sequence[Point], css: str, *, closed: bool = False) -> str:
    """Draw a polyline through `points`, returning to the first point if it is `closed`.

    The points are rounded before their differences are taken, so rounding errors don't accumulate.
    """
    return element("path", class_=css, d=path_data(points, closed=closed))


def path_data(points: Sequence[Point], *, closed: bool = False) -> str:
    """Return the ``d`` attribute of a polyline through `points`.

    >>> path_data([(0, 0), (10, 0), (10, 5), (12, 8.25)], closed=True)
    'M0 0h10v5l2 3.2z'
    """
    if not points:
        raise ValueError("`points` must hold at least one point, got none")
    rounded = [(round(x * 10), round(y * 10)) for x, y in points]
    x, y = rounded[0]
    parts = [f"M{_tenths(x)} {_tenths(y)}"]
    for next_x, next_y in rounded[1:]:
        dx, dy = next_x - x, next_y - y
        if dx == 0 and dy == 0:
            continue
        if dy == 0:
            parts.append(f"h{_tenths(dx)}")
        elif dx == 0:
            parts.append(f"v{_tenths(dy)}")
        else:
            gap = "" if dy < 0 else " "
            parts.append(f"l{_tenths(dx)}{gap}{_tenths(dy)}")
        x, y = next_x, next_y
    return "".join(parts) + ("z" if closed else "")


def text_width(content: str, pixels: float = 13.0) -> float:
    """Estimate the width of a line of text in a sans-serif font, erring on the high side.

    >>> round(text_width("Prepare", 10)), round(text_width("两阶段", 10))
    (38, 30)
    """
    return pixels * sum(_em(letter) for letter in content)


def _em(letter: str) -> float:
    """Return the approximate width of a character, in ems."""
    if letter in NARROW:
        return 0.36
    if letter in WIDE:
        return 0.92
    if east_asian_width(letter) in "WF":
        return 1.0
    return 0.72 if letter.isupper() else 0.6


def ticks(low: float, high: float, count: int = 6) -> tuple[float, ...]:
    """Return about `count` multiples of 1, 2 or 5 times a power of ten in [low, high].

    >>> ticks(0, 1)
    (0.0, 0.2, 0.4, 0.6, 0.8, 1.0)
    >>> ticks(3, 97, 4)
    (20.0, 40.0, 60.0, 80.0)
    """
    if not (math.isfinite(low) and math.isfinite(high) and low < high):
        raise ValueError(f"`low` and `high` must be finite with low < high, got {low!r} and {high!r}")
    rough = (high - low) / count
    power = 10.0 ** math.floor(math.log10(rough))
    step = next(factor * power for factor in (1, 2, 5, 10) if factor * power >= rough * 0.7)
    decimals = max(0, 1 - math.floor(math.log10(step)))
    first, last = math.ceil(low / step - 1e-9), math.floor(high / step + 1e-9)
    return tuple(round(index * step, decimals) + 0.0 for index in range(first, last + 1))


def tick_labels(values: Sequence[float], *, log: bool = False) -> list[str]:
    """Format an axis's tick values with only as many decimals as needed, and a thin space between thousands.

    >>> tick_labels([0.0, 0.25, 0.5])
    ['0', '0.25', '0.5']
    >>> tick_labels([0, 2000]), tick_labels([0.0001, 1.0, 10000000.0], log=True)
    (['0', '2000'], ['10⁻⁴', '1', '10⁷'])
    """
    powers = log and all(map(_is_power_of_ten, values)) and any(not 1e-3 <= value < 1e5 for value in values)
    return [_tick_label(value, power=powers) for value in values]


def _is_power_of_ten(value: float) -> bool:
    return value > 0 and abs(math.log10(value) - round(math.log10(value))) < 1e-9


def _tick_label(value: float, *, power: bool = False) -> str:
    size = abs(value)
    if power and size != 1:
        return f"10{_raised(round(math.log10(size)))}"
    if size and (size < 1e-4 or size >= 1e7):
        mantissa, exponent = f"{value:.2e}".split("e")
        return f"{float(mantissa):g}·10{_raised(int(exponent))}".replace("-", "−")
    shown = f"{value:,.10f}".rstrip("0").rstrip(".")
    shown = shown.replace(",", "\u2009" if size >= 10_000 else "")  # a thin space between thousands
    return shown.replace("-", "−")


def _raised(exponent: int) -> str:
    return str(exponent).translate(str.maketrans("-0123456789", "⁻⁰¹²³⁴⁵⁶⁷⁸⁹"))
