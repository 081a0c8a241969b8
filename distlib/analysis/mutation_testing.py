"""Mutation testing for claims: remove one effect at a time from a protocol, and check the claims again.

A claim may hold only because it is too weak, and a line of a protocol may be unnecessary. Either problem shows up as a
*surviving mutant*, a version of the protocol that lacks an effect but still satisfies every claim. Because effects are
values, a mutant needs no change to the source code: it runs the original handler and filters the effects.

Five further mutants apply to any protocol, and good claims should detect them all. They are a node that does nothing,
one that never saves, one that never recovers from a crash, one that never retransmits, and one that handles only a
single piece of work.

Source: DeMillo, Lipton and Sayward, "Hints on test data selection", IEEE Computer, 1978.
"""

from __future__ import annotations

import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, fields, replace
from functools import cached_property, partial
from operator import call
from traceback import walk_tb
from typing import Any, NamedTuple

from distlib._cells import hooks
from distlib._library import in_library
from distlib.analysis.effect_sites import OPTIONAL, Place, Places
from distlib.analysis.mutants import LEFT_OUT, USELESS, _converted, _Mutant, altered, leaving_out, named
from distlib.byzantine import Byzantine
from distlib.node import AnyNode, Effect, World, handler_of
from distlib.runtimes._claims import around, read_claims
from distlib.runtimes.explorer._limits import Limit
from distlib.runtimes.explorer._reachability import _diagnoses
from distlib.runtimes.explorer.breadth_first import Bounds, Search
from distlib.runtimes.explorer.exploration import Exploration, explore
from distlib.runtimes.explorer.fault_model import Rules
from distlib.runtimes.explorer.state_space import Move, Space
from distlib.runtimes.explorer.transitions import Reading, _Pick
from distlib.runtimes.explorer.world_view import HistoryIsReadError, View
from distlib.runtimes.trace import Kind

EITHER = "Either the claims are too weak, or the protocol doesn't need what was removed."
_GAVE_UP: Sequence[Limit | None] = (Limit.MAX_STATES, Limit.MAX_DEPTH, Limit.MAX_STEPS, Limit.TIMERS)
_PROTOCOL_ERRORS = (
    ArithmeticError, AssertionError, AttributeError, LookupError, NotImplementedError, TypeError, ValueError,
)  # fmt: skip


class Omission(NamedTuple):
    """A mutation's description, such as "Bank.on_prepare: save", and whether a claim detects it."""

    what: str
    is_noticed: bool | None


