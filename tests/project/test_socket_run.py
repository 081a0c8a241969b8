"""A student's servers on real sockets, killed again and again; and the same class as a game, and explained."""

import re
import subprocess
import sys

import pytest

from distlib import explain, explore
from distlib.browser.game import Game
from distlib.client import Client
from distlib.consistency import consensus
from distlib.project import socket_run
from distlib.project.grader.scenarios import is_linearizable, one_leads
from tests.project.stores import further, one_class
from tests.repository import ROOT

RUN = """
import sys
from pathlib import Path
from distlib.project import socket_run
socket_run.OPERATIONS = 24
socket_run.SILENCE_SECONDS = 60.0  # on a busy machine
socket_run.STAGES = socket_run.STAGES[int(sys.argv[2]) :]
raise SystemExit(socket_run.main(Path(sys.argv[1])))
"""
FORGETFUL = """
from distlib.project.skeleton import *
@dataclass(frozen=True)
class Server(Server):
    texts: Map = Map()
    done: Map = Map()
    def on_request(self, client, serial, operation):
        if self.name != "s1":
            return self, ()
        last, text = self.done.get(client, (0, ""))
        if serial > last:
            name, key, *more = operation
            text = ("" if name == "write" else self.texts.get(key, "")) + "".join(more)
            self = replace(self, texts=self.texts | {key: text}, done=self.done | {client: (serial, text)})
        return self, (Send(client, Answer(serial, text)),)
"""
"""Right, until it crashes."""


def run(*command: str) -> subprocess.CompletedProcess[str]:
    """Run Python in a process of its own: one that has threads must not fork."""
    return subprocess.run([sys.executable, *command], cwd=ROOT, capture_output=True, text=True, check=False)


def test_a_right_store_never_lies_though_its_leaders_are_killed():
    done = run("-c", RUN, one_class.__file__, "0")
    assert "None of the answers was a lie" in done.stdout, done.stdout + done.stderr
    answered, kills = map(int, re.findall(r"\d+(?= of 24)|\d+(?= times)", done.stdout))
    assert answered
    assert kills


@pytest.mark.slow
def test_two_groups_swap_keys_and_never_lie_though_servers_are_killed():
    done = run("-c", RUN, further.__file__, "2")
    assert "keys in two groups are swapped" in done.stdout, done.stdout + done.stderr
    assert "None of the answers was a lie" in done.stdout


def test_only_who_moves_and_swaps_keys_is_tried_with_two_groups():
    assert [socket_run.has(further, stage) for stage in socket_run.STAGES] == [True, True, True]
    assert [socket_run.has(one_class, stage) for stage in socket_run.STAGES] == [True, False, False]


def test_a_store_that_forgets_is_found_lying_and_drawn(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_text(FORGETFUL)
    done = run("-c", RUN, str(path), "0")
    assert done.returncode == 1
    assert "no order explains" in done.stdout, done.stdout + done.stderr
    assert "<svg" in path.with_suffix(".html").read_text()


def test_a_handler_that_fails_ends_the_run_and_is_named(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_text(FORGETFUL.replace("self.texts.get", "self.words.get"))
    done = run("-m", "distlib.project", str(path), "--run")
    assert done.returncode == 1
    assert "has no attribute 'words'" in done.stdout
    assert done.stderr == ""


@pytest.fixture
def election():
    """Return what a student writes whose servers elect a leader."""
    return {**consensus.first_election(one_class.Server), "always": {"no term has two leaders": one_leads}}


def test_a_students_class_can_be_played(election):
    html = Game(**election).show("")
    assert "Break “no term has two leaders”" in html
    assert "sees timer “election” fire" in html


def test_a_students_class_can_be_explained(election):
    explained = explain(**election)
    assert "What rules it out?" in str(explained)
    assert explained.figure


def test_whoever_plays_network_can_make_only_a_wrong_store_lie():
    client = Client(("s1", "s2", "s3"), (("append", "x", "a"), ("read", "x")))
    forgetful = {}
    exec(FORGETFUL, forgetful)
    for server, lies in ((one_class.Server, []), (forgetful["Server"], ["it never lies"])):
        nodes = consensus.servers(3, server) | {"a": client}
        found = explore(nodes, always={"it never lies": is_linearizable}, crashes={"s1": 1}, max_states=3_000)
        assert [*found.violations] == lies
