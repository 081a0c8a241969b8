"""Exercises for the chapter on isolation and concurrency control."""

from __future__ import annotations

from distlib.exercise import Exercise, choice, number, unproved
from distlib.node import Map
from distlib.runtimes.explorer.exploration import explore
from distlib.transactions.isolation.locking import Detecting, Locking, WaitDie, WoundWait, no_deadlock
from distlib.transactions.isolation.mistakes import NoWait
from distlib.transactions.isolation.protocol import Session, all_committed, serializable
from distlib.transactions.isolation.runs import CROSSING, system


def _judge_wait_die(database: type[Locking]) -> str | None:
    """Check that a database is serializable and live, and that it follows the wait-die rule."""
    node = database(sessions=Map(old=Session(1, 0), young=Session(2, 0)))
    if_older, if_younger = node.victim("old", "young"), node.victim("young", "old")
    if not {if_older, if_younger} <= {"old", "young", None}:
        return "`victim` must return `requester`, `blocker` or None."
    found = explore(
        system(database, CROSSING),
        messages="fifo",
        always={"no deadlock": no_deadlock, "serializable": serializable},
        eventually={"all commit": all_committed},
        max_states=5_000,
    )
    if "no deadlock" in found.violations:
        return "Two transactions can deadlock, each waiting for the other.\nWhich of them should abort instead?"
    if "all commit" in found.violations:
        return (
            "There is no deadlock, but the transactions can abort and retry forever,\n"
            "which is a livelock. Which of two transactions should never be aborted?"
        )
    if if_older == "young" or if_younger == "old":
        return "Your rule aborts the blocker, but wait-die only ever aborts the requester."
    if if_older is not None:
        return "Your rule aborts the older transaction, so a stream of new ones could starve it."
    if if_younger is None:
        return (
            "Your rule lets a younger requester wait, but wait-die decides by age alone.\n"
            "In which direction must every edge of the wait-for graph lead?"
        )
    renamed = database(sessions=Map(bob=Session(1, 0), ann=Session(2, 0)))
    if (renamed.victim("bob", "ann"), renamed.victim("ann", "bob")) != (None, "ann"):
        return "Your rule depends on the transactions' names, but wait-die decides by age alone."
    return unproved(found)


wait_die = Exercise(
    "wait_die",
    "Which transaction does wait-die abort?",
    _judge_wait_die,
    right=(WaitDie,),
    wrong=(
        (Locking, "can deadlock"),
        (NoWait, "livelock"),
        (WoundWait, "aborts the blocker"),
        (Detecting, "age alone"),
    ),
    explanation="both transactions commit in every fair run, and only a younger requester aborts.",
)
hot_rows = Exercise(
    "hot_rows",
    "By what factor do deadlocks become more likely?",
    number(
        100,
        hint="How does the expected number of deadlocks depend on the number of rows?",
        relative_tolerance=0.05,
        mistakes={10: "That is the factor for a single conflict, but a deadlock needs two conflicts."},
    ),
    right=(100, 99),
    wrong=((10, "two conflicts"), (3, "number of rows")),
    explanation="a deadlock needs two conflicts, and each has become ten times as likely.",
)
double_booking = Exercise(
    "double_booking",
    "What is the weakest level that keeps the room from being double-booked?",
    choice(
        "serializable",
        {
            "read committed": "Both transactions can find the room free before either of them commits.",
            "snapshot isolation": "The transactions insert different rows. Does first-committer-wins notice that?",
        },
    ),
    right=("serializable",),
    wrong=(("snapshot isolation", "different rows"), ("read committed", "room free")),
    explanation="this is write skew caused by a phantom, which only serializability rules out.",
)
