"""A correct store for all eight steps, including log compaction, ReadIndex, shard migration and transactions."""

from dataclasses import dataclass, replace

from distlib.node import Map, Message, Node, Save, Send, SetTimer
from distlib.project.messages import Answer, Appended, AppendEntries, Entry, Request, RequestVote, Vote


@dataclass(frozen=True)
class Base(Message):
    """A snapshot: the index and term of the last applied entry, all values, and the last reply to each client.

    It also records how many times each key has moved, the messages that the other group hasn't acknowledged, the keys
    that are locked for a swap, and the result of each client's latest cross-group swap.
    """

    index: int = 0
    term: int = 0
    texts: Map = Map()
    answers: Map = Map()
    moved: Map = Map()
    owed: Map = Map()
    held: Map = Map()
    swapped: Map = Map()


@dataclass(frozen=True)
class Take(Message):
    """The handoff of a key to the other group. `count` is the number of times that the key has moved."""

    key: str
    count: int
    text: str
    answers: Map


@dataclass(frozen=True)
class Taken(Message):
    """The acknowledgement of a handoff."""

    key: str
    count: int


@dataclass(frozen=True)
class Swap(Message):
    """A request that the other group store a value and return the old one. The sender's key stays locked meanwhile."""

    client: str
    serial: int
    first: str
    mine: str
    key: str
    text: str


@dataclass(frozen=True)
class Swapped(Message):
    """The other group's reply that it has stored the value, with the key's previous value."""

    swap: Swap
    text: str


@dataclass(frozen=True)
class Install(Message):
    """A leader's request that a follower install a snapshot."""

    term: int
    base: Base


@dataclass(frozen=True)
class Ask(Message):
    """A leader's numbered request that its followers confirm its leadership, as required by ReadIndex."""

    term: int
    number: int


@dataclass(frozen=True)
class Yes(Message):
    """A follower's confirmation that the sender of the numbered request was still its leader."""

    term: int
    number: int


