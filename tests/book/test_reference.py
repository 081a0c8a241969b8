"""The API reference lists everything that the book uses, documents it fully, and gives no answers away."""

import ast
import builtins
import doctest
import inspect
import re
from enum import Enum
from importlib import import_module
from pkgutil import resolve_name
from symtable import symtable

import pytest

from book._ext.api_index import MAIN_PAGE, chapter_packages, public_names
from book.edition import Edition
from distlib import VERBS
from distlib.__main__ import _COMMANDS
from tests.book.page_rules import anchors, parse
from tests.repository import NOTEBOOKS, ROOT, code_cells, pages_in_order, python_of, read, short, source_of
from tools.bundle_python import used
from tools.paper import printed_pages
from tools.translate import SITE, table_of
from tools.translation.contents import translated_toc

PUBLIC = public_names()
REFERENCE = [page for page in pages_in_order() if page.startswith("book/reference")]


# ---- Everything that the book uses is listed -------------------------------------------------------------------------


def unlisted(source):
    """Return the names in distlib that some code imports, or reaches through a module, and the reference omits."""
    tree = ast.parse(source)
    imported, used = {}, set()
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            for alias in node.names:
                top = alias.name.partition(".")[0]
                imported[alias.asname or top] = alias.name if alias.asname else top
        elif isinstance(node, ast.ImportFrom) and node.module.partition(".")[0] == "distlib":
            for alias in node.names:
                for name in star_import(node.module) if alias.name == "*" else [alias.name]:
                    imported[alias.asname or name] = f"{node.module}.{name}"
                    used.add(f"{node.module}.{name}")
    for node in ast.walk(tree):
        if isinstance(node, ast.Attribute) and re.fullmatch(r"[\w.]+", ast.unparse(node)):
            first, _, rest = ast.unparse(node).partition(".")
            if imported.get(first, "").partition(".")[0] == "distlib":
                used.add(f"{imported[first]}.{rest}")
    return sorted({name for name in map(first_unlisted, used) if name})


def star_import(module):
    namespace = {}
    exec(f"from {module} import *", namespace)
    return [name for name in namespace if name != "__builtins__"]


def first_unlisted(path):
    """Follow a dotted path through modules. Return the first thing in it that isn't a module, unless that is listed."""
    module, *names = path.split(".")
    if module == "distlib" and names and names[0] in PUBLIC.get(VERBS.get(names[0]), ()):
        return None  # It is listed under the module that defines it.
    for name in names:
        if name in PUBLIC.get(module, ()):
            return None
        module = f"{module}.{name}"
        try:
            import_module(module)
        except ModuleNotFoundError:
            return module
    return None


def code_of(path):
    """Return the Python in a notebook or a page: its cells, its live cells and the listings in its text."""
    if path.suffix == ".ipynb":
        notebook = read(path)
        code = [python_of(cell) for cell in code_cells(notebook)]
        text = "\n".join(source_of(cell) for cell in notebook["cells"] if cell["cell_type"] == "markdown")
    else:
        code, text = [], path.read_text(encoding="utf-8")
    for block in re.findall(r"^```(?:\{live\}|python)\n(?::\w+:[^\n]*\n)*(.*?)^(?:===|```)$", text, re.S | re.M):
        examples = doctest.DocTestParser().get_examples(block)
        code += [example.source for example in examples] or [block]
    return "\n".join(code)


def names_in_listings(path):
    """Return the names in a notebook's listings, which it imports so that a reader can paste one into a class."""
    cells = code_cells(read(path)) if path.suffix == ".ipynb" else []
    listings = [source_of(cell) for cell in cells if "listing" in cell["metadata"].get("tags", ())]
    return set(re.findall(r"\w+", "\n".join(listings)))


@pytest.mark.parametrize("path", [*NOTEBOOKS, *sorted((ROOT / "book").glob("*.md"))], ids=short)
@pytest.mark.style
def test_the_reference_lists_everything_that_a_page_uses(path):
    missing = [name for name in unlisted(code_of(path)) if name.rpartition(".")[2] not in names_in_listings(path)]
    assert missing == [], f"Replace {missing} with names from the API reference, because others may change."


def test_live_cells_and_listings_count_as_code():
    assert "from distlib.puzzles import puzzle" in code_of(ROOT / "book/puzzles.md")
    assert "from distlib import leave_out" in code_of(ROOT / "book/your_own.md")
    assert "from distlib.client import Client" in code_of(ROOT / "chapters/project.ipynb")


TPC = "from distlib.transactions import two_phase_commit as tpc\n"


@pytest.mark.parametrize(
    ("source", "missing"),
    [
        ("from distlib.node import Send, spaced", "distlib.node.spaced"),
        ("from distlib.client import *", "distlib.client.replace"),
        ("import distlib.node\ndistlib.node.spaced('A')", "distlib.node.spaced"),
        ("import distlib.node as n\nn.spaced('A')", "distlib.node.spaced"),
        (TPC + "tpc.protocol.Entry", "distlib.transactions.two_phase_commit.protocol.Entry"),
        (TPC + "tpc.exercises.foo.check(1)", "distlib.transactions.two_phase_commit.exercises.foo"),
    ],
)
def test_an_unlisted_name_is_found_however_it_is_reached(source, missing):
    assert missing in unlisted(source)


def test_listed_names_and_their_attributes_are_accepted():
    assert unlisted(TPC + "tpc.banks(2), tpc.Bank.on_ask, tpc.exercises.lossy.check(1)") == []


