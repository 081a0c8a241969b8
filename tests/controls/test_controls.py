"""Every checked claim has a control: a mistake that makes the same check fail, on the same instance and bounds.

An instance may be too small to need the rule that it is cited for, and then its check proves nothing about that rule.
If a control doesn't fail, enlarge the instance or narrow the claim's words. Claims that use `stress` have controls too.

A cell's metadata has one entry for each of its checked claims, in the order in which they are printed::

    "metadata": {"controls": [{"without": "Server.on_acquire: save", "breaks": "one holder"}, "one-crash"]}

An entry is a mistake, a list of mistakes, or a name. The chapter's file in `tables/` maps each name to mistakes that
may patch or import the library. If you move a claim to another cell, take its entry along.

The table's `EDITS` maps the words of any claim in a `protocol-check` cell to edits that a reader might make, and
that the claim must notice. This is where a plain simulation gets its controls.

When a control of a `protocol-check` cell fails, the chapter must have a sentence in `what_went_wrong` that says how.
"""

from functools import cache
from importlib import import_module

import pytest

from distlib import claim
from distlib._cells.answer.teller import SENTENCES
from tests.chapters import CHAPTERS, controls_path
from tests.controls.mistakes import Edit, Mistake
from tests.controls.notebook_claims import (
    RARE_FACTOR,
    cells_of,
    claim_named,
    code_of,
    controls_in,
    entries_in,
    in_one_order,
    is_check,
    names_in,
    results_of,
    show_failure,
    titles_in,
)
from tests.controls.wording import BUTTONS, Failure, Wording, check_with, failure_after
from tests.repository import name_of, require_none, short


@cache
def table_of(chapter, name="CONTROLS"):
    """Return the mistakes for each claim, from the chapter's table and from its notebook."""
    path = controls_path(chapter)
    table = getattr(import_module(name_of(path)), name, {}) if path.exists() else {}
    return table | controls_in(chapter) if name == "CONTROLS" else table


CLAIMS = [(chapter, name) for chapter in CHAPTERS for name in table_of(chapter)]
CONTROLS = [(chapter, name, mistake) for chapter, name in CLAIMS for mistake in table_of(chapter)[name]]
EDITS = [
    (chapter, words, edit)
    for chapter in CHAPTERS
    for words, edits in table_of(chapter, "EDITS").items()
    for edit in edits
]


def require_sentence(failure, request):
    request.applymarker("style")  # The control has failed as it should, and only the wording is left.
    # An exception in a handler gets the library's words.
    assert failure.sentences or " raises " in f" {failure.name}", (
        f"`{SENTENCES}` says nothing about this failure of {failure.name!r}. Add a sentence above the check."
    )


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.style
def test_every_checked_claim_has_a_control(chapter):
    bare = [words for cell in cells_of(chapter) if not entries_in(cell) for words in titles_in(cell)]
    require_none(bare, "Give each of these claims a mistake that breaks it, under `controls` in its cell's metadata")


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_a_cells_controls_match_its_checked_claims(chapter):
    for cell in filter(entries_in, cells_of(chapter)):
        assert len(names_in(cell)) == len(titles_in(cell)), (
            f'The cell {cell["id"]!r} prints the checked claims {titles_in(cell)}, but its metadata "controls" is '
            f"{entries_in(cell)}. List one entry there for each claim, in the same order, such as "
            '{"old": "code", "new": "faulty code", "breaks": "a property"}. If you have edited the cell, run '
            "`make chapter` first."
        )
    names = [name for cell in cells_of(chapter) for name in names_in(cell)]
    repeated = {name for name in names if names.count(name) > 1}
    assert not repeated, f"Several claims go by {repeated}. Change the words of one, or its name in `controls`."
    missing = [name for name in names if not table_of(chapter).get(name)]
    assert not missing, (
        f'In their cells\' "controls", replace the entries for {missing} with mistakes that they rule out.'
    )


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_every_control_has_a_claim(chapter):
    unused = table_of(chapter).keys() - {name for cell in cells_of(chapter) for name in names_in(cell)}
    assert not unused, (
        f'No cell lists these names in its metadata "controls". Add each to the cell that now has the claim. If the '
        f"claim is gone, give its mistakes to another claim in {short(controls_path(chapter))}, or delete them."
    )


