"""Keep the old names of moved modules working, both in imports and after ``python -m``.

>>> from distlib.linearizability import register
>>> register.__module__
'distlib.judge.objects'
"""

from __future__ import annotations

import sys
from collections.abc import Mapping, Sequence
from importlib import import_module
from importlib.abc import Loader, MetaPathFinder
from importlib.machinery import ModuleSpec
from types import CodeType, ModuleType
from typing import Final

MOVED: Final = {
    "distlib.dependencies": "distlib.judge.dependencies",
    "distlib.drawn": "distlib.browser.figure_to_game",
    "distlib.estimates": "distlib.mathematics.estimates",
    "distlib.figures.diagram": "distlib.figures.spacetime",
    "distlib.figures.digest": "distlib.figures.spacetime_filter",
    "distlib.figures.moment": "distlib.figures.system_state",
    "distlib.figures.signs": "distlib.figures.spacetime_symbols",
    "distlib.figures.story": "distlib.figures.spacetime_model",
    "distlib.game": "distlib.browser.game",
    "distlib.history": "distlib.judge.history",
    "distlib.host": "distlib.runtimes.sockets.host",
    "distlib.jepsen": "distlib.judge.reading",
    "distlib.judge.search": "distlib.judge.linear_order",
    "distlib.judge.serial": "distlib.judge.serial_order",
    "distlib.judge.steps": "distlib.judge.pipeline",
    "distlib.judge.stretches": "distlib.judge.chunks",
    "distlib.judge.tell": "distlib.judge.report",
    "distlib.linearizability": "distlib.judge.linearizability",
    "distlib.live": "distlib.browser.cells",
    "distlib.network": "distlib.runtimes.sockets.supervisor",
    "distlib.objects": "distlib.judge.objects",
    "distlib.project.between": "distlib.project.hints.shard_moves",
    "distlib.project.claims": "distlib.project.hints.raft_snapshots",
    "distlib.project.exchange": "distlib.project.hints.key_swaps",
    "distlib.project.form": "distlib.project.grader.scoring",
    "distlib.project.histories": "distlib.project.grader.scenarios",
    "distlib.project.in_short": "distlib.project.hints.fallback",
    "distlib.project.lost": "distlib.project.hints.lost_messages",
    "distlib.project.moment": "distlib.project.grader.cluster_state",
    "distlib.project.real": "distlib.project.socket_run",
    "distlib.project.rules": "distlib.project.hints.raft",
    "distlib.project.seen": "distlib.project.hints.shard_events",
    "distlib.project.student": "distlib.project.grader.student_process",
    "distlib.project.turns": "distlib.project.hints.turns",
    "distlib.runtimes.arguments": "distlib.runtimes.validation",
    "distlib.runtimes.chance": "distlib.runtimes.simulator.random_streams",
    "distlib.runtimes.cover": "distlib.runtimes.explorer.covering_search",
    "distlib.runtimes.deep": "distlib.runtimes.explorer.novelty_search",
    "distlib.runtimes.explanation": "distlib.analysis.induction",
    "distlib.runtimes.exploration": "distlib.runtimes.explorer.exploration",
    "distlib.runtimes.growth": "distlib.runtimes.explorer.state_explosion",
    "distlib.runtimes.machines": "distlib.runtimes.simulator.machine",
    "distlib.runtimes.omission": "distlib.analysis.mutation_testing",
    "distlib.runtimes.own": "distlib.analysis.explore",
    "distlib.runtimes.places": "distlib.analysis.effect_sites",
    "distlib.runtimes.play": "distlib.runtimes.manual_run",
    "distlib.runtimes.prepared": "distlib.runtimes.explorer.start_states",
    "distlib.runtimes.progress": "distlib.runtimes.progress_bar",
    "distlib.runtimes.reactions": "distlib.runtimes.explorer.transitions",
    "distlib.runtimes.real_time_order": "distlib.runtimes.explorer.history_order",
    "distlib.runtimes.replay": "distlib.runtimes.explorer.path_to_trace",
    "distlib.runtimes.replication": "distlib.runtimes.simulator.many_seeds",
    "distlib.runtimes.rules": "distlib.runtimes.explorer.fault_model",
    "distlib.runtimes.sameness": "distlib.runtimes.equality",
    "distlib.runtimes.search": "distlib.runtimes.explorer.breadth_first",
    "distlib.runtimes.shorten": "distlib.runtimes.shrinking",
    "distlib.runtimes.simulation": "distlib.runtimes.simulator.simulation",
    "distlib.runtimes.state_space": "distlib.runtimes.explorer.state_space",
    "distlib.runtimes.timeline": "distlib.runtimes.simulator.event_queue",
    "distlib.runtimes.timing": "distlib.runtimes.explorer.timer_feasibility",
    "distlib.runtimes.useless": "distlib.analysis.mutants",
    "distlib.runtimes.view": "distlib.runtimes.explorer.world_view",
    "distlib.serializability": "distlib.judge.serializability",
    "distlib.translation": "distlib.browser.translation",
}
"""The current name of each moved module, by its old name."""


class OldNames(MetaPathFinder, Loader):
    """Resolve an old module name to the module that replaced it, so that both names refer to one object."""

    def __init__(self, moved: Mapping[str, str] = MOVED) -> None:
        self._moved = moved

    def find_spec(
        self, fullname: str, path: Sequence[str] | None = None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        return ModuleSpec(fullname, self) if fullname in self._moved else None

    def exec_module(self, module: ModuleType) -> None:
        # An import returns whatever is in `sys.modules` once the module has been executed.
        sys.modules[module.__name__] = import_module(self._moved[module.__name__])

    def get_code(self, fullname: str) -> CodeType:
        """Return what ``python -m`` executes for an old name: code that runs the new module as the main program."""
        source = f"import runpy; runpy.run_module({self._moved[fullname]!r}, run_name='__main__', alter_sys=True)"
        return compile(source, f"<{fullname}>", "exec")


def keep_old_names(moved: Mapping[str, str] = MOVED) -> None:
    """Make the old names in `moved` importable. Calling this again with the same table has no effect."""
    if not any(isinstance(finder, OldNames) and finder._moved == moved for finder in sys.meta_path):
        # The finder goes first, because an editable install of an older checkout would still find the old files.
        sys.meta_path.insert(0, OldNames(moved))


def _old_submodule(package: str, name: str) -> ModuleType:
    """Return a moved module that is accessed as an attribute of its old package: the `__getattr__` of that package.

    Importing a verb used to import these modules as a side effect, so `distlib.runtimes.exploration` worked without an
    import of its own.
    """
    if f"{package}.{name}" not in MOVED:
        raise AttributeError(f"module {package!r} has no attribute {name!r}")
    return import_module(f"{package}.{name}")
