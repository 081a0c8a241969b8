"""What every round of the football score puzzles shows. The cache is a scoreboard, and the database a reporter."""

from __future__ import annotations

from collections.abc import Hashable, Mapping, Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.scores_nodes import Cancel, site
from distlib.browser._board.displays.story import Story
from distlib.node import World

FANS = {"r1": "Ann", "r2": "Bob"}
SCORE = "2–1"
_STATES = {
    "away": Label("not here yet"),
    "waiting": Label("loading", "wait"),
    "served": Label("has the score", "good"),
    "gone": Label("has left"),
}


def told(world: World, answer: type) -> set[str]:
    """Return the fans who have ever been sent this kind of answer. Messages stay in flight, so they can be resent."""
    return {FANS[target] for _, target, message in world.in_flight if isinstance(message, answer)}


def node_of(name: str, world: World) -> Any:
    """Return a node, which is never down in these puzzles."""
    return world.nodes[name]


def holder_of(world: World) -> str:
    """Return the fan who holds the lock or the lease, or an empty string."""
    return FANS.get(node_of("cache", world).holder, "")


def has_ann_walked_off(world: World) -> bool:
    """Return whether Ann holds the lock or the lease, although she has left."""
    return holder_of(world) == "Ann" and node_of("r1", world).state == "gone"


def is_fetching(name: str, world: World) -> bool:
    """Return whether a fan has sent a query, and is still waiting for the score."""
    has_queried = any(source == name and isinstance(message, site.Fetch) for source, _, message in world.in_flight)
    return has_queried and node_of(name, world).state == "waiting"


def is_stampede(world: World) -> bool:
    """Return whether the database is running both fans' queries."""
    return len(node_of("database", world).running) > 1


def scoreboard(score: str) -> list[Entry]:
    """Return the two teams' crests with their goals, or with question marks if `score` is empty."""
    home, away = (score or "?–?").split("–")
    return [Entry(f"Home {home}", "", 0, bool(score), "shield"), Entry(f"Away {away}", "", 3, bool(score), "crown")]


