"""The puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

site: Any = import_module("distlib.caching.fault_tolerance.protocol")
_chapter: Any = import_module("distlib.caching.fault_tolerance")

_SETTING = (
    "Ann and Bob want the football score, but the cache is empty. The first fan to ask gets a lock and goes to the "
    "database, while the other waits. "
)
_STATES = {
    "away": Label("not here yet"),
    "waiting": Label("loading", "wait"),
    "served": Label("has the score", "good"),
    "gone": Label("has left", "bad"),
}
FANS = {"r1": "Ann", "r2": "Bob"}


def _told(world: World, answer: type) -> list[str]:
    """Return the fans to whom the cache has sent this kind of answer, which stays in flight since it can be resent."""
    return sorted({FANS[target] for _, target, message in world.in_flight if isinstance(message, answer)})


def _node(name: str, world: World) -> Any:
    return world.nodes[name]


def _holder(world: World) -> str:
    return FANS.get(_node("cache", world).holder, "")


def _has_expired(fan: str, world: World) -> bool:
    """Return whether a fan has lost the lock to its time limit, and the cache is still empty."""
    return fan in _told(world, site.Miss) and fan != _holder(world) and not _node("cache", world).pages


def _has_ann_walked_off(world: World) -> bool:
    """Return whether Ann has left and holds the lock."""
    return _holder(world) == "Ann" and _node("r1", world).state == "gone"


def _has_sent(world: World, kind: type) -> bool:
    return any(isinstance(message, kind) for _, _, message in world.in_flight)


def _is_refusal(step: Happening) -> bool:
    """Return whether the cache has said “Wait” to a fan who has never had the lock."""
    is_refused = isinstance(step.subject, site.Get) and bool(_holder(step.before))
    return is_refused and FANS[step.source or ""] not in _told(step.before, site.Miss)


def _grants(step: Happening, fan: str) -> bool:
    """Return whether a step gives the lock to this fan."""
    return not _holder(step.before) and _holder(step.after) == fan


@dataclass(frozen=True)
class _TrackedLease(site.LeasingCache):  # type: ignore[misc]
    """A leasing cache for one page, with a ghost field: the board shows `holder`, but no handler depends on it."""

    holder: str = ""

    def on_get(self, reader: str, page: str) -> Any:
        return self._track(reader, *super().on_get(reader, page))

    def on_fill(self, reader: str, page: str) -> Any:
        return self._track("", *super().on_fill(reader, page))

    def on_timer(self, page: str) -> Any:
        return self._track("", *super().on_timer(page))

    def _track(self, holder: str, node: Any, effects: Any) -> Any:
        """Return a handler's result, with a new holder if the handler has granted or released the lease."""
        return node if node.leases == self.leases else replace(node, holder=holder), effects


class _TrackedLock(_TrackedLease, _chapter.LockingCache):  # type: ignore[misc]
    """A cache whose lock never expires, with the same ghost field."""


