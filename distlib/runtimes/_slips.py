"""Find the line of the reader's code that is behind an error or a failed check.

A slip such as a missing comma surfaces later, in whatever uses the result, and by then its line is in no traceback. So
we repeat the call that failed, and check each result where it is returned. The slips that leave no sign in a result,
we find by reading the functions. All this happens only after a failure, and no code is changed for it, so it can
neither slow a search nor affect a proof.
"""

from __future__ import annotations

import ast
import linecache
import re
import sys
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import redirect_stdout, suppress
from dis import opname
from inspect import isfunction, ismethod
from io import StringIO
from traceback import FrameSummary, walk_tb
from types import FrameType
from typing import Any, NamedTuple, TypeAlias

from distlib._library import in_library
from distlib.node import Effect, Message, Node
from distlib.runtimes._misspellings import _subclasses
from distlib.runtimes._source import _parse
from distlib.runtimes.validation import _is_in_a_cell, require_step

Place: TypeAlias = tuple[str, int | None]
"""A file name and a line number."""
NO_RETURN = "`{}` can reach its end without returning a value. Is a `return` missing?"


class Slip(NamedTuple):
    """A line of one of the reader's functions. A `complaint` takes the place of the error, and `advice` follows it."""

    function: str
    file: str
    number: int
    advice: str = ""
    complaint: str = ""

    @property
    def line(self) -> str:
        """The line as an error quotes it."""
        return f"Line {self.number}: {linecache.getline(self.file, self.number).strip()}"


class ReadersCode:
    """All the functions in the files `cells`, and those that are `edited`, which maps their names to their files."""

    def __init__(self, cells: Iterable[str], edited: Mapping[str, str]) -> None:
        self._trees: dict[Slip, ast.FunctionDef] = {}
        self._lines: dict[Place, Slip] = {}
        for file, is_whole in (dict.fromkeys(edited.values(), False) | dict.fromkeys(cells, True)).items():
            for tree, owner, _ in _parse("".join(linecache.getlines(file)))[0]:
                name = f"{owner}.{getattr(tree, 'name', '')}".removeprefix("_.")
                if isinstance(tree, ast.FunctionDef) and (is_whole or name in edited):
                    self._trees[Slip(name, file, tree.lineno)] = tree
                    numbers = range(tree.lineno, (tree.end_lineno or 0) + 1)
                    self._lines |= {(file, number): Slip(name, file, number) for number in numbers}

    def behind(self, error: BaseException, repeat: Callable[[], object] = tuple) -> Slip | None:
        """Return the likeliest cause of an error. `repeat` raises it again, unless it came from a search."""
        return next(self._suspects(error, vars(error).get("_call", repeat)), None) if self._trees else None

    def annotated(self, text: str) -> str:
        """Add a slip that shows in the code alone to the text of a failure, which needn't be an error."""
        slip = next(self._evident(), None)
        return f"{text}\n{slip.line}\n{slip.advice}".lstrip() if slip and slip.line not in text else text

    def _suspects(self, error: BaseException, repeat: Callable[[], object]) -> Iterator[Slip]:
        returns = _Watch(self._lines, error).returns_in(repeat)
        yield from (each.slip for each in returns if each.slip.complaint)
        for function, tree in self._trees.items():
            for name, number in _uncalled_messages(tree):
                if re.search(rf"(class|type object) '?([\w.]+\.)?{name}\b", str(error)):
                    yield function._replace(number=number, complaint=f"TypeError: {_is_a_class(name)}")
        if re.search(r"got None\b|NoneType", str(error)):
            yield from self._without_return(ast.Expr)
            yield from self._without_return(ast.stmt)
        places = [(frame.f_code.co_filename, number) for frame, number in walk_tb(error.__traceback__)]
        is_unpacking = returns and returns[-1].receiver in places[-1:] and re.search("unpack|iterable", str(error))
        if not is_unpacking:
            yield from (self._lines[place] for place in reversed(places) if place in self._lines)
        yield from (each for each, tree in self._trees.items() if re.match(rf"(\S+\.)?{tree.name}\(\) ", str(error)))
        # An error in the same cell has a line of its own, unless that line was taking the result apart.
        if returns and ((slip := returns[-1].slip).file not in dict(places[-1:]) or is_unpacking):
            advice = f"The error arose after `{slip.function}` had returned here. Is that what its caller expects?"
            yield slip._replace(advice=slip.advice or advice)

    def _evident(self) -> Iterator[Slip]:
        yield from self._without_return(ast.Expr)
        for function, tree in self._trees.items():
            for part in ast.walk(tree):
                match part:
                    case ast.Expr(ast.Tuple() | ast.Name() | ast.Attribute() | ast.Compare(), lineno=number):
                        advice = "This line's value is never used. Is a `return` missing?"
                        yield function._replace(number=number, advice=advice)
                    case ast.Call(ast.Name("Send")):
                        for name, number in _uncalled_messages(part):
                            yield function._replace(number=number, advice=_is_a_class(name))

    def _without_return(self, kind: type[ast.stmt]) -> Iterator[Slip]:
        """Yield the statements of this kind that end a function, unless it isn't meant to return anything."""
        for function, tree in self._trees.items():
            is_generator = any(isinstance(part, ast.Yield | ast.YieldFrom) for part in ast.walk(tree))
            statement = re.compile(rf"\s*([\w.]+\.)?{tree.name}\(.*\)\s*$")
            is_procedure = tree.name.startswith("__") or any(map(statement.match, linecache.getlines(function.file)))
            for last in () if is_generator or is_procedure else _endings(tree.body[-1]):
                if isinstance(last, kind):
                    yield function._replace(number=last.lineno, advice=NO_RETURN.format(tree.name))


