"""Every hint is triggered by a wrong store.

The tests of wrong stores assert that an excerpt occurs in the grader's message. If an excerpt occurs in the source of
exactly one hint, such a test shows that this hint is given, so no store has to be graded again here.
"""

import ast
from pathlib import Path

from distlib.project import hints
from tests.project import mistakes, moving, swapping

WITHOUT_ADVICE = {"_diagnosis.py", "_observation.py"}
"""The modules that only report what happened."""


def sentences(node):
    """Yield the line and the text of every string that ends like a sentence, except for docstrings."""
    if isinstance(node, ast.JoinedStr | ast.Constant):
        parts = node.values if isinstance(node, ast.JoinedStr) else [node]
        text = "".join(str(part.value) if isinstance(part, ast.Constant) else "{}" for part in parts)
        if len(text.split()) > 5 and text.endswith((".", "?", ". {}")):
            yield node.lineno, text
    elif not (isinstance(node, ast.Expr) and isinstance(node.value, ast.Constant)):
        for child in ast.iter_child_nodes(node):
            yield from sentences(child)


def unused(sources, excerpts):
    """Return the places of the hints that no excerpt identifies."""
    texts = {f"{name}:{line}": text for name, source in sources.items() for line, text in sentences(ast.parse(source))}
    matches = [[place for place, text in texts.items() if excerpt in text] for excerpt in excerpts]
    return [place for place in texts if [place] not in matches]


def test_every_hint_is_expected_for_some_wrong_store():
    paths = [path for path in Path(hints.__file__).parent.glob("*.py") if path.name not in WITHOUT_ADVICE]
    expected = [row[-1] for row in (*mistakes.MISTAKES.values(), *mistakes.CHANGED.values())]
    expected += [*moving.MISTAKES.values(), *swapping.MISTAKES.values()]
    excerpts = [excerpt for each in expected for excerpt in mistakes.excerpts(each)]
    assert unused({path.name: path.read_text("utf-8") for path in paths}, excerpts) == []


def test_an_excerpt_that_fits_two_hints_counts_for_neither():
    source = '"""A docstring is never a hint at all."""\na = "Save the vote before you send it."\n'
    source += 'b = f"Save the {what} before you reply to it."'
    assert unused({"example": source}, ["Save the"]) == ["example:2", "example:3"]
    assert unused({"example": source}, ["you send", "you reply"]) == []
