"""The reasons why a search can stop before it has visited every reachable state."""

from __future__ import annotations

from enum import Enum


class Limit(Enum):
    """What cut a search short. The values are the names of the arguments that set the limits."""

    MAX_STATES = "max_states"
    MAX_DEPTH = "max_depth"
    MAX_STEPS = "max_steps"
    """The budget of a search that continues after `max_states` was reached."""
    WITHIN = "within"
    """The search finished, but `within` excluded some states from it."""
    TIMERS = "timers"
    """A run used up a timer's limit before it reached the goal of an `eventually` claim."""
    VIEW = "view"
    """The search for a fair cycle finished, but `view` merged some of its states."""
    STOP_AT_VIOLATION = "stop_at_violation"
    DECIDED = "decided"
    """Every invariant had a counterexample and every `sometimes` claim a witness. No argument sets this limit."""
