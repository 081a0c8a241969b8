"""Generate a chapter's exam questions from a seed, with answers that the book's own code computes."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import partial
from random import Random

from book.lectures.models import model_of
from book.question_bank.calculations import CALCULATIONS, Calculation
from book.question_bank.markdown import bullets
from book.question_bank.marking import Kind, Question, Scheme
from book.question_bank.reasoning import REASONING, voters_for
from book.question_bank.traces import TRACES
from distlib.caching.distribution import chord as _chord
from distlib.consistency.broadcast.clocks import Event, lamport_times, vector_times
from distlib.consistency.paxos.protocol import Proposer
from distlib.node import Map


def questions(chapter: str, seed: int) -> Iterator[Question]:
    """Yield the questions of the chapter with a path such as "consistency/paxos"."""
    # A seed must keep its questions, so never change which random stream a question uses, or its place in that stream.
    stream = "file_systems/gossip" if chapter == "consistency/consistency_models" else chapter
    chance = Random(f"{stream} {seed}")
    if stream != chapter:
        for kind in kinds(stream):
            kind.draw(chance)
    for kind in kinds(chapter):
        yield Question(*kind.draw(chance), kind.scheme)


def kinds(chapter: str) -> list[Kind]:
    """Return the kinds of question on a chapter's sheet. Each is listed in `topics.py`, by its place."""
    # Add new kinds at the end, so that a seed keeps its earlier questions.
    return calculations(chapter) + [group[chapter] for group in (SITUATIONS, REASONING, TRACES) if chapter in group]


def calculations(chapter: str) -> list[Kind]:
    """Return the kinds of calculation that a chapter has."""
    return [Kind(partial(_calculate, chapter, one), one.scheme) for one in CALCULATIONS.get(chapter, ())]


def _calculate(chapter: str, calculation: Calculation, chance: Random) -> tuple[str, str]:
    values = {name: chance.choice(choices) for name, choices in calculation.choices.items()}
    model = model_of(calculation.model_from or chapter)
    answer = float(f"{calculation.answer(model, **values):.3g}")
    return (
        f"{calculation.question.format(**values)} Show your method, with the numbers put in.",
        f"**{answer:,g}{calculation.unit}**, from `{calculation.working.format(**values)}`. {calculation.method}",
    )


def _who_can_win(chance: Random) -> tuple[str, str]:
    """Play out several terms, so that the logs are ones that Raft can produce, and ask who can win the next one."""
    logs = {f"s{number}": [1] for number in range(1, 6)}
    for term in range(2, 7):
        leader = chance.choice([name for name in logs if len(voters_for(logs, name)) >= 3])
        logs[leader] = logs[leader] + [term] * chance.randint(0, 2)
        if term in logs[leader]:
            logs[chance.choice([*logs])] = logs[leader]
    rows = "\n".join(f"| {name} | {' '.join(map(str, terms))} |" for name, terms in logs.items())
    votes = {name: voters_for(logs, name) for name in logs}
    winners = ", ".join(name for name in logs if len(votes[name]) >= 3)
    return (
        "Five Raft servers are running, and the table shows the term of each entry in their logs. Which servers could "
        f"win the next election, and whose votes could each of them get?\n\n| Server | Log |\n|---|---|\n{rows}",
        f"**{winners}**, because a candidate needs three votes, including its own.\n\n"
        + "\n".join(f"- {name} can get the votes of {', '.join(voters)}." for name, voters in votes.items()),
    )


def _which_value(chance: Random) -> tuple[str, str]:
    ballots, values = chance.sample(range(1, 12), 3), chance.sample("uvwxyz", 4)
    reports = {f"a{number}": report for number, report in enumerate(zip(ballots, values, strict=False), 1)}
    reports |= {"a4": (0, ""), "a5": (0, "")}
    heard = {name: reports[name] for name in [*sorted(chance.sample(["a1", "a2", "a3"], 2)), "a4"]}
    proposer = Proposer(values[3], tuple(reports), 12, (1.0, 1.0), promises=Map(heard))
    told = ", ".join(f"{name} has accepted {reports[name][1]} in ballot {reports[name][0]}" for name in [*reports][:3])
    return (
        f"Of five Paxos acceptors, {told}, and a4 and a5 have accepted nothing. A proposer whose own value is "
        f"{values[3]} starts ballot 12, and gets promises from {', '.join(heard)}. Which value must it propose? State "
        "the rule that decides this, and explain why Paxos needs it.",
        f"**{proposer.pick_value()}**, the value with the highest ballot among those three promises. For all that the "
        "proposer knows, the two other acceptors have accepted it too, in which case it has been chosen.",
    )


def _clocks(chance: Random) -> tuple[str, str]:
    events: list[Event] = []
    lines = []
    for number in range(1, 6):
        sender, receiver = chance.sample("ABC", 2)
        events += [Event(f"send {number}", sender), Event(f"receive {number}", receiver, f"send {number}")]
        lines.append(f"{sender} to {receiver}")
    unused = [Event(f"idle {node}", node) for node in "ABC"]  # These give a node without messages its entry too.
    lamport, vector = lamport_times(events), vector_times([*events, *unused])
    working = [
        f"{receive.node} receives the timestamps {lamport[send.name]} and {vector[send.name]} from {send.node}, which "
        f"gives Lamport {lamport[receive.name]}, vector {vector[receive.name]}."
        for send, receive in zip(events[::2], events[1::2], strict=True)
    ]
    return (
        f"Three nodes send five messages, each of which arrives before the next is sent: {', '.join(lines)}. All "
        "clocks start at 0, and count both sends and receives. Give the Lamport timestamp and the vector timestamp of "
        "each receive event, with the vector's entries in the order A, B, C.",
        "Each event adds 1 to its node's clock. A receive first takes the maximum with the message's timestamp.\n\n"
        + bullets(working),
    )


def _fingers(chance: Random) -> tuple[str, str]:
    *members, key = chance.sample(range(64), 8)
    node, members = members[0], sorted(members)
    fingers = ", ".join(map(str, _chord.finger_tables(members, 6)[node]))
    return (
        f"A Chord ring with 6-bit IDs has the nodes {', '.join(map(str, members))}. Write down the finger table of "
        f"node {node}. Which node owns key {key}?",
        f"The fingers are the successors of {node} + 1, 2, 4, 8, 16 and 32, modulo 64: **{fingers}**. Key {key} "
        f"belongs to its successor, **node {_chord.successor_of(key, members)}**.",
    )


SITUATIONS: Mapping[str, Kind] = {
    "caching/chord": Kind(
        _fingers,
        Scheme(6, {"The six fingers, or one mark if only one is wrong": 2, "The key's owner": 1}),
    ),
    "consistency/broadcast": Kind(
        _clocks,
        Scheme(
            8,
            {
                "The five Lamport timestamps, or one mark if there is one mistake": 2,
                "The five vector timestamps, or one mark if there is one mistake": 2,
            },
        ),
    ),
    "consistency/consensus": Kind(
        _who_can_win,
        Scheme(6, {"The possible winners": 1, "Those servers' voters, or one mark if there is one mistake": 2}),
    ),
    "consistency/paxos": Kind(
        _which_value,
        Scheme(
            5,
            {
                "The value": 1,
                "The rule that the highest ballot among the promises decides": 1,
                "The reason: that value may already have been chosen": 1,
            },
        ),
    ),
}
"""The questions about a generated state or run, by the path of their chapter."""
