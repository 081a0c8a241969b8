"""The puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Mapping
from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Guarantee, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import Send, World

site: Any = import_module("distlib.caching.fault_tolerance.protocol")
_chapter: Any = import_module("distlib.caching.fault_tolerance")

_SETTING = "Ann and Bob want the football score, but the cache is empty, and the database hates being asked twice. "
_STATES = {
    "away": Label("not here yet"),
    "waiting": Label("loading", "wait"),
    "served": Label("has the score", "good"),
    "gone": Label("has left"),
}
FANS = {"r1": "Ann", "r2": "Bob"}


def _told(world: World, answer: type) -> list[str]:
    """Return the fans who have ever been sent this kind of answer. Messages stay in flight, so they can be resent."""
    return sorted({FANS[target] for _, target, message in world.in_flight if isinstance(message, answer)})


def _node(name: str, world: World) -> Any:
    return world.nodes[name]


def _holder(world: World) -> str:
    return FANS.get(_node("cache", world).holder, "")


def _has_expired(fan: str, world: World) -> bool:
    """Return whether a fan's lease has expired and the cache is still empty."""
    return fan in _told(world, site.Miss) and fan != _holder(world) and not _node("cache", world).pages


def _has_ann_walked_off(world: World) -> bool:
    """Return whether Ann holds the lock or the lease, although she has left."""
    return _holder(world) == "Ann" and _node("r1", world).state == "gone"


def _has_sent(world: World, kind: type) -> bool:
    return any(isinstance(message, kind) for _, _, message in world.in_flight)


def _has_queried(name: str, world: World) -> bool:
    """Return whether a fan has sent a query."""
    return any(source == name and isinstance(message, site.Fetch) for source, _, message in world.in_flight)


def _is_saved_by_absent_ann(world: World) -> bool:
    """Return whether Ann has left and her browser has sent the score to the cache."""
    return _node("r1", world).state == "gone" and ("r1", "cache", site.Fill("page 1")) in world.in_flight


def _is_fetching(name: str, world: World) -> bool:
    """Return whether a fan has sent a query, and is still waiting for the score."""
    return _node(name, world).state == "waiting" and _has_queried(name, world)


def _is_stampede(world: World) -> bool:
    return len(_node("database", world).running) > 1


def _starts_query(step: Happening) -> bool:
    return len(_node("database", step.after).running) > len(_node("database", step.before).running)


def _robs_a_fan(step: Happening) -> bool:
    """Return whether a step ends the lease of a fan who is still waiting for the score."""
    name = _node("cache", step.before).holder
    return step.subject == "page 1" and bool(name) and _node(name, step.before).state == "waiting"


def _is_haunting(step: Happening) -> bool:
    """Return whether a step gives Ann another lease after she has left."""
    return _has_ann_walked_off(step.after) and _has_expired("Ann", step.before)


def _is_refusal(step: Happening) -> bool:
    """Return whether the cache has said “Wait” to a fan who has never held the lock."""
    is_refused = isinstance(step.subject, site.Get) and bool(_holder(step.before))
    return is_refused and FANS[step.source or ""] not in _told(step.before, site.Miss)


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


@dataclass(frozen=True)
class Fan(site.Reader):  # type: ignore[misc]
    """A reader that omits the cancellation if it has sent no query. The database would ignore it anyway."""

    has_queried: bool = False

    def on_miss(self, cache: str) -> Any:
        """Query the database, and remember having done so."""
        node, effects = super().on_miss(cache)
        return replace(node, has_queried=True), effects

    def leave(self) -> Any:
        """Stop waiting, and cancel the query if there is one."""
        node, effects = super().leave()
        return node, tuple(each for each in effects if self.has_queried or each != Send("database", site.Cancel()))


@dataclass(frozen=True)
class Cancel(site.Cancel):  # type: ignore[misc]
    """A hidden cancellation with no query to cancel. It has its base class's name, because links hash the name."""


