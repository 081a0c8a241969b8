"""A result is false exactly if state outside the nodes' values can change what a handler does or a claim sees."""

import io
import itertools
import sqlite3
from array import array
from collections import OrderedDict, defaultdict, deque
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, lru_cache, partial
from types import ModuleType, SimpleNamespace

import networkx as nx
import numpy as np
import pytest

from distlib import Timing, explain, explore, stress
from distlib.node import Node, ReadClock, Send, SetTimer

SEARCHES = {
    "explore": explore,
    "in real time": partial(explore, timing=Timing(delay=(0, 1))),
    "stress": partial(stress, runs=20),
}
every_search = pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
both_searches = pytest.mark.parametrize("search", [explore, SEARCHES["stress"]], ids=["explore", "stress"])


def words(result):
    return " ".join(str(result).split())


@dataclass(frozen=True)
class Reader(Node):
    found: object = "nothing yet"

    def on_start(self, saved):
        return self, (Send("store", "put"),)

    def on_message(self, source, message):
        return (self, (Send("store", "get"),)) if message == "stored" else (replace(self, found=message), ())


def system(put, get, kept=None):
    """Return a store that never saves, and a client that writes to it once and then reads."""

    @dataclass(frozen=True)
    class Store(Node):
        kept: object = field(hash=False)

        def on_start(self, saved):
            return self, ()

        def on_message(self, client, message):
            if message == "get":
                return self, (Send(client, bool(get(self))),)
            put(self)
            return self, (Send(client, "stored"),)

    return {"store": Store(kept), "ann": Reader()}


def is_kept(world):
    return world.nodes["ann"].found is not False


def check(search, nodes, claim=is_kept):
    return search(nodes, always={"kept": claim}, crashes={"store": 1}, messages="multiset")


class Slotted:
    __slots__ = ("value",)


class Plain:
    value = 0


@dataclass(frozen=True)
class Frozen:
    rows: list = field(default_factory=list, hash=False)


class Table(dict):
    pass


CONTAINERS = {
    "dict": (dict, lambda it: it.update(x=1), len),
    "subclass": (Table, lambda it: setattr(it, "x", 1), lambda it: hasattr(it, "x")),
    "ordered": (lambda: OrderedDict(x=1, y=2), lambda it: it.move_to_end("x"), lambda it: [*it] == ["y", "x"]),
    "set": (set, lambda it: it.add(1), len),
    "deque": (lambda: deque(maxlen=1), lambda it: it.append(1), len),
    "nested": (lambda: ({"a": [set()]},), lambda it: it[0]["a"][0].add(1), lambda it: it[0]["a"][0]),
    "grown": (lambda: defaultdict(list), lambda it: it["a"].append(1), lambda it: it["a"]),
    "slots": (Slotted, lambda it: setattr(it, "value", 1), lambda it: hasattr(it, "value")),
    "object": (Plain, lambda it: setattr(it, "value", 1), lambda it: it.value),
    "namespace": (SimpleNamespace, lambda it: setattr(it, "value", 1), vars),
    "frozen": (Frozen, lambda it: it.rows.append(1), lambda it: it.rows),
    "forced": (Frozen, lambda it: object.__setattr__(it, "rows", (1,)), lambda it: it.rows),
    "numpy": (lambda: np.zeros((2, 3)).T, lambda it: it.fill(1), lambda it: it[1, 1]),
    "objects": (lambda: np.array([None]), lambda it: it.fill("x"), lambda it: it[0]),
    "bytes": (bytearray, lambda it: it.append(1), len),
    "array": (lambda: array("d"), lambda it: it.append(1), len),
    "text": (io.StringIO, lambda it: it.write("x"), lambda it: it.getvalue()),
    "graph": (nx.Graph, lambda it: it.add_edge(1, 2), lambda it: it.has_edge(1, 2)),
    "method": (lambda: {}.setdefault, lambda it: it("x", 1), lambda it: it.__self__),
    "partial": (lambda: partial(set.add, set()), lambda it: it(1), lambda it: it.args[0]),
}


@both_searches
@pytest.mark.parametrize("container", CONTAINERS)
def test_a_store_in_any_kind_of_object_is_never_proved_to_survive_a_crash(search, container):
    create, put, get = CONTAINERS[container]
    nodes = system(lambda node: put(node.kept), lambda node: get(node.kept), create())
    for _ in range(2):  # The second search must not start from what the first has written.
        found = check(search, nodes)
        assert not found
        assert "`Store.kept` was changed in place" in words(found)


table, level = {}, 0
settings = ModuleType("settings")
settings.rows = set()


def raise_level():
    global level
    level = 1


def remember(key=None, memory=set()):  # noqa: B006
    memory.update([key] if key else [])
    return memory


def remember_by_keyword(key=None, *, notes={}):  # noqa: B006
    return notes.setdefault(key, 1) if key else notes


