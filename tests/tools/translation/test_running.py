"""The Chinese chapters run. Their stored outputs are translated from the English, so nbval never runs their code."""

import json
import re
import subprocess
import sys

import pytest

from tests.book.test_site_versions import RUN_CELLS
from tests.repository import NOTEBOOKS, ROOT, code_cells, short, source_of
from tools.translate import current_entries, table_of
from tools.translation.build import translated

REMEDY = "If the code looks up a name that a translation changed, keep that name in English in the page's catalogue."
LABS = [path for path in NOTEBOOKS if path.name.startswith("lab_")]


def chinese_code(path):
    name = path.relative_to(ROOT).as_posix()
    page, _ = translated(name, current_entries(name), table_of("program"))
    return [source_of(cell) for cell in code_cells(json.loads(page))]


@pytest.mark.parametrize("path", LABS, ids=short)
def test_a_chinese_lab_predicts_a_verdict_in_the_english_that_the_library_returns(path):
    predictions = re.findall(r'predicted="(.*?)"', "\n".join(chinese_code(path)))
    assert [each for each in predictions if not each.isascii()] == [], REMEDY


@pytest.mark.parametrize("path", [path for path in NOTEBOOKS if path not in LABS], ids=short)
def test_no_cell_of_a_chinese_chapter_raises(path, tmp_path, monkeypatch):
    cells = json.dumps(chinese_code(path))
    monkeypatch.setenv("IPYTHONDIR", str(tmp_path))
    command = [sys.executable, "-X", "utf8", "-c", RUN_CELLS]
    run = subprocess.run(command, input=cells, cwd=tmp_path, capture_output=True, encoding="utf-8")
    assert run.returncode == 0, f"{run.stderr}\n{REMEDY}"
    assert "Traceback" not in run.stderr  # IPython only reports an error in drawing a figure.
