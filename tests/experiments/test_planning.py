"""The changes that the chapter suggests have the effects that it promises."""

import csv
import gzip
import re
from collections import defaultdict
from datetime import UTC, datetime
from functools import cache
from itertools import pairwise

import numpy as np
import pytest

from distlib.planning import Deployment, Failures, exercises, replay_outages
from distlib.planning._command.outages.history import read_history
from tests.experiments.editing import cells_of, edit, experiment, run_edited, unchanged, variable
from tests.repository import ROOT, read

CHAPTER = "planning"
TRACE = ROOT.parent / "shared" / "data" / "outages" / "gpu_outages.csv"
LOS_ALAMOS = TRACE.with_name("lanl.csv.gz")


def share_missed(outcome):
    return float(re.search(r"miss the SLO \(([\d.]+)%\)", outcome.text)[1]) / 100


def test_the_shop_misses_about_one_month_in_130_and_nearly_always_because_of_its_region():
    shop, without_region = experiment(CHAPTER), experiment(CHAPTER, region=(0, 0))
    assert shop.agrees
    assert sum(shop["bill"]) == pytest.approx(7.2, abs=0.05)
    assert shop["bill"][0] - without_region["bill"][0] == pytest.approx(5.3, abs=0.05)
    assert 1 / share_missed(shop) == pytest.approx(130, rel=0.15)
    assert share_missed(without_region) / share_missed(shop) == pytest.approx(0.1, abs=0.05)


@pytest.mark.parametrize(("zone_sizes", "percent"), [([1, 1, 1], 206), ([2, 2, 1], 23)])
def test_with_slow_repairs_only_five_replicas_stay_within_the_budget(zone_sizes, percent):
    outcome = experiment(CHAPTER, node=(8.77, 8), zone_sizes=zone_sizes)
    assert outcome.agrees
    assert 100 * sum(outcome["bill"]) / 52.6 == pytest.approx(percent, rel=0.03)


def test_one_long_outage_of_the_region_in_four_years_overspends_the_budget():
    outcome = experiment(CHAPTER, region=(0.25, 4))
    assert outcome.agrees
    assert "118% of the error budget" in outcome.text


def test_repairs_that_wait_until_morning_cost_five_replicas_twelve_minutes_and_one_month_in_85():
    assert variable(CHAPTER, "months_per_miss")(5, 8) == pytest.approx(85, abs=0.5)
    chapter = unchanged(CHAPTER, "totals = {")
    assert np.interp(8, chapter["repair_hours"], chapter["totals"][5]) == pytest.approx(12, abs=0.2)


def test_three_disks_lose_their_majority_long_before_their_data():
    chapter, mttf, mttr = unchanged(CHAPTER, "def years_until_loss"), 5, 24 / 8766
    years = chapter["years_until_loss"](3, 1, chapter["disks"])
    assert years == pytest.approx((mttf**2 / (6 * mttr), mttf**3 / (3 * mttr**2)), rel=0.01)


@pytest.mark.parametrize("zone_sizes", [[2, 2, 1], [3, 3, 3]])
def test_manual_failovers_ruin_most_months_however_many_replicas_there_are(zone_sizes):
    assert 0.5 < share_missed(experiment(CHAPTER, failover_seconds=300, zone_sizes=zone_sizes)) < 0.6


@pytest.mark.parametrize(
    "change",
    [
        {"zone_sizes": [1]},
        {"zone_sizes": [1, 1]},
        {"zone_sizes": [3], "zone": (0, 0)},
        {"rollouts": 0},
        {"restart_minutes": 0},
        {"node": (100, 10), "restart_minutes": 600},
    ],
)
def test_the_model_fits_services_unlike_the_shop(change):
    assert experiment(CHAPTER, **change).agrees


@pytest.mark.parametrize("change", [{"node": (0.999, 9000)}, {"zone": (-1, 1)}, {"restart_minutes": 10_000}])
def test_figures_that_do_not_fit_into_a_year_are_refused(change):
    with pytest.raises(ValueError, match="A year can't hold"):
        experiment(CHAPTER, **change)


def test_the_tables_of_zones_and_failovers_follow_the_nodes_availability():
    sources, _ = cells_of(CHAPTER)
    sources = [source.replace("from_availability(0.999,", "from_availability(0.99,") for source in sources]
    zones, failovers = (
        run_edited(sources, next(number for number, source in enumerate(sources) if heading in source)).text
        for heading in ('"replicas in each zone"', '"instant failover"')
    )
    assert re.search(r"1 \+ 1 \+ 1 +159.84", zones)
    assert re.search(r"3 in 3 zones +159.84 +174.60", failovers)  # 88.5 failovers of 10 s each


