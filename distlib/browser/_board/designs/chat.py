"""The group chat's blueprint: which number a phone uses after a restart, and how long it waits at a gap."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.chat import RESTART, Numbered, NumberingFriend, Numbers
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label, Stake
from distlib.browser._board.displays.chat import dinner_of
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Message, Send, SetTimer, Step, World

_BACKUP, _GAP = "backup", "gap"


@dataclass(frozen=True)
class _WhereWasI(Message):
    """A restarted member's request for the last of its numbers that the receiver has read."""


@dataclass(frozen=True)
class _LastRead(Message):
    """The reply to `_WhereWasI`."""

    number: int


@dataclass(frozen=True)
class _Phone(NumberingFriend):
    """A member that recovers its counter as `resume` says, and may time out at a gap in the numbers."""

    resume: str = "history"
    skips_gaps: bool = False
    is_asking: bool = False
    backed_up: int = 0  # the value of `last_sent` at the latest backup

    def on_start(self, saved: tuple[str, ...] | None) -> Step[Self]:
        node, effects = super().on_start(saved)
        backs_up = self.name == "bob" and self.resume == "backup"
        return node, (*effects, SetTimer(_BACKUP, (1, 1))) if backs_up else effects

    def on_timer(self, timer: Hashable) -> Step[Self]:
        if timer == _BACKUP:
            return replace(self, backed_up=self.last_sent), (SetTimer(_BACKUP, (1, 1)),)
        if timer == _GAP:
            skipped = {sender: message.number - 1 for sender, message in self.on_hold}
            return replace(self, last_read=self.last_read | skipped).read_on()
        if self.resume == "ask":
            return replace(self, last_sent=0, is_asking=True), (Send("ann", _WhereWasI()),)
        in_history = len(self.held) + len(self.delivered)  # it has sent or acknowledged each post in the chat
        return replace(self, last_sent=self.backed_up if self.resume == "backup" else in_history), ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _WhereWasI):
            return self, (Send(source, _LastRead(self.expected(source) - 1)),)
        if isinstance(message, _LastRead):
            return replace(self, last_sent=message.number, is_asking=False).read_on() if self.is_asking else (self, ())
        node, effects = super().on_message(source, message)
        if self.skips_gaps and message.number > node.expected(source):
            return node, (*effects, SetTimer(_GAP, (300, 300)))
        return node, effects

    def read_on(self) -> Step[Self]:
        return (self, ()) if self.is_asking else super().read_on()


class _Designs(Numbers):
    """Shows any of the designs."""

    headline = "Ann eats alone"
    triumph = "Nobody eats alone"

    def status(self, name: str, world: World) -> Label:
        if name == "bob" and getattr(world.nodes[name], "is_asking", False):
            return Label("next text: #?", "wait")
        return super().status(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, Numbered):
            return super().message(message)
        if isinstance(message, _LastRead):
            return Label(f"You sent {message.number}", symbol="phone")
        return Label("Where was I?", symbol="question")

    def message_from(self, source: str, message: Any) -> Label:
        return super().message_from(source, message) if isinstance(message, Numbered) else self.message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        return super().timer(name, timer) if timer == RESTART else "Back up" if timer == _BACKUP else "Stop waiting"

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if all(dinner_of(world.nodes[name]) == "Pizza" for name in ("ann", "bob")):
            return stake._replace(note="Pizza for two.")
        return stake


_ANN_HAS_SUSHI = (Move("deliver cat>ann"), Move("deliver ann>bob"))
_BOB_RESTARTS, _BOB_REPLIES = "timer bob restart", "deliver cat>bob"
_PIZZA = "deliver bob>ann Numbered(number 1, content Post"
_REPLY = "deliver bob>ann Numbered(number {}, content Ack"

