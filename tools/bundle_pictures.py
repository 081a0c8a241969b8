"""Write the style sheet that replaces the line icons on the puzzles' cards with colour pictures.

The pictures are Microsoft's Fluent Emoji, which are downloaded with npm. Without npm, the cards keep their line icons.
"""

from __future__ import annotations

import hashlib
import json
from pathlib import Path
from urllib.parse import quote

from tools import _npm

PACKAGE = {
    "@iconify-json/fluent-emoji-flat@1.2.6": (
        "RY47RgPb47fYUiyrA64sIOL0+UU02s29sXpNBbIQRBUlPlfNFTKUmZDERGuxDs/7yNGWqQYvuaSYM1M4fRXlUw=="
    )
}
CREDIT = "Fluent Emoji, copyright Microsoft Corporation, MIT licence: https://github.com/microsoft/fluentui-emoji"
EMOJI = {
    "ban": "prohibited",
    "bank": "bank",
    "bed": "bed",
    "bench": "chair",
    "bike": "bicycle",
    "blank": "page-facing-up",
    "bolt": "face-with-symbols-on-mouth",
    "check": "check-mark-button",
    "cross": "cross-mark",
    "crown": "crown",
    "cup": "hot-beverage",
    "custard": "custard",
    "disk": "money-bag",
    "fish": "tropical-fish",
    "heart": "red-heart",
    "heartbreak": "broken-heart",
    "ladder": "ladder",
    "lens": "eyes",
    "lock": "locked",
    "mask": "ghost",
    "memory": "brain",
    "page": "memo",
    "parasol": "beach-with-umbrella",
    "parcel": "package",
    "pause": "pause-button",
    "person": "person-raising-hand",
    "phone": "mobile-phone",
    "photo": "framed-picture",
    "piggy": "pig",
    "pizza": "pizza",
    "plane": "airplane",
    "pony": "horse",
    "puppy": "dog-face",
    "question": "red-question-mark",
    "reset": "dizzy",
    "rings": "ring",
    "shield": "shield",
    "star": "glowing-star",
    "suitcase": "luggage",
    "sushi": "sushi",
    "ticket": "admission-tickets",
    "timer": "alarm-clock",
    "tombstone": "headstone",
    "trapeze": "person-cartwheeling",
}
"""The emoji for each icon in `distlib/browser/static/board/dom.js` that a puzzle shows among a card's entries."""


def _horse_halves(horse: str) -> dict[str, str]:
    """Return the drawings for a horse costume that has gone wrong, given that of a horse facing left."""
    head, tail = (f'<svg x="{x}" width="16" height="32" viewBox="{x} 0 16 32">{horse}</svg>' for x in (0, 16))
    return {
        "head": f'<g transform="translate(7)">{head}</g>',
        "tail": f'<g transform="translate(-7)">{tail}</g>',
        "heads": f'{head}<g transform="matrix(-1 0 0 1 32 0)">{head}</g>',
    }


def _rule(icon: str, drawing: str) -> str:
    picture = quote(f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">{drawing}</svg>', safe=" =/,:")
    background = f'url("data:image/svg+xml,{picture}") center / contain no-repeat'
    return f'.db-entry > .db-icon[data-icon="{icon}"] {{ background: {background}; stroke: none; }}'


def fetch_pictures(sheet: Path) -> None:
    """Write the style sheet, unless it is up to date. It is left empty if the pictures can't be downloaded."""
    heading = f"/* {CREDIT} ({hashlib.sha256(Path(__file__).read_bytes()).hexdigest()[:16]}) */"
    if sheet.is_file() and sheet.read_text(encoding="utf-8").startswith(heading):
        return
    with _npm.downloaded(PACKAGE) as archives:
        if not archives:
            print("npm could not download the puzzles' pictures, so their cards will show line icons.")
            sheet.touch()
            return
        (archive,) = archives.values()
        emoji = json.loads(_npm.read(archive, "icons.json"))["icons"]
    drawings = {icon: emoji[name]["body"] for icon, name in EMOJI.items()}
    drawings |= _horse_halves(drawings["pony"])
    sheet.write_text("\n".join([heading, *(_rule(*each) for each in drawings.items())]), encoding="utf-8")
