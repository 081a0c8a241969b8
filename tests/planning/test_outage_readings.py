"""A list is read in silence if its plausible readings agree, and otherwise refused with a setting for each."""

from ast import literal_eval
from datetime import date

import pytest

from tests.planning.outage_lists import YEAR, report

HOURS = (0, 8766)


def table(text):
    """Return rows that are separated by semicolons, and in which @10 stands for ten o'clock on one day."""
    return [row.strip().split(",") for row in text.replace("@", "2025-03-01T").split(";")]


def period_of(rows):
    return YEAR if any("2025" in str(cell) for row in rows for cell in row) else HOURS


def offered(rows, cause, **settings):
    """Return the minutes that each offered setting gives, which must therefore leave nothing in doubt."""
    settings = {"period": period_of(rows)} | settings
    with pytest.raises(ValueError, match=cause) as error:
        report(rows, **settings)
    blocks = str(error.value).partition("of the same name:\n")[2].split("\n# or\n")
    offers = [dict(line.split(" = ", 1) for line in block.splitlines()) for block in blocks]
    return [report(rows, **settings | {key: literal_eval(o[key]) for key in o})["minutes"] for o in offers]


CLEAR = {
    "an earlier alert": ("host,first_alert,start,end; a,@08,@10,@14; b,@09,@11,@12", 60),
    "an earlier ticket": ("host,ticket_opened,outage_start,outage_end; a,@08,@10,@14; b,@09,@11,@12", 60),
    "a repair log": ("host,detected_at,repair_started,resolved_at; a,@02,@09,@10; b,@03,@10,@11", 420),
    "a failure and its repair": ("Server,Failure Time,Repair Start,Repair End; a,@02,@09,@10; b,@03,@10,@11", 420),
    "a reboot": ("host,crashed_at,reboot_started,up_at; a,@02,@09,@10; b,@03,@10,@11", 420),
    "a ticket that is closed later": ("host,down_at,restored_at,resolved_at; a,@10,@14,@20; b,@11,@12,@20", 60),
    "a restart beside the failure": ("node,failed_at,restarted_at,downtime_minutes; a,@10,@14,240; b,@11,@12,60", 60),
    "an end and a duration": ("host,resolved_at,duration; a,@12,10h; b,@04,1h", 60),
    "a description of the fix": ("host,start,resolved_at,resolved_description; a,@10,@14,2 disks; b,@11,@12,Fixed", 60),
    "a service": ("ticket,service,severity,opened_at,closed_at; T-1,auth,sev1,@10,@14; T-2,shop,sev2,@11,@12", 60),
    "German": (
        "Server,Beginn,Ende,Ursache; a,01.03.2025 10:00,01.03.2025 14:00,x; b,1.3.2025 9:00,1.3.2025 11:00,y",
        60,
    ),
    "no header, and the time first": ("@10,a,DOWN; @11,b,DOWN; @12,b,UP; @14,a,UP", 60),
    "one date for two times": ("date,host,from,to; 2025-03-01,a,23:00,02:00; 2025-03-02,b,01:00,04:00", 60),
    "a day after the twelfth": ("a,01/03/2025 9:00,14/03/2025 9:00; b,01/03/2025 9:00,02/03/2025 9:00", 1440),
    "either order of dates": ("a,01/03/2025 10:00,01/03/2025 14:00; b,01/03/2025 11:00,01/03/2025 12:00", 60),
    "a column of zones": ("host,start,end,tz; a,@10,@14,UTC; b,@14,@18,Europe/Berlin; c,@20,@21,-05:00", 60),
    "a spreadsheet's days": ("host,start,end,year; a,45700,45701,2025; b,45700.5,45702,2025", 720),
    "other durations": ("host,start,duration; a,@10,PT1H30M; b,@10,1 hour and 5 mins; c,@20,0", 65),
    "hours and minutes": ("host,start,duration (hh:mm); a,@10,2:00; b,@10,3:00", 120),
    "addresses": ("10.0.11.12,@10,@14; 10.0.11.13,@11,@12", 60),
    "reasons that are states": ("time,node,reason,by; 1,a,NotReady,x; 2,b,NotReady,x; 3,a,Ready,x; 4,b,Ready,x", 60),
    "a total": ("host,start,minutes; a,@10,240; b,@11,60; Total,,300; End of report", 60),
    "times of being up": (
        "host,start,end,status; a,@01,@10,OK; a,@10,@14,PROBLEM; b,@01,@11,OK; b,@11,@12,PROBLEM",
        60,
    ),
    "states with durations": ("time,host,event,duration; @10,a,Down,4h; @11,b,Down,1h; @12,b,Up,9h; @14,a,Up,7h", 60),
    "recoveries with durations": (
        "time,host,what,duration; @10,a,PROBLEM,; @11,b,PROBLEM,; @12,b,RECOVERY,1h; @14,a,RECOVERY,4h",
        60,
    ),
    "open and resolved problems": ("time,host,status,duration; @10,a,PROBLEM,4h; @11,b,RESOLVED,1h", 60),
    "a gauge called up": ("time,instance,up; @10,a,0; @10,b,0; @11,a,1; @11,b,1", 60),
    "an acknowledgement": ("time,host,state; @09,a,DOWN; @10,a,ACK; @11,b,DOWN; @14,a,UP; @15,b,UP", 180),
    "an old and a new state": ("time,host,old_state,new_state; 1,a,up,down; 2,b,up,down; 3,a,down,up; 4,b,down,up", 60),
    "reasons in a log": ("host,time,event,reason; a,1,down,failure; b,2,down,crash; a,3,up,repair; b,4,up,repair", 60),
    "a reminder": ("a,1,DOWN; a,2,DOWN; a,4,UP; b,3,DOWN; b,9,UP", 60),
    "periodic checks": ("a,0,UP; a,1,DOWN; a,2,DOWN; a,3,UP; a,4,UP; a,5,UP; b,2,DOWN; b,9,UP", 60),
    "named faults": (
        "time,host,check,state; 1,a,ping,DOWN; 2,a,disk,DOWN; 3,a,ping,OK; 5,a,disk,OK; 4,b,ping,DOWN; 9,b,ping,OK",
        60,
    ),
    "a named fault that lasts": (
        "time,host,check,state; 1,a,ping,DOWN; 2,a,disk,DOWN; 3,a,ping,OK; 4,b,ping,DOWN; 5,b,ping,OK",
        60,
    ),
    "an ongoing outage's age": ("host,start,end,status,duration; a,10,,Problem,2h; b,20,22,,", 120),
    "an ongoing outage twice": ("a,8700,; a,8700,; a,8,10; b,8720,8722", 120),
    "a start called down time": ("host,down_time,up_time; a,8700,; b,8720,8722", 120),
    "one outage that ends as the next begins": ("host,start,duration,cause; a,@10,2h,disk; a,@12,ongoing,power", 0),
    "an ongoing outage among longer ones": ("a,8000,; b,10,1000; c,8100,8101", 60),
    "an end without a date": ("host,start,end; a,@23:00,02:00; b,2025-03-02 01:00,04:00", 60),
    "French times of day": (
        "Serveur,Date,Heure de début,Heure de fin; a,13/03/2025,22h25,00h50; b,13/03/2025,23h00,01h00",
        110,
    ),
    "hours followed by minutes": ("host,start,how long; a,@10,1h30; b,@10,2h", 90),
    "days, hours and minutes": ("host,start,duration (dd:hh:mm); a,@10,01:02:30; b,@10,02:00:00", 1590),
    "days in another language": ("host,start,Dauer (TT:HH:MM); a,@10,01:02:30; b,@10,02:00:00", 1590),
    "days and hours": ("host,start,downtime (days:hours); a,@10,1:02; b,@10,2:00", 1560),
    "days down to seconds": ("host,start,duration d:hh:mm:ss; a,@10,1:02:30:00; b,@10,2:00:00:00", 1590),
    "no whole days": ("host,start,days,hours; a,@10,0,2; b,@10,0,3", 120),
    "one length in two units": ("host,start,days,hours; a,@10,1,24; b,@10,2,48", 1440),
    "a fraction of days": ("host,start,days,hours; a,@10,0.1,2; b,@10,0.2,5", 120),
    "another time in minutes": ("host,start,hours,response (min); a,@10,2,5; b,@10,3,9", 120),
    "a German unit": ("Rechner,Beginn,Dauer (Std.); a,@10,2; b,@10,3", 120),
    "Chinese dates and units": ("服务器,开始时间,时长(分钟); a,2025年2月3日 9:00,30; b,2025年2月3日 09:10,40", 20),
    "Japanese headings": ("ホスト名,発生日時,復旧日時,原因; a,@10,@14,x; b,@11,@12,y", 60),
    "a zone after a date with the year last": (
        "a,03/13/2025 09:00 EDT,03/13/2025 11:00 EDT; b,03/13/2025 14:00 UTC,03/13/2025 18:00 UTC",
        60,
    ),
    "an ambiguous zone in every row": ("a,@10:00 CST,@14:00 CST; b,@11:00 CST,@12:00 CST", 60),
    "Jira's custom fields": (
        "Created,Resolved,Custom field (Outage start),Custom field (Outage end),Custom field (Host);"
        "@12,@20,@10,@14,a; @12,@20,@11,@12,b",
        60,
    ),
    "an API's attributes": ("type,attributes.name,attributes.start,attributes.end; x,db1,@10,@14; x,db2,@11,@12", 60),
    "Pingdom's states": ("check,status,timefrom,timeto; db1,down,@10,@14; db1,up,@14,@20; db2,down,@11,@15", 180),
    "dates on which only one server fails": ("host,date,minutes; a,2025-03-01,30; b,2025-03-02,40", 0),
    "afternoons in Chinese": (
        "a,2025年2月3日 上午9:00,2025年2月3日 下午5:00; b,2025年2月3日 下午1:30,2025年2月3日 下午3:00",
        90,
    ),
    "a dot in the time of day": ("a,13.03.2025 09.10,13.03.2025 09.55; b,13.03.2025 09.20,13.03.2025 10.05", 35),
    "hours in a column of their own": ("host,date,time,minutes; a,2025-02-03,9am,80; b,2025-02-03,10am,45", 20),
    "a zone in the headings": ("host,start (PST),end (PST); a,@01,@09; b,@13Z,@15Z", 120),
    "an outage that lasts its only day": ("a,2025-06-01,2025-06-01; b,2025-06-01,2025-06-01", 1440),
    "a total in any language": ("host,start,hours; a,@10,4; b,@11,1; Yhteensä,,5", 60),
    "a total of hours and minutes": ("host,start,duration (hh:mm); a,@10,4:00; b,@11,1:00; Summe,,5:00", 60),
    "truncated durations": (
        "time,host,event,minutes; @10:00:00,a,Down,0; @10:00:50,a,Up,9; @10:00:00,b,Down,0; @10:00:50,b,Up,9",
        1,
    ),
    "compound headings": ("Server,Ausfallbeginn,Ausfallende,Dauer (Std.); a,@10,@14,4; b,@11,@11:58,1", 58),
    "dotted times beside a date": ("host,date,from,to; a,13.03.2025,09.10,09.55; b,13.03.2025,09.20,10.05", 35),
    "a Chinese list": ("db1、db2,1,3", 120),
    "different hosts": ("db1.east,1,3; db1.west,2,3; 10.0.1.11,5,6", 60),
    "two ports that never fail together": ("db1:9100,1,3; db1:9187,5,6; db2,2,4", 60),
    "a list of hosts": ("db[1-2],1,3", 120),
    "hosts of one kind": ("db1 db2,1,3; db2/db3,5,6", 180),
    "hosts that also fail alone": ("web1 db1,1,3; db1,5,6; web1,7,8", 120),
    "a name with spaces": ("Web Server 2,1,3; Orders DB,5,6", 0),
    "a name with a suffix": ("db1,1,3; db1-replica,2,4; db1_standby,5,6", 60),
    "a name with a prefix or a number": ("db1,1,3; old-db1,2,4; db1-replica2,5,6", 60),
    "a word with a suffix": ("shop,1,3; shop-replica,2,4; db1,5,6", 60),
    "a doubt outside the period": ("db1 web2,2024-03-01,2024-03-02; db1,@10,@12", 0),
}


