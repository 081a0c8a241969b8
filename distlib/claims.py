"""A claim in one line: what was reached in one way is held against what was reached in another.

    claim("mean of a die", predicted=3.5, simulated=throws)
    ✓ mean of a die: predicted 3.500, simulated 3.512 ± 0.061

Theory of operation
-------------------
There are five ways: *predicted* by a model, *simulated* in seeded runs, *checked* in every order of events of a small
instance, *explained* by sentences that no step breaks, and *measured* on a real machine. The first that is named is
what the others are held against. The rules were fixed before any value was seen:

- Samples become a mean with its interval; samples that are yes or no, a share. Such an estimate lies within three
  standard errors of a number.
- An interval that is too wide proves nothing. It may reach 5 % of the value to either side; where a claim is settled by
  less, `within` says by how much, and the line says it, too.
- A measured number may be off by as much, since no model holds all of a machine.
- All else, a count or a word, is equal. An exploration found that every property holds, and no bound stopped it; an
  explanation, that nothing speaks against it.

The line leaves a record, from which the book's ledger is made.

A claim that fails stops the tests. It must not stop a reader who has changed a number to see what becomes of it: where
this module is loaded as an extension of IPython, as `make lab` does, the claim says what disagrees, and the chapter
goes on.
"""

from __future__ import annotations

import math
import re
from textwrap import fill
from typing import Any

import numpy as np
from IPython.display import display

from distlib.mathematics.estimates import Estimate, write_number

MIME_TYPE = "application/vnd.distlib.evidence+json"
WAYS = ("predicted", "simulated", "checked", "explained", "measured")
LARGEST_DEVIATION = 3.0  # standard errors
PAGE_COLUMNS = 88  # a page shows no more
HELD_IN_PRINT = "This held when the chapter was printed, with its numbers and on its machine. It does not hold here."

stops_at_failures = True


def claim(what: str, *, unit: str = "", within: float = 0.05, **ways: Any) -> None:
    """Check that results obtained in different ways agree, and display them in one line.

    The first result that you name is the reference, and the others are compared with it. An estimate must lie within
    three standard errors of the reference, and a `measured` value passes if its relative error is at most `within`.
    Other values must be equal, up to rounding. A result from `explore` or `explain` must report that every property
    holds.

    Parameters
    ----------
    what : str
        The quantity or property that the claim is about.
    unit : str
        The unit to print after each value.
    within : float
        The relative tolerance. It limits both the half-width of a confidence interval and the error of a measurement.
    **ways
        One or more of ``predicted``, ``simulated``, ``checked``, ``explained`` and ``measured``. Each is a number, a
        string, a sequence of samples, an :class:`~distlib.mathematics.estimates.Estimate` or the result of
        :func:`~distlib.explore`; ``explained`` takes the result of :func:`~distlib.explain`. Samples are reduced to
        their mean, or to a proportion if they are booleans.

    Returns
    -------
    None
        The line is displayed under the notebook's cell, together with a record for the book's evidence ledger.

    Raises
    ------
    AssertionError
        If two results disagree, or a confidence interval is too wide to support a comparison. Under ``make lab`` the
        failure is printed instead, so that you can keep experimenting.

    Examples
    --------
    >>> from distlib import claim
    >>> claim("messages", predicted=6, simulated=7)
    Traceback (most recent call last):
    AssertionError: messages: predicted 6, simulated 7. simulated and predicted are not the same.
    """
    try:
        _hold(what, unit, within, ways)
    except AssertionError as failure:
        if stops_at_failures:
            raise
        print(f"✗ {failure}\n{HELD_IN_PRINT}")