class _Return(NamedTuple):
    slip: Slip
    value: Any
    receiver: Place


class _Watch:
    """Checks what the reader's functions return, and the results of the handlers that call them."""

    def __init__(self, lines: Mapping[Place, Slip], error: BaseException) -> None:
        self._lines, self._error = lines, f"{type(error).__name__}: {error}"
        self._latest: deque[_Return] = deque(maxlen=100)  # in the step that is being computed
        self._failed: list[_Return] = []  # in the last step that raised an error
        self._made: dict[int, Slip] = {}  # the lines that built this step's messages and effects, by their ids
        frames = [frame for frame, _ in walk_tb(error.__traceback__)][-1:]
        local = {name: value for frame in frames if _is_runtime(frame) for name, value in frame.f_locals.items()}
        self._refused = [local[name] for name in ("effect", "target") if name in local]  # if that is the error

    def returns_in(self, call: Callable[[], object]) -> list[_Return]:
        """Make a call, and return what led up to its error, or to the first result that no runtime would accept."""
        earlier = sys.getprofile()
        sys.setprofile(self._record)
        try:
            with suppress(Exception, SystemExit), redirect_stdout(StringIO()):
                call()
                return []
        finally:
            sys.setprofile(earlier)
        return [*self._latest] or self._failed

    def _record(self, frame: FrameType, event: str, value: Any) -> None:
        if event != "return" or not (caller := frame.f_back):
            return
        code, receiver = frame.f_code, (caller.f_code.co_filename, caller.f_lineno)
        if not opname[code.co_code[frame.f_lasti]].startswith("RETURN"):  # It has raised an error, or yielded.
            self._failed = [*self._latest] or self._failed
        elif code.co_name == "__init__" and receiver in self._lines:
            self._made[id(frame.f_locals.get("self"))] = self._lines[receiver]
        elif not code.co_name.startswith("<"):
            if slip := self._lines.get((code.co_filename, frame.f_lineno)):
                self._latest.append(_Return(self._origin(slip, value), value, receiver))
            if self._latest and code.co_name.startswith("on_") and isinstance(frame.f_locals.get("self"), Node):
                self._check(code.co_qualname, value)
                if _is_runtime(caller):
                    self._latest.clear()
                    self._made.clear()

    def _origin(self, slip: Slip, value: Any) -> Slip:
        """Return the line that is responsible for a value, which this line may only pass on."""
        if value is None and "return" not in slip.line:
            return slip._replace(advice=NO_RETURN.format(slip.function.rpartition(".")[2]))
        if self._latest and self._latest[-1].value is value:
            return self._latest[-1].slip
        return slip._replace(complaint=_complaint(slip.function, value))

    def _check(self, handler: str, step: Any) -> None:
        """End the call if a runtime would refuse a handler's result."""
        slip, value, receiver = self._latest[-1]
        complaint = _refusal(name := slip.function if value is step else handler, step)
        for each in () if complaint else step[1]:
            if not isinstance(each, Effect):
                complaint = f"TypeError: {name} returned {each!r}, which is not an effect"
            elif getattr(each, "target", each) in self._refused:
                complaint = self._error
            if complaint:
                slip = self._made.get(id(each), slip)
                break
        if complaint:
            self._latest.append(_Return(slip._replace(complaint=complaint), step, receiver))
            raise SystemExit


