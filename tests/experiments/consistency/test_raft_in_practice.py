"""The changes that the chapter suggests have the effects that it promises."""

from dataclasses import dataclass, replace

import pytest

from distlib.client import Request
from distlib.consistency import consensus
from distlib.consistency.consensus.members import Configuration
from distlib.consistency.consensus.snapshots import Snapshot
from distlib.node import Send
from tests.experiments.consistency.raft_by_hand import ask, deliver, started, time_out
from tests.experiments.editing import edit, experiment

CHAPTER = "consistency/raft_in_practice"


def counts(outcome):
    """Return, for each server, how many runs commit the write and how many elect a new leader."""
    return {server: (committed, elected) for server, committed, elected in outcome["results"]}


def test_a_leader_that_keeps_its_majority_stays_in_office_with_pre_vote():
    outcome = experiment(CHAPTER, dead="set()", runs=5)
    assert counts(outcome)["PreVoteServer"] == counts(outcome)["CheckQuorumServer"] == (5, 0)
    assert not outcome.agrees


def test_every_version_replaces_a_leader_that_has_crashed():
    outcome = experiment(CHAPTER, dead={"s1"}, runs=5)
    assert [*counts(outcome).values()] == [(5, 5)] * 3
    assert not outcome.agrees


def test_pre_vote_also_stalls_seven_servers_until_the_leader_checks_its_quorum():
    outcome = experiment(CHAPTER, size=7, dead={"s6", "s7"}, cut_off={"s3", "s4", "s5"}, timeout=1)
    assert counts(outcome)["PreVoteServer"] == (0, 0)
    assert counts(outcome)["CheckQuorumServer"] == (outcome["runs"], outcome["runs"])
    assert outcome.agrees


def test_on_a_busy_cluster_the_server_in_the_middle_can_end_the_duel():
    idle = "nodes = consensus.servers(3, server)"
    outcome = edit(CHAPTER, idle, idle + ' | {"a": consensus.Customer(("s1", "s2", "s3"), (("add", 1),) * 800)}')
    assert outcome["duel"].nodes["s2"].role == "leader"


@pytest.mark.parametrize("changes", ['"s1 s2 s3 s4 s6"', '"s1 s2 s3 s4 s5 s6", "s1 s2 s3 s4 s6"'])
def test_the_finished_server_survives_a_request_to_swap_or_to_add_first(changes):
    outcome = edit(CHAPTER, "replace_s5(CheckQuorumServer, *two_steps)", f"replace_s5(CheckQuorumServer, {changes})")
    assert outcome.text.splitlines() == ["Ann has to wait", "Bob gets number 2"]


class CountsOwnPreVote(consensus.MemberServer):
    """Follows rule 3 as soon as it times out, without waiting for another server's pre-vote."""

    def on_timer(self, name):
        node, effects = super().on_timer(name)
        node, more = node.save_first(*node.on_welcome(node.name, node.term))
        return node, (*effects, *more)


class ElectsItself(CountsOwnPreVote):
    start_election = consensus.Server.start_election


@pytest.mark.parametrize(("server", "ticket"), [(ElectsItself, 1), (CountsOwnPreVote, None)])
def test_a_new_server_repeats_a_number_unless_start_election_holds_it_back(server, ticket):
    nodes = started(3, server)
    time_out(nodes, "s4")
    assert [ask(nodes, "a", "s1 s2 s3"), ask(nodes, "ann", "s4")] == [1, ticket]


@pytest.mark.parametrize("restarts", [False, True])
def test_a_new_server_calls_no_election_until_it_has_been_added(restarts):
    server = consensus.MemberServer
    nodes = started(3, server)
    assert ask(nodes, "a", "s1 s2 s3") == 1
    if restarts:
        nodes["s4"], _ = server("s4", ()).on_start(nodes["s4"].disk())
    time_out(nodes, "s4 s1 s2 s3", times=2)
    assert ask(nodes, "ann", "s4") is None

    ask(nodes, "admin", "s1 s2 s3 s4", ("members", ("s1", "s2", "s3", "s4")))
    time_out(nodes, "s1 s2 s3 s4")
    if restarts:
        nodes["s4"], _ = server("s4", ()).on_start(nodes["s4"].disk())
    for among in ("s2", "s3", "s4 s2 s3"):
        time_out(nodes, among)
    time_out(nodes, "s4 s2 s3", times=3)
    assert ask(nodes, "ann", "s4 s2 s3") == 2


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("received", [1, 2, 3, 4])
def test_a_new_server_with_only_part_of_the_log_calls_no_election(received, restarts):
    nodes = started(5, consensus.MemberServer)
    ask(nodes, "a", "s1 s2 s3 s4 s5")
    ask(nodes, "remove s5", "s1 s2 s3 s4", ("members", ("s1", "s2", "s3", "s4")))
    ask(nodes, "remove s4", "s1 s2", ("members", ("s1", "s2", "s3")))
    assert ask(nodes, "bob", "s1 s2") == 2
    ask(nodes, "add s6", "s1", ("members", ("s1", "s2", "s3", "s6")))
    whole = nodes["s1"].append_after(0)
    deliver(nodes, "s1", [Send("s6", replace(whole, entries=whole.entries[:received]))], "s6")
    if restarts:
        nodes["s6"], _ = consensus.MemberServer("s6", ()).on_start(nodes["s6"].disk())
    for among in ("s3", "s4", "s6 s3 s4"):
        time_out(nodes, among)
    assert ask(nodes, "ann", "s6 s3 s4") is None
    assert nodes["s6"].term == 1


