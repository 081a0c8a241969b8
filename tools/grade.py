"""Grade a submission on a course platform: ``python grade.py store FOLDER results.json``.

The submitted file must be named after the project, as in `my_store.py`, and may be inside a folder. An output file
named `result.json` is written in Classroom 50's format, and any other in Gradescope's. The script needs a copy of
`distlib` in the same directory, and a submission may need the packages in the autograder's `requirements.txt`. If
`rsvg-convert` is installed, the Gradescope report also includes a diagram of each counterexample.

All checks share one time budget, and the output file is replaced after each check. With `--user NAME`, a grader that
runs as root runs the student's code as that user. With `--steps 1 2`, only those steps are graded. With
`--limit-messages`, a message storm costs points instead of only being reported.
"""

from __future__ import annotations

import argparse
import math
import os
import re
import subprocess
import sys
import time
from base64 import b64encode
from collections.abc import Callable, Sequence
from datetime import UTC, datetime
from html import escape
from importlib import import_module
from pathlib import Path
from shutil import copyfile, which
from tempfile import TemporaryDirectory
from typing import Any, TypeAlias

from distlib.project.grader._limits import USER_VARIABLE
from distlib.project.grader._results_file import BUDGET_SECONDS, write_results
from distlib.project.grader.scoring import Check, Project, Result, first_failed, first_to_explain
from distlib.project.grader.student_process import NOT_JUDGED

Results: TypeAlias = list[tuple[int, Result]]
SAID_BY_CLASSROOM = {
    "classroom": "CLASSROOM",
    "assignment": "ASSIGNMENT",
    "commit": "COMMIT_URL",
    "release": "RELEASE_URL",
    "review": "REVIEW_URL",
    "submission": "SUBMISSION_TAG",
}
"""The fields that Classroom 50 expects in a result, and the environment variable that supplies each one."""
DRAWING_SECONDS = 30.0
"""The time for all diagrams together, which are drawn after the last check."""
MOST_FILES_LISTED = 10
"""How many files a report names if the required one is missing. A submission may include a virtual environment."""
SAME_USER = "Note: the student's code runs as the same user as the grader, so it could tamper with the results."
TRIAL = """\
import os, sys
from distlib.project.grader import _limits
_limits.limit_resources(1 << 30)
submission, results = sys.argv[1:]
for path in (os.__file__, _limits.__file__, submission):
    if not os.access(path, os.R_OK):
        sys.exit(f"that user can't read {path}")
package = os.path.dirname(sys.modules["distlib"].__file__)
inside = [os.path.join(folder, name) for folder, _, names in os.walk(package) for name in ("", *names)]
for path in (results, os.path.dirname(results), os.path.dirname(package), *inside):
    if os.access(path, os.W_OK):
        sys.exit(f"that user can write to {path}")
"""
"""A program that switches users as the student's process does, and fails if that user has too little or much access."""


class _PartialProject(Project):
    """A project in which the steps that weren't set have no checks, so that the others keep their numbers."""

    def _summary(self, results: Results, only: int | None) -> str:
        points, most = sum(result.points for _, result in results), sum(result.most for _, result in results)
        return f"{points} of {most} points. Only this assignment's steps were checked."


def load_project(name: str, steps: Sequence[int] = (), limit_messages: bool = False) -> Project:
    """Return a project with the checks of the given steps, or by default with all of its checks."""
    project: Project = import_module(f"distlib.project.{name}").PROJECT
    if limit_messages:
        project = project.limiting_messages()
    if not steps:
        return project
    if not all(1 <= step <= len(project.steps) for step in steps):
        raise ValueError(f"`steps` must be in [1, {len(project.steps)}], got {list(steps)}")
    chosen: dict[str, tuple[Check, ...]] = {}
    for number, (title, checks) in enumerate(project.steps.items(), 1):
        chosen |= {title: checks} if number in steps else {f"{title} (not in this assignment)": ()}
    return _PartialProject(project.messages, project.skeleton, chosen)


