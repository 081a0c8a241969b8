"""Test the marks of a plot, and the handles with which a reader sets a dial in the picture."""

import re

import numpy as np
import pytest

from distlib import Dial, dials, plot
from distlib.figures._handles import handles_in
from distlib.figures.shapes import graph, ring, rows


def cut_off(drag="cut", compare=True):
    def draw(slope, cut):
        with plot("time", "load", "Load.", alt=f"Slope {slope}, cut at {cut}.") as axes:
            axes.plot([0, 10], [0, 10 * slope])
            axes.mark(cut, None, f"cut at {cut}", drag=drag)
            axes.set(xlim=(0, 10), ylim=(0, 20))

    return dials(draw, Dial("slope", (1, 2), 1), Dial("cut", (1, 3, 5, 9), 3, limits=(0, 10)), compare=compare)


@pytest.mark.parametrize("compare", [False, True])
def test_a_handle_moves_along_the_axis_in_proportion_to_its_value(compare):
    figure = cut_off(compare=compare)
    x, y = np.array([handles_in(figure.frame(cut=cut).drawing)["cut"] for cut in (1, 3, 5, 9)]).T
    assert (x - x[0]) / (x[-1] - x[0]) == pytest.approx([0, 0.25, 0.5, 1], abs=0.002)
    assert len(set(y)) == 1


@pytest.mark.parametrize(("x", "anchor"), [(0.1, "start"), (9.9, "end"), (50, "end")])
def test_a_label_at_the_edge_of_a_plot_or_beyond_it_points_inwards(x, anchor):
    def draw(y):
        with plot("time", "load", "Load.", alt="A dot.") as axes:
            axes.mark(x, y, "the <answer>")
            axes.set(xlim=(0, 10), ylim=(0, 10))

    body = dials(draw, Dial("y", (4, 5), 5)).frame().drawing.body
    assert re.search(r'text-anchor: (\w+)">the &lt;answer&gt;<', body)[1] == anchor


def test_only_a_figure_with_a_handle_carries_the_script_for_dragging():
    assert "followPointer" in cut_off().html
    assert "followPointer" not in cut_off(drag="").html


def test_a_handle_for_an_unknown_dial_is_refused():
    with pytest.raises(ValueError, match=r"`drag` must name one of the dials \['slope', 'cut'\], got \['cat'\]"):
        _ = cut_off(drag="cat").html


def test_in_jupyter_dragging_moves_the_slider_to_the_nearest_handle():
    figure = cut_off()
    _, _, pointer, picture = figure.widget().children
    x, y = handles_in(figure.frame(cut=9).drawing)["cut"]
    pointer._handle_custom_msg({"dial": "cut", "x": x - 20, "y": y + 50}, [])
    assert "Slope 1, cut at 9." in picture.value


@pytest.mark.parametrize(
    "draw",
    [
        lambda place: ring({0: "a"}, "C.", alt="A.", size=4, drag={"it": 3 - 2 * place}),
        lambda place: graph({0: (0, 0), 1: (1, 0)}, [], "C.", alt="A.", drag={"it": place}),
        lambda place: rows({"r": "ab"}, "C.", alt="A.", drag={"it": ("r", place)}),
    ],
)
def test_the_handle_of_a_diagram_follows_the_chosen_thing(draw):
    (left, y), (right, level) = (handles_in(draw(place).drawing)["it"] for place in (0, 1))
    assert (left < 180 < right, y) == (True, level)
