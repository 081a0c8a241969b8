"""Histories of one leader after another, from a moment on: judged, and, where one must not be, told in a sentence."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import product
from typing import Any, NamedTuple, TypeAlias

from distlib.judge.linearizability import linearizable
from distlib.judge.objects import Model, by_key
from distlib.node import World
from distlib.project.grader.cluster_state import Customer, Moment, promise, reign, settle
from distlib.project.grader.scoring import Failed
from distlib.project.grader.student_process import StoppedError, Student
from distlib.project.hints import shard_moves
from distlib.project.hints.fallback import in_short
from distlib.project.hints.lost_messages import with_lost
from distlib.project.hints.raft import explain, explain_waiting
from distlib.runtimes.manual_run import Play
from distlib.runtimes.shrinking import shorten_choices, without_idle_lanes

Judge: TypeAlias = Callable[[World], bool]

STORE = by_key(Model("store", "", {
    "read": lambda text: (text, text),
    "write": lambda text, new: (new, new),
    "append": lambda text, more: (text + more,) * 2,
    "move": lambda text: (text, ""),
}))  # fmt: skip
"""One store that does one thing at a time."""

true: Judge = linearizable(STORE)
"""Whether it could have given all these answers."""


def one_leads(world: World) -> bool:
    """Whether no term has two leaders, and nobody votes twice in one."""
    promises = {promise(*sent) for sent in world.in_flight} - {None}
    return len(dict(promises)) == len(promises)


def both(world: World) -> bool:
    """Whether all of that holds."""
    return true(world) and one_leads(world)


class Reign(NamedTuple):
    """What may happen while one server leads, or wants to. Of each, one is chosen: that makes so many histories.

    Parameters
    ----------
    groups
        Who talks: "12" is s1, who wants to lead, and s2. "A" is t1.
    asks
        What clients ask for: w writes, r reads, m moves a key. What is written large is heard by the whole group at
        once. Of h, a write, only one peer hears. Any other letter is the name of a client.
    late
        Whether the server may be asked without having heard anything since it led last.
    falls
        Whether it may crash at the end.
    stays
        Whether it may also stay up then.
    """

    groups: str = "12 32"
    asks: str = "- w W"
    late: bool = False
    falls: bool = True
    stays: bool = True

    def choices(self) -> Iterator[Any]:
        """Yield each combination."""
        ends = (False, True)[not self.stays : 1 + self.falls]
        return product(self.groups.split(), self.asks.split(), (False, True)[: 1 + self.late], ends)


def calm(groups: str, asks: str) -> Reign:
    """Return a reign at whose end nobody crashes."""
    return Reign(groups, asks, falls=False)


ANYBODY = "12 13 21 23 31 32"
TIMES = (0.15, 0.3), (0.05, 0.05)
"""`patience` and `heartbeat`, which stand before `longest`."""
CUSTOMERS = {name: (("append", "x", name),) for name in "abcde"} | {name: (("read", "x"),) for name in "rst"}


def make_server(student: Student, *values: Any) -> Any:
    """Return a new server of the student's class, which must have a field for each value."""
    later = ("longest", "others", "keys")[: max(0, len(values) - 4)]
    fits = True
    try:
        server = student.make("Server", *values)
    except StoppedError as error:
        if not later or "positional argument" not in str(error):
            raise
        fits, server = False, student.make("Server", *values[:4])
    missing = [name for name in later if server.look(name) is None] or ([] if fits else [*later])
    if missing:
        before = ("heartbeat", *later)[later.index(missing[0])]
        raise Failed(
            f"In this step a server also gets `{'`, `'.join(missing)}`, behind `{before}`. Your file is older, and has "
            "no fields for that. Let the command begin a new one, and copy these lines."
        )
    return server