def judge(
    name: str,
    folder: Path,
    seconds: float = math.inf,
    report: Callable[[Results], None] = lambda results: None,
    steps: Sequence[int] = (),
    limit_messages: bool = False,
) -> Results:
    """Run the checks of the project `name` on the file `my_<name>.py` in `folder`, and return the results."""
    project = load_project(name, steps, limit_messages)
    path = find_submission(name, folder)
    if path.exists():
        results: Results = project.judge(path, to_the_end=True, seconds=seconds, report=report)
        return results
    files = sorted(_python_files(folder), key=lambda file: (file.name != path.name, file))
    there = ", ".join(file.relative_to(folder).as_posix() for file in files[:MOST_FILES_LISTED]) or "none"
    more = f", and {len(files) - MOST_FILES_LISTED} more" if len(files) > MOST_FILES_LISTED else ""
    missing = f"Your submission must contain exactly one file named {path.name}. Python files found: {there}{more}."
    return no_points(name, "the submission contains the required file", missing, steps)


def find_submission(name: str, folder: Path) -> Path:
    """Return the path of `my_<name>.py`: directly in `folder`, unless it is only in one of the subfolders."""
    expected = folder / f"my_{name}.py"
    if expected.exists():
        return expected
    found = [file for file in _python_files(folder) if file.name == expected.name]
    return found[0] if len(found) == 1 else expected


def _python_files(folder: Path) -> list[Path]:
    """Return the Python files of a submission, including those in its subfolders."""
    return [file for file in folder.rglob("*.py") if file.is_file()]


def no_points(name: str, title: str, reason: str, steps: Sequence[int] = ()) -> Results:
    """Return a single result that stands for all the checks of a project, none of which could run."""
    most = sum(check.points for checks in load_project(name, steps).steps.values() for check in checks)
    return [(min(steps, default=1), Result(title, 0, most, reason))]


def judge_as(
    user: str,
    name: str,
    folder: Path,
    target: Path,
    seconds: float,
    report: Callable[[Results], None],
    steps: Sequence[int] = (),
    limit_messages: bool = False,
) -> Results:
    """Grade a readable copy of the submission as `user`. If that user is unsuitable, run none of the student's code."""
    os.environ[USER_VARIABLE] = user
    try:
        with TemporaryDirectory() as readable:
            copy = Path(readable, f"my_{name}.py")
            copyfile(folder / copy.name, copy)
            copy.chmod(0o644)
            copy.parent.chmod(0o755)
            command = [sys.executable, "-c", TRIAL, str(copy), str(target.resolve())]
            trial = subprocess.run(command, capture_output=True, encoding="utf-8", errors="replace", check=False)
            if not trial.returncode:
                return judge(name, copy.parent, seconds, report, steps, limit_messages)
    finally:
        del os.environ[USER_VARIABLE]
    cause = trial.stderr.strip().rpartition("\n")[2]
    reason = (
        f"{NOT_JUDGED} The autograder can't run your code as the user {user!r} ({cause}). This isn't a mistake in your "
        "submission, so please tell your instructor."
    )
    print(reason)
    return no_points(name, "the autograder is set up correctly", reason, steps)


def for_gradescope(results: Results, drawing_seconds: float = DRAWING_SECONDS) -> dict[str, Any]:
    """Return the results in Gradescope's format, with a diagram for each failure that can be rendered in time."""
    tests, end = [], time.monotonic() + drawing_seconds
    for step, result in results:
        test = result.for_gradescope(step)
        if result.trace and time.monotonic() < end and (image := as_image(result)):
            test |= {"output_format": "html", "output": f"<pre>{escape(test['output'])}</pre>{image}"}
        tests.append(test)
    return {"tests": tests}


