"""Build one JupyterLite for both editions.

A browser stores a reader's notebooks under JupyterLite's address and their paths, so neither may ever change.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tools import lab
from tools.site import ROOT, UnavailableError, wheels
from tools.site.links import EDITIONS, insert

KERNEL = {"disablePyPIFallback": True, "loadPyodideOptions": wheels.LOAD_OPTIONS}
SETTINGS = {
    "litePluginSettings": {"@jupyterlite/pyodide-kernel-extension:kernel": KERNEL},
    # The check needs every cell in the page. This mode still follows a link, if its section renders within 10 s.
    "settingsOverrides": lab.SETTINGS | {"@jupyterlab/notebook-extension:tracker": {"windowingMode": "defer"}},
    "disabledExtensions": lab.LEFT_OUT,
    "exposeAppInBrowser": True,  # for the check
    # If JupyterLab remembered the previous visit's notebooks, it would show them instead of the one that a link names.
    "enableMemoryStorage": True,
    "workspacesStorageDrivers": ["memoryStorageDriver"],
}
# Only the `lab` application is built, because `repl` runs any code that a link contains.
OPTIONS = ["--apps=lab", "--no-sourcemaps", "--no-unused-shared-packages"]
# This keeps JupyterLab's extensions from contacting other sites, for example to preview a link.
POLICY = "default-src 'self' data: blob: 'unsafe-inline' 'unsafe-eval'"

# Unless a host forbids it, a browser reuses a file without asking, for longer the older it is, and misses corrections.
REVALIDATE = """<script>{
  const original = fetch, isContent = /\\/(files|api\\/contents)\\//;
  window.fetch = (address, options) =>
    original(address, isContent.test(address) ? { cache: "no-cache", ...options } : options);
}</script>"""


def write_notebooks(folder: Path, *names: str) -> None:
    """Write each edition's notebooks, or only the named ones, into a subfolder that is named after its language."""
    for language in EDITIONS:
        command = [sys.executable, "-m", "tools.site.notebooks", str(folder / language), *names]
        subprocess.run(command, cwd=ROOT, env=os.environ | {"BOOK": language}, check=True)


def use_plain_suffixes(target: Path) -> None:
    """Load Pyodide's modules from `.js` files, because nginx by default sends `.mjs` as a type that browsers refuse."""
    for module in target.glob("static/pyodide/*.mjs"):
        # The original stays, for browsers that have cached an earlier publication's settings.
        module.with_suffix(".js").write_bytes(module.read_bytes().replace(b"pyodide.asm.mjs", b"pyodide.asm.js"))
    settings = target / "jupyter-lite.json"
    settings.write_bytes(settings.read_bytes().replace(b"pyodide.mjs", b"pyodide.js"))


def build(target: Path, source: str, lock_file: Path | None) -> None:
    """Write JupyterLite to a folder, with the wheels from `source`, which is an address or a folder."""
    with TemporaryDirectory() as place:
        # JupyterLite finds these folders by their names. With a Pyodide of its own, it uses no other site.
        wheels.write_python(Path(place, "static/pyodide"), source, lock_file)
        write_notebooks(Path(place, "files"))
        settings = {"jupyter-lite-schema-version": 0, "jupyter-config-data": SETTINGS}
        Path(place, "jupyter-lite.json").write_text(json.dumps(settings), "utf-8")
        command = [sys.executable, "-m", "jupyterlite_core", "build", f"--output-dir={target.resolve()}", *OPTIONS]
        built = subprocess.run(command, cwd=place, capture_output=True, text=True, errors="replace", check=False)
    if built.returncode:
        raise UnavailableError(f"Its build failed:\n{built.stderr[-2000:]}")
    use_plain_suffixes(target)
    policy = f'<meta http-equiv="Content-Security-Policy" content="{POLICY}">'
    migration = Path(__file__).with_name("old_folds.js").read_text("utf-8")
    insert(target / "lab/index.html", "<head>", f"{policy}{REVALIDATE}<script>{migration}</script>")
