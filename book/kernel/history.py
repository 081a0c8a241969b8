"""Remember which cells have run, and go back to an earlier one when that is safe.

Before each cell we keep a checkpoint: the global names, and a fingerprint of their values. Putting the names back
undoes the later cells, unless one of them changed a value in place, for example by drawing from a generator. The
fingerprint then differs, so we go further back, to before the value was made. Only a new process undoes a change to a
library, except for the edits of listings, which a checkpoint records. It also records `what_went_wrong`, which most
chapters extend in place between a listing and its check.
"""

from __future__ import annotations

import pickle
import random
import zlib
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from io import IOBase
from types import FunctionType, GeneratorType, MappingProxyType, ModuleType, SimpleNamespace
from typing import Any

import numpy as np
from matplotlib.artist import Artist

from book.kernel.libraries import Libraries
from distlib._cells import listings
from distlib._cells.answer.teller import SENTENCES
from distlib._cells.hooks import Hook
from distlib.runtimes.explorer.verdict import Exploration
from distlib.runtimes.run import Run
from distlib.runtimes.trace import Trace

RESULTS = (Run, Trace, Exploration, Artist)
"""Frozen results and finished plots, which would take longer to read than they took to make."""
NUMPY_RANDOM: Any = vars(np.random.mtrand)["_rand"]
"""The generator behind `np.random.seed`, to which every scipy distribution refers."""


class RestartError(Exception):
    """Only a new process can give the notebook's answer."""


class Fingerprinter(pickle.Pickler):
    """Writes out the state of a value, including that of the cells' functions and classes. Nothing reads it back."""

    def reducer_override(self, value: Any) -> Any:
        """Describe what pickle would merely name, or refuse, by its identity and its changeable parts."""
        parts: Any = None
        if value is int:
            return NotImplemented
        if isinstance(value, type):
            if value.__module__ == "__main__":
                parts = {name: part for name, part in vars(value).items() if not _is_bookkeeping(name, part)}
        elif isinstance(value, FunctionType):
            enclosed = [cell.cell_contents for cell in value.__closure__ or ()]
            parts = id(value.__code__), value.__defaults__, value.__kwdefaults__, vars(value), enclosed
        elif isinstance(value, MappingProxyType):
            parts = dict(value)
        elif hasattr(type(value), "cache_info"):
            parts = (value.cache_info().misses, value.__wrapped__) if value.__module__ == "__main__" else None
        elif not _is_inert(value):
            return NotImplemented
        return int, (id(value),), parts


def _is_bookkeeping(name: str, part: object) -> bool:
    # From Python 3.14, a function computes a class's annotations, and its closure holds all the other bookkeeping.
    return name.startswith("__annotate") or (name.startswith(("__", "_abc_")) and not callable(part))


def _is_inert(value: object) -> bool:
    if isinstance(value, GeneratorType):
        return value.gi_frame is None
    if isinstance(value, IOBase):
        return value.closed
    kinds = (*RESULTS, Hook, ModuleType, property, cached_property, classmethod, staticmethod)
    return isinstance(value, kinds) or value is NUMPY_RANDOM


def fingerprint(value: object) -> object:
    """Return a checksum of a value. If its state can't be read, as with an open file, the result equals nothing."""
    checksums: list[int] = []
    file = SimpleNamespace(write=lambda part: checksums.append(zlib.crc32(pickle.PickleBuffer(part).raw())))
    try:
        Fingerprinter(file, protocol=5).dump(value)
    except Exception:
        return object()
    return checksums


def _random_states() -> bytes:
    return pickle.dumps((random.getstate(), NUMPY_RANDOM.get_state()))


@contextmanager
def _without_edits() -> Iterator[None]:
    """Undo the listings' edits for a moment, so that they don't look like changes that can't be undone."""
    edits = listings.enforce({})
    try:
        yield
    finally:
        listings.enforce(edits)


@dataclass(frozen=True)
class Checkpoint:
    """The state before a cell. `random_states` is None if no cell has used the global generators."""

    names: dict[str, Any]
    fingerprint: object
    patches: object
    random_states: bytes | None
    edits: listings.Edits
    sentences: dict[str, Any] | None

    def restore_sentences(self) -> None:
        """Give the chapter's `what_went_wrong` the entries that it had before the cell."""
        if self.sentences is not None:
            self.names[SENTENCES].clear()
            self.names[SENTENCES].update(self.sentences)


class History:
    """The cells that have run in the namespace `names`, from the top of the chapter."""

    def __init__(self, names: dict[str, Any]) -> None:
        self.done: list[str] = []
        self._names = names
        self._given = dict(names)
        self._libraries = Libraries(names)
        self._checkpoints: list[Checkpoint] = []
        self._unused_random_states = _random_states()
        self._is_unfinished = False
        self._has_gone_back = False

    def leads_to(self, sources: Sequence[str]) -> bool:
        """Return whether everything that has run is the beginning of `sources`."""
        return not self._is_unfinished and self.done == list(sources[: len(self.done)])

    def go_back(self, sources: Sequence[str]) -> None:
        """Undo as few cells as possible, until the history leads to `sources`."""
        if self.leads_to(sources):
            return
        patches = self._patches()
        for number, checkpoint in reversed(list(enumerate(self._checkpoints))):
            if self.done[:number] == list(sources[:number]) and checkpoint.patches == patches:
                checkpoint.restore_sentences()
                if checkpoint.fingerprint == self._fingerprint(checkpoint.names):
                    self._restore(number)
                    return
        raise RestartError

    @contextmanager
    def running(self, source: str) -> Iterator[None]:
        """Record that the block runs the next cell. If it raises an exception, the cell will have to be undone."""
        if len(self._checkpoints) == len(self.done):
            names, patches, states = dict(self._names), self._patches(), _random_states()
            used = None if states == self._unused_random_states else states
            sentences = dict(names[SENTENCES]) if type(names.get(SENTENCES)) is dict else None
            edits = listings._in_force
            self._checkpoints.append(Checkpoint(names, self._fingerprint(names), patches, used, edits, sentences))
        self._is_unfinished = True
        with self._libraries.watching_imports():
            yield
        # A library may have cached what it computed for the undone cells, which would hide the patch.
        if self._has_gone_back and self._patches() != self._checkpoints[-1].patches:
            raise RestartError
        self.done.append(source)
        self._is_unfinished = False

    def _patches(self) -> object:
        with _without_edits():
            return self._libraries.patches()

    def _fingerprint(self, names: dict[str, Any]) -> object:
        own = [value for name, value in names.items() if value is not self._given.get(name) and name[:2] != "__"]
        with _without_edits():
            return fingerprint((own, self._libraries.patched_values()))

    def _restore(self, number: int) -> None:
        checkpoint = self._checkpoints[number]
        self._is_unfinished = self._has_gone_back = True
        del self._checkpoints[number + 1 :], self.done[number:]
        listings.enforce(checkpoint.edits)
        self._names.clear()
        self._names.update(checkpoint.names)
        if checkpoint.random_states:
            of_python, of_numpy = pickle.loads(checkpoint.random_states)
            random.setstate(of_python)
            NUMPY_RANDOM.set_state(of_numpy)
        else:  # Code without a seed should give new numbers on every run.
            random.seed()
            NUMPY_RANDOM.seed()
            self._unused_random_states = _random_states()
        self._is_unfinished = False
