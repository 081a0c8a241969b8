"""The puzzle about a Byzantine voter, told as a coin that has been promised to two people."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar, Self

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.fault_tolerance.byzantine.protocol import Voter, count, same_decision
from distlib.node import Step, World

OWNERS = {"x": "Ann", "y": "Bob"}
"""The payee for each vote value."""
DEBTS = {"x": "bike", "y": "pizza"}
"""What Mal owes each payee for, which is also the icon on that payee's votes."""
BALLOTS = {"x": "Bike", "y": "Pizza"}
"""What each vote says. Votes name debts rather than payees, because the payees are also voters."""
VOTERS = {"a": "Ann", "b": "Bob", "c": "Cat", "d": "Dan", "liar": "Mal"}
"""Everyone who may vote. Cat and Dan join only in later rounds."""
_MOODS = (
    Label("shameless"),
    Label("keeps a straight face"),
    Label("honest by accident", "bad"),
    Label("not even blushing"),  # behind a mask, the laugh of a "good" status looks like a scream
)
"""Mal's status before any payout, after one, after two that agree, and after two that don't."""


@dataclass(frozen=True)
class RememberingVoter(Voter):
    """A voter that keeps its votes after deciding. The board shows them, but no handler depends on them any more."""

    def on_vote(self, source: str, value: str) -> Step[Self]:
        node, effects = super().on_vote(source, value)
        if node.decided and not self.decided:
            node = replace(node, votes=self.votes | {(source, value)})
        return node, effects


def payees(world: World) -> list[str]:
    """Return each server's payee, omitting undecided servers."""
    return [OWNERS[server.decided] for server in world.of(Voter) if server.decided]


def picture(value: str, text: str, *, is_firm: bool = True) -> Entry:
    """Return a large picture of the debt that a vote would pay."""
    return Entry(text, shade=[*OWNERS].index(value), is_firm=is_firm, symbol=DEBTS[value])


def _backers(server: Voter, value: str) -> str:
    """Return the names of the voters that a server has counted for a value."""
    return " + ".join(VOTERS[voter] for voter, vote in sorted(server.votes) if vote == value)


def _pays_the_rival(step: Happening) -> bool:
    server: Any = step.after.nodes[step.name]
    return not step.is_ignored and server.decided not in ("", server.value)


def _counts_mal_twice(step: Happening) -> bool:
    server: Any = step.before.nodes[step.name]
    return step.source == "liar" and not step.is_ignored and any(voter == "liar" for voter, _ in server.votes)


def _keeps_both_waiting(step: Happening) -> bool:
    """Return whether both servers have counted a vote from the liar, and neither has decided."""
    servers = step.after.of(Voter)
    return not step.is_ignored and all(not server.decided and "liar" in dict(server.votes) for server in servers)


