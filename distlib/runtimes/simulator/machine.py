"""A simulated node's environment: the machine that applies its effects, and the channels that carry its messages."""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Hashable, Iterator, Sequence
from dataclasses import FrozenInstanceError
from heapq import heappush
from typing import Any

from distlib.mathematics.latency import Law
from distlib.node import (
    NEVER_CHANGES,
    Complete,
    Effect,
    Effects,
    Invoke,
    Node,
    Save,
    Send,
    SetTimer,
    _is_value,
    require_value,
)
from distlib.runtimes._effects import MEANINGS, READINGS_AT_ONE_INSTANT, RESULT_HANDLERS, Interpreter
from distlib.runtimes._values_only.rule import ValuesOnly
from distlib.runtimes.equality import exactly
from distlib.runtimes.faults import Clock, Link
from distlib.runtimes.purity import _where
from distlib.runtimes.simulator import random_streams
from distlib.runtimes.simulator._watched_call import MOST_ENTRIES, WATCHED_CALLS, call_watched, watched_calls
from distlib.runtimes.simulator.event_queue import ALWAYS, Action, Span, Timeline
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import require_step

CHECKED = 100
"""How many messages of each class, and states and saves of each node, are checked for hashability. An unhashable field
usually shows up early, and hashing every state of a node with a growing log would take quadratic time."""

APPLIERS = {effect: meaning.apply for effect, meaning in MEANINGS.items()}
"""The method for each class of effects. Looking it up here saves a call per effect."""

# Looking up an enum member costs more than the rest of recording an event.
SEND, DELIVER = Kind.SEND, Kind.DELIVER


