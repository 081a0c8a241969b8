"""The puzzle about fencing tokens, told as two desks that count the tickets they sell."""

from __future__ import annotations

from collections.abc import Hashable
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

office: Any = import_module("distlib.consistency.leader_election.protocol")

_OTHER = {"ann": "bob", "bob": "ann"}


def _is_refused(step: Happening) -> bool:
    tally: Any = step.before.nodes["disk"]
    return isinstance(step.subject, office.Write) and step.subject.token < tally.newest


class _Tickets(Story):
    title = "A lock with fencing tokens"
    story = (
        "Ann and Bob each add one ticket sale to a tally: take the lock, read the tally, write back one more. A turn "
        "with the lock can expire, so each turn gets a higher number, its token. The tally refuses a write if a higher "
        "token has already written."
    )
    goal = "Get the tally to accept both sales, but count them as one."
    normal = "When nothing fails, Ann and Bob take turns, and the tally reaches 2."
    experiments = (
        Experiment(
            "Give Ann or Bob the lock, then deliver the other’s “Lock, please”.",
            "One at a time: the other must press “Retry” once the lock is free.",
            lambda step: isinstance(step.subject, office.Acquire) and step.is_ignored,
            is_blocked=True,
        ),
        Experiment(
            "Get Ann and Bob to hold a token each at the same time.",
            "Both think they have the lock, because a turn expires without warning.",
            lambda step: _both_have_tokens(step.after) and not _both_have_tokens(step.before),
        ),
        Experiment(
            "Get the tally to refuse a write.",
            "The write is refused, but only because a higher token wrote first.",
            _is_refused,
            is_blocked=True,
        ),
    )
    hint = "Ann and Bob must both read the same number. When does the tally start to refuse the older token?"
    why = (
        "Reading with the new token didn’t shut out the old one, so a late write slipped in and was overwritten. To "
        "fence off an expired token, the tally must remember the tokens of reads as well as writes."
    )
    top = ("ann", "bob")
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "lock": "Lock", "disk": "Tally"}
    normal_timers = (("ann", 0), ("bob", "again"), ("bob", 1))

    def timer(self, name: str, timer: Hashable) -> str:
        if isinstance(timer, int):  # a desk names this timer after the value that it read
            return f"Write {timer + 1}"
        return "Expire now" if name == "lock" else "Retry"

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        return f"Expire {node.holder.title()}’s turn" if name == "lock" and node.holder else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "lock":
            return Label(f"{node.holder.title()}’s, for now", "wait") if node.holder else Label("free")
        if name == "disk":
            return Label(f"needs token {node.written}+" if node.written else "takes any token")
        if node.done:
            return Label("finished", "good")
        if not _has_token(node):
            return Label("wants the lock")
        if _has_expired(name, world):
            return Label(f"token {node.token}, expired", "bad")
        return Label(f"token {node.token}", "wait")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name in _OTHER:
            value = _value_read(name, world)
            return "" if value is None else f"Saw {value} sold"
        if name == "lock":
            return f"Token {node.token}" if node.holder else ""
        return f"{node.count} sold"

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Acquire):
            return Label("Lock, please")
        token = f"token {message.token}"
        match message:
            case office.Count():
                return Label(f"Tally is {message.count}", detail=token)
            case office.Write():
                return Label(f"Write {message.count}", "wait", token)
            case office.Refused():
                return Label("Refused", "bad", token)
        texts = {office.Granted: "Your turn", office.Read: "Read tally", office.Written: "Written"}
        return Label(texts.get(type(message), "Unlock"), detail=token)

    def explain(self, step: Happening) -> str:
        if step.name == "lock":
            return _explain_lock(step)
        if step.is_ignored:
            return f"{step.name.title()} isn’t waiting for that any more."
        return _explain_tally(step) if step.name == "disk" else _explain_desk(step)

    def stake(self, world: World) -> Stake:
        tally: Any = world.nodes["disk"]
        figures = [("Sales accepted", str(tally.writes)), ("Tally shows", str(tally.count))]
        tickets = [Token("ticket", is_missing=sale >= tally.count) for sale in range(2)]
        if self.harm(world):
            first = _OTHER[_last_writer(world)].title()
            note = f"Both read {tally.count - 1} and wrote {tally.count}, so {first}’s sale vanished."
            return Stake(note, "bad", figures, tickets)
        if warning := _warning(world):
            return Stake(warning, "wait", figures, tickets)
        if tally.count > len(_OTHER):
            return Stake("A retry added a sale twice, but none was lost.", "wait", figures, tickets)
        return Stake("The tally is right so far.", "good", figures, tickets)

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "Two sales, counted as one"


