"""Two hotfixes for the tally that checks fencing tokens only on writes.

Both start in the middle of a run, and their desks write straight after reading and give up when refused. That keeps
their games small enough to compute in advance, and neither attack depends on it.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from importlib import import_module
from typing import Any

from distlib.browser._board.changes.change import Change
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.tickets import Tickets, office
from distlib.node import CancelTimer, Save, Send, Step, World

mistakes: Any = import_module("distlib.consistency.leader_election.mistakes")
runs: Any = import_module("distlib.consistency.leader_election.runs")


@dataclass(frozen=True)
class _OneShotDesk(office.Worker):  # type: ignore[misc]
    """A worker that writes as soon as it has read, and gives up if it is refused."""

    seen: int | None = None  # the value that it has read, for the display

    def on_count(self, disk: str, token: int, count: int) -> Any:
        if not self.waits_for(office.Read, token):
            return self, ()
        return replace(self, seen=count).ask("disk", office.Write(token, count + 1))

    def on_refused(self, disk: str, token: int) -> Step[Any]:
        if not self.waits_for(office.Write, token):
            return self, ()
        desk: Any = self
        return replace(desk, jobs=0, asks=None), (CancelTimer("again"),)


@dataclass(frozen=True)
class _NoRepeatsTally(mistakes.WriteDisk):  # type: ignore[misc]
    """A disk that has no fence, and instead refuses a write that wouldn't change its count."""

    sellers: frozenset[str] = frozenset()  # the workers whose sales it has accepted

    def on_write(self, worker: str, token: int, count: int) -> Step[Any]:
        if count == self.count:
            return self, (Send(worker, office.Written(token) if token == self.written else office.Refused(token)),)
        tally: Any = self
        sellers = self.sellers | {worker}
        node = replace(tally, count=count, written=token, sellers=sellers, writes=len(sellers))
        return node, (Save(node), Send(worker, office.Written(token)))


@dataclass(frozen=True)
class _LastReaderTally(mistakes.WriteDisk):  # type: ignore[misc]
    """A disk that also refuses a new write unless it comes from the worker whose read arrived last."""

    reader: str = ""

    def on_read(self, worker: str, token: int) -> Step[Any]:
        return replace(self, reader=worker), (Send(worker, office.Count(token, self.count)),)

    def on_write(self, worker: str, token: int, count: int) -> Any:
        if worker != self.reader and token != self.written:
            return self, (Send(worker, office.Refused(token)),)
        return super().on_write(worker, token, count)


def _bob_is_reading(tally: type, anns_request: Any) -> dict[str, Any]:
    """Return a game that starts when Ann's lease has expired, and both her request and Bob's read are in flight."""
    nodes = runs.office(tally, worker=_OneShotDesk)
    seen = anns_request.count - 1 if isinstance(anns_request, office.Write) else None
    start = {
        "ann": replace(nodes["ann"], token=1, seen=seen).ask("disk", anns_request),
        "bob": replace(nodes["bob"], token=2).ask("disk", office.Read(2)),
        "lock": (replace(nodes["lock"], token=2, holder="bob"), ()),
    }
    return {"nodes": nodes, "start": start}


class _OneShotTickets(Tickets):
    """Shows desks that may give up."""

    def value_read(self, name: str, world: World) -> int | None:
        desk: Any = world.nodes[name]
        return desk.seen if desk.done < desk.jobs else None

    def figure(self, name: str, world: World) -> str:
        return "Not added" if _has_given_up(name, world) else super().figure(name, world)

    def status(self, name: str, world: World) -> Label:
        return Label("gave up") if _has_given_up(name, world) else super().status(name, world)

    def explain(self, step: Happening) -> str:
        if isinstance(step.subject, office.Refused) and not step.is_ignored:
            return f"{step.name.title()} hears that the write was refused, and gives up."
        return super().explain(step)


def _has_given_up(name: str, world: World) -> bool:
    node = world.nodes[name]
    return isinstance(node, _OneShotDesk) and not node.jobs


