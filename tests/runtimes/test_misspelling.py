"""A misspelt method gets a warning, and an exercise doesn't accept the inherited solution in its place."""

import pytest

from distlib import explain, explore, stress
from distlib.consistency import voting as vote
from distlib.node import message

Stored = message("Stored")


class Misspelt(vote.Replica):
    def on_stor(self, client, turn, version):
        return self, ()


class Deliberate(vote.Replica):
    def on_stored(self, source):
        return self, self.labels()

    def labels(self):
        return ()

    def labeled(self):
        return True


def is_small(world):
    return world.nodes["r1"].newest.value <= 1


def is_labeled(world):
    return all(replica.labeled() for replica in world.of(Deliberate))


@pytest.mark.parametrize("search", [explore, stress, explain])
def test_a_misspelt_handler_gets_a_warning_that_leaves_the_result_true(search):
    found = search(vote.register(1, 1, 1, replica=Misspelt, ann=(1,)), always={"small": is_small})
    assert "`Misspelt.on_stor` overrides nothing. Did you mean `on_store`?" in " ".join(str(found).split())
    assert found


def test_a_method_that_a_message_a_node_or_a_claim_uses_is_not_misspelt():
    assert "Warning" not in str(explore(vote.register(1, 1, 1, replica=Deliberate, ann=(1,)), always=is_labeled))


def test_an_exercise_refuses_a_class_that_only_inherits_the_solution(capsys):
    class Mine(vote.Client):
        def fuond(self):
            return self.finish()

    vote.exercises.reader.check(Mine)
    told = capsys.readouterr().out
    assert told.startswith("Not yet. Your class only inherits `Client`'s solution.")
    assert "Did you mean `found`?" in told


def test_an_answer_may_override_another_method_in_a_class_from_which_it_inherits():
    class Parent(vote.Client):
        def on_answer(self, replica, turn, version):
            return super().on_answer(replica, turn, version)

    class Mine(Parent):
        pass

    vote.exercises.reader.require(Mine)
