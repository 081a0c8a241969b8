"""An edited listing changes the library until it is undone, and an edit that can't be applied is refused."""

import ast
import builtins
import linecache
from concurrent.futures import Executor
from functools import cache
from symtable import symtable
from textwrap import indent
from unittest.mock import Mock

import pytest

from book import cells as sandbox
from book.kernel.needs import code_of, needs
from distlib import claim, claims, deploy, explain, explore, listing, stress
from distlib._cells import listings
from distlib._cells.listings import ListingError, checksums, globals_in
from distlib.consistency import consensus
from distlib.consistency import voting as vote
from distlib.consistency.voting import protocol
from distlib.runtimes.simulator.many_seeds import replicate
from tests.controls.mistakes import Patch
from tests.experiments.editing import cells_of, run_edited
from tests.repository import NOTEBOOKS, code_cells, python_of, read, short
from tools._chapter.listings import UnlistableError, is_listing, refresh
from tools.translation.segments import in_code

IMPORTS = "from distlib import listing\nfrom distlib.consistency import consensus, voting as vote\n"
VERSION_TEST = "        if version <= self.newest:\n            return self, (answer,)\n"
OLD, NEW = vote.Version(1, 1), vote.Version(2, 0)


def listed(*things):
    cells = [
        {"cell_type": "code", "source": IMPORTS, "metadata": {}},
        {"cell_type": "code", "id": "new", "source": f"source({', '.join(things)})", "metadata": {"tags": ["listing"]}},
    ]
    refresh(cells)
    return cells[1]["source"]


REPLICA = listed("vote.Replica.on_ask", "vote.Replica.on_store")
CARELESS = REPLICA.replace(VERSION_TEST, "")


@pytest.fixture
def names():
    yield {"__name__": "notebook", "listing": listing, "vote": vote, "consensus": consensus}
    listings.enforce({})


@pytest.fixture
def run(names, capsys):
    """Provide a function that runs a cell, and returns what it prints."""

    def run_cell(source):
        linecache.cache["<cell>"] = len(source), None, source.splitlines(keepends=True), "<cell>"
        exec(compile(source, "<cell>", "exec"), names)
        return capsys.readouterr().out

    return run_cell


def kept():
    """Return the version that a replica holds after a late message."""
    return vote.Replica(NEW).on_store("ann", 1, OLD)[0].newest


@pytest.mark.parametrize("undo", [REPLICA, "listing.undo()"], ids=["restored", "undone"])
def test_an_edit_is_in_force_until_it_is_undone(run, undo):
    assert "Your edit of Replica.on_store is in force." in run(CARELESS)
    assert kept() == OLD
    assert run(undo) == "The book's code is in force.\n"
    assert kept() == NEW


def test_an_unedited_listing_is_silent_and_leaves_the_names_of_the_notebook_alone(run, names):
    run("Replica = Send = 'mine'")
    before = dict(names)
    assert run(REPLICA.replace("turn):", "turn):  # 注释")) == ""
    assert names == before


def test_an_unedited_listing_does_not_mend_the_library(run):
    with Patch(vote.Replica.on_store, "version <= self.newest", "False").in_package():
        run(REPLICA)
        assert kept() == OLD


def test_an_old_workbook_changes_only_the_methods_that_the_reader_has_edited(run):
    code = CARELESS.partition("\n")[2]
    old = f'@listing(vote.Replica, "{"".join(checksums(ast.parse(code).body[0]).values())}")\n{code}'
    assert "The library's version of on_store differs" in run(old)
    assert "Your edit of Replica.on_ask is" in run(old.replace("self.newest)),)", "NOTHING)),)"))
    assert kept() == NEW


def test_the_checksums_of_released_listings_never_change():
    code = 'class Bank(Node):\n    """A bank."""\n    cash: int = 0\n    def pay(self, *, to=None): return f"{to!r:>4}"'
    assert checksums(ast.parse(code).body[0]) == {"": "5awl", "pay": "kzdk"}


def test_a_function_with_an_import_has_the_same_checksum_on_every_python():
    assert checksums(ast.parse("def f():\n    import os\n    from os import sep").body[0])["f"] == "x43g"