class _NoRepeatsTickets(_OneShotTickets):
    """Shows the one number that the tally refuses."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        return Label(f"refuses “Set to {node.count}”") if name == "disk" else super().status(name, world)

    def stake(self, world: World) -> Stake:
        tally: Any = world.nodes["disk"]
        stake = super().stake(world)
        if self.harm(world):
            return stake._replace(note="Ann’s write arrived twice, and Bob’s sale vanished.")
        if tally.count == 2:
            return stake._replace(note="Both sales are on the tally. For good?", tone="wait")
        if tally.count and all(desk.seen == 0 for desk in world.of(_OneShotDesk)):
            return stake._replace(note="Both read 0, so only one write gets in. Try “Undo”.", tone="good")
        return stake

    def explain(self, step: Happening) -> str:
        tally: Any = step.before.nodes["disk"]
        match step.subject:
            case office.Read():
                return f"It answers {tally.count}."
            case office.Write(token=token, count=count) if count == tally.count:
                outcome = "this duplicate changes nothing" if token == tally.written else "it refuses the write"
                return f"It already shows {count}, so {outcome}."
            case office.Write(count=count) if count < tally.count:
                return f"{count} isn’t {tally.count}, so Ann’s old write gets in again, and erases Bob’s sale."
            case office.Write(count=count):
                return f"{count} isn’t {tally.count}, so {str(step.source).title()}’s sale is counted."
        return super().explain(step)


class _LastReaderTickets(_OneShotTickets):
    """Shows who read the tally last."""

    def status(self, name: str, world: World) -> Label:
        node: Any = world.nodes[name]
        if name == "disk":
            return Label(f"last read by {node.reader.title()}" if node.reader else "not read yet")
        return super().status(name, world)

    def stake(self, world: World) -> Stake:
        tally: Any = world.nodes["disk"]
        stake = super().stake(world)
        if tally.reader and not tally.writes:
            return stake._replace(note=f"{tally.reader.title()} read last, so only {tally.reader.title()} may write.")
        return stake

    def explain(self, step: Happening) -> str:
        tally: Any = step.before.nodes["disk"]
        sender = str(step.source).title()
        match step.subject:
            case _ if step.is_ignored:
                return super().explain(step)
            case office.Read():
                return f"It answers {tally.count}, and notes that {sender} is now the last reader."
            case office.Write(token=token) if step.source != tally.reader and token != tally.written:
                return f"{tally.reader.title()} read the tally last, so {sender}’s write is refused."
            case office.Write(token=token, count=count) if token > tally.written and count <= tally.count:
                return "Bob is the last reader, but his write comes from an earlier read. It erases Ann’s sale."
            case office.Write(token=token) if token > tally.written:
                return f"{sender} read the tally last, so the sale is counted."
        return super().explain(step)


CHANGES: dict[str, tuple[Change, ...]] = {
    "a lock with fencing tokens": (
        Change(
            title="Refuse the same number",
            boast="They both wrote 1? Then no number gets in twice in a row. Who needs tokens?",
            last_word="I said that the number had to change. I never said in which direction.",
            star=0,
            rule="The tally no longer checks tokens. Instead, it refuses to be set to the number it already shows.",
            so_far="Ann saw 0 and sent “Set to 1”, but her lock has expired. Now it’s Bob’s turn to read.",
            hint="Get both sales counted. Which old write would the tally then accept? “Resend” delivers a duplicate.",
            why=(
                "A duplicate of Ann’s old write arrived after Bob’s, and set the tally back to 1. Her token would "
                "have shown that the write was stale, but the tally had stopped checking."
            ),
            display=_NoRepeatsTickets(),
            arguments=_bob_is_reading(_NoRepeatsTally, office.Write(1, 1)),
        ),
        Change(
            title="Trust the last reader",
            boast="Only the last reader may write. What could be fresher?",
            last_word="He was the last to read. Nobody said he had to look at the answer.",
            star=1,
            rule="Tokens are back, and the tally accepts a write only from the person who read it last.",
            so_far="Ann doesn’t know that her lock has expired and Bob has it. Both are about to read the tally.",
            hint="Both must read 0. Can Bob become the last reader again after Ann’s write has got in?",
            why=(
                "A duplicate of Bob’s read made him the last reader again, so his stale write got in and erased Ann’s "
                "sale. The tally knew who had asked last, but not what he had seen."
            ),
            display=_LastReaderTickets(),
            arguments=_bob_is_reading(_LastReaderTally, office.Read(1)),
        ),
    ),
}
