"""Check a history of transactions against the isolation levels, and report the anomalies that it contains.

Each level is defined by the anomalies that it forbids. Most are cycles in the dependency graph (Adya 1999), and the
others can be seen in a single read.

>>> print(check_serializability([
...     Transaction("Ann", [("read", "Bob", "on call"), ("write", "Ann", "off")]),
...     Transaction("Bob", [("read", "Ann", "on call"), ("write", "Bob", "off")]),
... ], initial="on call"))
not repeatable-read, nor anything stronger
G2-item (a cycle of anti-dependencies, as in write skew):
  Bob read Ann = on call before Ann wrote Ann = off; but Ann read Bob = on call before Bob wrote Bob = off

The checker is sound: every anomaly that it reports is real. It is also complete for lists whose final contents were
read. Reads of a register don't reveal its version order, and deciding whether some order explains the history is
NP-complete (Papadimitriou 1979). The checker tries every order if there are few enough, and says so if there aren't.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from math import inf
from typing import Any, Final

from distlib.judge.dependencies import Before, Database, IndistinctWritesError, Step, find_cycles, find_open_order
from distlib.judge.history import History, show
from distlib.judge.serial_order import find_serial_order
from distlib.judge.transaction import Transaction, tell
from distlib.node import Outcome

__all__ = ["LEVELS", "Finding", "IsolationVerdict", "Transaction", "check_serializability", "read_transactions"]

# Each level lists the levels directly below it and the further anomalies that it forbids. The names follow Adya (1999)
# and Kingsbury and Alvaro (2020), and the strong session levels are from Daudjee and Salem (2004, 2006). Cerone and
# Gotsman (2016) showed that snapshot isolation allows only cycles with two consecutive rw edges.
LEVELS: Final = {
    "read-uncommitted": ((), "G0 duplicate-elements garbage-read"),
    "read-committed": (("read-uncommitted",), "G1a G1b G1c dirty-update incompatible-order future-read"),
    "cursor-stability": (("read-committed",), "lost-update"),
    "consistent-view": (("cursor-stability",), "G-single-item"),
    "repeatable-read": (("cursor-stability",), "internal G-single-item G-nonadjacent-item G2-item"),
    "snapshot-isolation": (("consistent-view",), "internal G-nonadjacent-item"),
    "serializable": (("repeatable-read", "snapshot-isolation"), ""),
    "strong-session-read-uncommitted": (("read-uncommitted",), "G0-process"),
    "strong-session-read-committed": (("read-committed", "strong-session-read-uncommitted"), "G1c-process"),
    "strong-session-snapshot-isolation": (
        ("snapshot-isolation", "strong-session-read-committed"),
        "G-single-item-process G-nonadjacent-item-process",
    ),
    "strong-session-serializable": (("serializable", "strong-session-snapshot-isolation"), "G2-item-process"),
    "strong-read-uncommitted": (("strong-session-read-uncommitted",), "G0-realtime"),
    "strong-read-committed": (("strong-session-read-committed", "strong-read-uncommitted"), "G1c-realtime"),
    "strong-snapshot-isolation": (
        ("strong-session-snapshot-isolation", "strong-read-committed"),
        "G-single-item-realtime G-nonadjacent-item-realtime",
    ),
    "strict-serializable": (("strong-session-serializable", "strong-snapshot-isolation"), "G2-item-realtime"),
}

MEANINGS: Final = {
    "garbage-read": "a read returned a value that was never written",
    "duplicate-elements": "an element that was appended once appears twice",
    "incompatible-order": "two observations of a list disagree about its order",
    "internal": "a read contradicts the transaction's own earlier operations",
    "future-read": "a transaction read a value before writing it",
    "dirty-update": "a committed write builds on an aborted one",
    "G1a": "aborted read",
    "G1b": "intermediate read of a value that its writer overwrote before committing",
    "lost-update": "two transactions read the same version and both overwrote it",
    "G0": "write cycle",
    "G1c": "circular information flow",
    "G-single-item": "a cycle with a single anti-dependency, as in read skew",
    "G-nonadjacent-item": "a cycle of non-adjacent anti-dependencies, which snapshots can't explain",
    "G2-item": "a cycle of anti-dependencies, as in write skew",
    "no-order": "both possible orders of two writes lead to an anomaly",
    "no-serial-order": "regardless of which other transactions took effect",
}


UNDECIDED: Final = "but some may have been missed because the reads don't reveal the order of the writes"
MOST_WORK: Final = 40_000
"""The budget for trying version orders, in pairs of transactions. With 20 transactions it allows 100 attempts."""


def violated_by(anomalies: Iterable[str]) -> list[str]:
    """Return all the isolation levels that these anomalies violate, weakest first."""
    found = set(anomalies)
    violated: list[str] = []
    for level, (weaker, forbidden) in LEVELS.items():
        if found.intersection(forbidden.split()) or set(weaker).intersection(violated):
            violated.append(level)
    return violated


@dataclass(frozen=True)
class Finding:
    """One occurrence of an anomaly, with a description and, for a cycle, the edges that form it."""

    anomaly: str
    words: str
    transactions: tuple[Transaction, ...]
    steps: tuple[Step, ...] = ()

    def __str__(self) -> str:
        return self.words


@dataclass(frozen=True)
class IsolationVerdict:
    """The result of :func:`check_serializability`. Print it for a report of the anomalies.

    Attributes
    ----------
    anomalies : mapping
        The occurrences of each anomaly, by its name in Adya's and Elle's terminology, worst first.
    violated : frozenset of str
        The weakest isolation levels that the history violates. It violates all stronger levels too.
    is_complete : bool
        False if there were too many possible version orders to try, so that an anomaly may have been missed.

    Examples
    --------
    >>> from distlib.judge import Transaction, check_serializability
    >>> verdict = check_serializability([
    ...     Transaction(1, [("read", "x", 0), ("write", "x", 1)]),
    ...     Transaction(2, [("read", "x", 0), ("write", "x", 2)]),
    ... ], initial=0)
    >>> "lost-update" in verdict.anomalies, verdict.violated
    (True, frozenset({'cursor-stability'}))
    """

    anomalies: Mapping[str, Sequence[Finding]]
    violated: frozenset[str]
    is_complete: bool = True

    def holds(self, level: str) -> bool:
        """Return whether no anomaly was found that violates the isolation level `level`.

        The levels include ``"read-committed"``, ``"repeatable-read"``, ``"snapshot-isolation"``, ``"serializable"``
        and ``"strict-serializable"``. An unknown name raises a ValueError that lists them all.
        """
        if level not in LEVELS:
            raise ValueError(f"`level` must be one of {', '.join(LEVELS)}, got {level!r}")
        return level not in self.violated and all(map(self.holds, LEVELS[level][0]))

    def __str__(self) -> str:
        if not self.anomalies:
            known = "no anomalies: the history is consistent with strict-serializable"
            return known if self.is_complete else f"found no violations of strict-serializable, {UNDECIDED}"
        lines = [f"not {', nor '.join(level for level in LEVELS if level in self.violated)}, nor anything stronger"]
        for anomaly, found in self.anomalies.items():
            meaning = MEANINGS[anomaly.removesuffix("-process").removesuffix("-realtime")]
            lines += [f"{anomaly} ({meaning}):", *(f"  {one}" for one in found[:5])]
            if len(found) > 5:
                lines.append(f"  … and {len(found) - 5} more")
        if not self.is_complete:
            lines.append(f"found no other anomalies, {UNDECIDED}")
        return "\n".join(lines)


def check_serializability(transactions: Iterable[Any], initial: Hashable = None) -> IsolationVerdict:
    """Find the anomalies in a history of transactions, and the isolation levels that they violate.

    Parameters
    ----------
    transactions : iterable
        :class:`~distlib.judge.Transaction` objects, or a history whose operations are transactions. Each such operation
        is a tuple of steps, as in ``(("append", key, element), ("read", key))``, and its result has one value for each
        read. A key can be appended to or written, but not both.
    initial : hashable
        The value of each key before its first write.

    Returns
    -------
    IsolationVerdict
        The anomalies and the violated levels.

    Examples
    --------
    Snapshot isolation allows write skew, but serializability doesn't:

    >>> from distlib.judge import Transaction, check_serializability
    >>> verdict = check_serializability([
    ...     Transaction(1, [("read", "x", 0), ("write", "y", 1)]),
    ...     Transaction(2, [("read", "y", 0), ("write", "x", 1)]),
    ... ], initial=0)
    >>> verdict.holds("snapshot-isolation")
    True
    >>> verdict.holds("serializable")
    False
    """
    transactions = read_transactions(transactions)
    try:
        database = Database(transactions, initial)
    except IndistinctWritesError:
        return _judge_as_a_whole(transactions, initial)
    found: dict[str, list[Finding]] = defaultdict(list)
    for finding in [*_judge_reads(database), *_compare_reads(database), *_judge_cycles(database)]:
        found[finding.anomaly].append(finding)
    violated = set(violated_by(found))
    lost, is_complete = _try_orders(database, found)
    if not lost <= violated:
        found["no-order"].append(_tell_orders(database, min(lost - violated, key=[*LEVELS].index)))
    worst_first = [name + scope for scope in ("", "-process", "-realtime") for name in MEANINGS]
    anomalies = {name: found[name] for name in worst_first if name in found}
    return IsolationVerdict(anomalies, _weakest(violated | lost), is_complete)


def _weakest(levels: Collection[str]) -> frozenset[str]:
    return frozenset(level for level in levels if not set(LEVELS[level][0]).intersection(levels))


def _try_orders(database: Database, anomalies: Iterable[str]) -> tuple[set[str], bool]:
    """Return the levels that are violated under every version order, and whether all the orders were tried."""
    if find_open_order(database) is None:
        return set(), True
    known, kept = set(anomalies), set[str]()
    if not known and _has_order_in_time(database.transactions, database.initial):
        return set(), True
    assumptions: list[tuple[Before, ...]] = [()]
    for _ in range(MOST_WORK // len(database.transactions) ** 2):
        if not assumptions:
            return LEVELS.keys() - kept, True
        assumed = assumptions.pop()
        cycles = {name for name, _ in find_cycles(database, lambda name: True, assumed)}
        possible = LEVELS.keys() - violated_by(known | cycles)
        if possible <= kept:
            continue
        if pair := find_open_order(database, assumed):
            assumptions += [(*assumed, one) for one in _both_ways(pair)]
        else:
            kept |= possible
    return set(), False


def _has_order_in_time(transactions: Sequence[Transaction], initial: Hashable) -> bool:
    """Return whether the search finds a serial order that respects real time, proving strict serializability."""
    have_times = all(one.completed < inf for one in transactions if one.outcome is Outcome.OK)
    return have_times and find_serial_order(transactions, initial, in_time=True).answer == "linearizable"


def _judge_as_a_whole(transactions: Sequence[Transaction], initial: Hashable) -> IsolationVerdict:
    """Check a history whose written values aren't unique. All that can be decided is whether a serial order exists."""
    if _has_order_in_time(transactions, initial):
        return IsolationVerdict({}, frozenset())
    verdict = find_serial_order(transactions, initial, in_time=False)
    if verdict.answer != "not linearizable":
        return IsolationVerdict({}, frozenset(), is_complete=False)
    involved = tuple(transactions[place] for place in sorted(one.asked[1] for one in verdict.conflict))
    words = f"no serial order explains what {' and '.join(map(str, involved))} read"
    found = {"no-serial-order": [Finding("no-serial-order", words, involved)]}
    return IsolationVerdict(found, frozenset({"serializable"}), is_complete=False)


