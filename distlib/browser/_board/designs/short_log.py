"""The blueprint for a travel agent that saves no aborts: how it retries, and how it answers a request for news."""

from __future__ import annotations

from functools import partial

from distlib.browser._board.changes.script import Move
from distlib.browser._board.changes.short_log import NoRecord, Numbered, agency
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening
from distlib.browser._board.displays.banks import tpc
from distlib.browser._board.displays.trip import AGENT, AIRLINE, COMPANIES, HOTEL, bookings, is_booked, paid_for
from distlib.node import World
from distlib.runtimes.trace import Kind


def _paid_at_most_once(world: World) -> bool:
    """Check that the agent commits at most one booking for Alice's trip."""
    return len(paid_for(world)) <= 1


def _no_room_on_hold(world: World) -> bool:
    """Check that the hotel has settled every booking."""
    return tpc.IN_DOUBT not in bookings(HOTEL, world).values()


def _is_stranded(world: World) -> bool:
    return any(isinstance(message, NoRecord) and target == HOTEL for _, target, message in world.in_flight)


class _Design(Numbered):
    """Shows any of the designs."""

    def explain(self, step: Happening) -> str:
        if step.kind is Kind.START:
            return "It finds no record of #1."
        if step.kind is Kind.TIMER and step.name == HOTEL:
            return "It promised the room, so it can’t let go until the agent says so."
        if isinstance(step.subject, tpc.Ask):
            return "It has no record of #1, so it says “No idea”, however often the hotel asks."
        return super().explain(step)

    def is_over(self, world: World) -> bool:
        return super().is_over(world) or (is_booked(world) and _no_room_on_hold(world))

    def harm(self, world: World) -> str:
        return "An empty room, held forever" if _is_stranded(world) else super().harm(world)

    def verdict(self, world: World) -> str:
        return "Room #1 will never be booked or cancelled." if _is_stranded(world) else super().verdict(world)


def _down(company: str, kind: str, number: int, note: str = "") -> Move:
    """Return the move that delivers a message from the agent to a company."""
    return Move(f"deliver {AGENT}>{company} {kind}(transfer t{number}", note)


def _up(company: str, kind: str, number: int, note: str = "") -> Move:
    """Return the move that delivers a message from a company to the agent."""
    return Move(f"deliver {company}>{AGENT} {kind}(transfer t{number}", note)


_ONE_VOTE_SHORT = (
    Move("deliver customer"),
    *(_down(name, "Prepare", 1) for name in COMPANIES),
    _up(AIRLINE, "Vote", 1),
)
_TIMEOUT, _QUESTION = Move(f"timer {AGENT}"), Move(f"timer {HOTEL} t1")
_SECOND_SEAT = _down(AIRLINE, "Prepare", 2), _up(AIRLINE, "Vote", 2)
_SO_FAR = "The airline has said yes to request #1. The hotel’s yes is still in flight."