class Scores(Story):
    """Two fans, the cache whose lock they compete for, and the database."""

    goal = "Lock Bob out for good, so that asking again can never help him."
    normal = "When nothing fails, Ann fetches the score and fills the cache, where Bob finds it."
    top = ("r1", "r2")
    names: ClassVar = {**FANS, "cache": "Cache", "database": "Database"}
    symbols: ClassVar = dict.fromkeys(FANS, "person")
    timers: ClassVar = {
        "come": "Open the page",
        "patience": "Give up and leave",
        "again": "Ask again",
        "slice": "Finish query",
    }
    normal_timers = (("r1", "come"), ("database", "slice"), ("r2", "come"))
    lock_button = ""
    when_time_passes = ""
    when_stuck = "Ann left with the lock, so Bob will wait forever."

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Replace the chapter's cache with one that records who holds its lock."""
        cache = nodes.get("cache")
        kind = {site.LeasingCache: _TrackedLease, _chapter.LockingCache: _TrackedLock}.get(type(cache))
        return {**nodes, "cache": kind(**vars(cache))} if kind else nodes

    def holder(self, world: World) -> str:
        """Return the fan who has the lock, or an empty string if it is free."""
        return _holder(world)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label of a timer's button."""
        return self.lock_button if name == "cache" else super().timer(name, timer)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Return that label only while the button can do something."""
        node = _node(name, world)
        is_useful = node.leases if name == "cache" else node.running if name == "database" else node.state != "served"
        return self.timer(name, timer) if is_useful else ""

    def status(self, name: str, world: World) -> Label:
        """Return what a fan, the cache or the database is doing."""
        node: Any = world.nodes[name]
        if name == "cache" and node.leases:
            return Label(f"locked for {self.holder(world)}", "wait")
        if name == "cache":
            return Label("filled" if node.pages else "empty, unlocked")
        if name == "database":
            fans = [FANS[query.reader] for query in node.running]
            return Label(f"serving {'both' if fans[1:] else fans[0]}", "wait") if fans else Label("idle")
        return _STATES[node.state]

    def figure(self, name: str, world: World) -> str:
        """Return the score, as far as this node knows it. Every card always has a figure, which steadies its height."""
        node: Any = world.nodes[name]
        if name in FANS:
            return {"served": "2–1", "gone": "Tea break"}.get(node.state, "?–?")
        return "2–1" if name == "database" or node.pages else "?–?"

    def message(self, message: Any) -> Label:
        """Return the label of a message's envelope."""
        labels = {
            site.Get: Label("Score request"),
            site.Hit: Label("The score", "good", "2–1"),
            site.Miss: Label("Lock granted", detail="fetch the score"),
            site.Wait: Label("Wait", "bad", "it’s locked"),
            site.Fetch: Label("Query", detail="for the score"),
            site.Cancel: Label("Goodbye", detail="cancel any query"),
            site.Row: Label("Query result", "good", "2–1"),
            site.Fill: Label("Fresh score", "good", "store it, and unlock"),
        }
        return labels[type(message)]

    def explain(self, step: Happening) -> str:
        """Return a sentence that explains a step."""
        node: Any = step.before.nodes[step.name]
        fan = FANS.get(step.name) or FANS.get(step.source or "")
        match step.subject:
            case site.Get() if node.pages:
                return f"It has the score, so {fan} needn’t bother the database."
            case site.Get() if step.source == node.holder:
                return f"It says “Wait” to every request while it is locked, even though the lock is {fan}’s."
            case site.Get() if node.leases:
                return f"It is sure that the score will be along any minute, so it tells {fan} to wait."
            case site.Get() if _has_ann_walked_off(step.after):
                return "It can’t tell that Ann has left, so it gives her the lock."
            case site.Get():
                return f"It has no score, so it gives {fan} the lock. Everything now depends on {fan}."
            case site.Miss() | site.Wait() | site.Hit() if node.state != "waiting":
                return f"{fan} is no longer waiting, so the message goes unread."
            case site.Miss():
                return f"{fan} sets off to ask the database."
            case site.Wait():
                return f"{fan} stares at the spinner, and will have to ask again."
            case site.Hit():
                return f"2–1! {fan} has the score at last."
            case site.Fetch():
                return f"It starts on {fan}’s query, and will answer when the query finishes."
            case site.Cancel() if any(query.reader == step.source for query in node.running):
                return "It drops Ann’s query. The cache isn’t told."
            case site.Cancel():
                return "Ann has no query running, so there is nothing to cancel."
            case site.Row() if node.state == "gone":
                return "Ann left her browser open, and it passes the score on to the cache."
            case site.Row():
                return f"{fan}’s browser passes the score on to the cache."
            case site.Fill():
                return "It stores the score and unlocks, so any fan who asks will get an answer."
            case "come" | "again":
                return f"{fan} asks the cache for the score."
            case "slice" if node.running:
                return f"It sends the score to {FANS[node.running[0].reader]}, not to the cache."
            case "slice":
                return "The query was dropped, so there is no answer to send."
            case "patience":
                return "Ann goes off to make tea. She tells the database, but not the cache."
            case "page 1" if node.leases:
                return self.when_time_passes
            case "page 1":
                return "The lock has already been released."
        return ""

    def stake(self, world: World) -> Stake:
        """Return who has the lock and what Bob sees."""
        bob: Any = world.nodes["r2"]
        figures = [
            ("The lock is", f"{self.holder(world)}’s" if self.holder(world) else "free"),
            ("Bob sees", {"served": "2–1", "waiting": "a spinner"}.get(bob.state, "nothing")),
        ]
        if self.harm(world):
            return Stake(self.when_stuck, "bad", figures)
        if bob.state == "served":
            return Stake("Bob has seen the score.", "good", figures)
        return Stake(self.outlook(world), "wait", figures)

    def outlook(self, world: World) -> str:
        """Return the stake's note while Bob still has hope."""
        ann: Any = world.nodes["r1"]
        if _node("cache", world).pages:
            return "The cache has the score, so Bob only has to ask."
        if self.holder(world) == "Bob":
            return "Bob has the lock, so he doesn’t need Ann."
        if _has_ann_walked_off(world):
            return "Ann has walked off with the lock!"
        if self.holder(world) == "Ann" and ann.state == "served":
            return "Ann has sent the score, which can always be resent."
        if self.holder(world) == "Ann":
            return "Ann has the lock. Bob needs her."
        if ann.state == "gone":
            return "Ann has left, but the cache doesn’t know that."
        return "The lock is free for the next fan who asks."


