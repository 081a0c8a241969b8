"""A list of outages gives the same result however it is written, or a message that names the cause."""

import csv
import json
from itertools import repeat
from types import SimpleNamespace

import numpy as np
import pytest

from distlib._reading.times import Calendar
from distlib.planning._command.outages import names, sources
from tests.planning.outage_lists import PLAIN, YEAR, report

ROWS = [("a", 100, 200), ("b", 104, 110), ("c", 150, 152)]
"""Three replicas have no majority for eight hours, of which replacement saves two."""


def figures(lines):
    return lines["outages"], lines["minutes"], lines["replaced"]


FIGURES = "3 in 365.2 days (0 ongoing)", 480, 360


@pytest.mark.parametrize("per_second", [1, 10**3, 10**6, 10**9])
def test_unix_times_are_understood(per_second):
    rows = [(name, *((1_735_689_600 + 3600 * hour) * per_second for hour in hours)) for name, *hours in ROWS]
    assert figures(report(rows, ("2025-01-01", "2026-01-01 06:00 UTC"))) == FIGURES


@pytest.mark.parametrize("reader", [csv.reader, csv.DictReader])
def test_an_iterator_is_read_whole_and_refused_when_it_is_used_up(reader):
    rows = reader(["host,from,to", "a,100,200", "b,104,110", "c,150,152"])
    assert figures(report(rows)) == FIGURES
    with pytest.raises(ValueError, match="no rows left"):
        report(rows)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "cp1252"])
@pytest.mark.parametrize(
    "text",
    [
        "a,100,200\r\n\r\nb, 104, 110\r\nc,150,152\r\n,,",
        "Ausfälle 2025;;\nRechner;von;bis\nä;100;200\nö;104;110\nc;150;152",
        "End\tCause\tHost\tStart\n200\tdisk, again\ta\t100\n110\t\tb\t104\n152\t\tc\t150",
    ],
)
def test_an_exported_file_reads_like_a_list(tmp_path, text, encoding):
    (tmp_path / "outages.csv").write_bytes(text.encode(encoding))
    assert figures(report(tmp_path / "outages.csv")) == FIGURES


def test_numbers_that_could_be_a_spreadsheets_days_need_a_unit():
    with pytest.raises(ValueError, match=r'(?s)day numbers.*"time_unit": "days"'):
        report([("a", 45700.5, 45702)], (45658, 46023))


def test_ambiguous_dates_need_a_format():
    rows, period = [(name, "1/2/2025 9:00", "2/2/2025 9:00") for name in "ab"], YEAR
    with pytest.raises(ValueError, match=r"(?s)Row 1.*date_format = "):
        report(rows, period)
    assert report(rows, period, date_format="%d/%m/%Y")["minutes"] == 1440


@pytest.mark.parametrize("end", ["", None, np.nan, "NULL", np.datetime64("NaT", "s")])
def test_an_ongoing_outage_lasts_until_the_end_of_the_period(end):
    assert figures(report([("a", 8700, end), ("b", 8716, end)])) == ("2 in 365.2 days (2 ongoing)", 3000, 3000)


@pytest.fixture
def saved(tmp_path):
    """Return a function that gives the report on a file with outages in 2025."""

    def read(text, **settings):
        (tmp_path / "outages.csv").write_text(text, "utf-8")
        return report(tmp_path / "outages.csv", YEAR, **settings)

    return read


