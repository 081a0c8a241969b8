"""Steps with two groups of servers, s and t: a key moves from one to the other while clients ask for it.

Most is tried with one server in each group, which crashes and comes back. What is saved there is what a group of three
has in its logs.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Mapping
from typing import Any

from distlib.judge.linearizability import linearizable
from distlib.judge.objects import Model
from distlib.node import Complete, Map, World
from distlib.project.grader.cluster_state import Customer, Moment, reign, talk
from distlib.project.grader.scenarios import TIMES, Judge, Reign, both, calm, histories, make_server, require_served
from distlib.project.grader.student_process import Student
from distlib.project.messages import Answer
from distlib.runtimes.trace import Kind

LONGEST = 100
ONE_KEY = {
    "a": (("append", "x", "a"),),
    "b": (("append", "x", "b"),),
    "c": (("append", "x", "c"),),
    "m": (("move", "x"),) * 3,
    "r": (("read", "x"),),
}
TWO_KEYS = {
    "a": (("append", "x", "a"), ("append", "y", "b")),
    "m": (("move", "y"), ("move", "x")),
    "r": (("read", "y"),),
}


def in_place(world: World) -> bool:
    """Whether each key is where m has moved it: whoever asks for it afterwards is answered there, and nowhere else."""
    home, moving, serials = dict.fromkeys("xy", "s"), "", Counter[str]()
    asked: dict[tuple[str, int], str] = {}  # whoever has asked for which key since it moved last
    operation: Any
    for client, event in world.history:
        if isinstance(event, Complete):
            moving = "" if client == "m" else moving
            continue
        serials[client] += 1
        operation = event.operation
        name, key, *_ = operation
        if name == "move":
            moving, home[key] = key, "s" if home[key] == "t" else "t"
            asked = {request: other for request, other in asked.items() if other != key}
        elif key != moving:
            asked[client, serials[client]] = key
    return all(
        source[0] == home[asked[target, message.serial]]
        for source, target, message in world.in_flight
        if isinstance(message, Answer) and (target, message.serial) in asked
    )


def moved(world: World) -> bool:
    """Whether nobody is lied to, and each key is in its place."""
    return in_place(world) and both(world)


TOGETHER = Model("store", Map(), {
    "read": lambda texts, key: (texts, texts.get(key, "")),
    "write": lambda texts, key, new: (texts | {key: new}, new),
    "append": lambda texts, key, more: (texts | {key: texts.get(key, "") + more}, texts.get(key, "") + more),
    "move": lambda texts, key: (texts, ""),
    "swap": lambda texts, key, other: (
        texts | {key: texts.get(other, ""), other: texts.get(key, "")}, texts.get(other, "")
    ),
})  # fmt: skip
"""One store in which two keys may change at one instant."""

together: Judge = linearizable(TOGETHER)
"""Whether it could have given all these answers."""


def two_groups(
    student: Student,
    customers: Mapping[str, Any],
    count: int = 1,
    keys: tuple[str, str] = ("xy", ""),
    longest: int = LONGEST,
) -> Moment:
    """Return the moment in which both groups have a leader. `keys` are those that s and t have."""
    s, t = (tuple(f"{group}{number}" for number in range(1, count + 1)) for group in "st")
    nodes: dict[str, Any] = {}
    for own, others, has in ((s, t, keys[0]), (t, s, keys[1])):
        for name in own:
            peers = tuple(peer for peer in own if peer != name)
            nodes[name] = make_server(student, name, peers, *TIMES, longest, others, tuple(has))
    moment = Moment(nodes | {name: Customer((*s, *t), asks) for name, asks in customers.items()})
    for group in (s, t):
        (moment,) = reign(moment, group[0], group[1:2], False, (), False)
    return moment


def go_on(begin: Moment, *reigns: Reign, judge: Judge = moved) -> Iterator[Moment]:
    """Yield every moment of these histories, once it is sure that everybody is served in the end."""
    for moment in histories(begin, reigns, judge):
        require_served(moment, judge)
        yield moment


def moves(student: Student) -> Iterator[Moment]:
    """A key moves, and a message is lost or comes late; then, the same with crashes."""
    begin = two_groups(student, {name: ONE_KEY[name][:1] for name in "abmr"})
    begin.faults = 1
    for begin.crashes in (False, True):
        yield from go_on(begin, calm("1A", "WM M"), calm("A 1", "W"), calm("1 A", "R"))


def comes_late(student: Student) -> Iterator[Moment]:
    """It moves back, or another follows it, and only then something comes that was sent long ago."""
    for customers, *reigns in (
        (
            {name: ONE_KEY[name] for name in "abmr"},
            calm("1A", "M"),
            calm("A1", "WM"),
            calm("1 A", "R W"),
            calm("1 A", "R"),
        ),
        ({name: ONE_KEY[name] for name in "mr"}, calm("1A", "M"), calm("A1", "M"), calm("1", "m")),
        (TWO_KEYS, calm("1A", "WM"), calm("A", "W"), calm("1A", "M"), calm("A", "R")),
    ):
        begin = two_groups(student, customers)
        begin.faults, begin.crashes = 1, False
        yield from go_on(begin, *reigns)


def keeps_serving(student: Student) -> Iterator[Moment]:
    """Whoever leads a group may die once the others have heard of the move, or before."""
    begin = two_groups(student, {name: ONE_KEY[name][:1] for name in "abmr"}, 3)
    yield from go_on(begin, Reign("12AB 1AB 12", "M"), Reign("23AB", "W"), calm("AB BC", "W R"))
    yield from overtakes(student)
    yield from moves_once(student)


def moves_once(student: Student) -> Iterator[Moment]:
    """Whoever has taken a key over comes back from a crash, and is told to take it once more."""
    begin = two_groups(student, {name: ONE_KEY[name][:1] for name in "amr"}, 3)
    *_, begin = histories(begin, [calm("12AB", "M")], moved)
    return returns(begin, calm("AB", "W"), calm("AB", "R"), moved)


def returns(begin: Moment, first: Reign, then: Reign, judge: Judge) -> Iterator[Moment]:
    """A leader crashes and leads again. Before it knows what is committed, it hears what the other group once said."""
    begin.faults = 0
    *_, begin = histories(begin, [first._replace(falls=False)], judge)
    name, peer = (f"{'s' if sign.isdecimal() else 't'}{number}" for number, sign in enumerate(first.groups, 1))
    for kind in (Kind.CRASH, Kind.START):
        begin.take(kind, name)
    for timer in [*begin.timers[name]]:
        begin.take(Kind.TIMER, name, timer)
    reigns = len(begin.leaders())
    while len(begin.leaders()) == reigns and (message := begin.next({name, peer})):
        begin.deliver(message)
    for late in [*begin.sent]:
        source, target, _ = late
        if target == name and source[0] != name[0]:
            moment = begin.copy()
            moment.deliver(late)
            for after in talk(moment, {name, peer, *begin.clients}):
                yield from histories(after, [then], judge)


def overtakes(student: Student) -> Iterator[Moment]:
    """When somebody asks, the key is still there. When a majority has said yes, it is not."""
    begin = two_groups(student, {name: ONE_KEY[name][:1] for name in "abcmr"}, 3)
    (begin,) = histories(begin, [calm("12", "Wr")])  # nobody hears of the read for now
    begin.faults, begin.crashes = 1, False
    return histories(begin, [calm("12AB", "mW"), calm("AB12", "W")], moved)


SWAPPING = {
    "a": (("append", "x", "a"), ("swap", "x", "y")),
    "b": (("append", "y", "b"), ("swap", "y", "x")),
    "c": (("append", "x", "c"),),
    "d": (("append", "y", "d"),),
    "m": (("move", "x"),),
    "x": (("read", "x"),),
    "y": (("read", "y"),),
}
READERS = {name: (("read", name),) for name in "xyz"}
THREE_KEYS = {
    "a": (("append", "x", "a"), ("swap", "x", "z")),
    "b": (("append", "z", "b"), ("swap", "z", "y")),
}
HELD_FOR_A_THIRD = {
    "a": (("append", "y", "a"), ("swap", "y", "z")),
    "b": (("append", "x", "b"), ("swap", "x", "y")),
}


def to_swap(
    student: Student,
    names: str,
    count: int = 1,
    keys: tuple[str, str] = ("x", "y"),
    customers: Any = SWAPPING,
    longest: int = LONGEST,
) -> Moment:
    """Return the moment in which a and b have appended, and go on to swap. `keys` are those that s and t have."""
    begin = two_groups(student, {name: customers[name] for name in names}, count, keys, longest)
    for name in "ab":
        group = "s" if customers[name][0][1] in keys[0] else "t"
        peers = [f"{group}2"] * (count > 1)
        (begin,) = reign(begin, f"{group}1", peers, True, [(name, peers)], False)
    return begin


def swaps(student: Student) -> Iterator[Moment]:
    """Two keys are exchanged, and others read them; a message is lost or comes late, or somebody crashes."""
    begin = to_swap(student, "abxy", keys=("xy", ""))
    begin.faults, begin.crashes = 1, False
    yield from go_on(begin, calm("1", "A"), calm("1", "x"), calm("1", "y"), judge=together)
    begin = to_swap(student, "abxy")
    begin.faults = 1
    for begin.crashes in (False, True):
        for order in ((calm("1", "x"), calm("A", "y")), (calm("A", "y"), calm("1", "x"))):
            yield from go_on(begin, calm("1A 1", "A"), *order, judge=together)
    yield from remembers(student)


def remembers(student: Student) -> Iterator[Moment]:
    """A swap is over. Then a group crashes, or a key moves, and only then something comes that was sent long ago."""
    begin = to_swap(student, "abcxy")
    begin.faults, begin.crashes = 1, False
    yield from go_on(
        begin, calm("1A", "A"), Reign("1A", "C"), Reign("A1", "-"), calm("1", "x"), calm("A", "y"), judge=together
    )
    begin = to_swap(student, "abmxy")
    *_, begin = histories(begin, [calm("1A", "A"), calm("1A", "M")], together)
    yield from go_on(begin, calm("A", "B"), calm("A", "x"), calm("A", "y"), judge=together)


def crosses(student: Student) -> Iterator[Moment]:
    """Two clients exchange the same keys, in either order, and a third one appends."""
    begin = to_swap(student, "abcxy")
    begin.faults, begin.crashes = 1, False
    meanwhile = Reign("1A A1 A", "B", late=True, falls=False)
    order = calm("1A 1", "A"), meanwhile, calm("1A 1", "C"), calm("1", "x"), calm("A", "y")
    yield from go_on(begin, *order, judge=together)
    begin = to_swap(student, "abcx")
    begin.faults, begin.crashes = 2, False  # one message is lost, and another comes late
    meanwhile = Reign("1", "C", late=True, falls=False)
    yield from histories(begin, [calm("1A", "A"), meanwhile, calm("1", "x")], together)
    for customers in (THREE_KEYS, HELD_FOR_A_THIRD):
        begin = to_swap(student, "abxyz", keys=("xy", "z"), customers=customers | READERS)
        meanwhile = Reign("1A", "B", late=True, falls=False)
        order = calm("1", "A"), meanwhile, calm("1A", "x"), calm("1A", "y"), calm("1A", "z")
        yield from go_on(begin, *order, judge=together)


def outlives(student: Student) -> Iterator[Moment]:
    """Whoever leads the group that began dies, and another goes on."""
    begin = to_swap(student, "abxy", 3)
    yield from go_on(begin, Reign("12AB 1AB 12", "A"), calm("AB", "Y"), calm("23AB 23", "X"), judge=together)
    both = calm("12AB", "aB")  # when the second one asks, the first swap is not committed yet
    yield from histories(to_swap(student, "abxy", 3), [both, calm("12AB", "X"), calm("AB12", "Y")], together)
    for longest in range(5):  # the log may be cut off while a key is held
        *_, begin = histories(to_swap(student, "abcdxy", 3, longest=longest), [calm("12AB", "A")], together)
        yield from returns(begin, calm("12", "C"), calm("12AB", "X"), together)
        yield from returns(begin, calm("AB", "D"), calm("AB12", "Y"), together)
