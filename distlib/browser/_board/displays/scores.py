"""The puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

site: Any = import_module("distlib.caching.fault_tolerance.protocol")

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


def _has_expired(fan: str, world: World) -> bool:
    """Return whether a fan who has had the lock is known to have lost it."""
    return not _node("cache", world).leases and fan in _told(world, site.Miss)


def _is_refusal(step: Happening) -> bool:
    """Return whether the cache has said “Wait” to a fan who has never had the lock."""
    is_refused = isinstance(step.subject, site.Get) and bool(_node("cache", step.before).leases)
    return is_refused and FANS[step.source or ""] not in _told(step.before, site.Miss)


def _has_ann_queried(world: World) -> bool:
    return any(source == "r1" and isinstance(message, site.Fetch) for source, _, message in world.in_flight)


def _is_bob_stranded(world: World) -> bool:
    """Return whether Ann has left with the lock, and the cache has told Bob to wait."""
    has_lock = bool(_node("cache", world).leases) and _told(world, site.Miss) == ["Ann"]
    return has_lock and _node("r1", world).state == "gone" and "Bob" in _told(world, site.Wait)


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
    when_stuck = "Ann left with the lock, which never expires, so Bob will wait forever."

    def holder(self, world: World) -> str:
        """Return the fan who has the lock, or an empty string if it is free or the state doesn't tell.

        The cache doesn't record the holder. Once both fans have had the lock, a resent request could have won it back
        for either of them.
        """
        fans = _told(world, site.Miss)
        return fans[0] if len(fans) == 1 and _node("cache", world).leases else ""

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
            return Label(f"locked for {self.holder(world)}" if self.holder(world) else "locked again", "wait")
        if name == "cache":
            return Label("filled" if node.pages else "unlocked")
        if name == "database":
            fans = [FANS[query.reader] for query in node.running]
            return Label(f"serving {'both' if fans[1:] else fans[0]}", "wait") if fans else Label("idle")
        return _STATES[node.state]

    def figure(self, name: str, world: World) -> str:
        """Return the score, as far as this node knows it."""
        node: Any = world.nodes[name]
        if name in FANS:
            return {"served": "2–1", "gone": ""}.get(node.state, "?–?")
        return "2–1" if name == "database" or node.pages else "empty"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return the fans whom the locked cache has refused."""
        node: Any = world.nodes[name]
        if name != "cache" or not node.leases:
            return None
        refused = {*_told(world, site.Wait)} - {*_told(world, site.Miss)}
        return [Entry(fan, "refused", 3) for fan in sorted(refused)] or None

    def message(self, message: Any) -> Label:
        """Return the label of a message's envelope."""
        labels = {
            site.Get: Label("Score request"),
            site.Hit: Label("The score", "good", "2–1"),
            site.Miss: Label("Lock granted", detail="fetch the score"),
            site.Wait: Label("Wait", "bad", "it’s locked"),
            site.Fetch: Label("Query", detail="for the score"),
            site.Cancel: Label("Cancellation", detail="of my query"),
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
            case site.Get() if node.leases:
                return f"It is sure that the score will be along any minute, so it tells {fan} to wait."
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
            case site.Cancel():
                return f"It drops {fan}’s query, if there is one. The cache isn’t told."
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
                return "Ann goes off to make tea, without a word to the cache."
            case "page 1" if node.leases:
                return self.when_time_passes
            case "page 1":
                return "The lock has already been released."
        return ""

    def stake(self, world: World) -> Stake:
        """Return who has the lock and what Bob sees."""
        cache: Any = world.nodes["cache"]
        bob: Any = world.nodes["r2"]
        lock = "free" if not cache.leases else f"{self.holder(world)}’s" if self.holder(world) else "passed on"
        figures = [
            ("The lock is", lock),
            ("Bob sees", {"served": "2–1", "waiting": "a spinner"}.get(bob.state, "nothing")),
        ]
        if self.harm(world):
            return Stake(self.when_stuck, "bad", figures)
        if bob.state == "served":
            return Stake("Bob has seen the score.", "good", figures)
        return Stake(self.outlook(world), "wait", figures)

    def outlook(self, world: World) -> str:
        """Return the stake's note while Bob still has hope."""
        cache: Any = world.nodes["cache"]
        ann: Any = world.nodes["r1"]
        if cache.pages:
            return "The cache has the score, so Bob only has to ask."
        if not cache.leases and ann.state == "gone" and "Ann" not in _told(world, site.Miss):
            return "Ann has left, but the cache doesn’t know that."
        if not cache.leases:
            return "The lock is free for the next fan who asks."
        if len(_told(world, site.Miss)) == 2:
            return "One fan’s lease has expired, and the other has the lock."
        if _told(world, site.Miss) == ["Bob"]:
            return "Bob has been sent to fetch the score himself."
        if ann.state == "gone" and _has_ann_queried(world):
            return "Ann has left, but her query could still fill the cache."
        return (
            "Ann has left, and she still has the lock!" if ann.state == "gone" else "Ann has the lock. Bob needs her."
        )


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
            lambda step: (
                step.subject == "patience"
                and _node("cache", step.after).leases
                and _told(step.after, site.Miss) == ["Bob"]
            ),
            is_blocked=True,
        ),
    )
    hint = "The cache is counting on the fan with the lock. Which fan could let it down, and how early?"
    why = (
        "The cache gave its lock to Ann, who left without fetching the score. Nothing else frees the lock, so Bob will "
        "hear “Wait” forever. Whoever holds a lock may disappear with it."
    )
    lock_button = "Wait an hour"
    when_time_passes = "An hour later, the cache is still locked, because this lock has no time limit."

    def harm(self, world: World) -> str:
        ann: Any = world.nodes["r1"]
        sent = {(type(message), target) for _, target, message in world.in_flight}
        can_be_filled = (site.Fetch, "database") in sent or (site.Miss, "r2") in sent
        is_stuck = ann.state == "gone" and not can_be_filled and (site.Wait, "r2") in sent
        return "Bob is locked out" if is_stuck else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class Leased(Scores):
    """The story of a lock that does expire."""

    title = "A page for two, for a while"
    story = _SETTING + "This lock is called a lease. Ann can walk off with it, and the cache will never be told."
    experiments = (
        Experiment(
            "Have Ann get the lock and leave, and then have Bob ask the cache.",
            "Bob must wait for a fan who has left. Is he stuck forever?",
            lambda step: _is_bob_stranded(step.after) and not _is_bob_stranded(step.before),
        ),
        Experiment(
            "Get the lock to Bob after Ann has had it.",
            "Ann never gave the lock back, but her lease expired.",
            lambda step: (
                step.source == "r2"
                and _told(step.before, site.Miss) == ["Ann"]
                and "Bob" in _told(step.after, site.Miss)
            ),
        ),
        Experiment(
            "Expire a fan’s lease, and let that fan fill the cache while it is still unlocked.",
            "Being slow does no harm: the cache accepts a late score.",
            lambda step: (
                isinstance(step.subject, site.Fill)
                and not _node("cache", step.before).pages
                and _has_expired(FANS[step.source or ""], step.before)
            ),
            is_blocked=True,
        ),
    )
    hint = "Bob is stuck only if no button can ever help him again. Suppose Ann leaves: which buttons remain?"
    why = (
        "A lease is a lock with a time limit. If its holder disappears, the lease expires and the next fan to ask "
        "gets a turn. You can delay Bob for as long as you like, but there is always a way forward."
    )
    triumph = "Saved by the lease"
    lock_button = "Expire the lease"
    when_time_passes = "Time’s up. The cache takes its lock back, and will give it to the next fan who asks."

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name in FANS and _has_expired(FANS[name], world) and not _node("cache", world).pages:
            return [Entry("expired", "lease", 3, is_firm=False)]
        return super().entries(name, world)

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
