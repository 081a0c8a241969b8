"""The same nodes over TCP: each is a process of the operating system, and a crash is ``kill -9``.

Theory of operation
-------------------
:func:`deploy` starts one fresh Python, the *supervisor*. It forks a process for each node, kills nodes and starts them
again as the faults say, and keeps what they report. The reader's own Python is never forked: it has threads, and a copy
would inherit their locks without the threads that unlock them. So classes from the cells of a notebook, which no other
process could import, travel with the nodes.

A node takes one stimulus at a time and carries out the effects in order. It reports each before others can notice it,
so whatever is reported has its causes reported, too. All processes of a machine read the same monotonic clock, which
puts their events in order.

Nothing stays behind. The supervisor kills the nodes and removes their folder when the run is over, or when its pipe to
the reader's Python breaks because that was killed. Nodes whose supervisor was killed do the same for themselves.

What differs from a simulation: no run can be repeated, and time is this machine's.
"""

from __future__ import annotations

import gc
import secrets
import socket
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import astuple, replace
from functools import partial
from itertools import count
from multiprocessing import Pipe
from multiprocessing.connection import Connection, wait
from multiprocessing.context import ForkProcess
from operator import attrgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

import cloudpickle

from distlib.node import Node, Outcome, require_nodes
from distlib.runtimes.run import Run
from distlib.runtimes.sockets.host import LOCALHOST, Host
from distlib.runtimes.trace import Event, Kind, Trace
from distlib.runtimes.validation import require_by_name, require_several

if TYPE_CHECKING:
    from distlib.runtimes.faults import Crash, CrashAfterEffect

START_SECONDS = 60.0
"""How long a fresh Python may take to import the nodes."""
SILENCE_SECONDS = 0.01
"""How long all must be silent before the supervisor looks whether anything is left to happen."""


def deploy(
    nodes: Mapping[str, Node[Any, Any]],
    *,
    faults: Sequence[Crash | CrashAfterEffect] = (),
    until_seconds: float = 10.0,
) -> Run:
    """Run each node as a real process on this machine, with messages sent over TCP.

    A crash is a ``kill -9``. The run ends when the system is quiescent or the time is up, and unlike a simulation
    it can't be repeated exactly. If a handler raises an exception, this function fails with its traceback.

    Parameters
    ----------
    nodes : mapping
        The nodes by name. Define the classes of nodes, messages and durable values, at the top level of a
        module or a notebook's cell, not inside a function.
    faults : sequence of Crash or CrashAfterEffect
        Which nodes to kill, when, and how soon to restart them. Other faults aren't supported.
    until_seconds : float
        The time limit, in real seconds.

    Returns
    -------
    Run
        The final state and the trace, as from a simulation.

    Examples
    --------
    >>> from distlib import deploy
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> run = deploy(tpc.banks(2))
    >>> run.ended, tpc.all_or_nothing(run.world)
    ('quiet', True)
    """
    # The supervisor does without these and their numpy.
    from distlib.mathematics.latency import require_finite
    from distlib.runtimes.faults import Crash, CrashAfterEffect

    require_by_name("nodes", nodes, "{'a': Server(), 'b': Server()}")
    require_nodes(nodes)
    require_several("faults", faults, "[Crash('a', at_seconds=1)]")
    require_finite("until_seconds", until_seconds, at_least=0)
    for fault in faults:
        if not isinstance(fault, Crash | CrashAfterEffect) or fault.node not in nodes:
            raise ValueError(f"`faults` must be Crash or CrashAfterEffect of {', '.join(nodes)}, got {fault!r}")
    kills = [astuple(fault) for fault in faults if isinstance(fault, Crash)]
    last_effects = [astuple(fault) for fault in faults if isinstance(fault, CrashAfterEffect)]
    ours, theirs = Pipe()
    path = [str(folder) for folder in sys.path]
    code = f"import sys; sys.path[:] = {path}; from {__name__} import main; main({theirs.fileno()})"
    # In a session of its own, the supervisor outlives what ends the whole group of the reader's Python, and cleans up.
    supervisor = subprocess.Popen(
        [sys.executable, "-c", code], pass_fds=[theirs.fileno()], stdin=subprocess.DEVNULL, start_new_session=True
    )
    theirs.close()
    with supervisor, ours:  # on the way out, first the pipe breaks, and then the supervisor ends
        ours.send_bytes(cloudpickle.dumps((dict(nodes), kills, last_effects, until_seconds)))
        if not ours.poll(START_SECONDS + until_seconds):
            raise TimeoutError(f"the nodes did not end within {START_SECONDS + until_seconds} s")
        try:
            answer = ours.recv()
        except EOFError:
            answer = RuntimeError("the supervisor was killed, or could not start and said why on the standard error")
    if isinstance(answer, Exception):
        raise answer
    return run_of(*answer)


