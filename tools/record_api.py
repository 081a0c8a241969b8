"""Keep what a release promises: ``python -m tools.record_api``.

What somebody wrote for the book goes on working with every later one. So at each release this keeps the code of the
notebooks with what it said, and how all that is public is called. The tests in `tests/promise/` hold the book to it.
"""

from __future__ import annotations

import ast
import base64
import gzip
import json
import pickle
import re
from collections.abc import Iterator
from enum import Enum
from importlib import import_module
from inspect import Parameter, Signature, getsource, isclass, isfunction, signature
from pathlib import Path
from pkgutil import walk_packages
from symtable import symtable
from types import ModuleType
from typing import Any

import distlib
from distlib.exercise import Exercise
from distlib.judge.history import Operation
from distlib.node import Map
from distlib.runtimes.trace import Event, Kind, Trace

ROOT = Path(__file__).resolve().parents[1]
PROMISES = ROOT / "tests/promise"


def main() -> None:
    """Write what this release promises into a file that has its version."""
    promise = {
        "notebooks": notebooks(),
        "names": {module.__name__: names(module) for module in modules()},
        "pages": pages(),
        "saved": base64.b64encode(pickle.dumps(things_to_save(), protocol=4)).decode(),
    }
    text = json.dumps(promise, ensure_ascii=False, sort_keys=True)
    (PROMISES / f"{distlib.__version__}.json.gz").write_bytes(gzip.compress(text.encode(), mtime=0))


def notebooks() -> dict[str, list[tuple[str, str]]]:
    """Return by chapter the source of each code cell, and what it said. Labs are left out: they measure a machine."""
    chapters = ROOT / "chapters"
    found = {}
    for path in sorted(chapters.rglob("[!.]*.ipynb")):
        if not path.name.startswith("lab_"):
            cells = [cell for cell in json.loads(path.read_text("utf-8"))["cells"] if cell["cell_type"] == "code"]
            name = path.relative_to(chapters).with_suffix("").as_posix()
            found[name] = [("".join(cell["source"]), said(cell["outputs"])) for cell in cells]
    return found


def said(outputs: list[dict[str, Any]]) -> str:
    """Return what a cell says in plain text: first what it prints, then what it shows."""
    printed = ["".join(output["text"]) for output in outputs if output["output_type"] == "stream"]
    shown = ["".join(output["data"]["text/plain"]) for output in outputs if "text/plain" in output.get("data", ())]
    return "\n".join(["".join(printed), *shown]).strip()


def pages() -> list[str]:
    """Return the pages, to which links may lead."""
    table = (ROOT / "_toc.yml").read_text("utf-8")
    return sorted(re.findall(r"(?:file|root): (\S+)", table))


def things_to_save() -> list[Any]:
    """Return some of what a reader may keep in a file."""
    events = Event(0, 0.0, Kind.START, "a"), Event(1, 0.0, Kind.SEND, "a", "hello", "b", cause=0)
    operation = Operation("a", ("write", 1), None, 0, 2)
    return [Trace(events, ("a", "b")), operation, Map(a=1)]


def modules() -> Iterator[ModuleType]:
    """Import all that there is of the package."""
    yield distlib
    for found in walk_packages(distlib.__path__, "distlib."):
        if not found.name.endswith("__main__"):
            yield import_module(found.name)


def names(module: ModuleType) -> dict[str, str]:
    """Return what is public in a module, and how it is called; "" for what is not."""
    found = {}
    for name in public(module):
        thing = getattr(module, name)
        found[name] = call_of(thing)
        if isclass(thing):
            members = {member: value for member, value in vars(thing).items() if not member.startswith("_")}
            found |= {f"{name}.{member}": call_of(value) for member, value in members.items()}
    return found


def public(module: ModuleType) -> list[str]:
    """Return the names that a module lists, or that a package imports; else the functions, classes and exercises."""
    if hasattr(module, "__all__"):
        return list(module.__all__)
    symbols = symtable(getsource(module), module.__name__, "exec").get_symbols()
    if hasattr(module, "__path__"):
        own = [symbol.get_name() for symbol in symbols if hasattr(module, symbol.get_name())]
    else:
        made = {
            symbol.get_name(): getattr(module, symbol.get_name(), None) for symbol in symbols if symbol.is_assigned()
        }
        own = [
            name for name, value in made.items() if isfunction(value) or isclass(value) or isinstance(value, Exercise)
        ]
    return [name for name in own if not name.startswith("_")]


def call_of(thing: Any) -> str:
    """Return the parameters of a function or a class, with the defaults that can be written down; or ""."""
    thing = getattr(thing, "__func__", thing)
    made_in_python = isclass(thing) and not issubclass(thing, Enum) and isfunction(thing.__init__ or thing.__new__)
    if not (isfunction(thing) or made_in_python):
        return ""
    return str(Signature([plain(parameter) for parameter in signature(thing).parameters.values()]))


def plain(parameter: Parameter) -> Parameter:
    """Return a parameter without its type, and with `...` for a default that no literal can say."""
    default = parameter.default
    if default is not Parameter.empty:
        try:
            ast.literal_eval(repr(default))
        except (ValueError, SyntaxError):
            default = ...
    return parameter.replace(annotation=Parameter.empty, default=default)


if __name__ == "__main__":
    main()
