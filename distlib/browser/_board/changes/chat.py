"""Two hotfixes for the group chat. Each adds one rule to the first round's protocol, and starts from the same scene."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.chat import DISHES, WithoutCat, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import Ack, LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Message, Send, Step, World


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


def _is_one_short(phone: Any) -> bool:
    """Return whether a phone has counted Bob's acknowledgement, and is waiting for one more text from him."""
    return "bob" in phone.senders and "bob" not in phone.heard


class _Counting(WithoutCat):
    """Shows the count on each acknowledgement, and how many of Bob's texts Ann has counted."""

    goal = "Split Ann and Bob up again."
    headline = "One text, counted twice"

    def text_from(self, sender: str, phone: Any) -> Entry:
        if sender == "bob" and _is_one_short(phone):
            return Entry("Bob: 1 text of 2", is_firm=False, symbol="pause")
        return super().text_from(sender, phone)

    def message(self, message: Any) -> Label:
        label = super().message(message)
        if isinstance(message, _CountedAck):
            return label._replace(text=f"Got it (texts sent: {message.texts})")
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
class _JoinMe(Message):
    """Announces the first post that its sender has delivered."""

    post: Post


class _JoiningFriend(_Friend):
    """A member that announces its own choice, but adopts any choice that another member announces."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _JoinMe):
            return replace(self, delivered=(message.post,)), ()
        if self.delivered:
            return self, ()
        node, effects = super().on_message(source, message)
        return node, (*effects, *self.to_others(_JoinMe(node.delivered[0]))) if node.delivered else effects


def _dinners(world: World) -> tuple[str, str]:
    """Return the dishes that Ann and Bob have gone out for."""
    return dinner_of(world.nodes["ann"]), dinner_of(world.nodes["bob"])


def _never_swap(world: World) -> bool:
    """Ann and Bob never swap choices."""
    return _dinners(world) != ("Pizza", "Sushi")


class _Joining(WithoutCat):
    """Shows the invitations, and the friends who accept them."""

    goal = "Leave Bob all alone at the sushi bar."

    def message(self, message: Any) -> Label:
        if isinstance(message, _JoinMe):
            return super().message(message.post)._replace(text=f"Join me for {DISHES[message.post.sender].lower()}")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        if not isinstance(step.subject, _JoinMe):
            return super().explain(step)
        friend, host = step.name.title(), str(step.source).title()
        old, new = dinner_of(step.before.nodes[step.name]), dinner_of(step.after.nodes[step.name])
        if self.harm(step.after):
            return f"{friend} hurries over to join {host}. They must have passed each other in the street."
        if not old:
            return f"{friend} hadn’t picked a restaurant yet, and simply follows {host}."
        return f"{friend} is already there." if old == new else f"{friend} drops the menu, and sets off to join {host}."

    def stake(self, world: World) -> Stake:
        stake, (ann, bob) = super().stake(world), _dinners(world)
        if self.harm(world):
            return stake._replace(note="Each of them went to join the other.")
        if ann and ann == bob:
            return stake._replace(note=f"Ann and Bob have both chosen {ann.lower()}.", tone="good")
        if ann and bob:
            return stake._replace(note="They’ve split up, but “Join me” should fix that.", tone="wait")
        if ann == "Sushi":
            return stake._replace(note="Ann is at the sushi bar, and Bob is still at home.")
        if has_seen(world.nodes["ann"], "bob"):
            return stake._replace(note="Nobody will invite Bob for sushi now.")
        return stake

    def harm(self, world: World) -> str:
        return "" if _never_swap(world) else "They swap restaurants"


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
            so_far="Ann and Bob have both replied to “Sushi”. Bob has sent two texts, and Ann has sent one.",
        ),
        Change(
            title="Meet up afterwards",
            rule="A friend who picks a restaurant now texts “Join me”, and the other friend always comes.",
            hint="Only Ann can invite Bob for sushi, and only Bob can invite Ann for pizza. Can both happen?",
            why=(
                "The two invitations crossed, and each friend gave way to the other. Copying each other’s choice "
                "doesn’t settle a disagreement: both sides need the same rule for which choice wins."
            ),
            boast="No more counting. If they split up, one text brings them back together.",
            last_word="Such considerate people. They may never meet again.",
            star=0,
            display=_Joining(),
            arguments={**_once_both_have_sushi(_JoiningFriend), "always": {"never swap": _never_swap}},
            so_far="Ann and Bob have both replied to “Sushi”. They still leave once they’ve heard from everyone.",
        ),
    )
}