@pytest.mark.parametrize(("text", "minutes"), CLEAR.values(), ids=CLEAR)
def test_a_list_with_one_plausible_result_needs_no_setting(text, minutes):
    assert report(table(text), period_of(table(text)))["minutes"] == minutes


DOUBTFUL = {
    "an earlier time": ("node,noticed,created,end; a,@08,@10,@12; b,@09,@11,@12", "'noticed' has times", [60, 180]),
    "the start of work": ("host,opened_at,work_start,resolved_at; a,@02,@09,@10; b,@03,@10,@11", "start", [0, 420]),
    "two ends": ("host,start,mitigated,resolved; a,@10,@12,@14; b,@11,@13,@15", "The end could be", [60, 180]),
    "a restart": ("server,restarted,duration; a,@12,10h; b,@04,1h", "end or its start", [60, 0]),
    "only recoveries": ("time,host,event,duration; @12,a,up,10h; @04,b,up,1h", "start or its end", [0, 60]),
    "another end": ("host,start,restored,closed; a,@10,,@11; b,@20,@22,@23", "Row 2 has no end", [120, 0]),
    "an unknown end": ("a,10,N/A; b,20,22", "Row 1 has no end", [120, 0]),
    "a shorter duration": ("host,start,closed,minutes; a,@10,@20,60; b,@10,@20,90", "Row 2: the duration", [600, 60]),
    "no unit": ("host,start,duration; a,@10,60; b,@10,120", "Row 2: The duration '60' has no unit", [1, 60, 3600]),
    "hours or minutes": ("host,start,duration; a,@10,2:00; b,@10,3:00", "no unit", [120, 2]),
    "a length in parts": ("host,start,days,hours; a,@10,1,2; b,@10,2,3", "sum of the columns", [1560, 120]),
    "parts in German": ("Rechner,Beginn,Tage,Dauer (Std.); a,@10,1,2; b,@10,2,3", "sum of the columns", [1560, 120]),
    "minutes beside hours": ("host,start,hours,min; a,@10,1,30; b,@10,2,", "sum of the columns", [90, 60]),
    "days beside a clock": ("host,start,duration,days; a,@10,2:00:00,1; b,@10,3:00:00,1", "sum of", [1560, 120]),
    "parts with short headings": ("host,start,d,h; a,@10,1,2; b,@10,2,1", "No heading", [1560, 1440, 60]),
    "days before hours": ("host,start,total days,hours; a,@10,1,2; b,@10,2,3", "sum of", [1560, 120]),
    "one heading for two columns": ("host,start,duration,; a,@10,1d,2h; b,@10,2d,3h", "sum of", [1560, 1440]),
    "a column without a heading": (",service,start,end; ash,shop,@10,@14; elm,shop,@11,@12", "server could", [0, 60]),
    "an unknown server": ("what,start,end,where; a,@10,@14,x; b,@11,@12,x", "The server could be", [60, 0]),
    "the order of dates": (
        "a,1/2/2025 9:00,2/2/2025 9:00; b,1/2/2025 9:00,2/2/2025 9:00",
        "Row 1: .*day or the month",
        [1440, 44_640],
    ),
    "mixed zones": ("a,@10,@14; b,@14+02:00,@15+02:00", "Row 1 has a time without a zone", [60, 0]),
    "days": ("a,10,11; b,10,11; a,40,41; b,40,41; a,70,71; b,70,71", "may be days", [180, 4320]),
    "days by their heading": ("host,start_day,end_day; a,10,11; b,10,11", "period may be in hours", [60, 1440]),
    "a present status": ("host,start,end,current_status; a,@10,@14,up; b,@11,@12,up; c,@20,,down", "Row 2", [60, 0]),
    "OK beside an end": ("host,start,end,check; a,@10,@14,FAILED; b,@11,@12,OK", "Row 3: the column 'check'", [60, 0]),
    "a flag": ("host,start,end,online; a,@10,@14,0; b,@11,@12,1", "'online'", [60, 0]),
    "a false alarm": ("host,start,end,status; a,@10,@14,closed; b,@11,@12,False alarm", "Row 3", [60, 0]),
    "states in any language": (
        "host,start,end,lage; a,@10,@12,aus; a,@12,@20,an; b,@11,@13,aus; b,@13,@20,an",
        "'lage'",
        [540, 420, 60],
    ),
    "a log of numbers": ("host,time,event; a,1,0; b,2,0; a,3,1; b,8765,1", "'0', '1' means down or up", [60, 60]),
    "an unknown state": ("a,1,DOWN; a,4,UP; b,0,UP; b,2,Draining; b,3,UP", "Row 4: .*'Draining'", [0, 0, 60]),
    "overlapping faults": (
        "a,0,down; a,1,down; a,2,up; a,20,up; b,5,down; b,15,up; c,5,up; c,29,up",
        "Row 2: 'a' fails again",
        [0, 600],
    ),
    "a lost recovery": ("a,10,down; a,900,down; a,901,up; b,500,down; b,501,up", "Row 2: 'a' fails again", [60, 0]),
    "a first recovery": ("a,5,resolved; b,2,firing; b,9,resolved", "Row 1: 'a' recovers without", [0, 180]),
    "a later outage": ("a,10,; a,8000,8001; b,20,22", "Row 1 has no end, but row 2", [120, 0]),
    "an old open ticket": ("host,start,end,status; a,10,,Open; b,20,22,", "Row 2 .*age of 365 days", [120, 0]),
    "one mistyped end": (
        "host,start,end,minutes; a,@10,@11,60; b,@12,@23,60; c,@20,@21,60",
        "Row 3: the duration contradicts",
        [60, 0],
    ),
    "an ambiguous zone": ("a,@10:00 CST,@14:00 CST; b,@16:00Z,@17:00Z", "Row 1: CST is the name", [60, 0]),
    "durations under an unknown heading": ("when,host,lost,why; @10,a,2h,x; @11,b,3h,y", "No heading", [60]),
    "a duration or a time of day": (
        "host,start,recovery time; a,@10:00,04:00:00; b,@11:00,01:00:00",
        "No heading",
        [60, 840],
    ),
    "tickets without servers": ("Vorgang,start,end,note; T-1,@10,@14,x; T-2,@11,@12,y", "The server could be", [60]),
    "a closed outage": ("host,start,end,status; a,10,,Closed; b,20,22,", "Row 2 has no end", [120, 0]),
    "a duration without an end": ("host,start,end,duration; a,10,,11h; b,20,22,2h", "no end", [120, 0, 60]),
    "whole days": ("a,2025-06-01,2025-06-02; b,2025-06-01,2025-06-03", "'last_day'", [1440, 2880]),
    "an unknown status": ("host,start,end,status; a,@10,@14,closed; b,@11,@12,zebra", "'zebra'", [60, 0]),
    "an unknown word beside a state": ("host,start,end,x; a,@10,@14,down; b,@11,@12,nearly down", "Row 3", [60, 0]),
    "one unknown status for all": ("host,start,end,severity; a,@10,@14,zebra; b,@11,@12,zebra", "Delete", [60]),
    "a second column of states": (
        "host,time,state,level; a,1,down,major; b,2,down,zebra; a,3,up,x; b,3,up,x",
        "Row 3: the column 'level' says 'zebra',",
        [60],
    ),
    "an unknown word in a heading": ("host,start (Oslo),end; a,@10,@14; b,@11,@12", "'oslo'", [60]),
    "an unknown type": ("host,start,end,type; a,@10,@14,hardware; b,@11,@12,degraded", "'degraded'", [60, 0]),
    "a word among numbered names": ("both,1,3; db3,5,6; db4,7,8", "'both' may be one server or several", [0]),
    "local times": ("host,start (local),end (local); a,@10,@14; b,@11,@12", "column 'timezone'", [60]),
    "a lesser severity": ("host,start,end,severity; a,@10,@14,Disaster; b,@11,@12,Average", "'Average'", [60, 0]),
    "a server in a description": (
        "service,description,start,end; Shop,Host db1 is down,@10,@14; Shop,Host db2 is down,@11,@12",
        "'service' or 'description'",
        [0, 60],
    ),
    "UTC beside no zone": ("a,@10,@14; b,@11Z,@12Z", "without a zone", [60, 60]),
    "a phrase among words": ("db1,1,3; db2,5,6; Every database,1,3", "List several with commas", [120]),
    "a name within a name": ("db1,5,6; db2,7,8; db1和db2,1,3", "List several with commas", [0]),
    "two names with a hyphen": ("db1,5,6; web2,7,8; web1-db1,1,3", "List several with commas", [0]),
    "two ports": ("db1:9100,1,5; DB1:9187,1,5", "Row 2: 'db1:9100' and 'db1:9187' may be one host", [240, 0]),
    "a domain": ("db1,1,5; db1.example.org,1,5", "one host", [240, 0]),
    "a leading zero": ("db-01,1,5; db1,1,5", "one host", [240, 0]),
    "a range": ("node01-node03,1,3", "Row 1: 'node01-node03' may be one server or several", [0, 120]),
    "a slash": ("web1/db1,1,3; db2,5,6", "one server or several", [0, 120]),
    "a space": ("db1.example.org mail.example.org,1,3", "one server or several", [0, 120]),
    "a conjunction": ("ash and elm,1,3", "one server or several", [0, 120]),
    "two clusters": ("cluster,node,start,end; east,n1,@10,@14; west,n1,@11,@12", "Row 2: 'n1' occurs", [0, 60]),
    "two columns of hosts": ("Host 1,Host 2,start,end; db1,db2,@10,@11", "any of the columns", [0, 0, 60]),
}


