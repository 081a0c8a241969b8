"""Make the slips that readers commonly make in a function."""

import ast
import re
from typing import NamedTuple

from tests.repository import ROOT

PACKAGE = "\n".join(path.read_text(encoding="utf-8") for path in ROOT.glob("distlib/**/protocol.py"))
MESSAGES = set(re.findall(r"class (\w+)\(Message\)", PACKAGE))


class Slip(NamedTuple):
    """A cell with one slip, and the lines of the statement that has it."""

    kind: str
    code: str
    lines: range


def slips_in(source, function):
    """Yield every slip that can be made in one of a cell's functions."""
    yield _made("an extra parameter", source, function, *_extra_parameter(function))
    for statement in (each for each in ast.walk(function) if isinstance(each, ast.Return | ast.Assign)):
        if isinstance(statement, ast.Return) and statement.value:
            for kind, old, new in _in_return(statement, is_last=statement is function.body[-1]):
                yield _made(kind, source, statement, old, new)
        for part in ast.walk(statement):
            for kind, old, new in _in_expression(part):
                yield _made(kind, source, statement, old, new)


def _extra_parameter(function):
    last = function.args.args[len(function.args.args) - len(function.args.defaults) - 1]
    return last, f"{ast.unparse(last)}, extra, another"


def _in_return(statement, *, is_last):
    value = statement.value
    if is_last or isinstance(value, ast.Tuple):
        yield "no return", statement, ast.unparse(value)
    match value:
        case ast.Tuple([node, effects]) if re.match(r"(self|node)$|replace\(", ast.unparse(node)):
            yield "only the node", value, ast.unparse(node)
            yield "only the effects", value, ast.unparse(effects)
            value = effects
        case ast.Call(ast.Attribute(ast.Name("self" | "node")) as method) if is_last:
            yield "a method without parentheses", value, ast.unparse(method)
    match value:
        case ast.Tuple([effect]) if not isinstance(effect, ast.Starred):
            yield "no comma", value, f"({ast.unparse(effect)})"


def _in_expression(part):
    match part:
        case ast.Call(ast.Name("Send"), [target, message]):
            yield "wrong arguments", part, f"Send({ast.unparse(message)})"
            yield "wrong arguments", part, f"Send({ast.unparse(message)}, {ast.unparse(target)})"
            yield "no Send", part, ast.unparse(message)
        case ast.Call(ast.Name(name)) if name in MESSAGES:
            yield "a message without parentheses", part, name
        case ast.Call(ast.Name("replace"), _, [ast.keyword(str(name), value) as field, *_]):
            yield "a misspelt field", field, f"{name}x={ast.unparse(value)}"
        case ast.Attribute(ast.Name("self"), name, ast.Load()):
            yield "a misspelt field", part, f"self.{name}x"
        case ast.Name(name, ast.Load()):
            yield "a misspelt name", part, f"{name}x"


def _made(kind, source, statement, old, new):
    lines = source.encode().splitlines(keepends=True)  # Columns are counted in bytes.
    before = b"".join(lines[: old.lineno - 1]) + lines[old.lineno - 1][: old.col_offset]
    after = lines[old.end_lineno - 1][old.end_col_offset :] + b"".join(lines[old.end_lineno :])
    last = old.lineno if isinstance(statement, ast.FunctionDef) else statement.end_lineno - old.end_lineno + old.lineno
    return Slip(kind, before.decode() + new + after.decode(), range(statement.lineno, last + 1))
