"""A browser window on the built book, with helpers that detect problems in it."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path
from typing import Literal

import pytest
from playwright.sync_api import Browser, BrowserContext, Locator, Page, Route

from tests.repository import pages_in_order
from tools._programs.npm import downloaded, read

THEMES = ("light", "dark")
PAGES = pages_in_order()
PHONE = {"width": 320, "height": 640}
DESK = {"width": 1280, "height": 900}
PATIENCE_MILLISECONDS = 120_000  # generous, to allow for a busy machine
FOREIGN = re.compile(r"^(?!file:|data:|blob:|http://127\.0\.0\.1[:/])")

OPEN = """async () => {
  for (const part of document.querySelectorAll(".bet-result")) part.hidden = false;
  for (const button of document.querySelectorAll(".is-closed > .optional-toggle")) button.click();
  document.dispatchEvent(new Event("opened"));
  await window.MathJax?.startup?.promise; // the page has waited for it, too, and has made reachable what is wide
}"""
SKIP_BETS = """addEventListener("DOMContentLoaded", () => {
  for (const part of document.querySelectorAll(".bet-result")) part.hidden = false;
  for (const button of document.querySelectorAll(".is-closed > .optional-toggle")) button.click();
  document.dispatchEvent(new Event("opened"));
})"""
"""An init script that reveals the rest of a chapter, for tests that aren't about its bet or its optional sections."""


class Reader:
    """A browser window that records errors and external requests."""

    def __init__(self, browser: Browser, origin: str, theme: str, viewport: dict[str, int]) -> None:
        self.origin = origin
        self.context: BrowserContext = browser.new_context(
            viewport={"width": viewport["width"], "height": viewport["height"]},
            color_scheme="dark" if theme == "dark" else "light",
            reduced_motion="reduce",
        )
        self.context.set_default_timeout(PATIENCE_MILLISECONDS)
        self.context.route(FOREIGN, self._refuse)
        self.foreign: list[str] = []
        self.complaints: list[str] = []
        self.page: Page = self.context.new_page()
        self.page.on("console", lambda message: self._hear(message.type, message.text))
        self.page.on("pageerror", lambda error: self._hear("error", str(error)))

    def _refuse(self, route: Route) -> None:
        self.foreign.append(route.request.url)
        route.abort()

    def _hear(self, kind: str, text: str) -> None:
        if kind in {"error", "warning"}:
            self.complaints.append(text)

    def open(self, page: str, *, whole: bool = True) -> Page:
        """Open a page and wait for its formulas to render. With `whole`, also open bets and optional sections."""
        self.page.goto(f"{self.origin}/{page}", wait_until="load")
        self.page.evaluate("() => window.MathJax?.startup?.promise")
        if whole:
            self.page.evaluate(OPEN)
        return self.page


EVERY_THEME = pytest.mark.parametrize("reader", [("file", theme, DESK) for theme in THEMES], indirect=True, ids=THEMES)
ON_A_PHONE = pytest.mark.parametrize("reader", [("file", "light", PHONE)], indirect=True, ids=["phone"])


AXE = {"axe-core@4.14.1": "FHfa+lmNjQZfJz1q8wKqIDwC6DExcHt/pkjNQb09a3NPjCKg2rhu5qb2S4r76ASyFNNtuFooJpZe37OgudVGtQ=="}
WCAG = {"wcag2a", "wcag2aa", "wcag21a", "wcag21aa"}
"""The tags of axe-core's rules for WCAG 2.1 AA."""
FURTHER_RULES = ("label-content-name-mismatch", "empty-table-header", "landmark-unique", "region")
SERIOUS = {"serious", "critical"}


@cache
def axe_script() -> str:
    archives = downloaded(AXE)
    assert archives, "axe-core could not be downloaded from npm"
    own = Path(__file__).with_name("barriers.js").read_text(encoding="utf-8")
    return f"{read(archives['axe-core'], 'axe.min.js').decode()};\n{own};undefined"


def barriers(page: Page, *rules: str, cleared: set[str] | None = None) -> list[str]:
    """Return the violations of WCAG 2.1 AA and of `FURTHER_RULES`, and any serious ones. `rules` limits the search.

    Measuring contrast is slow, and the pages share most of their styles. Text whose style is in `cleared` isn't
    measured again, and if the page has no violations, its styles are added to that set.
    """
    if not page.evaluate("'barriers' in window"):
        page.evaluate(axe_script())
    options = {"only": rules, "further": FURTHER_RULES, "cleared": [*(cleared or ())]}
    result = page.evaluate("options => barriers(options)", options)
    found = [
        f"{one['id']}: {one['nodes'][0]['html'][:120]}"
        for one in result["violations"]
        if WCAG & {*one["tags"]} or one["id"] in FURTHER_RULES or one["impact"] in SERIOUS
    ]
    if cleared is not None and not found:
        cleared.update(result["styles"])
    return found


def barriers_in_either_theme(page: Page, cleared: set[str] | None = None) -> list[str]:
    """Return the violations of a page in the light theme, and then those in the dark one, where only colours differ."""
    found = barriers(page, cleared=cleared)
    switch_theme(page, "dark")
    found += barriers(page, "color-contrast", cleared=cleared)
    switch_theme(page, "light")
    return found


def switch_theme(page: Page, theme: Literal["light", "dark"]) -> None:
    """Change the system's preference, and wait until the page has followed it."""
    page.emulate_media(color_scheme=theme)
    page.locator(f"html[data-theme={theme}]").wait_for()


COLLISIONS = """drawings => drawings.flatMap((drawing) => {
  const edge = drawing.getBoundingClientRect();
  const labels = [...drawing.querySelectorAll("text")].map((one) => [one.textContent, one.getBoundingClientRect()]);
  const shared = (one, other, from, to) => Math.min(one[to], other[to]) - Math.max(one[from], other[from]);
  // A label's box includes the space between lines, so the boxes of two neighbours may overlap a little.
  const overlap = (one, other) => shared(one, other, "left", "right") > 1.5 && shared(one, other, "top", "bottom") > 5;
  return labels.flatMap(([words, box], place) => [
    ...(box.width && (box.left < edge.left - 2 || box.right > edge.right + 2) ? [`${words} is cut off`] : []),
    ...labels.slice(place + 1).filter(([, other]) => overlap(box, other)).map(([next]) => `${words} overlaps ${next}`),
  ]);
})"""


def collisions(page: Page) -> list[str]:
    """Return the labels of a page's figures, including collapsed ones, that overlap or reach beyond the figure."""
    page.locator("article details").evaluate_all("folds => folds.forEach(fold => { fold.open = true; })")
    return [*page.locator("article svg:visible").evaluate_all(COLLISIONS)]


FOCUS_AND_LOOK = """(dial) => {
  dial.focus({ preventScroll: true });
  const figure = dial.closest("figure");
  const drawings = [...figure.querySelectorAll("svg")].filter((drawing) => drawing.getClientRects().length);
  return [figure.innerText, drawings.map((drawing) => drawing.outerHTML).join(""), +dial.value >= +dial.max];
}"""


def turn(dial: Locator) -> tuple[bool, bool]:
    """Press an arrow key on a dial, and return whether the figure's text changed and whether its drawing changed."""
    text, drawing, is_at_its_end = dial.evaluate(FOCUS_AND_LOOK)
    dial.page.keyboard.press("ArrowLeft" if is_at_its_end else "ArrowRight")
    new_text, new_drawing, _ = dial.evaluate(FOCUS_AND_LOOK)
    return new_text != text, new_drawing != drawing
