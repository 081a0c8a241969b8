"""Run a single claim from a notebook's own code, with only the statements that it depends on."""

import ast
import re
from contextlib import contextmanager
from functools import cache
from unittest.mock import patch

from book.kernel.needs import needs
from distlib import explore, stress
from distlib._cells import hooks
from distlib._cells.answer.teller import SENTENCES
from distlib.analysis._stress import counterexample, search
from distlib.claims import MIME_TYPE
from distlib.runtimes import purity
from distlib.runtimes._own_sets import OwnSets
from distlib.runtimes._values_only.rule import ValuesOnly
from tests.compiling import with_source
from tests.controls.mistakes import converted
from tests.controls.written import as_list, mistakes_from
from tests.repository import ROOT, code_cells, python_of, read

PROPERTY_KINDS = ("always", "sometimes", "eventually_possible", "eventually")
RARE_FACTOR = 30
"""The control for a rare mistake tries this many times as many runs of `stress` as the notebook does."""
USES_SENTENCES = f"lambda: {SENTENCES}"
"""A statement that does nothing, but needs the cells that define the chapter's sentences."""


@cache
def cells_of(chapter):
    return code_cells(read(ROOT / "chapters" / f"{chapter}.ipynb"))


def code_of(chapter):
    return [python_of(cell) for cell in cells_of(chapter)]


def is_check(cell):
    return "protocol-check" in cell["metadata"].get("tags", ())


def titles_in(cell):
    """Return the words of each claim in a cell's stored output that needs a control."""
    records = [output.get("data", {}).get(MIME_TYPE) for output in cell["outputs"]]
    return [record["claim"] for record in records if record and ("checked" in record["values"] or is_random(record))]


def is_random(record):
    """Return whether a claim's record comes from `stress`."""
    return "random run" in record["values"].get("simulated", "")


def stressed_claims(chapter):
    """Return the names of the claims that use `stress`."""
    outputs = [output for cell in cells_of(chapter) for output in cell["outputs"]]
    records = filter(None, (output.get("data", {}).get(MIME_TYPE) for output in outputs))
    titles = {record["claim"] for record in records if is_random(record)}
    return [name for name, (_, words) in checked_claims(chapter).items() if words in titles]


def entries_in(cell):
    """Return what a cell's metadata has for each of those claims: its mistakes, or its name in the chapter's table."""
    return as_list(cell["metadata"].get("controls", []))


def names_in(cell):
    """Return the names of those claims. A claim whose mistakes are in the cell goes by its words."""
    titles = iter(titles_in(cell))
    pairs = ((entry, next(titles, "")) for entry in entries_in(cell))
    return [entry if isinstance(entry, str) else words for entry, words in pairs]


def controls_in(chapter):
    """Return the mistakes that a notebook itself holds, by the name of their claim."""
    return {
        name: mistakes_from(entry)
        for cell in cells_of(chapter)
        for name, entry in zip(names_in(cell), entries_in(cell), strict=True)
        if not isinstance(entry, str) and len(entries_in(cell)) == len(titles_in(cell))
    }


def checked_claims(chapter):
    """Return, for each claim's name, the position of its cell among the code, and its words."""
    return {
        name: (position, words)
        for position, cell in enumerate(cells_of(chapter))
        if len(names_in(cell)) == len(titles_in(cell))  # A quick test reports the other cells.
        for name, words in zip(names_in(cell), titles_in(cell), strict=True)
    }


def claim_named(chapter, name):
    """Return the position and the words of one checked claim."""
    claims = checked_claims(chapter)
    assert name in claims, f'No claim is named {name!r}. A cell\'s metadata "controls" needs one name for each claim.'
    return claims[name]


def may_state(node, words):
    """Return whether a syntax node is a call of `claim` whose first argument, perhaps an f-string, fits the words."""
    match node:
        case ast.Call(func=ast.Name(id="claim"), args=[ast.Constant(value=title)]):
            return title == words
        case ast.Call(func=ast.Name(id="claim"), args=[ast.JoinedStr(values=parts)]):
            pattern = "".join(re.escape(part.value) if isinstance(part, ast.Constant) else ".*" for part in parts)
            return re.fullmatch(pattern, words) is not None
    return False


