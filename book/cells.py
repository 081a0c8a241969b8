"""Run the reader's code in a page of the book.

Python in the browser has only the standard library and this package. A page can therefore model-check protocols, check
histories, draw runs and simulate with constant message delays. Code that needs numpy runs only in a notebook, and the
page tells the reader so. A page calls :func:`answer` and then :func:`look_back` to run a cell.

Through `distlib._cells.hooks`, this module caps the size of a search and keeps its latest result.
"""

from __future__ import annotations

import ast
import json
import linecache
import re
import signal
import sys
from collections.abc import Callable, Mapping, Sequence
from contextlib import redirect_stdout, suppress
from contextvars import ContextVar
from importlib import import_module, resources
from importlib.machinery import ModuleSpec
from io import StringIO
from operator import itemgetter
from random import Random
from traceback import extract_tb
from types import ModuleType
from typing import Any

from book.kernel.needs import statements, used
from book.translation import in_its_language, words_of
from distlib._cells import hooks, listings
from distlib._cells.answer.answer import shortened
from distlib._cells.answer.time_limit import OutOfTime, time_limit
from distlib.analysis.explore import OwnExploration, about
from distlib.figures.figure import Shown, show, taken
from distlib.figures.spacetime import spacetime
from distlib.figures.svg import escape
from distlib.runtimes._mistakes import _character_advice, _explained
from distlib.runtimes._slips import ReadersCode
from distlib.runtimes.explorer import exploration

FILE, ABOVE = "your code", "the cells above"
MISSING = {"IPython", "cloudpickle", "ipywidgets", "matplotlib", "networkx", "numpy", "pygments", "scipy"}
MISSING |= {"pandas", "tqdm", "distlib.runtimes.sockets", "distlib.systems"}
"""The packages that are unavailable in the browser."""

_CONTEXT = itemgetter("before", "source", "after")
KEEP_THE_NAME = "Keep the name `{}`, because that is what the check runs."
ENDLESS = "The cell was stopped, because this line kept running. Is it in a loop that never ends?"
_ERROR = '<span class="ds-answer-error"></span>'

MOST_STATES = 50_000
TAUGHT = """
from dataclasses import dataclass, replace
from distlib import explore, simulate, spacetime
from distlib.node import *
"""
"""The imports available in every cell, whether or not its chapter includes them."""

last: list[exploration.Exploration] = []
"""The most recent exploration, if there is one."""
is_to_be_played = ContextVar("is_to_be_played", default=False)
"""Whether the cell is being run only to capture its arguments to `explore`."""


class Played(BaseException):
    """Carries a cell's arguments to `explore`. It derives from BaseException so that the cell doesn't catch it."""

    def __init__(self, nodes: Any, options: dict[str, Any]) -> None:
        self.nodes, self.options = nodes, options


class OnlyInNotebooksError(Exception):
    """The code needs a package that is unavailable in the browser."""


class StandIn(ModuleType):
    """A stub for an unavailable package or one of its attributes. It can be imported, but calling it raises."""

    def __getattr__(self, name: str) -> StandIn:
        if name.startswith("__"):
            raise AttributeError(name)
        return StandIn(f"{self.__name__}.{name}")

    def __call__(self, *arguments: object, **named: object) -> None:
        raise OnlyInNotebooksError(self.__name__)

    def __getitem__(self, parameters: object) -> StandIn:  # this and __or__ support type annotations
        return self

    def __or__(self, other: object) -> StandIn:
        return self

    __ror__ = __or__


class StandIns:
    """An import finder and loader that supplies stubs for the unavailable packages."""

    def find_spec(self, name: str, path: Sequence[str] | None, target: object = None) -> ModuleSpec | None:
        """Return a module spec for `name` if it belongs to one of the unavailable packages."""
        missing = any(name == package or name.startswith(f"{package}.") for package in MISSING)
        return ModuleSpec(name, self, is_package=True) if missing else None  # type: ignore[arg-type]

    def create_module(self, spec: ModuleSpec) -> ModuleType:
        """Return the stub module."""
        return StandIn(spec.name)

    def exec_module(self, module: ModuleType) -> None:
        """Do nothing, since a stub has no code to execute."""


