"""The longest-chain rule, and an attacker that mines a secret branch in order to spend a coin twice.

A lottery stands in for proof of work: it awards each block to a miner with probability proportional to its hash power.

Source: Nakamoto, "Bitcoin: a peer-to-peer electronic cash system" (2008), sections 4, 5 and 11.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Self

from distlib.node import CancelTimer, Choose, Message, Node, Send, SetTimer, Step

PAYMENT = "pay the shop"
DOUBLE_SPEND = "pay the attacker"
_NEXT_BLOCK = SetTimer("block", (600, 600))


@dataclass(frozen=True)
class Found(Message):
    """The lottery tells a miner that it has found a block."""


@dataclass(frozen=True)
class Chain(Message):
    """A miner publishes its chain, starting from the fork."""

    blocks: tuple[str, ...]


@dataclass(frozen=True)
class Stop(Message):
    """The attacker ends the experiment."""


@dataclass(frozen=True)
class Lottery(Node[Message, None]):
    """Awards a block every ten minutes to a random entry of `tickets`."""

    tickets: tuple[str, ...]

    def on_start(self, saved: None) -> Step[Self]:
        return self, (_NEXT_BLOCK,)

    def on_timer(self, name: str) -> Step[Self]:
        return self, (Choose("winner", self.tickets), _NEXT_BLOCK)

    def on_choice(self, name: str, winner: str) -> Step[Self]:
        return self, (Send(winner, Found()),)

    def on_stop(self, source: str) -> Step[Self]:
        return self, (CancelTimer("block"),)


@dataclass(frozen=True)
class Miner(Node[Message, None]):
    """An honest miner, which extends the longest chain that it knows and publishes each block."""

    peers: tuple[str, ...]
    blocks: tuple[str, ...] = ()

    def on_start(self, saved: None) -> Step[Self]:
        return self, ()

    def on_found(self, lottery: str) -> Step[Self]:
        blocks = (*self.blocks, "other payments" if self.blocks else PAYMENT)
        sends = tuple(Send(peer, Chain(blocks)) for peer in self.peers)
        return replace(self, blocks=blocks), sends

    def on_chain(self, source: str, blocks: tuple[str, ...]) -> Step[Self]:
        if len(blocks) > len(self.blocks):
            return replace(self, blocks=blocks), ()
        return self, ()


@dataclass(frozen=True)
class Attacker(Node[Message, None]):
    """Starts with one secret block, and publishes its branch once it is longer and the payment has been confirmed."""

    peers: tuple[str, ...]
    confirmations: int
    give_up_deficit: int
    blocks: tuple[str, ...] = (DOUBLE_SPEND,)
    public_length: int = 0

    def on_start(self, saved: None) -> Step[Self]:
        return self.consider()

    def on_found(self, lottery: str) -> Step[Self]:
        return replace(self, blocks=(*self.blocks, "other payments")).consider()

    def on_chain(self, source: str, blocks: tuple[str, ...]) -> Step[Self]:
        return replace(self, public_length=len(blocks)).consider()

    def consider(self) -> Step[Self]:
        """Publish the secret branch, give up, or keep mining."""
        stop = Send("lottery", Stop())
        if len(self.blocks) > self.public_length >= self.confirmations:
            return self, (*(Send(peer, Chain(self.blocks)) for peer in self.peers), stop)
        if self.public_length - len(self.blocks) >= self.give_up_deficit:
            return self, (stop,)
        return self, ()
