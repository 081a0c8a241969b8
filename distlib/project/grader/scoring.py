"""The form of a project: steps with checks and points, a report in words, and a picture of what fails first.

A check is a function of a student's class. It yields once for each situation that it tried, and raises :class:`Failed`
where it finds something wrong. What a check does is counted, not timed: so a file gets the same verdict on every
machine. One that has more to try than there is room for gives no points, and says so. The clock ends only what would
never end, and then nothing is said about the file.
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from textwrap import fill
from typing import Any

from distlib.project.grader.student_process import NOT_JUDGED, StoppedError, Student, TooMuchError
from distlib.runtimes.trace import Kind, Trace

LIMIT_SECONDS = 60.0
"""For a check. A right solution takes a few, also on a slow machine."""
TIME_IS_OVER = (
    f"{NOT_JUDGED} after a minute and {{:,}} situations, there are more. A handler only computes, which takes no time. "
    "Does yours wait for something?"
)
TOO_MUCH = (
    "After {:,} situations there is more to try than there is room for, on any machine: this gives no points. Do your "
    "servers answer each other for ever, or keep what no longer matters?"
)
SHOWN = Kind.START, Kind.CRASH, Kind.TIMER, Kind.DELIVER, Kind.COMPLETE


class Failed(Exception):
    """A run that must not be, and what to do about it."""

    def __init__(self, says: str, trace: Trace | None = None) -> None:
        super().__init__(says)
        self.trace = trace


@dataclass(frozen=True)
class Result:
    """What a check came to. If it failed: what to do, and the run that shows it, if there is one."""

    name: str
    points: int
    most: int
    says: str
    trace: Trace | None = None

    def __str__(self) -> str:
        score = f"{self.name}: {self.points} of {self.most}"
        if self.points:
            return f"  ✓ {score} ({self.says})"
        if self.says.startswith(NOT_JUDGED):
            return f"  ? {score}"
        return f"  ✗ {score}"

    def for_gradescope(self, step: int) -> dict[str, Any]:
        """Return it as Gradescope's `results.json` has it."""
        name = f"{step}. {self.name}"
        return {"name": name, "score": self.points, "max_score": self.most, "output": self.in_words()}

    def in_words(self) -> str:
        """Return the help, and what happened, in order."""
        trace = self.trace or Trace((), ())
        return "\n".join([self.says, "", *(str(Trace((event,), trace.names)) for event in trace.of(*SHOWN)[-40:])])

    def picture(self) -> Any:
        """Draw the run, or as much of its end as a picture has room for."""
        from distlib.figures.spacetime import spacetime

        for start in sorted({event.time_seconds for event in self.trace or ()}):
            with suppress(ValueError):  # too much happens
                return spacetime(self.trace, self.says, start_seconds=start, message_label=brief)
        return None


def brief(message: Any) -> str:
    """Return what an arrow says."""
    return str(message).partition(" after")[0]


@dataclass(frozen=True)
class Check:
    """Something that must hold, and what it is worth."""

    name: str
    points: int
    tries: Callable[[Student], Iterator[Any]]

    def judge(self, student: Student) -> Result:
        """Return what it comes to, whatever the student's code does."""
        situations, end = 0, time.monotonic() + LIMIT_SECONDS
        says, trace = "", None
        try:
            with student.limited(LIMIT_SECONDS):
                for _ in self.tries(student):
                    situations += 1
                    if time.monotonic() > end:
                        raise StoppedError
        except Failed as failed:
            says, trace = str(failed), failed.trace
        except StoppedError as stopped:
            says, trace = str(stopped) or TIME_IS_OVER.format(situations), stopped.trace
        except TooMuchError:
            says = TOO_MUCH.format(situations)
        except Exception as error:  # whatever a student's process says to its judge
            says = f"{type(error).__name__}: {error}"
        if says:
            return Result(self.name, 0, self.points, says, trace)
        return Result(self.name, self.points, self.points, f"{situations:,} situations")


@dataclass(frozen=True)
class Project:
    """What a student builds, step by step, in one file.

    Parameters
    ----------
    messages
        The name of the module with the messages that are given.
    skeleton
        With what a student's file begins.
    steps
        The checks of each step, by its title, in order.
    """

    messages: str
    skeleton: Path
    steps: Mapping[str, tuple[Check, ...]]

    def judge(self, given: Any, last: int | None = None, to_the_end: bool = False) -> list[tuple[int, Result]]:
        """Print and return what each check comes to, up to a step; by default, up to the first step that fails."""
        results: list[tuple[int, Result]] = []
        student = Student(given, self.messages)
        for number, (title, checks) in enumerate([*self.steps.items()][:last], 1):
            print(f"Step {number}. {title}")
            for check in checks:
                results.append((number, check.judge(student)))
                print(results[-1][1], flush=True)
                if not results[-1][1].points:  # it may have ended
                    student.stop()
                    student = Student(given, self.messages)
            if not (to_the_end or all(result.points for _, result in results)):
                break
        student.stop()
        points = sum(result.points for _, result in results)
        every = sum(check.points for checks in self.steps.values() for check in checks)
        praise = " Done: it never lies." if points == every else ""
        print(f"{points} of {every} points." + praise)
        return results

    def __getattr__(self, name: str) -> Any:
        """Return a step by its name, as in `step_3`."""
        if name.startswith("step_") and name[5:].isdecimal() and 1 <= int(name[5:]) <= len(self.steps):
            return Step(self, int(name[5:]))
        raise AttributeError(f"there are step_1 to step_{len(self.steps)}, and no {name!r}")


@dataclass(frozen=True)
class Step:
    """A step of a project, for a notebook."""

    project: Project
    number: int

    def check(self, given: type) -> Any:
        """Check all steps up to this one. Return a picture of what fails first, if anything does."""
        failed = first_failed(self.project.judge(given, self.number))
        if failed:
            print(fill(failed.says, 88, initial_indent="\n"))
        return failed and failed.picture()


def first_failed(results: list[tuple[int, Result]]) -> Result | None:
    """Return the first result that has no points."""
    return next((result for _, result in results if not result.points), None)
