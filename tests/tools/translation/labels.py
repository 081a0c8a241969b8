"""Compare code while ignoring its labels, which are the strings that are only shown, and can't make it raise.

These are docstrings, the words of a `print` or a `ValueError`, and the names of claims. The name of a property is a
label only for a search that goes straight into a claim, because other code may look it up in the result.
"""

import ast
from functools import cache
from itertools import pairwise

from book.kernel.needs import is_valid

SEARCHES = ("explore", "explain", "stress")
PROPERTIES = ("always", "sometimes", "eventually", "eventually_possible")


def calls(node, *functions):
    return isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id in functions


def is_claim(statement):
    return isinstance(statement, ast.Expr) and calls(statement.value, "claim")


def with_claims_apart(cells):
    """Give each claim a cell of its own, so that it doesn't have to run whenever its neighbours do."""
    parts = []
    for cell in cells:
        lines = cell.split("\n")
        claims = filter(is_claim, ast.parse(cell).body if is_valid(cell) else ())
        cuts = sorted({0, len(lines), *(line for each in claims for line in (each.lineno - 1, each.end_lineno))})
        parts += ["\n".join(lines[begin:end]) for begin, end in pairwise(cuts)]
    return [part for part in parts if part.strip()]


def meaning_without_labels(cell, needed):
    """Return a cell's code and that of the statements which it needs, with the labels erased."""
    variables = None
    match ast.parse(cell).body:
        case [ast.Expr(ast.Call(keywords=[ast.keyword(value=result)])) as only] if is_claim(only):
            variables = frozenset() if calls(result, *SEARCHES) else None
    meaning = []
    for code in reversed([*needed, cell]):
        text, variables = erased(code, variables)
        meaning.append(text)
    return tuple(meaning)


def properties_in(tree, variables):
    """Yield the expressions that are passed as a search's properties, or assigned to one of these variables."""
    for node in ast.walk(tree):
        match node:
            case ast.keyword(name, value) if name in PROPERTIES:
                yield from operands(value)
            case ast.Assign([ast.Name(name)], value) if name in variables:
                yield from operands(value)


def operands(node):
    return [*operands(node.left), *operands(node.right)] if isinstance(node, ast.BinOp) else [node]


@cache
def erased(code, variables):
    """Return some code without its labels, and the variables that hold properties before it runs.

    `variables` are those that do so afterwards, or None if the names of properties aren't labels.
    """
    tree, labels = ast.parse(code), []
    for node in ast.walk(tree):
        if isinstance(node, ast.Expr):
            labels.append(node.value)
        elif calls(node, "print", "claim", "ValueError"):
            labels += node.args
    for part in () if variables is None else properties_in(tree, variables):
        labels += part.keys if isinstance(part, ast.Dict) else ()
        variables |= {part.id} if isinstance(part, ast.Name) else set()
    for label in labels:
        if isinstance(label, ast.JoinedStr):  # A translation may put the fields in another order.
            label.values = sorted((part for part in label.values if isinstance(part, ast.FormattedValue)), key=ast.dump)
        elif isinstance(label, ast.Constant) and isinstance(label.value, str):
            label.value = ""
    return ast.dump(tree), variables
