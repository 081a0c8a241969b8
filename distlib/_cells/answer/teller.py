"""Build an answer around a run: the chapter's words for the failure, where the edit mattered, and the picture.

A chapter words its own failures. Its dictionary `what_went_wrong` maps the name of a property, or the text of a claim,
to a function that takes the failing run and returns a sentence. It may return a tuple instead, which adds further
sentences, or the event that the first one is about. The chapter's `lane_label` labels the nodes in the picture.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from io import StringIO
from typing import Any

from distlib._cells import listings
from distlib._cells.answer.answer import Answer
from distlib._cells.answer.differences import BooksCode, Difference, attempt, differences, is_cut_short, prints
from distlib._cells.answer.sentences import introduced, told
from distlib.figures._marked_run import of_marked_run
from distlib.runtimes._steps import listed
from distlib.runtimes.trace import _STEPS, Event, Kind, Trace, _Mark

SENTENCES, LABEL = "what_went_wrong", "lane_label"
MOST_STEPS, MOST_PRINTS = 3, 8
FAILED, SO_FAR = "The run that failed.", "The run so far."


@dataclass
class Teller:
    """Tells the runs of the notebook `names`. `edited` maps each edited function to its cell's file."""

    names: Mapping[str, Any]
    edited: Mapping[str, str]
    books_code: BooksCode = listings.books_code
    printed: StringIO = field(default_factory=StringIO)
    """What the handlers have printed, unless the cell is the reader's own."""

    def opening(self, name: str, run: Trace, finding: str) -> Answer:
        """Begin the answer to a failure with the chapter's own words for it, if it has any that fit this run."""
        function = self.names.get(SENTENCES, {}).get(name)
        sentences, events = (function and attempt(worded, function, run)) or ([], [])
        return Answer("✗", [*sentences, finding], events=events)

    def differences(self, run: Trace, asked: Mapping[str, Any]) -> list[Difference]:
        """Return the inputs at which the edit mattered. `asked` holds the arguments that led to the run."""
        return differences(run, asked, self.books_code) if self.edited and asked else []

    def show(self, answer: Answer, run: Trace, asked: Mapping[str, Any], caption: str = FAILED) -> Answer:
        """Add where the edit mattered in a run, and its picture."""
        found = self.differences(run, asked)
        chosen = _chosen(found)
        answer.steps = [*filter(None, (attempt(list, told(run, one)) for one in chosen))]
        if len(chosen) > 1:
            answer.remarks.append("At each of these steps, both versions start from the state that yours has reached.")
        if others := len(found) - len(chosen):
            at_least = "at least " * (caption == SO_FAR or is_cut_short(run))
            answer.remarks.append(f"It mattered in {at_least}{others:,} other step{'s' * (others > 1)} too.")
        if self.edited and not found and asked.get("start"):
            answer.remarks.append("Your edit made no difference in these steps, so look at the state they start from.")
        if self.printed.tell() and asked:
            printed = [*prints(run, asked)]
            answer.prints = [(introduced(run, event), text) for event, text in printed[-MOST_PRINTS:]]
            if len(printed) > MOST_PRINTS:
                answer.remarks.append(f"These are the last {MOST_PRINTS} of the {len(printed):,} steps that print.")
        answer.details = answer.details or listed(run)
        label = self.names.get(LABEL, lambda node: node.label())
        with suppress(Exception):  # The run may be empty or too long, and an edit can put anything into it.
            run = _blamed(marked(run, found), answer.events)
            answer.picture = of_marked_run(run, caption, lambda node: attempt(label, node) or "").html
        return answer


def worded(function: Callable[[Trace], Any], run: Trace) -> tuple[list[str], list[Event]]:
    """Call an entry of `what_went_wrong`, and return its sentences and the events that they name."""
    parts = said if isinstance(said := function(run), tuple) else (said,)
    sentences = [part for part in parts if part and isinstance(part, str)]
    return sentences, [part for part in parts if isinstance(part, Event)]


def marked(run: Trace, found: list[Difference]) -> Trace:
    """Number the steps that the answer describes."""
    marks = [_Mark(one.event.number, "edit", str(place)) for place, one in enumerate(_chosen(found), 1)]
    return replace(run, _marks=(*(mark for mark in run._marks if mark.kind != "edit"), *marks)) if marks else run


def _chosen(found: list[Difference]) -> list[Difference]:
    """Return the differences worth telling: the first and the last, and one of another kind between them."""
    kinds = {one.kind: one for one in reversed(found)}
    chosen = {one.event.number: one for one in [*found[-1:], *found[:1], *reversed(kinds.values())]}
    return sorted([*chosen.values()][:MOST_STEPS], key=lambda one: one.event.number)


def _blamed(run: Trace, events: Iterable[Event]) -> Trace:
    """Mark the steps in which these events happen as failures, so that no picture leaves them out."""
    inputs = run.of(*_STEPS, Kind.LOSE)
    steps = {max(one.number for one in inputs if one.node == at.node and one.number <= at.number) for at in events}
    steps -= {mark.event for mark in run._marks if mark.kind == "failure" and not mark.text}
    return replace(run, _marks=(*run._marks, *(_Mark(step, "failure", "") for step in sorted(steps))))
