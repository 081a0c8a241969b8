"""Recognize a *plain* `for` statement, which has only `if`s around a line that adds to a set or a total, or returns."""

from __future__ import annotations

import ast
from typing import Any


def split_plain(loop: Any) -> tuple[ast.GeneratorExp, str, ast.expr] | None:
    """Return a plain loop's elements, the name of their receiver, and what the loop adds them to or returns."""
    if not isinstance(loop, ast.For) or loop.orelse:
        return None
    body, clause = loop.body, ast.comprehension(loop.target, loop.iter, [], 0)
    while len(body) == 1 and isinstance(body[0], ast.If) and not body[0].orelse:
        clause.ifs.append(body[0].test)
        body = body[0].body
    match body:
        case [ast.Expr(ast.Call(ast.Attribute(ast.Name() as found, "add"), [each]))] if type(each) is not ast.Starred:
            return ast.GeneratorExp(each, [clause]), "set", found
        case [ast.AugAssign(ast.Name(total), ast.Add(), each)]:
            return ast.GeneratorExp(each, [clause]), "sum", ast.Name(total, ast.Load())
        case [ast.Return(result)]:
            return ast.GeneratorExp(ast.Constant(True), [clause]), "any", result or ast.Constant(None)
    return None


def free_names(*nodes: Any) -> set[str]:
    """Return the variables that some code uses, except where a plain loop or a comprehension has just bound them."""
    names: set[str] = set()
    for node in nodes:
        parts = (plain[0], plain[2]) if (plain := split_plain(node)) else ast.iter_child_nodes(node)
        own = free_names(*(part for part in parts if not isinstance(part, ast.comprehension)))
        for clause in reversed(getattr(node, "generators", ())):
            own = (own | free_names(*clause.ifs)) - free_names(clause.target) | free_names(clause.iter)
        names |= {node.id} if isinstance(node, ast.Name) else own
    return names
