"""The planning command replays the list of outages that a deployment file names."""

import pytest
from bs4 import BeautifulSoup

from distlib.planning.__main__ import _main
from tests.planning.outage_lists import PLAIN
from tests.planning.test_command import VERSION_1, Command, edited
from tests.repository import ROOT

WITH_OUTAGES = VERSION_1 + '[outages]\nfile = "outages.csv"\nperiod = [2025-01-01, "2026-01-01 06:00"]\nservers = 3\n'


@pytest.fixture
def command(tmp_path, capsys):
    (tmp_path / "outages.csv").write_text(PLAIN, "utf-8")
    return Command(tmp_path, capsys)


def test_the_replay_is_added_to_a_report_that_is_otherwise_the_same(command):
    before, after = command.report(VERSION_1), command.report(WITH_OUTAGES + 'replace_after = "30 min"')
    replay = after.pop("replay")
    assert (replay["minutes_per_year"], replay["replacement_minutes_per_year"]) == pytest.approx((360, 0))
    assert replay["read"]["servers"] == "db1, db2"
    assert after | {"notes": []} == before | {"notes": []}


def test_the_example_in_the_manual_runs(command):
    section = (ROOT / "book/planning_command.md").read_text("utf-8").partition("## Recorded outages")[2]
    outages, settings = (block.partition("\n")[2] for block in section.split("```")[1:4:2])
    (command.folder / "outages.csv").write_text(outages, "utf-8")
    hours = 8.5 * 4 / 20  # Each pair of servers is in 4 of the 20 groups.
    assert command.report(VERSION_1 + settings)["replay"]["minutes_per_year"] == pytest.approx(60 * hours * 8766 / 8760)


def test_the_columns_and_the_date_format_can_be_set(command):
    (command.folder / "outages.csv").write_text("3/2/2025,x,a,6\n3/2/2025,y,b,8", "utf-8")
    settings = 'date_format = "%d/%m/%Y"\ncolumns = { server = 3, start = 1, duration = 4, unit = "h" }'
    assert command.report(WITH_OUTAGES + settings)["replay"]["minutes_per_year"] == pytest.approx(360)


def test_the_text_and_the_page_show_the_replay_and_keep_names_as_text(command):
    (command.folder / "outages.csv").write_text(PLAIN.replace("db1", "<script>"), "utf-8")
    _, text, _ = command.run(WITH_OUTAGES, "--html", str(command.folder / "page.html"))
    page = BeautifulSoup((command.folder / "page.html").read_text("utf-8"), "html.parser")
    assert "3 replicas, with these outages 360" in " ".join(text.split())
    assert {"<script>, db2", "360"} <= {cell.get_text() for cell in page.select("td")}


@pytest.mark.parametrize("down", ["down", """<b>it's "off": \\ ü"""], ids=["plain", "markup"])
def test_an_offered_setting_can_be_pasted_into_the_deployment_file(command, down):
    first, second = PLAIN.splitlines()
    (command.folder / "outages.csv").write_text(f"host,start,end,status\n{first},up\n{second},{down}", "utf-8")
    settings = [line for line in command.refusal(WITH_OUTAGES).splitlines() if line.startswith("columns = ")]
    minutes = [command.report(WITH_OUTAGES + line)["replay"]["minutes_per_year"] for line in settings]
    assert minutes == pytest.approx([360, 0])


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ("db1.example.org cache2.example.org,2025-02-03T09,2025-02-04T09", [0, 1440]),
        ("db1,2025-01-10T09,\ndb1,2025-01-20T09,2025-01-21T09\ndb2,2025-02-03T09,2025-02-04T09", [1440, 0]),
    ],
    ids=["names", "empty_end"],
)
def test_an_offer_for_names_or_ends_settles_the_doubt_in_the_deployment_file(command, rows, expected):
    (command.folder / "outages.csv").write_text(rows, "utf-8")
    settings = [line for line in command.refusal(WITH_OUTAGES).splitlines() if line.startswith("columns = ")]
    reports = [command.report(WITH_OUTAGES + line) for line in settings]
    assert [report["replay"]["minutes_per_year"] for report in reports] == pytest.approx(expected)


def test_many_long_names_keep_the_report_narrow(command):
    rows = [
        f"database-{number}.east.example.org,2025-03-{number:02},2025-03-{number:02} 09:00" for number in range(1, 21)
    ]
    (command.folder / "outages.csv").write_text("\n".join(rows), "utf-8")
    _, text, _ = command.run(edited("servers = 3", "servers = 20", WITH_OUTAGES))
    assert "  servers   database-1.east.example.org, database-10.east.example.org and 18 more" in text.splitlines()


def test_the_page_never_overwrites_the_list(command):
    assert command.run(WITH_OUTAGES, "--html", str(command.folder / "outages.csv"))[0] == 2
    assert (command.folder / "outages.csv").read_text("utf-8") == PLAIN


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("servers = 3", "", "`servers` is missing"),
        ("servers = 3", "servers = 2", "line 34: `servers` must be a whole number"),
        ("servers = 3", "severs = 3", "Did you mean 'servers'"),
        ("2025-01-01", "2027-01-01", "line 33: `period` must end after it starts"),
        ("2025-01-01", "2025-06-01", "outages.csv: Every row is outside the period"),
        ("outages.csv", "other.csv", "other.csv: The file can't be read"),
    ],
)
def test_a_mistake_is_reported_in_the_file_that_has_it(command, old, new, message):
    assert message in command.refusal(edited(old, new, WITH_OUTAGES))


def test_a_list_in_place_of_the_deployment_file_gets_directions(command):
    assert _main([str(command.folder / "outages.csv")]) == 2
    assert 'file = "outages.csv" under [outages]' in command.capsys.readouterr().err


def test_the_names_of_one_host_can_be_pasted_into_the_deployment_file(command):
    (command.folder / "outages.csv").write_text(PLAIN.replace("db2", "db1:9187"), "utf-8")
    settings = [line for line in command.refusal(WITH_OUTAGES).splitlines() if line.startswith("columns = ")]
    minutes = [command.report(WITH_OUTAGES + line)["replay"]["minutes_per_year"] for line in settings]
    assert minutes == pytest.approx([360, 0])


@pytest.mark.parametrize(
    ("toml", "design"),
    [
        (edited('"majority"', '"all"', WITH_OUTAGES), "3 of 3 replicas, with these outages 480"),
        ('witnesses = ["west/a/1"]\n' + WITH_OUTAGES, "2 replicas, with these outages 440"),
    ],
    ids=["all", "witness"],
)
def test_the_replay_needs_the_deployments_write_quorum(command, toml, design):
    # One server is down for 2 hours, which stops two of the three pairs, and two servers are down for 6 hours.
    assert design in " ".join(command.run(toml)[1].split())


def test_the_doubts_in_both_files_are_reported_together(command):
    (command.folder / "outages.csv").write_text(PLAIN.replace("db2", "db1:9187"), "utf-8")
    errors = command.refusal(edited('"central/a/1"', '"central/a/arbiter"', WITH_OUTAGES))
    assert "named like a witness" in errors
    assert "may be one host" in errors
