"""If a file has another plausible reading, the reader says so, and offers settings that work."""

from ast import literal_eval

import pytest

from tests.planning.outage_lists import YEAR, report


def table(text):
    """Return rows that are separated by semicolons, and in which @10 stands for ten o'clock on one day."""
    return [row.strip().split(",") for row in text.replace("@", "2025-03-01T").split(";")]


def pasted(rows, message):
    """Return the minutes that each offered setting gives, and check that it leaves no choice open."""
    settings = [literal_eval(line) for line in str(message).split("\ncolumns = ")[1:]]
    reports = [report(rows, YEAR, columns=columns) for columns in settings]
    assert "columns = " not in str(reports)
    return [lines["minutes"] for lines in reports]


def refusal(rows, cause, **settings):
    with pytest.raises(ValueError, match=cause) as error:
        report(rows, YEAR, **settings)
    return error.value


@pytest.mark.parametrize(("down", "up"), [("PROBLEM", "RECOVERY"), ("Down", "Up"), (0, 1), ("Störung", "Behoben")])
@pytest.mark.parametrize(("before", "after"), [("", "2h"), ("2h", "")])
def test_recoveries_with_a_column_of_durations_are_not_outages(down, up, before, after):
    events = [f"@10,{host},{down},{before}; @12,{host},{up},{after}" for host in "ab"]
    rows = table(";".join(["time,host,what,duration", *events]))
    assert 120 in pasted(rows, refusal(rows, "recoveries would count|both up and down"))


def test_a_list_of_open_and_resolved_problems_keeps_its_result():
    rows = table("time,host,status,duration; @10,a,PROBLEM,4h; @11,b,RESOLVED,1h")
    lines = report(rows, YEAR)
    assert lines["minutes"] == 60
    assert 60 in pasted(rows, lines["warning"])


def test_a_restart_is_not_the_start():
    rows = table("node,failed_at,restarted_at,downtime_minutes; a,@10,@14,240; b,@11,@12,60")
    assert pasted(rows, refusal(rows, "recoveries would count")) == [60]


def test_an_unused_column_of_earlier_times_gets_a_warning():
    rows = table("node,noticed,start,duration; a,@08,@10,2h; b,@09,@11,2h")
    lines = report(rows, YEAR)
    assert (lines["minutes"], pasted(rows, lines["warning"])) == (60, [60, 60])


def test_an_acknowledgement_is_skipped_once_the_states_that_mean_up_are_listed():
    rows = table("time,host,state; @09,a,DOWN; @10,a,ACK; @11,b,DOWN; @14,a,UP; @15,b,UP")
    assert pasted(rows, refusal(rows, "'ACK' marks")) == [180, 0, 180]
    assert pasted(rows, report(rows, YEAR, columns={"down": "DOWN"})["warning"]) == [180, 0, 180]
    lines = report(rows, YEAR, columns={"down": "down", "up": "up"})
    assert (lines["minutes"], lines["rows that aren't outages"]) == (180, "1, which say 'ACK'")
    refusal(rows, "No row says that a server is up", columns={"up": "pu"})


@pytest.mark.parametrize("state", ["Not responding", "DOWN (no ping)", "Outage resolved"])
def test_a_state_that_may_mean_down_is_not_dropped_silently(state):
    rows = table(f"host,start,end,state; a,@10,@14,DOWN; b,@11,@12,{state}")
    assert pasted(rows, report(rows, YEAR, columns={"state": "state"})["warning"]) == [0, 60]


@pytest.mark.parametrize(("check", "minutes"), [("disk", 240), ("ping", 120)])
def test_a_healthy_server_does_not_cut_short_faults_that_have_names(check, minutes):
    faults = f"@10,a,ping,DOWN; @11,a,{check},DOWN; @12,a,ping,OK; @14,a,{check},OK"
    rows = table(f"time,host,check,state; {faults}; @20,c,ping,OK; @21,c,ping,OK")
    assert report(rows, YEAR, servers=1, replicas=1)["minutes"] == minutes


@pytest.mark.parametrize(
    "names", ["db1:9100 db1:9187", "db1 db1.example.org", "db-01 db1", "https://db1/health db1", "10.0.0.1 10.0.0.1:80"]
)
def test_two_names_that_may_be_one_host_get_a_warning(names):
    assert "one host" in report([(name, 1, 5) for name in names.split()])["warning"]


@pytest.mark.parametrize("names", ["db1 db10", "db1.east db1.west", "10.0.1.11 10.0.11.1", "fe80::1:1 fe80::1:2"])
def test_different_hosts_get_no_warning(names):
    assert "warning" not in report([(name, 1, 5) for name in names.split()])


def test_every_row_can_count_whatever_the_present_status():
    rows = table("host,start,end,current_status; a,@10,@14,up; b,@11,@12,up; c,@20,,down")
    assert pasted(rows, refusal(rows, "both up and down")) == [60, 0]
    assert report(rows, YEAR, columns={"state": []})["minutes"] == 60


def test_a_listed_record_may_have_a_title():
    assert report([{"hosts": [{"title": "Store"}, {"title": "Queue"}], "start": 1, "end": 2}])["minutes"] == 60


def test_a_column_called_up_can_be_the_state():
    rows = table("time,instance,up; @10,a,0; @10,b,0; @11,a,1; @11,b,1")
    assert report(rows, YEAR, columns={"state": "up", "down": ["0"]})["minutes"] == 60
    assert 60 in pasted(rows, refusal(rows, "its end is a number"))


def test_a_header_with_another_delimiter_is_named(tmp_path):
    (tmp_path / "trace.tab").write_text("# id  node  start  end\n1\t7\t10\t20\n2\t8\t15\t30\n", "utf-8")
    refusal(tmp_path / "trace.tab", "different delimiters")


def test_a_name_that_is_made_of_other_names_is_one_server():
    lines = report([("Router", 1, 2), ("Home", 3, 4), ("Router Home", 5, 6)])
    assert lines["minutes"] == 0
    assert "counts as one server" in lines["warning"]


def test_a_list_of_intervals_that_also_reads_as_a_log_keeps_its_result():
    rows = table("time,host,event,duration; @10,a,Down,4h; @11,b,Down,1h; @12,b,Up,9h; @14,a,Up,7h")
    lines = report(rows, YEAR, columns={"state": "event"})
    assert (lines["minutes"], lines.get("warning")) == (60, None)
