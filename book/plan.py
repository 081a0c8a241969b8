"""Derive the tables of the notes for teachers, from the edition's course or else from the twelve-week course.

A table in `book/teaching.md` has its headings, and one row such as ``| {weeks} |``, which stands for the derived rows.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from pathlib import Path

from book.course import Course, course_of, twelve_weeks, whole_book
from book.edition import CHAPTERS, ROOT, Edition, Page
from book.question_bank.topics import FINAL, MIDTERM, minutes_of, papers, sheets

PLACEHOLDER = re.compile(r"(?m)^\| *\{(weeks|lectures|exams|electives|topics)\} *\|.*\n")
NOTHING = "\N{EN DASH}"
Row = tuple[object, ...]


@dataclass(frozen=True)
class Plan:
    """A course, and the sources and translations of the language in which its tables are written."""

    course: Course
    root: Path
    said: dict[str, str]

    def weeks(self) -> Iterator[Row]:
        """Yield each week's pages, assignments and words."""
        exams = papers(self.course)
        exam_weeks = {MIDTERM: self.course.midterm_after, FINAL: self.course.weeks[-1].number}
        for week in self.course.weeks:
            tasks = [self._link(one.page, one.task) if one.page else self._say(one.task) for one in week.assignments]
            tasks += [self._say(f"{name} exam") for name in exams if exams[name] and exam_weeks[name] == week.number]
            yield week.number, self._links(week.pages), _lines(tasks), f"{max(round(week.words, -3), 1000):,}"

    def lectures(self) -> Iterator[Row]:
        """Yield each week's lectures and homework sheets."""
        homework, marked = sheets(self.course), self.course.main_lectures
        for week in self.course.weeks:
            given = [page for page in week.pages if (ROOT / "book/lectures" / page.path.name).exists()]
            lectures = (f"`{page.path.name}`{'&nbsp;†' if page.name in marked else ''}" for page in given)
            names = (f"`{page.name.removeprefix(CHAPTERS)}`" for page in week.pages if page.name in homework)
            yield week.number, _lines(lectures), _lines(names)

    def exams(self) -> Iterator[Row]:
        """Yield each exam's last week, and its numbers of questions, marks and minutes."""
        for name, topics in papers(self.course).items():
            last = self.course.midterm_after if name == MIDTERM else self.course.weeks[-1].number
            if topics:
                marks = sum(topic.kind.scheme.marks for topic in topics)
                yield self._say(f"{name} exam"), last, len(topics), marks, minutes_of(topics)

    def electives(self) -> Iterator[Row]:
        """Yield each elective, the week after which it can be read, and the other electives that it needs."""
        electives = {page.name: page for page in self.course.electives()}  # with their titles from the sidebar
        for page in sorted(electives.values(), key=lambda page: self.course.needs(page)[0]):
            week, others = self.course.needs(page)
            yield self._link(page), week or NOTHING, self._links(electives.get(other.name, other) for other in others)

    def topics(self) -> Iterator[Row]:
        """Yield each topic, and the chapters of other topics that it builds on."""
        book = whole_book(self.course.edition)
        topics = [part for part in book.parts if any(page.is_index for page in part.pages)]
        for part in topics:
            needed = {other.name for page in part.pages for other in book.prerequisites(page)}
            borrowed = (page for other in topics if other != part for page in other.pages if page.name in needed)
            yield self._say(str(part.caption)), self._links(borrowed)

    def _say(self, text: str) -> str:
        """Return plain text in the plan's language, escaped for Markdown."""
        return _escaped(self.said.get(text, text))

    def _link(self, page: Page, text: str | None = None) -> str:
        """Return a link to a page, with a given text or else its short title."""
        title = page.listed_title and self.said.get(page.listed_title, page.listed_title)
        shown = replace(page, path=self.root / page.file, listed_title=title)
        return f"[{self._say(text) if text else _escaped(shown.short_title)}](<../{page.file}>)"

    def _links(self, pages: Iterable[Page]) -> str:
        return _lines(map(self._link, pages))


def _escaped(text: str) -> str:
    return re.sub(r"[!-/:-@\[-`{-~]", lambda mark: f"&#{ord(mark[0])};", " ".join(text.split()))


def _lines(texts: Iterable[str]) -> str:
    return "<br>".join(texts) or NOTHING


def with_plan(text: str, edition: Edition, root: Path = ROOT, said: dict[str, str] | None = None) -> str:
    """Return the notes with the rows of their tables. `edition` is in English, and `root` has the pages to name."""
    course = course_of(edition)
    plan = Plan(course if course.weeks else twelve_weeks(edition), root, said or {})

    def rows(found: re.Match[str]) -> str:
        derived = [*getattr(plan, found[1])()] or [(NOTHING,)]
        return "".join(f"| {' | '.join(map(str, row))} |\n" for row in derived)

    return PLACEHOLDER.sub(rows, text)
