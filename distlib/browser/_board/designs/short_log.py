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
    second_vote = (*(_down(name, "Prepare", 2) for name in COMPANIES), _up(AIRLINE, "Vote", 2))
    if retry == "open":
        return draft(
            so_far="The hotel’s yes to #1 was slow, so the agent tried again. Both have now said yes to #2.",
            script=(
                *_ONE_VOTE_SHORT,
                _TIMEOUT,
                *second_vote,
                _up(HOTEL, "Vote", 2, "Request #2 has both yeses, so it books the trip and charges Alice."),
                *(_down(name, "Decision", 2) for name in COMPANIES),
                _up(HOTEL, "Vote", 1),
            ),
            why="As in round 2, the agent sent #2 without cancelling #1. The slow yes arrived, so both were booked.",
            last_word="One holiday for Alice, and one for me. Thank you.",
        )
    if answer == "unknown":
        return draft(
            script=(*_ONE_VOTE_SHORT, Move(f"crash {AGENT}", "The crash erases #1, which was only in memory.")),
            why=(
                "The hotel has promised the room, so it must hold it until it hears “Book it” or “Cancel”. After the "
                "crash, the agent will never say either. If a trip isn’t on disk, what does that prove?"
            ),
            last_word="You can check in any time you like, but room #1 can never leave.",
        )
    cancelled = (*_ONE_VOTE_SHORT, _TIMEOUT, _down(AIRLINE, "Decision", 1), Move(f"lose {AGENT}>{HOTEL} Decision"))
    forgotten = (
        Move(f"crash {AGENT}", "The crash makes it forget that it cancelled #1."),
        Move(f"start {AGENT}"),
        _QUESTION._replace(note="It’s still holding a room for #1, so it asks."),
    )
    so_far = "The agent timed out, cancelled #1 and started #2. Its “Cancel” to the hotel was lost."
    if answer == "commit":
        return draft(
            so_far=so_far,
            script=(
                *cancelled,
                *forgotten,
                _up(HOTEL, "Ask", 1, "It has no record of #1, so it answers “Book it”."),
                Move(f"deliver {AGENT}>{HOTEL} Decision(transfer t1, state committed", "It books the room."),
            ),
            why="The agent told the airline “Cancel”, forgot, and told the hotel “Book it”. Which trips can it forget?",
            last_word="I tried optimism in round 3. Alice is still swimming.",
        )
    return draft(
        so_far=so_far,
        script=(
            *cancelled,
            *second_vote,
            _up(HOTEL, "Vote", 1, "The engineer tries the old yes. It’s for the cancelled #1, so it doesn’t count."),
            _up(HOTEL, "Vote", 2),
            *(_down(name, "Decision", 2) for name in COMPANIES),
            *forgotten,
            _up(HOTEL, "Ask", 1, "Request #1 isn’t on disk, so it was never booked. The answer is “Cancel”."),
            _down(HOTEL, "Decision", 1, "It resells the spare room, and Alice has exactly one holiday."),
        ),
        why=(
            "Cancelling #1 prevents a double booking. The retry is then a new attempt, so it needs a new number, or "
            "#1’s old yes would count. A forgotten request is never booked, so no record means “Cancel”: presumed "
            "abort."
        ),
        last_word="So I can forget cancellations if I never reuse a number. I need a holiday.",
    )


BLUEPRINTS = {
    "a short log": Blueprint(
        goal="Book Alice one whole holiday, and leave no room on hold.",
        premise="A crash makes the agent forget unbooked trips. It never forgets which numbers it has used.",
        decisions=(
            Decision(
                "retry",
                "Request #1 times out. How does the agent retry?",
                (
                    Option("same", "Cancel #1, and retry as #1", "It’s the same trip, so it keeps its number.", "undo"),
                    Option("new", "Cancel #1, and retry as #2", "A new attempt, so it gets a new number.", "ticket"),
                    Option("open", "Keep #1 open, and add #2", "A slow yes never goes to waste.", "timer"),
                ),
            ),
            Decision(
                "answer",
                "The hotel asks about a trip that the agent has forgotten. What’s the answer?",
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
