"""Ask when causal broadcast delivers each message in a hold-back queue."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from itertools import pairwise
from random import Random

from book.question_bank.markdown import bullets, table
from book.question_bank.marking import Scheme
from distlib.consistency.broadcast.protocol import CausalMember, FifoMember, Member, Post
from distlib.node import Map

SENDERS = ("Ann", "Bob", "Cat")
SCHEME = Scheme(
    10,
    {
        "(a) The messages in the queue after each arrival": 1,
        "(a) When and in which order the held messages are delivered, or one mark if two are swapped": 2,
        "(a) D after each arrival, counting deliveries and not arrivals": 1,
        "(b) The order under FIFO broadcast": 1,
    },
)


def draw(chance: Random) -> tuple[str, str]:
    """Ask for the deliveries. The arrival, FIFO and causal orders all differ, and a message overtakes the queue."""
    while True:
        posts = _random_arrivals(chance)
        states = _states(CausalMember("Dan", SENDERS), posts)
        fifo_order = _states(FifoMember("Dan", SENDERS), posts)[-1].texts()
        orders = {tuple(post.text for post in posts), fifo_order, states[-1].texts()}
        overtakes = any(before.held and before.held == after.held for before, after in pairwise(states))
        if len(orders) == 3 and overtakes:
            break
    question = (
        "Ann, Bob and Cat use causal broadcast, and Dan only listens. A message's vector V counts the broadcasts that "
        "its sender had delivered, including the message itself, and Dan's vector D counts those that he has "
        "delivered. Both list the senders in the order Ann, Bob, Cat. Dan starts with D = (0, 0, 0), and the messages "
        "reach him from top to bottom. If several are ready, he first delivers the one whose sender is first in the "
        "alphabet, and then checks his hold-back queue again.\n\n"
        + table(["Message", "Sender", "V"], [(post.text, post.sender, _vector(post)) for post in posts])
        + "\n\n"
        + bullets(
            [
                "(a) After each arrival, what does Dan deliver, what is D, and what remains in his queue?",
                "(b) In which order would he deliver the messages under FIFO broadcast, with the sender's own entry "
                "of V as the sequence number?",
            ]
        )
    )
    rows = [
        (
            post.text,
            ", ".join(after.texts()[len(before.delivered) :]) or "nothing",
            tuple(map(after.count, SENDERS)),
            _waiting(after.held),
        )
        for post, (before, after) in zip(posts, pairwise(states), strict=True)
    ]
    return question, (
        "(a) A message from j is ready when V[j] = D[j] + 1, and V[k] ≤ D[k] for every other k. Dan delivers "
        f"**{', '.join(states[-1].texts())}**.\n\n{table(['Arrival', 'Delivered', 'D', 'Queue'], rows)}\n\n"
        f"(b) FIFO broadcast checks only the first condition, and delivers **{', '.join(fifo_order)}**."
    )


def _random_arrivals(chance: Random) -> list[Post]:
    """Return two broadcasts by each sender, shuffled. They are named in the order of arrival, which reveals nothing."""
    delivered = {sender: dict.fromkeys(SENDERS, 0) for sender in SENDERS}
    sent: list[tuple[str, Map]] = []
    for sender in chance.sample(SENDERS * 2, 6):
        if sent and chance.random() < 0.7:  # The sender first delivers an earlier message, and all that precede it.
            _, earlier = chance.choice(sent)
            delivered[sender] = {name: max(count, earlier[name]) for name, count in delivered[sender].items()}
        delivered[sender][sender] += 1
        sent.append((sender, Map(delivered[sender])))
    chance.shuffle(sent)
    return [Post(sender, text, vector) for text, (sender, vector) in zip("uvwxyz", sent, strict=True)]


def _states(member: Member, posts: Sequence[Post]) -> list[Member]:
    """Return the member's state at the start, and after each arrival."""
    states = [member]
    for post in posts:
        states.append(states[-1].on_message(post.sender, post)[0])
    return states


def _vector(post: Post) -> tuple[int, ...]:
    return tuple(post.vector[name] for name in SENDERS)


def _waiting(held: Iterable[Post]) -> str:
    """Describe a queue, with the smallest D at which each message is ready."""
    needs = {post.text: tuple(post.vector[name] - (name == post.sender) for name in SENDERS) for post in held}
    return "; ".join(f"{text} waits for D ≥ {needs[text]}" for text in sorted(needs)) or "empty"
