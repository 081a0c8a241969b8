from __future__ import annotations

import os
import signal
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from distlib.systems import postgres
from distlib.systems.postgres import Postgres
from distlib.systems.proxy import Proxy
from distlib.systems.server import SystemUnavailable, wait_until
from tests.platforms import IS_ROOT

pytestmark = pytest.mark.labs


@pytest.fixture(scope="module")
def server() -> Iterator[Postgres]:
    # As in the lab. Otherwise the checkpoint of a second standby's backup can remove log that the first still needs.
    with Postgres(in_memory=True, settings={"wal_keep_size": "64MB"}) as server:
        yield server


def open_account(server: Postgres, balance: int) -> None:
    server.execute(
        "DROP TABLE IF EXISTS account", "CREATE TABLE account (balance int)", f"INSERT INTO account VALUES ({balance})"
    )


def balance(server: Postgres) -> int:
    ((found,),) = server.execute("SELECT balance FROM account")
    return int(found)


def test_committed_data_survives_a_kill(server: Postgres) -> None:
    open_account(server, 7)
    server.kill()
    server.start()
    assert balance(server) == 7


def test_a_standby_replicates_through_a_proxy_and_can_be_promoted(server: Postgres) -> None:
    open_account(server, 5)
    with Proxy(server.port) as proxy, server.standby("follower", through=proxy) as follower:
        proxy.cut()
        server.execute("UPDATE account SET balance = 6")
        assert balance(follower) == 5
        proxy.heal()
        wait_until("the change to arrive", lambda: balance(follower) == 6, 20)
        follower.promote()
        follower.execute("UPDATE account SET balance = 8")
        assert balance(follower) == 8
        assert balance(server) == 6


def test_catching_up_waits_for_a_table_that_is_still_in_flight(server: Postgres) -> None:
    with Proxy(server.port) as proxy, server.standby("distant", through=proxy) as distant:
        proxy.delay(0.5)
        server.execute("CREATE TABLE parcel AS SELECT 1")
        distant.catch_up(server)
        assert distant.execute("SELECT * FROM parcel") == [(1,)]


def test_a_stalled_promotion_times_out_despite_a_shorter_statement_timeout(server: Postgres) -> None:
    with server.standby("slow", settings={"statement_timeout": "200ms"}) as slow:
        ((replay,),) = slow.execute("SELECT pid FROM pg_stat_activity WHERE backend_type = 'startup'")
        os.kill(replay, signal.SIGSTOP)
        with pytest.raises(TimeoutError, match="slow was not promoted within 1 s"):
            slow.promote(timeout_seconds=1)
        os.kill(replay, signal.SIGCONT)


