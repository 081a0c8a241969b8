"""File consistency: nothing that was saved is lost, nobody waits for ever, copies agree, and each rule is needed."""

from dataclasses import dataclass, replace

import numpy as np
import pytest

from distlib import explore
from distlib.analysis.mutation_testing import leave_out
from distlib.file_systems import file_consistency as fc
from distlib.file_systems.file_consistency.leases import Loan
from distlib.file_systems.file_consistency.protocol import Written
from distlib.mathematics.estimates import Estimate
from distlib.mathematics.latency import Exponential
from distlib.node import Send
from distlib.runtimes.faults import Crash, Link, Network
from distlib.runtimes.simulator.simulation import simulate
from tests.exercises import exercise_cases

EVERY_WAY = {"crashes": 1, "always": {"nothing lost": fc.nothing_lost}, "sometimes": {"complete": fc.complete}}
WAY_OUT = {"eventually_possible": {"told": fc.told}, "repair": True}
NOBODY_MISSES = {
    "Editor.on_contents: cancel timer": "it would open the file once more while it works, and begin again",
    "Editor.on_outdated: send open": "it would open the file when its patience ends",
    "Editor.on_outdated: set timer": "the one from its save still runs",
    "Editor.on_written: cancel timer": "it would open the file once more, and see its line",
    "Server.on_write: send outdated": "the editor would open the file when its patience ends",
    "Server.on_write: send written": "the editor would open the file when its patience ends, and see its line",
}
"""What the chapter's claims hold without, and what it is good for."""
LOCK = {"server": fc.LockServer, "editor": fc.PunctualEditor}


def test_nothing_saved_is_lost_and_both_get_in_whatever_happens():
    assert explore(fc.party(), **EVERY_WAY, **WAY_OUT).require_holds().states == 36_742


def test_the_claims_miss_all_that_is_left_out_but_what_only_saves_time():
    alone = {name: node for name, node in fc.party().items() if name != "salad"}
    assert leave_out(alone, **EVERY_WAY, **WAY_OUT).unnoticed == [*NOBODY_MISSES]


@dataclass(frozen=True)
class Cook(fc.Editor):
    """Adds a second line when the first is in."""

    second: str = "juice"

    def on_written(self, server, lines=None):
        node, effects = super().on_written(server, lines)
        if not node.done or node.line == self.second:
            return node, effects
        again, asks = replace(node, line=self.second, draft=None, done=False).ask(fc.Open())
        return again, (*effects, *asks)


class TerseServer(fc.Server):
    """Does not say what it has written."""

    def keep(self, editor, version, lines):
        node, (save, _) = super().keep(editor, version, lines)
        return node, (save, Send(editor, Written()))


@pytest.mark.parametrize(("server", "is_lost"), [(fc.Server, False), (TerseServer, True)])
def test_a_late_answer_does_not_confirm_the_next_save(server, is_lost):
    found = explore({"cook": Cook("cake"), "server": server()}, always=EVERY_WAY["always"])
    assert bool(found.violations) is is_lost


@pytest.mark.parametrize("rule", fc.RULES)
def test_each_rule_is_needed(rule):
    assert explore(fc.party(**fc.RULES[rule]), **EVERY_WAY, stop_at_violation=True).violations


def test_a_lock_with_a_time_limit_loses_a_save_that_was_in_time():
    found = explore(fc.party(**LOCK), messages="multiset", stop_at_violation=True, **EVERY_WAY | {"crashes": 0})
    assert found.violations


def test_a_lock_with_a_time_limit_loses_nothing_while_everybody_is_quick():
    assert all(len(fc.lines(fc.day(seed, **LOCK))) == 10 for seed in range(100, 120))


@pytest.mark.parametrize("people", [3, 5])
def test_a_line_is_lost_as_often_as_two_are_at_work_together(people):
    lost = [len(fc.lines(fc.day(seed, people, server=fc.PlainServer))) < people for seed in range(400)]
    predicted = 1 - (1 - (people - 1) * 10 / 480) ** people
    assert abs(Estimate.of_proportion(np.sum(lost), len(lost)).z(predicted)) < 3


def test_no_old_copy_is_read_if_the_term_counts_from_the_question_less_the_drift():
    assert max(fc.overlap(seed, reader=fc.Reader, term=9.98) for seed in range(1000, 1100)) < 0
    assert max(fc.overlap(seed, reader=fc.Reader, term=10) for seed in range(1000, 1100)) > 0


def test_a_term_saves_all_questions_but_the_first():
    share = [fc.asked_share(seed, term=10, reads_per_second=0.864) for seed in range(100, 110)]
    assert abs(Estimate.of_mean(np.array(share)).z(1 / (1 + 0.864 * 10))) < 3


def test_a_server_that_comes_back_keeps_the_promises_that_it_has_forgotten():
    writer = fc.Editor("cake", (12.0, 12.0), (0.0, 0.0))
    nodes = {"reader": fc.Reader((10.5,)), "cake": writer, "server": fc.LendingServer()}
    run = simulate(nodes, seed=1, faults=[Crash("server", 11.0, 0.1)])
    assert run.trace[-1].time_seconds > run.world.nodes["reader"].until


def test_a_reader_that_asks_while_a_write_waits_gets_an_answer():
    writer = fc.Editor("cake", (12.5, 12.5), (0.0, 0.0))
    nodes = {"early": fc.Reader((12.0,)), "late": fc.Reader((14.0,)), "cake": writer, "server": fc.LendingServer()}
    run = simulate(nodes, seed=1)
    assert run.world.nodes["late"].lines == ("cake",)


