"""A TOML document that knows the line of each of its values, so that every error can point to one."""

from __future__ import annotations

import json
import re
import tomllib
import unicodedata
from bisect import bisect_left
from collections.abc import Callable, Collection
from contextlib import suppress
from dataclasses import dataclass
from functools import reduce
from itertools import product
from operator import getitem
from pathlib import Path
from typing import Any, TypeAlias, TypeVar

from distlib._reading.wording import shortened
from distlib.planning._command.files import InputError, read_text
from distlib.planning._wording import suggestion

Keys: TypeAlias = tuple[str | int, ...]
Result = TypeVar("Result")

_STRING = r'''"""(?:\\.|[^\\])*?"{3,5}|\'\'\'.*?'{3,5}|"(?:\\.|[^"\\\n])*"|'[^'\n]*\''''


@dataclass(frozen=True)
class Entry:
    """A value in a TOML file, with the keys that lead to it."""

    value: Any
    keys: Keys
    path: Path
    text: str

    @property
    def name(self) -> str:
        """The dotted key of the value, or of the array that contains it."""
        return shortened(".".join(key for key in self.keys if isinstance(key, str)))

    def error(self, message: str, *settings: str) -> InputError:
        """Return an error that points to this value's line, and offers some lines that the user can paste."""
        return InputError(self.path, "\n".join([message, *settings]), _line_of(self.keys, self.text), self.text)

    def table(self, allowed: Collection[str] | None = None) -> dict[str, Entry]:
        """Return the entries of a table, and refuse any key that isn't allowed."""
        if not isinstance(self.value, dict):
            raise self.error(f"`{self.name}` must be a table. Write [{self.name}] on a line above its settings.")
        entries = {key: self._child(key) for key in self.value}
        for key, entry in entries.items():
            if allowed is not None and key not in allowed:
                where = f" in [{self.name}]" if self.keys else ""
                raise entry.error(f"There is no setting {shortened(key)!r}{where}. {suggestion(key, allowed)}")
        return entries

    def require(self, key: str, example: str) -> Entry:
        """Return an entry that this table must have. `example` is a value to propose if it is missing."""
        if key not in self.value:
            where = f"to [{self.name}]" if self.keys else "above the first [table]"
            raise self.error(f"The setting `{key}` is missing. Add a line such as {key} = {example} {where}.")
        return self._child(key)

    def items(self, example: str) -> list[Entry]:
        """Return the entries of an array that isn't empty."""
        if not isinstance(self.value, list) or not self.value:
            raise self.error(f"`{self.name}` must be a list with at least one item, such as {example}.")
        return [self._child(index) for index in range(len(self.value))]

    def string(self) -> str:
        """Return a string without its surrounding spaces."""
        if not isinstance(self.value, str) or not self.value.strip():
            raise self.error(f"`{self.name}` must be text in quotes, but is {shortened(repr(self.value))}.")
        text = unicodedata.normalize("NFC", self.value.strip())
        if any(unicodedata.category(letter) == "Cc" for letter in text):
            raise self.error(
                f"`{self.name}` contains a control character, probably because a backslash starts an escape sequence "
                "inside double quotes. Use forward slashes or single quotes."
            )
        return text

    def file(self) -> Path:
        """Return the path of a file, which is relative to the TOML file."""
        return self.path.parent / self.string().replace("\\", "/")

    def parsed(self, parse: Callable[..., Result], *arguments: object) -> Result:
        """Return the result of applying a parser to the value, and add the line to any error that it raises."""
        try:
            return parse(self.value, *arguments)
        except ValueError as error:
            raise self.error(str(error)) from None

    def _child(self, key: str | int) -> Entry:
        return Entry(self.value[key], (*self.keys, key), self.path, self.text)


def as_toml(value: object) -> str:
    """Return a value as it is written on one line of a TOML file.

    >>> print(as_toml({"server": ["cluster", 2], "unit": "min"}))
    {server = ["cluster", 2], unit = "min"}
    """
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key} = {as_toml(item)}" for key, item in value.items()) + "}"
    return json.dumps(value, ensure_ascii=False, default=str)


def load(path: Path) -> Entry:
    """Read a TOML file and return its top-level table."""
    text = read_text(path)
    try:
        return Entry(tomllib.loads(text), (), path, text)
    except RecursionError:
        raise InputError(path, "The lists or tables are nested too deeply. Remove the extra brackets.") from None
    except ValueError as error:
        raise _syntax_error(path, text, str(error)) from None


def _syntax_error(path: Path, text: str, reason: str) -> InputError:
    """Return an error that names the likely cause of a syntax error, since the parser only reports its symptom."""
    position = re.search(r"at line (\d+)", reason)
    line = int(position[1]) if position else text.rstrip().count("\n") + 1
    written = text.split("\n")[line - 1]
    unquoted = re.sub(_STRING + "|#.*", "", written)
    reason = shortened(re.sub(r" \(at .*", "", reason), 100)
    if re.search("[“”„‘’«»]", unquoted):
        message = "This line has curly (smart) quotes, which TOML doesn't accept. Replace them with straight ones: \"."
    elif invisible := re.search(r"[^\S \t]|[\u200b-\u200d\ufeff]", unquoted):
        name = unicodedata.name(invisible[0], "control character").lower()
        message = f"This line contains an invisible character ({name}). Replace it with an ordinary space."
    elif found := re.search(r"= *(\d[\d.,]* *(?:%|/?[^\W\d]+))", unquoted):
        message = f'A value with a unit must be in quotes. Write "{found[1]}".'
    elif (re.match(r"[^=]*/", unquoted) and "=" in unquoted) or re.match(r" *\[.*/", unquoted):
        message = 'A place that contains a slash must be in quotes, as in "east/a".'
    elif "\\" in written:
        message = "A backslash starts an escape sequence inside double quotes. Use forward slashes or single quotes."
    elif "overwrite" in reason or "twice" in reason:
        message = "This key or table has already been defined. Remove one of the two definitions."
    elif found := re.fullmatch(r" *[\w.-]+ *= *([^\W\d][^\"']*?) *", unquoted):
        message = f'Text must be in quotes. Write "{shortened(found[1])}".'
    else:
        message = (
            f'This isn\'t valid TOML ({reason}). Settings have the form key = "value"; check for a missing quote, '
            "comma or bracket on this line or the one before."
        )
    return InputError(path, message, line, text)


def _line_of(keys: Keys, text: str) -> int:
    """Return the line on which a value starts: the first at which the text can be cut without losing that value."""
    lines = text.split("\n")

    def has_value(count: int) -> bool:
        # A cut within a list needs closing brackets, and one within a string or an inline table must move down.
        for end, brackets in product(range(count, len(lines) + 1), range(3)):
            with suppress(tomllib.TOMLDecodeError):
                value = tomllib.loads("\n".join([*lines[:end], "]" * brackets]))
                with suppress(LookupError):
                    return reduce(getitem, keys, value) is not None  # type: ignore[arg-type]
                break
        return False

    return bisect_left(range(len(lines)), True, key=has_value)
