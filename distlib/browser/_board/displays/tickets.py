"""The puzzle about fencing tokens, told as two attendants who count the riders on a Ferris wheel.

A token is the number of a turn with the lock, so the cards and the envelopes call it "turn 1" or "turn 2".
"""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from importlib import import_module
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.node import World

office: Any = import_module("distlib.consistency.leader_election.protocol")

_OTHER = {"ann": "bob", "bob": "ann"}


def _turn(name: str) -> tuple[str, ...]:
    """Return the moves with which a desk gets the lock, reads the counter and sends its write."""
    links = (f"{name}>lock", f"lock>{name}", f"{name}>disk", f"disk>{name}")
    return (*(f"deliver {link}" for link in links), f"timer {name}")


def _is_refused(step: Happening) -> bool:
    counter: Any = step.before.nodes["disk"]
    return isinstance(step.subject, office.Write) and step.subject.token < counter.newest


def _was_accepted(step: Happening) -> bool:
    """Return whether the counter has already acknowledged the write that this step delivers."""
    return ("disk", step.source, office.Written(step.subject.token)) in step.before.in_flight


def _count(world: World) -> int:
    counter: Any = world.nodes["disk"]
    return int(counter.count)


def _riders(count: int) -> str:
    return "1 rider" if count == 1 else f"{count} riders"


class Tickets(Story):
    """The story of a counter, a lock and two attendants, whichever rules they follow."""

    top = ("ann", "bob")
    scenery = "fairground"
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "lock": "Lock", "disk": "Rider counter"}

    def timer(self, name: str, timer: Hashable) -> str:
        if isinstance(timer, int):  # a desk names this timer after the value that it read
            return f"Set to {timer + 1}"
        return "Time’s up" if name == "lock" else ""  # a desk's retry would only do what “Resend” does

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        return "" if name == "lock" and not node.holder else self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "lock":
            return Label("one turn at a time")
        if name == "disk" and not office.nothing_lost(world):
            return Label("one rider short", "bad")
        if name == "disk":
            return Label(f"accepts turn {node.newest} and up" if node.newest else "accepts any turn")
        if _is_erased(name, world):
            return Label("rider stranded", "bad")
        if node.done:
            return Label("finished", "good")
        if not _has_token(node):
            return Label("waiting for a turn")
        return Label(f"turn {node.token} is over" if _has_expired(name, world) else f"has turn {node.token}")

    def figure(self, name: str, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "lock":
            return f"Turn {node.token}: {node.holder.title()}" if node.holder else "Free"
        if name == "disk":
            return _riders(node.count)
        if (value := self.value_read(name, world)) is not None:
            return f"{value} + 1 = {value + 1}" if node.asks else f"{value} so far"
        if node.done:
            return "Rider counted"
        return "1 rider to add" if node.asks else "Ready"  # short enough to share a row with the button

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Acquire):
            return Label("A turn, please")
        turn = f"turn\N{NO-BREAK SPACE}{message.token}"
        # The tokens that decide the outcome are in the main text, which is all that the diagram shows.
        match message:
            case office.Granted():
                return Label(f"You have {turn}")
            case office.Read():
                return Label(f"How many riders? ({turn})")
            case office.Write():
                return Label(f"Set to {_riders(message.count)} ({turn})", "wait")
            case office.Count():
                return Label(f"{_riders(message.count)} so far")
            case office.Refused():
                return Label("Too late!", "bad")
        return Label("Done!", "good") if isinstance(message, office.Written) else Label("Unlock")

    def explain(self, step: Happening) -> str:
        if step.name == "lock":
            return _explain_lock(step)
        if step.is_ignored:
            return f"{step.name.title()} isn’t waiting for that any more."
        return _explain_counter(step) if step.name == "disk" else _explain_desk(step)

    def stake(self, world: World) -> Stake:
        if not office.nothing_lost(world):
            return head_count(world, f"{_OTHER[_last_writer(world)].title()}’s rider is still up there.", "bad")
        if _count(world) > len(_OTHER):
            return head_count(world, "One rider was counted twice, but none was missed.", "wait")
        if _count(world) == len(_OTHER):
            return head_count(world, "Both riders are counted, and will get home tonight.")
        return head_count(world, "Any rider they miss will be up there all night.", "wait")

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "Stranded on the Ferris wheel"

    def value_read(self, name: str, world: World) -> int | None:
        """Return the counter that a desk has read and is working from, or None if that isn't known."""
        desk: Any = world.nodes[name]
        if desk.asks:
            return desk.asks[1].count - 1 if isinstance(desk.asks[1], office.Write) else None
        # The value is in a timer, which a world doesn't show, but the reply stays in flight, as it can be resent.
        values = _answers(name, world)
        return values.pop() if len(values) == 1 else None


