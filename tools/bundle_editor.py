"""Download CodeMirror 6, the editor for long code cells, with npm, and install it alongside the pages.

Its packages import each other by name, but a browser needs file paths, so we rewrite the imports after verifying the
checksums. Without npm, long cells are edited in the same plain text area as short ones.
"""

from __future__ import annotations

import json
import re
from pathlib import Path

from tools import _npm
from tools._npm import flat

PACKAGES = json.loads(Path(__file__).with_suffix(".json").read_text(encoding="utf-8"))
"""The npm packages with their checksums, in npm's format (SHA-512 in Base64)."""
IMPORTED = re.compile(r"^((?:import|export) .* from )(['\"])([^'\"]+)\2", re.MULTILINE)


def fetch_editor(folder: Path) -> None:
    """Download the packages into a directory, one file each, unless they are already there."""
    sums = folder / "sums.json"
    if sums.is_file() and json.loads(sums.read_text(encoding="utf-8")) == PACKAGES:
        return
    with _npm.downloaded(PACKAGES) as archives:
        if not archives:
            print("npm could not download CodeMirror, so long cells will have a plain editor without line numbers.")
            return
        folder.mkdir(parents=True, exist_ok=True)
        for name, path in archives.items():
            unpack(path, folder / f"{flat(name)}.js")
    sums.write_text(json.dumps(PACKAGES), encoding="utf-8")


def unpack(package: Path, target: Path) -> None:
    """Extract a package's module with its licence, rewriting its imports to refer to files in the same directory."""
    about = json.loads(_npm.read(package, "package.json"))
    code = _npm.read(package, about["exports"]["import"].removeprefix("./"))
    code = IMPORTED.sub(lambda found: f'{found[1]}"./{flat(found[3])}.js"', code)
    licence = _npm.read(package, "LICENSE")
    target.write_text(f"/* {about['name']} {about['version']}\n{licence}*/\n{code}", encoding="utf-8")
