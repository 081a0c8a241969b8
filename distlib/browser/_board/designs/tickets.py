"""The blueprint for the ticket tally: what stops an expired token, and what a desk does when its write is refused."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any

from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.tickets import mistakes
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import Tickets, office
from distlib.node import Message, Send, World


@dataclass(frozen=True)
class _Check(Message):
    """A desk's query about whether its token is still valid."""

    token: int


@dataclass(frozen=True)
class _Valid(Message):
    """The lock's answer to `_Check` if the token hasn't expired."""

    token: int


@dataclass(frozen=True)
class _Expired(Message):
    """The lock's notice to the tally that a token has expired."""

    token: int


@dataclass(frozen=True)
class _Unlock(Message):
    """The tally's notice to the lock that a turn has ended with an accepted write."""

    token: int


@dataclass(frozen=True)
class _Lock(office.Lock):  # type: ignore[misc]
    """A lock that answers checks, and may notify the tally when a token expires."""

    notifies: bool = False

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Unlock):
            return self.on_release(self.holder, message.token)
        if not isinstance(message, _Check):
            return super().on_message(source, message)
        answer = _Valid if (source, message.token) == (self.holder, self.token) else office.Refused
        return self, (Send(source, answer(message.token)),)

    def on_timer(self, over: str) -> Any:
        node, effects = super().on_timer(over)
        return node, (Send("disk", _Expired(self.token)),) if self.notifies and self.holder else effects


@dataclass(frozen=True)
class _Tally(office.Disk):  # type: ignore[misc]
    """A tally that checks tokens on reads and writes, accepts each sale once, and then releases the lock."""

    sellers: frozenset[str] = frozenset()  # each desk has one sale, so its name serves as the sale's ID

    def on_write(self, worker: str, token: int, count: int) -> Any:
        if worker in self.sellers:
            return self, (Send(worker, office.Written(token)),)
        return super().on_write(worker, token, count)

    def write(self, worker: str, token: int, count: int) -> Any:
        node, effects = office.Disk.write(replace(self, sellers=self.sellers | {worker}), worker, token, count)
        return node, (*effects, Send("lock", _Unlock(token)))


class _NotifiedTally(_Tally):
    """The puzzle's tally, which also refuses a token once it hears that the token has expired."""

    on_read = mistakes.WriteDisk.on_read

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Expired):
            tally: Any = self
            return replace(tally, newest=max(self.newest, message.token + 1)), ()
        return super().on_message(source, message)


@dataclass(frozen=True)
class _Desk(office.Worker):  # type: ignore[misc]
    """A worker that may check its token before writing, and follows its `retry` policy if it is refused."""

    checks: bool = False
    retry: str = "reread"
    seen: int | None = None  # the value on which its write is based

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Valid):
            return self.write() if self.waits_for(_Check, message.token) else (self, ())
        return super().on_message(source, message)

    def on_granted(self, lock: str, token: int, last: int = 0) -> Any:
        node, effects = super().on_granted(lock, token, last)
        return node.submit() if effects and self.seen is not None else (node, effects)

    def on_count(self, disk: str, token: int, count: int) -> Any:
        return replace(self, seen=count).submit() if self.waits_for(office.Read, token) else (self, ())

    def on_written(self, disk: str, token: int) -> Any:
        node, effects = super().on_written(disk, token)
        return node, tuple(effect for effect in effects if not isinstance(effect, Send))  # the tally has unlocked

    def on_refused(self, source: str, token: int) -> Any:
        if not self.waits_for(office.Read | office.Write | _Check, token):
            return self, ()
        if self.retry == "resend" and self.waits_for(office.Write, token):
            return self.write()
        return replace(self, seen=self.seen if self.retry == "renew" else None).on_start(None)

    def submit(self) -> Any:
        return self.ask("lock", _Check(self.token)) if self.checks else self.write()

    def write(self) -> Any:
        return self.ask("disk", office.Write(self.token, (self.seen or 0) + 1))


def _is_accepted(desk: str, world: World) -> bool:
    """Return whether the tally has accepted a write from a desk."""
    return any(target == desk and isinstance(message, office.Written) for _, target, message in world.in_flight)


