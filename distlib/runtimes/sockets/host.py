"""One node in a process of its own: its stimuli, its effects, its connections and its disk.

The supervisor in :mod:`distlib.runtimes.sockets.supervisor` forks the process, and kills it. See there for how the
parts belong together.
"""

from __future__ import annotations

import asyncio
import hmac
import os
import pickle
import random
import shutil
import signal
import socket
import tempfile
import threading
import traceback
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import closing, suppress
from itertools import count
from multiprocessing import parent_process
from multiprocessing.connection import Connection
from pathlib import Path
from select import select
from typing import Any, Protocol
from urllib.parse import quote

from distlib.node import Complete, Effect, Effects, Invoke, SetTimer
from distlib.runtimes._effects import READINGS_AT_ONE_INSTANT, Interpreter
from distlib.runtimes.equality import exactly
from distlib.runtimes.trace import Event, Kind
from distlib.runtimes.validation import require_step

LOCALHOST = "127.0.0.1"
SEND_SECONDS = 1.0
"""How long a node waits for one that does not read. Then the message is lost."""
SIZE_BYTES = 3
"""A message begins with its size, in so many bytes: nobody has to keep more than 16 MiB of what a stranger sends."""
SEAL_BYTES = 32


class _Supervisor(Protocol):
    """What a host reads from the supervisor that forked it. These attributes are documented there."""

    folder: Path
    secret: bytes
    ports: dict[str, int]
    effect_counts: dict[str, int]

    @property
    def nodes(self) -> Mapping[str, Any]: ...
    @property
    def births(self) -> Iterator[int]: ...
    @property
    def deaths(self) -> Mapping[str, Sequence[tuple[int | None, float | None]]]: ...
    def now(self) -> float: ...


