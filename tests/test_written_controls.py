"""A control in a cell's metadata breaks its claim as one in a table does."""

import pytest

from distlib.claims import MIME_TYPE
from tests.controls import notebook_claims
from tests.controls.notebook_claims import controls_in, fails

CODE = """
from dataclasses import dataclass, replace
from distlib import claim, explore
from distlib.node import Node, Save, Send, message
Acquire, Granted = message("Acquire"), message("Granted")

@dataclass(frozen=True)
class Server(Node):
    holder: str | None = None
    def on_start(self, saved):
        return replace(self, holder=saved), ()
    def on_acquire(self, client):
        if self.holder not in (None, client):
            return self, ()
        return replace(self, holder=client), (Save(client), Send(client, Granted()))

class Forgetful(Server):
    def on_start(self, saved):
        return self, ()

@dataclass(frozen=True)
class Client(Node):
    holds: bool = False
    def on_start(self, saved):
        return self, (Send("server", Acquire()),)
    def on_granted(self, server):
        return replace(self, holds=True), ()

always = {"one holder": lambda world: sum(client.holds for client in world.of(Client)) <= 1}
claim("exclusive", checked=explore({"server": Server(), "a": Client(), "b": Client()}, crashes=1, always=always))
"""


@pytest.fixture
def breaks_the_claim(monkeypatch):
    def check(entry):
        output = {"data": {MIME_TYPE: {"claim": "exclusive", "values": {"checked": "holds"}}}}
        cell = {"source": CODE, "outputs": [output], "metadata": {"controls": [entry]}}
        monkeypatch.setattr(notebook_claims, "cells_of", lambda _: [cell])
        return [fails("lease", "exclusive", mistake) for mistake in controls_in("lease")["exclusive"]]

    return check


def test_each_form_breaks_the_claim_and_a_harmless_edit_does_not(breaks_the_claim):
    entries = [
        {"old": "holder=saved", "new": "holder=None"},
        {"swap": "Server", "for": "Forgetful"},
        {"without": "Server.on_acquire: save"},
        {"old": "<= 1", "new": "< 2"},
    ]
    assert breaks_the_claim([entry | {"breaks": "one holder"} for entry in entries]) == [True, True, True, False]


@pytest.mark.parametrize("entry", [{"old": "x"}, {"without": "x", "break": "y"}, {"without": 3}, None])
def test_an_entry_in_no_form_is_told_the_forms(breaks_the_claim, entry):
    with pytest.raises(AssertionError, match="Write one of"):
        breaks_the_claim(entry)
