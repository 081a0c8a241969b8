"""The blueprint for "one yes": which votes the ringmaster needs, and what he does when one of them is overdue."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial
from typing import Any

from distlib.browser._board.changes.one_yes import Ringmaster, RollCall
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Entry, Label, Stake
from distlib.browser._board.displays.banks import state_of, tpc
from distlib.browser._board.displays.circus import ACROBATS, HUGO, LOLA, RINGMASTER
from distlib.browser._board.displays.payments import REQUEST
from distlib.node import World
from distlib.puzzles import tpc as chapter


class _OneVoteAcrobat(tpc.Bank):  # type: ignore[misc]
    """A participant that ignores a duplicate `Prepare`, so that it never sends a second vote."""

    def on_prepare(self, coordinator: str, transfer: str, amount: int) -> Any:
        return (self, ()) if transfer in self.log else super().on_prepare(coordinator, transfer, amount)


_RESCUED = {RINGMASTER: "stopped it in time", LOLA: "saved by your rule", HUGO: "off the hook"}
"""Each performer's status once they have all aborted."""
_CELEBRATIONS = {LOLA: Entry("Taking a bow", shade=2, symbol="star"), HUGO: Entry("More tea", shade=2, symbol="cup")}


def _is_rescued(world: World) -> bool:
    """Return whether the ringmaster and both acrobats have aborted."""
    return all(state_of(name, world) == tpc.ABORTED for name in _RESCUED)


class _Votes(RollCall):
    """Shows any of the designs."""

    def status(self, name: str, world: World) -> Label:
        return Label(_RESCUED[name], "good") if name in _RESCUED and _is_rescued(world) else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        return [_CELEBRATIONS[name]] if name in ACROBATS and _is_rescued(world) else super().entries(name, world)

    def stake(self, world: World) -> Stake:
        return Stake("Hugo quit, and this time Lola didn’t fall.") if _is_rescued(world) else super().stake(world)


_LOLA_VOTES, _HUGO_VOTES = (f"deliver coordinator>{name} Prepare" for name in ACROBATS)
_LOLAS_YES, _HUGOS_YES = (f"deliver {name}>coordinator Vote" for name in ACROBATS)
_TIMEOUT = "timer coordinator"
_HUGO_QUITS = (
    Move(_LOLA_VOTES),
    Move("timer p1"),
    Move("deliver p1>p2 Ask", "The engineer copies your trick. Hugo hears “Hurry up!” before he’s ready, and quits."),
)
_HURRIED = "Lola has called “Ready!”, and has told Hugo to hurry up."

_STORIES: dict[str, dict[str, Any]] = {
    "star": {
        "so_far": _HURRIED,
        "script": (*_HUGO_QUITS, Move(_LOLAS_YES, "The star is ready, so he shouts “Go!”")),
        "why": "Lola was ready, but she can’t promise for Hugo. The catch takes two, whoever is on the poster.",
        "last_word": "She’s certainly the star now. Nobody is looking at anything else.",
    },
    "two": {
        "so_far": _HURRIED,
        "script": (
            *_HUGO_QUITS,
            Move(_LOLAS_YES, "That’s one “Ready!”"),
            Move(_LOLAS_YES, "The engineer duplicates the message. That makes two, so he shouts “Go!”"),
        ),
        "why": (
            "Lola called only once, but the network delivered her call twice. The ringmaster counted to two without "
            "hearing from Hugo."
        ),
        "last_word": "One acrobat, one “Ready!”, and a lovely echo in this tent.",
    },
    "commit": {
        "so_far": _HURRIED,
        "script": (
            *_HUGO_QUITS,
            Move(_LOLAS_YES, "He ticks off Lola, and waits for Hugo."),
            Move(_TIMEOUT, "Hugo hasn’t objected, so the ringmaster shouts “Go!”"),
        ),
        "why": "Silence isn’t a promise. An acrobat who has gone home is just as quiet as one who has no objection.",
        "last_word": "Not one complaint from Hugo. He was on the bus.",
    },
    "reopen": {
        "so_far": "Both have called “Ready!” The ringmaster has heard Hugo, and Lola’s call is still in flight.",
        "script": (
            *map(Move, (_LOLA_VOTES, _HUGO_VOTES, _HUGOS_YES)),
            Move(_TIMEOUT, "The engineer delays Lola’s call until the ringmaster gives up and calls off the act."),
            Move("deliver coordinator>p2 Decision"),
            Move(_LOLAS_YES, "Here comes the late “Ready!” Both are ticked off, so he shouts “Go!” after all."),
        ),
        "why": (
            "Both were ready, but Hugo had already gone home when the ringmaster changed his mind. People act on "
            "“It’s off” just as they do on “Go!”"
        ),
        "last_word": "Better late than never, I always say. Lola doesn’t.",
    },
    "abort": {
        "so_far": _HURRIED,
        "script": (
            *_HUGO_QUITS,
            Move(_LOLAS_YES, "One “Ready!” used to be enough. Now it only ticks off Lola."),
            Move(_LOLAS_YES, "The engineer resends it, but Lola already has her tick."),
            Move(_TIMEOUT, "Hugo is still silent, so the ringmaster calls off the act for good."),
            Move("deliver coordinator>p1 Decision", "Lola climbs down, perfectly dry, and the crowd cheers."),
        ),
        "why": (
            "This is two-phase commit, and the ringmaster is its coordinator. It commits (“Go!”) only if every "
            "vote is yes, and aborts (“It’s off”) after a no or a timeout. Either decision is final."
        ),
        "last_word": "It holds! Now, what do I do with 900 litres of custard?",
    },
}
"""The engineer's attacks, keyed by the option that each exploits. The attack on "abort" fails."""


def _draft(needs: str, silence: str) -> Draft:
    coordinator = partial(Ringmaster, needs=needs, silence=silence)
    nodes = chapter.banks(2, coordinator=coordinator, bank=_OneVoteAcrobat if needs == "two" else tpc.Bank)
    story = _STORIES[silence if needs == "each" else needs]
    script = (Move(REQUEST), *story["script"])
    return Draft(display=_Votes(), arguments={"nodes": nodes}, **{**story, "script": script})


BLUEPRINTS = {
    "one yes": Blueprint(
        goal="Keep everybody out of the custard, even if an acrobat quits.",
        premise="An acrobat may quit before calling “Ready!”, and any message may be late, lost or duplicated.",
        decisions=(
            Decision(
                "needs",
                "When does the ringmaster shout “Go!”?",
                (
                    Option(
                        "two",
                        "After the second “Ready!”",
                        "Each acrobat now calls only once, so two calls mean two acrobats.",
                        "thumb",
                    ),
                    Option(
                        "each",
                        "After two different voices",
                        "He ticks off each acrobat who calls “Ready!”",
                        "check",
                    ),
                    Option(
                        "star",
                        "Once Lola is ready",
                        "She’s the star and has the harder part, so her call decides.",
                        "star",
                    ),
                ),
            ),
            Decision(
                "silence",
                "What if an answer doesn’t arrive?",
                (
                    Option(
                        "abort",
                        "Time out, and call it off for good",
                        "The act is off, even if a “Ready!” turns up a moment later.",
                        "ban",
                    ),
                    Option(
                        "reopen",
                        "Time out, but keep listening",
                        "He calls it off, but goes ahead if the missing “Ready!” turns up.",
                        "undo",
                    ),
                    Option(
                        "commit",
                        "Time out, and go ahead",
                        "Anybody with an objection has had plenty of time to say so.",
                        "trapeze",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=tpc.all_committed,
    )
}
