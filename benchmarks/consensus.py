"""Raft under every fault at once, over more seeds than a test has time for; and which mistakes that finds.

Run it with ``python benchmarks/consensus.py [seeds]``. In each run servers crash, stall and are cut off, messages are
lost, repeated and overtaken, disks are slow and clocks wrong, and three clients count. Every history is judged.

Of 1,000 runs of each of the four servers, none was harmed. Of 200 without a rule, in the order of `RULES`: 114, 2, 1,
0, 0 and 0. Exploration finds all six.
"""

from __future__ import annotations

import sys
import time
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from typing import Any

from distlib.consistency import consensus
from distlib.runtimes.simulator.many_seeds import replicate

SEEDS = 2_000
FEWER = 200
READS = (consensus.ADD, ("add", 0), ("add", 0)) * 7
SERVERS: dict[type[consensus.Server], dict[str, Any]] = {
    consensus.Server: {},
    consensus.SnapshotServer: {"snapshot_every": 3},
    consensus.ReadingServer: {"operations": READS},
    consensus.MemberServer: {},
}


def is_harmed(server: type[consensus.Server], options: dict[str, Any], seed: int) -> bool:
    """Return whether the clients of a run saw anything else than one counter."""
    return not consensus.is_linearizable(consensus.chaos(seed, server, **options).history)


def main(seeds: int) -> None:
    """Run the protocol and its extensions, and then each mistake."""
    with ProcessPoolExecutor(2) as executor:
        for server, options in SERVERS.items():
            began = time.perf_counter()
            count = sum(replicate(partial(is_harmed, server, options), seeds, executor=executor))
            seconds = time.perf_counter() - began
            print(f"{server.__name__:16} {count:4} of {seeds} harmed, {1000 * seconds / seeds:.0f} ms each", flush=True)
            if count:
                raise SystemExit(f"{count} runs of {server.__name__} were harmed")
        fewer = min(seeds, FEWER)
        for rule, (mistake, _) in consensus.RULES.items():
            count = sum(replicate(partial(is_harmed, mistake, {}), fewer, executor=executor))
            print(f"without “{rule}”: {count} of {fewer} harmed", flush=True)


if __name__ == "__main__":
    main(int(sys.argv[1]) if len(sys.argv) > 1 else SEEDS)
