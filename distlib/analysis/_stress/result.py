"""The result of `stress`, and the sentences in which it is reported."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from distlib.runtimes._pytest_report import print_if_assertion_failed
from distlib.runtimes._steps import MOST_LINES, described, step_lines, wrapped
from distlib.runtimes.manual_run import Play
from distlib.runtimes.trace import Event, Kind, Trace, _failing


@dataclass(frozen=True, repr=False)
class Findings:
    """What the random runs found. It is true if none failed, every `sometimes` claim held and there is no warning."""

    runs: int
    steps: int
    instance: str
    violations: Mapping[str, Trace]
    witnesses: Mapping[str, Trace]
    unwitnessed: tuple[str, ...]
    error: Exception | None = None
    _failure: str = ""
    _reasons: tuple[str, ...] = ()  # how a goal was missed
    _warnings: tuple[str, ...] = ()
    _details: tuple[str, ...] = ()  # what a pass exercised, or a missed goal's faults and pending timers
    _notes: tuple[str, ...] = ()  # the assumptions that the result depends on
    _last_steps: tuple[str, ...] = ()
    _ending: tuple[str, ...] = ()  # the state in which a failing run ended

    def __post_init__(self) -> None:
        ending = "the goal is not reached in time" if '" was not reached in time' in self._failure else ""
        ending = ending if self.error is None else "an error ends the run"
        object.__setattr__(self, "violations", {name: _failing(run, ending) for name, run in self.violations.items()})

    def __bool__(self) -> bool:
        return not (self.violations or self.unwitnessed or self._warnings)

    @property
    def tried(self) -> str:
        """A description of the runs."""
        return f"{self.runs:,} random {'run' if self.runs == 1 else 'runs'} of {self.instance}"

    def __str__(self) -> str:
        missing = [f'"{name}" never happened.' for name in self.unwitnessed]
        failure = " ".join([self._failure, *self._reasons])
        sentences = [failure] if failure else [*missing, f"Nothing failed in {self.tried}."]
        return "\n".join(map(wrapped, [*sentences, *self._details, *self._notes, *self._warnings, *self._ending]))

    def __repr__(self) -> str:
        print_if_assertion_failed(self._with_last_steps)
        return self._with_last_steps()

    def _with_last_steps(self) -> str:
        # A failing `assert` shows only the two ends of this text, so the advice comes last.
        advice = [f"To see the whole trace, print or draw `.violations[{name!r}]`." for name in self.violations]
        steps = ["The trace ends with these steps:", *self._last_steps] if self._last_steps else []
        return "\n".join([str(self), *map(wrapped, [*steps, *advice])])


def last_steps(run: Play) -> Iterator[str]:
    return step_lines(run.trace, len(run.taken) - MOST_LINES + 1, len(run.taken))


def fault_lines(trace: Trace, last: int) -> Iterator[str]:
    """List the crashes up to the step `last` with their restarts, and the messages sent by then but never delivered."""
    delivered = {event.cause for event in trace.of(Kind.DELIVER)}
    early = [event for event in trace if event.time_seconds <= last]
    crashes = [event for event in early if event.kind is Kind.CRASH]
    losses = [event for event in early if event.kind is Kind.SEND and event.number not in delivered]
    for heading, events in ("These nodes crashed:", crashes), ("These messages were lost:", losses):
        yield from [heading] if events else []
        for each in events[:MOST_LINES]:
            yield f" {each.time_seconds:4.0f}  {each.node}: {described(each)}{_restart_after(each, trace)}"
        yield from [f"  … and {len(events) - MOST_LINES:,} more"] if len(events) > MOST_LINES else []


def _restart_after(event: Event, trace: Trace) -> str:
    """Say when a node restarted, if the event is its crash and it did."""
    for start in trace.of(Kind.START) if event.kind is Kind.CRASH else ():
        if start.node == event.node and start.number > event.number:
            return f" (restarted at step {start.time_seconds:.0f})"
    return ""
