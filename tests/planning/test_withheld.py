"""A figure that doesn't apply, or that is in doubt, appears in no form of the report, and the others still do."""

import json

import pytest
from bs4 import BeautifulSoup

from distlib.planning import load_deployment
from tests.planning.outage_lists import PLAIN
from tests.planning.test_command import MATRIX, VERSION_1, WITH_MATRIX, Command, edited, medians

OUTAGES = '[outages]\nfile = "outages.csv"\nperiod = ["2025-01-01", "2026-01-01"]\nservers = 3\n'
POSTGRESQL = edited('"raft"', '"postgresql"')
KAFKA = edited('write = "majority"\n', "", edited('disk = "2 ms"\n', "", edited('"raft"', '"kafka"')))
SAVES_FIRST = edited('protocol = "raft"', "leader_saves_first = true")
LIKE_KAFKA = edited('"majority"', '"all"', edited('"2 ms"', '"0 ms"'))
TWO_SPELLINGS = VERSION_1.replace("central/a/1", "east/hlal/1").replace("east/a/1", "east/hall/1")
TWO_SPELLINGS = TWO_SPELLINGS.replace("east.central", "#").replace("central.west", "#")


@pytest.fixture
def command(tmp_path, capsys):
    (tmp_path / "outages.csv").write_text(PLAIN, "utf-8")
    return Command(tmp_path, capsys)


@pytest.mark.parametrize(
    ("toml", "status", "shown", "reason"),
    [
        (VERSION_1 + OUTAGES, 0, "downtime latency replay", ""),
        (POSTGRESQL + OUTAGES, 0, "latency", "PostgreSQL's downtime isn't predicted"),
        (KAFKA + OUTAGES, 0, "latency", "Kafka's downtime isn't predicted"),
        (SAVES_FIRST + OUTAGES, 2, "latency", "Consul's or PostgreSQL's"),
        (LIKE_KAFKA + OUTAGES, 2, "latency", "could be Kafka's"),
        (edited("central/a/1", "central/a/arbiter") + OUTAGES, 2, "", "named like a witness"),
        (TWO_SPELLINGS + OUTAGES, 2, "latency replay", "may be one failure domain"),
        (WITH_MATRIX + OUTAGES, 2, "downtime replay", "isn't a time"),
        (
            VERSION_1 + OUTAGES.replace("outages.csv", "<b>.csv"),
            2,
            "downtime latency",
            "<b>.csv: The file can't be read",
        ),
    ],
    ids=["nothing", "postgresql", "kafka", "saves first", "like kafka", "witness", "zone", "matrix", "outages"],
)
def test_every_form_of_the_report_withholds_the_same_figures(command, toml, status, shown, reason):
    matrix, page = MATRIX.replace("40", "?"), command.folder / "page.html"
    expected = [figures in shown for figures in ("downtime", "latency", "replay")]

    code, text, _ = command.run(toml, "--html", str(page), matrix=matrix)
    assert code == status
    html = BeautifulSoup(page.read_text("utf-8"), "html.parser").main.get_text(" ")
    for form in (text, html):
        assert [row in form for row in ("nines", "p90", "with these outages")] == expected
        assert ("survives" in form) == ("Raft with" in form) == expected[0]
        assert reason in " ".join(form.split())

    code, output, _ = command.run(toml, "--json", matrix=matrix)
    data = json.loads(output)
    assert code == status
    assert [bool(data["write"].keys() - {"latency_ms"}), "latency_ms" in data["write"], "replay" in data] == expected

    report = load_deployment(command.folder / "cluster.toml")
    assert f"{report}\n" == text
    questions = (report.downtime, lambda: report.latency("east"), lambda: report.deployment)
    for question, is_answered in zip(questions, [*expected[:2], all(expected[:2])], strict=True):
        if is_answered:
            assert question()
        else:
            with pytest.raises(ValueError, match=reason):
                question()


@pytest.mark.parametrize(
    ("toml", "east"),
    [
        (POSTGRESQL, 1 + 2 + 30 + 2),
        ('synchronous_commit = "remote_write"\n' + POSTGRESQL, 1 + 2 + 30),
        (edited('"majority"', "1", POSTGRESQL), 1 + 2),
        (
            POSTGRESQL.partition("[quorums]")[0].replace("failover", "#")
            + "[round"
            + POSTGRESQL.partition("[round")[2],
            35,
        ),
        (KAFKA, 1 + 60.5),
        (edited("read = 2", "write = 1", KAFKA), 1),
    ],
    ids=["on", "remote_write", "asynchronous", "without failures", "acks=all", "acks=1"],
)
def test_postgresql_and_kafka_have_the_latency_calculated_by_hand(command, toml, east):
    assert medians(command.report(toml)) == {"east": east, "west": east - 1 + 60.5}


def test_each_line_that_names_the_system_settles_the_doubt(command):
    consul, postgresql = (
        command.report(edited("leader_saves_first = true", line, SAVES_FIRST))["write"]
        for line in command.refusal(SAVES_FIRST).splitlines()[2:]
    )
    assert consul["downtime_minutes_per_year"] == command.report(VERSION_1)["write"]["downtime_minutes_per_year"]
    assert postgresql == {"latency_ms": consul["latency_ms"]}
    kafka, raft = command.refusal(LIKE_KAFKA).splitlines()[2:]
    assert "nines" not in command.report(edited('protocol = "raft"', kafka, LIKE_KAFKA))["write"]
    assert "nines" in command.report(edited('write = "all"', raft, LIKE_KAFKA))["write"]


def test_a_quorum_that_the_system_lacks_is_refused_with_the_setting_that_fits(command):
    assert 'protocol = "postgresql" or "kafka"' in command.refusal(edited('"majority"', "1"))
    assert "min.insync.replicas" in command.refusal(edited("read = 2", "write = 2", KAFKA))
