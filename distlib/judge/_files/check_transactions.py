"""Check the transactions in a file, allowing for registers that didn't start as nil."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import replace
from itertools import filterfalse
from math import inf
from typing import Any, Final

from distlib._reading.doubts import Choices
from distlib.judge._files.check_object import UNSTATED, initial_option
from distlib.judge.history import show
from distlib.judge.objects import ANYTHING
from distlib.judge.serializability import IsolationVerdict, check_serializability
from distlib.judge.transaction import Transaction
from distlib.node import Outcome

MOST_SEARCHED: Final = 20
"""In a history with more transactions, a doubt isn't worth a search for a serial order."""


def check_transactions(
    transactions: Sequence[Transaction], initial: Any, choices: Choices
) -> tuple[IsolationVerdict, str]:
    """Return the verdict, and a description of the initial state."""
    if not any(one.outcome is Outcome.OK for one in transactions):
        raise ValueError("no operation completed with a known result and an end, so there is nothing to check")
    if initial not in (UNSTATED, ANYTHING):
        if (
            initial
            and isinstance(initial, tuple)
            and any(step[0] == "append" for one in transactions for step in one.operations)
        ):
            raise ValueError("in transactions, lists start empty. Leave out --initial, and append the first elements")
        return check_serializability(transactions, initial), show(initial)
    guesses, is_nil_read = _guess_initial_values(transactions)
    if not guesses:
        return check_serializability(transactions), "None"
    key, (reader, value) = next(iter(guesses.items()))
    values = [*(value for _, value in guesses.values()), *[None] * is_nil_read]
    question = (
        f"{reader}: {key} is read as {show(value)} before any transaction writes that. It may have been there from "
        f"the start ({initial_option(values)}), or not (--initial null)"
    )
    # If an initial value is also written, a read has two possible sources, and only a search can tell which it had.
    guessed = {("write", key, value) for key, (_, value) in guesses.items()}
    is_rewritten = any(step in guessed for one in transactions for step in one.operations)
    if is_rewritten and initial is not ANYTHING and not choices.allows("initial", "any", question):
        return check_serializability(transactions), "None"
    if is_rewritten and len(transactions) > MOST_SEARCHED:
        doubtful = {("read", *step[1:]) for step in guessed}
        kept = [replace(one, operations=[*filterfalse(doubtful.__contains__, one.operations)]) for one in transactions]
        if (verdict := check_serializability(kept)).anomalies or initial is not ANYTHING:
            return verdict, "unknown, so the reads that may have seen it were left out"
    if len({*values}) == 1:
        verdict, start = check_serializability(transactions, value), show(value)
    else:
        before = min(one.invoked for one in transactions) - 1
        writes = [("write", key, value) for key, (_, value) in guesses.items()]
        verdict = check_serializability([Transaction("the initial state", writes, None, before, before), *transactions])
        start = "the values that are read before any transaction writes them"
    if verdict.anomalies or initial is ANYTHING or {*values} == {0} or choices.allows("initial", "any", question):
        return verdict, start
    return check_serializability(transactions), "None"


def _guess_initial_values(transactions: Sequence[Transaction]) -> tuple[dict[Hashable, tuple[Transaction, Any]], bool]:
    """Return each register's first read of a value that nothing had begun to write, and whether any read nil."""
    written_from: dict[tuple[Hashable, Any], float] = {}
    overwritten: dict[Hashable, float] = {}
    lists = set()
    for one in transactions:
        for did, key, value in one.operations:
            if did == "write":
                written_from[key, value] = min(one.invoked, written_from.get((key, value), inf))
                if one.outcome is Outcome.OK:
                    overwritten[key] = min(one.completed, overwritten.get(key, inf))
            elif did == "append" or isinstance(value, tuple):
                lists.add(key)
    guesses: dict[Hashable, tuple[Transaction, Any]] = {}
    nil_keys = set()
    for one in transactions:
        for did, key, value in one.operations:
            if did == "read" and one.outcome is Outcome.OK and key not in lists:
                if value is None:
                    nil_keys.add(key)
                elif one.invoked <= overwritten.get(key, inf) and (
                    (key, value) not in written_from or one.completed < written_from[key, value]
                ):
                    guesses.setdefault(key, (one, value))
    return {key: guess for key, guess in guesses.items() if key not in nil_keys}, bool(nil_keys)
