"""A path through a state space, told as what happened: events with causes.

The search keeps states only. A path is replayed by looking, at each state, for a step that leads to the next. That is a
choice, and the nodes are played by hand (:mod:`distlib.runtimes.manual_run`) with these choices. So one figure draws a
counterexample and a simulated run.
"""

from __future__ import annotations

from collections.abc import Sequence
from itertools import pairwise

from distlib.runtimes._effects import UNCOUNTED
from distlib.runtimes.choices import Choice
from distlib.runtimes.explorer.state_space import Move, Space
from distlib.runtimes.explorer.transitions import Reading
from distlib.runtimes.manual_run import Play
from distlib.runtimes.trace import Kind, Trace


def replay(space: Space, path: Sequence[int], after_loss: Sequence[int] = ()) -> Trace:
    """Return what happened on a path of states, from an initial one on: the time of an event is the number of its step.

    Boots happen at time 0. Where there is a path `after_loss`, all that was on its way gets lost before it.
    """
    boots = space.initial()[path[0]]
    chosen = [choice_of(space, 0, move) for move in boots]
    play = Play(space.initial_nodes, messages=space.network, start=space.rules.start, boots=chosen)
    for move in boots:
        _end(play, space, move)
    _follow(play, space, path)
    if after_loss:
        play.lose_all()
        _follow(play, space, after_loss)
    return play.trace


def choice_of(space: Space, state: int, move: Move) -> Choice:
    """Return the name of a step from a state."""
    subject, source = move.subject, None
    if move.event is Kind.START:
        subject = space.local(move.node, state).saved
    elif isinstance(subject, int) and move.event in (Kind.DELIVER, Kind.LOSE):
        number, _, subject = space.messages[subject]
        source = space.names[number]
    effects = None
    readings: tuple[float, ...] = ()
    if move.reaction is not None:
        happenings = move.reaction.script.happenings
        readings = tuple(each.reading_seconds for each in happenings if isinstance(each, Reading))
        if move.reaction.crashed:
            done = happenings[: move.reaction.applied]
            effects = sum(not isinstance(each, (*UNCOUNTED, Reading)) for each in done)
    return Choice(move.event, space.names[move.node], subject, source, effects, readings)


def _follow(play: Play, space: Space, path: Sequence[int]) -> None:
    """Take the steps from each state to the next."""
    for state, following in pairwise(path):
        move = space.step(state, following)
        play.take(choice_of(space, state, move))
        _end(play, space, move)


def _end(play: Play, space: Space, move: Move) -> None:
    """Let a node crash that has only done what does not count before."""
    if move.reaction is not None and move.reaction.crashed:
        play.crash(space.names[move.node])
