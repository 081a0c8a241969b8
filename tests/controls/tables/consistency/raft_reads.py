"""The controls of `chapters/consistency/raft_reads.ipynb`."""

from distlib.consistency.consensus import ReadingServer
from tests.controls.mistakes import Edit, Patch, Swap

CONTROLS = {
    "read-index": [
        Patch(ReadingServer.on_request, " or last.place.term != self.term", "", breaks="no stale read"),
        Patch(ReadingServer.on_confirmed, "not self.is_majority(confirmed)", "False", breaks="no stale read"),
    ],
    "second-read": [
        # A confirmation of a client's earlier read counts for its latest one.
        Patch(
            ReadingServer.on_confirmed,
            "read = client, serial",
            "client, serial = read = max([(client, serial), *(each for each in self.reads if each[0] == client)])",
            breaks="reads are confirmed",
        ),
    ],
    "lease": [
        Edit('if self.state == "promised":', "if False:", breaks="no stale read"),
        Edit('state: str = "waiting"', 'state: str = "leased"', breaks="no stale read"),
        Edit('if self.state == "voted":', "if False:", breaks="no stale read"),
        Edit(
            '== "waiting" else self), ()',
            '== "waiting" else self), (SetTimer("lease", self.lease),)',
            breaks="no stale read",
        ),
        Edit("=check(Leader(longest - 0.00001)", "=check(Leader(longest + 0.00001)", breaks="no stale read"),
    ],
    "lease-pause": [
        Swap("ClockCheckingLeader", "Leader", breaks="no stale read"),
        Edit("if now < self.expires:", "if True:", breaks="no stale read"),
    ],
    "restarts": [
        Patch(
            ReadingServer.on_confirmed,
            "read = client, serial",
            "client, serial = read = min(self.reads, default=(client, serial))",
            breaks="confirmations are real",
        ),
    ],
}

EDITS = {
    "two of three servers read from memory": [
        Edit("reads=self.reads | {read: confirmed}", "reads=self.reads"),
        Edit("or operation != READ ", ""),
    ],
    "a lone server reads from memory": [Edit("for peer in self.peers), *answers)", "for peer in self.peers),)")],
    "a leader with a timer answers during its lease": [Edit('(expiry, Send("follower", Heartbeat()))', "(expiry,)")],
    "a leader with a clock answers during its lease": [Edit("expires=now + self.lease", "expires=now")],
}
