"""A chapter's models and its central experiment are in its cells, and any cell can be run again."""

import ast
import re
from functools import cache

import pytest

from tests.repository import ROOT, code_cells, python_of, read, require_none
from tools._chapter.listings import is_listing
from tools.bundle_python import used

WITHOUT_A_MODEL = ("lab_", "index", "project", "questions", "summary", "limits_of_consensus")
NOTEBOOKS = sorted(path.relative_to(ROOT).with_suffix("").as_posix() for path in ROOT.glob("chapters/**/[!.]*.ipynb"))
CHAPTERS = [page for page in NOTEBOOKS if not page.split("/")[-1].startswith(WITHOUT_A_MODEL)]


def cells_of(page, tag=None):
    cells = code_cells(read(ROOT / f"{page}.ipynb"))
    return [cell for cell in cells if tag is None or tag in cell["metadata"].get("tags", ())]


@pytest.mark.parametrize("page", CHAPTERS)
@pytest.mark.style
def test_a_chapter_shows_its_model_and_its_experiment(page):
    for tag in ("model", "experiment"):
        assert cells_of(page, tag), f"Add a cell with the tag `{tag}`, as docs/writing_a_chapter.md describes."
        folded = [cell["id"] for cell in cells_of(page, tag) if "hide-input" in cell["metadata"]["tags"]]
        assert not folded, f"Readers must see the {tag}. Remove the tag `hide-input` from the cells {folded}."


@pytest.mark.parametrize("page", CHAPTERS)
@pytest.mark.style
def test_each_model_cell_is_compared_with_an_independent_result(page):
    sources = [python_of(cell) for cell in cells_of(page, "hide-input")]
    compared = {name for source in sources if "assert_allclose(" in source for name in used(source)}
    alone = [cell["id"] for cell in cells_of(page, "model") if not assignments(python_of(cell))[0] & compared]
    assert not alone, f"Compare the models in {alone} with `assert_allclose` (see docs/checking_a_chapter.md)."


CHANGING_METHODS = {"add", "append", "clear", "extend", "insert", "pop", "remove", "setdefault", "sort", "update"}


@cache
def assignments(source):
    """Return the global names that a cell binds other than by importing, and the ones that it changes in place."""
    bound, changed = set(), set()
    nodes = [*ast.parse(source).body]
    for node in nodes:
        match node:
            case ast.FunctionDef(name=name) | ast.ClassDef(name=name):
                bound.add(name)
                continue
            case ast.Lambda() | ast.ListComp() | ast.SetComp() | ast.DictComp() | ast.GeneratorExp():
                continue
            case ast.Name(id=name, ctx=ast.Store()):
                bound.add(name)
            case ast.AugAssign(target=ast.Name(id=name)) | ast.Subscript(value=ast.Name(id=name), ctx=ast.Store()):
                changed.add(name)
            case ast.Call(func=ast.Attribute(value=ast.Name(id=name), attr=method)) if method in CHANGING_METHODS:
                changed.add(name)
        nodes += ast.iter_child_nodes(node)
    return bound, changed


def inputs(source):
    """Return the names that a cell takes from other cells. A name that it binds before reading it is its own."""
    bound, changed = assignments(source)
    mentions = [node for node in ast.walk(ast.parse(source)) if isinstance(node, ast.Name)]
    own = set()
    for name in bound:
        places = [node for node in mentions if node.id == name]
        first_line = min((node.lineno for node in places), default=0)
        if not any(isinstance(node.ctx, ast.Load) for node in places if node.lineno == first_line):
            own.add(name)
    return (used(source) - own) | (changed - bound)


def rerun_faults(sources):
    """Return the names whose values would differ if the cell that reads them were run again at the end."""
    faults, defined, generators = [], set(), set()
    for number, source in enumerate(sources, start=1):
        taken = inputs(source) & defined
        faults += [f"code cell {number} draws from the generator `{name}`" for name in sorted(taken & generators)]
        for later, other in enumerate(sources[number - 1 :], start=number):
            overwritten = taken & set.union(*assignments(other))
            faults += [f"code cell {number} reads `{name}`, which cell {later} changes" for name in sorted(overwritten)]
        defined |= assignments(source)[0]
        generators |= {*re.findall(r"^(\w+) = [\w.]*(?:default_rng|Random)\([^()]*\)$", source, re.MULTILINE)}
    return faults


@pytest.mark.parametrize("page", [page for page in NOTEBOOKS if "/lab_" not in page])  # labs change real systems
@pytest.mark.style
def test_running_an_earlier_cell_again_gives_the_same_result(page):
    # A listing neither reads nor binds the notebook's names.
    faults = rerun_faults(["" if is_listing(cell) else python_of(cell) for cell in cells_of(page)])
    require_none(faults, "So that a cell can run again, give it a variable or a generator of its own")


@pytest.mark.parametrize(
    ("sources", "fault"),
    [
        (["n = 3", "print(n)", "n = 4"], "code cell 2 reads `n`, which cell 3 changes"),
        (["n = 3", "print(n)", "for n in (1, 2): pass"], "code cell 2 reads `n`, which cell 3 changes"),
        (["n = 3", "def f(): return n", "print(f())", "n = 4"], "code cell 2 reads `n`, which cell 4 changes"),
        (["n = 3", "n = n + 1"], "code cell 2 reads `n`, which cell 2 changes"),
        (["log = []", "log.append(1)"], "code cell 2 reads `log`, which cell 2 changes"),
        (["rng = np.random.default_rng(1)", "rng.random()"], "code cell 2 draws from the generator `rng`"),
    ],
)
def test_a_cell_that_depends_on_the_order_of_execution_is_found(sources, fault):
    assert rerun_faults(sources) == [fault]


def test_cells_may_reuse_a_name_that_each_binds_for_itself():
    assert rerun_faults(["n = 3\nprint(n)", "for n in (1, 2):\n    print(n)", "n = 5\nprint(n)"]) == []
