"""After any edit, the kernel's names are those that the cells would leave if they ran once from the top."""

import linecache
import random

import numpy as np
import pytest
from tqdm import tqdm

from book.kernel.history import History, RestartError
from distlib._cells import listings
from distlib.consistency import voting
from tests.test_listing import CARELESS, IMPORTS, NEW, OLD, REPLICA, kept


class Chapter:
    def __init__(self):
        self.names = {"__name__": "__main__"}
        self.history = History(self.names)

    def run(self, *sources):
        """Run the last cell, and return all the cells that this took."""
        self.history.go_back(sources[:-1])
        todo = sources[len(self.history.done) :]
        for source in todo:
            with self.history.running(source):
                linecache.cache["<cell>"] = len(source), None, source.splitlines(keepends=True), "<cell>"
                exec(compile(source, "<cell>", "exec"), self.names)
        return list(todo)


@pytest.fixture
def chapter():
    of_python, of_numpy = random.getstate(), np.random.get_state()
    yield Chapter()
    random.setstate(of_python)
    np.random.set_state(of_numpy)
    listings.enforce({})


def test_a_run_resumes_from_the_first_changed_cell_and_forgets_the_later_names(chapter):
    chapter.run("a = [1]", "b = 2")
    assert chapter.run("a = [1]", "b = 2", "c = 3") == ["c = 3"]
    assert chapter.run("a = [1]", "d = 4", "c = 3") == ["d = 4", "c = 3"]
    assert "b" not in chapter.names


@pytest.mark.parametrize(
    ("above", "cell"),
    [
        ("import numpy; a = numpy.ones(3)\ndef double(b): b *= 2", "double(a); x = a.sum()"),
        ("import numpy; a = numpy.random.default_rng(1)", "x = a.random()"),
        ("import numpy; numpy.random.seed(7)", "x = numpy.random.random()"),
        ("import random; random.seed(7)", "x = random.random()"),
        ("a = (n for n in range(9))", "x = next(a)"),
        ("class A: size = 1", "A.size += 1; x = A.size"),
        ("def note(seen=[]): seen.append(1); return len(seen)", "x = note()"),
        ("take = (lambda left: lambda: left.pop())([1, 2, 3])", "x = take()"),
    ],
)
def test_a_change_in_place_happens_once_however_often_its_cell_runs(chapter, above, cell):
    chapter.run("first = 1", above, cell)
    expected = chapter.names["x"]
    assert "first = 1" not in chapter.run("first = 1", above, cell)
    assert chapter.names["x"] == expected


@pytest.mark.parametrize(
    "definition",
    [
        "class A:\n    size: int = 1",
        "from typing import NamedTuple\nclass A(NamedTuple):\n    size: int",
        "from dataclasses import dataclass\n@dataclass(frozen=True)\nclass A:\n    size: int",
    ],
)
def test_a_class_with_annotations_is_not_defined_again_for_an_edit_below_it(chapter, definition):
    chapter.run(definition, "x = 1")
    assert chapter.run(definition, "x = 2") == ["x = 2"]


def test_importing_a_search_does_not_make_an_edit_run_the_chapter_again(chapter):
    imports = "from distlib import explore, stress"
    chapter.run(imports, "a = 1", "b = 2")
    assert chapter.run(imports, "a = 1", "b = 3") == ["b = 3"]


def test_sentences_that_are_added_below_an_edit_are_taken_back_without_running_the_story_again(chapter):
    above = "what_went_wrong = {'safe': 1}", "story = 1"
    chapter.run(*above, "listing = 1", "what_went_wrong |= {'safe': 2, 'live': 3}")
    assert chapter.run(*above, "listing = 2") == ["listing = 2"]
    assert chapter.names["what_went_wrong"] == {"safe": 1}


def test_a_cached_function_forgets_what_it_computed_for_an_undone_cell(chapter):
    for size in (1, 2):
        chapter.run("from functools import cache\nf = cache(lambda: size)", f"size = {size}; x = f()")
        assert chapter.names["x"] == size


def test_code_without_a_seed_draws_new_numbers(chapter):
    drawn = {chapter.run("import random", "x = random.random()") and chapter.names["x"] for _ in range(3)}
    assert len(drawn) == 3


def test_a_cell_that_failed_halfway_is_undone(chapter):
    with pytest.raises(ZeroDivisionError):
        chapter.run("a = []", "a.append(1); 1 / 0")
    chapter.run("a = []", "a.append(2)")
    assert chapter.names["a"] == [2]


def test_a_patch_to_a_library_is_made_once_and_only_a_restart_undoes_it(chapter, monkeypatch):
    monkeypatch.setattr(voting.Replica, "on_store", voting.Replica.on_store)
    patch = "from distlib.consistency import voting\nvoting.Replica.on_store = lambda *_: None"
    chapter.run(patch, "a = 1")
    assert chapter.run(patch, "a = 2") == ["a = 2"]
    with pytest.raises(RestartError):
        chapter.run("pass")


def test_the_edit_of_a_listing_is_made_and_undone_without_a_restart(chapter):
    chapter.run(IMPORTS, REPLICA, "a = 1")
    for listing, version in [(CARELESS, OLD), (REPLICA.replace("<=", "=="), OLD), (REPLICA, NEW), (CARELESS, OLD)]:
        assert chapter.run(IMPORTS, listing, "a = 1") == [listing, "a = 1"]
        assert kept() == version
    chapter.run(IMPORTS, "above = 1")
    assert kept() == NEW


def test_a_patch_is_noticed_in_the_cell_that_first_imports_its_library(chapter, monkeypatch, tmp_path):
    (tmp_path / "my_settings.py").write_text("LIMITS = {'retries': 3}", encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    chapter.run("import my_settings; my_settings.LIMITS['retries'] += 1")
    with pytest.raises(RestartError):
        chapter.run("pass")


def test_a_progress_bar_is_not_mistaken_for_a_change_to_a_library(chapter, monkeypatch):
    monkeypatch.setattr(tqdm, "monitor", None)  # The first bar starts a thread, and keeps it here.
    cells = "from distlib.runtimes.simulator.many_seeds import tqdm", "list(tqdm([1], delay=20))"
    chapter.run(*cells)
    tqdm.monitor.exit()
    assert chapter.run(*cells) == [cells[-1]]
    tqdm.monitor.exit()
