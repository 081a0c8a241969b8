"""The transaction that *Raft* recommends for retries, read from the chapter and run against etcd."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from distlib.systems.etcd import EtcdCluster
from distlib.systems.server import program
from tests.repository import ROOT, read

pytestmark = pytest.mark.labs

CELLS = read(ROOT / "chapters/consistency/consensus.ipynb")["cells"]
(BOOKING,) = re.findall(r"```sh\n(.*?)```", "".join("".join(cell["source"]) for cell in CELLS), re.DOTALL)
HAS_ID = ["FAILURE", "requests/8f3a", "done"]


def shell(member, script, others=()):
    """Run a script whose etcdctl talks to the given members, and return the words that it prints."""
    environment = {
        "PATH": os.pathsep.join([str(Path(program("etcdctl")).parent), os.defpath]),
        "ETCDCTL_ENDPOINTS": ",".join(each.url for each in (member, *others)),
    }
    done = subprocess.run(
        ["sh", "-c", script], env=environment, capture_output=True, text=True, timeout=60, check=False
    )
    return done.stdout.split()


@pytest.fixture
def member():
    with EtcdCluster(1, heartbeat_ms=20, election_ms=200) as cluster:
        yield cluster.members["m1"]


def test_a_retry_recognizes_its_booking_and_does_not_undo_a_later_one(member):
    member.put("seat", "free")
    fields = " ".join(shell(member, "etcdctl get seat -w fields"))
    assert '"ModRevision" : 2' in fields
    assert '"Value" : "free"' in fields
    assert shell(member, BOOKING)[0] == "SUCCESS"
    assert member.get("seat") == "Ann"
    member.put("seat", "Bob")
    assert shell(member, BOOKING) == HAS_ID
    assert member.get("seat") == "Bob"


def test_a_booking_that_a_rival_overtakes_fails_for_good(member):
    member.put("seat", "free")
    member.put("seat", "Bob")
    assert shell(member, BOOKING) == ["FAILURE"]
    assert shell(member, "etcdctl del seat") == ["1"]
    assert shell(member, BOOKING) == ["FAILURE"]


def test_a_failed_creation_can_still_succeed_but_only_once(member):
    creation = BOOKING.replace('mod("seat") = "2"', 'mod("seat") = "0"')
    member.put("seat", "Bob")
    assert shell(member, creation) == ["FAILURE"]
    assert shell(member, "etcdctl del seat") == ["1"]
    assert shell(member, creation)[0] == "SUCCESS"
    assert shell(member, "etcdctl del seat") == ["1"]
    assert shell(member, creation) == HAS_ID


def test_a_booking_that_times_out_survives_the_leaders_crash_and_its_retry_finds_the_id():
    with EtcdCluster(3, election_ms=2000) as cluster:
        leader = cluster.leader()
        followers = sorted(cluster.members.keys() - {leader})
        cluster.members[leader].put("seat", "free")
        cluster.delay(dict.fromkeys(followers, 5))  # They save the entry, but their acknowledgements are late.
        assert shell(cluster.members[leader], BOOKING) == []
        cluster.members[leader].kill()
        cluster.delay(dict.fromkeys(followers, 0))
        successor = cluster.members[cluster.leader(among=followers, timeout_seconds=60)]
        survivors = [cluster.members[name] for name in followers]
        assert shell(cluster.members[leader], BOOKING, survivors) == HAS_ID  # The first endpoint is dead.
        assert successor.get("seat") == "Ann"
