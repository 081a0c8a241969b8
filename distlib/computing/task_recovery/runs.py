"""A telephone company's bills on the bench: machines that fail, and what the chapter and the tests read off a run."""

from __future__ import annotations

from dataclasses import dataclass, replace

from distlib.computing.task_recovery.protocol import BILLS, Coordinator, Done, Run, Store, Worker
from distlib.figures.interactive import dial
from distlib.figures.spacetime import spacetime
from distlib.figures.table import matrix
from distlib.mathematics._bounds import FINITE, feasible_count
from distlib.mathematics.domain import domain
from distlib.mathematics.latency import Constant, Exponential
from distlib.node import Save, SetTimer
from distlib.runtimes.faults import Crash, CrashRandomly
from distlib.runtimes.simulator import simulation
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import Kind

MINUTE, HOUR = 60.0, 3600.0


def job(counts=1, workers=2, *, coordinator=Coordinator, worker=Worker, store=Store, **options):
    """Return a coordinator, workers `w1`, `w2` … and a store; further options are the workers'."""
    tasks = tuple(f"count {number}" for number in range(1, counts + 1))
    names = [f"w{number}" for number in range(1, workers + 1)]
    return {"coordinator": coordinator(tasks), **{name: worker(name, **options) for name in names}, "store": store()}


def night(seed: int, **mistake) -> simulation.Run:
    """Run the job on two workers. One of them dies at some moment, and is back a second later."""
    faults = [Crash("w1", 0.02 * seed, 1.0)]
    return simulate(job(seconds=(1.0, 2.0), **mistake), seed=seed, faults=faults, until_seconds=30, record=False)


def small(dies_at: float | None = None) -> simulation.Run:
    """Run a job of two counts. `w1` is the faster worker; it may die after so many seconds, for good."""
    nodes = job(2, seconds=(0.016, 0.016), patience=(0.005, 0.005))
    nodes["w1"] = replace(nodes["w1"], seconds=(0.01, 0.01))
    faults = [] if dies_at is None else [Crash("w1", dies_at)]
    return simulate(nodes, seed=1, faults=faults, until_seconds=1)


def death_dial(caption: str):
    """Return a picture in which the reader chooses when `w1` dies."""
    return dial(lambda lives: spacetime(small(lives / 1000), caption), "w1 lives", range(6, 43, 4), 14, unit="ms")


class PaperlessWorker(Worker):
    """Writes no bills: to explore how counts get lost, and nothing else."""

    def plan(self):
        return []


class SavingWorker(Worker):
    """Puts its counts where they outlive it. That takes time."""

    def on_start(self, saved):
        return replace(self, counts=saved or frozenset()).ready()

    def on_timer(self, name):
        node, effects = super().on_timer(name)
        return node, effects if node.counts == self.counts else (Save(node.counts), *effects)


@domain(hours=(0, FINITE), pieces=feasible_count(1), saving=(0, FINITE), fails_every=(0, FINITE))
def counting_hours(seed: int, hours: float, pieces=1, saving=0.0, fails_every=20.0) -> float:
    """Return how long a worker takes for so many hours of counting, if it fails now and then.

    It counts in pieces, and saves each. All is in hours.
    """
    if not (hours and fails_every):
        raise ValueError(f"`hours` and `fails_every` must be above 0, got {hours} and {fails_every}")
    piece = hours / pieces * HOUR
    whole = piece / HOUR + saving
    too_often = f"`fails_every` must be larger, got {fails_every}: not every piece of {whole:g} hours is finished"
    if whole > 30 * fails_every:  # one attempt in 10,000,000,000,000 ends
        raise ValueError(too_often)
    run = simulate(
        job(pieces, 1, worker=SavingWorker, seconds=(piece, piece)),
        seed=seed,
        faults=[CrashRandomly(["w1"], Exponential(fails_every * HOUR), Constant(0.001))],
        save_latency={"w1": Constant(saving * HOUR)},
        until_seconds=20 * hours * HOUR,
    )
    try:
        return first(run, Run, BILLS) / HOUR
    except StopIteration:
        raise ValueError(f"{too_often} within {20 * hours:g} hours") from None


def first(run: simulation.Run, message: type, task: str | None = None) -> float:
    """Return when the coordinator first sent such a message, in seconds."""
    sent = run.trace.of(Kind.SEND, node="coordinator")
    return next(event.time_seconds for event in sent
                if isinstance(event.value, message) and task in (None, getattr(event.value, "task", None)))


@dataclass(frozen=True)
class OnceCoordinator(Coordinator):
    """Gives each task away once. Nobody gets a copy."""

    given: frozenset[str] = frozenset()

    def on_ready(self, worker, finished):
        node, effects = super().on_ready(worker, finished)
        if not node.open:
            return node, effects
        task = effects[0].message.task
        return replace(node, given=self.given | {task}), () if task in self.given else effects


class LopsidedWorker(Worker):
    """Has ten times as much to do for the first count as for any other."""

    def work(self):
        node, (cancel, timer) = super().work()
        if self.task == "count 1":
            timer = SetTimer("work", (10 * MINUTE, 10 * MINUTE))
        return node, (cancel, timer)


def copies_table(caption: str):
    """Return a table: how many minutes a job takes without copies and with them, by what makes it slow."""
    options = {"seconds": (MINUTE, MINUTE), "patience": (HOUR, HOUR)}

    def counting_seconds(nodes):
        return first(simulate(nodes, seed=1, until_seconds=HOUR), Run, BILLS)

    def slow_worker(coordinator):
        nodes = job(10, 10, coordinator=coordinator, **options)
        nodes["w1"] = replace(nodes["w1"], seconds=(10 * MINUTE, 10 * MINUTE))
        return counting_seconds(nodes)

    def large_count(coordinator):
        return counting_seconds(job(10, 10, coordinator=coordinator, worker=LopsidedWorker, **options))

    def slow_store(coordinator):
        nodes = job(0, 10, coordinator=coordinator, **options)
        return first(simulate(nodes, seed=1, save_latency={"store": Constant(MINUTE)}, until_seconds=HOUR), Done)

    troubles = {"a slow worker": slow_worker, "a large count": large_count, "a slow store": slow_store}
    rows = {trouble: [f"{seconds(coordinator) / MINUTE:.0f}" for coordinator in (OnceCoordinator, Coordinator)]
            for trouble, seconds in troubles.items()}
    cells = [[(once, "calm"), (copied, tone(int(once), int(copied)))] for once, copied in rows.values()]
    words = "; ".join(f"{trouble}: {once} without copies, {copied} with" for trouble, (once, copied) in rows.items())
    return matrix([*rows], ["no copies", "copies"], cells, alt=words, caption=caption)


def tone(before: int, after: int) -> str:
    """Return whether this became better or worse, as a table shows it."""
    return "good" if after < before else "bad" if after > before else "calm"