def marked():
    return hasattr(marked, "mark")


def closure():
    value = 0

    def put(node):
        nonlocal value
        value = 1

    return put, lambda node: value


class Registry:
    members = []  # noqa: RUF012


PLACES = {
    "table": (lambda node: table.update(x=1), lambda node: table),
    "level": (lambda node: raise_level(), lambda node: level),
    "settings.rows": (lambda node: settings.rows.add(1), lambda node: settings.rows),
    "memory": (lambda node: remember("x"), lambda node: remember()),
    "notes": (lambda node: remember_by_keyword("x"), lambda node: remember_by_keyword()),
    "marked.mark": (lambda node: setattr(marked, "mark", 1), lambda node: marked()),
    "value": closure(),
    "Registry.members": (lambda node: Registry.members.append(1), lambda node: Registry.members),
    "Store.flag": (lambda node: setattr(type(node), "flag", 1), lambda node: hasattr(node, "flag")),
    "Store.extra": (lambda node: vars(node).update(extra=1), lambda node: hasattr(node, "extra")),
}


@every_search
@pytest.mark.parametrize("name", PLACES)
def test_a_store_outside_the_node_is_named_wherever_it_is(search, name):
    found = check(search, system(*PLACES[name]))
    assert not found
    assert f"`{name}` was changed in place, and Store.on_message depends on it" in words(found)


@dataclass(unsafe_hash=True)
class Mutable:
    value: int = 0


@both_searches
def test_an_object_that_a_handler_creates_is_watched_too(search):
    nodes = system(lambda node: setattr(node.kept, "value", 1), lambda node: node.kept.value)

    class Creating(type(nodes["store"])):
        def on_start(self, saved):
            return replace(self, kept=Mutable()), ()

    assert "`Creating.kept` was changed in place" in words(check(search, nodes | {"store": Creating(None)}))


@both_searches
@pytest.mark.parametrize(
    "claim",
    [
        lambda world: world.nodes["ann"].found is not True or all(each.value for each in boxes(world)),
        lambda before, after: all(old.value >= new.value for old in boxes(before) for new in boxes(after)),
    ],
    ids=["state", "step"],
)
def test_a_change_that_only_a_claim_sees_makes_the_result_false(search, claim):
    found = check(search, system(lambda node: setattr(node.kept, "value", 1), lambda node: True, Plain()), claim)
    assert not found
    assert '`Store.kept` was changed in place, and "kept" depends on it' in words(found)


def boxes(world):
    return [world.nodes["store"].kept] if world.nodes["store"] else []


@both_searches
def test_a_counter_that_matters_only_once_it_is_large_makes_the_result_false(search):
    calls = []
    assert not check(search, system(lambda node: calls.append(1), lambda node: len(calls) < 200))


@both_searches
def test_only_the_object_that_matters_is_named(search):
    memo, data = {}, {}
    found = check(search, system(lambda node: (memo.update(x=1), data.update(x=1)), lambda node: data))
    assert "Warning: `data` was changed" in words(found)


def test_an_inductive_invariant_is_refused_for_the_same_reason():
    data = set()
    found = explain(system(lambda node: data.add(1), lambda node: data), always={"kept": is_kept}, crashes={"store": 1})
    assert not found
    assert "`data` was changed in place" in words(found)


class Ring:
    def __init__(self):
        self.points, self.lookups, self.memo = None, 0, {}

    def owner(self, key):
        self.lookups += 1
        if self.points is None:
            self.points = sorted("cab")
        return self.memo.setdefault(key, self.points[key])

    @cached_property
    def members(self):
        return ["a"]


HARMLESS = {
    "ring": (Ring, lambda it: it.owner(1)),
    "cached property": (Ring, lambda it: it.members),
    "graph": (lambda: nx.freeze(nx.path_graph(3)), lambda it: sorted(it[1])),
    "defaults": (lambda: defaultdict(lambda: 1), lambda it: it["x"]),
    "log": (list, lambda it: it.append("x") or True),
    "histogram": (lambda: np.zeros(3), lambda it: np.add.at(it, 1, 1) or True),
    "cache": (lambda: cache(lambda key: (key,)), lambda it: it(1)),
    "not a number": (lambda: [float("nan")], len),
}


@both_searches
@pytest.mark.parametrize("kind", HARMLESS)
def test_a_memo_a_lazy_table_or_a_counter_gets_no_remark(search, kind):
    create, use = HARMLESS[kind]
    found = check(search, system(lambda node: use(node.kept), lambda node: use(node.kept), create()))
    assert found
    assert not found._notes


@both_searches
def test_a_table_that_is_built_at_the_first_boot_is_a_constant(search):
    routes = {}
    nodes = system(lambda node: None, lambda node: routes["ann"])

    class Routing(type(nodes["store"])):
        def on_start(self, saved):
            routes.update(ann=1)
            return self, ()

    assert check(search, nodes | {"store": Routing(None)})


