"""The two hotfixes for the robots that send their yes before saving it."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.payments import AmountBank, AmountCoordinator, CommitWithAmount, adds_up, voting
from distlib.browser._board.display import Entry, Happening, Label
from distlib.browser._board.displays.banks import TRANSFER, state_of, tpc
from distlib.browser._board.displays.horse import MAYOR, RUSTY, SPARKY, Horse, has_forgotten, part
from distlib.browser._board.displays.payments import change_in, has_sent_yes
from distlib.node import Map, Message, Save, Send, SetTimer, World
from distlib.puzzles import banks as mistakes

JOB = "job"
"""The name of the timer that offers a robot a pizza delivery, and of the log entry that records its acceptance."""
_DELIVERING = "The horse delivers pizza"


@dataclass(frozen=True)
class _Check(Message):
    """The coordinator's query about whether a participant has crashed."""

    transfer: str


@dataclass(frozen=True)
class _Health(Message):
    """A participant's answer to `_Check`."""

    transfer: str
    has_crashed: bool


@dataclass(frozen=True)
class _CheckingCoordinator(tpc.Coordinator):  # type: ignore[misc]
    """A coordinator that follows `Prepare` with a health check, and counts a yes only if its sender passes."""

    voted: frozenset[str] = frozenset()  # in memory; supports only one transfer
    healthy: frozenset[str] = frozenset()

    def on_begin(self, customer: str, transfer: str, amounts: Map) -> Any:
        node, effects = super().on_begin(customer, transfer, amounts)
        if not effects:
            return node, ()
        *requests, timer = effects
        return node, (*requests, *(Send(bank, _Check(transfer)) for bank in self.banks), timer)

    def on_message(self, source: str, message: Any) -> Any:
        if not isinstance(message, _Health | tpc.Vote) or source not in self.missing.get(message.transfer, ()):
            return (self, ()) if isinstance(message, _Health) else super().on_message(source, message)
        match message:
            case _Health(has_crashed=False):
                node = replace(self, healthy=self.healthy | {source})
            case tpc.Vote(answer="yes"):
                node = replace(self, voted=self.voted | {source})
            case _:
                return self.decide(message.transfer, tpc.ABORTED)
        return node.on_vote(source, message.transfer, "yes") if source in node.voted & node.healthy else (node, ())


@dataclass(frozen=True)
class _CheckedBank(mistakes.HastyBank):  # type: ignore[misc]
    """A participant that votes before saving, and tells the coordinator whether it has ever restarted."""

    has_crashed: bool = False

    def on_start(self, saved: Map | None) -> Any:
        if saved is None:
            return self, (Save(Map()),)  # an empty log marks every later start as a restart
        node, effects = super().on_start(saved)
        return replace(node, has_crashed=True), effects

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if not isinstance(effect, SetTimer))  # no timer fires here

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Check):
            return self, (Send(source, _Health(message.transfer, self.has_crashed)),)
        return super().on_message(source, message)


class WorkingRobot(AmountBank):
    """A participant that accepts another job unless it is reserved for the transaction."""

    def is_reserved(self) -> bool:
        return TRANSFER in self.log and self.log[TRANSFER].state != tpc.ABORTED

    def await_job(self) -> tuple[SetTimer, ...]:
        return () if JOB in self.log else (SetTimer(JOB, self.timeout),)

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        if JOB in self.log and transfer not in self.log:
            return self, (Send(coordinator, tpc.Vote(transfer, "no")),)
        return super().on_prepare(coordinator, transfer, amount)

    def on_timer(self, name: str) -> Any:
        if name != JOB:
            return super().on_timer(name)
        if self.is_reserved():
            return self, self.await_job()
        log = self.log | {JOB: tpc.Entry(tpc.COMMITTED, 0)}
        return replace(self, log=log), (Save(log),)


class _DisklessRobot(WorkingRobot):
    """A participant that keeps its promise only in memory, and learns its part from the commit if it has forgotten."""

    def on_start(self, saved: Map | None) -> Any:
        node, effects = super().on_start(saved)
        return node, (*effects, *node.await_job())

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, tuple(effect for effect in effects if isinstance(effect, Send))


def has_job(world: World) -> bool:
    """Return whether a pizza delivery is on Rusty's disk."""
    log: Any = world.saved[RUSTY] or {}
    return JOB in log


def one_job_at_a_time(world: World) -> bool:
    """Check that Rusty never delivers pizza while it is in the parade."""
    return not has_job(world) or state_of(RUSTY, world) != tpc.COMMITTED


class _HealthCheck(Horse):
    goal = "Give the horse two heads."

    def status(self, name: str, world: World) -> Label:
        mayor: Any = world.nodes[MAYOR]
        if name != MAYOR or not mayor.missing:
            return super().status(name, world)
        if RUSTY in mayor.voted:
            return Label("needs Rusty’s “All fine”", "wait")
        return Label("needs Rusty’s yes" if RUSTY in mayor.healthy else "needs both of Rusty’s answers", "wait")

    def message(self, message: Any) -> Label:
        if isinstance(message, _Health):
            return Label("I crashed", "bad") if message.has_crashed else Label("All fine")
        return Label("Any crashes?") if isinstance(message, _Check) else super().message(message)

    def explain(self, step: Happening) -> str:
        before, after = change_in(step)
        match step.subject:
            case _Check() if getattr(step.after.nodes[step.name], "has_crashed", False):
                return "Rusty owns up to its crash."
            case _Check():
                return "Rusty hasn’t crashed, and says so. That’s the truth, for now."
            case _Health(has_crashed=True) if not before:
                return "A robot that has crashed may have forgotten its part, so the mayor calls it off."
            case _Health() if not after:
                return "Rusty has passed the health check. Now the mayor needs its yes."
            case tpc.Vote() if not after:
                return "A yes is no longer enough. The mayor also needs an “All fine” from Rusty."
        return super().explain(step)


