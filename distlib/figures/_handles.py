"""Handles, with which the reader sets a dial in the picture itself.

Each picture says where its own handle is. Dragging or clicking chooses the dial's value whose handle is nearest to the
pointer, so the script needs to know nothing about axes, rings or models.
"""

from __future__ import annotations

import re

from distlib.figures import svg
from distlib.figures.labels import Box

GRIP_PIXELS = 44  # the side of the invisible square that a finger can catch


def handle(dial: str, box: Box) -> str:
    """Return the handle of a dial, around a box. It is invisible until a script makes it work."""
    left, top = (box.left + box.right - GRIP_PIXELS) / 2, (box.top + box.bottom - GRIP_PIXELS) / 2
    grip = svg.rectangle(left, top, GRIP_PIXELS, GRIP_PIXELS, "")
    halo = svg.rectangle(box.left, box.top, box.right - box.left, box.bottom - box.top, "", corner=12)
    return svg.element("g", grip + halo, class_="ds-handle", fill="none", data_dial=dial)


def handles_in(drawing: svg.Drawing) -> dict[str, svg.Point]:
    """Return the centre of each handle in a drawing, by the name of its dial."""
    found = re.findall(r'data-dial="([^"]*)"><rect x="([^"]*)" y="([^"]*)"', drawing.body)
    return {dial: (round(float(x) + GRIP_PIXELS / 2, 1), round(float(y) + GRIP_PIXELS / 2, 1)) for dial, x, y in found}
