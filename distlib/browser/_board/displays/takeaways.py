"""The closing screen of each puzzle: the field's term for its idea, and where the story turns up in practice."""

from __future__ import annotations

from typing import NamedTuple


class Takeaway(NamedTuple):
    """A standard term, and a few sentences that connect a puzzle's story to real systems."""

    title: str
    text: str


TAKEAWAYS = {
    "one yes": Takeaway(
        "Atomic commit",
        "Replace the banks with any two databases, and the payment with a transaction that changes both. Two-phase "
        "commit keeps it all or nothing by giving every participant a veto, so a single missing vote is enough to "
        "abort it.",
    ),
    "a shop and its warehouse": Takeaway(
        "The dual-write problem",
        "A service that saves a row and then sends a message can crash between the two. The usual cure is a "
        "transactional outbox: save the message together with the row, keep sending it until it is acknowledged, and "
        "let the receiver ignore duplicates.",
    ),
    "a file moves": Takeaway(
        "Shard migration",
        "Storage systems move data between servers whenever they grow or rebalance. The network is never a place to "
        "keep it, so the old server holds on to its copy until the new one has saved the data and said so.",
    ),
    "a file moves slowly": Takeaway(
        "Safety costs availability",
        "When a storage system moves a shard, it usually refuses writes for a moment, so that only one server owns the "
        "data at a time. Clients see a short outage and retry, which is better than losing a write.",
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
        "does. Two-phase commit stays safe in any order of delivery, but a participant may have to wait, with its "
        "locks held, until it can reach the coordinator.",
    ),
    "a page for two": Takeaway(
        "Cache stampedes",
        "When a popular page drops out of a cache, thousands of readers may rush to the database together. Letting one "
        "reader fetch it protects the database, but any lock that a client can take to its grave needs an expiry time.",
    ),
    "a page for two, for a while": Takeaway(
        "Leases",
        "A lease is a lock that expires, so a holder that crashes can’t block everybody else forever. Kubernetes "
        "elects the leaders of its controllers this way. The price is that a holder who is merely slow may still be "
        "working when the next one starts.",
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
        "This is the Chandy–Lamport algorithm, which records the state of a running system without stopping it. "
        "Replace the branches with the stages of a data pipeline, and you have the idea behind Apache Flink’s "
        "checkpoints.",
    ),
    "a short log": Takeaway(
        "Presumed abort",
        "Real coordinators do leave aborts out of their logs, because that saves a write to disk. It is safe only if a "
        "forgotten transaction can never be started again under the same ID, so that an old vote can’t count in a new "
        "attempt.",
    ),
    "a lock with fencing tokens": Takeaway(
        "Fencing tokens",
        "A server can pause for longer than its lease, and wake up believing that it still holds the lock. Only the "
        "storage can stop it, by remembering the newest token that it has seen and rejecting any request with an older "
        "one.",
    ),
    "a promise in memory": Takeaway(
        "Paxos",
        "The box office is a Paxos acceptor, and the customers are proposers. Real systems use three or five acceptors "
        "and ask a majority, but each acceptor follows the same rule: it writes a promise to disk before making it. "
        "Raft does the same with its votes.",
    ),
    "everyone has acknowledged": Takeaway(
        "Total-order broadcast",
        "The friends are the replicas of a database, and their ideas are updates. “Where do we eat?” stands for “Which "
        "update comes next?”. If every replica gives the same answer every time, they all stay identical, which is "
        "what ZooKeeper and etcd provide.",
    ),
    "an audit without locks": Takeaway(
        "Snapshot reads",
        "The banks are the shards of a database, and the audit is a long report that mustn’t block anybody. Databases "
        "such as CockroachDB keep old versions of each row, and make sure that no write is ever dated before a "
        "read that has already been answered.",
    ),
    "a majority with a liar": Takeaway(
        "Byzantine faults",
        "Mal stands for a server that has been hacked or has gone haywire. A majority copes with crashes, but "
        "surviving one liar on an unreliable network takes four servers and a quorum of three. PBFT and many "
        "blockchains are built on that arithmetic.",
    ),
    "back from the dead": Takeaway(
        "Tombstones",
        "A replica can’t tell “deleted” from “never heard of it”, so a deletion has to be stored like any other write. "
        "Cassandra keeps its tombstones for ten days by default, and a replica that stays away for longer can bring "
        "deleted rows back.",
    ),
}
