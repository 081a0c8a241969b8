"""The blueprint for "one yes": what the ringmaster and an acrobat each do when a message is overdue."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass
from functools import partial
from typing import Any

from distlib.browser._board.changes.one_yes import Ringmaster, RollCall
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.displays.banks import TRANSFER, tpc
from distlib.browser._board.displays.circus import ACROBATS
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import SetTimer
from distlib.puzzles import tpc as chapter

_GUESS = "guess"
_GUESSES = {"leave": tpc.ABORTED, "swing": tpc.COMMITTED}


@dataclass(frozen=True)
class _GuessingAcrobat(tpc.Bank):  # type: ignore[misc]
    """A participant that decides on its own if it times out after voting yes."""

    guess: str = tpc.ABORTED

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        node, effects = super().on_prepare(coordinator, transfer, amount)
        return node, effects if transfer in self.log else (*effects, SetTimer(_GUESS, self.timeout))

    def on_timer(self, timer: str) -> Any:
        return self.settle(TRANSFER, self.guess) if timer == _GUESS else super().on_timer(timer)


class _Timeouts(RollCall):
    """Shows any of the designs."""

    def timer(self, name: str, timer: Hashable) -> str:
        return "Time out" if timer == _GUESS else super().timer(name, timer)


_LOLA_VOTES, _HUGO_VOTES = (f"deliver coordinator>{name} Prepare" for name in ACROBATS)
_LOLAS_YES, _HUGOS_YES = (f"deliver {name}>coordinator Vote" for name in ACROBATS)
_TIMEOUT = "timer coordinator"
_BOTH_ARE_READY = tuple(map(Move, (_LOLA_VOTES, _HUGO_VOTES, _LOLAS_YES)))
_ONE_TICK = "Both have called “Ready!” The ringmaster has heard Lola, and Hugo’s call is in flight."
_HUGO_MISSES_GO = (
    *_BOTH_ARE_READY,
    Move(_HUGOS_YES, "Two ticks, so the ringmaster shouts “Go!”"),
    Move("lose coordinator>p2 Decision", "The engineer loses Hugo’s “Go!”"),
    Move("deliver coordinator>p1 Decision", "Lola swings out and hangs on. After all, Hugo has promised."),
)

_STORIES: dict[str, dict[str, Any]] = {
    "commit": {
        "so_far": "Lola has called “Ready!”, and has told Hugo to hurry up.",
        "script": (
            Move(_LOLA_VOTES),
            Move(f"timer p1 {TRANSFER}"),
            Move("deliver p1>p2 Ask", "The engineer copies your trick. Hugo is rushed before he’s ready, and quits."),
            Move(_LOLAS_YES, "The ringmaster ticks Lola’s name, and waits for Hugo."),
            Move(_TIMEOUT, "Hugo hasn’t objected, so the ringmaster shouts “Go!”"),
        ),
        "why": "Silence isn’t a promise. An acrobat who has gone home is just as quiet as one who has no objection.",
        "last_word": "Not one complaint from Hugo. He was on the bus.",
    },
    "leave": {
        "so_far": _ONE_TICK,
        "script": (
            *_HUGO_MISSES_GO,
            Move(f"timer p2 {_GUESS}", "Hugo has heard nothing, so he plays safe and leaves."),
        ),
        "why": (
            "Going home is safe only until you call “Ready!” After that, the ringmaster may have shouted “Go!” "
            "without your hearing it."
        ),
        "last_word": "Hugo was perfectly safe. You never asked about Lola.",
    },
    "swing": {
        "so_far": _ONE_TICK,
        "script": (
            *_BOTH_ARE_READY,
            Move(_TIMEOUT, "The engineer delays Hugo’s call until the ringmaster shouts “It’s off”."),
            Move("deliver coordinator>p2 Decision", "Hugo goes home, as ordered."),
            Move("lose coordinator>p1 Decision", "The engineer loses Lola’s “It’s off”."),
            Move(f"timer p1 {_GUESS}", "Lola has heard nothing, so she keeps her promise and swings."),
        ),
        "why": "Both were ready, but the ringmaster had called it off. A lost “It’s off” sounds just like a lost “Go!”",
        "last_word": "The show must go on. And, in this case, down.",
    },
    "stay": {
        "so_far": _ONE_TICK,
        "script": (
            *_HUGO_MISSES_GO,
            Move(f"timer p2 {TRANSFER}", "Hugo has heard nothing. He stays on his ladder, and calls to Lola."),
            Move("deliver p2>p1 Ask", "Lola has heard the order, and passes it on."),
            Move("deliver p1>p2 Decision", "“Go!” at last. Hugo swings out and catches her."),
        ),
        "why": (
            "The ringmaster may give up, because he has promised nothing yet. An acrobat who has called “Ready!” must "
            "wait for the order, which may be “Go!” or “It’s off”. That’s two-phase commit."
        ),
        "last_word": "It holds! Now, what do I do with 900 litres of custard?",
    },
}
"""The engineer's attacks, keyed by the option that each exploits. The attack on "stay" fails."""


def _draft(silence: str, doubt: str) -> Draft:
    acrobat = partial(_GuessingAcrobat, guess=_GUESSES[doubt]) if doubt in _GUESSES else tpc.Bank
    nodes = chapter.banks(2, coordinator=partial(Ringmaster, silence=silence), bank=acrobat)
    story = _STORIES[doubt if silence == "abort" else silence]
    script = (Move(REQUEST), *story["script"])
    return Draft(display=_Timeouts(), arguments={"nodes": nodes}, **{**story, "script": script})


BLUEPRINTS = {
    "one yes": Blueprint(
        goal="Keep everybody out of the custard.",
        premise="Two ticks mean “Go!”, and the ringmaster’s first order is now final. But any message may be lost.",
        decisions=(
            Decision(
                "silence",
                "What if the ringmaster gets no answer?",
                (
                    Option("commit", "He shouts “Go!”", "Anybody with an objection has had time to say so.", "thumb"),
                    Option("abort", "He shouts “It’s off”", "Even though both acrobats may be ready.", "ban"),
                ),
            ),
            Decision(
                "doubt",
                "What if a ready acrobat gets no order?",
                (
                    Option("leave", "The acrobat goes home", "Nobody ever fell off a bus stop.", "suitcase"),
                    Option(
                        "stay", "The acrobat stays up there", "And calls “Hurry up!”, all night if need be.", "ladder"
                    ),
                    Option("swing", "The acrobat swings out", "“Ready!” was a promise, after all.", "trapeze"),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
