"""What was written for a release goes on working: its notebooks say the same, and its names take the same calls.

Each release has a file here, which `python -m tools.record_api` wrote. What its notebooks have in common with today's
is held by the tests of those. So only the rest runs here.
"""

from __future__ import annotations

import base64
import gzip
import json
import pickle
import re
import sys
from collections.abc import Iterator, Mapping
from functools import cache
from importlib import import_module
from inspect import Parameter, Signature, getattr_static, signature
from typing import Any

import pytest
from IPython.core.displayhook import DisplayHook
from IPython.core.history import HistoryManager
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output

from distlib import judge
from tests.promise.differences import cells_to_run
from tests.repository import ROOT
from tools.outputs import difference
from tools.record_api import PROMISES, call_of, notebooks, pages, said, things_to_save

RELEASES = [path.name.removesuffix(".json.gz") for path in sorted(PROMISES.glob("*.json.gz"))]

CORRECTED = {
    "Deliver": "an order has a name, for two customers may count alike",
    "Delivered": "the same",
    'claim("no lasting mistake, one sale",': "where the only reader's only question is lost, no new number gets in",
    "possible": "after a crash a folder may be as at any moment since its sync, not only as at the first or last",
}
"""What was wrong, and why: names that take other calls, and lines of cells that say something else."""


@cache
def promise_of(release: str) -> dict[str, Any]:
    """Return what a release promised."""
    promised: dict[str, Any] = json.loads(gzip.decompress((PROMISES / f"{release}.json.gz").read_bytes()))
    return promised


# The notebooks.

STATES = re.compile(r"all ([\d,]+) states")
"""How many there are changes with a protocol that is corrected. What holds in them does not."""
HINT = re.compile(r"\nTo see it: spacetime\(.*\)")
"""An exploration says how to look at a run. Earlier ones did not."""
MOST_STATES = 100_000
"""A cell that explores more takes too long to run each time."""


class ShownAtTheEnd(DisplayHook):
    """Shows what the last line of a cell comes to as a notebook does, and not as a terminal."""

    def write_output_prompt(self) -> None:
        """Write none."""

    def write_format_data(self, format_dict: dict[str, Any], md_dict: object = None) -> None:
        self.shell.display_pub.publish(format_dict)


class Notebook(InteractiveShell):
    """Runs cells."""

    displayhook_class = ShownAtTheEnd

    def init_history(self) -> None:
        """Keep none."""
        self.history_manager = HistoryManager(shell=self, parent=self, enabled=False)


@pytest.fixture
def shell(monkeypatch: pytest.MonkeyPatch) -> Iterator[InteractiveShell]:
    """Return what runs cells as a notebook does."""
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # the shell puts its own there
    yield Notebook.instance()
    Notebook.clear_instance()


def run(shell: InteractiveShell, source: str) -> str:
    """Run a cell, and return what it says."""
    with capture_output() as captured:
        shell.run_cell(source).raise_error()
    printed = {"output_type": "stream", "text": captured.stdout}
    return said([printed, *({"output_type": "display_data", "data": output.data} for output in captured.outputs)])


def faults(shell: InteractiveShell, released: list[tuple[str, str]], todays: list[str]) -> list[str]:
    """Return what a released notebook does no more, or does otherwise, where it differs from today's."""
    sources = [source for source, _ in released]
    found = []
    for number, source in cells_to_run(sources, todays).items():
        if any(int(count.replace(",", "")) > MOST_STATES for count in STATES.findall(released[number][1])):
            continue
        is_corrected = any(line in CORRECTED for line in source.splitlines())
        try:
            now = run(shell, source)
        except Exception as error:
            if not (is_corrected and isinstance(error, AssertionError)):  # a claim that was too weak may fail now
                found.append(f"{source}\n{type(error).__name__}: {error}")
            continue
        if source == sources[number] and not is_corrected and "source(" not in source:  # code of ours may change
            told = [STATES.sub("all states", HINT.sub("", text)) for text in (released[number][1], now)]
            texts = [[{"output_type": "stream", "name": "it", "text": text}] for text in told]
            if change := difference(*texts):
                found.append(f"{source}\n{change}")
    return found


