"""The handout in chapters/project.ipynb agrees with the grader, the skeleton and the chapters that it cites."""

import json
import re
from dataclasses import fields
from pathlib import Path

import pytest

from distlib.project import messages
from distlib.project.grader import _traffic, cluster_state, student_process
from distlib.project.skeleton import Server
from distlib.project.store import _GROWTH_OF_A_LOG, PROJECT

CHAPTERS = Path(__file__).parents[2] / "chapters"


def prose(chapter):
    cells = json.loads((CHAPTERS / chapter).read_text(encoding="utf-8"))["cells"]
    return "\n\n".join("".join(cell["source"]) for cell in cells if cell["cell_type"] == "markdown")


HANDOUT = prose("project.ipynb")


def section(title):
    """Return the text under a heading, including its subsections."""
    return re.search(rf"(?ms)^(#+) {title}\n(.*?)(?=^(?!\1#)#+ |\Z)", HANDOUT)[2]


@pytest.mark.parametrize(("number", "title"), list(enumerate(PROJECT.steps, 1)))
def test_each_step_lists_the_graders_checks_with_their_points(number, title):
    listed = re.findall(r"^- \*(.+?)\* \((\d+) points\)", section(f"Step {number}: {title}"), re.MULTILINE)
    expected = [(check.name.lower(), check.points) for check in PROJECT.steps[title]]
    assert [(name.lower(), int(points)) for name, points in listed] == expected
    assert f"*{sum(points for _, points in expected)} points, " in section(f"Step {number}: {title}")


def test_the_overview_adds_up_the_graders_points():
    totals = [sum(check.points for check in checks) for checks in PROJECT.steps.values()]
    overview = section("The eight steps")
    assert [int(points) for points in re.findall(r"\| (\d+) \|$", overview, re.MULTILINE)] == totals
    assert f"{sum(totals)} points in all" in overview


def test_the_constructor_arguments_are_listed_in_the_skeletons_order():
    listed = re.findall(r"^\| `(\w+)` \|", section("The contract for every step"), re.MULTILINE)
    assert listed == [field.name for field in fields(Server) if field.name != "log"]


def test_the_listed_effects_are_those_that_the_grader_allows():
    listed = re.findall(r"^- `(\w+)\(", section("The contract for every step"), re.MULTILINE)
    assert listed == list(student_process.EFFECTS)


def test_the_budgets_are_the_graders():
    assert f"{student_process.MOST_STEPS:,} steps" in HANDOUT
    assert f"{student_process.MOST_QUESTIONS:,} distinct calls" in HANDOUT
    assert f"{cluster_state.MOST_ON_THE_WAY:,} messages in flight" in HANDOUT
    assert f"{student_process.MEMORY_BYTES >> 20} MiB" in HANDOUT
    assert f"More than {_traffic.MOST_PER_REQUEST} `AppendEntries` per request" in HANDOUT


@pytest.mark.parametrize("name", messages.__all__)
def test_every_given_message_is_shown_with_its_fields(name):
    names = ", ".join(field.name for field in fields(getattr(messages, name)))
    assert f"`{name}({names})`" in section("Message reference")


def test_every_section_to_read_is_a_heading_of_the_linked_chapter():
    readings = re.findall(r"^\*\*Read\*\* .*", HANDOUT, re.MULTILINE)
    assert len(readings) == len(PROJECT.steps)
    for before, chapter in re.findall(r"(.*?)\]\((\S+?\.ipynb)(?:#[\w-]+)?\)", "\n".join(readings)):
        for title in re.findall(r'"(.+?)"', before):
            assert f"# {title}\n" in prose(chapter)


def test_the_checks_that_end_with_the_search_say_so():
    listed = re.findall(r"^- \*.+?\* \(\d+ points\).*", HANDOUT, re.MULTILINE)
    searching = [check.search is not None for checks in PROJECT.steps.values() for check in checks]
    assert ["random search" in line for line in listed] == searching


def test_the_allowed_growth_of_the_saved_state_is_the_graders():
    assert f"grow by fewer than {_GROWTH_OF_A_LOG} characters" in HANDOUT