@pytest.mark.parametrize(("text", "cause", "minutes"), DOUBTFUL.values(), ids=DOUBTFUL)
def test_a_doubt_that_changes_the_result_is_refused_with_a_setting_for_each_reading(text, cause, minutes):
    assert offered(table(text), cause) == minutes


@pytest.mark.parametrize("start", ["2025-12-31 10:00", "2025-12-30 23:00"])
@pytest.mark.parametrize("last", ["2025-12-31", date(2025, 12, 31), "31 Dec 2025"])
def test_an_outage_on_the_date_that_ends_the_period_is_asked_about(start, last):
    rows = table(f"a,@10,@11; a,{start},2025-12-31 12:00; b,2025-12-31 11:00,2025-12-31 13:00")
    assert offered(rows, "Row 2 has an outage on", period=("2025-01-01", last)) == [0, 60]


def test_the_last_day_is_not_included_just_because_it_has_the_only_outages():
    rows = table("a,2025-12-31 10:00,2025-12-31 12:00; b,2025-12-31 11:00,2025-12-31 13:00")
    assert offered(rows, "Row 1 has an outage on", period=("2025-01-01", "2025-12-31")) == [60]


@pytest.mark.parametrize(("last", "end"), [("2025-03-02", ""), ("2025-03-02", "2025-03-02 00:00")])
def test_an_outage_without_a_time_on_the_last_day_leaves_no_doubt(last, end):
    rows = table(f"host,start,end,state; a,@10,{end},down; b,@11,{end},down")
    assert report(rows, ("2025-03-01", last)) == report(rows, ("2025-03-01", f"{last} 00:00"))


