"""One election of Raft, to be walked through: after each step, what the servers know, and who said what to whom."""

from __future__ import annotations

from dataclasses import replace
from typing import NamedTuple

from distlib.consistency.consensus.protocol import (
    CANDIDATE,
    FOLLOWER,
    LEADER,
    AppendEntries,
    Entry,
    Place,
    RequestVote,
    Server,
)
from distlib.consistency.consensus.runs import brief, servers, written
from distlib.figures import svg
from distlib.figures.figure import Figure
from distlib.figures.interactive import dial
from distlib.figures.spacetime_symbols import arrowhead
from distlib.node import Send

COLUMN = 128  # pixels from one server to the next


class Step(NamedTuple):
    """A server heard something, or lost patience: who, from whom, what, and what came of it."""

    name: str
    source: str
    message: object
    before: Server
    nodes: dict[str, Server]
    sends: tuple[Send, ...]


def election() -> list[Step]:
    """Return the steps from a power cut until all logs are alike. `s3` led, and `s1` had missed the last entry.

    `s1` loses patience first, then `s3`. Messages arrive in the order in which they were sent.
    """
    log = (*Server.log, Entry(Place(1, 1), "a"), Entry(Place(1, 2), "b"))
    nodes = {name: replace(node, term=1, voted_for="s3", log=log) for name, node in servers().items()}
    nodes["s1"] = replace(nodes["s1"], log=log[:-1])
    steps, waiting, impatient = [], [], ["s1", "s3"]
    while len({node.log for node in nodes.values()}) > 1:
        name, source, message = waiting.pop(0) if waiting else (impatient.pop(0), "", None)
        before = nodes[name]
        after, effects = before.on_message(source, message) if source else before.on_timer("timeout")
        nodes = {**nodes, name: after}
        sends = tuple(effect for effect in effects if isinstance(effect, Send))
        waiting += [(send.target, name, send.message) for send in sends]
        if after != before:  # a vote too many changes nothing
            steps.append(Step(name, source, message, before, nodes, sends))
    return steps


def in_words(step: Step) -> str:
    """Say what a server did, and why."""
    name, source, node = step.name, step.source, step.nodes[step.name]
    if not source:
        return f"{name} has lost patience. It begins term {node.term}, votes for itself, and asks the others."
    if isinstance(step.message, AppendEntries):
        return f"{name} makes its log like that of {source}."
    if not isinstance(step.message, RequestVote):
        return f"{name} has two of three votes, with its own. It leads, and sends the others its log."
    if node.voted_for == source:
        return f"{name} has not voted in term {node.term}, and its own log is no newer than that of {source}: yes."
    return f"{name} has not voted in term {node.term}, but its own log is newer than that of {source}. It is silent."


def draw(step: Step, caption: str) -> Figure:
    """Draw the servers, with what is on their disks, and below them what one heard and what it said."""
    lanes = {name: COLUMN * (number + 0.5) for number, name in enumerate(step.nodes)}
    parts = []
    for name, x in lanes.items():
        node = step.nodes[name]
        card = [svg.rectangle(x - 58, 4, 116, 112, css, corner=6) for css in ("ds-open", "ds-tint")]
        tone = {FOLLOWER: "calm", CANDIDATE: "wait", LEADER: "good"}[node.role]
        parts.append(svg.group([*card, svg.segment((x, 116), (x, 194), "ds-thin")], f"ds-{tone}"))
        parts.append(svg.text(x, 24, name, "ds-strong ds-m"))
        vote = f"vote for {node.voted_for}" if node.voted_for else "no vote yet"
        for row, words in enumerate((node.role, f"term {node.term}", vote, f"log {written(node.log)}")):
            parts.append(svg.text(x, 44 + 20 * row, words, "ds-m"))
    heard = [(step.source, [step.name], step.message)] if step.source else []
    said = [(step.name, [send.target for send in step.sends], step.sends[0].message)] if step.sends else []
    for y, (source, targets, message) in zip((145, 180), heard + said, strict=False):
        far = max(targets, key=lambda name: abs(lanes[name] - lanes[source]))
        heads = [arrowhead((lanes[source], y), (lanes[name], y)) for name in targets]
        parts.append(svg.group([svg.segment((lanes[source], y), (lanes[far], y), "ds-line"), *heads], "ds-calm"))
        near = min((lanes[name] for name in targets), key=lambda x: abs(x - lanes[source]))
        parts.append(svg.text((lanes[source] + near) / 2, y - 6, brief(message), "ds-m ds-halo"))
    return Figure(svg.Drawing(COLUMN * len(lanes), 198, tuple(parts)), alt=in_words(step), caption=caption)


def election_dial(caption: str):
    """Return a picture in which the reader goes through an election step by step."""
    steps = election()
    return dial(lambda number: draw(steps[number - 1], caption), "step", range(1, len(steps) + 1), 1)
