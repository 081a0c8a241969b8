"""Recognize what a column holds by its heading. Each list of patterns goes from the most certain to the least."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import TypeVar

from distlib._reading.durations import words_of
from distlib._reading.quantities import SECONDS
from distlib._reading.times import ZONE

Key = TypeVar("Key")

_FILLER_WORDS = (
    "at on of the in time date datetime timestamp ts clock when utc gmt unix epoch iso yyyy mm dd hh ss actual went "
    "outage downtime incident event impact problem prob fault datum zeit uhrzeit heure fecha hora data de "
    "ausfall 故障"
)
_FILLERS = {*_FILLER_WORDS.split(), *SECONDS}
_CATEGORY = (  # A heading such as "server type" doesn't name a server.
    r"(?!(.* )?(type|kind|class|role|group|pool|model|os|version|size|count|total|number of|status|state|owner|team|"
    r"site|location|region|zone|rack)s?\b)"
)
_HOST = "(server|host|node|instance|machine|rechner|serveur|servidor|服务器|主机|节点|ホスト)"
_THING = "(service|monitor|device|component|resource|asset|target|system|entity|vm|ci|configuration item|fqdn|box)"
_FAILS = "down|offline|failed|failure|crash|crashed"
_STARTS = f"start(s|ed)?|begins?|began|from|since|onset|{_FAILS}|beginn|von|d[ée]but|in[ií]cio|(开始|開始|発生)\\w*"
_REPAIR = r".*\b(repair|mitigat|recover|reboot|restart|restor|ack|resol|fix|end|clos|updat)"

SERVER = ["server$", f"{_CATEGORY}.*{_HOST}s? ?(name|id)?s?$", f"{_CATEGORY}.*{_HOST}(?!type|group|count)"]
MAYBE_SERVER = f"{_CATEGORY}(.* )?{_THING}s?( ?(name|id))?$"
NO_SERVER = rf"(?!{_CATEGORY})|.*\b(id|number|no|ref|key|ticket|incident|case|sev|severity|priority|code|user|by)\b"
GROUP = "(.* )?(cluster|system|namespace|env|environment|rack|site|zone|region|dc|data ?cent(er|re))( name| id)?$"
REASON = r".*\b(reason|cause|category|note|comment|description|summary|title|message|detail)s?$"
STATE = "(.* )?(state|status|event|event type|zustand|statut|état|estado|\\w*状态|事件|状態)$"
VERDICT = f"{STATE}|(.* )?(severity|level|outcome|result)$"
FLAG = "(is |probe )?(?:(up|online|available|healthy|reachable|ready|success)|down|offline|outage)$"
FAULT = r".*\b(check|service|alert|alertname|alarm|trigger|problem|incident|fault|sensor|id|key|fingerprint)\b"
ZONES = "(time ?zone|tz|utc offset)$"
RESPONSE = r".*\b(ack|respon|detect|engage)"
DURATION = [
    "duration$",
    rf"(?!{RESPONSE})(.*(duration|dauer|durée|duración|时长|down ?time|\bto re(solve|pair|cover))|"
    r"(outage )?(length|elapsed|ttr|how long)|(outage |down )?(seconds|minutes|mins|hours)( down)?$)",
]

# These patterns apply to the `core` of a heading.
START = [
    f"(({_STARTS})( |$))+$",
    rf"(?!{_REPAIR}).*\b(start|begin)",
    rf"(?!{_REPAIR}).*\b({_FAILS}|detect|trigger|fired|occur|alert)",
    rf"(?!{_REPAIR}).*\b(creat|open|report|rais)",
    "$",
    r".*\b(start|begin)",
]
END = [
    f"(({_FAILS}) )?(end|ends|ended|to|until|ende|bis|fin|fim|(结束|恢复|終了|復旧)\\w*)$",
    "(came |back |service )*(up|online|back|restored|recovered|recovery|finish|finished|stop)$",
    r"(?!.*\b(start|begin|expected|estimated|planned|scheduled))(.*\b(end|resol|fixed|repaired|clear|mitigated|restor|recover))",
    r".*\b(end|closed|completed|restarted|rebooted)",
]
_OF_A_TIME = re.compile(
    f"{_STARTS}|ends?|ended|to|until|ende|bis|fin|fim|(结束|恢复|終了|復旧)\\w*|故障\\w*|up|online|back|came|stop(ped)?"
    "|(finish|detect|trigger|fir|occurr|creat|open|report|rais|resolv|restor|recover|fix|repair|clear|clos|mitigat|complet"
    "|restart|reboot|ack|acknowledg|announc|notifi|updat|modifi|assign|escalat|view|chang|logg|check|record)(e|ed|y|ion)?|resolution"
    "|first|last|alert|ticket|work|service|host|server|node|status|state|due|day|hour|custom|fields?|attributes"
    "|时间|日期"
)
"""The words that are understood in the heading of a time."""


def words(text: str) -> str:
    """Turn a heading or a state, such as TimeEnd or time_end, into 'time end'."""
    return " ".join(words_of(text))


def _label(heading: str) -> str:
    """Return the words of a heading, without any in brackets, and without the wrapper that Jira or an API adds."""
    return words(re.sub(r"\(.*\)", "", re.sub(r"^Custom field \((.*)\)$|^(?:attributes|fields)\.", r"\1", heading)))


def core(heading: str) -> str:
    """Return the words of a heading that say which time it holds, such as 'start' for 'Outage start time (UTC)'."""
    spaced = re.sub(
        r"\b(start|begin|end|stop|time|date|ausfall|故障)(time|date|from\b|to\b|beginn|ende|开始|结束|恢复)",
        r"\1 \2",
        _label(heading),
    )
    return " ".join(word for word in spaced.split() if word not in _FILLERS)


def zone_and_rest(heading: str) -> tuple[str, set[str]]:
    """Return the zone in the heading of a time, and the words in it that aren't understood."""
    zone = re.search(rf"(?<![A-Za-z\d]){ZONE}", heading)
    rest = re.sub("[()]", " ", heading.replace(zone[0], " ") if zone else heading)
    return zone[0] if zone else "", {word for word in core(rest).split() if not _OF_A_TIME.fullmatch(word)}


def fits(pattern: str, heading: str) -> bool:
    """Return whether the words of a heading begin with a pattern."""
    return bool(re.match(pattern, _label(heading)))


def best(patterns: Sequence[str], headings: Mapping[Key, str]) -> list[Key]:
    """Return the keys of the headings that fit the most certain pattern that any of them fits."""
    found = ([key for key, heading in headings.items() if fits(pattern, heading)] for pattern in patterns)
    return next(filter(None, found), [])
