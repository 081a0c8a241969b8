"""A hotfix for the cache whose lock never expires: a reader needs two locks, and asks for both simultaneously."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.scores_story import FANS, SCORE, Scores, node_of, scoreboard
from distlib.node import Message, Node, Send, World

THINGS = {"cache": "phone", "database": "ladder"}
"""The lock that each server lends."""
_OTHER = {"ladder": "phone", "phone": "ladder"}


@dataclass(frozen=True)
class Acquire(Message):
    """A request for a lock."""

    thing: str


@dataclass(frozen=True)
class Grant(Message):
    """A reply that grants a lock."""

    thing: str


@dataclass(frozen=True)
class Release(Message):
    """A reader's release of a lock, sent once its work is done."""

    thing: str


@dataclass(frozen=True)
class Lender(Node[Any, Any]):
    """A server that grants its lock in the order in which the requests arrive."""

    queue: tuple[str, ...] = ()  # starts with the holder

    def on_start(self, saved: Any) -> Any:
        return self, ()

    def on_message(self, source: str, message: Any) -> Any:
        queue = (*self.queue, source) if isinstance(message, Acquire) else self.queue[1:]
        has_new_holder = queue and queue[:1] != self.queue[:1]
        return replace(self, queue=queue), (Send(queue[0], Grant(message.thing)),) if has_new_holder else ()


@dataclass(frozen=True)
class _Reader(Node[Any, Any]):
    """A reader that keeps its first lock until the second arrives, and then does its work and releases both."""

    state: str = "waiting"
    holds: str = ""

    def on_start(self, saved: Any) -> Any:
        return _Reader(), tuple(Send(lender, Acquire(thing)) for lender, thing in THINGS.items())

    def on_message(self, source: str, message: Any) -> Any:
        if not self.holds:
            return replace(self, holds=message.thing), ()
        return _Reader("served"), tuple(Send(lender, Release(thing)) for lender, thing in THINGS.items())


def _can_finish(world: World) -> bool:
    """Check that the two locks haven't gone to different readers, which would guarantee a deadlock."""
    holders = {holder for name in THINGS for holder in node_of(name, world).queue[:1]}
    return _is_posted(world) or len(holders) < len(FANS)


def _is_posted(world: World) -> bool:
    return any(node_of(name, world).state == "served" for name in FANS)


class Borrowing(Scores):
    """Shows two fans who share one phone and one ladder."""

    goal = "Leave both fans waiting forever."

    def status(self, name: str, world: World) -> Label:
        node = node_of(name, world)
        if name in THINGS:
            thing = THINGS[name]
            return Label(f"{thing} lent to {FANS[node.queue[0]]}" if node.queue else f"lends the {thing}")
        if node.state == "served":
            return Label("has the score", "good")
        need = f"needs the {_OTHER[node.holds]}" if node.holds else "needs both"
        return Label(need, "bad" if self.harm(world) else "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = node_of(name, world)
        if name == "cache" and _is_posted(world):
            return scoreboard(SCORE)
        if name in THINGS and not node.queue:
            return [Entry(f"The only {THINGS[name]}", shade=2, symbol=THINGS[name])]
        if name in THINGS:
            text = f"{FANS[node.queue[1]]} is next" if node.queue[1:] else f"Waiting for {FANS[node.queue[0]]}"
            return [Entry(text, shade=2, symbol="bench" if node.queue[1:] else "pause")]
        if node.holds:
            text = "Up the ladder" if node.holds == "ladder" else "Clutching the phone"
        else:
            text = f"{SCORE}! Hooray!" if node.state == "served" else "Empty-handed"
        symbol = node.holds or ("heart" if node.state == "served" else "question")
        return [Entry(text, shade=[*FANS].index(name), symbol=symbol)]

    def message(self, message: Any) -> Label:
        texts = {Acquire: "{}, please", Grant: "the {}", Release: "{} back"}
        return Label(texts[type(message)].format(message.thing).capitalize(), symbol=message.thing)

    def explain(self, step: Happening) -> str:
        node, thing = node_of(step.name, step.before), step.subject.thing
        who = FANS.get(step.name) or FANS[step.source or ""]
        match step.subject:
            case Acquire() if node.queue:
                return f"The {thing} is on loan to {FANS[node.queue[0]]}, so {who} must wait until it comes back."
            case Acquire():
                return f"The {thing} is free, so it goes to {who}."
            case Grant() if node.holds:
                return f"That’s both! {who} phones, chalks up {SCORE}, and sends everything back."
            case Grant() if thing == "ladder":
                return f"{who} climbs up, but has no score to post without the phone."
            case Grant():
                return f"{who} keeps the phone, but can’t reach the scoreboard without the ladder."
        return f"The {thing} goes to {FANS[node.queue[1]]}, who is next." if node.queue[1:] else f"The {thing} is free."

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake("Ann is waiting for Bob, who is waiting for Ann.", "bad")
        if _is_posted(world):
            return Stake("Sharing worked: the score is up. Undo, or start over.")
        return Stake(self.outlook(world), "wait")

    def outlook(self, world: World) -> str:
        phone, ladder = (node_of(name, world).queue[:1] for name in THINGS)
        if not (phone and ladder):
            return "Neither fan has both things yet."
        if phone == ladder:
            return f"Both things go to {FANS[phone[0]]}."
        return f"{FANS[phone[0]]} gets the phone and {FANS[ladder[0]]} the ladder."

    def harm(self, world: World) -> str:
        return "Stuck up a ladder" if all(node_of(name, world).holds for name in FANS) else ""


LADDER = Change(
    title="Lose nothing",
    boast="Lost calls? Fixed! And nobody goes home, so I’ve scrapped the checks.",
    last_word="Nothing was lost, and nobody left. In fact, nobody will ever leave.",
    rule="The scoreboard is now on the roof, where calls never get lost. A fan needs a ladder too.",
    so_far="Each fan has asked for the phone and the ladder, and returns them only after posting the score.",
    hint="A fan who gets both things will finish. When does a fan with only one give it back?",
    why=(
        "You gave one fan the phone and the other the ladder. Both are locks, and neither is released, "
        "because each fan is waiting for the other to finish. This is called a deadlock."
    ),
    star=1,
    display=Borrowing(),
    arguments={
        "nodes": {"r1": _Reader(), "r2": _Reader(), "cache": Lender(), "database": Lender()},
        "messages": "multiset",
        "always": {"no deadlock": _can_finish},
        "eventually_possible": {},
    },
)
