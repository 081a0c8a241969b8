"""Compare the outputs of notebook cells, allowing for differences in rounding.

The last bit of `exp`, `log` and matrix products varies between processors and Python versions. When a number is halfway
between two printable values, that bit decides which one is printed. We therefore compare outputs token by token:

- Words, markup and integers must be equal.
- A number with a decimal point may differ by one in its last digit, provided that this is at most 1 % of its value.
  Just below 1 or 100, it must also be at most 1 % of the remainder, because 99.98 % is twice the downtime of 99.99 %.
- A coordinate may differ by one in its last digit, which is a tenth of a pixel. Paths are converted to absolute
  coordinates first, because rounding errors in relative steps would accumulate.
- The frames of a dial are compared individually, even though the page stores their common parts only once.
- A drawing that is stored as an image is compared as the markup that it contains.
- Text that JupyterLab's kernel has folded into HTML is compared as the text itself, which is what nbval sees.
- Another version of matplotlib than the pinned one lays a plot out differently, so only its data and text count.

Style sheets, generated identifiers, live widget views and the HTML that folds routine ticks are ignored.
"""

from __future__ import annotations

import json
import re
from collections.abc import Collection, Iterable, Iterator, Mapping
from decimal import Decimal
from functools import cache
from html import unescape
from importlib.metadata import version
from itertools import groupby, zip_longest
from pathlib import Path
from typing import Any

from book.stored_figures import FOLD, inlined, unfolded
from distlib.figures._folding import SHOW, can_fold, folded

__all__ = ["EVIDENCE", "UNCOMPARED", "WIDGET_VIEW", "difference", "is_folded", "without_kinds"]

NUMBER = re.compile(r"(-?(?:\d+(?:,\d{3})*(?:\.\d+)?|\.\d+)(?:e[-+]?\d+)?)")
LARGEST_SHARE = Decimal("0.01")  # the largest relative difference that counts as rounding
NOISE = Decimal("1e-9")  # the relative tolerance for a number printed at full precision
WIDGET_VIEW = "application/vnd.jupyter.widget-view+json"
EVIDENCE = "application/vnd.distlib.evidence+json"
UNCOMPARED = "nbval-ignore-output"  # the tag of a cell that stock nbval runs without comparing its outputs
PINS = Path(__file__).parents[1] / "requirements.txt"

Outputs = Iterable[Mapping[str, Any]]


def difference(old: Outputs, new: Outputs) -> str:
    """Describe the first significant difference between two outputs in three lines, or return "" if there is none."""
    old, new = [*old], [*new]
    are_figures = all(["text/html" in _contents(output) for output in side] == [True] for side in (old, new))
    if is_folded(old) != is_folded(new) and not are_figures:
        old, new = _foldable_parts(old), _foldable_parts(new)
    before, after = _by_kind(old), _by_kind(new)
    for kind in before | after:
        pieces = [_pieces(kind, outputs.get(kind, "")) for outputs in (before, after)]
        for was, now in zip_longest(*pieces, fillvalue=""):
            if was != now and (excerpts := _first_difference(was, now)):
                return "{}\n  was: {}\n  is:  {}".format(kind, *excerpts)
    return ""


def is_folded(outputs: Outputs) -> bool:
    """Return whether a cell's outputs include the fold that hides a solution."""
    return any(FOLD.match(_contents(output).get("text/html", "")) for output in outputs)


def without_kinds(outputs: Outputs, kinds: Collection[str]) -> Iterator[Mapping[str, Any]]:
    """Yield the outputs without some streams and MIME types. A bitmap is only emptied, so its absence counts."""
    for output in outputs:
        if "data" in output:
            data = {kind: content for kind, content in output["data"].items() if kind not in kinds}
            bitmaps = {kind: "" for kind in output["data"] if kind in ("image/png", "image/jpeg")}
            yield {**output, "data": bitmaps | data}
        elif output.get("name") not in kinds:
            yield output


def _foldable_parts(outputs: Outputs) -> Iterator[Mapping[str, Any]]:
    """Reduce outputs to what a fold keeps of them, as streams of printed text, plain values and HTML."""
    for is_printed, group in groupby(outputs, lambda output: output.get("name") == "stdout"):
        if is_printed:
            yield from _parts_of({"text/plain": "".join(output["text"] for output in group)})
        else:
            for output in group:
                yield from _parts_of(output["data"]) if can_fold(_contents(output)) else [output]


def _parts_of(data: Mapping[str, Any]) -> Iterator[Mapping[str, Any]]:
    html = unfolded(data.get("text/html") or folded([data], SHOW)["text/html"])
    for place, part in enumerate(re.split(r"<pre>([^<]*)</pre>", html)):
        if place % 2 == 0:
            yield {"output_type": "stream", "name": "text/html", "text": part}
        elif part.endswith("\n"):  # nbval gathers all printed text in one place, so we must tell it from the values.
            yield {"output_type": "stream", "name": "stdout", "text": unescape(part)}
        else:
            yield {"output_type": "display_data", "data": {"text/plain": unescape(part)}}


