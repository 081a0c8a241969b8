"""Find the numbers that have left a notebook's outputs, but that its prose still quotes."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from decimal import Decimal
from typing import Any

NUMBER = re.compile(r"(?<![\w.])\d+(?:,\d{3})*(?:\.\d+)?")
CONTEXT_CHARACTERS = 30


def _value(number: str) -> Decimal:
    return Decimal(number.replace(",", ""))


def _printed(notebook: Mapping[str, Any]) -> set[Decimal]:
    outputs = [output for cell in notebook["cells"] for output in cell.get("outputs", ())]
    texts = ["".join(output.get("text") or output.get("data", {}).get("text/plain", "")) for output in outputs]
    return {_value(number) for text in texts for number in NUMBER.findall(text)}


def _quotes(number: Decimal, printed: set[Decimal]) -> bool:
    """Return whether a number is one of those printed, or one of them rounded to at least two digits."""
    _, digits, exponent = number.as_tuple()
    rounding = Decimal("0.5").scaleb(int(exponent)) if len(digits) > 1 else 0
    return any(abs(value - number) <= rounding for value in printed)


def stale_numbers(earlier: Mapping[str, Any], notebook: Mapping[str, Any]) -> Iterator[str]:
    """Describe each place where the text quotes a number that only the earlier version of the notebook printed."""
    before, now = _printed(earlier), _printed(notebook)
    for position, cell in enumerate(notebook["cells"], start=1):
        text = " ".join("".join(cell["source"]).split()) if cell["cell_type"] == "markdown" else ""
        for found in NUMBER.finditer(text):
            readings = [_value(found[0])]
            if text[found.end() :].lstrip().startswith("%"):
                readings.append(readings[0].scaleb(-2))
            if any(_quotes(each, before) for each in readings) and not any(_quotes(each, now) for each in readings):
                excerpt = text[max(0, found.start() - CONTEXT_CHARACTERS) : found.end() + CONTEXT_CHARACTERS]
                yield f"{found[0]} has left the outputs, but cell {position} still says “…{excerpt}…”"
