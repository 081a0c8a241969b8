"""Two hotfixes for the group chat in which an acknowledgement overtakes a suggestion."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.chat import DISHES, Chat, diners, dinner_of, has_seen
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import CancelTimer, Message, Send, SetTimer, Step, World


@dataclass(frozen=True)
class _Plan(Message):
    """Announces the post that the organizer or her deputy has picked."""

    post: Post


@dataclass(frozen=True)
class _Question(Message):
    """Asks the organizer whether she has picked a post."""


@dataclass(frozen=True)
class _NotYet(Message):
    """Tells the deputy that the organizer hasn't picked a post."""


class _Guest(LamportMember):
    """A member that sends its post to the organizer, and delivers the post in the first plan it receives."""

    def is_ready(self, post: Post) -> bool:
        return False  # only a plan delivers a post

    def broadcast(self, post: Post) -> Step[Self]:
        return self.hold(post), (Send("ann", post),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return self.deliver(message.post) if isinstance(message, _Plan) and not self.delivered else (self, ())

    def pick(self, post: Post) -> Step[Self]:
        """Deliver a post, and tell the other members to do the same."""
        node, effects = self.deliver(post)
        return node, (*effects, *self.to_others(_Plan(post)))


class _Organizer(_Guest):
    """A member that picks the first post it receives."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.delivered:
            return self, ()
        if isinstance(message, _Question):
            return self, (Send(source, _NotYet()),)
        return self.pick(message) if isinstance(message, Post) else super().on_message(source, message)


@dataclass(frozen=True)
class _Deputy(_Guest):
    """A member that checks with the organizer after a timeout, and picks its own post if she hasn't picked one."""

    has_asked: bool = False

    def broadcast(self, post: Post) -> Step[Self]:
        return self.hold(post), (SetTimer("ask", (60, 60)),)

    def on_timer(self, name: Hashable) -> Step[Self]:
        return replace(self, has_asked=True), (Send("ann", _Question()),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _NotYet) and not self.delivered:
            return self.pick(self.held[0])
        node, effects = super().on_message(source, message)
        return node, effects if self.has_asked else (*effects, CancelTimer("ask"))


def _with_an_organizer() -> dict[str, Any]:
    """Return the arguments for a game in which Ann is the organizer, and Cat is her deputy."""
    roles: dict[str, type[_Guest]] = {"ann": _Organizer, "bob": _Guest, "cat": _Deputy}
    return {"nodes": {name: group(role, RACE)[name] for name, role in roles.items()}}


def _once_bob_has_sushi(nodes: dict[str, Any]) -> dict[str, Any]:
    """Return the arguments for a game that starts once Cat's post has reached Bob, who must not answer it."""
    (bob, bobs_effects), (cat, cats_effects) = (nodes[name].on_start(None) for name in DISHES)
    (sushi,) = (effect for effect in cats_effects if isinstance(effect, Send) and effect.target == "bob")
    bob, _ = bob.on_message("cat", sushi.message)
    remaining = tuple(effect for effect in cats_effects if effect != sushi)
    return {"nodes": nodes, "start": {"bob": (bob, bobs_effects), "cat": (cat, remaining)}}


@dataclass(frozen=True)
class _Seconded(Message):
    """A vote for a post. The voter and the post's author form a majority: two of three."""

    post: Post


@dataclass(frozen=True)
class _VotingMember(LamportMember):
    """A member that votes for the best post so far, and delivers the post in the first vote it receives."""

    votes: tuple[str, ...] = ()  # the authors of the posts that it has backed, which only the display reads

    def broadcast(self, post: Post) -> Step[Self]:
        node, effects = super().broadcast(post)
        return replace(node, votes=(self.name,)), effects

    def is_ready(self, post: Post) -> bool:
        return False  # only a vote delivers a post

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Seconded):
            return (self, ()) if self.delivered else self.deliver(message.post)
        node = self if message in self.delivered else self.hold(message)
        favourite = (*node.delivered, *node.held)[0]
        if message != favourite:
            return node, ()
        return replace(node, votes=(*self.votes, message.sender)), self.to_others(_Seconded(message))


