"""The changes that the chapter suggests have the effects that it promises."""

from dataclasses import replace

import numpy as np
import pytest

from distlib import explore, simulate
from distlib.client import Client
from distlib.node import Save, Send, message
from tests.experiments.editing import cells_of, edit, experiment, run_edited
from tests.experiments.protocol_check import check_after_edit

CHAPTER = "whole_systems/kafka"


def test_the_reader_can_break_the_protocol():
    assert '"nothing lost" fails' in edit(CHAPTER, 'acks = "all"', "acks = 1").text


@pytest.mark.slow
@pytest.mark.parametrize("step", ["epoch=self.epoch + 1, isr=isr), ()\n\n", "node = replace(self, epoch=epoch + 1,"])
def test_a_controller_that_skips_epochs_passes_the_checks(step):
    assert check_after_edit(CHAPTER, step, step.replace("+ 1", "+ 2")).agrees


def test_kafkas_record_survives_a_later_crash():
    later = edit(CHAPTER, "incident(TruncatingBroker)", "incident(TruncatingBroker, 0.6)")
    assert "b2: x, hw 1\nb3: x, hw 1" in later.text


def test_an_erratic_network_slows_kafka_down_and_a_crash_stalls_it():
    erratic = experiment(CHAPTER, shape=0.25, runs=60)
    assert erratic.agrees
    assert np.mean(erratic["finished"]) > 3
    crashed = experiment(CHAPTER, runs=4, faults='[Crash("b2", at_seconds=0.05)]')
    assert 9000 < max(crashed["finished"]) < 11_000


def test_kafka_agrees_with_its_model_on_a_slow_and_steady_network():
    assert experiment(CHAPTER, replicas=5, delay_ms=70, shape=20, runs=4).agrees


@pytest.fixture(scope="module")
def kafka():
    sources, _ = cells_of(CHAPTER)
    names = "Broker, Controller, EpochBroker, TruncatingBroker, brokers, safety, TWO, THREE"
    return run_edited([*sources, names], len(sources))


def test_confirming_the_high_watermark_lets_logs_diverge_but_leader_epochs_do_not(kafka):
    confirming_fetch = message("ConfirmingFetch", "epoch offset hw")
    answers = kafka["answers"]

    class Confirming(kafka["TruncatingBroker"]):
        def fetch(self):
            return Send(self.isr[0], confirming_fetch(self.epoch, len(self.log), self.hw))

        def on_confirming_fetch(self, follower, *fields):
            return self.serve(follower, confirming_fetch(*fields))

        def commit(self):
            node, _ = super().commit()
            confirmed = [self.fetches[name].hw if name in self.fetches else 0 for name in self.awaited()]
            return node, (Save(node), *answers(node.log[: min([node.hw, *confirmed])]))

    def violations(design):
        producers = {"first": Client(("b1",), ("x",)), "second": Client(("b2",), ("y",))}
        nodes = producers | kafka["brokers"](design, kafka["TWO"])
        timers = dict.fromkeys([*producers, "b1", "b2"], 0)
        found = explore(nodes, crashes={"b2": 1}, timers=timers, always=kafka["safety"], covering=True)
        return [*found.violations]

    assert violations(Confirming) == ["logs agree"]
    assert violations(kafka["EpochBroker"]) == []


@pytest.mark.parametrize("needs_own_epoch", [False, True])
def test_two_of_three_replicas_keep_an_inherited_record_only_with_one_of_the_leaders_epoch(kafka, needs_own_epoch):
    last_epoch_of = kafka["last_epoch_of"]

    def rank(broker):
        return last_epoch_of(broker.log), len(broker.log)

    class TwoOfThree(kafka["Broker"]):
        def commit(self):
            end = max([0, *(fetch.offset for fetch in self.fetches.values())])
            if needs_own_epoch and last_epoch_of(self.log[:end]) != self.epoch:
                return self, ()
            return replace(self, hw=max(self.hw, end)), ()

    def elect(epoch, *voters):
        isr = tuple(broker.name for broker in sorted(voters, key=rank, reverse=True))
        return [broker.on_metadata("controller", epoch, isr)[0] for broker in voters]

    def replicate(leader, follower):
        _, (reply,) = leader.on_message(follower.name, follower.fetch().message)
        follower, _ = follower.on_message(leader.name, reply.message)
        return leader.on_message(follower.name, follower.fetch().message)[0], follower

    b1, b2, b3 = (TwoOfThree(name, kafka["THREE"]) for name in kafka["THREE"])
    b1, _ = b1.on_request("first", 1, "x")
    b3, b2 = elect(1, b3, b2)
    b3, _ = b3.on_request("second", 1, "y")
    b1, b2 = replicate(*elect(2, b1, b2))
    assert max(b2, b3, key=rank) is b3  # the next election may erase x
    assert b1.hw == (0 if needs_own_epoch else 1)
    b1, b2 = replicate(b1.on_request("third", 1, "z")[0], b2)
    assert (b1.hw, max(b2, b3, key=rank)) == (2, b2)


@pytest.mark.parametrize("checks_number", [True, False])
def test_a_producer_must_ignore_the_acknowledgement_of_another_record(kafka, checks_number):
    class Producer(Client):
        def on_answer(self, server, serial, result):
            return super().on_answer(server, serial if checks_number else self.serial, result)

    def has_every_acknowledged_record(world):
        return world.nodes["producer"].serial - 1 <= len(world.nodes["b2"].log)

    names = kafka["TWO"]
    nodes = {name: kafka["Broker"](name, names) for name in names} | {"controller": kafka["Controller"](names)}
    found = explore(
        nodes | {"producer": Producer(names, ("x", "y"))},
        messages="fifo",
        timers={"producer": 0, "controller": 0, "b1": 0, "b2": 1},
        always=has_every_acknowledged_record,
        sometimes={"done": lambda world: not world.nodes["producer"].operations},
        stop_at_violation=True,
    )
    assert found if checks_number else found.violations


@pytest.mark.parametrize(("promotes_first", "records"), [(False, 0), (True, 1)])
def test_a_broker_with_an_empty_disk_erases_the_other_logs_unless_another_leads_first(kafka, promotes_first, records):
    class Finished(Client):
        def on_start(self, saved):
            return self, ()

    pair = kafka["TWO"]
    before = kafka["brokers"](kafka["Broker"], pair) | {"producer": Client(pair, ("x",))}
    b2 = simulate(before, seed=1, until_seconds=1).nodes["b2"]
    controller = kafka["Controller"](("b2",), epoch=2) if promotes_first else kafka["Controller"](("b1",), epoch=1)
    b2, _ = b2.on_metadata("controller", controller.epoch, controller.isr)
    nodes = {"controller": controller, "b1": kafka["Broker"]("b1", pair), "b2": b2, "producer": Finished(pair, ())}
    run = simulate(nodes, seed=1, until_seconds=3)
    assert [len(run.nodes[name].log) for name in pair] == [records, records]
