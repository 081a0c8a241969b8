"""Give a figure a form that survives in any notebook viewer.

An untrusted notebook loses its inline SVG, style sheets and scripts, but keeps its images. A kernel therefore displays
a drawing as an ``<img>`` with its own styles and a white background. The image contains the original markup, which a
script puts back if the notebook is trusted, so that the drawing follows the theme and its dials work. A separate
``image/svg+xml`` output wouldn't help, because viewers prefer HTML.
"""

from __future__ import annotations

import re
from base64 import b64encode

from distlib._cells.hooks import PORTABLE_FIGURE

MARGIN_PIXELS = 8
DRAWING = re.compile(
    r'<svg viewBox="0 0 (?P<width>[\d.]+) (?P<height>[\d.]+)" role="img" aria-labelledby="(?P<figure>[\w-]+)-title.*?'
    r"<desc[^>]*>(?P<alt>.*?)</desc>.*?</svg>(?=</div>)",
    re.DOTALL,
)
BEGIN, END = "<!--drawing-->", "<!--/drawing-->"
# The script unpacks only its own figure, because an untrusted notebook may be open in the same window. It needs the ID
# in viewers that run a copy of the script somewhere else.
UNPACK = f"""<script class="ds-unpack">(document.currentScript?.closest("figure") ?? document.getElementById("FIGURE"))
?.querySelectorAll("img.ds-drawing").forEach((image) => {{
  const bytes = Uint8Array.from(atob(image.src.split(",")[1]), (letter) => letter.charCodeAt(0));
  image.outerHTML = new TextDecoder().decode(bytes).split("{BEGIN}")[1].split("{END}")[0];
}});</script>"""


@PORTABLE_FIGURE.attach
def portable(html: str, stylesheet: str) -> str:
    """Replace each inline drawing with an image, and a script that unpacks it."""
    return DRAWING.sub(lambda drawing: _image(drawing, stylesheet) + UNPACK.replace("FIGURE", drawing["figure"]), html)


def _image(drawing: re.Match[str], stylesheet: str) -> str:
    width, height = (round(float(size)) + 2 * MARGIN_PIXELS for size in drawing.group("width", "height"))
    svg = (
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" width="{width}" height="{height}" '
        'xmlns:xlink="http://www.w3.org/1999/xlink" class="ds-figure" style="margin:0" stroke-linejoin="round">'
        f'<style>{_rules_for(drawing[0], stylesheet)}</style><rect width="100%" height="100%" fill="#fff"/>'
        f'<svg x="{MARGIN_PIXELS}" y="{MARGIN_PIXELS}" width="{drawing["width"]}" height="{drawing["height"]}">'
        f"{BEGIN}{drawing[0]}{END}</svg></svg>"
    )
    svg = re.sub("[\x00-\x08\x0b\x0c\x0e-\x1f\ud800-\udfff]", "\ufffd", svg)  # XML forbids these, even in a label.
    address = f"data:image/svg+xml;base64,{b64encode(svg.encode()).decode()}"
    return f'<img class="ds-drawing" alt="{drawing["alt"]}" src="{address}">'


def _rules_for(drawing: str, stylesheet: str) -> str:
    """Return the rules of the style sheet that can apply to a drawing in an image."""
    classes = " ".join(re.findall(r"""class=["']([^"']*)""", drawing)).split()
    used = {".ds-figure", ".ds-figure text", *(f".ds-figure .{name}" for name in classes)}
    rules = re.findall(r"([^{}]+)(\{[^{}]*\})", stylesheet.partition("@media")[0])
    style = "".join(selectors + body for selectors, body in rules if used.intersection(selectors.split(",")))
    # An image can't see the page's variables, so only their fallback values matter.
    while (shorter := re.sub(r"var\(--[\w-]+,([^()]*)\)", r"\1", style)) != style:
        style = shorter
    return style
