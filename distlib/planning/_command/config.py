"""Read a deployment file. The format is described in the book's page on the planning command."""

from __future__ import annotations

import unicodedata
from pathlib import Path

from distlib._reading.quantities import SECONDS
from distlib._reading.wording import shortened
from distlib.planning import _places, _units
from distlib.planning._command import rates, toml
from distlib.planning._command.files import InputError
from distlib.planning._command.outages.settings import replay_table
from distlib.planning._command.report import SYSTEMS, UNMODELLED, Plan, quorum_problem
from distlib.planning._command.round_trips import (
    SETTINGS,
    RoundTrips,
    read_round_trips,
    short_duration,
    varying_duration,
)
from distlib.planning._command.toml import Entry
from distlib.planning._command.withheld import Withheld, misspelt_domains, undeclared_witnesses, unnamed_system
from distlib.planning._network import Duration
from distlib.planning._wording import suggestion
from distlib.planning.availability import Failures
from distlib.planning.deployment import Deployment
from distlib.planning.latency import Latency, mixture
from distlib.planning.queueing import _MAX_UTILIZATION
from distlib.planning.quorums import at_least

VERSION = 1
MAX_REPLICAS = 50
MAX_CLIENTS = 20

_SETTINGS = (
    "version",
    "name",
    "protocol",
    "replicas",
    "distinct_places",
    "witnesses",
    "leader",
    "leader_saves_first",
    "synchronous_commit",
    "failover",
    "clients",
    "endpoints",
    "disk",
    "disk_stalls",
)
_ONLY_FOR = {
    "witnesses": ("raft", "consul", "postgresql"),
    "endpoints": ("etcd",),
    "synchronous_commit": ("postgresql",),
}
"""The settings that only some protocols have."""
_TABLES = ("quorums", "failures", "round_trips", "load", "outages")
_LEVELS = {
    1: {"node": "*"},
    2: {"region": "*", "zone": "*", "node": "*/*"},
    3: {"region": "*", "zone": "*/*", "node": "*/*/*"},
    4: {"region": "*", "zone": "*/*", "rack": "*/*/*", "node": "*/*/*/*"},
}
"""The wildcard for each kind of failure domain, by the number of parts in a replica's path."""
_RESERVED = (*_LEVELS[4], "all", *SETTINGS)


