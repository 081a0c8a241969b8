"""Exam questions that ask for an argument. The book's checkers compute each answer, and a witness that supports it.

Most random situations are trivial, or have the same answer. Each question therefore chooses the kind of answer first,
and then draws situations until one has it, so that students gain little by guessing.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from itertools import combinations, product
from random import Random
from typing import Any

import networkx as nx

from book.question_bank.histories import which_models
from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Kind, Scheme
from distlib.consistency.broadcast.clocks import Event, Vector, consistent_cuts
from distlib.consistency.consensus import protocol as _raft
from distlib.file_systems.gossip.crdts import OrSet, Tag
from distlib.transactions.isolation.schedules import precedence_graph, serial_orders

NODES = "ABC"


# Is this schedule serializable?


def is_serializable(chance: Random) -> tuple[str, str]:
    """Ask whether a schedule is conflict serializable. The witness is a serial order or a cycle."""
    schedule = _random_schedule(chance, has_serial_order=chance.random() < 0.5)
    question = (
        f"Four transactions run in the schedule\n\n`{schedule}`\n\nwhere `r1(x)` means that T1 reads x, and `w1(x)` "
        "that it writes x. Draw the precedence graph. Is the schedule conflict serializable? Give an equivalent serial "
        "order, or show that there is none. State the rule that you use."
    )
    conflicts = {}
    for first, second in combinations(schedule.split(), 2):
        for edge in precedence_graph(f"{first} {second}"):
            conflicts[edge] = f"T{edge[0]} → T{edge[1]}, because `{first}` precedes `{second}`."
    if orders := serial_orders(schedule):
        verdict = f"**Yes**, it is equivalent to the serial order {', or '.join(map(_path, orders))}."
    else:
        cycle = [source for source, *_ in nx.find_cycle(nx.DiGraph(sorted(conflicts)))]
        verdict = f"**No**, because the graph has the cycle {_path([*cycle, cycle[0]])}."
    rule = "A schedule is conflict serializable exactly if its precedence graph has no cycle. The edges are:"
    return question, f"{verdict}\n\n{rule}\n\n{bullets(sorted(conflicts.values()))}"


def _random_schedule(chance: Random, has_serial_order: bool) -> str:
    """Return a schedule with at least four edges, and without a cycle of two, which could be seen at a glance."""
    accesses = [f"{action}{number}({key})" for action, number, key in product("rw", range(1, 5), "xyz")]
    while True:
        schedule = " ".join(chance.sample(accesses, 9))
        edges = precedence_graph(schedule)
        is_obvious = len(edges) < 4 or any((second, first) in edges for first, second in edges)
        if not is_obvious and bool(serial_orders(schedule)) == has_serial_order:
            return schedule


def _path(transactions: Iterable[int]) -> str:
    return " → ".join(f"T{number}" for number in transactions)


# Is this cut consistent?


def which_cuts(chance: Random) -> tuple[str, str]:
    """Ask which of three cuts are consistent. The witnesses are the messages that cross each cut."""
    while True:
        events = _random_execution(chance)
        lanes = [[event.name for event in events if event.node == node] for node in NODES]
        consistent = consistent_cuts(events)
        inner = list(product(*(range(1, len(lane)) for lane in lanes)))
        good, bad = [cut for cut in inner if cut in consistent], [cut for cut in inner if cut not in consistent]
        if len(good) >= 3 and len(bad) >= 3:
            break
    good_count = chance.randint(1, 2)
    cuts = chance.sample(good, good_count) + chance.sample(bad, 3 - good_count)
    chance.shuffle(cuts)
    rows = [(node, ", ".join(lane)) for node, lane in zip(NODES, lanes, strict=True)]
    question = (
        "The cut (a, b, c) contains the first a events of node A, the first b of B and the first c of C. Which of the "
        f"cuts {cuts[0]}, {cuts[1]} and {cuts[2]} are consistent? For each consistent cut, list the messages in "
        "flight. For each inconsistent cut, say what is wrong, and find the latest consistent cut that it contains. "
        "State the rule that you use."
        f"\n\n{table(['Node', 'Events, in order'], rows)}"
    )
    lines = [_explain_cut(cut, lanes, consistent) for cut in cuts]
    return question, f"A consistent cut contains the send of every message that it receives.\n\n{bullets(lines)}"


def _random_execution(chance: Random) -> list[Event]:
    """Return the events of six messages, each of which is received at a random point after it was sent."""
    events: list[Event] = []
    for number in range(6, 0, -1):
        sender, receiver = chance.sample(NODES, 2)
        events.insert(0, Event(f"send m{number}", sender))
        events.insert(chance.randint(1, 4), Event(f"receive m{number}", receiver, f"send m{number}"))
    return events


def _explain_cut(cut: Vector, lanes: Sequence[Sequence[str]], consistent: Sequence[Vector]) -> str:
    included = [name.split() for lane, count in zip(lanes, cut, strict=True) for name in lane[:count]]
    sent = {message for action, message in included if action == "send"}
    received = {message for action, message in included if action == "receive"}
    if cut in consistent:
        return f"{cut} is **consistent**, with {', '.join(sorted(sent - received)) or 'no messages'} in flight."
    # The union of consistent cuts is consistent, so one of those inside this cut contains all the others.
    latest = max(other for other in consistent if all(count <= most for count, most in zip(other, cut, strict=True)))
    return (
        f"{cut} is **inconsistent**, because it contains the receipt of {' and '.join(sorted(received - sent))} "
        f"without the send. The latest consistent cut inside it is {latest}."
    )


# What do these replicas hold after merging?


def after_merging(chance: Random) -> tuple[str, str]:
    """Ask what the replicas of an observed-remove set hold. The witness is the tags after each step."""
    while True:
        steps, replicas, single_copy = _random_updates(chance)
        merged = replicas["A"].merge(replicas["B"]).merge(replicas["C"])
        # Neither ignoring the removals nor ignoring the replication may give the right answer.
        naive_answers = [{element for element, _ in merged.added}, single_copy]
        if set(merged.elements()) not in naive_answers and len({*map(str, replicas.values())}) == len(NODES):
            break
    question = (
        "The replicas A, B and C of an observed-remove set start empty. A merge changes only the replica that performs "
        "it. Which elements does each replica hold after these steps, and which will they hold once each has merged "
        "the others' states? Tag each addition with the number of its step, and give the added and removed tags after "
        "each step. State the rule that says what a removal affects.\n\n"
        + table(["Step", "Action"], [(number, action) for number, (action, _) in enumerate(steps, 1)])
    )
    states = [*steps, ("all replicas merge", merged)]
    rows = [(action, _tags(state.added), _tags(state.removed), state) for action, state in states]
    held = ", ".join(f"{name} holds **{replica}**" for name, replica in replicas.items())
    return question, (
        f"{held}, and they converge to **{merged}**. A removal affects only the tags that its replica has observed. "
        "Each row shows the state of the replica that has just acted.\n\n"
        + table(["Action", "Added", "Removed", "Elements"], rows)
    )


def _random_updates(chance: Random) -> tuple[list[tuple[str, OrSet]], dict[str, OrSet], set[str]]:
    """Return nine steps with their resulting states, the final replicas, and what an unreplicated set would hold."""
    replicas = dict.fromkeys(NODES, OrSet())
    single_copy: set[str] = set()
    steps: list[tuple[str, OrSet]] = []
    for number in range(1, 10):
        name, other = chance.sample(NODES, 2)
        state = replicas[name]
        if state.merge(replicas[other]) != state and chance.random() < 0.6:
            action, state = f"merges {other}'s state", state.merge(replicas[other])
        elif state.elements() and chance.random() < 0.5:
            element = chance.choice(state.elements())
            action, state = f"removes {element}", state.remove(element, (name, number))
            single_copy.discard(element)
        else:
            element = chance.choice("xyz")
            action, state = f"adds {element}", state.add(element, (name, number))
            single_copy.add(element)
        replicas[name] = state
        steps.append((f"{name} {action}", state))
    return steps, replicas, single_copy


def _tags(additions: Iterable[tuple[str, Tag]]) -> str:
    return ", ".join(sorted(f"{element}{step}" for element, (_, step) in additions)) or "none"


# Which of these Raft logs can win an election?

MAJORITY = 3


def voters_for(logs: Mapping[str, list[int]], candidate: str) -> list[str]:
    """Return the servers that would vote for a candidate in a new term, given the terms of each server's entries."""
    servers: dict[str, Any] = {}
    for name, terms in logs.items():
        log = tuple(_raft.Entry(_raft.Place(term, index)) for index, term in enumerate([0, *terms]))
        servers[name] = _raft.Server(name, (), log=log)
    last = servers[candidate].last()
    return [name for name, server in servers.items() if server.on_request_vote(candidate, last.term + 1, last)[1]]


