"""Three patches for the cache whose lock never expires."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change, Move
from distlib.browser._board.changes.scores import (
    ANN_LOCKS,
    BOTH_HAVE_ASKED,
    ChangedScores,
    Lease,
    both_asking,
    runs,
    with_fans,
)
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.scores import Locked, Scores, site
from distlib.node import Message, Send, World


@dataclass(frozen=True)
class _Unlock(Message):
    """A departing reader's request to release the lock."""

    page: str


class _Lock(Lease):
    """A cache whose lock never expires."""

    def on_timer(self, page: str) -> Any:
        return self, ()


class _ReturnableLock(_Lock):
    """A cache that lets the holder give the lock back."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Unlock):
            return super().on_message(source, message)
        node = replace(self, leases=frozenset(), holder="") if source == self.holder else self
        return node, ()


class _PoliteReader(site.Reader):  # type: ignore[misc]
    """A reader that gives the lock back when it leaves."""

    def leave(self) -> Any:
        node, effects = super().leave()
        return node, (*effects, Send("cache", _Unlock(self.page)))


class _DutifulReader(site.Reader):  # type: ignore[misc]
    """A reader that queries the database even if the lock arrives after it has left."""

    def on_message(self, source: str, message: Any) -> Any:
        return self.on_miss(source) if isinstance(message, site.Miss) else super().on_message(source, message)


class _PushyReader(runs.StubbornReader):  # type: ignore[misc]
    """A reader that queries the database without the lock once it has waited too long."""

    def on_wait(self, cache: str) -> Any:
        node, effects = super().on_wait(cache)
        return node, (*effects, site.timer("barge", 2.0))

    def on_timer(self, name: str) -> Any:
        if name != "barge":
            return super().on_timer(name)
        return self.on_miss("cache") if self.state == "waiting" else (self, ())


class _Locking(ChangedScores):
    lock_button = Locked.lock_button
    when_time_passes = Locked.when_time_passes


class _Unlocking(_Locking):
    when_stuck = "Ann’s “Unlock” arrived before she got the lock, so Bob will wait forever."
    hopes = (*ChangedScores.hopes, _Unlock)

    def outlook(self, world: World) -> str:
        if self.holder(world) == "Ann" and any(isinstance(message, _Unlock) for *_, message in world.in_flight):
            return "Ann has the lock, but her “Unlock” is in flight."
        return super().outlook(world)

    def message(self, message: Any) -> Label:
        return Label("Unlock", "good", "I’m leaving") if isinstance(message, _Unlock) else super().message(message)

    def explain(self, step: Happening) -> str:
        if step.subject == "patience":
            return "Ann goes off to make tea, but this time she tells the cache to unlock."
        if not isinstance(step.subject, _Unlock):
            return super().explain(step)
        if self.holder(step.before) == "Ann":
            return "Ann gives the lock back, so the next fan who asks can have it."
        return "Ann doesn’t have the lock, so there is nothing for her to give back."


class _Dutiful(_Locking):
    when_stuck = "Ann’s only query was cancelled and she still has the lock, so Bob will wait forever."
    hopes = (*ChangedScores.hopes, site.Miss)

    def outlook(self, world: World) -> str:
        ann: Any = world.nodes["r1"]
        if self.holder(world) == "Ann" and ann.state == "gone" and self.has_hope(world):
            return "Ann has left, but her query could still fill the cache."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        if isinstance(step.subject, site.Miss) and node.state == "gone":
            return "Ann has left, but her browser does its duty and asks the database."
        return super().explain(step)


class _Pushy(_Locking):
    triumph = "Bob gets his score"
    timers: ClassVar = {**Scores.timers, "barge": "Jump the queue"}

    def harm(self, world: World) -> str:
        return ""


_PATCHES = (
    Change(
        title="Unlock on the way out",
        symbol="send",
        rule="A fan who leaves tells the cache to unlock, in a message that is guaranteed to arrive.",
        so_far=BOTH_HAVE_ASKED,
        hint="Suppose Ann leaves. Her “Unlock” will arrive, but must it arrive after her request?",
        why=(
            "Ann’s “Unlock” overtook her request, so the cache had nothing to unlock. Then it gave the lock to a fan "
            "who had already left. Guaranteed delivery doesn’t guarantee order."
        ),
        display=_Unlocking(),
        arguments=both_asking(_ReturnableLock(), _PoliteReader),
    ),
    Change(
        title="Fetch in the background",
        symbol="laptop",
        rule="If the lock reaches a fan who has already left, the fan’s browser asks the database anyway.",
        so_far=BOTH_HAVE_ASKED,
        hint="Suppose Ann leaves, and her query starts anyway. What else does she send the database?",
        why=(
            "Ann’s browser started the query, but her “Goodbye” cancelled it, and the cache wasn’t told. If a lock is "
            "released only on success, any failure leaves it stuck."
        ),
        display=_Dutiful(),
        arguments=both_asking(_Lock(), _DutifulReader),
    ),
    Change(
        title="Let Bob jump the queue",
        symbol="bolt",
        rule="If Bob has waited too long, he ignores the lock and asks the database himself.",
        so_far=(
            "Both fans have asked for the score, and the cache has granted Ann the lock but hasn’t heard from Bob yet."
        ),
        why=(
            "Bob’s own timeout needs no help from Ann, so he can always get the score. The price is extra load: a "
            "thousand impatient fans would send the database a thousand queries."
        ),
        display=_Pushy(),
        arguments=with_fans(_Lock(), bob=_PushyReader),
        rematch=(
            *ANN_LOCKS,
            Move("timer r1 patience", "Your old trick: Ann goes off to make tea, and takes the lock with her."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Wait", "This time, Bob keeps an eye on his watch."),
            Move("timer r2 barge", "Enough! Bob walks straight past the lock to the database."),
            Move("deliver r2>database Fetch", "The database knows nothing about the lock, so it gets to work."),
            Move("timer database slice", "The answer goes straight to Bob."),
            Move("deliver database>r2 Row", "Bob got the score from the database, and Ann is welcome to the lock."),
        ),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES}
