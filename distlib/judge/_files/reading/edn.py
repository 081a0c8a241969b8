"""A parser for EDN, the Clojure data format in which Jepsen writes histories: https://github.com/edn-format/edn."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any, Final

from distlib.judge._files.reading.values import Map, Numeral
from distlib.judge.objects import exact

TOKEN: Final = re.compile(
    r"""[ \t,]*+(\s+|;.*|"(?:[^"\\]|\\[\s\S])*"|\\.[^\s,;"()\[\]{}]*|\#[{_]|[()\[\]{}]|[^\s,;"()\[\]{}]+|.|\Z)"""
)
CLOSING: Final = {"(": ")", "[": "]", "{": "}", "#{": "}"}
NAMED: Final = {"nil": None, "true": True, "false": False}
_ESCAPES: Final = {"n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f", '"': '"', "\\": "\\"}
_CHARACTERS: Final = {"\n": "newline", "\r": "return", " ": "space", "\t": "tab"}
_MAX_DEPTH: Final = 100


def read_edn(text: str, first_line: int = 1) -> Iterator[tuple[int, Any]]:
    """Yield each value in a text with its line number, counting from `first_line`.

    Vectors and lists become tuples, sets become frozensets, and keywords become strings that start with a colon. Tags
    are ignored.
    """
    line = first_line
    open_now: list[tuple[str, int, list[Any]]] = []  # each open bracket, with its line and its contents so far
    discards: list[tuple[int, int]] = []  # the depth and the line of each #_ that is waiting for its value
    for match in TOKEN.finditer(text):
        token, began = match[1] or " ", line
        line += token.count("\n")
        if token[0].isspace() or token[0] == ";" or (token[0] == "#" and token[:2] not in ("#{", "#_", "##")):
            continue
        if token == "#_":
            discards.append((len(open_now), line))
            continue
        if token in CLOSING:
            if len(open_now) == _MAX_DEPTH:
                raise ValueError(f"line {line}: values are nested more than {_MAX_DEPTH} levels deep")
            open_now.append((token, line, []))
            continue
        if token in (")", "]", "}"):
            if discards and discards[-1][0] == len(open_now):
                break
            bracket, began, values = open_now.pop() if open_now else ("nothing", line, [])
            if CLOSING.get(bracket) != token:
                raise ValueError(f"line {line}: {token} closes {bracket}")
            value = _collection(bracket, began, values)
        else:
            try:
                value = _atom(token)
            except ValueError as error:
                raise ValueError(f"line {began}: {error}") from None
        if discards and discards[-1][0] == len(open_now):
            discards.pop()
        elif open_now:
            open_now[-1][2].append(value)
        else:
            yield began, value
    if discards and discards[-1][0] == len(open_now):
        raise ValueError(f"line {discards[-1][1]}: #_ must be followed by the value to discard")
    if open_now:
        raise ValueError(f"line {open_now[-1][1]}: {open_now[-1][0]} is never closed")


def _collection(bracket: str, line: int, values: list[Any]) -> Any:
    # Python would merge true with 1 and false with 0, so the booleans are replaced if any elements or keys coincide.
    if bracket == "#{":
        elements = frozenset(values)
        return elements if len(elements) == len(values) else frozenset(map(exact, values))
    if bracket != "{":
        return tuple(values)
    if len(values) % 2:
        raise ValueError(f"line {line}: a map must have a value for each key")
    found = Map(zip(values[::2], values[1::2], strict=True))
    if 2 * len(found) < len(values):
        found = Map()
        for key, value in zip(values[::2], values[1::2], strict=True):
            if exact(found.setdefault(exact(key), value)) != exact(value):
                raise ValueError(f"line {line}: a map has two different values for the key {key}")
    found.line = line
    return found


@lru_cache(maxsize=1024)
def _atom(token: str) -> Any:
    if token in NAMED:
        return NAMED[token]
    if token == '"':
        raise ValueError("a string is never closed")
    if token[0] == '"':
        text = re.sub(r"\\(u[0-9a-fA-F]{4}|[0-3]?[0-7]{1,2}|.)", _unescape, token[1:-1])
        # A character beyond U+FFFF is escaped as a surrogate pair.
        text = text.encode("utf-16", "surrogatepass").decode("utf-16", "surrogatepass")
        return f'"{text}"' if text.startswith(":") else text  # It must differ from the keyword.
    if re.fullmatch(r"\\u[0-9a-fA-F]{4}", token):
        character = chr(int(token[2:], 16))
        return "\\" + _CHARACTERS.get(character, character)
    if re.fullmatch(r"[-+]?\d+N?", token):
        return int(token.rstrip("N"))
    return Numeral(token) if re.fullmatch(r"[-+]?\d+(\.\d*)?([eE][-+]?\d+)?M?", token) else token


def _unescape(match: re.Match[str]) -> str:
    code = match[1]
    if code == "u":
        raise ValueError(r"\u must be followed by four hexadecimal digits")
    if code[0] in "u01234567":
        return chr(int(code[1:], 16) if code[0] == "u" else int(code, 8))
    return _ESCAPES.get(code, code)