def for_classroom_50(results: Results) -> dict[str, Any]:
    """Return the record that Classroom 50 collects."""
    tests = [
        {
            "test-name": f"{step}. {result.name}",
            "passed": result.points == result.most,
            "score": result.points,
            "max-score": result.most,
            "output": result.in_words(),
        }
        for step, result in results
    ]
    return {
        "schema": "classroom50/result/v1",
        **{name: os.environ.get(variable, "") for name, variable in SAID_BY_CLASSROOM.items()},
        "datetime": datetime.now(UTC).strftime("%Y-%m-%dT%H:%M:%SZ"),
        "score": sum(result.points for _, result in results),
        "max-score": sum(result.most for _, result in results),
        "tests": tests,
    }


def as_image(result: Result) -> str:
    """Return the counterexample's diagram as a self-contained HTML `img` element, or "" if it can't be rendered."""
    picture = result.picture() if which("rsvg-convert") else None
    if picture is None:
        return ""
    with TemporaryDirectory() as folder:
        text = picture.save(Path(folder, "run.svg")).read_text(encoding="utf-8")
    command = ["rsvg-convert", "--zoom", "2"]
    try:
        svg = plain(text).encode()
        drawn = subprocess.run(command, input=svg, capture_output=True, check=True, timeout=DRAWING_SECONDS).stdout
    except subprocess.SubprocessError:
        return ""
    return f'<img width="100%" alt="{escape(picture.alt)}" src="data:image/png;base64,{b64encode(drawn).decode()}">'


def plain(svg: str) -> str:
    """Replace the CSS variables in an SVG with their values, because `rsvg-convert` can't resolve them."""
    while (shorter := re.sub(r"var\(--[\w-]+, ?([^()]*)\)", r"\1", svg)) != svg:
        svg = shorter
    colours = dict(reversed(re.findall(r"(--d-\w+): ?([^;]+);", svg)))  # the first definition is the light theme's
    return re.sub(r"var\((--d-\w+)\)", lambda name: colours[name[1]], svg)


def main(
    name: str,
    folder: str,
    target: str,
    seconds: float = BUDGET_SECONDS,
    user: str | None = None,
    steps: Sequence[int] = (),
    limit_messages: bool = False,
) -> None:
    """Grade a submission and write the results to `target`, whose file name selects the format."""
    output, submission = Path(target), find_submission(name, Path(folder))
    is_classroom = output.name == "result.json"
    is_root = sys.platform != "win32" and os.geteuid() == 0

    def report(results: Results) -> None:
        record = for_classroom_50(results) if is_classroom else for_gradescope(results, drawing_seconds=0)
        write_results(output, record, is_final=False)

    if user and is_root and submission.is_file():
        results = judge_as(user, name, submission.parent, output, seconds, report, steps, limit_messages)
    else:
        if submission.exists():
            print(SAME_USER, end="\n\n")
        results = judge(name, submission.parent, seconds, report, steps, limit_messages)
    record = for_classroom_50(results) if is_classroom else for_gradescope(results)
    if not (first_failed(results) or is_classroom):  # Gradescope hides the grader's standard output from students
        record["output"] = load_project(name, steps)._summary(results, only=None)
    write_results(output, record)
    shown = first_to_explain(results)
    if picture := is_classroom and shown and shown.picture():
        picture.save(Path(folder, f"my_{name}.html"))


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description="Grade a submission on a course platform.")
    parser.add_argument("name", choices=("store", "job"), help="the project")
    parser.add_argument("folder", help="the directory that contains the submission")
    parser.add_argument("target", help="the file for the results")
    parser.add_argument("--seconds", type=float, default=BUDGET_SECONDS, help="the time for all checks together")
    parser.add_argument("--user", help="the unprivileged user who runs the student's code, if the grader is root")
    parser.add_argument("--steps", type=int, nargs="+", default=(), help="the steps to grade, by default all")
    parser.add_argument("--limit-messages", action="store_true", help="let a message storm fail a check of step 4")
    main(**vars(parser.parse_args()))
