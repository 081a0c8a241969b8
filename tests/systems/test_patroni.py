"""The settings and commands that *Failover* recommends, run with Patroni through the old primary's return."""

import os
import re
import signal
import subprocess
import sys
from contextlib import ExitStack, suppress

import httpx
import pytest
import yaml

from distlib.systems import postgres
from distlib.systems.etcd import EtcdCluster
from distlib.systems.postgres import Postgres
from distlib.systems.server import LOOPBACK, Server, free_ports, program, wait_until
from tests.repository import ROOT, read

pytestmark = pytest.mark.labs

CELLS = read(ROOT / "chapters/fault_tolerance/failover.ipynb")["cells"]
ADVICE = "".join("".join(cell["source"]) for cell in CELLS)
(SETTINGS,) = re.findall(r"(?s)```yaml\n(.*?)```", ADVICE)
(REHEARSE,) = re.findall(r"In production, use `patronictl (\w+)`", ADVICE)
(REBUILD,) = re.findall(r"`patronictl (\w+)` has rebuilt it", ADVICE)
STREAMING = "replica?replication_state=streaming"
DEADLINE_SECONDS = 180


class Member(Postgres):
    """A PostgreSQL server and the Patroni that runs it. Killing it kills both, like a power failure."""

    def __init__(self, name, etcd):
        super().__init__(name, in_memory=True)
        self.api = f"{LOOPBACK}:{free_ports(1)[0]}"
        address = f"{LOOPBACK}:{self.port}"
        configuration = {
            "scope": "shop",
            "name": name,
            "etcd3": {"host": etcd.url.removeprefix("http://")},
            "restapi": {"listen": self.api, "connect_address": self.api},
            "watchdog": {"mode": "off"},  # A real one would reset this machine.
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 1, "retry_timeout": 9}},  # Patroni's shortest lease.
            "postgresql": {
                "listen": address,
                "connect_address": address,
                "data_dir": str(self._data),
                "bin_dir": str(postgres._programs()),
                "pgpass": str(self.folder / "pgpass"),
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "replicator"}},
                "pg_hba": [f"host {database} all {LOOPBACK}/32 trust" for database in ("all", "replication")],
                "basebackup": {"checkpoint": "fast"},
                "parameters": {
                    key: postgres._SETTINGS[key]
                    for key in ("unix_socket_directories", "shared_buffers", "dynamic_shared_memory_type")
                },
            },
        }
        self.file = self.folder / "patroni.yml"
        self.file.write_text(yaml.safe_dump(configuration), encoding="utf-8")
        postgres._own(self.folder)
        adopt = [sys.executable, str(ROOT / "tests/systems/adopt.py")]
        self.command = (*postgres._prefix(), *adopt, program("patroni"), str(self.file))
        self.timeout_seconds = DEADLINE_SECONDS

    def start(self):
        return Server.start(self)  # Patroni creates the data directory.

    def stop(self):
        self.kill()
        super().stop()

    def patronictl(self, *arguments, text=None):
        command = [program("patronictl"), "-c", str(self.file), *arguments, "--force"]
        subprocess.run(command, input=text, text=True, timeout=DEADLINE_SECONDS, check=True)

    def passes(self, health_check):
        with suppress(httpx.TransportError):
            return httpx.get(f"http://{self.api}/{health_check}", trust_env=False, verify=False).is_success
        return False

    def orders(self):
        """Return the orders that a client would see, or None if the server can't answer yet."""
        with suppress(self.driver.OperationalError, self.driver.errors.UndefinedTable):
            return {name for (name,) in self.execute("SELECT name FROM orders")}
        return None

    def order(self, name):
        self.execute(f"INSERT INTO orders VALUES ('{name}')")

    def order_waits_for_a_standby(self, name):
        """Send an order without waiting for the reply, and return whether its commit waits instead of completing."""
        with self.connect() as client:
            waiting = f"SELECT 1 FROM pg_stat_activity WHERE pid = {client.info.backend_pid} AND wait_event = 'SyncRep'"
            client.pgconn.send_query(f"INSERT INTO orders VALUES ('{name}')".encode())
            eventually("the commit", lambda: self.execute(waiting) or name in self.orders())
            client.close()
        return name not in self.orders()

    def stall_replication(self):
        for (sender,) in self.execute("SELECT pid FROM pg_stat_replication"):
            os.kill(sender, signal.SIGSTOP)


