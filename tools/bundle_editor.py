"""Install CodeMirror 6, the editor for long code cells, alongside the pages.

Its packages import each other by name, but a browser needs file paths, so we rewrite the imports. If they couldn't be
downloaded, long cells are edited in the same plain text area as short ones.
"""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from pathlib import Path

from tools._programs import npm
from tools._programs.npm import flat

PACKAGES = json.loads(Path(__file__).with_suffix(".json").read_text(encoding="utf-8"))
"""The npm packages with their checksums, in npm's format (SHA-512 in Base64)."""
IMPORTED = re.compile(r"^((?:import|export) .* from )(['\"])([^'\"]+)\2", re.MULTILINE)


def fetch_editor(folder: Path, archives: Mapping[str, Path]) -> None:
    """Extract the packages from their archives into a directory, one file each, unless they are already there."""
    sums = folder / "sums.json"
    if sums.is_file() and json.loads(sums.read_text(encoding="utf-8")) == PACKAGES:
        return
    names = [*map(npm.name_of, PACKAGES)]
    if not all(name in archives for name in names):
        print("CodeMirror wasn't downloaded, so long cells will have a plain editor without line numbers.")
        return
    folder.mkdir(parents=True, exist_ok=True)
    for name in names:
        unpack(archives[name], folder / f"{flat(name)}.js")
    sums.write_text(json.dumps(PACKAGES), encoding="utf-8")


def unpack(package: Path, target: Path) -> None:
    """Extract a package's module with its licence, rewriting its imports to refer to files in the same directory."""
    about = json.loads(npm.read(package, "package.json"))
    code = npm.read(package, about["exports"]["import"].removeprefix("./")).decode()
    code = IMPORTED.sub(lambda found: f'{found[1]}"./{flat(found[3])}.js"', code)
    licence = npm.read(package, "LICENSE").decode()
    target.write_text(f"/* {about['name']} {about['version']}\n{licence}*/\n{code}", encoding="utf-8")
