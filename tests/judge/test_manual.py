"""The judge can parse every example in the manual's table of formats."""

from __future__ import annotations

import re
from pathlib import Path

import pytest

from distlib.judge._files.reading import parse
from distlib.judge._files.reading.names import SYNONYMS

PAGE = (Path(__file__).parents[2] / "book" / "judge.md").read_text(encoding="utf-8")
TABLE = PAGE.partition("## What it reads")[2].partition("\n\n")[2].partition("\n\n")[0]
EXAMPLES = re.findall(r"\| `([^`]+)` \|$", TABLE, re.MULTILINE)


@pytest.mark.parametrize("example", EXAMPLES)
def test_each_example_in_the_manual_parses_as_an_event(example: str) -> None:
    names = "process,f,value,start,end\n" if example.startswith("a,") else ""
    ((_, event),) = parse(names + example).rows
    assert {"value"} < {name.removeprefix(":") for name in event} <= {*SYNONYMS}


def test_each_row_of_the_table_has_its_example() -> None:
    assert len(EXAMPLES) == len(TABLE.strip().split("\n")) - 2 == 8