class _Organizing(Chat):
    """Shows who is in charge, and what each friend is waiting for."""

    lonely_dish = "Sushi"
    timers: ClassVar = {"ask": "Get hungry"}

    def status(self, name: str, world: World) -> Label:
        phone = world.nodes[name]
        if dinner_of(phone):
            return super().status(name, world)
        if isinstance(phone, _Deputy):
            return Label("needs Ann’s answer", "wait") if phone.has_asked else Label("loyal deputy")
        return Label("needs an idea" if isinstance(phone, _Organizer) else "needs a plan")

    def message(self, message: Any) -> Label:
        if isinstance(message, _Question):
            return Label("Picked yet?", symbol="question")
        if isinstance(message, _NotYet):
            return Label("Not yet", symbol="timer")
        if isinstance(message, _Plan):
            idea = super().message(message.post)
            return idea._replace(text=f"{idea.text} it is!")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        friend = step.name.title()
        if step.source is None:
            return "Cat would never go behind Ann’s back, so she asks first."
        if dinner_of(step.before.nodes[step.name]):
            if isinstance(step.subject, _Question):
                return "Ann has picked, and has already texted Cat to say so."
            return f"Too late: {friend} is already reading the menu."
        if isinstance(step.subject, _Question):
            return "Ann has no ideas yet, and truthfully says so."
        if isinstance(step.subject, _NotYet):
            return "Straight from the organizer! Cat takes charge and, after careful thought, picks sushi."
        if isinstance(step.subject, _Plan):
            return f"A plan is a plan. {friend} leaves for {DISHES[step.subject.post.sender].lower()}."
        return "Ann picks pizza, tells the others, and leaves."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        pizza, sushi = diners(world, "Pizza"), diners(world, "Sushi")
        if pizza and sushi:
            return stake._replace(note="One dinner, two organizers.")
        if "Cat" in pizza or "Ann" in sushi:
            return stake._replace(note="Ann and Cat agree, so the evening is safe.", tone="good")
        if sushi:
            return stake._replace(note="Cat has taken charge, and Ann doesn’t know…", tone="wait")
        if any(isinstance(text, _NotYet) for _, _, text in world.in_flight):
            return stake._replace(note="“Not yet” was true when Ann sent it…", tone="wait")
        note = "Ann has picked, so she’ll never say “Not yet”." if pizza else "Ann is in charge, and nobody has left."
        return stake._replace(note=note, tone="good")


class _Votes(Chat):
    """Shows votes in place of acknowledgements, and how each friend has voted."""

    lonely_dish = "Pizza"

    def status(self, name: str, world: World) -> Label:
        return super().status(name, world) if dinner_of(world.nodes[name]) else Label("needs an “I’m in”")

    def entries(self, name: str, world: World) -> Sequence[Entry]:
        phone: Any = world.nodes[name]
        (entry,) = super().entries(name, world)
        if dinner_of(phone):
            return [entry]
        if not phone.votes:
            return [entry._replace(text="No vote yet")]
        return [entry._replace(text="Voted twice" if len(phone.votes) > 1 else f"Voted {entry.symbol}")]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Seconded):
            idea = super().message(message.post)
            return idea._replace(text=f"I’m in: {idea.text}")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        friend = step.name.title()
        if isinstance(step.subject, _Seconded):
            if dinner_of(old):
                return f"Too late: {friend} is already reading the menu."
            if step.subject.post.sender == "bob":
                return f"With Bob, that’s two friends out of three. {friend} leaves for pizza."
            return f"With Cat, that’s two friends out of three. {friend} leaves for sushi."
        if dinner_of(old):
            if dinner_of(old) == DISHES[step.subject.sender]:
                return f"{friend} is already on the way there, and texts “I’m in”."
            return f"Too late: {friend} is already reading the menu."
        if not old.held:
            return f"It’s the only idea that {friend} has seen, so she texts “I’m in”."
        if step.subject.sender == "bob":
            return f"Pizza beats sushi, so {friend} changes her mind and texts “I’m in”."
        return f"Pizza beats sushi, so {friend} doesn’t vote for sushi."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Three friends, and a majority for each restaurant.")
        votes = {
            text.post.sender
            for _, target, text in world.in_flight
            if isinstance(text, _Seconded) and not dinner_of(world.nodes[target])
        }
        if "cat" in votes and not diners(world, "Sushi"):
            return stake._replace(note="A vote for sushi is in flight…", tone="wait")
        if "bob" in votes and not diners(world, "Pizza") and not has_seen(world.nodes["ann"], "bob"):
            return stake._replace(note="A vote for pizza is in flight…", tone="wait")
        if not votes and diners(world, "Sushi") == ["Bob", "Cat"]:
            return stake._replace(note="Bob and Cat agree on sushi, and Ann is still at home.", tone="good")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    "everyone has acknowledged": (
        Change(
            title="Let the majority decide",
            symbol="person",
            rule="Friends text “I’m in” for the best idea so far. Anyone who gets an “I’m in” leaves for that place.",
            hint="Pizza beats sushi. What if a friend sees sushi first and pizza second?",
            why=(
                "One friend backed sushi and then switched to pizza, so she counted in both majorities. A majority "
                "(a quorum) settles a question only if each voter votes once."
            ),
            boast="No more “Got it”. One friend suggests, one agrees: that’s two out of three.",
            last_word="One friend, two votes. I may have skimmed the chapter on democracy.",
            star=2,
            display=_Votes(),
            arguments=_once_bob_has_sushi(group(_VotingMember, RACE)),
            so_far="Bob has seen “Sushi”, but pizza still beats sushi.",
        ),
        Change(
            title="Appoint an organizer",
            symbol="crown",
            rule="Ann picks the first idea she gets. Her deputy, Cat, picks only if Ann says that she hasn’t yet.",
            hint="Ann never lies. But how long does “Not yet” stay true?",
            why=(
                "“Not yet” was true when Ann sent it, but it wasn’t a promise, so both friends picked. Two leaders "
                "at the same time means split brain. A deputy may take over only once the old leader can’t act."
            ),
            boast="Forget democracy. One boss, and a deputy who always checks with her first.",
            last_word="She said “not yet”. I heard “be my guest”.",
            star=0,
            display=_Organizing(),
            arguments=_with_an_organizer(),
            so_far="Bob has sent Ann his idea. Cat is keeping hers in reserve.",
        ),
    )
}
