"""Replay the file that the table ``[outages]`` of a deployment file names."""

from __future__ import annotations

from typing import Any

from distlib.planning import _units
from distlib.planning._command.files import InputError
from distlib.planning._command.outages.questions import Questions
from distlib.planning._command.outages.result import OutageReplay, replay_outages
from distlib.planning._command.toml import Entry, as_toml

_SETTINGS = ("file", "period", "servers", "replace_after", "columns", "date_format", "samples")


def replay_table(table: Entry, replicas: int, quorum: int) -> OutageReplay:
    """Return the replay for a group of replicas, or raise an `InputError` that names the file with the mistake."""
    entries = table.table(_SETTINGS)
    path = table.require("file", '"outages.csv"').file()
    period = table.require("period", '["2025-01-01", "2026-01-01"]').value
    servers = table.require("servers", "20").value
    options: dict[str, Any] = {}
    if "replace_after" in entries:
        options["replace_after_hours"] = entries["replace_after"].parsed(_units.seconds, "h") / 3600
    if "columns" in entries:
        options["columns"] = {role: entry.value for role, entry in entries["columns"].table().items()}
    if "date_format" in entries:
        options["date_format"] = entries["date_format"].string()
    if "samples" in entries:
        options["samples"] = entries["samples"].value
    try:
        return replay_outages(path, period, servers=servers, replicas=replicas, quorum=quorum, **options)
    except InputError:
        raise
    except Questions as error:
        raise InputError(path, error.describe(as_toml, "Under [outages], put")) from None
    except ValueError as error:
        # A message about a setting begins with its name.
        for name, entry in entries.items():
            if str(error).startswith(f"`{name}`"):
                raise entry.error(str(error)) from None
        raise InputError(path, str(error)) from None
