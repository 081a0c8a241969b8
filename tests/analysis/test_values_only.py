"""A search refuses a handler or a claim that can reach anything but values."""

import bisect
import copy
import datetime
import enum
import functools
import hashlib
import heapq
import io
import logging
import math
import operator
import os
import random
import sqlite3
import sys
import textwrap
import threading
from array import array
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass, field, replace
from functools import partial
from operator import attrgetter
from types import MappingProxyType, ModuleType, SimpleNamespace
from typing import NamedTuple

import networkx as nx
import numpy as np
import pytest

import distlib
from distlib import Timing, explain, explore, simulate, stress
from distlib.node import Map, Node, Send
from distlib.project.grader.student_process import StoppedError, Student
from tests.compiling import with_source

SEARCHES = {
    "explore": explore,
    "in real time": partial(explore, timing=Timing(delay=(0, 1))),
    "stress": partial(stress, runs=20),
}
every_search = pytest.mark.parametrize("search", SEARCHES.values(), ids=SEARCHES)
both_searches = pytest.mark.parametrize("search", [explore, SEARCHES["stress"]], ids=["explore", "stress"])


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
    "database": (lambda: sqlite3.connect(":memory:"), lambda it: it.execute("create table t (x)"), lambda it: it),
    "lock": (threading.Lock, lambda it: it.acquire(), lambda it: it.locked()),
    "iterator": (lambda: iter((0, 1)), next, next),
    "partial": (lambda: partial(set.add, set()), lambda it: it(1), lambda it: it.args[0]),
}


@both_searches
@pytest.mark.parametrize("container", CONTAINERS)
def test_a_store_in_any_kind_of_object_is_never_proved_to_survive_a_crash(search, container):
    create, put, get = CONTAINERS[container]
    nodes = system(lambda node: put(node.kept), lambda node: get(node.kept), kept := create())
    with pytest.raises(TypeError, match=r"state in a field|Give the node the field"):
        check(search, nodes)
    if container == "database":
        kept.close()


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


class Marking:
    def mark(self):
        self.is_marked = True


class Zone(Marking, enum.Enum):
    NORTH = 1


class Shelf(enum.Enum):
    TOP = 1

    def __init__(self, number):
        self.rows = []


@functools.cache
def database():
    return {}


def put_in_table(node):
    table["x"] = 1


def imports_a_store(node):
    from tests.analysis.test_values_only import Registry

    Registry.members.append(1)


heap, large, log, hidden_name = [], dict.fromkeys(range(300_000)), logging.getLogger("store"), "__dict__"
dictionary_of = attrgetter("__dict__")
PLACES = {
    "table": (put_in_table, lambda node: table),
    "large": (lambda node: large.update(x=1), lambda node: "x" in large),
    "heap": (lambda node: heapq.heappush(heap, 1), lambda node: heap),
    "level": (lambda node: raise_level(), lambda node: level),
    "settings.rows": (lambda node: settings.rows.add(1), lambda node: settings.rows),
    "distlib.VERBS": (lambda node: distlib.VERBS.update(x=""), lambda node: "x" in distlib.VERBS),
    "memory": (lambda node: remember("x"), lambda node: remember()),
    "notes": (lambda node: remember_by_keyword("x"), lambda node: remember_by_keyword()),
    "value": closure(),
    "Registry.members": (lambda node: Registry.members.append(1), lambda node: Registry.members),
    "members": (imports_a_store, lambda node: True),
    "self.is_marked": (lambda node: Zone.NORTH.mark(), lambda node: hasattr(Zone.NORTH, "is_marked")),
    "Shelf.rows": (lambda node: Shelf.TOP.rows.append(1), lambda node: Shelf.TOP.rows),
    "database": (lambda node: database().update(x=1), lambda node: database()),
    "os.environ": (lambda node: os.environ.update(X="1"), lambda node: "X" in os.environ),
    "log": (lambda node: log.setLevel(5), lambda node: log.level),
    "open": (lambda node: open("store", "w").close(), lambda node: True),
    "setattr": (lambda node: setattr(marked, "mark", 1), lambda node: marked()),
    "vars": (lambda node: vars(node).update(extra=1), lambda node: hasattr(node, "extra")),
    "__dict__": (lambda node: getattr(marked, "__dict__").update(mark=1), lambda node: marked()),  # noqa: B009
    "__dict__ by name": (lambda node: getattr(marked, hidden_name).update(mark=1), lambda node: marked()),
    "__dict__ by getter": (lambda node: dictionary_of(marked).update(mark=1), lambda node: marked()),
    "dict": (lambda node: dict.update(LIMITS, x=1), lambda node: "x" in LIMITS),
    "hash": (lambda node: None, lambda node: hash("x") % 2),
}


def announcing(put):
    def announce(node):
        print("the search has started")
        put(node)

    return announce


