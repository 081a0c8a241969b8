"""A student's servers on real sockets: each is a process, and whoever has just answered is killed with ``kill -9``.

Clients append and read, and the judge of linearizability looks at what they saw. What it finds is luck, for no run is
like another. Kills go by answers, and not by the clock: so on a slow machine, too, somebody was served between them.

Whoever has got to step 7 has two groups of servers, between which keys move, and from step 8 on they are swapped.
"""

from __future__ import annotations

import signal
import sys
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from itertools import pairwise
from multiprocessing import Pipe
from pathlib import Path
from random import randint, random, uniform
from tempfile import TemporaryDirectory
from types import ModuleType
from typing import Any, NamedTuple

from distlib.figures.histories import operations
from distlib.judge.linearizability import check_linearizable
from distlib.judge.objects import Model
from distlib.node import Map
from distlib.project.grader.cluster_state import Customer, settle
from distlib.project.grader.scenarios import STORE
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import StoppedError, Student, TooMuchError, say
from distlib.project.shards import LONGEST, TOGETHER, together, two_groups
from distlib.runtimes.sockets.supervisor import Supervisor
from distlib.runtimes.trace import Kind, Trace

OPERATIONS = 120
"""How many there are of all clients."""
MOST_ANSWERS = 15
"""How many there are at most between two kills."""
DOWN_SECONDS = 0.5
"""For how long a server is down at most."""
SILENCE_SECONDS = 10.0
"""After so long without an answer nobody waits for the next."""
PATIENCE = 0.5, 1.0
"""That of the servers, in seconds: on a busy machine an election takes longer than the skeleton's patience."""
HEARTBEAT = 0.05, 0.05


class Stage(NamedTuple):
    """What is tried: who the servers are, what clients also ask for, and the store that answers are held against."""

    says: str
    groups: tuple[tuple[str, ...], ...]
    also: tuple[str, ...]
    model: Model


ONE, OTHER = ("s1", "s2", "s3"), ("t1", "t2", "t3")
STAGES = (
    Stage(says="Your three servers are processes now.", groups=(ONE,), also=(), model=STORE),
    Stage(
        says="Now there are two groups, and keys move between them.",
        groups=(ONE, OTHER),
        also=("move", "x"),
        model=STORE,
    ),
    Stage(says="Now keys in two groups are swapped.", groups=(ONE, OTHER), also=("swap", "x", "y"), model=TOGETHER),
)


@dataclass(frozen=True)
class Regular(Customer):
    """A client that stays with whoever answers. It asks others seldom: a crowd that asks again would make all late."""

    known: Map = Map()  # who has answered last, by key

    def on_answer(self, server: str, serial: int, result: Any) -> Any:
        node, effects = super().on_answer(server, serial, result)
        if node is self or not node.operations:
            return node, effects
        node = replace(node, known=self.known | {self.operations[0][1]: server})
        node, more = node.on_timer(node.known.get(node.operations[0][1], server))
        return node, (*effects, *more)