class Machine(Interpreter):
    """The machine that hosts a simulated node, with its disk, clock, timers and input queue."""

    def __init__(
        self,
        name: str,
        initial: Node[Any, Any],
        *,
        clock: Clock,
        save_latency: Law,
        seed: int,
        timeline: Timeline,
        connect: Callable[[Machine, str], Channel],
    ) -> None:
        super().__init__(name)
        self.initial = initial
        self.node: Node[Any, Any] | None = None
        """The node's current state, or None while it is down."""
        self.saved: Any = None
        """The durable value."""
        self.saves = self.steps = 0
        self._watched = watched_calls(type(initial))
        self._values: ValuesOnly | None = None
        self.seed = seed
        self.clock = clock
        self.rate = 1.0 + clock.drift
        self.draw_save_seconds = random_streams.draws(save_latency, seed, "save", name)
        self.draw_timer_fraction = random_streams.fractions(seed, "timer", name)
        self.draw_choice_fraction = random_streams.fractions(seed, "choice", name)
        self.timeline = timeline
        self.connect = connect
        self.channels: dict[str, Channel] = {}
        """The outgoing channels that have been used or cut so far, by target."""

        self.life = Span()
        """The current incarnation of the node. A crash ends it."""

        self.is_busy = False
        """Whether inputs must queue, because the node is paused, waiting for its disk or working off a backlog."""
        self.pauses = 0
        self.is_saving = False
        self.waiting: tuple[Iterator[Effect], int | None] | None = None
        """The effects that are waiting for a save to finish, and the number of the event that produced them."""
        self.queue: deque[tuple[Span, Action, tuple[Any, ...]]] = deque()
        """The inputs that are waiting to be handled."""

        self.effect_count = 0
        self.crash_points: dict[int, float | None] = {}
        """Maps the number of each effect after which the node crashes to the delay before it restarts."""

    # Inputs, each of which calls a handler.

    def start(self) -> None:
        """Boot the node, passing it its durable value."""
        self.node = self.initial
        effects, number = self.stimulate("on_start", (self.saved,), Kind.START, self.saved)
        if not self.dies_here():
            self.apply(iter(effects), number)

    def expire(self, name: Hashable, cause: int | None) -> None:
        """Fire a timer that has expired, or queue it if the node is busy."""
        if self.is_busy:
            self.queue.append((self.timers[exactly(name)], self.fire, (name, cause)))
        else:
            self.fire(name, cause)

    def fire(self, name: Hashable, cause: int | None) -> None:
        """Call the node's `on_timer` handler and apply its effects."""
        del self.timers[exactly(name)]
        effects, number = self.stimulate("on_timer", (name,), Kind.TIMER, name, None, cause)
        self.apply(iter(effects), number)

    def stimulate(
        self,
        handler: str,
        arguments: tuple[Any, ...],
        kind: Kind,
        value: Any,
        peer: str | None = None,
        cause: int | None = None,
    ) -> tuple[Effects, int | None]:
        """Call a handler and store the node's new state. Return its effects and the number of the input event."""
        before = self.node
        try:
            if self.steps < CHECKED and self._watched[value.__class__ if kind is DELIVER else handler] < WATCHED_CALLS:
                self._watched[value.__class__ if kind is DELIVER else handler] += 1
                self._values = self._values or ValuesOnly(most_entries=MOST_ENTRIES)
                step = call_watched(self._values, before, handler, arguments)  # type: ignore[arg-type]
            else:
                step = getattr(before, handler)(*arguments)
        except Exception as error:
            own = _where(before, handler, arguments)
            where = f"node {self.name!r}, {own}, at {self.timeline.now:.6f} s, seed {self.seed}"
            error.add_note(f"in a simulation: {where}")
            if isinstance(error, FrozenInstanceError):
                error.add_note(NEVER_CHANGES)
            raise
        if step.__class__ is not tuple or len(step) != 2 or step[1].__class__ not in (tuple, list):
            step = require_step(f"node {self.name!r}: {_where(before, handler, arguments)}", step)
        node, effects = step
        if node.__class__ is not before.__class__ and not isinstance(node, Node):
            require_step(f"node {self.name!r}: {_where(before, handler, arguments)}", step)
        if self.steps < CHECKED:
            if node is not before and not _is_value(node):
                require_value(f"node {self.name!r} after {_where(before, handler, arguments)}", node)
            self.steps += 1
        self.node = node
        records = self.timeline.records
        if records is None:
            return effects, None
        records.append((self.timeline.now, kind, self.name, value, peer, cause, "", node))
        return effects, len(records) - 1

    # Effects.

    def apply(self, remaining: Iterator[Effect], cause: int | None) -> None:
        """Apply effects in order and then deliver readings and choices, stopping if the node blocks or crashes."""
        readings_taken = 0
        while readings_taken < READINGS_AT_ONE_INSTANT:  # a `range` here would slow every message by a few per cent
            for effect in remaining:
                if type(effect) is Send:  # the same as `_transmit`, inlined because it is the hot path
                    channel = self.channels.get(effect.target) or self.connect(self, effect.target)
                    channel.send(effect.message, cause)
                elif isinstance(effect, Save) and effect.forced and (seconds := self.draw_save_seconds()) > 0:
                    self.begin_save(effect, seconds, remaining, cause)
                    return
                else:
                    APPLIERS.get(type(effect), Interpreter.perform)(self, effect, cause)
                self.effect_count += 1
                if self.crash_points and self.dies_here():
                    return
            if not self.readings:
                return
            kind, result, asked = self.readings.popleft()
            effects, cause = self.stimulate(RESULT_HANDLERS[kind], result, kind, result, None, asked)
            remaining = iter(effects)
            readings_taken += 1
        raise self._endless_readings(kind)

    def begin_save(self, effect: Save, seconds: float, remaining: Iterator[Effect], cause: int | None) -> None:
        """Start a disk write. The remaining effects and any new inputs wait until it completes."""
        self.is_busy = self.is_saving = True
        self.waiting = (remaining, cause)
        self.timeline.at(self.timeline.now + seconds, self.complete_save, effect, cause, span=self.life)

    def complete_save(self, effect: Save, cause: int | None) -> None:
        """Make the value durable, and let the node continue unless it is paused or crashes here."""
        self.is_saving = False
        self.save(effect, cause)
        self.effect_count += 1
        if not self.dies_here() and not self.pauses:
            self.go_on()

    def _record(self, kind: Kind, value: Any, cause: int | None, note: str = "") -> int | None:
        records = self.timeline.records
        if records is None:
            return None
        records.append((self.timeline.now, kind, self.name, value, None, cause, note, None))
        return len(records) - 1

    def _transmit(self, target: str, message: Any, cause: int | None) -> None:
        channel = self.channels.get(target) or self.connect(self, target)
        channel.send(message, cause)

    def _write(self, value: Hashable, *, forced: bool) -> None:
        if self.saves < CHECKED:
            require_value(f"what node {self.name!r} saves", value)
        self.saves += 1
        if forced:
            self.saved = value

    def _start_timer(self, effect: SetTimer, number: int | None) -> Span:
        shortest, longest = effect.range_seconds
        # A fixed duration uses no random number, so heartbeats don't shift the samples of election timeouts.
        seconds = shortest if shortest == longest else shortest + self.draw_timer_fraction() * (longest - shortest)
        timer = Span()
        self.timeline.at(self.timeline.now + seconds / self.rate, self.expire, effect.name, number, span=timer)
        return timer

    def _stop_timer(self, handle: Span) -> None:
        handle.is_over = True

    def _clock_seconds(self) -> float:
        return self.rate * self.timeline.now + self.clock.skew_seconds

    def _pick(self, options: Sequence[Any]) -> Any:
        return options[int(self.draw_choice_fraction() * len(options))]

    def _add_to_history(self, effect: Invoke | Complete) -> None:
        self.timeline.history.append((self.name, effect))

    # Waiting: a node that is paused or waits for its disk.

    def go_on(self) -> None:
        """Apply the effects that were waiting for the disk, then start on the queued inputs."""
        if self.waiting is not None:
            waiting, self.waiting = self.waiting, None
            self.apply(*waiting)
        self.release()

    def release(self) -> None:
        """Schedule the next queued input, or mark the node as idle if there is none."""
        if self.node is None or self.is_saving:
            return
        if self.queue:
            # Each input is a separate event, so that invariants are checked and pauses can begin between them.
            self.timeline.at(self.timeline.now, self.drain, span=self.life)
        else:
            self.is_busy = False

    def drain(self) -> None:
        """Handle the next queued input."""
        if self.pauses:
            return
        while self.queue:
            span, action, arguments = self.queue.popleft()
            # A queued timer may have been cancelled by an earlier input.
            if not span.is_over:
                action(*arguments)
                break
        self.release()

    # Faults.

    def dies_here(self) -> bool:
        """Crash the node if it has reached a crash point, and return whether it has."""
        if self.effect_count not in self.crash_points:
            return False
        self.crash(self.crash_points.pop(self.effect_count))
        return True

    def crash(self, restart_after_seconds: float | None) -> None:
        """Crash the node, discarding its volatile state. This has no effect if it is already down."""
        if self.node is None:
            return
        self._lose_volatile_state()
        self.node = None
        self.life.is_over = True
        self.life = Span()
        self.is_busy = self.is_saving = False
        self.pauses = 0
        self.waiting = None
        for _, action, arguments in self.queue:
            if action is Channel.deliver:
                channel, message, cause = arguments
                channel.lose(message, cause, "down")
        self.queue.clear()
        if restart_after_seconds is not None:
            self.timeline.at_instant(self.timeline.now + restart_after_seconds, self.start)

    def pause(self, seconds: float) -> None:
        """Pause the node for the given time. This has no effect if it is down."""
        if self.node is None:
            return
        if not self.pauses:
            self.timeline.record(Kind.PAUSE, self.name)
        self.pauses += 1
        self.is_busy = True
        self.timeline.at_instant(self.timeline.now + seconds, self.resume, span=self.life)

    def resume(self) -> None:
        """End a pause."""
        self.pauses -= 1
        if self.pauses:
            return
        self.timeline.record(Kind.RESUME, self.name)
        if not self.is_saving:
            self.go_on()


