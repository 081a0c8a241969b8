"""Adapt the commands' output to the user's console: its encoding, its pipes, and the name by which it starts Python."""

from __future__ import annotations

import codecs
import errno
import io
import shlex
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Final

_ASCII: Final = str.maketrans({"✓": "+", "✗": "x", "→": "->", "–": "-", "…": "...", "“": '"', "”": '"', "’": "'"})
_ERROR_HANDLER: Final = "distlib-ascii"


def tolerate_any_encoding() -> None:
    """Make standard output and standard error print an ASCII substitute for any character that they can't encode."""
    codecs.register_error(_ERROR_HANDLER, _substitute)
    for stream in (sys.stdout, sys.stderr):
        if isinstance(stream, io.TextIOWrapper) and codecs.lookup(stream.encoding).name != "utf-8":
            stream.reconfigure(errors=_ERROR_HANDLER)


def is_closed_pipe(error: OSError) -> bool:
    """Return whether a write failed because the pipe's reader has exited, which Windows reports as `EINVAL`."""
    if sys.platform == "win32" and error.errno == errno.EINVAL:
        return error.filename is None
    return isinstance(error, BrokenPipeError)


def interpreter() -> str:
    """Return how to start this Python from the user's shell. Plain `python` needs an activated environment."""
    # Links aren't resolved, because a virtual environment's Python is a link to one that lacks its packages.
    program, on_path = Path(sys.executable), shutil.which("python")
    if on_path and Path(on_path).parent == program.parent and program.samefile(on_path):
        return "python"
    if program.parent != Path.cwd() and program.is_relative_to(Path.cwd()):
        program = program.relative_to(Path.cwd())
    if sys.platform == "win32":
        return subprocess.list2cmdline([str(program).removesuffix(".exe")])
    return shlex.quote(str(program))


def _substitute(error: UnicodeError) -> tuple[str, int]:
    """Return a look-alike or an escape sequence for the unencodable characters, and the position after them."""
    if not isinstance(error, UnicodeEncodeError):
        raise error
    characters = error.object[error.start : error.end]
    return characters.translate(_ASCII).encode("ascii", "backslashreplace").decode("ascii"), error.end