def _both_ways(pair: Before) -> tuple[Before, Before]:
    key, first, second = pair
    return (key, second, first), pair


def _tell_orders(database: Database, level: str) -> Finding:
    """Explain why `level` is violated whichever of two unordered writes came first."""
    pair = find_open_order(database)
    assert pair
    faults = [_find_fault(database, (one,), level) for one in reversed(_both_ways(pair))]
    told = zip(pair[1:], faults, strict=True)
    words = [f"if {database.transactions[who]} wrote {pair[0]} first: {fault}" for who, fault in told]
    transactions = dict.fromkeys(one for fault in faults for one in fault.transactions)
    return Finding("no-order", "; ".join(words), tuple(transactions))


def _find_fault(database: Database, assumed: tuple[Before, ...], level: str) -> Finding:
    """Return a cycle that violates `level`, which must be violated under every extension of `assumed`."""
    for anomaly, steps in find_cycles(database, lambda name: True, assumed):
        if level in violated_by([anomaly]):
            return _cycle(anomaly, steps)
    pair = find_open_order(database, assumed)
    assert pair
    return _find_fault(database, (*assumed, pair), level)


def _cycle(anomaly: str, steps: Sequence[Step]) -> Finding:
    *others, last = map(str, steps)
    return Finding(anomaly, f"{'; '.join(others)}; but {last}", tuple(step.source for step in steps), tuple(steps))


