"""The check for hidden state harms nothing that it finds, and names whatever it leaves alone."""

import os
import queue
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from contextvars import ContextVar
from enum import Enum, IntEnum
from types import SimpleNamespace
from unittest.mock import MagicMock

import pytest

from distlib import explore
from distlib.runtimes.purity import ask
from tests.analysis.test_shared_state import Plain, both_searches, check, system, words

OPAQUE = {
    "mock": MagicMock,
    "lock": threading.Lock,
    "event": threading.Event,
    "queue": queue.Queue,
    "holder of a lock": lambda: SimpleNamespace(lock=threading.RLock(), rows={}),
    "context variable": lambda: ContextVar("store"),
    "large table": lambda: tuple(Plain() for _ in range(10_000)),
    "many small tables": lambda: [[(row, column) for column in range(100)] for row in range(100)],
}


@pytest.mark.parametrize("kind", OPAQUE)
def test_an_opaque_object_is_named_and_hides_no_store_beside_it(kind):
    kept, calls = OPAQUE[kind](), []
    found = check(explore, system(lambda node: None, lambda node: True, kept))
    assert found
    assert "assumes that `Store.kept` never changes" in words(found)
    found = check(explore, system(lambda node: calls.append(1), lambda node: len(calls) < 200, kept))
    assert not found
    assert "`calls` was changed in place" in words(found)
    assert "up to 300 more times" in words(found)


@both_searches
@pytest.mark.parametrize("create", [queue.Queue, queue.PriorityQueue, queue.SimpleQueue])
def test_a_store_in_a_queue_in_a_field_is_refused(search, create):
    found = check(search, system(lambda node: node.kept.put(1), lambda node: node.kept.get(), create()))
    assert not found
    assert "`Store.kept` holds a queue" in words(found)


def test_a_queue_is_never_rewound():
    events, puts = queue.Queue(), MagicMock()
    assert check(explore, system(lambda node: events.put(puts()), lambda node: True))
    assert events.qsize() == puts.call_count


def test_the_walk_runs_no_code_of_an_object(capsys):
    class Loud(tuple):
        def __iter__(self):
            print("iterated")

    class Lazy:
        __slots__ = ("unset",)

        def __getattr__(self, name):
            print(name)

    kept = [Loud(), Lazy()]
    assert check(explore, system(lambda node: None, lambda node: kept))
    assert not capsys.readouterr().out


def test_data_that_another_thread_uses_is_named_and_never_rewound():
    rows, puts, started, done = [], MagicMock(), threading.Event(), threading.Event()

    def consume():
        started.set()
        done.wait()
        rows.clear()

    with ThreadPoolExecutor(1) as pool:
        pool.submit(consume)
        try:
            started.wait()
            found = check(explore, system(lambda node: rows.append(puts() and 1), lambda node: True))
            assert len(rows) == puts.call_count
        finally:
            done.set()
    assert "assumes that `rows` never changes" in words(found)


def test_a_search_in_a_pool_leaves_standard_output_alone_and_still_finds_a_store():
    stream, data = id(sys.stdout), set()
    with ThreadPoolExecutor(1) as pool:
        assert pool.submit(check, explore, system(lambda node: None, lambda node: id(sys.stdout) == stream)).result()
        assert not pool.submit(check, explore, system(lambda node: data.add(1), lambda node: data)).result()


def test_only_the_objects_that_are_blamed_are_reset():
    notes, data, spare = [], [], []
    nodes = system(lambda node: [each.append(1) for each in (notes, data, spare)], lambda node: data or spare)
    assert not check(explore, nodes)
    assert notes
    assert data == spare == []


@pytest.mark.parametrize("base", [Enum, IntEnum])
def test_a_store_on_a_member_of_an_enum_is_refused(base):
    class Zone(base):
        WEST = 1

    Zone.WEST.keys = set()
    assert not check(explore, system(lambda node: Zone.WEST.keys.add(1), lambda node: Zone.WEST.keys))


def test_a_verdict_names_the_environment():
    found = check(explore, system(lambda node: None, lambda node: "" not in os.environ))
    assert "assumes that `os.environ` never changes" in words(found)


def test_a_verdict_does_not_mistake_one_module_for_another():
    assert not check(explore, system(lambda node: sys.maxsize, lambda node: os.path.sep))._notes


def test_a_queue_in_a_field_that_is_only_written_to_is_harmless():
    assert check(explore, system(lambda node: node.kept.put(1), lambda node: {"x": 1}.get("x"), queue.Queue()))


def test_a_constant_table_leaves_room_for_a_nested_store():
    table, data = tuple({"ports": [row]} for row in range(4_000)), [[[[[[]]]]]]
    nodes = system(lambda node: data[0][0][0][0][0].append(1), lambda node: data[0][0][0][0][0], table)
    assert "`data` was changed in place" in words(check(explore, nodes))


def test_a_new_key_is_noticed_among_too_many_rows_to_watch():
    data = {row: (row, row) for row in range(7_000)}
    assert not check(explore, system(lambda node: data.update(x=1), lambda node: "x" in data))


@pytest.mark.parametrize(("rows", "entries"), [(100, 200), (243, 0), (1, 300)])
def test_the_grader_notices_a_change_beside_a_constant_table(rows, entries):
    table = [{"ports": [row], "peers": [row]} for row in range(rows)]
    written = {"log": [(entry, entry) for entry in range(entries)]}
    store = system(lambda node: written["log"].append(len(table)), lambda node: True)["store"]
    with pytest.raises(TypeError, match="changes `written`"):
        ask(store, "on_message", "ann", "put")
