"""Run a chapter's `protocol-check` cells on the reader's edits, in the Python of a published page.

Theory of operation
-------------------
`live/protocol.js` sends the text of the chapter's cells, with and without the edits. We run the checks below the first
edit in the notebook's order, preceded by the edits and by the statements that either of them `needs`, and stop after
the first cell that fails. `distlib._cells.answer` explains the failure, as it does in a kernel.

Nothing is undone afterwards. The page starts an interpreter for each check and uses it for nothing else, so an edit
can't reach another cell or a later check, whatever it does and however the check ends.
"""

from __future__ import annotations

import ast
import json
import linecache
import re
import sys
from collections.abc import Sequence
from contextlib import redirect_stdout
from functools import partial
from io import StringIO
from itertools import groupby
from traceback import extract_tb
from types import CodeType, FrameType, ModuleType, SimpleNamespace
from typing import Any, NamedTuple

from book import cells as sandbox
from book.kernel.edits import books_code, changed_in, functions_of
from book.kernel.needs import Statement, code_of, needs, statements, used
from book.translation import in_its_language
from distlib import claims
from distlib._cells.answer.answer import Answer, shortened
from distlib._cells.answer.check import Check
from distlib._cells.answer.teller import LABEL, SENTENCES
from distlib._cells.answer.time_limit import OutOfTime
from distlib._cells.listings import ListingError, mark_of
from distlib.figures.figure import inline, taken
from distlib.figures.svg import escape

NOTICE = re.compile(r"Your edit of\s.*?\sis\s+in\s+force\.\n?", re.DOTALL)
"""Matches the sentence that the library adds to every verdict, which we say only once."""
MOST_OPEN_LINES = 10
"""A check that passes shows this many lines of its own output without a fold."""
NO_PROOF = "The check found no fault in your version, but a larger instance might have one."


class Cell(NamedTuple):
    """A code cell of the chapter, as the book prints it and as the reader has left it."""

    original: str
    code: str
    is_check: bool

    @property
    def is_listing(self) -> bool:
        """Whether the cell is a copy of the library's code."""
        return "@listing(" in self.original


@in_its_language
def answer(chapter: str, page: str) -> str:
    """Check a `chapter`, which is a JSON array of `Cell`s. Return JSON with the HTML and the cell that has an error."""
    session = Session([Cell(*cell) for cell in json.loads(chapter)])
    try:
        session.run()
    except (Exception, SystemExit, OutOfTime) as error:
        if not session.check.answer:  # The rest of a cell may assume that its claim holds.
            return json.dumps(session.report_error(error))
    return json.dumps([session.report(), None])