def _draft(retry: str, answer: str) -> Draft:
    arguments = {
        "nodes": agency(retry=retry, answer=answer),
        "always": {"all or nothing": tpc.all_or_nothing, "one holiday": _paid_at_most_once},
        "eventually_possible": {"no room on hold": _no_room_on_hold},
        "repair": True,
    }
    draft = partial(Draft, display=_Design(), arguments=arguments, so_far=_SO_FAR)
    if retry == "same":
        return draft(
            script=(
                *_ONE_VOTE_SHORT,
                _TIMEOUT._replace(note="It cancels #1, and asks both companies again, reusing #1."),
                _down(HOTEL, "Decision", 1),
                _down(AIRLINE, "Prepare", 1, "It hasn’t heard “Cancel”, so it says yes again."),
                _up(AIRLINE, "Vote", 1),
                _up(HOTEL, "Vote", 1, "This yes is from before the cancellation, but it says #1, so the agent books."),
            ),
            why=(
                "The hotel’s old yes said #1, and so did the retry. The agent counted that yes, and booked a room "
                "that the hotel had resold. How could it tell the two attempts apart?"
            ),
            last_word="Same number, same yes, same bench.",
        )
    if retry == "open":
        return draft(
            so_far="The hotel’s yes to #1 was slow, so the agent also sent #2. The airline has said yes to both.",
            script=(
                *_ONE_VOTE_SHORT,
                _TIMEOUT,
                *_SECOND_SEAT,
                _up(HOTEL, "Vote", 1, "The slow yes arrives. Request #1 is still open, so the agent books it."),
                *(_down(name, "Decision", 1) for name in COMPANIES),
                _down(HOTEL, "Prepare", 2, "Room #1 is no longer on hold, so the hotel offers another."),
                _up(HOTEL, "Vote", 2),
            ),
            why="As in round 2, the agent sent #2 without cancelling #1. The slow yes arrived, so both were booked.",
            last_word="One holiday for Alice, and one for me. Thank you.",
        )
    if answer == "unknown":
        return draft(
            script=(*_ONE_VOTE_SHORT, Move(f"crash {AGENT}", "The crash erases #1, which was only in memory.")),
            why=(
                "The hotel has promised the room, so it must hold it until it hears “Book it” or “Cancel”. After the "
                "crash, the agent will never say either. It saves every booking, so what does a missing record prove?"
            ),
            last_word="You can check in any time you like, but room #1 can never leave.",
        )
    cancelled = (*_ONE_VOTE_SHORT, _TIMEOUT, _down(AIRLINE, "Decision", 1), Move(f"lose {AGENT}>{HOTEL} Decision"))
    question = _QUESTION._replace(note="It’s still holding a room for #1, so it asks.")
    so_far = "The agent has cancelled #1, forgotten it, and started #2. Its “Cancel” to the hotel was lost."
    if answer == "commit":
        return draft(
            so_far=so_far,
            script=(
                *cancelled,
                question,
                _up(HOTEL, "Ask", 1, "It has no record of #1, so it answers “Book it”."),
                Move(f"deliver {AGENT}>{HOTEL} Decision(transfer t1, state committed", "It books the room."),
            ),
            why=(
                "The agent told the airline “Cancel”, forgot #1, and then told the hotel “Book it”. It saves every "
                "booking, so what must have happened to a request that isn’t on disk?"
            ),
            last_word="I tried optimism in round 3. Alice is still swimming.",
        )
    return draft(
        so_far=so_far,
        script=(
            *cancelled,
            *_SECOND_SEAT,
            _up(HOTEL, "Vote", 1, "The engineer tries the hotel’s old yes. It says #1, so it doesn’t count for #2."),
            question,
            _up(HOTEL, "Ask", 1, "Every booking is on disk, and #1 isn’t there. The answer is “Cancel”."),
            _down(HOTEL, "Decision", 1, "It lets room #1 go."),
            _down(HOTEL, "Prepare", 2),
            _up(HOTEL, "Vote", 2, "Request #2 has both yeses, so the agent saves the booking."),
            *(_down(name, "Decision", 2) for name in COMPANIES),
        ),
        why=(
            "The retry had a new number, so #1’s old yes couldn’t count. The agent saves every booking, so a request "
            "that it has forgotten can’t have been booked. Answering “Cancel” is therefore safe, and is called "
            "presumed abort."
        ),
        last_word="So I can forget cancellations, as long as I save my counter. I need a holiday.",
    )


BLUEPRINTS = {
    "a short log": Blueprint(
        goal="Book Alice one whole holiday, and leave no room on hold.",
        premise="Back to round 1’s log: the agent saves every booking, but forgets cancelled or unfinished requests.",
        decisions=(
            Decision(
                "retry",
                "Request #1 times out. How does the agent retry?",
                (
                    Option("same", "Cancel #1, and retry as #1", "It’s the same trip, so it keeps its number.", "undo"),
                    Option("new", "Cancel #1, and retry as #2", "A counter on disk supplies new numbers.", "ticket"),
                    Option("open", "Keep #1 open, and add #2", "A slow yes never goes to waste.", "timer"),
                ),
            ),
            Decision(
                "answer",
                "The hotel asks about a request that the agent has forgotten. What’s the answer?",
                (
                    Option("unknown", "No record? Say “No idea”", "An honest agent never guesses.", "question"),
                    Option("commit", "No record? Say “Book it”", "Alice never loses her room.", "check"),
                    Option("abort", "No record? Say “Cancel”", "The hotel can sell the room again.", "ban"),
                ),
            ),
        ),
        draft=_draft,
        is_done=is_booked,
    )
}
