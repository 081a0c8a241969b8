"""Record what the records of 0.4.0 and 0.5.0 left out: module constants, and all of `distlib.mathematics`.

The files in `supplements/` were written by running this script in a checkout of each release (e1aaf70 and 1614e14)::

    PYTHONPATH=. python PATH/TO/tests/promise/supplement.py 0.4.0

Later records include their constants and need no supplement.
"""

from __future__ import annotations

import runpy
import sys
from importlib import import_module
from inspect import getsource, ismodule
from pathlib import Path
from symtable import symtable
from types import ModuleType, SimpleNamespace

import distlib

HERE = Path(__file__).resolve().parent


def assigned(module: ModuleType) -> list[str]:
    """Return the names without a leading underscore that a module defines, as opposed to those it imports."""
    symbols = symtable(getsource(module), module.__name__, "exec").get_symbols()
    own = [symbol.get_name() for symbol in symbols if symbol.is_assigned() and hasattr(module, symbol.get_name())]
    return [name for name in own if not name.startswith("_") and not ismodule(getattr(module, name))]


def main(release: str) -> None:
    # Today's recorder is loaded by its path, because the name `tools` belongs to the old checkout.
    recorder = SimpleNamespace(**runpy.run_path(str(HERE.parents[1] / "tools/record_api.py")))
    files = sorted((Path(distlib.__file__).parent / "mathematics").glob("[!_]*.py"))
    mathematics = [import_module(f"distlib.mathematics.{file.stem}") for file in files]
    supplement = {"names": {}, "constants": {}, "unlisted": {}}
    for module in [*recorder.modules(), *mathematics]:
        recorded = [] if module in mathematics else recorder.public(module)
        # A module that has `__all__` never promised its other names. They are noted only to show that they aren't new.
        promised = {*recorded, *getattr(module, "__all__", assigned(module))}
        supplement["names"][module.__name__] = recorder.names(module, promised - {*recorded})
        supplement["constants"][module.__name__] = recorder.constants(module, promised)
        supplement["unlisted"][module.__name__] = sorted(recorder.names(module, {*assigned(module)} - promised))
    recorder.write(HERE / "supplements" / f"{release}.json.gz", supplement)


if __name__ == "__main__":
    main(sys.argv[1])
