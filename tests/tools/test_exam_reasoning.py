"""Each printed key is checked against the printed question, from the definitions and without the book's checkers."""

import re
from itertools import combinations, pairwise, permutations, product
from random import Random

import networkx as nx
import pytest

from book.question_bank import reasoning as exam


@pytest.fixture(params=[range(10), pytest.param(range(10, 100), marks=pytest.mark.slow)], ids=["sample", "sweep"])
def chances(request):
    return map(Random, request.param)


def rows(text):
    return [line.strip("| ").split(" | ") for line in text.splitlines() if line.startswith("|")][2:]


def required_pairs(history, model):
    pairs = set()
    for first, second in permutations(history, 2):
        (client, action, _, end), (other, other_action, start, _) = history[first], history[second]
        if int(end) < int(start) and (client == other or model == "linearizability"):
            pairs.add((first, second))
        if model == "causal" and action.startswith("writes") and action.replace("writes", "reads") == other_action:
            pairs.add((first, second))
    for middle, first, last in product(history, repeat=3):
        if {(first, middle), (middle, last)} <= pairs:
            pairs.add((first, last))
    return pairs


def views(history, model):
    if model in ("linearizability", "sequential"):
        return [[*history]]
    return [[name for name, row in history.items() if row[0] == client or "writes" in row[1]] for client in "ABC"]


def is_legal(sequence, history, pairs):
    memory = {"x": "0", "y": "0"}
    for name in sequence:
        action, key, _, value = history[name][1].split()
        if action == "reads" and memory[key] != value:
            return False
        memory[key] = value
    return not any((second, first) in pairs for first, second in combinations(sequence, 2))


def allows(history, model):
    pairs = required_pairs(history, model)
    return all(any(is_legal(one, history, pairs) for one in permutations(view)) for view in views(history, model))


def check_cycle(key, history, model):
    """Check that the constraints form the key's cycle, and that each follows from the model or from earlier ones."""
    cycle = re.search(r"the cycle (.*)\.", key)[1].split(" → ")
    client = re.search(r"In the sequence for (.)", key)
    known = set()
    for first, second, reason in re.findall(r"- (o\d) → (o\d), because (.*)", key):
        (_, action, *_), (_, other_action, *_) = history[first], history[second]
        names = re.findall(r"o\d", reason)
        if "follows" in reason:
            read, source, rival = names[::-1] if "overwrites" in reason else (names[0], names[2], names[1])
            assert nx.has_path(nx.DiGraph(known), names[1], names[0])
            assert history[read][1] == history[source][1].replace("writes", "reads")
            assert history[rival][1][:8] == history[source][1][:8] != history[rival][1]
            assert (first, second) == ((read, rival) if "overwrites" in reason else (rival, source))
            assert not client or history[read][0] == client[1]
        elif "initial 0" in reason:
            assert action == other_action.replace("writes", "reads")[:-1] + "0"
        else:
            is_source = action.startswith("writes") and action.replace("writes", "reads") == other_action
            assert is_source or (first, second) in required_pairs(history, model)
        known.add((first, second))
    assert cycle[0] == cycle[-1]
    assert set(pairwise(cycle)) <= known


def test_a_historys_key_has_legal_sequences_for_one_model_and_a_violation_of_the_next(chances):
    models, counts = ["linearizability", "sequential", "causal", "FIFO"], set()
    for question, key in map(exam.which_models, chances):
        history = {name: row for name, *row in rows(question)}
        allowed = [model for model in models if allows(history, model)]
        assert re.findall("|".join(models), key.splitlines()[0]) == allowed
        if allowed:
            sequences = [re.findall(r"o\d", line) for line in key.splitlines() if "A legal sequence for" in line]
            assert [*map(sorted, sequences)] == views(history, allowed[0])
            assert all(is_legal(one, history, required_pairs(history, allowed[0])) for one in sequences)
        if allowed != models:
            violated = models[-len(allowed) - 1]
            assert f"violate {violated}" in key
            assert not allows({name: history[name] for name in re.findall(r"(o\d) \(", key)}, violated)
            check_cycle(key, history, violated)
        counts.add(len(allowed))
    assert len(counts) == 5


