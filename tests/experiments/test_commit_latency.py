"""The changes that the chapter suggests have the effects that it promises."""

import re
from dataclasses import dataclass, replace

import numpy as np
import pytest
from scipy import stats

from distlib import explore
from distlib.node import Node, Save, Send, message
from tests.experiments.editing import edit, experiment, unchanged, variable

CHAPTER = "commit_latency"
OWN_REPLICAS = 'plan(replicas=["east/a/1", "central/a/1", "west/a/1"]'


def milliseconds(text):
    """Return the latencies in each row of a printed table."""
    rows = ([int(ms) for ms in re.findall(r"(\d+) ms", line)] for line in text.splitlines())
    return [row for row in rows if row]


@pytest.mark.parametrize(
    ("change", "lowest", "highest"),
    [
        ({"members": 5}, 0.035, 0.065),
        ({"crashed": ["m3"]}, 0.075, 0.12),
        ({}, 0.035, 0.065),
    ],
)
def test_the_share_of_slow_commits_changes_as_promised(change, lowest, highest):
    outcome = experiment(CHAPTER, fsync="disk", **change)
    assert outcome.agrees
    assert lowest < np.mean(outcome["times"] > outcome["slow"]) < highest


@pytest.mark.parametrize("crashed", [["m1"], ["m2", "m3"]])
def test_writes_without_a_leader_or_a_majority_count_as_unfinished(crashed):
    outcome = experiment(CHAPTER, crashed=crashed, writes=50)
    assert "including 50 that never finish" in outcome.text
    assert outcome.agrees == ("m1" not in crashed)


@pytest.mark.parametrize(
    "model",
    [
        "fsync.sf(slow)",
        "raft_late(slow, followers, quorum, round_trip, fsync)",
        "etcd_late(slow, followers, quorum, 0, fsync)",
    ],
)
def test_the_experiment_rejects_a_model_that_omits_a_term(model):
    assert edit(CHAPTER, "etcd_late(slow, followers, quorum, round_trip, fsync)", model).marks == "✗"


@pytest.mark.parametrize(("formula", "hidden", "shown"), [("raft_late", 5.5, 6.5), ("etcd_late", 0.9, 1.1)])
def test_stalls_reach_the_p99_where_the_text_says(formula, hidden, shown):
    late = variable(CHAPTER, formula)
    edges = [0.001, 0.003, 0.1, 0.102]
    disks = [stats.rv_histogram(([100 - percent, 0, percent], edges), density=False) for percent in (hidden, shown)]
    assert late(0.05, 2, 2, 0.001, disks[0]) < 0.01 < late(0.05, 2, 2, 0.001, disks[1])


@pytest.mark.parametrize(
    ("old", "new", "described"),
    [
        ('("east", "west"): 60}', '("east", "west"): 85}', "east to west 85 ms"),
        ('"central/b/1", "west/a/1"],', '"west/b/1", "west/a/1"],', "central: 1 follower; west: 2 followers"),
        ('leader = "east", "east/a/1"', 'leader = "east", "west/a/1"', "west: the leader, 0 followers"),
    ],
)
def test_the_map_follows_the_numbers_of_the_bet(old, new, described):
    assert described in edit(CHAPTER, old, new, following=1).text


def test_the_sums_in_the_text_agree_with_the_model():
    trial = variable(CHAPTER, "trial")
    trial = replace(trial, delays={**trial.delays, ("", ""): 0})
    for leader, expected in {"east": [32, 62], "central": [62, 32], "west": [102, 82]}.items():
        found = [1000 * trial.etcd_latency(client, f"{leader}/a/1").mean() for client in ("east", "central")]
        assert found == pytest.approx(expected, abs=0.2)


def test_the_shop_meets_its_latency_only_with_nearby_endpoints_and_no_leader_in_the_west():
    assert milliseconds(unchanged(CHAPTER, "def p99s(").text) == [
        pytest.approx(row, abs=1) for row in ([169, 147], [40, 78], [78, 40], [129, 105])
    ]


def test_falling_back_keeps_the_promise_unless_the_west_leads_or_central_is_down():
    assert milliseconds(unchanged(CHAPTER, "p99s(via_east, via_central, rate=200)").text) == [
        pytest.approx(row, abs=1) for row in ([43, 81], [96, 62], [141, 108], [87, 119])
    ]