def test_an_edit_can_print_and_use_new_helpers_and_the_names_of_the_module_and_of_the_notebook(run):
    helpers = (
        "\n\n@property\ndef is_empty(self):\n    return self.newest == NOTHING"
        "\n\ndef on_message(self, source, message):\n    print(label, self.is_empty)"
        "\n    return super().on_message(source, message)"
    )
    before = dict(vars(vote.Replica)), dict(vars(protocol))
    for label in ("first", "second"):
        run(f"label = {label!r}\n{REPLICA}{indent(helpers, '    ')}")
        assert run("vote.Replica().on_message('ann', vote.Ask(1))") == f"{label} True\n"
    listing.undo()
    assert (vars(vote.Replica), vars(protocol)) == before


def test_an_edit_and_its_undoing_empty_the_caches_of_the_notebook(run, monkeypatch):
    remembered = cache(kept)
    monkeypatch.setattr("__main__.remembered", remembered, raising=False)
    for source, version in [(REPLICA, NEW), (CARELESS, OLD), (REPLICA, NEW)]:
        run(source)
        assert remembered() == version


def test_an_edit_reaches_an_alias_of_the_method(run):
    run(listed("consensus.Server.on_timer").replace("self.replicate()", "'edited'"))
    assert consensus.DisruptiveServer("s1", (), role="leader").on_timer("timeout")[1] == "edited"


def test_a_function_and_a_whole_class_can_be_edited(run):
    run(listed("consensus.written", "vote.Replica").replace('"–"', '"empty"').replace(VERSION_TEST, ""))
    assert (consensus.written(consensus.Server.log), kept()) == ("empty", OLD)


def test_a_listing_undoes_only_its_own_edit(run):
    run(CARELESS)
    assert "Your edit of Replica.on_store" in run(listed("vote.Replica.on_store"))
    assert kept() == OLD


@pytest.mark.parametrize(
    ("source", "remedy"),
    [
        (REPLICA.replace("class Replica:", "class Replica(Mine):"), "write a subclass"),
        (REPLICA.replace("class Replica:", "class Mine:"), "write a subclass"),
        (REPLICA.replace("class Replica:", "class Replica:\n    limit = 3"), "write a subclass"),
        (listed("vote.Replica").replace("frozen=True", "frozen=False"), "write a subclass"),
        (listed("vote.Replica").replace("= NOTHING", "= Version(1, 1)"), "write a subclass"),
        (REPLICA.replace("on_store", "on_stor"), "Put `on_store` back"),
        (REPLICA.partition("    def on_store")[0], "Put `on_store` back"),
        (f"{REPLICA}\n    def on_strat(self, saved): ...", "Nothing calls `on_strat`"),
        (f"{REPLICA}\nNOTHING = vote.Version(1, 1)", "its own `NOTHING`"),
        (REPLICA.replace("Save(", "Safe("), "uses `Safe`, which has no value"),
        ("answer = 42\n" + REPLICA.replace("answer = Send", "Send"), "uses `answer`, which has no value"),
    ],
    ids=lambda text: "" if "\n" in text else text,
)
def test_an_edit_that_cannot_be_applied_is_refused_and_changes_nothing(run, source, remedy):
    run(CARELESS)
    with pytest.raises(ListingError, match=remedy) as refusal:
        run(source)
    assert refusal.value._render_traceback_() == [str(refusal.value)]
    assert kept() == OLD


def test_a_refusal_says_that_an_earlier_edit_is_still_in_force(run):
    run(CARELESS)
    with pytest.raises(ListingError, match=r"Your earlier edit of Replica\.on_store is still in force"):
        run(REPLICA.replace("self.newest", "nevest"))
    assert kept() == OLD


def test_every_verdict_tick_and_exercise_names_the_edit_once(run, capsys):
    nodes, true = vote.register(replicas=1, write=1, ann=(1,)), {"true": lambda world: len(world.nodes) == 2}
    earlier = explore(nodes, always=true)
    run(CARELESS)
    results = {
        "checked": explore(nodes, always=true),
        "simulated": stress(nodes, always=true, runs=2),
        "explained": explain(nodes, always=true),
        "predicted": 1,
    }
    for way, result in results.items():
        claim("it holds", **{way: result})
        assert capsys.readouterr().out.count("Your edit of Replica.on_store is in force.") == 1
        assert way == "predicted" or "Your edit" in str(result)
    assert "Your edit" in run("vote.exercises.better.check('three')")
    assert "Your edit" not in str(earlier)


