"""Ask which consistency models allow a history, and explain a violation as a cycle of constraints."""

from __future__ import annotations

from collections.abc import Iterator, Sequence, Set
from itertools import combinations, pairwise, permutations
from random import Random

import networkx as nx

from book.question_bank.markdown import bullets, table
from distlib.foundations.consistency_models import (
    _legal_order,
    _program_order,
    _reads_from,
    sequential_order,
    strongest_model,
)
from distlib.judge import Operation, by_key, check_linearizable, register

NODES = "ABC"
MODELS = {
    "linearizable": ("linearizability", "one legal sequence of all operations that respects real time"),
    "sequential": ("sequential consistency", "one legal sequence of all operations that keeps program order"),
    "causal": ("causal consistency", "a legal sequence per client, of all writes and its reads, in causal order"),
    "FIFO": ("FIFO consistency", "a legal sequence per client, of all writes and its reads, in program order"),
}
"""The name of each model, and what it requires. The strongest model comes first."""
STRENGTHS = [*MODELS, "none"]


def which_models(chance: Random) -> tuple[str, str]:
    """Ask which models allow a history. The witnesses are legal sequences, and a minimal violation."""
    strongest = chance.choice(STRENGTHS)
    while True:
        history = _random_history(chance)
        if _is_legal_as_listed(history):
            continue
        if sum(bool(one.result) for one in history) >= 2 and strongest_model(history) == strongest:
            break
    rows = [(_label(one), one.process, _action(one), one.invoked, one.completed) for one in history]
    question = (
        "The registers x and y start at 0. Which of linearizability, sequential consistency, causal consistency and "
        "FIFO consistency allow this history? For the strongest model that allows it, if any, give the legal sequences "
        "that it requires. For the weakest model that forbids it, if any, name the operations that violate that model, "
        "and explain why they do. State the ordering rule of each model that you use."
        f"\n\n{table(['Operation', 'Client', 'Action', 'Start', 'End'], rows)}"
    )
    rank = STRENGTHS.index(strongest)
    allowed = [MODELS[model][0] for model in STRENGTHS[rank:-1]]
    paragraphs = [f"It is allowed by **{', '.join(allowed) or 'none of them'}**."]
    if allowed:
        lines = [
            f"A legal sequence for {clients} is {', '.join(map(_label, sequence))}."
            for clients, sequence in _legal_sequences(history, strongest).items()
        ]
        paragraphs += [f"The strongest of these requires {MODELS[strongest][1]}.", bullets(lines)]
    if rank > 0:
        violated, part = STRENGTHS[rank - 1], _minimal_violation(history)
        name, rule = MODELS[violated]
        operations = ", ".join(f"{_label(one)} ({one.process} {_action(one)})" for one in part)
        explanation = _explain_violation(part, violated)
        paragraphs.append(f"The operations {operations} violate {name}, which requires {rule}. {explanation}")
    return question, "\n\n".join(paragraphs)


def _is_legal_as_listed(history: Sequence[Operation]) -> bool:
    """Return whether a student could answer by copying the order of the rows."""
    rows = range(len(history))
    return _legal_order(history, frozenset(rows), set(combinations(rows, 2))) is not None


def _random_history(chance: Random) -> list[Operation]:
    """Return seven operations, no two of whose times are equal.

    Each read returns 0 or a value whose write has begun. That value is always new to the client, because
    repeating a value adds nothing to the question, and returning to an earlier one is too obvious a violation.
    """
    clients = chance.sample([*NODES, *NODES, chance.choice(NODES)], 7)
    values = {"x": [0], "y": [0]}
    seen: dict[tuple[str, str], list[int]] = {}
    history = []
    for number, client in enumerate(clients):
        start = 10 * number
        may_overlap = client not in clients[number + 1 : number + 2]
        end = start + (chance.choice([5, 12]) if may_overlap else 5)
        key = chance.choice("xxy")
        known = seen.setdefault((client, key), [])
        unseen = [value for value in values[key][1:] if value not in known] if known else values[key]
        if number == 0 or not unseen or (number < 5 and chance.random() < 0.4):
            value = len(values[key])
            values[key].append(value)
            history.append(Operation(client, ("write", key, value), None, start, end))
        else:
            value = chance.choice(unseen)
            history.append(Operation(client, ("read", key), value, start, end))
        known.append(value)
    return history


def _label(operation: Operation) -> str:
    return f"o{operation.invoked // 10 + 1}"


def _action(operation: Operation) -> str:
    name, key, *written = operation.asked
    return f"{name}s {key} = {written[0] if written else operation.result}"