ZABBIX = """\
"Severity","Time","Recovery time","Status","Host","Problem","Duration","Ack","Actions","Tags"
"High","2025-02-03 10:00:00 AM","2025-02-03 04:00:00 PM","RESOLVED","db2","No ping","6h","No","","a: b, c: d"
"High","2025-02-03 09:00:00 AM","2025-02-03 05:00:00 PM","RESOLVED","db1","No ping","8h","No","","a: b, c: d"
"""
SLURM = """\
Cluster|NodeName|TimeStart|TimeEnd|State|Reason|User
main|db1|2025-02-03T09:00:00|2025-02-03T17:00:00|DOWN|disk, fan, cable|root
main|db2|2025-02-03T10:00:00|2025-02-03T16:00:00|DOWN|Not responding|slurm
"""
PAGERDUTY = """\
id,description,service_name,created_on,seconds_to_first_ack,seconds_to_resolve,auto_resolved
P1,Down,db1,2025-02-03T10:00:00+01:00,60,28800,0
P2,Down,db2,2025-02-03T11:00:00+01:00,,21600,1
"""
UPTIME_ROBOT = """\
Event,Monitor,Date-Time,Reason,Duration,Duration (in mins.)
Down,db1,2025-02-03 09:00:00,Timeout,"8 hrs, 0 mins",480
Down,db2,2025-02-03 10:00:00,Timeout,"6 hrs, 0 mins",360
"""
MONITORS = {"server": "Monitor", "start": "Date-Time", "duration": "Duration (in mins.)"}
SPLIT = PLAIN.replace(" ", ",")


@pytest.mark.parametrize(
    ("text", "settings"),
    [
        (ZABBIX, {}),
        (ZABBIX, {"columns": {"server": "host", "start": "time", "duration": "duration"}}),
        (SLURM, {}),
        (PAGERDUTY, {}),
        (UPTIME_ROBOT, {}),
        (SLURM, {"columns": {"server": 2, "start": 3}}),
        ("resource,start,end,team\n" + PLAIN.replace("\n", ",ops\n"), {"columns": {"server": "resource"}}),
        ("host,team,start,closed\n" + PLAIN.replace("1,", "1,ops,").replace("2,", "2,,"), {"columns": {"end": 4}}),
        (PAGERDUTY, {"columns": {"server": "service_name", "duration": "seconds_to_resolve"}}),
        (UPTIME_ROBOT, {"columns": {"server": "Monitor", "duration": "Duration"}}),
        ("Host,Day,Clock,End Date,End Time\n" + SPLIT, {"columns": {"start": ["Day", "Clock"]}}),
        ("Host,Day,Clock,End Date,End Time\n" + SPLIT, {"columns": {"start": "Day"}}),
        ("server_label,down_at,up_at,cause\n" + PLAIN.replace("\n", ",disk\n"), {}),
        (PAGERDUTY, {"columns": {"server": "service_name", "start": "created_on", "duration": "seconds_to_resolve"}}),
        (UPTIME_ROBOT, {"columns": MONITORS}),
        (UPTIME_ROBOT, {"columns": MONITORS | {"duration": "Duration"}}),
        ("host,start,duration\ndb1,2025-02-03 09:00,8:00:00\ndb2,2025-02-03 10:00,0-06:00:00", {}),
        (
            "db1,2025-02-03 09:00,8\ndb2,2025-02-03 10:00,6",
            {"columns": {"server": 1, "start": 2, "duration": 3, "unit": "hours"}},
        ),
        ("server,start date,time,end date,time\n" + SPLIT, {}),
        ("Host,Start Date,Start Time,End Date,End Time\n" + SPLIT, {}),
        (SPLIT, {"columns": {"server": 1, "start": [2, 3], "end": [4, 5]}}),
        (PLAIN.replace("2025-02-03", "Feb 3 2025"), {"date_format": "%b %d %Y %H:%M"}),
        (PLAIN.replace("2025-02-03 ", "250203").replace(":00", ""), {"date_format": "%y%m%d%H"}),
        ("server,start,end,auto_resolved,resolved_by\n" + PLAIN.replace("\n", ",0,Ann\n"), {}),
        ("host,started,resolved_at,auto_resolved,resolved_by\n" + PLAIN.replace("\n", ",0,\n"), {}),
        ("server,start,end,note\n" + PLAIN.replace("\n", ',"disk,\nfan, cable, rack"\n'), {}),
        (PLAIN + "db3,2024-05-01,2024-05-02", {}),
        ("note,server,start,end\n" + PLAIN.replace("db", '"disk\nfan",db'), {}),
        ('host,start,seconds\ndb1,2025-02-03 09:00,"28,800.0"\ndb2,2025-02-03 10:00,2.16E+04', {}),
    ],
)
def test_a_file_in_another_layout_reads_like_the_plain_one(saved, text, settings):
    lines = saved(text, **settings)
    assert (lines["servers"], lines["minutes"]) == ("db1, db2", 360)
    assert lines["first"] == lines["longest"] == "db1, from 3 February 2025, 09:00 UTC, for 8 h"


