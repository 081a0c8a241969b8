"""Why a claim always holds: a few sentences that no step breaks, from whatever state in which they hold.

Theory of operation
-------------------
:func:`~distlib.runtimes.explorer.exploration.explore` says *that* a claim holds, in every state that a small instance
reaches. The reason is a few sentences that hold at first, and that no step breaks: from *any* state in which they hold,
whether or not it can be reached. Then they hold after every run, however long it is.

:func:`explain` explores first, for a sentence that is false explains nothing. Then it puts states together from parts
of those that it has met: this node as it is here, that message as it is there. It goes from one state in which all
sentences hold to the next by changing one node, and puts on the way what messages the sentences allow: the more is on
its way, the more can happen. From each such state it takes every step. Where one breaks a sentence, all that does
not matter to this is taken away again.

Where `crashes` is one number for all, a crash uses nothing up here: the sentences must outlast any number of them.

Sources: such sentences are an inductive invariant: Lamport, "Teaching concurrency", SIGACT News, 2009. To draw what
speaks against them: Padon and others, "Ivy: safety verification by interactive generalization", PLDI 2016.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from copy import copy
from dataclasses import fields
from itertools import chain, islice, product
from math import prod
from random import Random
from textwrap import fill
from typing import Any, NamedTuple, TypeAlias

from distlib.figures.figure import Shown
from distlib.figures.spacetime import spacetime
from distlib.figures.svg import escape
from distlib.figures.system_state import Step, moment
from distlib.node import Node, World, require_nodes
from distlib.runtimes.explorer.breadth_first import Bounds, Search
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.path_to_trace import choice_of
from distlib.runtimes.explorer.state_space import FIELD, FIELD_BITS, Move, Space
from distlib.runtimes.explorer.world_view import HistoryIsReadError
from distlib.runtimes.trace import Kind
from distlib.runtimes.validation import join, require_by_name, require_several

Sentence: TypeAlias = Callable[[World], bool]

MOST_STATES = 50_000
"""How many states are explored."""
LOOKS = 300
"""How many states are put together for each thing that a node can be; all, where there are no more."""
ENOUGH_BREAKS = 4
"""Of so many the smallest is shown."""


class Explanation(Shown):
    """The result of :func:`~distlib.explain`. Print it for a summary; a notebook also draws the counterexample.

    Attributes
    ----------
    tried : str
        How many conditions and states were checked. It is empty if the conditions are false or not inductive.
    sentence : str
        The name of the condition that is false, or that a step breaks. It is empty if there is none.
    figure : Figure or None
        A drawing of the counterexample, if there is one to draw.

    Examples
    --------
    >>> from distlib import explain
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> always = {"atomic": tpc.all_or_nothing}
    >>> found = explain(tpc.banks(2), always=always)
    >>> found.sentence, found.tried
    ('atomic', '')
    """

    def __init__(self, told: str, *, tried: str = "", sentence: str = "", figure: Shown | None = None) -> None:
        super().__init__(alt=told, caption=told)
        self.tried, self.sentence, self.figure = tried, sentence, figure

    def _render(self) -> str:
        return self.figure.html if self.figure else f"<pre>{escape(self.alt)}</pre>"

    def __repr__(self) -> str:
        return self.alt

    def require_holds(self) -> Explanation:
        """Return this explanation if no counterexample was found, and raise an AssertionError otherwise."""
        if not self.tried:
            raise AssertionError(self.alt)
        return self


def explain(
    nodes: Mapping[str, Node[Any, Any]],
    *,
    always: Mapping[str, Sentence],
    because: Sequence[Sentence] = (),
    **rules: Any,
) -> Explanation:
    """Test whether invariants, together with some auxiliary conditions, are inductive.

    Conditions are *inductive* if every step from a state that satisfies them leads to another such state, whether or
    not that state is reachable. This function first checks them on up to 50,000 reachable states. It then combines
    parts of those states into new ones and tries every step from each. If there are too many combinations it takes a
    sample, and the result says that it is not a proof.

    Parameters
    ----------
    nodes : mapping
        The nodes by name.
    always : mapping
        The invariants to explain, by name. Each takes a :class:`~distlib.node.World` and returns True or False. It
        must not read ``world.history``.
    because : sequence of callable
        The auxiliary invariants, in the same form. Each is reported by the first line of its docstring, or else by
        its name.
    **rules
        The fault model, such as ``crashes`` and ``timers``, as for :func:`~distlib.explore`. ``messages`` can only be
        ``"set"``.

    Returns
    -------
    Explanation
        One of three results: a confirmation, a condition that fails in a reachable state, or a counterexample to
        induction.

    Examples
    --------
    >>> from distlib import explain
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> transfer = {"nodes": tpc.banks(2), "crashes": 1,
    ...             "always": {"all or nothing": tpc.all_or_nothing}}
    >>> too_few = [tpc.decided_first, tpc.aborted_first]
    >>> print(explain(**transfer, because=too_few))
    coordinator: waits, missing t1 p2; on disk: nothing
    p1: up; on disk: nothing
    p2: up; on disk: nothing
    on its way: vote yes from p2 to coordinator
    then coordinator gets vote yes from p2, and is: committed; on disk: t1 committed
    All that you say holds here, and one step later “all or nothing” does not. Perhaps this
    never happens. But your sentences allow it, so they are not yet the reason. What rules
    it out?
    >>> print(explain(**transfer, because=tpc.REASONS))
    “all or nothing” always holds, and this is why: no step breaks what you say.
    Tried: 9,603 states that can be put together. There are more than anybody can try, so
    this is no proof.
    """
    require_by_name("always", always, "{'agree': agree}")
    require_several("because", because, "[promised]")
    require_nodes(nodes)
    if not always:
        raise ValueError("`always` must name what is to be explained, got nothing")
    sentences = {name: _asked(name, holds) for name, holds in always.items()}
    for sentence in because:
        name = (sentence.__doc__ or sentence.__name__.replace("_", " ")).strip().splitlines()[0].rstrip(".")
        if name in sentences:
            raise ValueError(f"`because` must say each thing once, got “{name}” twice: give each a docstring")
        sentences[name] = _asked(name, sentence)
    if unknown := sorted(rules.keys() - {field.name for field in fields(Rules)}):
        raise TypeError(f"`explain` takes no `{unknown[0]}`: it asks only why something always holds")
    if rules.get("messages", "set") != "set":
        raise ValueError("`messages` must be a 'set': what holds though each may come again, holds if it comes once")
    space = Space(nodes, Rules(names=tuple(nodes), **rules))
    claims: dict[str, Mapping[str, Sentence]] = {"always": sentences, "sometimes": {}, "eventually_possible": {}}
    search = Search(space, claims, Bounds(None, MOST_STATES, None, stop_at_violation=True))
    try:
        for holds in sentences.values():
            holds(space.world(next(iter(space.initial()))))
        search.run()
    except HistoryIsReadError:
        raise ValueError("a sentence is about one moment, and `world.history` is the past") from None
    if search.violated:
        return _false(nodes, search, is_claimed=next(iter(search.violated)) in always)
    hunt = Hunt(space, search.states, sentences)
    found = min(islice(hunt.breaks(), ENOUGH_BREAKS), default=None)
    if found:
        return _incomplete(nodes, space, found, bool(because))
    return _explained(hunt, [*always], f"Only the first {MOST_STATES:,} states were explored." if search.bound else "")


def _asked(name: str, sentence: Sentence) -> Sentence:
    """Return a sentence that insists on an answer."""

    def holds(world: World) -> bool:
        try:
            answer = sentence(world)
        except Exception as error:
            error.add_note(f"“{name}” must have an answer for every state, also for one that never happens")
            raise
        if answer is True or answer is False:
            return answer
        hint = ": does it lack a `return`?" if answer is None else ""
        raise TypeError(f"“{name}” must return True or False, got {answer!r}{hint}")

    return holds


def _false(nodes: Mapping[str, Any], search: Search, *, is_claimed: bool) -> Explanation:
    """Return that a sentence is false, with where it does not hold: for a claim, with the run that leads there."""
    name, number = next(iter(search.violated.items()))
    way = search.way_to(number)
    steps = len(way) - 1
    when = f"after {_counted(steps, 'step')}" if steps else "at the very start"
    if is_claimed:
        told = f"“{name}” is false: it fails {when}. So there is nothing to explain."
        with suppress(ValueError):  # there may be nothing to draw
            return Explanation(fill(told, 88), sentence=name, figure=spacetime(search.violations()[name], told))
        return Explanation(fill(told, 88), sentence=name)
    told = (
        f"“{name}” is false: this really happens, {when}. You have said too much, and what is false explains nothing."
    )
    if not steps:
        return Explanation(fill(told, 88), sentence=name)
    return _shown(nodes, search.space, way[-2], way[-1], name, told)


def _incomplete(nodes: Mapping[str, Any], space: Space, found: Break, has_reasons: bool) -> Explanation:
    """Return the state in which all sentences hold, and one step later they don't."""
    told = (
        f"All that you say holds here, and one step later “{found.sentence}” does not. Perhaps this never happens. "
        "But your sentences allow it, so they are not yet the reason. What rules it out?"
        if has_reasons
        else f"Nothing is wrong here, and one step later “{found.sentence}” fails. Perhaps this never happens. "
        "What rules it out?"
    )
    return _shown(nodes, space, found.before, found.after, found.sentence, told)


