"""Follow each constant container through the source of the user's functions, and accept it only if every use reads it.

We follow it through variables, parameters and results, whichever branches would run, because a store that an earlier
call has filled looks constant to a search. An attribute goes by its name, whichever object has it.

A container that goes anywhere else, such as into a handler's own list, is *lost*. Any parameter, attribute, member or
unknown result may then be that container, so we follow all of those too.
"""

from __future__ import annotations

import ast
from collections import deque
from logging import Logger
from typing import Any

from distlib.runtimes._values_only import refusals
from distlib.runtimes._values_only.body import Body
from distlib.runtimes._values_only.bytecode import function_in
from distlib.runtimes._values_only.marks import MEMBER, RESULT, Key, Mark
from distlib.runtimes._values_only.packages import (
    LOGGING,
    LOOPING,
    MEASURING,
    METHODS,
    READS,
    is_from_a_library,
    may_change_arguments,
    name_of,
)
from distlib.runtimes._values_only.reach import CONSTRUCTORS, Reach

LONGEST_PATH = 10
_COMPARISONS = {"__contains__", "__eq__", "__ge__", "__getitem__", "__gt__", "__le__", "__lt__", "__ne__"}
_IN_PLACE = {ast.Add: "add", ast.Sub: "sub", ast.Mult: "mul", ast.BitOr: "or", ast.BitAnd: "and", ast.BitXor: "xor"}
_LOGGER = Logger("a sample, because a logger's attributes are on the instance")


