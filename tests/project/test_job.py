"""The second project: right jobs pass in both styles, and each mistake is caught and named."""

import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from distlib.node import Send
from distlib.project import job
from distlib.project.grader.student_process import Student
from distlib.project.job import Copy, Create, Done, Rename, Run
from tests.project.jobs import plain
from tests.repository import ROOT

JOBS = Path(__file__).parent / "jobs"


@pytest.mark.parametrize("style", ["plain", pytest.param("careful", marks=pytest.mark.slow)])
def test_right_jobs_pass_in_both_styles(style):
    results = job.PROJECT.judge(JOBS / f"{style}.py")
    assert [result.points for _, result in results] == [10, 10], results


def joining(*steps, told=False):
    """Return a worker that does this with a file, and says at once that it is done if it is so told."""

    class Worker(plain.Worker):
        def on_run(self, coordinator, task, sources):
            effects = [Send("disk", one) for step in steps for one in step(self.name, task, sources)]
            return self, (*effects, *([Send(coordinator, Done(task))] if told else []))

    return Worker


def create(name, task, sources):
    return [Create(name)]


def copies(name, task, sources):
    return [Copy(source, name) for source in sources]


def rename(name, task, sources):
    return [Rename(name, task)]


def in_place(name, task, sources):
    return [Create(task), *copies(task, task, sources), Rename(task, task)]


def shared(name, task, sources):
    return [Create("new"), *copies("new", task, sources), Rename("new", task)]


def backwards(name, task, sources):
    return copies(name, task, sources[::-1])


class Once(plain.Coordinator):
    """Gives a task to one worker only, whatever becomes of him."""

    def on_ready(self, worker):
        return super().on_ready(worker) if worker == "w1" else (self, ())


class Counting(plain.Coordinator):
    """Begins the last task after two messages that something is done."""

    def on_ready(self, worker):
        names = [*dict(self.tasks)]
        task = names[min(len(self.done), 2)]
        return self, (Send(worker, Run(task, dict(self.tasks)[task])),)

    def on_done(self, worker, task):
        return replace(self, done=self.done | {len(self.done)}), ()


class Deaf(plain.Coordinator):
    """Never gives anybody anything."""

    def on_ready(self, worker):
        return self, ()


WORKERS = {
    "writes straight into": joining(in_place),
    "Give each a file of its own": joining(shared),
    "left from before a crash": joining(copies, rename),
    "has not said `Written`": joining(create, copies, rename, told=True),
    "in their order": joining(create, backwards, rename),
    "a task is never done": joining(create, copies),
}


@pytest.mark.parametrize("hint", WORKERS)
def test_a_worker_that_is_wrong_is_told_why(hint):
    (_, failed), *_ = job.PROJECT.judge(WORKERS[hint], 1)
    assert hint in failed.says
    assert failed.picture()


@pytest.mark.parametrize(
    ("coordinator", "hint"),
    [(Once, "give it to another"), (Counting, "which nobody has made yet"), (Deaf, "give it to another")],
)
def test_a_coordinator_that_is_wrong_is_told_why(coordinator, hint):
    _, (check,) = job.PROJECT.steps.values()  # step 1 doesn't involve the student's coordinator
    with Student(coordinator, job.PROJECT.messages) as student:
        failed = check.judge(student)
    assert hint in failed.says


def test_a_file_is_begun_and_judged_by_its_own_command(tmp_path):
    command = [sys.executable, "-m", "distlib.project.job", str(tmp_path / "my_job.py")]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False, timeout=300)
    assert "is new" in done.stdout
    assert "0 of 20 points" in done.stdout
    assert "a task is never done" in done.stdout.replace("\n", " "), done.stderr
    assert "The picture is in" in done.stdout
