"""A history is never blamed for the way in which the user's model is written."""

import pytest

from distlib.judge import Model, Operation, check_linearizable


@pytest.mark.parametrize("step", [True, "on", 7, (1, 2, 3), ([], 1)], ids=repr)
def test_a_step_that_is_not_a_state_and_a_result_is_refused(step):
    with pytest.raises(TypeError, match="the model's 'take' must return"):
        check_linearizable([Operation("a", ("take",), 1, 0, 1)], Model("box", 0, {"take": lambda state: step}))


def test_a_read_that_changes_the_state_is_refused():
    with pytest.raises(ValueError, match="is in `reads`"):
        check_linearizable([Operation("a", ("read",), 0, 0, 1)], Model("tape", 0, {"read": lambda at: (at + 1, at)}))


@pytest.mark.parametrize(("second", "answer"), [(True, "linearizable"), (False, "not linearizable")])
def test_a_model_may_return_booleans(second, answer):
    flag = Model("flag", False, {"set": lambda held: (True, held)})
    history = [Operation("a", ("set",), False, 0, 1), Operation("b", ("set",), second, 2, 3)]
    assert check_linearizable(history, flag).answer == answer


@pytest.mark.parametrize("blocks", [None, False, (), 0], ids=repr)
@pytest.mark.parametrize(("end", "answer"), [(5, "linearizable"), (1, "not linearizable")])
def test_any_false_step_means_that_the_operation_blocks(blocks, end, answer):
    box = Model("box", blocks, {"put": lambda state: ((7,), None), "take": lambda state: state and (blocks, state[0])})
    history = [Operation("a", ("take",), 7, 0, end), Operation("b", ("put",), None, 2, 6)]
    assert check_linearizable(history, box).answer == answer