class _LateWrite(Tickets):
    """A counter that checks fencing tokens on writes, but not on reads."""

    title = "A lock with fencing tokens"
    story = (
        "Ann and Bob have each let one rider onto the Ferris wheel, and nobody goes home until every counted rider is "
        "off. To count a rider, they read the counter and set it one higher. A lock gives them numbered turns, which "
        "can run out. Ann and Bob take turns, and once turn 2 sets the counter, turn 1 can’t."
    )
    goal = "Get two riders counted as one."
    normal = "The lock gives Ann a turn, and then Bob. Each reads the counter and sets it one higher."
    normal_moves = (
        *_turn("ann"),
        *("deliver ann>disk Write", "deliver disk>ann Written", "deliver ann>lock Release"),
        *_turn("bob"),
        "deliver bob>disk Write",
    )
    prelude = (*_turn("ann"), "timer lock", "deliver bob>lock", "deliver lock>bob")
    opening = "Ann and Bob each let a rider on. Ann saw 0 and sent “Set to 1”, but her turn ran out before it arrived."
    experiments = (
        Experiment(
            "Yesterday’s key",
            "Get the counter to refuse a write.",
            "That’s fencing: once a newer turn has written, an older one is shut out.",
            _is_refused,
        ),
        Experiment(
            "Room for two",
            "Get both riders counted.",
            "The second read came after the first write, so nobody was erased.",
            lambda step: (_count(step.before), _count(step.after)) == (1, 2),
        ),
        Experiment(
            "Yes, and also no",
            "Get the counter to accept a write, and later refuse the very same one.",
            "“Too late!” doesn’t prove that a write failed. If Ann starts over, she’ll count her rider twice.",
            lambda step: _is_refused(step) and _was_accepted(step),
        ),
    )
    hint = "Ann can’t overwrite Bob, but Bob can overwrite Ann. What if he never sees her rider?"
    why = (
        "You slipped Ann’s late write in after Bob had read 0, so his “Set to 1” erased her rider: a lost update. "
        "Refusing old turns is called fencing, and their numbers are fencing tokens. This fence went up too late."
    )
    boast = "Delay Ann’s write as long as you like. She can’t erase Bob’s rider."
    last_word = "I said that Ann couldn’t erase Bob’s rider. And she didn’t."

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Let a desk repeat a request that the lock may have turned down."""
        lock: Any = world.nodes["lock"]
        if name in _OTHER and _wants_lock(world.nodes[name]) and not lock.holder:
            return "Ask again"
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        desk: Any = world.nodes[name]
        if name in _OTHER and _is_erased(name, world):
            return Label("hasn’t noticed", "wait")
        if name in _OTHER and desk.token and _wants_lock(desk):
            return Label("trying again")
        if name in _OTHER and _has_expired(name, world):
            return Label(f"turn {desk.token} ran out", "wait")
        return super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        return super().figure(name, world) if name == "lock" else ""

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Show a desk's rider and its sum, or the riders whom the counter includes."""
        if name == "disk":
            return [_counted(world)]
        if name not in _OTHER:
            return None
        if _is_erased(name, world):
            return [Entry("Rider stranded", shade=4, symbol="heartbreak")]
        if _has_written(name, world):
            return [Entry("Rider counted", shade=2, symbol="person")]
        if (value := self.value_read(name, world)) is not None:
            return [Entry(f"Saw {value}, plus my rider makes {value + 1}", symbol="person")]
        return [Entry("I have a rider to count", is_firm=False, symbol="person")]

    def explain(self, step: Happening) -> str:
        if isinstance(step.subject, office.Granted) and not step.is_ignored:
            return f"{step.name.title()} puts that number on every request. It’s called a fencing token."
        if step.name == "disk" and (_count(step.before), _count(step.after)) == (0, 1):
            other = _OTHER[str(step.source)]
            if _can_erase(other, step.after):
                return f"No newer turn has written, so this late write gets in. Nobody tells {other.title()}."
        if isinstance(step.subject, office.Count) and not step.is_ignored and step.subject.count < _count(step.after):
            return f"That answer is already stale, but {step.name.title()} won’t look again before writing."
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        if self.harm(world) or _count(world) >= len(_OTHER):
            return super().stake(world)
        note = self._after_a_write(world) if _count(world) else self._before_any_write(world)
        return head_count(world, note, "wait") if note else super().stake(world)

    def _before_any_write(self, world: World) -> str:
        """Say what the desks believe while the counter is at 0, or return an empty string."""
        if all(_is_writing(name, world) for name in _OTHER):
            return "Ann and Bob have both sent “Set to 1”."
        if all(self.value_read(name, world) == 0 for name in _OTHER):
            return "Ann and Bob both think that the count is 0."
        if all(0 in _answers(name, world) for name in _OTHER):
            return "Two riders, and the counter has said “0” twice."
        return ""

    def _after_a_write(self, world: World) -> str:
        """Say whether the second desk's write would erase the rider who has been counted."""
        first = _last_writer(world)
        second = _OTHER[first]
        counted, clerk = first.title(), second.title()
        value, answers = self.value_read(second, world), _answers(second, world)
        if value == 1 or answers == {1}:
            return f"{clerk}’s read saw {counted}’s rider, so that rider is safe."
        if not answers:
            return f"{counted}’s rider is counted, and {clerk}’s read will see it."
        if not _can_erase(second, world):
            return f"{counted} wrote first, so {clerk}’s older turn is shut out."
        if _is_writing(second, world):
            return f"The count is already 1, and {clerk} says “Set to 1”…"
        if value is None:
            return f"The count is 1, but the reply to {clerk} says 0."
        return f"The count is 1, but {clerk} still thinks it’s 0."


