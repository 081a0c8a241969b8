"""`pytest --nbval` gives each notebook one fresh kernel, even in parallel, and leaves the user's profile alone."""

import json
import os
import re
import subprocess
import sys

import nbformat
import pytest

from tests.repository import ROOT


def write_notebook(path, *sources):
    cells = [nbformat.v4.new_code_cell(source, execution_count=1) for source in sources]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), path)


def check_notebooks(folder, *options, path="."):
    """Run pytest in a folder with the project's settings, and return what it prints."""
    settings = ["-c", ROOT / "pyproject.toml", "-p", "conftest", "--rootdir", folder, "--confcutdir", folder]
    command = [sys.executable, "-m", "pytest", *settings, "--nbval", *options, path]
    environment = os.environ | {"IPYTHONDIR": str(folder / "profiles"), "PYTHONPATH": str(ROOT)}
    result = subprocess.run(command, cwd=folder, env=environment, capture_output=True, encoding="utf-8", check=False)
    return result.stdout + result.stderr


@pytest.mark.slow
def test_two_workers_run_a_notebook_in_one_kernel_without_the_users_profile(tmp_path):
    write_notebook(tmp_path / "counting.ipynb", "count = 0", *["count += 1"] * 10, "assert count == 10")
    assert "12 passed" in check_notebooks(tmp_path, "-n", "2")
    assert not (tmp_path / "profiles").exists()


@pytest.mark.slow
def test_a_notebook_inherits_nothing_from_one_that_changed_a_library_and_then_hung(tmp_path):
    write_notebook(tmp_path / "a.ipynb", "import distlib, math, time; math.pi = 3", "time.sleep(1000)", "pass")
    checks = ["assert math.pi > 3", "assert 'distlib' not in sys.modules", "assert os.path.exists('b.ipynb')"]
    write_notebook(tmp_path / "b.ipynb", "import math, os, sys, tqdm; assert tqdm.tqdm().disable", *checks)
    printed = check_notebooks(tmp_path, "--nbval-cell-timeout", "10")
    assert "1 failed, 5 passed, 1 xpassed" in printed
    assert "Timeout of 10 seconds" in printed


@pytest.mark.slow
def test_a_cell_that_failed_is_run_again_with_the_cells_above_it(tmp_path):
    check = "assert os.path.exists('repaired')"
    write_notebook(tmp_path / "failing.ipynb", "import os", "count = 1", check, "count += 1")
    assert "1 failed, 3 passed" in check_notebooks(tmp_path)
    (tmp_path / "repaired").touch()
    assert "= 3 passed" in check_notebooks(tmp_path, "--lf")


@pytest.mark.slow
def test_nbvals_options_and_markers_work_as_they_do_in_stock_nbval(tmp_path):
    def cell(source, stored, tags=()):
        output = nbformat.v4.new_output("stream", text=stored)
        return nbformat.v4.new_code_cell(source, execution_count=1, outputs=[output], metadata={"tags": [*tags]})

    ignored = "# NBVAL_IGNORE_OUTPUT\nprint(1)"
    cells = [
        cell("print('took 7 ms')", "took 31 ms\n"),
        cell("import sys; print(1); print(2, file=sys.stderr)", "1\n"),
        cell(ignored, "2\n", ["routine", "nbval-ignore-output"]),
        cell("print('took 7 s')", "took 31 s\n"),
    ]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), tmp_path / "mine.ipynb")
    (tmp_path / "rules.cfg").write_text("[time]\nregex: \\d+ ms\nreplace: a while\n", "utf-8")
    (tmp_path / "quiet.py").write_text(
        "def pytest_collectstart(collector):\n"
        "    collector.skip_compare = (*getattr(collector, 'skip_compare', ()), 'stderr')\n",
        "utf-8",
    )
    printed = check_notebooks(tmp_path, "-p", "quiet", "--sanitize-with", "rules.cfg", path="mine.ipynb")
    assert "mine.ipynb ...F" in printed


