"""Two hotfixes for the group chat. The first counts a duplicate, and the second reuses a number."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.chat import WithoutCat, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import Ack, LamportMember
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Map, Message, Send, SetTimer, Step, World
from distlib.runtimes.trace import Kind

RESTART = "restart"
"""The timer that restarts Bob's phone."""


class _Friend(LamportMember):
    """A member whose messages never reach Cat."""

    def to_others(self, message: Message) -> Effects:
        return tuple(Send(other, message) for other in self.others if other != "cat")


def _once_both_have_sushi(member: type[_Friend]) -> dict[str, Any]:
    """Return the arguments for a game that starts with Bob's post and both replies to Cat's post in flight."""
    nodes: dict[str, Any] = group(member, RACE)
    cat, _ = nodes["cat"].on_start(None)
    start = {"cat": (cat, ())}
    for name in cat.others:
        friend, posts = nodes[name].on_start(None)
        friend, replies = friend.on_message("cat", cat.held[0])
        start[name] = friend, (*posts, *replies)
    return {"nodes": nodes, "start": start}


@dataclass(frozen=True)
class _CountedAck(Ack):
    """An acknowledgement that says how many messages its sender has sent, including this one."""

    texts: int


@dataclass(frozen=True)
class _CountingFriend(_Friend):
    """A member that ignores an acknowledgement unless it has received as many messages as the sender has sent."""

    senders: tuple[str, ...] = ()  # the sender of each message received

    def to_others(self, message: Message) -> Effects:
        texts = len(self.held) + 1  # it has sent or acknowledged each post that it holds
        return super().to_others(_CountedAck(message.time, texts) if isinstance(message, Ack) else message)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.delivered:
            return self, ()
        node = replace(self, senders=(*self.senders, source))
        if isinstance(message, _CountedAck) and node.senders.count(source) < message.texts:
            return node, ()
        return super(_CountingFriend, node).on_message(source, message)


def _is_one_short(phone: Any, sender: str = "bob") -> bool:
    """Return whether a phone has counted a friend's acknowledgement, and is waiting for one more text from them."""
    return sender in phone.senders and sender not in phone.heard


class _Counting(WithoutCat):
    """Shows the count on each acknowledgement, and follows Ann as she counts Bob's texts."""

    goal = "Split Ann and Bob up again."
    headline = "One text, counted twice"

    def text_from(self, sender: str, phone: Any) -> Entry:
        if _is_one_short(phone, sender):
            return Entry(f"{sender.title()}: 1 text of 2", is_firm=False, symbol="pause")
        return super().text_from(sender, phone)

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, _CountedAck):
            return label._replace(detail=f"texts sent: {message.texts}")
        return label

    def explain(self, step: Happening) -> str:
        old, new = step.before.nodes[step.name], step.after.nodes[step.name]
        if _is_one_short(new):
            return "Your old trick fails. Bob has sent two texts, so Ann waits until she has counted two."
        if _is_one_short(old) and dinner_of(new) == "Sushi":
            return "One, two! Ann is sure that nothing is missing, and leaves for sushi."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Ann counted two texts, and neither was “Pizza”.")
        if _is_one_short(world.nodes["ann"]):
            return stake._replace(note="Ann needs one more text from Bob.", tone="wait")
        return stake


@dataclass(frozen=True)
class Numbered(Message):
    """A message with its sender's sequence number."""

    number: int
    content: Any


@dataclass(frozen=True)
class NumberingFriend(_Friend):
    """A member that numbers its messages, and reads each sender's in order. Bob's can restart, and forget its count."""

    last_sent: int = 0
    last_read: Map = Map()  # for each sender
    on_hold: frozenset[tuple[str, Numbered]] = frozenset()

    def to_others(self, message: Message) -> Effects:
        return super().to_others(Numbered(self.last_sent + 1, message))

    def counting(self, effects: Effects) -> Self:
        """Return this member with one more number used up, if the effects send a message."""
        return replace(self, last_sent=self.last_sent + any(isinstance(effect, Send) for effect in effects))

    def expected(self, sender: str) -> int:
        """Return the number of the next message to read from a sender."""
        return int(self.last_read.get(sender, 0)) + 1

    def on_start(self, saved: tuple[str, ...] | None) -> Step[Self]:
        node, effects = super().on_start(saved)
        return node.counting(effects), (*effects, SetTimer(RESTART, (1, 1))) if self.name == "bob" else effects

    def on_timer(self, timer: Hashable) -> Step[Self]:
        return replace(self, last_sent=0), ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if message.number < self.expected(source):
            return self, ()  # a duplicate
        return replace(self, on_hold=self.on_hold | {(source, message)}).read_on()

    def read_on(self) -> Step[Self]:
        """Read the messages on hold, as far as the first gap in each sender's numbers."""
        for sender, message in sorted(self.on_hold, key=repr):
            if message.number == self.expected(sender):
                last_read = self.last_read | {sender: message.number}
                node = replace(self, last_read=last_read, on_hold=self.on_hold - {(sender, message)})
                node, effects = super(NumberingFriend, node).on_message(sender, message.content)
                node, more = node.counting(effects).read_on()
                return node, (*effects, *more)
        return self, ()


