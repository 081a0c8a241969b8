"""An exam that cannot be copied: ten servers lack one thing each. For some it is a rule, and they break their promise.

A seed draws the servers, and exploration knows the answers, so nothing has to be kept secret but the seed. Students
hand in the promise, as a function `holds(world)` of what is seen at one instant. It should become false for those
servers that lack a rule, and for no others. Or they get on paper what is missing, and write the shortest run by hand.

    python -m distlib.project.exam two_phase_commit 7 handed_in/*.py
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
from collections.abc import Callable, Mapping
from functools import lru_cache
from importlib import import_module
from pathlib import Path
from random import Random
from typing import Any, NamedTuple

from distlib.analysis.mutation_testing import leave_out
from distlib.node import World
from distlib.project.grader.scoring import Result
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.trace import Trace

MOST_SECONDS = 120


class _Subject(NamedTuple):
    """The protocol that an exam is about, and the invariant that students must find."""

    topic: str
    nodes: Callable[[Any], Any]
    """Builds the nodes, given the chapter's package."""
    invariant: str
    """The invariant's name in the chapter's package."""
    in_words: str


SUBJECTS: Mapping[str, _Subject] = {
    "two_phase_commit": _Subject(
        topic="transactions",
        nodes=lambda tpc: tpc.banks(2),
        invariant="all_or_nothing",
        in_words="No bank books what another does not.",
    ),
    "failover": _Subject(
        topic="fault_tolerance",
        nodes=lambda fo: fo.pair(ann=("x",)),
        invariant="nothing_lost",
        in_words="What was called written is not lost.",
    ),
}
"""By chapter: its topic, its nodes, the name of what they promise, and the promise in words."""


class Server(NamedTuple):
    """One of the ten: what it lacks, what to explore, and the shortest run that breaks the promise, if one does."""

    lacks: str
    options: dict[str, Any]
    run: Trace | None


@lru_cache
def ten(name: str, seed: int) -> tuple[Server, ...]:
    """Return the servers of an exam: three to six of them lack a rule, the others something that nobody misses."""
    (topic, nodes, promise, _), chance = SUBJECTS[name], Random(seed)
    chapter = import_module(f"distlib.{topic}.{name}")
    omissions = leave_out(nodes(chapter), always={"promise": getattr(chapter, promise)}, crashes=1)
    names = [what for what, _ in omissions.changes]
    chance.shuffle(names)
    most, wrong, right = chance.randint(3, 6), list[Server](), list[Server]()
    for what in names:
        if len(wrong) < most or len(wrong) + len(right) < 10:
            options = omissions.without(what)
            run = explore(**options).violations.get("promise")
            (wrong if run else right).append(Server(what, options, run))
    servers = [*wrong[:most], *right][:10]
    chance.shuffle(servers)
    return tuple(servers)


def steps_until_false(holds: Callable[[World], bool], server: Server) -> int:
    """Return after how many steps a promise can be broken; 0 if it never is."""
    found = explore(**server.options | {"always": {"yours": holds}})
    return round(found.violations["yours"][-1].time_seconds) if found.violations else 0


def judge(given: Path | Callable[[World], bool], name: str, seed: int) -> list[Result]:
    """Return a point for each server that is told right; none if all keep this promise, or a right one breaks it."""
    servers = ten(name, seed)
    steps = ask(given, name, seed) if isinstance(given, Path) else [steps_until_false(given, one) for one in servers]
    unfair = [number for number, server in enumerate(servers, 1) if server.run is None and steps[number - 1]]
    results = []
    for number, (server, step) in enumerate(zip(servers, steps, strict=True), 1):
        says = ""
        if unfair:
            says = f"Server {unfair[0]} keeps the promise, and yours is false there after {steps[unfair[0] - 1]} steps."
        elif not any(steps):
            says = "Yours is true whatever a server does."
        elif server.run and not step:
            says = f"It lacks “{server.lacks}”. In this run the promise is broken, and yours is not."
        results.append(Result(f"server {number}", int(not says), 1, says or "right", server.run if says else None))
    return results


def ask(path: Path, name: str, seed: int) -> list[int]:
    """Return what :func:`steps_until_false` says of `holds` in a file, which runs in a process of its own."""
    command = [sys.executable, "-c", "from distlib.project import exam; exam.answer()", str(path), name, str(seed)]
    try:
        said = subprocess.run(command, capture_output=True, text=True, timeout=MOST_SECONDS, check=False)
        steps: list[int] = json.loads(said.stdout.splitlines()[-1])
    except (subprocess.TimeoutExpired, IndexError, ValueError):
        return [0] * 10
    return steps


def answer() -> None:
    """Be that process."""
    path, name, seed = sys.argv[1:]
    space: dict[str, Any] = {}
    exec(compile(Path(path).read_bytes(), path, "exec"), space)
    print(f"\n{json.dumps([steps_until_false(space['holds'], server) for server in ten(name, int(seed))])}")


def main(name: str, seed: str, *paths: str) -> None:
    """Print the points of each file, and what it misses."""
    for path in paths:
        results = judge(Path(path), name, int(seed))
        print(f"{sum(result.points for result in results)} of 10: {path}")
        for says in dict.fromkeys(result.says for result in results if not result.points):
            print(f"    {says}")


def _command() -> None:
    parser = argparse.ArgumentParser(
        prog="python -m distlib.project.exam", description="Grade students' invariants against ten protocol variants."
    )
    parser.add_argument("subject", choices=SUBJECTS, help="the chapter that the exam is about")
    parser.add_argument("seed", type=int, help="the number that selects the ten variants")
    parser.add_argument("files", nargs="*", help="the students' files")
    chosen = parser.parse_args()
    main(chosen.subject, str(chosen.seed), *chosen.files)


if __name__ == "__main__":
    _command()
