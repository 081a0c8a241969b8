"""Run independent replications of an experiment, one per seed, optionally in parallel.

A run is a pure function of its seed, so replications need no coordination. Their results don't depend on which executor
runs them or on the order in which they finish.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from concurrent.futures import Executor, ThreadPoolExecutor
from numbers import Integral
from typing import TypeVar

from tqdm import tqdm

from distlib._cells.listings import require_no_edits

T = TypeVar("T")


class ReplicationFailed(RuntimeError):
    """A run raised an exception, which is this one's `__cause__`. Repeat the run with `seed` to reproduce it.

    >>> replicate(lambda seed: 1 / (seed - 3), [1, 2, 3])  # doctest: +NORMALIZE_WHITESPACE
    Traceback (most recent call last):
    ...
    distlib.runtimes.simulator.many_seeds.ReplicationFailed: the run with seed 3 failed: ZeroDivisionError: division by
    zero
    """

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
    """Call a function once for each seed, optionally in parallel, and collect the results.

    Parameters
    ----------
    run : callable
        Takes a seed and returns a result. To run in other processes, both the function and its result must be
        picklable: use a module-level function or a ``functools.partial`` of one, and return just the numbers you need.
    seeds : int or iterable of int
        Distinct non-negative seeds. A number ``n`` stands for ``range(n)``.
    executor : concurrent.futures.Executor or None
        Where to run the calls, such as a ``ProcessPoolExecutor`` or Dask's ``client.get_executor()``. It is left
        running afterwards. By default the calls run one after another in this process.
    progress : bool or str
        Whether to draw a progress bar on standard error; a string also labels it. The bar appears only in a terminal.

    Returns
    -------
    list
        The results, in the order of the seeds.

    Raises
    ------
    ReplicationFailed
        If a call raises an exception. Its ``seed`` attribute tells you which run to repeat, and calls that haven't
        started are cancelled.

    Examples
    --------
    >>> from distlib.runtimes.simulator.many_seeds import replicate
    >>> replicate(lambda seed: seed**2, 4)
    [0, 1, 4, 9]
    """
    chosen = _require_seeds(seeds)
    if not isinstance(executor, ThreadPoolExecutor | None):
        require_no_edits()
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
                # Release the future, since Dask keeps (and after a worker failure recomputes) any referenced result.
                futures.popleft()
            yield result
    finally:
        # After a failure or an interrupt, the remaining results are no longer needed.
        for future in futures:
            future.cancel()
