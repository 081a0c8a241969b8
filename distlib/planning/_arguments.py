"""Check the arguments of the three models. An array is a sweep, and a list has one value for each replica or zone."""

from __future__ import annotations

from numbers import Real
from typing import Any

import numpy as np

from distlib._reading.wording import shortened


def is_list(value: object) -> bool:
    return isinstance(value, list | tuple)


def numbers(name: str, value: Any, expected: str, least: Any, most: Any, *, whole: bool = False) -> Any:
    """Return a number or a sweep as an array within some bounds, or raise a ValueError that shows a right one."""
    if is_list(value):
        raise ValueError(f"`{name}` must be {expected}, got {_shown(value)}. {how_to_sweep(name, value)}")
    items = np.asarray(value)
    if items.dtype.kind in "iuf" or all(isinstance(item, Real) and not isinstance(item, bool) for item in items.flat):
        floats = items.astype(float)
        is_valid = (least <= floats) & (floats <= most) & ((floats == floats.round()) | (not whole))
        if is_valid.all():
            return floats.astype(int) if whole else floats
        value = np.broadcast_to(items, is_valid.shape)[~is_valid][0]
    raise ValueError(f"`{name}` must be {expected}, got {_shown(value)}.")


def one_for_each(name: str, value: Any, part: str, count: Any, expected: str, least: float, most: float) -> list[Any]:
    """Return an array for each of `count` replicas or zones if the value is a list, and otherwise a single array."""
    items = value if is_list(value) else [value]
    if is_list(value) and (np.any(count != len(value)) or not value):
        size = int(np.max(count))
        example = _shown([*value, *(value[-1:] or [0.99]) * size][:size])
        raise ValueError(
            f"A list gives one value for each {part}, but `{name}` has length {len(value)} and the number of {part}s "
            f"is {_shown(count)}. To describe one cluster, pass a list of {size}, such as {name}={example}. "
            + how_to_sweep(name, value)
        )
    return [numbers(name, item, expected, least, most) for item in items]


def fractions(name: str, value: Any, part: str, count: Any) -> list[Any]:
    return one_for_each(name, value, part, count, f"a fraction from 0 to 1, such as {name}=0.999 for 99.9%", 0, 1)


def quorum_sizes(quorum: Any, replicas: Any, least: Any = 1) -> Any:
    if quorum is None:
        return replicas // 2 + 1
    sizes = numbers("quorum", quorum, "a whole number, such as 3", -np.inf, 1e18, whole=True)
    sweep_shape(replicas=[replicas], quorum=[sizes])
    sizes, replicas, least = np.broadcast_arrays(sizes, replicas, least)
    if (is_wrong := (sizes < least) | (sizes > replicas)).any():
        size, most, smallest = sizes[is_wrong][0], replicas[is_wrong][0], least[is_wrong][0]
        raise ValueError(f"`quorum` must be from {smallest} to {most}, or None for a majority of {most}, got {size}.")
    return sizes


def sweep_shape(**arguments: list[Any]) -> tuple[int, ...]:
    """Return the shape to which the arrays of all the arguments broadcast."""
    shapes = [(name, np.shape(each)) for name, arrays in arguments.items() for each in arrays if np.ndim(each)]
    try:
        return np.broadcast_shapes(*(shape for _, shape in shapes))
    except ValueError:
        found = " and ".join(f"`{name}` has shape {shape}" for name, shape in dict.fromkeys(shapes))
        raise ValueError(
            f"The arrays don't broadcast together: {found}. For a grid, make one of them a column with [:, None]."
        ) from None


def how_to_sweep(name: str, values: Any) -> str:
    return f"To compare several clusters, pass {name}=np.array({_shown(list(values))})."


def _shown(value: Any) -> str:
    return shortened(repr(value.tolist() if isinstance(value, np.ndarray | np.generic) else value), 80)