def cells_of(*values: Any) -> list[str]:
    """Return the file names of the cells that define any functions or classes among these values."""
    members = (each for value in values for each in (vars(value).values() if isinstance(value, type) else [value]))
    codes = (each.__code__ for each in members if isfunction(each))
    return [
        code.co_filename for code in codes if _is_in_a_cell(FrameSummary(code.co_filename, code.co_firstlineno, ""))
    ]


def _is_runtime(frame: FrameType) -> bool:
    return in_library(frame.f_globals.get("__name__"), "runtimes", "analysis")


def _complaint(function: str, value: Any) -> str:
    """Say what is wrong with a result, if its form shows that, whatever the function is for."""
    match value:
        case (Node(), effect) if isinstance(effect, Effect):
            return _refusal(function, value)
        case _ if ismethod(value):
            return f"TypeError: `{value.__name__}` is a method. Add parentheses to call it: `{value.__name__}(…)`"
    return ""


def _refusal(function: str, step: Any) -> str:
    """Say why a result isn't a node and its effects, or return "" if it is."""
    try:
        require_step(function, step)
    except TypeError as error:
        return f"TypeError: {error}"
    return ""


def _is_a_class(name: str) -> str:
    return f"`{name}` is a class. Add parentheses to create a message: `{name}(…)`"


def _uncalled_messages(tree: ast.AST) -> Iterator[tuple[str, int]]:
    """Yield the name and the line of each message class that some code passes on as if it were a message."""
    names = {each.__name__ for each in _subclasses(Message)}
    for part in ast.walk(tree):
        match part:
            case ast.Call(function, values) if not re.search("isinstance|in_flight_of", ast.unparse(function)):
                pass
            case ast.Assign(value=value) | ast.Return(ast.expr() as value):
                values = [value]
            case ast.IfExp(_, first, second):
                values = [first, second]
            case _:
                continue
        for value in values:
            if (name := getattr(value, "id", getattr(value, "attr", ""))) in names:
                yield name, value.lineno


def _endings(last: ast.stmt) -> Iterator[ast.stmt]:
    """Yield the statements after which a block with this last statement ends, without a `return` or an error."""
    match last:
        case ast.Return() | ast.Raise() | ast.While(test=ast.Constant(True)):
            return
        case ast.If(body=body, orelse=otherwise):
            blocks, is_complete = [body, otherwise], bool(otherwise)
        case ast.With(body=body):
            blocks, is_complete = [body], True
        case ast.Try(body=body, handlers=handlers, orelse=otherwise):
            blocks, is_complete = [otherwise or body, *(each.body for each in handlers)], True
        case ast.Match(cases=cases):
            blocks, is_complete = [each.body for each in cases], ast.unparse(cases[-1].pattern).isidentifier()
        case _:
            blocks, is_complete = [], False
    for block in filter(None, blocks):
        yield from _endings(block[-1])
    if not is_complete:
        yield last