@pytest.mark.parametrize(
    ("text", "columns"),
    [
        ('servers,start,end\n"db1, db2",2025-02-03 10:00,2025-02-03 16:00', None),
        ("servers;start;end\ndb1,db2;2025-02-03 10:00;2025-02-03 16:00", None),
        ("a,b,from,to\ndb1,db2,2025-02-03 10:00,2025-02-03 16:00", {"server": ["a", "b"], "start": 3, "end": 4}),
    ],
)
def test_a_row_with_several_servers_is_an_outage_of_each(saved, text, columns):
    assert saved(text, columns=columns)["minutes"] == 360


def test_a_date_format_comes_before_hours(saved):
    assert (
        saved("db1,250203,250212\ndb2,250210,250211", date_format="%y%m%d", columns={"last_day": "excluded"})["minutes"]
        == 1440
    )


def test_rows_outside_the_period_are_counted(saved):
    assert saved(PLAIN + "db3,2052-05-01 09:00,2052-05-02 09:00")["rows outside the period"] == "1, such as row 3"


@pytest.mark.parametrize(
    ("text", "columns", "cause"),
    [
        ("host,node,start,end\n" + PLAIN.replace("db", "a,db"), None, "server could be in any of the columns"),
        ("host,start,duration\ndb1,2025-02-03,8", None, "Row 2.*duration '8'.*unit"),
        ("host,start,duration\ndb1,2025-02-03,1M 2d", None, "Row 2.*read the duration"),
        ("server,start,end,note\n" + PLAIN.replace("\n", ',"disk\n', 1), None, "Row 2 opens a quote"),
        ("server,start,end,note\n" + PLAIN.replace("\n", ',"disk\n'), None, "Row 2 opens a quote"),
        ("server,start,end,at,until\ndb1,2025-02-03,2025-02-04,09:00,17:00", None, "which time of day"),
        ("db1,2025-02-03 09:00,2025-02-03 09:00", None, "zero hours"),
        (SPLIT, None, "No heading says which column is the end"),
        ("host,cause,start,end\ndb3,disk,2025-05-01,2025-05-02\n" + PLAIN, None, "Row 3 has no cell for the end"),
        (PLAIN.replace("db1", '"Rack 2 (web1, db1)"'), None, "may be several servers"),
        (PLAIN.replace("09:00", "09:00 or so"), None, "Can't read the time"),
        ("host,date,time,minutes\ndb1,2025-02-03,morning,80", None, "unless it is 'morning'. Write each start"),
        ("host,date,minutes\na,2025-03-01,30\nb,2025-03-01,40", None, "may not overlap. Write each start"),
        ("host,start,hours\na,2025-03-01 09:00,4\nb,2025-03-01 10:00,1\nmail,,7", None, "Row 4.*time is missing"),
        (json.dumps({"open": {"db3": "2025-02-03"}, "past": [{"host": "db1"}]}), None, "has data in open, past"),
        (json.dumps({"open": ["db3 2025-02-03"], "past": [{"host": "db1"}]}), None, "has data in open, past"),
        (json.dumps({"open": ["db3", 100, 200], "past": [{"host": "db1"}]}), None, "has data in open, past"),
        ("host,start,duration (days)\ndb1,2025-02-03 09:00,1:12", None, "Row 2.*'1:12' doesn't fit its unit"),
        (PLAIN.replace("db1", "all"), None, "several servers"),
        (PLAIN.replace("2025", "2024"), None, "Every row is outside"),
        (SLURM, MONITORS, "'Monitor' fits 0 columns.*2 'NodeName'"),
        (SLURM, {"start": 3, "end": 4, "duration": 5}, "either an end or a duration"),
    ],
)
def test_a_file_that_would_take_a_guess_is_refused_with_the_cause(saved, text, columns, cause):
    with pytest.raises(ValueError, match=cause):
        saved(text, columns=columns)


