"""Find the steps by which a correct protocol finishes its work, once the player has stopped causing faults."""

from __future__ import annotations

from functools import cache

from distlib.browser._board.display import Display
from distlib.browser._board.walk import Walk
from distlib.browser.game import Game
from distlib.runtimes.trace import Kind

MOST_STATES = 5_000


class Recovery:
    """Searches a board's states for the nearest good end."""

    def __init__(self, board: Game, display: Display) -> None:
        self._board, self._display = board, display
        self._following = cache(self._without_faults)
        # A goal says what a good end is. Without one, the protocol should also have run out of things to do.
        ends = [self._looks_well, self._is_running]
        self._ends = [cache(end) for end in (ends if board.goals else [self._has_finished, *ends])]

    def next_state(self, start: int) -> int | None:
        """Return the next state on a shortest way to the best end that is reachable, or None if this is that end."""
        for is_end in self._ends:
            walk = Walk([start], self._following, MOST_STATES)
            for state in walk:
                if is_end(state):
                    return None if state == start else walk.way_to(state)[1]
        return None

    def _without_faults(self, state: int) -> list[int]:
        """Return the states that follow a restart or, once every node is up, a step without a fault."""
        space = self._board.space
        down = [node for node in range(len(space.names)) if space.local(node, state).node is None]
        restarts = [move for node in down for move in space.moves(node, state) if move.event is Kind.START]
        completed = [space.apply(state, move) for move in restarts if move.reaction and not move.reaction.crashed]
        return completed or space.successors(state)[0]

    def _is_running(self, state: int) -> bool:
        """Return whether every node is up and every goal is met."""
        world = self._board.space.world(state)
        is_up = all(node is not None for node in world.nodes.values())
        return is_up and all(goal(world) for goal in self._board.goals.values())

    def _looks_well(self, state: int) -> bool:
        """Return whether, in addition, neither a card nor the stake shows that something is pending."""
        if not self._is_running(state):
            return False
        display, world = self._display, self._board.space.world(state)
        stake = display.stake(world)
        is_waiting = any(display.status(name, world).tone == "wait" for name in world.nodes)
        return not is_waiting and (stake is None or stake.tone in ("good", "calm"))

    def _has_finished(self, state: int) -> bool:
        """Return whether, in addition, no further step would change a node."""
        if not self._looks_well(state):
            return False
        world = self._board.space.world
        return all(world(following).nodes == world(state).nodes for following in self._following(state))