@pytest.mark.parametrize("chapter", CHAPTERS)
def test_the_code_that_a_control_quotes_still_exists(chapter):
    for words in table_of(chapter, "EDITS"):
        check_with(chapter, words)
    for mistakes in (*table_of(chapter).values(), *table_of(chapter, "EDITS").values()):
        for mistake in mistakes:
            with mistake.in_package():
                code = "\n".join(mistake.in_cells(code_of(chapter)))
            missing = [name for name in mistake.notebook_names() if f"class {name}(" not in code]
            assert not missing, f"The notebook lacks the classes {missing}. Define them, or update the control."


@pytest.mark.slow
@pytest.mark.parametrize(("chapter", "name", "mistake"), CONTROLS, ids=str)
def test_a_check_fails_with_the_mistake_that_it_rules_out(chapter, name, mistake, request):
    (position, words), namespace = claim_named(chapter, name), {}
    with in_one_order(), Wording(words, lambda: namespace).watching(is_limited=False):
        results = results_of(chapter, name, mistake, RARE_FACTOR if mistake.is_rare else 1, namespace)
        assert show_failure(chapter, name, mistake, results), (
            f"The claim {words!r} still holds with the mistake {str(mistake)!r}. Check that the control is a real "
            "mistake, and then enlarge the instance or narrow the claim's words."
        )
        if is_check(cells_of(chapter)[position]):
            with mistake.in_package(), pytest.raises(Failure) as raised:
                claim(words, **results)
            require_sentence(raised.value, request)


@pytest.mark.slow
@pytest.mark.parametrize(("chapter", "words", "edit"), EDITS, ids=str)
def test_a_check_notices_a_readers_edit_and_says_what_went_wrong(chapter, words, edit, request):
    failure = failure_after(chapter, edit, check_with(chapter, words), words)
    assert failure, "The claim passes with this edit. Strengthen the check, or correct the edit."
    assert failure.name == (edit.breaks or words)
    require_sentence(failure, request)


@pytest.mark.slow
@pytest.mark.parametrize(("chapter", "button"), BUTTONS)
def test_break_it_fails_a_check_that_says_what_went_wrong(chapter, button, request):
    cells = cells_of(chapter)
    edited = [cell["id"] for cell in cells].index(button["cell"])
    edit = Edit(code_of(chapter)[edited], f"{code_of(chapter)[edited]}\n".replace(button["old"], button["new"]))
    checks = (position for position, cell in enumerate(cells) if is_check(cell) and position >= edited)
    failure = next(filter(None, (failure_after(chapter, edit, position) for position in checks)), None)
    assert failure, "Every check passes with this edit. Correct `break` in the cell's metadata, or add a check."
    require_sentence(failure, request)


@pytest.mark.parametrize("chapter", CHAPTERS)
@pytest.mark.style
def test_a_chapter_with_a_check_words_its_failures(chapter):
    if any(map(is_check, cells_of(chapter))):
        assert any(f"{SENTENCES} = " in code for code in code_of(chapter)), (
            f"Define `{SENTENCES}` above the `protocol-check` cell, to tell a reader why an edit fails."
        )


@pytest.mark.sweep
@pytest.mark.parametrize(("chapter", "name"), CLAIMS)
def test_a_check_passes_without_a_mistake_in_as_many_runs_as_its_controls_get(chapter, name):
    _, words = claim_named(chapter, name)
    is_rare = any(mistake.is_rare for mistake in table_of(chapter)[name])
    claim(words, **results_of(chapter, name, Mistake(), RARE_FACTOR if is_rare else 1))
