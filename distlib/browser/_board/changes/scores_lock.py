"""Two hotfixes for the cache whose lock never expires."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.scores import BOTH_HAVE_ASKED, ChangedScores, Lease, both_asking
from distlib.browser._board.display import Happening, Label
from distlib.browser._board.displays.scores import Fan, site
from distlib.node import Message, Send, World


@dataclass(frozen=True)
class _Unlock(Message):
    """A departing reader's request to release the lock."""

    page: str


class Lock(Lease):
    """A cache whose lock never expires."""

    def on_timer(self, page: str) -> Any:
        return self, ()


class _ReturnableLock(Lock):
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

    def on_message(self, source: str, message: Any) -> Any:
        return (self, ()) if isinstance(message, _WakeUp) else super().on_message(source, message)


@dataclass(frozen=True)
class _WakeUp(Message):
    """The cache's notice to a reader that it has refused, saying that it is no longer locked."""


@dataclass(frozen=True)
class _WakingLock(_ReturnableLock):
    """A cache that ignores readers that have left, and wakes the readers that it has refused when it unlocks."""

    departed: frozenset[str] = frozenset()

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, site.Get) and source in self.departed:
            return self, ()
        node, effects = super().on_message(source, message)
        if isinstance(message, _Unlock):
            node = replace(node, departed=self.departed | {source})
        if node.leases:
            return node, effects
        calls = [Send(reader, _WakeUp()) for reader in sorted(self.refused)]
        return replace(node, refused=frozenset()), (*effects, *calls)


@dataclass(frozen=True)
class _NappingReader(site.Reader):  # type: ignore[misc]
    """A reader that sleeps when it is told to wait, and asks again when it is woken."""

    is_asleep: bool = False

    def on_wait(self, cache: str) -> Any:
        return replace(self, is_asleep=True), ()

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _WakeUp):
            return super().on_message(source, message)
        return replace(self, is_asleep=False).on_timer("again") if self.is_asleep else (self, ())


class _Unlocking(ChangedScores):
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
            return "Ann gives up. This time she sends “Unlock” before leaving for tea."
        if not isinstance(step.subject, _Unlock):
            return super().explain(step)
        if self.holder(step.before) == "Ann":
            return "The cache stops waiting for Ann, and unlocks."
        return "Ann isn’t in charge, so the cache ignores her “Unlock”."


class _Napping(_Unlocking):
    when_stuck = "The cache is unlocked, but nothing will ever wake Bob."

    def status(self, name: str, world: World) -> Label:
        bob: Any = world.nodes["r2"]
        if name == "r2" and bob.is_asleep:
            return Label("sleeps forever", "bad") if self.harm(world) else Label("napping")
        return super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        bob: Any = world.nodes["r2"]
        return "Zzz" if name == "r2" and bob.is_asleep else super().figure(name, world)

    def message(self, message: Any) -> Label:
        return Label("Wake up", "good", "it’s unlocked") if isinstance(message, _WakeUp) else super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        return (target, message) == ("r1", _WakeUp()) or super().is_redundant(target, message)

    def outlook(self, world: World) -> str:
        nodes: Any = world.nodes
        if ("cache", "r2", _WakeUp()) in world.in_flight:
            return "Bob’s wake-up call is in flight."
        if "r2" in nodes["cache"].refused:
            return "The cache owes Bob a wake-up call."
        if ("cache", "r2", site.Wait()) in world.in_flight:
            return "Bob has had his only wake-up call."
        return super().outlook(world)

    def explain(self, step: Happening) -> str:
        old: Any = step.before.nodes[step.name]
        match step.subject:
            case site.Get() if step.source in old.departed and not old.pages:
                return "It remembers that Ann has left, so it ignores her request. That trick won’t work twice."
            case site.Get() if step.source in old.departed:
                return "It remembers that Ann has left, so it ignores her request."
            case site.Get() if step.source == "r2" and old.leases:
                return "It tells Bob to wait, and promises to wake him when it unlocks."
            case _Unlock() if self.holder(step.before) != "Ann":
                return "Ann isn’t in charge, but the cache notes that she has left."
            case site.Wait() if step.name == "r2":
                return "Bob settles down for a nap. The cache will wake him, won’t it?"
            case _WakeUp() if step.name == "r2" and old.is_asleep:
                return "Bob wakes up, and asks for the score again."
            case _WakeUp():
                return "Wake up? Nobody here is asleep, so the call is ignored."
        return super().explain(step)

    def harm(self, world: World) -> str:
        nodes: Any = world.nodes
        is_called = "r2" in nodes["cache"].refused or ("cache", "r2", _WakeUp()) in world.in_flight
        return "Bob waits forever" if nodes["r2"].is_asleep and not is_called else ""


_PATCHES = (
    Change(
        title="Unlock on the way out",
        boast="Fixed. Ann now unlocks the cache when she gives up. Delivery guaranteed.",
        last_word="I paid for guaranteed delivery. Apparently the right order costs extra.",
        star=0,
        rule="A fan who gives up sends an “Unlock” that always arrives, and the cache obeys if that fan is in charge.",
        so_far=BOTH_HAVE_ASKED,
        hint="Suppose Ann gives up. Her “Unlock” will arrive, but must it arrive after her request?",
        why=(
            "Ann’s “Unlock” overtook her request, so the cache ignored it. Then the cache locked itself for a fan "
            "who had already left. Guaranteed delivery doesn’t guarantee order."
        ),
        display=_Unlocking(),
        arguments=both_asking(_ReturnableLock(), _PoliteReader),
    ),
    Change(
        title="Give Bob a wake-up call",
        boast="I’ve kept “Unlock” and fixed it. And Bob now gets five-star service.",
        last_word="I did wake him. It’s hardly my fault that he wasn’t asleep yet.",
        star=1,
        rule="Bob naps when he hears “Wait”, and the cache sends him one wake-up call when it unlocks.",
        so_far="Both fans have asked for the score. If Ann gives up, her “Unlock” counts even if it comes early.",
        hint="Bob gets exactly one wake-up call. When would it be of no use to him?",
        why=(
            "“Wake up” overtook “Wait”, so Bob got his call first and fell asleep afterwards. This is called a lost "
            "wake-up, although no message was lost."
        ),
        display=_Napping(),
        arguments=both_asking(_WakingLock(), _PoliteReader, _NappingReader),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a page for two": _PATCHES}
