"""Generate and grade an exam in which each of ten servers omits or changes one action of a protocol.

Some of the changes violate the protocol's invariant, and the others are harmless. A seed selects the ten mutants and
the model checker computes the answers. Students submit the invariant as a predicate on states, `holds(world)`, which
must be violated by exactly the faulty servers. This form is for practice, because the chapter's own invariant is public
and gets full marks with every seed. `tools.teach` generates the written form, which asks for counterexamples.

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
from textwrap import indent
from typing import Any, NamedTuple

from distlib._console import tolerate_any_encoding
from distlib.analysis.mutation_testing import leave_out
from distlib.node import World
from distlib.project._exams import variants as _variants
from distlib.project.grader.scoring import Result
from distlib.project.grader.student_process import say
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.trace import Trace

MOST_SECONDS = 120
_ANSWER = "\nsteps or error: "  # sets the answer apart from whatever the submission prints


class _Subject(NamedTuple):
    """The protocol that an exam is about, and the invariant that students must find."""

    topic: str
    nodes: Callable[[Any], Any] | None
    """Builds the nodes, given the chapter's package. It is None if the exam has its own list of changes."""
    invariant: str
    """The invariant's name in the chapter's package."""
    in_words: str


SUBJECTS: Mapping[str, _Subject] = {
    "two_phase_commit": _Subject(
        topic="transactions",
        nodes=lambda tpc: tpc.banks(2),
        invariant="all_or_nothing",
        in_words="Transactions must be atomic: either every bank commits, or none does.",
    ),
    "failover": _Subject(
        topic="fault_tolerance",
        nodes=lambda fo: fo.pair(ann=("x",)),
        invariant="nothing_lost",
        in_words="An acknowledged write must never be lost.",
    ),
    "consensus": _Subject(
        topic="consistency",
        nodes=None,
        invariant="one_number_each",
        in_words="Each request must have a single result, and no two requests may have the same one.",
    ),
    "paxos": _Subject(
        topic="consistency",
        nodes=None,
        invariant="one_value",
        in_words="No two proposers may learn that different values were chosen.",
    ),
    "leader_election": _Subject(
        topic="consistency",
        nodes=None,
        invariant="nothing_lost",
        in_words="No increment may be lost: every write must add 1 to the counter, and every completed job must count.",
    ),
    "log_based": _Subject(
        topic="transactions",
        nodes=lambda lb: lb.trip(),
        invariant="booked_all_or_nothing",
        in_words="A saga that has completed must hold every booking, and one that has compensated must hold none.",
    ),
}
"""The available exams, by chapter name."""


class Server(NamedTuple):
    """A mutant in the exam: its change, its arguments for `explore`, and its shortest counterexample, if any."""

    lacks: str
    options: dict[str, Any]
    run: Trace | None


@lru_cache
def ten(name: str, seed: int) -> tuple[Server, ...]:
    """Return the ten mutants for an exam. Three to six of them violate the invariant, and the others are harmless."""
    topic, nodes, promise, _ = SUBJECTS[name]
    chapter = import_module(f"distlib.{topic}.{name}")
    always = {"promise": getattr(chapter, promise)}
    # The first two exams keep the servers that earlier releases gave them. The others don't resemble one another.
    chance = Random(seed if name in ("two_phase_commit", "failover") else f"{name} {seed}")
    if nodes:
        omissions = leave_out(nodes(chapter), always=always, crashes=1)
        names = [what for what, _ in omissions.changes]
    else:
        names = [*_variants(name)]
    chance.shuffle(names)
    most, wrong, right = chance.randint(3, 6), list[Server](), list[Server]()
    for what in names:
        if len(wrong) < most or most + len(right) < 10:
            if nodes:
                options = omissions.without(what)
            else:
                options = _variants(name)[what].scenario() | {"always": always, "stop_at_violation": True}
            run = explore(**options).violations.get("promise")
            (wrong if run else right).append(Server(what, options, run))
    servers = [*wrong[:most], *right][:10]
    chance.shuffle(servers)
    return tuple(servers)


def steps_until_false(holds: Callable[[World], bool], server: Server) -> int:
    """Return the length of a server's shortest counterexample to `holds`, which is at least 1, or 0 if it has none."""
    found = explore(**server.options | {"always": {"yours": holds}})
    return max(1, round(found.violations["yours"][-1].time_seconds)) if found.violations else 0


