"""The rules that name a server's mistake stay silent about correct stores, whatever the order of events."""

from importlib import import_module
from random import Random

import pytest

from distlib.project.grader.cluster_state import Moment
from distlib.project.grader.scenarios import TIMES, cluster
from distlib.project.grader.student_process import Student
from distlib.project.hints import _refusals, raft, raft_snapshots
from distlib.runtimes.trace import Kind

CLIENTS = {name: tuple(("append", "x", text) for text in texts) for name, texts in (("a", "abcdef"), ("b", "ghijkl"))}
CLIENTS["r"] = (("read", "x"),) * 6


def random_run(nodes, random, steps):
    """Return the trace of a run with delayed, duplicated and lost messages, early timeouts and crashes."""
    moment = Moment(nodes)
    servers = [name for name in nodes if name not in CLIENTS]
    for _ in range(steps):
        chance, server, client = random.random(), random.choice(servers), random.choice([*CLIENTS])
        leader = max(moment.leaders(), default=(0, server))[1]
        if moment.nodes[server] is None and chance < 0.3:
            moment.take(Kind.START, server)
        elif moment.fresh and chance < 0.9:
            message = moment.fresh.pop(0) if chance < 0.85 else random.choice([*moment.sent])
            if chance > 0.15 and moment.nodes[message[1]]:
                moment.deliver(message, random.randrange(3) if message[1] in servers and chance < 0.17 else None)
        elif random.random() < 0.5 and moment.timers[client]:
            moment.take(Kind.TIMER, client, random.choice([leader, leader, server]))
        elif moment.timers[name := random.choice([leader, server])]:
            moment.take(Kind.TIMER, name, random.choice([*moment.timers[name]]))
    return moment.play().trace


def accusations(trace):
    reads = [raft_snapshots.early_read(trace, event) for event in trace.of(Kind.SEND) if event.peer == "r"]
    return [says for says in (raft._broken_rule(trace), _refusals.explain(trace), *reads) if says]


@pytest.mark.parametrize(("count", "longest"), [(3, 0), (3, 100), (5, 2)])
def test_no_rule_accuses_a_correct_store(count, longest):
    with Student(import_module("tests.project.stores.further")) as student:
        nodes = cluster(student, CLIENTS, count, CLIENTS, (*TIMES, longest))
        traces = [random_run(nodes, Random(seed), 200) for seed in range(2)]
        assert any(trace.of(Kind.COMPLETE) for trace in traces)
        assert [says for trace in traces for says in accusations(trace)] == []
