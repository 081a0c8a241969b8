"""Draw the questions of the midterm and the final, and write each exam's paper and key in Markdown."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import NamedTuple
from zlib import crc32

from book.course import Course
from book.question_bank.markdown import bullets, table
from book.question_bank.marking import FOLLOW_THROUGH, ROUNDING, Question, totals
from book.question_bank.questions import questions
from book.question_bank.topics import MIDTERM, Topic, papers
from distlib import __version__

INSTRUCTIONS = (
    "Answer every question, on separate sheets. Put your name on each sheet, and number your answers.",
    f"You may use a calculator, but no notes. {ROUNDING}",
    "Show your working. A slip costs marks only once, if the rest of your answer follows from it.",
)


class Exam(NamedTuple):
    """An exam's name, such as "final", the course as far as it covers it, and its topics with their questions."""

    name: str
    course: Course
    topics: Sequence[Topic]
    questions: Sequence[Question]

    def paper(self) -> str:
        """Return what the students get."""
        paragraphs = [*self._front(""), "Name: " + r"\_" * 50, bullets(INSTRUCTIONS), self._overview()]
        for heading, question in zip(self._headings(), self.questions, strict=True):
            paragraphs += [heading, question.text]
        return "\n\n".join([*paragraphs, "*End of the paper.*"])

    def key(self) -> str:
        """Return the answers and the marking schemes."""
        paragraphs = [*self._front(": key and marking scheme"), FOLLOW_THROUGH]
        for heading, question in zip(self._headings(), self.questions, strict=True):
            paragraphs += [heading, question.answer, question.scheme.as_table()]
        return "\n\n".join(paragraphs)

    def size(self) -> str:
        """Return the numbers of questions, marks and minutes, in words."""
        marks, minutes = totals(self.questions)
        return f"{len(self.questions)} questions, {marks} marks, {minutes} minutes"

    def _front(self, subtitle: str) -> list[str]:
        """Return the title and the totals, with a code that matches a paper to its key but doesn't reveal the seed."""
        code = crc32("".join(question.text for question in self.questions).encode()) % 10_000
        weeks = self.course.weeks
        period = f", weeks {weeks[0].number} to {weeks[-1].number}" if len(weeks) > 1 else ""
        return [
            f"# {self.name.title()} exam{subtitle}",
            f"Distributed systems{period}. Paper {code:04}, version {__version__}.",
            f"**{self.size()}.**",
        ]

    def _rows(self) -> list[tuple[int, str, int, int]]:
        pairs = enumerate(zip(self.topics, self.questions, strict=True), 1)
        return [(number, topic.title, one.scheme.marks, one.scheme.minutes) for number, (topic, one) in pairs]

    def _overview(self) -> str:
        return table(["Question", "Topic", "Marks", "Minutes"], [*self._rows(), ("", "Total", *totals(self.questions))])

    def _headings(self) -> list[str]:
        return ["## {}. {} *{} marks, about {} minutes*".format(*row) for row in self._rows()]


def exams(seed: int, course: Course) -> list[Exam]:
    """Return the exams for which a course has enough topics. No question repeats the homework or the other exam."""
    seen: set[str] = set()
    result = []
    for name, topics in papers(course).items():
        asked = []
        for topic in topics:
            seen.update(question.text for question in questions(topic.sheet, seed))
            chance = Random(f"{name} {topic.title} {seed}")
            while (question := Question(*topic.kind.draw(chance), topic.kind.scheme)).text in seen:
                pass
            seen.add(question.text)
            asked.append(question)
        if asked:
            result.append(Exam(name, course.until(course.midterm_after) if name == MIDTERM else course, topics, asked))
    return result
