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
from distlib.browser._board.displays.scores import Fan, Locked, Scores, site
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
    """A cache that unlocks if the reader in charge asks it to."""

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Unlock):
            return super().on_message(source, message)
        node = replace(self, leases=frozenset(), holder="") if source == self.holder else self
        return node, ()


class _PoliteReader(Fan):
    """A reader that tells the cache to unlock when it leaves."""

    def leave(self) -> Any:
        node, effects = super().leave()
        return node, (*effects, Send("cache", _Unlock(self.page)))


class _DutifulReader(Fan):
    """A reader that queries the database even if it is put in charge after it has left."""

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
    when_stuck = "Ann’s “Unlock” arrived before her request, so Bob will wait forever."
    hopes = (*ChangedScores.hopes, _Unlock)

    def outlook(self, world: World) -> str:
        if self.holder(world) == "Ann" and any(isinstance(message, _Unlock) for *_, message in world.in_flight):
            return "The cache is locked, but Ann’s “Unlock” is in flight."
        return super().outlook(world)

    def message(self, message: Any) -> Label:
        return Label("Unlock", "good", "I’m leaving") if isinstance(message, _Unlock) else super().message(message)

    def explain(self, step: Happening) -> str:
        if step.subject == "patience":
            return "Ann goes off to make tea, but this time she tells the cache to unlock."
        if not isinstance(step.subject, _Unlock):
            return super().explain(step)
        if self.holder(step.before) == "Ann":
            return "The cache stops waiting for Ann, and unlocks."
        return "Ann isn’t in charge, so the cache ignores her “Unlock”."


class _Dutiful(_Locking):
    when_stuck = "Ann’s only query was cancelled and the cache is still locked, so Bob will wait forever."
    hopes = (*ChangedScores.hopes, site.Miss)

    def outlook(self, world: World) -> str:
        ann: Any = world.nodes["r1"]
        if self.holder(world) == "Ann" and ann.state == "gone" and self.has_hope(world):
            return "Ann has left, but her browser could still fill the cache."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        if isinstance(step.subject, site.Miss) and node.state == "gone":
            return "Ann has left, but her browser does its duty and asks the database."
        if isinstance(step.subject, site.Row) and node.state == "gone":
            return "Ann has left, but her browser passes the score on to the cache."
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
            "Ann’s “Unlock” overtook her request, so the cache ignored it. Then the cache locked itself for a fan "
            "who had already left. Guaranteed delivery doesn’t guarantee order."
        ),
        display=_Unlocking(),
        arguments=both_asking(_ReturnableLock(), _PoliteReader),
    ),
    Change(
        title="Fetch in the background",
        symbol="laptop",
        rule="If a fan has left before “You’re in charge” arrives, the fan’s browser asks the database anyway.",
        so_far=BOTH_HAVE_ASKED,
        hint="Leaving early no longer works. What does Ann send if she leaves a little later?",
        why=(
            "Ann started her query, but cancelled it when she left, and the cache wasn’t told. If a lock is "
            "released only on success, any failure leaves it stuck."
        ),
        display=_Dutiful(),
        arguments=both_asking(_Lock(), _DutifulReader),
    ),
    Change(
        title="Let Bob jump the queue",
        symbol="bolt",
        rule="If Bob has waited too long, he ignores the lock and asks the database himself.",
        so_far="Both fans have asked for the score. The cache has put Ann in charge, and hasn’t heard from Bob yet.",
        why=(
            "Bob’s own timeout needs no help from Ann, so he can always get the score. But a thousand impatient fans "
            "would send a thousand queries. The next puzzle tries a lock that expires."
        ),
        display=_Pushy(),
        arguments=with_fans(_Lock(), bob=_PushyReader),
        rematch=(
            *ANN_LOCKS,
            Move("timer r1 patience", "Your old trick: Ann goes off to make tea, and the cache stays locked."),
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Wait", "This time, Bob keeps an eye on his watch."),
            Move("timer r2 barge", "Enough! Bob walks straight past the locked cache to the database."),
            Move("deliver r2>database Fetch", "The database knows nothing about the lock, so it gets to work."),
            Move("timer database slice", "The answer goes straight to Bob."),
            Move(
                "deliver database>r2 Row",
                "Bob got the score from the database, and the cache is still waiting for Ann.",
            ),
        ),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES}