def wishes(client: str, count: int, also: tuple[str, ...]) -> Iterator[tuple[str, ...]]:
    """Yield so many operations. No two append the same, and now and then a text begins anew."""
    for number in range(count // 2):
        key = "xy"[number % 2]
        yield "append" if number % 5 else "write", key, f"{client}{number}"
        yield also if also and number % 4 == 3 else ("read", key)


class Trial(Supervisor):
    """Kills servers while clients ask them, and keeps what these saw."""

    def __init__(self, nodes: dict[str, Any], folder: Path) -> None:
        self.servers = [name for name, node in nodes.items() if not isinstance(node, Customer)]
        reader, self.other_end = Pipe()
        super().__init__(nodes, [], [], folder, reader)
        self.answered, self.answered_seconds = 0, 0.0
        self.next_kill = randint(1, MOST_ANSWERS)

    def start(self, *names: str) -> None:
        """Start nodes, and let them leave Ctrl-C to this process, which ends them."""
        before = signal.signal(signal.SIGINT, signal.SIG_IGN)
        super().start(*names)
        signal.signal(signal.SIGINT, before)

    def watch(self, until_seconds: float) -> str:
        """Go on until all is answered, or nothing for so long."""
        while self.answered < OPERATIONS and self.now() < self.answered_seconds + until_seconds:
            super().watch(self.now() + 0.1)
        return "time"

    def take(self, name: str, report: Any) -> None:
        """Keep what clients did: states would fill the memory. When it is time, kill who has answered."""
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
        """Kill a server, or, if the power fails, all of them."""
        self.next_kill += randint(1, MOST_ANSWERS)
        for victim in self.servers if random() < 0.25 else [name]:
            self.kill(victim, uniform(0, DOWN_SECONDS))


def load(path: Path) -> Any:
    """Return a student's file as a module. The processes look there for what they send and save."""
    student = sys.modules["student"] = ModuleType("student")
    exec(compile(path.read_bytes(), path, "exec"), vars(student))
    return student


def has(student: Any, stage: Stage) -> bool:
    """Return whether servers do what a stage asks for, as long as nothing goes wrong."""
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
    """Return the servers by name. With a second group, x is in the first one, and y in the other."""
    nodes = {}
    for group, key in zip(groups, "xy", strict=False):
        for name in group:
            peers = tuple(peer for peer in group if peer != name)
            others = [other for each in groups if each != group for other in each]
            more = (PATIENCE, HEARTBEAT, LONGEST, tuple(others), (key,)) if others else ()
            nodes[name] = student.Server(name, peers, *more)
            if not others and hasattr(student.Server, "patience"):
                nodes[name] = replace(nodes[name], patience=PATIENCE)
    return nodes


def run(student: Any, stage: Stage) -> tuple[Trace, float]:
    """Return what clients saw of a student's servers, who was killed when, and how long it all took."""
    nodes = make_servers(student, stage.groups)
    servers = tuple(nodes)
    for client in "abc":
        nodes[client] = Regular(servers, tuple(wishes(client, OPERATIONS // 3, stage.also)), patience=(0.3, 0.6))
    with TemporaryDirectory(prefix="distlib-") as folder:
        trace, _, end_seconds = Trial(nodes, Path(folder)).run(SILENCE_SECONDS)
    return trace, end_seconds


def main(path: Path) -> int:
    """Run a student's servers, stage by stage, as far as they are. Return 0 if they serve and do not lie."""
    try:
        student = load(path)
        stages = [stage for stage in STAGES if has(student, stage)]
        return int(any(judge(path, stage, *run(student, stage)) for stage in told(stages)))
    except Exception as error:
        print(say(error, str(path)))
        return 1


def told(stages: Sequence[Stage]) -> Iterator[Stage]:
    """Say what is tried next, and yield it."""
    for stage in stages:
        print(f"{stage.says} Whoever answers is soon killed, and sometimes all are …", flush=True)
        yield stage


def judge(path: Path, stage: Stage, trace: Trace, end_seconds: float) -> int:
    """Say what became of the servers, and draw where they lie. Return 0 if they serve and do not."""
    answers = [event.time_seconds for event in trace.of(Kind.COMPLETE)]
    silence_seconds = max(after - before for before, after in pairwise([0.0, *answers, end_seconds]))
    kills = len(trace.of(Kind.CRASH))
    print(f"{len(answers)} of {OPERATIONS} operations were answered. `kill -9` came {kills} times.")
    print(f"The longest silence was {silence_seconds:.1f} s.")
    if len(answers) < OPERATIONS:
        print("Then nobody waited any longer. Does nobody lead? Or is this machine slower than their patience?")
    verdict = check_linearizable(trace.world.history, stage.model)
    if verdict.answer == "linearizable":
        print("None of the answers was a lie." if answers else "Whoever says nothing does not lie, but serves nobody.")
        return int(len(answers) < OPERATIONS)
    print(verdict)
    picture = operations(verdict, "No store that does one thing at a time gives these answers.")
    print(f"The picture is in {picture.save(path.with_suffix('.html'))}")
    return 1
