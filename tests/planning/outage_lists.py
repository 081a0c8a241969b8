"""Lists of outages, and a short way to replay them."""

from distlib.planning import replay_outages
from distlib.planning._command.outages.result import what_was_read

YEAR = ("2025-01-01", "2026-01-01 06:00")
"""A period of exactly one mean year, so that an hour without a majority is 60 minutes a year."""

PLAIN = "db1,2025-02-03 09:00,2025-02-03 17:00\ndb2,2025-02-03 10:00,2025-02-03 16:00\n"
"""Two of three servers are down together for six hours."""


def report(source, period=(0, 8766), servers=3, **settings):
    """Return the lines that say what was read, and the rounded minutes without and with replacement, by label."""
    result = replay_outages(source, period, servers=servers, samples=200, **settings)
    minutes = {"minutes": round(result.minutes_per_year), "replaced": round(result.replacement_minutes_per_year)}
    return dict(what_was_read(result)) | minutes
