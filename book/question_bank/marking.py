"""The marks, the minutes and the marking scheme of a question, and how a sheet and its key show them."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from random import Random
from typing import NamedTuple

from book.question_bank.markdown import table
from distlib import __version__

FOLLOW_THROUGH = "Penalize a slip once, and give the later marks if the work follows from it."
ROUNDING = "Round only your results, to three significant figures."


class Scheme(NamedTuple):
    """The estimated time for a question, and the marks for each part of its answer."""

    minutes: int
    parts: Mapping[str, int]

    @property
    def marks(self) -> int:
        """The marks for a perfect answer."""
        return sum(self.parts.values())

    def as_table(self) -> str:
        """Return the parts and their marks, in Markdown."""
        return table(["Marking scheme", f"Marks ({self.marks})"], self.parts.items())


class Kind(NamedTuple):
    """A kind of question: a function that draws its text and its answer, and the scheme that marks it."""

    draw: Callable[[Random], tuple[str, str]]
    scheme: Scheme


class Question(NamedTuple):
    """A question and its answer, in Markdown, and its marking scheme."""

    text: str
    answer: str
    scheme: Scheme


def totals(questions: Sequence[Question]) -> tuple[int, int]:
    """Return the marks and the minutes of all the questions together."""
    return sum(one.scheme.marks for one in questions), sum(one.scheme.minutes for one in questions)


def sheet(questions: Sequence[Question]) -> list[str]:
    """Return the paragraphs that students see: the totals, and each question with its marks and minutes."""
    paragraphs = [_heading(questions), f"*{ROUNDING}*"]
    for number, (text, _, scheme) in enumerate(questions, 1):
        paragraphs += [f"**{number}.** {text}", f"*[{scheme.marks} marks, about {scheme.minutes} minutes]*"]
    return paragraphs


def key(questions: Sequence[Question]) -> list[str]:
    """Return the paragraphs that the marker sees: the totals, and each answer with its marking scheme."""
    paragraphs = [_heading(questions), f"*{FOLLOW_THROUGH}*"]
    for number, (_, answer, scheme) in enumerate(questions, 1):
        paragraphs += [f"**{number}.** {answer}", scheme.as_table()]
    return paragraphs


def _heading(questions: Sequence[Question]) -> str:
    marks, minutes = totals(questions)
    return f"*Version {__version__}. This sheet is worth {marks} marks, and takes about {minutes} minutes.*"