def read_plan(path: Path) -> Plan:
    """Return the plan that a TOML file describes, or raise a ValueError that points to a mistake in that file.

    A doubt, or a mistake in another file that this one names, only withholds the figures that depend on it.
    """
    root = _load_toml(path)
    settings = _settings(root)
    replicas = _replicas(root.require("replicas", '["east/a/1", "east/b/1", "east/c/1"]'))
    names = list(replicas)
    protocol = _protocol(settings)
    has_leader, has_downtime = protocol != "leaderless", protocol not in UNMODELLED
    witnesses = _witnesses(settings.get("witnesses"), names)
    holders = [name for name in names if name not in witnesses]
    write, read = _quorum_sizes(settings.get("quorums"), len(names), len(witnesses), protocol)
    if has_downtime and "failures" not in settings:
        raise root.error(
            'The failure rates are missing. Add [failures.node] with availability = "99.9 %" and mttr = "1 h".'
        )
    outages = _outages(settings["failures"], names) if "failures" in settings else {}
    failover = _failover(root.require("failover", '"10 s"')) if has_leader and has_downtime else 0.0
    withheld = [] if has_downtime else [Withheld(("downtime", "replay"), UNMODELLED[protocol], is_doubt=False)]

    clients: dict[str, Entry] = {}
    disk: Duration = 0.0
    round_trips = RoundTrips({}, {}, [], [])
    if table := settings.get("round_trips"):
        clients = {name.partition("/")[0]: entry for name, entry in replicas.items()}
        if "clients" in settings:
            clients = _place_list(settings["clients"], MAX_CLIENTS)
        elif len(clients) > MAX_CLIENTS:
            raise table.error(f"The limit is {MAX_CLIENTS} client regions. List the ones that matter in `clients`.")
        try:
            round_trips = read_round_trips(table, replicas, clients)
        except InputError as error:
            if error.path == path:
                raise
            round_trips.doubts.append(error)
        if protocol != "kafka" or "disk" in settings:  # By default, Kafka doesn't wait for an fsync.
            disk = varying_duration(root.require("disk", '"2 ms"'), "A disk write")
        if "disk_stalls" in settings:
            disk = _stalling(disk, settings["disk_stalls"])
        if has_leader:
            root.require("leader", f'"{holders[0]}"')
    for key in ("clients", "endpoints", "disk", "disk_stalls", "load"):
        if key in settings and not table:
            raise settings[key].error(
                f"`{key}` is used to predict latency, but the round-trip times are missing. Add a [round_trips] table."
            )

    leader = _leader(settings["leader"], names, witnesses) if "leader" in settings else ""
    saves_first = _saves_first(settings.get("leader_saves_first"), protocol)
    throughput, service_times = _load(settings.get("load"))
    is_asynchronous = leader and write == 1 and not has_downtime
    deployment = Deployment(
        names,
        outages=outages,
        delays=round_trips.delays,
        disks={"": disk} if _followers_flush(settings.get("synchronous_commit")) else {"": 0.0, leader: disk},
        write=at_least(write, [leader] if is_asynchronous else holders),
        read=at_least(read, names),
        service_times=service_times,
        clients=list(clients),
    )
    timed = _places.all_domains(place for pair in round_trips.delays for place in pair)
    withheld += misspelt_domains(replicas, _distinct_places(settings, outages), timed)
    withheld += [Withheld(("latency",), str(error)) for error in round_trips.doubts]
    if protocol in _ONLY_FOR["witnesses"] and "witnesses" not in settings:
        withheld += undeclared_witnesses(replicas, leader)
    if protocol == "raft":
        withheld += unnamed_system(settings, len(holders), "disk" in settings and disk == 0)
    replay = None
    if has_downtime and (recorded := settings.get("outages")):
        try:
            replay = replay_table(recorded, len(holders), write)
        except InputError as error:
            withheld.append(Withheld(("replay",), str(error)))
    ignored = [] if has_downtime else [key for key in ("failover", "failures", "outages") if key in settings]
    present = {"downtime": True, "latency": bool(clients), "replay": "outages" in settings}
    return Plan(
        name=settings["name"].string() if "name" in settings else path.stem,
        deployment=deployment,
        protocol=protocol,
        leader=leader,
        witnesses=witnesses,
        endpoints=_some_replicas(settings.get("endpoints"), names, "endpoint"),
        failover_seconds=failover,
        throughput=throughput,
        assumptions=tuple(_infallible_levels(names, outages)),
        round_trips=round_trips.used,
        unused=(*ignored, *round_trips.unused),
        leader_saves_first=saves_first,
        replay=replay,
        withheld=tuple(each._replace(figures=tuple(filter(present.get, each.figures))) for each in withheld),
    )


def _load_toml(path: Path) -> Entry:
    try:
        return toml.load(path)
    except InputError:
        if path.is_file() and path.suffix.lower() in (".csv", ".tsv", ".json", ".jsonl"):
            advice = f'If it lists outages, name it in a deployment file, as file = "{path.name}" under [outages].'
            raise InputError(path, f"This isn't a deployment file in TOML. {advice}") from None
        raise


def _settings(root: Entry) -> dict[str, Entry]:
    """Return the top-level entries. The version is checked first, since a later format may have other keys."""
    version = root.table().get("version")
    if version and str(version.value) != str(VERSION):
        raise version.error(
            f"This release reads version {VERSION} of the file format, but the file has version "
            f"{shortened(repr(version.value))}. Upgrade the package, or write version = {VERSION}."
        )
    settings = root.table((*_SETTINGS, *_TABLES))
    tables = [entry for key, entry in settings.items() if key in _TABLES]
    tables += settings["failures"].table().values() if "failures" in settings else ()
    for table in tables:
        for key, entry in table.table().items() if isinstance(table.value, dict) else ():
            if key == "disk_stalls" or (key in _SETTINGS and not isinstance(entry.value, dict)):
                raise entry.error(f"`{key}` doesn't belong to [{table.name}]. Move this line above the first [table].")
    return settings