def head_count(world: World, note: str, tone: str = "good") -> Stake:
    """Return a stake that compares the counter with the number of riders (one per desk)."""
    riders = len(_OTHER.keys() & world.nodes.keys())
    return Stake(note, tone, [("On the wheel", str(riders)), ("Counted", str(_count(world)))])


def _counted(world: World) -> Entry:
    """Return a picture of the counter's value, which names the rider if there is only one."""
    count = _count(world)
    if count == 1:
        shade = 2 if office.nothing_lost(world) else 4
        return Entry(f"1 rider: {_last_writer(world).title()}’s", shade=shade, symbol="person")
    return Entry(_riders(count), shade=2, is_firm=bool(count), symbol="person" if count else "bench")


def _wants_lock(desk: Any) -> bool:
    return bool(desk.asks) and isinstance(desk.asks[1], office.Acquire)


def _has_token(desk: Any) -> bool:
    return desk.done < desk.jobs and not _wants_lock(desk)


def _is_writing(name: str, world: World) -> bool:
    desk: Any = world.nodes[name]
    return bool(desk.waits_for(office.Write, desk.token))


def _answers(name: str, world: World) -> set[int]:
    """Return the values that the counter has sent to a desk in that desk's current turn."""
    desk: Any = world.nodes[name]
    replies = [message for _, _, message in world.in_flight if isinstance(message, office.Count)]
    return {reply.count for reply in replies if reply.token == desk.token and _has_token(desk)}


