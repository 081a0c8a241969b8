"""The board's scripts and style sheets in the book's pages: the package's own, and those that only the puzzles need."""

from distlib.browser._board import assets

SCRIPTS = (
    *assets.SCRIPTS,
    "puppets",
    "scenery",
    "tableau",
    "attack",
    "designer",
    "closing",
    "rounds",
    "position",
    "album",
)
"""The scripts, in the order in which they must run."""
STYLES = (*assets.STYLES, "scenery", "tableau", "rounds", "designer")
FOLDERS = ("distlib/browser/static", "game/static")
"""The folders that hold them, each in a folder `board`."""
