"""The puzzle about fencing tokens, told as two attendants who count the riders on a Ferris wheel.

The lock is a booth that lends keys, and the counter is a tally of riders. A lease is a key, and its token is the number
on that key: "key 1" or "key 2".
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake
from distlib.browser._board.displays.story import Story
from distlib.browser._board.displays.tickets_state import (
    aboard,
    answers_to,
    can_erase,
    has_expired,
    has_token,
    is_fenced_out,
    is_writing,
    office,
    tally_of,
    wants_lock,
    was_accepted,
)
from distlib.browser._board.tableaux.fairground import Attendant, Ending, Tally, fairground
from distlib.browser._board.tableaux.pieces import Piece
from distlib.node import World

_OTHER = {"ann": "bob", "bob": "ann"}
RIDERS = {"ann": "Rex", "bob": "Dolly"}
"""The rider that each desk must count."""
_SECOND_KEY = 2
_PICTURES = {"ann": "puppy", "bob": "pony"}


def _routine(name: str) -> tuple[str, ...]:
    """Return the moves with which a desk gets the lock, reads the counter and sends its write."""
    links = (f"{name}>lock", f"lock>{name}", f"{name}>disk", f"disk>{name}")
    return (*(f"deliver {link}" for link in links), f"timer {name}")


def _riders(count: int) -> str:
    return "1 rider" if count == 1 else f"{count} riders"


def _sum(desk: str, value: int) -> str:
    """Return the sum that a desk works out after reading `value`."""
    return f"{value} + {RIDERS[desk]} = {value + 1}"


def rider(desk: str, text: str = "{}", *, shade: int = 0, is_firm: bool = True) -> Entry:
    """Return a picture of a desk's rider, whose name replaces the braces in `text`."""
    return Entry(text.format(RIDERS[desk]), shade=shade, is_firm=is_firm, symbol=_PICTURES[desk])