class Host(Interpreter):
    """Runs one node, in a process of its own."""

    def __init__(self, name: str, supervisor: _Supervisor, reporter: Connection[Any, Any]) -> None:
        super().__init__(name)
        self.supervisor, self.reporter = supervisor, reporter
        self.node: Any = supervisor.nodes[name]
        self.path = supervisor.folder / quote(name, safe="")
        """Where its durable value is."""
        self.effect_count = supervisor.effect_counts[name]
        self.last_effect = supervisor.deaths[name][0][0] if supervisor.deaths[name] else None
        self.numbers = count(next(supervisor.births) << 32)
        """Those of its events. No two of a run have the same."""
        self.events: list[Event] = []
        """What was not reported yet."""
        self.links: dict[str, socket.socket] = {}

    def run(self, listeners: dict[str, socket.socket]) -> None:
        """Live until killed."""
        listener = listeners.pop(self.name)
        for other in listeners.values():
            other.close()
        threading.Thread(target=self.die_with_supervisor, daemon=True).start()
        asyncio.run(self.live(listener))

    def die_with_supervisor(self) -> None:
        """Clean up when nobody else can, even while a handler runs that never returns."""
        if supervisor := parent_process():
            supervisor.join()
        shutil.rmtree(self.supervisor.folder, ignore_errors=True)
        os._exit(1)

    async def live(self, listener: socket.socket) -> None:
        """Boot, then take messages."""
        self.step(Kind.START, None)
        server = await asyncio.start_server(self.take_messages, sock=listener)
        await server.serve_forever()

    async def take_messages(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        """Take what comes over one connection, as long as it is sealed: a stranger's pickle could do anything."""
        with closing(writer), suppress(EOFError, ConnectionError):
            while True:
                size_bytes = int.from_bytes(await reader.readexactly(SIZE_BYTES))
                seal = await reader.readexactly(SEAL_BYTES)
                data = await reader.readexactly(size_bytes)
                if not hmac.compare_digest(seal, self.seal(data)):
                    return
                source, message, cause = pickle.loads(data)
                self.step(Kind.DELIVER, message, cause, source)

    def seal(self, data: bytes) -> bytes:
        """Return what only nodes of this run can say of these bytes."""
        return hmac.digest(self.supervisor.secret, data, "sha256")

    def step(self, kind: Kind, value: Any, cause: int | None = None, peer: str | None = None) -> None:
        """Let the node react to a stimulus. If it fails, the run does."""
        try:
            self.react(kind, value, cause, peer)
            self.report(is_idle=not self.timers)
        except Exception as error:
            self.reporter.send(error)
            os._exit(1)

    def react(self, kind: Kind, value: Any, cause: int | None, peer: str | None = None) -> None:
        """Run the node's handler for a stimulus, then pass it each clock reading that it asked for."""
        self._run_handler(kind, value, cause, peer)
        for _ in range(READINGS_AT_ONE_INSTANT):
            if not self.readings:
                return
            name, seconds, cause = self.readings.popleft()
            self._run_handler(Kind.CLOCK, (name, seconds), cause)
        raise self._endless_readings()

    def _run_handler(self, kind: Kind, value: Any, cause: int | None, peer: str | None = None) -> None:
        """Call one handler and apply its effects, crashing between two of them if that was requested."""
        match kind:
            case Kind.START:
                value = load(self.path)
                self.node, effects = self.ask(self.node.on_start, value)
            case Kind.DELIVER:
                self.node, effects = self.ask(self.node.on_message, peer, value)
            case Kind.TIMER:
                self.node, effects = self.ask(self.node.on_timer, value)
            case _:
                self.node, effects = self.ask(self.node.on_clock, *value)
        cause = self.note(kind, value, cause, peer, state=self.node)
        for effect in effects:
            self.die_if_due()
            self.carry_out(effect, cause)
            self.effect_count += 1
        self.die_if_due()

    def ask(self, handler: Callable[..., Any], *arguments: Any) -> tuple[Any, Effects]:
        """Return the step that a handler answers with, if it is one."""
        try:
            step = handler(*arguments)
        except Exception:
            raise RuntimeError(f"{self.name} failed\n{traceback.format_exc()}") from None
        return require_step(f"{type(self.node).__name__}.{handler.__name__}", step)

    def die_if_due(self) -> None:
        """Crash if the last effect was to be the last."""
        if self.effect_count == self.last_effect:
            self.report()
            os.kill(os.getpid(), signal.SIGKILL)

    def carry_out(self, effect: Effect, cause: int) -> None:
        """Apply one effect."""
        self.perform(effect, cause)

    def _record(self, kind: Kind, value: Any, cause: int | None, note: str = "") -> int:
        return self.note(kind, value, cause, note=note)

    def _transmit(self, target: str, message: Any, cause: int | None) -> None:
        self.send(target, message, self.note(Kind.SEND, message, cause, target))

    def _write(self, value: Hashable, *, forced: bool) -> None:
        if forced:
            self.report()
            save(self.path, value)

    def _start_timer(self, effect: SetTimer, number: int | None) -> asyncio.TimerHandle:
        seconds = random.uniform(*effect.range_seconds)  # Python reseeds after a fork, so the nodes are independent
        return asyncio.get_running_loop().call_later(seconds, self.fire, effect.name, number)

    def _stop_timer(self, handle: asyncio.TimerHandle) -> None:
        handle.cancel()

    def _clock_seconds(self) -> float:
        return self.supervisor.now()

    def _add_to_history(self, effect: Invoke | Complete) -> None:
        """Do nothing, because the supervisor rebuilds the history from the reported events."""

    def fire(self, name: Any, cause: int | None) -> None:
        """Let a timer end."""
        del self.timers[exactly(name)]
        self.step(Kind.TIMER, name, cause)

    def send(self, target: str, message: Any, number: int) -> None:
        """Send a message, or lose it if nobody is there."""
        if target not in self.supervisor.nodes:
            names = ", ".join(self.supervisor.nodes)
            raise ValueError(f"{self.name!r} sent {message!r} to {target!r}, which is not in `nodes`: they are {names}")
        self.report()
        data = pickle.dumps((self.name, message, number))
        try:
            self.link(target).sendall(len(data).to_bytes(SIZE_BYTES) + self.seal(data) + data)
        except OSError:
            self.links.pop(target, None)  # half a message may have gone
            self.note(Kind.LOSE, message, number, self.name, node=target, note="down")

    def link(self, target: str) -> socket.socket:
        """Return the connection to a node. Nobody answers on it, so if there is something to read, it has ended."""
        link = self.links.get(target)
        if link is None or select([link], [], [], 0)[0]:
            link = socket.create_connection((LOCALHOST, self.supervisor.ports[target]), SEND_SECONDS)
            link.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.links[target] = link
        return link

    def note(self, kind: Kind, value: Any, cause: int | None, peer: str | None = None, **more: Any) -> int:
        """Remember an event until the next report, and return its number."""
        number, node = next(self.numbers), more.pop("node", self.name)
        self.events.append(Event(number, self.supervisor.now(), kind, node, value, peer, cause, **more))
        return number

    def report(self, *, is_idle: bool = False) -> None:
        """Tell the supervisor what happened. What is written to a pipe outlives the writer."""
        self.reporter.send((self.events, self.effect_count, is_idle))
        self.events = []


def save(path: Path, value: Any) -> None:
    """Replace what a file holds. Once this returns the new value survives a power failure; until then, either may."""
    with tempfile.NamedTemporaryFile(dir=path.parent, delete=False) as file:  # never one whose sync has failed
        pickle.dump(value, file)
        file.flush()
        os.fsync(file.fileno())  # the value, before any name points to it
    os.replace(file.name, path)
    folder = os.open(path.parent, os.O_RDONLY)
    try:
        os.fsync(folder)  # and the name
    finally:
        os.close(folder)


def load(path: Path) -> Any:
    """Return what was saved last, or None.

    It is saved again, for who reads it relies on it: a node that was killed between rename and sync leaves a name that
    is not on the disk yet.
    """
    if not path.exists():
        return None
    value = pickle.loads(path.read_bytes())
    save(path, value)
    return value
