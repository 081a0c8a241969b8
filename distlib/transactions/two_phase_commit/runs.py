"""Two-phase commit on the bench: banks to run it on, and what the chapter and the tests read off a run.

What simulates is imported where it is used: it needs numpy, and the rest also runs in the reader's browser.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING

from distlib.figures.interactive import dial
from distlib.figures.spacetime import spacetime
from distlib.figures.spacetime_filter import labels
from distlib.figures.table import matrix
from distlib.node import Map, Node, Send, SetTimer
from distlib.runtimes.trace import Kind
from distlib.transactions.two_phase_commit.protocol import TONES, Bank, Begin, Coordinator, states

if TYPE_CHECKING:
    from distlib.runtimes.simulator.simulation import Run

EVERY_SECONDS = 0.02  # one transfer after another


@dataclass(frozen=True)
class Customer(Node):
    """Hands one transfer after another to the coordinator."""

    transfers: tuple[Begin, ...]
    pause: tuple[float, float]

    def on_start(self, saved):
        return self.on_timer(0)

    def on_timer(self, number):
        more = (SetTimer(number + 1, self.pause),) if number + 1 < len(self.transfers) else ()
        return self, (Send("coordinator", self.transfers[number]), *more)


def banks(count=3, transfers=1, *, coordinator=Coordinator, bank=Bank, opening=100, patience=0.01, pause=0.02):
    """Return a customer, a coordinator and banks `p1`, `p2` …; in each transfer `p1` pays 1 to every other."""
    names = tuple(f"p{number}" for number in range(1, count + 1))
    amounts = Map({name: 1 - count if name == "p1" else 1 for name in names})
    begins = tuple(Begin(f"t{number}", amounts) for number in range(1, transfers + 1))
    nodes = {"customer": Customer(begins, (pause, pause)), "coordinator": coordinator(names)}
    for name in names:
        others = tuple(other for other in names if other != name)
        nodes[name] = bank(opening, (patience, patience), others)
    return nodes


def run(nodes, seed=1, *, dies_after=None, dies_at=None, back_after=None, until=0.1) -> Run:
    """Simulate the nodes; the coordinator may die after so many effects, or at a time, and come back later."""
    from distlib.mathematics.latency import Constant
    from distlib.runtimes.faults import Link, Network
    from distlib.runtimes.simulator.simulation import simulate
    from distlib.transactions.two_phase_commit.model import DECISION_SECONDS, LEG, PROMISE_SECONDS

    faults = deaths(dies_after, dies_at, back_after)
    disk = {name: Constant(PROMISE_SECONDS) for name in nodes} | {"coordinator": Constant(DECISION_SECONDS)}
    return simulate(nodes, seed=seed, network=Network(Link(LEG)), save_latency=disk, faults=faults, until_seconds=until)


def deploy(nodes, *, dies_after=None, dies_at=None, back_after=None, until=10.0) -> Run:
    """Run the nodes as processes that talk over TCP. The coordinator dies as in `run`, by ``kill -9``."""
    from distlib.runtimes.sockets.supervisor import deploy

    return deploy(nodes, faults=deaths(dies_after, dies_at, back_after), until_seconds=until)


def deaths(dies_after, dies_at, back_after):
    """Return how the coordinator dies: after so many effects, at a time, or not at all."""
    from distlib.runtimes.faults import Crash, CrashAfterEffect

    faults = [CrashAfterEffect("coordinator", dies_after, back_after)] if dies_after is not None else []
    return faults + ([Crash("coordinator", dies_at, back_after)] if dies_at is not None else [])


def chaos(seed: int, **mistake) -> Run:
    """Run ten transfers in 20 s of crashes and splits, with one message in ten lost and one in ten repeated."""
    from distlib.mathematics.latency import Exponential, LogNormal
    from distlib.runtimes.faults import CrashRandomly, Link, Network, PartitionRandomly
    from distlib.runtimes.simulator.simulation import simulate

    nodes = banks(3, 10, patience=0.2, pause=2.0, **mistake)
    faults = [CrashRandomly([*nodes][1:], Exponential(2.0), Exponential(0.3)),
              PartitionRandomly([*nodes][1:], Exponential(4.0), Exponential(0.4))]
    network = Network(Link(LogNormal(0.01, 1.0), loss_probability=0.1, duplicate_probability=0.1))
    return simulate(nodes, seed=seed, network=network, save_latency=Exponential(0.01), faults=faults,
                    until_seconds=20, record=False)


def window(run: Run) -> tuple[float, float]:
    """Return when the first request left, and when the decision was on disk, in seconds."""
    (first, *_), (_, decision, *_) = (run.trace.of(kind, node="coordinator") for kind in (Kind.SEND, Kind.SAVE))
    return first.time_seconds, decision.time_seconds


def crash(seed: int, nodes) -> Run:
    """Run once to see when the requests leave, then again with the same luck and a crash in the 20 ms after that."""
    import numpy as np

    opens, _ = window(run(nodes, seed))
    later = np.random.default_rng([seed, 1]).uniform(0, EVERY_SECONDS)  # the network's own luck is drawn from `seed`
    return run(nodes, seed, dies_at=opens + later)


def ends(run: Run, transfer="t1") -> dict[str, str]:
    """Return how each bank ended: in doubt, committed, aborted or untouched."""
    said = states(run.world).get(transfer, {})
    return {name: said.get(name, "untouched") for name in run.names if name.startswith("p")}


def locked(run: Run) -> int:
    """Return how many banks are in doubt at the end, with a locked account each."""
    return [*ends(run).values()].count("in doubt")


def crash_table(nodes, caption: str):
    """Return a table: how each bank ends if the coordinator dies for good, by the last thing that it did."""
    effects = run(nodes).trace.of(Kind.SEND, Kind.SAVE, Kind.SET_TIMER, Kind.CANCEL_TIMER, node="coordinator")
    said = labels((event.value for event in effects), lambda words: len(words) < 8)
    acts = {number: f"{said[event.value]} → {event.peer or 'disk'}" if event.value else "nothing yet"
            for number, event in enumerate(effects, 1) if event.kind in (Kind.SEND, Kind.SAVE)}
    found = {act: ends(run(nodes, dies_after=number)) for number, act in acts.items()}
    cells = [[(state, TONES.get(state, "calm")) for state in row.values()] for row in found.values()]
    words = "; ".join(f"{act}: {', '.join(row.values())}" for act, row in found.items())
    return matrix([*found], [*ends(run(nodes))], cells, corner="its last act", alt=words, caption=caption)


def crash_dial(nodes, caption: str):
    """Return a picture in which the reader chooses when the coordinator dies, for good."""
    opens, _ = window(run(nodes))

    def draw(lives):
        return spacetime(run(nodes, dies_at=opens + lives / 1000), caption)

    return dial(draw, "after its first request, the coordinator lives", range(11), 3, unit="ms")
