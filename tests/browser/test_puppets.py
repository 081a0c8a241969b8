"""Puppets act out each game in its scenery."""

from __future__ import annotations

import re

import pytest

from distlib.browser._board import cover, games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.displays.cartoons import CARTOONS, props
from distlib.browser._board.precomputed import required_scenes
from tests.repository import ROOT

SCRIPTS = ROOT / "distlib/browser/static/board"


def keys_of(table, script):
    """Return the keys of a table in one of the board's scripts."""
    source = (SCRIPTS / script).read_text(encoding="utf-8")
    return set(re.findall(r"^    (\w+):", source.partition(f"const {table} = {{")[2].partition("\n  };")[0], re.M))


@pytest.mark.parametrize("name", CHANGES)
def test_each_later_round_has_puppets_that_move_and_that_the_board_can_draw(name):
    pictures = {prop.get("picture") for headline in CARTOONS for prop in props(headline)}
    for change in CHANGES[name]:
        scenes = required_scenes(change.board(games.arguments(name)))
        assert len({repr(scene.get("puppets")) for scene in scenes}) > 1, change.title
        puppets = [puppet for scene in scenes for puppet in scene.get("puppets", ())]
        assert {puppet["picture"] for puppet in puppets if not puppet["who"]} <= pictures
        assert {puppet["mood"] for puppet in puppets} <= keys_of("MOODS", "faces.js")
        assert {puppet["pose"] for puppet in puppets} <= keys_of("POSES", "puppets.js")


def test_the_covers_money_bag_is_gone_exactly_when_the_money_has_vanished():
    scenes = required_scenes(cover.hasty())
    assert any(scene["won"] for scene in scenes)
    for scene in scenes:
        bags = sum(puppet["picture"] == "money-bag" for puppet in scene["puppets"])
        if scene["won"]:
            assert bags == {"$40 vanished": 0, "$40 out of thin air": 2}[scene["won"]["harm"]]
        else:
            assert bags > 0