class _TrackedReader(Fan):
    """A reader that always sends a cancellation, as the chapter's does, but marks one that has nothing to cancel."""

    def leave(self) -> Any:
        node, effects = super().leave()
        return node, effects if self.has_queried else (*effects, Send("database", Cancel()))


class Scores(Story):
    """Two fans, the database, and a cache that lets one fan at a time fetch the score."""

    goal = "Lock Bob out forever."
    scenery = "stadium"
    normal = "When nothing fails, Ann fetches the score and fills the cache, where Bob finds it."
    top = ("r1", "r2")
    names: ClassVar = {**FANS, "cache": "Cache", "database": "Database"}
    symbols: ClassVar = dict.fromkeys(FANS, "person")
    timers: ClassVar = {
        "come": "Open the page",
        "patience": "Leave for tea",
        "again": "Ask again",
        "slice": "Finish query",
        "page 1": "",
    }
    normal_timers = (("r1", "come"), ("database", "slice"), ("r2", "come"))
    prelude = ("timer r1 come",)
    opening = "Ann has asked the empty cache for the score."
    permit = "lock"
    """What the cache gives to the fan who may fetch the score."""
    when_stuck = "Ann has walked off with the lock."

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Replace the chapter's cache and its impatient reader with ones that record more for the board."""
        kinds: dict[type, Any] = {
            site.LeasingCache: _TrackedLease,
            _chapter.LockingCache: _TrackedLock,
            site.Reader: _TrackedReader,
        }
        return {name: kinds[type(node)](**vars(node)) if type(node) in kinds else node for name, node in nodes.items()}

    def holder(self, world: World) -> str:
        """Return the fan who holds the lock or the lease, or an empty string."""
        return _holder(world)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Return the label of a timer's button, but only while the button can do something."""
        node = _node(name, world)
        if name == "r1" and timer == ("patience" if self.is_ann_retrying(world) else "again"):
            return ""  # a second button would make her card taller than Bob's for the whole game
        is_useful = node.holder if name == "cache" else node.running if name == "database" else node.state != "served"
        return self.timer(name, timer) if is_useful else ""

    def is_ann_retrying(self, world: World) -> bool:
        """Return whether Ann's one button makes her ask again, because her giving up can no longer hurt Bob."""
        is_settled = _node("cache", world).pages or _node("r2", world).state == "served"
        return bool(is_settled) and "Ann" in _told(world, site.Wait)

    def status(self, name: str, world: World) -> Label:
        """Return what a fan, the cache or the database is doing."""
        node: Any = world.nodes[name]
        if name == "cache" and (holder := self.holder(world)):
            # The board hangs a padlock on the card of the fan that this names.
            return Label(f"locked by {holder}" if self.permit == "lock" else f"leased to {holder}", "wait")
        if name == "cache":
            return Label("filled" if node.pages else f"{self.permit} is free")
        if name == "database" and _is_stampede(world):
            return Label("overloaded", "bad")
        if name == "database":
            return Label("working", "wait") if node.running else Label("knows the score")
        if name == "r2" and self.harm(world):
            return Label("still loading", "bad")
        return _STATES[node.state]

    def figure(self, name: str, world: World) -> str:
        """Return the score as a node knows it, or the database's load. Never empty, so the card keeps its height."""
        node: Any = world.nodes[name]
        if name in FANS:
            return {"served": "2–1", "gone": "Tea break"}.get(node.state, "?–?")
        if name == "database":
            return ("2–1", "1 query", "2 queries!")[len(node.running)]
        return "2–1" if node.pages else "Empty"

    def message(self, message: Any) -> Label:
        """Return the label of a message's envelope."""
        labels = {
            site.Get: Label("Score request", symbol="question"),
            site.Hit: Label("It’s 2–1", "good"),
            site.Miss: Label(f"Your {self.permit}", detail="fetch the score", symbol="lock"),
            site.Wait: Label("Wait", "bad"),
            site.Fetch: Label("Query", symbol="lens"),
            site.Cancel: Label("Cancel query", symbol="ban"),
            site.Row: Label("Query result", "good", "2–1"),
            site.Fill: Label("Store 2–1", "good"),
        }
        return next(label for kind, label in labels.items() if isinstance(message, kind))

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide a cancellation that has nothing to cancel."""
        return isinstance(message, Cancel)

    def explain(self, step: Happening) -> str:
        """Return a sentence that explains a step."""
        node: Any = step.before.nodes[step.name]
        fan = FANS.get(step.name) or FANS.get(step.source or "")
        match step.subject:
            case site.Get() if node.pages:
                return f"It has the score, so {fan} needn’t bother the database."
            case site.Get() if step.source == node.holder:
                return f"It says “Wait” to everyone, even to {fan}, who has the {self.permit}."
            case site.Get() if _has_ann_walked_off(step.before):
                return "It tells Bob to wait for Ann, who is busy choosing a biscuit."
            case site.Get() if node.holder:
                return f"{self.holder(step.before)} has the {self.permit}, so {fan} must wait."
            case site.Get() if _has_ann_walked_off(step.after):
                return f"It can’t tell that Ann has left, so it gives her the {self.permit}."
            case site.Get():
                return f"It has no score, so it gives {fan} the {self.permit}. Anyone else who asks must wait."
            case site.Miss() if node.state == "gone":
                return "Ann has left, and her browser won’t start a query without her."
            case site.Miss() | site.Wait() | site.Hit() if node.state != "waiting":
                return f"{fan} is no longer waiting, so the message goes unread."
            case site.Miss():
                return f"{fan} gets to work, and asks the database for the score."
            case site.Wait() if _is_fetching(step.name, step.before):
                return f"Too late: {fan} has already sent the database a query."
            case site.Wait() if step.name == "r1":
                return "Ann stares at the spinner, and her patience wears thin."
            case site.Wait():
                return f"{fan} stares at the spinner, and will have to ask again."
            case site.Hit():
                return f"2–1! {fan} has the score at last."
            case site.Fetch() if step.is_ignored:
                return f"It is already working on {fan}’s query."
            case site.Fetch() if _is_stampede(step.after):
                return f"Two queries for one score! The database never checks who has the {self.permit}."
            case site.Fetch():
                return f"It starts on {fan}’s query, which keeps running until you finish it."
            case site.Cancel() if any(query.reader == step.source for query in node.running):
                return "It drops Ann’s query. The cache isn’t told."
            case site.Cancel() if "Ann" in _told(step.before, site.Row):
                return "Too late: the database has already answered Ann’s query."
            case site.Cancel():
                return "Ann has no query running, so there is nothing to cancel."
            case site.Row() if node.state == "gone":
                return "Ann has left, but her browser still passes the score on to the cache."
            case site.Row():
                return f"{fan} sees the score, and passes it on to the cache."
            case site.Fill() if node.pages:
                return "It already has the score."
            case site.Fill() if step.source != node.holder:
                return f"It takes the score from {fan}, {self.permit} or no {self.permit}."
            case site.Fill():
                return f"It stores the score and takes back the {self.permit}. Any fan who asks will get an answer."
            case "come" | "again":
                return f"{fan} asks the cache for the score."
            case "slice" if node.running:
                return f"It sends the score to {FANS[node.running[0].reader]}, not to the cache."
            case "slice":
                return "The query was dropped, so there is no answer to send."
            case "patience" if node.has_queried:
                return "Ann tries to cancel her query, and leaves for tea. She won’t be back."
            case "patience":
                return "Ann leaves for tea without telling anyone. She won’t be back."
        return ""

    def stake(self, world: World) -> Stake:
        """Return how things stand for Bob."""
        if self.harm(world):
            return Stake(self.when_stuck, "bad")
        if _node("r2", world).state == "served":
            return Stake("Bob has seen the score.")
        return Stake(self.outlook(world), "wait")

    def outlook(self, world: World) -> str:
        """Return the stake's note while Bob still has hope."""
        if _node("cache", world).pages:
            return "The cache has the score, so Bob only has to ask."
        if holder := self.holder(world):
            return f"The cache is waiting for {holder} to fetch the score."
        return f"The next fan to ask gets the {self.permit}."