@pytest.mark.parametrize(
    ("row", "reason"),
    [
        (("b", 5, 4), "ends before it starts"),
        (("b", 5), "a server, a start and an end"),
        (("b", "2025-02-30", "2025-03-01"), "read the time '2025-02-30'"),
        (("b", np.nan, 5), "time is missing"),
        (("b", "1.74E+09", "1.74E+09"), "has rounded the time"),
    ],
)
def test_a_row_that_makes_no_sense_is_named(row, reason):
    with pytest.raises(ValueError, match=f"Row 2, .*'b'.*{reason}"):
        report([("a", 1, 2), row])


@pytest.mark.parametrize(
    "note",
    [
        "The disk filled up.\nAt 10:40, after a page, we cleared it.",
        "Timeline:\nFeb 3, 2025, 09:10, paged\n\n2025-02-03 09:30, found, fixed",
        "Codes\n500,502,503;1;2;3\n4;5;6;7\n8;9;0;1\n2;3;4;5",
    ],
)
def test_a_note_may_run_over_several_lines(saved, note):
    lines = saved("host,start,end,notes\n" + PLAIN.replace("\n", f',"{note}"\n'))
    assert lines["minutes"] == 360


def test_two_ditto_marks_that_swallow_a_row_are_refused(saved):
    with pytest.raises(ValueError, match="Row 2 opens a quote"):
        saved("host,start,end,notes\n" + PLAIN.replace("\n", ',"\n'))


@pytest.mark.parametrize(
    ("first", "second", "servers"),
    [
        ("prod,1", "prod,2", "prod/1, prod/2"),
        ("17,", "2,17", "17, 2/17"),
        ("1,2", "2,1", "1/2, 2/1"),
        ("dc1,db1", "dc2,db1", "dc1/db1, dc2/db1"),
    ],
)
def test_two_columns_can_name_one_server(saved, first, second, servers):
    text = "cluster,node,start,end\n" + PLAIN.replace("db1", first).replace("\ndb2", "\n" + second)
    lines = saved(text, columns={"server": ["cluster", "node"], "start": "start", "end": "end"})
    assert (lines["columns used"], lines["servers"], lines["minutes"]) == ("cluster + node, start, end", servers, 360)


@pytest.mark.parametrize(
    "hosts",
    [
        ["db1", "db2"],
        {"DB1", "db2"},
        np.array(["db1", "db2"]),
        [{"id": 7, "name": "db1"}, {"id": 8, "name": "db2"}],
        "['db1', 'db2']",
        "{db1,db2}",
    ],
)
def test_a_list_in_a_record_is_several_servers(hosts):
    lines = report([{"hosts": hosts, "start": 10, "end": 16}])
    assert (lines["servers"], lines["minutes"]) == ("db1, db2", 360)


def test_a_name_is_the_same_whatever_its_accents_encoding_or_colour():
    rows = [("zürich", 1, 9), ("Zu\u0308rich", 2, 8), ("\x1b[1;32mzürich\x1b[0m", 3, 7)]
    assert report(rows)["servers"] == "zürich"


@pytest.mark.parametrize(
    ("encoding", "names", "minutes"), [("cp1251", ("Сервер1", "СЕРВЕР1"), 0), ("cp932", ("アプリ1", "ヂプリ1"), 60)]
)
def test_a_legacy_encoding_neither_splits_nor_merges_servers(tmp_path, encoding, names, minutes):
    rows = [f"{name},{hour},{hour + 0.25}\n" for hour in (1000, 3000, 5000, 7000) for name in names]
    (tmp_path / "outages.csv").write_bytes("".join(["server,start,end\n", *rows]).encode(encoding))
    assert report(tmp_path / "outages.csv")["minutes"] == pytest.approx(minutes)


