"""Watch the searches and simulations of a check's cell, and explain its first failure."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, nullcontext, redirect_stdout
from dataclasses import dataclass, field, replace
from functools import partial
from io import StringIO
from traceback import walk_tb
from typing import Any

from distlib._cells import hooks
from distlib._cells.answer import errors
from distlib._cells.answer.answer import Answer
from distlib._cells.answer.searches import NO_RUN, counterexamples, of_search
from distlib._cells.answer.teller import Teller, marked
from distlib._cells.answer.time_limit import OutOfTime, time_limit
from distlib.analysis._stress.search import stress
from distlib.analysis.explore import explore
from distlib.figures.figure import taken
from distlib.runtimes._slips import ReadersCode, cells_of
from distlib.runtimes.explorer.state_space import EndlessResendsError
from distlib.runtimes.run import InvariantViolated, Run
from distlib.runtimes.simulator.simulation import simulate
from distlib.runtimes.trace import _failing


@dataclass
class Check(Teller):
    """One run of a check's cell."""

    answer: Answer | None = None
    has_counterexample: bool = False
    _calls: list[tuple[Any, Callable[..., Any], dict[str, Any]]] = field(default_factory=list)
    """The searches that have failed and the latest call, each with its result, function and arguments."""
    _unfinished: dict[str, Any] = field(default_factory=dict)
    """The arguments of the search or simulation that hasn't returned, if any."""

    @contextmanager
    def watching(self, *, is_limited: bool) -> Iterator[None]:
        """Within a `with` block, let a claim that fails set `answer`, and go on. Limit a check's time and output."""
        quiet = redirect_stdout(self.printed) if is_limited else nullcontext()
        with ExitStack() as undo:
            for hook, function in (hooks.EXPLORE, explore), (hooks.STRESS, stress), (hooks.SIMULATE, simulate):
                undo.enter_context(hook.replaced_by(partial(self._call, quiet, function)))
            undo.enter_context(hooks.FAILED_CLAIM.replaced_by(self.fail))
            if is_limited:
                undo.enter_context(time_limit())
            yield

    def _call(self, quiet: Any, function: Callable[..., Any], /, nodes: Any, **options: Any) -> Any:
        asked = self._unfinished = {"nodes": nodes, **options}
        with quiet:
            result = function(**asked)
        self._unfinished = {}
        for kind in ("violations", "stuck"):  # The cell may draw these runs in its own way.
            if runs := getattr(result, kind, None):
                runs = {name: marked(run, self.differences(run, asked)) for name, run in runs.items()}
                result, self.has_counterexample = replace(result, **{kind: runs}), True
        self._calls = [*(call for call in self._calls if not call[0]), (result, function, asked)]
        return result

    def fail(self, what: str, message: str, cause: Any) -> bool:
        """Explain the first claim that fails, and only name the later ones. `claim` describes the `cause`."""
        if self.answer:
            self.answer.remarks.append(f"The claim “{what}” gets no tick either.")
            return True
        is_search = cause is not None and cause is not False
        calls = [call for call in self._calls if not is_search or call[0] is cause]
        result, function, asked = calls[-1] if calls else (cause, explore, {})
        if is_search:
            with redirect_stdout(StringIO()):  # This may run the handlers again.
                self.answer = of_search(self, cause, function, asked)
            self.answer.details = message
        else:
            run = result.trace if isinstance(result, Run) else next(iter(counterexamples(result).values()), NO_RUN)
            self.answer = self.opening(what, run, message if cause is None else f"The claim “{what}” fails.")
            if len(self.answer.verdict) > 1 or self.differences(run, asked) or not self.edited:
                self.show(self.answer, run, asked)
        self.answer.error = ReadersCode((), self.edited).annotated("")
        return True

    def explain(self, error: BaseException) -> Answer | None:
        """Return the answer for an error that has ended a check's cell, or None if no edit can be behind it."""
        if answer := self._explain(error):
            answer.error = ReadersCode((), self.edited).annotated(answer.error)
        return answer

    def explain_slip(self, error: BaseException, repeat: Callable[[], object] = tuple) -> Answer | None:
        """Return the answer for an error, if it is due to a slip in the reader's code."""
        cells = () if self.edited else cells_of(*self.names.values())  # JupyterLab doesn't say which cells are edited.
        slip = ReadersCode(cells, self.edited).behind(error, repeat) if isinstance(error, Exception) else None
        return slip and errors.of_slip(self, error, slip)

    def _repeat_cell(self, error: BaseException) -> None:
        """Run the check's code that raised an error again, without showing anything."""
        frames = (frame for frame, _ in walk_tb(error.__traceback__) if frame.f_globals is self.names)
        with taken():
            exec(next(frames).f_code, {**self.names, **dict.fromkeys(("claim", "display"), lambda *_, **__: None)})

    def _explain(self, error: BaseException) -> Answer | None:
        if isinstance(error, InvariantViolated):
            answer = self.opening(error.name, error.run.trace, f"{error._finding}.")
            return self.show(answer, _failing(error.run.trace), {"nodes": error.run.initial})
        if isinstance(error, OutOfTime) and (answer_to_loop := errors.of_loop(self, error)):
            return answer_to_loop
        for earlier, *_ in self._calls if isinstance(error, OutOfTime) else ():
            if counterexamples(earlier):  # The cell may not have got to the claim about this search.
                self.fail("", repr(earlier), earlier)
                return self.answer
        if isinstance(error, OutOfTime | EndlessResendsError):
            return errors.of_endless_run(self, error)
        if answer_to_slip := self.explain_slip(error, partial(self._repeat_cell, error)):
            return answer_to_slip
        is_from_edit = self.edited and isinstance(error, Exception | SystemExit)
        return errors.of_error(self, error, self._unfinished) if is_from_edit else None