@pytest.mark.parametrize("search", [*SEARCHES, "explain"])
@pytest.mark.parametrize("name", PLACES)
def test_a_store_outside_the_node_is_refused_by_name_before_the_search_starts(search, name, capsys):
    put, get = PLACES[name]
    nodes = system(announcing(put), get)
    with pytest.raises(TypeError, match=rf"^`[\w.]+` \w+ (to )?`[\w.]*{name.split()[0]}[\w.]*`"):
        explain(nodes, always={"kept": is_kept}) if search == "explain" else check(SEARCHES[search], nodes)
    assert capsys.readouterr().out == ""


@pytest.mark.parametrize("name", PLACES)
def test_the_grader_refuses_the_same_stores(name):
    store = type(system(*PLACES[name])["store"])
    with Student(store) as student, pytest.raises(StoppedError, match=name.split()[0]):
        student.make("Server", None)


@every_search
def test_a_refusal_names_the_variable_its_user_and_the_remedy(search):
    seen = []
    with pytest.raises(TypeError) as refusal:
        check(search, system(id_of, id_of), lambda world: seen.append(world) is None)
    assert str(refusal.value) == (
        'The claim "kept" changes `seen`, which is outside its node. All runs would share it, and it would survive '
        "every crash. Give the node the field `seen: tuple = ()`, and return `replace(self, seen=…)`. To debug, use "
        f"`print`.\nLine {refusal.tb.tb_lineno}: "
        "check(search, system(id_of, id_of), lambda world: seen.append(world) is None)"
    )


def id_of(node):
    return "store"


def store_once(rows):
    if "x" not in rows:
        rows["x"] = 1


def swallowing(rows):
    try:
        rows += (1,)
    except TypeError:
        return


@both_searches
@pytest.mark.parametrize(
    ("create", "change"),
    [
        (dict, store_once),
        (list, swallowing),
        (lambda: [0], lambda rows: heapq.heappush(rows, 1)),
        (lambda: ({"a": [set()]},), lambda rows: rows[0]["a"][0].add(1)),
    ],
)
def test_a_change_through_another_name_is_refused_and_leaves_the_container_as_it_was(search, create, change):
    shared = original = create()
    with pytest.raises(TypeError, match=r"(changes|passes) `shared`"):
        check(search, system(lambda node: change(shared), id_of))
    assert shared is original
    assert shared == create()


STORES_ONCE = {
    "alias": "rows = flat\nrows['x'] = node",
    "argument": "store_once(flat)",
    "result": "zone()['x'] = 1",
    "result as an argument": "store_once(zone())",
    "item": "nested['east'].update(x=1)",
    "loop": "for rows in nested.values(): rows.update(x=1)",
    "loop over a copy": "for rows in list(nested.values()): rows['x'] = 1",
    "operator with a display": "rows = flat\nrows |= {'x': 1}",
    "operator with a variable": "rows, more = listed, ['x']\nrows += more",
    "operator on an item": "more, zones = {'x': 1}, {'east': flat}\nzones['east'] |= more",
    "shallow copy": "zones = dict(nested)\nzones['east']['x'] = 1",
    "method of a shallow copy": "zones = nested.copy()\nzones.get('east').update(x=1)",
    "shallow copy without a name": "dict(nested)['east']['x'] = 1",
    "item of a copy": "rows = list(nested.values())[0]\nrows['x'] = 1",
    "item of a display": "zones = [flat]\nzones[0]['x'] = 1",
    "display without a name": "[flat][0]['x'] = 1",
    "largest item": "max(nested.values(), key=len)['x'] = 1",
    "one of two branches": "rows = flat if node else {}\nrows['x'] = 1",
    "the other branch": "rows = {} if not node else flat\nrows['x'] = 1",
    "second of two values": "sends, rows = [], flat\nrows['x'] = 1",
    "argument with a default": "def put(rows=None):\n  if rows is None: rows = {}\n  rows['x'] = 1\nput(flat)",
    "function": "bisect.insort(listed, 'x')",
    "function on an item": "operator.setitem(nested['east'], 'x', 1)",
}


def handler_with(statements, **constants):
    """Return a function that runs these statements, and can reach these constants."""
    names = {"__name__": __name__, "bisect": bisect, "copy": copy, "operator": operator, "store_once": store_once}
    source = f"def zone(): return nested['east']\ndef handle(node):\n{textwrap.indent(statements, ' ')}"
    exec(with_source(source), names)
    names.update(constants)
    return names["handle"]


@pytest.mark.parametrize("name", STORES_ONCE)
def test_a_store_that_a_call_by_hand_has_filled_does_not_pass_for_a_constant(name):
    guarded = "if flat or listed or nested['east']: return\n" + STORES_ONCE[name]
    nodes = system(handler_with(guarded, flat={}, listed=[], nested={"east": {}}), id_of)
    nodes["store"].on_message("ann", "put")
    with pytest.raises(TypeError, match=r"(changes|passes) `(flat|listed|nested)`"):
        check(explore, nodes)


