"""The changes that the chapter suggests have the effects that it promises."""

from dataclasses import dataclass, replace

import pytest

from distlib import Timing, explore
from distlib.consistency import consensus
from distlib.consistency.consensus.reads import Confirmed
from distlib.node import ReadClock, Send, SetTimer
from tests.experiments.consistency.raft_by_hand import ask, deliver, started, time_out
from tests.experiments.editing import edit, experiment

CHAPTER = "consistency/raft_reads"


@pytest.mark.parametrize(("server", "number"), [("(LocalReader)", 1), ("(consensus.ReadingServer)", 2)])
def test_the_bets_new_leader_has_anns_entry_but_only_read_index_shows_it(server, number):
    outcome = edit(CHAPTER, "after_crash(LocalReader)", "after_crash" + server)
    run = outcome["evening"]
    assert next(op.result for op in run.operations if op.client == "ann") == 2
    assert all("ann" in {entry.client for entry in run.nodes[name].log} for name in ("s2", "s3"))
    assert outcome["shown"] == [number] * 10


@pytest.mark.parametrize("pause", [0, 0.01, 0.1])
def test_the_formula_gives_the_longest_safe_lease(pause):
    outcome = experiment(CHAPTER, pause=pause)
    assert outcome.agrees
    assert [*outcome["longer"].violations] == ["no stale read"]


def test_read_index_is_as_fast_as_confirmation_alone_and_survives_the_partition():
    outcome = edit(CHAPTER, "compare_reads(ConfirmingReader)", "compare_reads(consensus.ReadingServer)")
    assert "ReadingServer 4 ms 2 yes" in " ".join(outcome.text.split())


class CountsAnyConfirmation(consensus.ReadingServer):
    def on_confirmed(self, server, term, client, serial):
        return super().on_confirmed(server, term, *next(iter(self.reads), (client, serial)))


@pytest.mark.parametrize(("server", "result"), [(CountsAnyConfirmation, 1), (consensus.ReadingServer, None)])
def test_a_confirmation_counts_only_for_the_read_that_asked_for_it(server, result):
    nodes = started(3, server)
    ask(nodes, "a", "s1 s2 s3")
    assert ask(nodes, "cat", "s1 s2", ("add", 0)) == 1
    time_out(nodes, "s2 s3")
    assert ask(nodes, "ann", "s2 s3") == 2
    ask(nodes, "bob", "s1", ("add", 0))
    sent = deliver(nodes, "s2", [Send("s1", Confirmed(1, "cat", 1))], "s1")
    assert next((each.message.result for each in sent if each.target == "bob"), None) == result


def test_a_leader_must_not_renew_its_lease_after_starting_a_transfer():
    chapter = edit(CHAPTER, "(longest - 0.00001), 0.15, drift=0.05, pause=1)", "(0.135), 0.15, drift=0)")
    ack, read = chapter["Ack"](), chapter["Read"]()

    @dataclass(frozen=True)
    class Leader(chapter["ClockCheckingLeader"]):
        renews: bool = False

        def on_ack(self, follower):
            node, _ = super().on_ack(follower)
            return node, (SetTimer("transfer", (0, 0.05)),) if self.state == "waiting" else ()

        def on_timer(self, name):
            transfer = Send("successor", "take over")
            if self.renews:
                return replace(self, state="waiting", renews=False), (transfer, ReadClock("heartbeat"))
            return replace(self, state="expired"), (transfer,)

    class Follower(consensus.Gone):
        def on_message(self, source, message):
            if source == "successor":  # a transfer overrides the promise
                return consensus.Gone(), (Send(source, "vote"),)
            return self, (Send(source, ack),)

    class Successor(consensus.Gone):
        def on_message(self, source, message):
            return self, (Send("follower", "vote?") if source == "leader" else Send("leader", read),)

    def is_safe(renews):
        nodes = {"leader": Leader(0.135, renews=renews), "follower": Follower(), "successor": Successor()}
        fresh = {"no stale read": lambda world: world.nodes["leader"].state != "answered"}
        return explore(nodes, always=fresh, messages="multiset", timing=Timing(delay=(0, 0.02)))

    assert is_safe(renews=True).violations
    assert is_safe(renews=False)
