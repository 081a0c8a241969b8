"""The closing screen of each puzzle: the field's term for its idea, and where the story turns up in practice."""

from __future__ import annotations

from typing import NamedTuple


class Takeaway(NamedTuple):
    """A standard term, a few sentences that connect a story to real systems, and the engineer's parting words."""

    title: str
    text: str
    farewell: str


TAKEAWAYS = {
    "cover-twice": Takeaway(
        "Two rules for every payment system",
        "Save, then send: a decision must be on disk before anybody hears it, or a crash can make $40 vanish. And be "
        "idempotent: handling a message twice must have the same effect as handling it once, or a retry can make $40 "
        "appear. Bob’s bank only had to check its records.",
        farewell="I have other protocols, you know. Much better ones.",
    ),
    "cover-careful": Takeaway(
        "Two-phase commit",
        "This is how a transaction that spans several databases commits atomically. You’ve met both its strength and "
        "its weakness: no crash can lose the money, but one crash can leave everybody waiting. The puzzles have more "
        "protocols for you to break.",
        farewell="One of my protocols works! Please don’t look at the others.",
    ),
    "one yes": Takeaway(
        "Atomic commit",
        "Replace the acrobats with two databases, and the catch with a transaction that changes both. Two-phase "
        "commit makes the transaction atomic (all or nothing) by giving every participant a veto: a single no, or a "
        "vote that times out, aborts it.",
        farewell="The circus has kept me on. I’m in charge of the mop.",
    ),
    "a shop and its warehouse": Takeaway(
        "The dual-write problem",
        "Like Mia’s shop, any service that saves a payment and then sends a message can crash between the two. The "
        "usual cure is your reminder, a transactional outbox: save the message together with the payment, resend it "
        "until it is answered, and have the receiver give a duplicate the same answer without redoing the work.",
        farewell="I meant to thank you, but I crashed before I could send the card.",
    ),
    "a file moves": Takeaway(
        "Shard migration",
        "A shard is one piece of a system’s data, like Ann’s file. To move one safely, the old server refuses writes "
        "and keeps its copy until the new one acknowledges it. The new server ignores late duplicates, which would "
        "overwrite newer work.",
        farewell="The dog has filed a complaint. He says he’s hungry.",
    ),
    "a file moves slowly": Takeaway(
        "Moving live data",
        "Databases move live data as you moved Ann’s essay: copy it, apply the edits made since, and compare checksums "
        "of both copies before deleting the old one. Checking the result, not each envelope, is an end-to-end check.",
        farewell="I’ve compared my design with yours. The checksums don’t match.",
    ),
    "vote, then save": Takeaway(
        "Write-ahead logging",
        "A robot’s yes is a promise, so it must survive a crash. A database keeps its promises in a log: a file on "
        "disk that it appends to, and rereads after a restart. The log is called write-ahead because each entry is "
        "written before the database acts on it or says yes. Save, then send.",
        farewell="They’ve offered me a job in next year’s parade. Guess which end.",
    ),
    "a deaf bank": Takeaway(
        "Tombstones",
        "Messages can arrive late, twice or out of order, so a server has to remember what has been cancelled. Your "
        "manager’s note is called a tombstone. Databases such as Cassandra write one whenever you delete something, "
        "so that a late message can’t bring it back.",
        farewell="I’d like to cancel my earlier designs. Please keep a note of that.",
    ),
    "a page for two": Takeaway(
        "Locks",
        "The turn is a lock: one fan fetches the score while the others wait. ZooKeeper frees a lock when its "
        "holder’s heartbeats stop, but that won’t help if the holder is alive and stuck. Retry lost requests, and "
        "never let two machines wait for each other.",
        farewell="I’ll be asking for my job back. Every five seconds, until they answer.",
    ),
    "a page for two, for a while": Takeaway(
        "Leases",
        "A lease is a lock that expires, so Ann can’t block Bob forever. But she may still be calling when his turn "
        "starts, so number the leases and refuse the old ones. Kubernetes controllers use leases to elect a leader, "
        "and a slow leader poses the same risk.",
        farewell="Apparently the lease on my desk has expired. Nobody told me.",
    ),
    "a bank times out": Takeaway(
        "Blocking",
        "The gold run is two-phase commit: head office asks, then decides. In practice the tellers are databases, "
        "which block after voting yes until they hear the decision. Adding “Stand by” makes it three-phase commit, "
        "which avoids the wait but is safe only if messages arrive on time.",
        farewell="I’m off to lunch. Don’t worry, I haven’t promised anybody anything.",
    ),
    "everybody in doubt": Takeaway(
        "In-doubt transactions",
        "This wedding is two-phase commit: the registrar is the coordinator, and “I do” is a yes vote. If every "
        "participant is in doubt, they must all wait for the coordinator. Google’s Spanner keeps that wait short by "
        "replicating the coordinator.",
        farewell="Do I accept your design? I do. And now I can’t take that back.",
    ),
    "money in flight": Takeaway(
        "Consistent snapshots",
        "Count at the first marker, then add late money from each route until that route’s marker arrives. That is the "
        "Chandy–Lamport algorithm, which takes a consistent snapshot of a system without stopping it. Apache Flink "
        "uses similar markers for its checkpoints.",
        farewell="I’ve counted my good ideas. They must all still be in flight.",
    ),
    "a short log": Takeaway(
        "Presumed abort",
        "Like the travel agent, many real coordinators avoid a disk write by not logging aborts (cancellations). That "
        "is safe only if messages from a forgotten request can’t count towards its retry, so each retry gets a new "
        "number, called a transaction ID.",
        farewell="I have no record of my three failures, so I presume they never happened.",
    ),
    "a lock with fencing tokens": Takeaway(
        "Fencing tokens",
        "A key that expires is a lease, and its number is a fencing token. The booth is a lock service, and the list "
        "is storage. Once storage has seen a token, even in a read, it must reject all older ones. A retry may "
        "have a new token, so each request also needs its own ID, like a rider’s name.",
        farewell="My office key has stopped working. I see that yours has a higher number.",
    ),
    "a promise in memory": Takeaway(
        "Paxos",
        "Paxos is how a group of servers agrees on one value, such as who gets a seat. It typically has three or five "
        "box offices, called acceptors, and a decision needs a majority of them. That works only if every acceptor "
        "saves its promise to disk before sending it, and keeps it as long as anyone may rely on it.",
        farewell="I promise never to do it again. No, you can’t have that in writing.",
    ),
    "everyone has acknowledged": Takeaway(
        "Total-order broadcast",
        "Ann saw “Sushi” first and Bob saw “Pizza” first, yet your design made both put pizza first. Replace the "
        "friends with servers, and the ideas with updates. If every server waits until nothing is missing and sorts "
        "by the same rule, they all apply the updates in the same order. That’s total-order broadcast.",
        farewell="We both had the right idea. We only disagree about who had it first.",
    ),
    "an audit without locks": Takeaway(
        "Snapshot reads",
        "The guards are shards: servers that each hold part of a database. The audit is a report that mustn’t block "
        "writes, so it reads old versions from the logbooks (multiversion concurrency control). Google’s Spanner gives "
        "a transaction one timestamp on every shard, and makes a read wait for unfinished earlier writes.",
        farewell="As of noon yesterday, I had a spotless record. Please use that snapshot.",
    ),
    "a majority with a liar": Takeaway(
        "Byzantine faults",
        "Mal stands for a server that has been hacked or has gone haywire. A majority copes with crashes, but "
        "surviving one liar on an unreliable network takes four servers and a quorum of three. In general, fewer "
        "than a third of the servers may lie. Many blockchains are built on that arithmetic.",
        farewell="Mal loves my design. What do you mean, he said the same about yours?",
    ),
    "back from the dead": Takeaway(
        "Tombstones",
        "Ann’s phone can’t tell “deleted” from “never heard of it” without a record: a tombstone, or your count. "
        "Databases have the same problem. Cassandra keeps its tombstones for ten days by default, and a server that "
        "stays away for longer can bring deleted rows back.",
        farewell="I’ve deleted my old design. Oh. It’s back.",
    ),
}
