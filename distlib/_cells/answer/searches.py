"""Answer a search that doesn't support its claim."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import replace
from typing import Any

from distlib._cells.answer.answer import Answer
from distlib._cells.answer.differences import attempt, continued
from distlib._cells.answer.teller import Teller
from distlib.analysis._stress.result import Findings
from distlib.runtimes.explorer.verdict import Exploration
from distlib.runtimes.trace import Trace, _failing
from distlib.runtimes.validation import join

STEPS_AFTERWARDS, TRIES = 6, 8
NO_RUN = Trace((), ())


def counterexamples(result: Any) -> dict[str, Trace]:
    """Return a result's failing runs, by the name of their property."""
    return {**getattr(result, "violations", {}), **getattr(result, "stuck", {})}


def of_search(teller: Teller, search: Any, function: Callable[..., Any], asked: dict[str, Any]) -> Answer:
    """Return the answer for the result of `function(**asked)`."""
    if not isinstance(search, Exploration | Findings):  # The result of `explain` has only its own words.
        return Answer("✗" if search.sentence else "?", [" ".join(str(search).split())])
    finding = search._failure if isinstance(search, Findings) else next(search._findings())
    for name, run in counterexamples(search).items():
        answer = teller.opening(name, run, finding)
        if name not in search.violations:
            if down := [node for node, value in run.world.nodes.items() if value is None and not asked.get("repair")]:
                answer.verdict.append(f"In this run, {join(down)} stay{'s' * (len(down) == 1)} down.")
            if longer := _until_the_edit_matters(teller, run, asked):
                longer = _failing(longer, "stuck: the goal is out of reach")
                return teller.show(answer, longer, asked, "The run that failed, and one way in which it may go on.")
        answer.prefers_own_diagram = True
        return teller.show(answer, run, asked)
    if isinstance(search, Exploration) and search._furthest:
        answer = Answer("?", ["The search can't finish.", f"It reached its limit after {search.states:,} states."])
        return teller.show(answer, search._furthest, asked, "The longest run that the search tried.")
    for name in search.unwitnessed:
        with teller.books_code():  # The book's code needn't work from a position that the reader's has built.
            witness = attempt(lambda goal: function(**asked).witnesses[goal], name) if teller.edited else None
        run = attempt(continued, witness or NO_RUN, asked) or NO_RUN
        run = _first_steps(run, witness.steps) if witness else run
        caption = (
            "Your code, given the steps in which the book's code succeeds." if witness else "A run without faults."
        )
        answer = teller.opening(name, run, f'"{name}" never happens.')
        return teller.show(answer, _failing(run, "the goal is never reached"), asked, caption)
    warnings = search._warnings if isinstance(search, Findings) else search.warnings
    return Answer("?", ["The search proves nothing.", warnings[0]]) if warnings else Answer("✗", [finding])


def _until_the_edit_matters(teller: Teller, run: Trace, asked: Mapping[str, Any]) -> Trace | None:
    """Continue a run that has put its goal out of reach before the edited code has made any difference."""
    if not asked or (run.steps and (teller.differences(run, asked) or not teller.edited)):
        return None
    longer = []
    for each in filter(None, (attempt(continued, run, asked, seed) for seed in range(TRIES))):
        found = teller.differences(each, asked)
        longer.append(_first_steps(each, found[0].event.time_seconds) if found else each)
    return min(longer, key=lambda each: (not teller.differences(each, asked), each.steps), default=None)


def _first_steps(run: Trace, steps: float) -> Trace:
    """Return this many steps of a run, and a few more."""
    return replace(run, events=tuple(event for event in run if event.time_seconds <= steps + STEPS_AFTERWARDS))