@pytest.mark.filterwarnings("default")
@pytest.mark.parametrize(
    ("release", "chapter"), [(release, chapter) for release in RELEASES for chapter in promise_of(release)["notebooks"]]
)
def test_a_released_notebook_runs_and_says_the_same(
    release: str, chapter: str, shell: InteractiveShell, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir((ROOT / "chapters" / chapter).parent)
    todays = [source for source, _ in notebooks().get(chapter, [])]
    assert faults(shell, promise_of(release)["notebooks"][chapter], todays) == []


@pytest.mark.parametrize(
    ("cell", "told"),
    [
        ("print(size + 1)", []),
        ("print(size)", ["it\n  was: 3\n  is:  2"]),
        ("from distlib.node import gone", ["ImportError: cannot import name 'gone'"]),
        ("size + 1", []),
        ("list.append(numbers, 4); print(numbers)", ["was: 3\n  is:  [1, 2, 4]"]),
    ],
)
def test_a_cell_that_fails_or_says_something_else_is_found(cell: str, told: list[str], shell: InteractiveShell) -> None:
    above = ["numbers = [1, 2]", "size = len(numbers)"]
    found = faults(shell, [*((source, "") for source in above), (cell, "3")], above)
    assert len(found) == len(told)
    assert all(part in fault for part, fault in zip(told, found, strict=True))


def test_only_what_differs_runs_with_what_it_needs() -> None:
    released = ["import math, json", "dice = [1]\nluck = 2", "dice.append(2)", "print(luck)", "print(dice)", "luck = 3"]
    todays = ["import math", "luck = 2\ndice = [1]", "print(luck)", "print(dice)", "luck = 3"]
    assert cells_to_run(released, todays) == {
        0: "import math, json", 1: "dice = [1]", 2: "dice.append(2)", 4: "print(dice)"
    }  # fmt: skip


# The names.


def find(module: str, name: str) -> Any:
    """Return a name of a module, or a member of one of its classes as it is declared, without running a descriptor."""
    owner, _, member = name.partition(".")
    found = getattr(import_module(module), owner)
    return getattr_static(found, member) if member else found


def broken_names(promised: dict[str, dict[str, str]]) -> list[str]:
    """Return the names that are gone, and those that do not take every call that they took."""
    found = []
    for module, names in promised.items():
        for name, call in names.items():
            try:
                thing = find(module, name)
            except (ImportError, AttributeError) as error:
                found.append(f"{module}: {error}")
                continue
            now = call_of(thing)
            if ".on_" in name:  # a message is handed over by place
                call, now = by_place(call), by_place(now)
            if call and name not in CORRECTED and (fault := refused(call, now)):
                found.append(f"{module}: {name}{call} is now {now}: {fault}")
    return found


def by_place(call: str) -> str:
    """Return parameters whose names are their places."""
    if not call:
        return ""
    parameters = enumerate(parsed(call).parameters.values())
    return str(Signature([parameter.replace(name=f"_{place}") for place, parameter in parameters]))


def refused(released: str, todays: str) -> str:
    """Return why a call that was right is so no more, or means something else; "" if all are as they were."""
    if not todays:
        return "it cannot be called"
    old, new = parsed(released).parameters, parsed(todays)
    for by_place, by_name in calls_of(old):  # each argument is its own name
        try:
            taken = new.bind(*by_place, **by_name).arguments
        except TypeError as error:
            return str(error)
        for name, value in taken.items():
            if isinstance(value, str) and value != name:
                return f"`{value}` is taken for `{name}`"
    for name, parameter in old.items():
        now = new.parameters.get(name, parameter)  # it may be among what `**named` takes
        if parameter.default not in (Parameter.empty, ..., now.default):
            return f"`{name}` is not {parameter.default!r} by default"
    return ""


def parsed(call: str) -> Signature:
    """Return parameters that were written down."""
    made: dict[str, Any] = {}
    exec(f"def made{call}: ...", made)
    return signature(made["made"])


def calls_of(parameters: Mapping[str, Parameter]) -> Iterator[tuple[list[str], dict[str, str]]]:
    """Yield a call with every argument, by place where that is possible; and one with what is needed, by name."""
    by_place = [name for name, parameter in parameters.items() if parameter.kind <= Parameter.VAR_POSITIONAL]
    yield by_place, {name: name for name in parameters if name not in by_place}
    only_by_place = [name for name in by_place if parameters[name].kind is Parameter.POSITIONAL_ONLY]
    named = (Parameter.POSITIONAL_OR_KEYWORD, Parameter.KEYWORD_ONLY)
    needed = [name for name, each in parameters.items() if each.kind in named and each.default is Parameter.empty]
    yield only_by_place, {name: name for name in needed}


@pytest.mark.parametrize(
    ("released", "todays", "told"),
    [
        ("(a, *, b=1)", "(a, b=1, c=2)", ""),
        ("(a, b)", "(*everything, **named)", ""),
        ("(a, b)", "(b, a)", "`a` is taken for `b`"),
        ("(a, b)", "(a, other)", "`b` is taken for `other`"),
        ("(a)", "(a, b)", "missing a required argument: 'b'"),
        ("(a, b=1)", "(a, *, b=1)", "too many positional arguments"),
        ("(a, b=1)", "(a, b=2)", "`b` is not 1 by default"),
        ("(*a, **b)", "(*a)", "got an unexpected keyword argument 'b'"),
        ("(a)", "", "it cannot be called"),
    ],
)
def test_a_call_that_was_right_and_is_not_is_found(released: str, todays: str, told: str) -> None:
    assert refused(released, todays) == told


@pytest.mark.parametrize("release", RELEASES)
def test_every_public_name_takes_the_calls_that_it_took(release: str) -> None:
    assert broken_names(promise_of(release)["names"]) == []


# What readers keep.


@pytest.mark.parametrize("release", RELEASES)
def test_what_was_saved_opens_whole_and_old_links_lead_to_a_page(release: str) -> None:
    promised = promise_of(release)
    assert pickle.loads(base64.b64decode(promised["saved"])) == things_to_save()
    assert {*promised["pages"]} - {*pages()} == set()


def test_the_judge_takes_every_option_that_it_took(capsys: pytest.CaptureFixture[str]) -> None:
    with pytest.raises(SystemExit):
        judge.main(["--help"])
    told = capsys.readouterr().out
    options = ["--kind", "--keyed", "--nil", "--failed-cas", "--initial", "--budget", "--picture"]
    assert [option for option in options if f"[{option} " not in told] == []
