"""Read the controls that a cell's metadata holds, in the forms that docs/checking_a_chapter.md describes."""

import json
from dataclasses import dataclass

from tests.controls.mistakes import Edit, Mistake, Swap, Without

FORMS = {("old", "new"): Edit, ("swap", "for"): Swap, ("without",): Without}
OPTIONS = {"breaks": str, "is_rare": bool}


@dataclass(frozen=True)
class Unreadable(Mistake):
    """An entry in none of the forms. It fails its own chapter's tests, instead of the collection of everyone's."""

    entry: str

    def __str__(self):
        return self.entry

    def in_cells(self, cells):
        raise AssertionError(
            f"The control {self.entry} can't be read. Write one of "
            '{"old": "code", "new": "code"}, {"swap": "Class", "for": "FaultyClass"} and '
            '{"without": "Class.handler: effect"}, and add "breaks": "the property that fails".'
        )


def mistake_from(entry):
    if isinstance(entry, dict) and all(isinstance(value, OPTIONS.get(key, str)) for key, value in entry.items()):
        options = {key: entry[key] for key in OPTIONS if key in entry}
        for keys, kind in FORMS.items():
            if entry.keys() - options == {*keys}:
                return kind(*(entry[key] for key in keys), **options)
    return Unreadable(json.dumps(entry))


def as_list(entries):
    """Return a list of entries, given a list or a single entry."""
    return entries if isinstance(entries, list) else [entries]


def mistakes_from(entries):
    return [*map(mistake_from, as_list(entries))]
