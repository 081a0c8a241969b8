"""Word an error in a cell, with advice on the common mistakes behind it.

A claim that reads a crashed node surfaces as a complaint about None. A full-width character is a syntax error that
looks almost like correct code.
"""

from __future__ import annotations

import re
import traceback

from distlib.node import World
from distlib.runtimes._slips import Slip
from distlib.runtimes.validation import quoted

_IN_ASCII = {chr(code + 0xFEE0): chr(code) for code in range(ord("!"), ord("~") + 1)}
_IN_ASCII |= dict(zip("。、“”‘’「」【】《》〈〉—−", ".,\"\"''[][]<><>--", strict=True))
"""The ASCII character that a reader meant, for each one that an input method or a word processor puts in its place."""


def _explained(error: BaseException, slip: Slip | None, cell: str | None = None) -> tuple[str, str, str]:
    """Return an error's message with any advice, the line to look at, and its notes (such as a trace).

    That line is the `slip`'s, or else the last one that ran in the file `cell`, which by default is any cell.
    """
    said, line, steps = quoted(error)
    if cell:
        own = [frame for frame in traceback.extract_tb(error.__traceback__) if frame.filename == cell]
        line = f"Line {own[-1].lineno}: {own[-1].line}" if own else ""
    if "NoneType" in said and (name := _crashed_node(error)):
        advice = (
            f"The node {name} is down in this state, so its entry in `world.nodes` is None.\n"
            "Check for None, or use `world.of(…)`, which lists only the nodes that are up."
        )
        return f"{said}\n{advice}", line, steps
    return (f"{slip.complaint or said}\n\n{slip.advice}".strip(), slip.line, steps) if slip else (said, line, steps)


def _character_advice(error: SyntaxError) -> str:
    """Say what to type instead, if a syntax error comes from a character that resembles an ASCII one."""
    suspects = [chr(int(code, 16)) for code in re.findall(r"U\+([0-9A-F]{4})\b", error.msg)]
    if error.msg.startswith("unterminated string"):  # Its closing quote may be a curly one.
        suspects = [each for each in reversed(error.text or "") if _IN_ASCII.get(each) in ("'", '"')]
    for each in suspects:
        if each.isspace():
            return "This line has a full-width or non-breaking space. Type an ordinary space instead."
        if each in _IN_ASCII:
            return f"Python needs the ASCII character `{_IN_ASCII[each]}` here, not `{each}`."
    return ""


def _crashed_node(error: BaseException) -> str | None:
    """Return the name of a node that is down, if the error arose in a function that reads `world.nodes`."""
    frames = [frame for frame, _ in traceback.walk_tb(error.__traceback__)]
    for frame in frames[-2:]:  # The last frame may be a comprehension or a helper that was given the node.
        if "nodes" in frame.f_code.co_names:
            for world in (value for value in frame.f_locals.values() if isinstance(value, World)):
                return next((name for name, node in world.nodes.items() if node is None), None)
    return None
