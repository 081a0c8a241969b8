"""Subtle bugs in `designs/batched.py`, each with the step whose random search must find it."""

from pathlib import Path

DESIGN = Path(__file__).parent / "designs" / "batched.py"

OLD_TERM = "if entry.term == self.term and self.is_majority(holders):", "if self.is_majority(holders):"
BATCHES_OF_FOUR = "self.after(previous)[:1]", "self.after(previous)[:4]"
COMPARE_LAST = "self.contains(index, entries[0].term)", "self.contains(index, entries[-1].term)"
RESTORED = "state=snapshot)\n        return node, (self.election_timer(),)"
INSTALLED = "snapshot=snapshot, state=snapshot, log=log)"


def late(kind):
    """Return the edit that makes a server accept one type of message from an earlier term."""
    return "if term < self.term:", f"if term < self.term and not isinstance(message, {kind}):"


def restart_without(field, empty):
    return RESTORED, RESTORED.replace("=snapshot", f"=replace(snapshot, {field}={empty})")


def install_without(field):
    return INSTALLED, INSTALLED.replace("state=snapshot", f"state=replace(snapshot, {field}=self.state.{field})")


SUBTLE = {
    "a late vote counts in a later election": (3, late("Vote")),
    "votes survive into the next election": (3, ('role="candidate", votes=frozenset())', 'role="candidate")')),
    "an entry from an old term is committed": (4, OLD_TERM),
    "an entry from an old term is committed, with batches of four": (4, OLD_TERM, BATCHES_OF_FOUR, COMPARE_LAST),
    "a late acknowledgement reaches a re-elected leader": (4, late("Appended")),
    "a late AppendEntries truncates the log": (4, (" and not self.contains(index, entries[0].term)", "")),
    "one acknowledgement is enough among five servers": (
        4,
        ("and self.is_majority(holders)", "and (holders or not self.peers)"),
    ),
    "the longer log wins an election": (
        4,
        (
            "(last_term, last_index) >= (self.term_at(self.last_index), self.last_index)",
            "last_index >= self.last_index",
        ),
    ),
    "the log is saved after it is acknowledged": (
        4,
        (
            "else (Save(node.disk()), *effects)",
            "else (Save(node.disk()), *effects) if node.log == self.log else (*effects, Save(node.disk()))",
        ),
    ),
    "an old snapshot replaces a newer one": (5, ("if snapshot.index > self.state.index:", "if True:")),
    "an installed snapshot lacks the replies": (5, install_without("answers")),
    "a read needs only one confirmation": (
        6,
        ("if not self.is_majority([peer for", "if self.peers and not ([peer for"),
    ),
    "a confirmation from an earlier round counts": (6, (" if latest >= number]", "]")),
    "a new leader reads before it has committed": (6, (" or self.state.term != self.term", "")),
    "a restart forgets the pending handoffs": (7, restart_without("unacknowledged", "()")),
    "an installed snapshot lacks the pending handoffs": (7, install_without("unacknowledged")),
    "any acknowledgement ends every handoff": (7, ("if m != message)", "if type(m) is not type(message))")),
    "a restart forgets the locks": (8, restart_without("locks", "Map()")),
    "an installed snapshot lacks the locks": (8, install_without("locks")),
    "a late prepare locks a key again": (8, (" or self.is_executed(swap.client, swap.serial)", "")),
    "a participant overwrites the lock that its group holds as a coordinator": (
        8,
        ("swap) != swap or", "swap) != swap and locks[swap.high].high == swap.high or"),
    ),
    "a late commit releases another swap's lock": (
        8,
        ("self.state.locks.get(swap.high) == swap", "swap.high in self.state.locks"),
    ),
}


def source_of(name):
    """Return the source code of the store with one of these bugs."""
    text = DESIGN.read_text("utf-8")
    for right, wrong in SUBTLE[name][1:]:
        assert text.count(right) == 1, right
        text = text.replace(right, wrong)
    return text