def explore(*arguments: Any, **named: Any) -> exploration.Exploration:
    """Run the model checker with the browser's state limit, and record the result."""
    nodes = arguments[0] if arguments else named.pop("nodes")
    if is_to_be_played.get():
        raise Played(nodes, named)
    named["max_states"] = min(named.get("max_states", MOST_STATES), MOST_STATES)
    found = exploration.explore(nodes, **named)
    last[:] = [about(found, nodes, named)]
    return found


def _fractions_without_numpy(seed: int, *key: str) -> Callable[[], float]:
    return Random(repr((seed, key))).random


def prepare() -> None:
    """Configure this interpreter for the browser. Call this before importing anything else from the package."""
    sys.meta_path.append(StandIns())
    hooks.EXPLORE.install(explore)
    hooks.RANDOM_FRACTIONS.install(_fractions_without_numpy)
    if sys.platform == "emscripten":
        hooks.ALARM.install(lambda seconds: import_module("js").signalAfter(int(signal.SIGPROF), seconds))
    exec(TAUGHT, {})


def _pages() -> Any:
    return json.loads(resources.files("distlib").joinpath("cells.json").read_text(encoding="utf-8"))


def rehearse() -> None:
    """Run a typical cell once, so that the memory snapshot that pages start from has everything loaded."""
    pages = _pages()
    for cell in (cell for cells in pages.values() for cell in cells):
        for line in ast.parse(cell["before"]).body:
            if isinstance(line, ast.Import | ast.ImportFrom):
                with suppress(ImportError):  # The page will report that when the cell runs.
                    exec(ast.unparse(line), {})
    if page := next((page for page, cells in pages.items() if "explore(" in cells[0]["source"]), None):
        with hooks.ALARM.replaced_by(lambda seconds: None):  # A snapshot can't refer to the page's JavaScript.
            answer(pages[page][0]["source"], page, 0)
    last.clear()
    words_of.cache_clear()


@in_its_language
def answer(code: str, page: str, number: int) -> str:
    """Run the reader's code in place of a cell, and return the output as HTML.

    Parameters
    ----------
    code
        The current contents of the cell.
    page, number
        The chapter, such as "transactions/two_phase_commit", and the zero-based index among its editable cells.
    """
    above, original, after = _CONTEXT(_pages()[page][number])
    listings.enforce({})  # An edited listing counts only for the code that it came with.
    linecache.cache[FILE] = len(code), None, code.splitlines(keepends=True), FILE  # so that errors quote the line
    reader = sys.modules["reader"] = ModuleType("reader")  # dataclasses look up the module that defines them
    before = TAUGHT + above
    linecache.cache[ABOVE] = len(before), None, before.splitlines(keepends=True), ABOVE  # so that it can be shown
    vars(reader).update(display=_display, input=_input)
    with taken():  # The cells above have shown their figures already.
        exec(compile(before, ABOVE, "exec"), vars(reader))
    last.clear()
    printed = StringIO()
    parts: list[str] = []
    note = ""
    with redirect_stdout(printed), taken() as displayed:
        try:
            try:
                with time_limit(only_in=FILE):
                    parts += run(code, vars(reader))
            except OnlyInNotebooksError as error:
                instead = " The model checker explored every interleaving instead:" if after else ""
                lines = [frame.lineno for frame in extract_tb(error.__traceback__) if frame.filename == FILE]
                note = f"<p>Line {lines[-1]} can only run in the notebook.{instead}</p>"
            if missing := _defined_by(original) & used(after) - _defined_by(code):
                note, after = "", ""
                parts.append(_refusal(KEEP_THE_NAME.format(min(missing))))
            with time_limit(only_in=FILE):
                parts += run(after, vars(reader), file="what tries it")
        except OutOfTime as error:
            own = [frame for frame in extract_tb(error.__traceback__) if frame.filename == FILE]
            parts.append(_refusal("".join(f"Line {frame.lineno}: {frame.line}\n" for frame in own[-1:]) + ENDLESS))
        except (Exception, SystemExit) as error:
            parts.append(_error(error, FILE))
    parts[:0] = [figure.html for figure in displayed]
    drawn, said = picture(), printed.getvalue()
    if said.rstrip():
        parts.insert(0, _printed(said.rstrip()))
    return "".join([note, *parts, drawn, _game_mark()])


def _defined_by(code: str) -> set[str]:
    return {name for statement in statements([code]) for name in statement.changes}


def _refusal(text: str) -> str:
    return f"<pre>{escape(text)}</pre>{_ERROR}"


