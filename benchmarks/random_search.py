"""Measure how fast `stress` runs the chapters' claims, and how soon it finds each of their known mistakes.

The claims and the mistakes come from the notebooks and their controls. The times are processor time, and don't include
shrinking. A mistake gets a rare control's budget, and is starred if it needs more runs than the notebook has.

Run: ``python benchmarks/random_search.py [CHAPTER...]``
"""

from __future__ import annotations

import argparse
import sys
import time
from pathlib import Path
from typing import Any
from unittest.mock import patch

if __name__ == "__main__":  # A script has only its own folder on the path.
    sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from distlib import stress
from distlib.analysis._stress.result import Findings
from tests.controls import notebook_claims
from tests.controls.mistakes import Mistake
from tests.controls.test_controls import table_of

CHAPTERS = ["consistency/consensus", "consistency/paxos", "whole_systems/zookeeper", "whole_systems/kafka"]


def measure(chapter: str, name: str, mistake: Mistake, factor: int) -> tuple[Findings, float]:
    """Return the findings of a claim's search, and the seconds that it took without the cells above it."""
    seconds = []

    def timed_stress(*arguments: Any, runs: int = 300, **options: Any) -> Findings:
        began = time.process_time()
        found = stress(*arguments, runs=runs, **options)
        seconds.append(time.process_time() - began)
        return found

    with patch.object(notebook_claims, "stress", timed_stress):
        return notebook_claims.results_of(chapter, name, mistake, factor)["simulated"], seconds[-1]


def report(chapter: str, name: str) -> None:
    """Print one claim's speed, and the time to each mistake, also as a fraction of the passing claim's time."""
    passed, whole = measure(chapter, name, Mistake(), factor=1)
    print(f"\n{chapter}, {name}: {passed.runs:,} runs in {whole:.1f} s, {passed.steps / whole:,.0f} steps a second")
    for mistake in table_of(chapter)[name]:
        found, seconds = measure(chapter, name, mistake, notebook_claims.RARE_FACTOR)
        when = "missed" if found else f"run {found.runs:,}{'*' if found.runs > passed.runs else ''}"
        print(f"  {when:12}{seconds:6.2f} s {seconds / whole:6.2f}  {' '.join(str(mistake).split())[:80]}", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description="Measure the speed of `stress`, and its time to each known mistake.")
    parser.add_argument("chapters", nargs="*", default=CHAPTERS, metavar="CHAPTER", help="such as consistency/voting")
    for chapter in parser.parse_args().chapters:
        for name in notebook_claims.stressed_claims(chapter):
            report(chapter, name)


if __name__ == "__main__":
    main()
