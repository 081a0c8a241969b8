"""Assemble JupyterLite's Python: Pyodide, the wheels that the chapters need, and a lock file that names only those."""

from __future__ import annotations

import json
import shutil
import subprocess
import sys
import time
from hashlib import sha256
from importlib.metadata import version
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from zipfile import ZIP_DEFLATED, ZipFile

import httpx
from packaging.utils import canonicalize_name

from tools._programs import npm
from tools.site import ROOT, UnavailableError
from tools.site.source import source_files

VERSION = "314.0.8"
CHECKSUM = "74Wq1kXOC+CCEzAfxuRAO701nAcCMLjf8NrwvWpu8S41dVMXwXmLQ05dYB+F4e46AdnGo0oq7YHSVUpHsoarLQ=="
DEFAULT_ADDRESS = f"https://cdn.jsdelivr.net/pyodide/v{VERSION}/full"
PAUSES_SECONDS = (1, 4, 15)
"""How long to wait before each further attempt at a download."""
TRY_LATER = (httpx.codes.REQUEST_TIMEOUT, httpx.codes.TOO_MANY_REQUESTS)
CACHE = npm.DOWNLOADS / "wheels"
RUNTIME = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "python_stdlib.zip")
FOR_KERNEL = ("micropip", "ipython", "jedi")
FOR_CHAPTERS = (
    *("numpy", "scipy", "matplotlib", "pandas", "networkx", "cloudpickle", "tqdm", "typing-extensions", "docutils"),
    "fsspec",  # for reading files
)
FROM_PYPI = ("ipywidgets", "anywidget", "psygnal", "comm", "chardet")
"""Pyodide lacks these packages. They get this environment's versions, because it supplies the widgets' scripts."""
LOAD_OPTIONS = {"packages": ["distlib"], "env": {"IPYTHONDIR": "/lib/python3.14/site-packages/tools/ipython"}}
SESSION = {"InteractiveShellApp": {"extensions": ["distlib.claims", "tools.site.kernel"]}}
NOTICE = f"""\
This is Pyodide {VERSION}, under the Mozilla Public License 2.0: https://github.com/pyodide/pyodide
It contains CPython, under the Python Software Foundation License. Each wheel has its own licence.
"""


def pyodide_file(name: str) -> bytes:
    """Return a file from Pyodide's npm package, which has the runtime and the lock file but no wheels."""
    archives = npm.downloaded({f"pyodide@{VERSION}": CHECKSUM})
    if not archives:
        raise UnavailableError("Pyodide could not be downloaded from npm.")
    return npm.read(archives["pyodide"], name)


def needed(lock: dict[str, Any]) -> dict[str, Any]:
    """Return a lock file's entries for the packages that we use, and for all their dependencies."""
    entries, names = {}, [*FOR_CHAPTERS, *FOR_KERNEL]
    while names:
        name: str = canonicalize_name(names.pop(0))
        if name not in entries:
            entries[name] = lock["packages"][name]
            names += entries[name]["depends"]
    return entries


def downloaded(address: str) -> bytes:
    """Return the file at an address, retrying after any failure that may pass."""
    for pause_seconds in PAUSES_SECONDS:
        try:
            return _get(address)
        except httpx.HTTPStatusError as error:
            if not error.response.is_server_error and error.response.status_code not in TRY_LATER:
                raise
        except httpx.TransportError:
            pass
        time.sleep(pause_seconds)
    return _get(address)


def _get(address: str) -> bytes:
    return httpx.get(address, follow_redirects=True, timeout=60).raise_for_status().content


def fetched(entry: dict[str, Any], source: str) -> Path:
    """Return the verified wheel of a lock file's entry. Unless it is cached, get it from an address or a folder."""
    name: str = entry["file_name"]
    path = CACHE / name
    if path.exists() and sha256(path.read_bytes()).hexdigest() == entry["sha256"]:
        return path
    print(f"  {name}", flush=True)
    advice = f"Set WHEELS to a folder or a mirror with the wheels from Pyodide's own pyodide-{VERSION}.tar.bz2."
    try:
        if source.startswith(("http://", "https://")):
            content = downloaded(f"{source.rstrip('/')}/{name}")
        else:
            content = Path(source, name).expanduser().read_bytes()
    except (OSError, httpx.HTTPError, httpx.InvalidURL) as error:
        reason = str(error).partition("\n")[0]
        raise UnavailableError(f"{name} could not be fetched from {source} ({reason}). {advice}") from error
    if sha256(content).hexdigest() != entry["sha256"]:
        raise UnavailableError(f"{name} from {source} doesn't have the hash that the lock file gives. {advice}")
    CACHE.mkdir(parents=True, exist_ok=True)
    path.write_bytes(content)
    return path