def _has_token(desk: Any) -> bool:
    return not desk.done and not (desk.asks and isinstance(desk.asks[1], office.Acquire))


def _both_have_tokens(world: World) -> bool:
    return all(_has_token(world.nodes[name]) for name in _OTHER)


def _has_expired(name: str, world: World) -> bool:
    """Return whether a desk is working with a token whose lease has ended."""
    desk: Any = world.nodes[name]
    lock: Any = world.nodes["lock"]
    return _has_token(desk) and (lock.holder, lock.token) != (name, desk.token)


def _value_read(name: str, world: World) -> int | None:
    """Return the tally that a desk has read and is working from, or None if there is none or it can't be told."""
    desk: Any = world.nodes[name]
    if desk.asks:
        return desk.asks[1].count - 1 if isinstance(desk.asks[1], office.Write) else None
    # The value is in a timer, which a world doesn't show, but the reply stays in flight because it can be resent.
    replies = [message for _, _, message in world.in_flight if isinstance(message, office.Count)]
    values = [reply.count for reply in replies if reply.token == desk.token]
    return values[0] if len(values) == 1 and not desk.done else None


def _last_writer(world: World) -> str:
    tally: Any = world.nodes["disk"]
    return next(target for _, target, message in world.in_flight if message == office.Written(tally.written))


def _warning(world: World) -> str:
    """Describe the most advanced threat to the tally, or return an empty string."""
    tally: Any = world.nodes["disk"]
    desks: dict[str, Any] = {name: world.nodes[name] for name in _OTHER}
    writing = [name for name, desk in desks.items() if _has_token(desk) and desk.token > tally.written]
    values = {name: value for name in writing if (value := _value_read(name, world)) is not None}
    for name, value in values.items():
        if value < tally.count:
            return f"{name.title()} still thinks that the tally is {value}…"
    if len(values) == len(desks):
        return f"Both have read {tally.count}. Whose write goes first?"
    if len(writing) == len(desks):
        return "Ann and Bob both think they have the lock."
    expired = [name for name in writing if _has_expired(name, world)]
    return f"Nobody has told {expired[0].title()} that the turn has expired." if expired else ""


def _explain_lock(step: Happening) -> str:
    old: Any = step.before.nodes["lock"]
    new: Any = step.after.nodes["lock"]
    holder = old.holder.title()
    match step.subject:
        case office.Acquire() if step.is_ignored:
            return f"It’s still {holder}’s turn, so {str(step.source).title()} will have to retry."
        case office.Acquire() if old.holder:
            return f"It’s already {holder}’s turn, so the lock repeats token {old.token}."
        case office.Acquire():
            return f"{new.holder.title()} gets token {new.token}, and the turn lasts until you let it expire."
        case "over" if old.holder:
            return f"The lock is free again. Nobody tells {holder}, who carries on regardless."
    return f"{holder} hands the lock back." if old.holder != new.holder else "That turn was already over."


def _explain_desk(step: Happening) -> str:
    clerk = step.name.title()
    match step.subject:
        case office.Granted():
            return f"{clerk} now trusts token {step.subject.token}, and asks what the tally shows."
        case office.Count(count=value):
            return f"{clerk} works out that {value} + 1 = {value + 1}, and will write that whenever you say."
        case office.Written():
            return f"{clerk} is done, and sends the lock back."
        case office.Refused():
            return f"{clerk}’s token was too old, so {clerk} asks for the lock again."
        case "again":
            return f"{clerk} is tired of waiting, and sends the same request again."
    if _has_expired(step.name, step.before):
        return f"{clerk} sends the write with an expired token, and a clear conscience."
    return f"{clerk} sends the write, but nothing changes until it arrives."


def _explain_tally(step: Happening) -> str:
    tally: Any = step.before.nodes["disk"]
    request, clerk = step.subject, str(step.source).title()
    if isinstance(request, office.Read):
        return f"It answers {tally.count}, and makes no note of {clerk}’s token."
    if _is_refused(step):
        return f"Token {tally.newest} has already written, so token {request.token} is refused. The fence works."
    if request.token == tally.written:
        return "It has seen this write before, so it only repeats its answer."
    if request.count <= tally.count:
        return f"The token is the highest, so it replaces {tally.count} with… {request.count}."
    if _has_expired(str(step.source), step.before):
        return f"{clerk}’s token has expired, but no higher one has written yet, so the write gets in."
    return f"The token is good, so {clerk}’s sale is counted."


DISPLAYS: dict[str, Display] = {"a lock with fencing tokens": _Tickets()}
