"""Download pinned packages from npm, and verify their checksums."""

from __future__ import annotations

import base64
import hashlib
import shutil
import subprocess
import tarfile
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path


def flat(name: str) -> str:
    """Convert a package name to a file name.

    >>> flat("@codemirror/view")
    'codemirror-view'
    """
    return name.removeprefix("@").replace("/", "-")


@contextmanager
def downloaded(packages: Mapping[str, str]) -> Iterator[dict[str, Path]]:
    """Yield a temporary archive of each package by its name, or an empty dictionary if npm can't download them all.

    `packages` maps each ``name@version`` to its checksum, in npm's format (SHA-512 in Base64).
    """
    npm = shutil.which("npm")  # On Windows the program is npm.cmd, which only `which` finds.
    with tempfile.TemporaryDirectory() as place:
        options = ["--silent", "--fetch-retries=1", "--fetch-timeout=20000", "--pack-destination", place]
        if not npm or subprocess.run([npm, "pack", *options, *packages], capture_output=True, check=False).returncode:
            yield {}
            return
        archives = {}
        for package, expected in packages.items():
            name, _, version = package.rpartition("@")
            archives[name] = Path(place, f"{flat(name)}-{version}.tgz")
            if base64.b64encode(hashlib.sha512(archives[name].read_bytes()).digest()).decode() != expected:
                raise SystemExit(f"the checksum of {package} doesn't match the published one")
        yield archives


def read(archive: Path, name: str) -> str:
    """Return the text of a file in a package's archive."""
    with tarfile.open(archive) as files:
        file = files.extractfile(f"package/{name}")
        assert file is not None
        return file.read().decode()
