"""Two hotfixes for the vote in which one voter lies: a ban on voting both ways, and signed votes."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any, Self

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Entry, Happening, Label, Stake, Token
from distlib.browser._board.displays.liar import BALLOTS, ITEMS, VOTERS, Liar, RememberingVoter, purchases
from distlib.fault_tolerance.byzantine.protocol import same_decision
from distlib.node import Message, Node, Send, Step, World


@dataclass(frozen=True)
class Sender(Node[Any, None]):
    """A voter that counts no votes, and sends a fixed list of messages."""

    sends: tuple[Send, ...]

    def on_start(self, saved: None) -> Step[Self]:
        return self, self.sends

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return self, ()


@dataclass(frozen=True)
class _Forgery(Message):
    """A vote that the liar casts in another voter's name."""

    voter: str
    value: str


@dataclass(frozen=True)
class _StrictVoter(RememberingVoter):
    """A voter that bans its peer, and stops counting, on seeing two different votes in that peer's name."""

    has_banned: bool = False

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if self.has_banned or self.decided:
            return self, ()
        voter = message.voter if isinstance(message, _Forgery) else source
        if dict(self.votes).get(voter, message.value) != message.value:
            return replace(self, has_banned=True), ()
        return self.on_vote(voter, message.value)


def _banned(world: World) -> list[str]:
    """Return the voters that their peers have banned."""
    return [voter.peers[0] for voter in world.of(_StrictVoter) if voter.has_banned]


def _an_honest_voter_remains(world: World) -> bool:
    """The honest voters never both ban each other."""
    return len(_banned(world)) < len(world.of(_StrictVoter))


class _Framing(Liar):
    """Shows the votes that the liar casts in other people's names, and the bans that they cause."""

    goal = "Get Ann and Bob to ban each other."

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, _StrictVoter):
            return Label("the only voter left" if self.harm(world) else "good at handwriting")
        if name in _banned(world):
            return Label("did nothing wrong" if self.harm(world) else f"banned by {VOTERS[node.peers[0]]}", "bad")
        return Label("feels betrayed", "wait") if node.has_banned else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if not isinstance(node, _StrictVoter):
            return None
        peer = VOTERS[node.peers[0]]
        if self.harm(world):
            return [Entry(f"Banned by {peer}", shade=3, symbol="ban")]
        if node.has_banned:
            return [Entry(f"Saw {peer} vote both ways", shade=2, symbol="lens")]
        return super().entries(name, world)

    def offer(self, source: str, target: str, message: Any) -> str:
        if source != "liar":
            return ""
        return f"Tell {VOTERS[target]}: “{VOTERS[message.voter]} votes {BALLOTS[message.value]}”"

    def message(self, message: Any) -> Label:
        if isinstance(message, _Forgery):
            return Label(BALLOTS[message.value], "bad", f"in {VOTERS[message.voter]}’s name", "mask")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        name, peer = VOTERS[step.name], VOTERS[before.peers[0]]
        if before.has_banned:
            return f"{name} is too upset to count any more votes."
        if after.has_banned:
            return f"{name} now has two different votes in {peer}’s name, and bans {peer} on the spot."
        if step.is_ignored:
            return super().explain(step)
        if not same_decision(step.after):
            return "The coin is spent twice again, but that was round 1’s goal. This time you need two bans."
        if after.decided:
            item = ITEMS[after.decided]
            return f"That’s two votes, so {name} buys the {item} and stops counting, too soon to catch {peer} out."
        return f"{name} notes that {peer} has voted “{BALLOTS[step.subject.value]}”, and will remember it."

    def stake(self, world: World) -> Stake:
        banned = _banned(world)
        figures = [("Liars banned", "0"), ("Honest voters banned", str(len(banned)))]
        if self.harm(world):
            return Stake("Mal’s own record is spotless.", "bad", figures)
        if not same_decision(world):
            return Stake("Spent twice, but this round’s goal is two bans.", "wait", figures)
        if buyer := next(iter(purchases(world)), ""):
            return Stake(f"{buyer} has stopped counting, and can’t ban anyone.", "wait", figures)
        if banned:
            return Stake("A friendship is on the rocks…", "wait", figures)
        return Stake("Ann and Bob trust each other completely.", "good", figures)

    def harm(self, world: World) -> str:
        return "" if _an_honest_voter_remains(world) else "Only the liar still has a vote"


