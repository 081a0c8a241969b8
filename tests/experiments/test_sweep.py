"""Every experiment works with other numbers: it agrees with its model, unless they break one of its assumptions.

The variations come from the parameters in the cell's first paragraph. Each number is divided and multiplied by ten,
each distribution is also given a heavy tail and made constant, `loss_probability` becomes 5 %, and any other parameter
takes the example in its comment. For `faults` that is a crash, and the same node is also paused.

The cell's metadata lists the settings whose results differ from the model, or for which it has no value, and gives the
reason that a reader is told. These are tried too::

    "disagrees": {"loss_probability = 0.05": "The model assumes that no message is lost."}
"""

import ast
import re
import traceback

import pytest
import tqdm

from tests.chapters import chapter_named
from tests.experiments.editing import cells_of, experiment, metadata_of, parameters
from tests.repository import NOTEBOOKS

pytestmark = pytest.mark.style

WITHOUT_A_MODEL = ("lab_", "index", "project", "questions", "summary")
NAMES = [chapter_named(path) for path in NOTEBOOKS if not path.stem.startswith(WITHOUT_A_MODEL)]
EXPECTED = {
    (chapter, which, *variation.split(" = ", 1))
    for chapter in NAMES
    for which, cell in enumerate(cells_of(chapter)[1])
    for variation in metadata_of(chapter)[cell].get("disagrees", ())
}


def scaled(code, factor):
    """Return code for a multiple of a number, of a range or of a distribution's scale, or None for anything else."""
    tree = ast.parse(code, mode="eval").body
    if code.startswith("stats.") and (scales := [each for each in tree.keywords if each.arg == "scale"]):
        scales[0].value = ast.BinOp(ast.Constant(factor), ast.Mult(), scales[0].value)
        return ast.unparse(tree)
    if isinstance(tree, ast.Tuple) or code.startswith(("Constant(", "stats.uniform(", "stats.norm(")):
        parts = [scaled(ast.unparse(each), factor) for each in getattr(tree, "elts", None) or tree.args]
        return f"{code.partition('(')[0]}({', '.join(parts)},)" if all(parts) else None
    if not re.fullmatch(r"[-+*/.\de_ ]+", code):
        return None
    number = eval(code)
    return str(max(1, round(number * factor)) if isinstance(number, int) and number else number * factor or 0)


def variations(source):
    """Yield pairs of a parameter's name and the code for another value."""
    for name, assignment in parameters(source).items():
        code = ast.unparse(assignment.value)
        values = [scaled(code, 0.1), scaled(code, 10)]
        if code.startswith(("stats.", "Constant(")):
            values.append(f"stats.lomax(1.5, scale={code}.ppf(0.6))")
        if code.startswith("stats."):
            values.append(f"Constant({code}.mean())")
        if name == "loss_probability":
            values.append("0.05")
        line = source.splitlines()[assignment.end_lineno - 1]
        values += re.findall(r"# .*for example, (.*)", line)
        values += [f"[Pause({node}, 0, 2)]" for node in re.findall(r'\[Crash\((".*?")', line)]
        yield from ((name, value) for value in dict.fromkeys(values) if value not in (None, code))


def all_cases():
    cases = []
    for chapter in NAMES:
        sources, tagged = cells_of(chapter)
        cases += [(chapter, which, *each) for which, cell in enumerate(tagged) for each in variations(sources[cell])]
    return cases + sorted(EXPECTED - {*cases})


CASES = all_cases()
FAULTS = [case for case in CASES if case[2] == "faults" and not re.fullmatch(r"\[Pause\(.*, 0, 2\)]", case[3])]
"""The faults that the comments suggest."""


@pytest.mark.parametrize("chapter", NAMES)
def test_an_experiment_begins_with_one_parameter_on_each_line(chapter):
    sources, tagged = cells_of(chapter)
    for cell in tagged:
        assert all(name.isidentifier() for name in parameters(sources[cell])), (
            "Begin an experiment with one parameter per line."
        )
        assert len([*variations(sources[cell])]) >= 4, (
            "Begin an experiment with two numeric parameters and a blank line."
        )
        assert any(f"{show}(" in sources[cell] for show in ("print", "claim", "table")), (
            "Print the experiment's result."
        )


@pytest.mark.parametrize("chapter", NAMES)
def test_every_expected_disagreement_sets_a_parameter(chapter):
    sources, tagged = cells_of(chapter)
    listed = [case[1:3] for case in EXPECTED if case[0] == chapter]
    stale = [name for which, name in listed if name not in parameters(sources[tagged[which]])]
    assert not stale, f"Remove these from `disagrees`, because the experiment has no such parameters: {stale}"


@pytest.mark.sweep
@pytest.mark.parametrize(("chapter", "which", "name", "value"), FAULTS)
def test_a_suggested_fault_changes_the_result(chapter, which, name, value):
    faulty, usual = (experiment(chapter, which, **values).text for values in ({name: value}, {}))
    assert re.findall(r"\d+", faulty) != re.findall(r"\d+", usual), (
        f"Replace {value} with a fault that affects the run."
    )


@pytest.mark.sweep
@pytest.mark.parametrize(("chapter", "which", "name", "value"), CASES)
def test_an_experiment_agrees_with_its_model_unless_it_is_expected_not_to(chapter, which, name, value, monkeypatch):
    def stop_if_endless(bar, *_, **__):
        if bar.n < bar.total / 3:
            bar.disable = True
            pytest.skip("this takes minutes, and shows its progress")

    monkeypatch.setattr(tqdm.tqdm, "refresh", stop_if_endless)
    try:
        outcome = experiment(chapter, which, **{name: value})
    except Exception as refusal:
        # Impossible values, such as a quorum of 20 among 3 replicas, may be refused by the cell or by name.
        in_a_cell = traceback.extract_tb(refusal.__traceback__)[-1].filename.startswith("<generated")
        is_explained = (in_a_cell and str(refusal).endswith(".")) or f"`{name}`" in str(refusal)
        assert isinstance(refusal, ValueError) and is_explained, (  # noqa: PT017, PT018
            f"With {name} = {value}, the experiment raises {refusal!r}. Handle that value, or refuse it with a "
            "ValueError whose message is a sentence."
        )
        return
    doubt = re.search("model is too high|search is inconclusive", " ".join(outcome.text.split()))
    disagrees = not outcome.marks or "✗" in outcome.marks or doubt
    entry = f"'{name} = {value}' under `disagrees` in the cell's metadata"
    if (chapter, which, name, value) in EXPECTED:
        is_unfinished = "no finite value" in " ".join(outcome.text.split())
        assert disagrees or is_unfinished, f"The model now agrees, so remove {entry}.\n{outcome.text}"
    else:
        assert not disagrees, f"Fix the experiment, or if this breaks an assumption, list {entry}.\n{outcome.text}"
    assert not re.search(r"\bnan\b", outcome.text), (
        f"With {name} = {value}, say that there is no result, instead of printing nan."
    )
