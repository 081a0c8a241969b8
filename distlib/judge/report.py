"""Present a verdict as text and as a figure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from math import inf
from typing import TYPE_CHECKING

from distlib.judge.history import History, Operation, in_columns, show
from distlib.judge.linearizability import Verdict
from distlib.judge.objects import exact
from distlib.node import Outcome

if TYPE_CHECKING:
    from distlib.figures.figure import Figure
    from distlib.judge.serializability import IsolationVerdict

_FAMILIAR_LEVELS = ("read-uncommitted", "read-committed", "repeatable-read", "snapshot-isolation", "serializable")


@dataclass(frozen=True)
class Judged:
    r"""The result of :func:`~distlib.judge.judge`. Print it for the full report.

    Attributes
    ----------
    about : str
        How the history was interpreted.
    verdict : distlib.judge.Verdict or IsolationVerdict
        The verdict on a single object's operations, or on transactions.

    Examples
    --------
    >>> from distlib.judge import judge
    >>> judged = judge("0 :invoke :read nil\n0 :ok :read 0")
    >>> judged.verdict.answer, judged.exit_status
    ('linearizable', 0)
    """

    about: str
    verdict: Verdict | IsolationVerdict
    _account: Mapping[str, str] = field(default_factory=dict, compare=False, repr=False)  # what was understood
    _has_results: bool = field(default=True, compare=False, repr=False)  # whether any result was checked
    _blamed: frozenset[int] = field(default=frozenset(), compare=False, repr=False)  # the lines of the conflict

    def __str__(self) -> str:
        lines = [self.about, str(self.verdict)]
        if isinstance(self.verdict, Verdict) and self.verdict.witness:
            lines[1] = self.verdict._text(5)  # After a pass, the account matters more than the order.
        if isinstance(self.verdict, Verdict) and (writes := _writes_behind(self.verdict)):
            lines += ["the nearest other writes of these values:", *(f"  {line}" for line in in_columns(writes))]
        # The search for a serial order says nothing about the weaker levels.
        if not isinstance(self.verdict, Verdict) and self.verdict.anomalies.keys() - {"no-serial-order"}:
            levels = [*filter(self.verdict.holds, _FAMILIAR_LEVELS)]
            lines += [f"these anomalies are allowed by {', '.join(levels)}"] if levels else []
        if account := [f"  {label}: {text}" for label, text in self._account.items() if text]:
            lines += ["how the history was read:", *account]
        return "\n".join(lines)

    @property
    def exit_status(self) -> int:
        """The command's exit status: 0 if the history is consistent, 1 if it isn't, and 2 if that is undecided."""
        if isinstance(self.verdict, Verdict):
            return {"linearizable": 0, "not linearizable": 1}.get(self.verdict.answer, 2)
        return 1 if self.verdict.anomalies else 0 if self.verdict.is_complete else 2

    def figure(self) -> Figure:
        """Draw the conflicting operations, or the beginning of the history if there is no conflict.

        Transactions can be drawn only if they have an anomaly and known start times. Otherwise this raises a
        ValueError.
        """
        from distlib.judge._picture import operations

        verdict = self.verdict if isinstance(self.verdict, Verdict) else _as_history(self.verdict)
        return operations(verdict, f"{self.about} Verdict: {verdict.answer}.")


def _writes_behind(verdict: Verdict) -> list[Operation]:
    """Return the nearest write of each value that the conflict observes, unless that write is part of the conflict.

    A minimal conflict omits a write if the reads are impossible both with and without it.
    """
    writes = [
        one
        for one in verdict.history
        if one.asked[0] in ("write", "compare_and_set", "enqueue") and one.result is not False
        if verdict.key is None or one.asked[1] == verdict.key
    ]
    nearest: list[Operation] = []
    for reader in verdict.conflict[:20]:  # A verdict prints no more than these.
        if reader.asked[0] in ("read", "dequeue", "compare_and_set"):
            value = exact(reader.asked[-2] if reader.asked[0] == "compare_and_set" else reader.result)
            sources = [one for one in writes if exact(one.asked[-1]) == value]
            possible = [one for one in sources if one.invoked <= reader.latest and one.outcome is not Outcome.FAIL]
            nearest += possible[-1:] or sources[:1]
    return [one for one in writes if one in nearest and one not in verdict.conflict]


def _as_history(verdict: IsolationVerdict) -> Verdict:
    """Represent the transactions of the worst anomaly as conflicting operations, so that they can be drawn."""
    if not verdict.anomalies:
        raise ValueError("there are no anomalies, so there is nothing to draw")
    worst, *_ = next(iter(verdict.anomalies.values()))
    operations = []
    for one in dict.fromkeys(worst.transactions):
        done = [
            f"append {value} to {key}" if did == "append" else f"{did} {key} = {show(value)}"
            for did, key, value in one.operations
        ]
        end = None if one.completed == inf else one.completed
        if end is None and one.outcome is not Outcome.UNKNOWN:
            raise ValueError("the history has only completions, and a timeline needs the invocations too")
        lane = one.name if one.process is None else one.process
        operations.append(Operation(lane, (f"{one}: {', '.join(done)}",), None, one.invoked, end, one.outcome))
    return Verdict("not serializable", History(operations), conflict=tuple(operations))
