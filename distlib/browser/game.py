"""The game in which the reader schedules a protocol's messages, timers and crashes, and tries to violate a property.

A run is encoded as a string with three characters for each step. :meth:`Game.show` renders it as HTML in which every
button carries the run that it leads to, so undoing a step, following a hint and opening a shared link all amount to
showing a run. The characters are a hash of the step's description rather than its index, which lets a run be replayed
as far as possible after the protocol has been edited. Steps after a dot haven't been taken yet, and are offered next.

The reader wins by violating an `always` property or by making an `eventually_possible` goal unreachable.

The available steps are those that :func:`~distlib.explore` would try. A background search runs from the current state,
and :meth:`Game.look_ahead` reports what it has found so far.

Examples
--------
>>> from distlib.transactions import two_phase_commit as tpc
>>> game = Game(tpc.banks(2), crashes=1, always={"all or nothing": tpc.all_or_nothing})
>>> html = game.show("")
>>> "coordinator" in html, "data-run" in html
(True, True)
>>> while not game.has_looked():
...     game.look_further()
>>> "Nobody can break it" in game.look_ahead()
True
"""

from __future__ import annotations

import re
from base64 import urlsafe_b64encode
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import fields
from time import monotonic
from typing import Any, NamedTuple
from zlib import crc32

from distlib.analysis.induction import say
from distlib.figures.figure import LARGEST_STRETCH
from distlib.figures.spacetime import spacetime
from distlib.figures.svg import escape
from distlib.figures.wording import words
from distlib.node import Node, World, require_nodes
from distlib.runtimes._claims import read_claims
from distlib.runtimes.explorer.breadth_first import Bounds, Predicate, Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.path_to_trace import choice_of, replay
from distlib.runtimes.explorer.state_space import Move, Space
from distlib.runtimes.explorer.world_view import HistoryIsReadError
from distlib.runtimes.trace import Kind, Trace
from distlib.runtimes.validation import join

LETTERS = 3
"""The number of characters that encode one step of a run."""
LATER = "."
"""In a run, this separates the steps that have been taken from those that are still to come."""
MOST_STATES = 50_000
MOMENT_SECONDS = 0.2
"""How long the background search runs before it yields to the player."""
MOST_STATES_AT_ONCE = 5_000
"""How many states are explored, before a run is shown, to decide whether a goal has become unreachable."""
RULES = {field.name for field in fields(Rules)} - {"names"}


class Step(NamedTuple):
    """An enabled step: its node, its description, the resulting state, and its encoding in a run."""

    name: str
    said: str
    move: Move
    state: int
    letters: str


class Told(Space):
    """A state space that replays the steps that were actually taken, since others may reach the same states."""

    taken: Iterator[Move] = iter(())

    def step(self, state: int, following: int) -> Move:
        """Return the next step that was taken or, if a search is reporting a handler's error, any suitable one."""
        return next(self.taken, None) or super().step(state, following)


class Ahead(Search):
    """An incremental breadth-first search that starts from the player's current state."""

    def __init__(self, game: Game, states: Sequence[int], max_states: int = MOST_STATES) -> None:
        claims = {"always": game.always, "sometimes": {}, "eventually_possible": game.goals}
        super().__init__(game.space, claims, Bounds(game.within, max_states, None, stop_at_violation=True))
        self._locked: int | None = None
        for state in states:
            self._meet(state, -1)

    @property
    def is_over(self) -> bool:
        """Whether the search has found a violation, visited every state, or reached its limit."""
        return self.stopped_by is not None or self._expanded == len(self.states)

    def go_on(self) -> None:
        """Continue the search for one time slice."""
        end = monotonic() + MOMENT_SECONDS
        while not self.is_over and monotonic() < end:
            self._expand(self.states[self._expanded : self._expanded + 64])
        if self.is_over and not self.violated and not self.broken_by:
            self._locked = min((numbers[0] for numbers in self.find_stuck().values()), default=None)

    def broken_after(self, before: int | None) -> list[str]:
        """Return the properties that the start state, or the step from `before` to it, already violates."""
        if before is not None and self._steps_always:
            self._judge_steps(before, self.states[:1])
        return [*self.violated, *self.broken_by]

    def shortest_way(self) -> list[int]:
        """Return the states on a shortest path to a violation, or an empty list if none has been found."""
        for number in self.violated.values():
            return self.way_to(number)
        for number, reached in self.broken_by.values():
            return [*self.way_to(number), reached]
        return [] if self._locked is None else self.way_to(self._locked)

    def steps_tried(self) -> int:
        """Return the depth to which the search is complete."""
        return len(self.way_to(self._expanded - 1)) - 1 if self._expanded else 0