def which_leaders(chance: Random) -> tuple[str, str]:
    """Ask who can be elected, and whether that endangers an entry on a majority. The witnesses are the voters."""
    is_endangered = chance.random() < 0.5
    while True:
        logs = _random_logs(chance)
        index, term, holders = _last_entry_on_a_majority(logs)
        winners = _possible_leaders(logs)
        lacking = [name for name in winners if name not in holders]
        if len(holders) == MAJORITY and bool(lacking) == is_endangered:
            break
    rows = [(name, " ".join(map(str, terms))) for name, terms in logs.items()]
    question = (
        "The table shows the terms of the entries in five Raft logs, starting at index 1. A majority of the servers "
        f"store the entry from term {term} at index {index}. Which servers can win the next election, and can the "
        "winner overwrite that entry? List the votes that each of the five servers can get, and state the rule by "
        f"which a server votes.\n\n{table(['Server', 'Log'], rows)}"
    )
    if lacking:
        fate = f"**can be overwritten** if {' or '.join(lacking)} wins, so it can't have been committed"
    else:
        fate = "**can't be overwritten** by the winner, because each of these servers stores it"
    lines = [
        f"{name}, whose log ends with term {terms[-1]} at index {len(terms)}, can get the votes of "
        f"{', '.join(voters_for(logs, name))}."
        for name, terms in logs.items()
    ]
    return question, (
        f"**{', '.join(winners)}** can get three votes. The entry {fate}. A server votes only for a candidate whose "
        "log ends with a higher term than the voter's, or ends with the same term and is at least as "
        f"long.\n\n{bullets(lines)}"
    )