@pytest.mark.slow
def test_a_named_kernel_runs_the_notebook(tmp_path, monkeypatch):
    kernel = {"argv": [sys.executable, "-m", "ipykernel", "-f", "{connection_file}"], "env": {"KERNEL": "other"}}
    (tmp_path / "kernels/other").mkdir(parents=True)
    (tmp_path / "kernels/other/kernel.json").write_text(json.dumps(kernel), "utf-8")
    monkeypatch.setenv("JUPYTER_PATH", str(tmp_path))
    write_notebook(tmp_path / "mine.ipynb", "import os; assert os.environ['KERNEL'] == 'other'")
    assert "1 passed" in check_notebooks(tmp_path, "--nbval-kernel-name", "other")


def test_a_lab_is_collected_only_by_name_even_in_a_folder_with_brackets(tmp_path):
    folder = tmp_path / "[CS101] course"
    folder.mkdir()
    for name in ("voting.ipynb", "lab_etcd.ipynb"):
        write_notebook(folder / name, "1")
    found = check_notebooks(folder, "--collect-only", "-q")
    assert "voting.ipynb::" in found
    assert "lab_etcd.ipynb::" not in found
    assert "lab_etcd.ipynb::" in check_notebooks(folder, "--collect-only", "-q", path="lab_etcd.ipynb")


def test_the_font_cache_exists_before_any_kernel_starts(tmp_path, monkeypatch):
    monkeypatch.setenv("MPLCONFIGDIR", str(tmp_path / "matplotlib"))
    check_notebooks(tmp_path, "--collect-only")
    assert [*tmp_path.glob("matplotlib/fontlist*.json")]


@pytest.mark.slow
def test_a_kernel_that_dies_gives_one_failure_with_its_cells_source(tmp_path):
    write_notebook(tmp_path / "dying.ipynb", "import os", "os._exit(3)  # the fatal cell", "pass")
    printed = check_notebooks(tmp_path, "--nbval-cell-timeout", "10")
    assert "1 failed, 1 passed, 1 xfailed" in printed
    assert "the fatal cell" in printed


@pytest.mark.parametrize("options", [(), pytest.param(("-n", "2"), marks=pytest.mark.slow)], ids=["alone", "xdist"])
def test_the_summary_names_a_broken_claim_first_and_leaves_out_its_consequences(tmp_path, options):
    broken = 'from distlib import claim\nclaim("messages", predicted=6, simulated=7)\ntotal = 6'
    write_notebook(tmp_path / "a.ipynb", "print('new')", broken, "twice = 2 * total", "twice", "misspelt")
    summary = check_notebooks(tmp_path, *options).partition("what failed in the notebooks")[2].splitlines()
    assert summary[1].startswith("Broken claim: messages: predicted 6, simulated 7.")
    assert "(a.ipynb, cell 1, id " in summary[1]
    assert summary[2].startswith("Error: NameError: name 'misspelt'")
    assert summary[3].startswith("Changed output: ")
    assert "a.ipynb::Cell 1 - Broken claim: messages" in next(line for line in summary if line.startswith("FAILED"))
    assert "3 failed, 2 xfailed" in summary[-1]


@pytest.mark.slow
def test_a_failed_search_is_named_by_its_claims_words(tmp_path):
    search = 'explore({"a": Replica()}, always={"never": lambda world: False})'
    imports = "from distlib import claim, explore\nfrom distlib.consistency.voting import Replica"
    write_notebook(tmp_path / "a.ipynb", imports, f'claim("one holder", checked={search})')
    (line,) = re.findall(r"(?m)^Broken claim: one holder: .*\(a.ipynb, cell 1", check_notebooks(tmp_path))
    assert "never" in line


@pytest.mark.slow
def test_a_final_semicolon_hides_a_result_as_it_does_in_jupyter(tmp_path):
    write_notebook(tmp_path / "a.ipynb", "object();", "object();  # hidden\n", "object()  # shown;")
    assert "a.ipynb ..F" in check_notebooks(tmp_path)
