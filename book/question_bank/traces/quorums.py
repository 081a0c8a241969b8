"""Ask how large a read quorum must be, and what reads return while a write is unfinished."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme

READERS = ("Ann", "Bob", "Cat")
SIZES = [(n, w) for n in range(5, 10) for w in range(3, n) if 2 * w != n + 1 and (n, w) != (7, 5)]
"""The pairs of N and W for which R differs from W, except for the pair that the chapter's exercise solves."""
SCHEME = Scheme(
    12,
    {
        "(a) R": 1,
        "(b) The number for a write": 1,
        "(b) Both numbers for a read, with the reason that the write-back needs both quorums": 1,
        "(c) All three versions": 1,
        "(c) The read that violates linearizability, and the earlier read that it contradicts": 1,
        "(d) The versions, with the reason: a later read quorum intersects the write-back's quorum": 1,
    },
)


def draw(chance: Random) -> tuple[str, str]:
    """Ask for R, and for the results of three reads. Without the write-back, one of them goes back in time."""
    n, w = chance.choice(SIZES)
    r = n - w + 1
    names = [f"r{number}" for number in range(1, n + 1)]
    new = chance.randint(3, 9)
    while True:
        reached = chance.randint(1, w - 1)
        held = [new] * reached + [new - 1] * (w - reached) + [new - 2] * (n - w)
        versions = dict(zip(names, chance.sample(held, n), strict=True))
        orders = {reader: chance.sample(names, n) for reader in READERS}
        results = [max(versions[name] for name in order[:r]) for order in orders.values()]
        if results != sorted(results):
            break
    question = (
        f"A register has N = {n} replicas, and a write waits for W = {w} of them. Its only writer completed the write "
        f"of version {new - 1}, and crashed while writing version {new}. No messages are in flight, and the replicas "
        f"hold these versions:\n\n{table(['Replica', *names], [['Version', *versions.values()]])}\n\n"
        "Ann, Bob and Cat now read, in that order, and each read finishes before the next begins. A reader uses only "
        "the first R replies, and a write-back waits for W acknowledgements.\n\n"
        + table(["Reader", "Replies, in order of arrival"], [(name, ", ".join(orders[name])) for name in READERS])
        + "\n\n"
        + bullets(
            [
                "(a) What is the smallest R with which every read sees every completed write? Use it below.",
                "(b) How many replicas can be down while a write still completes? And a read, without and with the "
                "write-back? Explain the last number.",
                "(c) Without the write-back, which version does each read return? Which read is the first to violate "
                "linearizability, and why?",
                "(d) With the write-back, which version does each read return, and why is the violation gone?",
            ]
        )
    )
    first_new = results.index(new)
    first_stale = results.index(new - 1, first_new)
    repaired = results[:first_new] + [new] * (len(READERS) - first_new)
    reads = " ".join(_read(reader, order[:r], versions) for reader, order in orders.items())
    lines = [
        f"(a) R + W > N requires **R = {r}**, which is {n} - {w} + 1.",
        f"(b) A write tolerates N - W = **{n - w}**. A read tolerates N - R = **{n - r}** without the write-back, and "
        f"N - max(R, W) = **{n - max(r, w)}** with it, because it then needs both quorums.",
        f"(c) {reads} **{READERS[first_stale]}**'s read violates linearizability, because it returns version {new - 1} "
        f"after {READERS[first_new]}'s has returned version {new}.",
        f"(d) The reads return **{', '.join(map(str, repaired))}**. {READERS[first_new]} stores version {new} on {w} "
        f"replicas before returning, and any {r} replicas include one of those.",
    ]
    return question, f"A read returns the newest version among its first R replies.\n\n{bullets(lines)}"


def _read(reader: str, quorum: Sequence[str], versions: Mapping[str, int]) -> str:
    heard = [versions[name] for name in quorum]
    return f"{reader} hears {', '.join(map(str, heard))} and returns **{max(heard)}**."
