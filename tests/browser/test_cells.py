"""Test the output of live cells, using a Python that has only the packages available in the browser."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from html import unescape
from pathlib import Path
from shutil import unpack_archive

import pytest

from tests.repository import ROOT
from tools.bundle_python import MEMORY, live_cells, needed, pack, remember, written_cells

LIVE_CELLS = live_cells()
CELLS = [(page, number) for page, cells in LIVE_CELLS.items() for number in range(len(cells))]
INSTEAD = {("transactions/two_phase_commit", 1): "all or nothing", ("caching/coherence", 1): "staleness is temporary"}
"""Cells that run a simulation in the notebook, and the violation that the page finds by model checking instead."""
PAGE = """import json, sys
sys.path.insert(0, sys.argv[1])
from book import cells
cells.prepare()
print(json.dumps([cells.answer(*asked) for asked in json.load(sys.stdin)]))"""
BOARD = PAGE.replace("print(", "from book import cell_to_board\nprint(").replace("cells.answer", "cell_to_board.ask")


@pytest.fixture(scope="module")
def packed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return a directory with everything available in the browser, apart from Python itself."""
    folder = tmp_path_factory.mktemp("page")
    pack(folder / "distlib.zip")
    unpack_archive(folder / "distlib.zip", folder)
    return folder


def answers(folder: Path, *asked: tuple[object, ...], program: str = PAGE) -> list[str]:
    """Run cells the way a page does, and return the text of their output."""
    command = [sys.executable, "-I", "-S", "-c", program, str(folder)]
    page = subprocess.run(command, input=json.dumps(asked), encoding="utf-8", capture_output=True, check=False)
    assert page.returncode == 0, page.stderr
    return [unescape(answer) for answer in json.loads(page.stdout)]


def printed(page: str, number: int) -> str:
    """Return a live cell's stored notebook output. For a figure, return the first line of its alternative text.

    For a table, return its rows as HTML.
    """
    notebook = json.loads((ROOT / "chapters" / f"{page}.ipynb").read_text(encoding="utf-8"))
    live = [cell for cell in notebook["cells"] if "live" in cell["metadata"].get("tags", ())]
    outputs = live[number]["outputs"]
    shown = "".join(line for output in outputs[:1] for line in output.get("data", {}).get("text/html", ()))
    if '<figure class="ds-figure ds-results"' in shown:
        return unescape(re.search("(?s)<tbody>.*</tbody>", shown)[0])
    lines = [line for output in outputs[:1] for line in output.get("text") or output["data"]["text/plain"][:1]]
    return re.sub(r"^\[Figure: (.*)\]$", r"\1", "".join(lines))


@pytest.mark.slow
@pytest.mark.parametrize("chapter", [page for page, cells in LIVE_CELLS.items() if cells])
def test_a_page_prints_the_same_output_as_the_notebook_and_accepts_right_answers(packed: Path, chapter: str) -> None:
    sources = [(cell["source"], chapter, number) for number, cell in enumerate(LIVE_CELLS[chapter])]
    solved = [
        (f"{found[1]}.check({found[1]}.right[0])", chapter, number)
        for source, _, number in sources
        if (found := re.search(r"(\w+\.exercises\.\w+)\.check", source))
    ]
    told = answers(packed, *solved, *sources)
    for question, answer in zip(solved, told[: len(solved)], strict=True):
        assert answer.startswith("<pre>Right"), question
        assert "<figure" not in answer, question
    for number, answer in enumerate(told[len(solved) :]):
        cell = chapter, number
        expected = f'"{INSTEAD[cell]}" fails' if cell in INSTEAD else printed(*cell).strip()
        assert expected in answer, f"{cell}: a `live` cell must print the same without numpy, or lose its tag"
        assert cell not in INSTEAD or "<figure" in answer, cell  # the shortest counterexample is drawn


@pytest.mark.parametrize(
    ("body", "told"),
    [
        ("pass", "MyBank.on_ask must return (node, tuple of effects), got None"),
        ("return self, (Send(bank, 1))", "One effect needs a comma to be a tuple"),
        ("return self, (Snd(bank, 1),)", "Line 3: return self, (Snd(bank, 1),)"),
        ("self.log = 3", "nodes are immutable"),
        ("retrun self, ()", "SyntaxError"),
        ("import nunpy", "No module named 'nunpy'"),
    ],
)
def test_an_error_is_explained_in_terms_of_the_code_that_the_reader_wrote(packed: Path, body: str, told: str) -> None:
    code = f"class MyBank(tpc.Bank):\n    def on_ask(self, bank, transfer):\n        {body}\n\n"
    code += "tpc.exercises.neighbour.check(MyBank)"
    assert told in answers(packed, (code, "transactions/two_phase_commit", 0))[0]