def _shown(nodes: Mapping[str, Any], space: Space, before: int, after: int, sentence: str, told: str) -> Explanation:
    """Return what speaks against a sentence: a state, and the step after which it does not hold."""
    move = space.step(before, after)
    choice = choice_of(space, before, move)
    arriving = (choice.source or "", choice.node, choice.subject) if move.event is Kind.DELIVER else None
    step = Step(choice.node, say(space, move), arriving)
    heard = {target for _, target, _ in space.messages} | {move.node}
    names = [name for number, name in enumerate(space.names) if number in heard]
    figure = moment(space.world(before), step, space.world(after), nodes, names, told)
    return Explanation(f"{figure.alt}\n{fill(told, 88)}", sentence=sentence, figure=figure)


def _explained(hunt: Hunt, goals: Sequence[str], caveat: str) -> Explanation:
    """Return that no step breaks the sentences, and which of them nobody needs."""
    needed, idle = hunt, []
    while name := next((name for name in needed.sentences if name not in goals and needed.does_without(name)), None):
        idle.append(name)
        needed = needed.without(name)
    states = f"all {hunt.combinations:,}" if hunt.is_complete else f"{hunt.looked:,}"
    tried = f"{_counted(len(needed.sentences), 'sentence')}, tried in {states} states"
    no_proof = "" if hunt.is_complete else " There are more than anybody can try, so this is no proof."
    told = [
        f"{_quoted(goals)} always holds, and this is why: no step breaks what you say.",
        f"Nobody needs {_quoted(idle)}." if idle else "",
        f"Tried: {states} states that can be put together.{no_proof}",
        caveat,
    ]
    return Explanation("\n".join(fill(sentence, 88) for sentence in told if sentence), tried=tried)


