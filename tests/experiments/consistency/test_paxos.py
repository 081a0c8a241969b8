"""The changes that the chapter suggests have the effects that it promises."""

import numpy as np
import pytest

from distlib import simulate, stress
from distlib.consistency import paxos
from distlib.node import SetTimer
from distlib.runtimes.faults import Link, Network
from tests.compiling import with_source
from tests.experiments.editing import cells_of, experiment
from tests.experiments.protocol_check import check_after_edit

CHAPTER = "consistency/paxos"


def test_a_crashed_proposer_helps_its_rivals_and_more_proposers_hinder_them():
    crashed = experiment(CHAPTER, faults='[Crash("p0", at_seconds=0)]')
    assert np.mean(crashed["rates"]) == pytest.approx(0.75, abs=0.03)
    assert crashed.marks == "✗"
    assert 0 < np.mean(experiment(CHAPTER, contenders=10)["rates"]) < 0.1


def test_successes_that_are_too_rare_to_see_do_not_refute_the_model_of_backoff():
    assert experiment(CHAPTER, contenders=40, runs=8).marks == "?"


def test_two_proposers_without_backoff_win_half_of_the_ballots():
    assert experiment(CHAPTER, contenders=2, backoff_seconds=0, runs=3)["rates"] == pytest.approx([0.5] * 3, abs=0.01)


@pytest.fixture(scope="module")
def retrying_leader():
    line = "class RetryingLeader(paxos.Leader):"
    sources, _ = cells_of(CHAPTER)
    names = {"paxos": paxos, "SetTimer": SetTimer}
    exec(with_source(next(source for source in sources if source.startswith(line))), names)
    return names["RetryingLeader"]


@pytest.mark.parametrize("seed", range(6))
def test_a_retrying_leader_finishes_although_a_fifth_of_the_messages_are_lost(retrying_leader, seed):
    nodes = paxos.log_cluster(list("vwxyz"))
    nodes["leader1"] = retrying_leader(**vars(nodes["leader1"]))
    run = simulate(nodes, seed=seed, network=Network(Link(loss_probability=0.2)), max_events=20_000, record=False)
    assert run.ended == "quiet"
    assert run.nodes["leader1"].is_done()


def test_a_leader_without_commands_is_done_only_after_phase_1(retrying_leader):
    nodes = paxos.log_cluster([])
    leader = retrying_leader(**vars(nodes["leader1"]))
    assert not leader.is_done()
    assert paxos.race(nodes | {"leader1": leader}, seed=1).nodes["leader1"].is_done()


@pytest.mark.parametrize("acceptors", [4, 6])
def test_paxos_agrees_and_finishes_with_an_even_number_of_acceptors(acceptors):
    single = paxos.synod(acceptors, proposers=3)
    all_learn = {"all learn": lambda world: all(node.chosen for node in world.of(paxos.Proposer))}
    assert stress(single, crashes=[*single], always={"one value": paxos.one_value}, eventually=all_learn, runs=80)


@pytest.mark.parametrize("acceptors", [4, 6])
def test_retrying_leaders_finish_with_an_even_number_of_acceptors(retrying_leader, acceptors):
    multi = paxos.log_cluster(["x", "y"], ["z"], [], acceptors=acceptors)
    multi |= {name: retrying_leader(**vars(node)) for name, node in multi.items() if isinstance(node, paxos.Leader)}
    all_done = {"all done": lambda world: all(leader.is_done() for leader in world.of(retrying_leader))}
    one_command = {"one command per slot": paxos.one_command_per_slot}
    assert stress(multi, crashes=[*multi], always=one_command, eventually=all_done, runs=15)


def test_a_proposer_that_does_not_cancel_its_timer_passes_the_checks():
    assert check_after_edit(CHAPTER, '(CancelTimer("timeout"),)', "()").agrees


def test_the_table_shows_the_restart_in_which_an_acceptor_forgets_its_promise():
    outcome = check_after_edit(CHAPTER, "Save(node), Send(proposer, Promise(", "*(), Send(proposer, Promise(")
    run = outcome["search"].violations["agreement"]
    assert "a2 restarts" in paxos.acceptor_table(run, "Two values are chosen.").html
