"""Run the search for one step of the project, within its budget."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from random import Random

from distlib.project.grader._quick_calls import QuickCalls
from distlib.project.grader._search import report
from distlib.project.grader._search.adversary import Adversary, ViolationFound
from distlib.project.grader._search.cluster import Cluster
from distlib.project.grader._search.progress import LAST_CLIENT, PATIENCE_SECONDS, run_without_faults
from distlib.project.grader._search.setups import SETUPS, Setup
from distlib.project.grader._search.shrinking import shrink
from distlib.project.grader.scenarios import is_linearizable
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import NOT_JUDGED, StoppedError, Student
from distlib.project.shards import together

STEPS_PER_CALL = 4
"""How many steps take as long as one call of the student's code. Many steps need no call, because calls are cached."""
PROGRESS_SHARE = 0.15
"""The part of the budget that is spent on checking progress, for each replica group."""
SHRINKING_SECONDS = 2.0
"""How long the clients wait, in simulated time, in each attempt to shrink a run that makes no progress."""


def search(step: int, student: Student, seed: int = 0) -> Iterator[None]:
    """Search for a violation in each of a step's setups. Yield after every run, and raise `Failed` if one is found."""
    for setup in SETUPS[step]:
        yield from _Search(setup, student, Random(seed)).runs()


class _Search:
    """The search in one setup."""

    def __init__(self, setup: Setup, student: Student, random: Random) -> None:
        self.setup, self.student, self.random = setup, student, random
        self.calls = QuickCalls(partial(student.ask, None, "quickly"))
        self.servers = setup.make_servers(student)
        judge = together if "swap" in setup.operations else is_linearizable
        self.start = Cluster(self.calls, self.servers, setup.clients + LAST_CLIENT, judge)
        self.adversary = Adversary(self.start, setup, random)
        self.steps_without_faults = 0

    def runs(self) -> Iterator[None]:
        """Yield after each run, until the budget is spent."""
        share = PROGRESS_SHARE * len(self.setup.keys) if self.setup.clients else 0
        spent_on_progress = 0.0
        while self._spent() < 1000 * self.setup.effort:
            try:
                is_urgent, before = self.adversary.play(), self._spent()
                if spent_on_progress < share * before * (1.5 if is_urgent else 1):
                    self._require_progress(self.adversary.cluster)
                    spent_on_progress += self._spent() - before
            except ViolationFound:
                raise self._unsafe(self.adversary.cluster) from None
            except StoppedError as error:
                if not str(error) or str(error).startswith(NOT_JUDGED):  # Repeating this would take too long.
                    raise
                self.adversary.cluster.violation = str(error)
                raise self._unsafe(self.adversary.cluster) from None
            yield

    def _spent(self) -> float:
        return self.calls.count + (self.adversary.steps + self.steps_without_faults) / STEPS_PER_CALL

    def _require_progress(self, run: Cluster) -> None:
        """Stop the faults in a run, except that one server may stay down, and require that every client is served."""
        candidates = ["", self.adversary.position.focus, self.random.choice([*self.servers])]
        down = self.random.choice(candidates) if self.setup.servers > 1 else ""
        faulty = run.copy()
        run_without_faults(run, self.setup.last_operations(), down)
        self.steps_without_faults += len(run.steps) - len(faulty.steps)
        if run.violation:
            raise ViolationFound
        if run.waiting:
            shorter = shrink(self.start, faulty.steps, lambda each: bool(self._stuck(each, down, SHRINKING_SECONDS)))
            if shorter_run := self._stuck(shorter, down, PATIENCE_SECONDS):
                faulty, run = shorter, shorter_run
            raise report.stuck(self.student, self.servers, run, len(faulty.steps), down)

    def _stuck(self, faulty: Cluster, down: str, seconds: float) -> Cluster | None:
        """Continue a run without faults, and return the result if its only flaw is that a client is still waiting."""
        run = faulty.copy()
        try:
            run_without_faults(run, self.setup.last_operations(), down, seconds)
        except StoppedError:
            return None
        return run if run.waiting and not run.violation else None

    def _unsafe(self, run: Cluster) -> Failed:
        name = run.violation.partition(":")[0]
        shorter = shrink(self.start, run.steps, lambda each: each.violation.partition(":")[0] == name)
        return report.unsafe(self.student, self.servers, shorter)
