"""Output comparison tolerates a last digit that differs between machines, but detects a change of 1 %."""

from __future__ import annotations

import re
import subprocess
import sys
from functools import partial
from pathlib import Path
from typing import Any

import matplotlib
import nbformat
import numpy as np
import pytest

from distlib import plot
from distlib.figures._folding import folded
from distlib.figures.figure import taken
from distlib.figures.interactive import dial
from distlib.figures.plot import STYLE
from distlib.figures.source import Source
from tests.repository import ROOT
from tools.outputs import difference


def printed(text: str) -> list[dict[str, Any]]:
    return [{"output_type": "stream", "name": "stdout", "text": text}]


def shown(content: Any, kind: str = "text/html") -> list[dict[str, Any]]:
    return [{"output_type": "display_data", "data": {kind: content}, "metadata": {}}]


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("a mean of 12.3 ms", "a mean of 12.4 ms"),
        ("9.99 of 1,000.0", "10.0 of 999.9"),
        ("-0.0", "0.0"),
        ("99.9712 % and 0.812", "99.9713 % and 0.813"),
        ("1.0 and 100.1", "0.9999999999999999 and 100.2"),
        ("0.30000000000000004 and 0.7", "0.3 and 0.7000000000000001"),
    ],
)
def test_a_number_may_be_rounded_the_other_way(old: str, new: str) -> None:
    assert difference(printed(old), printed(new)) == ""


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("a mean of 12.3 ms", "a mean of 12.5 ms"),
        ("a mean of 12.3 ms", "a mean of 12.3 s"),
        ("a share of 0.3", "a share of 0.4"),
        ("up 99.99 %", "up 99.98 %"),
        ("up 99.9%", "up 100.0%"),
        ("an availability of 0.9999", "an availability of 0.9998"),
        ("1,204 states", "1,205 states"),
        ("0.123456789", "0.123466789"),
        ("one\ntwo", "one"),
        ("", "one"),
    ],
)
def test_a_changed_number_word_or_count_is_reported_with_both_versions(old: str, new: str) -> None:
    told = difference(printed(old), printed(new))
    assert told.startswith("stdout\n  was: ")
    assert new.splitlines()[0] in told or new == "one"


def test_a_record_is_compared_as_text_is() -> None:
    def record(value: str) -> list[dict[str, Any]]:
        fields = {"text": value, "claim": "latency"}
        return shown(dict(sorted(fields.items(), reverse=value < "12.3")), "application/vnd.distlib.evidence+json")

    assert difference(record("12.30 ± 0.11"), record("12.29 ± 0.11")) == ""
    assert "12.53" in difference(record("12.30 ± 0.11"), record("12.53 ± 0.11"))


PATH = '<path class="ds-1" d="M55.7 219.4{}"/>'


def test_a_point_may_be_rounded_the_other_way_however_its_steps_are_written() -> None:
    steps = ("l4.3-7.9l4.3-9.1h6.3l2-.1", "l4.3-7.9l4.2-9.1l6.4.1l2-.2")
    assert difference(*(shown(PATH.format(each)) for each in steps)) == ""


def test_rounding_errors_in_a_path_do_not_accumulate() -> None:
    steps = ("l4.3-7.9l4.3-9.1l6.3-.8", "l4.3-7.8l4.3-9l6.3-.7")
    assert '<path class="ds-1" d="M 55.7 219.4 l … ' in difference(*(shown(PATH.format(each)) for each in steps))


def test_styles_and_generated_identifiers_are_ignored_but_markup_is_not() -> None:
    old = '<figure id="ds-0123456789"><style>a { }</style><p class="ds-1">0.25 ms</p></figure>'
    assert difference(shown(old), shown(re.sub("<style>.*</style>|9", "", old.replace("456789", "45678f")))) == ""
    assert "ds-2" in difference(shown(old), shown(old.replace("ds-1", "ds-2")))


X = np.linspace(0.1, 3, 40)


def draw_dial(change: float) -> str:
    """Return a dial for a curve whose values have been changed by the given fraction."""

    def draw(slope: float) -> None:
        with plot("load", "latency (ms)", "It rises.") as axes:
            axes.plot(X, (1 + change) * slope * X)

    return dial(draw, "slope", (1, 2, 3), 1).html


def draw_plot(change: float) -> str:
    """Return a curve over twelve powers of ten, on which 1 % is less than a tenth of a pixel."""
    with taken() as figures, plot("load", "latency (ms)", "It rises.", alt="A curve.") as axes:
        axes.semilogy(X, (1 + change) * 10 ** (4 * X))
    return str(figures[0].html)


def draw_colours(change: float) -> str:
    """Return a heat map whose colour scale depends on its largest value."""
    with taken() as figures, plot("load", "banks", "It rises.") as axes:
        axes.pcolormesh((1 + change) * np.outer(X[:5], X[:5]))
    return str(figures[0].html)


