"""Every exercise in modelling follows docs/modelling_exercises.md, and its printed solution works."""

import ast
import re

import ipywidgets
import matplotlib.pyplot as plt
import pytest

from book.kernel.needs import code_of, needs
from tests.compiling import with_source
from tests.repository import NOTEBOOKS, read, source_of

LONGEST_SOLUTION_LINES = 28
QUICK = ("voting",)


def exercises():
    """Yield each exercise's starting cell, its notebook's code up to the reader's cell, that cell, and the solution."""
    for path in NOTEBOOKS:
        cells = read(path)["cells"]
        for place, start in enumerate(cells):
            if "modelling" in start["metadata"].get("tags", ()):
                end = next(n for n in range(place, len(cells)) if "<summary>Solution" in source_of(cells[n]))
                *above, answer = (source_of(cell) for cell in cells[:end] if cell["cell_type"] == "code")
                solution = "\n".join(re.findall(r"(?s)```python\n(.*?)```", source_of(cells[end])))
                marks = [] if path.stem in QUICK else [pytest.mark.slow]
                yield pytest.param(start, above, answer, solution, id=f"{path.parent.name}/{path.stem}", marks=marks)


def settings_of(control):
    """Return the two ends of a slider, or all the choices of another control."""
    if hasattr(control, "options"):
        return control._options_values
    return (control.min, control.max) if hasattr(control, "min") else (False, True)


@pytest.fixture
def pictures(monkeypatch):
    """Return a list that collects the axes of each figure that pyplot shows."""
    shown = []

    def show():
        shown.append(plt.gcf().axes)
        plt.close()

    plt.switch_backend("agg")
    monkeypatch.setattr(plt, "show", show)
    return shown


@pytest.mark.parametrize(("start", "above", "answer", "solution"), [*exercises()])
class TestExercise:
    def test_it_starts_with_an_open_cell_that_draws_the_data(self, start, above, answer, solution):
        assert start["metadata"]["tags"] == ["modelling"]
        assert any("image/png" in output.get("data", {}) for output in start["outputs"])
        assert "pd.DataFrame(" in source_of(start)

    def test_the_solution_is_short_and_uses_the_standard_tools(self, start, above, answer, solution):
        assert len([line for line in solution.splitlines() if line]) <= LONGEST_SOLUTION_LINES
        names = {node.id for node in ast.walk(ast.parse(solution)) if isinstance(node, ast.Name)}
        assert {"plt", "interact"} <= names
        assert names & {"stats", "optimize"}
        assert not names & {"dials", "plot", "table", "claim"}

    def test_the_solution_is_accepted_and_draws_at_each_setting(self, start, above, answer, solution, pictures, capsys):
        names = {"__name__": __name__}
        exec(with_source(code_of(needs(above, f"{answer}\n{solution}"))), names)
        capsys.readouterr()
        exec(answer, names)
        assert "Not answered yet" in capsys.readouterr().out

        pictures.clear()
        exec(with_source(solution), names)
        assert re.search("(?m)^Right: ", capsys.readouterr().out)
        (axes,) = pictures
        assert any(each.get_xlabel() for each in axes)
        assert any(each.get_ylabel() for each in axes)

        # `interact` swallows exceptions, so we call its function ourselves.
        widgets = [getattr(value, "widget", None) for value in names.values()]
        (widget,) = (each for each in widgets if isinstance(each, ipywidgets.interactive))
        defaults = {control._kwarg: control.value for control in widget.kwargs_widgets}
        for control in widget.kwargs_widgets:
            for value in settings_of(control):
                pictures.clear()
                widget.f(**defaults | {control._kwarg: value})
                assert len(pictures) == 1
