"""Mistakes for goals that clients could meet before the first crash, and which would then test no recovery."""

from dataclasses import dataclass, replace

from tests.controls.mistakes import Mistake, Swap, class_named


def ignores_after_restart(correct, request, *, breaks):
    """Return the mistake in which a node that has recovered from its disk ignores the messages named `request`."""

    @dataclass(frozen=True)
    class DeafAfterRestart(correct):
        is_deaf: bool = False

        def on_start(self, saved):
            node, effects = super().on_start(saved)
            return replace(node, is_deaf=saved is not None), effects

        def on_message(self, sender, message):
            if self.is_deaf and type(message).__name__ == request:
                return self, ()
            return super().on_message(sender, message)

    return Swap(correct.__name__, DeafAfterRestart, breaks=breaks)


@dataclass(frozen=True)
class IgnoresNewRequest(Mistake):
    """The nodes of the class named `server` finish the workload, but drop the request that follows the faults.

    They recognize it by `marker`, which occurs in the sender's name or in the printed message.
    """

    server: str
    marker: str = "latecomer"

    def __str__(self):
        return f"{self.server} ignores {self.marker}"

    def in_nodes(self, nodes, namespace):
        correct, marker = class_named(self.server, nodes), self.marker

        class Ignoring(correct):
            def on_message(self, sender, message):
                return (self, ()) if marker in f"{sender} {message!r}" else super().on_message(sender, message)

        return {correct: Ignoring}
