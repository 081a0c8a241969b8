"""The puzzle about fencing tokens, told as two attendants who count the riders on a Ferris wheel."""

from __future__ import annotations

from collections.abc import Callable, Hashable
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World

office: Any = import_module("distlib.consistency.leader_election.protocol")

_OTHER = {"ann": "bob", "bob": "ann"}
_ANNS_TURN = ("deliver ann>lock", "deliver lock>ann", "deliver ann>disk", "deliver disk>ann", "timer ann 0")
_BOBS_TURN = ("deliver bob>lock", "deliver lock>bob", "deliver bob>disk", "deliver disk>bob", "timer bob 1")


def _is_refused(step: Happening) -> bool:
    counter: Any = step.before.nodes["disk"]
    return isinstance(step.subject, office.Write) and step.subject.token < counter.newest


class Tickets(Story):
    """The story of a counter that checks fencing tokens on writes, but not on reads."""

    title = "A lock with fencing tokens"
    story = (
        "Ann and Bob have each let one rider onto the Ferris wheel, so each must read the counter and add 1. A lock "
        "makes them take turns: Ann gets token 1, and when her time is up, Bob gets token 2. Once Bob has set the "
        "counter, it refuses Ann’s old token."
    )
    goal = "Let both add 1, but leave the counter at 1."
    prelude = (*_ANNS_TURN, "timer lock", "deliver bob>lock", "deliver lock>bob")
    opening = "Ann saw 0 and sent “Set to 1”, but then her lock expired. Now it’s Bob’s turn to read the counter."
    normal = "When nothing fails, Ann and Bob take turns, and the counter reaches 2."
    experiments = (
        Experiment(
            "Occupied!",
            "Get a request for the lock turned away.",
            "The lock serves one person at a time, and the other has to ask again.",
            lambda step: isinstance(step.subject, office.Acquire) and step.is_ignored,
        ),
        Experiment(
            "Mine! No, mine!",
            "Make Ann and Bob both believe that they have the lock.",
            "This lock expires without warning, so its holder is the last to know.",
            lambda step: _both_have_tokens(step.after) and not _both_have_tokens(step.before),
        ),
        Experiment(
            "Yesterday’s key",
            "Get the counter to refuse a write.",
            "That’s fencing: after a write with a higher token, the old one is useless.",
            _is_refused,
        ),
    )
    hint = "Bob must see 0 too, so hold Ann’s write back. How late can it arrive and still get in?"
    why = (
        "Both saw 0 and wrote 1, so one write erased the other: a lost update. Fencing tokens should shut out an "
        "expired turn, but this counter noticed token 2 only on a write, not on a read."
    )
    top = ("ann", "bob")
    boast = "Ann can be as late as she likes. The higher token always wins."
    last_word = "I put a guard on the writes. Who knew that reading could be dangerous?"
    scenery = "fairground"
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "lock": "Lock", "disk": "Counter"}
    normal_moves = (
        *_ANNS_TURN,
        *("deliver ann>disk Write", "deliver disk>ann Written", "deliver ann>lock Release"),
        *_BOBS_TURN,
        *("deliver bob>disk Write", "deliver disk>bob Written", "deliver bob>lock Release"),
    )

    def timer(self, name: str, timer: Hashable) -> str:
        if isinstance(timer, int):  # a desk names this timer after the value that it read
            return "Add 1"
        return "Expire" if name == "lock" else ""  # a desk's retry would only do what “Resend” does

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        return "" if name == "lock" and not node.holder else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "lock":
            return Label(f"issued token {node.token}" if node.token else "no token issued")
        if name == "disk":
            return Label(_fence(node.newest))
        if not office.nothing_lost(world) and name != _last_writer(world):
            return Label("rider erased", "bad")
        if node.done:
            return Label("finished", "good")
        if not _has_token(node):
            return Label("wants the lock")
        if _has_expired(name, world):
            return Label(f"token {node.token}, expired")  # a calm face, because the desk hasn't been told
        return Label(f"has token {node.token}")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name in _OTHER:
            value = self.value_read(name, world)
            if value is not None:
                return f"Saw {value}"
            if node.done:
                return "Rider added"
            return "1 rider to add" if node.asks else "Ready"  # short enough to share a row with the button
        if name == "lock":
            return f"{node.holder.title()}’s turn" if node.holder else "Free"
        return "1 rider" if node.count == 1 else f"{node.count} riders"

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Acquire):
            return Label("Lock, please")
        token = f"token\N{NO-BREAK SPACE}{message.token}"
        # The tokens that decide the outcome are in the main text, which is all that the diagram shows.
        match message:
            case office.Granted():
                return Label(f"Your turn ({token})")
            case office.Read():
                return Label(f"Read ({token})")
            case office.Write():
                return Label(f"Set to {message.count} ({token})", "wait")
            case office.Count():
                return Label(f"Counter is {message.count}")
            case office.Refused():
                return Label("Refused", "bad")
        return Label("Rider counted", "good") if isinstance(message, office.Written) else Label("Unlock")

    def explain(self, step: Happening) -> str:
        if step.name == "lock":
            return _explain_lock(step)
        if step.is_ignored:
            return f"{step.name.title()} isn’t waiting for that any more."
        return _explain_counter(step) if step.name == "disk" else _explain_desk(step)

    def stake(self, world: World) -> Stake:
        counter: Any = world.nodes["disk"]
        if not office.nothing_lost(world):
            return head_count(world, f"{_OTHER[_last_writer(world)].title()}’s rider is still up there.", "bad")
        if warning := _warning(world, self.value_read):
            return head_count(world, warning, "wait")
        if counter.count > len(_OTHER):
            return head_count(world, "One rider was counted twice, but none was missed.", "wait")
        if counter.count == len(_OTHER):
            return head_count(world, "Both riders are counted, and will get home tonight.")
        return head_count(world, "Any uncounted rider will be left up there all night.", "wait")

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "Stranded on the Ferris wheel"

    def value_read(self, name: str, world: World) -> int | None:
        """Return the counter that a desk has read and is working from, or None if that isn't known."""
        desk: Any = world.nodes[name]
        if desk.asks:
            return desk.asks[1].count - 1 if isinstance(desk.asks[1], office.Write) else None
        # The value is in a timer, which a world doesn't show, but the reply stays in flight, as it can be resent.
        replies = [message for _, _, message in world.in_flight if isinstance(message, office.Count)]
        values = [reply.count for reply in replies if reply.token == desk.token]
        return values[0] if len(values) == 1 and not desk.done else None