def _legal_sequences(history: Sequence[Operation], model: str) -> dict[str, Sequence[Operation]]:
    """Return the sequences which show that a model allows a history, by the clients that observe them."""
    if model == "linearizable":
        return {"all clients": check_linearizable(history, by_key(register(0))).witness}
    if model == "sequential":
        return {"all clients": sequential_order(history) or []}
    order = _program_order(history)
    if model == "causal":
        order = set(nx.transitive_closure(nx.DiGraph(sorted(order | _reads_from(history)))).edges)
    sequences: dict[str, Sequence[Operation]] = {}
    for client in NODES:
        view = frozenset(place for place, one in enumerate(history) if one.asked[0] == "write" or one.process == client)
        sequences[client] = [history[place] for place in _legal_order(history, view, order) or ()]
    return sequences


def _minimal_violation(history: Sequence[Operation]) -> Sequence[Operation]:
    """Return the fewest operations that violate the same models as the history. Each read keeps its write."""
    strongest = strongest_model(history)
    for size in range(2, len(history)):
        for part in combinations(history, size):
            has_writes = len(_reads_from(part)) == sum(bool(one.result) for one in part)
            if has_writes and strongest_model(part) == strongest:
                return part
    return history


def _explain_violation(part: Sequence[Operation], model: str) -> str:
    """Return the constraints on a legal sequence that contradict each other."""
    has_views = model in ("causal", "FIFO")
    for clients in NODES if has_views else [NODES]:
        graph = _constraints(part, model, {*clients})
        if cycle := min(sorted(nx.simple_cycles(graph)), key=len, default=None):
            start = cycle.index(min(cycle))
            path = [*cycle[start:], *cycle[: start + 1]]
            labels = [_label(one) for one in part]
            lines = [
                f"{labels[first]} → {labels[second]}, because {graph.edges[first, second]['reason']}."
                for first, second in dict.fromkeys(_with_premises(graph, path))
            ]
            return (
                f"In {f'the sequence for {clients}' if has_views else 'a legal sequence'}, these constraints would "
                f"form the cycle {' → '.join(labels[place] for place in path)}.\n\n{bullets(lines)}"
            )
    raise RuntimeError(f"no cycle explains why {part} isn't {model}")


def _constraints(part: Sequence[Operation], model: str, clients: Set[object]) -> nx.DiGraph:
    """Return what must precede what in the sequence that these clients observe, up to the first contradiction."""
    graph, labels = nx.DiGraph(), [_label(one) for one in part]
    graph.add_nodes_from(range(len(part)))
    for (first, one), (second, other) in permutations(enumerate(part), 2):
        if model == "linearizable" and one.completed is not None and one.completed < other.invoked:
            graph.add_edge(first, second, reason=f"{labels[first]} ends before {labels[second]} starts")
        elif model != "linearizable" and one.process == other.process and first < second:
            graph.add_edge(first, second, reason=f"{one.process} performs them in that order")
    sources = {read: write for write, read in sorted(_reads_from(part))}
    for read, write in sources.items():
        if model == "causal" or part[read].process in clients:
            graph.add_edge(write, read, reason=f"{labels[read]} returns the value that {labels[write]} writes")
    rivals = [
        (read, sources.get(read), rival)
        for (read, one), (rival, other) in permutations(enumerate(part), 2)
        if one.asked == ("read", other.asked[1]) and one.process in clients and other.asked[0] == "write"
        if rival != sources.get(read)
    ]
    # A rival write to the same register can't come between a read and its source. Each edge may imply another.
    for _ in rivals:
        for read, source, rival in rivals:
            if not nx.is_directed_acyclic_graph(graph):
                return graph
            if source is None:
                edge, premises, reason = (read, rival), [], f"{labels[read]} returns the initial 0"
            elif nx.has_path(graph, source, rival):
                edge, premises = (read, rival), nx.shortest_path(graph, source, rival)
                reason = f"{labels[rival]} follows {labels[source]}, and overwrites what {labels[read]} returns"
            elif nx.has_path(graph, rival, read):
                edge, premises = (rival, source), nx.shortest_path(graph, rival, read)
                reason = f"{labels[read]} follows {labels[rival]}, yet returns the value that {labels[source]} writes"
            else:
                continue
            if not graph.has_edge(*edge):
                graph.add_edge(*edge, reason=reason, premises=premises)
    return graph


def _with_premises(graph: nx.DiGraph, path: Sequence[int]) -> Iterator[tuple[int, int]]:
    """Yield the edges of a path, each after the edges from which it was derived."""
    for edge in pairwise(path):
        yield from _with_premises(graph, graph.edges[edge].get("premises", []))
        yield edge