class WithoutFaults(Ahead):
    """A search that allows no further faults."""

    def successors(self, state: int) -> tuple[Sequence[int], Sequence[int]]:
        """Return the states that are reachable in one step without a fault."""
        return self.space.successors(state)[0], ()

    def out_of_reach(self) -> list[str]:
        """Return the goals that are provably unreachable within the state limit."""
        while not self.is_over and not all(1 in holds for holds in self._reached.values()):
            self._expand(self.states[self._expanded : self._expanded + 64])
        if self.stopped_by is not None:
            return []
        return [goal for goal, holds in self._reached.items() if 1 not in holds]


class Game:
    """A protocol that the player tries to break. It takes the same arguments as :func:`~distlib.explore`."""

    def __init__(self, nodes: Mapping[str, Node[Any, Any]], **options: Any) -> None:
        require_nodes(nodes)
        if options.get("timing"):
            raise ValueError("a game lets any timer fire at any moment, so it can't be played with `timing`")
        self._nodes = nodes
        self.always: Mapping[str, Predicate] = read_claims("always", options.get("always", {}))
        self.goals: Mapping[str, Predicate] = read_claims("eventually_possible", options.get("eventually_possible", {}))
        self.within: Predicate | None = options.get("within")
        self._rules = {name: value for name, value in options.items() if name in RULES}
        self._begin()

    def _begin(self) -> None:
        is_fifo = self._rules.get("messages") == "fifo"
        self.space = Told(self._nodes, Rules(names=tuple(self._nodes), _loses_anywhere=is_fifo, **self._rules))
        self._initial, *others = self.space.initial()
        self._boots = [self._boot(state) for state in others]
        """The alternative initial states, such as those in which a node crashes while booting."""
        self._safe: set[int] = set()
        """The states from which no violation is reachable."""
        self._ways: dict[int, list[int]] = {}
        """A shortest path to a violation, for each state from which one is known."""

    def _record_history(self) -> None:
        """Restart with history recording enabled, because a property reads the history."""
        self._rules["record_history"] = True
        self._begin()

    # What a page asks for ---------------------------------------------------------------------------------------------

    def show(self, run: str, width: float = 385) -> str:
        """Render a run as HTML, with a button for each step that is enabled next."""
        try:
            self._follow(run)
        except HistoryIsReadError:
            self._record_history()
            self._follow(run)
        parts = [self._title(), self._picture(width), self._directions(), self._lanes(width), self._folds()]
        return f'<div class="ds-game" data-run="{escape(_later(self._run, self._later))}">{"".join(parts)}</div>'

    def show_trace(self, trace: Trace, width: float = 385) -> str:
        """Render a trace from an exploration of the same nodes, stopping one step before its end."""
        run = self._run_of(trace)
        return self.show(_later(run[:-LETTERS], run[-LETTERS:]), width)

    def _run_of(self, trace: Trace) -> str:
        """Encode a trace from an exploration of the same nodes as a run."""
        run = ""
        for time in range(round(trace[-1].time_seconds) + 1):
            self._follow(run)
            told = [event for event in trace if event.time_seconds <= time]
            if time == 0 and told == [*self._trace()]:
                continue
            steps = self._steps(self._path[-1]) if time else self._boots
            run += next((step.letters for step in steps if told == [*self._trace(step)]), "")
        return run

    def look_further(self) -> None:
        """Continue the background search for one time slice."""
        ahead, run = self._ahead, self._run
        try:
            ahead.go_on()
        except HistoryIsReadError:
            self._record_history()
            self._follow(run)
            return
        way = ahead.shortest_way()
        self._ways |= {state: way[place:] for place, state in enumerate(way)}
        if way and way[0] != self._path[-1]:  # a node has to crash while booting
            self._ways[self._path[-1]] = [self._path[-1], *way]
        if ahead.is_over and ahead.stopped_by is None and not way:
            self._safe.update(ahead.states)

    def has_looked(self) -> bool:
        """Return whether the background search has finished."""
        state = self._path[-1]
        return state in self._ways or state in self._safe or self._ahead.is_over

    def look_ahead(self) -> str:
        """Render a hint that says how many steps it takes to violate a property, if that is known yet."""
        state, tried = self._path[-1], len(self._ahead.states)
        if self._is_won or not (self.always or self.goals):
            return ""
        if way := self._ways.get(state):
            hints = [step for step in self._choices() if step.state == way[1]]
            buttons = [_button("Show me the next one", self._run + step.letters) for step in hints[:1]]
            return f"<p>You can break it in <strong>{_count(len(way) - 1, 'step')}</strong>. {''.join(buttons)}</p>"
        if state in self._safe:
            if self._run:
                return "<p>From here on nobody can break it, whatever happens, so take back a step.</p>"
            assumes_delivery = bool(self.goals) and self.space.network == "set"
            arrives = ", as long as what was sent may still arrive" if assumes_delivery else ""
            holds = f"It holds in all {len(self._safe):,} states that can follow{arrives}."
            return f'<div class="ds-won"><p><strong>Nobody can break it.</strong> {holds}</p></div>'
        steps = _count(self._ahead.steps_tried(), "step")
        end = "A page searches no further than that." if self._ahead.is_over else "Still looking …"
        return f"<p>If it can be broken at all, it takes more than {steps}: {tried:,} states were tried. {end}</p>"

    # A run ------------------------------------------------------------------------------------------------------------

    def _steps(self, state: int) -> Iterator[Step]:
        """Yield the enabled steps, numbering any that would otherwise have the same description."""
        heard: Counter[str] = Counter()
        for node, name in enumerate(self.space.names):
            for move in self.space.moves(node, state):
                following = self.space.apply(state, move)
                if self.within is not None and not self.within(self.space.world(following)):
                    continue
                said = say(self.space, move)
                heard[name + said] += 1
                if heard[name + said] > 1:
                    said += f" ({heard[name + said]})"
                yield Step(name, said, move, following, _letters(f"{name} {said}"))

    def _boot(self, state: int) -> Step:
        """Return the step that leads to an alternative initial state."""
        boots = self.space.initial()
        unusual = [move for move, usual in zip(boots[state], boots[self._initial], strict=True) if move != usual]
        names = [self.space.names[move.node] for move in unusual]
        said = join(f"{name} {_say_boot(self.space, move)}" for name, move in zip(names, unusual, strict=True))
        said = said.removeprefix(f"{names[0]} ")
        return Step(names[0], said, unusual[0], state, _letters(f"{names[0]} {said}"))

    def _choices(self) -> list[Step]:
        """Return the steps that the player can choose next."""
        return [*([] if self._run else self._boots), *self._steps(self._path[-1])]

    def _after(self, step: Step) -> list[int]:
        """Return the run's sequence of states if `step` is taken next."""
        is_boot = not self._run and step.move.event is Kind.START
        return [step.state] if is_boot else [*self._path, step.state]

    def _trace(self, *following: Step) -> Trace:
        """Return the trace of the run so far, extended by the given steps."""
        path = self._after(*following) if following else self._path
        taken = [*self._taken, *following]
        self.space.taken = iter([step.move for step in taken[len(taken) - len(path) + 1 :]])
        return replay(self.space, path)

    def _follow(self, run: str) -> None:
        """Replay a run, skipping any step that is no longer enabled because the protocol has been edited."""
        run, _, self._later = run.partition(LATER)
        self._path, self._run = [self._initial], ""
        self._taken: list[Step] = []
        self._judge()
        for place in range(0, len(run), LETTERS):
            step = next((step for step in self._choices() if step.letters == run[place : place + LETTERS]), None)
            if step is None or self._broken:
                continue
            self._path = self._after(step)
            self._taken.append(step)
            self._run += step.letters
            self._judge()
        self._out_of_reach: list[str] = []
        if self.goals and not self._broken:
            self._out_of_reach = WithoutFaults(self, self._path[-1:], MOST_STATES_AT_ONCE).out_of_reach()
        self._ahead = self._here if self._run else Ahead(self, [*self.space.initial()])

    def _judge(self) -> None:
        """Evaluate the properties on the current state and on the step that led to it."""
        *before, state = self._path
        self._here = Ahead(self, [state])
        self._broken = self._here.broken_after(before[-1] if before else None)

    def _guilty(self) -> list[str]:
        """Return the nodes that are involved in a violation: removing any one of them would resolve it."""
        state = self._path[-1]
        nodes, saved = self.space.nodes(state), self.space.saved(state)
        history = self.space.history(state) if self.space.records_history else ()
        claims = [self.always[name] for name in self._here.violated]

        def holds_without(name: str) -> bool:
            rest = World({**nodes, name: None}, {**saved, name: None}, self.space.in_flight(state), history)
            try:
                return all(claim(rest) for claim in claims)
            except Exception:  # the property reads this node
                return True

        up = [name for name, node in nodes.items() if node is not None]
        guilty = [name for name in up if claims and holds_without(name)]
        return guilty if 0 < len(guilty) < len(up) else [name for name in up if self._stands(name)]

    # As HTML ----------------------------------------------------------------------------------------------------------

    @property
    def _is_won(self) -> bool:
        return bool(self._broken or self._out_of_reach)

    def _title(self) -> str:
        if self._is_won:
            what = f"{_quoted(self._broken, ' and ')} no longer holds."
            if not self._broken:
                what = f"{_quoted(self._out_of_reach, ' and ')} is out of reach for good."
            stands = {name: self._stands(name) or "as it began" for name in self._guilty()}
            stand = [f"{escape(name)}: <strong>{escape(how)}</strong>" for name, how in stands.items()]
            return (
                f'<div class="ds-won"><p><strong>Broken in {_count(len(self._taken), "step")}.</strong> '
                f"{what}</p> <p>{', '.join(stand)}</p></div>"
            )
        aims = [f"break {_quoted(self.always, ' or ')}"] if self.always else []
        aims += [f"put {_quoted(self.goals, ' or ')} out of reach for good"] if self.goals else []
        goal = ", or ".join(aims) or "nothing is claimed to hold always, so look around"
        rule = "Choose what happens next. Any timer may fire at any moment, however long it takes."
        return (
            f"<p><strong>You are the network. {goal[0].upper()}{goal[1:]}.</strong> "
            f"{'' if self._run or self._later else rule}</p>"
        )

    def _picture(self, width: float) -> str:
        """Draw the run as a space-time diagram, or describe its last step if there are too many messages."""
        if not self._taken:
            return ""
        latest = f"{self._taken[-1].name} {self._taken[-1].said}."
        with suppress(ValueError):
            return spacetime(self._trace(), latest, names=self.space.names, width=width, every_step=True).html
        return f"<p>{escape(latest)}</p>"

    def _stands(self, name: str) -> str:
        """Return a node's label or, if it has none, the fields that differ from its initial state."""
        node = self.space.nodes(self._path[-1])[name]
        if node is None:
            return "down"
        label = node.label()
        first = self._nodes[name]
        learnt = [
            f"{field.replace('_', ' ')} {_say(getattr(node, field))}"
            for field in getattr(type(node), "__match_args__", ())
            if getattr(node, field) != getattr(first, field, None)
        ]
        return (label if isinstance(label, str) else label[0]) or ", ".join(learnt)

    def _lanes(self, width: float) -> str:
        """Render a column of buttons for each node, with the steps that it can take next."""
        if self._is_won:
            return ""
        steps = self._choices()
        comes_again = self.space.network == "set"
        before = {(step.name, step.said) for step in self._taken if comes_again and step.move.event is Kind.DELIVER}
        lanes = []
        for name in self.space.names:
            own = [step for step in steps if step.name == name]
            crashes = [step for step in own if step.move.reaction is not None and step.move.reaction.crashed]
            calm = [step for step in own if step not in crashes]
            again = [step for step in calm if (name, step.said) in before]
            now = [step for step in calm if step not in again]
            folds = _fold("once more …", again, self._run) + _fold("crash …", crashes, self._run)
            lanes.append(
                f"<div><strong>{escape(name)}</strong> <small>{escape(self._stands(name))}</small>"
                f"{_buttons(now, self._run)}{folds}</div>"
            )
        return f'<div class="ds-lanes" style="max-width:{width * LARGEST_STRETCH:g}px">{"".join(lanes)}</div>'

    def _directions(self) -> str:
        """Render the buttons that undo a step, restart, or advance through a recorded run."""
        run, later = self._run, self._later
        ways = []
        if run:
            ways += [_button("Take back", _later(run[:-LETTERS], run[-LETTERS:] + later))]
            ways += [_button("From the start", _later("", run + later))]
        coming = [step for step in self._choices() if step.letters == later[:LETTERS]]
        if coming and not self._is_won:
            said = f"Next: {coming[0].name} {coming[0].said}"
            leads_nowhere = coming[0].state in self._safe  # don't highlight a step that can't lead to a win
            css = "ds-choice" if leads_nowhere else "ds-next"
            ways += [_button(said, _later(run + later[:LETTERS], later[LETTERS:]), css)]
        return f'<p class="ds-ways">{" ".join(ways)}</p>' if ways else ""

    def _folds(self) -> str:
        """Render collapsible lists of each node's state and of the steps taken so far."""
        nodes, saved = self.space.nodes(self._path[-1]), self.space.saved(self._path[-1])
        known = []
        for name, node in nodes.items():
            fields = getattr(type(node), "__match_args__", ())
            values = [f"{field.replace('_', ' ')}: {_say(getattr(node, field))}" for field in fields]
            memory = ", ".join(values) or "nothing"
            disk = "" if saved[name] is None else f". On its disk: {_say(saved[name])}"
            known.append(f"{name}: {'down' if node is None else memory}{disk}")
        return _list("What each node knows", "ul", known) + (
            _list("In words", "ol", [f"{step.name} {step.said}" for step in self._taken]) if self._taken else ""
        )


