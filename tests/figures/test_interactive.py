from __future__ import annotations

import inspect
import itertools
import json
import re
import sys
from pathlib import Path
from types import ModuleType
from typing import Any

import nbformat
import numpy as np
import pytest
from nbclient import NotebookClient

import distlib
from book.stored_figures import inlined, stored
from distlib.figures.figure import Figure, Frame
from distlib.figures.interactive import Dial, Interactive
from distlib.figures.svg import Drawing, circle, path, text
from tests.figures.test_figure import Balance

WORDS = {"alt": "Two curves.", "caption": "They rise."}


def draw(participants: int, crash_percent: int) -> Frame:
    x = np.linspace(0, 20, 60)
    voted = (1 - np.exp(-x / 3)) ** participants
    alive = (1 - crash_percent / 100) ** participants
    curve = path([(30 * time, 300 - 300 * alive * share) for time, share in zip(x, voted, strict=True)], "ds-1 ds-line")
    grid = [path([(0, height), (600, height)], "ds-faint") for height in range(0, 300, 12)]
    drawing = Drawing(600, 320, (*grid, curve, text(300, 315, "time (ms)", "ds-m")), "Line plot")
    return Frame(drawing, f"With {participants} participants {alive:.0%} of the commits end.")


def dials() -> list[Dial]:
    return [
        Dial("participants", range(1, 10), 4, "participants"),
        Dial("crash_percent", range(0, 45, 5), 10, "crashes", "%"),
    ]


def figure(**changes: Any) -> Interactive:
    return Interactive(**({"draw": draw, "dials": dials(), "identifier": "votes", **WORDS} | changes))


def table(html: str) -> dict[str, Any]:
    found = re.search(r'<script type="application/json">(.*?)</script>', html, flags=re.DOTALL)
    assert found is not None
    loaded = json.loads(found.group(1))
    assert isinstance(loaded, dict)
    return loaded


def test_every_static_frame_matches_the_drawing_for_its_setting() -> None:
    shown = figure()
    held = table(shown.html)
    settings = list(shown)
    assert len(settings) == len(held["frames"]) == len(held["summaries"]) == 81
    for setting, frame, summary in zip(settings, held["frames"], held["summaries"], strict=True):
        drawn = draw(**setting)
        assert "".join(held["elements"][index] for index in frame) == drawn.drawing.body
        assert summary == drawn.summary


def test_the_frames_are_stored_in_the_order_that_the_script_expects() -> None:
    """The script computes the frame index as first dial × number of values of the second dial + second dial."""
    shown = figure()
    first, second = shown.dials
    for index, setting in enumerate(shown):
        assert index == first.values.index(setting["participants"]) * len(second.values) + second.values.index(
            setting["crash_percent"]
        )


def test_two_dials_of_nine_values_stay_below_150_kilobytes() -> None:
    assert 20_000 < len(figure().html.encode()) < 150_000


def test_elements_shared_by_frames_are_stored_once() -> None:
    elements = table(figure().html)["elements"]
    assert len(elements) == len(set(elements))
    assert sum(len(element) for element in elements) < 0.4 * 81 * len(draw(4, 10).drawing.body)


def test_the_default_frame_values_and_summary_are_shown_without_scripts() -> None:
    html = figure().html.split("<script", 1)[0]
    default = draw(4, 10)
    assert f'<g class="ds-frame">{default.drawing.body}</g>' in html
    assert f">{default.summary}</output>" in html
    assert ">10 %</span>" in html
    assert html.count("disabled") == 2


def test_dials_have_accessible_names_and_value_text() -> None:
    html = figure().html
    assert '<label for="votes-crash-percent">crashes</label><input type="range" id="votes-crash-percent"' in html
    assert 'min="0" max="8" step="1" value="2" aria-valuetext="10 %"' in html
    assert '<output for="votes-participants votes-crash-percent" aria-live="polite">' in html


def test_the_data_cannot_close_its_script_element() -> None:
    def wicked(participants: int, crash_percent: int) -> Frame:
        words = f"</script><!-- <script> {participants} {crash_percent}"
        return Frame(Drawing(100, 50, (text(1, 2, words), f"<g><title>{participants}</title></g>")), words)

    html = figure(draw=wicked).html
    Balance(html)
    assert html.count("</script>") == 2
    assert "<!--" not in html
    assert table(html)["summaries"][0] == "</script><!-- <script> 1 0"


