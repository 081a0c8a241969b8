"""The clusters and workloads that the search tries in each step of the project."""

from __future__ import annotations

from dataclasses import dataclass
from random import Random
from typing import Any

from distlib.project.grader._search.coverage import Family
from distlib.project.grader.scenarios import TIMES, make_server
from distlib.project.grader.student_process import Student

MOVER = "m"
"""The only client that moves keys, so that moves never overlap."""


@dataclass(frozen=True)
class Setup:
    """A cluster, what its clients do, and the effort to spend on it.

    `operations` lists the names that the clients choose from, repeated to make some of them more likely. `keys` holds
    the initial keys of each replica group, one letter per key. `effort` is in thousands of calls of the student's code.
    """

    servers: int
    effort: float
    emphasis: Family
    clients: str = ""
    operations: tuple[str, ...] = ("append",)
    longest: int | None = None
    keys: tuple[str, ...] = ("x",)

    def make_servers(self, student: Student) -> dict[str, Any]:
        """Return the student's servers by name, passing them only the arguments that this step needs."""
        groups = [tuple(f"{group}{number + 1}" for number in range(self.servers)) for group in "st"[: len(self.keys)]]
        servers = {}
        for place, group in enumerate(groups):
            more: tuple[Any, ...] = () if self.longest is None else (*TIMES, self.longest)
            if len(groups) == 2:
                more += groups[1 - place], tuple(self.keys[place])
            for name in group:
                servers[name] = make_server(student, name, tuple(peer for peer in group if peer != name), *more)
        return servers

    def operation(self, random: Random, client: str, preferred: str) -> tuple[str, ...]:
        """Return a client's next operation, without the text of a write or an append."""
        keys = "".join(self.keys)
        name = random.choice(self.operations)
        if client == MOVER:
            name = "move"
        elif preferred in self.operations:
            name = preferred
        return name, *random.sample(keys, 2 if name == "swap" else 1)

    def last_operations(self) -> list[tuple[str, ...]]:
        """Return operations that reveal the value of every key. They use reads only if this step is about reads."""
        return [("read" if "read" in self.operations else "append", key) for key in "".join(self.keys)]


_READS = ("append", "read")
_MIXED = ("append", "append", "append", "read", "write")
_SWAPS = ("swap", "swap", "append", "append", "read")

SETUPS = {
    3: [Setup(3, 1, Family.FAULT), Setup(5, 3, Family.EVENT)],
    4: [
        Setup(3, 7, Family.FAULT, "abcd"),
        Setup(3, 7, Family.DIVERGENCE, "abcdefghijkl"),
        Setup(5, 18, Family.DIVERGENCE, "abcde"),
    ],
    5: [
        Setup(3, 8, Family.OWN_MESSAGE, "abc", longest=0),
        Setup(3, 7, Family.FAULT, "abcd", longest=2),
        Setup(5, 5, Family.DIVERGENCE, "abc", longest=1),
    ],
    6: [
        Setup(3, 9, Family.TWO_LEADERS, "abcde", _READS, longest=100),
        Setup(5, 7, Family.TWO_LEADERS, "abcde", _READS, longest=2),
    ],
    7: [
        Setup(1, 5, Family.FAULT, "abm", _MIXED, longest=0, keys=("x", "y")),
        Setup(3, 16, Family.OWN_MESSAGE, "am", _MIXED, longest=0, keys=("x", "")),
        Setup(3, 5, Family.FAULT, "abm", _MIXED, longest=3, keys=("xy", "")),
    ],
    8: [
        Setup(1, 4, Family.FAULT, "abc", _SWAPS, longest=0, keys=("xy", "z")),
        Setup(1, 3, Family.FAULT, "abc", _SWAPS, longest=0, keys=("xz", "y")),
        Setup(3, 14, Family.OWN_MESSAGE, "abc", _SWAPS, longest=0, keys=("x", "y")),
        Setup(3, 3, Family.FAULT, "abc", _SWAPS, longest=3, keys=("xz", "y")),
    ],
}
"""The setups of each step."""
