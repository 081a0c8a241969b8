"""Whether a handler is pure: the same node and the same stimulus give the same step, always.

Two calls with one answer prove little: who draws one of two peers answers alike every other time. So the second call is
watched, and three things are looked for that do not depend on luck:

- calls to what gives chance or the time, as :mod:`random`, :mod:`time`, :mod:`secrets` and :mod:`uuid` do;
- what handlers reach outside of their node, and changes once more in a second, equal call: global variables, attributes
  of classes, variables of a function around them. A table of results that fills itself does not change again;
- the order of a set, which depends on the hash seed: the second call gets its sets in reverse.
"""

from __future__ import annotations

import gc
import pickle
import random
import sys
import time
import uuid
from collections import Counter, deque
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import FrozenInstanceError, is_dataclass
from datetime import date, datetime
from enum import Enum
from functools import lru_cache, partial
from itertools import count
from operator import is_
from os import urandom
from types import BuiltinFunctionType, CodeType, FrameType, FunctionType, ModuleType
from typing import Any, TypeAlias

from distlib.node import NEVER_CHANGES, Effects, Map, Node, handler_of
from distlib.runtimes.validation import require_step

CLOCKS = "time", "monotonic", "perf_counter", "process_time", "thread_time"
SOURCES = {getattr(time, name + unit) for name in CLOCKS for unit in ("", "_ns") if hasattr(time, name + unit)}
SOURCES |= {urandom, datetime.now, datetime.utcnow, datetime.today, date.today}
SOURCES |= {getattr(uuid, "_generate_time_safe", urandom)}
"""Functions in C that never need to give the same twice."""
TELLERS = {time.localtime, time.gmtime, time.ctime}
"""Functions in C that read the time if they are called without one."""
HARMLESS = {list, tuple, str, dict, set, frozenset, Map}
"""Whose methods are called most."""
MAKES_GENERATOR = random.Random.__init__.__code__
LARGEST_BYTES = 10_000
"""What is larger than this is taken for data, and not watched."""

Variable: TypeAlias = tuple[str, Callable[[], Any]]
"""The name of a variable that outlives a handler, and how to look at it."""


def ask(node: Node[Any, Any], handler: str, *stimulus: Any) -> tuple[Node[Any, Any], Effects]:
    """Return the step that a handler takes, if it is one, and the same each time."""
    own = handler_of(stimulus[1].__class__) if handler == "on_message" else handler
    where = f"{type(node).__name__}.{own if hasattr(node, own) else handler}"
    try:
        step = require_step(where, getattr(node, handler)(*stimulus))
        require_pure(where, node, handler, stimulus, step)
    except FrozenInstanceError as error:
        error.add_note(f"in {where}: {NEVER_CHANGES}")
        raise
    return step


def require_pure(where: str, node: Node[Any, Any], handler: str, stimulus: tuple[Any, ...], step: Any) -> None:
    """Refuse a handler that need not take the same step again."""
    variables = outside(type(node))
    before = [content(look()) for _, look in variables]
    again, source = watched(getattr(reverse_sets(node), handler), *map(reverse_sets, stimulus))
    if source:
        raise TypeError(
            f"{where} uses {source}, so it need not do the same again, and nobody can try all that it may do. Let it "
            "ask by `ReadClock`, and say in `clock_readings` what it may get"
        )
    node_again, effects_again = require_step(where, again)
    # In whatever order the members of a set are written to, they are written to.
    if step[0] != node_again or Counter(step[1]) != Counter(effects_again):
        raise TypeError(
            f"{where} must always do the same, but did {step!r} and then {again!r}: it may use nothing that changes, "
            "such as a global variable, nor the order of a set (take `sorted(…)`), and what it sends must be frozen "
            "dataclasses"
        )
    for (name, look), old in zip(variables, before, strict=True):
        if content(look()) != old:
            raise TypeError(
                f"{where} changes `{name}`, which is no part of its node, so it need not do the same again: keep that "
                "in a field, and return `replace(self, …)`"
            )


class Watch:
    """Notes the first call to a source of chance or time, while it is the profiler of its thread."""

    def __init__(self) -> None:
        self.used = ""
        self._own: list[random.Random] = []
        """Generators that the handler made from a seed: what they draw is certain."""

    def __call__(self, frame: FrameType, event: str, called: Any) -> None:
        """Take an event of the interpreter."""
        if event == "c_call":
            is_suspect = called.__class__ is BuiltinFunctionType and called.__self__.__class__ not in HARMLESS
            if is_suspect and not self.used and self._is_source(frame, called):
                self.used = _name(frame, called)
        elif frame.f_code is MAKES_GENERATOR and event == "call" and frame.f_locals["x"] is not None:
            self._own.append(frame.f_locals["self"])

    def _is_source(self, frame: FrameType, called: Any) -> bool:
        if isinstance(called.__self__, random.Random):
            return not any(called.__self__ is own for own in self._own)
        # The instruction that calls says with how many arguments.
        return called in SOURCES or (called in TELLERS and frame.f_code.co_code[frame.f_lasti + 1] == 0)


def _name(frame: FrameType, called: Any) -> str:
    """Return what the reader called: a function in C, or the one in Python's library that came to it."""
    owner = getattr(called, "__self__", None)
    module = "random" if isinstance(owner, random.Random) else getattr(owner, "__name__", "")
    name = f"{module}.{called.__name__}"
    outer: FrameType | None = frame
    while outer is not None and outer.f_globals.get("__name__") in ("random", "secrets", "uuid"):
        name = f"{outer.f_globals['__name__']}.{outer.f_code.co_name}"
        outer = outer.f_back
    return name