def _can_erase(name: str, world: World) -> bool:
    """Return whether a desk has been sent a 0 in a turn newer than that of the last accepted write."""
    desk: Any = world.nodes[name]
    counter: Any = world.nodes["disk"]
    return 0 in _answers(name, world) and desk.token > counter.newest


def _has_expired(name: str, world: World) -> bool:
    """Return whether a desk is working with a token whose lease has ended."""
    desk: Any = world.nodes[name]
    lock: Any = world.nodes["lock"]
    return desk is not None and _has_token(desk) and (lock.holder, lock.token) != (name, desk.token)


def _last_writer(world: World) -> str:
    counter: Any = world.nodes["disk"]
    return next(target for _, target, message in world.in_flight if message == office.Written(counter.written))


def _has_written(name: str, world: World) -> bool:
    """Return whether the counter has accepted a write from this desk."""
    return any(target == name and isinstance(message, office.Written) for _, target, message in world.in_flight)


def _is_erased(name: str, world: World) -> bool:
    """Return whether the other desk's write has replaced this desk's."""
    return not office.nothing_lost(world) and name != _last_writer(world)


def _explain_lock(step: Happening) -> str:
    old: Any = step.before.nodes["lock"]
    new: Any = step.after.nodes["lock"]
    holder = old.holder.title()
    match step.subject:
        case office.Acquire() if old.holder == step.source:
            return f"{holder}’s turn hasn’t run out, so the lock gives {holder} turn {old.token} again."
        case office.Acquire() if old.holder:
            return f"It’s still {holder}’s turn, so {str(step.source).title()} will have to ask again when it’s over."
        case office.Acquire():
            return f"The lock is free, so {new.holder.title()} gets turn {new.token}."
        case "over" if old.holder:
            return f"{holder}’s turn is over, but {holder} isn’t told."
    return f"{holder} releases the lock." if old.holder != new.holder else "That turn had already ended."


def _explain_desk(step: Happening) -> str:
    clerk = step.name.title()
    match step.subject:
        case office.Granted():
            return f"{clerk} starts by reading the counter."
        case office.Count(count=value):
            return f"{clerk} sees {value}, and won’t look again before writing."
        case office.Written():
            return f"{clerk} has finished, and hands back the turn."
        case office.Refused():
            return f"{clerk} will start again in a new turn, and read the counter first."
        case "again":
            return f"The lock keeps no waiting list, so {clerk} sends a new request."
    return f"{step.subject} + 1 = {step.subject + 1}, but the counter won’t change until this envelope arrives."


def _explain_counter(step: Happening) -> str:
    counter: Any = step.before.nodes["disk"]
    request, clerk = step.subject, str(step.source).title()
    if isinstance(request, office.Read):
        if counter.count:
            return f"It answers {counter.count}, so {clerk}’s write will include the rider already counted."
        if request.token > 1:
            return f"It answers 0. Nothing has been set yet, and {clerk} is only looking."
        return "It answers 0, because no rider has been counted yet."
    if _is_refused(step):
        return f"Boing! Turn {counter.newest} has set the counter, so turn {request.token} can’t. The fence works."
    if request.token == counter.written:
        return "It has seen this write before, so it only repeats its answer."
    if request.count <= counter.count:
        return f"Turn {request.token} is the newest, so the counter obeys, although {clerk}’s count is stale."
    if _has_expired(str(step.source), step.before):
        return f"{clerk}’s turn is over, but no newer turn has written, so the write passes the check."
    return f"{clerk}’s rider is counted. Up goes the fence: older turns can’t set the counter now."


DISPLAYS: dict[str, Display] = {"a lock with fencing tokens": _LateWrite()}
