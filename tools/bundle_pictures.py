"""Write the colour pictures for the games' cards and cartoons, and the style sheet that shows them.

The pictures are Microsoft's Fluent Emoji, which are downloaded with npm. Without npm, the cards keep their line icons,
and the endings have no cartoons.
"""

from __future__ import annotations

import hashlib
import json
from pathlib import Path

from distlib.browser._board.designs.puzzles import BLUEPRINTS
from distlib.browser._board.displays.cartoons import CARTOONS, props_in
from distlib.browser._board.tableaux.pieces import PICTURES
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
    "blank": "blank-page",
    "bolt": "face-with-symbols-on-mouth",
    "check": "check-mark-button",
    "cross": "cross-mark",
    "crown": "crown",
    "cup": "hot-beverage",
    "custard": "custard",
    "disk": "money-bag",
    "fish": "tropical-fish",
    "head": "head",
    "heads": "heads",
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
    "tail": "tail",
    "ticket": "admission-tickets",
    "timer": "alarm-clock",
    "tombstone": "headstone",
    "trapeze": "person-cartwheeling",
}
"""The picture for each icon in `distlib/browser/static/board/dom.js` that a puzzle shows among a card's entries."""
_BLANK_PAGE = '<path d="M6 3h13l7 7v19H6zM19 3v7h7" fill="#fff" stroke="#b4acbc" stroke-linejoin="round"/>'


def _horse_halves(horse: str) -> dict[str, str]:
    """Return the drawings for a horse costume that has gone wrong, given that of a horse facing left."""
    head = f'<svg width="16" height="32" viewBox="0 0 16 32">{horse}</svg>'
    tail = f'<svg x="16" width="16" height="32" viewBox="16 0 16 32">{horse}</svg>'
    missing = f'<g opacity=".3">{horse}</g>'  # half a horse is hard to recognize without the other half
    return {
        "head": missing + head,
        "tail": missing + tail,
        "heads": f'{head}<g transform="matrix(-1 0 0 1 32 0)">{head}</g>',
    }


def _heap(coin: str) -> str:
    """Return the drawing of a heap of coins, given that of one coin."""
    places = [(2.4 * (5 - row) + 4.8 * column, 3 + 4.2 * row) for row in range(6) for column in range(row + 1)]
    return "".join(f'<g transform="translate({x:.1f} {y:.1f}) scale(.25)">{coin}</g>' for x, y in places)


def _in_cartoons() -> set[str]:
    """Return the pictures that the cartoons, comic strips and tableaux need. The board draws the snapshot itself."""
    decisions = [decision for blueprint in BLUEPRINTS.values() for decision in blueprint.decisions]
    scenes = [*CARTOONS.values(), *(panel.picture for decision in decisions for panel in decision.situation)]
    props = {prop["picture"] for scene in scenes for prop in props_in(scene) if "picture" in prop}
    return (props | PICTURES) - {"snapshot"}


def _style_sheet() -> str:
    """Return the rules that put each picture in its place. A browser fetches only the pictures that it shows."""
    icon = '.db-entry > [data-icon="{}"] {{ background: url(pictures/{}.svg) 50% / contain no-repeat; stroke: none }}'
    prop = '[data-picture="{0}"] {{ background-image: url(pictures/{0}.svg) }}'
    rules = [*(icon.format(*each) for each in EMOJI.items()), *map(prop.format, sorted(_in_cartoons()))]
    version = hashlib.sha256(Path(__file__).read_bytes()).hexdigest()[:16]
    return "\n".join([f"/* {CREDIT} ({version}) */", ".db-board { --db-cartoon: block }", *rules])


def fetch_pictures(sheet: Path) -> None:
    """Write the style sheet and the pictures beside it, unless they are up to date.

    If the pictures can't be downloaded, keep the existing style sheet, or write an empty one if there is none.
    """
    rules = _style_sheet()
    if sheet.is_file() and sheet.read_text(encoding="utf-8") == rules:
        return
    with _npm.downloaded(PACKAGE) as archives:
        if not archives:
            print("npm could not download the puzzles' pictures, so the games will show line icons and no cartoons.")
            sheet.touch()
            return
        (archive,) = archives.values()
        emoji = json.loads(_npm.read(archive, "icons.json"))["icons"]
    drawings = {name: each["body"] for name, each in emoji.items()}
    drawings |= _horse_halves(drawings["horse"]) | {"pennies": _heap(drawings["coin"]), "blank-page": _BLANK_PAGE}
    folder = sheet.with_name("pictures")
    folder.mkdir(exist_ok=True)
    for name in {*EMOJI.values(), *_in_cartoons()}:
        picture = f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32">{drawings[name]}</svg>'
        (folder / f"{name}.svg").write_text(picture, encoding="utf-8")
    sheet.write_text(rules, encoding="utf-8")
