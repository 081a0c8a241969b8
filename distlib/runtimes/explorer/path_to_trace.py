"""Convert a path through the state space into a trace of events.

The search stores only states. To recover the events, we find the move that leads from each state to the next, express
it as a :class:`Choice`, and replay the choices with :mod:`distlib.runtimes.manual_run`. The result has the same format
as a simulation's trace, so the same code can draw both.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise
from typing import Any

from distlib.runtimes._effects import UNCOUNTED
from distlib.runtimes.choices import Choice
from distlib.runtimes.equality import same
from distlib.runtimes.explorer.state_space import Move, Space
from distlib.runtimes.explorer.transitions import Reading, Result, _Pick
from distlib.runtimes.manual_run import Play
from distlib.runtimes.trace import Kind, Trace


def replay(space: Space, path: Sequence[int], after_loss: Sequence[int] = ()) -> Trace:
    """Return the trace of a path that begins in an initial state. The time of an event is the number of its step.

    Nodes boot at time 0. If `after_loss` is given, all messages in flight are then lost and that path is followed.
    """
    play = _boot(space, path[0])
    _follow(play, space, path)
    if after_loss:
        play.lose_all()
        _follow(play, space, after_loss)
    return play.trace


def _boot(space: Space, state: int) -> Play:
    """Return a manual run that is in the given initial state."""
    boots = space.initial()[state]
    chosen = [choice_of(space, 0, move) for move in boots]
    stalled = [space.names[move.node] for move in boots if _stalls(move)]
    play = Play(space.initial_nodes, messages=space.network, start=space.rules.start, boots=chosen, _stalled=stalled)
    for move in boots:
        _end(play, space, move)
    return play


def _stalls(move: Move) -> bool:
    return move.reaction is not None and move.reaction.local.is_stalled


def choice_of(space: Space, state: int, move: Move) -> Choice:
    """Express a move from `state` as a choice that a manual run can replay."""
    subject, source = move.subject, None
    if move.event is Kind.START:
        subject = space.local(move.node, state).saved
    elif isinstance(subject, int) and move.event in (Kind.DELIVER, Kind.LOSE):
        number, _, subject = space.messages[subject]
        source = space.names[number]
    effects = None
    readings: tuple[float, ...] = ()
    picks: tuple[Any, ...] = ()
    if move.reaction is not None:
        happenings = move.reaction.script.happenings
        readings = tuple(each.reading_seconds for each in happenings if isinstance(each, Reading))
        done = happenings[: move.reaction.applied]
        picks = tuple(each.option for each in done if isinstance(each, _Pick))
        if move.reaction.crashed or _stalls(move):
            effects = sum(not isinstance(each, (*UNCOUNTED, Result)) for each in done)
    return Choice(move.event, space.names[move.node], subject, source, effects, readings).picking(*picks)


def _follow(play: Play, space: Space, path: Sequence[int]) -> None:
    """Replay the moves between consecutive states of a path."""
    for state, following in pairwise(path):
        _take(play, space, state, space.step(state, following))


def _take(play: Play, space: Space, state: int, move: Move) -> None:
    if _stalls(move):
        play._stalled.add(space.names[move.node])
    choice = choice_of(space, state, move)
    if move.event is Kind.LOSE and space.rules._loses_anywhere:  # A choice can't say which of two duplicates is lost.
        link = choice.source, choice.node
        before = [number for number, each in play._flying.items() if each[:2] == link]
        after = [each for each in space.in_flight(space.apply(state, move)) if each[:2] == link]
        remainders = {lost: [play._flying[each] for each in before if each != lost] for lost in before}
        lost = next(lost for lost in before if all(map(same, remainders[lost], after)))
        play._carry(choice, play._nodes[choice.node], lost)
    else:
        play.take(choice)
    _end(play, space, move)


def _end(play: Play, space: Space, move: Move) -> None:
    """Crash the node if the move requires it and the replay hasn't, as happens when only uncounted effects remain."""
    if move.reaction is not None and move.reaction.crashed:
        play.crash(space.names[move.node])