def _count(count: int, thing: str) -> str:
    return f"{count} {thing}" if count == 1 else f"{count} {thing}s"


def _say(value: object) -> str:
    """Format the value of a node's field."""
    said = words(value)
    return (said[1:-1] if said.startswith("{") else said) or "none"


def _say_boot(space: Space, move: Move) -> str:
    """Describe a boot in which the node crashed, chose another option or read a different time from its clock."""
    reaction = move.reaction
    if reaction is None or not reaction.crashed:
        choice = choice_of(space, 0, move)
        return str(choice).removeprefix(f"{choice.node} ") if choice.picks else "starts with another time on its clock"
    return f"crashes while it starts, before it can {reaction.script.happenings[reaction.applied]}"


def _quoted(names: Iterable[str], between: str) -> str:
    return between.join(f"“{escape(name)}”" for name in names)


def _letters(told: str) -> str:
    """Encode a step as a hash of its description. Timer steps are hashed in the wording that old links use."""
    told = re.sub("sees timer “(.*?)” fire", r"has waited for \1", told)
    return urlsafe_b64encode(crc32(told.encode()).to_bytes(4, "big")).decode()[:LETTERS]


def _later(run: str, later: str) -> str:
    """Encode a run together with the steps that are still to come."""
    return f"{run}{LATER}{later}" if later else run


def _list(title: str, kind: str, entries: Iterable[str]) -> str:
    """Render a collapsible list that stays open between steps."""
    said = "".join(f"<li>{escape(entry)}</li>" for entry in entries)
    return f'<details class="ds-stays"><summary>{title}</summary><{kind}>{said}</{kind}></details>'


def _button(said: str, run: str, css: str = "ds-choice") -> str:
    return f'<button class="{css}" data-run="{escape(run)}">{escape(said)}</button>'


def _buttons(steps: Sequence[Step], run: str) -> str:
    return "".join(_button(step.said, run + step.letters) for step in steps)


def _fold(title: str, steps: Sequence[Step], run: str) -> str:
    return f"<details><summary>{title}</summary>{_buttons(steps, run)}</details>" if steps else ""
