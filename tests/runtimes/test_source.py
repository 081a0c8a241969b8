"""A function's source is found wherever people write code, and a text that has changed since is never taken for it."""

import argparse
import importlib
import inspect
import subprocess
import sys
import textwrap

import nbformat
import pytest
from nbclient import NotebookClient

from distlib.project import store
from distlib.runtimes._own_sets import OwnSets
from distlib.runtimes._source import definition_of
from tests.repository import ROOT


@pytest.mark.parametrize("module", [argparse, store], ids=["standard", "ours"])
def test_every_function_of_a_large_module_gets_a_twin(module):
    members = [*vars(module).values()]
    members += [each for owner in members if inspect.isclass(owner) for each in vars(owner).values()]
    functions = [each for each in members if inspect.isfunction(each) and each.__code__.co_filename == module.__file__]
    assert len(functions) > 5
    assert [each for each in functions if not OwnSets(()).add(each)] == []


def test_lambdas_on_one_line_are_told_apart():
    first, second = lambda x: x + 1, lambda x: x + 2
    assert [definition_of(each.__code__).tree.body.right.value for each in (first, second)] == [1, 2]


def test_a_function_whose_assertion_pytest_has_rewritten_is_found():
    def checked(votes):
        assert all(vote for vote in votes), "an empty vote"

    assert definition_of(checked.__code__).tree.name == "checked"


def test_an_edit_hides_only_the_function_that_it_changes(tmp_path, monkeypatch):
    text = "def edited(a):\n    if a:\n        print(1)\n    print(2)\n\ndef moved():\n    return moved\n"
    (tmp_path / "edited_later.py").write_text(text)
    monkeypatch.syspath_prepend(tmp_path)
    module = importlib.import_module("edited_later")
    del sys.modules["edited_later"]
    (tmp_path / "edited_later.py").write_text("\n\n" + text.replace("    print(2)", "        print(2)"))
    assert definition_of(module.edited.__code__) is None
    assert definition_of(module.moved.__code__).tree.lineno == 8


TELLER = """
from dataclasses import dataclass, replace
from distlib import explore
from distlib.node import Node

VOTES = ["ann", "ben"]

@dataclass(frozen=True)
class Teller(Node):
    winner: str = ""

    def on_start(self, saved):
        return replace(self, winner=max(POOL,
                                        key=VOTES.count)), ()
"""
SORTED, TIED = TELLER.replace("POOL", "sorted(set(VOTES))"), TELLER.replace("POOL", "set(VOTES)")
CHECK = """
try:
    print(explore({"t": Teller()}, always={"ann": lambda w: {each.winner for each in w.of(Teller)} == {"ann"}}).verdict)
except TypeError as error:
    print(error)
"""
PROVED, REFUSED = "Verdict.HOLDS", "Teller.on_start must be deterministic"


def test_a_program_on_the_command_line_has_a_source():
    printed = subprocess.run([sys.executable, "-c", SORTED + CHECK], cwd=ROOT, capture_output=True, text=True).stdout
    assert printed.strip() == PROVED


def test_timed_cells_and_reloaded_modules_work_like_any_other_code(tmp_path, monkeypatch):
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    write = "open('ballot.py', 'w').write({!r}); os.utime('ballot.py', (0, time.time() + {}))".format
    cells = {
        "%%time\n" + SORTED + CHECK: PROVED,
        "%%time\n" + textwrap.indent(TIED + CHECK, "  "): REFUSED,
        f"%load_ext autoreload\n%autoreload 2\nimport os, time\n{write(SORTED, 0)}": "",
        "from ballot import Teller" + CHECK: PROVED,
        write(TIED, 10): "",
        CHECK: REFUSED,
    }
    notebook = nbformat.v4.new_notebook(cells=[*map(nbformat.v4.new_code_cell, cells)])
    NotebookClient(notebook, resources={"metadata": {"path": tmp_path}}).execute()
    printed = ["".join(each.get("text", "") for each in cell.outputs) for cell in notebook.cells]
    assert [text[: len(start)] for text, start in zip(printed, cells.values(), strict=True)] == [*cells.values()]
    assert "max(set(VOTES)," in printed[1]
