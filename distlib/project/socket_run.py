"""Run a student's servers as processes that communicate over sockets, and crash them at random with ``kill -9``.

Clients append and read, and their history is then checked for linearizability. Every run is different, so a run may
miss a bug. Crashes are scheduled by counting replies instead of seconds, which ensures that clients make progress
between crashes even on a slow machine.

A solution that implements step 7 is also run as two groups that migrate keys, and one that implements step 8 is run
with swaps as well.
"""

from __future__ import annotations

import pickle
import signal
import sys
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import pairwise
from multiprocessing import Pipe
from pathlib import Path
from random import randint, random, uniform
from tempfile import TemporaryDirectory
from types import ModuleType
from typing import Any, NamedTuple

from distlib._console import tolerate_any_encoding
from distlib.judge._picture import operations
from distlib.judge.linearizability import check_linearizable
from distlib.judge.objects import Model
from distlib.node import Map
from distlib.project._diagram_file import diagram_file
from distlib.project.grader.cluster_state import Customer, settle
from distlib.project.grader.scenarios import STORE
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import StoppedError, Student, TooMuchError, say
from distlib.project.shards import LONGEST, TOGETHER, together, two_groups
from distlib.runtimes.sockets.supervisor import Supervisor
from distlib.runtimes.trace import Kind, Trace

OPERATIONS = 120
"""The total number of operations that the clients issue."""
MOST_ANSWERS = 15
"""The maximum number of replies between two crashes."""
DOWN_SECONDS = 0.5
"""The maximum time for which a killed server stays down."""
SILENCE_SECONDS = 10.0
"""The run is abandoned after this long without a reply."""
PATIENCE = 0.5, 1.0
"""The servers' election timeout in seconds. On a busy machine, elections take longer than the skeleton's default."""
HEARTBEAT = 0.05, 0.05


class Stage(NamedTuple):
    """One stage of the test: its announcement, replica groups, additional operation and sequential specification."""

    says: str
    groups: tuple[tuple[str, ...], ...]
    also: tuple[str, ...]
    model: Model


ONE, OTHER = ("s1", "s2", "s3"), ("t1", "t2", "t3")
STAGES = (
    Stage(says="Your three servers are now running as separate processes.", groups=(ONE,), also=(), model=STORE),
    Stage(
        says="Two replica groups are now running, and keys migrate between them.",
        groups=(ONE, OTHER),
        also=("move", "x"),
        model=STORE,
    ),
    Stage(says="Clients now swap keys across groups.", groups=(ONE, OTHER), also=("swap", "x", "y"), model=TOGETHER),
)


@dataclass(frozen=True)
class Regular(Customer):
    """A client that prefers the server that last replied, because frequent retries would overload the cluster."""

    known: Map = Map()  # the server that last replied for each key

    def on_answer(self, server: str, serial: int, result: Any) -> Any:
        node, effects = super().on_answer(server, serial, result)
        if node is self or not node.operations:
            return node, effects
        node = replace(node, known=self.known | {self.operations[0][1]: server})
        node, more = node.on_timer(node.known.get(node.operations[0][1], server))
        return node, (*effects, *more)