def test_an_outage_over_new_year_leaves_no_doubt_about_a_period_of_whole_months():
    rows = [(name, "2025-12-31 23:00", "2026-01-01 05:00") for name in "ab"]
    assert report(rows, ("2025-01-01", "2026-01-01"))["minutes"] == 60


def test_a_description_is_not_read_as_a_state():
    rows = table("host,start,end,description; a,@10,@14,High CPU; b,@11,@12,Backup OK")
    assert report(rows, YEAR)["minutes"] == 60


def test_independent_doubts_are_reported_together_and_each_is_asked_once():
    rows = table("db1:80,1,3; db1:81,1,3; db2,10,; db2,3000,3001; db1:80,20,24")
    with pytest.raises(ValueError, match=r"(?s)may be one host.*Row 3 has no end") as error:
        report(rows)
    assert str(error.value).count("columns = ") == 2 + 2
    assert offered(rows, "Row 3 has no end", columns={"same_host": []}) == [360, 120]


def test_an_offer_keeps_the_settings_that_were_given():
    rows = table("what,since,for; a:1,@10,90; a:2,@10,90")
    assert offered(rows, "one host", columns={"server": 1, "start": 2, "duration": 3, "unit": "min"}) == [90, 0]


@pytest.mark.parametrize(("down", "up"), [("PROBLEM", "RECOVERY"), ("Down", "Up"), (0, 1), ("Störung", "Behoben")])
@pytest.mark.parametrize(("before", "after"), [("", "2h"), ("2h", "")])
def test_recoveries_with_a_column_of_durations_are_not_outages(down, up, before, after):
    events = [f"@10,{host},{down},{before}; @12,{host},{up},{after}" for host in "ab"]
    rows = table(";".join(["time,host,what,duration", *events]))
    if down in (0, "Störung"):
        assert 120 in offered(rows, "may be no outages", columns={"empty_end": "ongoing"})
    else:
        assert report(rows, YEAR)["minutes"] == 120