def test_names_that_a_wrong_encoding_may_have_split_are_asked_about():
    with pytest.raises(ValueError, match=r"may be one host.*UTF-8"):
        report([(name.encode("cp1250").decode("cp1252"), 1000, 6000) for name in ("żywiec1", "ŻYWIEC1")])


def sheet(*lines):
    return report([line.split(",") for line in lines], ("2025-01-01", "2026-01-01 06:00 UTC"))


def test_a_column_of_units_belongs_to_the_durations():
    rows = "db1,2025-03-14 09:00,4,hours", "db2,2025-03-14 12:00,120,minutes"
    assert sheet("Host,Start,Downtime,Unit", *rows)["minutes"] == 60


def test_a_column_that_asks_whether_the_server_was_down_is_not_ignored():
    rows = "db1,2025-03-14 09:00,2025-03-14 13:00,Yes", "db2,2025-03-14 12:00,2025-03-14 14:00,No"
    with pytest.raises(ValueError, match="some rows may be no outages"):
        sheet("Server,Start,End,Server down?", *rows)


def test_an_end_that_may_be_in_the_afternoon_is_not_moved_to_the_next_morning():
    with pytest.raises(ValueError, match="'1:00' may be in the afternoon"):
        sheet("Date,Server,Down,Up", "3/14/2025,db1,9:00,1:00", "3/14/2025,db2,12:00,2:00")
    assert sheet("Date,Server,Down,Up", "3/14/2025,db1,21:00,1:00", "3/14/2025,db2,23:00,2:00")["minutes"] == 120


def test_a_name_in_a_list_keeps_its_commas():
    assert report([(["Search, Europe"], 10, 16)])["minutes"] == 0


@pytest.mark.parametrize("hosts", [None, np.nan, "", "NULL", [], ["db2", None]])
def test_a_missing_name_is_refused(hosts):
    with pytest.raises(ValueError, match=r"Row 2.*names? is missing"):
        report([{"hosts": "db1", "start": 1, "end": 2}, {"hosts": hosts, "start": 3, "end": 4}])


class Index(list):
    """The labels of a data frame's rows, with the `names` of their levels."""


def frame(columns, rows, names=None, labels=None):
    """Return what the reader uses of a data frame. Without `labels` it has no index, as in Polars."""
    result = SimpleNamespace(columns=columns, to_numpy=lambda: np.array(rows, dtype=object))
    if labels:
        result.index = Index(labels)
        result.index.names = names
    return result


HOSTS, TIMES = [row[0] for row in ROWS], [[*row[1:], "shop"] for row in ROWS]
FRAMES = {
    "no index": frame(["host", "start", "end"], ROWS),
    "only numbers": frame([0, 1, 2], ROWS, [None], [7, 3, 5]),
    "hosts": frame(["start", "end", "service"], TIMES, ["host"], HOSTS),
    "hosts in a column too": frame(["host", "start", "end"], ROWS, ["host"], HOSTS),
    "two levels": frame(["end", "service"], [row[1:] for row in TIMES], ["host", "start"], [row[:2] for row in ROWS]),
}


@pytest.mark.parametrize("name", FRAMES)
def test_a_data_frame_reads_like_a_list_whatever_its_index_holds(name):
    assert figures(report(FRAMES[name])) == FIGURES


def test_an_index_without_a_name_may_hold_the_servers():
    with pytest.raises(ValueError, match="server could be in the column 'service' or 4"):
        report(frame(["start", "end", "service"], TIMES, [None], HOSTS))


def test_an_index_leaves_the_columns_their_numbers():
    numbered = frame(["what", "first", "second"], ROWS, ["ticket"], ["T-1", "T-2", "T-3"])
    assert figures(report(numbered, columns={"server": 1, "start": 2, "end": 3})) == FIGURES


@pytest.mark.parametrize("column", ["kind down offline", "event down offline", "duration 2h 120min"])
def test_no_other_column_is_taken_for_the_servers_of_a_list_that_names_none(column):
    heading, first, second = column.split()
    with pytest.raises(ValueError, match=r"'end'. If all the rows are about one server, add a column"):
        report([(heading, "start", "end"), (first, 1, 3), (second, 2, 4)])


