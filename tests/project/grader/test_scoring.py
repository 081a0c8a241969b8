"""Scoring: what a check reports when it exceeds its limits, and what a notebook shows."""

from distlib import project
from distlib.project.grader import scoring
from tests.project import solution
from tests.project.grading import checks_of, first_failure
from tests.project.mistakes import MISTAKES


class Chatting(solution.Server):
    """Answers each confirmation with all it has."""

    def on_appended(self, *confirmed):
        node, effects = super().on_appended(*confirmed)
        return node, (*effects, *node.lead())


def test_what_has_no_end_is_counted_and_gets_no_points():
    failed = first_failure(Chatting, checks_of(4))
    assert "more to try than there is room for, on any machine" in failed.says


def test_a_clock_that_runs_out_says_nothing_about_the_file(monkeypatch):
    monkeypatch.setattr(scoring, "LIMIT_SECONDS", 0.0)
    failed = first_failure(solution.Store, checks_of(1))
    assert str(failed).startswith("  ? ")
    assert "could not be judged" in failed.says


def test_a_notebook_shows_what_fails_first(capsys):
    assert project.step_2.check(solution.Store) is None
    figure = project.step_3.check(next(server for server in MISTAKES if MISTAKES[server][0] == 3))
    assert "votes for" in figure.caption
    assert "✗ no term has two leaders: 0 of 10" in capsys.readouterr().out
