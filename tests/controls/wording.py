"""Find what a chapter says about a claim that fails. Unlike a reader's check, this suppresses no errors."""

import sys

import pytest

from distlib._cells import hooks
from distlib._cells.answer.check import Check
from distlib._cells.answer.teller import SENTENCES, worded
from distlib.claims import MIME_TYPE
from distlib.runtimes.run import InvariantViolated
from tests.chapters import CHAPTERS
from tests.controls.notebook_claims import USES_SENTENCES, cells_of, code_of, is_check
from tests.experiments.editing import run_edited
from tests.experiments.protocol_check import as_in_a_page
from tests.repository import ROOT, read

BUTTONS = [
    pytest.param(chapter, cell["metadata"]["break"], id=f"{chapter}-{cell['id']}")
    for chapter in CHAPTERS
    for cell in read(ROOT / "chapters" / f"{chapter}.ipynb")["cells"]
    if "break" in cell["metadata"]
]
"""The chapter and the edit of each "Break it" button."""


class Failure(BaseException):
    """The name of the property or claim that has failed, and the chapter's sentences about it."""

    def __init__(self, name, sentences):
        self.name, self.sentences = name, sentences


class Wording(Check):
    """Raises a `Failure` when the claim with these words fails, or any claim if there are no words."""

    def __init__(self, words, namespace):
        super().__init__({}, {})
        self.words, self.namespace = words, namespace

    def fail(self, what, message, cause):
        return self.words not in (None, what) or super().fail(what, message, cause)

    def opening(self, name, run, finding):
        function = self.namespace().get(SENTENCES, {}).get(name)
        sentences, events = worded(function, run) if function else ([], [])
        assert all(event.node and event in run for event in events), "A sentence must name a node's event in this run."
        raise Failure(name, sentences)


def check_with(chapter, words):
    """Return the position of the check that has a claim with these words."""
    for position, cell in enumerate(cells_of(chapter)):
        records = (output.get("data", {}).get(MIME_TYPE, {}) for output in cell["outputs"])
        if is_check(cell) and any(record.get("claim") == words for record in records):
            return position
    raise LookupError(f"No `protocol-check` cell prints the claim {words!r}. Update EDITS, or run `make chapter`.")


def failure_after(chapter, edit, position, words=None):
    """Edit a notebook as a reader would, and run one check. Return its `Failure`, or None if it passes."""
    *above, source = edit.in_cells(code_of(chapter))[: position + 1]
    check = Wording(words, lambda: vars(sys.modules["__main__"]))
    try:
        with hooks.EXPLORE.replaced_by(as_in_a_page), check.watching(is_limited=False):
            try:
                run_edited([*above, f"{USES_SENTENCES}\n{source}"], position)
            except InvariantViolated as error:
                check.explain(error)
    except Failure as failure:
        return failure
    return None