INTERVALS = (
    "host,start,end,state\n"
    + PLAIN.replace("\n", ",DOWN\n")
    + "db1,2025-02-03 17:00,2026-01-01 00:00,UP\ndb3,2025-02-01 00:00,2025-02-05 00:00,Paused\n"
)
MORE_EVENTS = "Up,db1,2025-02-03 17:00:00,OK,1h,60\nPaused,db3,2025-02-03 08:00:00,,9h,540\n"


@pytest.mark.parametrize("text", [INTERVALS, UPTIME_ROBOT + MORE_EVENTS])
def test_rows_that_say_up_or_paused_are_skipped_and_counted(saved, text):
    lines = saved(text)
    assert (lines["minutes"], lines["rows that aren't outages"].lower()) == (360, "2, which say 'paused', 'up'")


def test_the_user_can_say_which_states_mean_down(saved):
    assert saved(INTERVALS, columns={"state": "state", "down": ["down", "paused"]})["minutes"] == 480


def test_an_ongoing_outage_is_as_long_as_its_time_so_far():
    recent, old, closed = ("recent", 8765, None), ("old", 700, "ongoing"), ("closed", 10, 20)
    assert report([recent, old, closed])["longest"].startswith("old")
    assert report([recent, closed])["longest"].startswith("closed")


RECORDS = [dict(zip(("host", "start", "end"), line.split(","), strict=True)) for line in PLAIN.splitlines()]


@pytest.mark.parametrize(
    "text",
    [
        json.dumps(RECORDS, indent=2),
        "\n".join(map(json.dumps, RECORDS)),
        json.dumps({"page": {"name": "Shop"}, "errors": [], "data": {"incidents": RECORDS}}),
        json.dumps({"machines": ["db1", "10.0.11.12:80", "Web Server 2"], "incidents": RECORDS}),
        json.dumps([[*record.values()] for record in RECORDS]),
        json.dumps(
            [
                {"labels": {"instance": each["host"]}, "startsAt": each["start"], "endsAt": each["end"]}
                for each in RECORDS
            ]
        ),
    ],
)
def test_json_reads_like_csv(saved, text):
    lines = saved(text)
    assert (lines["servers"], lines["minutes"]) == ("db1, db2", 360)


def log(*events, words=("down", "up")):
    """Return a log from events such as "a-10" for a failure at hour 10, and "a+20" for a recovery."""
    return [("host", "time", "event"), *((event[0], event[2:], words[event[1] == "+"]) for event in events)]


EVENTS = "a-100", "b-104", "b+110", "c-150", "c+152", "a+200"


@pytest.mark.parametrize("words", [("DOWN", "UP"), ("fault_start", "fault_end"), ("firing", "resolved")])
@pytest.mark.parametrize("events", [EVENTS, EVENTS[::-1], sorted(EVENTS)])
def test_a_log_of_failures_and_recoveries_reads_like_a_list(words, events):
    assert figures(report(log(*events, words=words))) == FIGURES


@pytest.mark.parametrize(
    ("events", "hours"),
    [
        pytest.param(("a+2", "a-5", "a+6"), 1, id="an initial state"),
        pytest.param(("a-8760",), 6, id="ongoing"),
        pytest.param(("a+9", "a-5", "a+5", "a-1"), 8, id="simultaneous and newest first"),
    ],
)
def test_a_log_need_not_have_complete_pairs_in_order(events, hours):
    lines = report(log(*events), servers=1, replicas=1, columns={"server": 1, "time": 2, "state": 3})
    assert lines["minutes"] == 60 * hours


def test_a_log_with_unknown_states_needs_to_be_told_which_mean_down():
    rows = log(*EVENTS, words=(0, 1))
    with pytest.raises(ValueError, match="'0', '1' means down or up"):
        report(rows)
    assert figures(report(rows, columns={"state": "event", "down": 0})) == FIGURES


