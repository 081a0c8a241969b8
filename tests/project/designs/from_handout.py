"""A correct store for all eight steps, written from the handout alone, with the designs that it recommends."""

from dataclasses import dataclass, replace

from distlib.node import Map, Message, Node, Save, Send, SetTimer
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote


@dataclass(frozen=True)
class Handoff(Message):
    """A key on its way to the other group, at the request of `client`."""

    key: str
    version: int
    value: str
    done: Map
    client: str


@dataclass(frozen=True)
class Prepare(Message):
    """The coordinator's request to lock `key` for a swap."""

    swap: tuple[str, int]  # client, serial
    key: str


@dataclass(frozen=True)
class Prepared(Message):
    """The participant's reply, with the value of the key that it has locked."""

    swap: tuple[str, int]
    value: str


@dataclass(frozen=True)
class Commit(Message):
    """The new value of the participant's key."""

    swap: tuple[str, int]
    key: str
    value: str


@dataclass(frozen=True)
class Received(Message):
    """The acknowledgement of the handoff or commit that the other group's outbox holds under `tag`."""

    tag: tuple[str, str, int]


@dataclass(frozen=True)
class Store:
    """The replicated state machine. Its transitions return the new store and what the leader should send."""

    keys: tuple[str, ...] = ()  # owned at the very beginning
    others: tuple[str, ...] = ()
    values: Map = Map()
    done: Map = Map()  # client -> its latest (serial, result)
    versions: Map = Map()  # key -> how often it has moved
    outbox: Map = Map()  # tag -> message to retransmit
    locks: Map = Map()  # key -> the swap that holds it
    coordinating: Map = Map()  # unprepared swap -> its keys, in the client's order
    finished: Map = Map()  # client -> serial of its latest swap that finished here as participant

    def get(self, key):
        """Return a key's value."""
        return self.values.get(key, "")

    def owns(self, key):
        """Tell whether the key is here. Every move flips its owner."""
        return not self.others or (key in self.keys) == (self.versions.get(key, 0) % 2 == 0)

    def serves(self, key):
        """Tell whether the key is here and unlocked."""
        return self.owns(key) and key not in self.locks

    def tell(self, *messages):
        """Address messages to every server of the other group."""
        return tuple(Send(server, message) for message in messages for server in self.others)

    def post(self, tag, message):
        """Send a message to the other group, and keep it for retransmission."""
        return replace(self, outbox=self.outbox | {tag: message}), self.tell(message)

    def finish(self, client, serial, result, writes):
        """Write values, record a request's result and answer it."""
        store = replace(self, values=self.values | writes, done=self.done | {client: (serial, result)})
        return store, (Send(client, Answer(serial, result)),)

    def apply(self, client, request):
        """Apply an entry: a client's request, a message from the other group or a no-op."""
        if client:
            return self.execute(client, request.serial, *request.operation)
        return self.receive(*request.operation) if request.operation else (self, ())

    def execute(self, client, serial, kind, key, argument=None):
        """Execute a client's request, unless it is a duplicate or its key is unavailable."""
        last, result = self.done.get(client, (0, ""))
        if serial < last or not self.serves(min(key, argument) if kind == "swap" else key):
            return self, ()
        if serial == last:
            return self, (Send(client, Answer(serial, result)),)
        if kind == "move":
            return self.move(client, serial, key)
        if kind == "swap":
            return self.swap(client, serial, key, argument)
        value = argument if kind == "write" else self.get(key) + argument
        return self.finish(client, serial, value, {key: value})

    def move(self, client, serial, key):
        """Give a key up. The new owner will answer the client."""
        version, done = self.versions.get(key, 0) + 1, self.done | {client: (serial, "")}
        store = replace(self, values=self.values - {key}, versions=self.versions | {key: version}, done=done)
        return store.post(("move", key, version), Handoff(key, version, self.get(key), done, client))

    def swap(self, client, serial, key, other):
        """Swap two local keys, or begin two-phase commit as the coordinator."""
        first, second = sorted((key, other))
        if self.serves(second):
            return self.finish(client, serial, self.get(other), {key: self.get(other), other: self.get(key)})
        if self.owns(second):
            return self, ()
        swap = (client, serial)
        store = replace(self, locks=self.locks | {first: swap}, coordinating=self.coordinating | {swap: (key, other)})
        return store.post(("swap", *swap), Prepare(swap, second))

    def receive(self, message):
        """Pass a message from the other group to this class's handler for it."""
        return Node.on_message(self, None, message)

    def on_handoff(self, _, key, version, value, done, client):
        """Install a key and answer its move, unless the handoff is a duplicate."""
        received = self.tell(Received(("move", key, version)))
        if version <= self.versions.get(key, 0):
            return self, received
        newer = {name: last for name, last in done.items() if last > self.done.get(name, (0, ""))}
        values, versions = self.values | {key: value}, self.versions | {key: version}
        store = replace(self, values=values, versions=versions, done=self.done | newer)
        return store, (*received, Send(client, Answer(*done[client])))

    def on_prepare(self, _, swap, key):
        """Lock the key and report its value, if the swap is unfinished and may have it."""
        client, serial = swap
        if serial <= self.finished.get(client, 0) or not self.owns(key) or self.locks.get(key, swap) != swap:
            return self, ()
        return replace(self, locks=self.locks | {key: swap}), self.tell(Prepared(swap, self.get(key)))

    def on_prepared(self, _, swap, value):
        """Commit the swap: update and unlock the coordinator's key, and answer the client."""
        if swap not in self.coordinating:
            return self, ()
        keys = self.coordinating[swap]
        first, second = sorted(keys)
        store = replace(self, locks=self.locks - {first}, coordinating=self.coordinating - {swap})
        store, commit = store.post(("swap", *swap), Commit(swap, second, self.get(first)))
        store, answer = store.finish(*swap, value if keys[0] == first else self.get(first), {first: value})
        return store, commit + answer

    def on_commit(self, _, swap, key, value):
        """Update and unlock the participant's key, unless the commit is a duplicate."""
        client, serial = swap
        # Record the swap even without its lock. A new leader may not have applied the lock yet, and must log this.
        store = replace(self, finished=self.finished | {client: max(serial, self.finished.get(client, 0))})
        if self.locks.get(key) == swap:
            store = replace(store, values=self.values | {key: value}, locks=self.locks - {key})
        return store, self.tell(Received(("swap", *swap)))

    def on_received(self, _, tag):
        """Stop retransmitting an acknowledged message."""
        return replace(self, outbox=self.outbox - {tag}), ()


