"""The page's calculator agrees with the scipy models, and explains bad input beside its field."""

import random
import re
import tomllib

import numpy as np
import pytest
from scipy import stats

from book._ext.calculator import LEADERS, form
from distlib import availability, commit_latency, quorum_probability
from distlib.planning import Deployment, Failures, at_least
from tests.repository import ROOT

pytestmark = pytest.mark.browser

SECONDS = {"days": 86_400, "hours": 3600, "minutes": 60, "seconds": 1}
FILL = """(values) => {
  const form = document.forms[0];
  form.reset();
  for (const [name, value] of Object.entries(values)) form[name].value = value;
  form.dispatchEvent(new Event("input"));
  const texts = (selector, text) =>
    Object.fromEntries([...form.querySelectorAll(selector)].map((one) => [one.name, text(one)]));
  return {
    ...texts("output", (one) => [...one.children].map((part) => part.textContent).join(" ")),
    notes: [...form.querySelectorAll("input:not([aria-invalid]) + small")].map((one) => one.textContent).join(""),
    chart: [...form.querySelectorAll("tbody tr")].map((row) => [...row.cells].map((cell) => cell.textContent)),
    caption: form.querySelector("caption").textContent,
    bars: [...form.querySelectorAll("tbody tr")].map((row) =>
      [...row.querySelectorAll("i")].map((bar) => parseFloat(bar.style.width))),
    errors: texts("[aria-invalid]", (one) => one.nextElementSibling.textContent),
  };
}"""


@pytest.fixture(scope="module")
def calculate(browser):
    page = browser.new_page()
    page.set_content(f"<script>book = {{}}</script>{form('en')}")
    for script in ("three_models.js", "calculator_chart.js", "calculator.js"):
        page.add_script_tag(path=ROOT / "book" / "_static" / script)
    yield lambda values: page.evaluate(FILL, values)
    page.close()


def numbers_in(text):
    return [float(number.replace(",", "")) for number in re.findall(r"(?<!p9)(?<!p)\d[\d,.]*", text)]


def lognormal(median_ms, p99_ms):
    shape = np.log(p99_ms / median_ms) / stats.norm.ppf(0.99)
    return stats.lognorm(shape, scale=median_ms / 1000) if shape else median_ms / 1000