class Scores(Story):
    """Two fans, the reporter, and a scoreboard that lets one fan at a time fetch the score."""

    goal = "Make sure Bob never sees the score."
    scenery = "stadium"
    normal = "When nothing fails, Ann calls the reporter and posts the score on the scoreboard, where Bob finds it."
    top = ("r1", "r2")
    names: ClassVar = {**FANS, "cache": "Scoreboard", "database": "Reporter"}
    symbols: ClassVar = dict.fromkeys((*FANS, "database"), "person")
    timers: ClassVar = {
        "come": "Open the page",
        "patience": "Give up",
        "again": "Ask again",
        "slice": "Give the score",
        "page 1": "",
    }
    normal_timers = (("r1", "come"), ("database", "slice"), ("r2", "come"))
    permit = "lock"
    """What the cache gives to the fan who may fetch the score."""
    when_stuck = "Ann has walked off with the lock."
    stand_ins: ClassVar[Mapping[type, Any]] = {}
    """Maps each chapter class to its version with ghost fields."""

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Replace the chapter's nodes with ones that record more for the board."""
        kinds = self.stand_ins
        return {name: kinds[type(node)](**vars(node)) if type(node) in kinds else node for name, node in nodes.items()}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Return the label of a timer's button, but only while the button can do something."""
        node = node_of(name, world)
        if name == "r1" and timer == ("patience" if self.is_ann_retrying(world) else "again"):
            return ""  # a second button would make her card taller than Bob's for the whole game
        is_useful = node.holder if name == "cache" else node.running if name == "database" else node.state != "served"
        return self.timer(name, timer) if is_useful else ""

    def is_ann_retrying(self, world: World) -> bool:
        """Return whether Ann's button means “retry”, which it does once her leaving can no longer hurt Bob."""
        is_settled = node_of("cache", world).pages or node_of("r2", world).state == "served"
        return bool(is_settled) and "Ann" in told(world, site.Wait)

    def status(self, name: str, world: World) -> Label:
        """Return what a fan, the scoreboard or the reporter is doing."""
        node = node_of(name, world)
        if name == "cache" and (holder := holder_of(world)):
            # The board hangs a padlock on the card of the fan that this names.
            return Label(f"locked by {holder}" if self.permit == "lock" else f"leased to {holder}", "wait")
        if name == "cache":
            return Label("filled" if node.pages else "blank")
        if name == "database":
            return (Label("knows the score"), Label("on the phone"), Label("missing the match", "bad"))[
                len(node.running)
            ]
        if name == "r2" and self.harm(world):
            return Label("still loading", "bad")
        return _STATES[node.state]

    def figure(self, name: str, world: World) -> str:
        """Return an unknown score for a card that has no picture. The board turns it into a waiting fan's spinner."""
        return "" if self.entries(name, world) else "?–?"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of the scoreboard, of the reporter's calls, or of a fan who has stopped waiting."""
        node = node_of(name, world)
        if name == "cache":
            return scoreboard(SCORE if node.pages else "")
        if name == "database":
            calls = [Entry(self.name(query.reader), shade=3, symbol="phone") for query in node.running]
            return calls or [Entry("Watching the match", shade=3, symbol="lens")]
        if node.state == "served":
            return [Entry(f"{SCORE}! Hooray!", shade=2, symbol="heart")]
        return [Entry("Gone for pizza", symbol="pizza")] if node.state == "gone" else None

    def message(self, message: Any) -> Label:
        """Return the label of a message's envelope."""
        labels = {
            site.Get: Label("Score, please", symbol="question"),
            site.Hit: Label(f"It’s {SCORE}", "good"),
            site.Miss: Label(f"Your {self.permit}", detail="call the reporter", symbol="lock"),
            site.Wait: Label("Wait", "bad"),
            site.Fetch: Label("Call", symbol="phone"),
            site.Cancel: Label("Hang up", symbol="ban"),
            site.Row: Label("Answer", "good", SCORE),
            site.Fill: Label(f"Post {SCORE}", "good"),
        }
        return next(label for kind, label in labels.items() if isinstance(message, kind))

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide a cancellation that has nothing to cancel."""
        return isinstance(message, Cancel)

    def explain(self, step: Happening) -> str:
        """Return a sentence that explains a step."""
        node = node_of(step.name, step.before)
        fan = FANS.get(step.name) or FANS.get(step.source or "")
        match step.subject:
            case site.Get() if node.pages:
                return f"It has the score, so {fan} needn’t bother the reporter."
            case site.Get() if step.source == node.holder:
                return f"It says “Wait” to everyone, even to {fan}, who has the {self.permit}."
            case site.Get() if has_ann_walked_off(step.before):
                return "It tells Bob to wait for Ann, who is busy choosing toppings."
            case site.Get() if node.holder:
                return f"{holder_of(step.before)} has the {self.permit}, so {fan} must wait."
            case site.Get() if has_ann_walked_off(step.after):
                return f"It can’t tell that Ann has left, so it gives her the {self.permit}."
            case site.Get():
                return f"It has no score, so it gives {fan} the {self.permit}. Anyone else who asks must wait."
            case site.Miss() if node.state == "gone":
                return "Ann has left, so nobody calls the reporter."
            case site.Miss() | site.Wait() | site.Hit() if node.state != "waiting":
                return f"{fan} is no longer waiting, so the message goes unread."
            case site.Miss():
                return f"It’s {fan}’s turn, so {fan} calls the reporter."
            case site.Wait() if is_fetching(step.name, step.before):
                return f"Too late: {fan} has already called the reporter."
            case site.Wait() if step.name == "r1":
                return "Ann stares at the spinner, and her patience wears thin."
            case site.Wait():
                return f"{fan} stares at the spinner, and will have to ask again."
            case site.Hit():
                return f"{SCORE}! {fan} has the score at last."
            case site.Fetch() if step.is_ignored:
                return f"The reporter is already talking to {fan}."
            case site.Fetch() if is_stampede(step.after):
                return f"A phone at each ear! The reporter never checks who has the {self.permit}."
            case site.Fetch():
                return f"The reporter picks up. {fan} stays on the line until you tap “Give the score”."
            case site.Cancel() if any(query.reader == step.source for query in node.running):
                return "Ann’s call ends without an answer. The scoreboard isn’t told."
            case site.Cancel() if "Ann" in told(step.before, site.Row):
                return "Too late: the reporter has already answered Ann."
            case site.Cancel():
                return "Ann isn’t on the line, so there is no call to end."
            case site.Row() if node.state == "gone":
                return "Ann has left, but her phone still passes the score on to the scoreboard."
            case site.Row():
                return f"{fan} hears the score, and passes it on to the scoreboard."
            case site.Fill() if node.pages:
                return "It already has the score."
            case site.Fill() if step.source != node.holder:
                return f"It takes the score from {fan}, {self.permit} or no {self.permit}."
            case site.Fill():
                return f"It shows the score and takes back the {self.permit}. Any fan who asks will get an answer."
            case "come" | "again":
                return f"{fan} asks the scoreboard for the score."
            case "slice" if node.running:
                return f"The answer goes to {FANS[node.running[0].reader]}, not to the scoreboard."
            case "slice":
                return "The caller has hung up, so there is nobody to answer."
            case "patience" if node.has_queried:
                return "Ann gets bored, tries to hang up and goes out for pizza. She won’t be back."
            case "patience":
                return "Ann gets bored and goes out for pizza, without telling anyone. She won’t be back."
        return ""

    def stake(self, world: World) -> Stake:
        """Return how things stand for Bob."""
        if self.harm(world):
            return Stake(self.when_stuck, "bad")
        if node_of("r2", world).state == "served":
            return Stake("Bob has seen the score.")
        return Stake(self.outlook(world), "wait")

    def outlook(self, world: World) -> str:
        """Return the stake's note while Bob still has hope."""
        if node_of("cache", world).pages:
            return "The score is up, so Bob only has to ask."
        if holder := holder_of(world):
            return f"It’s {holder}’s job to fetch the score."
        return f"The next fan to ask gets the {self.permit}."
