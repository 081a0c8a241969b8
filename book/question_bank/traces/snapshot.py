"""Ask what a run of the Chandy-Lamport algorithm records."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass
from itertools import permutations
from random import Random
from typing import Any

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.fault_tolerance.checkpointing.protocol import Branch, Marker

BRANCHES = "ABC"
CHANNELS = [*permutations(BRANCHES, 2)]
BEFORE, IN_FLIGHT, AFTER = "in the receiver's balance", "in the channel", "still in the sender's balance"
SCHEME = Scheme(
    15,
    {
        "(a) The step and the balance of each branch, one mark each": 3,
        "(b) Every transfer in flight is recorded in its channel": 1,
        "(b) The channels contain nothing else, provided that at least one transfer is recorded correctly": 1,
        "(c) The sum of the recorded amounts, compared with the money at the start, even if they differ": 1,
    },
)


@dataclass
class Transfer:
    """A transfer, the steps in which it is sent and received, and where the snapshot counts it."""

    sender: str
    receiver: str
    sent: int
    received: int = 0
    place: str = ""


class Run:
    """A random run of the chapter's branches over FIFO channels, with five transfers and one complete snapshot."""

    def __init__(self, chance: Random, balances: dict[str, int]) -> None:
        self.branches: dict[str, Any] = {
            name: Branch(tuple(BRANCHES.replace(name, "")), balance) for name, balance in balances.items()
        }
        self.queues: dict[tuple[str, ...], list[Any]] = {channel: [] for channel in CHANNELS}
        self.events: list[str] = []
        self.recording_steps: dict[str, int] = {}
        self.transfers: dict[int, Transfer] = {}  # by amount, which is unique
        amounts = chance.sample(range(5, 45, 5), 5)
        events_before_start = chance.randint(2, 3)
        while amounts or any(self.queues.values()):
            busy = [channel for channel, queue in self.queues.items() if queue]
            if len(self.events) == events_before_start:
                initiator = chance.choice(BRANCHES)
                self._act(initiator, "starts the snapshot", self.branches[initiator].record_state())
            elif amounts and (not busy or chance.random() < 0.5):
                sender, receiver = chance.choice(CHANNELS)
                self._send(sender, receiver, amounts.pop())
            else:
                self._receive(*chance.choice(busy))

    def _send(self, sender: str, receiver: str, amount: int) -> None:
        self._act(sender, f"sends {amount} to {receiver}", self.branches[sender].on_timer((receiver, amount)))
        self.transfers[amount] = Transfer(sender, receiver, sent=len(self.events))

    def _receive(self, sender: str, receiver: str) -> None:
        message, before = self.queues[sender, receiver].pop(0), self.branches[receiver]
        if isinstance(message, Marker):
            self._act(receiver, f"receives a marker from {sender}", before.on_marker(sender))
            return
        self._act(receiver, f"receives {message.amount} from {sender}", before.on_money(sender, message.amount))
        transfer = self.transfers[message.amount]
        transfer.received = len(self.events)
        if before.recorded is None:
            transfer.place = BEFORE
        else:
            transfer.place = IN_FLIGHT if self.branches[receiver].in_flight > before.in_flight else AFTER

    def _act(self, name: str, action: str, step: tuple[Any, Any]) -> None:
        self.branches[name], sends = step
        self.events.append(f"{name} {action}.")
        for send in sends:
            self.queues[name, send.target].append(send.message)
        if self.branches[name].recorded is not None:
            self.recording_steps.setdefault(name, len(self.events))


def draw(chance: Random) -> tuple[str, str]:
    """Ask for the snapshot. Some transfers come before it, at least two cross it, and some come after it."""
    balances = dict(zip(BRANCHES, chance.sample(range(150, 310, 10), 3), strict=True))
    while True:
        run = Run(chance, balances)
        places = Counter(transfer.place for transfer in run.transfers.values())
        if places[BEFORE] and places[IN_FLIGHT] >= 2 and places[AFTER]:
            break
    question = (
        f"The branches A, B and C of a bank start with {balances['A']}, {balances['B']} and {balances['C']}. A "
        "reliable FIFO channel leads from each branch to each of the others, and they take a Chandy\N{EN DASH}Lamport "
        "snapshot. The table shows every event except for the recording of states and the sending of markers.\n\n"
        + table(["Step", "Event"], enumerate(run.events, 1))
        + "\n\n"
        + bullets(
            [
                "(a) In which step does each branch record its balance, and what does it record?",
                "(b) What is recorded for each of the six channels?",
                "(c) What does the snapshot add up to, and how does that check your answer?",
            ]
        )
    )
    return question, _answer(run, balances)


def _answer(run: Run, balances: dict[str, int]) -> str:
    lines = []
    for name, step in run.recording_steps.items():
        changes = [(one.sent, f"- {amount}") for amount, one in run.transfers.items() if one.sender == name]
        changes += [(one.received, f"+ {amount}") for amount, one in run.transfers.items() if one.receiver == name]
        terms = [term for when, term in sorted(changes) if when < step]
        working = f"{balances[name]} {' '.join(terms)} = " if terms else "its initial "
        lines.append(f"(a) In **step {step}**, {name} records {working}**{run.branches[name].recorded}**.")
    in_flight = {amount: one for amount, one in run.transfers.items() if one.place == IN_FLIGHT}
    for channel in CHANNELS:
        if amounts := [str(amount) for amount, one in in_flight.items() if (one.sender, one.receiver) == channel]:
            lines.append(f"(b) The channel **{' → '.join(channel)}** holds **{', '.join(amounts)}**.")
    parts = [*(branch.recorded for branch in run.branches.values()), *in_flight]
    lines += [
        "(b) The other channels are empty.",
        f"(c) {' + '.join(map(str, parts))} = **{sum(parts)}**, which must equal the money at the start, "
        f"{' + '.join(map(str, balances.values()))}.",
    ]
    rows = [(amount, one.sent, one.received, one.place) for amount, one in run.transfers.items()]
    return (
        "A branch records its balance when it starts the snapshot or receives its first marker. A transfer is recorded "
        "in its channel if it arrives after the receiver has recorded, but before that channel's marker.\n\n"
        f"{bullets(lines)}\n\n{table(['Transfer', 'Sent in step', 'Received in step', 'The snapshot has it'], rows)}"
    )
