"""The group chat's second hotfix: texts get sequence numbers, which Bob's phone forgets when it restarts."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.chat import WithoutCat, dinner_of, has_seen
from distlib.browser._board.tableaux.chat import Diner
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import CancelTimer, Effects, Map, Message, Send, SetTimer, Step, World

RESTART = "restart"
_SEND = "send"


class Friend(LamportMember):
    """A member whose messages never reach Cat."""

    def to_others(self, message: Message) -> Effects:
        return tuple(Send(other, message) for other in self.others if other != "cat")


@dataclass(frozen=True)
class Numbered(Message):
    """A message with its sender's sequence number."""

    number: int
    content: Any


@dataclass(frozen=True)
class NumberingFriend(Friend):
    """A member that numbers its messages and reads in FIFO order. Bob's phone can restart and reuse its numbers."""

    last_sent: int = 0
    last_read: Map = Map()  # for each sender
    on_hold: frozenset[tuple[str, Numbered]] = frozenset()

    def to_others(self, message: Message) -> Effects:
        return super().to_others(Numbered(self.last_sent + 1, message))

    def counting(self, effects: Effects) -> Self:
        """Return this member with its sequence number incremented, if the effects send a message."""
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
        """Deliver the buffered messages, up to the first gap in each sender's sequence numbers."""
        for sender, message in sorted(self.on_hold, key=repr):
            if message.number == self.expected(sender):
                last_read = self.last_read | {sender: message.number}
                node = replace(self, last_read=last_read, on_hold=self.on_hold - {(sender, message)})
                node, effects = super(NumberingFriend, node).on_message(sender, message.content)
                node, more = node.counting(effects).read_on()
                return node, (*effects, *more)
        return self, ()


@dataclass(frozen=True)
class _SlowTypist(NumberingFriend):
    """A group member. Bob delays his post until a timer fires or he has to acknowledge Cat's."""

    draft: tuple[Any, ...] = ()  # the script, until it is sent

    def on_start(self, saved: tuple[str, ...] | None) -> Step[Self]:
        if self.name != "bob":
            return super().on_start(saved)
        node, effects = super(_SlowTypist, replace(self, script=(), draft=self.script)).on_start(saved)
        return node, (*effects, SetTimer(_SEND, (1, 1)))

    def on_timer(self, timer: Hashable) -> Step[Self]:
        if timer != _SEND:
            return super().on_timer(timer)
        node, effects = replace(self, script=self.draft, draft=()).advance()
        return node.counting(effects), effects

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if not self.draft or source != "cat":
            return super().on_message(source, message)
        node, post = self.on_timer(_SEND)
        node, reply = node.on_message(source, message)
        return node, (CancelTimer(_SEND), *post, *reply)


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

    def diner(self, name: str, phone: Any) -> Diner:
        diner = super().diner(name, phone)
        if name == "bob":
            texts_sent = len({*phone.held, *phone.delivered})  # he has sent or acknowledged each of these posts
            return diner._replace(counter=f"Next #{phone.last_sent + 1}", has_restarted=phone.last_sent < texts_sent)
        if gap := _gap(phone):
            return diner._replace(texts={**diner.texts, "Bob": "on hold"}, remark=f"Where’s #{gap}?")
        return diner._replace(counter=f"Read #{phone.last_read['bob']}") if "bob" in phone.last_read else diner

    def message(self, message: Any) -> Label:
        label = super().message(message.content)
        return label._replace(text=f"#{message.number} {label.text}")

    def timer(self, name: str, timer: Hashable) -> str:
        return "Install update"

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
    """Return the missing sequence number from Bob that is holding up a later text, or 0."""
    return phone.expected("bob") if phone.on_hold else 0


class _Updating(Numbers):
    """Shows the numbers foiling the earlier attacks, and what an update does to them."""

    goal = "Split Ann and Bob up once more."
    headline = "Twelve new emoji, no Ann"
    gag = "emoji"
    regrets: ClassVar = {
        "ann": ("“But it was #1!”", Entry("Sushi for two, again", shade=2, symbol="sushi")),
        "bob": ("“So was mine!”", Entry("Trying out his new emoji", shade=1, symbol="phone")),
    }

    def action(self, name: str, timer: Hashable, world: World) -> str:
        if timer == _SEND:
            return "Text “Pizza”"
        return "" if dinner_of(world.nodes[name]) else super().action(name, timer, world)

    def other_dead_end(self, world: World) -> str:
        if has_seen(world.nodes["bob"], "cat"):
            return "Bob’s “Got it” went out as #2, so Ann will wait for his #1."
        return "The update came before Bob had used a number, so it changed nothing."

    def pauses(self, step: Happening) -> bool:
        return False

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new = step.after.nodes[step.name]
        if step.subject == _SEND:
            return "Bob’s “Pizza” goes out as #1."
        if step.subject == RESTART:
            if old.draft:
                return "Bob’s phone restarts with 12 new emoji. It hasn’t texted yet, so it’s still on #1."
            news = "Bob’s phone restarts with 12 new emoji, and counts from #1 again."
            return f"{news} But “Got it” has already gone out as #2." if has_seen(old, "cat") else news
        if old.draft and step.source == "cat":
            reply = "Sushi? Bob quickly texts “#1 Pizza”, then “#2 Got it”."
            return f"{reply} Off he goes." if dinner_of(new) else reply
        number = step.subject.number
        if number < old.expected(step.source):
            return (
                f"{step.name.title()} has already read a #{number} from {str(step.source).title()}, and skips this one."
            )
        if step.source == "bob" and _gap(new):
            if _gap(old):
                return "Resending won’t work this time. Two copies of #2 don’t make a #1."
            return "Overtaking won’t work this time. Ann puts #2 on hold until she has read Bob’s #1."
        if step.source == "bob" and not has_seen(new, "bob"):
            plan = "leaves for sushi" if dinner_of(new) else "stops waiting for Bob"
            return f"It’s #1, so nothing can be missing. Ann {plan}."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake._replace(note="Bob’s “Pizza” and “Got it” were both #1.") if self.harm(world) else stake


NUMBERING = Change(
    title="Number the texts",
    rule="Each phone numbers its texts. Friends read them in that order, and skip repeats.",
    so_far="Bob is still typing “Pizza”. His phone needs to restart to install an update.",
    hint="Watch the next number on Bob’s phone. Could “Got it” look like his first text?",
    why=(
        "You restarted Bob’s phone between his two texts, so both were #1. Ann read “Got it”, and saw no gap where "
        "“Pizza” should have been. Sequence numbers like these must survive a restart."
    ),
    boast="Nothing jumps the queue, and nothing counts twice. You’re out of tricks.",
    last_word="The update did say “minor bug fixes”.",
    star=0,
    display=_Updating(),
    arguments={"nodes": group(_SlowTypist, RACE), "messages": "set"},
)
