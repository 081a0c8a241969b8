"""Every coding exercise accepts its printed solution and a differently written one, but no nearly right one.

Each answer runs in the exercise's own cell, with only the names that the notebook has defined by then.
`coding_exercises.toml` holds the answers.
"""

import ast
import builtins
import re
import sys
import tomllib
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path
from types import ModuleType

import pytest

from book.cells import TAUGHT
from book.kernel.needs import code_of, needs, used
from distlib.caching import distribution as dist
from tests.compiling import with_source
from tests.repository import NOTEBOOKS, ROOT, code_cells, pages_in_order, read, require_none, source_of

ANSWERS = tomllib.loads(Path(__file__).with_name("coding_exercises.toml").read_text(encoding="utf-8"))
CHAPTERS = {path.relative_to(ROOT / "chapters").with_suffix("").as_posix(): path for path in NOTEBOOKS}
QUICK = ("consistency/timestamps", "transactions/log_based")


def exercises_with(key):
    return [
        pytest.param(chapter, cell, marks=[] if chapter in QUICK else [pytest.mark.slow])
        for chapter, cells in ANSWERS.items()
        for cell, answers in cells.items()
        if key in answers
    ]


def cells_up_to(chapter, cell):
    """Return the sources of a chapter's code cells, ending with the given one."""
    cells = code_cells(read(CHAPTERS[chapter]))
    return [source_of(each) for each in cells[: [each["id"] for each in cells].index(cell) + 1]]


def functions_in(tree):
    return [node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)]


def printed_solution(chapter, cell):
    """Return the code that a solution's cell lists with `source`, or else the code in the cell itself."""
    (shown,) = (each for each in read(CHAPTERS[chapter])["cells"] if each["id"] == ANSWERS[chapter][cell]["solution"])
    if shown["cell_type"] == "markdown":
        return source_of(shown).split("```")[1].removeprefix("python")
    *above, solution = cells_up_to(chapter, shown["id"])
    if not solution.startswith("source("):
        return solution
    names = {}
    exec(code_of(needs(above, solution)), names)
    return str(eval(solution, names))


def with_solution(chapter, cell):
    """Paste the printed methods into the exercise's class, or the printed function under the exercise's name."""
    tree = ast.parse(cells_up_to(chapter, cell)[-1])
    printed = functions_in(ast.parse(printed_solution(chapter, cell)))
    starter = functions_in(tree)[0]
    owner = next(node for node in ast.walk(tree) if starter in ast.iter_child_nodes(node))
    if owner is tree:
        printed[-1].name = starter.name
    place = owner.body.index(starter)
    owner.body[place : place + 1] = printed
    return ast.unparse(tree)


def with_body(chapter, cell, body):
    tree = ast.parse(cells_up_to(chapter, cell)[-1])
    functions_in(tree)[0].body = ast.parse(body).body
    return ast.unparse(tree)


@pytest.fixture
def verdict(chapter, cell, monkeypatch):
    """Provide a function that runs code in place of the cell, and returns what the reader sees."""
    *above, _ = cells_up_to(chapter, cell)

    def run(code):
        notebook = ModuleType("notebook")
        monkeypatch.setitem(sys.modules, "notebook", notebook)  # Dataclasses look up their module.
        exec(with_source(code_of(needs(above, code))), vars(notebook))
        body = ast.parse(code).body
        last = ast.unparse(body.pop()) if isinstance(body[-1], ast.Expr) else "None"
        with redirect_stdout(StringIO()) as printed:
            exec(with_source("\n".join(map(ast.unparse, body))), vars(notebook))
            shown = eval(with_source(last, "eval"), vars(notebook))
        return printed.getvalue() + ("" if shown is None else str(shown))

    return run


