"""Run commands and print messages for `make.py`, under the same restrictions: Python 3.6's standard library."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import IO

ROOT = Path(__file__).resolve().parents[2]
IS_WINDOWS = os.name == "nt"
interruptions: "list[int]" = []
"""The signals that arrived while the latest command was running."""


def say(text: str) -> None:
    """Print a line immediately, replacing any character that the output can't encode."""
    encoding = sys.stdout.encoding or "ascii"
    print(text.encode(encoding, "replace").decode(encoding), flush=True)


def run(*command: object, echo: bool = False, check: bool = True, log: "Path | None" = None) -> int:
    """Run a command and return its exit status. With `check`, exit with that status if the command fails."""
    if echo:
        say(" ".join(shlex.quote(str(word)) for word in command))
    status = wait_for(start(*command, log=log))
    if check and status:
        sys.exit(status)
    return status


@contextmanager
def alongside(*command: object, log: "Path | None" = None) -> "Iterator[None]":
    """Run a command in the background while the block runs. Then wait for it, and exit if it failed.

    With a log, its warnings are held back until then, so that they don't mingle with those of the block.
    """
    with tempfile.TemporaryFile() as held, start(*command, log=log, errors=held if log else None) as process:
        try:
            yield
        except SystemExit:
            if interruptions:
                process.terminate()
            raise
        status = wait_for(process)
        held.seek(0)
        for line in [] if interruptions else held.read().decode(errors="replace").splitlines():
            print(line, file=sys.stderr, flush=True)
    if status:
        sys.exit(status)


def start(*command: object, log: "Path | None" = None, errors: "IO[bytes] | None" = None) -> "subprocess.Popen[bytes]":
    """Start a command, with its standard output in `log`, or exit with an explanation if that is impossible."""
    words = [str(word) for word in command]
    try:
        if log is None:
            return subprocess.Popen(words, stderr=errors)
        log.parent.mkdir(parents=True, exist_ok=True)
        with log.open("wb") as output:
            return subprocess.Popen(words, stdout=output, stderr=errors)
    except OSError as error:
        sys.exit(f"{command[0]} could not be started: {error.strerror}. Run the task `clean`, and then try again.")


def wait_for(process: "subprocess.Popen[bytes]") -> int:
    """Wait for a command to end, passing on any request to terminate, and return its exit status."""

    def terminate(*_: object) -> None:
        interruptions.append(signal.SIGTERM)
        process.terminate()

    interruptions.clear()
    previous = signal.signal(signal.SIGTERM, terminate)
    while process.returncode is None:
        # The command receives Ctrl-C too, and decides for itself whether to stop. JupyterLab asks first.
        try:
            process.wait()
        except KeyboardInterrupt:
            interruptions.append(signal.SIGINT)
    signal.signal(signal.SIGTERM, previous)
    return process.returncode


def remove(path: Path) -> None:
    """Remove a file, a symbolic link or a directory tree, if it exists. A mounted volume can only be emptied."""
    if path.is_symlink() or path.is_file():
        path.unlink()
    elif os.path.ismount(path):
        for child in path.iterdir():
            remove(child)
    elif path.exists():
        shutil.rmtree(path)


def invocation() -> str:
    """Return the command with which the user starts a task, for use in messages."""
    if "MAKELEVEL" in os.environ:
        return "make"
    return "py make.py" if IS_WINDOWS else "python3 make.py"