def test_a_syntax_error_is_reported_at_the_line_of_the_cell(packed: Path) -> None:
    # In the browser, the standard library is in a zip archive, so its frames have no file, just like a cell's.
    zipped = PAGE.replace("cells.prepare()", "cells.prepare()\nimport pathlib; pathlib.Path.exists = lambda _: False")
    (answer,) = answers(packed, ("x = 1\nif x\n    print(x)", *CELLS[0]), program=zipped)
    assert answer.startswith("<pre>Line 2: if x\n            ^\nSyntaxError: expected ':'</pre>")


def test_a_forgotten_return_is_blamed_on_the_function_that_lacks_it(packed: Path) -> None:
    page = "transactions/two_phase_commit"
    helper = "def log(words):\n    print(words)\nlog('')\n"  # This one isn't meant to return anything.
    forgetful = helper + LIVE_CELLS[page][1]["source"].replace("return node", "node")
    exercise = LIVE_CELLS[page][0]["source"].replace("return self, ()", "self, ()")
    in_cell, in_exercise = answers(packed, (forgetful, page, 1), (exercise, page, 0))
    assert "Line 7: node, (cancel" in in_cell
    assert "`decide` can reach its end without returning a value" in in_cell
    assert "on_timer" not in in_cell
    line = [text.strip() for text in exercise.splitlines()].index("self, ()") + 1
    assert f"Line {line}: self, ()\n" in in_exercise
    assert "Is a `return` missing?</pre><details>" in in_exercise


def test_a_claim_that_reads_a_crashed_node_is_told_that_the_node_is_down(packed: Path) -> None:
    code = "explore(tpc.banks(2), crashes=1, always={'logs': lambda world: %s is not None})"
    asked = [(code % read, "transactions/two_phase_commit", 0) for read in ("world.nodes['p2'].log", "None.log")]
    crashed, unrelated = answers(packed, *asked)
    assert "The node p2 is down in this state, so its entry in `world.nodes` is None." in crashed
    assert "is down" not in unrelated


def test_the_verdict_of_an_exercise_is_marked_for_the_page(packed: Path) -> None:
    kinds = {"tpc.exercises.lossy.check(0.729)": ["right"], "tpc.exercises.lossy.check(1)": ["wrong"]}
    kinds |= {"1 / 0": ["error"], "print('Right away')": []}
    found = answers(packed, *((code, "transactions/two_phase_commit", 4) for code in kinds))
    assert [re.findall(r"ds-answer-(\w+)", answer) for answer in found] == list(kinds.values())


def test_a_drawn_counterexample_has_no_hint_on_how_to_draw_it(packed: Path) -> None:
    claim = "{'quiet': lambda world: len(world.in_flight) < 2}"
    code = f"found = explore(tpc.banks(2), crashes=1, always={claim})\nprint(found)\nfound"
    (answer,) = answers(packed, (code, "transactions/two_phase_commit", 0))
    assert answer.count('"quiet" fails') == 2
    assert "<figure" in answer
    assert "spacetime(" not in answer


def test_a_handler_error_starts_with_its_line_and_collapses_the_steps(packed: Path) -> None:
    code = "class Lost(Node):\n    def on_start(self, saved):\n        return self, (Send('a', 1),)\n"
    code += "    def on_message(self, source, message):\n        return {}[source]\n\nexplore({'a': Lost()})"
    (answer,) = answers(packed, (code, "transactions/two_phase_commit", 0))
    assert answer.startswith("<pre>Line 5: return {}[source]\nKeyError: 'a'</pre><details>")
    assert "a: start; send 1 to a" in answer
    assert "a: receive 1 from a; raise KeyError" in answer


def test_a_deleted_definition_is_named_without_blaming_a_line(packed: Path) -> None:
    (answer,) = answers(packed, ("print(1)", "transactions/two_phase_commit", 1))
    assert "Keep the name `SendsFirst`" in answer
    assert "line" not in answer.lower()


def test_a_game_asks_for_a_renamed_class_back(packed: Path) -> None:
    page = "transactions/two_phase_commit"
    renamed = LIVE_CELLS[page][1]["source"].replace("SendsFirst", "Hasty")
    (answer,) = answers(packed, (renamed, page, 1, "level"), program=BOARD)
    assert "Keep the name `SendsFirst`" in answer
    assert "no game" not in answer