def judge(given: Path | Callable[[World], bool], name: str, seed: int) -> list[Result]:
    """Grade an invariant, giving one point for each server that it classifies correctly.

    The invariant scores no points at all if it holds for every server, if a correct server violates it, or if its file
    fails to run. A file that can't be read raises an OSError.
    """
    servers = ten(name, seed)
    steps = ask(given, name, seed) if isinstance(given, Path) else [steps_until_false(given, one) for one in servers]
    if isinstance(steps, str):
        return [Result(f"server {number}", 0, 1, steps) for number, _ in enumerate(servers, 1)]
    unfair = [number for number, server in enumerate(servers, 1) if server.run is None and steps[number - 1]]
    results = []
    for number, (server, step) in enumerate(zip(servers, steps, strict=True), 1):
        says = ""
        if unfair:
            says = (
                f"Server {unfair[0]} is correct, but it violates your invariant by step {steps[unfair[0] - 1]}. "
                "Your invariant is too strong."
            )
        elif not any(steps):
            says = "Your invariant holds for all ten servers, so it is too weak to detect the faulty ones."
        elif server.run and not step:
            says = (
                f"Your invariant misses the mutation “{server.lacks}”. This run violates the protocol's guarantee, but "
                "your invariant holds throughout it."
            )
        results.append(Result(f"server {number}", int(not says), 1, says or "correct", server.run if says else None))
    return results


def ask(path: Path, name: str, seed: int) -> list[int] | str:
    """Return :func:`steps_until_false` for each server from a separate process, or the reason why that failed."""
    path.open("rb").close()  # An unreadable file isn't the student's mistake, so let the OSError through.
    command = [sys.executable, "-c", "from distlib.project import exam; exam.answer()", str(path), name, str(seed)]
    try:
        said = subprocess.run(command, capture_output=True, timeout=MOST_SECONDS, check=False)
    except subprocess.TimeoutExpired:
        return f"Your code didn't finish within {MOST_SECONDS} s. Look for an endless loop."
    _, is_answered, reply = said.stdout.rpartition(_ANSWER.encode())
    if not is_answered:
        return f"The process that ran your code exited with status {said.returncode} before it had finished."
    steps: list[int] | str = json.loads(reply.splitlines()[0])
    return steps


def answer() -> None:
    """Load a submission and print its results as JSON. This is the entry point of the process that `ask` starts."""
    tolerate_any_encoding()
    path, name, seed = sys.argv[1:]
    space: dict[str, Any] = {}
    reply: list[int] | str = "Your file must define the function `holds(world)`."
    try:
        exec(compile(Path(path).read_bytes(), path, "exec"), space)
        if "holds" in space:
            reply = [steps_until_false(space["holds"], server) for server in ten(name, int(seed))]
    except (Exception, SystemExit) as error:
        reply = say(error, path)
    print(_ANSWER + json.dumps(reply))


def main(name: str, seed: str, *paths: str) -> None:
    """Print the score of each submitted file, with an explanation of any points that it lost."""
    for path in paths:
        try:
            results = judge(Path(path), name, int(seed))
        except OSError as error:
            print(f"not graded: {path}\n    The file can't be read ({error.strerror}).")
            continue
        print(f"{sum(result.points for result in results)} of 10: {path}")
        for says in dict.fromkeys(result.says for result in results if not result.points):
            print(indent(says, "    "))


def _command() -> None:
    tolerate_any_encoding()
    parser = argparse.ArgumentParser(
        prog="python -m distlib.project.exam", description="Grade students' invariants against ten protocol variants."
    )
    parser.add_argument("subject", choices=SUBJECTS, help="the chapter that the exam is about")
    parser.add_argument("seed", type=int, help="the number that selects the ten variants")
    parser.add_argument("files", nargs="*", help="the students' files")
    chosen = parser.parse_args()
    if not chosen.files:
        print("There is nothing to grade. Name the students' files after the seed.", file=sys.stderr)
    main(chosen.subject, str(chosen.seed), *chosen.files)
    if not all(Path(file).is_file() for file in chosen.files):
        parser.exit(2)


if __name__ == "__main__":
    _command()