@dataclass(frozen=True, repr=False)
class Omissions:
    """The result of `leave_out`. Printing it lists the mutations that no claim detects.

    The mutants are model-checked when the result is first read. Pass it to `source` as `left_out` to mark the lines
    that the claims depend on. The result is true only if the claims detect every mutant.

    Attributes
    ----------
    nodes
        The unchanged nodes, by name.
    options
        The claims, the fault model and the limits with which each mutant is checked.

    Examples
    --------
    >>> from distlib import leave_out
    >>> from distlib.transactions import two_phase_commit as tpc
    >>> mutations = leave_out(tpc.banks(1), always={"atomic": tpc.all_or_nothing})
    >>> "a Bank that does nothing" in mutations.unnoticed
    True
    """

    nodes: Mapping[str, AnyNode]
    options: Mapping[str, Any]

    @cached_property
    def changes(self) -> Sequence[tuple[str, Mapping[type[AnyNode], type[AnyNode]]]]:
        """Every mutation, as its description and a mapping from each original node class to its mutant."""
        changes = [
            (f"{kind.__name__}.{handler}: {thing}", {kind: altered(kind, leaving_out(partial(_is, handler, thing)))})
            for kind, things in _what_is_done(self.nodes, self.options).items()
            for handler, thing in things
        ]
        kinds = {type(node): _with_article(type(node).__name__) for node in _correct(self.nodes)}
        for what, change in USELESS.items():
            changes += [(f"{name} that {what}", {kind: altered(kind, change)}) for kind, name in kinds.items()]
        return changes

    def without(self, what: str) -> dict[str, Any]:
        """Return the `explore` keyword arguments for the mutant named by `what`."""
        return _instead(dict(self.changes)[what], self.nodes, **self.options)

    @cached_property
    def tried(self) -> tuple[Omission, ...]:
        """The mutations that affect at least one run, each with a flag that says whether a claim detected it."""
        return tuple(Omission(what, noticed) for what, noticed, _ in self._results if noticed is not None)

    @cached_property
    def _results(self) -> list[tuple[str, bool | None, Limit | None]]:
        """Each mutation, whether a claim detected it, and the limit that cut its search short."""
        found = ((what, _explore(others, self.nodes, **self.options)) for what, others in self.changes)
        return [(what, _is_noticed(each), None if each is None else each.stopped_by) for what, each in found]

    def __bool__(self) -> bool:
        return not self.unnoticed

    @property
    def unnoticed(self) -> list[str]:
        """The descriptions of the mutations that no claim detects, including those whose search was cut short."""
        return [omission.what for omission in self.tried if not omission.is_noticed]

    @cached_property
    def places(self) -> Mapping[Place, bool]:
        """For each source location that creates an effect, whether a claim fails when that effect is removed."""
        return needed_places(self.nodes, **self.options) or {}

    def __str__(self) -> str:
        count = f"Tested {len(self.tried)} mutants, each with one thing removed"
        if not self.unnoticed:
            return f"{count}. The claims detect them all."
        limits = {what: limit for what, noticed, limit in self._results if noticed is False}
        groups: dict[str, Sequence[Limit | None]] = {
            "These still satisfy all your claims:": [None],
            "Nothing fails in these, as far as `within` allows:": [Limit.WITHIN],
            "These are undecided, because the search reached `max_states`, `max_depth` or `timers`:": _GAVE_UP,
        }
        lines = []
        for heading, reasons in groups.items():
            if mutants := [f"  {what}" for what, limit in limits.items() if limit in reasons]:
                lines += [heading, *mutants, *([] if reasons is _GAVE_UP else [EITHER])]
        lines = [line for place, line in enumerate(lines) if line != EITHER or EITHER not in lines[place + 1 :]]
        return f"{count}." + (" " if None in limits.values() else "\n") + "\n".join(lines)

    __repr__ = __str__