class Session:
    """One run of the checks, and what it has shown so far."""

    def __init__(self, cells: Sequence[Cell]) -> None:
        self.edited = [number for number, cell in enumerate(cells) if cell.code != cell.original]
        first = min(self.edited, default=0)
        self.cells = [cell._replace(is_check=cell.is_check and number >= first) for number, cell in enumerate(cells)]
        self.number = 0  # of the cell that is running
        self.ticks, self.printed, self.from_handlers = StringIO(), StringIO(), StringIO()
        self.passed: list[str] = []  # the HTML of each claim that holds
        self.figures: list[str] = []
        self.uncalled: set[tuple[str, str]] = set()
        """The file name of the cell and the name of each edited function that hasn't run yet."""
        notebook = sys.modules["__main__"] = ModuleType("__main__")
        self.names = vars(notebook)
        self.names.update(display=sandbox._display, input=sandbox._input)
        exec(sandbox.TAUGHT, self.names)
        self.check = Check(self.names, {})
        self._claim = claims.claim
        vars(claims).update(claim=self.claim, np=SCALAR_NUMPY, get_ipython=lambda: None)

    def run(self) -> None:
        """Run the edits and the checks, up to the end of the first cell in which a claim fails."""
        for number, cell in enumerate(self.cells):
            linecache.cache[_file(number)] = len(cell.code), None, cell.code.splitlines(keepends=True), _file(number)
        for number in self.edited:
            self.number, cell = number, self.cells[number]
            _require_valid(cell, _file(number))
            self.uncalled |= {(_file(number), name) for name in functions_of(cell.code) & {*changed_in(*cell[:2])}}
        _cross_off_calls(self.uncalled)
        for number, chosen in groupby(_plan(self.cells), lambda statement: statement.cell):
            self.number, cell = number, self.cells[number]
            versions = [self.cells[each][:2] for each in self.edited if each <= number]
            self.check = Check(self.names, self._changes(), partial(books_code, self.names, versions))
            self.check.printed = self.from_handlers
            with self.check.watching(is_limited=bool(self.edited)):
                if cell.is_check:
                    self._run_check(cell.code)
                else:
                    module = ast.Module([each.tree for each in chosen], [])
                    with redirect_stdout(StringIO()), taken():
                        exec(compile(module, _file(number), "exec", dont_inherit=True), self.names)
            if self.check.answer:
                return

    def _run_check(self, code: str) -> None:
        earlier, self.figures = self.figures, []
        with redirect_stdout(self.printed), taken() as shown:
            try:
                self.figures = sandbox.run(code, self.names, _file(self.number))
            finally:
                self.figures[:0] = [figure.html for figure in shown]
        self.figures[:0] = [] if self.check.answer else earlier

    def claim(self, what: str, **ways: Any) -> None:
        """Stand in for `distlib.claim`. The cell goes on after a failure, because it may draw the run that failed."""
        if self.check.answer:
            raise SystemExit  # It has gone on to something else.
        searches = [result for result in ways.values() if claims._is_search(result)]
        for way, result in ways.items():
            is_checklist = isinstance(result, list | tuple) and {*map(type, result)} == {bool}
            if is_checklist and (searches or [*ways] == ["checked"]):
                ways[way] = all(result)
        with redirect_stdout(self.ticks):
            self._claim(what, **ways)
        counts = [result for way, result in ways.items() if way in ("simulated", "checked") and type(result) is int]
        self.passed.append(inline(what) + "".join(f"<span>: {count:,}</span>" for count in counts[:1]))

    def report(self) -> str:
        """Return the answer as HTML."""
        if failure := self.check.answer:
            failure.figures, failure.printed = self.figures, self._all_printed()
            return failure.html + _mark("wrong")
        changes = self._changes()
        uncalled = [name for name, file in changes.items() if (file, name) in self.uncalled]
        doubts = [f"The check never calls `{name}`, so it says nothing about that edit." for name in uncalled]
        if doubts and len(doubts) == len(changes):
            return Answer("?", doubts).html
        verdict = (
            [NO_PROOF, f"Your edit of {', '.join(changes)} is in force."] if changes else ["The book's code passes."]
        )
        ticks = "".join(f"<li><b>✓</b> {passed}</li>" for passed in self.passed)
        figures = [f'<ul class="ds-ticks">{ticks}</ul>', *self.figures]
        printed = self._all_printed()
        if printed and not self.from_handlers.tell() and printed.count("\n") < MOST_OPEN_LINES:
            figures, printed = [*figures, _text(printed)], ""
        details = NOTICE.sub("", self.ticks.getvalue()).replace("\n  ", " ")  # The page wraps them to its own width.
        return Answer("?" if doubts else "✓", [*doubts, *verdict], details, printed=printed, figures=figures).html

    def report_error(self, error: BaseException) -> tuple[str, int | None]:
        """Return an error as HTML, and the number of the cell to look at, which is an edited one if possible."""
        numbers = {_file(number): number for number in range(len(self.cells))}
        visited = [numbers[each.filename] for each in extract_tb(error.__traceback__) if each.filename in numbers]
        suspects = [each for each in visited if each in self.edited] or [
            numbers[each] for each in self._changes().values()
        ]
        number = (suspects or visited or [self.number])[-1]
        if isinstance(error, ListingError):
            return sandbox._error(error, _file(self.number)), self.number
        if isinstance(error, sandbox.OnlyInNotebooksError):
            return _text(f"The browser's Python has no {error}, so this needs the notebook.") + _mark("error"), number
        if isinstance(error, SyntaxError) or not (answer := self.check.explain(error)):
            number = self.number if isinstance(error, SyntaxError) else number
            return sandbox._error(error, _file(number)), number
        answer.printed, number = self._all_printed(), numbers.get(answer.file, number)
        return (answer.html + _mark("error"), number) if answer.error else (answer.html + _mark("wrong"), None)

    def _all_printed(self) -> str:
        return NOTICE.sub("", self.printed.getvalue() + self.from_handlers.getvalue()).rstrip()

    def _changes(self) -> dict[str, str]:
        """Return the name of everything that the reader has changed in the cells that have run, with its file."""
        reached = [number for number in self.edited if number <= self.number]
        return {name: _file(number) for number in reached for name in changed_in(*self.cells[number][:2])}


