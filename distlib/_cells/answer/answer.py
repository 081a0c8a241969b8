"""Lay out the answer of a check."""

from __future__ import annotations

import re
from collections.abc import Sequence
from dataclasses import dataclass, field

from distlib.figures._portable import portable
from distlib.figures.figure import inline, resource, squeeze, stylesheet
from distlib.figures.svg import escape
from distlib.runtimes.trace import Event

LONGEST_TEXT, LONGEST_RUN = 6_000, 40_000  # characters
SPACE_TIME = "Space-time diagram"
TONES = {"✓": "ds-passes", "✗": "ds-fails", "?": "ds-undecided"}


@dataclass(repr=False)
class Answer:
    """What a reader sees, in order. Text between backticks is code."""

    mark: str
    verdict: list[str]
    """Sentences about what went wrong. The first is the headline."""
    details: str = ""
    """The full verdict or the events of the run, which are folded."""
    events: Sequence[Event] = ()
    """The events that the verdict names."""
    steps: Sequence[Sequence[str]] = ()
    """The sentences about each step at which the edit mattered."""
    prints: Sequence[tuple[str, str]] = ()
    """A sentence about each step of the drawn run in which a handler prints, and the text."""
    printed: str = ""
    """Everything that the check has printed, which is folded."""
    remarks: list[str] = field(default_factory=list)
    error: str = ""
    """The line of code at which an error arose, and its message."""
    file: str = ""
    """The file name of that line's cell, if the line is the reader's."""
    picture: str = ""
    prefers_own_diagram: bool = False
    """Whether a diagram among the `figures` replaces the `picture`. The chapter's labels are better than ours."""
    figures: list[str] = field(default_factory=list)
    """Whatever the check's cell has drawn."""

    @property
    def html(self) -> str:
        """The answer without a style sheet."""
        headline, *others = self.verdict
        parts = [f'<p class="ds-headline"><b>{self.mark}</b> {_said([headline])}</p>']
        parts += [f"<p>{_said(others)}</p>"] if others else []
        parts += [f"<pre>{escape(shortened(self.error))}</pre>"] if self.error else []
        if self.steps:
            items = "".join(f"<li>{_said(sentences)}</li>" for sentences in self.steps)
            parts.append(f'<p class="ds-heading">Where your edit mattered</p><ol>{items}</ol>')
        parts += [f"<p>{_said(self.remarks)}</p>"] if self.remarks else []
        if self.prints:
            parts.append('<p class="ds-heading">What your code printed in this run</p>')
            parts += [f"<p>{_said([step])}</p><pre>{escape(shortened(text))}</pre>" for step, text in self.prints]
        tables = [each for each in self.figures if SPACE_TIME not in each]
        diagrams = [each for each in self.figures if SPACE_TIME in each]
        is_drawn = not self.picture or (diagrams and self.prefers_own_diagram)
        parts += [*tables, *(diagrams if is_drawn else [self.picture])]
        parts += [_folded("Details", shortened(self.details.strip("\n"), LONGEST_RUN)), folded_output(self.printed)]
        return f'<div class="ds-figure ds-explained {TONES[self.mark]}">{"".join(parts)}</div>'

    def __repr__(self) -> str:
        lines = f"{self.mark} {' '.join(self.verdict)}", self.error, *map(" ".join, self.steps), *self.remarks
        return "\n".join(filter(None, lines))

    def _repr_mimebundle_(self, include: object = None, exclude: object = None) -> dict[str, str]:
        style = stylesheet() + squeeze(resource("answer.css"))
        html = f"<style>{style}</style>{re.sub('<style>.*?</style>', '', self.html)}"
        return {"text/html": portable(html, stylesheet()), "text/plain": repr(self)}


def folded_output(printed: str) -> str:
    """Return a fold with everything that a check has printed, if it has printed anything."""
    return _folded("All printed output, from every run that the check tried", shortened(printed.rstrip()))


def shortened(text: str, longest: int = LONGEST_TEXT) -> str:
    """Replace the middle of an overlong text with a count of the omitted characters."""
    if len(text) <= longest:
        return text
    half = longest // 2
    return f"{text[:half]}\n[{len(text) - 2 * half:,} characters omitted]\n{text[-half:]}"


def _folded(summary: str, text: str) -> str:
    return f"<details><summary>{summary}</summary><pre>{escape(text)}</pre></details>" if text else ""


def _said(sentences: Sequence[str]) -> str:
    """Put each sentence in an element, which the Chinese edition translates as a whole."""
    return " ".join(f'<span class="ds-said">{inline(sentence)}</span>' for sentence in sentences)
