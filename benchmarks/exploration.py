"""Compare the model checker's processor time with TLC's, on two-phase commit, Paxos and a Raft election.

Run it with ``python benchmarks/exploration.py [--tlc tla2tools.jar] [--rounds 3] [two-phase] [paxos] [raft]``. TLC, the
TLA+ model checker, reads the specifications in this folder; it needs Java and runs only with `--tlc`. Every search runs
to completion with one worker and checks the same invariants, and all must find the same number of distinct states.
The searches take turns, so that a change in the machine's speed affects them alike, and each gets a fresh process.

Two-phase commit is also searched by a specialized program, with plain tuples and hard-coded actions. Raft is also
searched with `symmetry`, which visits fewer states.
"""

from __future__ import annotations

import argparse
import re
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from multiprocessing import get_context
from pathlib import Path
from statistics import median
from typing import NamedTuple

sys.path.insert(0, str(Path(__file__).parents[1]))
from distlib.consistency import consensus, paxos
from distlib.runtimes.explorer.exploration import explore
from tests.runtimes.explorer.specifications import consistent, two_phase

Search = Callable[[], tuple[int, int]]
"""A function that runs a search, and returns the numbers of distinct and generated states."""
REDUCED = "explorer with symmetry"

WORKING, PREPARED, COMMITTED, ABORTED = range(4)
UNDECIDED, COMMIT, ABORT = range(3)

State = tuple[tuple[int, ...], int, frozenset[int], frozenset[int]]
"""The resource managers' states, the decision, and the managers whose Prepared message was received and was sent."""


def steps_by_hand(state: State) -> Iterator[State]:
    """Yield a state's successors. The decision doubles as a message that any undecided manager may receive."""
    states, decision, heard, said = state
    if decision == UNDECIDED:
        if len(heard) == len(states):
            yield states, COMMIT, heard, said
        yield states, ABORT, heard, said
        for manager in said:
            yield states, decision, heard | {manager}, said
    for manager, own in enumerate(states):
        before, after = states[:manager], states[manager + 1 :]
        if own == WORKING:
            yield (*before, PREPARED, *after), decision, heard, said | {manager}
            yield (*before, ABORTED, *after), decision, heard, said
        if decision == COMMIT:
            yield (*before, COMMITTED, *after), decision, heard, said
        if decision == ABORT:
            yield (*before, ABORTED, *after), decision, heard, said


def explore_by_hand(count: int) -> tuple[int, int]:
    """Run the specialized search, and return the numbers of distinct and generated states."""
    first: State = (WORKING,) * count, UNDECIDED, frozenset(), frozenset()
    reached, level, generated = {first}, [first], 1
    while level:
        fresh = []
        for state in level:
            for following in steps_by_hand(state):
                generated += 1
                if following not in reached:
                    reached.add(following)
                    fresh.append(following)
                    assert not {COMMITTED, ABORTED} <= set(following[0])
        level = fresh
    return len(reached), generated


def explore_nodes(count: int) -> tuple[int, int]:
    """Run our model checker, and return the numbers of distinct and generated states."""
    exploration = explore(two_phase(count), always={"consistent": consistent}).require_holds()
    return exploration.states, exploration.generated


def explore_paxos(count: int) -> tuple[int, int]:
    """Run our model checker on Paxos, and return the numbers of distinct and generated states."""
    acceptors = tuple(f"m{number}" for number in range(count))
    proposers = {f"p{ballot}": paxos.Proposer(f"v{ballot}", acceptors, ballot, (1, 2)) for ballot in (1, 2)}
    nodes = {**proposers, **dict.fromkeys(acceptors, paxos.Acceptor())}
    claims = {"one value": paxos.one_value}
    exploration = explore(nodes, timers=0, always=claims, max_states=10_000_000).require_holds()
    return exploration.states, exploration.generated


def explore_raft(crashes: int, *, symmetry: bool = False) -> tuple[int, int]:
    """Run our model checker on three Raft servers that time out once each, with the claims of the book's chapter."""
    nodes = consensus.servers(3)
    claims = {"one leader per term": consensus.one_leader_per_term, "nothing lost": consensus.nothing_is_lost}
    found = explore(nodes, timers=1, crashes=crashes, always=claims, symmetry=[*nodes] if symmetry else ())
    return found.require_holds().states, found.generated