def cluster(
    student: Student, names: str = "", count: int = 3, customers: Any = CUSTOMERS, more: Any = ()
) -> dict[str, Any]:
    """Return so many servers, and customers with these names."""
    servers = tuple(f"s{number}" for number in range(1, count + 1))
    nodes = {
        name: make_server(student, name, tuple(peer for peer in servers if peer != name), *more) for name in servers
    }
    return nodes | {name: Customer(servers, customers[name]) for name in names}


def server(sign: str) -> str:
    """Return who is meant: 1 is s1, and A is t1."""
    return f"s{sign}" if sign.isdecimal() else f"t{ord(sign) - 64}"


def histories(begin: Moment, reigns: Sequence[Reign], judge: Judge = both) -> Iterator[Moment]:
    """Yield every moment at the end of a reign, once, and judge it. Who never does anything is not right, either."""
    level, is_alive = [begin], False
    for options in reigns:
        following: dict[Any, Moment] = {}
        for moment in level:
            for (chief, *peers), asks, is_late, falls in options.choices():
                names = [*map(server, peers)]
                asked = customers_for(moment, asks.strip("-"), names)
                for after in reign(moment, server(chief), names, is_late, asked, falls):
                    if after.key() not in following:
                        following[after.key()] = after
                        require(after, judge)
                        is_alive = is_alive or bool(after.leaders() if judge is one_leads else after.served())
                        yield after
        level = [*following.values()]
    if not is_alive:
        raise Failed(explain_waiting(after.play().trace, "a", []), after.play().trace)


def story(begin: Moment, told: str, judge: Judge = both) -> Iterator[Moment]:
    """Yield the moments of a single history, as in "12 w!, 32 R": who talks, and what is asked. "!" is a crash."""
    reigns = []
    for each in told.split(", "):
        groups, asks = each.strip("!").split()
        reigns.append(Reign(groups, asks, falls=each[-1] == "!", stays=each[-1] != "!"))
    return histories(begin, reigns, judge)


def customers_for(moment: Moment, asks: str, peers: Sequence[str]) -> list[tuple[str, Sequence[str]]]:
    """Return who asks next, and which peers hear of it at once."""
    free = sorted(filter(moment.is_free, moment.clients), key=lambda name: moment.nodes[name].serial)
    kinds = {"r": [name for name in free if name in "rst"], "m": [name for name in free if name == "m"]}
    writers = [name for name in free if name not in "rstm"]
    heard = {"w": peers[:0], "r": peers[:0], "m": peers[:0], "h": peers[:1]}
    kinds |= {name: [name] if name in free else [] for name in moment.clients if name not in "rm"}
    pairs = [(kinds.get(each.lower(), writers), heard.get(each, peers if each.isupper() else ())) for each in asks]
    return [(customers.pop(0), hear) for customers, hear in pairs if customers]


def require(moment: Moment, judge: Judge = both) -> None:
    """Raise what is wrong with a moment, with a short run to it."""
    if not judge(moment.world):
        play = shorten_choices(partial(Play, moment.initial, messages="set"), moment.choices(), judge)
        says = shard_moves.explain(play.trace) or explain(play.trace) or in_short(play.trace)
        raise Failed(says, with_lost(without_idle_lanes(play.trace)))


def require_served(moment: Moment, judge: Judge = both) -> None:
    """Raise if somebody is not served once nothing goes wrong any more, whoever of the servers is dead."""
    servers = [name for name in moment.nodes if name not in moment.clients]
    count = Counter(name[0] for name in servers)
    for dead in (None, *[name for name in servers if count[name[0]] > 2]):
        after = settle(moment, dead)
        require(after, judge)
        if not after.is_served():
            idle = [name for name in servers if name != dead and not after.timers[name]]
            waits = next(name for name in after.clients if after.nodes[name].operations)
            whole = after.play().trace
            short = after.play(after.choices()[: len(moment.choices()) + 12]).trace
            says = shard_moves.explain_waiting(whole, waits) or explain_waiting(whole, waits, idle)
            raise Failed(says, with_lost(without_idle_lanes(short)))