def test_a_plan_with_five_replicas_gives_the_downtime_and_latency_of_the_shop():
    text = edit(CHAPTER, OWN_REPLICAS, OWN_REPLICAS.replace("]", ', "east/b/1", "central/b/1"]')).text
    assert "downtime: 1.7 minutes a year" in text
    assert int(re.search(r"one month in ([\d,]+)", text)[1].replace(",", "")) == pytest.approx(9302, rel=0.01)
    assert milliseconds(text)[0][0] == pytest.approx(41, abs=1)


def test_slower_repairs_give_a_plan_more_downtime():
    text = edit(CHAPTER, "node=(8.77, 1),", "node=(8.77, 8),").text
    minutes = float(re.search(r"including ([\d.]+) without", text)[1])
    down = 8.77 * 8 / 8766 + 0.00011
    assert minutes == pytest.approx(525_960 * (3 * down**2 - 2 * down**3), rel=0.01)


def test_a_plan_takes_a_save_as_its_minimum_median_and_p99():
    text = edit(CHAPTER, "save_ms=2,", "save_ms=(100, 200, 800),").text
    assert 800 < milliseconds(text)[0][0] < 850  # mostly the leader's own save


def test_a_plan_in_one_region_names_the_outages_that_stop_it():
    text = edit(CHAPTER, OWN_REPLICAS, 'plan(replicas=["east/a/1", "east/a/2", "east/b/1"]').text
    assert "stops it: east, east/a\n" in text
    assert milliseconds(text) == [pytest.approx([6, 84], abs=2)]


def test_stalls_put_every_p99_of_a_plan_over_100_ms():
    rows = milliseconds(edit(CHAPTER, "save_ms=2,", "save_ms=disk,").text)
    assert np.shape(rows) == (9, 2)
    assert np.min(rows) > 100


@pytest.mark.parametrize(("model", "eastern_p99"), [("raft", 48), ("saves first", 50)])
def test_a_plan_follows_the_order_of_saving_and_sending(model, eastern_p99):
    assert milliseconds(edit(CHAPTER, 'model="etcd",', f"model={model!r},").text)[0][0] == eastern_p99


@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ('model="etcd",', 'model="paxos",', "`model` must be"),
        (OWN_REPLICAS, 'plan(replicas=["a/1", "b/1", "c/1"]', "region/zone/node, got 'a/1'"),
        ('clients=["east", "west"]', 'clients=["europe"]', "needs an entry for .'europe', 'east'"),
    ],
)
def test_a_plan_that_would_take_a_guess_is_refused_with_the_cause(old, new, cause):
    with pytest.raises(ValueError, match=cause):
        edit(CHAPTER, old, new)


def test_a_plan_accepts_fixed_round_trips():
    rows = milliseconds(edit(CHAPTER, "(57, 60, 80)},", "60},").text)
    assert rows[6][0] == pytest.approx(60 + 57, abs=2)  # the trip to a western leader, and its commit with central


Put = message("Put", "value revision")
Stored = message("Stored", "revision")


@dataclass(frozen=True)
class Key(Node):
    is_conditional: bool
    revision: int = 0

    def on_start(self, saved):
        return replace(self, revision=saved[0] if saved else 0), ()

    def on_put(self, client, value, revision):
        if self.is_conditional and revision != self.revision:
            return self, ()
        node = replace(self, revision=self.revision + 1)
        return node, (Save((node.revision, value)), Send("bob", Stored(node.revision)))


class Ann(Node):
    def on_start(self, saved):
        return self, (Send("etcd", Put("placed", 0)),)  # the network's duplicates stand for her retries


class Bob(Node):
    def on_start(self, saved):
        return self, ()

    def on_stored(self, etcd, revision):
        return self, (Send("etcd", Put("cancelled", revision)),) if revision == 1 else ()


def test_a_retried_put_can_overwrite_a_newer_value_unless_it_is_conditional():
    def stays_cancelled(before, after):
        old, new = (world.saved["etcd"] or (0, "") for world in (before, after))
        return old[1] != "cancelled" or new[1] == "cancelled"

    def check(is_conditional):
        nodes = {"etcd": Key(is_conditional), "ann": Ann(), "bob": Bob()}
        return explore(nodes, crashes=1, always={"stays cancelled": stays_cancelled}, stop_at_violation=True)

    assert "stays cancelled" in check(is_conditional=False).violations
    check(is_conditional=True).require_holds()
