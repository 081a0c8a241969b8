"""Total-order broadcast, by a sequencer and by Lamport timestamps. Neither algorithm makes progress after a crash.

Défago, Schiper and Urbán compare these families in *Total Order Broadcast and Multicast Algorithms* (2004).
"""

from __future__ import annotations

from dataclasses import dataclass, field, replace
from typing import Self

from distlib.consistency.broadcast.protocol import Member, Post
from distlib.node import Map, Message, Send, Step


class SequencerMember(Member):
    """A member that delivers posts in the order chosen by the sequencer, the member whose name sorts first."""

    def broadcast(self, post: Post) -> Step[Self]:
        sequencer = min((self.name, *self.others))
        if self.name != sequencer:
            return self, (Send(sequencer, post),)
        numbered = replace(post, time=len(self.delivered) + 1)
        return super().broadcast(numbered)

    def on_message(self, source: str, post: Post) -> Step[Self]:
        if post.time > 0:
            return super().on_message(source, post)
        node, effects = self.broadcast(post)  # only the sequencer gets unnumbered posts
        node, more = node.advance()
        return node, (*effects, *more)

    def is_ready(self, post: Post) -> bool:
        return post.time == len(self.delivered) + 1


@dataclass(frozen=True)
class Ack(Message):
    """An acknowledgement, which promises that its sender's future posts will have timestamps greater than `time`."""

    time: int


@dataclass(frozen=True)
class LamportMember(Member):
    """A member that delivers posts in the order of their Lamport timestamps. It needs FIFO links and doesn't relay.

    `heard` holds the latest timestamp received from each other member.
    """

    clock: int = 0
    heard: Map = field(default_factory=Map)

    def broadcast(self, post: Post) -> Step[Self]:
        post = replace(post, time=self.clock + 1)
        return replace(self, clock=post.time).hold(post), self.to_others(post)

    def on_message(self, source: str, message: Post | Ack) -> Step[Self]:
        node = replace(self, heard=self.heard | {source: message.time})
        if isinstance(message, Ack):
            return node.advance()
        clock = max(self.clock, message.time) + 1
        node, effects = replace(node, clock=clock).hold(message).advance()
        return node, (*self.to_others(Ack(clock)), *effects)

    def is_ready(self, post: Post) -> bool:
        heard = [self.heard.get(other, 0) for other in self.others]
        return post == self.held[0] and all(time >= post.time for time in heard)
