"""The cartoon that the board shows above a headline on the cover. A puzzle has a tableau instead.

A cartoon has three props, and the middle one is the largest. A prop is the name of a Fluent Emoji or of a drawing
in `tools/bundle_pictures.py`. A leading minus sign crosses it out. "ann/happy" is a character in one of the moods of
`static/board/faces.js`, and "snapshot" is Ann's party photo. The comic strips in `designs/` use the same props, and
also "@p1" for the badge of the node "p1".
"""

from __future__ import annotations

from distlib.browser._board.scene import Json

CARTOONS = {
    "$40 vanished": "bank money-with-wings magnifying-glass-tilted-left",
    "$40 appeared": "dollar-banknote top-hat dollar-banknote",
    "$40 out of thin air": "magic-wand dollar-banknote top-hat",
    "Every dollar is safe": "bank money-bag shield",
    "Two yes votes, no payment": "thumbs-up -dollar-banknote thumbs-up",
    "Both banks are stuck": "bank hourglass-not-done bank",
}
"""The props for each headline."""


def _prop(word: str) -> Json:
    if word.startswith("@"):
        return {"node": word.removeprefix("@")}
    portrait, _, mood = word.partition("/")
    if mood:
        return {"portrait": portrait, "mood": mood}
    return {"picture": word.removeprefix("-"), "isCrossedOut": word.startswith("-")}


def props_in(picture: str) -> list[Json]:
    """Return the props that a picture names, separated by spaces."""
    return [_prop(word) for word in picture.split()]


def props(headline: str) -> list[Json]:
    """Return the props of a headline's cartoon, if it has one."""
    return props_in(CARTOONS.get(headline, ""))
