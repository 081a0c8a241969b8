"""The controls of `chapters/background.ipynb`."""

from dataclasses import replace

from distlib.foundations import links
from tests.controls.mistakes import Edit, Patch, Swap, Without
from tests.controls.restarts import IgnoresNewRequest


class UnbufferedReceiver(links.Receiver):
    """Drops duplicates, but delivers the other packets as they arrive."""

    def on_packet(self, sender, number):
        _, effects = super().on_packet(sender, number)
        return (self if number in self.delivered else replace(self, delivered=(*self.delivered, number))), effects


CONTROLS = {
    "at-most-once": [
        Swap("CarefulBank", "Bank", breaks="taken once"),
        Without("CarefulBank.on_take: save", breaks="recorded if done"),
        Edit("(Save(book), acknowledge)", "(acknowledge, Save(book))", breaks="recorded if done"),
        Edit("return self, (acknowledge,)", "return self, ()", breaks="both acknowledged"),
        Swap("Customer", "OneShotCustomer", breaks="both acknowledged"),
    ],
    "five-customers": [
        IgnoresNewRequest("CarefulBank", breaks="serves again"),
        Edit("if request_id in self.book:", "if request_id in self.book[-2:]:", breaks="taken once"),
        Edit("(Save(book), acknowledge)", "(acknowledge, Save(book))", breaks="recorded if done"),
        Swap("Customer", "OneShotCustomer", breaks="all acknowledged"),
    ],
    "reliable-link": [
        Swap("Receiver", UnbufferedReceiver, breaks="once and in order"),
        Patch(links.Receiver.on_packet, "while (expected", "if (expected", breaks="all delivered"),
        Patch(links.Sender.transmit, "Packet(number)), timer", "Packet(number)),", breaks="all delivered"),
        Patch(links.Receiver.on_packet, "return self, (ack,)", "return self, ()", breaks="all acknowledged"),
    ],
    "long-link": [
        Patch(
            links.Receiver.on_packet, "number < len(self.delivered)", "len(self.buffered) > 2", breaks="all delivered"
        ),
        Swap("Receiver", UnbufferedReceiver, breaks="once and in order"),
    ],
}
