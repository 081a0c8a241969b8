"""Measure the grader by mutation testing: ``python -m tests.project.mutation STORE.py [COUNT [FIRST]]``.

Each mutant differs from a correct store in one small way. The program grades a seeded sample of them, prints what
caught each one, and ends with the totals. A mutant that survives needs a look: it is either still correct, or a gap in
the grader.
"""

import ast
import sys
from collections import Counter
from copy import deepcopy
from dataclasses import replace
from pathlib import Path
from random import Random
from types import ModuleType

from distlib.project.grader.student_process import Student, one
from distlib.project.store import PROJECT
from tests.compiling import with_source

BOUNDARIES = {ast.Lt: ast.LtE, ast.LtE: ast.Lt, ast.Gt: ast.GtE, ast.GtE: ast.Gt, ast.Eq: ast.GtE, ast.NotEq: ast.Lt}


def changed(node, **fields):
    copy = deepcopy(node)
    vars(copy).update(fields)
    return copy


def without_each(items):
    return [items[:place] + items[place + 1 :] for place in range(len(items))]


def variants(node):
    """Return the replacements for a node of the syntax tree. Each imitates a common slip."""
    match node:
        case ast.Compare(ops=[operator]) if type(operator) in BOUNDARIES:
            return [changed(node, ops=[BOUNDARIES[type(operator)]()])]
        case ast.BoolOp(values=values):
            return [changed(node, values=rest) if len(rest) > 1 else rest[0] for rest in without_each(values)]
        case ast.If(orelse=[]):
            return [ast.Pass()]
        case ast.IfExp(body=body, orelse=orelse):
            return [body, orelse]
        case ast.BinOp(left=left, op=ast.Add() | ast.Sub() | ast.BitOr()):
            return [left]
        case ast.Call(func=ast.Name("min" | "max"), args=[first, second]):
            return [first, second]
        case ast.Call(func=ast.Name("replace"), keywords=keywords):
            return [changed(node, keywords=rest) for rest in without_each(keywords)]
        case ast.Tuple(elts=parts, ctx=ast.Load()) if any(isinstance(part, ast.Starred) for part in parts):
            return [changed(node, elts=rest) for rest in without_each(parts)]
    return []


def mutants(source):
    """Return every mutant of a store's functions, as the node to replace and its replacement."""
    functions = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.FunctionDef)]
    nodes = {id(node): node for function in functions for line in function.body for node in ast.walk(line)}
    return [(node, variant) for node in nodes.values() for variant in variants(node)]


def mutated(source, node, variant):
    lines = source.encode().splitlines(keepends=True)
    start = sum(map(len, lines[: node.lineno - 1])) + node.col_offset
    end = sum(map(len, lines[: node.end_lineno - 1])) + node.end_col_offset
    text = ast.unparse(variant) if isinstance(variant, ast.stmt) else f"({ast.unparse(variant)})"
    return (source.encode()[:start] + text.encode() + source.encode()[end:]).decode()


def caught_by(source):
    """Return the layer of the grader that rejects a store, and its message. The scripted scenarios go first."""
    store = sys.modules["mutant"] = ModuleType("mutant")
    exec(with_source(source), vars(store))
    checks = [check for step in PROJECT.steps.values() for check in step]
    layers = {
        "scenarios": [replace(check, search=None) for check in checks],
        "search": [replace(check, tries=lambda student: iter(())) for check in checks if check.search],
    }
    one.cache_clear()  # It keeps earlier mutants alive, and collecting a large heap looks like an endless loop.
    student = Student(store)
    for layer, chosen in layers.items():
        for check in chosen:
            if not (result := check.judge(student)).points:
                return layer, result.says
    return "survived", ""


def main(path, count="20", first="0"):
    source = Path(path).read_text("utf-8")
    every = mutants(source)
    Random(0).shuffle(every)
    totals = Counter()
    for number, (node, variant) in list(enumerate(every))[int(first) : int(count)]:
        layer, says = caught_by(mutated(source, node, variant))
        totals[layer] += 1
        change = f"{ast.unparse(node).splitlines()[0]}  ->  {ast.unparse(variant)}"
        print(f"{number:3} {layer:9} line {node.lineno}: {change}\n{says}".rstrip(), flush=True)
    print(f"{totals.total()} of {len(every)} mutants: {dict(totals)}")


if __name__ == "__main__":
    main(*sys.argv[1:])