def head_count(world: World, note: str, tone: str = "good") -> Stake:
    """Return a stake that compares the counter with the riders, of whom there is one for each desk."""
    counter: Any = world.nodes["disk"]
    riders, count = len(_OTHER.keys() & world.nodes.keys()), counter.count
    people = [Token("person", is_missing=n >= count, is_extra=n >= riders) for n in range(max(riders, count))]
    return Stake(note, tone, [("On the wheel", str(riders)), ("Counted", str(count))], people)


def _fence(lowest: int) -> str:
    """Say which tokens the counter refuses, given the lowest one that it accepts."""
    if lowest <= 1:
        return "takes any token"
    return "refuses token 1" if lowest == 2 else f"refuses tokens 1–{lowest - 1}"


def _wants_lock(desk: Any) -> bool:
    return bool(desk.asks) and isinstance(desk.asks[1], office.Acquire)


def _has_token(desk: Any) -> bool:
    return desk is not None and desk.done < desk.jobs and not _wants_lock(desk)


def _both_have_tokens(world: World) -> bool:
    return all(_has_token(world.nodes[name]) for name in _OTHER)


def _has_expired(name: str, world: World) -> bool:
    """Return whether a desk is working with a token whose lease has ended."""
    desk: Any = world.nodes[name]
    lock: Any = world.nodes["lock"]
    return _has_token(desk) and (lock.holder, lock.token) != (name, desk.token)


def _last_writer(world: World) -> str:
    counter: Any = world.nodes["disk"]
    return next(target for _, target, message in world.in_flight if message == office.Written(counter.written))


