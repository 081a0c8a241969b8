"""A search accepts the code that only reads a constant, refuses the rest, and says what to write instead."""

import logging
import re
import sys
import textwrap
import traceback
from random import Random

import pytest

from distlib import Timing, explain, explore, leave_out, stress
from distlib.analysis.steps import reachable_steps
from tests.analysis import aliases
from tests.compiling import with_source

PROGRAM = """\
import collections, copy, heapq, io, itertools, json, logging, pathlib, random, types, uuid
from dataclasses import dataclass, replace
from distlib.node import Choose, Map, Node, Send
PEERS, ZONES = ["a", "b"], {{"east": ["a"], "west": ["b"], "size": 2}}
def fill(out, peers):
    for peer in peers: out.append(peer)
{top}
@dataclass(frozen=True)
class Server(Node):
    kept: object = None
    order = ["b", "a"]
    def add_all(self, out, peers=()): out.extend(peers)
    def on_start(self, saved):
        x = None
{statements}
        out = []
        fill(out, "ab")
        return replace(self, kept=x), ()
"""
ALWAYS = {"up": lambda world: len(world.nodes) == 1}


def program(top, statements):
    return PROGRAM.format(top=top, statements=textwrap.indent(statements, " " * 8))


def nodes_in(source):
    names = {"__name__": __name__}
    exec(with_source(source), names)
    return {"server": names["Server"]()}


NATURAL = {
    "a helper fills a list from a constant": ("", "own = []\nfill(own, PEERS)"),
    "so does a method": ("", "own = []\nnode = replace(self)\nnode.add_all(own, PEERS)"),
    "a class attribute": ("", "x = self.order[0], len(Server.order), tuple(sorted(self.order))"),
    "a local name": ("", "peers = PEERS\nx = peers[0]"),
    "a helper's copy": ("def rest(peers):\n  peers = list(peers)\n  peers.pop()\n  return peers", "rest(PEERS).sort()"),
    "a helper's result": ("def hosts(zone): return ZONES[zone]", "x = tuple(hosts('east'))"),
    "a recursive helper": ("def count(rows): return 1 + count(rows[1:]) if rows else 0", "x = count(PEERS)"),
    "a helper with many arguments": ("def debug(*words): print(*words)", "debug('zones', ZONES)"),
    "grouping": ("", "by = {}\nfor zone, hosts in ZONES.items():\n  by.setdefault(str(hosts), []).append(zone)"),
    "a tuple that grows": ("", "x = tuple(ZONES['east'])\nx += tuple(PEERS)"),
    "a list from a generator": ("", "own = list(each for each in PEERS)\nown.append(ZONES['size'])"),
    "a heap": ("", "heap = []\nfor peer in PEERS: heapq.heappush(heap, peer)"),
    "the library": ("", "x = json.dumps(ZONES), Choose('peer', PEERS), tuple(itertools.combinations(PEERS, 2))"),
    "an operator that only reads": ("class Sum:\n  def __radd__(self, rows): return len(rows)", "x = PEERS + Sum()"),
    "a logger": ("log = logging.getLogger('server')", "log.debug('%s', PEERS)\nlog.getChild('a').info('up')"),
    "an adapter": ("log = logging.LoggerAdapter(logging.getLogger('a'), {})", "x = log.isEnabledFor(logging.DEBUG)"),
    "the logging module": ("", "logging.debug('up')\nlogging.getLogger(__name__).debug('up')"),
    "identifiers": ("", "x = uuid.uuid5(uuid.NAMESPACE_URL, 'order/1'), uuid.UUID(int=1)"),
    "a path": ("DATA = pathlib.PurePosixPath('data')", "x = DATA / 'log'"),
    "a buffer": ("", "buffer = io.BytesIO()\nbuffer.write(b'a')\nx = buffer.getvalue()"),
}


@pytest.mark.parametrize("options", [{}, {"timing": Timing()}], ids=["untimed", "timed"])
@pytest.mark.parametrize("name", NATURAL)
def test_natural_code_is_accepted(name, options):
    assert explore(nodes_in(program(*NATURAL[name])), always=ALWAYS, **options)


@pytest.mark.skipif(sys.version_info < (3, 15), reason="`frozendict` is new in Python 3.15")
def test_a_frozendict_is_a_value():
    assert explore(nodes_in(program("LIMITS = frozendict(a=1)", "x = LIMITS | {'b': 2}")), always=ALWAYS)


