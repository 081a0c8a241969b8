"""The changes that the chapter suggests have the effects that it promises."""

import re

import pytest

from tests.experiments.editing import cells_of, edit, experiment
from tests.repository import ROOT, read

CHAPTER = "transactions/three_phase_commit"


def test_three_phase_commit_agrees_without_a_partition():
    assert {*experiment(CHAPTER, partitioned=False, runs=100)["endings"]} == {"end in agreement"}


def test_three_phase_commit_disagrees_as_often_on_a_slow_network():
    assert experiment(CHAPTER, delay="stats.expon(scale=0.15)", window_seconds=0.3).agrees


def test_a_quorum_of_all_participants_leaves_no_counterexample():
    edit(CHAPTER, "quorum >= 2", "quorum >= 3", following=1)["found"].require_holds()


@pytest.mark.parametrize("participants", [1, 7])
def test_the_full_protocol_agrees_and_finishes_at_other_sizes(participants):
    assert edit(CHAPTER, "accepted = transfer(4)", f"accepted = transfer({participants})").agrees


def test_the_lab_runs_the_statement_that_the_chapter_recommends():
    text = "\n".join("".join(cell["source"]) for cell in read(ROOT / "chapters" / f"{CHAPTER}.ipynb")["cells"])
    (recommended,) = re.findall(r"```sql\n(.*?);\n```", text, re.DOTALL)
    sources, _ = cells_of("transactions/lab_postgres")
    (run,) = re.findall(r'DECIDE = """(.*?)"""', "\n".join(sources), re.DOTALL)
    assert re.sub("--.*", "", recommended).split() == (run % (17, "'commit'")).split()


def test_a_participant_that_answers_after_a_restart_fails_the_check():
    guard = "if self.was_down and self.state not in FINAL:"
    assert '✗ "no misleading answer" fails' in edit(CHAPTER, guard, "if False:", following=5).text
