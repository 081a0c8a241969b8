"""A correct store for all eight steps, with pre-vote, CheckQuorum, pipelining and conflict-term backtracking.

The state machine is a class of its own. It reaches the other group through an outbox, which the leader retransmits and
the other group applies in order, exactly once. A swap takes no locks: one group borrows the other's key and returns it.
"""

from dataclasses import dataclass, replace

from distlib.node import Map, Message, Node, Save, Send, SetTimer
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote

BATCH = 3
"""The maximum number of entries in one AppendEntries."""


@dataclass(frozen=True)
class Give:
    """An outbox item that transfers a key, with the deduplication table. It also returns a borrowed key."""

    key: str
    value: str
    answers: Map


@dataclass(frozen=True)
class Borrow:
    """An outbox item that asks for the loan of a key, which a client's swap needs."""

    key: str
    client: str
    request: Request


@dataclass(frozen=True)
class Lend:
    """An outbox item that grants a loan. The lender doesn't serve the key until it is returned."""

    loan: Borrow
    value: str


@dataclass(frozen=True)
class Mail(Message):
    """A group's outbox, with a cumulative acknowledgement of the items that it has received."""

    outbox: Map
    received: int


@dataclass(frozen=True)
class Store:
    """The replicated state machine. `apply` and its helpers return the new store and the replies to clients."""

    values: Map = Map()  # only the keys that this group holds
    answers: Map = Map()  # the deduplication table: the last reply to each client
    outbox: Map = Map()  # sequence number -> an item that the other group hasn't acknowledged
    sent: int = 0
    received: int = 0
    index: int = 0  # the index and term of the last applied entry
    term: int = 0

    @property
    def mail(self):
        return Mail(self.outbox, self.received)

    def apply(self, entry):
        store = replace(self, index=entry.index, term=entry.term)
        match entry.request.operation:
            case ():
                return store, ()
            case (mail,):
                return store.receive(mail)
        return store.execute(entry.client, entry.request)

    def execute(self, client, request):
        """Execute a request exactly once, or ignore it if this group doesn't hold its key.

        A swap is executed by the holder of its lower key, so that two swaps can't keep borrowing from each other.
        """
        kind, *arguments = request.operation
        key = min(arguments) if kind == "swap" else arguments[0]
        if key not in self.values:
            return self, ()
        if self.is_executed(client, request.serial):
            last = self.answers[client]
            return self, ((Send(client, last),) if last.serial == request.serial else ())
        if kind == "swap" and max(arguments) not in self.values:
            return self.post(Borrow(max(arguments), client, request)), ()
        values = self.values | self.writes(kind, *arguments)
        answer = Answer(request.serial, "" if kind == "move" else values[arguments[0]])
        store = replace(self, values=values, answers=self.answers | {client: answer})
        return (store.give(key) if kind == "move" else store), (Send(client, answer),)

    def writes(self, kind, key, argument=None):
        """Return the new value of each key that an operation changes."""
        match kind:
            case "write":
                return {key: argument}
            case "append":
                return {key: self.values[key] + argument}
            case "swap":
                return {key: self.values[argument], argument: self.values[key]}
        return {}

    def is_executed(self, client, serial):
        return client in self.answers and self.answers[client].serial >= serial

    def post(self, item):
        return replace(self, outbox=self.outbox | {self.sent + 1: item}, sent=self.sent + 1)

    def give(self, key):
        return replace(self, values=self.values - {key}).post(Give(key, self.values[key], self.answers))

    def receive(self, mail):
        """Discard the items that the other group has acknowledged, and handle its new items in order."""
        store, replies = replace(self, outbox=self.outbox - range(mail.received + 1)), ()
        for number, item in mail.outbox.items():
            if number > self.received:
                store, more = replace(store, received=number).handle(item)
                replies += more
        return store, replies

    def handle(self, item):
        """Handle an item from the other group. If a key is absent, the swap has no effect until its client retries."""
        match item:
            case Give(key, value, answers):
                newer = {client: last for client, last in answers.items() if not self.is_executed(client, last.serial)}
                return replace(self, values=self.values | {key: value}, answers=self.answers | newer), ()
            case Borrow(key) if key in self.values:
                return replace(self, values=self.values - {key}).post(Lend(item, self.values[key])), ()
            case Lend(Borrow(key, client, request), value):
                store, replies = replace(self, values=self.values | {key: value}).execute(client, request)
                return store.give(key), replies
        return self, ()


