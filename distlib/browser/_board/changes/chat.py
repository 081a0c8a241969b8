"""Two hotfixes for the group chat in which an acknowledgement overtakes a suggestion."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.chat import DISHES, Chat, diners, dinner_of, favourite, has_seen, picture
from distlib.consistency.broadcast.ordering import LamportMember
from distlib.consistency.broadcast.protocol import Post
from distlib.consistency.broadcast.runs import RACE, group
from distlib.node import Effects, Message, Send, Step, World


@dataclass(frozen=True)
class _Plan(Message):
    """Announces the best post that the organizer has received so far."""

    post: Post


@dataclass(frozen=True)
class _Go(Message):
    """Tells a guest to follow the latest plan, once this many plans have arrived."""

    plans: int


@dataclass(frozen=True)
class _Guest(LamportMember):
    """A member that sends its post to the organizer, and delivers the last plan to arrive once it has them all."""

    plans: tuple[Post, ...] = ()
    expected: int | None = None

    def is_ready(self, post: Post) -> bool:
        return False  # only the organizer's word delivers a post

    def broadcast(self, post: Post) -> Step[Self]:
        return self.hold(post), (Send("ann", post),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Go):
            node = replace(self, expected=message.plans)
        else:
            node = replace(self, plans=(*self.plans, message.post), held=(message.post,))
        return node.deliver(node.plans[-1]) if len(node.plans) == node.expected else (node, ())


class _Organizer(_Guest):
    """A member that announces each post that beats the earlier ones, and says “Go” once it has everyone's post."""

    def on_message(self, source: str, message: Any) -> Step[Self]:
        node = self.hold(message)
        texts: Effects = ()
        if message == node.held[0]:
            node, texts = replace(node, plans=(*self.plans, message)), self.to_others(_Plan(message))
        if len(node.held) < len(self.others):
            return node, texts
        node, effects = node.deliver(node.held[0])
        return node, (*texts, *self.to_others(_Go(len(node.plans))), *effects)


def _with_an_organizer() -> dict[str, Any]:
    """Return the arguments for a game in which Ann is the organizer."""
    return {"nodes": {**group(_Guest, RACE), "ann": group(_Organizer, RACE)["ann"]}}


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
        if message.sender != favourite(node):
            return node, ()
        return replace(node, votes=(*self.votes, message.sender)), self.to_others(_Seconded(message))


class _Organizing(Chat):
    """Shows Ann's plans, and what she and Bob are waiting for."""

    goal = "Send Bob, who wants pizza, to the sushi bar."
    headline = "Bob eats alone"
    asleep = "cat"

    def status_at_home(self, phone: Any) -> Label:
        if isinstance(phone, _Organizer):
            return Label("needs 1 more idea" if phone.held else "needs 2 ideas", "wait")
        if phone.expected:
            return Label(f"has {len(phone.plans)} of {_plans(phone.expected)}", "wait")
        return Label("waiting for “Go”", "wait")

    def entries_at_home(self, phone: Any) -> Sequence[Entry]:
        if author := favourite(phone):
            return [picture(author, f"{DISHES[author]}?")._replace(is_firm=False)]
        return [Entry("No ideas yet", is_firm=False, symbol="phone")]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Go):
            return Label(f"Go (I sent {_plans(message.plans)})", symbol="check")
        if isinstance(message, _Plan):
            idea = super().message(message.post)
            return idea._replace(text=f"Plan: {idea.text}")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        new: Any = step.after.nodes[step.name]
        friend = step.name.title()
        if isinstance(new, _Organizer):
            if not old.held:
                return "It’s the best idea so far, so Ann makes it the plan."
            if new.plans == old.plans:
                return "Sushi doesn’t beat pizza, so the plan stands. Ann texts “Go” and leaves."
            return "Pizza beats sushi, so Ann texts a new plan, then “Go”, and leaves."
        if dinner := dinner_of(new):
            return f"Nothing is missing, and the last plan to arrive said {dinner.lower()}. Off {friend} goes."
        if isinstance(step.subject, _Go):
            return f"That trick won’t work twice: {friend} counts the plans, and waits for the rest."
        return f"{friend} takes this for the latest plan, and starts craving {DISHES[new.held[0].sender].lower()}."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        ann: Any = world.nodes["ann"]
        bob: Any = world.nodes["bob"]
        if self.harm(world):
            return stake._replace(note="Every text arrived, but the old plan came last.")
        if has_seen(ann, "bob") and len(ann.plans) == 1:
            return stake._replace(note="Pizza is Ann’s only plan, so sushi can’t win.", tone="good")
        if bob.plans and bob.plans[0].sender == "cat":
            return stake._replace(note="Bob will get Ann’s plans in the right order.", tone="good")
        if len(ann.plans) > 1:
            return stake._replace(note="Ann has changed her mind…", tone="wait")
        return stake._replace(note="Ann is in charge, and nobody has left.", tone="good")


