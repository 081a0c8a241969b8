"""List the package's commands: ``python -m distlib``. The API reference shows the same table."""

from __future__ import annotations

import sys
from typing import Final, NamedTuple

from distlib._console import interpreter


class _Command(NamedTuple):
    """A module that users run with ``python -m``."""

    module: str
    arguments: str
    summary: str

    @property
    def usage(self) -> str:
        return f"python -m {self.module} {self.arguments}"


_COMMANDS: Final = (
    _Command(
        "distlib.judge",
        "FILE [--picture FILE]",
        "Check a recorded history for linearizability or isolation anomalies.",
    ),
    _Command(
        "distlib.planning",
        "[FILE] [--json] [--html FILE]",
        "Predict a deployment's downtime and latency. Without a FILE, write an example.",
    ),
    _Command(
        "distlib.project",
        "FILE [--step N] [--run] [--results FILE]",
        "Grade your replicated key-value store. A missing FILE is created from a skeleton.",
    ),
    _Command(
        "distlib.project.job",
        "FILE [--step N] [--results FILE]",
        "Grade your fault-tolerant batch job. A missing FILE is created from a skeleton.",
    ),
    _Command(
        "distlib.project.exam",
        "SUBJECT SEED [FILE ...]",
        "Grade students' invariants against ten protocol variants chosen by SEED.",
    ),
    _Command(
        "distlib.caching.distribution",
        "FILE [--entries N ...]",
        "Compute an LRU cache's hit ratio at several sizes from a trace of keys.",
    ),
)


def _main(arguments: list[str]) -> int:
    """Print the commands and return the exit status."""
    python = interpreter()
    listing = "\n".join(f"  {python} -m {module} {options}\n      {summary}" for module, options, summary in _COMMANDS)
    if arguments not in ([], ["-h"], ["--help"]):
        print(f"python -m distlib takes no arguments. Run one of these instead:\n\n{listing}", file=sys.stderr)
        return 2
    print(f"The library behind Distributed Systems by Experiment has these commands:\n\n{listing}")
    return 0


if __name__ == "__main__":
    raise SystemExit(_main(sys.argv[1:]))
