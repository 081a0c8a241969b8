"""Scenarios: how a cluster is built from a student's class, and how its leader terms are run."""

import pytest

from distlib.project import store
from distlib.project.grader._leader_terms import READ, WRITE, LeaderTerm, any_term
from distlib.project.grader.cluster_state import Moment
from distlib.project.grader.scenarios import cluster, histories, require_served
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import Student
from distlib.project.messages import RequestVote
from distlib.runtimes.trace import Kind
from tests.project import mistakes, solution
from tests.project.grading import checks_of, first_failure


def test_a_class_without_the_fields_of_later_steps_is_told_which_to_add():
    assert (
        "`longest`, `others`, `keys` to your server, after `heartbeat`"
        in first_failure(solution.Server, checks_of(7)).says
    )


def test_a_scenario_branches_at_each_alternative():
    scenario = [
        LeaderTerm("s1", peers=["s2"], requests=[WRITE]),
        any_term(groups=[("s2", "s3")], requests=[[], [READ]], may_crash=True),
    ]
    with Student(solution.Server) as student:
        states = list(histories(Moment(cluster(student, ["a", "r"])), scenario))
    assert [(state.served(), state.nodes["s2"] is None) for state in states] == [
        (["a"], False),  # after the first term
        (["a"], False),
        (["a"], True),
        (["a", "r"], False),
        (["a", "r"], True),
    ]


def test_the_message_begins_with_the_replies_in_the_trace():
    failed = first_failure(mistakes.HastyStore, checks_of(2))
    assert [(event.node, event.value[0]) for event in failed.trace.of(Kind.COMPLETE)] == [("a", "a"), ("b", "d")]
    assert failed.says.startswith(
        "Client a appends “a” to x and receives “a” from s1. Afterwards, client b appends “d” to x and receives “d”"
    )


def test_the_trace_of_a_liveness_failure_contains_the_refusal_that_the_message_describes():
    failed = first_failure(mistakes.FussyServer, checks_of(store.serves))
    assert "s1 refuses to vote for s3 in term 3" in failed.says
    assert "s3's log ends with entry 1 from term 2" in failed.says
    assert RequestVote(3, 1, 2) in [event.value for event in failed.trace.of(Kind.DELIVER, node="s1")]


def test_a_crash_that_a_liveness_failure_does_not_need_is_left_out():
    with Student(mistakes.MuteStore) as student:
        (moment,) = LeaderTerm("s1", requests=[WRITE], crashes=True).run(Moment(cluster(student, ["a"], count=1)))
        with pytest.raises(Failed) as failed:
            require_served(moment)
    assert not failed.value.trace.of(Kind.CRASH)