def _possible_leaders(logs: Mapping[str, list[int]]) -> list[str]:
    return [name for name in logs if len(voters_for(logs, name)) >= MAJORITY]


def _random_logs(chance: Random) -> dict[str, list[int]]:
    """Play out four terms, in each of which the leader replicates only part of its log before it is deposed."""
    logs = {f"s{number}": [1] for number in range(1, 6)}
    for term in range(2, 6):
        leader = chance.choice(_possible_leaders(logs))
        logs[leader] = logs[leader] + [term] * chance.randint(1, 2)
        for follower in chance.sample([*logs], 2):
            sent = logs[leader][: chance.randint(2, len(logs[leader]))]
            if logs[follower][: len(sent)] != sent:  # A follower keeps its later entries unless there is a conflict.
                logs[follower] = sent
    return logs


def _last_entry_on_a_majority(logs: Mapping[str, list[int]]) -> tuple[int, int, list[str]]:
    """Return the entry's index, its term and the servers that store it."""
    holders: dict[tuple[int, int], list[str]] = {}
    for name, terms in logs.items():
        for entry in enumerate(terms, 1):
            holders.setdefault(entry, []).append(name)
    return max((index, term, names) for (index, term), names in holders.items() if len(names) >= MAJORITY)


def _scheme(minutes: int, answer: str, witness: str, rule: str) -> Scheme:
    """Return a scheme in which a lucky guess earns only a quarter of the marks."""
    return Scheme(minutes, {answer: 1, f"{witness}, or one mark if there is one mistake": 2, rule: 1})


REASONING: Mapping[str, Kind] = {
    "consistency/broadcast": Kind(
        which_cuts,
        _scheme(
            10,
            answer="All three verdicts",
            witness="The messages in flight in each consistent cut, and for each inconsistent one the messages that "
            "lack their sends and the latest consistent cut inside it",
            rule="The rule that a consistent cut contains the send of every message that it receives",
        ),
    ),
    "consistency/consensus": Kind(
        which_leaders,
        _scheme(
            10,
            answer="The possible winners, and whether the entry can be overwritten",
            witness="The voters of each candidate",
            rule="The rule that a voter compares the last entries' terms, and then the lengths of the logs",
        ),
    ),
    "consistency/consistency_models": Kind(
        which_models,
        _scheme(
            15,
            answer="The models that allow the history",
            witness="Any valid sequences and violating operations that the question asks for",
            rule="The ordering rules that the sequences obey and that the violation breaks",
        ),
    ),
    "file_systems/gossip": Kind(
        after_merging,
        _scheme(
            12,
            answer="The elements of each replica, and those after merging",
            witness="The added and removed tags",
            rule="The rule that a removal affects only the tags that its replica has observed",
        ),
    ),
    "transactions/isolation": Kind(
        is_serializable,
        _scheme(
            10,
            answer="The verdict",
            witness="The precedence graph with any valid serial order or cycle",
            rule="The rule that a schedule is conflict serializable exactly if its graph has no cycle",
        ),
    ),
}
"""The questions, by the path of their chapter."""
