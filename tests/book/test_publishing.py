"""The built book works on a static host, below a subpath and under the documented content security policy."""

from __future__ import annotations

import re
import subprocess
import sys
import threading
from collections.abc import Iterator
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import pytest
import yaml
from bs4 import BeautifulSoup
from playwright.sync_api import Browser
from repository_links import buttons, repository_and_branch
from sphinx.errors import ConfigError

from tests.book.playing import win_by_keyboard
from tests.book.reader import DESK, Reader
from tests.book.test_play import WON
from tests.book.test_try_it import try_it
from tests.repository import ROOT

ADDRESS = "https://github.com/OWNER/NAME"
CHAPTER = "chapters/transactions/two_phase_commit"
SUBPATH = "/courses/book"


def documented_policy() -> str:
    text = (ROOT / "docs" / "hosting.md").read_text(encoding="utf-8")
    (policy,) = re.findall(r"^Content-Security-Policy:(.*?)```", text, flags=re.DOTALL | re.MULTILINE)
    return " ".join(policy.split())


class StrictHost(SimpleHTTPRequestHandler):
    """A static host that serves the book only below a subpath, and sends the documented policy with every file."""

    def send_head(self):
        if not self.path.startswith(f"{SUBPATH}/"):
            return self.send_error(404)
        self.path = self.path.removeprefix(SUBPATH)
        return super().send_head()

    def end_headers(self):
        self.send_header("Content-Security-Policy", documented_policy())
        super().end_headers()

    def log_message(self, *arguments):
        pass


@pytest.fixture
def visitor(book: Path, browser: Browser) -> Iterator[Reader]:
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(StrictHost, directory=str(book))) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        window = Reader(browser, f"http://127.0.0.1:{server.server_port}{SUBPATH}", "light", DESK)
        yield window
        window.context.close()
        server.shutdown()


@pytest.mark.browser
def test_python_and_the_board_run_below_a_subpath_under_the_documented_policy(visitor: Reader) -> None:
    cell = visitor.open(f"{CHAPTER}.html").locator(".cell.tag_live").nth(1)
    assert "9 steps" in try_it(cell)
    cell.get_by_role("button", name="Play the network").click()
    assert win_by_keyboard(cell) == WON
    assert (visitor.complaints, visitor.foreign) == ([], [])


@pytest.mark.browser
@pytest.mark.parametrize("page", ["book/index.html", "book/puzzles.html"])
def test_a_precomputed_board_loads_under_the_documented_policy(visitor: Reader, page: str) -> None:
    place = visitor.open(page).locator(".cell.puzzle, .cell.cover").first
    place.scroll_into_view_if_needed()
    place.locator("[class*=db-]").first.wait_for(state="attached")
    assert (visitor.complaints, visitor.foreign) == ([], [])


def test_the_site_tells_github_pages_not_to_run_jekyll(book: Path) -> None:
    assert (book / ".nojekyll").is_file()


def test_publishing_waits_for_the_tests_on_linux_and_on_no_other_platform() -> None:
    jobs = yaml.safe_load((ROOT / ".github/workflows/book.yml").read_bytes())["jobs"]
    awaited = [job for name, job in jobs.items() if name in jobs["publish"]["needs"]]
    assert "python make.py test" in [step.get("run") for job in awaited for step in job["steps"]]
    assert {job["runs-on"] for job in awaited} == {"ubuntu-latest"}


def links_in(html: str) -> dict[str, str]:
    return {link.text: link["href"] for link in BeautifulSoup(html, "html.parser").select(".repository-links a")}


@pytest.mark.parametrize("address", ["", ADDRESS])
def test_a_built_chapter_has_buttons_only_if_the_address_is_set(tmp_path: Path, address: str) -> None:
    (tmp_path / "chapters").mkdir()
    (tmp_path / "chapters" / "one.rst").write_text("One\n===\n", encoding="utf-8")
    settings = f"import sys; sys.path.append({str(ROOT / 'book' / '_ext')!r}); extensions = ['repository_links']"
    (tmp_path / "conf.py").write_text(f"{settings}; root_doc = 'chapters/one'", encoding="utf-8")
    command = [sys.executable, "-m", "sphinx", "-q", "-D", f"repository_address={address}", ".", "site"]
    subprocess.run(command, cwd=tmp_path, check=True)
    expected = {
        "Open in Binder": "https://mybinder.org/v2/gh/OWNER/NAME/main?labpath=chapters/one.ipynb",
        "Open in Colab": "https://colab.research.google.com/github/OWNER/NAME/blob/main/chapters/one.ipynb",
        "Report a mistake": f"{ADDRESS}/issues/new?title=Mistake+in+chapters%2Fone.ipynb",
    }
    assert links_in((tmp_path / "site/chapters/one.html").read_text(encoding="utf-8")) == (expected if address else {})


def test_colab_users_are_told_to_install_the_package_from_the_same_branch() -> None:
    assert f"%pip install git+{ADDRESS}@autumn<br>%load_ext distlib.claims<" in buttons(
        f"{ADDRESS}/tree/autumn", CHAPTER
    )


def test_a_lab_offers_only_to_report_a_mistake() -> None:
    assert list(links_in(buttons(ADDRESS, "chapters/caching/lab_valkey"))) == ["Report a mistake"]


@pytest.mark.parametrize("ending", ["", "/", ".git", "/tree/main"])
def test_the_usual_forms_of_an_address_are_accepted(ending: str) -> None:
    assert repository_and_branch(ADDRESS + ending) == ("OWNER/NAME", "main")


def test_a_malformed_address_is_rejected_with_the_expected_form() -> None:
    with pytest.raises(ConfigError, match=f"Write it as {ADDRESS}"):
        repository_and_branch("OWNER/NAME")