class RestartsAtZero(consensus.SnapshotServer):
    def on_start(self, saved):
        node, effects = super().on_start(saved)
        return replace(node, commit_index=0), effects


@pytest.mark.parametrize(("server", "last"), [(RestartsAtZero, 3), (consensus.SnapshotServer, 5)])
def test_a_restarted_server_must_take_its_commit_index_from_its_snapshot(server, last):
    nodes = started(3, server, snapshot_every=2)
    fresh = nodes["s3"]
    tickets = [ask(nodes, client, "s1 s2") for client in "ab"]
    late = next(each for each in time_out(nodes, "s1 s3") if hasattr(each.message, "snapshot"))
    tickets += [ask(nodes, client, "s1 s3") for client in "cd"]
    time_out(nodes, "s1 s3")
    nodes["s3"], _ = fresh.on_start(nodes["s3"].disk())
    deliver(nodes, "s1", [late], "s3")
    time_out(nodes, "s3 s2", times=4)
    assert [*tickets, ask(nodes, "e", "s3 s2")] == [1, 2, 3, 4, last]


def test_ignoring_non_members_can_leave_a_majority_without_a_leader():
    def elects(server):
        nodes = started(3, server)
        ask(nodes, "a", "s1 s2 s3")
        ask(nodes, "admin", "s1 s2 s4", ("members", ("s1", "s2", "s3", "s4")))
        time_out(nodes, "s1 s2 s4", times=2)
        ask(nodes, "b", "s1 s4")
        for among in ("s3 s2 s4", "s2 s3 s4", "s4 s2 s3"):
            time_out(nodes, among, times=5)
        return any(nodes[name].role == "leader" for name in ("s2", "s3", "s4"))

    members_only = edit(CHAPTER, 'print(new_leaders(shrink(MembersOnlyServer)), "new leaders")', "")
    assert not elects(members_only["MembersOnlyServer"])
    assert elects(consensus.DisruptiveServer)


@dataclass(frozen=True)
class MemberSnapshot(Snapshot, Configuration):
    pass


@dataclass(frozen=True)
class CompactingMember(consensus.SnapshotServer, consensus.DisruptiveServer):
    saves_latest: bool = False

    def on_start(self, saved):
        first = MemberSnapshot(consensus.Place(0, 0), members=tuple(sorted([self.name, *self.peers])))
        return consensus.SnapshotServer.on_start(replace(self, log=(first,)), saved)

    def commit(self, index):
        node, answers = super().commit(index)
        first, *rest = node.log
        entries = self.log if self.saves_latest else self.between(0, first.place.index)
        *_, latest = (entry for entry in entries if isinstance(entry, Configuration))
        if first != self.log[0]:
            first = MemberSnapshot(first.place, members=latest.members, machine=first.machine)
        return replace(node, log=(first, *rest)), answers


@pytest.mark.parametrize("saves_latest", [True, False])
def test_a_snapshot_must_hold_the_configuration_as_of_its_last_entry(saves_latest):
    nodes = started(4, CompactingMember, snapshot_every=1, saves_latest=saves_latest)
    ask(nodes, "a", "s1 s2 s3 s4")
    nodes["s1"], slow = nodes["s1"].on_message("b", Request(1, ("add", 1)))
    ask(nodes, "admin", "s1", ("members", ("s1", "s2", "s3")))
    deliver(nodes, "s1", slow, "s1 s2 s3 s4")  # s1 compacts b's entry, and only s1 has the change
    time_out(nodes, "s3 s2 s4")
    ask(nodes, "c", "s3 s1")
    time_out(nodes, "s3 s1")  # c's entry overwrites the change
    time_out(nodes, "s3 s2 s4")
    ask(nodes, "boss", "s3 s4 s5", ("members", ("s1", "s2", "s3", "s4", "s5")))
    time_out(nodes, "s3 s4 s5", times=2)
    time_out(nodes, "s1 s2", times=2)
    assert [ask(nodes, "ann", "s3 s4 s5"), ask(nodes, "bob", "s1 s2")] == [4, 4 if saves_latest else None]