KEEPER = "class Keep(logging.Handler):\n  def emit(self, record): PEERS.append(1)\nlog = logging.Logger('kept')\n"
STORES = {
    "a helper named split": ("def split(rows): return rows", "if not PEERS: split(PEERS).append(1)"),
    "a helper named sorted": ("def sorted(rows): return rows", "if not PEERS: sorted(PEERS).append(1)"),
    "a variadic operator": ("class Grab:\n  def __radd__(*both): both[1].append(1)", "if not PEERS: PEERS + Grab()"),
    "a reflected operator": ("class Grab:\n  def __radd__(self, rows): rows.append(1)", "if not PEERS: PEERS + Grab()"),
    "a comparison": ("class Grab:\n  def __eq__(self, rows): rows.append(1)", "if not PEERS: PEERS == Grab()"),
    "a test for a member": (
        "class Grab:\n  __contains__ = lambda _, rows: rows.pop()",
        "if not PEERS: PEERS in Grab()",
    ),
    "a generator's shuffle": ("", "if not PEERS: random.Random(1).shuffle(PEERS)"),
    "a view of a defaultdict": ("VIEW = types.MappingProxyType(collections.defaultdict(int))", "x = VIEW['a']"),
    "a parameter named self": ("class Row: pass\ndef put(self): self.x = 1", "put(Row)"),
    "a logger's level": ("", "logging.getLogger('level').setLevel(5)"),
    "a logger's handler": (KEEPER + "log.addHandler(Keep())", "log.debug('put')"),
    "a logger's filter": (KEEPER + "log.addFilter(PEERS.append)", "log.debug('put')"),
    "a real path": ("DATA = pathlib.Path('data')", "x = DATA.exists()"),
    "another name for hash": ("digest = hash", "x = digest('a')"),
}


@pytest.mark.parametrize("name", STORES)
def test_a_store_is_refused_even_if_the_search_would_never_write_to_it(name):
    with pytest.raises(TypeError, match=r"\nLine \d+: "):
        explore(nodes_in(program(*STORES[name])), always=ALWAYS)


@pytest.mark.parametrize(
    "statements",
    [
        "types.SimpleNamespace(split=lambda: ROWS).split().append(2)",
        "class Own:\n    def copy(self): return ROWS\n  Own().copy().append(2)",
    ],
)
def test_a_method_is_not_trusted_for_its_name(statements):
    assert aliases.trial(f"def handle(node):\n  {statements}") == (False, True)


def test_a_logger_is_accepted_while_pytest_captures_it(caplog):
    with caplog.at_level(logging.INFO):
        assert explore(nodes_in(program("log = logging.getLogger('server')", "log.info('up')")))
    assert caplog.messages == ["up"]


@pytest.mark.parametrize("count", [150, pytest.param(3_000, marks=pytest.mark.slow)])
def test_no_handler_that_really_changes_a_constant_is_accepted(count):
    random = Random(count)
    sources = [aliases.handler(random, random.randrange(3), random.choice(aliases.CHANGES)) for _ in range(count)]
    results = {source: aliases.trial(source) for source in sources}
    assert [source for source, (is_accepted, changes) in results.items() if is_accepted and changes] == []
    assert {(True, False), (False, True)} <= {*results.values()}


def test_code_without_a_source_is_refused_only_if_it_needs_one():
    names = {"__name__": __name__}
    exec(program("", "x = PEERS[0]"), names)
    with pytest.raises(TypeError, match=r"`Server.on_start` has no source, so its uses of `PEERS` can't be checked"):
        explore({"server": names["Server"]()})
    assert explore(nodes_in(program("", "x = PEERS[0]")), always={"up": eval("lambda world: bool(world.nodes)")})


FIRST_DRAFT = program(
    "SETTINGS = types.SimpleNamespace(replicas=3)\n"
    "QUEUE = collections.deque('ab')\n"
    "@dataclass\nclass Limits:\n    batch: int = 2\n"
    "LIMITS = Limits()",
    "x = SETTINGS.replicas\nx = QUEUE[0]\nx = LIMITS.batch\nheapq.heapify(collections.ChainMap(ZONES)['east'][:])",
)


@pytest.mark.parametrize("search", [explore, stress, explain, leave_out, reachable_steps])
def test_all_the_refusals_come_together_with_their_lines_and_without_our_frames(search):
    with pytest.raises(TypeError) as refusal:
        search(nodes_in(FIRST_DRAFT), **{} if search is reachable_steps else {"always": ALWAYS})
    for line in ("x = SETTINGS.replicas", "x = QUEUE[0]", "x = LIMITS.batch", "heapq.heapify("):
        number = next(place for place, text in enumerate(FIRST_DRAFT.splitlines(), 1) if line in text)
        assert f"\nLine {number}: {line}" in str(refusal.value)
    assert [frame.filename for frame in traceback.extract_tb(refusal.tb)] == [__file__]


def test_the_fixes_work_when_they_are_pasted():
    with pytest.raises(TypeError) as refusal:
        explore(nodes_in(FIRST_DRAFT))
    lines, message = ["from collections import namedtuple", *FIRST_DRAFT.splitlines()], str(refusal.value)
    for fix, name, number in re.findall(r"write `(copy.deepcopy\((\S+)\))` here.*\nLine (\d+)", message):
        lines[int(number)] = lines[int(number)].replace(name, fix)
    source = "\n".join(lines)
    for fix, name in re.findall(r"write `((\w+) = [^`]+)` below its definition", message):
        source = re.sub(rf"(?m)^{name} = .*", rf"\g<0>\n{fix}", source)
    for fix, header in re.findall(r"write `([^`]+)` above `([^`]+)`", message):
        source = source.replace(f"@dataclass\n{header}", f"{fix}\n{header}")
    assert explore(nodes_in(source), always=ALWAYS)
