"""Ask what two NTP exchanges say about a clock's offset."""

from __future__ import annotations

from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.consistency.timestamps.ntp import ClockSample

SCHEME = Scheme(
    10,
    {
        "(a) Both round-trip delays, without the time spent in the server": 1,
        "(a) Both estimates, with the right sign": 1,
        "(b) Both bounds and both intervals": 1,
        "(c) The intersection of the intervals": 1,
        "(d) Both one-way delays": 1,
    },
)


def draw(chance: Random) -> tuple[str, str]:
    """Ask for the offset and its bounds. The delays are asymmetric, and each exchange tightens the other's bounds."""
    offset = chance.choice([-1, 1]) * chance.randint(30, 150)
    while True:
        first, second = _exchange(chance, 200, offset), _exchange(chance, 600, offset)
        (low, high), (other_low, other_high) = _bounds(first), _bounds(second)
        is_staggered = (low - other_low) * (high - other_high) > 0
        if is_staggered and abs(first.offset - offset) >= 5 and second.offset != offset:
            break
    samples = {1: first, 2: second}
    rows = [(number, one.t1, one.t2, one.t3, one.t4) for number, one in samples.items()]
    question = (
        "A client makes two NTP exchanges with a time server. It sends its request at t₁ and receives the reply at t₄, "
        "by its own clock. The server receives the request at t₂ and replies at t₃, by the server's clock. All times "
        "are in milliseconds. The offset θ is how far the server's clock is ahead, and neither clock drifts.\n\n"
        + table(["Exchange", "t₁", "t₂", "t₃", "t₄"], rows)
        + "\n\n"
        + bullets(
            [
                "(a) For each exchange, give the round-trip delay δ and NTP's estimate of θ.",
                "(b) For each exchange, give the bound on that estimate's error, and the interval that must contain θ.",
                "(c) What is the narrowest interval that the two exchanges together guarantee?",
                f"(d) In fact, θ is {offset} ms. How long did the first exchange's request and reply each take?",
            ]
        )
    )
    lines = [
        f"(a) Exchange {number} has δ = ({one.t4} - {one.t1}) - ({one.t3} - {one.t2}) = **{one.delay} ms**, and the "
        f"estimate (({one.t2} - {one.t1}) + ({one.t3} - {one.t4})) / 2 = **{one.offset:g} ms**."
        for number, one in samples.items()
    ]
    lines += [
        f"(b) Exchange {number} is off by at most δ / 2 = **{one.delay / 2:g} ms**, so "
        f"**{_bounds(one)[0]} ≤ θ ≤ {_bounds(one)[1]}**."
        for number, one in samples.items()
    ]
    lines += [
        f"(c) Both intervals contain θ, so **{max(low, other_low)} ≤ θ ≤ {min(high, other_high)}**.",
        f"(d) The request took (t₂ - t₁) - θ = **{high - offset} ms**, and the reply took θ - (t₃ - t₄) = "
        f"**{offset - low} ms**. The estimate was off by half of their difference.",
    ]
    return question, f"No message arrives before it is sent, so t₃ - t₄ ≤ θ ≤ t₂ - t₁.\n\n{bullets(lines)}"


def _exchange(chance: Random, earliest_ms: int, offset_ms: int) -> ClockSample:
    """Return an exchange whose one-way delays are even, so that its estimate is a whole number."""
    request_ms, reply_ms = chance.choices(range(4, 61, 2), k=2)
    t1 = earliest_ms + chance.randrange(100)
    t2 = t1 + request_ms + offset_ms
    t3 = t2 + chance.randint(2, 9)
    return ClockSample(t1, t2, t3, t3 - offset_ms + reply_ms)


def _bounds(sample: ClockSample) -> tuple[float, float]:
    return sample.t3 - sample.t4, sample.t2 - sample.t1