# ---- What has to run -------------------------------------------------------------------------------------------------


def _plan(cells: Sequence[Cell]) -> list[Statement]:
    """Return the statements of the checks and of the edits, and those that they need, in order."""
    # The names in a listing are the library's, so `needs` mustn't look for them in the notebook.
    sources = [cell.original if cell.is_listing else cell.code for cell in cells]
    every, chosen = statements([cell.code for cell in cells]), []
    for number, cell in enumerate(cells):
        own = [each for each in every if each.cell == number]
        if cell.is_check:
            chosen += own + needs(sources[:number], f"{cell.code}\n{SENTENCES}, {LABEL}")
        elif cell.code != cell.original and cell.is_listing:
            marks = [ast.unparse(mark) for each in own if (mark := mark_of(each.tree))]
            chosen += own + needs(sources[:number], "\n".join([*marks, *used(cell.code) - used(cell.original)]))
        elif cell.code != cell.original:
            printed = {each.text for each in statements([cell.original])}
            changed = [each for each in own if each.text not in printed]
            chosen += changed + needs(sources[: number + 1], code_of(changed))
    places = {(each.cell, each.text) for each in chosen}
    return [each for each in every if (each.cell, each.text) in places]


def _require_valid(cell: Cell, file: str) -> None:
    """Raise an error if an edited cell can't be compiled, or no longer has one of its listings."""
    compile(cell.code, file, "exec", dont_inherit=True)
    if missing := _listed_in(cell.original) - _listed_in(cell.code):
        raise ListingError(sandbox.KEEP_THE_NAME.format(min(missing)))


def _listed_in(code: str) -> set[str]:
    return {getattr(each.tree, "name", "") for each in statements([code]) if mark_of(each.tree)}


def _cross_off_calls(functions: set[tuple[str, str]]) -> None:
    """Remove each of these functions from the set when it is first called."""

    def record(code: CodeType, offset: int = 0) -> object:
        functions.discard((code.co_filename, code.co_qualname))
        return monitoring and monitoring.DISABLE  # Later calls cost nothing.

    def trace(frame: FrameType, *_: object) -> None:
        record(frame.f_code)
        if not functions:
            sys.settrace(None)

    if monitoring := getattr(sys, "monitoring", None):
        monitoring.use_tool_id(monitoring.COVERAGE_ID, __name__)
        monitoring.register_callback(monitoring.COVERAGE_ID, monitoring.events.PY_START, record)
        monitoring.set_events(monitoring.COVERAGE_ID, monitoring.events.PY_START)
    else:  # Python 3.11 has only this slower way.
        sys.settrace(trace)


def _file(number: int) -> str:
    return f"cell {number}"


# ---- What a notebook would provide -----------------------------------------------------------------------------------


def _dimensions(result: object) -> int:
    if isinstance(result, list | tuple):
        raise sandbox.OnlyInNotebooksError("numpy")
    return 0


def _as_array(result: object) -> SimpleNamespace:
    return SimpleNamespace(dtype=type(result), ndim=_dimensions(result), all=lambda: bool(result))


SCALAR_NUMPY = SimpleNamespace(ndim=_dimensions, asarray=_as_array, all=bool, bool_=bool, number=float)
"""As much of numpy as `claim` uses if none of its results is a sequence of samples."""


def _text(text: str) -> str:
    return f"<pre>{escape(shortened(text.rstrip()))}</pre>"


def _mark(kind: str) -> str:
    return f'<span class="ds-answer-{kind}"></span>'