class Locked(Scores):
    """The story of a lock that never expires."""

    title = "A page for two"
    story = _SETTING + "Only storing the score unlocks the cache."
    experiments = (
        Experiment(
            "Let one fan get the lock, and then have the other ask the cache.",
            "The cache says “Wait”, which spares the database a second query.",
            _is_refusal,
            is_blocked=True,
        ),
        Experiment(
            "Get the score from the database into the cache.",
            "The cache unlocks, because the fan with the lock did the job.",
            lambda step: isinstance(step.subject, site.Fill) and _node("cache", step.before).leases,
        ),
        Experiment(
            "Make Ann give up while Bob has the lock.",
            "Bob doesn’t need Ann, because this time the lock is his.",
            lambda step: step.subject == "patience" and _holder(step.after) == "Bob",
            is_blocked=True,
        ),
    )
    hint = "The cache is counting on the fan with the lock. Which fan could let it down?"
    why = (
        "Ann left with the lock, and the score never reached the cache. Nothing else frees the lock, so Bob will hear "
        "“Wait” forever. Whoever holds a lock may disappear with it."
    )
    lock_button = "Wait an hour"
    when_time_passes = "An hour later, the cache is still locked, because this lock has no time limit."

    def explain(self, step: Happening) -> str:
        if step.subject != "patience" or not self.is_conceded(step.after) or not _has_sent(step.after, site.Fetch):
            return super().explain(step)
        if _has_sent(step.after, site.Row):
            return "Ann goes off to make tea. Bob’s last hope is the answer to her query, and you control the network."
        return "Ann goes off to make tea. Bob’s last hope is her query, and you control the network."

    def is_conceded(self, world: World) -> bool:
        return _has_ann_walked_off(world)

    def is_last_copy(self, message: Any) -> bool:
        return isinstance(message, site.Fetch | site.Row)

    def harm(self, world: World) -> str:
        is_stuck = self.is_conceded(world) and not _node("database", world).running
        return "Bob is locked out" if is_stuck and "Bob" in _told(world, site.Wait) else ""

    def damage(self, world: World) -> float:
        return not _has_sent(world, site.Row)  # a running query is cancelled rather than finished

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class Leased(Scores):
    """The story of a lock that does expire."""

    title = "A page for two, for a while"
    story = _SETTING + "This lock is a lease, which means that it has a time limit."
    experiments = (
        Experiment(
            "Get Ann the lock, and make her walk off with it.",
            "Ann has the lock, and she isn’t coming back.",
            lambda step: _has_ann_walked_off(step.after) and not _has_ann_walked_off(step.before),
        ),
        Experiment(
            "Take the lock away from Ann, and get it to Bob.",
            "Ann never gave the lock back, but her lease expired.",
            lambda step: _grants(step, "Bob") and _has_expired("Ann", step.before),
            is_blocked=True,
        ),
        Experiment(
            "Ann has left. Can you get her a second lease anyway?",
            "A duplicate won Ann a new lease. Will this one last?",
            lambda step: _has_expired("Ann", step.before) and _has_ann_walked_off(step.after),
        ),
    )
    hint = "Bob is stuck only if no button can ever help him again. Suppose Ann leaves: which buttons remain?"
    why = (
        "A lease is a lock with a time limit. If its holder disappears, the lease expires and the next fan to ask "
        "gets a turn. You can delay Bob for as long as you like, but there is always a way forward."
    )
    triumph = "Saved by the lease"
    lock_button = "Expire lease"
    when_time_passes = "Time’s up. The cache takes its lock back, and will give it to the next fan who asks."

    def status(self, name: str, world: World) -> Label:
        usual = super().status(name, world)
        has_lost_it = name in FANS and _has_expired(FANS[name], world) and _node(name, world).state != "served"
        return Label("lease expired", usual.tone) if has_lost_it else usual

    def outlook(self, world: World) -> str:
        if _has_ann_walked_off(world) and _has_expired("Bob", world):
            return "Ann has snatched the lock from Bob! Is he doomed?"
        if _has_ann_walked_off(world):
            return "Ann has walked off with the lock! Is Bob doomed?"
        if self.holder(world) == "Bob":
            return "Bob has the lock. Can you still stop him?"
        if not self.holder(world) and _has_sent(world, site.Miss) and not _node("cache", world).pages:
            return "The lease has expired. Who will grab the lock next?"
        return super().outlook(world)

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        nodes: Any = world.nodes
        if nodes["database"].running:
            return "database", "slice"
        if nodes["r2"].state == "away":
            return "r2", "come"
        if nodes["cache"].leases:
            return "cache", "page 1"
        if nodes["r2"].state == "waiting":
            return "r2", "again"
        if nodes["r1"].state == "waiting":
            # Ann retries only after a “Wait”, and gives up if she has had no answer at all.
            return "r1", "again" if "Ann" in _told(world, site.Wait) else "patience"
        return None


DISPLAYS: dict[str, Display] = {"a page for two": Locked(), "a page for two, for a while": Leased()}
