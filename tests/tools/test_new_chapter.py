"""A new chapter is a working copy of the template, and never replaces a file."""

import json
import shutil
import subprocess
import sys

import pytest

from book.edition import find_page
from tests.repository import ROOT
from tools import chapter
from tools.new_chapter import TEMPLATE, start


def test_a_new_chapter_has_its_own_title_and_the_facts_that_the_form_edits(tmp_path):
    start("storage/chain_replication", tmp_path)
    page = find_page("chapters/storage/chain_replication", tmp_path)
    assert page.title == "Chain replication"
    (form,) = json.loads((ROOT / "tools/_chapter/form.json").read_bytes())["metadataforms"]
    assert {f"/book/{key}" for key in page.facts} == form["metadataSchema"]["properties"].keys()


@pytest.mark.parametrize("suffix", [".ipynb", ".md"])
def test_an_existing_page_is_kept(tmp_path, suffix):
    mine = tmp_path / f"chapters/leases{suffix}"
    mine.parent.mkdir()
    mine.write_text("mine", encoding="utf-8")
    with pytest.raises(ValueError, match="already exists"):
        start("leases", tmp_path)
    assert [path.read_text(encoding="utf-8") for path in mine.parent.iterdir()] == ["mine"]


@pytest.mark.parametrize(
    "name", ["", "Chain Replication", "../leases", "/leases", "a/b/c", "a/", "a/index", "lab_etcd"]
)
def test_a_name_that_the_book_cannot_use_is_refused(tmp_path, name):
    with pytest.raises(ValueError, match="name"):
        start(name, tmp_path)
    assert [*tmp_path.iterdir()] == []


def test_the_template_runs_and_its_stored_outputs_are_current():
    assert chapter.main(["--check", str(TEMPLATE)]) == 0


@pytest.mark.slow
def test_the_template_passes_its_tests_in_our_house_style(tmp_path, monkeypatch):
    shutil.copytree(ROOT, tmp_path, ignore=shutil.ignore_patterns(".*", "build", "workbook"), dirs_exist_ok=True)
    start("from_the_template", tmp_path)
    monkeypatch.setenv("HOUSE_STYLE", "required")
    monkeypatch.setenv("PYTHONPATH", str(tmp_path))
    options = ["-q", "--tb=short", "--nbval", "--chapter", "from_the_template", "-m", "not built and not browser"]
    done = subprocess.run([sys.executable, "-m", "pytest", *options], cwd=tmp_path, capture_output=True, check=False)
    assert done.returncode == 0, done.stdout.decode()
