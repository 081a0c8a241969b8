"""A failed claim raises an error in the tests, but only prints an explanation in a reader's notebook."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from dataclasses import dataclass, replace
from pathlib import Path

import numpy as np
import pytest

from distlib import claim, claims, explain, explore
from distlib.node import Node, SetTimer
from distlib.runtimes.explorer.verdict import Limit, Verdict
from distlib.transactions import two_phase_commit as tpc
from tests.analysis.test_induction import LOCK, owned


def test_a_claim_that_fails_stops_the_tests() -> None:
    with pytest.raises(AssertionError, match="The checked and predicted values differ"):
        claim("seats", predicted=4, checked=5)


def test_a_failed_claim_is_printed_and_the_notebook_continues(tmp_path: Path) -> None:
    lines = "from distlib import claim; claim('seats', predicted=4, checked=5); print('and on'); assert 4 == 5"
    command = [sys.executable, "-m", "IPython", "--ext=distlib.claims", "--colors=nocolor", "-c", lines]
    environment = os.environ | {"IPYTHONDIR": str(tmp_path)}
    told = subprocess.run(command, env=environment, capture_output=True, encoding="utf-8", check=False).stdout
    claimed, _, asserted = told.partition("and on\n")
    assert "✗ seats: predicted 4, checked 5. The checked and predicted values differ." in claimed
    assert "If this check is the book's, it passed" in claimed
    assert "AssertionError: If this check is the book's, it passed" in asserted


def test_ipython_shows_a_failure_or_an_interruption_without_a_traceback_even_without_the_extension(tmp_path) -> None:
    cells = [
        "from distlib import claim, explore; from distlib.transactions import two_phase_commit as tpc",
        "claim('seats', predicted=4, checked=5)",
        "claim('no save', checked=explore(tpc.banks(1), always={'no save': lambda world: not world.saved['p1']}))",
        "claim('atomic', checked=explore(tpc.banks(2), always=tpc.all_or_nothing, max_states=3))",
        "def stop(world): raise KeyboardInterrupt",
        "explore(tpc.banks(1), always=stop)",
    ]
    program = f"for cell in {cells}: get_ipython().run_cell(cell)"
    command = [sys.executable, "-m", "IPython", "--colors=nocolor", "-c", program]
    told = subprocess.check_output(command, env=os.environ | {"IPYTHONDIR": str(tmp_path)}, encoding="utf-8")
    assert "AssertionError: ✗ seats: predicted 4, checked 5." in told
    assert re.search(r'AssertionError: ✗ "no save" fails after.*p1: receive', told, re.DOTALL)
    assert "AssertionError: ? atomic: the search is inconclusive.\nNothing fails in the first 3 states" in told
    assert "KeyboardInterrupt\nThe search was interrupted after 1 " in told
    assert "Traceback" not in told


def test_a_readers_kernel_collects_garbage_rarely(tmp_path: Path) -> None:
    command = [sys.executable, "-m", "IPython", "--ext=distlib.claims", "-c", "import gc; print(gc.get_threshold())"]
    assert b"(50000," in subprocess.check_output(command, env=os.environ | {"IPYTHONDIR": str(tmp_path)})


WHOLE = {"all or nothing": tpc.all_or_nothing}


def test_a_claim_can_be_supported_by_an_inductive_invariant(capsys: pytest.CaptureFixture[str]) -> None:
    claim("one at a time", checked=explore(**LOCK), explained=explain(**LOCK, because=[owned]))
    assert "explained by 2 invariants, tested in" in " ".join(capsys.readouterr().out.split())


def test_a_claim_fails_if_its_invariant_is_not_inductive() -> None:
    with pytest.raises(AssertionError, match="“all or nothing” holds in this state, but fails"):
        claim("all or nothing", explained=explain(tpc.banks(2), always=WHOLE, crashes=1))
    with pytest.raises(TypeError, match="`explained` must be the result of `explain`"):
        claim("all or nothing", explained=5)


def before_any_save(world):
    return not world.saved["coordinator"]


def test_a_search_that_covered_its_bound_supports_a_claim_that_states_the_bound(capsys) -> None:
    claim("atomic", checked=explore(tpc.banks(2), always={"atomic": tpc.all_or_nothing}, within=before_any_save))
    assert "allowed by `within`" in capsys.readouterr().out


@pytest.mark.parametrize(
    "more",
    [
        {"max_states": 3},
        {"always": {"nothing saved": lambda world: not world.saved["p1"]}},
        {"sometimes": {"decided": lambda world: bool(world.saved["coordinator"])}},
    ],
    ids=["cut short", "violated", "never witnessed"],
)
def test_a_bounded_search_supports_no_claim_that_it_did_not_settle(more) -> None:
    found = explore(tpc.banks(2), **{"always": {"atomic": tpc.all_or_nothing}, "within": before_any_save, **more})
    with pytest.raises(AssertionError):
        claim("atomic", checked=found)


@dataclass(frozen=True)
class Counter(Node):
    count: int = 0

    def on_start(self, saved):
        return self, (SetTimer("tick", 1),)

    def on_timer(self, name):
        return replace(self, count=self.count + 1), (SetTimer("tick", 1),)


@pytest.mark.parametrize("kind", ["eventually", "eventually_possible"])
def test_a_bounded_search_supports_no_goal_that_may_lie_beyond_its_bound(kind) -> None:
    goal = {"is negative": lambda world: world.nodes["counter"].count < 0}
    found = explore({"counter": Counter()}, within=lambda world: world.nodes["counter"].count < 3, **{kind: goal})
    assert (found.verdict, found.stopped_by) == (Verdict.BOUNDS_REACHED, Limit.WITHIN)
    with pytest.raises(AssertionError):
        claim("is negative", checked=found)


def test_an_event_that_is_predicted_to_be_impossible_must_never_happen() -> None:
    claim("stale reads", predicted=0, simulated=[False] * 100)
    for predicted, simulated in ((0, [False] * 99 + [True]), (0.001, [False] * 100)):
        with pytest.raises(AssertionError):
            claim("stale reads", predicted=predicted, simulated=simulated)


def test_results_that_are_far_apart_are_not_blamed_on_too_few_samples() -> None:
    with pytest.raises(AssertionError, match="standard errors apart"):
        claim("latency", predicted=100, simulated=[-1, 1] * 20)


@pytest.fixture
def outcome(monkeypatch, capsys):
    """Return a function that makes a claim as a reader would, and returns what it shows, on one line."""
    monkeypatch.setattr(claims, "stops_at_failures", False)

    def shown(**ways):
        claim("it", **ways)
        return " ".join(capsys.readouterr().out.split())

    return shown


def test_a_capped_search_is_inconclusive_unless_it_found_a_counterexample(outcome) -> None:
    told = outcome(checked=explore(tpc.banks(2), always=WHOLE, max_states=3))
    assert told.startswith("? it: the search is inconclusive. Nothing fails in the first 3 states")
    assert "If this check is the book's" not in told
    assert outcome(checked=explore(tpc.banks(2), always=before_any_save, max_states=50)).startswith("✗")


@pytest.mark.parametrize(
    ("mark", "ways"),
    [
        ("✗", {"checked": False}),
        ("✗", {"simulated": np.False_}),
        ("✗", {"checked": [True, False]}),
        ("✓", {"checked": True}),
        ("✓", {"predicted": 100, "measured": 104}),
        ("✗", {"predicted": 100, "measured": 106}),
        ("✗", {"predicted": 100, "measured": 94}),
        ("✓", {"predicted": 100, "measured": 106, "within": 0.1}),
        ("✓", {"predicted": 100, "measured": [103, 105] * 50}),
        ("✗", {"predicted": 100, "measured": [105, 107] * 50}),
        ("✗", {"predicted": 100, "simulated": [103, 105] * 50}),
        ("✓", {"predicted": 100, "simulated": 100.00005}),
        ("✗", {"predicted": 100, "simulated": 100.0002}),
        ("✓", {"predicted": "commit", "simulated": "commit"}),
        ("✗", {"predicted": "commit", "simulated": "abort"}),
        ("✓", {"predicted": 99.71, "simulated": [90, 110] * 5000}),  # 2.9 standard errors
        ("✗", {"predicted": 99.69, "simulated": [90, 110] * 5000}),
        ("✓", {"predicted": 100, "simulated": [76, 124] * 50}),  # a margin of 4.8 %
        ("?", {"predicted": 100, "simulated": [74, 126] * 50}),
        ("✗", {"predicted": 200, "simulated": [76, 124] * 50}),
        ("?", {"predicted": 120, "simulated": [74, 126] * 50}),  # A missed tail would raise the mean,
        ("✗", {"predicted": 80, "simulated": [74, 126] * 50}),  # but it couldn't lower it,
        ("✗", {"predicted": 35, "simulated": [1, 2, 3, 4, 5, 6] * 50}),  # or raise it this far.
        ("✗", {"predicted": 5, "simulated": [1, 2, 3, 4, 5, 6] * 50}),
        ("✗", {"predicted": 0.99999, "simulated": [0.99909, 0.99911] * 100}),
        ("✗", {"predicted": 99.999, "simulated": [99.909, 99.911] * 100, "unit": "%"}),
        ("✓", {"predicted": 99.999, "simulated": [99.909, 99.911] * 100, "unit": "ms"}),
        ("✓", {"predicted": 0.99911, "simulated": [0.9991] * 100}),
        ("✓", {"predicted": 0.99999999, "simulated": [1.0] * 100}),  # as if the model were integrated numerically
        ("✓", {"predicted": 1, "simulated": [1 - 1e-9, 1 - 2e-9] * 50}),
        ("?", {"predicted": 1 - 1e-9, "simulated": [1 - 1e-7] * 100}),
        ("✗", {"predicted": 0.99999, "measured": 0.9991}),
        ("✗", {"predicted": 0.99999, "measured": [0.99909, 0.99911] * 100}),
        ("✓", {"predicted": 0.999, "measured": 0.9991}),
        ("✓", {"predicted": 0.9999, "measured": 0.99981}),  # 1.9 times the downtime
        ("✗", {"predicted": 0.9999, "measured": 0.99979}),  # 2.1 times
        ("✓", {"predicted": 1, "measured": 0.98}),
        ("✗", {"predicted": 0.999999999, "checked": 0.9999995}),
        ("✓", {"predicted": 1 - 1e-4, "simulated": [False] + [True] * 99}),  # Only the exact test is this lenient.
        ("✓", {"predicted": 100.09, "simulated": [99.96, 100.04] * 50}),
        ("✗", {"predicted": 100.11, "simulated": [99.96, 100.04] * 50}),
        ("✗", {"predicted": 100.09, "simulated": [99.94, 100.06] * 50}),
        ("✓", {"predicted": 0, "simulated": [0, 0]}),
        ("?", {"predicted": 0, "simulated": [-100, 100]}),
        ("?", {"simulated": [-100, 100], "measured": [-1, 1]}),
        ("?", {"predicted": 50, "simulated": [100, 100.5]}),
        ("?", {"simulated": [1, 50, 100], "measured": [200, 201, 200.5]}),
        ("?", {"measured": [200, 201, 200.5], "simulated": [1, 50, 100]}),
        ("?", {"predicted": 0.3, "simulated": [[True, False, False]] * 6000 + [[False] * 3] * 14_000}),
        ("✓", {"predicted": 0.3, "simulated": [[True]] * 6000 + [[False]] * 14_000}),
        ("?", {"predicted": 1e-4, "simulated": [True] + [False] * 99}),
        ("✗", {"predicted": 1e-4, "simulated": [True] * 3 + [False] * 97}),
        ("✓", {"predicted": 2.0005, "simulated": [2.0] * 50}),
        ("✗", {"predicted": 2.01, "simulated": [2.0] * 5000}),
        ("✗", {"predicted": 2.2, "simulated": [2.0] * 50}),
        ("?", {"predicted": 1.002, "simulated": [1] * 600}),  # One run in 500 needs a retry, and none did.
        ("?", {"predicted": 1.01, "simulated": [1] * 599 + [2]}),
        ("✗", {"predicted": 1.03, "simulated": [1] * 599 + [2]}),
        ("✗", {"predicted": np.inf, "simulated": [1, 2, 3]}),
        ("✗", {"predicted": np.nan, "simulated": [1, 2, 3]}),
        ("✗", {"predicted": 2, "simulated": [1, 2, 3], "checked": 5}),
        ("?", {"predicted": 0, "simulated": [-1, 2, 1]}),
        ("?", {"predicted": 1, "simulated": []}),
        ("?", {"predicted": 1, "simulated": [1, 1, None]}),
    ],
)
def test_a_claim_agrees_disagrees_or_is_undecided(outcome, mark, ways):
    shown = outcome(**ways)
    assert shown[0] == mark
    assert ("If this check is the book's" in shown) == (mark == "✗")


@pytest.mark.parametrize(
    ("words", "ways"),
    [
        ("(within 3 standard errors)", {"predicted": 100, "simulated": [90, 110] * 50}),
        ("(outside this 95 % interval, but", {"predicted": 0.37, "simulated": np.arange(30) < 19, "within": 0.35}),
        ("3 standard errors)", {"predicted": 0.37, "measured": np.arange(30) < 19, "within": 0.35}),
        ("(within 5 %)", {"predicted": 100, "measured": 104}),
        ("2.00050, simulated 2 (within 0.1 %)", {"predicted": 2.0005, "simulated": [2.0] * 50}),
        ("100.000050 (equal up to rounding)", {"predicted": 100, "simulated": 100.00005}),
        ("predicted 0.99999", {"predicted": 0.99999, "simulated": [0.8, 0.9] * 100}),
        ("predicted 0.12341", {"predicted": 0.12341, "checked": 0.12344}),
        ("checked the same", {"predicted": "read skew, write skew", "checked": "read skew, write skew"}),
        ("checked read skew, x", {"predicted": "read skew, write skew", "checked": "read skew, x"}),
        ("(within 35 %)", {"predicted": 100, "measured": 120, "within": 0.35}),
        ("The values are consistent.", {"predicted": 0.238, "simulated": np.arange(2400) < 562}),
        ("over 37 standard errors", {"predicted": 1, "simulated": [99, 101] * 500}),
        ("what the model assumes", {"predicted": 1, "simulated": 2}),
        ("may have missed it", {"predicted": 5, "simulated": [0] * 10}),
    ],
)
def test_a_claim_says_what_it_tested(outcome, words, ways):
    assert words in outcome(**ways)


def test_a_small_sample_of_a_heavy_tail_does_not_refute_its_model_but_a_large_one_can(outcome):
    samples = np.random.default_rng(1).lognormal(0, 2, (2000, 100))
    assert "✗" not in {outcome(predicted=np.exp(2), simulated=row)[0] for row in samples[:100]}
    assert outcome(predicted=2 * np.exp(2), simulated=samples.ravel())[0] == "✗"


def test_a_small_sample_of_availabilities_with_a_long_lower_tail_does_not_refute_its_model(outcome):
    samples = 1 - 1e-5 * np.random.default_rng(1).lognormal(0, 2, (100, 100))
    assert "✗" not in {outcome(predicted=1 - 1e-5 * np.exp(2), simulated=row)[0] for row in samples}
    assert outcome(predicted=0.99, simulated=samples[0])[0] == "✗"


def test_outside_a_notebook_a_tick_is_printed_as_a_line(capsys):
    claim("seats", predicted=4, checked=4)
    assert capsys.readouterr().out == "✓ seats: predicted 4, checked 4\n"


@pytest.mark.parametrize(
    ("ways", "words"), [({}, "at least one"), ({"guessed": 1}, "must be named"), ({"predicted": True}, "not a boolean")]
)
def test_a_claim_refuses_arguments_that_are_no_evidence(ways, words):
    with pytest.raises(TypeError, match=words):
        claim("it", **ways)


def test_an_event_that_never_happened_is_written_as_a_plain_zero(outcome):
    assert "simulated 0.00000, from 0.00000 to" in outcome(predicted=0, simulated=[False] * 2000)


def test_an_undecided_claim_stops_the_tests():
    with pytest.raises(AssertionError, match="more samples"):
        claim("it", predicted=2, simulated=[1, 2, 3])


@pytest.mark.parametrize("probability", [0.3, 0.001])
def test_the_suggested_number_of_samples_settles_the_claim_and_half_of_it_does_not(outcome, probability):
    def run(count):
        return outcome(predicted=probability, simulated=np.arange(count) < round(probability * count))

    needed = 100 + int(re.search(r"about ([\d,]+) more", run(100))[1].replace(",", ""))
    assert (run(needed)[0], run(needed // 2)[0]) == ("✓", "?")


class Absent(Node):
    """A kind of node that no instance contains."""


VACUOUS = {"nobody": lambda world: not world.of(Absent)}


@pytest.mark.parametrize("bound", [None, before_any_save])
def test_a_result_that_a_warning_makes_false_is_refused(outcome, bound):
    found = explore(tpc.banks(1), always=VACUOUS, within=bound)
    shown = outcome(checked=found)
    assert shown[0] == "✗"
    assert found.warnings[0] in shown
    with pytest.raises(AssertionError, match="Absent"):
        found.require_holds()


def test_a_tick_names_unusual_assumptions_and_its_record_keeps_the_usual_ones(monkeypatch):
    shown = {}
    monkeypatch.setattr(claims, "get_ipython", object)
    monkeypatch.setattr(claims, "display", lambda data, raw: shown.update(data))
    decided = {"decided": lambda world: bool(world.saved["coordinator"])}
    faults = {"messages": "fifo", "premature_timeouts": False, "crashes": {"p1": 1}, "repair": True}
    found = explore(tpc.banks(1), eventually=decided, **faults)
    claim("it", checked=found)
    tick, record = " ".join(shown["text/plain"].split()), shown[claims.MIME_TYPE]
    assert all(word in tick for word in ("1 crash of p1", "FIFO", "fairness", "restarts", "premature"))
    warning, *_, fairness = record["assumptions"]
    assert warning in tick
    assert fairness not in tick
    assert fairness in " ".join(str(found).split())


def test_a_claim_prints_the_warnings_of_its_explanation(outcome):
    assert "Absent" in outcome(explained=explain(tpc.banks(1), always=VACUOUS))


@pytest.mark.parametrize(
    ("predicted", "runs", "mark"), [(0.005, 100, "?"), (0.005, 2000, "✗"), (0.04, 10, "?"), (0.06, 10, "✗")]
)
def test_counts_of_zero_contradict_a_small_prediction_only_if_there_are_enough_of_them(outcome, predicted, runs, mark):
    assert outcome(predicted=predicted, simulated=[0] * runs)[0] == mark


def test_a_success_rate_far_above_its_model_is_crossed_although_its_tail_is_below():
    rates = [0.99, 0.99, 0.98, 0.97, 0.96, 0.95, 0.94, 0.93, 0.89, 0.80]
    with pytest.raises(AssertionError, match=r"standard errors apart\.$"):
        claim("successful ballots", predicted=0.66, simulated=rates, within=0.1)


@pytest.mark.parametrize(
    ("ways", "remark"),
    [
        ({"predicted": [50, 50.1, 50.3], "simulated": [50.3, 50.1, 50]}, "Only the means"),
        ({"simulated": [50, 50.1, 50.3], "measured": np.array([50.3, 50.1, 50])}, "Only the means"),
        ({"predicted": [50, 50.1, 50.2], "measured": 50.1}, "Only the means"),
        ({"simulated": [False] * 40}, "Nothing was compared"),
        ({"measured": 3}, "Nothing was compared"),
        ({"predicted": 99.95, "measured": 97}, "If these are availabilities"),
        ({"predicted": 50.1, "simulated": [50, 50.1, 50.2]}, ""),
        ({"checked": [True] * 40}, ""),
        ({"simulated": True}, ""),
    ],
)
def test_a_tick_says_what_it_did_not_compare(ways: dict, remark: str, capsys: pytest.CaptureFixture[str]) -> None:
    claim("it", **ways)
    remarks = [line for line in capsys.readouterr().out.splitlines() if line[0].isalpha()]
    assert [line[: len(remark)] for line in remarks] == [remark] * bool(remark)