def _place_list(array: Entry, limit: int) -> dict[str, Entry]:
    if isinstance(array.value, list) and len(array.value) > limit:
        raise array.error(f"`{array.name}` has {len(array.value):,} entries, but the limit is {limit}. List fewer.")
    places: dict[str, Entry] = {}
    for entry in array.items('["east/a/1", "west/a/1"]' if array.name == "replicas" else '["east", "west"]'):
        name = _path(entry.string())
        parts = name.split("/")
        if "" in parts or set(name) & set("*,\\") or len(parts) > max(_LEVELS) or len(name) > 100:
            raise entry.error(
                f"{shortened(name)!r} isn't a valid place. Write up to four names separated by slashes, such as "
                '"east/a/1", with at most 100 characters and no asterisks, commas or backslashes.'
            )
        if parts[0] in _RESERVED:
            raise entry.error(f"{parts[0]!r} is the name of a setting, so it can't be a place. Choose another name.")
        if name in places:
            raise entry.error(f"`{array.name}` lists {name!r} twice. Rename or remove one of the two.")
        places[name] = entry
    return places


def _path(written: str) -> str:
    return "/".join(part.strip() for part in unicodedata.normalize("NFC", written).split("/"))


def _replicas(array: Entry) -> dict[str, Entry]:
    replicas = _place_list(array, MAX_REPLICAS)
    first = next(iter(replicas))
    spellings: dict[str, str] = {}
    for name, entry in replicas.items():
        if name.count("/") != first.count("/"):
            raise entry.error(
                f"{name!r} and {first!r} have different numbers of parts. Give every replica the same levels."
            )
        for domain in reversed(_places.domains(name)):
            if (earlier := spellings.setdefault(domain.casefold(), domain)) != domain:
                raise entry.error(f"{domain!r} differs from an earlier place only in case. Did you mean {earlier!r}?")
    return replicas


def _distinct_places(settings: dict[str, Entry], outages: dict[str, Failures]) -> list[str]:
    """Return the places that the file declares to be distinct, or gives failures of their own."""
    declared = _place_list(settings["distinct_places"], MAX_REPLICAS) if "distinct_places" in settings else {}
    return [*declared, *(place for place in outages if "*" not in place)]


def _infallible_levels(replicas: list[str], outages: dict[str, Failures]) -> list[str]:
    """Return a note if some domains have no failure rates, since the downtime then omits their outages."""
    kinds = {wildcard: kind for kind, wildcard in _LEVELS[replicas[0].count("/") + 1].items()}
    uncovered = {_places.pattern(domain) for domain in _places.all_domains(replicas) if domain not in outages}
    tables = [f"[failures.{kind}]" for wildcard, kind in kinds.items() if wildcard in uncovered - outages.keys()]
    if not tables:
        return []
    return [
        "Some places have no failure rates, so the downtime assumes that they never fail. "
        f"To include their outages, add {' and '.join(tables)}."
    ]


def _protocol(settings: dict[str, Entry]) -> str:
    protocol = settings["protocol"].string().lower() if "protocol" in settings else "raft"
    if protocol not in SYSTEMS:
        advice = suggestion(protocol, SYSTEMS)
        raise settings["protocol"].error(f"There is no model of the protocol {shortened(protocol)!r}. {advice}")
    for key in ("leader", "failover", "load"):
        if protocol == "leaderless" and key in settings:
            raise settings[key].error(f'`{key}` applies only to a service with a leader. Remove it, or use "raft".')
    for key, protocols in _ONLY_FOR.items():
        if key in settings and protocol not in protocols:
            choices = " or ".join(f'"{each}"' for each in protocols)
            raise settings[key].error(
                f"`{key}` applies only to protocol = {choices}. Remove it, or change the protocol."
            )
    return protocol


