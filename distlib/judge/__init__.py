r"""Judge what clients saw.

Could one object, or one database, have given all these answers?

    python -m distlib.judge history.edn
    python -m distlib.judge store/latest/history.txt --picture conflict.html

A file goes through this room in one direction, and each step knows nothing of the next:

1. read: :mod:`~distlib.judge.reading` has a module for each form of file, and makes operations of their events;
2. recognise: :mod:`~distlib.judge.recognise` finds out which object they are about, and how many of them;
3. judge: :mod:`~distlib.judge.linearizability` for one object, :mod:`~distlib.judge.serializability` for transactions;
4. tell: :mod:`~distlib.judge.report` has the words and the picture.

:mod:`~distlib.judge.pipeline` is the way through. What a file leaves open is tried both ways. Only if that makes a
difference, it asks:

>>> log = ["0 :invoke :write 1", "0 :ok :write 1", "0 :invoke :read nil", "0 :ok :read nil"]
>>> judge("\n".join(log))
Traceback (most recent call last):
ValueError: it depends on what a read of nil says: that nothing was there (--nil value), or nothing (--nil unseen)
>>> print(judge("\n".join([*log[:3], "0 :ok :read 2"])))
2 operations of 1 client on a register, whose first value may be any.
not linearizable: whichever of the others took effect, no order explains
  1–2  0: write 1
  3–4  0: read → 2
"""

from typing import Any

from distlib.judge.command import main
from distlib.judge.history import UNSEEN, History, Operation, show
from distlib.judge.linearizability import Verdict, check_linearizable
from distlib.judge.objects import ANYTHING, Model, by_key, counter, list_append, lock, queue, register, unordered_set
from distlib.judge.pipeline import judge
from distlib.judge.reading import Record, read_records
from distlib.judge.recognise import ASKED_ONLY, NAMES, OBJECTS
from distlib.judge.report import Judged
from distlib.judge.transaction import Transaction
from distlib.moved import _old_submodule
from distlib.node import Outcome

__all__ = [
    "ANYTHING", "ASKED_ONLY", "NAMES", "OBJECTS", "UNSEEN", "History", "Judged", "Model", "Operation", "Outcome",
    "Record", "Transaction", "Verdict", "by_key", "check_linearizable", "counter", "judge", "list_append", "lock",
    "main", "queue", "read_records", "register", "show", "unordered_set",
]  # fmt: skip


def __getattr__(name: str) -> Any:
    """Return what needs networkx when it is asked for: a page has none."""
    if name in ("IsolationVerdict", "check_serializability"):
        from distlib.judge import serializability

        return getattr(serializability, name)
    return _old_submodule(__name__, name)