def _game_mark() -> str:
    """Return the element that tells the page to offer a game, if the last exploration can be played."""
    is_playable = last and not hasattr(last[0], "timing")  # a game ignores time
    return '<span class="ds-explored"></span>' if is_playable else ""


@in_its_language
def look_back() -> str:
    """Return an HTML report of the parts of the reader's protocol that the last exploration's claims don't need."""
    spare = last[0].spare if last and isinstance(last[0], OwnExploration) else ""
    return f"<pre>{escape(spare)}</pre>" if spare else ""


def picture() -> str:
    """Draw the shortest counterexample from the last exploration, or return an empty string if there is none."""
    for found in last:
        runs = {f"“{name}” fails here.": trace for name, trace in found.violations.items()}
        runs |= {f"From here on, “{name}” is out of reach.": trace for name, trace in found.stuck.items()}
        for caption, trace in runs.items():
            with suppress(Exception):  # The trace may be empty or too long, and an edit can put anything into it.
                return spacetime(trace, caption).html
    return ""


def run(code: str, names: dict[str, Any], file: str = FILE) -> list[str]:
    """Run code like a notebook cell, displaying its final expression. If that is a figure, return its HTML."""
    linecache.cache[file] = len(code), None, code.splitlines(keepends=True), file  # A search reads the source.
    tree = ast.parse(code, file)
    ending = tree.body.pop() if tree.body and isinstance(tree.body[-1], ast.Expr) else None
    exec(compile(tree, file, "exec"), names)
    value = eval(compile(ast.Expression(ending.value), file, "eval"), names) if isinstance(ending, ast.Expr) else None
    if isinstance(value, Shown):
        return [value.html]
    if value is not None:
        print(value)
    return []


def _display(*values: object) -> None:
    """Stand in for the function that IPython gives every notebook."""
    for value in values:
        if isinstance(value, Shown):
            show(value)
        else:
            print(value)


def _input(prompt: object = "") -> str:
    """Stand in for the built-in function, which has no terminal to read from."""
    raise RuntimeError("A cell in the page can't ask for input. Write the value in the code instead.")


def _error(error: Any, file: str, edited: Mapping[str, str] | None = None) -> str:
    """Format an error in the code that was compiled under the name `file`, or in the `edited` functions above it."""
    if isinstance(error, listings.ListingError):  # Its traceback ends at the listing's mark, which is never at fault.
        return _refusal(str(error))
    said, line, steps = _explained(error, ReadersCode([file], edited or {}).behind(error), file)
    if isinstance(error, SyntaxError) and error.filename == file and error.lineno:
        said, line = f"{type(error).__name__}: {error.msg}\n{_character_advice(error)}".rstrip(), _with_caret(error)
    text = shortened("\n".join(filter(None, (line, said))))
    return f"<pre>{escape(text)}</pre>{_folded(steps)}{_ERROR}"


def _with_caret(error: SyntaxError) -> str:
    """Quote the line of a syntax error, with a caret under the place where the parser stopped."""
    written = linecache.getline(error.filename or FILE, error.lineno or 0).rstrip()
    quoted = f"Line {error.lineno}: {written.lstrip()}"
    column = len(quoted) - len(written) + (error.offset or 0)
    return f"{quoted}\n{'^':>{column}}" if error.offset and error.offset > 0 and column > 0 else quoted


def _folded(steps: str) -> str:
    """Return a trace as a collapsed HTML element, or an empty string if there is no trace."""
    summary = "<summary>Steps leading to the error</summary>"
    return f"<details>{summary}<pre>{escape(shortened(steps))}</pre></details>" if steps else ""


def _printed(text: str) -> str:
    """Format printed output as HTML. An exercise's verdict is marked for the page to style, and its trace is folded."""
    mark, steps = _verdict_mark(text), ""
    if "wrong" in mark:
        text, _, steps = text.partition("\nafter these steps:\n")
    return f"<pre>{escape(shortened(text))}</pre>{_folded(steps)}{mark}"


def _verdict_mark(text: str) -> str:
    """Return the element by which the page styles an exercise's verdict, if the printed text contains one."""
    if re.search(r"^Not yet\.", text, re.MULTILINE):
        return '<span class="ds-answer-wrong"></span>'
    return '<span class="ds-answer-right"></span>' if re.search(r"^Right[:.]", text, re.MULTILINE) else ""