_STORIES: dict[str, dict[str, Any]] = {
    "ask": {
        "script": (
            Move(_BOB_RESTARTS, "Bob’s phone restarts, and asks Ann’s phone how far it had got."),
            Move("deliver bob>ann _WhereWasI", "“Pizza” is still in flight, so Ann has had nothing from Bob."),
            Move("deliver ann>bob _LastRead", "Nothing? Then his next text must be #1."),
            Move(_BOB_REPLIES, "Bob answers “Sushi” with a second #1, and leaves for pizza."),
            Move(_REPLY.format(1), "Ann sees nothing missing, and leaves for sushi."),
        ),
        "why": "Ann knows what has arrived, but not what is still in flight. Her answer made Bob reuse #1.",
        "last_word": "Ann told the truth. I merely chose when to ask her.",
    },
    "backup": {
        "script": (
            Move(_BOB_RESTARTS, "Bob’s phone restarts just after he texts “Pizza”. The latest backup is from before."),
            Move(_BOB_REPLIES, "Bob answers “Sushi” with a second #1, and leaves for pizza."),
            Move(_REPLY.format(1), "Ann sees nothing missing, and leaves for sushi."),
        ),
        "why": "The phone restarted between a text and the next backup. It forgot that text, so Bob reused #1.",
        "last_word": "A whole second between backups? I needed only half.",
    },
    "history": {
        "script": (
            Move(_BOB_RESTARTS, "Your trick: Bob’s phone restarts. It finds one sent text, so the next is #2."),
            Move(_BOB_REPLIES, "Bob answers “Sushi”, and leaves for pizza."),
            Move(_REPLY.format(2), "“Got it” overtakes “Pizza”. But where’s Bob’s #1? Ann stays put."),
            Move(_PIZZA, "Here’s #1 at last. Ann reads both texts in order, and joins Bob."),
        ),
        "why": (
            "Never reuse a sequence number, and never skip a missing one. Then each friend’s texts are read "
            "in the order they were sent: first in, first out (FIFO)."
        ),
        "last_word": "Counting to two. I was about to suggest that myself.",
    },
    "timeout": {
        "script": (
            Move(_BOB_REPLIES, "Bob answers “Sushi”, and leaves for pizza."),
            Move(_REPLY.format(2), "“Got it” overtakes “Pizza”, so Ann puts it on hold."),
            Move("timer ann", "The engineer delays “Pizza” for six minutes. Ann gives up on it, and leaves for sushi."),
        ),
        "why": "Ann knew that a text was missing, but not what it said. A text can be later than any timeout.",
        "last_word": "Make it ten minutes if you like. I’m free all evening.",
    },
}
"""The engineer's attacks, keyed by the option that each exploits. The attack on "history" fails."""


def _draft(resume: str, gap: str) -> Draft:
    rules: dict[str, Any] = {"resume": resume, "skips_gaps": gap == "timeout"}
    nodes = {name: replace(phone, **rules) for name, phone in group(_Phone, RACE).items()}
    story = _STORIES[resume if gap == "wait" else gap]
    return Draft(
        display=_Designs(),
        arguments={"nodes": nodes},
        so_far="Ann has seen only “Sushi”, and needs to hear from Bob. His “#1 Pizza” is in flight.",
        **{**story, "script": (*_ANN_HAS_SUSHI, *story["script"])},
    )


BLUEPRINTS = {
    "everyone has acknowledged": Blueprint(
        goal="Get Ann and Bob to the same restaurant.",
        premise="Friends read numbered texts in order. Any text may be late, and Bob’s phone may restart.",
        decisions=(
            Decision(
                "resume",
                "How does a restarted phone pick its next number?",
                (
                    Option("ask", "Ask Ann’s phone", "Carry on from the last number that she has read.", "person"),
                    Option("history", "Count its sent texts", "The phone stores each text, then sends it.", "phone"),
                    Option("backup", "Restore a backup", "The counter is backed up every second.", "disk"),
                ),
            ),
            Decision(
                "gap",
                "What if a number is missing?",
                (
                    Option("timeout", "Wait five minutes at most", "One slow text shouldn’t ruin dinner.", "timer"),
                    Option(
                        "wait", "Wait as long as it takes", "Later texts stay on hold, however hungry you get.", "pause"
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: all(dinner_of(world.nodes[name]) for name in ("ann", "bob")),
    )
}