@pytest.mark.parametrize("cell", ["Orders DB, primary", "db1, rack4", "db1.example.org, 10.0.0.1"])
def test_a_comma_may_be_part_of_a_name(cell):
    assert offered([(cell, 1, 3), ("db9", 5, 6)], "one server or several") == [120, 0]


@pytest.mark.parametrize("cell", ["db1, db2", "web1, cache1", "i-0a1b, i-0f9e", "db1.example.org, mail.example.org"])
def test_a_comma_between_hosts_separates_them(cell):
    assert report([(cell, 1, 3), ("db9", 5, 6)])["minutes"] == 120


@pytest.mark.parametrize("name", ["db1 (old, rack 2)", "db1 [a (b, c), d]", "(eu, west) db1 (a; b)", "db1 {a b, c}"])
def test_a_name_is_never_split_within_brackets(name):
    assert report([(name, 1, 3)])["servers"] == name


def test_a_reading_that_needs_a_larger_fleet_is_not_offered():
    assert offered([(f"{name}, Ltd", 1, 3) for name in ("Ash", "Elm", "Oak")], "name 4 servers") == [120]


def test_two_columns_may_be_one_name_or_a_server_each():
    assert offered(table("primary,standby,start,end; ash,elm,1,3"), "'joined'", columns={"server": [1, 2]}) == [0, 120]