def watched(call: Callable[..., Any], *arguments: Any) -> tuple[Any, str]:
    """Return what a call comes to, and which source of chance or time it used, if any."""
    if sys.getprofile() is not None:  # somebody measures, and would be disturbed
        return call(*arguments), ""
    watch, collects = Watch(), gc.isenabled()
    gc.disable()  # what others have Python do while it collects garbage is not the handler's
    sys.setprofile(watch)
    try:
        answer = call(*arguments)
    finally:
        sys.setprofile(None)
        if collects:
            gc.enable()
    return answer, watch.used


# What outlives a handler ----------------------------------------------------------------------------------------------


@lru_cache(maxsize=200)
def outside(kind: type) -> tuple[Variable, ...]:
    """Return the variables that handlers of this class can reach outside of their node, and that could change."""
    found: list[Variable] = []
    todo: list[Any] = [base for base in kind.__mro__ if issubclass(base, Node)]
    seen: list[Any] = []
    while todo:
        owner = todo.pop()
        if any(owner is other for other in seen) or not _is_own(owner):
            continue
        seen.append(owner)
        for name, look in _variables(owner):
            value = look()
            inner = getattr(value, "__wrapped__", getattr(value, "__func__", getattr(value, "fget", value)))
            if isinstance(inner, FunctionType | type):
                todo.append(inner)
            elif getattr(value, "__name__", "") in ("numpy", "numpy.random"):
                found.append(("numpy.random", sys.modules["numpy.random"].get_state))
            elif not isinstance(getattr(value, "__self__", None), ModuleType | None):
                found.append((name, partial(getattr, value, "__self__")))  # a method of something that may change
            elif not callable(value) and not isinstance(value, ModuleType) and not hasattr(value, "__get__"):
                found.append((name, look))
    return tuple((name, look) for name, look in found if not _is_large(content(look())))


def _is_large(told: Any) -> bool:
    return isinstance(told, bytes) and len(told) > LARGEST_BYTES


def _is_own(owner: Any) -> bool:
    """Return whether a function or class is the reader's, and neither Python's own nor that of an installed package."""
    module = owner.__module__ or ""
    file = getattr(sys.modules.get(module), "__file__", None) or ""
    is_known = module.split(".")[0] in sys.stdlib_module_names or owner is Node or "site-packages" in file
    return module == "__main__" or not is_known


def _variables(owner: Any) -> Iterator[Variable]:
    """Yield what a class has, or what a function refers to and does not make itself."""
    if isinstance(owner, type):
        # What has two underscores is Python's, or what `@dataclass` wrote.
        names = [name for name in vars(owner) if not name.startswith(("__", "_abc"))]
        yield from ((name, partial(vars(owner).get, name)) for name in names)
        return
    known = _names(owner.__code__) & owner.__globals__.keys()
    yield from ((name, partial(owner.__globals__.get, name)) for name in sorted(known))
    for name, cell in zip(owner.__code__.co_freevars, owner.__closure__ or (), strict=True):
        yield name, partial(getattr, cell, "cell_contents", None)
    for number in range(len(owner.__defaults__ or ())):
        yield f"default of {owner.__name__}", partial(owner.__defaults__.__getitem__, number)


def _names(code: CodeType) -> set[str]:
    """Return the names that a function and those within it use, but for its own variables."""
    inner = (_names(constant) for constant in code.co_consts if isinstance(constant, CodeType))
    return set(code.co_names).union(*inner)


def content(value: Any) -> Any:
    """Return what tells whether a variable has changed: its value, or what that holds, if it can change itself."""
    if value.__class__.__hash__ is not object.__hash__:
        with suppress(TypeError):
            hash(value)
            return value
    try:
        return pickle.dumps(value)
    except Exception:  # it is of a class that cannot be found by its name, or that Python no longer pickles
        return repr(value).encode() if isinstance(value, list | dict | set | deque | count) else b""


# The order of sets ----------------------------------------------------------------------------------------------------


class Reversed(frozenset[Any]):
    """The same set, the other way round."""

    def __iter__(self) -> Iterator[Any]:
        return iter([*super().__iter__()][::-1])

    def __repr__(self) -> str:
        return f"frozenset({{{', '.join(map(repr, self))}}})"


def reverse_sets(value: Any) -> Any:
    """Return an equal value whose sets have another order, where the hash seed decides on it."""
    kind = value.__class__
    if kind is frozenset:
        return value if len(value) < 2 or all(map(_has_fixed_hash, value)) else Reversed(value)
    if kind is tuple or (isinstance(value, tuple) and hasattr(value, "_make")):
        parts = [*map(reverse_sets, value)]
        if all(map(is_, parts, value)):
            return value
        return tuple(parts) if kind is tuple else kind._make(parts)
    if kind is Map:
        parts = [*map(reverse_sets, value.values())]
        return value if all(map(is_, parts, value.values())) else Map(zip(value, parts, strict=True))
    if is_dataclass(kind) and hasattr(value, "__dict__"):
        changed = {name: new for name, part in vars(value).items() if (new := reverse_sets(part)) is not part}
        if changed:
            other: Any = object.__new__(value.__class__)
            other.__dict__.update(vars(value) | changed)
            return other
    return value


def _has_fixed_hash(value: Any) -> bool:
    """Return whether the hash seed does not matter for a value: numbers have the same hash in every run."""
    return isinstance(value, int | float) and not isinstance(value, Enum)
