"""The controls of `chapters/consistency/raft_in_practice.ipynb`."""

from distlib.consistency.consensus import MemberServer, SnapshotServer
from tests.controls.mistakes import Edit, Patch

CONTROLS = {
    "minority-times-out": [
        Patch(MemberServer.on_canvass, "self.has_leader or ", "", breaks="the leader stays"),
        Patch(MemberServer.on_canvass, "self.role == LEADER or ", "", breaks="the leader stays"),
        Patch(MemberServer.on_welcome, " or not self.is_majority(node.welcomes)", "", breaks="the leader stays"),
    ],
    "late-pre-vote": [
        Patch(MemberServer.on_welcome, "self.has_leader or ", "", breaks="no needless election"),
        Patch(MemberServer.on_welcome, "self.role == LEADER or ", "", breaks="no needless election"),
    ],
    "joining": [
        Patch(MemberServer.start_election, "not self.peers or ", "", breaks="the newcomer waits"),
        Patch(
            MemberServer.start_election,
            " or self.name not in configurations[-1].members",
            "",
            breaks="the newcomer waits",
        ),
    ],
    "competing-changes": [
        Patch(MemberServer.may_change, " and committed.place.term == self.term", "", breaks="nothing is lost"),
    ],
    "two-changes": [
        Patch(MemberServer.on_message, "node.know_members()", "node", breaks="peers are current"),
        Patch(MemberServer.on_request, "len(changed) > 1 or ", "", breaks="any winner is safe"),
        Patch(MemberServer.may_change, " and not is_open", "", breaks="any winner is safe"),
        Patch(MemberServer.may_change, "self.role == LEADER and ", "", breaks="any winner is safe"),
    ],
    "conflicting-snapshot": [
        Patch(SnapshotServer.on_install_snapshot, " if self.has(place) else ()", "", breaks="terms never fall"),
    ],
    "compaction": [
        Patch(
            SnapshotServer.commit,
            "replace(node, log=(Snapshot(last.place, machine=node.machine), *rest))",
            "node.begin_with(Snapshot(node.last(), machine=node.machine))",
            breaks="same state",
        ),
        Patch(
            SnapshotServer.commit, "machine=node.machine", "machine=Machine(node.machine.total)", breaks="same state"
        ),
        Patch(SnapshotServer.on_install_snapshot, "self.has(place)", "False", breaks="entries kept"),
        Patch(SnapshotServer.on_install_snapshot, "place.index > self.commit_index", "True", breaks="entries kept"),
    ],
    "repeated-snapshot": [
        # A snapshot that the follower already has goes unacknowledged.
        Patch(
            SnapshotServer.on_install_snapshot,
            "answer = Send(",
            'else:\n            return node, (SetTimer("timeout", self.election_timeout),)\n        answer = Send(',
            breaks="a new write succeeds",
        ),
    ],
    "join": [
        Patch(MemberServer.on_request, "len(changed) > 1 or ", "", breaks="any winner is safe"),
        Patch(MemberServer.on_message, "node.know_members()", "node", breaks="peers are current"),
        Patch(MemberServer.may_change, " and not is_open", "", breaks="any winner is safe"),
        Patch(MemberServer.on_start, "node.know_members()", "node", breaks="peers are current"),
        Patch(MemberServer.on_timer, "has_leader=False, ", "", breaks="all caught up"),
    ],
    "pre-vote": [
        Patch(MemberServer.on_canvass, "self.has_leader or ", "", breaks="stays in office"),
        Edit("node.heard | {server}", "node.heard", breaks="stays in office"),
    ],
    "restarts": [
        Patch(SnapshotServer.on_start, "node.begin_with(*node.log)", "node", breaks="logs are compact"),
        Patch(SnapshotServer.begin_with, ", machine=first.machine", "", breaks="same state"),
        Patch(SnapshotServer.on_install_snapshot, "term, node.commit_index", "term, 0", breaks="all caught up"),
    ],
}

EDITS = {
    "a healthy leader stays in office": [
        Edit(
            "return super().on_timer(name)\n        node = replace(self, has", "pass\n        node = replace(self, has"
        )
    ],
    "a dead leader is replaced despite lost pre-votes": [Edit("has_leader=False, ", "")],
    "a fourth server joins": [Edit("and not is_open", "and is_open")],
    "logs shrink, and a follower catches up": [Edit("if index < self.log[0].place.index:", "if False:")],
}