@hooks.tidying_errors
def leave_out(nodes: Mapping[str, AnyNode], **options: Any) -> Omissions:
    """Run mutation testing on the claims: remove one effect at a time, and report the mutants that survive.

    It also tries five broken versions of each node class, such as one that does nothing and one that never saves.
    A mutation that goes undetected means either that the claims are too weak or that the protocol doesn't need the
    effect.

    Parameters
    ----------
    nodes
        The initial nodes, by name.
    **options
        The claims and the fault model, as for `explore`.

    Returns
    -------
    Omissions
        The mutations, and which of them went undetected.

    Raises
    ------
    AssertionError
        If the claims can't be proved for the unchanged nodes.
    ValueError
        If the nodes stop satisfying the claims when they are replaced by subclasses, as mutants are.

    Examples
    --------
    >>> from dataclasses import dataclass, replace
    >>> from distlib import leave_out
    >>> from distlib.node import Message, Node, Save, Send
    >>> @dataclass(frozen=True)
    ... class Take(Message):
    ...     pass
    >>> @dataclass(frozen=True)
    ... class Yours(Message):
    ...     pass
    >>> @dataclass(frozen=True)
    ... class Lock(Node):
    ...     owner: str = ""
    ...     def on_start(self, saved):
    ...         return replace(self, owner=saved or ""), ()
    ...     def on_take(self, client):
    ...         if self.owner:
    ...             return self, ()
    ...         return replace(self, owner=client), (Save(client), Send(client, Yours()))
    >>> @dataclass(frozen=True)
    ... class Client(Node):
    ...     holds: bool = False
    ...     def on_start(self, saved):
    ...         return self, (Send("lock", Take()),)
    ...     def on_yours(self, lock):
    ...         return replace(self, holds=True), ()
    >>> nodes = {"a": Client(), "b": Client(), "lock": Lock()}
    >>> exclusive = {"one at a time": lambda world: not all(client.holds for client in world.of(Client))}
    >>> print(leave_out(nodes, crashes={"lock": 1}, always=exclusive))
    Tested 7 mutants, each with one thing removed. These still satisfy all your claims:
      Client.on_start: send take
      Lock.on_take: send yours
      a Client that does nothing
      a Lock that does nothing
      a Lock that is dead after its first crash
    Either the claims are too weak, or the protocol doesn't need what was removed.

    Mutual exclusion also holds if no client ever gets the lock. A `sometimes` claim rules that out:

    >>> served = {"a client is served": lambda world: any(client.holds for client in world.of(Client))}
    >>> leave_out(nodes, crashes={"lock": 1}, always=exclusive, sometimes=served).unnoticed
    ['a Lock that is dead after its first crash']
    """
    if options.get("view"):
        raise ValueError("`leave_out` doesn't support `view`, because a view can find a bug but can't rule one out")
    if options.get("symmetry"):
        raise ValueError("`leave_out` doesn't support `symmetry`, because a mutant needn't be symmetric. Omit it")
    # The mutants' limit depends on the number of states, so an invariant has to keep this search from stopping early.
    may_stop_early = options.get("sometimes") and not options.get("always")
    whole = explore(nodes, **options | ({"always": {"true": lambda world: True}} if may_stop_early else {}))
    # A warning is no obstacle here, since the mutants will show whether a claim is vacuous.
    if whole.stopped_by not in (None, Limit.WITHIN) or whole.violations or whole.stuck or whole.unwitnessed:
        whole.require_holds()
    options = _bounded(options, whole.states)
    control = _explore_variant(_unchanged(nodes), nodes, **options)
    if control.violations or control.stuck or {*control.unwitnessed} - {LEFT_OUT}:
        raise ValueError(
            "`leave_out` replaces each node by an instance of a subclass, and that alone makes a claim fail. "
            "Does a handler compare whole nodes, or their types? Compare fields, or use `isinstance`"
        )
    return Omissions(nodes, options)


def _unchanged(nodes: Mapping[str, AnyNode], run: Callable[..., Any] = call) -> dict[type[AnyNode], type[AnyNode]]:
    """Return a mutant that removes nothing for each class of node."""
    return {type(node): altered(type(node), leaving_out(lambda *effect: False), run) for node in _correct(nodes)}


def _bounded(options: Mapping[str, Any], states: int) -> dict[str, Any]:
    """Return the options for exploring a mutant, given the number of states of the original protocol.

    A mutant may have more states than the original, especially after a message loss. If no claim fails within this
    larger limit, the mutant is reported as undecided.
    """
    return {"max_states": 10 * states + 1000} | dict(options) | {"stop_at_violation": True}


def _correct(nodes: Mapping[str, AnyNode]) -> list[AnyNode]:
    """Return the nodes that follow the protocol. A Byzantine node is part of the fault model, so it isn't mutated."""
    return [node for node in nodes.values() if not isinstance(node, Byzantine)]


def _with_article(name: str) -> str:
    return f"{'an' if name[0] in 'AEIO' else 'a'} {name}"


def _is(handler: str, thing: str, own: str, effect: Effect) -> bool:
    return own == handler and named(effect) == thing


