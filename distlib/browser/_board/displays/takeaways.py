"""The closing screen of each puzzle: the field's term for its idea, and where the story turns up in practice."""

from __future__ import annotations

from typing import NamedTuple


class Takeaway(NamedTuple):
    """A standard term, and a few sentences that connect a puzzle's story to real systems."""

    title: str
    text: str


TAKEAWAYS = {
    "cover-careful": Takeaway(
        "Two-phase commit",
        "This is how a transaction that spans several databases stays all or nothing. You’ve met both its strength and "
        "its weakness: no crash can lose the money, but one crash can leave everybody waiting. Each of the puzzles has "
        "another protocol for you to break.",
    ),
    "one yes": Takeaway(
        "Atomic commit",
        "Replace the banks with any two databases, and the payment with a transaction that changes both. Two-phase "
        "commit makes the transaction atomic by giving every participant a veto: a single no, or a vote that times "
        "out, aborts it.",
    ),
    "a shop and its warehouse": Takeaway(
        "The dual-write problem",
        "A service that saves a row and then sends a message can crash between the two. The usual cure is a "
        "transactional outbox: save the message in the same transaction as the row, resend it until it is "
        "acknowledged, and have the receiver ignore duplicates.",
    ),
    "a file moves": Takeaway(
        "Shard migration",
        "Storage systems move data between servers whenever they grow or rebalance. Data in flight can be lost, so "
        "the old server keeps its copy until the new one acknowledges that the data is safely on disk.",
    ),
    "a file moves slowly": Takeaway(
        "Consistency versus availability",
        "When a storage system moves a shard, it usually blocks writes to that shard briefly, so that only one server "
        "owns the data at a time. Clients see a short outage and retry, which is better than losing a write.",
    ),
    "vote, then save": Takeaway(
        "Write-ahead logging",
        "A yes vote is a promise, and a promise has to survive a crash. That is why PostgreSQL’s PREPARE TRANSACTION "
        "writes the transaction to disk before it returns. The rule holds wherever one machine relies on another: "
        "save, then send.",
    ),
    "a deaf bank": Takeaway(
        "Safety and liveness",
        "A safety property says that nothing bad happens, and a liveness property says that something good eventually "
        "does. Two-phase commit stays safe whatever order messages arrive in, but a participant may have to wait, "
        "with its locks held, until it can reach the coordinator.",
    ),
    "a page for two": Takeaway(
        "Cache stampedes",
        "When a popular page drops out of a cache, thousands of readers may rush to the database together. Letting one "
        "reader fetch it protects the database, but any lock that a client can take to its grave needs an expiry time.",
    ),
    "a page for two, for a while": Takeaway(
        "Leases",
        "A lease is a lock that expires, so a holder that crashes can’t block everybody else forever. Kubernetes "
        "controllers use leases to elect a leader. The price is that a holder that is merely slow may still be "
        "working when its successor starts.",
    ),
    "a bank times out": Takeaway(
        "Blocking",
        "A timeout can’t tell a crashed coordinator from a slow network. A database that has voted yes must therefore "
        "wait, with its locks held, until it learns the decision. This is the best-known weakness of two-phase commit.",
    ),
    "everybody in doubt": Takeaway(
        "In-doubt transactions",
        "Participants can safely pass on a decision that one of them has heard, which is called cooperative "
        "termination. If all of them are in doubt, they have to wait. Google’s Spanner makes that wait rare by "
        "replicating the coordinator.",
    ),
    "money in flight": Takeaway(
        "Consistent snapshots",
        "Round 1 was the Chandy–Lamport algorithm, which records a running system’s state without stopping it. "
        "Replace the branches with the stages of a data pipeline, and your own design is how Apache Flink "
        "takes its checkpoints.",
    ),
    "a short log": Takeaway(
        "Presumed abort",
        "Many real coordinators leave aborts out of their logs, which avoids a disk write. That is safe only if "
        "messages from a forgotten attempt can’t count in a new one, so each attempt needs a fresh transaction ID or "
        "epoch number.",
    ),
    "a lock with fencing tokens": Takeaway(
        "Fencing tokens",
        "A server can pause for longer than its lease, and wake up believing that it still holds the lock. Only the "
        "storage can stop it, by remembering the newest token that it has seen and rejecting any request with an older "
        "one. To stop a retry from counting twice, also give each update an ID.",
    ),
    "a promise in memory": Takeaway(
        "Paxos",
        "The box office is a Paxos acceptor, and the fans are proposers. Real systems ask a majority of three or five "
        "acceptors, and a proposer that hears nothing retries with a higher ballot. Each acceptor still saves its "
        "promise before sending it.",
    ),
    "everyone has acknowledged": Takeaway(
        "Total-order broadcast",
        "The friends are the replicas of a database, and their ideas are updates. Choosing a restaurant is choosing "
        "which update comes next. Replicas that apply the same updates in the same order stay identical. ZooKeeper "
        "and etcd rely on this, but have a leader choose the order.",
    ),
    "an audit without locks": Takeaway(
        "Snapshot reads",
        "The banks are the shards of a database, and the audit is a long report that mustn’t block writes. Databases "
        "such as CockroachDB keep old versions of each row (multiversion concurrency control), and give every write a "
        "later timestamp than any previous read of that row.",
    ),
    "a majority with a liar": Takeaway(
        "Byzantine faults",
        "Mal stands for a server that has been hacked or has gone haywire. A majority copes with crashes, but "
        "surviving one liar on an unreliable network takes four servers and a quorum of three. Each further liar "
        "takes three more servers, so f liars take 3f + 1. PBFT and many blockchains are built on that arithmetic.",
    ),
    "back from the dead": Takeaway(
        "Tombstones",
        "A replica can’t tell “deleted” from “never heard of it”, so a deletion has to be stored like any other write. "
        "Cassandra keeps its tombstones for ten days by default, and a replica that stays away for longer can bring "
        "deleted rows back.",
    ),
}