def eventually(what, condition):
    wait_until(what, condition, DEADLINE_SECONDS, poll_seconds=0.3)


def passing(health_check, members):
    """Wait until one of the members passes a health check, and return it."""
    found = []

    def look():
        found.extend(member for member in members if member.passes(health_check))
        return found

    eventually(f"a member to pass /{health_check}", look)
    return found[0]


def primary_among(members):
    primary = passing("primary", members)  # This check passes as soon as the promotion has begun.
    eventually("the promotion", lambda: primary.execute("SELECT pg_is_in_recovery()") == [(False,)])
    return primary


def wait_for_synchronous_standby(primary, standbys):
    """Wait until all the standbys are streaming, and PostgreSQL and Patroni agree on which one is synchronous."""

    def agree():
        states = dict(primary.execute("SELECT application_name, sync_state FROM pg_stat_replication"))
        return all(each.passes(STREAMING) for each in standbys) and any(
            states.get(each.name) == "sync" and each.passes("synchronous") for each in standbys
        )

    eventually("a synchronous standby", agree)


@pytest.fixture
def cluster():
    """Return a function that starts the named members. The first is the primary, and has Ann's order."""
    with ExitStack() as stack:
        etcd = stack.enter_context(EtcdCluster(1)).members["m1"]

        def start(first, *others):
            primary = primary_among([stack.enter_context(Member(first, etcd))])
            primary.execute("CREATE TABLE orders (name text)")
            primary.order("Ann")
            standbys = [stack.enter_context(Member(name, etcd)) for name in others]
            for standby in standbys:
                passing(STREAMING, [standby])
            return primary, *standbys

        yield start


def test_acknowledged_orders_survive_a_switchover_a_crash_and_the_old_primarys_return(cluster):
    a, b, c = members = cluster("a", "b", "c")
    a.patronictl("edit-config", "--apply", "-", text=SETTINGS)
    wait_for_synchronous_standby(a, [b, c])

    a.patronictl(REHEARSE)
    old = primary_among([b, c])
    survivors = [member for member in members if member is not old]
    old.order("Bob")
    wait_for_synchronous_standby(old, survivors)

    old.stall_replication()
    assert old.order_waits_for_a_standby("stranded")
    old.stop()
    new = primary_among(survivors)
    new.order("Cat")

    old.start()
    eventually("the old primary to catch up", lambda: "Cat" in (old.orders() or ()))
    assert old.orders() == new.orders() == {"Ann", "Bob", "Cat"}

    standbys = [member for member in members if member is not new]
    wait_for_synchronous_standby(new, standbys)
    earlier = len(new.log.read_text(encoding="utf-8"))
    for standby in standbys:
        standby.stop()
    eventually("Patroni to react", lambda: "Commits will be delayed" in new.log.read_text(encoding="utf-8")[earlier:])
    assert new.order_waits_for_a_standby("alone")


def test_without_the_settings_an_order_is_lost_and_the_old_primary_serves_it_until_it_is_rebuilt(cluster):
    old, new = cluster("a", "b")
    new.catch_up(old)
    old.stall_replication()
    assert not old.order_waits_for_a_standby("stranded")
    old.stop()
    primary_among([new]).order("Cat")
    assert new.orders() == {"Ann", "Cat"}

    old.start()
    eventually("replication to fail", lambda: "forked off" in old.log.read_text(encoding="utf-8"))
    assert passing("replica", [old]).orders() == {"Ann", "stranded"}

    new.patronictl(REBUILD, "shop", old.name)
    eventually("the old primary to be rebuilt", lambda: old.orders() == {"Ann", "Cat"})

    # Without strict mode, a primary that loses its last standby stops waiting.
    new.patronictl("edit-config", "--set", "synchronous_mode=on")
    wait_for_synchronous_standby(new, [old])
    old.stop()
    eventually("Patroni to react", lambda: new.execute("SHOW synchronous_standby_names") == [("",)])
    assert not new.order_waits_for_a_standby("alone")