@dataclass(frozen=True)
class _Poll(Message):
    """The question of whether to buy the liar a jet."""


@dataclass(frozen=True)
class _Signed(Message):
    """A vote that only its sender can have written. It doesn't say which poll it is for."""

    is_yes: bool


@dataclass(frozen=True)
class _Signer(Node[Any, None]):
    """A voter that is for the pizza, and against the jet."""

    was_asked: bool = False

    def on_start(self, saved: None) -> Step[Self]:
        return self, (Send("b", _Signed(is_yes=True)),)

    def on_message(self, source: str, message: Any) -> Step[Self]:
        return replace(self, was_asked=True), (Send("b", _Signed(is_yes=False)),)


@dataclass(frozen=True)
class _Treasurer(Node[Any, None]):
    """Runs one poll at a time, and buys its `item` once the latest votes of both signers are in favour."""

    item: str = "pizza"
    votes: frozenset[tuple[str, bool]] = frozenset()

    @property
    def has_bought(self) -> bool:
        """Whether the current poll has passed."""
        return self.votes == {("a", True), ("c", True)}

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_message(self, source: str, message: Any) -> Step[Self]:
        if isinstance(message, _Signed) and not self.has_bought:
            return replace(self, votes=frozenset({**dict(self.votes), source: message.is_yes}.items())), ()
        if isinstance(message, _Poll) and self.has_bought and self.item == "pizza":
            return replace(self, item="jet", votes=frozenset()), (Send("a", message), Send("c", message))
        return self, ()


def _no_jet(world: World) -> bool:
    """The treasurer buys nothing that the voters are against."""
    (treasurer,) = world.of(_Treasurer)
    return not (treasurer.has_bought and treasurer.item == "jet")