def is_accepted(chapter, cell, said):
    return bool(re.match(ANSWERS[chapter][cell].get("accepted", "Right"), said))


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.style
def test_every_coding_exercise_has_answers(chapter):
    """An `Exercise` in the notebook has its own sample answers, which test_notebook_exercises.py tries."""
    found, text = set(), ""
    own = re.findall(r"(?m)^(\w+) = Exercise\(", "\n".join(map(source_of, read(CHAPTERS[chapter])["cells"])))
    listed = {cell for cell, answers in ANSWERS.get(chapter, {}).items() if answers["right"]}
    for cell in read(CHAPTERS[chapter])["cells"]:
        source = source_of(cell)
        if cell["cell_type"] == "markdown":
            text = source
        elif "live" in cell["metadata"].get("tags", ()) and "def " in source:
            is_exercise = ".exercises." in source or re.search("Your turn|## Exercises", text)
            has_samples = cell["id"] not in listed and any(f"{name}.check(" in source for name in own)
            found |= {cell["id"]} if is_exercise and not has_samples else set()
    require_none(found - listed, "Check the answers in these cells with an `Exercise` that the notebook defines")
    require_none(listed - found, "Remove these cells, which aren't exercises, from tests/coding_exercises.toml")


@pytest.mark.parametrize(("chapter", "cell"), [case.values for case in exercises_with("solution")])
def test_a_printed_solution_finds_its_names_in_a_notebook_and_in_a_page(chapter, cell):
    *above, starter = cells_up_to(chapter, cell)
    pasted = with_solution(chapter, cell)
    wanted, taught = used(pasted) - {*dir(builtins)}, {}
    exec(TAUGHT, taught)
    assert wanted <= {name for statement in needs(above, pasted) for name in statement.binds}
    assert wanted - {*taught} <= {name for statement in needs(above, starter) for name in statement.binds}


@pytest.mark.parametrize(("chapter", "cell"), exercises_with("solution"))
def test_a_printed_solution_passes_when_it_is_pasted(chapter, cell, verdict):
    said = verdict(with_solution(chapter, cell))
    assert is_accepted(chapter, cell, said), said


@pytest.mark.parametrize(("chapter", "cell"), exercises_with("right"))
def test_a_differently_written_answer_passes(chapter, cell, verdict):
    for body in ANSWERS[chapter][cell]["right"]:
        said = verdict(with_body(chapter, cell, body))
        assert is_accepted(chapter, cell, said), f"{body}\n{said}"


@pytest.mark.parametrize(("chapter", "cell"), exercises_with("accepted"))
def test_an_exercise_with_a_verdict_of_its_own_rejects_its_starting_code(chapter, cell, verdict):
    said = verdict(cells_up_to(chapter, cell)[-1])
    assert not is_accepted(chapter, cell, said), said


@pytest.mark.parametrize(("chapter", "cell"), exercises_with("wrong"))
def test_a_nearly_right_answer_gets_a_hint_about_its_mistake(chapter, cell, verdict):
    for hint, body in ANSWERS[chapter][cell]["wrong"]:
        said = verdict(with_body(chapter, cell, body))
        assert not is_accepted(chapter, cell, said), body
        assert hint in said


def test_doubling_the_cluster_accepts_the_measured_fraction():
    moved = [dist.hash_of(key) % 10 != dist.hash_of(key) % 20 for key in dist.KEYS]
    dist.exercises.double.require(sum(moved) / len(moved))


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.style
def test_the_text_refers_to_an_exercise_by_its_number_in_the_book(chapter):
    numbered = [page for page in pages_in_order() if page.startswith("chapters/") and not page.endswith("index")]
    numbers = {(str(number), page) for number, page in enumerate(numbered, start=1)}
    text = "\n".join(map(source_of, read(CHAPTERS[chapter])["cells"]))
    for reference in re.findall(r"\b[Ee]xercise (\d+(?:\.\d+)?)", text):
        chapter_number, _, number = reference.rpartition(".")
        remedy = f"Replace `Exercise {reference}` with a link, because the numbers depend on the table of contents."
        assert (chapter_number, f"chapters/{chapter}") in numbers, remedy
        assert f"**{number}. " in text, remedy