def test_times_in_days_need_a_unit():
    rows = [(name, day, day + 0.25) for day in range(0, 360, 60) for name in "ab"]
    assert report(rows, (0, 365.25), columns={"unit": "days"})["minutes"] == 6 * 360


@pytest.mark.parametrize(
    "text",
    [
        "host;start;duration (h)\na;10;1,5\nb;10;2",
        "host;start;duration\na;10;1,5 h\nb;10;1h, 40m",
        "host;start;end\na;10,25;11,75\nb;0,125;12",
    ],
)
def test_a_decimal_comma_reads_like_a_point(tmp_path, text):
    (tmp_path / "outages.csv").write_text(text, "utf-8")
    assert report(tmp_path / "outages.csv")["minutes"] == 90


@pytest.mark.parametrize(
    ("text", "columns", "cause"),
    [
        ("host;start;minutes\na;2025-02-03;1,500", None, "Row 2.*decimals or thousands"),
        ("host;start;minutes\na;2025-02-03T09;1.500\nb;2025-02-04T09;90", None, "point in 1.500"),
        ("db1,2025-02-03 09:00,8", None, "no unit"),
        ("a,b,c,d\nprod,1,2025-02-03,\nprod,,2025-02-04,", {"server": [1, 2], "start": 3, "end": 4}, "only 'prod'"),
        ("// exported\n" + json.dumps(RECORDS), None, "No heading"),
        (PLAIN + "db3 was down on 3 February", None, "Row 3.*It needs a server"),
        (json.dumps(RECORDS)[:-5], None, "line 1: not JSON"),
        (json.dumps({"incidents": RECORDS, "maintenance": RECORDS}), None, "has data in incidents, maintenance"),
        (json.dumps([*RECORDS, 5]), None, "Row 3 is 5"),
        (PLAIN, {"sever": 1, "start": 2, "end": 3}, "unknown key 'sever'. Did you mean 'server'"),
        (PLAIN, {"unit": "fortnights"}, "'unit' in `columns` must be"),
        (INTERVALS, {"state": "state", "down": "dwon"}, "No row says that a server is down.*'DOWN'"),
    ],
)
def test_a_mistake_in_a_file_or_a_setting_is_named(saved, text, columns, cause):
    with pytest.raises(ValueError, match=cause):
        saved(text, columns=columns)


def test_ranges_are_refused_before_they_fill_the_memory(monkeypatch):
    monkeypatch.setattr(names, "MAX_ROWS", 1000)
    with pytest.raises(ValueError, match="add over 1,000 outages"):
        report([(f"rack{number}n[1-999]", 1, 2) for number in range(2000)])


def test_titles_and_totals_are_counted(saved):
    assert saved(f"Outages\nhost,start,end\n{PLAIN}Total,,")["titles, notes and totals"] == "2 left out, such as row 5"


def test_records_with_fields_of_their_own_are_refused_before_they_fill_the_memory():
    with pytest.raises(ValueError, match="20,000 different fields"):
        report([{number: "down"} for number in range(20_000)])


def test_a_list_is_read_up_to_the_limit_and_refused_beyond_it(saved, monkeypatch):
    monkeypatch.setattr(sources, "MAX_ROWS", 4)
    assert saved("host,start,end\n" + 2 * PLAIN)["minutes"] == 360
    for text in (3 * PLAIN, json.dumps(3 * RECORDS), "\n".join(map(json.dumps, 3 * RECORDS))):
        with pytest.raises(ValueError, match="limit of 4 rows"):
            saved(text)
    with pytest.raises(ValueError, match="limit of 4 rows"):
        report(repeat(("a", 1, 2)))
    monkeypatch.setattr(sources, "MAX_BYTES", 1000)
    with pytest.raises(ValueError, match="size limit of 1 kB"):
        saved(PLAIN + 1000 * " ")


def test_a_time_whose_comma_may_group_thousands_is_not_read_as_a_fraction():
    with pytest.raises(ValueError, match="decimals or thousands"):
        Calendar().read("1,500")