def book_wheel(folder: Path) -> Path:
    """Pack `distlib` with the kernel's startup code and the Chinese edition's tables."""
    name = "distributed_systems_by_experiment"
    release, path = f"{name}-{version(name)}", folder / "book.zip"
    with ZipFile(path, "w", ZIP_DEFLATED, strict_timestamps=False) as wheel, TemporaryDirectory() as place:
        tools = [file for file in source_files(ROOT) if file.match("*.py") and file.is_relative_to(ROOT / "tools")]
        for file in (*ROOT.glob("distlib/**/*"), *tools, ROOT / "book/translation.py", ROOT / "book/stored_figures.py"):
            if file.suffix in (".py", ".js", ".css"):
                wheel.write(file, file.relative_to(ROOT))
        wheel.write(ROOT / "LICENSE-TEXT", "distlib/computing/partitioning/LICENSE-TEXT")  # a word count's input
        wheel.write(ROOT / "LICENSE", f"{release}.dist-info/LICENSE")
        wheel.writestr(f"{release}.dist-info/METADATA", f"Name: {name}\nVersion: {version(name)}\n")
        wheel.writestr("tools/ipython/profile_default/ipython_config.json", json.dumps(SESSION))
        for part in ("said", "distlib"):  # The tables are nearly identical, which xz can exploit and zip can't.
            archive = shutil.make_archive(f"{place}/{part}", "xztar", ROOT / "build/zh", part)
            wheel.write(archive, f"tools/site/{part}.tar.xz")
    # With an unchanged name, a browser could use the previous publication's wheel, whose hash Pyodide would reject.
    return path.rename(folder / f"{release}-0{sha256(path.read_bytes()).hexdigest()[:8]}-py3-none-any.whl")


def entry_for(name: str, wheel: Path, depends: list[str]) -> dict[str, Any]:
    """Return the lock file's entry for a wheel."""
    return {
        "name": name,
        "version": wheel.name.split("-")[1],
        "file_name": wheel.name,
        "sha256": sha256(wheel.read_bytes()).hexdigest(),
        "imports": [name],
        "depends": depends,
        "install_dir": "site",
        "package_type": "package",
    }


def write_python(folder: Path, source: str, lock_file: Path | None) -> None:
    """Fill a folder with Pyodide and its packages. `lock_file` replaces Pyodide's own, for wheels built elsewhere."""
    try:
        lock = json.loads(lock_file.read_bytes() if lock_file else pyodide_file("pyodide-lock.json"))
        packages = needed(lock)
    except (OSError, ValueError, KeyError) as error:
        raise UnavailableError(f"{lock_file} isn't a lock file with all the book's packages: {error!r}") from error
    folder.mkdir(parents=True)
    for entry in packages.values():
        shutil.copy(fetched(entry, source), folder)
    for name in RUNTIME:
        (folder / name).write_bytes(pyodide_file(name))
    download = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--only-binary=:all:"]
    pins = [f"{name}=={version(name)}" for name in FROM_PYPI]
    if subprocess.call([*download, "--platform=any", f"--dest={folder}", *pins]):
        raise UnavailableError(f"pip could not download {', '.join(pins)}.")
    packages |= {name: entry_for(name, next(folder.glob(f"{name}-*.whl")), []) for name in FROM_PYPI}
    # Pyodide's own entry of this name is an unrelated package.
    packages["distlib"] = entry_for("distlib", book_wheel(folder), list(packages))
    (folder / "pyodide-lock.json").write_text(json.dumps(lock | {"packages": packages}), "utf-8")
    (folder / "NOTICE.txt").write_text(NOTICE, "utf-8")
