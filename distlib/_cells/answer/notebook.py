"""Show the answer to a failed check under its cell, in a kernel."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from typing import Any

from IPython.display import display

from distlib._cells import hooks, listings
from distlib._cells.answer import CARRY_ON
from distlib._cells.answer.answer import folded_output, shortened
from distlib._cells.answer.check import Check
from distlib._cells.answer.differences import BooksCode
from distlib._cells.answer.time_limit import OutOfTime
from distlib.figures.figure import Shown

show: Any = display


@contextmanager
def explaining(
    names: dict[str, Any],
    edited: Mapping[str, str],
    books_code: BooksCode = listings.books_code,
    *,
    is_check: bool,
    is_plain: bool = False,
) -> Iterator[Check]:
    """Watch a cell, and end its output with the answer, which includes its figures of a counterexample."""
    check, held = Check(names, edited, books_code), list[Shown]()

    def hold(*values: object, **options: Any) -> Any:
        if not (check.has_counterexample and all(isinstance(each, Shown) for each in values)):
            return show(*values, **options)
        return held.extend(values)  # type: ignore[arg-type]

    def stop(what: str, message: str, cause: Any) -> None:
        """Explain a failed claim, and raise its usual error, of which the notebook then shows only a summary."""
        with suppress(Exception):  # Nothing may take the place of that error.
            check.fail(what, message, cause)
        error = AssertionError(message)
        shown = f"The claim “{what}” gets no tick. The reason is below." if check.answer else message
        vars(error)["_render_traceback_"] = lambda: [f"AssertionError: {shown}", CARRY_ON]
        raise error from None

    with ExitStack() as undo:
        if names.get("display", display) is display:
            undo.callback(names.update, display=display)
            names["display"] = hold
        try:
            watching = check.watching(is_limited=is_check)
            with watching, hooks.FAILED_CLAIM.replaced_by(stop if is_plain else check.fail):
                yield check
        except BaseException as error:
            check.answer = check.answer or (check.explain if is_check else check.explain_slip)(error)
            if check.answer and isinstance(error, OutOfTime) and not check.answer.error:
                check.answer.remarks.append("A new cell in a notebook can run the same code without a time limit.")
            raise
        finally:
            if check.answer:
                check.answer.figures, check.answer.printed = [each.html for each in held], check.printed.getvalue()
            elif printed := check.printed.getvalue():
                show({"text/html": folded_output(printed), "text/plain": shortened(printed)}, raw=True)
            show(*([check.answer] if check.answer else held))


def explain_checks(shell: Any, is_plain: Callable[[], bool]) -> None:
    """Make a kernel explain the failures of cells that are tagged `protocol-check`, and of any cell after an edit."""
    cell = ExitStack()

    def begin(_: object) -> None:
        is_check = False
        with suppress(AttributeError, KeyError, TypeError):  # JupyterLab sends a cell's tags, but not all programs do.
            is_check = "protocol-check" in shell.kernel.get_parent()["metadata"]["tags"]
        if is_check or listings.edited():
            cell.enter_context(explaining(shell.user_ns, listings.edited(), is_check=is_check, is_plain=is_plain()))

    def end(result: Any) -> None:
        error = result and result.error_in_exec
        with suppress(ValueError):  # A cell with `await` began in another context.
            cell.__exit__(error and type(error), error, error and error.__traceback__)

    shell.events.register("pre_run_cell", begin)
    shell.events.register("post_run_cell", end)