def _hold(what: str, unit: str, within: float, ways: dict[str, Any]) -> None:
    values = {way: _value(way, value) for way, value in ways.items()}
    told = {way: _words(value, unit) for way, value in values.items()}
    line = f"{what}: " + ", ".join(f"{way} {text}" for way, text in told.items())
    if not values:
        raise TypeError(f"a claim is reached in some way: name one of {', '.join(WAYS)}")
    (first, expected), *others = values.items()
    for way, value in others:
        if fault := _fault(value, expected, way == "measured", within):
            raise AssertionError(f"{line}. {fault.format(first=first, way=way)}")
    if within != 0.05:
        line += f" (within {100 * within:g} %)"
    is_estimated = any(isinstance(value, Estimate) for value in values.values())
    record = {
        "claim": what,
        "identifier": re.sub(r"\W+", "-", what.lower()).strip("-"),
        "values": told,
        "verdict": f"within {100 * within:g} %" if is_estimated else "",
    }
    show: Any = display
    told_in_lines = fill(f"✓ {line}", PAGE_COLUMNS, subsequent_indent="  ")
    show({"text/plain": told_in_lines, MIME_TYPE: record}, raw=True)


def _value(way: str, value: Any) -> Any:
    """Return what is compared: a number, a word or an estimate; of an exploration, the exploration."""
    if way not in WAYS:
        raise TypeError(f"a claim is reached in one of the ways {', '.join(WAYS)}, got {way!r}")
    if hasattr(value, "require_holds"):
        return value.require_holds()
    if way == "explained":
        raise TypeError(f"`explained` must be what `explain` returns, got {value!r}")
    if isinstance(value, bool | np.bool_) and way == "predicted":
        raise TypeError("`predicted` must be what a model computes, a number or a word: a yes predicts nothing")
    if np.ndim(value) == 0:
        return value
    samples = np.asarray(value)
    if samples.dtype == bool:
        return Estimate.of_proportion(int(samples.sum()), len(samples))
    return Estimate.of_mean(samples)


def _words(value: Any, unit: str) -> str:
    if hasattr(value, "require_holds"):
        return f"in {value.tried}"
    if isinstance(value, bool | np.bool_):
        return "yes" if value else "no"
    if not isinstance(value, Estimate | str):
        whole = float(value).is_integer() and abs(value) < 1e9
        value = f"{int(value):,}" if whole else write_number(float(value))
    return f"{value} {unit}".strip()


def _fault(value: Any, expected: Any, measured: bool, within: float) -> str | None:
    """Return what speaks against two values being the same, or None."""
    if hasattr(value, "require_holds") and hasattr(expected, "require_holds"):
        return None  # both hold, and have nothing else to compare
    if isinstance(expected, Estimate) and not isinstance(value, Estimate):
        value, expected = expected, value
    if isinstance(value, Estimate):
        if value.half_width > within * abs(value.value):
            share = 100 * value.half_width / abs(value.value) if value.value else math.inf
            return f"± {share:.0f} % tells too little: take more samples, or say `within` what is enough."
        apart = (value - expected) if isinstance(expected, Estimate) else value
        off = abs(apart.z(0.0 if isinstance(expected, Estimate) else expected))
        off_by_share = abs(value.value - getattr(expected, "value", expected)) <= within * abs(value.value)
        if off <= LARGEST_DEVIATION or (measured and off_by_share):
            return None
        return f"{{way}} and {{first}} are {off:.1f} standard errors apart."
    if isinstance(value, str | bool | np.bool_) or isinstance(expected, str | bool | np.bool_):
        same = bool(value == expected)
    else:
        same = math.isclose(value, expected, rel_tol=within if measured else 1e-6)
    return None if same else "{way} and {first} are not the same."


def load_ipython_extension(shell: Any) -> None:
    """Let a reader go on after a claim that fails, and say in words what an assertion without words is about."""
    global stops_at_failures
    stops_at_failures = False

    def explain(shell: Any, kind: type, failure: AssertionError, traceback: Any, tb_offset: int | None = None) -> None:
        failure.args = failure.args or (HELD_IN_PRINT,)
        shell.showtraceback((kind, failure, traceback), tb_offset=tb_offset)

    shell.set_custom_exc((AssertionError,), explain)