class Flow:
    """Adds a refusal to a reach for each use of a constant that isn't known to be a read."""

    def __init__(self, reach: Reach) -> None:
        self._reach = reach
        functions = reach.functions if reach.constants else {}
        self._bodies = {function: Body(function, site, reach) for function, site in functions.items()}
        self._seen: set[Any] = set()
        self._todo: deque[tuple[Body, ast.AST, Mark]] = deque()
        members = [(name, each) for name, group in reach.attributes.items() for each in group.values()]
        self._operators = {
            self._bodies[function]: name
            for name, member in members
            if name.startswith("__") and name not in (*CONSTRUCTORS, "__wrapped__")
            if (function := function_in(member)) in self._bodies
        }
        passed = [*reach.held.values(), *(each for _, each in members)]
        passed += [each for body in self._bodies.values() for each in body.passed_around()]
        tools = {name_of(each)[1] for each in passed}.union(*(body.tools() for body in self._bodies.values()))
        self._has_writer = "methodcaller" in tools or any(map(may_change_arguments, passed))
        """Whether a function such as `heappush` is passed around, and so may be called with whatever is lost."""
        self._unnamed = {*reach.held}
        """The ids of the objects that the code may get hold of without naming them."""
        if tools & {"attrgetter", "getattr", "methodcaller", "MatchClass"} or "__getattribute__" in reach.mentions:
            self._unnamed |= {id(function_in(each) or each) for _, each in members}
        if tools & {"locals", "slice", "ClassDef"}:
            self._unnamed |= reach.constants.keys()

    def check(self) -> None:
        """Follow all the constants."""
        for (site, name, value, *_), places in self._reach.constants.values():
            for kind, path in sorted(places, key=repr):
                self._spread(value, Mark(kind, path, name, site))
        while self._todo:
            self._follow(*self._todo.popleft())

    def _add(self, body: Body, node: ast.AST, mark: Mark) -> None:
        """Note that an expression may have this mark."""
        if len(mark.path) > LONGEST_PATH:
            self._lose(mark)
        elif (body, node, mark) not in self._seen:
            self._seen.add((body, node, mark))
            self._todo.append((body, node, mark))

    def _spread(self, value: Any, mark: Mark) -> None:
        """Give a mark to every expression that names a constant or a function."""
        for body in self._bodies.values():
            for node in body.references.get(id(value), ()):
                origin = mark._replace(site=body.at(node), written=ast.unparse(node))
                self._add(body, node, mark if mark.written else origin)
                if mark.kind is not Logger:  # Many functions, such as `sorted`, compare what they are given.
                    self._offer(origin._replace(path=()), is_comparison=True)
        if id(value) in self._unnamed:
            self._lose(mark)

    def _bind(self, body: Body, name: str, mark: Mark, binder: ast.AST | None = None) -> None:
        for node in body.uses_of(name, binder):
            self._add(body, node, mark)

    def _offer(self, mark: Mark, *, is_comparison: bool) -> None:
        """Pass an operand to the methods with which the user's classes define operators."""
        for method, name in self._operators.items():
            if (name in _COMPARISONS) == is_comparison:
                for parameter in method.parameters[1:]:
                    self._bind(method, parameter, mark)
                if method.rest:
                    self._bind(method, method.rest, mark.within(MEMBER))

    def _lose(self, mark: Mark) -> None:
        is_returned, mark = RESULT in mark.path, mark._replace(path=(), is_lost=True)
        if (mark, is_returned) not in self._seen:
            self._seen.add((mark, is_returned))
            if self._has_writer:
                self._refuse(mark)
            for body in self._bodies.values():
                for node in body.unknowns(is_returned=is_returned):
                    self._add(body, node, mark)

    def _refuse(self, mark: Mark, changer: refusals.Site | None = None) -> None:
        """Refuse a constant that the code at `changer` changes, or else that gets to code which might."""
        if mark.kind is Logger:
            self._reach.refusals.add(changer or mark.site, refusals.misuses_logger(mark.name))
        elif changer and not mark.is_lost:
            self._reach.refusals.add(changer, refusals.changes(mark.name, mark.kind))
        else:
            self._reach.refusals.add(mark.site, refusals.passes_on(mark.name, mark.written or mark.name))

    def _use(self, body: Body, node: ast.AST, mark: Mark, attribute: str) -> None:
        """Refuse a shared object if it has this attribute, unless that only reads."""
        sample = _LOGGER if mark.kind is Logger else mark.kind
        if not mark.path and hasattr(sample, attribute) and attribute not in READS:
            self._refuse(mark, body.at(node))

    def _follow(self, body: Body, node: Any, mark: Mark) -> None:
        """Deal with the use of an expression that has a mark. A use that isn't listed here loses it."""
        match parent := body.parents.get(node):
            case None:
                self._reach.refusals.add(body.site, refusals.cannot_be_read(mark.name))
            case ast.Compare() | ast.UnaryOp() | ast.FormattedValue() | ast.Expr():
                pass
            case ast.If(test) | ast.IfExp(test) | ast.While(test) | ast.Assert(test) if node is test:
                pass
            case ast.BoolOp() | ast.IfExp():
                self._add(body, parent, mark)
            case ast.BinOp():
                self._offer(mark._replace(path=()), is_comparison=False)
                self._copy(body, parent, mark)
            case ast.Subscript(owner, index, ast.Load()) if node is owner:
                self._item(body, parent, mark, index)
            case ast.Subscript(owner, index) if node is owner:
                self._use(body, parent, mark, "__setitem__")
                if isinstance(body.parents[parent], ast.AugAssign):
                    self._item(body, parent, mark, index)
            case ast.Attribute():
                self._attribute(body, parent, mark)
            case ast.Call(callee) if node is callee:
                if mark.step == RESULT:
                    self._add(body, parent, mark.part)
            case ast.Call(_, arguments):
                self._argument(body, parent, mark, None if _has_star(arguments) else arguments.index(node))
            case ast.keyword(None):
                self._lose_parts(mark)
            case ast.keyword(name) if isinstance(call := body.parents[parent], ast.Call):
                self._argument(body, call, mark, name)
            case _:
                self._follow_move(body, parent, node, mark)

    def _follow_move(self, body: Body, parent: ast.AST, node: Any, mark: Mark) -> None:
        """Deal with a use that puts a value, or its members, somewhere else."""
        match parent:
            case ast.Assign(targets):
                for target in targets:
                    self._assign(body, target, mark)
            case ast.AnnAssign(target):
                self._assign(body, target, mark)
            case ast.NamedExpr(target):
                self._assign(body, target, mark)
                self._add(body, parent, mark)
            case ast.AugAssign(target, operator, operand) if node is target:
                is_count = isinstance(operand, ast.Constant) and type(operand.value) is int
                if not is_count or isinstance(operator, ast.Mult):
                    self._use(body, parent, mark, f"__i{_IN_PLACE.get(type(operator))}__")
                self._lose_parts(mark)
            case ast.AugAssign():
                self._offer(mark._replace(path=()), is_comparison=False)
                self._lose_parts(mark)
            case ast.For(target, source) | ast.comprehension(target, source):
                if node is source and mark.is_member:
                    self._assign(body, target, mark.part)
            case ast.Starred():
                if mark.is_member:
                    self._add(body, parent, mark.part)
            case ast.Tuple(parts) if not _has_star(parts):
                self._add(body, parent, mark.within(parts.index(node)))
            case ast.Tuple() | ast.List() | ast.ListComp() | ast.GeneratorExp():
                self._add(body, parent, mark.within(MEMBER))
            case ast.Dict(keys, values) if node in values and keys[values.index(node)] is None:
                self._copy(body, parent, mark)
            case ast.Dict() | ast.DictComp():
                self._add(body, parent, mark.within(Key()))
            case ast.Lambda() | ast.Return() if body.function_around(node) is body.tree:
                if body in self._operators:
                    self._refuse(mark)
                self._spread(body.function, mark.within(RESULT))
            case ast.Lambda() | ast.Return():
                self._lose(mark.within(RESULT))
            case _:
                self._lose(mark)

    def _lose_parts(self, mark: Mark) -> None:
        if mark.path:
            self._lose(mark)

    def _copy(self, body: Body, node: ast.AST, mark: Mark) -> None:
        """Mark a shallow copy, in which the positions may have shifted."""
        if mark.path:
            self._add(body, node, mark.part.within(MEMBER) if mark.is_member else mark)

    def _assign(self, body: Body, target: ast.expr, mark: Mark) -> None:
        match target:
            case ast.Name(name):
                self._bind(body, name, mark, target)
            case ast.Tuple(parts) | ast.List(parts):
                for place, part in enumerate(parts if mark.is_member else ()):
                    if mark.step in (place, MEMBER) or _has_star(parts):
                        self._assign(body, part, mark.part)
            case _:
                self._lose(mark)

    def _item(self, body: Body, node: ast.AST, mark: Mark, index: ast.expr) -> None:
        key = index.value if isinstance(index, ast.Constant) else ...
        if isinstance(index, ast.Slice):
            self._copy(body, node, mark)
        elif mark.path and (key is ... or mark.step in (key, MEMBER, Key(key), Key())):
            self._add(body, node, mark.part)

    def _attribute(self, body: Body, node: ast.Attribute, mark: Mark) -> None:
        self._use(body, node, mark, node.attr)
        match node.attr, body.parents[node]:
            case "getChild", _:
                self._add(body, node, mark.within(RESULT))
            case "get", ast.Call(callee, [key, *_]) as call if callee is node:
                self._item(body, call, mark, key)
            case "items" | "values", _ if isinstance(mark.step, Key):
                self._add(body, node, mark.part.within(RESULT, MEMBER, *([1] if node.attr == "items" else [])))
            case "copy", _ if mark.path:
                self._add(body, node, mark.within(RESULT))
            case name, _ if name not in ("append", "count", "extend", "index", "keys", "remove", "update"):
                self._lose_parts(mark)

    def _argument(self, body: Body, call: ast.Call, mark: Mark, place: int | str | None) -> None:
        """Deal with an argument, whose place is a position, a keyword, or None if that isn't known."""
        callees = body.meanings(call.func)
        match None if body.certain(call.func) else call.func:
            case ast.Attribute(_, method) if method in (*LOGGING, "format", "join"):
                pass
            case ast.Attribute(_, method) if method in METHODS:
                if mark.path or place != 0 or method in ("append", "appendleft"):  # The others only loop over it.
                    self._lose(mark)
            case ast.Attribute() if not callees:
                self._refuse(mark)
            case ast.Attribute() | None:
                pass
            case _:
                self._lose(mark)
        for callee in callees:
            if (function := function_in(callee)) in self._bodies and not isinstance(callee, property):
                self._pass(body, call, mark, place, self._bodies[function])
            elif may_change_arguments(callee) and not (isinstance(place, int) and place):  # They change the first.
                self._refuse(mark)
            else:
                self._pass_to_library(body, call, mark, place, callee)

    def _pass(self, body: Body, call: ast.Call, mark: Mark, place: int | str | None, callee: Body) -> None:
        for parameter, steps in callee.parameters_at(place, call, body):
            if parameter:
                self._bind(callee, parameter, mark.within(*steps))
            else:
                self._lose(mark)

    def _pass_to_library(self, body: Body, call: ast.Call, mark: Mark, place: int | str | None, callee: Any) -> None:
        """Deal with an argument of a function or a class that doesn't change it, but may keep it or return it."""
        package, name = name_of(callee) if is_from_a_library(callee) else ("", "")
        is_alone = place == 0 and len(call.args) == 1
        if name in MEASURING or package in MEASURING:
            pass
        elif name in ("enumerate", "zip") and isinstance(place, int):
            if mark.is_member:
                self._add(body, call, mark.part.within(MEMBER, place if name == "zip" else 1))
        elif name in ("list", "max", "min", "reversed", "sorted", "tuple") and is_alone:
            if mark.is_member and (call.keywords or name in ("max", "min")):
                self._lose(mark)
            elif mark.is_member:
                self._copy(body, call, mark)
        elif name in ("copy", "dict") and is_alone and not mark.is_member:
            self._copy(body, call, mark)
        elif (place == 0 and name in LOOPING) or (isinstance(place, int) and name in ("chain", "map", "product")):
            self._lose_parts(mark)
        elif name == "type" and not mark.path:  # The class has the same methods.
            self._add(body, call, mark)
        elif name == "getattr" and place == 0 and not mark.path:
            match call.args:
                case [_, ast.Constant(str(attribute)), *_]:
                    self._use(body, call, mark, attribute)
                case _:
                    self._refuse(mark)
        else:
            self._lose(mark)


def _has_star(parts: list[ast.expr]) -> bool:
    return any(isinstance(part, ast.Starred) for part in parts)
