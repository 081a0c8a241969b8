"""The Chinese chapters run. Their stored outputs are translated from the English, so nbval never runs their code."""

import json
import os
import re
import shutil
import subprocess
import sys
from importlib.metadata import version

import pytest

from tests.repository import NOTEBOOKS, ROOT, code_cells, short, source_of
from tools.site.wheels import FROM_PYPI, needed, pyodide_file
from tools.translate import current_entries, table_of
from tools.translation.build import translated

RUN_CELLS = """\
import json, sys
from IPython import InteractiveShell

shell = InteractiveShell.instance()
shell.display_formatter.active_types = shell.display_formatter.format_types
shell.showtraceback = lambda *_, **__: sys.excepthook(*sys.exc_info())
for cell in json.load(sys.stdin):
    shell.run_cell(cell).raise_error()
"""
REMEDY = "If the code looks up a name that a translation changed, keep that name in English in the page's catalogue."
LABS = [path for path in NOTEBOOKS if path.name.startswith("lab_")]


@pytest.fixture(scope="session")
def python(tmp_path_factory):
    """Return a Python with JupyterLite's package versions, so that the run checks those too, if one can be made."""
    lock, folder = json.loads(pyodide_file("pyodide-lock.json")), tmp_path_factory.mktemp("versions")
    name = "python" + lock["info"]["python"].rpartition(".")[0]
    if not shutil.which(name):
        return sys.executable
    subprocess.run([name, "-m", "venv", folder], check=True)
    pins = [f"{package}=={entry['version']}" for package, entry in needed(lock).items()]
    pins += [f"{package}=={version(package)}" for package in FROM_PYPI]
    program = folder / ("Scripts" if os.name == "nt" else "bin") / "python"
    subprocess.run([program, "-m", "pip", "install", "--no-compile", "--only-binary=:all:", *pins], check=True)
    return program


def chinese_code(path):
    name = path.relative_to(ROOT).as_posix()
    page, _ = translated(name, current_entries(name), table_of("program"))
    return [source_of(cell) for cell in code_cells(json.loads(page))]


@pytest.mark.parametrize("path", LABS, ids=short)
def test_a_chinese_lab_predicts_a_verdict_in_the_english_that_the_library_returns(path):
    predictions = re.findall(r'predicted="(.*?)"', "\n".join(chinese_code(path)))
    assert [each for each in predictions if not each.isascii()] == [], REMEDY


@pytest.mark.slow
@pytest.mark.parametrize("path", [path for path in NOTEBOOKS if path not in LABS], ids=short)
def test_no_cell_of_a_chinese_chapter_raises(python, path, tmp_path, monkeypatch):
    cells = json.dumps(chinese_code(path))
    monkeypatch.setenv("PYTHONPATH", str(ROOT))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    command = [python, "-X", "utf8", "-c", RUN_CELLS]
    run = subprocess.run(command, input=cells, cwd=tmp_path, capture_output=True, encoding="utf-8")
    assert run.returncode == 0, f"{run.stderr}\n{REMEDY}"
    assert "Traceback" not in run.stderr  # IPython only reports an error in drawing a figure.
