"""Every ending has a cartoon."""

from distlib.browser._board.displays.cartoons import CARTOONS, props
from distlib.browser._board.displays.reactions import REACTIONS


def test_every_headline_has_a_cartoon_of_three_props_unless_the_scenery_shows_the_splash():
    splashes = {"A duet for one", *(headline for headline in REACTIONS if headline.endswith("in custard"))}
    assert CARTOONS.keys() == REACTIONS.keys() - splashes
    assert {len(props(headline)) for headline in CARTOONS} == {3}


def test_a_prop_can_be_a_picture_a_crossed_out_picture_or_a_character(monkeypatch):
    monkeypatch.setitem(CARTOONS, "No bed", "money-bag -bed ann/happy")
    assert props("No bed") == [
        {"picture": "money-bag", "isCrossedOut": False},
        {"picture": "bed", "isCrossedOut": True},
        {"portrait": "ann", "mood": "happy"},
    ]
