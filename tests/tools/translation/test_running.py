"""The Chinese chapters run. Their stored outputs are translated from the English, so nbval never runs their code."""

import json
import os
import re
import shutil
import subprocess
from importlib.metadata import version

import pytest

from tests.repository import NOTEBOOKS, ROOT, code_cells, read, short, source_of
from tests.reruns import cells_to_run, errors_in, forked_kernels, outputs_of  # noqa: F401
from tests.tools.translation.labels import meaning_without_labels, with_claims_apart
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
    """Return a Python with JupyterLite's package versions, or None if its version of Python isn't on the PATH."""
    lock, folder = json.loads(pyodide_file("pyodide-lock.json")), tmp_path_factory.mktemp("versions")
    name = "python" + lock["info"]["python"].rpartition(".")[0]
    if not shutil.which(name):
        return None
    subprocess.run([name, "-m", "venv", folder], check=True)
    pins = [f"{package}=={entry['version']}" for package, entry in needed(lock).items()]
    pins += [f"{package}=={version(package)}" for package in FROM_PYPI]
    program = folder / ("Scripts" if os.name == "nt" else "bin") / "python"
    subprocess.run([program, "-m", "pip", "install", "--no-compile", "--only-binary=:all:", *pins], check=True)
    return program


@pytest.fixture
def errors_of(python, forked_kernels, tmp_path):  # noqa: F811
    """Return a function that runs a chapter's Chinese cells, and returns their errors.

    nbval never uses JupyterLite's package versions, so with those every cell is new, and has to run.
    """

    def of_the_new_cells(chinese, english):
        cells = with_claims_apart(chinese)
        places = cells_to_run(cells, with_claims_apart(english), meaning_without_labels)
        return errors_in(outputs_of([cells[place] for place in places], tmp_path))

    def of_every_cell(chinese, _):
        command = [python, "-X", "utf8", "-c", RUN_CELLS]
        variables = os.environ | {"PYTHONPATH": str(ROOT), "IPYTHONDIR": str(tmp_path)}
        options = {"cwd": tmp_path, "env": variables, "capture_output": True, "encoding": "utf-8"}
        run = subprocess.run(command, input=json.dumps(chinese), **options)
        if run.returncode or "Traceback" in run.stderr:  # IPython only reports an error in drawing a figure.
            return [f"exit status {run.returncode}: {run.stderr}"]
        return []

    return of_every_cell if python else of_the_new_cells


def chinese_code(path):
    name = path.relative_to(ROOT).as_posix()
    page, _ = translated(name, current_entries(name), table_of("program"))
    return [source_of(cell) for cell in code_cells(json.loads(page))]


@pytest.mark.parametrize("path", LABS, ids=short)
def test_a_chinese_lab_predicts_a_verdict_in_the_english_that_the_library_returns(path):
    predictions = re.findall(r'predicted="(.*?)"', "\n".join(chinese_code(path)))
    assert [each for each in predictions if not each.isascii()] == [], REMEDY


@pytest.mark.slow
@pytest.mark.parametrize(
    ("english", "chinese", "places"),
    [
        (["x = f()  # one", "print(f'{x} and {y}')"], ["x = f()  # 一", "print(f'{y} 和 {x}')"], []),
        (["x = f()", "print(f'{x[\"a\"]}')"], ["x = f()", "print(f'{x[\"甲\"]}')"], [0, 1]),
        (
            ["x = f()", "plot(x, 'a')\nclaim('b', checked=x)"],
            ["x = f()", "plot(x, '甲')\nclaim('乙', checked=x)"],
            [0, 1],
        ),
        *(
            (["safe = {'a': f}", cell], ["safe = {'甲': f}", cell], places)
            for cell, places in [
                ("claim('b', checked=explore(nodes, always=safe | more))", [0]),
                ("claim('b', checked=explore(safe))", [0, 1]),
                ("claim('b', checked=explore(nodes, always=safe).violations['a'])", [0, 1]),
                ("paxos.draw(explore(nodes, always=safe))", [0, 1]),
            ]
        ),
    ],
)
def test_a_translated_cell_runs_unless_only_its_labels_differ(english, chinese, places):
    assert cells_to_run(with_claims_apart(chinese), with_claims_apart(english), meaning_without_labels) == places


@pytest.mark.slow
@pytest.mark.parametrize("path", [path for path in NOTEBOOKS if path not in LABS], ids=short)
def test_no_cell_of_a_chinese_chapter_raises(path, errors_of):
    english = [source_of(cell) for cell in code_cells(read(path))]
    assert errors_of(chinese_code(path), english) == [], REMEDY