@pytest.mark.parametrize("seed", range(15))
def test_the_three_answers_are_within_one_percent_of_the_scipy_models(calculate, seed):
    choose = random.Random(seed)
    names = [f"r{number}" for number in range(choose.randint(2, 7))]
    quorum, leader = choose.randint(len(names) // 2 + 1, len(names)), LEADERS[seed % 3]
    up = [choose.choice([80, 95, 99, 99.9]) for _ in names]
    trips = [choose.choice([0.5, 2, 30, 150]) for _ in names[1:]]
    tails = [trip * choose.choice([1, 1.5, 4]) for trip in trips]
    disk, disk_tail = choose.choice([(2, 2), (2, 8), (0.5, 20), (10, 12)])
    typed = {"replicas": [len(names)], "quorum": [quorum], "up": up, "trips": trips, "trips-p99": tails}
    typed |= {"disk": [disk], "disk-p99": [disk_tail]}
    shown = calculate({name: ", ".join(map(str, values)) for name, values in typed.items()} | {"leader": leader})

    outwards = {("r0", name): lognormal(*trip) for name, *trip in zip(names[1:], trips, tails, strict=True)}
    system = Deployment(
        names,
        {name: Failures.from_availability(percent / 100) for name, percent in zip(names, up, strict=True)},
        delays={("", ""): 0, **outwards, **{link[::-1]: 0 for link in outwards}},
        disks={"": lognormal(disk, disk_tail)},
        write=at_least(quorum, names),
        read=at_least(len(names), names),
    )
    minutes = system.downtime().minutes_per_year
    down = minutes / (365.25 * 24 * 60)
    if leader == "waits":
        latency = system.etcd_latency("client", "r0")
    else:
        latency = system.raft_latency("client", "r0", leader_saves_first=leader == "saves-first")

    percent, downtime = numbers_in(shown["availability"])
    unit = next(seconds for name, seconds in SECONDS.items() if name in shown["availability"])
    assert 1 - numbers_in(shown["probability"])[0] == pytest.approx(down, rel=0.01)
    assert 1 - percent / 100 == pytest.approx(down, rel=0.01)
    assert downtime * unit == pytest.approx(60 * minutes, rel=0.01)
    assert numbers_in(shown["latency"]) == pytest.approx(1000 * latency.quantile([0.5, 0.99]), rel=0.01)


@pytest.mark.parametrize(("leader", "protocol"), [*zip(LEADERS, ("etcd", "raft", "consul", "postgresql"), strict=True)])
def test_the_three_functions_give_the_calculators_answers(calculate, leader, protocol):
    typed = {"replicas": "5", "up": "98", "trips": "1 3 15 70", "trips-p99": "2 9 15 90", "disk-p99": "30"}
    shown = calculate(typed | {"leader": leader})
    latency = commit_latency([1, 3, 15, 70], 2, round_trips_p99_ms=[2, 9, 15, 90], save_p99_ms=30, protocol=protocol)
    assert numbers_in(shown["latency"]) == pytest.approx(latency.ppf([0.5, 0.99]), rel=0.01)
    assert numbers_in(shown["probability"])[0] == round(quorum_probability(5, up=0.98), 7)
    if protocol != "postgresql":
        assert numbers_in(shown["availability"]) == numbers_in(repr(availability(5, up=0.98)))


@pytest.mark.parametrize(
    ("field", "text", "message"),
    [
        ("replicas", "", "from 1 to 25"),
        ("replicas", "2.5", "whole number"),
        ("replicas", "five", "whole number"),
        ("quorum", "1,5", "whole number"),
        ("replicas", "1000000", "from 1 to 25"),
        ("quorum", "4", "from 1 to 3"),
        ("up", "0.999", "percentage"),
        ("up", "99,9", "with a point"),
        ("up", "", "one number"),
        ("trips-p99", "70 80 90", "a list of 2"),
        ("trips", "30ms60ms", "“30ms60” isn't a number"),
        ("trips", "1ms5", "“1ms5” isn't a number"),
        ("trips", "10³", "“10³” isn't a number"),
        ("up", "9%9", "“9%9” isn't a number"),
        ("trips", "1, 30, 60", "except the leader, which makes 2"),
        ("up", "99 99 99 50", "each replica, which makes 3"),
        ("disk", "1 2", "one number"),
        ("trips", "-1", "“-1” isn't a number"),
        ("trips", "1,000", "without a comma"),
        ("trips-p99", "0.5", "at least its median"),
        ("disk", "2 s", "“s” isn't a number"),
        ("disk", "<b>2</b>", "“<b>2</b>” isn't a number"),
    ],
)
def test_bad_input_gets_a_message_beside_its_field_and_no_answer(calculate, field, text, message):
    shown = calculate({field: text})
    assert [*shown["errors"]] == [field]
    assert message in shown["errors"][field]
    assert "Correct the marked field" in shown["availability" if field == "up" else "latency"]


def test_numbers_read_the_same_however_people_type_them(calculate):
    typed = {"up": " 99。9 % ", "trips": "1,30,30,60", "trips-p99": "3\uff0c45 ms; 45  80", "disk": "\uff12毫秒"}
    clean = {"up": "99.9", "trips": "1, 30, 30, 60", "trips-p99": "3, 45, 45, 80", "disk": "2"}
    shown = calculate({"replicas": "5"} | typed)
    assert (shown, shown["errors"]) == (calculate({"replicas": "5"} | clean), {})


def test_a_list_may_have_units_without_spaces_and_spare_numbers_that_change_nothing(calculate):
    assert calculate({"trips": "30ms,60ms", "up": "99 99 99 99"}) == calculate({})


def test_every_faulty_field_is_marked_at_the_same_time(calculate):
    faulty = {"replicas": "many", "quorum": "0", "up": "9%9", "trips": "1ms5", "disk": "fast"}
    assert calculate(faulty)["errors"].keys() == faulty.keys()


def test_the_large_figure_under_availability_is_the_availability(calculate):
    assert calculate({})["availability"] == "99.9702% Downtime: 2.61 hours a year"


@pytest.mark.parametrize(
    ("typed", "cause"),
    [
        ({"replicas": "5", "quorum": "2"}, "need 4 replicas. Choose a quorum of at least 3"),
        ({"replicas": "4", "quorum": "2"}, "need 3 replicas"),
        ({"leader": "postgresql"}, "controller"),
    ],
)
def test_no_availability_is_given_if_it_depends_on_more_than_the_quorum(calculate, typed, cause):
    shown, replicas = calculate(typed), typed.get("replicas", "3")
    assert re.fullmatch(f"– .*{cause}.*", shown["availability"])
    assert [downtime for size, downtime, _ in shown["chart"] if size == replicas] == ["–"]
    assert 1 - numbers_in(shown["probability"])[0] == pytest.approx(stats.binom(int(replicas), 0.99).cdf(1), rel=0.01)


def test_a_leader_that_saves_first_pays_for_two_saves(calculate):
    postgresql = {"trips": "0.5, 1", "disk": "4", "disk-p99": ""}
    assert numbers_in(calculate(postgresql | {"leader": "saves-first"})["latency"]) == [8.5, 8.5]
    assert numbers_in(calculate(postgresql | {"leader": "postgresql"})["latency"]) == [8.5, 8.5]
    assert numbers_in(calculate(postgresql)["latency"]) == [4.5, 4.5]


@pytest.mark.parametrize(("replicas", "trips"), [("4", "30, 60, 30"), ("5", "30, 60, 30, 60")])
def test_changing_only_the_replicas_gives_an_answer_and_says_which_round_trips_it_used(calculate, replicas, trips):
    shown = calculate({"replicas": replicas})
    assert (shown["errors"], shown["notes"]) == ({}, f"The followers get {trips}.")
    assert shown["latency"] == calculate({"replicas": replicas, "trips": trips})["latency"]


@pytest.mark.parametrize(
    ("typed", "quorums"),
    [
        ({"quorum": "2", "leader": "saves-first"}, dict.fromkeys(range(2, 8), 2)),
        ({"quorum": "3", "up": "90, 99"}, dict.fromkeys(range(3, 8), 3)),
        ({"replicas": "5", "quorum": "4", "leader": "textbook"}, {4: 4, 5: 4, 6: 4, 7: 4}),
        ({"replicas": "25"}, {19: 10, 20: 11, 21: 11, 22: 12, 23: 12, 24: 13, 25: 13}),
    ],
)
def test_each_row_of_the_chart_is_the_answer_for_that_many_replicas(calculate, typed, quorums):
    typed = typed | {"trips": "1.1", "trips-p99": "3"}
    chart = calculate(typed)["chart"]
    assert [int(size) for size, *_ in chart] == [*quorums]
    for size, downtime, latency in chart:
        shown = calculate(typed | {"replicas": size, "quorum": quorums[int(size)]})
        assert downtime in shown["availability"]
        assert numbers_in(shown["latency"]) == numbers_in(latency)


def test_the_chart_says_which_round_trips_it_gives_the_replicas_that_are_not_listed(calculate):
    shown = calculate({"replicas": "5", "trips": "2, 35, 35, 80"})
    assert "From replica 6 on, that gives round trips of 2 ms, 35 ms." in shown["caption"]
    assert shown["chart"][-1] == calculate({"replicas": "7", "trips": "2, 35, 35, 80, 2, 35"})["chart"][4]


def test_a_field_accepts_a_large_number_as_the_chart_prints_it(calculate):
    median = calculate({"trips": "12000"})["chart"][2][2].partition(" ")[0]
    assert calculate({"trips": median})["errors"] == {}


def test_the_bars_are_logarithmic_for_the_downtime_and_linear_for_the_latency(calculate):
    shown = calculate({})
    downtime_bars, p99_bars, median_bars = np.transpose(shown["bars"])
    downtimes = [stats.binom(size, 0.99).cdf(size // 2) for size in range(1, 8)]
    assert np.corrcoef(downtime_bars, np.log(downtimes))[0, 1] == pytest.approx(1)
    medians, p99s = np.transpose([numbers_in(latency) for *_, latency in shown["chart"]])
    assert [*median_bars, *p99_bars] == pytest.approx(100 * np.array([*medians, *p99s]) / max(p99s), rel=0.01)


def test_a_tiny_availability_keeps_its_digits(calculate):
    shown = calculate({"replicas": "25", "quorum": "25", "up": "2"})
    assert (shown["probability"].split()[0], shown["availability"].split()[0]) == ("3.36e-43", "3.36e-41%")


@pytest.mark.parametrize("typed", [{}, {"leader": "postgresql"}, {"up": "100"}, {"up": "wrong"}])
def test_the_caption_describes_the_downtimes_bars_only_if_there_are_some(calculate, typed):
    shown = calculate(typed)
    assert ("downtime's bars" in shown["caption"]) == any(len(bars) == 3 for bars in shown["bars"]) == (not typed)


def test_one_replica_is_singular(calculate):
    assert calculate({"replicas": "1"})["probability"] == "0.9900 that the only replica is up"
    assert calculate({"quorum": "1"})["probability"].endswith("at least one of 3 replicas is up")


def test_both_editions_have_the_same_words_and_messages():
    english, chinese = tomllib.loads((ROOT / "book/_ext/calculator.toml").read_text(encoding="utf-8")).values()
    assert (english.keys(), english["messages"].keys()) == (chinese.keys(), chinese["messages"].keys())
