"""The two ways to publish one run that *Task recovery* describes: on a file system, and in PostgreSQL."""

import os
from contextlib import suppress
from uuid import uuid4

import pytest

from distlib.systems.postgres import Postgres

pytestmark = pytest.mark.labs

BILLS = [f"bill-{number}" for number in range(8)]


def sync(path):
    descriptor = os.open(path, os.O_RDONLY)
    os.fsync(descriptor)
    os.close(descriptor)


def commit(parent, path, text, give_name):
    temporary = parent / uuid4().hex
    temporary.write_text(text, encoding="ascii")
    sync(temporary)
    with suppress(FileExistsError):
        give_name(temporary, path)
    sync(path.parent)
    sync(parent)


def run_job(parent, bills, partitions, *, name=None, crashes_after=None, give_name=os.link):
    """Run every task twice. Return whether this run won, or None if it crashed."""
    directory = parent / (name or uuid4().hex)
    directory.mkdir(exist_ok=True)
    for partition in range(partitions):
        if partition == crashes_after:
            return None
        for _ in range(2):
            commit(parent, directory / f"part-{partition}", " ".join(bills[partition::partitions]), give_name)
    commit(parent, parent / "bills-2025-01", directory.name, give_name)
    return (parent / "bills-2025-01").read_text(encoding="ascii") == directory.name


def published(parent):
    directory = parent / (parent / "bills-2025-01").read_text(encoding="ascii")
    return sorted(bill for part in directory.iterdir() for bill in part.read_text(encoding="ascii").split())


def test_readers_see_the_first_complete_run_despite_a_crash_before_it_and_a_rerun_after_it(tmp_path) -> None:
    run_job(tmp_path, BILLS, 8, crashes_after=4)
    assert not (tmp_path / "bills-2025-01").exists()
    assert run_job(tmp_path, BILLS, 4)
    assert published(tmp_path) == BILLS
    assert not run_job(tmp_path, ["corrected"], 2)
    assert published(tmp_path) == BILLS


def test_runs_that_share_a_directory_publish_half_of_the_bills(tmp_path) -> None:
    run_job(tmp_path, BILLS, 8, name="shared", crashes_after=4)
    assert run_job(tmp_path, BILLS, 4, name="shared")
    assert published(tmp_path) == BILLS[:4]


def test_a_rename_lets_a_second_run_replace_the_published_one(tmp_path) -> None:
    assert run_job(tmp_path, BILLS, 4, give_name=os.rename)
    assert run_job(tmp_path, ["corrected"], 2, give_name=os.rename)
    assert published(tmp_path) == ["corrected"]


@pytest.mark.parametrize(("constraint", "copies"), [("UNIQUE", 1), ("", 2)])
def test_a_database_publishes_each_bill_once_only_if_the_month_is_unique(constraint, copies) -> None:
    from psycopg.errors import UniqueViolation

    def stage_and_publish(staging, *, crashes=False):
        attempt = f"INSERT INTO {staging} SELECT generate_series(1, 8)"
        server.execute(f"CREATE TABLE {staging} (bill int)", attempt, attempt)
        with server.connect(autocommit=False) as connection, suppress(UniqueViolation):
            connection.execute("INSERT INTO months VALUES ('2025-01')")
            connection.execute(f"INSERT INTO bills SELECT DISTINCT bill FROM {staging}")
            if crashes:
                connection.close()

    with Postgres(in_memory=True) as server:
        server.execute(f"CREATE TABLE months (month text {constraint})", "CREATE TABLE bills (bill int)")
        stage_and_publish("crashed_run", crashes=True)
        assert server.execute("SELECT * FROM bills") == []
        stage_and_publish("first_run")
        stage_and_publish("second_run")
        assert server.execute("SELECT count(*) FROM bills GROUP BY bill") == 8 * [(copies,)]