def test_no_history_is_answered_by_the_order_of_its_rows(chances):
    for question, _ in map(exam.which_models, chances):
        history = {name: row for name, *row in rows(question)}
        assert not is_legal([*history], history, set())


def test_a_schedules_key_has_its_edges_and_a_serial_order_or_a_cycle(chances):
    verdicts = set()
    for question, key in map(exam.is_serializable, chances):
        pairs = combinations(question.split("`")[1].split(), 2)
        edges = {(a[1], b[1]) for a, b in pairs if a[1] != b[1] and a[3] == b[3] and "w" in a + b}
        assert set(re.findall(r"- T(\d) → T(\d)", key)) == edges
        for witness in key.splitlines()[0].split(" or "):
            path = re.findall(r"\d", witness)
            if "Yes" in key:
                assert sorted(path) == [*"1234"]
                assert edges <= set(combinations(path, 2))
            else:
                assert path[0] == path[-1]
                assert set(pairwise(path)) <= edges
        verdicts.add("Yes" in key)
    assert verdicts == {True, False}


def crossing(question, cut):
    """Return the messages that a cut only sends, and those that it only receives."""
    events = str([lane.split(", ")[:count] for (_, lane), count in zip(rows(question), cut, strict=True)])
    sent, received = (set(re.findall(rf"{action} (m\d)", events)) for action in ("send", "receive"))
    return sent - received, received - sent


def test_a_cuts_key_names_the_messages_that_cross_it(chances):
    for question, key in map(exam.which_cuts, chances):
        assert key.count("**inconsistent**") in (1, 2)
        for cut, line in zip(re.findall(r"\((\d), (\d), (\d)\)", question), key.splitlines()[2:], strict=True):
            in_flight, orphans = crossing(question, map(int, cut))
            assert ("**inconsistent**" in line) == bool(orphans)
            assert set(re.findall(r"m\d", line)) == (orphans or in_flight)
            inside = product(*(range(int(count) + 1) for count in cut))
            assert str(max((one for one in inside if not crossing(question, one)[1]), key=sum)) in line


def test_a_replica_holds_the_additions_that_no_known_removal_has_observed(chances):
    for question, key in map(exam.after_merging, chances):
        known, past = {name: set() for name in "ABC"}, {}
        for number, action in rows(question):
            name, verb, argument, *_ = action.split()
            step = (number, verb, argument)
            past[step] = known[name] = known[name] | (known[argument[0]] if verb == "merges" else {step})
        for steps, held in zip([*known.values(), {*past}], re.findall(r"\*\*\{(.*?)\}", key), strict=True):
            removed = {seen for step in steps if step[1] == "removes" for seen in past[step] if seen[2] == step[2]}
            assert {element for _, verb, element in steps - removed if verb == "adds"} == set(re.findall(r"\w", held))


def test_an_entry_on_a_majority_can_be_overwritten_if_a_server_without_it_can_win(chances):
    verdicts = set()
    for question, key in map(exam.which_leaders, chances):
        logs = {name: terms.split() for name, terms in rows(question)}
        ends = {name: (log[-1], len(log)) for name, log in logs.items()}
        votes = {name: [voter for voter in logs if ends[voter] <= ends[name]] for name in logs}
        assert re.findall(r"votes of (.*)\.", key) == [*map(", ".join, votes.values())]
        winners = [name for name in logs if len(votes[name]) >= 3]
        assert key.startswith(f"**{', '.join(winners)}**")
        term, index = re.search(r"term (\d) at index (\d)", question).groups()
        holders = {name for name, log in logs.items() if (int(index), term) in enumerate(log, 1)}
        assert len(holders) == 3
        assert ("can't be overwritten" in key) == holders.issuperset(winners)
        verdicts.add(holders.issuperset(winners))
    assert verdicts == {True, False}
