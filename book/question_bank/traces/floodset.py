"""Ask what FloodSet's nodes know after each round, and what they decide."""

from __future__ import annotations

from collections.abc import Mapping
from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.foundations.floodset import FloodSet, floodset
from distlib.foundations.rounds import CrashSchedule, run_rounds

NODES = "abcde"
SCHEME = Scheme(
    8,
    {
        "(a) The sets after round 1": 1,
        "(a) The sets after rounds 2 and 3": 1,
        "(b) The decision": 1,
        "(c) Each survivor's decision, and whether they agree": 1,
        "(d) One round has no crash, and it leaves every running node with the same set": 1,
    },
)


def draw(chance: Random) -> tuple[str, str]:
    """Ask for the run. The smallest proposal's node crashes, and some survivor lacks a proposal after round 2."""
    needs_third_round = chance.random() < 0.5
    while True:
        proposals = dict(zip(NODES, chance.sample(range(1, 10), len(NODES)), strict=True))
        crashes = _random_crashes(chance)
        rounds = run_rounds(floodset(proposals, 3), crashes)
        early = {name: node.decision for name, node in run_rounds(floodset(proposals, 2), crashes)[-1].items()}
        sets_differ = len({node.known for node in rounds[1].values()}) > 1
        smallest_crashes = min(proposals, key=proposals.__getitem__) in crashes
        if sets_differ and smallest_crashes and (len({*early.values()}) > 1) == needs_third_round:
            break
    story = " ".join(
        f"Node {name} crashes in round {number}, and its message of that round reaches only {' and '.join(peers)}."
        for name, (number, peers) in crashes.items()
    )
    question = (
        "Five nodes run FloodSet for three synchronous rounds, in order to tolerate two crashes. In each round, every "
        "running node sends all the proposals that it knew at the start of the round to all the others. After the last "
        f"round, it decides the smallest proposal that it knows. {story} All other messages arrive.\n\n"
        + table(["Node", *proposals], [["Proposal", *proposals.values()]])
        + "\n\n"
        + bullets(
            [
                "(a) Which proposals does each running node know after each round?",
                "(b) What do the survivors decide?",
                "(c) What would each survivor decide after only two rounds? Would that satisfy agreement?",
                "(d) Why do three rounds guarantee agreement, whenever the two crashes happen?",
            ]
        )
    )
    (decision,) = {node.decision for node in rounds[-1].values()}
    rows = [[name, *(_known(name, alive) for alive in rounds)] for name in NODES]
    lines = [
        f"(b) They all decide **{decision}**.",
        f"(c) {', '.join(f'{name} would decide **{value}**' for name, value in early.items())}, which "
        f"**{'violates' if needs_third_round else 'satisfies'} agreement**.",
        "(d) With at most two crashes, one of the three rounds has none. In that round every running node hears from "
        "all the others, so they end it with the same set, to which later rounds can add nothing.",
    ]
    header = ["Node", "After round 1", "After round 2", "After round 3"]
    return question, f"(a) The nodes know these proposals:\n\n{table(header, rows)}\n\n{bullets(lines)}"


def _random_crashes(chance: Random) -> CrashSchedule:
    """Return a crash in round 1 and one in round 2, each of which reaches one or two running nodes."""
    running, crashes = [*NODES], {}
    for number, name in enumerate(chance.sample(NODES, 2), 1):
        running.remove(name)
        crashes[name] = number, tuple(sorted(chance.sample(running, chance.randint(1, 2))))
    return crashes


def _known(name: str, alive: Mapping[str, FloodSet]) -> str:
    return ", ".join(map(str, alive[name].known)) if name in alive else "crashed"
