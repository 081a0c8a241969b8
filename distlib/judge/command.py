"""The command ``python -m distlib.judge``, and what it tells a script by its exit."""

from __future__ import annotations

import argparse
import json
import logging
import os
import sys
from collections.abc import Sequence
from pathlib import Path
from time import monotonic
from typing import Any, Final, TextIO

from distlib.judge.objects import ANYTHING
from distlib.judge.pipeline import judge
from distlib.judge.reading.fields import SYNONYMS
from distlib.judge.recognise import OBJECTS

PLAIN: Final = str.maketrans({"→": "->", "–": "-", "…": "..."})
"""For an output that has no such letters."""


LOGGER: Final = logging.getLogger("distlib.judge")
SECONDS_BETWEEN: Final = 3


def main(arguments: Sequence[str] | None = None) -> int:
    """Judge a file, and say so. Return 0 if nothing contradicts itself, 1 if something does, 2 if nobody knows."""
    chosen = vars(_parser().parse_args(arguments))
    file, picture = chosen.pop("file"), chosen.pop("picture")
    chosen["keyed"] = None if chosen["keyed"] is None else chosen["keyed"] == "yes"
    chosen["columns"] = dict(chosen.pop("column"))
    patience = _Patience()
    LOGGER.addHandler(patience)
    LOGGER.setLevel(logging.INFO)
    try:
        judged = judge(file, **chosen)
        _say(str(judged), sys.stdout)
        if picture:
            _draw(judged, picture)
        return judged.exit_status
    except (OSError, ValueError) as error:
        _say(f"{file}: {error}", sys.stderr)
    except MemoryError:
        _say(f"{file}: there is too little memory for it. Judge a part of it, or one key at a time", sys.stderr)
    except Exception as error:
        # A traceback would exit with 1, which says that the history contradicts itself.
        _say(f"{file}: could not be judged, which is a mistake of this program: {error!r}", sys.stderr)
    finally:
        LOGGER.removeHandler(patience)
    return 2


class _Patience(logging.Handler):
    """Tells on the error stream how far the judge is, every few seconds."""

    def __init__(self) -> None:
        super().__init__()
        self.told_seconds = monotonic()

    def emit(self, record: logging.LogRecord) -> None:
        if monotonic() - self.told_seconds > SECONDS_BETWEEN:
            self.told_seconds = monotonic()
            _say(f"… {record.getMessage()}", sys.stderr)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m distlib.judge",
        description="Judge a history of operations.",
        epilog="Exits with 0 if nothing contradicts itself, 1 if something does, 2 if that could not be judged.",
    )
    parser.add_argument("file", type=Path, help="history.edn, history.txt, a log, JSON lines, or a table such as CSV")
    parser.add_argument("--kind", choices=[*OBJECTS, "transactions"], help="what the clients used")
    parser.add_argument("--keyed", choices=["yes", "no"], help="whether values are [key value], of many objects")
    parser.add_argument("--nil", choices=["value", "unseen"], help="whether a read of nil says that there was nothing")
    parser.add_argument("--failed-cas", choices=["compared", "unseen"], help="whether a failed cas met another value")
    parser.add_argument("--ties", choices=["lines", "concurrent"], help="in which order events of the same time were")
    parser.add_argument(
        "--column", type=_column, action="append", default=[], metavar="FIELD=NAME",
        help=f"what a field is called in the file; fields are {', '.join(SYNONYMS)}",
    )  # fmt: skip
    parser.add_argument("--initial", type=json.loads, default=ANYTHING, help="the first value of a register, as JSON")
    parser.add_argument("--budget", type=int, default=200_000, help="how many beginnings of an order to try")
    parser.add_argument("--picture", type=Path, help="where to draw it: a name that ends in .html or .svg")
    return parser


def _column(text: str) -> tuple[str, str]:
    field, equals, name = text.partition("=")
    if not equals or field not in SYNONYMS:
        raise argparse.ArgumentTypeError(f"must be FIELD=NAME, with one of {', '.join(SYNONYMS)}, got {text}")
    return field, name


def _draw(judged: Any, picture: Path) -> None:
    """Draw a verdict. It stands without its picture, too."""
    try:
        _say(f"The picture is in {judged.figure().save(picture)}", sys.stdout)
    except (OSError, ValueError) as error:
        _say(f"No picture: {error}", sys.stderr)


def _say(text: str, stream: TextIO | None) -> None:
    """Write a line, in letters that the stream has. Whoever listens no more has heard enough."""
    if stream is None:
        return
    encoding = stream.encoding or "utf-8"
    try:
        text.encode(encoding)
    except UnicodeEncodeError:
        text = text.translate(PLAIN).encode(encoding, "backslashreplace").decode(encoding)
    try:
        print(text, file=stream, flush=True)
    except BrokenPipeError:
        # Python would write what is left when it ends, and complain.
        os.dup2(os.open(os.devnull, os.O_WRONLY), stream.fileno())
