"""The notebooks of every release still run, and their outputs still mean the same.

The cells that `choose_cells.py` chose are run. A cell that is still in today's notebook needn't be, because
`pytest --nbval` checks its stored output, which is compared with the release's here.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable, Iterator
from functools import cache
from typing import Any

import pytest
from IPython.core.displayhook import DisplayHook
from IPython.core.history import HistoryManager
from IPython.core.interactiveshell import InteractiveShell
from IPython.utils.capture import capture_output

from tests.promise.differences import changed_cells, code_to_run, unchanged_cells
from tests.promise.meaning import change_in_meaning
from tests.promise.records import RELEASES, chosen_cells, promise_of
from tests.repository import ROOT
from tools.record_api import notebooks, said

Cells = list[tuple[str, str]]
"""The source and the output of each code cell."""

CHAPTERS = [(release, chapter) for release in RELEASES for chapter in promise_of(release)["notebooks"]]

CORRECTED = {
    'claim("no lasting mistake, one sale",': "if the only reader's only query is lost, the new value is never cached",
    "days = [le.lost(le.day(seed, message_seconds=0.3, **careful)) for seed in range(100)]": (
        "the lock lost an acknowledged job when a worker restarted, and the corrected protocol runs differently"
    ),
}
"""A line of each cell of 0.4.0 whose result was wrong, with the reason."""
CORRECTED_IN_EVERY_RELEASE = {
    '    always={"one decision": one_value}, eventually_possible={"p1 knows": p1_knows}))': (
        "the tick named a lossy network, but without timeouts a lost message blocks the participants"
    ),
    **{
        f"print(*[cp.{total}(cp.run(seed, cp.BalanceBranch)) for seed in range(8)])": (
            "a branch made only one of its transfers with the same payee and amount"
        )
        for total in ("seen", "snapshot_total")
    },
    "lb.exercises.recovering.check(recover)": (
        "the check and its solution accepted a recovery that silently discarded the commits after a damaged record"
    ),
}
REMEDY = "Released code must keep its results. If one was wrong, say why in CORRECTED_IN_EVERY_RELEASE in this file."

STATES = re.compile(r"(\d[\d,]*)(?=\s+(?:\w+\s+)?states)")
TOLERANCE = re.compile(r"\s+\(within\s+(?:[\d.]+\s+%|sampling\s+error|3\s+standard\s+errors)\)")
"""The rule that gave a tick, which releases left out or worded differently. Up to 0.8.0, its percentage was wrong."""
FINDING_RUN = re.compile(r", found in run [\d,]+")
"""Which run of `stress` finds a bug may change between releases."""

todays_notebooks = cache(notebooks)


class ShownAtTheEnd(DisplayHook):
    """A display hook that shows the value of a cell's last line in notebook style, without a prompt."""

    def write_output_prompt(self) -> None:
        """Omit the prompt."""

    def write_format_data(self, format_dict: dict[str, Any], md_dict: object = None) -> None:
        self.shell.display_pub.publish(format_dict)


class Notebook(InteractiveShell):
    """An IPython shell that runs notebook cells in this process."""

    displayhook_class = ShownAtTheEnd

    def init_history(self) -> None:
        """Disable the input history."""
        self.history_manager = HistoryManager(shell=self, parent=self, enabled=False)


@pytest.fixture
def shell(monkeypatch: pytest.MonkeyPatch) -> Iterator[InteractiveShell]:
    """Provide a shell that runs cells as a notebook would."""
    monkeypatch.setitem(sys.modules, "__main__", sys.modules["__main__"])  # The shell replaces this module.
    yield Notebook.instance()
    Notebook.clear_instance()


def run(shell: InteractiveShell, source: str) -> str:
    """Run a cell and return its output."""
    with capture_output() as captured:
        shell.run_cell(source).raise_error()
    printed = {"output_type": "stream", "text": captured.stdout}
    return said([printed, *({"output_type": "display_data", "data": output.data} for output in captured.outputs)])


def change(released: Cells, number: int, now: str, release: str = "") -> str:
    """Describe how the output `now` differs in meaning from that of a released cell, or return ""."""
    source, was = released[number]
    if is_corrected(source, release) or "source(" in source:  # the library's code, which `source` shows, may change
        return ""
    if release == "0.4.0":  # 0.5.0 corrected several protocols, which changed their numbers of states
        was, now = STATES.sub("all", was), STATES.sub("all", now)
    was, now = TOLERANCE.sub("", was), TOLERANCE.sub("", now)
    was, now = FINDING_RUN.sub("", was), FINDING_RUN.sub("", now)
    found = change_in_meaning(was, now, [source for source, _ in released[: number + 1]])
    return f"{source}\n{found}\n--- released\n{was}\n--- today\n{now}" if found else ""


def is_corrected(source: str, release: str) -> bool:
    corrected = CORRECTED_IN_EVERY_RELEASE | (CORRECTED if release == "0.4.0" else {})
    return any(line in corrected for line in source.splitlines())


def sources(cells: Cells) -> list[str]:
    return [source for source, _ in cells]