def _plans(count: int) -> str:
    return "1 plan" if count == 1 else f"{count} plans"


class _Votes(Chat):
    """Shows votes in place of acknowledgements, and how each friend has voted."""

    goal = "Get one friend to each restaurant."
    headline = "Two winners, one dinner"

    def status_at_home(self, phone: Any) -> Label:
        return Label("voted twice", "wait") if len(phone.votes) > 1 else Label("waiting for a text")

    def entries_at_home(self, phone: Any) -> Sequence[Entry]:
        votes = [picture(author, f"Voted {DISHES[author].lower()}") for author in phone.votes]
        return votes or [Entry("No vote yet", is_firm=False, symbol="question")]

    def message(self, message: Any) -> Label:
        if isinstance(message, _Seconded):
            idea = super().message(message.post)
            return idea._replace(text=f"{idea.text} wins!", symbol="crown")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        friend = step.name.title()
        is_result = isinstance(step.subject, _Seconded)
        author = step.subject.post.sender if is_result else step.subject.sender
        dish = DISHES[author]
        if dinner_of(old) and (is_result or dinner_of(old) != dish):
            return f"Too late: {friend} is already reading the menu."
        if is_result:
            voters = f"{author.title()} and {str(step.source).title()}"
            return f"{voters} both voted for it, and you can’t argue with a majority. Off {friend} goes."
        if favourite(step.after.nodes[step.name]) != author:
            return f"Pizza beats sushi, so {friend} doesn’t vote for sushi."
        result = f"With {author.title()}, that’s 2 of 3, so she texts “{dish} wins!”"
        if old.held:
            return f"Pizza beats sushi, so {friend} votes again. {result}"
        return f"{friend} votes for it. {result} She hates arriving first, so she waits for a friend’s text."

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Three friends, and a majority for each restaurant.")
        votes = {
            text.post.sender
            for _, target, text in world.in_flight
            if isinstance(text, _Seconded) and not dinner_of(world.nodes[target])
        }
        if not votes and diners(world, "Sushi") == ["Bob", "Cat"]:
            return stake._replace(note="Bob and Cat agree on sushi, and Ann is still at home.", tone="good")
        winners = votes | {favourite(phone) for phone in world.nodes.values() if dinner_of(phone)}
        if len(winners) > 1:
            return stake._replace(note="Both dishes have won! Who hears which result?", tone="wait")
        if "cat" in winners:
            return stake._replace(note="Sushi has won the vote. Surely that settles it?", tone="wait")
        if "bob" in winners and not has_seen(world.nodes["ann"], "bob"):
            return stake._replace(note="Pizza has won the vote. Surely that settles it?", tone="wait")
        return stake


CHANGES: dict[str, tuple[Change, ...]] = {
    "everyone has acknowledged": (
        Change(
            title="Let the majority decide",
            rule="Friends vote for the best idea they’ve seen. It takes two votes to win.",
            hint="Pizza beats sushi. What if a friend sees sushi first and pizza second?",
            why=(
                "Order still mattered: one friend saw sushi before pizza, voted for each in turn, and so counted in "
                "both majorities. A majority settles a question only if each voter votes once."
            ),
            boast="Who cares which text comes first? Two friends out of three can’t be wrong.",
            last_word="One friend, two votes. I may have skimmed the chapter on democracy.",
            star=2,
            display=_Votes(),
            arguments=_once_bob_has_sushi(group(_VotingMember, RACE)),
            so_far="Cat is awake, and pizza still beats sushi. Nobody leaves until another friend texts them a winner.",
        ),
        Change(
            title="Appoint an organizer",
            rule=(
                "Ann texts a new plan whenever she hears a better idea, then “Go”. Bob follows the last plan to arrive."
            ),
            hint="How can you make Ann send two plans? And must they reach Bob in the order she sent them?",
            why=(
                "Ann’s new plan overtook her old one, so the stale plan reached Bob last. Counting texts shows that "
                "none is missing, but not the order in which they were sent."
            ),
            boast="Ann’s the boss, and her “Go” says how many plans to wait for. Overtake that!",
            last_word="Bob suggested pizza, won, and is eating sushi. But he missed no texts.",
            star=0,
            display=_Organizing(),
            arguments=_with_an_organizer(),
            so_far="Cat has dozed off again. Ann’s “Go” will say how many plans she sent, and Bob waits for them all.",
        ),
    )
}