class Tickets(Story):
    """The story of a counter, a lock and two attendants, whichever rules they follow."""

    top = ("ann", "bob")
    scenery = "fairground"
    acted_out = ("ann", "bob", "lock", "disk")
    names: ClassVar = {"ann": "Ann", "bob": "Bob", "lock": "Key booth", "disk": "Rider tally"}
    symbols: ClassVar = {"ann": "person", "bob": "person", "lock": "shop", "disk": "page"}

    def timer(self, name: str, timer: Hashable) -> str:
        if isinstance(timer, int):  # a desk names this timer after the value that it read
            return f"Let {name.title()} write {timer + 1}"
        return "Expire the key" if name == "lock" else ""  # a desk's retry would only do what “Resend” does

    def action(self, name: str, timer: Hashable, world: World) -> str:
        node: Any = world.nodes[name]
        if name == "lock":
            return f"Expire key {node.token}" if node.holder else ""
        return self.timer(name, timer)

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "lock":
            return Label("")
        if name == "disk" and not office.nothing_lost(world):
            return Label("one rider short", "bad")
        if name == "disk" and node.newest > 1:
            return Label("refuses key 1" if node.newest == _SECOND_KEY else "refuses older keys")
        if name == "disk":
            return Label("set with key 1" if node.written else "")
        if self.is_erased(name, world):
            return Label(f"can’t find {RIDERS[name]}", "bad")
        if node.done:
            return Label("finished", "good")
        if not has_token(node):
            return Label("waiting for a key")
        if has_expired(name, world):
            return Label(f"key {node.token} expired", "wait")
        return Label(f"has key {node.token}")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Show who has the key, the number on the tally, or a desk's rider and its new count."""
        node: Any = world.nodes[name]
        if name == "lock":
            text = f"{node.holder.title()} has key {node.token}" if node.holder else "No key is out"
            return [Entry(text, shade=3, is_firm=bool(node.holder), symbol="lock")]
        if name == "disk":
            return [Entry(_riders(node.count), shade=2, symbol="page")]
        if self.is_erased(name, world):
            return [rider(name, "{} is erased!", shade=4)]
        if node.done:  # a desk knows only once the counter's reply has arrived
            return [rider(name, "{} is counted", shade=2)]
        if (value := self.value_read(name, world)) is not None:
            return [rider(name, _sum(name, value))]
        return [rider(name, "Must count {}", is_firm=False)]

    def tableau(self, world: World) -> Iterable[Piece]:
        riders = [RIDERS[desk] for desk in dict.fromkeys(self.writers(world))]
        ghosts = ["Ghost"] * (tally_of(world) - len(riders))
        ending = self.ending(world)
        if ending == "stranded":
            riders = [rider for desk, rider in RIDERS.items() if self.is_erased(desk, world)]
        attendants = [self._attendant(desk, world) for desk in RIDERS]
        seated = ghosts if ending == "haunted" else riders + ghosts
        return fairground(attendants, self.tally(world), self._counted(world), seated, ending)

    def _counted(self, world: World) -> Sequence[str]:
        """Return the riders that the counter's value stands for, repeating a rider who was counted twice."""
        writers = self.writers(world)
        desks = [desk for desk in dict.fromkeys(writers) if not self.is_erased(desk, world)]
        while len(desks) < tally_of(world):
            desks.append(max(writers, key=writers.count))
        return [RIDERS[desk] for desk in desks]

    def _attendant(self, name: str, world: World) -> Attendant:
        desk: Any = world.nodes[name]
        key = desk.token if has_token(desk) else 0
        is_refused = ("disk", name, office.Refused(key)) in world.in_flight
        is_accepted = ("disk", name, office.Written(key)) in world.in_flight
        belief = None if is_accepted else self.value_read(name, world)
        return Attendant(name.title(), key, has_expired(name, world), belief, bool(desk.done), is_refused)

    def tally(self, world: World) -> Tally:
        """Return the counter's part in the tableau."""
        counter: Any = world.nodes["disk"]
        return Tally(counter.count, fenced_key=max(counter.newest - 1, 0))

    def ending(self, world: World) -> Ending:
        """Return how the day ends in the tableau, or an empty string while the wheel is still turning."""
        if not office.nothing_lost(world):
            return "stranded"
        return "haunted" if self.harm(world) else ""

    def disk(self, name: str, saved: Any) -> str:
        return ""  # nothing can crash, so the disk doesn't matter

    def message(self, message: Any) -> Label:
        if isinstance(message, office.Acquire):
            return Label("A key, please")
        key = f"key\N{NO-BREAK SPACE}{message.token}"
        # The tokens that decide the outcome are in the main text, which is all that the diagram shows.
        match message:
            case office.Granted():
                return Label(f"You have {key}")
            case office.Read():
                return Label(f"How many riders? ({key})")
            case office.Write():
                return Label(f"Set to {message.count} ({key})", "wait")
            case office.Count():
                return Label(f"{_riders(message.count)} so far")
            case office.Refused():
                return Label("Too late!", "bad")
        return Label("Done!", "good") if isinstance(message, office.Written) else Label(f"Key {message.token} is back")

    def message_from(self, source: str, message: Any) -> Label:
        label = self.message(message)
        return label._replace(detail=_sum(source, message.count - 1)) if isinstance(message, office.Write) else label

    def explain(self, step: Happening) -> str:
        if step.name == "lock":
            return _explain_lock(step)
        if step.is_ignored:
            return f"{step.name.title()} isn’t waiting for that any more."
        return _explain_counter(step) if step.name == "disk" else _explain_desk(step)

    def stake(self, world: World) -> Stake:
        if not office.nothing_lost(world):
            return Stake(f"{RIDERS[_OTHER[self.writers(world)[-1]]]} was counted, then erased.", "bad")
        if tally_of(world) > aboard(world):
            return Stake("One rider was counted twice, but nobody was erased.", "wait")
        if tally_of(world) == len(_OTHER):
            return Stake("Rex and Dolly are counted, and will get home tonight.")
        if tally_of(world):
            return Stake(f"Only {RIDERS[self.writers(world)[-1]]} is counted so far.", "wait")
        return Stake("Nobody is counted yet.", "wait")

    def harm(self, world: World) -> str:
        return "" if office.nothing_lost(world) else "Stranded on the Ferris wheel"

    def writers(self, world: World) -> Sequence[str]:
        """Return the desk behind each write that the counter has accepted, oldest first."""
        counter: Any = world.nodes["disk"]
        replies = [(each.token, desk) for _, desk, each in world.in_flight if isinstance(each, office.Written)]
        return [desk for _, desk in sorted(replies, key=lambda reply: (reply[0] == counter.written, reply))]

    def is_erased(self, name: str, world: World) -> bool:
        """Return whether the other desk's write has replaced this desk's."""
        return not office.nothing_lost(world) and name != self.writers(world)[-1]

    def value_read(self, name: str, world: World) -> int | None:
        """Return the counter that a desk has read and is working from, or None if that isn't known."""
        desk: Any = world.nodes[name]
        if desk.asks:
            return desk.asks[1].count - 1 if isinstance(desk.asks[1], office.Write) else None
        # The value is in a timer, which a world doesn't show, but the reply stays in flight, as it can be resent.
        values = answers_to(name, world)
        return values.pop() if len(values) == 1 else None