def read_transactions(history: Iterable[Any]) -> list[Transaction]:
    """Convert a history to a list of transactions, unless it already is one.

    Each operation consists of several steps, such as ``(("append", key, element), ("read", key))``, and its result has
    one value for each read. A plain read or write of a register counts as a single-step transaction, in which case
    "strong-session-serializable" is the same as sequential consistency.
    """
    history = list(history)
    if all(isinstance(one, Transaction) for one in history):
        return history
    transactions = []
    for number, one in enumerate(History(history), start=1):
        asked, result = one.asked, one.result
        if isinstance(asked[0], str):
            name, *arguments = asked
            has_key = len(arguments) == (2 if name == "write" else 1)
            key = arguments.pop(0) if has_key else "its value"
            asked, result = ((name, key, *arguments),), (result,)
        seen = iter(result if isinstance(result, tuple) else ())
        operations = [(*part, next(seen, None)) if part[0] == "read" else part for part in asked]
        end = inf if one.completed is None else one.completed
        transactions.append(Transaction(number, operations, one.process, one.invoked, end, one.outcome))
    return transactions


def _judge_reads(database: Database) -> Iterator[Finding]:
    """Yield the anomalies that can be seen in a single read."""
    for place in database.done:
        one = database.transactions[place]
        own: dict[Hashable, tuple[Any, ...]] = defaultdict(tuple)  # what its earlier steps imply about each key
        is_whole: set[Hashable] = set()
        to_come = {(key, value) for did, key, value in one.operations if did != "read"}
        for did, key, value in one.operations:
            if did == "read":
                read, shown = tell(one, key, value, read=True), database.shown(key, value)
                for anomaly, words, *others in _judge_read(database, place, key, shown, to_come):
                    yield Finding(anomaly, f"{read}, {words}", (one, *others))
                if shown != own[key] and (key in is_whole or shown[len(shown) - len(own[key]) :] != own[key]):
                    implied = show(own[key]) if key in is_whole else f"a list that ends with {show(own[key])}"
                    yield Finding("internal", f"{read}, but its earlier operations imply {implied}", (one,))
                own[key] = shown
            else:
                to_come.discard((key, value))
                own[key] = (*own[key], value) if did == "append" else (value,)
            if did != "append":
                is_whole.add(key)


