"""The exam on failover."""

from __future__ import annotations

from dataclasses import replace
from typing import Any, Self

from distlib.fault_tolerance.failover import mistakes
from distlib.fault_tolerance.failover import protocol as _failover
from distlib.fault_tolerance.failover.runs import pair
from distlib.node import Save, Send, Step, World
from distlib.project._exams import Variant

SETTING = "A client, `ann`, writes x to the primary `a`, whose standby is `b`. A monitor may promote `b` at any time."


def harm(world: World) -> str:
    """Describe an acknowledged write that is missing from the database that now serves the clients."""
    standby = world.nodes["b"]
    role = standby.role if isinstance(standby, _failover.Database) else (world.saved["b"] or (_failover.STANDBY,))[0]
    name = "b" if role == _failover.ALONE else "a"
    primary = world.nodes[name]
    if isinstance(primary, _failover.Database) and {*_failover.told(world)} - {*primary.log}:
        return f"ann was told that x is written, but the current primary, {name}, doesn't have it."
    return ""


def _unsaved(step: Step[Any]) -> Step[Any]:
    node, effects = step
    return node, tuple(effect for effect in effects if not isinstance(effect, Save))


class _AcknowledgesRetries(_failover.Database):
    def on_write(self, customer: str, entry: str) -> Step[Self]:
        if self.role == _failover.PRIMARY and f"{customer}: {entry}" in self.log:
            return self, (Send(customer, _failover.Written(entry)),)
        return super().on_write(customer, entry)


class _DropsItsStandby(_failover.Database):
    def on_timer(self, beat: str) -> Step[Self]:
        if self.role == _failover.PRIMARY and self.log:
            return replace(self, role=_failover.ALONE).save()
        return super().on_timer(beat)


class _AcknowledgesFirstWhenAlone(_failover.Database):
    def on_write(self, customer: str, entry: str) -> Step[Self]:
        node, effects = super().on_write(customer, entry)
        return node, effects[::-1] if self.role == _failover.ALONE else effects


class _WritesAsStandby(_failover.Database):
    def on_write(self, customer: str, entry: str) -> Step[Self]:
        if self.role != _failover.STANDBY:
            return super().on_write(customer, entry)
        node, _ = replace(self, role=_failover.ALONE).on_write(customer, entry)
        return replace(self, log=node.log).save(Send(customer, _failover.Written(entry)))


class _SavesPromotionLate(_failover.Database):
    def on_lead(self, monitor: str) -> Step[Self]:
        return _unsaved(super().on_lead(monitor))


class _SavesNoRetry(_failover.Database):
    def on_write(self, customer: str, entry: str) -> Step[Self]:
        step = super().on_write(customer, entry)
        return _unsaved(step) if f"{customer}: {entry}" in self.log else step


class _SavesOnlyLongerLogs(_failover.Database):
    def on_copy(self, primary: str, customer: str, entry: str, log: tuple[str, ...]) -> Step[Self]:
        step = super().on_copy(primary, customer, entry, log)
        return step if len(log) > len(self.log) else _unsaved(step)


class _AnswersTheClient(_failover.Database):
    def on_copy(self, primary: str, customer: str, entry: str, log: tuple[str, ...]) -> Step[Self]:
        node, _ = super().on_copy(primary, customer, entry, log)
        return node.save(Send(customer, _failover.Written(entry))) if self.role == _failover.STANDBY else (self, ())


class _AcknowledgesKnownEntries(_failover.Database):
    def on_copy(self, primary: str, customer: str, entry: str, log: tuple[str, ...]) -> Step[Self]:
        if self.role == _failover.ALONE and f"{customer}: {entry}" in self.log:
            return self, (Send(primary, _failover.Copied(customer, entry)),)
        return super().on_copy(primary, customer, entry, log)


class _PromotesItself(_failover.Database):
    def on_write(self, customer: str, entry: str) -> Step[Self]:
        return self.on_lead(customer) if self.role == _failover.STANDBY else super().on_write(customer, entry)


class _IgnoresHeartbeats(_failover.Monitor):
    def on_alive(self, database: str) -> Step[Self]:
        return self, ()


def _variant(change: str, why: str = "", **classes: Any) -> Variant:
    return Variant(change, lambda: {"nodes": pair(ann=("x",), **classes), "crashes": 1}, why)


INVARIANT = _failover.nothing_lost
UNSAFE = (
    _variant(
        "The primary acknowledges a write as soon as it is on its own disk.", database=mistakes.AsynchronousDatabase
    ),
    _variant("The primary immediately acknowledges a retry whose entry is in its log.", database=_AcknowledgesRetries),
    _variant("After a timeout, the primary carries on alone, without its standby.", database=_DropsItsStandby),
    _variant("The standby acknowledges a `Copy` before it saves the log.", database=mistakes.HastyDatabase),
    _variant(
        "The standby also stores and answers a client's write itself, while it remains the standby.",
        database=_WritesAsStandby,
    ),
    _variant(
        "A promoted standby answers every `Copy` with `Copied`, but leaves its log unchanged.",
        database=mistakes.ServingDatabase,
    ),
    _variant("A promoted standby saves its log, but never its new role.", database=mistakes.ForgetfulDatabase),
    _variant("A promoted standby answers a client's write before it saves it.", database=_AcknowledgesFirstWhenAlone),
)
_ON_DISK = "The entry was saved when it first arrived, so saving it again would change nothing."
_ANY_TIME = "Promotion is safe at any time, because the standby has every acknowledged write and fences the primary."
SAFE = (
    _variant(
        "A promoted standby doesn't save its new role before a client's write arrives.",
        "Until then it has acknowledged nothing alone, so it can safely restart as a standby.",
        database=_SavesPromotionLate,
    ),
    _variant(
        "A database doesn't save when it handles a retry whose entry is in its log.", _ON_DISK, database=_SavesNoRetry
    ),
    _variant(
        "The standby acknowledges a `Copy` whose log is no longer than its own, but saves nothing.",
        _ON_DISK,
        database=_SavesOnlyLongerLogs,
    ),
    _variant(
        "The standby saves a `Copy`, and then acknowledges it to the client instead of the primary.",
        "The primary saved the entry before sending it, so both disks have it.",
        database=_AnswersTheClient,
    ),
    _variant(
        "A promoted standby still acknowledges a `Copy` whose entry is in its log.",
        "The old primary can then acknowledge only writes that the new primary has saved.",
        database=_AcknowledgesKnownEntries,
    ),
    _variant(
        "The standby promotes itself as soon as a client's write reaches it.", _ANY_TIME, database=_PromotesItself
    ),
    _variant(
        "The monitor ignores heartbeats, and promotes the standby while the primary is running.",
        _ANY_TIME,
        monitor=_IgnoresHeartbeats,
    ),
)
