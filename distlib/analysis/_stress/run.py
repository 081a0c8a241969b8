"""One seeded run: a manual run that checks the claims after every step, and may crash a node partway through one."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Mapping, Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any, TypeAlias

from distlib.node import AnyNode, Effects, Save, Step, World
from distlib.runtimes._claims import is_boolean
from distlib.runtimes._effects import UNCOUNTED
from distlib.runtimes.equality import Exactly
from distlib.runtimes.explorer.timing import Timing
from distlib.runtimes.manual_run import Choice, Play, _Machine
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import Network, require_step

Claims: TypeAlias = Mapping[str, Callable[..., bool]]
Letter: TypeAlias = tuple[str, str, Any, int | None]
"""A message's source, target and contents, and the number of the event that sent it, which a lie doesn't have."""


@dataclass
class Setup:
    """The arguments of `stress`, and what a run without faults has shown about the protocol."""

    nodes: Mapping[str, AnyNode]
    invariants: Claims
    step_invariants: Claims
    goals: Claims
    watched: Claims  # the claims that need to hold only once, at any time in a run
    crashes: Mapping[str, float]
    total_crashes: float
    repair: bool
    messages: Network
    timing: Timing | None
    usual_steps: int = 0
    patience_steps: int = 20_000
    timer_seconds: Sequence[float] = (1.0,)
    shapes: Counter[Hashable] = field(default_factory=Counter)


class Failure(Exception):
    """The claim `name` fails, or a handler has raised `error`."""

    def __init__(self, name: str, error: Exception | None = None) -> None:
        self.name, self.error = name, error


def holds(name: str, claim: Callable[..., bool], *worlds: World) -> bool:
    """Evaluate a claim, and insist on an answer that is a boolean."""
    answer = claim(*worlds)
    if not is_boolean(answer):
        raise TypeError(f'"{name}" must return True or False, got {answer!r}')
    return answer


class RandomRun(Play):
    """A run whose clocks, boots and random choices depend only on its seed. Its steps may raise `Failure`."""

    def __init__(self, setup: Setup, seed: str) -> None:
        self.setup, self.seed, self.random = setup, seed, Random(seed)
        self.now, self.times = 0.0, [0.0]
        drift, longest = setup.timing.drift if setup.timing else 0.1, max(setup.timer_seconds)
        self.rates = {name: 1 + drift * self.pick(-1, 1, self.random.uniform(-1, 1)) for name in setup.nodes}
        self.skews = {name: self.pick(0, 1, 10) * longest * self.random.random() for name in setup.nodes}
        self.doomed = {name for name in setup.nodes if not setup.repair and self.chance(0.5)}  # never to restart
        self.crash_rate = self.pick(0, 0.1, 0.5, 1) if setup.usual_steps else 0
        self.crash_counts: Counter[str] = Counter()
        self.shapes = Counter(setup.shapes)
        self.is_targeted: dict[Hashable, bool] = defaultdict(lambda: self.chance(0.4))
        self.exposure = 0.0  # how strongly the latest step attracts faults
        self.calm_from: int | None = None  # the number of steps after which the faults ended
        self.seen: dict[str, int] = {}  # the number of steps after which each watched claim first held
        self.fresh: list[Letter] = []  # the messages that haven't been scheduled yet
        self._distinct: set[Exactly] = set()
        self._ever_sent: tuple[tuple[str, str, Any], ...] = ()
        self._chosen: int | None = None
        super().__init__(setup.nodes, messages=setup.messages, _machine=_RandomMachine)
        self.latest = self.world

    def pick(self, *options: Any) -> Any:
        return self.random.choice(options)

    def chance(self, probability: float) -> bool:
        return self.random.random() < probability

    @property
    def world(self) -> World:
        # As in the model checker, the default network holds every message that was ever sent.
        in_flight = self._ever_sent if self._messages == "set" else tuple(self._flying.values())
        saved = {name: machine.disk[0] for name, machine in self._machines.items()}
        return World(dict(self._nodes), saved, in_flight, tuple(self._history))

    def check(self, before: World | None = None) -> None:
        """Evaluate the claims in the latest state."""
        for name, claim in self.setup.invariants.items():
            if not holds(name, claim, self.latest):
                raise Failure(name)
        for name, claim in self.setup.step_invariants.items():
            if before is not None and not holds(name, claim, before, self.latest):
                raise Failure(name)
        for name, claim in self.setup.watched.items():
            if name not in self.seen and holds(name, claim, self.latest):
                self.seen[name] = len(self.taken)

    def take(self, choice: Choice, number: int | None = None) -> bool:
        """Take a step if it is possible, and check the claims. `number` saves searching for the message."""
        node, events, self._chosen = self._nodes[choice.node], len(self._records), number
        if choice.event is Kind.LOSE and node is not None:
            return False  # A lossless network drops a message only if its target is down.
        try:
            if not super().take(choice):
                return False
        except Exception as error:
            self.times.append(self.now)
            if all(record[1] is not choice.event for record in self._records[events:]):
                self._record(choice.event, choice.node, choice.subject, choice.source, self._chosen, state=node)
            raise Failure(f"{choice.node} raises {type(error).__name__}", error) from None
        self.times.append(self.now)
        before, self.latest = self.latest, self.world
        if before != self.latest:
            self.check(before)
        return True

    def _find(self, choice: Choice) -> int | None:
        if self._chosen is None:
            self._chosen = super()._find(choice)
        return self._chosen

    def _handle(self, choice: Choice, step: Step[Any], value: Any, cause: int | None) -> None:
        if not self.setup.usual_steps or not isinstance(step, tuple):  # Checking every step would be slow.
            require_step(f"a handler of {choice.node}", step)
        super()._handle(choice, step, value, cause)

    def deliver(self, letter: Letter) -> None:
        """Deliver a message, or lose it if its target is down."""
        source, target, message, number = letter
        self.take(Choice(Kind.LOSE if self._nodes[target] is None else Kind.DELIVER, target, message, source), number)

    def lies(self) -> list[Letter]:
        """Return some of the messages that the Byzantine nodes may send, in random order."""
        lies = [(name, lie.target, lie.message, None) for name, liar in self._liars.items() for lie in liar._sends]
        return [*self.random.sample(lies, round(len(lies) * self.pick(0, 0.3, 0.6, 1, 1)))]

    def may_crash(self, name: str) -> bool:
        counts = self.crash_counts
        return counts[name] < self.setup.crashes.get(name, 0) and counts.total() < self.setup.total_crashes

    def crash(self, name: str) -> None:
        self.crash_counts[name] += 1
        super().crash(name)

    def restart(self, name: str) -> None:
        """Restart a node that is down, unless it is doomed. Its unforced saves may or may not have survived."""
        if name not in self.doomed:
            self.take(Choice(Kind.START, name, self.pick(*self._machines[name].disk)))


class _RandomMachine(_Machine):
    """A machine that takes from the run's seed whatever a replayed step doesn't specify."""

    play: RandomRun

    def survives(self, effects: Effects, cause: int) -> bool:
        # Each run aims its faults at a few shapes of step, and most at the rare ones, such as taking over as leader.
        run = self.play
        kinds = dict.fromkeys([type(getattr(each, "message", each)) for each in effects])
        changes_disk = Save in kinds and any(type(each) is Save and each.value != self.disk[-1] for each in effects)
        shape = type(run._nodes[self.name]), changes_disk, *kinds
        run.shapes[shape] += 1
        run.exposure = run.is_targeted[shape] / run.shapes[shape]
        if not (run.chance(run.crash_rate * run.exposure) and run.may_crash(self.name)):
            return super().survives(effects, cause)
        self.effects_until_crash = run.random.randint(0, sum(not isinstance(each, UNCOUNTED) for each in effects))
        super().survives(effects, cause)
        return False

    def _transmit(self, target: str, message: Any, cause: int | None) -> None:
        super()._transmit(target, message, cause)
        run, envelope = self.play, (self.name, target, message)
        run.fresh.append((*envelope, len(run._records) - 1))
        if run._messages == "set":
            known = len(run._distinct)
            run._distinct.add(Exactly(envelope))
            if len(run._distinct) > known:
                run._ever_sent += (envelope,)

    def _clock_seconds(self) -> float:
        reading = self.play.rates[self.name] * self.play.now + self.play.skews[self.name]
        self.last_reading_seconds = max(reading, self.last_reading_seconds)
        return super()._clock_seconds()

    def _pick(self, options: Sequence[Any]) -> Any:
        return super()._pick(options) if self.chosen_options else self.play.random.choice(options)