def _judge_read(
    database: Database, place: int, key: Hashable, shown: tuple[Any, ...], to_come: set[Any]
) -> Iterator[tuple[Any, ...]]:
    """Yield the anomalies in one read, each as its name, an explanation and any other transaction involved."""
    writers = database.writers[key]
    aborted = None
    for element in shown:
        if element not in writers:
            yield "garbage-read", f"but no transaction wrote {element}"
        elif (key, element) in to_come:
            yield "future-read", f"but wrote {element} only later"
        elif writers[element] not in database.committed:
            aborted = database.transactions[writers[element]]
        elif aborted is not None:
            yield "dirty-update", f"where {element} builds on a write by {aborted}, which was aborted", aborted
            aborted = None
    if len(set(shown)) < len(shown):
        yield "duplicate-elements", "which contains a duplicate"
    if shown and writers.get(shown[-1], place) != place:
        writer = database.transactions[writers[shown[-1]]]
        final = [value for did, on, value in writer.operations if did != "read" and on == key][-1]
        if aborted is not None:
            yield "G1a", f"but {writer} was aborted", writer
        elif final != shown[-1]:
            yield "G1b", f"but {writer} went on to write {final}", writer


def _compare_reads(database: Database) -> Iterator[Finding]:
    """Yield lost updates, and list reads that disagree with each other or with the order of the appends."""
    for place, key, shown in database.reads:
        whole, reader = database.longest.get(key, (shown, place))
        if shown != whole[: len(shown)]:
            pair = database.transactions[place], database.transactions[reader]
            words = f"{tell(pair[0], key, shown, read=True)}, but {tell(pair[1], key, whole, read=True)}"
            yield Finding("incompatible-order", words, pair)
    for key, (whole, reader) in database.longest.items():
        ranks = {value: rank for rank, value in enumerate(database.writers[key])}
        latest: dict[int, int] = {}
        for element in whole:
            writer = database.writers[key].get(element, -1)
            if latest.setdefault(writer, ranks.get(element, 0)) > ranks.get(element, 0):
                pair = database.transactions[reader], database.transactions[writer]
                words = f"{tell(pair[0], key, whole, read=True)}, but {pair[1]} appended {element} earlier"
                yield Finding("incompatible-order", words, pair)
                break
    updates: dict[Any, list[Transaction]] = defaultdict(list)
    for place in database.done:
        first: dict[Hashable, Any] = {}
        for did, key, value in database.transactions[place].operations:
            shown = database.shown(key, value) if did == "read" else ()
            # A read of the transaction's own write doesn't observe another version, so it can't cause a lost update.
            is_own = bool(shown) and database.writers[key].get(shown[-1]) == place
            version = first.setdefault(key, (key, shown) if did == "read" and not is_own else None)
            if did != "read" and version:
                updates[version].append(database.transactions[place])
                first[key] = None
    for (key, version), who in updates.items():
        if len(who) > 1:
            if database.is_list[key]:
                seen: Any = show(version)
            else:
                seen = version[0] if version else database.initial
            words = f"{' and '.join(map(str, who))} each read {key} = {seen}, and then wrote {key}"
            yield Finding("lost-update", words, tuple(who))


def _judge_cycles(database: Database) -> Iterator[Finding]:
    """Yield dependency cycles. Those that use process or real-time edges count only if they violate further levels."""
    known: list[str] = []

    def is_news(anomaly: str) -> bool:
        return not set(violated_by([anomaly])) <= set(violated_by(known))

    for anomaly, steps in find_cycles(database, is_news):
        known.append(anomaly)
        yield _cycle(anomaly, steps)
