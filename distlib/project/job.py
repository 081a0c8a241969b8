"""A job that survives its workers: files are joined, step by step, by machines that die between any two things they do.

    python -m distlib.project.job my_job.py

Step 1 tries a student's worker beside another of its kind, in every order of events: both may get the same task, both
may crash, and come back. Nothing gets lost on the way to the disk. Step 2 tries a student's coordinator with workers
that are right, of which one may die for good. There any message comes late, twice, or never. The task is that of Dean
and Ghemawat, "MapReduce", OSDI 2004, section 3.3.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from distlib.exercise import unproved
from distlib.node import Map, Message, Node, Save, Send, SetTimer, World
from distlib.project.__main__ import main
from distlib.project.grader.scoring import Check, Failed, Project
from distlib.project.grader.student_process import Student
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.trace import Kind, Trace

__all__ = ["Copy", "Create", "Done", "Ready", "Rename", "Run", "Written"]


@dataclass(frozen=True)
class Ready(Message):
    """Worker to coordinator: I have nothing to do."""


@dataclass(frozen=True)
class Run(Message):
    """Coordinator to worker: join the lines of these files, in a file that is called like the task."""

    task: str
    sources: tuple[str, ...]


@dataclass(frozen=True)
class Done(Message):
    """Worker to coordinator: the file of this task is there, and whole."""

    task: str


@dataclass(frozen=True)
class Create(Message):
    """Worker to disk: make an empty file. What was called so is gone."""

    file: str


@dataclass(frozen=True)
class Copy(Message):
    """Worker to disk: add the lines of one file to another. Where there is none, it is made."""

    source: str
    file: str


@dataclass(frozen=True)
class Rename(Message):
    """Worker to disk: call this file so, at one stroke. What was called so is gone. The disk answers `Written`."""

    file: str
    name: str


@dataclass(frozen=True)
class Written(Message):
    """Disk to worker: there is a file of this name now."""

    name: str


TASKS = ("days", ("monday", "tuesday")), ("week", ("days", "sunday"))
PARTS = ("left", ("monday",)), ("right", ("tuesday",)), ("week", ("left", "right"))
NAMES = frozenset(dict(PARTS))
LINES = {"days": ("m", "t"), "week": ("m", "t", "s")}


@dataclass(frozen=True)
class Theirs(Node[Any, Any]):
    """A node of the student's own."""

    node: Any

    def on_start(self, saved: Any) -> Any:
        return self.after(self.node.on_start(saved))

    def on_timer(self, name: Any) -> Any:
        return self.after(self.node.on_timer(name))

    def on_message(self, source: str, message: Any) -> Any:
        return self.after(self.node.on_message(source, message))

    def after(self, step: Any) -> Any:
        return (self if step[0] is self.node else Theirs(step[0])), step[1]


@dataclass(frozen=True)
class Disk(Node[Any, Any]):
    """What all share. It does not crash here."""

    files: Any = Map({"monday": ("m",), "tuesday": ("t",), "sunday": ("s",)})

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_create(self, worker: str, file: str) -> Any:
        return replace(self, files=self.files | {file: ()}), ()

    def on_copy(self, worker: str, source: str, file: str) -> Any:
        return replace(self, files=self.files | {file: self.files.get(file, ()) + self.files.get(source, ())}), ()

    def on_rename(self, worker: str, file: str, name: str) -> Any:
        if file not in self.files:
            return self, ()
        return replace(self, files=self.files - {file} | {name: self.files[file]}), (Send(worker, Written(name)),)


@dataclass(frozen=True)
class Coordinator(Node[Any, Any]):
    """Gives whoever is ready the first task that is not done. So two often have the same."""

    tasks: tuple[tuple[str, tuple[str, ...]], ...]
    done: tuple[str, ...] = ()

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_ready(self, worker: str) -> Any:
        open_tasks = [Run(task, sources) for task, sources in self.tasks if task not in self.done]
        return self, tuple(Send(worker, run) for run in open_tasks[:1])

    def on_done(self, worker: str, task: str) -> Any:
        node = self if task in self.done else replace(self, done=(*self.done, task))
        return node.on_ready(worker)


@dataclass(frozen=True)
class Worker(Node[Any, Any]):
    """Says again and again that it is ready, and does what it is told."""

    made: frozenset[str] = frozenset()

    def on_start(self, saved: Any) -> Any:
        return self.on_timer("again")

    def on_timer(self, name: Any) -> Any:
        return self, (Send("coordinator", Ready()), SetTimer("again", (1.0, 1.0)))

    def on_run(self, coordinator: str, task: str, sources: tuple[str, ...]) -> Any:
        node = replace(self, made=self.made | {task})
        return node, (Save(node.made), Send(coordinator, Done(task)))


def require(nodes: Mapping[str, Any], explain: Callable[[Trace], str], **options: Any) -> Iterator[int]:
    """Yield once for each state, or raise what goes wrong in one. Where nothing ever goes on, show how far it gets."""
    told = {"told": lambda world: any(isinstance(message, Run) for _, _, message in world.in_flight)}
    found = explore(nodes, **options, sometimes=told, stop_at_violation=True, max_states=20_000)
    for trace in (*found.violations.values(), *found.stuck.values()):
        raise Failed(explain(trace), trace if trace.of(Kind.DELIVER) else found.witnesses.get("told", trace))
    if hint := unproved(found):
        raise Failed(hint)
    yield from range(found.states)