def _saves_first(entry: Entry | None, protocol: str) -> bool:
    usual = protocol in ("consul", "postgresql")
    if entry and not isinstance(entry.value, bool):
        raise entry.error("`leader_saves_first` must be true or false, without quotes.")
    if entry and entry.value != usual and protocol != "raft":
        raise entry.error(f'protocol = "{protocol}" already says when the leader saves. Remove this line.')
    return bool(entry.value) if entry else usual


def _followers_flush(synchronous_commit: Entry | None) -> bool:
    level = synchronous_commit.string().lower() if synchronous_commit else "on"
    if synchronous_commit and level not in ("on", "remote_write"):
        raise synchronous_commit.error(
            '`synchronous_commit` must be "on" or "remote_write". For remote_apply, "on" gives a lower bound. '
            "For a commit that waits for no standby, remove this line and put write = 1 under [quorums]."
        )
    return level == "on"


def _replica(entry: Entry, replicas: list[str], role: str) -> str:
    name = _path(entry.string())
    if name not in replicas:
        raise entry.error(f"The {role} {shortened(name)!r} isn't one of the replicas. {suggestion(name, replicas)}")
    return name


def _some_replicas(array: Entry | None, replicas: list[str], role: str) -> tuple[str, ...]:
    entries = array.items(f'["{replicas[-1]}"]') if array and array.value != [] else []
    return tuple(dict.fromkeys(_replica(entry, replicas, role) for entry in entries))


def _witnesses(array: Entry | None, replicas: list[str]) -> tuple[str, ...]:
    witnesses = _some_replicas(array, replicas, "witness")
    if array and 2 * len(witnesses) >= len(replicas):
        raise array.error(
            "The replicas that store data must form a majority, or no write can reach one. "
            f"Of {len(replicas)} replicas, at most {(len(replicas) - 1) // 2} can be witnesses."
        )
    return witnesses


def _leader(entry: Entry, replicas: list[str], witnesses: tuple[str, ...]) -> str:
    name = _replica(entry, replicas, "leader")
    if name in witnesses:
        raise entry.error(f"{name!r} is a witness, which has no data and can't lead. Choose another leader.")
    return name


def _failover(entry: Entry) -> float:
    seconds = entry.parsed(_units.seconds, "s")
    if seconds > SECONDS["day"]:
        raise entry.error("The failover time must be at most one day. Check its unit.")
    return seconds


def _quorum_sizes(table: Entry | None, replicas: int, witnesses: int, protocol: str) -> tuple[int, int]:
    """Return the sizes of the write quorum and the read quorum."""
    entries = table.table(("write", "read")) if table else {}
    majority = replicas // 2 + 1
    sizes = {"write": replicas if protocol == "kafka" else majority, "read": majority}
    for key, entry in entries.items():
        written = str(entry.value).strip().lower()
        most = replicas - witnesses if key == "write" else replicas
        choices = {"majority": majority, "quorum": majority, "all": most}
        choices |= {str(size): size for size in range(1, most + 1)}
        choices |= dict(zip(("one", "two", "three"), range(1, most + 1), strict=False))
        if "local" in written:
            raise entry.error(
                f"A quorum here is counted over all the replicas, so {shortened(repr(entry.value))} isn't supported. "
                'To model a local quorum, list only the replicas of one data centre and write "majority".'
            )
        if written not in choices:
            raise entry.error(
                f'The {key} quorum is {shortened(repr(entry.value))}, but it must be "majority", "all" or a whole '
                f"number from 1 to {most}, the number of replicas{' that store data' * (most < replicas)}."
            )
        if protocol == "etcd" and choices[written] != majority:
            raise entry.error('etcd always uses a majority. Remove this line, or use protocol = "raft".')
        if protocol == "kafka" and key == "write" and choices[written] not in (1, replicas):
            raise entry.error(
                'Kafka waits for every in-sync replica, whatever min.insync.replicas is. Write "all", or 1 for acks=1.'
            )
        sizes[key] = choices[written]
    if protocol in UNMODELLED:
        return sizes["write"], sizes["read"]
    if protocol != "leaderless" and (problem := quorum_problem(replicas, sizes["write"], sizes["read"])):
        other = (
            'If this isn\'t Raft, set protocol = "postgresql" or "kafka", where write = 1 is asynchronous replication.'
        )
        raise entries[min(entries, key=sizes.__getitem__)].error(f"{problem} {other}")
    if witnesses and sizes["read"] > sizes["write"]:
        raise entries["read"].error(
            "With witnesses, the election quorum can't be larger than the write quorum. Use majorities for both."
        )
    return sizes["write"], sizes["read"]


