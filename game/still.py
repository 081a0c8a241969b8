"""Draw the opening of the cover's game as plain HTML, which a page can show before any script has run.

The words, the cards, the envelopes and the tableau all come from the level, so the picture follows the game. The people
and the buildings are left out, because only the board's scripts can draw them. The styles are in
`book/_static/live/cover.css`.
"""

from __future__ import annotations

from collections.abc import Iterator

from distlib.browser._board.scene import Json
from distlib.figures.svg import element, escape


def still(level: Json) -> str:
    """Return a level's story, beside a stage that shows its opening scene."""
    opening = level["opening"]
    top = [node for node in opening["nodes"] if node["id"] in level["top"]]
    bottom = [node for node in opening["nodes"] if node not in top]
    brief = "".join(_box(key, escape(level[key])) for key in ("title", "goal", "story", "normal"))
    tableau = element("svg", "".join(_pieces(opening["tableau"])), viewBox="-170 -100 340 116", class_="db-tableau")
    stage = _row(top, opening) + tableau + _row(bottom, opening)
    backdrop = element("div", stage, class_="still-stage", data_scenery=level["scenery"], aria_hidden="true")
    return _box("frame", _box("layout", _box("brief", brief) + backdrop))


def _box(kind: str, content: str) -> str:
    return f'<div class="still-{kind}">{content}</div>'


def _row(nodes: list[Json], scene: Json) -> str:
    """Return the cards of some nodes, each below the envelopes that are on their way to it."""
    columns = []
    for node in nodes:
        mail = [_note("letter", each["text"], each["detail"]) for each in scene["flying"] if each["to"] == node["id"]]
        columns.append(
            _box("node", "".join(mail) + _note("card", node["name"], node["status"]["text"], node["figure"]))
        )
    return _box("row", "".join(columns))


def _note(kind: str, heading: str, detail: str, figure: str = "") -> str:
    return _box(kind, f"<b>{escape(heading)}</b> <small>{escape(detail)}</small> <strong>{escape(figure)}</strong>")


def _pieces(tableau: list[Json]) -> Iterator[str]:
    """Draw a tableau's shapes and signs. See `game/pieces.py`."""
    for piece in tableau:
        place = f"translate({piece.get('x', 0)} {piece.get('y', 0)}) rotate({piece.get('turn', 0)})"
        if piece["kind"] == "shape":
            width = piece.get("width")
            paint = {"stroke": "currentColor", "stroke_width": width} if width else {"fill": "currentColor"}
            yield element("path", d=piece["path"], transform=place, data_colour=piece["colour"], **paint)
        elif piece["kind"] == "sign":
            box = element("rect", x="-1.35em", y="-1.43em", width="2.7em", height="1.43em", rx=".4em")
            words = element("text", escape(piece["text"]), y="-.36em")
            yield element("g", box + words, transform=place, font_size=piece["size"])