def _by_kind(outputs: Outputs) -> dict[str, str]:
    """Collect the text of each stream and of each MIME type."""
    told: dict[str, str] = {}
    for output in outputs:
        for kind, content in _contents(output).items():
            text = content if isinstance(content, str) else _lines(content)
            if output["output_type"] != "stream":
                text += "\n"
            told[kind] = told.get(kind, "") + text
    told.pop(WIDGET_VIEW, None)
    return told


def _contents(output: Mapping[str, Any]) -> Mapping[str, Any]:
    if output["output_type"] == "stream":
        return {output["name"]: output["text"]}
    if output["output_type"] == "error":
        return {output["ename"]: output["evalue"]}
    data: Mapping[str, Any] = output["data"]
    return {kind: data[kind] for kind in data if kind != "text/html" or EVIDENCE not in data}


def _pieces(kind: str, text: str) -> list[str]:
    """Split plain text into lines, and markup into tags and the text between them."""
    if kind not in ("text/html", "image/svg+xml"):
        return text.splitlines()
    text = re.sub(r"<style>.*?</style>", "", inlined(text), flags=re.DOTALL)
    text = re.sub(r'<script type="application/json">(.*?)</script>', _pictures, text, flags=re.DOTALL)
    if "<metadata>" in text and not _has_pinned_matplotlib():  # Only a plot has this element, which sums its data.
        text = re.sub(r"<text [^>]*>[^A-Za-z<]*</text>", "", text)  # Each version chooses its own ticks.
        return re.findall(r"[^\n]+", re.sub(r"<script>.*?</script>|<[^>]*>", "\n", text, flags=re.DOTALL))
    text = re.sub(r"\b(ds-|[a-z])[0-9a-f]{10}\b", r"\1", text)
    text = re.sub(r'(?<= d=")[^"]*', _points, text)
    listings = "".join(re.findall(r'<div class="highlight ds-source".*?</div>', text, flags=re.DOTALL))
    code = unescape(re.sub(r"<[^>]*>", "", listings))  # It comes first, so that a changed line is reported as code.
    return [*code.splitlines(), *re.findall(r"<[^>]*>|[^<\n]+", text)]


@cache
def _has_pinned_matplotlib() -> bool:
    return PINS.exists() and f"matplotlib=={version('matplotlib')}" in PINS.read_text(encoding="utf-8").split()


def _pictures(found: re.Match[str]) -> str:
    """Expand a dial into its complete frames, followed by their captions."""
    table = json.loads(found[1])
    elements = table.pop("elements", [])
    pictures = ["".join(elements[number] for number in picture) for picture in table.pop("frames", [])]
    return "\n".join([*pictures, _lines(table)])


def _lines(data: Any) -> str:
    return json.dumps(data, ensure_ascii=False, indent=0, sort_keys=True)


def _points(found: re.Match[str]) -> str:
    """Convert an SVG path to absolute coordinates."""
    x = y = Decimal(0)
    written = []
    for command, arguments in re.findall(r"([A-Za-z])([^A-Za-z]*)", found[0]):
        numbers = [Decimal(number) for number in NUMBER.findall(arguments)]
        if command in "hv":
            numbers.insert(1 if command == "h" else 0, Decimal(0))
            command = "l"
        if numbers and command.islower():
            numbers[-2:] = x + numbers[-2], y + numbers[-1]
        if numbers:
            x, y = numbers[-2:]
        written.append(" ".join([command, *map(str, numbers)]))
    return " ".join(written)


def _first_difference(old: str, new: str) -> list[str]:
    """Return an excerpt of each text around the first token that differs, or [] if none does."""
    is_drawn = old.startswith("<")
    parts = [NUMBER.split(piece) for piece in (old, new)]
    for place, (was, now) in enumerate(zip_longest(*parts, fillvalue="")):
        are_numbers = place % 2 == 1 and was and now
        if was != now and not (are_numbers and _is_near(was, now, is_drawn)):
            return [_excerpt(part, place) for part in parts]
    return []


def _excerpt(part: list[str], place: int) -> str:
    """Return the start of a line or tag, and the context around a position in it."""
    first = max(0, place - 6)
    beginning = f"{''.join(part[:first])[:40].rstrip()} … " if first else ""
    return beginning + "".join(part[first : place + 7])


def _is_near(old: str, new: str, is_drawn: bool) -> bool:
    """Return whether two numbers could be the same value rounded in different directions."""
    before, after = Decimal(old.replace(",", "")), Decimal(new.replace(",", ""))
    distance = abs(before - after)
    if "." not in old + new:
        return distance == 0
    last_digit = min(Decimal(1).scaleb(int(number.as_tuple().exponent)) for number in (before, after))
    share = distance / max(abs(before), abs(after), last_digit)
    remainders = [whole - min(before, after) for whole in (1, 100) if max(before, after) <= whole]
    is_small = share <= LARGEST_SHARE and all(distance <= LARGEST_SHARE * remainder for remainder in remainders)
    return share <= NOISE or (distance <= last_digit and (is_drawn or is_small))