class Channel:
    """The run-time state of a link from one node to another."""

    def __init__(self, source: str, target: Machine, link: Link, seed: int, timeline: Timeline) -> None:
        key = ("link", source, target.name)
        self.source = source
        self.target = target
        self.link = link
        self.draw_latency = random_streams.draws(link.latency, seed, *key, "latency")
        if link.loss_probability or link.duplicate_probability:
            self.draw_loss = random_streams.fractions(seed, *key, "loss")
            self.draw_copy = random_streams.fractions(seed, *key, "copy")
            self.draw_copy_latency = random_streams.draws(link.latency, seed, *key, "latency of copies")
        self.timeline = timeline
        self.cuts = 0
        """The number of partitions that currently cut this link."""
        self.last_arrival_seconds = 0.0
        # Most links only delay messages, so that case has a fast path.
        self.is_plain = not (link.loss_probability or link.duplicate_probability or link.ordered)

    def send(self, message: Any, cause: int | None) -> None:
        """Record that a message was sent, and schedule its arrival unless it is lost."""
        timeline = self.timeline
        kind = message.__class__
        number = timeline.sent.get(kind, 0)
        if number < CHECKED:
            require_value(f"a message of node {self.source!r}", message)
        timeline.sent[kind] = number + 1
        records = timeline.records
        if records is not None:
            records.append((timeline.now, SEND, self.source, message, self.target.name, cause, "", None))
            cause = len(records) - 1
        if self.is_plain and not self.cuts:
            arrival = timeline.now + self.draw_latency()
            heappush(timeline.heap, (arrival, timeline.next_number(), ALWAYS, Channel.arrive, (self, message, cause)))
        else:
            self.transmit(message, cause)

    def transmit(self, message: Any, cause: int | None) -> None:
        """Transmit a message over a link that is lossy, duplicating, ordered or partitioned."""
        link = self.link
        # Always draw the same random numbers, so that one fault doesn't shift the samples of later messages.
        seconds = self.draw_latency()
        is_lost = link.loss_probability > 0 and self.draw_loss() < link.loss_probability
        is_copied = link.duplicate_probability > 0 and self.draw_copy() < link.duplicate_probability
        if self.cuts:
            self.lose(message, cause, "partition")
        elif is_lost:
            self.lose(message, cause, "loss")
        else:
            self.put_through(seconds, message, cause)
            if is_copied:
                self.timeline.record(Kind.DUPLICATE, self.source, message, self.target.name, cause)
                self.put_through(self.draw_copy_latency(), message, cause)

    def put_through(self, seconds: float, message: Any, cause: int | None) -> None:
        """Schedule a message's arrival. On an ordered link, it can't arrive before earlier messages."""
        arrival = self.timeline.now + seconds
        if self.link.ordered:
            arrival = self.last_arrival_seconds = max(arrival, self.last_arrival_seconds)
        self.timeline.at(arrival, Channel.arrive, self, message, cause)

    def arrive(self, message: Any, cause: int | None) -> None:
        """Deliver a message, queue it if its target is busy, or drop it if the target is down or partitioned away."""
        machine = self.target
        if self.cuts:
            self.lose(message, cause, "partition")
        elif machine.node is None:
            self.lose(message, cause, "down")
        elif machine.is_busy:
            machine.queue.append((ALWAYS, Channel.deliver, (self, message, cause)))
        else:
            self.deliver(message, cause)

    def deliver(self, message: Any, cause: int | None) -> None:
        """Call the target's `on_message` handler and apply its effects."""
        machine = self.target
        effects, number = machine.stimulate("on_message", (self.source, message), DELIVER, message, self.source, cause)
        if effects:
            machine.apply(iter(effects), number)

    def lose(self, message: Any, cause: int | None, reason: str) -> None:
        """Record the loss of a message."""
        self.timeline.record(Kind.LOSE, self.target.name, message, self.source, cause, reason)
