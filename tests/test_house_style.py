"""The house style is advice for a guest, and a requirement in our own CI."""

import pytest

from tests.repository import ROOT
from tests.test_nbval import check_notebooks

TESTS = """
import pytest

@pytest.mark.style
@pytest.mark.parametrize("chapter", ["leases"])
def test_style(chapter):
    assert not chapter, "Split the cell."

@pytest.mark.style
def test_error():
    raise KeyError

def test_wrong():
    assert False
"""


@pytest.mark.parametrize(("setting", "result"), [("", "2 failed, 1 advice"), ("required", "3 failed in")])
def test_only_a_failed_assertion_about_style_becomes_advice(tmp_path, monkeypatch, setting, result):
    monkeypatch.setenv("HOUSE_STYLE", setting)
    (tmp_path / "test_mine.py").write_text(TESTS, "utf-8")
    printed = check_notebooks(tmp_path)
    assert result in printed
    assert ("- leases: Split the cell.\n" in printed) == (not setting)


def test_ci_and_the_weekly_workflow_require_the_house_style():
    assert "\nexport HOUSE_STYLE=required " in (ROOT / ".ci/run").read_text("utf-8")
    assert "\nenv:\n  HOUSE_STYLE: required\n" in (ROOT / ".github/workflows/release.yml").read_text("utf-8")
