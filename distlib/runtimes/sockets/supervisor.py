"""Run nodes as operating-system processes that communicate over TCP. A crash is a ``kill -9``.

Theory of operation
-------------------
:func:`deploy` starts a new Python interpreter, the *supervisor*, which starts a process for each node, kills and
restarts nodes as the faults specify, and collects their events. The caller's own process is never forked, because it
may have threads, and the child would inherit their locks without the threads that release them. Classes defined in a
notebook can't be imported by another process, so they are serialized along with the nodes. On Linux the supervisor
forks the nodes. On macOS and Windows each node is a new interpreter, which is started ahead of time.

A node handles one input at a time and applies its effects in order. It reports each event before any other node can
observe it, so the cause of a reported event has always been reported too. All processes on a machine share the same
monotonic clock, which is used to order their events.

The supervisor kills the nodes and removes their directory when the run ends, or when its pipe to the caller breaks
because the caller was killed. If the supervisor itself is killed, the nodes clean up and exit.

Unlike a simulation, such a run takes real time and can't be reproduced exactly.
"""

from __future__ import annotations

import secrets
import socket
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import astuple, replace
from functools import partial
from itertools import count
from multiprocessing import Pipe, get_context
from multiprocessing.connection import Connection, wait
from multiprocessing.process import BaseProcess
from operator import attrgetter
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from distlib._cells.listings import require_no_edits
from distlib._console import tolerate_any_encoding
from distlib.node import Node, Outcome, require_nodes
from distlib.runtimes.run import Run
from distlib.runtimes.sockets import _spawning, _system
from distlib.runtimes.sockets.host import LOCALHOST, Host
from distlib.runtimes.trace import Event, Kind, Trace
from distlib.runtimes.validation import require_by_name, require_several

if TYPE_CHECKING:
    from distlib.runtimes.faults import Crash, CrashAfterEffect

START_SECONDS = 60.0
"""How long the supervisor may take to start and import the nodes."""
SILENCE_SECONDS = 0.01
"""How long all nodes must be silent before the supervisor checks whether the system is quiescent."""


def deploy(
    nodes: Mapping[str, Node[Any, Any]],
    *,
    faults: Sequence[Crash | CrashAfterEffect] = (),
    until_seconds: float = 10.0,
) -> Run:
    """Run each node as a real process on this machine, with messages sent over TCP.

    A crash is a ``kill -9``, or ``TerminateProcess`` on Windows. The run ends when the system is quiescent or the time
    is up, and unlike a simulation it can't be repeated exactly. If a handler raises an exception, this function fails
    with its traceback.

    Parameters
    ----------
    nodes : mapping
        The nodes by name. Define the classes of nodes, messages and durable values at the top level of a module or a
        notebook's cell, not inside a function.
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
    # Imported here so that the supervisor process doesn't have to load numpy.
    from distlib.mathematics.latency import require_finite
    from distlib.runtimes.faults import Crash, CrashAfterEffect

    require_by_name("nodes", nodes, "{'a': Server(), 'b': Server()}")
    require_nodes(nodes)
    require_no_edits()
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
    # A separate session lets the supervisor survive a signal to the caller's process group, and then clean up.
    supervisor = _system.start_detached([sys.executable, "-c", code], theirs.fileno())
    theirs.close()
    with supervisor, ours:  # the pipe is closed first, which tells the supervisor to exit
        ours.send_bytes(_pickle_with_classes((dict(nodes), kills, last_effects, until_seconds)))
        try:
            if not ours.poll(START_SECONDS + until_seconds):
                raise TimeoutError(f"the nodes did not end within {START_SECONDS + until_seconds} s")
            answer = ours.recv()
        except (EOFError, BrokenPipeError):
            answer = RuntimeError("the supervisor was killed or failed to start; see its standard error for details")
    if isinstance(answer, Exception):
        raise answer
    return run_of(*answer)


def _pickle_with_classes(value: Any) -> bytes:
    """Pickle a value together with the definitions of any classes that another process can't import."""
    import cloudpickle  # imported here so that the project's `--run` needs only the standard library

    data: bytes = cloudpickle.dumps(value)
    return data


def run_of(trace: Trace, ended: Literal["quiet", "time"], time_seconds: float) -> Run:
    """Build a `Run` from a trace, in the same form as a simulation's result."""
    sent = Counter(type(event.value).__name__ for event in trace.of(Kind.SEND))
    records = tuple(tuple(getattr(event, name) for name in Event.__match_args__[1:]) for event in trace)
    return Run(None, ended, time_seconds, sent, trace.world, trace.names, records)


def main(descriptor: int) -> None:
    """Run the supervisor: read the nodes from a pipe, run them, and send back the result or the exception."""
    tolerate_any_encoding()
    reader = _system.inherited_pipe(descriptor)
    answer: Any
    try:
        nodes, kills, last_effects, until_seconds = _spawning.unpickle(reader.recv_bytes())
        with tempfile.TemporaryDirectory(prefix="distlib-") as folder:
            answer = Supervisor(nodes, kills, last_effects, Path(folder), reader).run(until_seconds)
    except Exception as error:
        answer = error
    with suppress(OSError):  # the caller may have exited
        reader.send(answer)