def test_the_share_of_the_budget_counts_failovers_and_restarts():
    chapter = unchanged(CHAPTER, "bills = {")
    assert chapter["bills"]["three in three"] == pytest.approx((1.91 + 5.26, 1.63, 0.0625), rel=0.01)
    assert [line.split()[-1] for line in chapter.text.splitlines()[1:4]] == ["114%", "17%", "14%"]


def test_the_simulation_of_restarts_rejects_a_model_that_ignores_the_health_check():
    assert edit(CHAPTER, "mean_minutes, 10, waits)", "mean_minutes, 10, False)").marks == "✓✗✓✓✓"


def test_three_replicas_overspend_with_repairs_of_about_five_hours_and_five_with_twenty():
    chapter = unchanged(CHAPTER, "totals = {")
    limits = [np.interp(52.6, chapter["totals"][replicas], chapter["repair_hours"]) for replicas in (3, 5)]
    assert limits == pytest.approx([5, 20], abs=0.5)


@pytest.mark.skipif(not TRACE.exists(), reason="the published trace is not beside this project")
def test_the_summaries_of_real_outages_follow_from_the_trace():
    chapter = unchanged(CHAPTER, "hours_with = [")
    _, starts, ends = np.loadtxt(TRACE, delimiter=",", skiprows=1).T
    months = np.linspace(0, 349 * 24, 13)
    changes = np.unique([*months, *starts, *ends])
    times, hours = changes[:-1], np.diff(changes)
    down = ((starts <= times[:, None]) & (times[:, None] < ends)).sum(axis=1)
    server_hours, _ = np.histogram(times, months, weights=down * hours)
    assert chapter["hours_with"] == pytest.approx(np.bincount(down, hours), abs=0.05)
    assert chapter["percent_down"] == pytest.approx(100 * server_hours / (400 * np.diff(months)), abs=0.00005)


@pytest.mark.parametrize(("second_failure", "hours"), [(23, 217), (25, 0)])
def test_a_second_failure_costs_what_the_picture_says(second_failure, hours):
    replay = replay_outages([("r1", 0, 240), ("r2", second_failure, 240)], (0, 8766), servers=3)
    assert replay.replacement_minutes_per_year == pytest.approx(60 * hours)


@pytest.fixture(scope="module")
def remedies():
    return edit(CHAPTER, "def left_by_replacement", "def left_by_replacement", following=1)


@pytest.mark.parametrize("replicas", [3, 5])
def test_the_formula_for_replacement_fits_independent_failures(remedies, replicas):
    times = np.random.default_rng(1).exponential([4752, 48], (400, 50, 2)).reshape(400, -1).cumsum(axis=1)
    end = times[:, -1].min()
    rows = [(server, *span) for server, each in enumerate(times) for span in each.reshape(-1, 2) if span[0] < end]
    replay = replay_outages(rows, (0, end), servers=400, replicas=replicas, samples=1500)
    low, high = replay.replacement_interval_minutes_per_year
    assert low < replay.minutes_per_year * remedies["left_by_replacement"](replicas, 24, 48) < high


@pytest.mark.parametrize(("down", "shorter_mttr", "longer_mttr"), [(0.02, 3, 3.5), (0.001, 16, 17)])
def test_the_remedies_break_even_where_the_text_says(remedies, down, shorter_mttr, longer_mttr):
    quick, slow = remedies["left_by_replacement"](5, 1, np.array([shorter_mttr, longer_mttr]))
    assert slow < remedies["left_by_two_more"](5, down) < quick


@cache
def los_alamos_clusters():
    """Return the outages and the period of each cluster of at least 49 servers, by its name and size."""
    clusters = defaultdict(list)
    with gzip.open(LOS_ALAMOS, "rt", encoding="latin1") as file:
        for row in csv.DictReader(file):
            if row["nodes"].isdigit() and int(row["nodes"]) >= 49:
                times = (datetime.strptime(row[column], "%m/%d/%Y %H:%M") for column in ("Prob Started", "Prob Fixed"))
                clusters[row["System"], int(row["nodes"])].append((f"node{row['nodenum']}", *times))
    return {
        cluster: (rows, (min(start for _, start, _ in rows), max(end for _, _, end in rows)))
        for cluster, rows in clusters.items()
    }


def merged_spans(rows, period):
    """Return the starts and ends of the merged outages, in hours."""
    return np.array([outage[1:] for outage in read_history(rows, period).outages])