class Liar(Story):
    """Two servers that count votes, and the liar that the player controls."""

    title = "A majority with a liar"
    story = (
        "Mal owes Ann for a bike and Bob for a pizza, so all three vote on which debt gets his only coin. "
        "You speak for Mal. Ann and Bob each have a server, which pays the first debt to get two votes."
    )
    goal = "Get Mal’s one coin paid to both Ann and Bob."
    opening = "Ann has voted “Bike”, and Bob “Pizza”. You choose what Mal says, and what arrives."
    experiments = (
        Experiment(
            "Own goal",
            "Make a server pay its owner’s rival.",
            "An honest server obeys the majority, even when its owner loses.",
            _pays_the_rival,
        ),
        Experiment(
            "Flip-flop",
            "Get one server to count two different votes from Mal.",
            "Mal’s first vote made it a tie, so the polls stayed open for his second.",
            _counts_mal_twice,
        ),
        Experiment(
            "Cliffhanger",
            "Get Mal’s vote counted by both servers while neither of them pays.",
            "Each server heard Mal back the other side, so each is waiting for a tiebreaker.",
            _keeps_both_waiting,
        ),
    )
    hint = "Who says that Mal may vote only once, or that both servers must get the same envelope?"
    why = (
        "Each server saw two votes out of three, because Mal voted in both majorities. Counting only his first vote "
        "wouldn’t help, since he can send each server a different one. A node that lies like this is called Byzantine."
    )
    boast = "Two out of three is a majority, and there can’t be two majorities. It’s maths."
    last_word = "He voted both ways? Fine, that was the warm-up. Now I’ll start trying."
    scenery = "saloon"
    top: Sequence[str] = ("liar",)
    names: ClassVar = {"a": "Ann’s server", "b": "Bob’s server", "liar": "Mal"}

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        return {name: RememberingVoter(**vars(node)) if type(node) is Voter else node for name, node in nodes.items()}

    def status(self, name: str, world: World) -> Label:
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return _MOODS[len(payees(world)) + bool(self.harm(world))]
        if node.decided:
            return Label(_backers(node, node.decided), "good")
        missing = node.quorum - max(count(node.votes, value) for value in OWNERS)
        return Label("needs 1 more vote" if missing == 1 else f"needs {missing} more votes", "wait")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of each debt with its voters, or only of the debt that the server has paid."""
        node = world.nodes[name]
        if not isinstance(node, Voter):
            return None
        if node.decided:
            return [picture(node.decided, f"Pays {OWNERS[node.decided]}")]
        tally = {value: _backers(node, value) for value in OWNERS}
        return [picture(value, voters or "No votes", is_firm=bool(voters)) for value, voters in tally.items()]

    def offer(self, source: str, target: str, message: Any) -> str:
        return f"Tell {VOTERS[target]} “{BALLOTS[message.value]}”" if source == "liar" else ""

    def message(self, message: Any) -> Label:
        return Label(BALLOTS[message.value], detail="a vote", symbol=DEBTS[message.value])

    def explain(self, step: Happening) -> str:
        before: Any = step.before.nodes[step.name]
        after: Any = step.after.nodes[step.name]
        owner = OWNERS[step.subject.value]
        if before.decided:
            return f"The polls have closed here: it has paid {OWNERS[before.decided]}, and gives no refunds."
        if step.is_ignored:
            return "Nice try, but it counts each vote once, however often you stuff the ballot box."
        if not after.decided:
            return "The bike and the pizza now have one vote each here, so the next vote takes the coin."
        if self.harm(step.after):
            return f"It also has a majority, so it pays {owner} a coin that has already been spent."
        if len(payees(step.after)) > 1:
            return f"It pays {owner} too. A fair election! Mal will never live it down."
        if _counts_mal_twice(step):
            return f"Mal has now voted both ways, and the server doesn’t blink. It pays {owner}."
        if after.decided == after.value:
            return f"Just what {owner} wanted to hear! With two votes out of three, it pays without a second thought."
        return f"Outvoted on its own turf, it dutifully pays {owner}."

    def stake(self, world: World) -> Stake:
        paid = payees(world)
        figures = [("Real coins", "1"), ("Debts paid", str(len({*paid})))]
        coins = [Token("$", group, is_missing=group >= len({*paid})) for group in range(len(OWNERS))]
        if self.harm(world):
            coins[1] = coins[1]._replace(is_extra=True)
            return Stake("Two majorities, and Mal is in both.", "bad", figures, coins)
        if not paid:
            return Stake("One coin, two debts, and no scruples.", "good", figures, coins)
        if len(paid) > 1:
            return Stake(f"Both servers paid {paid[0]}. The heist is off.", "good", figures, coins)
        return Stake(f"{paid[0]} has the coin, and the other server has no idea…", "wait", figures, coins)

    def harm(self, world: World) -> str:
        return "" if same_decision(world) else "One coin, spent twice"


DISPLAYS: dict[str, Display] = {"a majority with a liar": Liar()}
