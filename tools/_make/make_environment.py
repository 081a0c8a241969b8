"""Inspect a virtual environment and remove its broken parts for `make.py`, using only Python 3.6's standard library."""

import csv
import json
import os
import re
import subprocess
from pathlib import Path
from typing import NamedTuple

from make_commands import remove

PROBE = """
import importlib.util, json, os, sys, sysconfig
has_library = os.path.isdir(sysconfig.get_path("purelib"))
print(json.dumps(["%d.%d" % sys.version_info[:2], has_library, bool(importlib.util.find_spec("pip"))]))
"""
LIBRARIES = ("lib/python*/site-packages", "Lib/site-packages")
PARTS = ("bin", "Scripts", *LIBRARIES, "programs")
"""What depends on an environment's Python or path. Python goes first, so that a partial removal still looks broken."""


class Interpreter(NamedTuple):
    """What an environment's Python reports about itself."""

    version: str
    has_library: bool
    """False after an upgrade to another minor version, which looks for packages in a folder of its own."""
    has_pip: bool


def inspect(python: str) -> "Interpreter | None":
    """Return a Python's report, or None if it doesn't start."""
    try:
        # -I keeps a stray PYTHONHOME from making a sound environment look broken.
        printed = subprocess.check_output([python, "-I", "-c", PROBE], stderr=subprocess.DEVNULL)
        return Interpreter(*json.loads(printed.splitlines()[-1].decode()))
    except (OSError, subprocess.CalledProcessError):
        return None


def packages(environment: Path) -> "dict[str, Path]":
    """Return each installed package's folder of metadata, by the name that requirements.txt would give it."""
    folders = [folder for library in LIBRARIES for folder in environment.glob(f"{library}/[!~]*.*-info")]
    return {re.sub(r"[_.]+", "-", folder.stem.partition("-")[0]).lower(): folder for folder in folders}


def is_complete(metadata: Path) -> bool:
    """Return whether all of a package's files are there. pip and uv write INSTALLER after the modules and scripts."""
    if not all((metadata / name).exists() for name in ("METADATA", "RECORD", "INSTALLER")):
        return False
    rows = csv.reader((metadata / "RECORD").read_text(encoding="utf-8", errors="replace").splitlines())
    files = [row[0] for row in rows if row and not row[0].endswith(".pyc")]
    return bool(files) and all(os.path.exists(metadata.parent / name) for name in files)


def dismantle(environment: Path) -> None:
    """Remove an environment's programs and packages, but nothing else that its folder holds."""
    for pattern in PARTS:
        for path in list(environment.glob(pattern)):
            remove(path)
