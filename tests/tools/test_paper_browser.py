"""`tools.paper` finds a browser that isn't on the PATH, as on macOS and Windows."""

from types import SimpleNamespace

import pytest
from playwright.sync_api import Error

from tools.paper import _launch


@pytest.fixture(autouse=True)
def empty_path(monkeypatch):
    monkeypatch.setenv("PATH", "")


def machine_with(*installed, failure=None):
    def launch(channel, args):
        if channel not in installed:
            raise Error(f"BrowserType.launch: Chromium distribution '{channel}' is not found at /Applications")
        if failure:
            raise Error(failure)
        return channel

    return SimpleNamespace(launch=launch)


@pytest.mark.parametrize(
    ("installed", "chosen"), [(["msedge", "chrome"], "chrome"), (["msedge"], "msedge"), ([], None)]
)
def test_chrome_is_tried_first_and_then_edge(installed, chosen):
    assert _launch(machine_with(*installed)) == chosen


def test_a_browser_that_fails_to_start_is_not_reported_as_missing():
    with pytest.raises(Error, match="crashed"):
        _launch(machine_with("chrome", failure="The browser crashed"))
