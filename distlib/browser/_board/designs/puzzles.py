"""The blueprint of each game that can be broken."""

from __future__ import annotations

from distlib.browser._board.designs import cover
from distlib.browser._board.designs.design import Blueprint

_FAMILIES = (cover,)
BLUEPRINTS: dict[str, Blueprint] = {name: own for family in _FAMILIES for name, own in family.BLUEPRINTS.items()}
