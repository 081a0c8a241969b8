"""Every ending on the cover has a cartoon."""

from distlib.browser._board import cover, games
from distlib.browser._board.displays.cartoons import CARTOONS, props
from distlib.browser._board.displays.reactions import headlines


def test_every_headline_on_the_cover_has_a_cartoon_of_three_props():
    levels = [each for name in cover.DISPLAYS for level in games.levels(name) for each in level.get("designs", [level])]
    assert CARTOONS.keys() == {headline for level in levels for headline in headlines(level)}
    assert {len(props(headline)) for headline in CARTOONS} == {3}


def test_a_prop_can_be_a_picture_a_crossed_out_picture_or_a_character(monkeypatch):
    monkeypatch.setitem(CARTOONS, "No bed", "money-bag -bed ann/happy")
    assert props("No bed") == [
        {"picture": "money-bag", "isCrossedOut": False},
        {"picture": "bed", "isCrossedOut": True},
        {"portrait": "ann", "mood": "happy"},
    ]
