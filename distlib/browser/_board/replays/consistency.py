"""The runs that the chapters on consistency replay."""

from __future__ import annotations

from distlib.browser._board.replays.script import Script, module


def consensus() -> Script:
    """Return an election, replication, the crash of the leader and the repair of its log."""
    runs = module("consistency.consensus.runs")
    ann = module("client").Client(("s1", "s2", "s3"), (("add", 1), ("add", 2)))
    bob = runs.Customer(("s2", "s3", "s1"), (("add", 5),))
    run = Script(
        {"ann": ann, "bob": bob, **runs.servers(3)},
        top=["ann", "bob"],
        title="Raft survives the crash of its leader",
        story="Three servers replicate a counter, to which Ann and Bob add. Each box is a log entry, which is filled "
        "in once the server knows that it is committed. We leave out routine heartbeats and acknowledgements.",
    )
    run.phase("An election")
    run.fire("s1", "timeout", "Ann’s +1 needs a leader, and there is none, so Server 1 becomes a candidate in term 1.")
    run.deliver("s1", "s2", "A server votes only once per term, so it saves its vote before replying.")
    run.deliver("s1", "s3", "It hasn’t voted in this term either, so it agrees.")
    run.deliver("s2", "s1", "With its own vote, that makes two out of three. It is the leader.")
    run.deliver("s3", "s1", "A kind thought, but the election is already won.")
    for follower in ("s2", "s3"):
        run.hide("s1", follower)
        run.hide(follower, "s1")
    run.phase("Ann adds 1")
    run.deliver("ann", "s1", "It logs +1, but its total stays 0: one copy isn’t safe yet.")
    run.deliver("s1", "s2", "Two of the three disks now have +1.")
    run.deliver("s2", "s1", "That is a majority, so +1 is committed. The box fills in, and the total becomes 1.")
    run.deliver("s1", "s3", "The leader didn’t have to wait for this slower follower.")
    run.hide("s3", "s1")
    run.fire("s1", "timeout", "The followers don’t know that +1 is committed, so the next heartbeat tells them.")
    for follower in ("s2", "s3"):
        run.deliver("s1", follower, "It fills in its box and adds 1 to its own total.")
        run.hide(follower, "s1")
    run.deliver("s1", "ann", "Her +1 will now survive the crash of any server. She sends +2.")
    run.phase("A crash")
    run.deliver("ann", "s1", "Only the leader has +2 so far. Keep an eye on that dashed box.")
    run.lose("s1", "s2")
    run.lose("s1", "s3", "Neither follower will ever hear of this entry.")
    run.crash("s1", "Ann’s +2 survives on its disk, where no other server can see it.")
    run.phase("A new leader")
    run.fire("s2", "timeout", "The heartbeats have stopped, so it starts an election for term 2.")
    run.lose("s2", "s1")
    run.deliver("s2", "s3", "It checks that the candidate’s log is as up to date as its own, and votes.")
    run.deliver("s3", "s2", "Two votes are enough. The new leader has the committed +1, but not the stranded +2.")
    run.hide("s2", "s1")
    run.hide("s2", "s3")
    run.hide("s3", "s2")
    run.phase("Bob adds 5")
    run.fire("bob", "comes", "He neither knows nor cares that a server is down.")
    run.deliver("bob", "s2", "It logs +5 as entry 2, where Server 1 has +2. They can’t both stay.")
    run.round_trip("s2", "s3", "Two of the three disks now have +5.", "That is a majority, so the total becomes 6.")
    run.deliver("s2", "bob", "Two servers out of three were enough to serve him.")
    run.phase("Log repair")
    run.restart("s1", "It is a mere follower now, and its +2 conflicts with the leader’s +5.")
    run.deliver("s2", "s1", "The leader’s log wins: +2 is deleted, and +5 takes its place.")
    run.hide("s1", "s2")
    run.fire("s2", "timeout", "The next heartbeat says that both entries are committed.")
    run.deliver("s2", "s3", "Its total catches up.")
    run.hide("s3", "s2")
    run.deliver("s2", "s1", "All three totals are 6.")
    run.hide("s1", "s2")
    run.moral = "No committed entry was lost. Ann’s +2 was never acknowledged, so she will retry it."
    return run


def paxos() -> Script:
    """Return a run in which a second proposer discovers the value that the first has got chosen."""
    run = Script(
        module("consistency.paxos").synod(acceptors=3, proposers=2),
        top=["p", "q"],
        title="Paxos never changes a chosen value",
        story="Proposer P wants x and uses ballot 1, while proposer Q wants y and uses ballot 2. Each acceptor shows "
        "the highest ballot that it has promised and, in a box, the value that it has accepted.",
    )
    run.deliver("p", "a1", "It promises to ignore all lower ballots, and saves that promise before replying.")
    run.deliver("p", "a2")
    run.lose("p", "a3")
    run.deliver("a1", "p")
    run.deliver("a2", "p", "A majority has promised without reporting a value, so P may propose its own.")
    run.deliver("p", "a1", "It has promised no higher ballot, so it accepts x.")
    run.deliver("p", "a2", "A majority has accepted x, which is therefore chosen, although no node knows that yet.")
    run.crash("p", "It never learns that its value was chosen.")
    run.lose("a1", "p")
    run.lose("a2", "p")
    run.deliver("q", "a3")
    run.deliver("p", "a3", "It has promised ballot 2, so it must ignore ballot 1.")
    run.deliver("q", "a2", "Its promise reports the value that it has already accepted.")
    run.deliver("a3", "q")
    run.deliver("a2", "q", "Because x may have been chosen, Q must give up y and propose x.")
    run.settle()
    run.moral = "Any two majorities overlap, so every later ballot proposes the chosen value."
    return run