class Numbers(WithoutCat):
    """Shows each text's number, the next number on Bob's phone, and any text that Ann has put on hold."""

    def status(self, name: str, world: World) -> Label:
        phone: Any = world.nodes[name]
        if name == "bob" and not dinner_of(phone):
            return Label(f"next text: #{phone.last_sent + 1}", "wait")
        return super().status(name, world)

    def text_from(self, sender: str, phone: Any) -> Entry:
        for source, message in phone.on_hold:
            if source == sender:
                return Entry(f"{sender.title()}: #{message.number} on hold", is_firm=False, symbol="pause")
        return super().text_from(sender, phone)

    def message(self, message: Any) -> Label:
        label = super().message(message.content)
        return label._replace(text=f"#{message.number} {label.text}")

    def timer(self, name: str, timer: Hashable) -> str:
        return "Restart phone"

    def is_redundant(self, target: str, message: Any) -> bool:
        return super().is_redundant(target, message.content if isinstance(message, Numbered) else message)

    def explain(self, step: Happening) -> str:
        return super().explain(step._replace(subject=step.subject.content)) if type(step.subject) is Numbered else ""

    def stake(self, world: World) -> Stake:
        stake, ann = super().stake(world), world.nodes["ann"]
        if gap := _gap(ann):
            return stake._replace(note=f"Ann won’t leave without Bob’s #{gap}.")
        return stake


def _gap(phone: Any) -> int:
    """Return the number of Bob's for which a phone is holding back a later text, or 0."""
    return phone.expected("bob") if phone.on_hold else 0


class _Restarting(Numbers):
    """Explains why the earlier attacks fail, and what a restart does to Bob's numbers."""

    goal = "Split Ann and Bob up one last time."
    headline = "Off and on again"

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        if step.kind is Kind.TIMER:
            if has_seen(old, "cat"):
                return "The phone starts again from #1, but Bob has already sent both of his texts."
            return "Bob turns his phone off and on again. It feels as good as new."
        if step.subject.number < old.expected(step.source):
            return f"{step.name.title()} has already read a #{step.subject.number} from that phone, and skips this one."
        if step.source == "bob" and _gap(step.after.nodes["ann"]):
            return "Your old trick fails. This is Bob’s #2, so Ann puts it on hold until she has read his #1."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake._replace(note="Bob sent two #1s, and Ann read the wrong one.") if self.harm(world) else stake


CHANGES: dict[str, tuple[Change, ...]] = {
    "everyone has acknowledged": (
        Change(
            title="Count the texts",
            rule="“Got it” now says how many texts its sender has sent, and friends wait for that many.",
            hint="Ann counts Bob’s texts, but doesn’t compare them. What could you resend?",
            needs_resend=True,
            why=(
                "Bob’s “Got it” arrived twice, so Ann counted two texts and never saw “Pizza”. A network can duplicate "
                "a message, so counting arrivals can’t prove that nothing is missing."
            ),
            boast="Same rules, plus a little arithmetic. Go on, overtake all you like.",
            last_word="I said two texts. I should have said two different texts.",
            star=2,
            display=_Counting(),
            arguments={**_once_both_have_sushi(_CountingFriend), "messages": "set"},
            so_far="Ann and Bob have both answered “Sushi” with “Got it”. Counting “Pizza”, Bob has sent two texts.",
        ),
        Change(
            title="Number the texts",
            rule="A phone numbers its texts from #1 when it starts. Friends read them once, in order.",
            hint="Ann will read Bob’s “Got it” first only if it is a #1. When does it get its number?",
            why=(
                "The restart wiped Bob’s counter, so “Pizza” and “Got it” were both #1, and Ann saw nothing missing. "
                "These are sequence numbers, and they work only if a sender never reuses one."
            ),
            boast="Nothing jumps the queue, and nothing counts twice. You’re out of tricks.",
            last_word="But turning it off and on again is supposed to fix things.",
            star=0,
            display=_Restarting(),
            arguments={"nodes": group(NumberingFriend, RACE), "messages": "set"},
            so_far="A new evening. Bob has texted “Pizza”, and he’ll answer “Sushi” with “Got it” as usual.",
        ),
    )
}