def _warning(world: World, value_read: Callable[[str, World], int | None]) -> str:
    """Describe the most imminent threat to the counter, or return an empty string."""
    counter: Any = world.nodes["disk"]
    desks: dict[str, Any] = {name: world.nodes[name] for name in _OTHER}
    lowest = max(counter.written + 1, counter.newest)  # the lowest token that can still add a rider
    writing = [name for name, desk in desks.items() if _has_token(desk) and desk.token >= lowest]
    values = {name: value for name in writing if (value := value_read(name, world)) is not None}
    for name, value in values.items():
        if not desks[name].asks:
            return f"{name.title()} saw {value}, and is ready to add 1."
    for name, value in values.items():
        if value < counter.count:
            return f"{name.title()} still thinks that the counter is {value}."
    for name in writing:
        stale = office.Count(desks[name].token, counter.count - 1)
        if name not in values and any(message == stale for _, _, message in world.in_flight):
            return f"{name.title()} was sent “Counter is {stale.count}”, which is now stale."
    if len(values) == len(desks):
        return f"Both saw {counter.count}. Whose “Set to {counter.count + 1}” goes first?"
    return ""


def _explain_lock(step: Happening) -> str:
    old: Any = step.before.nodes["lock"]
    new: Any = step.after.nodes["lock"]
    holder = old.holder.title()
    match step.subject:
        case office.Acquire() if step.is_ignored:
            return f"{holder} still has the lock, so the request is dropped. “Resend” can bring it back later."
        case office.Acquire() if old.holder:
            return f"{holder} already has the lock, and is sent token {old.token} again."
        case office.Acquire() if new.token == 1:
            return f"It gives {new.holder.title()} the first turn, with token 1. You may expire the lock once per game."
        case office.Acquire() if not _wants_lock(step.before.nodes[new.holder]):
            return f"That’s an old request, but the lock can’t tell, so it grants a new turn with token {new.token}."
        case office.Acquire():
            return f"It gives {new.holder.title()} the next turn, with token {new.token}."
        case "over" if old.holder and getattr(step.before.nodes[old.holder], "done", 0):
            return f"The lock is free again. {holder} had finished with it anyway."
        case "over" if old.holder:
            return f"A lock with a time limit is called a lease. {holder}’s has run out, but {holder} isn’t told."
    return f"{holder} releases the lock." if old.holder != new.holder else "That turn had already ended."


def _explain_desk(step: Happening) -> str:
    clerk = step.name.title()
    match step.subject:
        case office.Granted():
            return f"Armed with token {step.subject.token}, {clerk} asks what the counter shows."
        case office.Count(count=value):
            return f"{clerk} sees {value}, and won’t look again before adding 1."
        case office.Written():
            return f"{clerk} is done, and releases the lock."
        case office.Refused():
            return f"The token was too old, so {clerk} starts again and asks for a new turn."
        case "again":
            return f"{clerk} is tired of waiting, and sends the same request again."
    if _has_expired(step.name, step.before):
        return f"The lock has expired, but {clerk} doesn’t know that."
    return f"{step.subject} + 1 = {step.subject + 1}, but the counter won’t change until this envelope arrives."


def _explain_counter(step: Happening) -> str:
    counter: Any = step.before.nodes["disk"]
    request, clerk = step.subject, str(step.source).title()
    if isinstance(request, office.Read):
        if counter.count:
            return f"It answers {counter.count}. Every rider who has been added so far is in that number."
        return "It answers 0. Reading changes nothing, so it still takes any token."
    if _is_refused(step):
        return f"Token {counter.newest} got there first, so token {request.token} is refused. That’s called fencing."
    if request.token == counter.written:
        return "It has seen this write before, so it only repeats its answer."
    if request.count <= counter.count:
        return f"The token is valid, but {clerk}’s count is stale, so this write erases the previous rider."
    if _has_expired(str(step.source), step.before):
        return f"{clerk}’s turn is over, but the write gets in, because no higher token has set the counter."
    return f"{clerk}’s rider is counted, and anyone who reads from now on will see that."


DISPLAYS: dict[str, Display] = {"a lock with fencing tokens": Tickets()}
