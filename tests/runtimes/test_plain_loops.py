"""A `for` statement over a set is tried in one order only if it equals a harmless comprehension."""

from dataclasses import replace
from textwrap import indent

import pytest

from distlib import explore, stress
from distlib.runtimes._values_only.rule import ValuesOnly
from tests.compiling import with_source
from tests.runtimes.test_set_order import PEERS, cluster


def function_of_peers(body):
    names = {"__name__": __name__}
    exec(with_source(f"def tally(peers):\n{indent(body.strip(), '    ')}\n", "exec"), names)
    return names["tally"]


def sender_that_runs(body):
    tally = function_of_peers(body)
    return cluster(lambda node: (replace(node, first=tally(node.peers)), ()))


HARMLESS = {
    "filling a set": """
found = {"dan"}
for peer in peers:
    if peer > "b":
        found.add(peer.upper())
return sorted(found)""",
    "counting, with a variable of two loops": """
count = 0
for peer in peers:
    count += 1
for peer in peers:
    count += len(peer)
return count""",
    "an early return": """
seen = {"ann"}
for peer in peers:
    if peer not in seen:
        return len(seen), ()
return None""",
    "a comprehension in the condition": """
for one in peers:
    if any(one < other for other in peers):
        return True""",
}


@pytest.mark.parametrize("name", HARMLESS)
def test_a_statement_whose_order_cannot_matter_is_tried_in_one_order(name):
    tally, peers = function_of_peers(HARMLESS[name]), frozenset(PEERS)
    expected = tally(peers)
    with ValuesOnly() as values:
        values.own_sets.add(tally)
        values.own_sets.put_in_place()
        assert values.own_sets.results(tally, peers) == [expected]


DEPENDENT = {
    "the variable is used afterwards": """
count = 0
for peer in peers:
    count += 1
return peer""",
    "the variable is used by a function": """
latest = lambda: peer
for peer in peers:
    if not peer:
        return None
return latest()""",
    "the variable is also that of an outer loop": """
for peer in ("dan",):
    for peer in peers:
        if not peer:
            return None
    return peer""",
    "the variable is read in the next turn of an outer loop": """
found = set()
for peer in ("dan",):
    for turn in (1, 2):
        for earlier in (peer,):
            for peer in peers:
                found.add(earlier)
return frozenset(found)""",
    "the body reads the set that it fills": """
found = set()
for peer in peers:
    if not found:
        found.add(peer)
return frozenset(found)""",
    "the body reads that set by another name": """
found = set()
groups = [found]
for peer in peers:
    if not groups[0]:
        found.add(peer)
return frozenset(found)""",
    "the body reads the total": """
total = 0
for peer in peers:
    if total == 0:
        total += ord(peer[0])
return total""",
    "a break": """
found = set()
for peer in peers:
    found.add(peer)
    break
return frozenset(found)""",
    "an early return of the member": """
for peer in peers:
    if peer > "b":
        return peer""",
    "two early returns": """
for peer in peers:
    if peer == "ann":
        return True
    else:
        return False""",
    "the last member is kept": """
for peer in peers:
    last = peer
return last""",
    "the total is a tuple, in nested loops": """
names = ()
for turn in (1, 2):
    for peer in peers:
        names += (peer,)
return names""",
    "the total starts as a float": """
total = 1e16
for peer in peers:
    total += {"ann": 1, "ben": 1, "cat": -(10**16)}[peer]
return total""",
    "the numbers in the set collide": """
slots = set()
for peer in peers:
    slots.add(8 * ord(peer[0]))
return tuple(slots)""",
    "the object that is filled is no set": """
class Latest:
    def add(self, peer):
        names.append(peer)
names, latest = [], Latest()
for peer in peers:
    latest.add(peer)
return names[-1]""",
    "the condition uses up a list": """
tickets, found = [True, False, False], set()
for peer in peers:
    if tickets.pop():
        found.add(peer)
return frozenset(found)""",
    "an error ends the loop": """
total = 0
try:
    for peer in peers:
        total += {"ann": 1, "ben": 2}[peer]
except KeyError:
    pass
return total""",
}


@pytest.mark.parametrize("name", DEPENDENT)
@pytest.mark.parametrize("search", [explore, stress])
def test_a_statement_that_only_seems_to_ignore_its_order_is_refused(search, name):
    with pytest.raises(TypeError, match="must be deterministic"):
        search(sender_that_runs(DEPENDENT[name]))


def test_an_error_that_an_early_return_hides_in_some_orders_is_found():
    body = """
for peer in peers:
    if {"ann": 1, "ben": 1}[peer]:
        return True"""
    with pytest.raises(KeyError, match="cat"):
        explore(sender_that_runs(body))


def test_a_loop_may_end_when_an_iterator_runs_out():
    body = """
tickets, count = iter([1]), 0
try:
    for peer in peers:
        count += next(tickets)
except StopIteration:
    pass
return count"""
    assert explore(sender_that_runs(body))


def test_the_refusal_quotes_the_inner_loop_if_that_is_the_one_over_a_set():
    with pytest.raises(TypeError, match=r"Line \d+: for peer in peers:"):
        explore(sender_that_runs(DEPENDENT["the total is a tuple, in nested loops"]))