@pytest.mark.parametrize("state", ["DOWN (no ping)", "Outage resolved"])
def test_a_state_that_may_mean_down_is_not_dropped(state):
    rows = table(f"host,start,end,state; a,@10,@14,DOWN; b,@11,@12,{state}")
    assert offered(rows, "means down or up", columns={"state": "state"}) == [0, 60]


@pytest.mark.parametrize(
    "column",
    [
        "severity critical high major",
        "cause crash repair disk",
        "note down OK warning",
        "planned yes no no",
        "status firing closed closed",
        "acknowledged_at @11 @12 @21",
        "announced_at @08 @09 @09",
    ],
)
@pytest.mark.parametrize("ends", ["end @14 @12 @22", "duration 4h 1h 2h"])
def test_another_column_needs_no_setting(column, ends):
    rows = table("host,start; a,@10; b,@11; a,@20")
    for cells in (ends, column):
        rows = [[*row, *cell] for row, cell in zip(rows, table(cells.replace(" ", ";")), strict=True)]
    assert report(rows, YEAR)["minutes"] == 60


@pytest.mark.parametrize("step", [1, -1])
def test_a_healthy_server_does_not_reorder_simultaneous_events(step):
    rows = table("a,10,DOWN; a,10,UP; a,12,DOWN; a,13,UP; c,0,UP")[::step]
    assert report(rows, servers=1, replicas=1)["minutes"] == 60


