"""Ask which transactions of one schedule commit under optimistic concurrency control and under snapshot isolation."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import pairwise, permutations
from random import Random
from typing import NamedTuple

import networkx as nx

from book.question_bank.markdown import bullets
from book.question_bank.marking import Scheme
from distlib.transactions.isolation.protocol import Begin, Commit, Database, Optimistic, Read, Session, Snapshot, Write

SCHEME = Scheme(
    8,
    {
        "(a) The rule that OCC validates the read set against the writes committed since the transaction began": 1,
        "(a) Exactly the transactions that abort, each with a conflicting transaction and row": 1,
        "(b) The rule that of two concurrent writers of a row, the first committer wins": 1,
        "(b) Exactly the transactions that abort, each with a conflicting transaction and row": 1,
        "(c) The verdict, with a valid serial order or cycle": 1,
    },
)


class Result(NamedTuple):
    """What a database made of a schedule. Transactions are named T1 to T3."""

    sessions: Mapping[str, Session]
    """Each transaction's reads, writes and snapshot, as they were when it asked to commit."""
    committed: Sequence[str]
    """The transactions that committed, in that order."""


def draw(chance: Random) -> tuple[str, str]:
    """Ask for both outcomes. Each method aborts a transaction that the other commits."""
    has_write_skew = chance.random() < 0.5
    while True:
        schedule = _random_schedule(chance)
        optimistic, snapshot = _run(Optimistic(), schedule), _run(Snapshot(), schedule)
        graph = _dependencies(snapshot)
        first, second = {*optimistic.committed}, {*snapshot.committed}
        if first - second and second - first and nx.is_directed_acyclic_graph(graph) != has_write_skew:
            break
    question = (
        f"Three transactions run in the schedule\n\n`{' '.join(schedule)}`\n\nwhere `r1(x)` means that T1 reads row x, "
        "`w1(x)` that it writes x, and `c1` that it asks to commit. A transaction begins with its first step, its "
        "writes are buffered until it commits, and it isn't retried if it aborts.\n\n"
        + bullets(
            [
                "(a) Which transactions abort under optimistic concurrency control (OCC) with backward validation? "
                "State the rule, and name the transaction and the row that cause each abort.",
                "(b) Answer the same for snapshot isolation.",
                "(c) Consider only the transactions that commit under snapshot isolation. Is their execution "
                "serializable? Give an equivalent serial order, or a cycle of dependencies.",
            ]
        )
    )
    if has_write_skew:
        cycle = [source for source, _ in nx.find_cycle(graph)]
        reasons = " ".join(graph.edges[edge]["reason"] for edge in pairwise([*cycle, cycle[0]]))
        verdict = f"**No**, because of the cycle {' → '.join([*cycle, cycle[0]])}, which is write skew. {reasons}"
    else:
        orders = ", or ".join(" → ".join(order) for order in sorted(nx.all_topological_sorts(graph)))
        reasons = " ".join(reason for *_, reason in graph.edges(data="reason"))
        verdict = f"**Yes**, it is equivalent to the serial order {orders}. {reasons}".strip()
    lines = [
        "(a) A transaction aborts if another has committed a write to a row in its *read* set since it began. "
        + _aborts(optimistic, schedule, "reads"),
        "(b) A transaction aborts if another has committed a write to a row in its *write* set since it began, so the "
        "first committer wins. " + _aborts(snapshot, schedule, "writes"),
        f"(c) {verdict}",
    ]
    return question, f"An aborted transaction's writes cause no conflicts.\n\n{bullets(lines)}"


def _random_schedule(chance: Random) -> list[str]:
    """Interleave three transactions, each of which reads one or two rows, writes one, and asks to commit."""
    programs = {}
    for number in "123":
        reads = [f"r{number}({row})" for row in chance.sample("xyz", chance.randint(1, 2))]
        programs[number] = [*reads, f"w{number}({chance.choice('xyz')})", f"c{number}"]
    turns = [number for number, steps in programs.items() for _ in steps]
    chance.shuffle(turns)
    return [programs[number].pop(0) for number in turns]


def _run(database: Database, schedule: Sequence[str]) -> Result:
    sessions = {}
    for step in schedule:
        action, name, row = step[0], f"T{step[1]}", step[3:4]
        if name not in database.sessions:
            database, _ = database.on_message(name, Begin(int(step[1])))
        sessions[name] = database.sessions[name]
        database, _ = database.on_message(name, {"r": Read(row), "w": Write(row, 0), "c": Commit()}[action])
    return Result(dict(sorted(sessions.items())), [record.client for record in database.log])


def _aborts(result: Result, schedule: Sequence[str], validated: str) -> str:
    """Explain each abort, by a conflict with the rows in the session's field `validated`."""
    sentences = []
    for name, session in result.sessions.items():
        conflicts = [
            f"{other} has committed a write to {row}"
            for other in result.committed[session.start :]
            if schedule.index(f"c{other[1]}") < schedule.index(f"c{name[1]}")
            for row in result.sessions[other].writes
            if row in getattr(session, validated)
        ]
        if name not in result.committed:
            sentences.append(f"**{name} aborts**, because {', and '.join(conflicts)}.")
    return " ".join(sentences)


def _dependencies(result: Result) -> nx.DiGraph:
    """Return the precedence graph of a run under snapshot isolation, whose edges follow the versions."""
    graph = nx.DiGraph()
    graph.add_nodes_from(sorted(result.committed))
    for name, writer in permutations(sorted(result.committed), 2):
        session = result.sessions[name]
        (row,) = result.sessions[writer].writes
        if writer in result.committed[: session.start]:
            if row in session.reads or row in session.writes:
                graph.add_edge(writer, name, reason=f"{name} reads or replaces the {row} that {writer} wrote.")
        elif row in session.reads:
            graph.add_edge(name, writer, reason=f"{name} read the {row} that {writer} replaced.")
    return graph
