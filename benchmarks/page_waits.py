"""Measure how long a reader waits for each chapter's first experiment under ``make read``.

The reader scrolls to the experiment, reads for a while, edits it for a few seconds, runs it, edits it again and runs it
again. We report both waits, the kernel's processor time, and its memory. It needs the built book, Chromium and an idle
machine.

With ``--every 4 --reading-seconds 0`` on two idle AMD EPYC cores, the median experiment answers in 0.9 s the first
time, and in 0.8 s afterwards.

Run: ``python -m benchmarks.page_waits [--reading-seconds 15] [--typing-seconds 5] [--every 1]``
"""

from __future__ import annotations

import argparse
import shutil
import time
from statistics import median

from playwright.sync_api import Page, sync_playwright

from tests.book.reading import Server, Tab
from tests.repository import ROOT

HTML = ROOT / "build/_build/html"
EXPERIMENT = ".tag_experiment"
COLUMNS = ("first wait, s", "its CPU, s", "next wait, s", "its CPU, s", "kernel, MB")


def measure(window: Page, server: Server, page: str, reading_seconds: float, typing_seconds: float) -> list[float]:
    """Return one row of the table. The first processor time includes the kernel's start and the cells above."""
    tab = Tab(window.goto, window.evaluate)
    tab.open(server, page)
    tab.do(EXPERIMENT, "cell.scrollIntoView()")
    window.mouse.wheel(0, -100)
    time.sleep(reading_seconds)
    row, used_seconds = [], 0.0
    for pause_seconds in (typing_seconds, 0):
        tab.change(EXPERIMENT, "$", "\n# edited")
        time.sleep(pause_seconds)
        start = time.perf_counter()
        tab.run(EXPERIMENT)
        row.append(time.perf_counter() - start)
        if tab.status(EXPERIMENT) != "Done.":
            raise RuntimeError(f"{page}: {tab.status(EXPERIMENT)} {tab.answer(EXPERIMENT)}")
        kernel = max(server.kernels(), key=lambda process: process.create_time())
        row.append(sum(kernel.cpu_times()[:2]) - used_seconds)
        used_seconds += row[-1]
    return [*row, kernel.memory_info().rss / 1e6]


def main() -> None:
    """Print a row for each chapter, and then the medians and the maxima."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--reading-seconds", type=float, default=15, help="the time before the first edit")
    parser.add_argument("--typing-seconds", type=float, default=5, help="how long the first edit takes")
    parser.add_argument("--every", type=int, default=1, help="measure only every nth chapter")
    arguments = parser.parse_args()
    pages = [path for path in sorted(HTML.glob("chapters/**/*.html")) if not path.name.startswith("lab_")]
    pages = [path for path in pages if "tag_experiment" in path.read_text(encoding="utf-8")]
    rows = []
    print(*(f"{column:>14}" for column in COLUMNS))
    with Server(HTML) as server, sync_playwright() as driver:
        program = shutil.which("chromium-headless-shell") or shutil.which("chromium")
        window = driver.chromium.launch(executable_path=program, args=["--disable-background-networking"]).new_page()
        for path in pages[:: arguments.every]:
            page = path.relative_to(HTML).as_posix()
            rows.append(measure(window, server, page, arguments.reading_seconds, arguments.typing_seconds))
            print(*(f"{value:14.2f}" for value in rows[-1]), "", path.stem, flush=True)
    for summary in (median, max):
        print(*(f"{summary(column):14.2f}" for column in zip(*rows, strict=True)), "", summary.__name__)


if __name__ == "__main__":
    main()
