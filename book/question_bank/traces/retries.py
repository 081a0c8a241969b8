"""Ask how much a bank withdraws when its clients retry."""

from __future__ import annotations

from collections.abc import Sequence
from random import Random
from typing import NamedTuple

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme

CLIENTS = ("Ann", "Bob", "Cat")
REQUEST_LOST, REPLY_LOST, ANSWERED = "but it is lost", "but the reply is lost", "and gets the reply"
DESIGNS = {
    "a": "The clients never retry, so only each client's first attempt happens.",
    "b": "The clients retry, and the bank executes every request that arrives.",
    "c": "The clients retry, and the bank deduplicates with a table of IDs that it keeps only in memory.",
    "d": "The clients retry, and the bank keeps only its latest withdrawal's ID, saved atomically with it.",
    "e": "The clients retry, and the bank deduplicates with a table of IDs, saved atomically with each withdrawal.",
}
SCHEME = Scheme(10, {f"({design}) The steps that withdraw money, and the total": 1 for design in DESIGNS})


class Attempt(NamedTuple):
    """One transmission of a client's request."""

    step: int
    client: str
    outcome: str


def draw(chance: Random) -> tuple[str, str]:
    """Ask what five designs withdraw in the same run. Their totals all differ."""
    while True:
        amounts = dict(zip(CLIENTS, chance.sample(range(10, 100, 10), 3), strict=True))
        attempts, crash_step = _random_run(chance)
        executed = _executed(attempts, crash_step)
        totals = {design: sum(amounts[one.client] for one in executed[design]) for design in DESIGNS}
        if len({0, *totals.values()}) == len(DESIGNS) + 1:
            break
    events = [(one.step, f"{one.client} sends the request, {one.outcome}.") for one in attempts]
    events.append((crash_step, "The bank crashes and restarts."))
    question = (
        f"Ann asks a bank to withdraw {amounts['Ann']}, Bob asks for {amounts['Bob']}, and Cat for {amounts['Cat']}. "
        "Each request has its own ID, which a retry keeps. The bank saves each withdrawal before it replies, and each "
        "step below finishes before the next begins. For each design, which steps withdraw money, and how much is "
        "withdrawn in all? Every account has enough money.\n\n"
        + bullets(f"({design}) {text}" for design, text in DESIGNS.items())
        + f"\n\n{table(['Step', 'Event'], sorted(events))}"
    )
    lines = [
        f"({design}) **{totals[design]}**, from "
        + " + ".join(f"{amounts[one.client]} (step {one.step})" for one in executed[design])
        for design in DESIGNS
    ]
    return question, (
        f"A lost request has no effect, but a lost reply undoes nothing. In (c), the crash in step {crash_step} "
        "empties the table. In (d), each withdrawal displaces the previous ID. Only (e) executes every request "
        f"exactly once.\n\n{bullets(lines)}"
    )


def _random_run(chance: Random) -> tuple[list[Attempt], int]:
    """Return nine attempts, of which only each client's last is answered, and the step in which the bank crashes."""
    clients = chance.sample(CLIENTS * 3, 9)
    crash_step = chance.randint(4, 8)
    steps = [step for step in range(1, 11) if step != crash_step]
    attempts = []
    for place, (step, client) in enumerate(zip(steps, clients, strict=True)):
        will_retry = client in clients[place + 1 :]
        outcome = chance.choice([REQUEST_LOST, REPLY_LOST, REPLY_LOST]) if will_retry else ANSWERED
        attempts.append(Attempt(step, client, outcome))
    return attempts, crash_step


def _executed(attempts: Sequence[Attempt], crash_step: int) -> dict[str, list[Attempt]]:
    """Return the attempts that withdraw money, by design."""
    arrived = [one for one in attempts if one.outcome != REQUEST_LOST]
    before_crash = [one for one in arrived if one.step < crash_step]
    after_crash = [one for one in arrived if one.step > crash_step]
    return {
        "a": [one for one in _first_of_each_client(attempts) if one in arrived],
        "b": arrived,
        "c": _first_of_each_client(before_crash) + _first_of_each_client(after_crash),
        "d": [one for place, one in enumerate(arrived) if place == 0 or arrived[place - 1].client != one.client],
        "e": _first_of_each_client(arrived),
    }


def _first_of_each_client(attempts: Sequence[Attempt]) -> list[Attempt]:
    first: dict[str, Attempt] = {}
    for attempt in attempts:
        first.setdefault(attempt.client, attempt)
    return [*first.values()]