def program_for(cells, words, also=""):
    """Return the statements that a claim in the last cell needs, and one that appends its arguments to `stated`.

    The former include whatever the code `also` needs.
    """
    earlier = [*cells[:-1]]
    for statement in ast.parse(cells[-1]).body:
        for node in ast.walk(statement):
            if isinstance(node, ast.Expr) and may_state(node.value, words):
                title, ways = ast.unparse(node.value.args[0]), ", ".join(map(ast.unparse, node.value.keywords))
                # The condition skips the searches of the other claims that a loop states.
                node.value = ast.parse(f"{title} == {words!r} and stated.append(dict({ways}))", mode="eval").body
                source = ast.unparse(statement)
                return needed(earlier, f"{source}\n{also}"), source
        earlier.append(ast.unparse(statement))
    raise LookupError(f"the cell that shows {words!r} has no call of `claim` with these words")


def needed(cells, code):
    return [ast.unparse(statement.tree) for statement in needs(cells, code)]


@contextmanager
def in_one_order():
    """Keep the searches from repeating handlers and claims with their sets in other orders.

    Those repeats can refuse a protocol, but never find a counterexample. The notebook's own run makes them all.
    """
    with (
        patch.object(OwnSets, "add", lambda self, function: True),
        patch.object(purity, "in_other_orders", lambda *arguments: []),
        patch.object(ValuesOnly, "in_any_order", lambda self, claims: dict(claims)),
    ):
        yield


def results_of(chapter, name, mistake, factor=1, namespace=None):
    """Return the keyword arguments that the notebook would pass to a claim if it contained the mistake.

    `stress` gets `factor` times its runs, and doesn't shrink what it finds. The notebook's names go into `namespace`.
    """
    position, words = claim_named(chapter, name)
    cells = mistake.in_cells(code_of(chapter))
    before, last = program_for(
        cells[: position + 1], words, USES_SENTENCES if is_check(cells_of(chapter)[position]) else ""
    )
    # A faulty class may be defined after the claim. Its base classes must not be defined a second time.
    before += [source for source in needed(cells, "\n".join(mistake.notebook_names())) if source not in before]
    namespace = {} if namespace is None else namespace
    namespace |= {"__name__": __name__, "stated": []}

    def explore_with_mistake(nodes, **options):
        faulty = mistake.in_nodes(nodes, namespace)
        start = {name: (converted(node, faulty), effects) for name, (node, effects) in options.pop("start", {}).items()}
        nodes = {name: converted(node, faulty) for name, node in nodes.items()}
        return explore(nodes, start=start, **(only(mistake.breaks, options) if mistake.breaks else options))

    def stress_with_mistake(nodes, *, runs=stress.__kwdefaults__["runs"], **options):
        faulty = mistake.in_nodes(nodes, namespace)
        return stress({name: converted(node, faulty) for name, node in nodes.items()}, runs=factor * runs, **options)

    with (
        hooks.EXPLORE.replaced_by(explore_with_mistake),
        patch.object(search, "stress", stress_with_mistake),
        patch.object(counterexample, "SHRINKING_STEPS", 0),
        mistake.in_package(),
    ):
        exec(with_source("\n".join([*before, last])), namespace)
    (results,) = namespace["stated"]
    return results


def fails(chapter, name, mistake):
    """Return whether the mistake makes a claim's check fail."""
    return show_failure(chapter, name, mistake, results_of(chapter, name, mistake))


def show_failure(chapter, name, mistake, results):
    """Return whether a claim's results show the failure that the mistake should cause."""
    if mistake.breaks is None:
        assert {"checked", "predicted"} <= results.keys(), (
            f"The claim {name!r} checks properties, so its control must say which one fails. "
            f"Give the control {str(mistake)!r} that property's name as `breaks`."
        )
        return results["checked"] != results["predicted"]
    if "checked" not in results:
        found = results["simulated"]
        print(found)
        return any(failure.endswith(mistake.breaks) for failure in (*found.violations, *found.unwitnessed))
    return mistake.breaks in {*results["checked"].violations, *results["checked"].stuck}


def only(name, options):
    """Return the options of a search with the same bounds that stops as soon as one property fails."""
    properties = {kind: {name: options[kind][name]} for kind in PROPERTY_KINDS if name in options.get(kind, ())}
    names = [each for kind in PROPERTY_KINDS for each in options.get(kind, ())]
    assert properties, f"The claim has no property named {name!r}. Set the control's `breaks` to one of {names}."
    bounds = {option: value for option, value in options.items() if option not in PROPERTY_KINDS}
    return bounds | properties | {"stop_at_violation": True}
