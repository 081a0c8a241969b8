"""Judge which isolation levels a history of transactions keeps, and tell what contradicts the others.

A level is defined by what it forbids: cycles of dependencies (Adya 1999), and some things that show in single reads.

>>> print(check_serializability([
...     Transaction("Ann", [("read", "Bob", "on call"), ("write", "Ann", "off")]),
...     Transaction("Bob", [("read", "Ann", "on call"), ("write", "Bob", "off")]),
... ], initial="on call"))
not repeatable-read, nor anything stronger
G2-item (each missed what another did, as in write skew):
  Bob read Ann = on call before Ann wrote Ann = off; but Ann read Bob = on call before Bob wrote Bob = off

What is told is true. For lists that somebody read to their end it is also all there is. A register does not show in
which order it was written, and to find out whether there is one that explains everything is NP-complete (Papadimitriou
1979). So all orders are tried if these are few enough; if not, the verdict says so.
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

# Levels: what each forbids over those that are weaker. The names are those of Adya (1999) and of Kingsbury and Alvaro
# (2020); strong session levels are by Daudjee and Salem (2004, 2006). That snapshot isolation allows only circles with
# two rw in a row is due to Cerone and Gotsman (2016).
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
    "garbage-read": "somebody read what nobody wrote",
    "duplicate-elements": "a list shows twice what was appended once",
    "incompatible-order": "two readers of a list contradict each other",
    "internal": "a transaction contradicts itself",
    "future-read": "a transaction read what it wrote only later",
    "dirty-update": "what was committed rests on what was aborted",
    "G1a": "aborted read",
    "G1b": "intermediate read: what its writer overwrote before it committed",
    "lost-update": "two read the same and both overwrote it",
    "G0": "write cycle",
    "G1c": "circular information flow",
    "G-single-item": "a transaction missed a part of what it depends on",
    "G-nonadjacent-item": "no snapshots explain what was missed",
    "G2-item": "each missed what another did, as in write skew",
    "no-order": "whichever of two writes came first, something goes wrong",
    "no-serial-order": "whichever of the others took effect",
}


UNDECIDED: Final = "and cannot exclude it: what was read does not show in which order it was written"
MOST_WORK: Final = 40_000
"""How many pairs of transactions may be looked at in all, while orders of writes are tried: for 20, 100 times."""


def violated_by(anomalies: Iterable[str]) -> list[str]:
    """Return all levels that a history with these anomalies is outside of, the weaker ones first."""
    found = set(anomalies)
    violated: list[str] = []
    for level, (weaker, forbidden) in LEVELS.items():
        if found.intersection(forbidden.split()) or set(weaker).intersection(violated):
            violated.append(level)
    return violated


@dataclass(frozen=True)
class Finding:
    """Where an anomaly shows: in words, and step by step if it is a cycle."""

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
            known = "nothing contradicts strict-serializable"
            return known if self.is_complete else f"found nothing against strict-serializable, {UNDECIDED}"
        lines = [f"not {', nor '.join(level for level in LEVELS if level in self.violated)}, nor anything stronger"]
        for anomaly, found in self.anomalies.items():
            meaning = MEANINGS[anomaly.removesuffix("-process").removesuffix("-realtime")]
            lines += [f"{anomaly} ({meaning}):", *(f"  {one}" for one in found[:5])]
            if len(found) > 5:
                lines.append(f"  … and {len(found) - 5} more")
        if not self.is_complete:
            lines.append(f"found nothing else, {UNDECIDED}")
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
    """Return the levels that are lost in whichever order registers were written, and whether all orders were tried."""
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
    """Say whether it is known that they are strict-serializable."""
    have_times = all(one.completed < inf for one in transactions if one.outcome is Outcome.OK)
    return have_times and find_serial_order(transactions, initial, in_time=True).answer == "linearizable"


def _judge_as_a_whole(transactions: Sequence[Transaction], initial: Hashable) -> IsolationVerdict:
    """Judge transactions that wrote the same. Whether there is a serial order is all that can be found out."""
    if _has_order_in_time(transactions, initial):
        return IsolationVerdict({}, frozenset())
    verdict = find_serial_order(transactions, initial, in_time=False)
    if verdict.answer != "not linearizable":
        return IsolationVerdict({}, frozenset(), is_complete=False)
    involved = tuple(transactions[place] for place in sorted(one.asked[1] for one in verdict.conflict))
    words = f"no order explains what {' and '.join(map(str, involved))} read"
    found = {"no-serial-order": [Finding("no-serial-order", words, involved)]}
    return IsolationVerdict(found, frozenset({"serializable"}), is_complete=False)


def _both_ways(pair: Before) -> tuple[Before, Before]:
    key, first, second = pair
    return (key, second, first), pair


def _tell_orders(database: Database, level: str) -> Finding:
    """Tell of two writes why a level is lost in either order."""
    pair = find_open_order(database)
    assert pair
    faults = [_find_fault(database, (one,), level) for one in reversed(_both_ways(pair))]
    told = zip(pair[1:], faults, strict=True)
    words = [f"if {database.transactions[who]} wrote {pair[0]} first: {fault}" for who, fault in told]
    transactions = dict.fromkeys(one for fault in faults for one in fault.transactions)
    return Finding("no-order", "; ".join(words), tuple(transactions))


def _find_fault(database: Database, assumed: tuple[Before, ...], level: str) -> Finding:
    """Return a cycle that rules out a level, where that is lost whatever else is assumed."""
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
    """Return the transactions in a history, or those that there are.

    An operation asks for several things at once, such as ``(("append", key, element), ("read", key))``, and its result
    has a value for each read. One that only reads or writes a register is a transaction, too: so sequential consistency
    is "strong-session-serializable".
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
    """Find what a single read shows."""
    for place in database.done:
        one = database.transactions[place]
        own: dict[Hashable, tuple[Any, ...]] = defaultdict(tuple)  # what it must read now, as far as it can know
        is_whole: set[Hashable] = set()
        to_come = {(key, value) for did, key, value in one.operations if did != "read"}
        for did, key, value in one.operations:
            if did == "read":
                read, shown = tell(one, key, value, read=True), database.shown(key, value)
                for anomaly, words, *others in _judge_read(database, place, key, shown, to_come):
                    yield Finding(anomaly, f"{read}, {words}", (one, *others))
                if shown != own[key] and (key in is_whole or shown[len(shown) - len(own[key]) :] != own[key]):
                    yield Finding("internal", f"{read}, but had {show(own[key])} there", (one,))
                own[key] = shown
            else:
                to_come.discard((key, value))
                own[key] = (*own[key], value) if did == "append" else (value,)
            if did != "append":
                is_whole.add(key)