class _TwoPolls(Liar):
    """Shows the poll that Bob is running, with the latest vote from each signer."""

    goal = "Get Bob to buy Mal a private jet."
    top = ("a", "c")

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "liar":
            return Label("packing his bags" if self.harm(world) else "has expensive tastes")
        if name == "b":
            return Label("two “Yes” votes", "good") if node.has_bought else Label(f"poll: buy a {node.item}?")
        if self.harm(world):
            return Label("never agreed to that", "bad")
        return Label("“No” to the jet") if node.was_asked else Label("“Yes” to pizza", "good")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node = world.nodes[name]
        if name == "liar":
            (bob,) = world.of(_Treasurer)
            wish = "Wants a jet" if bob.has_bought or bob.item == "jet" else "Pizza first, then a jet"
            return [Entry("Owns a jet" if self.harm(world) else wish, is_firm=not _no_jet(world), symbol="plane")]
        if not isinstance(node, _Treasurer):
            return None
        missing = " and ".join(VOTERS[voter] for voter in "ac" if (voter, True) not in node.votes)
        text = f"Needs “Yes” from {missing}" if missing else f"Bought a {node.item}"
        return [Entry(text, shade=1, is_firm=not missing, symbol="plane" if node.item == "jet" else "pizza")]

    def offer(self, source: str, target: str, message: Any) -> str:
        return "Ask Bob for a jet" if source == "liar" else ""

    def message(self, message: Any) -> Label:
        if isinstance(message, _Poll):
            return Label("Buy a jet?", symbol="plane")
        return Label("Yes" if message.is_yes else "No", detail="signed", symbol="check" if message.is_yes else "cross")

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes["b"]
        after: Any = step.after.nodes["b"]
        if step.name != "b":
            return f"{VOTERS[step.name]} laughs, and signs a “No”."
        if isinstance(step.subject, _Poll):
            if not step.is_ignored:
                return "He starts a new count, and asks Ann and Cat about the jet."
            if before.item == "jet":
                return "Bob is already holding a poll on the jet."
            return "Bob runs one poll at a time, so he throws the request away. Ask again once he has bought the pizza."
        voter = VOTERS[str(step.source)]
        if step.is_ignored:
            return "No poll is open, so Bob ignores it." if before.has_bought else "Bob has already counted that vote."
        if not step.subject.is_yes:
            return f"{voter} is against the jet. Has she signed anything else that you could resend?"
        if after.item == "pizza":
            return "That’s both of them, so Bob buys a pizza." if after.has_bought else f"{voter}’s signature is real."
        return f"{voter} meant the pizza, but her vote says only “Yes”, so Bob counts it for the jet."

    def stake(self, world: World) -> Stake:
        (bob,) = world.of(_Treasurer)
        is_fed = bob.has_bought or bob.item == "jet"
        figures = [("Budget", "$12"), ("Spent", "$9,000,012" if self.harm(world) else "$12" if is_fed else "$0")]
        tokens = [Token("pizza", is_missing=not is_fed), Token("plane", is_missing=not self.harm(world))]
        if self.harm(world):
            return Stake("Every signature was real.", "bad", figures, tokens)
        if bob.item == "jet":
            is_stuck = not all(is_yes for _, is_yes in bob.votes) or all(each.was_asked for each in world.of(_Signer))
            note = "Nobody wants a jet. What could you resend?" if is_stuck else "The poll on the jet is open."
            return Stake(note, "wait", figures, tokens)
        return Stake(
            "Now Mal can ask for his jet." if is_fed else "First, there’s a poll on lunch.", "good", figures, tokens
        )

    def harm(self, world: World) -> str:
        return "" if _no_jet(world) else "Voted for pizza, got a jet"


CHANGES: dict[str, tuple[Change, ...]] = {
    "a majority with a liar": (
        Change(
            title="Ban two-faced voters",
            rule="Two matching votes still end the count, but anyone caught voting both ways is banned.",
            hint="Ann must see Bob’s real vote and a fake one. Which can arrive first without ending her count?",
            why=(
                "Ann and Bob trusted the name on each vote, so Mal framed them both. Catching liars works only if "
                "each message proves who sent it, which is called authentication."
            ),
            so_far="Mal has learnt to forge votes in other people’s names.",
            boast="One more double vote, and Mal is out. Honest voters have nothing to fear.",
            last_word="On the bright side, the next vote will be unanimous.",
            star=2,
            display=_Framing(),
            arguments={
                "nodes": {
                    "a": _StrictVoter("a", ("b",), "x", quorum=2),
                    "b": _StrictVoter("b", ("a",), "y", quorum=2),
                    "liar": Sender((Send("a", _Forgery("b", "x")), Send("b", _Forgery("a", "y")))),
                },
                "always": {"an honest voter remains": _an_honest_voter_remains},
            },
        ),
        Change(
            title="Sign every vote",
            rule="To buy anything, Bob needs a signed “Yes” from both Ann and Cat. Mal can’t forge signatures.",
            hint="Does a signed “Yes” say what it is for? “Resend” makes a duplicate of an old message.",
            needs_resend=True,
            why=(
                "A signature proves who said “Yes”, but these votes didn’t say which poll they were for. Reusing an "
                "old signed message is called a replay attack."
            ),
            so_far="Ann and her friend Cat have voted for a pizza. Once Bob has bought it, Mal can ask for a jet.",
            boast="Mal gets no vote, and he can’t forge one. What can he do, ask nicely?",
            last_word="I checked both signatures. Twice, now that I think of it.",
            star=0,
            display=_TwoPolls(),
            arguments={
                "nodes": {"a": _Signer(), "b": _Treasurer(), "liar": Sender((Send("b", _Poll()),)), "c": _Signer()},
                "always": {"no jet": _no_jet},
            },
        ),
    )
}