def needed_places(
    nodes: Mapping[str, AnyNode], most_states: int | None = None, **options: Any
) -> dict[Place, bool] | None:
    """Return, for each source location that creates an effect, whether a claim fails when that effect is removed.

    The claims must hold for the unchanged nodes. A location is omitted if its search is cut short.
    Return None if the analysis needs more than `most_states` in total.
    """
    places = Places()
    watched = _unchanged(nodes, places.run)
    unasked: Any = {"always": {}, "sometimes": {}, "eventually_possible": {}, "eventually": {}}
    whole = _explore_variant(watched, nodes, **{**options, **unasked})
    options = _bounded(options, whole.states)
    answers = {}
    for place in sorted(places.all):
        if most_states is not None:
            options["max_states"] = most_states
        left_out = leaving_out(partial(places.is_at, place))
        found = _explore({kind: altered(kind, left_out, places.run) for kind in watched}, nodes, **options)
        if most_states is not None and found is not None:
            most_states -= found.states
            if most_states < 1 or found.stopped_by in (*_GAVE_UP, Limit.WITHIN):
                return None
        is_needed = _is_noticed(found) is not False
        if is_needed or found is None or found.stopped_by not in _GAVE_UP:
            answers[place] = is_needed
    return answers


def _instead(others: Mapping[type[AnyNode], type[AnyNode]], nodes: Mapping[str, Any], **options: Any) -> dict[str, Any]:
    """Return the arguments for `explore`, with the node classes replaced as `others` specifies."""

    def alter(node: Any) -> Any:
        return _converted(node, others[type(node)]) if type(node) in others else node

    def shows(world: World) -> bool:
        mutants: list[Any] = [*world.of(_Mutant)]  # type: ignore[type-var]
        return any(LEFT_OUT in node._noted for node in mutants)

    start = {name: (alter(node), effects) for name, (node, effects) in options.get("start", {}).items()}
    ask = _Disguise().ask
    seen: dict[str, Any] = {
        kind: {name: around(claim, ask) for name, claim in read_claims(kind, options.get(kind, {})).items()}
        for kind in ("always", "sometimes", "eventually_possible", "eventually")
    }
    seen["sometimes"][LEFT_OUT] = shows
    if options.get("within") is not None:
        seen["within"] = around(options["within"], ask)
    return {**options, **seen, "nodes": {name: alter(node) for name, node in nodes.items()}, "start": start}


class _Disguise:
    """A proxy for a state space that shows mutants as instances of their original classes.

    A claim may compare nodes or test their types, and must not detect a mutant merely because it is a subclass.
    """

    def __init__(self) -> None:
        self._space: Any = None
        self._known: dict[int, tuple[Any, Any]] = {}
        """Each mutant and its original, by the mutant's id. Holding the mutant keeps that id from being reused."""

    def ask(self, claim: Callable[..., bool], *worlds: Any) -> bool:
        """Evaluate a claim on disguised worlds."""
        return claim(*map(self._world, worlds))

    def _world(self, world: Any) -> World:
        if not isinstance(world, View):
            return replace(world, nodes=self._all(dict(world.nodes)), saved=self._all(dict(world.saved)))  # type: ignore[no-any-return]
        self._space = world._space
        parts = {name: part for name, part in vars(world).items() if name == "history"}
        return View(self, world._state, **parts)

    def _original(self, value: Any) -> Any:
        if not isinstance(value, _Mutant):
            return value
        if id(value) not in self._known:
            self._known[id(value)] = value, _converted(value, value._original)
        return self._known[id(value)][1]

    def _all(self, values: dict[str, Any]) -> dict[str, Any]:
        values.update({name: self._original(each) for name, each in values.items() if isinstance(each, _Mutant)})
        return values

    def nodes(self, state: int) -> dict[str, Any]:
        return self._all(self._space.nodes(state))

    def nodes_of(self, kind: type, state: int) -> list[Any]:
        return [*map(self._original, self._space.nodes_of(kind, state))]

    def saved(self, state: int) -> dict[str, Any]:
        return self._all(self._space.saved(state))

    def __getattr__(self, name: str) -> Any:
        return getattr(self._space, name)


