"""The count of messages: a storm is shown beside the marks, and costs points only if the teacher asks for that."""

from importlib import import_module

import pytest

from distlib.node import Send
from distlib.project.grader._traffic import count_messages
from distlib.project.grader.student_process import Student
from distlib.project.store import PROJECT
from tests.project import solution


class Eager(solution.Server):
    """Resends entries whenever an acknowledgement stops short of the end of the log."""

    def on_appended(self, follower, term, index):
        node, effects = super().on_appended(follower, term, index)
        if self.role == "leader" and follower != self.name and index < len(self.log):
            effects += (Send(follower, node.tell(follower)),)
        return node, effects


class FailsWhenBusy(solution.Server):
    """Raises an exception once its log is longer than in any scenario."""

    def on_request(self, *request):
        assert len(self.log) < 20
        return super().on_request(*request)


def counting_check(project):
    (check,) = (check for checks in project.steps.values() for check in checks if check.cost)
    return check


def judged(server, project=PROJECT):
    with Student(server) as student:
        return counting_check(project).judge(student)


@pytest.mark.parametrize("module", ["solution", "stores.further", "designs.from_handout"])
def test_the_model_solutions_send_one_message_per_follower_and_request_under_any_load(module):
    with Student(import_module(f"tests.project.{module}")) as student:
        assert "2.0 with one client, 2.0 with ten" in count_messages(student)


def test_a_storm_is_counted_and_drawn_but_keeps_its_points():
    result = judged(Eager)
    assert result.points == result.most
    assert "2.0 with one client, 16.4 with ten" in str(result)
    assert "That is a message storm" in result.for_gradescope(4)["output"]
    assert (
        "s1  receive appended 1 1 from s2\n            → send answer 1 a to a; send “I lead 1: b₁" in result.in_words()
    )
    assert result.picture()


def test_a_teacher_can_make_a_storm_cost_points():
    strict = PROJECT.limiting_messages()
    assert judged(solution.Server, strict).points == 5
    storm = judged(Eager, strict)
    assert storm.points == 0
    assert "That is a message storm" in storm.says


def test_a_store_that_fails_only_while_its_messages_are_counted_keeps_its_points():
    result = judged(FailsWhenBusy)
    assert result.points == result.most
    assert "couldn't be counted" in str(result)
