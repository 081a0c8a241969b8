"""Exercises for the chapter on vector clocks and broadcast."""

from __future__ import annotations

from distlib.consistency.broadcast.protocol import (
    CausalMember,
    FifoMember,
    Line,
    Member,
    Post,
    all_delivered,
    causal_order,
    fifo_order,
)
from distlib.consistency.broadcast.runs import ANSWER, RACE, TWO_POSTS, TWO_QUESTIONS, Scripts, group
from distlib.exercise import Exercise, number, unproved
from distlib.runtimes.explorer.exploration import explore

# Cat's concurrent post exposes conditions that compare totals, and Ann's second post those that ignore the counts.
_BUSY: Scripts = {"ann": (Line("P"), Line("Q")), "bob": (Line("A", after=("P", "Q")),), "cat": (Line("Y"),)}
# Only among four members can a receiver lack causes from two members other than the sender.
_TWO_CAUSES: Scripts = {"ann": (Line("P"),), "bob": (Line("Q"),), "cat": (Line("A", after=("P", "Q")),), "dan": ()}


class _SummingMember(FifoMember):
    """A member that compares the sums of the vectors, so that a concurrent post can stand in for a missing one."""

    def is_ready(self, post: Post) -> bool:
        return super().is_ready(post) and sum(post.vector.values()) <= len(self.delivered) + 1


class _StuckMember(Member):
    """A member that also waits for the sender's own entry, which counts the post itself."""

    def is_ready(self, post: Post) -> bool:
        return all(count <= self.count(name) for name, count in post.vector.items())


class _ExactMember(FifoMember):
    """A member that requires the other entries to equal its own counts, so that concurrent posts block each other."""

    def is_ready(self, post: Post) -> bool:
        causes = post.vector - {post.sender}
        return super().is_ready(post) and all(count == self.count(name) for name, count in causes.items())


def _judge_delivery(member: type[Member]) -> str | None:
    """Model-check a delivery condition for FIFO order, causal order and liveness. Return a hint, or None."""
    results = [
        explore(
            group(member, scripts),
            messages="multiset",
            always={"fifo": fifo_order, "causal": causal_order},
            eventually={"delivered": all_delivered},
            max_states=5_000,
        )
        for scripts in (TWO_POSTS, ANSWER, RACE, TWO_QUESTIONS, _BUSY, _TWO_CAUSES)
    ]
    violated = {name for found in results for name in found.violations}
    if "fifo" in violated:
        return (
            "Two posts from one sender were delivered out of order, which violates FIFO\n"
            "order. What must the sender's own entry in the vector be?"
        )
    if "causal" in violated:
        return (
            "An answer was delivered before its question, which violates causal order.\n"
            "What does each of the vector's entries for the other members tell you?"
        )
    if violated:
        return (
            "A post stays in the hold-back queue forever. Remember that the sender's entry\n"
            "counts the post itself, and that you may have delivered more than the sender had."
        )
    return unproved(*results)


delivery = Exercise(
    "delivery",
    "When may a member deliver a post from its hold-back queue?",
    _judge_delivery,
    right=(CausalMember,),
    wrong=(
        (Member, "FIFO"),
        (FifoMember, "causal order"),
        (_StuckMember, "forever"),
        (_ExactMember, "forever"),
        (_SummingMember, "causal order"),
    ),
    explanation="every post is delivered, and never before a post that causally precedes it.",
)
history = Exercise(
    "history",
    "How many events happen before the event with timestamp (4, 0, 3)?",
    number(
        6,
        relative_tolerance=0,
        hint="Each entry counts the events at one node that this event knows about.",
        mistakes={7: "The vector also counts the event itself, which doesn't happen before itself."},
    ),
    right=(6,),
    wrong=((7, "itself"), (4, "Each entry")),
    explanation="the entries add up to 7, and one of those events is the event itself.",
)