class Pizza(Horse):
    """Shows the pizza delivery that Rusty can take on."""

    goal = "Make the horse deliver a pizza."

    def timer(self, name: str, timer: Hashable) -> str:
        return "Take a pizza order" if timer == JOB else ""

    def pauses(self, step: Happening) -> bool:
        return False

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == RUSTY and has_job(world):
            return [Entry("Pizza delivery" if one_job_at_a_time(world) else "Tail, with pizza", symbol="pizza")]
        return super().entries(name, world)

    def status(self, name: str, world: World) -> Label:
        is_working = name == RUSTY and has_job(world) and one_job_at_a_time(world)
        return Label("busy", "wait") if is_working else super().status(name, world)

    def disk(self, name: str, saved: Any) -> str:
        return super().disk(name, saved) or ("pizza order" if JOB in (saved or {}) else "")

    def message(self, message: Any) -> Label:
        if isinstance(message, CommitWithAmount):
            return Label("Go!", "good", f"as the {part(message.amount)}")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        before, after = change_in(step)
        if step.subject == JOB:
            return (
                "Rusty recalls no promise, so it takes the order."
                if has_job(step.after)
                else "“Sorry, I’m a horse today.”"
            )
        if step.name != RUSTY:
            return super().explain(step)
        match step.subject:
            case tpc.Prepare() if not after:
                return "Rusty has a pizza to deliver, so it says no."
            case tpc.Prepare() if not before:
                return "Rusty says yes, and will turn down every pizza order."
            case tpc.Decision() if has_job(step.after) and after == tpc.COMMITTED:
                return "“Go!” is an order, so Rusty climbs into the costume, pizza and all."
            case tpc.Decision() if has_job(step.after):
                return "Rusty carries on with its pizza."
            case CommitWithAmount() if not before:
                return "Rusty had forgotten, but “Go!” names its part. Your old trick isn’t enough."
        return super().explain(step)

    def warning(self, world: World) -> str:
        if has_job(world):
            return "Rusty said yes, and is now busy!" if has_sent_yes(RUSTY, world) else "Rusty never promised."
        return "Rusty said yes, and forgot!" if has_forgotten(RUSTY, world) else super().warning(world)

    def harm(self, world: World) -> str:
        return super().harm(world) if one_job_at_a_time(world) else _DELIVERING

    def verdict(self, harm: str) -> str:
        return "The tail keeps stopping to ring doorbells." if harm == _DELIVERING else super().verdict(harm)


_VOTE_THEN_SAVE = (
    Change(
        title="Add a health check",
        rule="Each robot must now report “All fine” as well as say yes. One that forgets its part grabs a head.",
        so_far="After each question, the mayor asks “Any crashes?” Sparky is the head, and has given both answers.",
        why=(
            "The health check arrived first, so Rusty said “All fine”, and then said yes, crashed and forgot. "
            "A check describes the past, and only a promise on disk covers the future."
        ),
        hint="“Any crashes?” is sent after “Be the tail?” Does it have to arrive after it?",
        boast="Crash all you like. Now I ask about crashes, and it costs me no time at all.",
        last_word="Rusty was fine when it answered. I may have asked a little too fast.",
        star=1,
        display=_HealthCheck(),
        arguments={
            **voting(_CheckingCoordinator, _CheckedBank, counted=[SPARKY]),
            "crashes": {RUSTY: 1},
            "timers": 0,
            "always": {"all or nothing": adds_up},  # leaves the restart and both commits to the player
        },
    ),
    Change(
        title="Put the part in “Go!”",
        rule="“Go!” now names each robot’s part, so a robot needn’t save it. After a yes, it turns down other work.",
        so_far="Sparky has promised to be the head. Rusty, who also delivers pizzas, is being asked to be the tail.",
        why=(
            "The crash erased Rusty’s promise, so it took another job. “Go!” could remind it of its part, but couldn’t "
            "cancel the pizza. A yes reserves something (a database calls this a lock), and that must be saved too."
        ),
        hint="Rusty says no if it’s busy. After a yes, it turns down pizzas, but for how long?",
        boast="New plan: let them forget! “Go!” will remind them.",
        last_word="On the bright side, it arrived in under 30 minutes.",
        star=2,
        display=Pizza(),
        arguments={
            **voting(AmountCoordinator, _DisklessRobot, counted=[SPARKY]),
            "crashes": {RUSTY: 1},
            "always": {"one job at a time": one_job_at_a_time},
        },
    ),
)


CHANGES: dict[str, tuple[Change, ...]] = {"vote, then save": _VOTE_THEN_SAVE}