@pytest.mark.parametrize(
    ("source", "is_warned"),
    [
        (CARELESS.partition("\n")[2], True),
        (listed("vote.Replica").partition("\n")[2], True),
        (f"# {listed('vote.all_done')}", True),
        (CARELESS, False),
        ("class Replica(vote.Replica):\n    def on_store(self): ...", False),
    ],
    ids=["some methods", "a whole class", "commented out", "intact", "a subclass"],
)
def test_a_listing_that_has_lost_its_decorator_gets_a_warning(names, capsys, monkeypatch, source, is_warned):
    shell = Mock(user_ns=names)
    monkeypatch.setattr(claims, "stops_at_failures", True)  # so that the extension's settings are undone
    monkeypatch.setattr(claims, "gc", Mock())
    claims.load_ipython_extension(shell)
    event, warn = shell.events.register.call_args.args
    warn(Mock(raw_cell=source))
    assert event == "pre_run_cell"
    assert ("Without its @listing line" in capsys.readouterr().out) == is_warned


def test_other_processes_are_refused_because_they_would_lack_the_edit(run):
    run(CARELESS)
    with pytest.raises(ListingError, match="New processes"):
        deploy(vote.register())
    with pytest.raises(ListingError, match="New processes"):
        replicate(abs, 2, executor=Executor())


def test_every_cell_below_needs_an_edited_listing_and_none_needs_an_unedited_one():
    assert "@listing" in code_of(needs([IMPORTS, "nodes = vote.register()", CARELESS], "print(nodes)"))
    assert code_of(needs([IMPORTS, "Replica = 1", REPLICA], "print(Replica)")) == "Replica = 1"


def test_an_edit_does_not_leak_into_another_cell_of_the_sandbox(names, monkeypatch):
    monkeypatch.setattr(sandbox, "_pages", lambda: {"": [{"before": IMPORTS, "source": "", "after": ""}]})
    assert "Your edit" in sandbox.answer(CARELESS, "", 0)
    sandbox.answer("pass", "", 0)
    assert kept() == NEW


def test_only_the_comments_and_docstrings_of_a_listing_are_translated():
    code = '@listing(Bank, "abcd")\nclass Bank:\n  def label(self):\n    """Say it."""\n    return "in doubt"  # so'
    translated = in_code(code, {"in doubt": "存疑", "Say it.": "说。", "so": "故"}.get, shown="in doubt")
    assert translated == code.replace("Say it.", "说。").replace("# so", "# 故")


def test_an_inherited_method_is_not_listed_under_its_heir():
    with pytest.raises(UnlistableError, match="list it from the base class"):
        listed("consensus.MajorityServer.on_vote")


def test_deleting_one_line_of_raft_shows_two_customers_with_the_same_number():
    sources, _ = cells_of("consistency/consensus")
    (edited,) = (number for number, source in enumerate(sources) if "\n            and place.term ==" in source)
    sources[edited] = "\n".join(line for line in sources[edited].split("\n") if "and place.term ==" not in line)
    check = next(number for number in range(edited, len(sources)) if "explore(" in sources[number])
    outcome = run_edited(sources[: check + 1], edited)
    assert outcome.marks == "✓✓✗"  # The two simulations pass, and the first search fails.
    assert "tells customer a: number 1" in outcome.text
    assert "tells customer b: number 1" in outcome.text


def listings_in(cell):
    """Return the code that a cell shows, as an editable listing or as the output of `source`."""
    outputs = [output.get("data", {}) for output in cell["outputs"]]
    printed = ["".join(each["text/plain"]) for each in outputs if "ds-source" in "".join(each.get("text/html", ""))]
    return [python_of(cell)] if is_listing(cell) else printed


def names_defined_by(code):
    return {each.get_name() for each in symtable(code, "cell", "exec").get_symbols() if each.is_local()}


def names_needed_by(code):
    tree = ast.parse(code)
    for function in (node for node in ast.walk(tree) if isinstance(node, ast.FunctionDef)):
        for variable in (node for node in ast.walk(function) if isinstance(node, ast.AnnAssign)):
            variable.annotation = ast.Constant(None)  # Python never evaluates a local variable's annotation.
    return globals_in(tree) - names_defined_by(code)


@pytest.mark.parametrize("path", NOTEBOOKS, ids=short)
def test_a_listing_finds_its_names_when_it_is_pasted_into_the_next_cell(path):
    defined, missing = set(dir(builtins)), []
    for cell in code_cells(read(path)):
        defined |= names_defined_by(python_of(cell))
        missing += [(cell["id"], name) for code in listings_in(cell) for name in names_needed_by(code) - defined]
    assert missing == [], "import each of these names above the cell that lists it"
