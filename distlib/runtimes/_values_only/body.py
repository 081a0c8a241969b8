"""Index the syntax tree of one of the user's functions, so that `flow` can look up what its names refer to."""

from __future__ import annotations

import ast
from collections import defaultdict
from collections.abc import Iterator
from itertools import chain
from types import FunctionType, ModuleType
from typing import Any

from distlib.runtimes._source import Function, definition_of
from distlib.runtimes._values_only.bytecode import defaults_of, function_in, outer_variables, summarize
from distlib.runtimes._values_only.marks import MEMBER, Path
from distlib.runtimes._values_only.packages import METHODS, name_of
from distlib.runtimes._values_only.reach import Reach
from distlib.runtimes._values_only.refusals import Site

_ANYTHING = ast.Name("…", lineno=0)
"""Stands for every expression in a function that has no source."""


class Body:
    """A function. The functions and the comprehensions inside it count as sharing its variables."""

    def __init__(self, function: FunctionType, site: Site, reach: Reach) -> None:
        code, found = function.__code__, definition_of(function.__code__)
        self.function, self.site, self._reach = function, site, reach
        self.parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        self.tree = found and found.tree
        self.rest = self.tree.args.vararg.arg if self.tree and self.tree.args.vararg else ""
        """The parameter that collects any further arguments."""
        self._summary, self._outer = summarize(code), outer_variables(function) | defaults_of(function)
        statements: Any = self.tree.body if self.tree else []
        self._statements = statements if isinstance(statements, list) else [statements]
        self._places = {node: place for place, each in enumerate(self._statements) for node in ast.walk(each)}
        """The position of the outermost statement that each node belongs to."""
        self.parents: dict[Any, Any] = dict.fromkeys(self._statements, self.tree)
        self.parents |= {child: node for node in self._places for child in ast.iter_child_nodes(node)}
        self._imported = {each.asname or each.name: each.name for each in self._places if isinstance(each, ast.alias)}
        self._reads: defaultdict[str, list[ast.AST]] = defaultdict(list)
        """The expressions that read each variable, and under "" those that read an attribute."""
        self._replacements: defaultdict[str, list[int]] = defaultdict(list)
        """The positions of the statements that certainly replace each variable's value."""
        has_nonlocal = any(isinstance(node, ast.Nonlocal) for node in self._places)
        for node, place in self._places.items():
            if isinstance(node, ast.Name | ast.Attribute) and self._is_read(node):
                self._reads[getattr(node, "id", "")].append(node)
            elif isinstance(node, ast.Name) and node in getattr(self._statements[place], "targets", ()):
                self._replacements[node.id] += [] if has_nonlocal else [place]
        self.references: defaultdict[int, list[ast.AST]] = defaultdict(list)
        """The expressions that may name an object, by its id."""
        for node in chain(*self._reads.values()) if self.tree else [_ANYTHING]:
            for each in self.meanings(node):
                self.references[id(function_in(each) or each)].append(node)

    def at(self, node: Any) -> Site:
        """Return the site of an expression or a statement."""
        return self.site._replace(line=node.lineno or self.site.line)

    def function_around(self, node: ast.AST) -> ast.AST:
        """Return the innermost definition that contains a node."""
        parent: ast.AST = self.parents[node]
        return parent if isinstance(parent, Function) else self.function_around(parent)

    def certain(self, node: ast.AST) -> list[Any]:
        """Return the object that a name such as `heapq.heappush` certainly refers to, in a list that may be empty."""
        if isinstance(node, ast.Name) and node.id in self._outer and node.id not in self._summary.variables:
            return [self._outer[node.id]]
        if isinstance(node, ast.Attribute):
            owners = [each for each in self.certain(node.value) if isinstance(each, ModuleType | type)]
            return [getattr(each, node.attr, None) for each in owners if each not in self._reach.classes]
        return []

    def meanings(self, node: ast.AST) -> list[Any]:
        """Return the objects from outside the function that an expression may name."""
        if node is _ANYTHING:
            return [*self._outer.values(), *chain(*map(self._attributes, self._summary.names))]
        if isinstance(node, ast.Attribute):
            return self.certain(node) or self._attributes(node.attr)
        if isinstance(node, ast.Name) and node.id in self._imported:
            return self._attributes(self._imported[node.id])
        if isinstance(node, ast.Name) and node.id in self._outer and node in self.uses_of(node.id):
            return [self._outer[node.id]]
        return []

    def passed_around(self) -> Iterator[Any]:
        """Yield the objects that the function names other than to call them."""
        for node in chain(*self._reads.values()):
            yield from self.certain(node) if getattr(self.parents[node], "func", None) is not node else ()

    def tools(self) -> set[str]:
        """Return the names of the kinds of syntax that the function has, and of the objects that it names."""
        named = [each for node in chain(*self._reads.values()) for each in self.certain(node)]
        return {name_of(each)[1] for each in (*self._places, *named, *self._outer.values())}

    def uses_of(self, name: str, binder: ast.AST | None = None) -> list[ast.AST]:
        """Return the expressions that may read what `binder`, or by default the caller, has put in a variable."""
        # After ``peers = list(peers)``, the variable is no longer the argument.
        start = self._places[binder] if binder else -1
        end = next((place for place in self._replacements[name] if place > start), len(self._statements))
        return [node for node in self._reads[name] if self._places[node] <= end] if self.tree else [_ANYTHING]

    def unknowns(self, *, is_returned: bool) -> Iterator[ast.AST]:
        """Yield the expressions whose values come from somewhere that `flow` doesn't follow.

        If a lost function returns the constant, any method may be that function, even one that is called `copy`.
        """
        yield from self.uses_of("…")
        for node in (*self._places, *(ast.walk(self.tree.args) if self.tree else ())):
            match node, self.parents.get(node):
                case (ast.arg(name) | ast.MatchAs(name=str(name)), _) if name not in ("self", "cls"):
                    yield from self.uses_of(name, node if node in self._places else None)
                case ast.Name(_, ast.Store()), ast.Assign() | ast.AnnAssign() | ast.AugAssign() | ast.NamedExpr():
                    pass
                case ast.Name(_, ast.Store()), names if self._is_from_a_display(names):
                    pass
                case ast.Name(name, ast.Store()), _:
                    yield from self.uses_of(name, node)
                case ast.Subscript(slice=ast.Slice()), _:
                    pass
                case ast.Attribute() | ast.Subscript() | ast.Yield(), _ if self._is_read(node):
                    yield node
                case ast.Call(ast.Attribute(_, method) as callee), _ if method in METHODS and not self.certain(callee):
                    if is_returned or method not in ("copy", "split", "union"):
                        yield node
                case ast.Call(callee), _ if not self._returns_its_own(callee):
                    yield node

    def parameters_at(self, place: int | str | None, call: ast.Call, caller: Body) -> list[tuple[str, Path]]:
        """Return each parameter that an argument may go to, or "" if that is unknown, and its place in there."""
        if not isinstance(place, int):
            return [(place if place and place in self.parameters else "", ())]
        positional = self.parameters[: self.function.__code__.co_argcount]
        required = {*positional} - defaults_of(self.function).keys() - {each.arg for each in call.keywords}
        skips = [0]
        if isinstance(call.func, ast.Attribute) and not caller.certain(call.func):  # It may or may not pass `self`.
            is_bound = positional[:1] in (("self",), ("cls",)) and not caller.certain(call.func.value)
            is_bound &= bool(self.rest) or len(call.args) < len(positional)
            skips = [1] if is_bound or required - {*positional[: len(call.args)]} else [0, 1]
        places = [place + skip for skip in skips]
        return [(positional[each], ()) if each < len(positional) else (self.rest, (MEMBER,)) for each in places]

    def _returns_its_own(self, callee: ast.expr) -> bool:
        """Return whether a call's result is new, or comes from a `return` that is followed."""
        meanings = self.meanings(callee) if isinstance(callee, ast.Attribute) else self.certain(callee)
        return bool(meanings) and all(
            isinstance(each, type)
            or name_of(each) in (("builtins", "sorted"), ("copy", "copy"), ("copy", "deepcopy"))
            or (function_in(each) in self._reach.functions and not isinstance(each, property))
            for each in meanings
        )

    def _is_from_a_display(self, target: ast.AST | None) -> bool:
        """Return whether a target's values are written out, as in ``sends, seen = [], {}``."""
        match self.parents.get(target):
            case ast.Assign(_, ast.Tuple(parts)):
                return not any(isinstance(part, ast.Starred) for part in parts)
        return False

    def _attributes(self, name: str) -> list[Any]:
        return [*self._reach.attributes.get(name, {}).values()]

    def _is_read(self, node: ast.AST) -> bool:
        return isinstance(getattr(node, "ctx", ast.Load()), ast.Load) or isinstance(self.parents[node], ast.AugAssign)