class Locked(Scores):
    """The story of a lock that never expires."""

    title = "A page for two"
    plays_on = True
    story = _SETTING + "One fan gets the lock, and the other must wait until that fan has fetched the score."
    experiments = (
        Experiment(
            "Join the queue",
            "Get one fan turned away because the other has the lock.",
            "The cache says “Wait”, which spares the database a second query.",
            _is_refusal,
        ),
        Experiment(
            "But it’s me!",
            "Make the cache say “Wait” to the very fan it is waiting for.",
            "A locked cache doesn’t check who is asking. It only waits for the score.",
            lambda step: isinstance(step.subject, site.Get) and step.source == _node("cache", step.before).holder,
        ),
        Experiment(
            "Absent hero",
            "Have Ann fill the cache while she is away making tea.",
            "Ann left too late to do any harm: her query finished the job for her.",
            lambda step: isinstance(step.subject, site.Fill) and _is_saved_by_absent_ann(step.after),
        ),
    )
    hint = "Ann’s query can fill the cache even after she has left. What if she never sends one?"
    why = (
        "Ann got the lock and left. Only the score unlocks the cache, so Bob will hear “Wait” forever. A lock with "
        "no timeout can outlive its owner."
    )
    boast = "One fan fetches the score while the rest wait. Why ask the database twice?"
    last_word = "So fans drink tea. Fine, that was the warm-up. Now I’ll concentrate."

    def outlook(self, world: World) -> str:
        is_filled = bool(_node("cache", world).pages)
        if _is_saved_by_absent_ann(world) and is_filled:
            return "Ann’s query has saved Bob. Undo, or start over."
        if not is_filled and _has_sent(world, site.Fill):
            return "The score was sent, so it can still reach the cache."
        if _has_ann_walked_off(world) and _has_sent(world, site.Row):
            return "Bob’s only hope is the result of Ann’s query."
        if _has_ann_walked_off(world) and _has_queried("r1", world):
            return "Ann has left, but her query could still save Bob."
        if _has_ann_walked_off(world):
            return "Ann has left with the lock. Bob hasn’t found out yet."
        if self.holder(world) == "Bob":
            return "Bob has the lock, so you can only delay him."
        if self.holder(world) == "Ann" and "Bob" in _told(world, site.Wait):
            return "Bob is waiting, but Ann is still here to finish the job."
        return super().outlook(world)

    def is_conceded(self, world: World) -> bool:
        # Conceding any sooner would announce a flaw while Ann's query is still about to rescue Bob.
        return bool(self.harm(world))

    def is_last_copy(self, message: Any) -> bool:
        return isinstance(message, site.Fetch | site.Row)

    def harm(self, world: World) -> str:
        has_hope = _node("database", world).running or _is_saved_by_absent_ann(world)
        is_stuck = _has_ann_walked_off(world) and not has_hope
        return "Bob is locked out" if is_stuck and "Bob" in _told(world, site.Wait) else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class Leased(Scores):
    """The story of a lock that does expire."""

    title = "A page for two, for a while"
    story = _SETTING + "To fetch the score, a fan needs the lease: a lock that expires."
    permit = "lease"
    timers: ClassVar = {**Scores.timers, "page 1": "Expire lease"}
    experiments = (
        Experiment(
            "Pickpocket",
            "Take the lease away from a fan who still needs it.",
            "The cache tells nobody that a lease has expired, so your victim suspects nothing.",
            _robs_a_fan,
        ),
        Experiment(
            "Haunted cache",
            "While Bob waits, win Ann a second lease, even though she has left.",
            "The cache can’t tell a duplicate from a new request, so Ann’s ghost beat Bob to the lease.",
            lambda step: _is_haunting(step) and _node("r2", step.after).state == "waiting",
        ),
        Experiment(
            "Stampede!",
            "There is only one lease. Make the database run both fans’ queries anyway.",
            "Both fans thought they had the lease. One lease had expired, but that fan’s query kept running.",
            lambda step: _starts_query(step) and _is_stampede(step.after),
        ),
    )
    guarantees = (
        Guarantee(
            "Two queries never run at the same time.",
            lambda step: _starts_query(step) and _is_stampede(step.after),
            hint="Get one fan’s query running. If that fan’s lease then expires, does the query stop?",
            headline="Stampede!",
            why=(
                "The first lease expired, but its holder wasn’t told and carried on. With a thousand slow fans, the "
                "database would run a thousand queries: a cache stampede."
            ),
            last_word="Only one of them had the lease. The other merely believed it.",
        ),
        Guarantee(
            "Once Ann has left, she can’t get a new lease.",
            _is_haunting,
            hint="Ann won’t ask again once she has left. Could “Resend” make her old request turn up again?",
            headline="The cache is haunted",
            why=(
                "Ann had left, but a duplicate of her request looked just like a new one. Bob must now wait until "
                "a ghost’s lease expires."
            ),
            last_word="She isn’t even here, and she’s my best customer.",
        ),
        Guarantee("Bob is never locked out for good."),
    )
    hint = "Stalling Bob isn’t a win. If you walked away now, and every timer ran out, would he still be stuck?"
    why = (
        "If the holder leaves, the lease expires and Bob gets another chance. You can keep delaying him "
        "(starvation), but as soon as you stop, he gets the score."
    )
    boast = "One fan fetches while the rest wait, and I’ve put that fan on the clock."
    last_word = "That one holds! You can stall Bob, but you’ll need lunch. My clock won’t."
    triumph = "Bob can’t be locked out"

    def status(self, name: str, world: World) -> Label:
        if name in FANS and _node(name, world).state == "waiting":
            if _has_expired(FANS[name], world):
                return Label("lease expired", "wait")
            if FANS[name] == self.holder(world):
                return Label("has the lease", "wait")
        return super().status(name, world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        fan = FANS.get(step.name) or FANS.get(step.source or "", "")
        match step.subject:
            case site.Get() if _is_haunting(step):
                return "Ann is long gone, but her old request wins a new lease!"
            case site.Get() if node.holder and step.source != node.holder and not _has_ann_walked_off(step.before):
                return f"{fan} must wait for as long as {self.holder(step.before)}’s lease lasts."
            case site.Miss() if node.state == "waiting" and _has_expired(fan, step.before):
                return f"That lease has expired, but {fan} can’t tell, and asks the database anyway."
            case site.Fetch() if _starts_query(step) and not node.running and _has_expired(fan, step.before):
                return f"{fan}’s lease has expired, but the database never asks to see it, and gets to work."
            case site.Row() if node.state == "waiting" and step.name == "r2" and _has_expired(fan, step.before):
                return "2–1! You took Bob’s lease, but you couldn’t take back his query."
            case "page 1" if _has_ann_walked_off(step.before):
                return "Time’s up. The cache can’t wait all day for Ann’s tea, so it takes the lease back."
            case "page 1" if node.holder:
                return f"Time’s up. The cache takes the lease back, but doesn’t tell {self.holder(step.before)}."
        return super().explain(step)

    def outlook(self, world: World) -> str:
        if _node("cache", world).pages:
            return super().outlook(world)
        if _is_stampede(world):
            return "Two queries are running for one score."
        if all(_is_fetching(name, world) for name in FANS):
            return "Both fans think they have the lease!"
        if _has_ann_walked_off(world):
            return "Ann has left, but her lease will expire."
        for name, fan in FANS.items():
            if _is_fetching(name, world) and _has_expired(fan, world):
                return f"{fan} doesn’t know that the lease has expired."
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
            return "r1", "again" if self.is_ann_retrying(world) else "patience"
        return None


DISPLAYS: dict[str, Display] = {"a page for two": Locked(), "a page for two, for a while": Leased()}