class _Designed(Tickets):
    """Shows any of the designs."""

    triumph = "Both sales counted"

    def status(self, name: str, world: World) -> Label:
        is_counted = _is_accepted(name, world) and not self.harm(world)
        return Label("finished", "good") if is_counted else super().status(name, world)

    def figure(self, name: str, world: World) -> str:
        return "Sale added" if _is_accepted(name, world) and not self.harm(world) else super().figure(name, world)

    def value_read(self, name: str, world: World) -> int | None:
        desk: Any = world.nodes[name]
        return None if desk.done else desk.seen

    def message(self, message: Any) -> Label:
        match message:
            case _Check():
                return Label("Still my turn?")
            case _Valid():
                return Label("Still your turn", "good")
            case _Expired(token=token):
                return Label(f"Token {token} has expired", "bad")
        return super().message(message)

    def explain(self, step: Happening) -> str:
        return ""  # every step that is shown has a note in its script


class _Stuck(_Designed):
    """Shows a desk that keeps resending a refused write."""

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        is_refused = ("disk", "ann", office.Refused(1)) in world.in_flight
        return stake._replace(note="Ann’s sale isn’t on the tally.", tone="wait") if is_refused else stake


def _refused_sale_is_added(world: World) -> bool:
    """Return whether the tally has refused the token of a desk's write, and accepted its write with a later token."""
    sent = world.in_flight  # a delivered message stays in flight, because it can be duplicated
    writes = [(desk, message.token) for desk, _, message in sent if isinstance(message, office.Write)]
    refused = [(desk, token) for desk, token in writes if ("disk", desk, office.Refused(token)) in sent]
    accepted = [(desk, token) for desk, token in writes if ("disk", desk, office.Written(token)) in sent]
    return any(desk == same and old < new for desk, old in refused for same, new in accepted)


def _routine(*keys: str) -> tuple[Move, ...]:
    return tuple(Move(f"deliver {key}") for key in keys)


_ANN_READS = _routine("ann>lock Acquire", "lock>ann Granted", "ann>disk Read", "disk>ann Count")
_BOB_TAKES_OVER = (*_ANN_READS, Move("timer lock"), *_routine("bob>lock Acquire", "lock>bob Granted"))
_BOB_SELLS = _routine("bob>disk Read", "disk>bob Count", "bob>disk Write", "disk>bob Written", "disk>lock _Unlock")
_BOB_READS = (
    Move("deliver bob>lock Acquire", "Bob gets the next turn, with token 2."),
    Move("deliver lock>bob Granted", "He asks what the tally shows."),
    Move("deliver bob>disk Read", "It answers 0, just as it did for Ann."),
)
_BOB_OVERWRITES = (
    Move("deliver disk>bob Count", "Bob works out 0 + 1."),
    Move("deliver bob>disk Write", "His token is good, but his count is stale, so he erases Ann’s sale."),
)
_TOO_LATE = Move("deliver ann>disk Write", "Ann’s write finally arrives. Token 1 is too old, so it is refused.")
_BOB_HAS_SOLD = "Ann saw 0 and sent “Set to 1”, but her lock expired. Bob has since added his sale."