class _LateWrite(Tickets):
    """A counter that checks fencing tokens on writes, but not on reads."""

    title = "A lock with fencing tokens"
    story = (
        "At closing time, only riders on the tally get off the Ferris wheel. "
        "Ann must add Rex, and Bob must add Dolly the pony. They take turns, using numbered keys that expire. "
        "Once the tally accepts a write with key 2, it refuses key 1."
    )
    goal = "Get Rex the dog counted, then erased."
    normal = "The booth lends Ann a key, and then Bob. Each reads the tally and sets it one higher."
    normal_moves = (
        *_routine("ann"),
        *("deliver ann>disk Write", "deliver disk>ann Written", "deliver ann>lock Release"),
        *_routine("bob"),
        "deliver bob>disk Write",
    )
    prelude = _routine("ann")
    opening = "To add a rider, borrow a key, read the tally, add 1 and write it. Ann’s write for Rex is in flight."
    experiments = (
        Experiment(
            "Yesterday’s key",
            "Get the tally to refuse a write.",
            "That’s fencing: once a newer key has set the tally, older keys can’t set it.",
            is_fenced_out,
        ),
        Experiment(
            "Room for two",
            "Get both riders counted.",
            "The second read came after the first write, so nobody was erased.",
            lambda step: (tally_of(step.before), tally_of(step.after)) == (1, 2),
        ),
        Experiment(
            "Yes, and also no",
            "Get the tally to accept a write, and later refuse the very same one.",
            "“Too late!” doesn’t prove that a write failed. If Ann starts over, she’ll count Rex twice.",
            lambda step: is_fenced_out(step) and was_accepted(step),
        ),
    )
    hint = "Bob erases Rex if he reads 0 and Rex is counted after that. When must Ann’s “Set to 1” arrive?"
    on_loss = "A write that never arrives erases nobody: its sender gets no “Done!” and can retry."
    why = (
        "Ann’s late write landed after Bob had read 0 riders, so his write erased Rex. A key’s number is a fencing "
        "token, which lets the tally refuse older keys. But the tally noted Bob’s token only when he wrote."
    )
    boast = "Erase Rex? Not with my numbered keys."
    last_word = "He’s getting a much longer ride, at no extra charge."

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Let a desk repeat a request that the lock may have turned down."""
        lock: Any = world.nodes["lock"]
        if name in _OTHER and wants_lock(world.nodes[name]) and not lock.holder:
            return "Ask again"
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        desk: Any = world.nodes[name]
        if name in _OTHER and desk.token and wants_lock(desk) and not self.is_erased(name, world):
            return Label("trying again")
        return super().status(name, world)

    def explain(self, step: Happening) -> str:
        if step.name == "disk" and (tally_of(step.before), tally_of(step.after)) == (0, 1):
            other = _OTHER[str(step.source)]
            if can_erase(other, step.after):
                return f"No write has used a newer key, so this late one gets in. Nobody tells {other.title()}."
        if isinstance(step.subject, office.Count) and not step.is_ignored and step.subject.count < tally_of(step.after):
            return (
                f"That answer is stale, but {step.name.title()} believes it. Tap the yellow button to send the write."
            )
        return super().explain(step)

    def stake(self, world: World) -> Stake:
        if self.harm(world) or tally_of(world) >= len(_OTHER):
            return super().stake(world)
        note = self._after_a_write(world) if tally_of(world) else self._before_any_write(world)
        return Stake(note, "wait")

    def dead_end(self, world: World) -> str:
        lock: Any = world.nodes["lock"]
        counter: Any = world.nodes["disk"]
        borrowers = {desk for _, desk, each in world.in_flight if isinstance(each, office.Granted)}
        if lock.token >= _SECOND_KEY and len(borrowers) == 1:
            return "Both keys went to the same person. It takes two people to erase a rider."
        if not counter.count:
            return ""
        second = _OTHER[self.writers(world)[0]]
        is_misled = any(("disk", second, office.Count(key, 0)) in world.in_flight for key in range(lock.token + 1))
        if second == "bob" and not is_misled:
            return "Rex was counted before Bob read the tally, so Bob’s count includes him."
        if counter.written >= _SECOND_KEY:
            return "The tally accepted a write with key 2, so it refuses key 1."
        return "The tally won’t accept any more writes based on a stale count."

    def _before_any_write(self, world: World) -> str:
        """Say what the desks believe while the counter is at 0."""
        if all(is_writing(name, world) for name in _OTHER):
            return "Ann and Bob have both sent “Set to 1”."
        if all(self.value_read(name, world) == 0 for name in _OTHER):
            return "Ann and Bob both think that the count is 0."
        if all(0 in answers_to(name, world) for name in _OTHER):
            return "Two riders, and the tally has said “0” twice."
        if has_expired("ann", world):
            return "Ann’s key has expired, but she carries on."
        return "Rex isn’t on the tally yet."

    def _after_a_write(self, world: World) -> str:
        """Say whether the second desk's write would erase the rider who has been counted."""
        first = self.writers(world)[-1]
        second = _OTHER[first]
        counted, clerk = RIDERS[first], second.title()
        value, answers = self.value_read(second, world), answers_to(second, world)
        if value == 1 or answers == {1}:
            return f"{clerk}’s read included {counted}, so {counted} is safe."
        if not answers:
            return f"{counted} is counted, and {clerk}’s read will see that."
        if not can_erase(second, world):
            return f"Nobody is erased: {clerk} will be refused and will retry."
        if is_writing(second, world):
            return f"The count is already 1, and {clerk} says “Set to 1”…"
        if value is None:
            return f"The count is 1, but the reply to {clerk} says 0."
        return f"The count is 1, but {clerk} still thinks it’s 0."


