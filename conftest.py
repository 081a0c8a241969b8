"""Set up `pytest --nbval`: compare outputs with `tools.outputs` instead of byte by byte, and tune the kernels."""

from __future__ import annotations

import atexit
import gc
import os
import re
import runpy
import signal
import sys
from collections.abc import Generator, Iterator
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from jupyter_client.provisioning import local_provisioner
from nbval.plugin import IPyNbCell, find_comment_markers

from distlib._cells import routine
from tools.outputs import Outputs, difference, without_kinds

pytest_plugins = ["tests.chapters", "tests.house_style", "tests.cell_failures"]

FORK_SERVER = None
if sys.platform == "linux" and find_spec("psutil"):  # Elsewhere the kernels start in the usual, slower way.
    from tests.forked_kernels import ForkServer

    FORK_SERVER = ForkServer()


class NotebookCell(IPyNbCell):
    """A code cell whose outputs may differ from the stored ones by rounding."""

    difference = ""
    """The first difference from the stored outputs, once the cell has run."""

    @classmethod
    def like(cls, item: IPyNbCell) -> NotebookCell:
        """Return a replacement for a cell that nbval has collected."""
        # Stock nbval can't compare a row of folded ticks, and their tags tell it so. `tools.outputs` can.
        options = item.options
        if routine.TAG in item.cell.metadata.get("tags", ()) and not item.config.option.nbval_lax:
            options = options | {"check": True} | dict(find_comment_markers(item.cell.source))
        return cls.from_parent(item.parent, name=item.name, cell_num=item.cell_num, cell=item.cell, options=options)

    def setup(self) -> None:
        """After a timeout, excuse a cell that fails. nbval's own marker would be strict, and fail one that passes."""
        if self.parent.timed_out:
            self.add_marker(pytest.mark.xfail(reason="an earlier cell timed out", strict=False))

    def compare_outputs(self, new: Outputs, old: Outputs) -> bool:
        """Return whether the outputs match. If they don't, nbval shows `comparison_traceback` in its report."""
        # IPython hides a result after a semicolon only if the cell is in its history, which nbval's cells aren't.
        if re.search(r"(?m)^[^#\n]*; *(#.*)?\Z", self.cell.source.rstrip()):
            new, old = ([each for each in side if each["output_type"] != "execute_result"] for side in (new, old))
        self.difference = difference(self._compared_part(old), self._compared_part(new))
        self.comparison_traceback = [self.difference]
        return not self.difference

    def _compared_part(self, outputs: Outputs) -> Outputs:
        """Return the outputs without the kinds in nbval's `skip_compare`, and with `--nbval-sanitize-with` applied."""
        kept = without_kinds(outputs, self.parent.skip_compare)
        return self.sanitize_outputs(kept, skip_sanitize=("output_type", "name"))


@pytest.hookimpl(wrapper=True)
def pytest_cmdline_main(config: pytest.Config) -> Generator[None, int, int]:
    """Make `-n` distribute whole files by default, because a notebook's cells must run in order in one kernel."""
    if config.getoption("numprocesses", None) and config.option.dist == "no":
        config.option.dist = "loadfile"
    return (yield)


def pytest_configure(config: pytest.Config) -> None:
    """Run the startup file here and in every kernel, and keep each process to one core."""
    # A notebook's metadata names the kernel `python3`, which may belong to another environment.
    if not (config.option.nbval_kernel_name or config.option.current_env):
        config.option.nbval_current_env = True
    # The workers already fill the cores, so OpenBLAS's extra threads would only spin while they wait for each other.
    os.environ.setdefault("OPENBLAS_NUM_THREADS", "1")
    # A shell's background job ignores Ctrl-C, and would pass that on to the servers that tests stop with it.
    if signal.getsignal(signal.SIGINT) is signal.SIG_IGN:
        signal.signal(signal.SIGINT, signal.default_int_handler)
    startup = str(Path(__file__).parent / "tests" / "startup.py")
    runpy.run_path(startup)
    os.environ["PYTHONSTARTUP"] = startup
    # The kernels must neither read the user's IPython settings nor add to the user's history.
    profiles = TemporaryDirectory(ignore_cleanup_errors=True)
    config.add_cleanup(profiles.cleanup)
    os.environ["IPYTHONDIR"] = profiles.name
    # Each kernel imports a debugger, which would print a warning about breakpoints among the results.
    os.environ.setdefault("PYDEVD_DISABLE_FILE_VALIDATION", "1")
    # A kernel that has to build matplotlib's font cache may say so in a cell's output.
    import_module("matplotlib.font_manager")
    # nbval passes the folders of `--cov` to each kernel, which has another working directory.
    if sources := getattr(config.option, "cov_source", None):
        config.option.cov_source = [str(Path(each).resolve()) if os.path.isdir(str(each)) else each for each in sources]
    if FORK_SERVER:
        config.add_cleanup(FORK_SERVER.close)
    atexit.register(gc.freeze)  # There is no need to collect garbage when the process ends.


def pytest_ignore_collect(collection_path: Path) -> bool | None:
    """Leave out the labs, which start real systems, unless the command line names them."""
    return collection_path.match("lab_*.ipynb") or None


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None, None, None]:
    """Start a notebook's kernel without progress bars, whose output depends on the machine's speed."""
    with pytest.MonkeyPatch.context() as patch:
        if isinstance(item, IPyNbCell):
            patch.setenv("TQDM_DISABLE", "1")
            # A named kernel starts in the usual way, and so do those of the labs, which use `--nbval-lax`.
            if FORK_SERVER and item.config.option.nbval_current_env and not item.config.option.nbval_lax:
                FORK_SERVER.start()
                patch.setattr(local_provisioner, "launch_kernel", FORK_SERVER.launch_kernel)
        return (yield)


def with_cells_above(items: list[pytest.Item]) -> Iterator[pytest.Item]:
    """Yield the tests, with each notebook's cells in order from the first to the last one that was selected."""
    selected: dict[Path, dict[int, IPyNbCell]] = {}
    for item in items:
        if isinstance(item, IPyNbCell):
            selected.setdefault(item.path, {})[item.cell_num] = item
    for item in items:
        if not isinstance(item, IPyNbCell):
            yield item
        elif cells := selected.pop(item.path, None):
            last = max(cells)
            if len(cells) <= last:
                cells = {cell.cell_num: NotebookCell.like(cell) for cell in item.parent.collect()} | cells
            yield from (cells[number] for number in range(last + 1))


@pytest.hookimpl(tryfirst=True)
def pytest_collection_finish(session: pytest.Session) -> None:
    """Select the cells above any cell that `--lf`, `-k` or the command line has selected, because it needs them."""
    session.items[:] = with_cells_above(session.items)
    gc.freeze()  # The collector needn't scan the modules and the tests, which live until the end.


@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Replace each cell that nbval collected with a `NotebookCell`, before other plugins mark or select it."""
    for index, item in enumerate(items):
        if isinstance(item, IPyNbCell):
            items[index] = NotebookCell.like(item)
