"""Two-phase commit as a payment from Alice's bank to Bob's."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from importlib import import_module
from typing import Any

from distlib.browser._board.display import Display, Happening, Label, Stake, Token
from distlib.node import World
from distlib.runtimes.trace import Kind

# The chapters' packages are only partly annotated, so they are hidden from the type checker.
tpc: Any = import_module("distlib.transactions.two_phase_commit.protocol")

OWNERS = {"p1": "Alice", "p2": "Bob"}
OPENING, COIN = 100, 10
TRANSFER = "t1"


class Banks(Display):
    """Shows one transfer between two banks. Each unit that the protocol moves is shown as `dollars_per_unit`."""

    top = ("customer", "coordinator")

    def __init__(self, dollars_per_unit: int = 40) -> None:
        self.dollars_per_unit = dollars_per_unit

    @staticmethod
    def suits(nodes: Mapping[str, Any]) -> bool:
        """Return whether the nodes are those of `banks(2)`, perhaps with other classes of bank and coordinator."""
        if nodes.keys() != {"customer", "coordinator", *OWNERS}:
            return False
        are_banks = all(isinstance(nodes[bank], tpc.Bank) and nodes[bank].opening == OPENING for bank in OWNERS)
        transfers = getattr(nodes["customer"], "transfers", ())
        return are_banks and [dict(each.amounts) for each in transfers] == [{"p1": -1, "p2": 1}]

    def name(self, name: str) -> str:
        """Return the owner's bank, the coordinator or Alice's app."""
        return f"{OWNERS[name]}’s bank" if name in OWNERS else {"customer": "Alice’s app"}.get(name, "Coordinator")

    def symbol(self, name: str, world: World) -> str:
        """Return the icon of a bank, the coordinator or Alice's app."""
        return "bank" if name in OWNERS else {"customer": "phone"}.get(name, "hub")

    def figure(self, name: str, world: World) -> str:
        """Return a bank's balance."""
        return f"${self.balance(name, world)}" if name in OWNERS else ""

    def balance(self, bank: str, world: World) -> int:
        """Return the balance that is recorded on a bank's disk."""
        log: Any = world.saved[bank] or {}
        entry = log.get(TRANSFER)
        amount: int = entry.amount if entry is not None and entry.state == tpc.COMMITTED else 0
        return OPENING + amount * self.dollars_per_unit

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        """Return the votes counted so far, or what the node remembers about the transfer."""
        if name == "customer":
            return None
        if missing := getattr(node, "missing", None):
            return [("", f"{len(OWNERS) - len(missing[TRANSFER])} of {len(OWNERS)} votes")]
        return [("", self.disk(name, node.log))] if node.log else []

    def disk(self, name: str, saved: Any) -> str:
        """Return the coordinator's decision, or a bank's record of the transfer."""
        entry = (saved or {}).get(TRANSFER, "")
        if isinstance(entry, str):
            return {tpc.COMMITTED: "commit", tpc.ABORTED: "abort"}.get(entry, entry)
        dollars = abs(entry.amount) * self.dollars_per_unit
        if entry.state == tpc.IN_DOUBT:
            return f"will pay ${dollars}" if entry.amount < 0 else f"expects ${dollars}"
        if entry.state == tpc.COMMITTED and not dollars:
            return "booked $0"
        if entry.state == tpc.COMMITTED:
            return f"paid ${dollars}" if entry.amount < 0 else f"received ${dollars}"
        return "cancelled"

    def message(self, message: Any) -> Label:
        """Return a message in everyday words."""
        match message:
            case tpc.Decision():
                return Label("Commit", "good") if message.state == tpc.COMMITTED else Label("Abort", "bad")
            case tpc.Vote():
                return Label("Yes") if message.answer == "yes" else Label("No", "bad")
            case tpc.Begin():
                return Label("Pay Bob")
            case tpc.Prepare():
                return Label("Prepare")
            case tpc.Ask():
                return Label("Any news?")
            case tpc.Recover():
                return Label("I’m back")
        return super().message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the same label for every timer, since each node has only one."""
        return "Time out"

    def explain(self, step: Happening) -> str:
        """Explain the rule of two-phase commit that a step applies."""
        before, after = (state_of(step.name, world) for world in (step.before, step.after))
        if step.is_ignored:
            return _why_ignored(step)
        if step.name in OWNERS:
            if after == tpc.IN_DOUBT and not before and step.kind is Kind.DELIVER:
                return "Having voted yes, it is in doubt: it must wait to hear whether to commit or abort."
            if after == tpc.IN_DOUBT and isinstance(step.subject, tpc.Recover):
                return "It is still in doubt, so it asks what was decided."
            if not before and after == tpc.COMMITTED:
                return "It has no record of this payment, so it doesn’t know the amount and books $0."
            if not before and after == tpc.ABORTED and isinstance(step.subject, tpc.Ask):
                return "It has no record of a vote, so it is still free to cancel the payment, and does."
            if before == after == tpc.IN_DOUBT and step.kind is Kind.TIMER:
                return "Tired of waiting, it asks the others what was decided."
            if before != after and after == tpc.COMMITTED:
                return "The money moves, and a commit can never be undone."
            if before != after and after == tpc.ABORTED:
                return "It cancels its half of the payment for good."
        elif step.name == "coordinator":
            return _explain_coordinator(step, before, after)
        return ""

    def stake(self, world: World) -> Stake:
        """Return the two balances and their total."""
        alice, bob = (self.balance(bank, world) for bank in OWNERS)
        gap = 2 * OPENING - alice - bob
        note, tone = "Every dollar is there.", "good"
        if harm := self.harm(world):
            note, tone = harm, "bad"
        elif gap:
            note, tone = "One bank hasn’t heard the decision yet.", "wait"
        missing = [Token("$", 1, is_missing=True)] * (gap // COIN)
        coins = [*[Token("$", 0)] * (alice // COIN), *missing, *[Token("$", 2)] * (bob // COIN)]
        return Stake(note, tone, [("Alice", f"${alice}"), ("Bob", f"${bob}"), ("Total", f"${alice + bob}")], coins)

    def harm(self, world: World) -> str:
        """Return how much money has vanished or appeared, once both banks have settled the payment."""
        gap = 2 * OPENING - sum(self.balance(bank, world) for bank in OWNERS)
        if not gap or not all(is_settled(bank, world) for bank in OWNERS):
            return ""
        return f"${gap} vanished" if gap > 0 else f"${-gap} out of thin air"


class HastyBanks(Banks):
    """The story of the coordinator that announces its decision before logging it."""

    title = "Make $40 vanish"
    story = (
        "Alice is paying Bob $40, using two-phase commit: both banks vote, and a coordinator tells them to commit or "
        "to abort. This coordinator announces its decision first and writes it to disk afterwards."
    )
    key_sentence = -1
    goal = "Get one bank to commit and the other to abort."
    normal = "When nothing fails, both banks vote yes, both commit, and the $40 arrives."
    hint = "A crash erases memory, but not the disk. What if only one bank has been told when the coordinator crashes?"
    why = (
        "The coordinator announced “commit” before writing it to disk, so the crash erased the decision. When it was "
        "asked again, it found no record and answered “abort”."
    )


def is_settled(name: str, world: World) -> bool:
    """Return whether a node has committed or aborted the transfer."""
    return state_of(name, world) in (tpc.COMMITTED, tpc.ABORTED)


def state_of(name: str, world: World) -> str:
    """Return the state of the transfer in a node's memory or, if the node is down, on its disk."""
    entry = (getattr(world.nodes[name], "log", world.saved[name]) or {}).get(TRANSFER, "")
    return str(getattr(entry, "state", entry))


def _why_ignored(step: Happening) -> str:
    match step.subject:
        case tpc.Vote():
            return "It isn’t waiting for this vote."
        case tpc.Ask():
            return "It doesn’t know the outcome yet either."
        case tpc.Recover():
            return "Only a bank that is in doubt needs to ask for the decision."
        case tpc.Decision() if state_of(step.name, step.before):
            return "It has already settled this payment, and never changes its mind."
        case tpc.Begin():
            return "It has seen this request before."
    return ""


def _explain_coordinator(step: Happening, before: str, after: str) -> str:
    if step.kind is Kind.START:
        return "It finds its decision there." if after else "Its disk holds no decision."
    if step.kind is Kind.CRASH or before == after:
        is_counting = isinstance(step.subject, tpc.Vote) and step.kind is Kind.DELIVER and not after
        return "It needs a yes from both banks before it can commit." if is_counting else ""
    if isinstance(step.subject, tpc.Ask):
        return "With no decision on record, it assumes that no bank was told to commit, so it aborts."
    if step.kind is Kind.TIMER:
        return "A vote is overdue, so it decides to abort."
    return "It decides to commit." if after == tpc.COMMITTED else "It decides to abort."