@dataclass(frozen=True)
class Server(Node):
    name: str
    peers: tuple[str, ...] = ()
    patience: tuple[float, float] = (0.15, 0.3)
    heartbeat: tuple[float, float] = (0.05, 0.05)
    longest: int = 100
    others: tuple[str, ...] = ()
    keys: tuple[str, ...] = ("x", "y")
    term: int = 0
    voted_for: str | None = None
    base: Base = Base()
    log: tuple[Entry, ...] = ()  # the entries that follow the snapshot
    now: Base = Base()  # the state after applying every committed entry
    role: str = "follower"
    votes: frozenset[str] = frozenset()
    match: Map = Map()
    asked: int = 0
    reads: Map = Map()  # client -> (serial number, key, confirmation round, servers that have confirmed)

    def on_start(self, saved):
        term, voted_for, base, log = saved or (0, None, Base(), ())
        node = replace(self, term=term, voted_for=voted_for, base=base, log=log, now=base)
        return node, (SetTimer("patience", self.patience),)

    def on_message(self, source, message):
        term = getattr(message, "term", self.term)
        if term < self.term:
            return self, ()
        node, effects = self.follow(term) if term > self.term else (self, ())
        after, more = Node.on_message(node, source, message)
        return after.save_first(self, (*effects, *more))

    def save_first(self, before, effects):
        node = self
        if node.now.index - node.base.index > node.longest:
            node = replace(node, base=node.now, log=node.log[node.now.index - node.base.index :])
        disk = node.term, node.voted_for, node.base, node.log
        is_new = disk != (before.term, before.voted_for, before.base, before.log)
        return node, (*([Save(disk)] if is_new else []), *effects)

    def follow(self, term):
        voted_for = self.voted_for if term == self.term else None
        node = replace(self, term=term, voted_for=voted_for, role="follower", votes=frozenset(), reads=Map())
        return node, ((SetTimer("patience", self.patience),) if self.role == "leader" else ())

    def last(self):
        return self.base.index + len(self.log)

    def term_at(self, index):
        behind = index - self.base.index
        return self.log[behind - 1].term if 0 < behind <= len(self.log) else self.base.term if behind == 0 else -1

    def on_timer(self, name):
        if self.role == "leader":
            return self, self.speak()
        node = replace(self, term=self.term + 1, voted_for=self.name, role="candidate", votes=frozenset())
        asks = [Send(peer, RequestVote(node.term, node.last(), node.term_at(node.last()))) for peer in self.peers]
        node, effects = node.on_vote(self.name, node.term)
        return node.save_first(self, (*asks, SetTimer("patience", self.patience), *effects))

    def on_request_vote(self, candidate, term, last_index, last_term):
        if self.voted_for not in (None, candidate) or (last_term, last_index) < (
            self.term_at(self.last()),
            self.last(),
        ):
            return self, ()
        return replace(self, voted_for=candidate), (Send(candidate, Vote(term)), SetTimer("patience", self.patience))

    def on_vote(self, voter, term):
        node = replace(self, votes=self.votes | {voter})
        if self.role != "candidate" or not self.is_majority(node.votes):
            return (node if self.role == "candidate" else self), ()
        return replace(node, role="leader", match=Map()).write("", Request(0, ("read", "")))

    def is_majority(self, names):
        return 2 * len(names) > 1 + len(self.peers)

    def write(self, client, request):
        entry = Entry(self.last() + 1, self.term, client, request)
        node, answers = replace(self, log=(*self.log, entry)).on_appended(self.name, self.term, entry.index)
        return node, (*node.speak(), *answers)

    def speak(self):
        said = []
        for peer in self.peers:
            known = self.match.get(peer, self.base.index)
            if known < self.base.index:
                said.append(Send(peer, Install(self.term, self.base)))
                continue
            entries = self.log[known - self.base.index :]
            said.append(Send(peer, AppendEntries(self.term, known, self.term_at(known), entries, self.now.index)))
        return (*said, *self.hand_over(), SetTimer("patience", self.heartbeat))

    def hand_over(self):
        owed = *self.now.owed.values(), *self.now.held.values()
        return [Send(other, one) for one in owed for other in self.others]

    def on_install(self, leader, term, base):
        node, _ = self.follow(term)
        if base.index > self.now.index:
            log = self.log[base.index - self.base.index :] if self.term_at(base.index) == base.term else ()
            node = replace(node, base=base, now=base, log=log)
        return node, (Send(leader, Appended(term, base.index)), SetTimer("patience", self.patience))

    def on_append_entries(self, leader, term, previous_index, previous_term, entries, commit_index):
        node, _ = self.follow(term)
        agreed = self.now.index
        if previous_index < self.base.index:  # a delayed message; everything in the snapshot is committed
            entries = entries[self.base.index - previous_index :]
            previous_index, previous_term = self.base.index, self.base.term
        if self.term_at(previous_index) == previous_term:
            behind = previous_index - self.base.index
            if self.log[behind : behind + len(entries)] != entries:
                node = replace(node, log=self.log[:behind] + entries)
            agreed = max(agreed, previous_index + len(entries))
            node, _ = node.commit(min(commit_index, previous_index + len(entries)))
        return node, (Send(leader, Appended(term, agreed)), SetTimer("patience", self.patience))

    def on_appended(self, follower, term, index):
        if self.role != "leader":
            return self, ()
        node = replace(self, match=self.match | {follower: max(index, self.match.get(follower, 0))})
        reached = [
            entry.index
            for entry in self.log
            if entry.term == term and self.is_majority([name for name, at in node.match.items() if at >= entry.index])
        ]
        return node.commit(max(reached, default=0))

    def commit(self, index):
        now, answers = self.now, []
        for entry in self.log[now.index - self.base.index : max(0, index - self.base.index)]:
            now = replace(self.do(now, entry.client, entry.request), index=entry.index, term=entry.term)
            if entry.client in now.answers:
                answers.append(Send(entry.client, now.answers[entry.client]))
        if (now.owed, now.held) != (self.now.owed, self.now.held):
            answers += replace(self, now=now).hand_over()
        node, more = replace(self, now=now).answer_reads()
        return node, (*answers, *more)

    def do(self, now, client, request):
        """Return the state after applying an entry. Entries without a client are internal to the servers."""
        name, key, *more = request.operation
        if name == "take":
            return self.take(now, *more)
        if name == "taken":
            return replace(now, owed=now.owed - {key}) if now.owed.get(key) == more[0] else now
        if name == "put":
            return self.put(now, *more)
        if name == "got":
            return self.got(now, *more)
        if name == "swap":
            return self.swap(now, client, request.serial, key, *more)
        last = now.answers.get(client)
        if not client or not self.has(now, key) or (last and last.serial >= request.serial):
            return now
        text = ("" if name in ("write", "move") else now.texts.get(key, "")) + "".join(more)
        answers = now.answers | {client: Answer(request.serial, text)}
        if name == "move":
            take = Take(key, now.moved.get(key, 0) + 1, now.texts.get(key, ""), answers)
            return replace(now, answers=answers, moved=now.moved | {key: take.count}, owed=now.owed | {key: take})
        return replace(now, texts=now.texts | {key: text}, answers=answers)

    def take(self, now, take):
        if take.count <= now.moved.get(take.key, 0):
            return now
        answers = now.answers
        for client, answer in take.answers.items():
            if client not in answers or answers[client].serial < answer.serial:
                answers = answers | {client: answer}
        texts, moved = now.texts | {take.key: take.text}, now.moved | {take.key: take.count}
        return replace(now, texts=texts, answers=answers, moved=moved)

    def swap(self, now, client, serial, first, second):
        """Swap two local keys, or lock the alphabetically first key until the other group has updated its own."""
        mine, theirs = sorted((first, second))
        last = now.answers.get(client)
        if not self.has(now, mine) or theirs in now.held or (last and last.serial >= serial):
            return now
        if self.has(now, theirs):
            texts = now.texts | {first: now.texts.get(second, ""), second: now.texts.get(first, "")}
            return replace(now, texts=texts, answers=now.answers | {client: Answer(serial, texts[first])})
        return replace(now, held=now.held | {mine: Swap(client, serial, first, mine, theirs, now.texts.get(mine, ""))})

    def put(self, now, swap):
        serial, _ = now.swapped.get(swap.client, (0, ""))
        if serial >= swap.serial or not self.has(now, swap.key):
            return now
        done = swap.serial, now.texts.get(swap.key, "")
        return replace(now, texts=now.texts | {swap.key: swap.text}, swapped=now.swapped | {swap.client: done})

    def got(self, now, swap, text):
        if now.held.get(swap.mine) != swap:
            return now
        answer = Answer(swap.serial, text if swap.first == swap.mine else swap.text)
        texts, answers = now.texts | {swap.mine: text}, now.answers | {swap.client: answer}
        return replace(now, texts=texts, answers=answers, held=now.held - {swap.mine})

    def on_swap(self, other, *asked):
        swap = Swap(*asked)
        serial, text = self.now.swapped.get(swap.client, (0, ""))
        if self.role != "leader" or serial > swap.serial:
            return self, ()
        if serial == swap.serial:
            return self, (Send(other, Swapped(swap, text)),)
        if not self.has(self.now, swap.key):  # The key is locked, and a retransmission will try again.
            return self, ()
        return self.write("", Request(0, ("put", swap.key, swap)))

    def on_swapped(self, other, swap, text):
        if self.role != "leader" or self.now.held.get(swap.mine) != swap:
            return self, ()
        return self.write_once(swap.client, "got", swap.mine, swap, text)

    def has(self, now, key):
        """Return whether this group owns a key, which alternates with each move, and the key isn't locked."""
        return key not in now.held and (key in self.keys) == (now.moved.get(key, 0) % 2 == 0)

    def on_take(self, other, key, count, text, answers):
        if self.role != "leader":
            return self, ()
        if count <= self.now.moved.get(key, 0):
            return self, (Send(other, Taken(key, count)),)
        return self.write_once("", "take", key, Take(key, count, text, answers))

    def on_taken(self, other, key, count):
        take = self.now.owed.get(key)
        if self.role != "leader" or take is None or take.count != count:
            return self, ()
        return self.write_once("", "taken", key, take)

    def write_once(self, client, *operation):
        request = Request(0, operation)
        if any(entry.request == request for entry in self.log):
            return self, ()
        return self.write(client, request)

    def on_request(self, client, serial, operation):
        key = min(operation[1:]) if operation[0] == "swap" else operation[1]
        if self.role != "leader" or not self.has(self.now, key):
            return self, ()
        if operation[0] != "read":
            return self.write(client, Request(serial, operation))
        number = self.asked + 1
        read = serial, operation[1], number, frozenset({self.name})
        node, answers = replace(self, asked=number, reads=self.reads | {client: read}).answer_reads()
        return node, (*[Send(peer, Ask(self.term, number)) for peer in self.peers], *answers)

    def on_ask(self, leader, term, number):
        return self, (Send(leader, Yes(term, number)),)

    def on_yes(self, follower, term, number):
        if self.role != "leader":
            return self, ()
        reads = {
            client: (serial, key, asked, names | {follower} if number == asked else names)
            for client, (serial, key, asked, names) in self.reads.items()
        }
        return replace(self, reads=Map(reads)).answer_reads()

    def answer_reads(self):
        """Reply to the reads that a majority has confirmed, once an entry from the current term is committed."""
        if self.role != "leader" or self.now.term != self.term:
            return self, ()
        done = {client: read for client, read in self.reads.items() if self.is_majority(read[3])}
        answers = [
            Send(client, Answer(serial, self.now.texts.get(key, "")))
            for client, (serial, key, *_) in done.items()
            if self.has(self.now, key)
        ]
        return replace(self, reads=self.reads - set(done)), tuple(answers)
