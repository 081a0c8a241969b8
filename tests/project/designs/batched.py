"""A correct store for all eight steps that follows Figure 2 of the Raft paper, with one entry per AppendEntries.

Reads use ReadIndex with numbered rounds, a key migrates with a version and the deduplication table, and a swap across
groups uses two-phase commit with locks. Every message from the other group goes through the log before it takes effect.
"""

from dataclasses import dataclass, replace

from distlib.node import Map, Message, Node, Save, Send, SetTimer
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote


@dataclass(frozen=True)
class State:
    """The state machine after applying the entry at `index`, which is from `term`."""

    index: int = 0
    term: int = 0
    values: Map = Map()  # only the keys that this group owns
    answers: Map = Map()  # the deduplication table: the last reply to each client
    versions: Map = Map()  # key -> the version of the last handoff that this group accepted
    locks: Map = Map()  # key -> the swap that holds its lock
    unacknowledged: tuple[Message, ...] = ()  # the Handoff and Commit messages to retransmit


@dataclass(frozen=True)
class Swap:
    """A transaction. The owner of the lower key coordinates it, so locks are taken in order and can't deadlock."""

    client: str
    serial: int
    keys: tuple[str, str]

    @property
    def low(self):
        return min(self.keys)

    @property
    def high(self):
        return max(self.keys)


@dataclass(frozen=True)
class Rejected(Message):
    """A follower's refusal of an AppendEntries, whose term was stale or whose previous entry didn't match."""

    term: int
    previous_index: int


@dataclass(frozen=True)
class InstallSnapshot(Message):
    """A leader's snapshot, for a follower that needs entries which have been compacted."""

    term: int
    snapshot: State


@dataclass(frozen=True)
class Confirm(Message):
    """A leader's request that its followers confirm its leadership in a numbered round."""

    term: int
    round: int


@dataclass(frozen=True)
class Confirmed(Message):
    """A follower's reply to Confirm."""

    term: int
    round: int


@dataclass(frozen=True)
class Handoff(Message):
    """The transfer of a key to the other group. Each transfer increments the key's version."""

    key: str
    version: int
    value: str
    answers: Map


@dataclass(frozen=True)
class Prepare(Message):
    """The coordinator's request that the participant lock the higher key."""

    swap: Swap


@dataclass(frozen=True)
class Prepared(Message):
    """The participant's reply that it holds the lock, with the value of the higher key."""

    swap: Swap
    value: str


@dataclass(frozen=True)
class Commit(Message):
    """The coordinator's decision, with the new value of the higher key."""

    swap: Swap
    value: str


