"""The controls of `chapters/core_concepts.ipynb`."""

from dataclasses import replace

from distlib.foundations import links
from tests.controls.mistakes import Edit, Patch, Swap, Without


class UnbufferedReceiver(links.Receiver):
    """Drops duplicates, but delivers the other packets as they arrive."""

    def on_packet(self, sender, number):
        _, effects = super().on_packet(sender, number)
        return (self if number in self.delivered else replace(self, delivered=(*self.delivered, number))), effects


class OneShotSender(links.Sender):
    """Never retransmits."""

    def transmit(self, number):
        return super().transmit(number)[:1]


CONTROLS = {
    "indistinguishable": [
        Edit("is_linearizable(written, bob)", "is_linearizable(bob)"),
    ],
    "ask-the-writer": [
        Swap("AskingReader", "Reader", breaks="linearizable"),
        Without("AskingReader.on_timer: set timer", breaks="both operations complete"),
    ],
    "reliable-link": [
        Swap("Receiver", UnbufferedReceiver, breaks="once and in order"),
        Swap("Sender", OneShotSender, breaks="all delivered"),
    ],
    "long-link": [
        Patch(
            links.Receiver.on_packet, "number < len(self.delivered)", "len(self.buffered) > 2", breaks="all delivered"
        ),
        Swap("Receiver", UnbufferedReceiver, breaks="once and in order"),
    ],
}
