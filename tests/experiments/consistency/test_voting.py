"""The changes that the chapter suggests have the effects that it promises."""

from dataclasses import dataclass, replace

import numpy as np
import pytest
from scipy import stats

from distlib import Link, Network, explore, simulate
from distlib.consistency import voting
from distlib.consistency.voting.mistakes import NoWriteBackClient
from distlib.node import Complete, Invoke, Node, Save, Send, message
from tests.controls.mistakes import Swap
from tests.controls.notebook_claims import fails
from tests.experiments.editing import edit, experiment, variable

CHAPTER = "consistency/voting"


@pytest.mark.parametrize(
    ("change", "fraction"),
    [({"replicas": 5}, 0.37), ({"delay": "stats.expon(scale=0.15)"}, 0.25)],
)
def test_staleness_depends_on_the_number_of_replicas_but_not_on_the_scale_of_the_delays(change, fraction):
    outcome = experiment(CHAPTER, **change)
    assert outcome.agrees
    assert np.mean(outcome["stale"]) == pytest.approx(fraction, abs=0.03)


def test_the_model_of_staleness_allows_for_a_heavy_tail():
    assert experiment(CHAPTER, delay="stats.lognorm(2, scale=0.001)").agrees


def test_reads_that_lack_a_quorum_are_reported_as_unfinished():
    outcome = experiment(CHAPTER, read_quorum=3, faults='[Crash("r3", at_seconds=0)]', runs=1)
    assert "0 of 200 reads finished" in outcome.text
    assert outcome.marks == "?"


def test_the_figure_of_bobs_reads_has_a_column_for_each_replica():
    outcome = edit(CHAPTER, "replicas=4, read=2, write=3, client", "replicas=5, read=3, write=3, client", following=2)
    assert ">r5<" in outcome["draw_reads"](outcome["among_four"].violations["linearizable"]).html


def test_it_takes_two_reads_to_detect_a_missing_write_back():
    mistake = Swap("Client", NoWriteBackClient, breaks="linearizable")
    assert fails(CHAPTER, "two-reads", mistake)
    assert not fails(CHAPTER, "replica-down", mistake)


@pytest.mark.parametrize("quorum", [1, 3, 4])
def test_a_write_waits_for_the_kth_shortest_round_trip(quorum):
    still_waiting = variable(CHAPTER, "still_waiting")
    nodes = voting.register(replicas=4, read=4, write=quorum, alice=tuple(range(1, 401)))
    run = simulate(nodes, seed=1, network=Network(Link(stats.expon(scale=0.001))))
    slow = sum(write.end_seconds - write.start_seconds > 0.002 for write in run.operations)
    predicted = still_waiting(4, quorum, stats.gamma(2, scale=0.001).cdf(0.002))
    assert stats.binomtest(slow, 400, predicted).pvalue > 0.001


@pytest.mark.parametrize("replicas", [5, 12])
def test_the_picture_of_quorums_follows_the_number_of_replicas(replicas):
    outcome = edit(CHAPTER, "pictured = 4", f"pictured = {replicas}")
    pictures = [outcome["draw_quorums"](read, replicas - 2) for read in (2, 3, replicas)]
    assert all(f"R + W > {replicas}." in picture.caption for picture in pictures)
    assert ["don't overlap" in picture.alt for picture in pictures] == [True, False, False]
    assert len({picture.drawing.width for picture in pictures}) == 1


def results(client, *reads):
    """Let a client read from replicas that hold a refund in progress, nothing, and a completed payment."""
    replicas = {"r1": voting.Replica(voting.Version(2, 0)), "r2": voting.Replica()}
    replicas["r3"] = voting.Replica(voting.Version(1, 1))
    for quorum in reads:
        node, effects = client(quorum, 2, 2, ("read",)).on_start(None)
        pending = list(effects)
        for effect in pending:
            if isinstance(effect, Send):
                replicas[effect.target], answer = replicas[effect.target].on_message("bob", effect.message)
                node, effects = node.on_message(effect.target, answer[-1].message)
                pending += effects
            elif isinstance(effect, Complete):
                yield effect.result