@dataclass(frozen=True)
class Done(Message):
    """The acknowledgement of a Handoff or a Commit."""

    message: Message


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
    snapshot: State = State()
    log: tuple[Entry, ...] = ()  # the entries after the snapshot

    # Volatile state. Entries are applied as soon as they are committed, so `state.index` is the commit index.
    state: State = State()
    role: str = "follower"
    votes: frozenset[str] = frozenset()
    next_index: Map = Map()
    match_index: Map = Map()
    round: int = 0
    confirmed: Map = Map()  # follower -> a round that it has confirmed
    reads: tuple[tuple[int, str, int, str], ...] = ()  # the round, client, serial number and key of each pending read

    # Persistence and dispatch.

    def disk(self):
        return self.term, self.voted_for, self.snapshot, self.log

    def on_start(self, saved):
        term, voted_for, snapshot, log = saved or (0, None, State(values=Map(dict.fromkeys(self.keys, ""))), ())
        node = replace(self, term=term, voted_for=voted_for, snapshot=snapshot, log=log, state=snapshot)
        return node, (self.election_timer(),)

    def save_first(self, node, effects):
        """Return a step that saves the persistent state, if it has changed, before any other effect."""
        return node, (effects if node.disk() == self.disk() else (Save(node.disk()), *effects))

    def on_message(self, source, message):
        if source in self.others:
            return self.save_first(*self.propose(source, Request(0, (message,))))
        term = getattr(message, "term", self.term)
        if term < self.term:
            is_append = isinstance(message, AppendEntries)
            return self, ((Send(source, Rejected(self.term, message.previous_index)),) if is_append else ())
        node = replace(self, term=term, voted_for=None, role="follower") if term > self.term else self
        return self.save_first(*Node.on_message(node, source, message))

    def on_timer(self, name):
        if name == "heartbeat":
            return self, (self.heartbeats() if self.role == "leader" else ())
        node, effects = (self, ()) if self.role == "leader" else self.start_election()
        return self.save_first(node, (*effects, self.election_timer()))

    # The log.

    @property
    def last_index(self):
        return self.snapshot.index + len(self.log)

    def after(self, index):
        """Return the entries after `index`, which must not precede the snapshot."""
        return self.log[index - self.snapshot.index :]

    def term_at(self, index):
        return (self.snapshot, *self.log)[index - self.snapshot.index].term

    def contains(self, index, term):
        return index <= self.last_index and self.term_at(index) == term

    # Leader election.

    def election_timer(self):
        return SetTimer("election", self.election_timeout)

    def is_majority(self, followers):
        """Return whether these followers and this server form a majority."""
        return 2 * (len(followers) + 1) > len(self.peers) + 1

    def start_election(self):
        node = replace(self, term=self.term + 1, voted_for=self.name, role="candidate", votes=frozenset())
        if not self.peers:
            return node.become_leader()
        request = RequestVote(node.term, self.last_index, self.term_at(self.last_index))
        return node, tuple(Send(peer, request) for peer in self.peers)

    def on_request_vote(self, candidate, term, last_index, last_term):
        is_up_to_date = (last_term, last_index) >= (self.term_at(self.last_index), self.last_index)
        if self.voted_for not in (None, candidate) or not is_up_to_date:
            return self, ()
        return replace(self, voted_for=candidate), (Send(candidate, Vote(term)), self.election_timer())

    def on_vote(self, voter, term):
        if self.role != "candidate":
            return self, ()
        node = replace(self, votes=self.votes | {voter})
        return node.become_leader() if self.is_majority(node.votes) else (node, ())

    def become_leader(self):
        next_index = Map({peer: self.last_index + 1 for peer in self.peers})
        node = replace(self, role="leader", next_index=next_index, match_index=Map())
        node, effects = node.propose("", Request(0, ()))
        return node, (*effects, SetTimer("heartbeat", self.heartbeat))

    # Log replication: the leader.

    def propose(self, client, request):
        """Append an entry, unless the same one is waiting to be committed, so that retries can't flood the log."""
        waiting = [(entry.term, entry.client, entry.request) for entry in self.after(self.state.index)]
        if self.role != "leader" or (self.term, client, request) in waiting:
            return self, ()
        node = replace(self, log=(*self.log, Entry(self.last_index + 1, self.term, client, request)))
        return node.advance_commit_index() if not self.peers else (node, tuple(map(node.replicate, self.peers)))

    def replicate(self, peer):
        """Send a follower its next entry, if there is one, or the snapshot that has replaced that entry."""
        previous = self.next_index[peer] - 1
        if previous < self.snapshot.index:
            return Send(peer, InstallSnapshot(self.term, self.snapshot))
        entries = self.after(previous)[:1]
        return Send(peer, AppendEntries(self.term, previous, self.term_at(previous), entries, self.state.index))

    def heartbeats(self):
        prepares = [Prepare(swap) for key, swap in self.state.locks.items() if key == swap.low]
        retransmissions = self.to_other_group(*prepares, *self.state.unacknowledged)
        return *map(self.replicate, self.peers), *retransmissions, SetTimer("heartbeat", self.heartbeat)

    def on_appended(self, follower, term, index):
        if self.role != "leader" or index < self.next_index[follower]:
            return self, ()
        next_index, match_index = self.next_index | {follower: index + 1}, self.match_index | {follower: index}
        node, effects = replace(self, next_index=next_index, match_index=match_index).advance_commit_index()
        return node, ((*effects, node.replicate(follower)) if index < self.last_index else effects)

    def on_rejected(self, follower, term, previous_index):
        if self.role != "leader" or previous_index != self.next_index[follower] - 1:
            return self, ()
        node = replace(self, next_index=self.next_index | {follower: previous_index})
        return node, (node.replicate(follower),)

    def advance_commit_index(self):
        """Commit up to the last entry of the current term that a majority has stored."""
        for entry in reversed(self.log):
            holders = [peer for peer, index in self.match_index.items() if index >= entry.index]
            if entry.term == self.term and self.is_majority(holders):
                return self.commit(entry.index)
        return self, ()

    # Log replication: the follower.

    def on_append_entries(self, leader, term, previous_index, previous_term, entries, commit_index):
        if previous_index < self.snapshot.index:
            return self.follow(leader, Appended(term, self.snapshot.index))
        if not self.contains(previous_index, previous_term):
            return self.follow(leader, Rejected(term, previous_index))
        node, index = self, previous_index + len(entries)
        if entries and not self.contains(index, entries[0].term):
            node = replace(self, log=self.log[: previous_index - self.snapshot.index] + entries)
        node, _ = node.commit(min(commit_index, index))
        return node.follow(leader, Appended(term, index))

    def on_install_snapshot(self, leader, term, snapshot):
        node = self
        if snapshot.index > self.state.index:
            log = self.after(snapshot.index) if self.contains(snapshot.index, snapshot.term) else ()
            node = replace(self, snapshot=snapshot, state=snapshot, log=log)
        return node.follow(leader, Appended(term, snapshot.index))

    def follow(self, leader, reply):
        return replace(self, role="follower"), (Send(leader, reply), self.election_timer())

    # Client requests and ReadIndex.

    def on_request(self, client, serial, operation):
        if operation[0] != "read":
            return self.propose(client, Request(serial, operation))
        if self.role != "leader" or self.state.term != self.term:
            return self, ()
        number = self.round + 1
        node = replace(self, round=number, reads=(*self.reads, (number, client, serial, operation[1])))
        if not self.peers:
            return node.serve_reads()
        return node, tuple(Send(peer, Confirm(self.term, number)) for peer in self.peers)

    def on_confirm(self, leader, term, number):
        return self, (Send(leader, Confirmed(term, number)),)

    def on_confirmed(self, follower, term, number):
        if self.role != "leader":
            return self, ()
        return replace(self, confirmed=self.confirmed | {follower: number}).serve_reads()

    def serve_reads(self):
        """Reply to each read whose round, or a later one, a majority has confirmed."""
        pending, replies = [], []
        for read in self.reads:
            number, client, serial, key = read
            if not self.is_majority([peer for peer, latest in self.confirmed.items() if latest >= number]):
                pending.append(read)
            elif self.is_available(key):
                replies.append(Send(client, Answer(serial, self.state.values[key])))
        return replace(self, reads=tuple(pending)), tuple(replies)

    # The state machine. Only the leader sends the messages that result from applying an entry.

    def commit(self, index):
        """Apply the entries up to `index`, and compact the log if it holds too many committed entries."""
        node, effects = self, ()
        for entry in self.after(self.state.index):
            if entry.index <= index:
                node, more = node.update(index=entry.index, term=entry.term).apply(entry.client, entry.request)
                effects += more
        if node.state.index - self.snapshot.index > self.longest:
            node = replace(node, snapshot=node.state, log=self.after(node.state.index))
        return node, effects

    def apply(self, sender, request):
        match request.operation:
            case ():
                return self, ()
            case (Handoff() as handoff,):
                return self.accept(handoff), (Send(sender, Done(handoff)),)
            case (Prepare(swap),):
                return self.prepare(sender, swap)
            case (Prepared(swap, value),):
                return self.decide(swap, value)
            case (Commit(swap, value) as commit,):
                node = self.finish(swap, swap.high, value) if self.state.locks.get(swap.high) == swap else self
                return node, (Send(sender, Done(commit)),)
            case (Done(message),):
                return self.update(unacknowledged=tuple(m for m in self.state.unacknowledged if m != message)), ()
        return self.execute(sender, request.serial, *request.operation)

    def update(self, **changes):
        return replace(self, state=replace(self.state, **changes))

    def is_available(self, key):
        return key in self.state.values and key not in self.state.locks

    def is_executed(self, client, serial):
        return client in self.state.answers and self.state.answers[client].serial >= serial

    def remember(self, answers):
        """Merge replies into the deduplication table, keeping the latest for each client."""
        newer = {client: answer for client, answer in answers.items() if not self.is_executed(client, answer.serial)}
        return self.update(answers=self.state.answers | newer)

    def reply(self, client, serial, result):
        answer = Answer(serial, result)
        return self.remember({client: answer}), (Send(client, answer),)

    def execute(self, client, serial, kind, *arguments):
        """Execute a client's request exactly once. The client will retry if the key is locked or owned elsewhere."""
        key = min(arguments) if kind == "swap" else arguments[0]
        if not self.is_available(key):
            return self, ()
        if self.is_executed(client, serial):
            last = self.state.answers[client]
            return self, ((Send(client, last),) if last.serial == serial else ())
        if kind == "swap":
            return self.begin(Swap(client, serial, arguments))
        if kind == "move":
            node, replies = self.reply(client, serial, "")
            node, handoffs = node.hand_off(key)
            return node, replies + handoffs
        value = (self.state.values[key] if kind == "append" else "") + arguments[1]
        return self.update(values=self.state.values | {key: value}).reply(client, serial, value)

    # Shard migration.

    def to_other_group(self, *messages):
        return tuple(Send(other, message) for message in messages for other in self.others)

    def send_reliably(self, message):
        return self.update(unacknowledged=(*self.state.unacknowledged, message)), self.to_other_group(message)

    def hand_off(self, key):
        handoff = Handoff(key, self.state.versions.get(key, 0) + 1, self.state.values[key], self.state.answers)
        return self.update(values=self.state.values - {key}).send_reliably(handoff)

    def accept(self, handoff):
        """Take ownership of a key, and complete locally any swap that has asked its previous owner for it."""
        key, state = handoff.key, self.state
        if handoff.version <= state.versions.get(key, 0):
            return self
        node = self.update(values=state.values | {key: handoff.value}, versions=state.versions | {key: handoff.version})
        for swap in state.locks.values():
            if swap.high == key:
                node, _ = node.update(locks=node.state.locks - {swap.low}).begin(swap)
        return node.remember(handoff.answers)

    # Two-phase commit.

    def begin(self, swap):
        """Swap two local keys, or lock the lower key and ask the other group to prepare."""
        values, (first, second) = self.state.values, swap.keys
        if swap.high not in values:
            return self.update(locks=self.state.locks | {swap.low: swap}), self.to_other_group(Prepare(swap))
        if swap.high in self.state.locks:
            return self, ()
        node = self.update(values=values | {first: values[second], second: values[first]})
        return node.reply(swap.client, swap.serial, values[second])

    def prepare(self, coordinator, swap):
        """Lock the higher key, unless another swap holds it or this swap has already been decided."""
        values, locks = self.state.values, self.state.locks
        if swap.high not in values or locks.get(swap.high, swap) != swap or self.is_executed(swap.client, swap.serial):
            return self, ()
        return self.update(locks=locks | {swap.high: swap}), (Send(coordinator, Prepared(swap, values[swap.high])),)

    def decide(self, swap, value):
        """Commit the swap at the coordinator, given the value of the higher key."""
        if self.state.locks.get(swap.low) != swap:
            return self, ()
        node, commits = self.finish(swap, swap.low, value).send_reliably(Commit(swap, self.state.values[swap.low]))
        return node, (Send(swap.client, node.state.answers[swap.client]), *commits)

    def finish(self, swap, key, value):
        """Store the new value of this group's key, release its lock, and record the swap as executed."""
        result = value if key == swap.keys[0] else self.state.values[key]
        node = self.update(values=self.state.values | {key: value}, locks=self.state.locks - {key})
        return node.remember({swap.client: Answer(swap.serial, result)})
