"""Predict the downtime and latency of a deployment: ``python -m distlib.planning cluster.toml``."""

from __future__ import annotations

import argparse
import io
import json
import os
import sys
from pathlib import Path

from distlib._console import interpreter, is_closed_pipe
from distlib.planning._command import config, report
from distlib.planning._command.files import MAX_BYTES, InputError
from distlib.planning._command.outages import sources
from distlib.planning._command.page import as_html, is_report

_EXAMPLE_NAME = "cluster.toml"
_EXAMPLE = """\
# A deployment for `python -m distlib.planning`. All the numbers are examples, so replace them with your own.
# Write each value in quotes with its unit: us, ms, s, min, h, days, weeks, months, years or %.
version = 1
name = "Orders database"
protocol = "etcd"  # or "raft" (the textbook protocol), "consul", "postgresql", "kafka" or "leaderless" (Dynamo-style)

# Each replica is a path, region/zone/node. Replicas with a common prefix fail together when that place fails.
replicas = ["east/a/1", "east/b/1", "central/a/1", "central/b/1", "west/a/1"]
# witnesses = ["west/a/1"]  # for "raft": the replicas that vote but store no data
leader = "east/a/1"  # the preferred leader
failover = "10 s"  # from the leader's failure until clients are served again
clients = ["east", "central", "west"]  # where latency is predicted
# endpoints = ["east/a/1", "east/b/1"]  # for "etcd": the members that clients use, if not just the leader
disk = "2 ms"  # the time for a whole save, with all its fsyncs; or { min = "1 ms", median = "2 ms", p99 = "10 ms" }
# disk_stalls = { one_in = 150, duration = "400 ms" }  # rare stalls, which can decide the p99 under load

[quorums]  # "majority" or, except in etcd, "all" or a number of replicas
write = "majority"
read = "majority"  # in Raft, the votes needed to elect a leader

# Give the mean time to repair (mttr), and either the availability or the mean time to failure (mttf).
[failures.node]
availability = "99.9 %"
mttr = "1 h"

[failures.zone]
availability = "99.99 %"
mttr = "2 h"

[failures.region]
mttf = "10 years"
mttr = "4 h"

# One place can have figures of its own, and [failures.all] describes failures that affect every replica.
# [failures."west/a"]
# availability = "99.5 %"
# mttr = "2 h"

[round_trips]  # as ping reports them: either a fixed time, or the minimum, median and 99th percentile
local = { min = "0.5 ms", median = "1 ms", p99 = "3 ms" }  # within a region
east.central = { min = "28 ms", median = "30 ms", p99 = "45 ms" }
east.west = { min = "57 ms", median = "60 ms", p99 = "80 ms" }
central.west = "40 ms"
# The times can also come from a matrix that a spreadsheet has saved as CSV.
# file = "round_trips.csv"
# unit = "ms"

# Add this table to include queueing at the leader and, for etcd or a leader that saves first, at the disks.
# [load]
# throughput = "2000/s"
# service_time = "0.2 ms"

# Add this table to replay your fleet's real outages, from a CSV or JSON file with a server, a start and an end per row.
# [outages]
# file = "outages.csv"
# period = ["2025-01-01", "2026-01-01"]
# servers = 20  # including those that never failed
"""


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m distlib.planning",
        description="Predict a deployment's downtime, its latency in each client region, and the outages it survives.",
        epilog=f"The limits are {config.MAX_REPLICAS} replicas, {config.MAX_CLIENTS} client regions and "
        f"{MAX_BYTES // 1000} kB per file, except that a list of outages can have {sources.MAX_ROWS:,} rows and "
        f"{sources.MAX_BYTES // 10**6} MB. The exit status is 0 on success, and 2 if the input is refused or in doubt.",
    )
    parser.add_argument(
        "file",
        nargs="?",
        type=Path,
        metavar="FILE",
        help=f"the deployment, in TOML; without a file, a commented example is written to {_EXAMPLE_NAME}",
    )
    parser.add_argument("--json", action="store_true", help="print the report as JSON")
    parser.add_argument("--html", type=Path, metavar="FILE", help="also write the report, with plots, as an HTML page")
    return parser


def _write_example() -> None:
    path = Path(_EXAMPLE_NAME)
    command = f"{interpreter()} -m distlib.planning {path}"
    try:
        with path.open("x", encoding="utf-8") as file:
            file.write(_EXAMPLE)
    except FileExistsError:
        raise InputError(
            path, f"The file already exists, so no example was written. To evaluate it, run: {command}"
        ) from None
    print(f"An example has been written to {path}. Edit it, and then run: {command}")


def _print_report(path: Path, as_json: bool, page: Path | None) -> int:
    """Print the report, and return the exit status."""
    if page and page.is_file() and page.stat().st_size and not is_report(page):
        raise InputError(page, "The HTML page would overwrite this file, which isn't a report. Choose another name.")
    plan = config.read_plan(path)
    results = report.forecasts(plan)
    if page:
        page.write_text(as_html(plan, results), encoding="utf-8", errors="replace")
    print(json.dumps(report.as_data(plan, results), indent=2) if as_json else report.as_text(plan, results))
    sys.stdout.flush()
    doubts = [each.reason for each in plan.withheld if each.is_doubt]
    if doubts:
        summary = f"{path}: Some figures are withheld. The report says what to change in order to get them."
        print("\n\n".join(doubts) if as_json else summary, file=sys.stderr)
    return 2 if doubts else 0


def _main(arguments: list[str]) -> int:
    """Run the command and return its exit status."""
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper):  # The console's encoding may lack a letter in the name of a place.
            stream.reconfigure(errors="backslashreplace")
    parser = _parser()
    options = parser.parse_args(arguments)
    if options.file is None and (options.json or options.html):
        parser.error("--json and --html need a deployment file, as in: cluster.toml --html report.html")
    try:
        if options.file is None:
            _write_example()
        else:
            return _print_report(options.file, options.json, options.html)
    except ValueError as error:
        print(error if isinstance(error, InputError) else f"{options.file}: {error}", file=sys.stderr)
        return 2
    except OSError as error:
        if is_closed_pipe(error):  # The reader, such as `head`, has exited, and flushing on exit would fail again.
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
            return 0
        name = error.filename or "The output"
        print(f"{name} can't be accessed ({error.strerror}). Check the path and its permissions.", file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    raise SystemExit(_main(sys.argv[1:]))
