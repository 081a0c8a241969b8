"""The blueprint of each puzzle, and of the cover's first game."""

from __future__ import annotations

from distlib.browser._board.designs import (
    audit,
    bank_timeout,
    branches,
    chat,
    cover,
    deaf_bank,
    essay,
    in_doubt,
    liar,
    one_yes,
    photo,
    scores_lease,
    scores_lock,
    seat,
    shop,
    short_log,
    slow_move,
    tickets,
    vote_then_save,
)
from distlib.browser._board.designs.design import Blueprint

_FAMILIES = (
    audit,
    bank_timeout,
    branches,
    chat,
    cover,
    deaf_bank,
    essay,
    in_doubt,
    liar,
    one_yes,
    photo,
    scores_lease,
    scores_lock,
    seat,
    shop,
    short_log,
    slow_move,
    tickets,
    vote_then_save,
)
BLUEPRINTS: dict[str, Blueprint] = {name: own for family in _FAMILIES for name, own in family.BLUEPRINTS.items()}