def whole(world: World) -> bool:
    """Each file that is called like a task has all its lines, once, and there is one for each task that is done."""
    (disk,), (coordinator,) = world.of(Disk), world.of(Coordinator)
    there = {task: disk.files.get(task) for task in LINES}
    return all(lines == LINES[task] if lines else task not in coordinator.done for task, lines in there.items())


def works(student: Student) -> Iterator[int]:
    """Two workers have the same task, and then one has two; any may crash."""
    yield from _check_workers(student, names=["w1", "w2"], tasks=TASKS[:1])
    yield from _check_workers(student, names=["w1"], tasks=TASKS)


def _check_workers(
    student: Student, *, names: list[str], tasks: tuple[tuple[str, tuple[str, ...]], ...]
) -> Iterator[int]:
    """Explore the student's workers with a correct coordinator. Each worker may crash once and restart."""
    workers = {name: Theirs(student.make("Worker", name)) for name in names}
    return require(
        workers | {"coordinator": Coordinator(tasks), "disk": Disk()},
        explain_worker,
        messages="fifo",
        timers=1,
        crashes=dict.fromkeys(workers, 1),
        repair=True,
        always={"whole": whole},
        eventually_possible={"nothing left to do": _all_tasks_done},
    )


def _all_tasks_done(world: World) -> bool:
    """Whether every task has been reported to the coordinator as done."""
    (coordinator,) = world.of(Coordinator)
    return all(task in coordinator.done for task, _ in coordinator.tasks)


def explain_worker(trace: Trace) -> str:
    """Return what a worker does wrong, and what to do instead."""
    writers: dict[str, str] = {}
    heard: set[Any] = set()
    for event in trace:
        who, value = event.node, event.value
        if event.kind is Kind.CRASH:
            heard = {each for each in heard if each[0] != who}
        elif event.kind is Kind.DELIVER:
            heard.add((who, value))
        elif event.kind is Kind.SEND and isinstance(value, Create | Copy):
            if value.file in LINES:
                return f"{who} writes straight into “{value.file}”, and others see half. Rename it once it is whole."
            if writers.setdefault(value.file, who) != who:
                return f"{who} and {writers[value.file]} write into “{value.file}”. Give each a file of its own."
            if isinstance(value, Copy) and trace.of(Kind.CRASH) and (who, value.file) not in heard:
                return f"{who} adds to “{value.file}”, where something is left from before a crash. `Create` it."
            heard.add((who, value.file))
        elif isinstance(value, Done) and event.kind is Kind.SEND and (who, Written(value.task)) not in heard:
            return f"{who} says that “{value.task}” is done, and the disk has not said `Written`. Wait for that."
    if any(isinstance(event.value, Written) for event in trace):
        return "A file has not the lines of its sources, in their order. Copy them all, and only then rename."
    return "Nothing goes wrong, and yet a task is never done. Write its file, rename it, and then say `Done`."


def in_order(world: World) -> bool:
    """Nobody is told to join files that are not there yet."""
    done = {message.task for _, _, message in world.in_flight if isinstance(message, Done)}
    return all({*run.sources} & NAMES <= done for _, _, run in world.in_flight if isinstance(run, Run))


def coordinates(student: Student) -> Iterator[int]:
    """Any message may be lost, and one worker may die for good."""
    nodes = {"coordinator": Theirs(student.make("Coordinator", PARTS)), "w1": Worker(), "w2": Worker()}
    yield from require(
        nodes,
        explain_coordinator,
        crashes={"w1": 1},
        restarts=0,
        always={"in order": in_order},
        eventually_possible={"done": _last_task_done},
    )


def _last_task_done(world: World) -> bool:
    """Whether a worker has completed "week", the task that depends on all the others."""
    return any("week" in (made or ()) for made in world.saved.values())


def explain_coordinator(trace: Trace) -> str:
    """Return what a coordinator does wrong, and what to do instead."""
    done: set[str] = set()
    for event in trace.of(Kind.SEND):
        if isinstance(event.value, Done):
            done.add(event.value.task)
        elif isinstance(event.value, Run) and (early := {*event.value.sources} & NAMES - done):
            return (
                f"{event.peer} is told to join “{min(early)}”, which nobody has made yet. Remember which tasks are "
                "done, and not how many messages said so: one may come twice."
            )
    return (
        f"“{min(NAMES - done, default='week')}” is never done, though a worker says again and again that it is "
        "ready. Whoever had the task may be dead, or has never heard of it: give it to another."
    )


PROJECT = Project("distlib.project.job", Path(__file__).with_name("job_skeleton.py"), {
    "A worker that may die": (Check("files are whole or not there, whoever dies, and all is done", 10, works),),
    "A coordinator that sees it": (Check("the job ends, though a worker dies and messages are lost", 10, coordinates),),
})  # fmt: skip

if __name__ == "__main__":
    from distlib.project import job  # the same module, as a student's file has it

    raise SystemExit(main(job.PROJECT))