def _explain_lock(step: Happening) -> str:
    old: Any = step.before.nodes["lock"]
    new: Any = step.after.nodes["lock"]
    holder = old.holder.title()
    match step.subject:
        case office.Acquire() if old.holder == step.source:
            return f"{holder}’s key hasn’t expired, so the booth sends key {old.token} again."
        case office.Acquire() if old.holder:
            return f"{holder}’s key is still good, so {str(step.source).title()} will have to ask again later."
        case office.Acquire():
            return f"No key is out, so {new.holder.title()} gets key {new.token}."
        case "over" if old.holder:
            return f"{holder} took too long, so the booth can lend a new key. Nobody tells {holder}."
    return "The booth can now lend the next key." if old.holder != new.holder else "That key is no longer in use."


def _explain_desk(step: Happening) -> str:
    clerk = step.name.title()
    match step.subject:
        case office.Granted():
            return f"{clerk} starts by reading the tally."
        case office.Count(count=value):
            return f"{clerk} works out {_sum(step.name, value)}, and will write that when you tap the yellow button."
        case office.Written():
            return f"{clerk} has finished, and hands back the key."
        case office.Refused():
            return f"{clerk} will start again with a new key, and read the tally first."
        case "again":
            return f"The booth keeps no waiting list, so {clerk} sends a new request."
    saw = step.subject  # a desk names its remaining timer after the value that it read
    return f"{clerk}’s “Set to {saw + 1}” will replace whatever is on the tally."


def _explain_counter(step: Happening) -> str:
    counter: Any = step.before.nodes["disk"]
    request, clerk = step.subject, str(step.source).title()
    if isinstance(request, office.Read):
        if counter.count:
            return f"It answers {counter.count}, so {clerk}’s write will include the rider already counted."
        if request.token > 1:
            return f"It answers 0. Nothing has been set yet, and {clerk} is only looking."
        return "It answers 0, because no rider has been counted yet."
    if is_fenced_out(step):
        return f"Boing! Key {request.token} is too old to set the tally. Nobody is erased, and {clerk} must retry."
    if request.token == counter.written:
        return "It has seen this write before, so it only repeats its answer."
    if request.count <= counter.count:
        new, old = RIDERS[str(step.source)], RIDERS[_OTHER[str(step.source)]]
        return f"Key {request.token} is the newest, so the tally obeys: {new} replaces {old}."
    if has_expired(str(step.source), step.before):
        return f"{clerk}’s key has expired, but no write has used a newer one, so this write gets in."
    return f"{RIDERS[str(step.source)]} is counted. No older key can set the tally now."


DISPLAYS: dict[str, Display] = {"a lock with fencing tokens": _LateWrite()}
