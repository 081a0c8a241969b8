"""Make the sets that the user's code builds or finds for itself iterate in the order that is being tried.

Python has no hook for a set display or a comprehension. We therefore compile a *twin* of each function, in which every
expression that could hand a set to a loop passes through `ordered`, and give the function that code for a while.
A function without a source has no twin, and `ValuesOnly` refuses it if it may meet a set that it isn't given.
"""

from __future__ import annotations

import ast
from collections.abc import Container, Mapping
from copy import copy, deepcopy
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any, cast

from distlib.node import World
from distlib.runtimes._free_loops import RECEIVERS, elements_for, members_for
from distlib.runtimes._plain_loops import free_names, split_plain
from distlib.runtimes._set_order import Orders, ordered
from distlib.runtimes._source import compile_like, definition_of, quote

_HELPERS: dict[str, Any] = {"<ordered>": ordered, "<elements_for>": elements_for, "<members_for>": members_for}
_HELPERS |= {f"<{each.__name__} of a twin>": each for each in RECEIVERS}
"""The strings that stand for these functions until a twin has been compiled."""
_RECEIVERS = {each.__name__ for each in RECEIVERS}
_READERS = _RECEIVERS | {"abs", "bool", "isinstance", "range", "tuple"}
"""The built-in functions that change none of their arguments, and call none unless it is given as a keyword."""


class OwnSets(Orders):
    """The user's functions in one search, and their twins, which act as they do unless an order is being tried."""

    def __init__(self, constants: Container[int]) -> None:
        super().__init__(constants)
        self.twins: dict[FunctionType, tuple[CodeType, CodeType]] = {}
        self.are_in_place = False

    def add(self, function: FunctionType) -> bool:
        """Give a function a twin, and return whether that was possible."""
        code = function.__code__
        if twin := _twin_of(code, code.co_filename):
            self.twins[function] = code, twin
        return bool(twin)

    def put_in_place(self) -> None:
        """Give the functions their twins' code."""
        for function, (_, twin) in self.twins.items():
            function.__code__ = twin
        self.are_in_place = True

    def restore(self) -> None:
        """Give the functions their own code back."""
        for function, (code, _) in self.twins.items() if self.are_in_place else ():
            function.__code__ = code
        self.are_in_place = False

    def quoted_loops(self) -> list[str]:
        """Return the user's lines that looped over a set in the latest calls."""
        lines = (
            quote(code, line)
            for loop, line in self.loops
            for code, twin in self.twins.values()
            if _is_inside(loop, twin)
        )
        return [*dict.fromkeys(lines)]


class OrderedWorld(World):
    """A proxy that orders the sets in a world, for a claim that has no twin."""

    def __init__(self, world: World) -> None:
        object.__setattr__(self, "_world", world)

    def __getattribute__(self, name: str) -> Any:
        part = getattr(object.__getattribute__(self, "_world"), name)
        if name in ("of", "in_flight_of"):
            return lambda kind: [*map(ordered, part(kind))]
        return {key: ordered(each) for key, each in part.items()} if isinstance(part, Mapping) else ordered(part)


def _is_inside(code: CodeType, outer: Any) -> bool:
    return code is outer or any(_is_inside(code, each) for each in getattr(outer, "co_consts", ()))


@lru_cache(maxsize=5_000)
def _twin_of(code: CodeType, file: str) -> CodeType | None:
    if not (found := definition_of(code)):
        return None
    tree = _Wrapping(free_names(found.tree)).visit(found.copy())
    twin = compile_like(code, found.owner, ast.fix_missing_locations(tree))
    return cast(CodeType, _with_wrapper(twin))


class _Wrapping(ast.NodeTransformer):
    def __init__(self, free: set[str]) -> None:
        self._harmless: set[ast.AST] = set()
        self._free = free

    def visit(self, node: Any) -> Any:
        if isinstance(node, ast.pattern):  # Its names aren't expressions.
            return node
        if isinstance(node, ast.ClassDef):  # A generator can't see the variables of a class.
            self._free |= {each.id for each in ast.walk(node) if isinstance(each, ast.Name)}
        members = self._members(node, *deepcopy(plain)) if (plain := split_plain(node)) else None
        self._harmless.update(_harmless_parts(node))
        is_received = _is_received(node)
        only_reads = is_received and all(map(_only_reads, ast.walk(node)))
        receiver = copy(node.func) if is_received and isinstance(node, ast.Call) else ast.Constant("<set of a twin>")
        self.generic_visit(node)
        if members:
            node.iter = members
        elif is_received and isinstance(node, ast.Call):
            node.args = [_elements(receiver, node.args[0], only_reads)]
        elif is_received:
            listed = ast.copy_location(ast.ListComp(node.elt, node.generators), node)
            node = ast.copy_location(ast.Set([ast.Starred(_elements(receiver, listed, only_reads), ast.Load())]), node)
        is_read = isinstance(node, ast.Name | ast.Attribute | ast.Subscript) and isinstance(node.ctx, ast.Load)
        if node in self._harmless or not (is_read or isinstance(node, ast.Call | ast.Set | ast.SetComp | ast.BinOp)):
            return node
        return ast.copy_location(_call("<ordered>", node), node)

    def _members(self, loop: Any, elements: ast.GeneratorExp, receiver: str, result: ast.expr) -> ast.expr | None:
        """Return a plain loop's call of `members_for`, unless it reads its total or its variable is used elsewhere."""
        totals = [] if receiver == "any" else [result]
        if free_names(loop.target) & self._free or free_names(*totals) & free_names(elements) or not _can_move(loop):
            return None
        only_reads = receiver != "set" and all(map(_only_reads, ast.walk(elements)))  # The set may have another name.
        self.visit(ast.copy_location(elements, loop))
        call = _elements(ast.Constant(f"<{receiver} of a twin>"), elements, only_reads)
        return ast.copy_location(_call("<members_for>", *call.args, *map(_lambda, totals)), loop.iter)


