"""The puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

site: Any = import_module("distlib.caching.fault_tolerance.protocol")

_SETTING = (
    "Ann and Bob both want the football score, which isn’t in the cache yet. To spare the database, the cache lets "
    "one of them fetch it and tells the other to wait. "
)
_STATES = {
    "away": Label("not here yet"),
    "waiting": Label("loading", "wait"),
    "served": Label("has the score", "good"),
    "gone": Label("has left", "bad"),
}
_FANS = {"r1": "Ann", "r2": "Bob"}


def _told(world: World, answer: type) -> list[str]:
    """Return the fans to whom the cache has sent this kind of answer, which stays in flight since it can be resent."""
    return sorted({_FANS[target] for _, target, message in world.in_flight if isinstance(message, answer)})


class _Scores(Story):
    goal = "Leave Bob waiting forever, even if lost messages are resent."
    normal = "When nothing fails, Ann fetches the score and fills the cache, where Bob finds it."
    hint = "Ann may leave, but Bob keeps asking. What if it is her turn to fetch the score when she leaves?"
    top = ("r1", "r2")
    names: ClassVar = {**_FANS, "cache": "Cache", "database": "Database"}
    symbols: ClassVar = dict.fromkeys(_FANS, "person")
    timers: ClassVar = {
        "come": "Open the page",
        "patience": "Close the page",
        "again": "Ask again",
        "slice": "Finish query",
    }
    normal_timers = (("r1", "come"), ("database", "slice"), ("r2", "come"))
    lock_button = ""
    when_time_passes = ""

    def timer(self, name: str, timer: Hashable) -> str:
        return self.lock_button if name == "cache" else super().timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "cache" and node.leases:
            # The cache doesn't record the holder, who is known only if just one fan has been sent to the database.
            holders = _told(world, site.Miss)
            return Label(f"locked for {holders[0]}" if len(holders) == 1 else "locked", "wait")
        if name == "cache":
            return Label("filled" if node.pages else "unlocked")
        if name == "database":
            return Label("working", "wait") if node.running else Label("idle")
        return _STATES[node.state]

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        has_score = node.pages if name == "cache" else name == "database" or node.state == "served"
        return "2–1" if has_score else "?–?"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        node: Any = world.nodes[name]
        if name != "cache" or not node.leases:
            return None
        refused = {*_told(world, site.Wait)} - {*_told(world, site.Miss)}
        return [Entry(fan, "refused", 3) for fan in sorted(refused)] or None

    def message(self, message: Any) -> Label:
        labels = {
            site.Get: Label("Score?"),
            site.Hit: Label("It’s 2–1", "good"),
            site.Miss: Label("You fetch it"),
            site.Wait: Label("Wait", "bad"),
            site.Fetch: Label("Look it up"),
            site.Cancel: Label("Never mind"),
            site.Row: Label("It’s 2–1", "good"),
            site.Fill: Label("Store 2–1", "good"),
        }
        return labels[type(message)]

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Get() if node.pages:
                return "It has the score, and answers immediately."
            case site.Get() if node.leases:
                return "It is locked because it expects someone to bring the score, so its answer is “Wait”."
            case site.Get():
                return "It has no score, so it sends this fan to the database and locks out everyone else."
            case site.Miss() | site.Wait() | site.Hit() if node.state != "waiting":
                return "This fan is no longer waiting, so the message goes unread."
            case site.Miss():
                return "It is this fan’s turn to ask the database."
            case site.Wait():
                return "This fan will have to ask again later."
            case site.Fetch():
                return "It is working on the query. Press “Finish query” to get the answer."
            case site.Row():
                return "The browser passes the score on to the cache."
            case site.Fill():
                return "Anyone who asks will now get the score from the cache."
            case "come" | "again":
                return "The browser asks the cache for the score."
            case "patience":
                return "Ann closes the page, and the cache isn’t told."
            case "page 1" if node.leases:
                return self.when_time_passes
            case "page 1":
                return "The lock has already been released."
        return ""

    def stake(self, world: World) -> Stake:
        ann, bob = (self.status(name, world).text for name in self.top)
        figures = [("Ann", ann), ("Bob", bob)]
        if self.harm(world):
            return Stake("The cache refuses Bob, because it is waiting for Ann, who has left.", "bad", figures)
        if bob == _STATES["served"].text:
            return Stake("Bob has seen the score.", "good", figures)
        return Stake("Bob hasn’t seen the score yet.", "wait", figures)


class _Locked(_Scores):
    title = "A page for two"
    story = _SETTING + "It stays locked until the score is brought back."
    why = (
        "The cache gave its lock to Ann, who left without fetching the score. Nothing else can unlock it, so Bob will "
        "hear “Wait” forever. A lock needs a time limit, because its holder may disappear."
    )
    lock_button = "Check the lock"
    when_time_passes = "The score hasn’t been brought back, and this lock has no time limit, so it stays locked."

    def harm(self, world: World) -> str:
        ann: Any = world.nodes["r1"]
        sent = {(type(message), target) for _, target, message in world.in_flight}
        can_be_filled = (site.Fetch, "database") in sent or (site.Miss, "r2") in sent
        is_stuck = ann.state == "gone" and not can_be_filled and (site.Wait, "r2") in sent
        return "Bob is locked out" if is_stuck else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class _Leased(_Scores):
    title = "A page for two, for a while"
    story = _SETTING + "This lock is a lease, which means that it has a time limit."
    why = (
        "If the fan with the lease disappears, the lease runs out, and Bob gets his turn the next time that he asks. "
        "You can delay him for as long as you like, but there is always a way forward."
    )
    lock_button = "End the lease"
    when_time_passes = "The lease runs out, so the next fan to ask will be sent to the database."


DISPLAYS: dict[str, Display] = {"a page for two": _Locked(), "a page for two, for a while": _Leased()}
