"""Say in one line why a notebook's cell failed, and put the broken claims first in pytest's report."""

import re

import pytest

from distlib.claims import CARRY_ON, MIME_TYPE, WAYS

CLAIM, ERROR, OUTPUT = "Broken claim", "Error", "Changed output"
ORDER = (CLAIM, ERROR, OUTPUT)
FAILED_CODE = pytest.StashKey[str]()
"""The code of a notebook's cells that have raised an exception so far."""


def claims_in(outputs):
    """Return the record of each claim that holds, by its words."""
    records = (output.get("data", {}).get(MIME_TYPE) for output in outputs)
    return {record["claim"]: record for record in records if record}


def exception_in(item):
    """Return the output with the exception that stopped a cell, if there is one."""
    errors = () if item.options["check_exception"] else item.test_outputs or ()
    return next((output for output in errors if output["output_type"] == "error"), None)


def broken_claim(item, message):
    """Return a claim's words and its results. The message of a search lacks the words, so take them from the cell."""
    results = " ".join(message.partition("\n\n")[0].split())
    if re.match(rf".*?: ({'|'.join(WAYS)}) ", results):
        return results
    stated = claims_in(item.cell.outputs) or re.findall(r'\bclaim\(\s*f?"(.*?)"', item.cell.source)
    words = next((words for words in stated if words not in claims_in(item.test_outputs)), "a claim")
    return f"{words}: {message.splitlines()[0]}"


def changed_claim(item):
    """Describe the first claim that still holds, but with other values than the stored ones, or return ""."""
    stored = claims_in(item.cell.outputs)
    for words, record in claims_in(item.test_outputs).items():
        if words in stored and record["values"] != stored[words]["values"]:
            was, now = (", ".join(map(" ".join, each["values"].items())) for each in (stored[words], record))
            return f"{words}: it still holds, with {now}, but the notebook has {was}"
    return ""


def diagnosis(item, error):
    """Return the kind of a cell's failure, and a line about it."""
    exception = exception_in(item)
    if exception and CARRY_ON in "\n".join(exception["traceback"]):
        return CLAIM, broken_claim(item, exception["evalue"])
    if exception and exception["ename"] != "KeyboardInterrupt":
        return ERROR, f"{exception['ename']}: {exception['evalue']}".partition("\n")[0]
    if item.difference:
        return OUTPUT, changed_claim(item) or " ".join(item.difference.split())
    return ERROR, str(error)


def is_consequence(item):
    """Return whether a cell only lacks a name that an earlier cell failed to define."""
    exception = exception_in(item)
    name = exception and exception["ename"] == "NameError" and re.search(r"'(\w+)'", exception["evalue"])
    return bool(name) and name[1] in re.findall(r"\w+", item.parent.stash.get(FAILED_CODE, ""))


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(item, call):
    report = yield
    if not (hasattr(item, "cell_num") and call.when == "call" and report.failed and call.excinfo):
        return report
    if is_consequence(item):
        report.outcome, report.wasxfail = "skipped", "an earlier cell failed before it defined a name"
    else:
        kind, line = diagnosis(item, call.excinfo.value)
        identifier = f", id {item.cell['id']}" if "id" in item.cell else ""
        report.failure_kind = kind
        report.headline = f"{kind}: {line} ({item.parent.nodeid}, cell {item.cell_num}{identifier})"
        details = re.sub(r".*Notebook cell execution failed.*\n", "", str(report.longrepr), count=1)
        report.longrepr = f"{kind}: {line}\n{details}"
    if exception_in(item):
        item.parent.stash[FAILED_CODE] = f"{item.parent.stash.get(FAILED_CODE, '')}\n{item.cell.source}"
    return report


def rank(report):
    return ORDER.index(report.failure_kind) if hasattr(report, "failure_kind") else len(ORDER)


def pytest_sessionfinish(session):
    if reporter := session.config.pluginmanager.get_plugin("terminalreporter"):
        reporter.stats.get("failed", []).sort(key=rank)


def pytest_terminal_summary(terminalreporter):
    """List the failed cells in full, because pytest cuts the lines of its own summary at the terminal's width."""
    cells = [report for report in terminalreporter.stats.get("failed", ()) if hasattr(report, "headline")]
    if not cells:
        return
    terminalreporter.section("what failed in the notebooks")
    for report in cells:
        terminalreporter.line(report.headline)
    if rank(cells[0]) < ORDER.index(OUTPUT):
        terminalreporter.line("Begin with the first line. If a claim is broken, correct its model or its protocol.")
    else:
        name = cells[0].nodeid.partition(".ipynb::")[0].rpartition("chapters/")[2]
        terminalreporter.line(f"If the new outputs are right, store them:  make chapter NAME={name}")