def test_an_endless_loop_in_a_cell_is_stopped_at_its_line(packed: Path) -> None:
    impatient = "from distlib._cells.answer import time_limit\ntime_limit.SECONDS = time_limit.MOST_SECONDS = 0\nprint("
    cell = "size = 3\nwhile True: pass", "transactions/two_phase_commit", 0
    (answer,) = answers(packed, cell, program=PAGE.replace("print(", impatient))
    assert answer.startswith("<pre>Line 2: while True: pass\nThe cell was stopped")


def test_a_cell_that_exits_or_asks_for_input_is_told_so_at_its_line(packed):
    page = "transactions/two_phase_commit"
    exits, asks = answers(packed, ("import sys\nsys.exit(0)", page, 0), ("input()", page, 0))
    assert exits.startswith("<pre>Line 2: sys.exit(0)\nSystemExit")
    assert asks.startswith("<pre>Line 1: input()\nRuntimeError: A cell in the page can't ask for input.")


def test_the_core_concepts_exercise_accepts_any_type_of_answer(packed: Path) -> None:
    told = {
        "{1, 2}": "Right.",
        "[2, 1]": "Right.",
        "1": "another value is possible",
        "{0, 1, 2}": "no linearization explains one of these",
    }
    number = len(LIVE_CELLS["core_concepts"]) - 1
    source = LIVE_CELLS["core_concepts"][number]["source"]
    asked = [(source.replace("my_answer = {2}", f"my_answer = {answer}"), "core_concepts", number) for answer in told]
    for words, answer in zip(told.values(), answers(packed, *asked), strict=True):
        assert words in answer


def test_surviving_mutants_are_reported_after_the_verdict(packed: Path) -> None:
    (written,) = [cells for page, cells in written_cells().items() if page == "book/your_own"]
    number = next(number for number, cell in enumerate(written) if 'crashes={"lock": 1}' in cell["source"])
    look_back = PAGE.replace(
        "for asked in json.load(sys.stdin)]", "for asked in json.load(sys.stdin)] + [cells.look_back()]"
    )
    first, then = answers(packed, (written[number]["source"], "book/your_own", number), program=look_back)
    assert "always holds" in first
    assert "also hold" not in first
    assert 'Client.on_timer: Send("lock", Release(self.turn))' in then


@pytest.mark.slow
def test_an_incomplete_search_explains_why_the_state_space_is_large(packed: Path) -> None:
    code = "print(explore(tpc.banks(4, 3), **every_way))"
    (answer,) = answers(packed, (code, "transactions/two_phase_commit", 1))
    told = " ".join(answer.split())
    assert "Nothing fails in the first 50,000 states" in told
    assert "before it had visited every state, so this proves nothing. The state space is large because" in told


def test_a_cell_gets_only_the_definitions_it_needs_from_earlier_cells() -> None:
    above = "import math\nfrom os import path, sep\nspare = slow()\nhalf = 0.5\ndef area(r): return half * math.pi * r"
    assert needed(above, "def volume(sep): return area(sep)").split("\n")[:2] == ["import math", "half = 0.5"]


def test_every_cell_has_the_standard_imports(packed: Path) -> None:
    names = "Message, Node, Save, Send, SetTimer, dataclass, explore, replace, spacetime"
    for cell, answer in zip(CELLS, answers(packed, *((f"len([{names}])", *cell) for cell in CELLS)), strict=True):
        assert answer.startswith("<pre>9</pre>") or answer.startswith("<pre>9\n"), cell


def test_truncated_output_says_how_much_was_omitted(packed: Path) -> None:
    (answer,) = answers(packed, ("print('first', '.' * 10_000, 'last')", "transactions/two_phase_commit", 0))
    assert re.fullmatch(r"<pre>first \.+\n\[4,011 characters omitted\]\n\.+ last</pre>", answer)


def test_display_shows_a_figure_as_in_a_notebook(packed):
    code = "from distlib import table\nif True:\n    display(table([[1]], ['one'], 'A table.'))"
    (answer,) = answers(packed, (code, "transactions/two_phase_commit", 0))
    assert answer.count("<figure") == 1


def test_the_book_builds_even_if_pyodide_cannot_start(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (tmp_path / MEMORY).write_bytes(b"of an older book")
    remember(tmp_path)  # there is no Pyodide in this folder
    assert not (tmp_path / MEMORY).exists()
    assert "cannot be started here" in capsys.readouterr().out