def _lambda(body: ast.expr, *parameters: str) -> ast.Lambda:
    return ast.Lambda(ast.arguments([], [*map(ast.arg, parameters)], None, [], [], None, []), body)


def _call(helper: str, *arguments: ast.expr) -> ast.Call:
    return ast.Call(ast.Attribute(ast.Constant(helper), "__call__", ast.Load()), [*arguments], [])


def _is_received(node: ast.AST) -> bool:
    """Return whether a node hands the elements of a comprehension straight to a set, or to one of the `RECEIVERS`."""
    match node:
        case ast.Call(ast.Name(name), [ast.GeneratorExp() | ast.ListComp()], keywords):
            is_fit = name in _RECEIVERS and all(each.arg in ("default", "reverse") for each in keywords)
        case _:
            is_fit = isinstance(node, ast.SetComp)
    return is_fit and _can_move(node)


def _can_move(node: ast.AST) -> bool:
    """Return whether some code keeps its meaning when `_elements` moves it into a lambda."""
    scoped = ast.NamedExpr, ast.Await, ast.Yield, ast.YieldFrom
    return not any(isinstance(each, scoped) or vars(each).get("id") == "super" for each in ast.walk(node))


def _only_reads(node: ast.AST) -> bool:
    if isinstance(node, ast.Subscript):  # A loop may assign to one.
        return isinstance(node.ctx, ast.Load)
    return not isinstance(node, ast.Call) or (getattr(node.func, "id", "") in _READERS and not node.keywords)


def _elements(receiver: ast.expr, comprehension: Any, only_reads: bool) -> ast.Call:
    """Return the call of `elements_for` that replaces a comprehension."""
    loops = comprehension.generators
    source, loops[0].iter = loops[0].iter, ast.Name(".source", ast.Load())  # No variable can have such a name.
    for loop in loops:
        loop.iter = ast.copy_location(ast.Call(ast.Name(".loop", ast.Load()), [loop.iter], []), comprehension)
    function = _lambda(comprehension, ".source", ".loop")
    call = _call("<elements_for>", receiver, source, function, ast.Constant(len(loops) > 1), ast.Constant(only_reads))
    return ast.copy_location(call, comprehension)


def _harmless_parts(node: ast.AST) -> list[ast.expr]:
    """Return the expressions in a node that can't reveal the order of a set. Leaving them alone saves time."""
    match node:
        case ast.Compare(left, [ast.Is() | ast.IsNot(), *_], comparators):  # Both sides must be copies, or neither.
            return [left] if isinstance(comparators[0], ast.Constant) else []
        case ast.Compare(left, _, comparators):
            return [left, *comparators]
        case ast.Call(ast.Name("all" | "any" | "bool" | "isinstance" | "len") as function, arguments):
            return [node, function, *arguments]
        case ast.Call(ast.Name("type") as function, arguments):
            return [function, *arguments]
        case ast.Call(ast.Name("max" | "min" | "sorted")):
            return []
        case ast.Call(part) | ast.Subscript(part) | ast.UnaryOp(_, part) | ast.If(part) | ast.SetComp(part):
            return [part]
        case ast.Attribute(owner, name) if name != "pop" or isinstance(owner, ast.Name | ast.Attribute | ast.Subscript):
            return [owner]
        case ast.For(_, source) | ast.comprehension(_, source) if isinstance(source, ast.Call):
            return [source] if getattr(source.func, "attr", "") in ("in_flight_of", "items", "of", "values") else []
    return []


def _with_wrapper(constant: Any) -> Any:
    """Replace the placeholders in a code object and in those inside it."""
    if isinstance(constant, CodeType):
        return constant.replace(co_consts=tuple(map(_with_wrapper, constant.co_consts)))
    return _HELPERS.get(constant, constant) if isinstance(constant, str) else constant