def changes_in_stored_outputs(released: Cells, todays: Cells, release: str = "") -> list[str]:
    """Compare the output of each unchanged cell, as it is stored in today's notebook, with that of the release."""
    unchanged = unchanged_cells(sources(released), sources(todays))
    found = [change(released, number, todays[position][1], release) for number, position in unchanged.items()]
    return [*filter(None, found)]


def changed_code(released: Cells, todays: Cells, chosen: Iterable[int]) -> dict[int, str]:
    """Return the code for the chosen cells whose results today's notebook doesn't show, by cell."""
    unchanged = unchanged_cells(sources(released), sources(todays))
    # If cells were split or merged, their statements still exist, but there is no stored output to compare with.
    regrouped = [number for number, (_, output) in enumerate(released) if output and number not in unchanged]
    changed = changed_cells(sources(released), sources(todays)).union(regrouped)
    return code_to_run(sources(released), changed.intersection(chosen))


def faults(shell: InteractiveShell, released: Cells, code: dict[int, str], release: str = "") -> list[str]:
    """Run code from a released notebook, and describe each cell that fails or whose output has changed in meaning."""
    found = []
    for number, source in code.items():
        try:
            now = run(shell, source)
        except Exception as error:
            # A claim that was too weak may fail now.
            if not (is_corrected(source, release) and isinstance(error, AssertionError)):
                found.append(f"{source}\n{type(error).__name__}: {error}")
            continue
        if source == released[number][0]:
            found.append(change(released, number, now, release))
    return [*filter(None, found)]


@pytest.mark.parametrize(("release", "chapter"), CHAPTERS)
def test_the_stored_output_of_an_unchanged_cell_means_the_same(release: str, chapter: str) -> None:
    released = promise_of(release)["notebooks"][chapter]
    found = changes_in_stored_outputs(released, todays_notebooks().get(chapter, []), release)
    assert not found, "\n\n".join([*found, REMEDY])


@pytest.mark.filterwarnings("default")
@pytest.mark.parametrize(("release", "chapter"), CHAPTERS)
def test_the_chosen_cells_run_and_their_outputs_mean_the_same(
    release: str, chapter: str, shell: InteractiveShell, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir((ROOT / "chapters" / chapter).parent)
    released = promise_of(release)["notebooks"][chapter]
    assert chapter in chosen_cells(release), "Run  python -m tests.promise.choose_cells"
    code = changed_code(released, todays_notebooks().get(chapter, []), chosen_cells(release)[chapter])
    found = faults(shell, released, code, release)
    assert not found, "\n\n".join([*found, REMEDY])


@pytest.mark.parametrize(
    ("cell", "told"),
    [
        ("print(size + 1)", []),
        ("print(size)", ["no longer prints: 3\n--- released\n3\n--- today\n2"]),
        ("from distlib.node import gone", ["ImportError: cannot import name 'gone'"]),
        ("size + 1", []),
        ("list.append(numbers, 4); print(numbers)", ["--- today\n[1, 2, 4]"]),
    ],
)
def test_a_cell_that_fails_or_changes_its_output_is_detected(
    cell: str, told: list[str], shell: InteractiveShell
) -> None:
    above = [("numbers = [1, 2]", ""), ("size = len(numbers)", "")]
    released = [*above, (cell, "3")]
    found = faults(shell, released, changed_code(released, above, [2]))
    assert len(found) == len(told)
    assert all(part in fault for part, fault in zip(told, found, strict=True))


def test_a_changed_number_in_an_unchanged_cell_is_found_without_running_it() -> None:
    released = [("from model import rate", ""), ("print(rate())", "0.25")]
    todays = [("from model import rate, other", ""), ("print('new')", "new"), ("print(rate())  # per second", "0.35")]
    assert changed_code(released, todays, [0, 1]) == {}
    (found,) = changes_in_stored_outputs(released, todays)
    assert "no longer prints: 0.25" in found


def test_a_cell_that_was_split_is_run_because_it_has_no_stored_output() -> None:
    released = [("print(1)\nprint(2)", "1\n2")]
    assert changed_code(released, [("print(1)", "1"), ("print(2)", "2")], [0]) == {0: "print(1)\nprint(2)"}


def test_only_changed_cells_and_their_dependencies_are_run() -> None:
    released = ["import math, json", "dice = [1]\nluck = 2", "dice.append(2)", "print(luck)", "print(dice)", "luck = 3"]
    todays = ["import math", "luck = 2\ndice = [1]", "print(luck)", "print(dice)", "luck = 3"]
    assert code_to_run(released, changed_cells(released, todays)) == {
        0: "import math, json", 1: "dice = [1]", 2: "dice.append(2)", 4: "print(dice)"
    }  # fmt: skip


def test_a_call_that_advances_a_random_generator_is_run_before_a_cell_that_uses_the_generator() -> None:
    released = ["rng = default_rng(1)", "def throw():\n    return rng.random()", "throw()", "print(rng.random())"]
    assert [*code_to_run(released, [3])] == [0, 1, 2, 3]