def _counted(count: int, noun: str) -> str:
    return f"1 {noun}" if count == 1 else f"{count} {noun}s"


def _quoted(names: Sequence[str]) -> str:
    return join(f"“{name}”" for name in names)


def say(space: Space, move: Move) -> str:
    """Return what happens to a node in a move, in words."""
    if move.event is Kind.START:
        return "restarts"
    choice = choice_of(space, 0, move)._replace(effects=None)
    said = str(choice).removeprefix(f"{choice.node} ")
    if move.event is not Kind.CRASH and move.reaction is not None and move.reaction.crashed:
        said += f", and crashes before it can {move.reaction.script.happenings[move.reaction.applied]}"
    return said


class Break(NamedTuple):
    """A state in which all sentences hold, a step from it, the state after it, and the sentence that no longer does."""

    size: tuple[int, int, int]
    before: int
    after: int
    sentence: str


class Hunt:
    """The search for a state in which all sentences hold, and one step later they don't.

    Nodes and messages are parts of packed states: see :mod:`distlib.runtimes.explorer.state_space`.
    """

    def __init__(self, space: Space, met: Sequence[int], sentences: Mapping[str, Sentence]) -> None:
        self._space, self.sentences = space, sentences
        self._budgets = (1 << space.shifts[0]) - 1
        self._full_budgets = met[0] & self._budgets
        self._met = [*dict.fromkeys(map(self._refill, met))]
        self._broken: dict[int, str] = dict.fromkeys(self._met, "")
        """For each state that was looked at, the first sentence that does not hold."""
        masks = [FIELD << shift for shift in space.shifts]
        self._nodes = {mask: [*dict.fromkeys(state & mask for state in self._met)] for mask in masks}
        """For each node, what it was in some state. What was met first is the simplest."""
        first = space.shifts[-1] + FIELD_BITS
        self._messages = [1 << first + number for number in range(len(space.messages))]
        sources = [source for source, _, _ in space.messages]
        self._said = {
            mask: sum(bit for bit, source in zip(self._messages, sources, strict=True) if source == node)
            for node, mask in enumerate(masks)
        }
        """For each node, all that it may have said."""
        self.combinations = prod(map(len, self._nodes.values())) << len(self._messages)
        self._most = LOOKS * sum(map(len, self._nodes.values()))
        self.is_complete = self.combinations <= self._most
        """Whether all states that can be put together are looked at."""

    @property
    def looked(self) -> int:
        """How many states were looked at that no run leads to."""
        return len(self._broken) - len(self._met)

    def without(self, name: str) -> Hunt:
        """Return a hunt for what fewer sentences allow."""
        other = copy(self)
        other.sentences = {each: holds for each, holds in self.sentences.items() if each != name}
        other._broken = dict.fromkeys(self._met, "")
        return other

    def does_without(self, name: str) -> bool:
        """Return whether no step breaks the other sentences either."""
        return next(self.without(name).breaks(), None) is None

    def _refill(self, state: int) -> int:
        """Return a state with as many faults to come as at first."""
        return (state & ~self._budgets) | self._full_budgets

    def broken(self, state: int) -> str:
        """Return the first sentence that does not hold in a state, or nothing."""
        if state not in self._broken:
            world = self._space.world(state)
            self._broken[state] = next((name for name, holds in self.sentences.items() if not holds(world)), "")
        return self._broken[state]

    def _states(self) -> Iterator[int]:
        """Yield states in which all sentences hold."""
        if self.is_complete:
            for values in product(*self._nodes.values(), *((0, message) for message in self._messages)):
                if not self.broken(state := self._full_budgets | sum(values)):
                    yield state
            return
        random, known, yielded = Random(0), [*self._met], set(self._met)
        for _ in range(self._most):
            node, said = random.choice([*self._said.items()])
            # A node as it is in another state: with all that it has said there, or without a word.
            is_silent = random.random() < 0.5
            other = random.choice(known) & (node if is_silent else node | said)
            state = (random.choice(known) & ~(node | said)) | other
            messages = [message for message in self._messages if not (is_silent and message & said)]
            if not self.broken(state):
                count = random.choice([len(messages), random.randint(0, len(messages))])
                state = self._crowd(state, random.sample(messages, count))
                if state not in yielded:
                    yielded.add(state)
                    known.append(state)
                    yield state
            if self.looked > self._most:
                return

    def _crowd(self, state: int, messages: Sequence[int]) -> int:
        """Put on their way as many of some messages as the sentences allow: all at once, or half and half."""
        fuller = state | sum(message for message in messages if not message & state)
        if not self.broken(fuller):
            return fuller
        if len(messages) == 1:
            return state
        half = len(messages) // 2
        return self._crowd(self._crowd(state, messages[:half]), messages[half:])

    def breaks(self) -> Iterator[Break]:
        """Yield what was found, each with what matters to it and no more."""
        for state in self._states():
            try:
                successors = self._space.successors(state)
            except Exception as error:
                error.add_note(
                    "perhaps no run leads to where this happens, but your sentences allow it: what rules it out?"
                )
                raise
            for after in chain(*successors):
                if self.broken(self._refill(after)):
                    yield self._shorten(state, after)
                    break

    def _shorten(self, before: int, after: int) -> Break:
        """Take away what the same step does not need to break a sentence."""
        move = self._space.step(before, after)
        # The latest messages first, for they may need the earlier ones; and twice, for a message may need a node.
        parts = {message: [0, message] for message in reversed(self._messages)} | self._nodes
        for mask, values in 2 * [*parts.items()]:
            for value in values[: values.index(before & mask)]:
                simpler = (before & ~mask) | value
                following = self._space.apply(simpler, move)
                can_follow = not self.broken(simpler) and following in chain(*self._space.successors(simpler))
                if can_follow and self.broken(self._refill(following)):
                    before, after = simpler, following
                    break
        places = [values.index(before & mask) for mask, values in parts.items()]
        sentence = self.broken(self._refill(after))
        # Rather one that breaks what is to be explained, for that comes first; then a small one.
        size = [*self.sentences].index(sentence), sum(place > 0 for place in places) + (not move.ordinary), sum(places)
        return Break(size, before, after, sentence)