def _explore_variant(
    others: Mapping[type[AnyNode], type[AnyNode]], nodes: Mapping[str, AnyNode], **options: Any
) -> Exploration:
    """Explore with some node classes replaced. A page must not mistake this for the exploration that its cell ran."""
    token = _diagnoses.set(False)
    try:
        with hooks.EXPLORE.suspended():
            return explore(**_instead(others, nodes, **options))
    finally:
        _diagnoses.reset(token)


def _explore(
    others: Mapping[type[AnyNode], type[AnyNode]], nodes: Mapping[str, AnyNode], **options: Any
) -> Exploration | None:
    """Explore a mutant. Return None if the mutation makes a handler or a claim raise an exception."""
    try:
        return _explore_variant(others, nodes, **options)
    except _PROTOCOL_ERRORS as error:
        if _is_own_fault(error):
            error.add_note("This is a fault in distlib's mutation testing, so it says nothing about your claims.")
            raise
        return None


def _is_own_fault(error: Exception) -> bool:
    """Return whether an exception comes from the library's machinery, and not from a handler or a claim."""
    modules = [frame.f_globals.get("__name__", "") for frame, _ in walk_tb(error.__traceback__)]
    source = next(name for name in reversed(modules) if name.partition(".")[0] not in sys.stdlib_module_names)
    # A runtime raises these two to report a node or a claim that breaks its contract, as a mutant may well do.
    is_reported = isinstance(error, TypeError | ValueError) and source == modules[-1]
    return in_library(source, "analysis") or (in_library(source, "runtimes") and not is_reported)


def _is_noticed(found: Exploration | None) -> bool | None:
    """Return whether a claim detects the mutant, or None if the mutation never takes effect in any run."""
    if found is None:
        return True
    unwitnessed = found.unwitnessed if found.stopped_by in (None, Limit.WITHIN) else ()
    if LEFT_OUT in unwitnessed:
        return None
    return bool(found.violations or found.stuck or unwitnessed)


def _what_is_done(
    nodes: Mapping[str, AnyNode], options: Mapping[str, Any]
) -> dict[type[AnyNode], list[tuple[str, str]]]:
    """Return the (handler, kind of effect) pairs that occur in some reachable state, for each node class."""
    known = {each.name for each in fields(Rules)}
    space = Space(nodes, Rules(names=tuple(nodes), **{name: value for name, value in options.items() if name in known}))
    bounds = Bounds(options.get("within"), options["max_states"], options.get("max_depth"), False)
    try:
        Search(space, {"always": {}, "sometimes": {}, "eventually_possible": {}}, bounds).run()
    except HistoryIsReadError:
        return _what_is_done(nodes, {**options, "record_history": True})
    done: dict[type[AnyNode], set[tuple[str, str]]] = {type(node): set() for node in nodes.values()}
    for node, reacted in zip(nodes.values(), space.reacted, strict=True):
        for moves in reacted.values():
            done[type(node)].update(thing for move in moves for thing in _things(space, move))
    return {kind: sorted(things) for kind, things in done.items()}


def _things(space: Space, move: Move) -> Iterator[tuple[str, str]]:
    """Yield a (handler, kind of effect) pair for each effect of a move, including `on_clock` and `on_choice`."""
    if move.reaction is None or move.event is Kind.CRASH:
        return
    handler = {Kind.START: "on_start", Kind.TIMER: "on_timer"}.get(move.event)
    if handler is None:
        assert isinstance(move.subject, int)
        handler = handler_of(space.messages[move.subject][2].__class__)
    for happening in move.reaction.script.happenings:
        if isinstance(happening, Reading):
            handler = "on_clock"
        elif isinstance(happening, _Pick):
            handler = "on_choice"
        elif isinstance(happening, OPTIONAL):
            yield handler, named(happening)