@dataclass(frozen=True)
class Snapshot:
    """The store as it was after the entry with this index and term."""

    index: int = 0
    term: int = 0
    store: Store = Store()


@dataclass(frozen=True)
class InstallSnapshot(Message):
    """The leader's snapshot, for a follower that needs discarded entries."""

    term: int
    snapshot: Snapshot


@dataclass(frozen=True)
class Confirm(Message):
    """A leader's question, on behalf of one read, whether it still leads."""

    term: int
    read: tuple[str, int, str]  # client, serial, key


@dataclass(frozen=True)
class Confirmed(Message):
    """A follower's reply that it is still in the leader's term."""

    term: int
    read: tuple[str, int, str]


@dataclass(frozen=True)
class Server(Node):
    """One Raft server, which replicates a Store."""

    name: str
    peers: tuple[str, ...] = ()
    election_timeout: tuple[float, float] = (0.15, 0.3)
    heartbeat: tuple[float, float] = (0.05, 0.05)
    longest: int = 100
    others: tuple[str, ...] = ()
    keys: tuple[str, ...] = ("x", "y")

    term: int = 0
    voted_for: str | None = None
    snapshot: Snapshot = Snapshot()
    log: tuple[Entry, ...] = ()  # the entries after the snapshot

    store: Store = Store()
    commit: int = 0  # entries are applied as soon as they are committed
    role: str = "follower"
    votes: frozenset = frozenset()
    match: Map = Map()  # follower -> highest index known to agree
    reads: Map = Map()  # pending read -> the followers that have confirmed it

    # Persistence and dispatch

    def durable(self):
        """Return everything that must survive a crash."""
        return self.term, self.voted_for, self.snapshot, self.log

    def saving(self, node, effects):
        """Put a Save before the effects if the durable state has changed."""
        if node.durable() != self.durable():
            effects = (Save(node.durable()), *effects)
        return node, effects

    def restore(self, snapshot, log):
        """Continue from a snapshot and the entries after it."""
        return replace(self, snapshot=snapshot, log=log, store=snapshot.store, commit=snapshot.index)

    def on_start(self, saved):
        """Start as a follower."""
        term, voted_for, snapshot, log = saved or (0, None, Snapshot(store=Store(self.keys, self.others)), ())
        return replace(self, term=term, voted_for=voted_for).restore(snapshot, log), (self.wait(),)

    def on_message(self, source, message):
        """Ignore lower terms, adopt higher ones, and save before sending."""
        if source in self.others:
            return self.saving(*self.from_other_group(message))
        node, term = self, getattr(message, "term", self.term)
        if term < self.term:
            return self, ()
        if term > self.term:
            node = replace(self, term=term, voted_for=None, role="follower", reads=Map())
        return self.saving(*Node.on_message(node, source, message))

    def from_other_group(self, message):
        """Log a message from the other group, or just reply if it would change nothing."""
        if self.role != "leader":
            return self, ()
        store, replies = self.store.receive(message)
        return (self, replies) if store == self.store else self.propose("", Request(0, (message,)))

    # The log

    @property
    def last(self):
        """The index of the last entry."""
        return self.snapshot.index + len(self.log)

    def term_at(self, index):
        """Return the term at an index, which must not precede the snapshot's."""
        position = index - self.snapshot.index
        return self.log[position - 1].term if position else self.snapshot.term

    def holds(self, index, term):
        """Tell whether the log or the snapshot contains the leader's entry with this index and term."""
        return index <= self.snapshot.index or (index <= self.last and self.term_at(index) == term)

    def after(self, index):
        """Return the entries after an index."""
        return self.log[index - self.snapshot.index :]

    # Elections

    def majority(self, count):
        """Tell whether this many servers are a majority of the group."""
        return 2 * count > len(self.peers) + 1

    def wait(self):
        """Restart the election timer, which is always running."""
        return SetTimer("election", self.election_timeout)

    def on_timer(self, name):
        """Retransmit as the leader, or else stand for election."""
        if self.role == "leader" and name == "heartbeat":
            sends = (*map(self.replicate, self.peers), *self.store.tell(*self.store.outbox.values()))
            return self, (*sends, SetTimer("heartbeat", self.heartbeat))
        if name == "heartbeat":
            return self, ()
        if self.role == "leader":
            return self, (self.wait(),)
        node = replace(self, term=self.term + 1, voted_for=self.name, role="candidate", votes=frozenset())
        ask = RequestVote(node.term, self.last, self.term_at(self.last))
        node, effects = node.on_vote(self.name, node.term)
        return self.saving(node, (self.wait(), *(Send(peer, ask) for peer in self.peers), *effects))

    def on_request_vote(self, candidate, term, last_index, last_term):
        """Vote once per term, for a candidate whose log is up to date."""
        if self.voted_for not in (None, candidate) or (last_term, last_index) < (self.term_at(self.last), self.last):
            return self, ()
        return replace(self, voted_for=candidate), (Send(candidate, Vote(term)), self.wait())

    def on_vote(self, voter, term):
        """Count a vote. With a majority, take the lead and append a no-op."""
        if self.role != "candidate":
            return self, ()
        node = replace(self, votes=self.votes | {voter})
        if not self.majority(len(node.votes)):
            return node, ()
        node, effects = replace(node, role="leader", match=Map()).propose("", Request(0, ()))
        return node, (*effects, SetTimer("heartbeat", self.heartbeat))

    # Replication

    def on_request(self, client, serial, operation):
        """As the leader, start a read or log any other request."""
        kind, *arguments = operation
        if self.role != "leader" or not self.store.owns(min(arguments) if kind == "swap" else arguments[0]):
            return self, ()
        if kind == "read":
            return self.start_read((client, serial, *arguments))
        return self.propose(client, Request(serial, operation))

    def propose(self, client, request):
        """Append an entry and send it to the followers."""
        node, effects = replace(self, log=(*self.log, Entry(self.last + 1, self.term, client, request))).advance()
        return node, (*map(node.replicate, self.peers), *effects)

    def replicate(self, peer):
        """Send a follower what it hasn't acknowledged or, until it has replied, what isn't committed."""
        index = self.match.get(peer, self.commit)
        if index < self.snapshot.index:
            return Send(peer, InstallSnapshot(self.term, self.snapshot))
        return Send(peer, AppendEntries(self.term, index, self.term_at(index), self.after(index), self.commit))

    def on_append_entries(self, leader, term, previous_index, previous_term, entries, commit_index):
        """Take the leader's entries, or report the commit index if they don't fit."""
        node = replace(self, role="follower")
        if not self.holds(previous_index, previous_term):
            return node, (self.wait(), Send(leader, Appended(term, self.commit)))
        for entry in entries:
            if not node.holds(entry.index, entry.term):
                node = replace(node, log=(*node.log[: entry.index - node.snapshot.index - 1], entry))
        verified = previous_index + len(entries)
        node, _ = node.apply_to(min(commit_index, verified))
        return node, (self.wait(), Send(leader, Appended(term, verified)))

    def on_install_snapshot(self, leader, term, snapshot):
        """Install a newer snapshot, keeping any entries that follow it."""
        node = replace(self, role="follower")
        if snapshot.index > self.commit:
            kept = self.after(snapshot.index) if self.holds(snapshot.index, snapshot.term) else ()
            node = node.restore(snapshot, kept)
        return node, (self.wait(), Send(leader, Appended(term, node.commit)))

    def on_appended(self, follower, term, index):
        """Record a follower's progress, and commit what a majority has saved."""
        if self.role != "leader" or index <= self.match.get(follower, -1):
            return self, ()
        return replace(self, match=self.match | {follower: index}).advance()

    def advance(self):
        """Commit up to the last entry of this term that a majority has saved."""
        for index in range(self.last, self.commit, -1):
            if self.term_at(index) == self.term and self.majority(1 + sum(m >= index for m in self.match.values())):
                node, effects = self.apply_to(index)
                node, answers = node.serve_reads()
                return node, effects + answers
        return self, ()

    def apply_to(self, index):
        """Apply the entries up to an index, and compact the log if it has grown too long."""
        if index <= self.commit:
            return self, ()
        store, effects = self.store, ()
        for entry in self.after(self.commit)[: index - self.commit]:
            store, sends = store.apply(entry.client, entry.request)
            effects += sends
        if index - self.snapshot.index > self.longest:
            return self.restore(Snapshot(index, self.term_at(index), store), self.after(index)), effects
        return replace(self, store=store, commit=index), effects

    # ReadIndex

    def start_read(self, read):
        """Ask the followers to confirm this leader. A retry keeps its earlier confirmations."""
        node, answers = replace(self, reads=Map({read: frozenset()}) | self.reads).serve_reads()
        return node, (*(Send(peer, Confirm(self.term, read)) for peer in self.peers), *answers)

    def on_confirm(self, leader, term, read):
        """Confirm the leader of the current term."""
        return self, (Send(leader, Confirmed(term, read)),)

    def on_confirmed(self, follower, term, read):
        """Count a confirmation for a pending read."""
        if read not in self.reads:
            return self, ()
        return replace(self, reads=self.reads | {read: self.reads[read] | {follower}}).serve_reads()

    def serve_reads(self):
        """Answer the confirmed reads once the no-op is committed, and drop those whose key is unavailable."""
        if self.term_at(self.commit) != self.term:
            return self, ()
        ready = [read for read, followers in self.reads.items() if self.majority(1 + len(followers))]
        answers = tuple(
            Send(client, Answer(serial, self.store.get(key))) for client, serial, key in ready if self.store.serves(key)
        )
        return replace(self, reads=self.reads - ready), answers
