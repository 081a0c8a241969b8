"""The fence that *Leader election* builds from a row, in PostgreSQL."""

import pytest

from distlib.systems.postgres import Postgres
from tests.systems.sql_examples import statements_of

pytestmark = pytest.mark.labs

FENCE, READ, WRITE = statements_of("consistency/leader_election")


@pytest.fixture(scope="module")
def server():
    with Postgres(in_memory=True) as server:
        yield server


@pytest.fixture
def session(server):
    with server.connect() as session:
        session.execute("DROP TABLE IF EXISTS job")
        session.execute(
            "CREATE TABLE job (id int, result text, token int NOT NULL DEFAULT 0, version int NOT NULL DEFAULT 0)"
        )
        session.execute("INSERT INTO job (id, version) VALUES (1, 7)")
        yield session


@pytest.mark.parametrize("fences_first", [True, False])
def test_a_paused_holder_writes_behind_its_successors_read_unless_the_successor_fences_first(session, fences_first):
    assert session.execute(FENCE).rowcount == 1
    assert session.execute(READ).fetchall() == [(None, 7)]

    if fences_first:
        assert session.execute(FENCE.replace("34", "35")).rowcount == 1
    assert session.execute(READ).fetchall() == [(None, 7)]
    assert session.execute(WRITE).rowcount == (0 if fences_first else 1)


def test_an_old_holder_that_returns_cannot_take_the_row_back(session):
    session.execute(FENCE)
    session.execute(FENCE.replace("34", "35"))
    assert session.execute(FENCE).rowcount == 0
    assert session.execute(WRITE.replace("34", "35")).rowcount == 1


@pytest.mark.parametrize(("check", "result"), [(" AND version = 7", "redone"), ("", "done")])
def test_a_late_duplicate_undoes_the_next_write_unless_it_checks_the_version(session, check, result):
    session.execute(FENCE)
    session.execute(WRITE)
    session.execute(WRITE.replace("done", "redone").replace("8", "9").replace("7", "8"))
    session.execute(WRITE.replace(" AND version = 7", check))
    assert session.execute("SELECT result FROM job").fetchall() == [(result,)]