def test_a_late_copy_of_a_loan_does_not_answer_the_next_question():
    reader, _ = fc.Reader((0.0,)).on_clock("read", 0.0)
    reader, _ = reader.on_message("server", Loan(0.0, ("old",)))
    asks, effects = reader.on_clock("read", 30.0)
    assert effects  # its loan is over
    assert asks.on_message("server", Loan(0.0, ("old",))) == (asks, ())


MERGE = {
    "crashes": 1,
    "repair": True,
    "always": {"agree": fc.agree, "kept": fc.kept},
    "sometimes": {"merged": fc.merged, "both stay": fc.both_stay},
    "eventually_possible": {"merged": fc.merged},
}


def test_copies_agree_in_whatever_order_they_are_merged():
    assert explore(fc.laptops(1, 2, 1), **MERGE).require_holds().states == 10_719


def test_a_merge_misses_all_that_is_left_out_but_what_only_saves_time():
    assert leave_out(fc.laptops(1, 1), **MERGE).unnoticed == [
        "Laptop.on_share: save",  # it would get the others' changes again
        "Laptop.on_share: send share",  # it shares once a minute anyway
        "Laptop.on_share: set timer",  # the one from its own change still runs
        "Laptop.on_start: send share",  # as the second
    ]


class WipingFile(fc.File):
    """Knows that there is a conflict, and forgets the text."""

    def merge(self, other):
        merged = super().merge(other)
        return merged if self.includes(other) or other.includes(self) else replace(merged, lines=fc.File().lines)


class LatestFile(fc.File):
    """Keeps one of two versions of a line."""

    def merge(self, other):
        merged = super().merge(other)
        chosen = {line[0]: line for line in merged.lines}
        return replace(merged, lines=merged.lines - {line for line in merged.lines if line not in chosen.values()})


@pytest.mark.parametrize("file", [WipingFile, LatestFile])
def test_a_merge_that_loses_a_change_does_not_pass(file):
    found = explore(fc.laptops(1, 1, file=file), **MERGE)
    assert found.violations or found.unwitnessed


class HastyEditor(fc.Editor):
    """Asks once."""

    def ask(self, request):
        return self, (Send("server", request),)


class ShyLaptop(fc.Laptop):
    """Shares each change once."""

    def share(self):
        return super().share()[:-1]


SHY = {name: ShyLaptop(name, each.place, each.others, each.file) for name, each in fc.laptops(1, 2).items()}


@pytest.mark.parametrize(
    ("nodes", "goal", "is_stuck"),
    [
        (fc.party(), fc.complete, False),
        (fc.party(editor=HastyEditor), fc.complete, True),
        (fc.laptops(1, 2), fc.merged, False),
        (SHY, fc.merged, True),
    ],
)
def test_all_get_there_though_messages_are_lost_because_they_send_again(nodes, goal, is_stuck):
    found = explore(
        nodes,
        messages="multiset",
        losses=None,
        within=lambda world: len(world.in_flight) <= 2,
        eventually_possible={"goal": goal},
    )
    assert bool(found.stuck) == is_stuck


def test_two_devices_under_one_name_lose_both_changes():
    old = fc.File().write("home", 1, "flour").write("home", 2, "sugar")
    assert str(old.write("ann", 1, "rye").merge(old.write("ann", 2, "honey"))) == ""
    assert str(old.write("laptop", 1, "rye").merge(old.write("phone", 2, "honey"))) == "rye\nhoney"


def test_a_deletion_survives_every_merge():
    file = fc.exercises.delete.right[0]
    old = file().write("laptop", 1, "flour").write("phone", 2, "sugar")
    shorter, longer = old.delete("laptop", 1), old.write("phone", 3, "salt")
    assert str(shorter.merge(longer)) == str(longer.merge(shorter)) == "sugar\nsalt"


def test_all_get_in_though_messages_are_lost_and_the_server_crashes():
    network = Network(Link(Exponential(1.0), loss_probability=0.2, duplicate_probability=0.2))
    for seed in range(50):
        faults = [Crash("server", moment, 60.0) for moment in (300.0, 700.0, 1300.0)]
        run = simulate(fc.party(0.0, 200.0, 400.0), seed=seed, network=network, faults=faults)
        assert sorted(fc.lines(run)) == ["bread", "cake", "salad"]


def test_what_two_have_written_in_one_place_stays_twice():
    old = fc.File().write("home", 1, "20 minutes")
    merged = old.write("laptop", 1, "40 minutes").merge(old.write("phone", 1, "30 minutes"))
    assert str(merged) == "40 minutes\n30 minutes"


@dataclass(frozen=True)
class Union(fc.File):
    """Keeps every line that either copy has."""

    def replaced_in(self, other):
        return set()


def test_without_the_version_vector_old_lines_come_back():
    assert explore(fc.laptops(1, 2, file=Union), always={"agree": fc.agree}).violations


INFINITE = [fc.exercises.MergingServer]


@pytest.mark.parametrize("exercise", exercise_cases(fc.exercises, slow=INFINITE))
def test_exercises_know_right_from_wrong(exercise):
    assert all(exercise.hint(answer) is None for answer in exercise.right)
    for answer, hint in exercise.wrong:
        assert hint in exercise.hint(answer)
