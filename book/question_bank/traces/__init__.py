"""Questions that ask a student to follow a protocol by hand, one module for each.

Each module has a function `draw(chance)`, which returns a question and its answer, and a marking `SCHEME`. It draws
situations until one exposes the usual mistakes, so that no seed gives a trivial question.
"""

from __future__ import annotations

from collections.abc import Mapping

from book.question_bank.marking import Kind
from book.question_bank.traces import (
    floodset,
    hold_back,
    ntp,
    optimistic,
    quorums,
    retries,
    ricart_agrawala,
    ring,
    snapshot,
)

TRACES: Mapping[str, Kind] = {
    "background": Kind(retries.draw, retries.SCHEME),
    "caching/distribution": Kind(ring.draw, ring.SCHEME),
    "consistency/broadcast": Kind(hold_back.draw, hold_back.SCHEME),
    "consistency/limits_of_consensus": Kind(floodset.draw, floodset.SCHEME),
    "consistency/mutual_exclusion": Kind(ricart_agrawala.draw, ricart_agrawala.SCHEME),
    "consistency/timestamps": Kind(ntp.draw, ntp.SCHEME),
    "consistency/voting": Kind(quorums.draw, quorums.SCHEME),
    "fault_tolerance/checkpointing": Kind(snapshot.draw, snapshot.SCHEME),
    "transactions/snapshot_isolation": Kind(optimistic.draw, optimistic.SCHEME),
}
"""The questions, by the path of their chapter."""
