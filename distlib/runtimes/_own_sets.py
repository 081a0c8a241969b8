"""Make the sets that the user's code builds or finds for itself iterate in the order that is being tried.

Python has no hook for a set display or a comprehension. We therefore compile a *twin* of each function, in which every
expression that could hand a set to a loop passes through `ordered`, and give the function that code for a while.
A function without a source has no twin, and `ValuesOnly` refuses it if it may meet a set that it isn't given.
"""

from __future__ import annotations

import ast
from collections.abc import Container, Mapping
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any, cast

from distlib.node import World
from distlib.runtimes._set_order import Orders, ordered
from distlib.runtimes._source import compile_like, definition_of, quote

_PLACEHOLDER = "<ordered>"
"""The string that stands for `ordered` until a twin has been compiled."""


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
            if loop is twin or loop in twin.co_consts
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


@lru_cache(maxsize=5_000)
def _twin_of(code: CodeType, file: str) -> CodeType | None:
    if not (found := definition_of(code)):
        return None
    twin = compile_like(code, found.owner, ast.fix_missing_locations(_Wrapping().visit(found.copy())))
    return cast(CodeType, _with_wrapper(twin))


class _Wrapping(ast.NodeTransformer):
    def __init__(self) -> None:
        self._harmless: set[ast.AST] = set()

    def visit(self, node: Any) -> Any:
        if isinstance(node, ast.pattern):  # Its names aren't expressions.
            return node
        self._harmless.update(_harmless_parts(node))
        self.generic_visit(node)
        is_read = isinstance(node, ast.Name | ast.Attribute | ast.Subscript) and isinstance(node.ctx, ast.Load)
        if node in self._harmless or not (is_read or isinstance(node, ast.Call | ast.Set | ast.SetComp | ast.BinOp)):
            return node
        wrapper = ast.Attribute(ast.Constant(_PLACEHOLDER), "__call__", ast.Load())
        return ast.copy_location(ast.Call(wrapper, [node], []), node)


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
    """Replace the placeholder in a code object and in those inside it."""
    if isinstance(constant, CodeType):
        return constant.replace(co_consts=tuple(map(_with_wrapper, constant.co_consts)))
    return ordered if isinstance(constant, str) and constant == _PLACEHOLDER else constant