def _outages(table: Entry, replicas: list[str]) -> dict[str, Failures]:
    levels = _LEVELS[replicas[0].count("/") + 1] | {"all": ""}
    places = [place for place in _places.all_domains(replicas) if place]
    outages: dict[str, Failures] = {}
    for key, entry in table.table().items():
        name = _path(key)
        if name in _LEVELS[4] and name not in levels:
            example = "east/a/rack-1/1" if name == "rack" else "east/a/1"
            other = "use [failures.zone] for the part before the node" if "zone" in levels else "remove this table"
            raise entry.error(f'The replicas\' paths have no {name}. Write them like "{example}", or {other}.')
        if name in ("availability", "mttf", "mttr"):
            raise entry.error("This setting doesn't say what fails. Put it in a table such as [failures.node].")
        if name not in levels and name not in places:
            advice = suggestion(name, [*levels, *places])
            raise entry.error(
                f"{shortened(name)!r} is neither a kind of failure domain nor a place with replicas. {advice}"
            )
        if levels.get(name, name) in outages:
            raise entry.error(
                f"In a path such as {replicas[0]!r}, the zone and the region are the same place. Remove one of the two "
                'tables, or write the paths like "east/a/1".'
            )
        outages[levels.get(name, name)] = _failures(entry)
    if not outages:
        raise table.error("[failures] is empty. Add a table such as [failures.node].")
    return outages


def _failures(table: Entry) -> Failures:
    entries = table.table(("availability", "mttf", "mttr"))
    mttr_hours = _hours(table.require("mttr", '"1 h"'), "h")
    if "availability" in entries and "mttf" in entries:
        raise entries["mttf"].error("The MTTF follows from `availability` and `mttr`. Remove `mttf` or `availability`.")
    if "mttf" not in entries:
        return Failures.from_availability(
            table.require("availability", '"99.9 %"').parsed(_units.availability), mttr_hours
        )
    mttf_hours = _hours(entries["mttf"], "days")
    if mttf_hours < mttr_hours:
        raise entries["mttf"].error(
            "`mttf` is shorter than `mttr`, so this is down most of the time. Are they swapped?"
        )
    return Failures(mttf_hours, mttr_hours)


def _hours(entry: Entry, usual_unit: str) -> float:
    seconds = entry.parsed(_units.seconds, usual_unit)
    if not 0.001 <= seconds <= 1e6 * SECONDS["year"]:
        raise entry.error(f"`{entry.name}` must be between a millisecond and a million years. Check its unit.")
    return seconds / 3600


def _stalling(disk: Duration, table: Entry) -> Latency:
    table.table(("one_in", "duration"))
    entry = table.require("one_in", "150")
    if type(entry.value) not in (int, float) or not 1 <= entry.value <= 1e12:
        raise entry.error("`one_in` must be a number from 1 to 1e12, without quotes, as in one_in = 150.")
    stall = Latency.of(short_duration(table.require("duration", '"400 ms"')))
    return mixture([(entry.value - 1, Latency.of(disk)), (1, Latency.of(disk) + stall)])


def _load(table: Entry | None) -> tuple[float, dict[str, float]]:
    """Return the throughput and the leader's service time."""
    if table is None:
        return 0.0, {}
    table.table(("throughput", "service_time"))
    entry = table.require("throughput", '"2000/s"')
    throughput = entry.parsed(rates.per_second)
    service = short_duration(table.require("service_time", '"0.1 ms"'))
    if throughput * service > _MAX_UTILIZATION:
        raise entry.error(
            f"This throughput saturates the leader, which can serve {_units.rounded(1 / service)} requests per second. "
            "Lower the throughput or the service time."
        )
    return throughput, {"": service}