def test_a_notebook_gets_a_widget_and_a_static_fallback() -> None:
    bundle = figure()._repr_mimebundle_()
    assert set(bundle) == {"application/vnd.jupyter.widget-view+json", "text/html", "text/plain"}
    assert inlined(bundle["text/html"]) == figure().html
    assert bundle["text/plain"] == "[Interactive: Two curves.]"


def test_a_dial_is_displayed_by_widgets_that_have_no_mime_bundle_as_in_ipywidgets_7(monkeypatch) -> None:
    monkeypatch.delattr("ipywidgets.Widget._repr_mimebundle_")
    assert figure()._repr_mimebundle_()["application/vnd.jupyter.widget-view+json"]["model_id"]


def test_moving_a_widget_slider_redraws_the_figure() -> None:
    participants, crashes, picture = figure().widget().children
    assert draw(4, 10).drawing.body in picture.value
    crashes.children[0].value = 40
    participants.children[0].value = 9
    assert draw(9, 40).drawing.body in picture.value
    assert draw(9, 40).summary in picture.value


def test_a_value_that_was_not_precomputed_can_be_typed() -> None:
    participants, _, picture = figure().widget().children
    slider, field = participants.children
    field.value = "12"
    assert draw(12, 10).drawing.body in picture.value
    assert (slider.label, field.value) == ("12", "")
    field.value = "a dozen"
    assert (slider.label, field.value) == ("12", "")


def test_a_value_that_cannot_be_drawn_shows_an_error() -> None:
    def halve(n: int) -> Frame:
        return Frame(Drawing(10, 10, ()), f"Half of it is {n / (n - 7)}.")

    (dial, picture) = Interactive(halve, [Dial("n", (1, 2), 1)], **WORDS).widget().children
    dial.children[1].value = "7"
    assert "There is no picture for n = 7. ZeroDivisionError" in picture.value


def test_a_figure_can_be_a_frame_and_its_alt_is_the_summary() -> None:
    def picture(n: int) -> Figure:
        return Figure(Drawing(10, 10, (circle((n, 5), 1, "ds-fill"),)), alt=f"A dot at {n}.", caption="A dot.")

    assert Interactive(picture, [Dial("n", (1, 2), 1)], **WORDS).summary(n=2) == "A dot at 2."


def test_numpy_values_are_formatted_as_plain_numbers() -> None:
    dial = Dial("n", np.array([0.1, 0.2]), 0.1, unit="ms", format="{:.2f}")
    assert [dial.words(value) for value in dial.values] == ["0.10 ms", "0.20 ms"]
    assert Dial("n", np.arange(3), 1).words(np.int64(2)) == "2"


@pytest.mark.parametrize(
    ("make", "message"),
    [
        (lambda: Dial("no name", (1, 2), 1), "`name` must be the name of an argument, got 'no name'"),
        (lambda: Dial("n", (1, 1), 1), r"`values` of dial 'n' must be at least two different ones, got \(1, 1\)"),
        (lambda: Dial("n", (1, 2), 3), r"`default` of dial 'n' must be one of \(1, 2\), got 3"),
        (lambda: figure(dials=[]), r"`dials` must be one or more with different names, got \[\]"),
        (lambda: figure(dials=[Dial("n", (1, 2), 1)] * 2), r"with different names, got \['n', 'n'\]"),
        (lambda: figure(dials=[Dial("n", range(2000), 1)]), "at most 1000 combinations, got 2000"),
        (lambda: figure().frame(participants=99), r"`participants` must be one of \(1, .*\), got 99"),
        (lambda: figure().frame(nobody=1), r"`nobody` must be one of \['participants', 'crash_percent'\], got 1"),
    ],
)
def test_invalid_dials_are_rejected(make: Any, message: str) -> None:
    with pytest.raises(ValueError, match=message):
        make()


def test_the_page_reserves_space_for_the_tallest_frame_and_the_longest_summary() -> None:
    def growing(n: int) -> Frame:
        return Frame(Drawing(10, 10 * n, ()), "word " * n)

    html = Interactive(growing, [Dial("n", (1, 3, 2), 2)], **WORDS).html
    assert 'viewBox="0 0 10 30"' in html
    assert 'data-longest="word word word "' in html