def wishes(client: str, count: int, also: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    """Yield `count` operations for a client. Every value is unique, and occasional writes keep the strings short."""
    for number in range(count // 2):
        key = "xy"[number % 2]
        yield "append" if number % 5 else "write", key, f"{client}{number}"
        yield also if also and number % 4 == 3 else ("read", key)


class Trial(Supervisor):
    """A supervisor that kills servers while the clients are running, and records the clients' history."""

    def __init__(self, nodes: dict[str, Any], folder: Path) -> None:
        self.servers = [name for name, node in nodes.items() if not isinstance(node, Customer)]
        reader, self.other_end = Pipe()
        super().__init__(nodes, [], [], folder, reader)
        self.answered, self.answered_seconds = 0, 0.0
        self.next_kill = randint(1, MOST_ANSWERS)

    def _node_loader(self) -> Callable[[], dict[str, Any]]:
        path = getattr(sys.modules.get("student"), "__file__", None)
        return partial(_load_nodes, path, pickle.dumps(self.nodes))

    def _spares_needed(self) -> int:
        return len(self.servers)

    def start(self, *names: str) -> None:
        """Start nodes that ignore Ctrl-C, so that this process can handle it and shut them down."""
        before = signal.signal(signal.SIGINT, signal.SIG_IGN)
        super().start(*names)
        signal.signal(signal.SIGINT, before)

    def watch(self, until_seconds: float) -> str:
        """Run until every operation has completed, or until there has been no reply for `until_seconds`."""
        while self.answered < OPERATIONS and self.now() < self.answered_seconds + until_seconds:
            super().watch(self.now() + 0.1)
        return "time"

    def take(self, name: str, report: Any) -> None:
        """Record only the clients' events, to save memory, and kill the server that replied if a crash is due."""
        if not isinstance(report, Exception):
            events, *more = report
            for answer, event in pairwise(events):
                if event.kind is Kind.COMPLETE:
                    self.answered, self.answered_seconds = self.answered + 1, event.time_seconds
                    if self.answered == self.next_kill:
                        self.strike(answer.peer)
            report = [event for event in events if event.kind in (Kind.INVOKE, Kind.COMPLETE)], *more
        super().take(name, report)

    def strike(self, name: str) -> None:
        """Kill the named server or, with probability 0.25, simulate a power failure by killing every server."""
        self.next_kill += randint(1, MOST_ANSWERS)
        for victim in self.servers if random() < 0.25 else [name]:
            self.kill(victim, uniform(0, DOWN_SECONDS))


def load(path: Path) -> Any:
    """Load a student's file as the module `student`, where the processes look up its message and state classes."""
    student = sys.modules["student"] = ModuleType("student")
    student.__file__ = str(path)
    exec(compile(path.read_bytes(), path, "exec"), vars(student))
    return student


def _load_nodes(path: str | None, data: bytes) -> dict[str, Any]:
    """Recreate the nodes in a new interpreter, after loading the student's file that defines their classes."""
    if path:
        load(Path(path))
    nodes: dict[str, Any] = pickle.loads(data)
    return nodes


def has(student: Any, stage: Stage) -> bool:
    """Return whether the student's servers implement a stage's operation, judging by one run without faults."""
    if not stage.also:
        return True
    asks = ("append", "x", "a"), stage.also, ("read", "x")
    try:
        with Student(student) as servers:
            after = settle(two_groups(servers, {"a": asks}, keys=("x", "y")))
            return after.is_served() and together(after.world)
    except (Failed, StoppedError, TooMuchError):
        return False


def make_servers(student: Any, groups: Sequence[Sequence[str]]) -> dict[str, Any]:
    """Return the servers by name. If there are two groups, the first owns the key x and the second owns y."""
    nodes = {}
    for group, key in zip(groups, "xy", strict=False):
        for name in group:
            peers = tuple(peer for peer in group if peer != name)
            others = [other for each in groups if each != group for other in each]
            more = (PATIENCE, HEARTBEAT, LONGEST, tuple(others), (key,)) if others else ()
            nodes[name] = student.Server(name, peers, *more)
            if not others:
                nodes[name] = _with_longer_timeout(nodes[name])
    return nodes


def _with_longer_timeout(server: Any) -> Any:
    """Return the server with `PATIENCE` as its election timeout, if it has a field for that under either name."""
    for field in ("patience", "election_timeout"):
        if field in getattr(server, "__dataclass_fields__", ()):
            return replace(server, **{field: PATIENCE})
    return server


def run(student: Any, stage: Stage) -> tuple[Trace, float]:
    """Run one stage, and return the trace of client operations and crashes, and the duration in seconds."""
    nodes = make_servers(student, stage.groups)
    servers = tuple(nodes)
    for client in "abc":
        nodes[client] = Regular(servers, tuple(wishes(client, OPERATIONS // 3, stage.also)), patience=(0.3, 0.6))
    with TemporaryDirectory(prefix="distlib-") as folder:
        trace, _, end_seconds = Trial(nodes, Path(folder)).run(SILENCE_SECONDS)
    return trace, end_seconds


def main(path: Path) -> int:
    """Run each stage that the student has implemented. Return 0 if all operations complete and are linearizable."""
    tolerate_any_encoding()
    try:
        student = load(path)
        stages = [stage for stage in STAGES if has(student, stage)]
        return int(any(judge(path, stage, *run(student, stage)) for stage in told(stages)))
    except Exception as error:
        print(say(error, str(path)))
        return 1


def told(stages: Sequence[Stage]) -> Iterator[Stage]:
    """Announce each stage just before yielding it."""
    for stage in stages:
        print(f"{stage.says} Servers will be killed at random, sometimes all at the same time …", flush=True)
        yield stage


def judge(path: Path, stage: Stage, trace: Trace, end_seconds: float) -> int:
    """Print a summary of a run and draw any violation. Return 0 if all operations completed and are linearizable."""
    answers = [event.time_seconds for event in trace.of(Kind.COMPLETE)]
    silence_seconds = max(after - before for before, after in pairwise([0.0, *answers, end_seconds]))
    kills = len(trace.of(Kind.CRASH))
    print(f"{len(answers)} of {OPERATIONS} operations completed, and servers were killed {kills} times.")
    print(f"The longest period without a reply was {silence_seconds:.1f} s.")
    if len(answers) < OPERATIONS:
        print(
            "The clients gave up waiting. Either your servers fail to elect a leader, or this machine is too slow for "
            "their election timeout."
        )
    verdict = check_linearizable(trace.world.history, stage.model)
    if verdict.answer == "linearizable":
        print("The history is linearizable." if answers else "No client got a reply, so there is no history to check.")
        return int(len(answers) < OPERATIONS)
    print(verdict)
    picture = operations(verdict, "This history isn't linearizable: no sequential order explains these replies.")
    print(f"A diagram of the history has been saved to {picture.save(diagram_file(path))}")
    return 1