@pytest.mark.parametrize(("field", "expected"), [("value", [0, 1]), ("number", [0, 0])])
def test_a_refund_vanishes_if_equal_values_are_enough_to_skip_the_write_back(field, expected):
    class Skipping(voting.Client):
        def on_answer(self, replica, turn, version):
            if self.heard and not self.storing and getattr(version, field) == getattr(self.newest, field):
                return self.finish()
            return super().on_answer(replica, turn, version)

    assert list(results(Skipping, ("r1", "r2"), ("r2", "r3"))) == expected


class NumberReplica(voting.Replica):
    """Compares version numbers only, whereas `Version` would break a tie by the value."""

    def on_store(self, client, turn, version):
        if version.number == self.newest.number:
            return self, (Send(client, voting.Answer(turn, version)),)
        return super().on_store(client, turn, version)


class QueryingWriter(voting.Client):
    """Numbers a write after the highest version that a quorum reports."""

    def begin(self, *before):
        if not self.to_do or self.to_do[0] == "read":
            return super().begin(*before)
        node, questions = replace(self, newest=voting.Version(0, 0)).ask()
        return node, (*before, Save(node), Invoke(("write", self.to_do[0])), *questions)

    def found(self):
        if self.to_do[0] == "read":
            return self.store()
        number = self.highest() + 1
        node, questions = replace(self, written=number, newest=voting.Version(number, self.to_do[0])).store()
        return node, (Save(node), *questions)

    def highest(self):
        return self.newest.number


class RememberingWriter(QueryingWriter):
    def highest(self):
        return max(self.newest.number, self.written)


@pytest.mark.parametrize(("client", "holds"), [(QueryingWriter, False), (RememberingWriter, True)])
def test_a_writer_that_queries_a_quorum_must_still_remember_its_last_number(client, holds):
    nodes = voting.register(client=client, replica=NumberReplica, ann=(1, 2, "read", "read"))
    always = {"linearizable": voting.is_linearizable}
    found = explore(nodes, crashes={"ann": 1}, always=always, covering=True, stop_at_violation=True)
    assert bool(found.violations) != holds


Put, Forward, Done = message("Put", "value"), message("Forward", "number value"), message("Done", "value")


@dataclass(frozen=True)
class ChainWriter(Node):
    """Writes 1, and then 2 once that is acknowledged. Each value also serves as its request's ID."""

    def on_start(self, saved):
        return self, (Send("head", Put(1)),)

    def on_done(self, tail, value):
        return self, (Send("head", Put(2)),) if value == 1 else ()


@dataclass(frozen=True)
class Head(Node):
    filters_requests: bool
    log: tuple = ()

    def on_start(self, saved):
        return replace(self, log=saved or ()), ()

    def on_put(self, client, value):
        if self.filters_requests and value in self.log:
            return self, (Send("tail", Forward(self.log.index(value) + 1, value)),)
        log = (*self.log, value)
        return replace(self, log=log), (Save(log), Send("tail", Forward(len(log), value)))


@dataclass(frozen=True)
class Tail(Node):
    checks_numbers: bool
    applied: int = 0
    value: int = 0

    def on_start(self, saved):
        return self, ()

    def on_forward(self, head, number, value):
        if self.checks_numbers and number != self.applied + 1:
            return self, ()
        return replace(self, applied=number, value=value), (Send("ann", Done(value)),)


@pytest.mark.parametrize(("filters_requests", "checks_numbers"), [(True, False), (False, True), (True, True)])
def test_a_duplicate_undoes_a_write_unless_a_chain_numbers_each_request_once(filters_requests, checks_numbers):
    nodes = {"ann": ChainWriter(), "head": Head(filters_requests), "tail": Tail(checks_numbers)}
    always = {"never back": lambda before, after: after.nodes["tail"].value >= before.nodes["tail"].value}
    found = explore(nodes, crashes={"head": 1}, always=always, stop_at_violation=True)
    assert bool(found.violations) != (filters_requests and checks_numbers)
