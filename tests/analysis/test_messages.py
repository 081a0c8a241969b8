"""The searches' messages say what is wrong and what to write instead."""

from dataclasses import dataclass

import pytest

from distlib import Timing, explore, stress
from distlib.node import Node, Send, message

Token = message("Token", "owner lap")


@dataclass(frozen=True)
class Member(Node):
    targets: tuple = ()

    def on_start(self, saved):
        return self, tuple(Send(target, Token("ann", 1)) for target in self.targets)

    def on_token(self, source, token):
        return self, ()


def test_a_number_is_told_from_a_name():
    with pytest.raises(ValueError, match="the nodes are '7'"):
        explore({"7": Member((7,))})
    with pytest.raises(TypeError, match="string"):
        explore({7: Member()})


def test_a_handler_that_takes_the_whole_message_is_shown_its_signature():
    with pytest.raises(TypeError, match=r"on_token\(self, source, owner, lap\)"):
        explore({"a": Member(("a",))})


@pytest.mark.parametrize("timing", [None, Timing()])
def test_one_state_is_singular(timing):
    assert "state of a" in str(explore({"a": Member()}, always=lambda world: True, timing=timing, max_states=1))


def test_stress_offers_an_alternative_to_a_bound():
    with pytest.raises(TypeError, match="Only `explore`"):
        stress({"a": Member()}, losses=1)