def run_of(trace: Trace, ended: Literal["quiet", "time"], time_seconds: float) -> Run:
    """Return what a simulation with these events would."""
    sent = Counter(type(event.value).__name__ for event in trace.of(Kind.SEND))
    records = tuple(tuple(getattr(event, name) for name in Event.__match_args__[1:]) for event in trace)
    return Run(None, ended, time_seconds, sent, trace.world, trace.names, records)


def main(descriptor: int) -> None:
    """Be the supervisor: take nodes from a pipe, and answer with what became of them, or with what went wrong."""
    reader: Connection[Any, Any] = Connection(descriptor)
    answer: Any
    try:
        nodes, kills, last_effects, until_seconds = cloudpickle.loads(reader.recv_bytes())
        # Classes from cells are in no module. Here they get the names that they have there: pickle goes by name.
        for value in gc.get_objects():
            if isinstance(value, type) and getattr(value, "__module__", "") == "__main__":
                setattr(sys.modules["__main__"], value.__name__, value)
        with tempfile.TemporaryDirectory(prefix="distlib-") as folder:
            answer = Supervisor(nodes, kills, last_effects, Path(folder), reader).run(until_seconds)
    except Exception as error:
        answer = error
    with suppress(OSError):  # the reader may be gone
        reader.send(answer)