def _draft(guard: str, retry: str) -> Draft:
    desk = _Desk(checks=guard == "check", retry=retry)
    tally = _Tally() if guard == "read" else _NotifiedTally()
    arguments = {"nodes": {"ann": desk, "bob": desk, "lock": _Lock(notifies=guard == "notice"), "disk": tally}}
    if guard == "check":
        return Draft(
            display=_Designed(),
            arguments=arguments,
            so_far="Ann saw 0, checked that it was still her turn, and sent “Set to 1”. Bob wants the lock.",
            script=(
                *_ANN_READS,
                *_routine("ann>lock _Check", "lock>ann _Valid"),
                Move("timer lock", "Ann’s check has passed. The engineer holds back her write until the lock expires."),
                *_BOB_READS,
                Move("deliver ann>disk Write", "Ann’s write gets in, because no higher token has written yet."),
                Move("deliver disk>bob Count", "Bob hears 0, and dutifully checks with the lock."),
                Move("deliver bob>lock _Check", "It really is his turn."),
                Move("deliver lock>bob _Valid", "Reassured, he sends “Set to 1”."),
                _BOB_OVERWRITES[-1],
            ),
            why=(
                "Ann’s lock was valid when she checked, but it expired while her write was in flight. That write "
                "landed between Bob’s read and his write, so he erased it."
            ),
            last_word="“Still your turn” was perfectly true. I just let it age.",
        )
    if guard == "notice":
        return Draft(
            display=_Designed(),
            arguments=arguments,
            so_far="Ann has the lock. She saw 0 and sent “Set to 1”. Bob wants his turn.",
            script=(
                *_ANN_READS,
                Move("timer lock", "Ann’s lock expires. The lock sends its warning, which the engineer holds back."),
                *_BOB_READS,
                Move("deliver ann>disk Write", "The tally hasn’t had the warning, so Ann’s write gets in."),
                *_BOB_OVERWRITES,
            ),
            why=(
                "The warning is a message too, so it can be late. Bob had started his turn before the tally knew that "
                "Ann’s was over. Her write landed after his read, and he erased it."
            ),
            last_word="An urgent warning! I’ve put it somewhere very safe.",
        )
    if retry == "renew":
        return Draft(
            display=_Designed(),
            arguments=arguments,
            so_far=_BOB_HAS_SOLD,
            script=(
                *_BOB_TAKES_OVER,
                *_BOB_SELLS,
                _TOO_LATE,
                Move("deliver disk>ann Refused", "Ann asks for a new token, and keeps her “Set to 1” ready."),
                Move("deliver ann>lock Acquire", "The lock is free, so she gets token 3."),
                Move("deliver lock>ann Granted(token 3", "She sends the same write with the new token."),
                Move("deliver ann>disk Write(token 3", "Her token is new, but her count is stale. Bob’s sale is gone."),
            ),
            why=(
                "The tally was right to refuse Ann’s write, which was based on a count from before Bob’s sale. With a "
                "new token, the same stale write got through."
            ),
            last_word="I couldn’t get that write past your tally, so thanks for the new token.",
        )
    if retry == "resend":
        return Draft(
            display=_Stuck(),
            arguments=arguments,
            so_far=_BOB_HAS_SOLD,
            script=(
                *_BOB_TAKES_OVER,
                *_BOB_SELLS,
                _TOO_LATE,
                Move("deliver disk>ann Refused", "Ann resends her write, still with token 1."),
                Move("deliver ann>disk Write", "Token 1 hasn’t got any newer, so the tally refuses it again."),
                Move("deliver disk>ann Refused", "Ann resends her write. This could be a long evening."),
            ),
            why=(
                "No sale is erased, but Ann’s is never added. Once the tally has seen token 2, it refuses token 1 for "
                "good, however often she tries."
            ),
            last_word="I’m delivering every message promptly. It’s the cruellest thing I can do.",
        )
    return Draft(
        display=_Designed(),
        arguments=arguments,
        so_far="Ann’s lock expired with her write in flight. Bob has read 0 with token 2, and sent his write too.",
        script=(
            *_BOB_TAKES_OVER,
            *_routine("bob>disk Read", "disk>bob Count"),
            Move("deliver ann>disk Write", "Your old trick: Ann’s write goes first. But Bob’s read has shut it out."),
            Move("deliver bob>disk Write", "Bob’s write erases nothing. That’s one sale."),
            Move("deliver disk>lock _Unlock", "His turn is over."),
            Move("deliver disk>ann Refused", "Ann drops her stale write, and starts over."),
            Move("deliver ann>lock Acquire", "She gets token 3."),
            Move("deliver lock>ann Granted(token 3", "A new turn starts with a new read."),
            Move("deliver ann>disk Read(token 3", "This time, she sees Bob’s sale."),
            Move("deliver disk>ann Count(token 3", "She works out 1 + 1."),
            Move("deliver ann>disk Write(token 3", "Two tickets sold, and the tally shows 2."),
        ),
        why=(
            "This is fencing. A read shuts out every older token, so a write that is based on a stale read is "
            "refused. That seller reads again and adds to the latest count."
        ),
        last_word="A fence that goes all the way round. I did supply the first half.",
    )


_GUARDS = (
    Option(
        "check", "Check before writing", "A seller asks the lock “Still my turn?”, and writes only if it is.", "lens"
    ),
    Option("read", "Reads shut out old tokens", "Once token 2 has read the tally, token 1 can’t write.", "shield"),
    Option(
        "notice", "The lock warns the tally", "When a token expires, the lock tells the tally to refuse it.", "timer"
    ),
)
_RETRIES = (
    Option("reread", "If refused, start over", "The seller drops the write, and queues for a whole new turn.", "reset"),
    Option(
        "renew", "If refused, renew the token", "The seller gets a new token, and resends the write with it.", "ticket"
    ),
    Option("resend", "If refused, keep trying", "The seller resends the write with the same token.", "send"),
)

BLUEPRINTS = {
    "a lock with fencing tokens": Blueprint(
        goal="Get both sales into the tally, and never erase one.",
        premise="The tally never counts a sale twice, and it refuses a token that is older than the last writer’s.",
        decisions=(
            Decision("guard", "What else should stop a seller whose lock has expired?", _GUARDS),
            Decision("retry", "What does a seller do if a write is refused?", _RETRIES),
        ),
        draft=_draft,
        is_done=_refused_sale_is_added,
        standstill="Safe, but Ann is refused forever",
    )
}
