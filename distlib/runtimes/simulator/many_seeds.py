"""Independent replications of a run: one seed each, in order, on as many processors as there are.

A run is a pure function of its seed, so replications need no coordination, and their results are the same whichever
executor carries them out, and in whatever order they end.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor
from numbers import Integral
from typing import TypeVar

from tqdm import tqdm

__all__ = ["ReplicationFailed", "replicate"]

T = TypeVar("T")


class ReplicationFailed(RuntimeError):
    """A replication raised. Run its `seed` again to see it. Its own error is the `__cause__` of this one."""

    def __init__(self, seed: int, reason: str) -> None:
        super().__init__(seed, reason)
        self.seed = seed
        self.reason = reason

    def __str__(self) -> str:
        return f"the run with seed {self.seed} failed: {self.reason}"


def replicate(
    run: Callable[[int], T],
    seeds: Iterable[int] | int,
    *,
    executor: Executor | None = None,
    progress: bool | str = False,
) -> list[T]:
    """Return ``[run(seed) for seed in seeds]``, where n seeds stand for 0, 1, …, n - 1.

    The `executor` carries the runs out, such as a :class:`~concurrent.futures.ProcessPoolExecutor`, or
    ``client.get_executor()`` for a cluster of Dask. It is not shut down. For processes `run` must be picklable, that is
    a function of a module (or a :func:`functools.partial` of one), and so must its result: return the numbers wanted,
    not a whole run. After the first run that raises, what has not begun is cancelled.

    `progress` draws a bar on standard error, and may say what to call it. None is drawn where that is not a terminal,
    as in a notebook.

    >>> replicate(lambda seed: seed**2, 4)
    [0, 1, 4, 9]
    >>> replicate(lambda seed: 1 / (seed - 3), [1, 2, 3])
    Traceback (most recent call last):
    ...
    distlib.runtimes.simulator.many_seeds.ReplicationFailed: the run with seed 3 failed: ZeroDivisionError: division by
    zero
    """
    chosen = _require_seeds(seeds)
    description = progress if isinstance(progress, str) else None
    # tqdm takes None to mean: disabled unless standard error is a terminal.
    disable = None if progress else True
    return list(tqdm(_results(run, chosen, executor), desc=description, total=len(chosen), disable=disable, unit="run"))


def _require_seeds(seeds: Iterable[int] | int) -> list[int]:
    given = list(seeds) if isinstance(seeds, Iterable) else [seeds]
    for value in given:
        if not isinstance(value, Integral) or isinstance(value, bool):
            raise TypeError(f"`seeds` must be whole numbers or their count, got {value!r}")
    chosen = [int(seed) for seed in (given if isinstance(seeds, Iterable) else range(seeds))]
    if not chosen:
        raise ValueError(f"`seeds` must hold at least one seed, got {seeds!r}")
    if min(chosen) < 0:
        raise ValueError(f"`seeds` must be at least 0, got {min(chosen)}")
    if len(set(chosen)) < len(chosen):
        twice = next(seed for place, seed in enumerate(chosen) if seed in chosen[:place])
        raise ValueError(f"`seeds` must differ, or replications would not be independent, got {twice} twice")
    return chosen


def _results(run: Callable[[int], T], seeds: list[int], executor: Executor | None) -> Iterator[T]:
    futures = deque(executor.submit(run, seed) for seed in seeds) if executor is not None else deque()
    try:
        for seed in seeds:
            try:
                result = futures[0].result() if futures else run(seed)
            except Exception as error:
                raise ReplicationFailed(seed, f"{type(error).__name__}: {error}") from error
            if futures:
                # As long as somebody holds one, Dask keeps its result, and computes it again if that worker is lost.
                futures.popleft()
            yield result
    finally:
        # After a failure, or when the caller was interrupted, nobody waits for the others any more.
        for future in futures:
            future.cancel()
