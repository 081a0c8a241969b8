"""The store project: correct stores pass in any style, and each mistake is caught and named."""

from importlib import import_module

import pytest

from distlib.project import shards, store
from distlib.project.grader import student_process
from distlib.project.grader.student_process import Student
from distlib.project.store import PROJECT
from distlib.runtimes import shrinking
from tests.project import solution
from tests.project.grading import STORES, changed_store, checks_of, first_failure, scenarios_of
from tests.project.mistakes import CHANGED, IGNORES, MISTAKES, SMALL_READ_QUORUM, excerpts

COMPLETE_STORE = "further"
"""The only correct store that implements all eight steps. The others stop after step 4."""
STEP_OF = {
    **dict.fromkeys([store.replaces], 3),
    **dict.fromkeys([store.waits, store.rivals, store.anybody, store.five], 4),
    **dict.fromkeys([store.cuts, store.cuts_late], 5),
    **dict.fromkeys([store.reads_truly], 6),
    **dict.fromkeys([shards.moves, shards.comes_late, shards.keeps_serving, shards.moves_once], 7),
    **dict.fromkeys([shards.swaps, shards.crosses, shards.outlives, shards._swap_reaches_deposed_leader], 8),
}


@pytest.fixture(autouse=True)
def _grade_quickly(monkeypatch):
    monkeypatch.setattr(shrinking, "MOST_TO_PAIR", 0)  # a slightly longer counterexample gets the same hint
    monkeypatch.setattr(student_process, "WATCHED", 1)  # these stores are pure, so one check of each handler will do


def step_of(part):
    """Return the number of the step that a part belongs to. A part is a step's number or a check's function."""
    return part if isinstance(part, int) else STEP_OF[part]


def for_release_except_one_per_step(parts):
    """Return test parameters for wrong stores, given the step or check that must catch each one.

    The first store for each step is in the default run, and the others are left to the release tests.
    """
    parameters, covered = [], set()
    for name, part in parts.items():
        step = step_of(part)
        parameters.append(pytest.param(name, marks=[pytest.mark.slow] if step in covered else []))
        covered.add(step)
    return parameters


STYLES = {path.stem: [pytest.mark.slow] for path in sorted(STORES.glob("*.py")) if path.stem != COMPLETE_STORE}
STYLES["one_class"] = []


@pytest.mark.parametrize("style", [pytest.param(style, marks=marks) for style, marks in STYLES.items()])
def test_correct_stores_pass_in_any_style(style):
    """The next test takes the complete store through these scenarios and all the others."""
    checks = [check for step in range(1, 5) for check in scenarios_of(step)]
    assert first_failure(import_module(f"tests.project.stores.{style}"), checks) is None


@pytest.mark.slow
def test_a_correct_store_gets_full_marks_with_the_random_search():
    results = PROJECT.judge(import_module(f"tests.project.stores.{COMPLETE_STORE}"))
    assert [result.says for _, result in results if not result.points] == []
    assert [step for step, result in results if "random runs" in result.says] == [3, 4, 5, 6, 7, 8]


@pytest.mark.parametrize(
    "server",
    for_release_except_one_per_step({server: part for server, (part, _) in MISTAKES.items()}),
    ids=lambda server: server.__name__,
)
def test_each_mistake_is_caught_in_its_step_and_diagnosed(server):
    part, hint = MISTAKES[server]
    failed = first_failure(server, scenarios_of(part))
    assert all(excerpt in failed.says for excerpt in excerpts(hint)), failed.says
    assert failed.picture()


@pytest.mark.parametrize(
    "name", for_release_except_one_per_step({name: part for name, (*_, part, _) in CHANGED.items()})
)
def test_a_store_with_one_wrong_line_loses_points(name, monkeypatch):
    style, right, wrong, part, hint = CHANGED[name]
    says = first_failure(changed_store(style, right, wrong, monkeypatch), scenarios_of(part)).says
    assert all(excerpt in says for excerpt in excerpts(hint)), says


@pytest.mark.slow
def test_a_swap_within_a_group_that_checks_only_its_first_lock_is_diagnosed(monkeypatch):
    given = changed_store("../designs/from_handout.py", "if self.serves(second):", "if self.owns(second):", monkeypatch)
    assert "needs both of its keys to be free" in first_failure(given, checks_of(8)).says


@pytest.mark.slow
def test_the_handouts_design_may_log_every_message_from_the_other_group(monkeypatch):
    shortcut = "(self, replies) if store == self.store else self.propose"
    given = changed_store("../designs/from_handout.py", shortcut, "self.propose", monkeypatch)
    assert first_failure(given, [*scenarios_of(7), *scenarios_of(8)]) is None


def points_of(given, checks):
    """Return the points that a store gets for each of the checks."""
    with Student(given) as student:
        return [check.judge(student).points for check in checks]


WITHOUT_STEP = {
    5: ("if node.now.index - node.base.index > node.longest:", "if False:"),
    6: ('if operation[0] != "read":', "if True:"),
    7: IGNORES["move"],
    8: IGNORES["swap"],
}


@pytest.mark.parametrize("step", [5, *(pytest.param(step, marks=pytest.mark.slow) for step in (6, 7, 8))])
def test_a_store_that_skips_a_step_gets_nothing_for_it(step, monkeypatch):
    assert not any(points_of(changed_store("further.py", *WITHOUT_STEP[step], monkeypatch), scenarios_of(step)))


@pytest.mark.slow
@pytest.mark.parametrize(("server", "step"), [(solution.Store, 3), (solution.Elected, 4)])
def test_the_solution_to_one_step_gets_nothing_for_the_next(server, step):
    assert not any(points_of(server, scenarios_of(step)))


def test_a_large_constant_in_the_saved_state_does_not_hide_a_growing_log(monkeypatch):
    right, wrong = WITHOUT_STEP[5]
    padded = (right, "Save(disk)", "saved or ("), (wrong, "Save((*disk, 500 * 'x'))", "saved and saved[:4] or (")
    assert points_of(changed_store("further.py", *padded, monkeypatch), scenarios_of(store.stays_small)) == [0]


def test_reads_without_a_confirmation_get_nothing_for_step_6(monkeypatch):
    given = changed_store("further.py", "if self.is_majority(read[3])}", "}", monkeypatch)
    assert not any(points_of(given, scenarios_of(6)))


@pytest.mark.slow
def test_mistakes_in_read_index_cost_no_points_in_steps_4_and_5(monkeypatch):
    right = SMALL_READ_QUORUM[0], " or self.now.term != self.term:", "if number == asked else names"
    wrong = SMALL_READ_QUORUM[1], ":", "if True else names"
    parts = store.serves, store.five, store.cuts  # the checks that would catch these mistakes if their clients read
    checks = [check for part in parts for check in scenarios_of(part)]
    assert first_failure(changed_store("further.py", right, wrong, monkeypatch), checks) is None