def draw_shapes(method, change):
    with taken() as figures, plot("load", "banks", "It rises.") as axes:
        getattr(axes, method)([1, 2, 3], [5, 2 * (1 + change), 3])
    return str(figures[0].html)


def test_the_readers_own_matplotlib_settings_change_no_plot():
    usual = draw_plot(0)
    with matplotlib.rc_context({"xtick.direction": "in"}):
        assert draw_plot(0) == usual


@pytest.mark.parametrize("is_pinned", [True, False])
def test_a_plots_layout_counts_only_with_the_pinned_matplotlib(is_pinned, monkeypatch):
    monkeypatch.setattr("tools.outputs._has_pinned_matplotlib", lambda: is_pinned)
    usual = draw_plot(0)
    assert difference(shown(usual), shown(usual.replace("load", "rate")))
    assert bool(difference(shown(usual), shown(usual.replace("</svg>", '<text x="0">10⁻³</text></svg>')))) == is_pinned
    monkeypatch.setitem(STYLE, "axes.labelpad", 6)
    assert bool(difference(shown(usual), shown(draw_plot(0)))) == is_pinned


SHAPES = [partial(draw_shapes, method) for method in ("bar", "scatter", "fill_between")]


@pytest.mark.parametrize("draw", [draw_dial, draw_plot, draw_colours, *SHAPES])
def test_a_one_percent_change_in_a_figure_is_detected_with_any_matplotlib(draw: Any, monkeypatch) -> None:
    figure = shown(draw(0))
    assert difference(figure, shown(draw(1e-13))) == ""
    assert difference(figure, shown(draw(0.01))) != ""
    monkeypatch.setattr("tools.outputs._has_pinned_matplotlib", lambda: False)
    assert difference(figure, shown(draw(-0.01))) != ""


@pytest.mark.slow
def test_nbval_tolerates_rounding_but_fails_on_a_real_change(tmp_path: Path) -> None:
    path = tmp_path / "chapter.ipynb"
    sources = {"print(12.3)": "12.4", "print('on time')": "too late"}
    cells = [
        nbformat.v4.new_code_cell(source, outputs=list(map(nbformat.from_dict, printed(old))), execution_count=1)
        for source, old in sources.items()
    ]
    nbformat.write(nbformat.v4.new_notebook(cells=cells), path)
    command = [sys.executable, "-m", "pytest", "-p", "conftest", "-c", ROOT / "pyproject.toml", "--nbval", path]
    told = subprocess.run(command, cwd=ROOT, capture_output=True, encoding="utf-8", check=False).stdout
    assert "1 failed, 1 passed" in told
    assert "was: too late\n  is:  on time" in told


def folded_by_the_kernel(*bundles):
    return [{"output_type": "display_data", "data": folded(bundles, "Show")}]


@pytest.mark.parametrize("text", ["a < b & 'c'\n0.125\n", "no newline"])
def test_folded_text_is_compared_as_the_text_itself(text):
    chunks = [{"output_type": "stream", "name": "stdout", "text": part} for part in (text[:3], text[3:])]
    saved = folded_by_the_kernel({"text/plain": text})
    assert difference(saved, chunks) == difference(chunks, saved) == ""
    assert difference(saved, chunks[:1])
    assert difference(saved, chunks[::-1])
    assert difference(saved, [*chunks, {"output_type": "stream", "name": "stderr", "text": "careful"}])


@pytest.mark.parametrize(
    ("lines", "value", "html", "is_same"),
    [
        ("one\n0.501\n", "7", "<b>x</b>", True),
        ("one\n0.600\n", "7", "<b>x</b>", False),
        ("one\n0.500\n", "8", "<b>x</b>", False),
        ("one\n0.500\n", "7", "<b>y</b>", False),
    ],
)
def test_a_fold_of_several_outputs_is_compared_with_them_as_nbval_gathers_them(lines, value, html, is_same):
    texts = [{"text/plain": text} for text in ("one\n", "7", "0.500\n")]
    saved = folded_by_the_kernel(*texts, {"text/html": "<b>x</b>", "text/plain": "a figure"})
    shown = [{"text/plain": value}, {"text/html": html, "text/plain": "a figure"}]
    outputs = [{"output_type": "display_data", "data": data} for data in shown]
    assert (not difference(saved, [{"output_type": "stream", "name": "stdout", "text": lines}, *outputs])) == is_same


@pytest.mark.parametrize("is_a_solution", [False, True])
def test_a_changed_listing_is_reported_as_a_line_of_code(is_a_solution: bool) -> None:
    old, new = (Source(f"if {test}:\n    pass\n")._repr_mimebundle_() for test in ("a < self.b", "self.b"))
    outputs = folded([old], "Show") if is_a_solution else old, new
    report = difference(*([{"output_type": "display_data", "data": data}] for data in outputs))
    assert report.endswith("was: if a < self.b:\n  is:  if self.b:")