def test_a_memo_that_each_boot_creates_is_harmless_in_a_random_search():
    nodes = system(lambda node: node.kept.owner(0), lambda node: node.kept.owner(1))

    class Creating(type(nodes["store"])):
        def on_start(self, saved):
            return replace(self, kept=Ring()), ()

    assert check(SEARCHES["stress"], nodes | {"store": Creating(None)})


def test_a_counter_in_a_handler_that_compares_clock_readings_is_harmless():
    readings = []

    @dataclass(frozen=True)
    class Watch(Node):
        since: float | None = None
        is_late: bool = False

        def on_start(self, saved):
            return self, (ReadClock("start"), SetTimer("look", (1, 3)))

        def on_timer(self, name):
            return self, (ReadClock("look"),)

        def on_clock(self, name, seconds):
            readings.append(name)
            return replace(self, since=seconds) if name == "start" else replace(
                self, is_late=seconds > self.since + 2
            ), ()

    assert explore({"a": Watch()}, sometimes=lambda world: world.nodes["a"].is_late, timing=Timing())


def test_repeating_calls_leaves_no_mark_and_prints_nothing(capsys):
    log, worlds = defaultdict(list), []

    def put(node):
        log["puts"].append(1)
        print("put")

    nodes = system(put, lambda node: True)
    found = stress(nodes, always=lambda world: not worlds.append(world), messages="fifo", runs=3)
    assert found
    assert len(log["puts"]) == capsys.readouterr().out.count("put") == 4
    assert len(worlds) <= found.steps + 4


def database():
    connection = sqlite3.connect(":memory:")
    connection.execute("create table rows (key unique)")
    return connection


@cache
def singleton():
    return {}


@lru_cache
def bounded_singleton():
    return set()


@both_searches
def test_a_verdict_names_an_object_that_it_cannot_look_inside(search):
    connection = database()
    put, get = "insert or replace into rows values (1)", "select * from rows"
    nodes = system(lambda node: node.kept.execute(put), lambda node: node.kept.execute(get).fetchall(), connection)
    assert "assumes that `Store.kept` never changes" in words(check(search, nodes))
    connection.close()


@both_searches
@pytest.mark.parametrize("function", [singleton, bounded_singleton])
def test_a_verdict_names_a_cache_that_hands_out_a_mutable_object(search, function):
    function.cache_clear()
    found = check(search, system(lambda node: function().update({1: 1}), lambda node: function()))
    assert "assumes that `function` never changes" in words(found)


@pytest.mark.parametrize("create", [itertools.count, lambda: (each for each in itertools.count())])
def test_calling_a_handler_again_exposes_an_iterator(create):
    @dataclass(frozen=True)
    class Numbering(Node):
        numbers: object

        def on_start(self, saved):
            return self, (Send("a", next(self.numbers)),)

        def on_message(self, source, message):
            return self, ()

    found = stress({"a": Numbering(create())}, always=lambda world: True, runs=3)
    assert not found
    assert "`Numbering.numbers` was changed in place" in words(found)
    with pytest.raises(TypeError, match="must be deterministic") as refusal:
        explore({"a": Numbering(create())})
    assert "`Numbering.numbers`" in refusal.value.__notes__[-1]


@dataclass(frozen=True)
class Announcer(Node):
    number: int

    def on_start(self, saved):
        return self, (Send("a", self.number), Send("b", self.number))


@dataclass(frozen=True)
class Collector(Node):
    pick: object
    seen: frozenset = frozenset()
    picked: int | None = None

    def on_start(self, saved):
        return self, ()

    def on_message(self, source, number):
        node = replace(self, seen=self.seen | {number})
        return node, (SetTimer("pick", 1),) * (len(node.seen) == 2)

    def on_timer(self, name):
        return replace(self, picked=self.pick(self.seen)), ()


def first(members):
    return next(iter(members))


@pytest.mark.parametrize("options", [{}, {"timing": Timing(delay=(0, 1))}], ids=["untimed", "timed"])
@pytest.mark.parametrize(
    ("pick", "read", "numbers", "holds"),
    [
        (first, lambda node: node.picked, (1, 9), False),
        (min, lambda node: node.picked and first(node.seen), (1, 9), False),
        (min, lambda node: node.picked, (1, 9), True),
        (first, lambda node: node.picked, (1, 2), True),
    ],
)
def test_equal_sets_of_numbers_are_kept_apart_if_their_order_matters(pick, read, numbers, holds, options):
    nodes = {"x": Announcer(numbers[0]), "y": Announcer(numbers[1]), "a": Collector(pick), "b": Collector(pick)}
    agree = {"agree": lambda world: len({*map(read, world.of(Collector))} - {None}) < 2}
    found = explore(nodes, always=agree, messages="multiset", **options)
    assert (bool(found), not found.violations) == (holds, holds)
