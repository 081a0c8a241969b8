"""Write a stand-in for Pyodide's wheels and lock file: ``python -m tests.book.wheel_mirror FOLDER``.

The wheels come from PyPI, and include the real numpy. PyPI has no WebAssembly build of scipy, matplotlib or pandas,
so those are placeholders, which can be imported but raise an error when they are used.
"""

import json
import subprocess
import sys
from hashlib import sha256
from pathlib import Path
from zipfile import ZipFile

from packaging.utils import parse_wheel_filename

from tools.site.wheels import needed, pyodide_file

PLACEHOLDERS = ("scipy", "matplotlib", "pandas")
PLACEHOLDER = """\
import sys
from importlib.machinery import ModuleSpec
from types import ModuleType

class Absent(ModuleType):
    __path__ = []

    def __getattr__(self, name):
        if name.startswith("_"):
            raise AttributeError(name)
        return Absent(f"{self.__name__}.{name}")

    def __call__(self, *arguments, **options):
        if "colormap" not in self.__name__.lower():  # distlib makes a colour map on import.
            raise RuntimeError(f"{self.__name__} is a placeholder")

    def __mro_entries__(self, bases):
        return (object,)

class Finder:
    def find_spec(self, name, *_):
        return ModuleSpec(name, self) if name.startswith(f"{__name__}.") else None

    def create_module(self, spec):
        return Absent(spec.name)

    def exec_module(self, module):
        pass

sys.meta_path.append(Finder())
__getattr__ = Absent(__name__).__getattr__
"""


def fill(folder):
    """Write the wheels and `pyodide-lock.json`."""
    lock = json.loads(pyodide_file("pyodide-lock.json"))
    lock["packages"]["matplotlib"]["depends"] = ["cycler"]
    lock["packages"]["numpy"]["version"] = "2.6.0"  # the first version that PyPI has for WebAssembly
    pins = [f"{name}=={entry['version']}" for name, entry in needed(lock).items() if name not in PLACEHOLDERS]
    about = lock["info"]
    target = [f"--python-version={about['python']}", f"--platform=pyemscripten_{about['abi_version']}_wasm32"]
    options = ["--quiet", "--no-deps", "--only-binary=:all:", f"--dest={folder}"]
    subprocess.run([sys.executable, "-m", "pip", "download", *options, *target, *pins], check=True)
    for name in PLACEHOLDERS:
        with ZipFile(folder / f"{name}-0-py3-none-any.whl", "w") as wheel:
            wheel.writestr(f"{name}/__init__.py", PLACEHOLDER)
            wheel.writestr(f"{name}-0.dist-info/METADATA", f"Name: {name}\nVersion: 0\n")
    for path in folder.glob("*.whl"):
        name, *_ = parse_wheel_filename(path.name)
        lock["packages"][name] |= {"file_name": path.name, "sha256": sha256(path.read_bytes()).hexdigest()}
    (folder / "pyodide-lock.json").write_text(json.dumps(lock), "utf-8")


if __name__ == "__main__":
    fill(Path(sys.argv[1]))
