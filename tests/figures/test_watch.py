"""A figure of falling runs shows the runs that it was given, and judges them against the model."""

import re

import pytest
from scipy import stats

from book.stored_figures import inlined, stored
from distlib import Dial
from distlib.figures import svg
from distlib.figures.watch import Run, Trials, Watch
from tests.repository import NOTEBOOKS
from tools.translate import PROGRAM, table_of
from tools.translation.segments import Words, in_output

DOWN = [0, 1, 2, 0, 1, 1, 0, 3, 1, 0] * 4


def watch(limit=1):
    def days(percent):
        down = DOWN if percent > 1 else [0] * len(DOWN)
        runs = [Run(n, f"{n} <down>", [svg.text(0, 20, "x" * (n + 1))]) for n in down]
        return Trials(runs, stats.binom(3, percent / 100).sf, range(3), limit, f"At {percent}%.", whole=True)

    dial = Dial("percent", (1, 30, 80, 90), 30)
    return Watch(days, dial, run="day", failures="no majority", x_label="down", caption="Days.")


def test_the_verdict_tells_agreement_from_disagreement_and_from_too_few_failures():
    verdicts = re.search(r'"verdicts":\["(.*?)"\]', watch().html)[1].split('","')
    assert verdicts[0].startswith("Failures are too rare for 40 runs")
    assert verdicts[1] == "✓ Simulation and model agree: 8 of 40 runs failed, and chance allows 2 to 17."
    assert verdicts[2].startswith("✗ Simulation and model disagree: 8 of 40")


def test_the_finished_picture_compares_the_shares_and_says_when_failures_are_too_rare():
    usual, rare = (watch().frame(percent=percent).drawing.body for percent in (30, 1))
    assert ">21.6%<" in usual
    assert ">8/40 = 20.0%<" in usual
    assert ["too rare" in body for body in (usual, rare)] == [False, True]


def test_a_limit_inside_a_pile_is_refused():
    with pytest.raises(ValueError, match=r"`limit` must be one of the edges \[0, 1, 2\], got 1.5"):
        watch(limit=1.5).frame()


def test_a_notebook_stores_the_whole_figure_and_no_widget():
    figure = watch()
    assert [*figure._repr_mimebundle_()] == ["text/html", "text/plain"]
    assert inlined(stored(figure.html)) == figure.html


def test_the_controls_and_the_verdicts_are_translated():
    html = in_output(watch().html, Words(table_of(PROGRAM)).say)
    shown = re.sub(r"<(script|style)>.*?</\1>", "", html, flags=re.DOTALL)
    assert not re.findall(
        r">(?:Run the|Pause|Continue|Replay|Add one|Skip|Pick|Tap|Each run|predicted|simulated)|too rare|chance", shown
    )


def test_the_books_simulations_agree_with_their_models_at_every_setting():
    texts = {path.stem: path.read_text(encoding="utf-8") for path in NOTEBOOKS}
    assert "Simulation and model agree" in texts["planning"]
    assert [name for name, text in texts.items() if "Simulation and model disagree" in text] == []