@dataclass(frozen=True)
class PreVote(Message):
    """A server's question whether it would get a vote in the term after `term`, which is still its current term."""

    term: int
    last_index: int
    last_term: int


@dataclass(frozen=True)
class PreVoteGranted(Message):
    """The reply that the asking server's log is up to date. Unlike a vote, it promises nothing."""

    term: int


@dataclass(frozen=True)
class NewerTerm(Message):
    """The reply to any message from an earlier term."""

    term: int


@dataclass(frozen=True)
class Conflict(Message):
    """A follower's rejection of an AppendEntries, with the term of its conflicting entry and where that term starts.

    If the follower's log is too short, `conflict_term` is None and `first_index` is the first index that it lacks.
    """

    term: int
    conflict_term: int | None
    first_index: int


@dataclass(frozen=True)
class Snapshot(Message):
    """A leader's snapshot, for a follower that needs entries which have been compacted."""

    term: int
    store: Store


@dataclass(frozen=True)
class Probe(Message):
    """A leader's request to confirm its leadership for one read, given as (client, serial number, key)."""

    term: int
    read: tuple[str, int, str]


@dataclass(frozen=True)
class Echo(Message):
    """A follower's reply to Probe."""

    term: int
    read: tuple[str, int, str]


@dataclass(frozen=True)
class Server(Node):
    name: str
    peers: tuple[str, ...] = ()
    election_timeout: tuple[float, float] = (0.15, 0.3)
    heartbeat: tuple[float, float] = (0.05, 0.05)
    longest: int = 100
    others: tuple[str, ...] = ()
    keys: tuple[str, ...] = ("x", "y")

    # Persistent state.
    term: int = 0
    voted_for: str | None = None
    snapshot: Store = Store()
    log: tuple[Entry, ...] = ()  # the entries after the snapshot

    # Volatile state. Entries are applied as soon as they are committed, so `store.index` is the commit index.
    store: Store = Store()
    role: str = "follower"
    supporters: frozenset[str] = frozenset()  # the peers that granted a pre-vote, voted or acknowledged, by role
    sent: Map = Map()  # follower -> the index of the last entry sent to it, acknowledged or not
    matched: Map = Map()  # follower -> an index up to which its log matches
    reads: Map = Map()  # pending read -> the followers that have confirmed it

    # Persistence and dispatch.

    def disk(self):
        return self.term, self.voted_for, self.snapshot, self.log

    def on_start(self, saved):
        term, voted_for, snapshot, log = saved or (0, None, Store(Map(dict.fromkeys(self.keys, ""))), ())
        node = replace(self, term=term, voted_for=voted_for, snapshot=snapshot, log=log, store=snapshot)
        return node, (self.election_timer(),)

    def save_first(self, node, effects):
        """Return a step that saves the persistent state, if it has changed, before any other effect."""
        return node, (effects if node.disk() == self.disk() else (Save(node.disk()), *effects))

    def on_message(self, source, message):
        term = getattr(message, "term", self.term)
        if term < self.term:
            return self, (Send(source, NewerTerm(self.term)),)
        node = replace(self, term=term, voted_for=None, role="follower") if term > self.term else self
        return self.save_first(*Node.on_message(node, source, message))

    def on_newer_term(self, peer, term):
        return self, ()

    def on_timer(self, name):
        if name == "heartbeat":
            if self.role != "leader":
                return self, ()
            node, appends = self.replicate(*self.peers)
            return node, (*appends, *self.send_mail(), SetTimer("heartbeat", self.heartbeat))
        if self.role == "leader":  # CheckQuorum: step down unless a majority has acknowledged since the last timeout
            node, effects = self.become("leader" if self.is_quorum(self.supporters) else "follower"), ()
        else:
            node, effects = self.start_pre_vote()
        return self.save_first(node, (*effects, self.election_timer()))

    def broadcast(self, message):
        return tuple(Send(peer, message) for peer in self.peers)

    def is_quorum(self, peers):
        """Return whether these peers and this server form a majority."""
        return 2 * len(peers) >= len(self.peers)

    # The log.

    @property
    def terms(self):
        """The term at each index, from the last entry of the snapshot onwards."""
        return {entry.index: entry.term for entry in (self.snapshot, *self.log)}

    @property
    def last(self):
        """The last entry, or the snapshot if the log is empty. Both have an index and a term."""
        return (self.snapshot, *self.log)[-1]

    def after(self, index):
        return tuple(entry for entry in self.log if entry.index > index)

    # Leader election.

    def election_timer(self):
        return SetTimer("election", self.election_timeout)

    def become(self, role):
        return replace(self, role=role, supporters=frozenset())

    def is_ahead_of(self, last_index, last_term):
        return (self.last.term, self.last.index) > (last_term, last_index)

    def start_pre_vote(self):
        node = self.become("pre-candidate")
        if not self.peers:
            return node.start_election()
        return node, self.broadcast(PreVote(self.term, self.last.index, self.last.term))

    def on_pre_vote(self, candidate, term, last_index, last_term):
        return self, (() if self.is_ahead_of(last_index, last_term) else (Send(candidate, PreVoteGranted(term)),))

    def on_pre_vote_granted(self, voter, term):
        if self.role != "pre-candidate":
            return self, ()
        node = replace(self, supporters=self.supporters | {voter})
        return node.start_election() if self.is_quorum(node.supporters) else (node, ())

    def start_election(self):
        node = replace(self.become("candidate"), term=self.term + 1, voted_for=self.name)
        if not self.peers:
            return node.start_leading()
        return node, (*self.broadcast(RequestVote(node.term, self.last.index, self.last.term)), self.election_timer())

    def on_request_vote(self, candidate, term, last_index, last_term):
        if self.voted_for not in (None, candidate) or self.is_ahead_of(last_index, last_term):
            return self, ()
        return replace(self, voted_for=candidate), (Send(candidate, Vote(term)), self.election_timer())

    def on_vote(self, voter, term):
        if self.role != "candidate":
            return self, ()
        node = replace(self, supporters=self.supporters | {voter})
        return node.start_leading() if self.is_quorum(node.supporters) else (node, ())

    def start_leading(self):
        """Become the leader and append a no-op entry. The voters count towards the first CheckQuorum."""
        node = replace(self, role="leader", sent=Map(dict.fromkeys(self.peers, self.last.index)), matched=Map())
        node, effects = node.propose("", Request(0, ()))
        return node, (*effects, SetTimer("heartbeat", self.heartbeat))

    # Log replication: the leader.

    def propose(self, client, request):
        node = replace(self, log=(*self.log, Entry(self.last.index + 1, self.term, client, request)))
        return node.replicate(*self.peers) if self.peers else node.commit_replicated()

    def replicate(self, *followers):
        """Send each follower its next batch or the snapshot, without waiting for earlier ones to be acknowledged."""
        sent, effects = {}, []
        for follower in followers:
            previous = self.sent[follower]
            if previous < self.snapshot.index:
                message, sent[follower] = Snapshot(self.term, self.snapshot), self.snapshot.index
            else:
                batch = self.after(previous)[:BATCH]
                message = AppendEntries(self.term, previous, self.terms[previous], batch, self.store.index)
                sent[follower] = previous + len(batch)
            effects.append(Send(follower, message))
        return replace(self, sent=self.sent | sent), tuple(effects)

    def on_appended(self, follower, term, index):
        if self.role != "leader":
            return self, ()
        node = replace(self, matched=self.matched | {follower: index}, supporters=self.supporters | {follower})
        node, appends = node.replicate(follower) if self.sent[follower] < self.last.index else (node, ())
        node, effects = node.commit_replicated()
        return node, appends + effects

    def on_conflict(self, follower, term, conflict_term, first_index):
        """Resume after this log's last entry from the conflicting term or, if it has none, skip that whole term."""
        if self.role != "leader":
            return self, ()
        previous = max((entry.index for entry in self.log if entry.term == conflict_term), default=first_index - 1)
        return replace(self, sent=self.sent | {follower: previous}).replicate(follower)

    def commit_replicated(self):
        """Commit up to the last entry of this term that a majority has stored, and send what results from that."""
        replicated = [
            entry.index
            for entry in self.log
            if entry.term == self.term and self.is_quorum([at for at in self.matched.values() if at >= entry.index])
        ]
        node, replies = self.commit(max(replicated, default=0))
        return node, (replies if node.store.mail == self.store.mail else replies + node.send_mail())

    def commit(self, index):
        """Apply the entries up to `index`, and compact the log if it holds too many committed entries."""
        store, replies = self.store, ()
        for entry in self.after(store.index):
            if entry.index <= index:
                store, more = store.apply(entry)
                replies += more
        if store.index - self.snapshot.index > self.longest:
            return replace(self, store=store, snapshot=store, log=self.after(store.index)), replies
        return replace(self, store=store), replies

    # Log replication: the follower.

    def on_append_entries(self, leader, term, previous_index, previous_term, entries, commit_index):
        if previous_index > self.last.index:
            return self.follow(leader, Conflict(term, None, self.last.index + 1))
        if previous_index > self.snapshot.index and (conflict_term := self.terms[previous_index]) != previous_term:
            first_index = min(entry.index for entry in self.log if entry.term == conflict_term)
            return self.follow(leader, Conflict(term, conflict_term, first_index))
        node, index = self, previous_index + len(entries)
        new = tuple(entry for entry in entries if entry.index > self.snapshot.index and entry not in self.log)
        if new:
            node = replace(self, log=tuple(entry for entry in self.log if entry.index < new[0].index) + new)
        node, _ = node.commit(min(commit_index, index))
        return node.follow(leader, Appended(term, index))

    def on_snapshot(self, leader, term, store):
        """Install a snapshot, unless the log already holds everything in it."""
        is_known = store.index <= self.snapshot.index or self.terms.get(store.index) == store.term
        node = self if is_known else replace(self, snapshot=store, store=store, log=())
        return node.follow(leader, Appended(term, store.index))

    def follow(self, leader, reply):
        return self.become("follower"), (Send(leader, reply), self.election_timer())

    # The other group.

    def send_mail(self):
        return tuple(Send(other, self.store.mail) for other in self.others)

    def on_mail(self, other, outbox, received):
        """Append the other group's mail to the log, if it holds any news."""
        mail = Mail(outbox, received)
        if self.role != "leader" or self.store.receive(mail)[0] == self.store:
            return self, ()
        return self.propose("", Request(0, (mail,)))

    # Client requests and ReadIndex.

    def on_request(self, client, serial, operation):
        if self.role != "leader":
            return self, ()
        if operation[0] != "read":
            return self.propose(client, Request(serial, operation))
        read = client, serial, operation[1]
        if not self.peers:
            return self.serve(read)
        node = replace(self, reads=self.reads | {read: self.reads.get(read, frozenset())})
        return node, self.broadcast(Probe(self.term, read))

    def on_probe(self, leader, term, read):
        return self, (Send(leader, Echo(term, read)),)

    def on_echo(self, follower, term, read):
        if read not in self.reads:
            return self, ()
        followers = self.reads[read] | {follower}
        if self.is_quorum(followers):
            return replace(self, reads=self.reads - {read}).serve(read)
        return replace(self, reads=self.reads | {read: followers}), ()

    def serve(self, read):
        """Reply to a confirmed read, if an entry from this term is committed and this group holds the key."""
        client, serial, key = read
        if self.store.term != self.term or key not in self.store.values:
            return self, ()
        return self, (Send(client, Answer(serial, self.store.values[key])),)
