"""The site's wheels are verified, its archive has the source, and its notebooks are fit for a browser."""

import json
import shutil
import subprocess
import tarfile
from contextlib import nullcontext
from hashlib import sha256

import httpx
import pytest

from tests.repository import ROOT, code_cells, source_of
from tools.site import UnavailableError, wheels
from tools.site.notebooks import as_in_lite
from tools.site.source import source_files, write_archive

ENTRY = {"file_name": "one.whl", "sha256": sha256(b"right").hexdigest()}


def test_a_wheel_is_accepted_only_with_its_hash_even_from_the_cache(tmp_path, monkeypatch):
    monkeypatch.setattr(wheels, "CACHE", tmp_path / "cache")
    with pytest.raises(UnavailableError, match="could not be fetched"):
        wheels.fetched(ENTRY, str(tmp_path))
    (tmp_path / "one.whl").write_bytes(b"wrong")
    with pytest.raises(UnavailableError, match="doesn't have the hash"):
        wheels.fetched(ENTRY, str(tmp_path))
    (tmp_path / "one.whl").write_bytes(b"right")
    wheels.fetched(ENTRY, str(tmp_path)).write_bytes(b"damaged")
    assert wheels.fetched(ENTRY, str(tmp_path)).read_bytes() == b"right"


@pytest.mark.parametrize(
    ("failures", "is_fetched"),
    [([503, httpx.ReadTimeout("slow"), 429], True), ([503] * 4, False), ([404], False)],
)
def test_a_download_is_retried_a_few_times_if_its_failure_may_pass(tmp_path, monkeypatch, failures, is_fetched):
    answers = iter([*failures, 200])

    def get(address, **_):
        if isinstance(answer := next(answers), Exception):
            raise answer
        return httpx.Response(answer, content=b"right", request=httpx.Request("GET", address))

    monkeypatch.setattr(httpx, "get", get)
    monkeypatch.setattr(wheels, "CACHE", tmp_path)
    monkeypatch.setattr(wheels, "PAUSES_SECONDS", (0, 0, 0))
    with nullcontext() if is_fetched else pytest.raises(UnavailableError):
        assert wheels.fetched(ENTRY, "http://127.0.0.1").read_bytes() == b"right"


def test_dependencies_are_followed_however_their_names_are_spelled():
    packages = {name: {"depends": []} for name in (*wheels.FOR_CHAPTERS, *wheels.FOR_KERNEL, "a-b", "distlib")}
    packages["ipython"]["depends"] = ["A_b"]
    assert set(wheels.needed({"packages": packages})) == set(packages) - {"distlib"}


@pytest.mark.parametrize("has_repository", [True, False])
def test_the_archive_leaves_out_the_publishers_own_files(tmp_path, has_repository):
    for name in ("make.py", "book/索引.md", "exam.md", "workbook/mine.ipynb", "book/.env", "book/__pycache__/a.pyc"):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).touch()
    if has_repository:
        if not shutil.which("git"):
            pytest.skip("git isn't installed")
        (tmp_path / "book/draft.md").touch()
        subprocess.run(["git", "init", "--quiet"], cwd=tmp_path, check=True)
        subprocess.run(["git", "add", "make.py", "book/索引.md"], cwd=tmp_path, check=True)
    write_archive(tmp_path, tmp_path / "source.tar.gz")
    with tarfile.open(tmp_path / "source.tar.gz") as archive:
        assert archive.getnames() == ["source/book/索引.md", "source/make.py"]


def test_without_git_the_archive_still_has_every_tracked_file(monkeypatch):
    tracked = {path for path in source_files(ROOT) if path.is_file()}
    monkeypatch.setattr(shutil, "which", lambda name: None)
    assert tracked - set(source_files(ROOT)) == set()


def test_a_notebook_hides_its_bet_and_shows_a_cell_that_starts_processes_as_text():
    notebook = json.loads(as_in_lite(ROOT / "chapters/transactions/two_phase_commit.ipynb"))
    assert not any("your bet:" in str(cell["outputs"]) for cell in code_cells(notebook))
    (cell,) = (cell for cell in notebook["cells"] if "tpc.deploy(" in source_of(cell))
    assert cell["cell_type"] == "markdown"
    assert "make lab" in source_of(cell)


def test_a_notebook_already_describes_its_language_as_the_browsers_kernel_will():
    """Otherwise opening the notebook would change it, and the browser's saved copy would hide later corrections."""
    language = json.loads(as_in_lite(ROOT / "chapters/tools.ipynb"))["metadata"]["language_info"]
    assert (language["codemirror_mode"], language["version"]) == ({"name": "python", "version": 3}, "3.8")


def test_a_lab_says_where_it_can_run():
    notebook = json.loads(as_in_lite(ROOT / "chapters/caching/lab_valkey.ipynb"))
    assert "not run it" in source_of(notebook["cells"][1])


def test_stored_figures_are_trusted_and_not_split_into_lines():
    cells = code_cells(json.loads(as_in_lite(ROOT / "chapters/whole_systems/spanner.ipynb")))
    dial = next(cell for cell in cells if "dials(" in source_of(cell))
    assert dial["metadata"]["trusted"]
    assert isinstance(dial["outputs"][0]["data"]["text/html"], str)