def test_a_counter_of_attempts_does_not_name_faults():
    rows = table("time,host,state,attempt; 1,a,DOWN,1; 2,a,DOWN,2; 3,a,UP,1; 4,a,UP,2")
    assert offered(rows, "fails again", servers=1, replicas=1) == [120, 180]


@pytest.mark.parametrize(
    "events",
    ["a,1,DOWN; a.org,4,UP", "a,1,DOWN; a.org,0,UP; a,2,DOWN; a.org,2,UP; a,4,UP; a.org,4,UP"],
    ids=["renamed while down", "one of two checks fails"],
)
def test_a_host_is_down_until_the_fault_under_any_of_its_names_ends(events):
    assert report(table(events), servers=1, replicas=1, columns={"same_host": [["A", "a.org"]]})["minutes"] == 180


def test_only_an_outage_that_seems_to_be_over_is_skipped_as_forgotten():
    lines = report(table("a,10,; a,20,30; b,100,110; a,8760,; c,8765,"), columns={"empty_end": "forgotten"})
    assert (lines["minutes"], lines["skipped without an end"]) == (60, "1, such as row 1")


@pytest.mark.parametrize(
    ("columns", "cause"),
    [
        ({"names": "comma"}, "one of"),
        ({"names": ["whole", "spaces"]}, "one of"),
        ({"names": [["whole"]]}, "one of"),
        ({"empty_end": True}, "one of"),
        ({"same_host": ["db1", "db2"]}, "lists of names"),
        ({"same_host": [["a", "b"], ["b", "c"]]}, "two groups"),
        ({"same_host": [["db1", "ordres"]]}, "row 2 spells it 'orders'"),
        ({"down": "DOWN", "up": []}, "server is up"),
        ({"down": "DOWN", "up": ["UP", "down"]}, "both 'down' and 'up'"),
    ],
)
def test_a_setting_that_makes_no_sense_is_refused(columns, cause):
    with pytest.raises(ValueError, match=cause):
        report(table("time,host,state; 1,orders,DOWN; 2,orders,UP"), columns=columns)
