"""The planner shows the round trips that it used, and names every entry, heading and cell that it didn't."""

import json
from itertools import combinations
from random import Random

import pytest

from distlib.planning._command import report
from distlib.planning._command.config import read_plan

PLAN = """
replicas = {replicas}
leader = "west/a/1"
failover = "5 s"
disk = "1 ms"
failures.node = {{ availability = "99.9 %", mttr = "1 h" }}
[round_trips]
file = "times.csv"
unit = "ms"
"""
ZONES = ["west/a", "west/b", "west/c"]


@pytest.fixture
def plan_of(tmp_path):
    def plan_of(cells, settings, zones=ZONES):
        """Read a deployment whose matrix has these cells, and whose table of round trips has these settings."""
        rows, columns = (dict.fromkeys(pair[side] for pair in cells) for side in (0, 1))
        lines = [["", *columns], *([row, *(str(cells.get((row, column), "")) for column in columns)] for row in rows)]
        (tmp_path / "times.csv").write_text("\n".join(map(",".join, lines)), "utf-8")
        text = PLAN.format(replicas=json.dumps([f"{zone}/1" for zone in zones]))
        (tmp_path / "plan.toml").write_text(
            text + "".join(f'{key} = "{ms} ms"\n' for key, ms in settings.items()), "utf-8"
        )
        return read_plan(tmp_path / "plan.toml")

    return plan_of


def test_a_matrix_of_zones_need_not_repeat_their_region(plan_of):
    used = plan_of({("a", "b"): 8, ("a", "c"): 9, ("b", "c"): 7}, {"local": 0.2}).round_trips
    assert used["west/a", "west/c"] == ((pytest.approx(0.009),), "times.csv")


def test_a_matrix_whose_headings_match_no_place_is_not_replaced_by_local(plan_of):
    (question,) = plan_of({("az1", "az2"): 8, ("az1", "az3"): 9, ("az2", "az3"): 7}, {"local": 0.2}).reasons("latency")
    assert "No heading is a place in this deployment" in question


def test_a_zone_that_may_have_another_name_in_the_matrix_needs_times_of_its_own(plan_of):
    cells = {("west/a", "west/b"): 8, ("west/a", "az3"): 9, ("west/b", "az3"): 7}
    (question,) = plan_of(cells, {"local": 0.2}).reasons("latency")
    assert "lacks 'west/c', but has the heading 'az3'" in question
    offers = [line.removesuffix(' = "0.2 ms"') for line in question.splitlines()[2:]]
    used = plan_of(cells, dict.fromkeys(["local", *offers], 0.2)).round_trips
    assert used["west/a", "west/c"] == ((pytest.approx(0.0002),), "[round_trips]")


def test_a_link_that_the_matrix_lacks_is_shown_with_the_time_that_replaces_it(plan_of):
    cells = {("west/a", "west/b"): 8, ("west/b", "west/a"): 10, ("west/b", "west/c"): 7}
    used = plan_of(cells, {"local": 0.2}).round_trips
    assert used["west/a", "west/b"] == ((pytest.approx(0.009),), "times.csv")
    assert used["west/a", "west/c"] == ((pytest.approx(0.0002),), "local")


def test_a_long_table_is_cut_short_but_keeps_a_row_from_each_source(plan_of):
    zones = [f"west/{name}" for name in "abcdefgh"]
    *pairs, _ = combinations(zones, 2)
    rows = report._round_trip_rows(plan_of(dict.fromkeys(pairs, 5), {"local": 1}, zones))
    assert len(rows) <= 16
    assert ["west/g and west/h", "1", "local"] in rows


@pytest.mark.parametrize("seed", range(4))
def test_a_changed_cell_or_setting_changes_the_round_trips_used_or_is_named_as_unused(plan_of, seed):
    rng = Random(seed)
    places = [*ZONES, "west", "east"]
    cells = {pair: rng.randrange(20, 30) for pair in combinations(places, 2) if rng.random() < 0.8}
    cells |= {pair[::-1]: time for pair, time in cells.items() if rng.random() < 0.5}
    settings = {"local": 1} | {'"{}"."{}"'.format(*pair): 9 for pair in rng.sample([*combinations(ZONES, 2)], 2)}
    settings |= {"west.west": 2} if seed % 2 else {}
    plan = plan_of(cells, settings)
    for (source, target), time in cells.items():
        is_named = bool(
            {f"the cell {source} to {target}", f"the heading {source!r}", f"the heading {target!r}"} & {*plan.unused}
        )
        changed = plan_of(cells | {(source, target): time + 1}, settings)
        assert (changed.round_trips == plan.round_trips) == is_named, (source, target)
    for key, time in settings.items():
        is_named = f"round_trips.{key}".replace('"', "") in [name.replace('"', "") for name in plan.unused]
        assert (plan_of(cells, settings | {key: time + 1}).round_trips == plan.round_trips) == is_named, key