def test_a_frame_without_a_summary_or_with_a_different_width_is_rejected() -> None:
    def silent(n: int) -> Frame:
        return Frame(Drawing(10, 10, ()), " ")

    def jumping(n: int) -> Frame:
        return Frame(Drawing(10 * n, 10, ()), "It jumps.")

    with pytest.raises(ValueError, match=r"the summary for \{'n': 1\} must say what the reader sees"):
        _ = Interactive(silent, [Dial("n", (1, 2), 1)], **WORDS).html
    with pytest.raises(ValueError, match=r"must have the width 10, got 20 for \{'n': 2\}"):
        _ = Interactive(jumping, [Dial("n", (1, 2), 1)], **WORDS).html


def line(slope: int) -> Frame:
    return Frame(Drawing(30, 30, (path([(0, 30), (30, 30 - 10 * slope)], "ds-line"),)), f"It ends at {slope}.")


def test_a_kernel_produces_the_same_bytes_as_this_process(tmp_path: Path) -> None:
    """Like nbval, compare every output except the widget view, whose ID is random in each run."""
    cell = "\n".join(
        [
            "from distlib.figures.interactive import Dial, Interactive",
            "from distlib.figures.figure import Frame",
            "from distlib.figures.svg import Drawing, path",
            inspect.getsource(line),
            "Interactive(line, [Dial('slope', (1, 2, 3), 2)], alt='A line.', caption='A line.')",
        ]
    )
    notebook = nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(cell)])
    NotebookClient(notebook, timeout=60, kernel_name="python3").execute()
    (output,) = notebook.cells[0].outputs
    assert "application/vnd.jupyter.widget-view+json" in output.data
    shown = Interactive(line, [Dial("slope", (1, 2, 3), 2)], alt="A line.", caption="A line.")
    assert output.data["text/html"] == stored(shown.html)
    assert output.data["text/plain"] == str(shown)


