"""Report a failed assertion in a test with the marker `style` as advice, unless `HOUSE_STYLE=required`.

`.ci/run` sets that variable, so it holds every notebook in the repository to the house style, and no list says whose
chapter is whose. An error other than a failed assertion is a failure everywhere.
"""

import os

import pytest

SETTING = os.environ.get("HOUSE_STYLE", "")
IS_REQUIRED = SETTING == "required"
only_in_our_repository = pytest.mark.skipif(not IS_REQUIRED, reason="a teacher's copy may differ; see HOUSE_STYLE")
"""The marker for a demand that isn't even advice for a teacher, such as a table of contents that lists every page."""


def pytest_configure(config):
    config.addinivalue_line("markers", "style: the house style, which is only advice unless HOUSE_STYLE=required")
    if SETTING and not IS_REQUIRED:
        raise pytest.UsageError(f"HOUSE_STYLE is {SETTING!r}. Set it to `required`, or unset it to get advice.")


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    report = yield
    is_style = call.when == "call" and report.failed and item.get_closest_marker("style")
    if is_style and not IS_REQUIRED and call.excinfo and call.excinfo.errisinstance(AssertionError):
        report.outcome, report.longrepr = "passed", None
        report.advice = str(call.excinfo.value).partition("\n")[0]
        report.subject = next(map(str, item.callspec.params.values()), "") if hasattr(item, "callspec") else ""
        report.subject = report.subject.rpartition("chapters" + os.sep)[2].removesuffix(".ipynb") or item.name
    return report


def pytest_report_teststatus(report):
    return ("advice", "a", ("ADVICE", {"yellow": True})) if hasattr(report, "advice") else None


def pytest_terminal_summary(terminalreporter):
    if lines := sorted({f"{each.subject}: {each.advice}" for each in terminalreporter.stats.get("advice", ())}):
        terminalreporter.section("advice on the house style, which you may ignore")
        for line in lines:
            terminalreporter.line(f"- {line}")
