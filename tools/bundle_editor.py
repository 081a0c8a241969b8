"""Fetch the editor for long code, CodeMirror 6, with npm, and put it beside the pages.

It comes in packages that import each other by name. In a page, they have to import files. So the names are replaced,
after the packages were held against their sums. Without npm, long code is changed in the same field as short code.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
import shutil
import subprocess
import tarfile
import tempfile
from pathlib import Path

PACKAGES = json.loads(Path(__file__).with_suffix(".json").read_text(encoding="utf-8"))
"""Packages of npm with their sums, as npm has them: SHA-512 in base 64."""
IMPORTED = re.compile(r"^((?:import|export) .* from )(['\"])([^'\"]+)\2", re.MULTILINE)


def fetch_editor(folder: Path) -> None:
    """Put the packages into a folder, one file each, unless they are there."""
    sums = folder / "sums.json"
    if sums.is_file() and json.loads(sums.read_text(encoding="utf-8")) == PACKAGES:
        return
    with tempfile.TemporaryDirectory() as place:
        command = [
            "npm",
            "pack",
            "--silent",
            "--fetch-retries=1",
            "--fetch-timeout=20000",
            "--pack-destination",
            place,
            *PACKAGES,
        ]
        if not shutil.which("npm") or subprocess.run(command, capture_output=True, check=False).returncode:
            print("npm cannot fetch CodeMirror. So long code is changed in a plain field, without line numbers.")
            return
        folder.mkdir(parents=True, exist_ok=True)
        for package, expected in PACKAGES.items():
            name, _, version = package.rpartition("@")
            path = Path(place, f"{flat(name)}-{version}.tgz")
            if base64.b64encode(hashlib.sha512(path.read_bytes()).digest()).decode() != expected:
                raise SystemExit(f"{package} is not what its makers have published")
            unpack(path, folder / f"{flat(name)}.js")
    sums.write_text(json.dumps(PACKAGES), encoding="utf-8")


def flat(name: str) -> str:
    """Return the name of a package as a file has it.

    >>> flat("@codemirror/view")
    'codemirror-view'
    """
    return name.removeprefix("@").replace("/", "-")


def unpack(package: Path, target: Path) -> None:
    """Write the module of a package, with its licence, so that it imports the files beside it."""
    with tarfile.open(package) as archive:

        def read(name: str) -> str:
            file = archive.extractfile(f"package/{name}")
            assert file is not None
            return file.read().decode()

        about = json.loads(read("package.json"))
        code = read(about["exports"]["import"].removeprefix("./"))
        code = IMPORTED.sub(lambda found: f'{found[1]}"./{flat(found[3])}.js"', code)
        target.write_text(f"/* {about['name']} {about['version']}\n{read('LICENSE')}*/\n{code}", encoding="utf-8")