def test_displaying_a_dial_raises_an_error_that_affects_only_its_widget(monkeypatch) -> None:
    shown = figure()
    assert shown.html  # This is now cached, so only the widget will draw.
    monkeypatch.setattr(shown, "draw", lambda **_: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        shown._repr_mimebundle_()


def typed_into_a_dial(text, **options):
    def plot_load(rate, seconds):
        with distlib.plot("time (s)", "requests", "Load.", alt=f"{rate * seconds:g} requests.") as axes:
            axes.plot([0, seconds], [0, rate * seconds])

    rate = Dial("rate", (10, 20), 10, "arrival rate", "/s", **options)
    shown = distlib.dials(plot_load, rate, Dial("seconds", (1, 2), 2))
    row, _, picture = shown.widget().children
    slider, field = row.children
    field.value = text
    return slider.value, picture.value


@pytest.mark.parametrize(
    ("text", "value"), [("30", 30), (" 30 /s", 30), ("1,500", 1500), ("0,125", 0.125), ("2e1", 20)]
)
def test_a_typed_value_may_have_a_unit_a_thousands_separator_or_a_decimal_comma(text, value):
    used, picture = typed_into_a_dial(text)
    assert used == value
    assert f"{2 * value:g} requests." in picture


@pytest.mark.parametrize(("text", "value"), [("-5", 1), ("1e9", 100)])
def test_a_typed_value_outside_the_limits_is_clamped_and_explained_in_the_unit_of_the_dial(text, value):
    used, picture = typed_into_a_dial(text, limits=(1, 1e2))
    assert used == value
    assert f"must be between 1 /s and 100 /s, so it was set to {value} /s" in picture
    assert f"{2 * value} requests." in picture


def test_a_typed_count_is_rounded():
    used, picture = typed_into_a_dial("12.7", whole=True)
    assert used == 13
    assert "must be a whole number" in picture


@pytest.mark.parametrize("text", ["<b>many</b>", "nan", "inf"])
def test_text_that_is_not_a_number_is_explained_and_changes_nothing(text):
    used, picture = typed_into_a_dial(text)
    assert used == 10
    assert "type a value such as 10 /s" in picture
    assert "<b>" not in picture


def live_positions(dial):
    (row, _) = Interactive(lambda n: line(1), [dial], **WORDS).widget().children
    return [value for _, value in row.children[0].options]


@pytest.mark.parametrize("values", [(0, 60), (1, 5), (0.2, 1, 10), (90, 99, 99.9), (1000, 1_000_000), (-5, 5)])
def test_in_jupyter_a_slider_with_limits_sweeps_the_range_of_its_values(values):
    positions = live_positions(Dial("n", values, values[0], limits=(-10, 1e9)))
    assert 15 <= len(positions) <= 60
    assert positions == sorted({*positions, *values})
    assert (positions[0], positions[-1]) == (values[0], values[-1])


@pytest.mark.parametrize(
    ("options", "positions"),
    [
        ({"limits": (1, 7), "whole": True}, [1, 2, 3, 4, 5, 6, 7]),
        ({"limits": (1, 1000), "whole": True}, [3, 4, 5]),
        ({"limits": (1, 7), "format": "{:d}"}, [3, 4, 5]),
        ({"limits": (1, 7), "format": "{:.0f}"}, [3, 4, 5]),
        ({}, [3, 5]),
    ],
)
def test_a_slider_stops_only_at_numbers_that_can_be_drawn_and_printed(options, positions):
    assert live_positions(Dial("n", (3, 5), 3, **options)) == positions


def test_in_jupyter_a_few_named_cases_are_buttons():
    shown = Interactive(lambda case: line(len(case)), [Dial("case", ("a", "bb"), "a")], **WORDS)
    buttons, picture = shown.widget().children
    buttons.value = "bb"
    assert type(buttons).__name__ == "ToggleButtons"
    assert "It ends at 2." in picture.value


@pytest.mark.parametrize(("seconds", "is_continuous"), [(0.01, True), (0.3, False)])
def test_a_slow_model_is_drawn_only_when_its_slider_is_released(monkeypatch, seconds, is_continuous):
    monkeypatch.setattr("time.process_time", itertools.count(step=seconds).__next__)
    participants, crashes, _ = figure().widget().children
    participants.children[0].value = 9
    assert crashes.children[0].continuous_update == is_continuous


def test_the_summary_comes_between_the_dials_and_the_picture():
    html = figure().html
    assert html.index("<input") < html.index("<output") < html.index("<svg")


def test_typing_a_number_draws_only_its_picture_and_keeps_the_direction_of_the_slider():
    row, picture = Interactive(line, [Dial("slope", (5, 2, 1), 2)], **WORDS).widget().children
    slider, field = row.children
    shown = []
    picture.observe(lambda change: shown.extend(re.findall(r"<output[^>]*>([^<]*)", change.new)), "value")
    field.value = "3"
    assert shown == ["It ends at 3."]
    assert [value for _, value in slider.options] == [5, 3, 2, 1]


def test_a_numpy_range_is_labelled_and_chosen_without_its_rounding_errors():
    dial = Dial("n", np.arange(-0.3, 0.35, 0.1), 0.3, limits=(-1, 1))
    assert [dial.words(value) for value in dial.values] == ["-0.3", "-0.2", "-0.1", "0.0", "0.1", "0.2", "0.3"]
    assert dial.position == 6
    assert np.diff(live_positions(dial)).min() > 0.001


@pytest.mark.parametrize("later_cell", ["servers = 5", "del servers", "zones.append('b')", "def total(): return 0"])
def test_a_live_slider_keeps_the_variables_that_its_figure_was_made_with(later_cell, monkeypatch):
    notebook = ModuleType("__main__")
    monkeypatch.setitem(sys.modules, "__main__", notebook)
    exec("servers, zones = 3, ['a']\ndef total(): return servers * len(zones)", vars(notebook))

    def draw(rate):
        return Figure('<svg viewBox="0 0 9 9"></svg>', alt=f"It has {notebook.total()} servers.", caption="Load.")

    row, picture = distlib.dial(draw, "rate", (1, 2, 4), start=2, limits=(1, 10)).widget().children
    exec(later_cell, vars(notebook))
    variables = dict(vars(notebook))
    for rate in (1, 1.5, 2, 3, 4):
        row.children[0].value = rate
        assert ">It has 3 servers.</output>" in picture.value
    assert vars(notebook) == variables
