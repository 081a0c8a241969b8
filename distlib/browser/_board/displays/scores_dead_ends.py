"""Why the first round of a football score puzzle can no longer be won."""

from __future__ import annotations

from distlib.browser._board.displays.scores_story import node_of
from distlib.node import World

_NO_MORE_LEASES = "The score is up, so the scoreboard won’t grant another lease."


def no_lockout(world: World) -> str:
    """Return why Bob can no longer be locked out."""
    if node_of("r2", world).state == "served":
        return "Bob has seen the score, and you can’t take that back."
    return "The score is up, so Bob only has to keep asking." if node_of("cache", world).pages else ""


def no_stampede(world: World) -> str:
    """Return why the reporter can no longer get two calls at a time."""
    return _NO_MORE_LEASES if node_of("cache", world).pages else ""


def no_second_request(world: World) -> str:
    """Return why Bob can no longer be told to wait for his own lease."""
    if node_of("cache", world).pages:
        return _NO_MORE_LEASES
    return "Bob has the score, so he won’t ask again." if node_of("r2", world).state == "served" else ""
