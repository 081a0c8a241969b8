"""The written form of a "ten servers" exam: its question sheet and its answer key, in Markdown.

Each chapter's module has a `SETTING` for the question sheet, and a function `harm(world)`, which describes the damage
that a user can see in a state, or returns "". It may also have a function `brief(value)`, which says how the answer key
prints a message or a saved value.

The modules in `OWN_LISTS` also have an `INVARIANT`, and list the `SAFE` and `UNSAFE` changes that their sheets draw
from. The other sheets have the servers of `distlib.project.exam`. Editing a list alters what a teacher's seed selects.
"""

from __future__ import annotations

from dataclasses import replace
from functools import lru_cache
from importlib import import_module
from random import Random
from typing import Any

from book.question_bank.marking import Scheme
from distlib.exercise import unproved
from distlib.project._exams import Variant, variants
from distlib.project.exam import SUBJECTS, Server, ten
from distlib.project.grader._trace_text import trace_text
from distlib.runtimes.explorer.exploration import explore
from distlib.runtimes.trace import Trace

OWN_LISTS = ("failover", "two_phase_commit")
# Every sheet has at least three faulty servers, so these marks don't reveal how many there are.
SCHEME = Scheme(
    40,
    {
        "The verdicts: one mark for each correct verdict beyond the first five": 5,
        "Three counterexamples: three marks each for a possible run that violates the invariant, "
        "or one mark for only naming the crash, loss or delay that it needs": 9,
        "The same three runs: two marks each for continuing until a user sees the harm, if there is any": 6,
    },
)
_TASK = (
    "Each of the ten versions below differs from the chapter's protocol in one way. Messages may be delayed, "
    "duplicated or lost, a timer may fire at any time, and one node may crash and restart, even in the middle of a "
    "handler. Say of each version whether it satisfies the invariant. Only safety counts, so a version that never "
    "makes progress may satisfy it. Then choose any three of the faulty versions. For each, describe a run that "
    "violates the invariant, and continue it until a user can see the harm."
)
_PLAINER = {
    "says everything once": "never sends the same message twice",
    "does its work once": "sends each node at most one distinct message of each kind",
    "is dead after its first crash": "ignores its saved state and all later events when it restarts",
}
_NO_HARM = "The invariant fails in the last step, although the model checker found no run in which a user can see that."


def material(name: str) -> Any:
    """Return the module for a chapter's exam."""
    return import_module(f"{__name__}.{name}")


def draw(name: str, seed: int) -> list[Variant]:
    """Return ten of the listed changes, such that a mention of saving says little about which are unsafe."""
    chance, lists = Random(f"{name} {seed}"), material(name)
    while True:
        unsafe = chance.sample(lists.UNSAFE, chance.randint(3, 6))
        chosen: list[Variant] = unsafe + chance.sample(lists.SAFE, 10 - len(unsafe))
        if 4 <= sum(("save" in variant.change) == (variant in unsafe) for variant in chosen) <= 6:
            chance.shuffle(chosen)
            return chosen


@lru_cache
def checked(name: str, variant: Variant) -> Server:
    """Model-check a change. A search that ends without a counterexample must have been complete."""
    options = variant.scenario() | {"always": {"invariant": material(name).INVARIANT}, "stop_at_violation": True}
    found = explore(**options)
    if not found.violations and unproved(found):
        raise RuntimeError(f"the model checker reached no verdict on “{variant.change}”")
    return Server(variant.change, options, found.violations.get("invariant"))


def _servers(name: str, seed: int) -> list[tuple[Server, str]]:
    """Return a sheet's servers, each with its note for the answer key."""
    if name in OWN_LISTS:
        return [(checked(name, variant), variant.note) for variant in draw(name, seed)]
    return [(server, "" if SUBJECTS[name].nodes else variants(name)[server.lacks].note) for server in ten(name, seed)]


def question_sheet(name: str, seed: int) -> str:
    """Return the task and the ten changes."""
    servers = _servers(name, seed)
    changes = "\n".join(f"{number}. {_change(server)}" for number, (server, _) in enumerate(servers, 1))
    invariant = f"**Invariant.** {SUBJECTS[name].in_words}"
    return "\n\n".join([f"**Ten servers.** {material(name).SETTING}", invariant, _TASK, changes])


def answer_key(name: str, seed: int) -> str:
    """Return each server's verdict, with a run that ends in visible harm for each faulty server."""
    servers = _servers(name, seed)
    faulty = ", ".join(str(number) for number, (server, _) in enumerate(servers, 1) if server.run)
    parts = [f"**Ten servers.** The faulty versions are {faulty}. Each may also have other counterexamples."]
    for number, (server, note) in enumerate(servers, 1):
        parts.append(f"**Version {number}. {'Violated' if server.run else 'Holds'}.** {_change(server)}")
        if server.run is None:
            parts.append(note or "The model checker finds no violation in any run with at most one crash.")
            continue
        run = until_harm(name, server)
        parts += [f"Before this run, {note}"] if note else []
        parts.append(f"```text\n{_printed(name, run or server.run)}\n```")
        parts.append(material(name).harm(run.world) if run else _NO_HARM)
    return "\n\n".join(parts)


def until_harm(name: str, server: Server) -> Trace | None:
    """Return the shortest run of a server's scenario that ends in harm that a user can see, if there is one."""
    harm = material(name).harm
    found = explore(**server.options | {"always": {"no harm": lambda world: not harm(world)}})
    return found.violations.get("no harm")


def _printed(name: str, run: Trace) -> str:
    brief = getattr(material(name), "brief", lambda value: value)
    return trace_text(replace(run, events=tuple(replace(event, value=brief(event.value)) for event in run)))


def _change(server: Server) -> str:
    """Return a sentence that says how a server differs from the chapter's protocol."""
    if server.lacks.endswith("."):
        return server.lacks
    handler, _, effect = server.lacks.partition(": ")
    if effect.startswith("send "):
        return f"`{handler}` doesn't send `{effect.removeprefix('send ').title().replace(' ', '')}`."
    if effect:
        return f"`{handler}` doesn't {effect.replace(' timer', ' any timer')}."
    subject, _, behaviour = server.lacks.partition(" that ")
    article, kind = subject.split()
    return f"{article.title()} `{kind}` {_PLAINER.get(behaviour, behaviour)}."