@pytest.mark.skipif(not LOS_ALAMOS.exists(), reason="the published trace is not beside this project")
def test_monthly_means_fit_one_of_fifteen_clusters_at_los_alamos():
    formula_minutes, minutes = variable(CHAPTER, "formula_minutes"), {}
    for (name, servers), (rows, period) in los_alamos_clusters().items():
        spans = merged_spans(rows, period)
        months = pairwise(np.linspace(spans.min(), spans.max(), round(12 * np.ptp(spans) / 8766) + 1))
        percent = [100 * np.diff(spans.clip(start, end)).sum() / (servers * (end - start)) for start, end in months]
        replay = replay_outages(rows, period, servers=servers, replicas=5, samples=1)
        minutes[name] = formula_minutes(5, percent), replay.minutes_per_year
    assert len(minutes) == 15
    assert sum(abs(predicted / actual - 1) <= 0.25 for predicted, actual in minutes.values()) == 1
    assert minutes["2"] == pytest.approx((13, 602), abs=0.5)


@pytest.mark.skipif(not LOS_ALAMOS.exists(), reason="the published trace is not beside this project")
def test_nineteen_incidents_cause_two_thirds_of_the_downtime_of_cluster_two():
    spans = merged_spans(*los_alamos_clusters()["2", 49])
    changes = np.unique(spans)
    begun, ended = (np.searchsorted(np.sort(times), changes[:-1], side="right") for times in spans.T)
    is_mostly_down = begun - ended > 49 / 2
    starts = changes[:-1][is_mostly_down & ~np.roll(is_mostly_down, 1)]
    assert len(starts) == 19
    first, last = (datetime.fromtimestamp(3600 * hours, UTC) for hours in (starts.min(), starts.max()))
    assert datetime(1998, 9, 1, tzinfo=UTC) < first < last < datetime(1999, 1, 1, tzinfo=UTC)
    hours_with = np.bincount((begun - ended) * is_mostly_down, np.diff(changes))
    assert variable(CHAPTER, "trace_minutes")(5, hours_with, 49) / 602 == pytest.approx(2 / 3, abs=0.01)


def compared(rows, period, servers, replicas, samples):
    """Return a fleet's downtime as it is, with two more replicas, and with replacement."""
    replay = replay_outages(rows, period, servers=servers, replicas=replicas, samples=samples)
    return replay.minutes_per_year, replay.two_more_replicas_minutes_per_year, replay.replacement_minutes_per_year


@pytest.mark.slow
@pytest.mark.skipif(not (TRACE.exists() and LOS_ALAMOS.exists()), reason="the traces are not beside this project")
def test_the_table_of_remedies_follows_from_the_traces():
    text = "".join("".join(cell["source"]) for cell in read(ROOT / "chapters" / "planning.ipynb")["cells"])
    clusters = los_alamos_clusters()
    for name, outages, servers, samples in (
        ("GPU servers", (TRACE, (0, 349 * 24)), 400, 50_000),
        ("Los Alamos 20", clusters["20", 512], 512, 5000),
        ("Los Alamos 2", clusters["2", 49], 49, 5000),
    ):
        minutes = compared(*outages, servers, 5, samples)
        cells = " | ".join(f"{each:.0f}" if each > 1 else f"{each:.1g}" for each in minutes)
        assert f"| {name} ({np.diff(merged_spans(*outages)).mean():.0f} h) | {cells} |" in text


@pytest.mark.slow
@pytest.mark.skipif(not LOS_ALAMOS.exists(), reason="the published trace is not beside this project")
@pytest.mark.parametrize(("replicas", "wins"), [(3, 15), (5, 14)])
def test_two_more_replicas_usually_beat_replacement_at_los_alamos(replicas, wins):
    results = [compared(*outages, servers, replicas, 2000) for (_, servers), outages in los_alamos_clusters().items()]
    assert sum(larger < replaced for _, larger, replaced in results) == wins


@pytest.mark.parametrize(("exercise", "answer"), [(exercises.cheap_machines, 189), (exercises.failover_budget, 20)])
def test_a_printed_solution_is_accepted_with_an_explanation(exercise, answer, capsys):
    exercise.check(answer)
    verdict = capsys.readouterr().out
    assert verdict.startswith("Right")
    assert f" {answer} " in verdict


def test_a_voter_in_a_third_zone_helps_only_if_the_other_two_have_equally_many():
    def minutes(*replicas):
        return Deployment(replicas, {"*": Failures(9999, 1)}).downtime().minutes_per_year

    tied = "a/1", "a/2", "b/1", "b/2"
    assert minutes(*tied, "a/3", "c/1") > 52
    assert minutes(*tied, "c/1") < 0.1