def voting() -> Script:
    """Return a read that overlaps a write, and writes the new value back."""
    run = Script(
        module("consistency.voting").register(3, read=2, write=2, alice=(1,), bob=("read",)),
        top=["alice", "bob"],
        title="A quorum read writes its value back",
        story="Alice writes 1 to a register with three replicas while Bob reads it. Each phase of an operation waits "
        "for replies from two replicas.",
    )
    run.round_trip("alice", "r1", "Only this replica has the new value so far.", "Alice needs a second reply.")
    run.lose("alice", "r2")
    run.lose("bob", "r3")
    run.round_trip("bob", "r2", "This replica still has the old value.")
    run.round_trip(
        "bob", "r1", reply_note="Bob takes the newer version, but he must write it back before returning it."
    )
    run.round_trip("bob", "r2", "The new value is now on a majority, even though Alice’s write is still in progress.")
    run.round_trip("bob", "r1", reply_note="Bob can safely return 1.")
    run.round_trip("alice", "r3", reply_note="Alice has her second reply, so her write is complete.")
    run.settle()
    run.moral = "Once a read has returned a value, no later read can return an older one."
    return run


def timestamps() -> Script:
    """Return two writes that keep their order although the second server's clock is behind."""
    run = Script(
        module("consistency.timestamps").pair(),
        top=["client"],
        title="A hybrid logical clock corrects for clock skew",
        story="A client marks an order as “open” on server B, and then as “paid” on server A, whose clock is behind. "
        "The write with the later timestamp wins.",
    )
    run.deliver("client", "b", "It takes the timestamp from its own clock.", clock_seconds=0.05)
    run.deliver("b", "client", "The client remembers the latest timestamp that it has seen.")
    run.fire("client", "again", "The second write carries that timestamp.")
    run.deliver(
        "client",
        "a",
        "Its clock shows only 20 ms, so it advances one tick past the client’s timestamp.",
        clock_seconds=0.02,
    )
    run.deliver("a", "client")
    run.round_trip("b", "a", "This copy has an earlier timestamp, so it doesn’t overwrite “paid”.")
    run.lose("a", "b")
    run.fire("a", "tell", "It retransmits its value until the other server acknowledges it.")
    run.round_trip("a", "b", "This copy has a later timestamp, so it replaces “open”.")
    run.moral = "Both servers keep the client’s last write, whatever their clocks say."
    return run


def leader_election() -> Script:
    """Return a run in which a fencing token stops a worker whose lease has expired."""
    run = Script(
        module("consistency.leader_election").office(),
        top=["ann", "bob"],
        title="A fencing token stops a late write",
        story="Two workers, Ann and Bob, each want to add 1 to a shared counter. They take turns by acquiring a "
        "lease, but Ann pauses for longer than hers lasts.",
    )
    run.deliver("ann", "lock", "The lease comes with fencing token 1.")
    run.deliver("bob", "lock", "The lease is taken, so Bob has to wait.")
    run.deliver("lock", "ann")
    run.round_trip("ann", "disk", reply_note="Ann starts computing, and then her process pauses.")
    run.fire("lock", "over", "Ann doesn’t know that her lease has expired.")
    run.fire("bob", "again")
    run.round_trip("bob", "lock", "Each new lease has a higher token.")
    run.round_trip("bob", "disk", "From now on, it rejects every token lower than 2.")
    run.fire("bob", 0)
    run.round_trip("bob", "disk")
    run.deliver("bob", "lock")
    run.fire("ann", 0, "Ann resumes, and tries to write a result that is based on a stale read.")
    run.round_trip("ann", "disk", "Token 1 is too low, so Bob’s update is safe.", "Ann has to start again.")
    run.settle()
    run.fire("ann", 1, "This time, her result includes Bob’s update.")
    run.settle()
    run.moral = "Both updates count, because the storage node checks the token of every request."
    return run


def broadcast() -> Script:
    """Return a run in which an answer overtakes its question and is held back."""
    chapter = module("consistency.broadcast")
    run = Script(
        chapter.group(chapter.CausalMember, chapter.ANSWER, relays=True),
        top=["ann", "bob"],
        title="Causal broadcast holds back an early answer",
        story="Ann broadcasts a question, Q, and Bob broadcasts his answer, A. Each message carries a vector of "
        "counts for Ann, Bob and Cat. A filled box has been delivered, and a dashed box is being held back.",
    )
    run.deliver("ann", "bob", "Bob relays and delivers the question, and then broadcasts his answer.")
    run.overtake("bob", "cat", "The vector shows that the answer depends on a message from Ann, so Cat holds it back.")
    run.deliver("cat", "ann", "Ann has already delivered the question, so she can deliver the relayed answer.")
    run.crash("ann")
    run.lose("ann", "cat", "Cat will never get the question directly from Ann.")
    run.deliver("bob", "cat", "Bob’s relayed copy arrives, so Cat delivers the question and then the answer.")
    run.settle()
    run.moral = "Every member has delivered the question before the answer."
    return run