def explore_in_tlc(jar: Path, module: str, constants: str) -> tuple[int, int]:
    """Run TLC on a specification, and return the numbers of distinct and generated states."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copy(Path(__file__).with_name(f"{module}.tla"), folder)
        settings = f"INIT Init\nNEXT Next\nINVARIANT Consistent\nCONSTANTS {constants}\n"
        Path(folder, f"{module}.cfg").write_text(settings, encoding="utf-8")
        command = ["java", "-XX:+UseSerialGC", "-cp", str(jar.resolve()), "tlc2.TLC"]
        told = subprocess.run(
            [*command, "-deadlock", module], capture_output=True, text=True, check=True, cwd=folder
        ).stdout
    found = re.search(r"(\d+) states generated, (\d+) distinct states found, 0 states left", told)
    assert found, told
    return int(found[2]), int(found[1])


def processor_seconds() -> float:
    """Return the CPU time used by this process and its children."""
    return time.process_time() + sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


class Measurement(NamedTuple):
    """The size of a search, its processor time, and the peak memory of its whole process."""

    states: int
    generated: int
    seconds: float
    megabytes: float


def measure(search: Search) -> Measurement:
    """Run a search in this process and measure it. Starting Java counts, but starting Python doesn't."""
    start = processor_seconds()
    states, generated = search()
    seconds = processor_seconds() - start
    peak = max(resource.getrusage(whose).ru_maxrss for whose in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN))
    return Measurement(states, generated, seconds, peak / (2**20 if sys.platform == "darwin" else 2**10))


def spread(values: list[float]) -> str:
    """Format the median of some values, and their range."""
    return f"{median(values):.1f} ({min(values):.1f}-{max(values):.1f})"


def compare(title: str, searches: dict[str, Search], rounds: int) -> None:
    """Run the searches on one protocol, check that their state counts agree, and print their times."""
    print(title, flush=True)
    runs: dict[str, list[Measurement]] = {name: [] for name in searches}
    with ProcessPoolExecutor(1, get_context("spawn"), max_tasks_per_child=1) as fresh_process:
        for _ in range(rounds):
            for name, search in searches.items():
                runs[name].append(fresh_process.submit(measure, search).result())
    counts = {run.states for name in runs if name != REDUCED for run in runs[name]}
    assert len(counts) == 1, f"the searches disagree: {counts}"
    for name, own in runs.items():
        size = f"{own[0].states:9,} states {own[0].generated:10,} generated"
        print(
            f"  {name:22} {size} {max(run.megabytes for run in own):5.0f} MB {spread([run.seconds for run in own])} s"
        )
    ours = runs.pop("explorer")
    for name, theirs in runs.items():
        ratios = [other.seconds / own.seconds for own, other in zip(ours, theirs, strict=True)]
        print(f"  {name} takes {spread(ratios)} times as long as the explorer", flush=True)


def names(count: int) -> str:
    """Return a TLA+ set of `count` model values."""
    return "{" + ", ".join(f"m{number}" for number in range(count)) + "}"


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("protocols", nargs="*", help="any of two-phase, paxos and raft (default: all)")
    parser.add_argument("--managers", type=int, default=7)
    parser.add_argument("--acceptors", type=int, default=4)
    parser.add_argument("--crashes", type=int, choices=(0, 1), default=1, help="how many crashes Raft may suffer")
    parser.add_argument("--rounds", type=int, default=1, help="how often to run each search")
    parser.add_argument("--tlc", type=Path, help="the file tla2tools.jar")
    arguments = parser.parse_args()
    for option in ("managers", "acceptors", "rounds"):
        if getattr(arguments, option) < 1:
            parser.error(f"--{option} must be at least 1, got {getattr(arguments, option)}")
    managers, acceptors, crashes = arguments.managers, arguments.acceptors, arguments.crashes
    searches: dict[str, dict[str, Search]] = {
        "two-phase": {"explorer": partial(explore_nodes, managers), "by hand": partial(explore_by_hand, managers)},
        "paxos": {"explorer": partial(explore_paxos, acceptors)},
        "raft": {"explorer": partial(explore_raft, crashes), REDUCED: partial(explore_raft, crashes, symmetry=True)},
    }
    specifications = {
        "two-phase": ("TwoPhase", f"Managers = {names(managers)}"),
        "paxos": ("Paxos", f"Acceptors = {names(acceptors)} Proposers = {{1, 2}}"),
        "raft": ("Raft", f"Count = 3 Crashes = {crashes}"),
    }
    for protocol in set(arguments.protocols) - searches.keys():
        parser.error(f"each protocol must be one of {', '.join(searches)}, got {protocol!r}")
    for protocol in arguments.protocols or searches:
        if arguments.tlc:
            searches[protocol]["TLC"] = partial(explore_in_tlc, arguments.tlc, *specifications[protocol])
        compare(protocol, searches[protocol], arguments.rounds)


if __name__ == "__main__":
    main()