def _judge_read(
    database: Database, place: int, key: Hashable, shown: tuple[Any, ...], to_come: set[Any]
) -> Iterator[tuple[Any, ...]]:
    """Yield what is wrong with a read: the anomaly, why, and who else is involved."""
    writers = database.writers[key]
    aborted = None
    for element in shown:
        if element not in writers:
            yield "garbage-read", f"but nobody wrote {element}"
        elif (key, element) in to_come:
            yield "future-read", f"but wrote {element} only later"
        elif writers[element] not in database.committed:
            aborted = database.transactions[writers[element]]
        elif aborted is not None:
            yield "dirty-update", f"where {element} rests on what {aborted} did, which was aborted", aborted
            aborted = None
    if len(set(shown)) < len(shown):
        yield "duplicate-elements", "where something stands twice"
    if shown and writers.get(shown[-1], place) != place:
        writer = database.transactions[writers[shown[-1]]]
        final = [value for did, on, value in writer.operations if did != "read" and on == key][-1]
        if aborted is not None:
            yield "G1a", f"but {writer} was aborted", writer
        elif final != shown[-1]:
            yield "G1b", f"but {writer} went on to {final}", writer


def _compare_reads(database: Database) -> Iterator[Finding]:
    """Find lists that contradict each other, or those who appended to them; and updates that were lost."""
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
            # Who read what it wrote only later has read nothing that could get lost.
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
    """Find cycles of dependencies. Where more than data counts, only those are news that rule out more levels."""
    known: list[str] = []

    def is_news(anomaly: str) -> bool:
        return not set(violated_by([anomaly])) <= set(violated_by(known))

    for anomaly, steps in find_cycles(database, is_news):
        known.append(anomaly)
        yield _cycle(anomaly, steps)