def test_every_chapter_package_is_found():
    packages = {
        f"distlib.{path.parent.name}.{path.stem}"
        for path in NOTEBOOKS
        if (ROOT / "distlib" / path.parent.name / path.stem).is_dir()
    }
    assert packages == set(chapter_packages())


# ---- The main page documents each entry fully ------------------------------------------------------------------------

MAIN = {
    f"{module}.{name}": getattr(import_module(module), name)
    for section in MAIN_PAGE.values()
    for module, names in section.items()
    for name in names
}


def sections_of(documented):
    """Return the sections of a numpy-style docstring by their headings."""
    _, *parts = re.split(r"^(\w[\w ]*)\n-{3,}\n", inspect.cleandoc(documented.__doc__ or ""), flags=re.M)
    return dict(zip(parts[::2], parts[1::2], strict=True))


def described_in(section):
    """Return the names that a section lists with a description under them."""
    headings = re.findall(r"^(\S[^:\n]*)(?::.*)?\n +\S", section, re.M)
    return {name.strip(" *") for heading in headings for name in heading.split(",")}


def gaps(documented):
    """Return what the docstring of a function or a class lacks."""
    sections = sections_of(documented)
    described = described_in(sections.get("Parameters", ""))
    parameters = inspect.signature(documented).parameters
    found = []
    if inspect.isfunction(documented):
        if not (sections.get("Returns") or sections.get("Yields")):
            found.append("no result")
        if not any(parameter.kind is parameter.VAR_KEYWORD for parameter in parameters.values()):
            found += [f"{name} is not a parameter" for name in sorted(described - set(parameters))]
    if inspect.isfunction(documented) or not ("Attributes" in sections or getattr(documented, "_is_protocol", False)):
        found += [f"{name} is not described" for name in parameters if name not in described and name[0] != "_"]
    if ">>> " not in sections.get("Examples", ""):
        found.append("no example")
    return found


@pytest.mark.parametrize("name", [name for name, value in MAIN.items() if inspect.isfunction(value)])
def test_a_function_on_the_main_page_documents_its_parameters_its_result_and_an_example(name):
    assert gaps(MAIN[name]) == []


@pytest.mark.parametrize(
    "name", [name for name, value in MAIN.items() if inspect.isclass(value) and not issubclass(value, Enum)]
)
def test_a_class_on_the_main_page_documents_its_parameters_or_attributes_and_an_example(name):
    assert gaps(MAIN[name]) == []


@pytest.mark.parametrize("name", [name for name, value in MAIN.items() if ">>> " in (value.__doc__ or "")])
def test_an_example_on_the_main_page_imports_what_it_uses(name):
    """A doctest can see its module's names, but a reader who pastes the example cannot."""
    examples = doctest.DocTestParser().get_examples(MAIN[name].__doc__)
    assert (
        used("".join(example.source for example in examples)) - set(dir(builtins)) - imported_or_bound(examples)
        == set()
    )


def imported_or_bound(examples):
    tables = [symtable(example.source, "example", "exec") for example in examples]
    return {each.get_name() for table in tables for each in table.get_symbols() if each.is_local()}


def test_each_gap_in_a_docstring_is_found():
    def wait(seconds, jitter):
        """Wait.

        Parameters
        ----------
        seconds : float
            How long.
        limit : float
            A parameter that was removed.
        jitter : float
        """

    assert gaps(wait) == ["no result", "limit is not a parameter", "jitter is not described", "no example"]


# ---- The built pages -------------------------------------------------------------------------------------------------


def test_every_listed_name_and_command_has_an_anchor(book):
    wanted = {f"{module}.{name}" for module, names in PUBLIC.items() for name in names}
    wanted |= {f"command-{command.module}" for command in _COMMANDS}
    assert wanted - {anchor for page in REFERENCE for anchor in anchors(book / f"{page}.html")} == set()


@pytest.mark.parametrize(
    "name",
    [
        "distlib.transactions.log_based.exercises.recover",
        "distlib.transactions.two_phase_commit.prepared_first",
        "distlib.consistency.consensus.election_restriction",
    ],
)
def test_a_solution_is_listed_without_its_docstring(book, name):
    entry = parse(book / f"book/reference_{name.split('.')[1]}.html").find(id=name).parent
    assert resolve_name(name).__doc__.splitlines()[0] not in entry.get_text()


def test_the_chapters_packages_show_no_worked_examples(book):
    for topic in {package.split(".")[1] for package in chapter_packages()}:
        assert ">>>" not in parse(book / f"book/reference_{topic}.html").find("article").get_text()


def test_the_chinese_address_of_the_reference_leads_to_the_english_page(book):
    assert parse(book / "zh/book/reference.html").find("a")["href"] == "../../book/reference.html"


def test_the_chinese_table_of_contents_marks_the_pages_that_are_in_english():
    toc = translated_toc(Edition(ROOT / "_toc.yml"), table_of("program") | table_of(SITE))
    entries = [entry for part in toc["parts"] for entry in part["chapters"]]
    marked = {entry["file"] for entry in entries if entry.get("title", "").endswith("（英文）")}
    assert marked >= set(REFERENCE)
    assert "book/glossary" not in marked
    titles = [entry["title"].removesuffix("（英文）") for entry in entries if entry["file"] in REFERENCE]
    assert [title for title in titles if title.isascii()] == []


def test_the_printed_book_leaves_out_the_reference():
    assert [page for page in printed_pages() if page in REFERENCE] == []