def test_the_newest_debian_installation_is_found_off_the_search_path(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def missing(name: str) -> str:
        raise SystemUnavailable(f"there is no program {name!r}")

    postgres._programs.cache_clear()
    monkeypatch.setattr(postgres, "program", missing)
    monkeypatch.setattr(postgres, "_DEBIAN", tmp_path)
    with pytest.raises(SystemUnavailable, match="no program 'postgres'"):
        postgres._programs()
    for version in "15", "17", "14":
        (tmp_path / version / "bin").mkdir(parents=True)
        (tmp_path / version / "bin" / "postgres").touch()
    assert postgres._programs() == tmp_path / "17" / "bin"
    postgres._programs.cache_clear()


def test_a_second_phase_that_times_out_waiting_for_a_standby_succeeds_with_a_warning() -> None:
    warnings = []
    with Postgres("alone", in_memory=True, settings={"synchronous_standby_names": "nobody"}) as server:
        connection = server.connect()
        connection.add_notice_handler(lambda notice: warnings.append(notice.message_primary))
        connection.execute("SET synchronous_commit = off")
        for statement in "CREATE TABLE note (text text)", "BEGIN", "DROP TABLE note", "PREPARE TRANSACTION 'drop'":
            connection.execute(statement)
        for statement in "SET synchronous_commit = on", "SET statement_timeout = '100ms'", "COMMIT PREPARED 'drop'":
            connection.execute(statement)
        assert any("synchronous replication" in warning for warning in warnings)
        connection.close()


def test_a_standby_that_allows_fewer_prepared_transactions_is_stale_and_cannot_be_promoted() -> None:
    with Postgres("more", in_memory=True) as server, server.standby("fewer") as fewer:
        open_account(server, 1)
        fewer.catch_up(server)
        server.stop()
        server.command = (*server.command, "-c", "max_prepared_transactions=20")
        server.start()
        paused = "SELECT pg_get_wal_replay_pause_state()"
        wait_until("the standby to pause", lambda: fewer.execute(paused) == [("paused",)], 60, 0.1)
        server.execute("UPDATE account SET balance = 2")
        assert balance(fewer) == 1
        with pytest.raises(fewer.driver.OperationalError):
            fewer.promote()
        wait_until("the standby to shut down", lambda: not fewer.is_running(), 20)


def test_preparing_a_failed_transaction_rolls_back_without_an_error(server: Postgres) -> None:
    with server.connect() as session:
        session.execute("BEGIN")
        with pytest.raises(server.driver.errors.DivisionByZero):
            session.execute("SELECT 1 / 0")
        assert session.execute("PREPARE TRANSACTION 'failed'").statusmessage == "ROLLBACK"
    assert server.execute("SELECT gid FROM pg_prepared_xacts") == []


def test_a_locking_select_returns_a_newer_balance_than_an_earlier_read(server: Postgres) -> None:
    open_account(server, 100)
    with server.connect(autocommit=False) as session:
        assert session.execute("SELECT balance FROM account").fetchall() == [(100,)]
        server.execute("UPDATE account SET balance = 0")
        assert session.execute("SELECT balance FROM account FOR UPDATE").fetchall() == [(0,)]


def test_a_caller_that_loses_a_race_above_read_committed_learns_the_outcome_by_retrying(server: Postgres) -> None:
    decide = "INSERT INTO race VALUES (1, %s) ON CONFLICT (id) DO UPDATE SET outcome = race.outcome RETURNING outcome"
    server.execute("CREATE TABLE race (id int PRIMARY KEY, outcome text)")
    with server.connect() as loser:
        loser.execute("BEGIN ISOLATION LEVEL REPEATABLE READ")
        loser.execute("SELECT 1")  # takes the snapshot
        server.execute(decide, parameters=("commit",))
        with pytest.raises(server.driver.errors.SerializationFailure):
            loser.execute(decide, ("abort",))
        loser.execute("ROLLBACK")
        assert loser.execute(decide, ("abort",)).fetchall() == [("commit",)]


def test_only_a_write_waits_for_a_row_that_a_cancelled_commit_left_unreplicated() -> None:
    insert = "INSERT INTO message VALUES (1) ON CONFLICT (id) "
    waiting = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'SyncRep'"
    settings = {"synchronous_standby_names": "nobody"}
    with Postgres("unheard", in_memory=True, settings=settings) as server, ThreadPoolExecutor() as background:

        def run(statement: str, level: str = "notice") -> tuple[bool, bool]:
            """Cancel any wait for the standby. Return whether the statement waited, and whether it warned."""
            warnings = []
            with server.connect() as session:
                session.add_notice_handler(warnings.append)
                session.execute(f"SET client_min_messages = {level}")
                answer = background.submit(session.execute, statement)
                wait_until("an answer or a wait", lambda: answer.done() or bool(server.execute(waiting)), 60)
                has_waited = not answer.done()
                session.cancel()
                answer.result()
            return has_waited, bool(warnings)

        server.execute("SET synchronous_commit = local", "CREATE TABLE message (id int PRIMARY KEY)")
        assert run(insert + "DO NOTHING") == (True, True)
        assert server.execute("SELECT id FROM message") == [(1,)]
        assert run(insert + "DO NOTHING") == (False, False)
        assert run(insert + "DO UPDATE SET id = message.id") == (True, True)
        assert run("UPDATE message SET id = id") == (True, True)
        assert run("UPDATE message SET id = id", level="error") == (True, False)
        assert run("BEGIN; UPDATE message SET id = id; PREPARE TRANSACTION 'vote'") == (True, True)


def test_a_failover_loses_a_logical_replication_slot() -> None:
    settings, slots = {"wal_level": "logical"}, "SELECT slot_name FROM pg_replication_slots"
    with Postgres("source", in_memory=True, settings=settings) as old, old.standby("heir", settings=settings) as new:
        old.execute("SELECT pg_create_logical_replication_slot('outbox', 'pgoutput')")
        new.catch_up(old)
        new.promote()
        assert (old.execute(slots), new.execute(slots)) == ([("outbox",)], [])


def shared_memory() -> set[str]:
    """Return the system's named and System V shared memory segments."""
    named = Path("/dev/shm")
    segments = Path("/proc/sysvipc/shm")
    found = {path.name for path in named.glob("PostgreSQL.*")} if named.is_dir() else set()
    return (
        found | {row.split()[1] for row in segments.read_text("ascii").splitlines()[1:]} if segments.exists() else found
    )


def test_a_server_that_was_killed_and_then_stopped_leaves_no_shared_memory() -> None:
    before = shared_memory()
    with Postgres("tidy", in_memory=True) as server:
        server.kill()
        server.start()
        server.pause()
    with Postgres("killed", in_memory=True) as server:
        server.kill()
    assert shared_memory() <= before


@pytest.fixture
def refused() -> Iterator[tuple[str, ...]]:
    """Provide a command prefix that always fails, and clear the cached prefix before and after the test."""
    postgres._prefix.cache_clear()
    yield ("false",)
    postgres._prefix.cache_clear()


@pytest.mark.skipif(not IS_ROOT, reason="only root has to become somebody else")
def test_root_switches_to_nobody_if_user_namespaces_are_unavailable(
    monkeypatch: pytest.MonkeyPatch, refused: tuple[str, ...]
) -> None:
    monkeypatch.setattr(postgres, "_IN_NAMESPACE", refused)
    try:
        prefix = postgres._prefix()
    except SystemUnavailable:
        pytest.skip("the environment is where nobody may read it")
    assert prefix[0] == "setpriv"
    with Postgres("as-nobody", in_memory=True) as server:
        open_account(server, 3)
        server.kill()
        server.start()
        assert balance(server) == 3


@pytest.mark.skipif(not IS_ROOT, reason="only root has to become somebody else")
def test_root_gets_advice_if_it_cannot_drop_its_privileges(
    monkeypatch: pytest.MonkeyPatch, refused: tuple[str, ...]
) -> None:
    monkeypatch.setattr(postgres, "_IN_NAMESPACE", refused)
    monkeypatch.setattr(postgres, "_AS_NOBODY", refused)
    with pytest.raises(SystemUnavailable, match="run the labs as an ordinary user"):
        Postgres("nowhere")


def test_rewinding_an_old_primary_and_its_standby_discards_their_divergent_writes() -> None:
    notes, followers = "SELECT text FROM note", "SELECT application_name FROM pg_stat_replication ORDER BY 1"
    settings = {"wal_keep_size": "1GB"}
    with (
        Postgres("old", in_memory=True, settings=settings) as old,
        old.standby("new") as new,
        old.standby("other", settings=settings) as other,
    ):
        old.execute("CREATE TABLE note (text text)", "INSERT INTO note VALUES ('shared')")
        for standby in (new, other):
            standby.catch_up(old)
        new.promote()
        old.execute("INSERT INTO note VALUES ('lost')")
        other.catch_up(old)
        assert len(other.execute(notes)) == 2
        for server in (other, old):
            server.rewind(new)
            assert server.execute(notes) == [("shared",)]
        wait_until("both to follow", lambda: new.execute(followers) == [("old",), ("other",)], 20)
