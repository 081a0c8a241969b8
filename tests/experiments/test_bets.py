"""If a reader changes a number in the cell that settles a bet, the later claims follow it.

Some edits change how a cell works, rather than a number in its story. The cell's metadata excludes those by
quoting a piece of the edited line::

    "not_varied": ["axis=2"]
"""

import ast

import pytest

from tests.experiments.editing import cells_of, metadata_of, run_edited
from tests.experiments.test_sweep import NAMES


def another(number):
    """Halve a number, or double it if it is a small count. For a probability near 1, triple its complement."""
    if isinstance(number, int):
        return number // 2 if number > 3 else max(1, 2 * number)
    return round(3 * number - 2, 9) if 0.9 <= number < 1 else number / 2


def numbers_in(source):
    """Yield the numbers in a cell's top-level assignments, except the bet itself."""
    for statement in ast.parse(source).body:
        if isinstance(statement, ast.Assign) and ast.unparse(statement.targets[0]) != "my_bet":
            constants = (node for node in ast.walk(statement) if isinstance(node, ast.Constant))
            yield from (node for node in constants if type(node.value) in (int, float))


def all_cases():
    for chapter in NAMES:
        for cell, (source, metadata) in enumerate(zip(cells_of(chapter)[0], metadata_of(chapter), strict=True)):
            skipped = metadata.get("not_varied", ())
            for node in numbers_in(source) if "your bet" in source else ():
                line = source.splitlines()[node.lineno - 1].encode()
                before, after = line[: node.col_offset].decode(), line[node.end_col_offset :].decode()
                edited = f"{before}{another(node.value)}{after}"
                if not any(piece in edited for piece in skipped):
                    yield chapter, cell, node.lineno - 1, edited


@pytest.mark.sweep
@pytest.mark.parametrize(("chapter", "cell", "row", "line"), [*all_cases()])
@pytest.mark.style
def test_another_number_in_a_bet_crosses_no_claim(chapter, cell, row, line):
    sources, _ = cells_of(chapter)
    lines = sources[cell].splitlines()
    lines[row] = line
    sources[cell] = "\n".join(lines)
    outcome = run_edited(sources, cell)
    assert "✗" not in outcome.marks, (
        f"With `{line.strip()}`, a claim fails. Make it use the bet's variables. "
        "If this number isn't part of the story, quote its line under "
        f"`not_varied` in the cell's metadata.\n{outcome.text}"
    )
