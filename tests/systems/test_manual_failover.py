"""The safe failover of the PostgreSQL lab, with the lab's own functions, run through the old primary's return."""

import re
from contextlib import ExitStack, closing

import pytest

from distlib.systems.postgres import Postgres
from distlib.systems.proxy import Proxy
from distlib.systems.server import LOOPBACK, wait_until
from tests.repository import ROOT, read

pytestmark = pytest.mark.labs

CELLS = {
    cell["id"]: "".join(cell["source"]) for cell in read(ROOT / "chapters/fault_tolerance/lab_postgres.ipynb")["cells"]
}
(WAIT_FOR,) = re.findall(r"set `synchronous_standby_names` to `(.*?)` on all three", "".join(CELLS.values()))
LAB = {"wait_until": wait_until}
exec(CELLS["fence"], LAB)


def order(server, number):
    server.execute(f"INSERT INTO orders VALUES ({number})")


def orders(server):
    return {number for (number,) in server.execute("SELECT number FROM orders")}


def wait_for_quorum(primary, *names):
    query = "SELECT application_name FROM pg_stat_replication WHERE sync_state = 'quorum' ORDER BY 1"
    wait_until("the standbys", lambda: primary.execute(query) == [(name,) for name in names], 60, 0.1)


def fail_over(*standbys):
    """Promote the standby with the longest log, point the other one at it, and return the new primary."""
    for standby in standbys:
        LAB["fence"](standby)
    other, successor = sorted(standbys, key=LAB["log_position"])
    successor.promote()
    link = f"host={LOOPBACK} port={successor.port} user=postgres application_name={other.name}"
    other.execute(f"ALTER SYSTEM SET primary_conninfo = '{link}'", "SELECT pg_reload_conf()")
    wait_for_quorum(successor, other.name)
    return successor


@pytest.fixture
def cluster():
    """Return three servers, of which `a` has just crashed, and `b` lacks the second of two acknowledged orders."""
    with ExitStack() as stack:
        a = stack.enter_context(Postgres("a", in_memory=True))
        a.execute(
            "CREATE TABLE orders (number int)",
            # The standbys inherit these settings.
            "ALTER SYSTEM SET wal_keep_size = '1GB'",
            f"ALTER SYSTEM SET synchronous_standby_names = '{WAIT_FOR}'",
            "SELECT pg_reload_conf()",
        )
        link = stack.enter_context(Proxy(a.port))
        b = stack.enter_context(a.standby("b", through=link))
        c = stack.enter_context(a.standby("c"))
        wait_for_quorum(a, "b", "c")
        order(a, 1)
        b.catch_up(a)
        link.cut()
        order(a, 2)
        a.kill()
        link.heal()
        yield a, b, c


def test_a_fenced_primary_returns_without_acknowledging_anything_and_the_next_failover_loses_nothing(cluster):
    a, b, c = cluster
    assert fail_over(b, c) is c
    order(c, 3)

    a.start()
    with closing(a.connect()) as ann:
        ann.pgconn.send_query(b"INSERT INTO orders VALUES (1001)")
        waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
        wait_until("Ann's order to wait for a standby", lambda: a.execute(waiting), 60, 0.1)
        order(c, 4)
        assert a.execute("SELECT application_name FROM pg_stat_replication") == []
        assert 1001 not in orders(a)

    a.rewind(c)
    wait_for_quorum(c, "a", "b")
    order(c, 5)
    c.kill()
    successor = fail_over(a, b)
    order(successor, 6)
    assert orders(successor) == {1, 2, 3, 4, 5, 6}


def test_without_the_fence_the_old_primary_returns_and_acknowledges_an_order_that_is_lost(cluster):
    a, _, c = cluster
    c.promote()
    a.start()
    wait_for_quorum(a, "b")
    order(a, 1001)
    a.rewind(c)
    assert orders(a) == orders(c) == {1, 2}
