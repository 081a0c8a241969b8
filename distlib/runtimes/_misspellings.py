"""Find a misspelt override, whose class would otherwise get the proof of the method that it inherits."""

from __future__ import annotations

from difflib import get_close_matches

from distlib._library import in_library
from distlib.node import Message, Node, handler_of
from distlib.runtimes._values_only.bytecode import function_in
from distlib.runtimes._values_only.reach import Reach
from distlib.runtimes._values_only.refusals import Site, site_of


def refuse_misspellings(reach: Reach) -> None:
    """Add a refusal for each new member of a node's class that nothing mentions, and has nearly an inherited name."""
    for kind in (each for each in reach.classes if issubclass(each, Node)):
        for place, owner in enumerate(kind.__mro__):
            if in_library(owner.__module__) or owner in Node.__mro__:
                continue
            inherited = {name for base in kind.__mro__[place + 1 :] for name in vars(base)}
            for name in sorted(vars(owner).keys() - inherited - reach.mentions.keys()):
                meant = _closest(name, inherited - vars(owner).keys())
                if meant and name not in map(handler_of, [*reach.classes, *_subclasses(Message)]):
                    method = function_in(vars(owner)[name])
                    site = Site(f"`{owner.__name__}.{name}`")
                    reach.refusals.add(
                        site_of(method.__code__, site)._replace(user=site.user) if method else site,
                        "overrides nothing, and no handler or claim uses it. "
                        f"Did you mean `{meant}`? If not, give it a more distinct name.",
                    )


def _closest(name: str, others: set[str]) -> str:
    """Return the name among `others` that is nearly `name` and just as private, or "" if there is none."""
    candidates = [each for each in others if not each.startswith("__") and each.startswith("_") == name.startswith("_")]
    return "".join(get_close_matches(name, candidates, n=1, cutoff=0.8))


def _subclasses(kind: type) -> list[type]:
    children: list[type] = kind.__subclasses__()
    return [each for child in children for each in (child, *_subclasses(child))]
