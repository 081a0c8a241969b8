"""Scenarios for the replicated register, a simulation of failures and repairs, and the chapter's figures."""

from __future__ import annotations

from dataclasses import replace

import numpy as np

from distlib.consistency.voting.model import MINUTES, majority, minutes_down
from distlib.consistency.voting.protocol import Answer, Client, Replica, Store
from distlib.figures import svg
from distlib.figures.figure import Figure
from distlib.figures.interactive import dial
from distlib.figures.spacetime import spacetime
from distlib.judge.linearizability import linearizable
from distlib.judge.linearizability import register as one_copy
from distlib.mathematics._bounds import any_count, feasible_count
from distlib.mathematics.domain import domain, require
from distlib.mathematics.latency import Exponential
from distlib.node import Complete
from distlib.runtimes.faults import Link, Network
from distlib.runtimes.simulator.simulation import simulate

is_linearizable = linearizable(one_copy(0))
"""The invariant that the clients' history is linearizable, for a register whose initial value is 0."""


def register(replicas=2, read=1, write=2, *, client=Client, replica=Replica, **to_do):
    """Return the nodes of a register by name: its clients, and `replicas` replicas called `r1`, `r2` and so on.

    `read` and `write` are the quorum sizes R and W. They don't grow with `replicas`, so pass all three, as in
    ``register(7, 4, 4)``. `client` and `replica` are the nodes' classes. Any other keyword names a client and lists its
    operations, each a number to write or ``"read"``, as in ``ann=(1,), bob=("read", "read")``. Without such keywords,
    you get those two clients, except that the writer's node is called `alice`.
    """
    names = tuple(f"r{number}" for number in range(1, replicas + 1))
    to_do = to_do or {"alice": (1,), "bob": ("read", "read")}
    clients = {name: client(names, read, write, what) for name, what in to_do.items()}
    return clients | {name: replica() for name in names}


def all_done(world) -> bool:
    """Every client is up and has completed all of its operations."""
    clients = world.of(Client)
    replicas = {name for client in clients for name in client.replicas}
    return len(clients) + len(replicas) == len(world.nodes) and not any(client.to_do for client in clients)


def reload_page(seed: int, client, replicas: int = 3, read: int = 1, write: int = 1) -> list[bool]:
    """Simulate 200 writes, each followed immediately by a read, and return for each read whether it was stale."""
    writes = range(1, 201)
    to_do = tuple(step for value in writes for step in (value, "read"))
    nodes = register(replicas, read, write, client=client, alice=to_do)
    run = simulate(nodes, seed=seed, network=Network(Link(Exponential(0.001))), record=False)
    results = [event.result for _, event in run.history if isinstance(event, Complete)]
    return [result != value for value, result in zip(writes, results[1::2], strict=True)]


@domain(replicas=feasible_count(1), answers=any_count(1), together=(0, MINUTES), years=feasible_count(1))
def downtime(replicas=3, answers=None, *, up=0.99, together=0, years=3000, seed=1) -> np.ndarray:
    """Simulate failures and repairs, and return each year's minutes with fewer than `answers` replicas up.

    `answers` defaults to a majority. Replicas fail independently and take an hour to repair on average, and each is up
    for a fraction `up` of the time (a single number, or one per replica). In addition, correlated failures take all
    replicas down for `together` minutes a year.
    """
    for share in np.ravel(up):
        require("up", share, (0, 1))
    hours = years * MINUTES / 60
    failures = [(1 - share, 1) for share in np.broadcast_to(up, replicas)] + [(together / MINUTES, replicas)]
    times, changes = [np.array([0.0])], [np.array([0])]
    for number, (down, count) in enumerate(failures):
        if down:
            begins, ends = outages(hours, down, np.random.default_rng([seed, number]))
            times += [begins, ends]
            changes += [np.full(len(begins), count), np.full(len(ends), -count)]
    moments = np.concatenate(times)
    order = np.argsort(moments, kind="stable")
    moments, down = np.minimum(moments[order], hours), np.cumsum(np.concatenate(changes)[order])
    lost = np.diff(moments) * (down[:-1] > replicas - (answers or majority(replicas)))
    year = np.minimum(moments[:-1] / hours * years, years - 1).astype(int)
    return 60 * np.bincount(year, weights=lost, minlength=years)


def outages(hours: float, down: float, random) -> tuple[np.ndarray, np.ndarray]:
    """Return the start and end times of a machine's outages, in hours. The mean time to repair is one hour."""
    expected = hours * down
    count = int(expected + 10 * expected**0.5 + 10)  # ample to cover the whole period
    works, repairs = random.exponential((1 - down) / down, count), random.exponential(1.0, count)
    ends = np.cumsum(works + repairs)
    return ends - repairs, ends


def watch(trace, caption: str):
    """Draw a space-time diagram of Bob's exchanges with the replicas `r1` and `r2`."""

    def without_number(message):
        if isinstance(message, Store | Answer):
            message = replace(message, version=message.version.value)
        return str(message)

    return spacetime(trace, caption, names=["r1", "r2", "bob"], message_label=without_number)


def in_words(minutes: float) -> str:
    """Format a number of minutes in the most readable unit: seconds, minutes or hours."""
    if minutes < 1 / 60:
        return "< 1 s"
    if minutes < 1:
        return f"{60 * minutes:.0f} s"
    return f"{minutes:.0f} min" if minutes < 600 else f"{minutes / 60:.0f} h"


def quorum_dial(caption: str, most: int = 6):
    """Return a table of yearly downtime by replica count and quorum size, with a slider for replica unavailability."""
    column, row, left, top = 57.0, 34.0, 40.0, 48.0

    def cell(replicas, answers, up):
        x, y = left + (answers - 1) * column, top + (replicas - 1) * row
        words = in_words(minutes_down(replicas, answers, up))
        if answers != majority(replicas):
            return [svg.text(x + column / 2, y + row / 2 + 4, words, "ds-small ds-m ds-soft")]
        box = svg.rectangle(x + 2, y + 2, column - 4, row - 4, "ds-3 ds-tint", corner=4)
        return [box, svg.text(x + column / 2, y + row / 2 + 4, words, "ds-small ds-m")]

    def draw(down):
        up, counts = 1 - down / 100, range(1, most + 1)
        parts = [svg.text(left, 14, "replies that an operation waits for", "ds-small ds-soft")]
        for count in counts:
            parts.append(svg.text(left + (count - 0.5) * column, 36, str(count), "ds-strong ds-m"))
            parts.append(svg.text(left - 12, top + (count - 0.5) * row + 4, f"of {count}", "ds-strong ds-e"))
            for answers in range(1, count + 1):
                parts += cell(count, answers, up)
        told = [f"{in_words(minutes_down(count, majority(count), up))} with {count} replicas" for count in (3, 4, 5)]
        table = svg.Drawing(left + most * column + 2, top + most * row + 4, tuple(parts))
        return Figure(table, alt=f"Time per year without a majority: {', '.join(told)}.", caption=caption)

    return dial(draw, "each replica is down", (0.1, 0.5, 1, 2, 5), 1, unit="% of the time", limits=(0, 100))


# Old names, kept for programs written against earlier releases.
like_one_copy = is_linearizable