@pytest.mark.parametrize(
    "statements",
    [
        "total = 0\nfor size in nested['east']: total += size",
        "count = id_of(node)\ncount += 1",
        "sends = ()\nsends += (node,)",
        "counts = {}\ncounts['x'] = 0\ncounts['x'] += 1",
        "sends, seen = [], {}\nsends.append(1)\nseen['x'] = 1",
        "sizes = [size for size in nested['east']]\nsizes.sort()",
        "sizes = {size: 1 for size in nested['east']}\nsizes['x'] = 1",
        "sizes = nested['east'][:]\nsizes.append(3)",
        "sizes = nested['east'] + [3]\nsizes.append(3)",
        "zones = dict(nested)\nzones['west'] = []",
        "zones = copy.deepcopy(nested)\nzones['east'].append(3)",
        "sorted(nested).pop()",
    ],
)
def test_a_handler_may_change_a_container_of_its_own_beside_a_nested_constant(statements):
    assert check(explore, system(handler_with(statements, nested={"east": [1, 2]}, id_of=lambda node: 1), id_of))


@both_searches
def test_a_store_that_a_simulation_has_filled_does_not_pass_for_a_constant(search):
    shared = []
    nodes = system(lambda node: shared or swallowing(shared), lambda node: 1 in shared)
    simulate(nodes, seed=1)
    with pytest.raises(TypeError, match="`swallowing` changes `shared`"):
        check(search, nodes)


class Entry(NamedTuple):
    term: int = 0


class Role(enum.IntEnum):
    LEADER = 1


class Tally:
    def __init__(self):
        self.count = 0

    def vote(self):
        self.count += 1
        return self.count


class Defaults:
    peers = ["a", "b"]  # noqa: RUF012


RETRIES, PEERS, ZONES, VOTES = {"most": [3]}, ["b", "a"], {"east"}, Counter("aab")
LIMITS, VIEW, FROZEN = Map(retries=(1, frozenset("ab"))), MappingProxyType({"a": 1}), Frozen([1])


def others(peers=PEERS):
    remaining = peers.copy()
    remaining.remove("a")
    return remaining


def imports_a_function(node):
    from math import sqrt

    return sqrt(4)


def builds_containers(node):
    sends, groups = [], {}
    sizes = [len(peer) for peer in PEERS]
    for peer in sorted(PEERS):
        sends.append(peer)
        groups[peer] = [*groups.get(peer, ()), RETRIES["most"]]
    sizes.sort()
    return sends


def fills_an_argument(node):
    rows = {}
    store_once(rows)
    return [PEERS[0], len(PEERS), "a" in PEERS, VOTES.get("a"), *PEERS]


HARMLESS = {
    "own containers": builds_containers,
    "own argument": fills_an_argument,
    "constants": lambda node: RETRIES["most"][0] + len(ZONES) + VOTES["a"] + VIEW["a"] + LIMITS["retries"][0],
    "copies": lambda node: (copy.deepcopy(RETRIES)["most"].pop(), ZONES.copy().pop(), sorted(PEERS).pop(), others()),
    "field of a constant": lambda node: FROZEN.rows[0],
    "class attribute": lambda node: Defaults.peers[0],
    "print": lambda node: print("hello", file=sys.stderr) or print("hello") or True,
    "types": lambda node: (Entry(1)._replace(term=2), Role.LEADER, datetime.timedelta(1), sys.maxsize),
    "functions": lambda node: (math.sqrt(2), hashlib.sha256(b"").hexdigest(), np.mean((1, 2)), np.inf),
    "seeded generator": lambda node: random.Random(7).random(),
    "scratch object": lambda node: Tally().vote(),
    "import": imports_a_function,
}


@every_search
@pytest.mark.parametrize("name", HARMLESS)
def test_constants_pure_functions_and_printing_are_accepted(search, name):
    assert check(search, system(id_of, HARMLESS[name], LIMITS))
    assert (type(RETRIES), type(PEERS), type(Defaults.peers)) == (dict, list, list)


@pytest.mark.parametrize("name", HARMLESS)
def test_the_grader_accepts_them_too(name):
    store = type(system(id_of, HARMLESS[name])["store"])
    with Student(store) as student:
        _, (reply,) = student.make("Server", None).on_message("ann", "get")
    assert reply == Send("ann", True)
    assert type(RETRIES) is dict


def test_code_without_a_module_is_followed():
    names = {}
    exec(with_source("class Store:\n    rows = []\ndef put(node):\n    Store.rows.append(1)"), names)
    with pytest.raises(TypeError, match=r"`put` changes `Store\.rows`"):
        check(explore, system(names["put"], id_of))


@dataclass(unsafe_hash=True)
class Mutable:
    value: int = 0


@both_searches
def test_an_object_that_a_handler_creates_is_refused(search):
    class Creating(type(system(None, None)["store"])):
        def on_start(self, saved):
            return replace(self, kept=Mutable()), ()

    with pytest.raises(TypeError, match=r"`Creating\.kept`, which is a mutable `Mutable`"):
        check(search, {"store": Creating(None), "ann": Reader()})
