"""The protocols store any value, so their states and messages must also be able to print any value."""

import pytest

from distlib.fault_tolerance.failover.state_transfer import Transfer
from distlib.file_systems import file_consistency as fc
from distlib.file_systems import replication, sharding
from distlib.file_systems.gossip.crdts import OrSet


def test_a_file_prints_lines_that_are_not_strings():
    file = fc.File().write("ann", 1, 42)
    assert str(file.write("bob", 2, file.seen)) == "42\nann 1"


@pytest.mark.parametrize(
    ("describe", "expected"),
    [
        (fc.Server(lines=(1, 2)).label, "1 + 2"),
        (replication.Backup(log=(1, 2)).label, "1 2"),
        (sharding.Copy("serves", (("ann", 1),)).__str__, "serves 1"),
        (Transfer(start=0, entries=(1, 2)).__str__, "snapshot 1 2"),
        (OrSet().add(1, ("a", 1)).__str__, "{1}"),
    ],
)
def test_stored_numbers_can_be_printed(describe, expected):
    assert describe() == expected