class Supervisor:
    """Starts and kills the nodes' processes, and collects the events that they report."""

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
        """The key with which the nodes authenticate their messages."""
        self.ports = dict.fromkeys(nodes, 0)
        self.up: dict[str, tuple[BaseProcess, Connection[Any, Any]]] = {}
        """The process of each running node, and the pipe on which it reports."""
        self.idle: set[str] = set()
        """The nodes that have no pending timers, and so won't act until they receive a message."""
        self.effect_counts = dict.fromkeys(nodes, 0)
        self.events: list[Event] = []
        self.births = count()
        self.deaths: dict[str, list[tuple[int | None, float | None]]]
        """Each node's scheduled crashes in order, as (number of the last effect, seconds until the restart)."""
        self.deaths = {name: sorted(death[1:] for death in last_effects if death[0] == name) for name in nodes}
        self.plan: list[tuple[float, Callable[[], None]]]
        self.plan = [(at_seconds, partial(self.kill, name, back)) for name, at_seconds, back in kills]
        self._spares = None if _system.can_fork() else _spawning.Spares(self._node_loader())
        self.began_seconds = time.perf_counter()  # `time.monotonic` is too coarse on Windows to order events

    def _node_loader(self) -> Callable[[], Mapping[str, Any]]:
        """Return a picklable function that recreates the nodes in a new interpreter."""
        return partial(_spawning.unpickle, _pickle_with_classes(self.nodes))

    def _spares_needed(self) -> int:
        """Return the number of processes to keep ready for restarts."""
        return min(len(self.nodes), len(self.plan) + sum(map(len, self.deaths.values())))

    def now(self) -> float:
        """Return the seconds since the run began. All processes share this clock."""
        return time.perf_counter() - self.began_seconds

    def run(self, until_seconds: float) -> tuple[Trace, str, float]:
        """Run the nodes, and return the trace, the reason why the run ended, and the time at which it did."""
        try:
            if self._spares:
                self._spares.fill(len(self.nodes) + self._spares_needed())
                self._spares.wait_until_ready()
                self.began_seconds = time.perf_counter()
            self.start(*self.nodes)
            ended = self.watch(until_seconds)
            ended_seconds = self.now()
        finally:
            for process, _ in self.up.values():
                process.kill()
                process.join()
            if self._spares:
                self._spares.close()
        while self.up:
            self.listen(None)
        events = [event for event in self.events if event.time_seconds <= ended_seconds]
        return in_order(events, tuple(self.nodes)), ended, ended_seconds

    def watch(self, until_seconds: float) -> str:
        """Carry out the scheduled crashes and restarts until the time is up or the system is quiescent."""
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
        """Return whether every message that was sent has been delivered or lost."""
        trace = in_order(self.events, tuple(self.nodes))
        return {event.number for event in trace.of(Kind.SEND)} == {
            event.cause for event in trace.of(Kind.DELIVER, Kind.LOSE)
        }

    def start(self, *names: str) -> None:
        """Start a process for each of these nodes. All their sockets are listening before the first one runs."""
        if self._spares:
            self._assign_spares(self._spares, names)
        else:
            self._fork(names)

    def _assign_spares(self, spares: _spawning.Spares, names: Sequence[str]) -> None:
        for name in names:
            process, pipe, self.ports[name] = spares.take(name, self.ports[name])
            self.up[name] = process, pipe
        for name in names:
            births = iter([next(self.births)])
            settings = _spawning.Settings(
                self.folder, self.secret, self.ports, self.effect_counts, births, self.deaths, self.began_seconds
            )
            self.up[name][1].send(settings)
        spares.fill(self._spares_needed())

    def _fork(self, names: Sequence[str]) -> None:
        listeners = {name: socket.create_server((LOCALHOST, self.ports[name])) for name in names}
        self.ports |= {name: listener.getsockname()[1] for name, listener in listeners.items()}
        for name in names:
            reports, reporter = Pipe(duplex=False)
            process = get_context("fork").Process(target=Host(name, self, reporter).run, args=(listeners,), daemon=True)
            process.start()
            reporter.close()
            self.up[name] = process, reports
        for listener in listeners.values():
            listener.close()

    def kill(self, name: str, back_after_seconds: float | None) -> None:
        """``kill -9`` a node, if it is up."""
        if name in self.up:
            self.deaths[name].insert(0, (None, back_after_seconds))
            self.idle -= {name}  # the system isn't quiescent until the process has exited
            self.up[name][0].kill()

    def listen(self, timeout_seconds: float | None) -> bool:
        """Receive the nodes' reports, and return whether there were any."""
        ready = wait([self.reader, *(reports for _, reports in self.up.values())], timeout_seconds)
        if self.reader in ready:
            raise EOFError("the calling process has exited")
        for name, (_, reports) in [*self.up.items()]:
            if reports in ready:
                try:
                    self.take(name, reports.recv())
                except (EOFError, OSError):  # the node has exited, possibly in the middle of a report
                    self.bury(name)
        return bool(ready)

    def take(self, name: str, report: Any) -> None:
        """Record a node's report, or raise it if it is an exception."""
        if isinstance(report, Exception):
            raise report
        events, self.effect_counts[name], is_idle = report
        self.events += events
        self.idle = self.idle | {name} if is_idle else self.idle - {name}

    def bury(self, name: str) -> None:
        """Record that a node's process has exited, and schedule its restart if there is one."""
        process, _ = self.up.pop(name)
        process.join()
        self.idle -= {name}
        self.events.append(Event(-1, self.now(), Kind.CRASH, name))
        _, back_after_seconds = self.deaths[name].pop(0) if self.deaths[name] else (None, None)
        if back_after_seconds is not None:
            self.plan.append((self.now() + back_after_seconds, partial(self.start, name)))


def in_order(events: Sequence[Event], names: tuple[str, ...]) -> Trace:
    """Merge the processes' events into one trace, ending any messages and operations that a crash interrupted."""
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
    """Return the event that ends a message to a crashed node, or an operation of that node."""
    if begun.kind is Kind.SEND:
        return replace(crash, kind=Kind.LOSE, value=begun.value, peer=begun.node, cause=begun.number, note="down")
    return replace(crash, kind=Kind.COMPLETE, value=(None, Outcome.UNKNOWN), cause=begun.number, note="crash")