class Supervisor:
    """Starts nodes, kills them, and keeps what they report."""

    def __init__(
        self,
        nodes: dict[str, Node[Any, Any]],
        kills: list[tuple[str, float, float | None]],
        last_effects: list[tuple[str, int, float | None]],
        folder: Path,
        reader: Connection[Any, Any],
    ) -> None:
        self.nodes, self.folder, self.reader = nodes, folder, reader
        self.secret = secrets.token_bytes(32)
        """With this the nodes seal their messages."""
        self.ports = dict.fromkeys(nodes, 0)
        self.up: dict[str, tuple[ForkProcess, Connection[Any, Any]]] = {}
        """The process of each node that is up, and where its reports come from."""
        self.idle: set[str] = set()
        """Nodes that do nothing more unless they get a message."""
        self.effect_counts = dict.fromkeys(nodes, 0)
        self.events: list[Event] = []
        self.births = count()
        self.deaths: dict[str, list[tuple[int | None, float | None]]]
        """What each node will die of, next first: after which effect, and after how many seconds it is back."""
        self.deaths = {name: sorted(death[1:] for death in last_effects if death[0] == name) for name in nodes}
        self.plan: list[tuple[float, Callable[[], None]]]
        self.plan = [(at_seconds, partial(self.kill, name, back)) for name, at_seconds, back in kills]
        self.began_seconds = time.monotonic()

    def now(self) -> float:
        """Return the seconds since the start, the same in all processes."""
        return time.monotonic() - self.began_seconds

    def run(self, until_seconds: float) -> tuple[Trace, str, float]:
        """Let the nodes live, and return what happened, why it ended, and when."""
        try:
            self.start(*self.nodes)
            ended = self.watch(until_seconds)
            ended_seconds = self.now()
        finally:
            for process, _ in self.up.values():
                process.kill()
                process.join()
        while self.up:
            self.listen(None)
        events = [event for event in self.events if event.time_seconds <= ended_seconds]
        return in_order(events, tuple(self.nodes)), ended, ended_seconds

    def watch(self, until_seconds: float) -> str:
        """Do what is planned until the time is over or nothing is left to happen."""
        while (now := self.now()) < until_seconds:
            due = [entry for entry in self.plan if entry[0] <= now]
            for entry in due:
                self.plan.remove(entry)
                _, act = entry
                act()
            next_seconds = min([until_seconds, *(at_seconds for at_seconds, _ in self.plan)])
            is_silent = not self.listen(min(SILENCE_SECONDS, next_seconds - now))
            if is_silent and not self.plan and self.idle == self.up.keys() and self.all_arrived():
                return "quiet"
        return "time"

    def all_arrived(self) -> bool:
        """Return whether no message is under way."""
        trace = in_order(self.events, tuple(self.nodes))
        return {event.number for event in trace.of(Kind.SEND)} == {
            event.cause for event in trace.of(Kind.DELIVER, Kind.LOSE)
        }

    def start(self, *names: str) -> None:
        """Fork a process for each of these nodes. All of them listen before the first one runs."""
        listeners = {name: socket.create_server((LOCALHOST, self.ports[name])) for name in names}
        self.ports |= {name: listener.getsockname()[1] for name, listener in listeners.items()}
        for name in names:
            reports, reporter = Pipe(duplex=False)
            process = ForkProcess(target=Host(name, self, reporter).run, args=(listeners,), daemon=True)
            process.start()
            reporter.close()
            self.up[name] = process, reports
        for listener in listeners.values():
            listener.close()

    def kill(self, name: str, back_after_seconds: float | None) -> None:
        """``kill -9`` a node, if it is up."""
        if name in self.up:
            self.deaths[name].insert(0, (None, back_after_seconds))
            self.idle -= {name}  # nothing is quiet before it has ended
            self.up[name][0].kill()

    def listen(self, timeout_seconds: float | None) -> bool:
        """Take what nodes report, and return whether there was anything."""
        ready = wait([self.reader, *(reports for _, reports in self.up.values())], timeout_seconds)
        if self.reader in ready:
            raise EOFError("the reader is gone")
        for name, (_, reports) in [*self.up.items()]:
            if reports in ready:
                try:
                    self.take(name, reports.recv())
                except (EOFError, OSError):  # it has ended, perhaps in the middle of a report
                    self.bury(name)
        return bool(ready)

    def take(self, name: str, report: Any) -> None:
        """Keep what a node reports."""
        if isinstance(report, Exception):
            raise report
        events, self.effect_counts[name], is_idle = report
        self.events += events
        self.idle = self.idle | {name} if is_idle else self.idle - {name}

    def bury(self, name: str) -> None:
        """Note that a node has ended, and plan its return."""
        process, _ = self.up.pop(name)
        process.join()
        self.idle -= {name}
        self.events.append(Event(-1, self.now(), Kind.CRASH, name))
        _, back_after_seconds = self.deaths[name].pop(0) if self.deaths[name] else (None, None)
        if back_after_seconds is not None:
            self.plan.append((self.now() + back_after_seconds, partial(self.start, name)))


def in_order(events: Sequence[Event], names: tuple[str, ...]) -> Trace:
    """Return the trace of what several processes reported, with an end for all that a crash cut short."""
    over = {event.cause for event in events if event.kind in (Kind.DELIVER, Kind.LOSE, Kind.COMPLETE)}
    open_at: dict[str, list[Event]] = {name: [] for name in names}
    story: list[Event] = []
    for event in sorted(events, key=attrgetter("time_seconds")):
        story.append(event)
        if event.kind in (Kind.SEND, Kind.INVOKE) and event.number not in over:
            open_at[event.peer or event.node].append(event)
        if event.kind is Kind.CRASH:
            story += [cut_short(begun, event) for begun in open_at[event.node]]
            open_at[event.node] = []
    places: dict[int | None, int] = {event.number: place for place, event in enumerate(story)}
    numbered = (replace(event, number=place, cause=places.get(event.cause)) for place, event in enumerate(story))
    return Trace(tuple(numbered), names)


def cut_short(begun: Event, crash: Event) -> Event:
    """Return how a message to a node that crashes ends, or an operation of that node."""
    if begun.kind is Kind.SEND:
        return replace(crash, kind=Kind.LOSE, value=begun.value, peer=begun.node, cause=begun.number, note="down")
    return replace(crash, kind=Kind.COMPLETE, value=(None, Outcome.UNKNOWN), cause=begun.number, note="crash")
