"""The changes that each puzzle, and each game on the cover, offers in its second round."""

from __future__ import annotations

from distlib.browser._board.changes import (
    audit,
    branches,
    chat,
    coordinators,
    cover,
    essay,
    liar,
    photo,
    scores_lease,
    scores_lock,
    seat,
    shop,
    tickets,
    voters,
)
from distlib.browser._board.changes.change import Change

_FAMILIES = (
    cover,
    coordinators,
    voters,
    shop,
    essay,
    scores_lock,
    scores_lease,
    branches,
    tickets,
    seat,
    chat,
    audit,
    liar,
    photo,
)
CHANGES: dict[str, tuple[Change, ...]] = {name: own for family in _FAMILIES for name, own in family.CHANGES.items()}
