"""Checks that were written in the string notation of release 0.5.0 still run the same scenarios."""

import pytest

from distlib.project import shards
from distlib.project.grader._leader_terms import (
    READ,
    READ_AT_LEADER_ONLY,
    WRITE,
    WRITE_TO_FIRST_PEER,
    WRITE_TO_LEADER_ONLY,
    LeaderTerm,
    any_term,
)
from distlib.project.grader.cluster_state import Moment
from distlib.project.grader.scenarios import Reign, calm, cluster, customers_for, histories, story
from distlib.project.grader.student_process import Student
from tests.project import moving, solution


@pytest.fixture
def begin():
    with Student(solution.Server) as student:
        yield Moment(cluster(student, "abcr"))


def runs(states):
    return [state.choices() for state in states]


def test_a_reign_runs_the_same_alternatives_as_leader_terms(begin):
    old = [Reign("12"), Reign("12 32", "R r", True, False)]
    new = [
        any_term(groups=[("s1", "s2")], requests=[[], [WRITE_TO_LEADER_ONLY], [WRITE]], may_crash=True),
        any_term(groups=[("s1", "s2"), ("s3", "s2")], requests=[[READ], [READ_AT_LEADER_ONLY]], may_be_stale=True),
    ]
    assert runs(histories(begin, old)) == runs(histories(begin, new))


def test_a_story_runs_the_same_history_as_leader_terms(begin):
    new = [
        LeaderTerm("s1", peers=["s2", "s3"], requests=[WRITE, WRITE_TO_FIRST_PEER], crashes=True),
        LeaderTerm("s2", peers=["s3"], requests=[READ]),
    ]
    assert runs(story(begin, "123 Wh!, 23 R")) == runs(histories(begin, new))


@pytest.mark.parametrize(
    ("asks", "expected"),
    [
        ("Wwh", [("a", ["s2", "s3"]), ("b", []), ("c", ["s2"])]),
        ("Cr", [("c", ["s2", "s3"]), ("r", [])]),
        ("RR", [("r", ["s2", "s3"])]),  # there is only one reader
        ("M", []),  # and no client that moves keys
    ],
)
def test_each_letter_picks_a_client_and_the_peers_that_it_reaches(begin, asks, expected):
    assert customers_for(begin, asks, ["s2", "s3"]) == expected


def test_a_capital_letter_is_a_server_of_the_second_group():
    with Student(moving.Moving) as student:
        begin = shards.two_groups(student, {"m": (("move", "x"),), "r": (("read", "x"),)})
        *_, last = shards.go_on(begin, calm("1A", "M"), calm("A", "R"))
    assert last.served() == ["m", "r"]
