"""Hooks through which the book's pages and the Chinese kernel change what a few functions do.

A page has to cap the size of an exploration, remember its result, and draw random numbers without numpy. It installs a
replacement in the hook of the function concerned, so it makes no difference when or by which name that function was
imported.

>>> greeting = Hook()
>>> @greeting.attach
... def greet(name):
...     return f"hello, {name}"
>>> with greeting.replaced_by(lambda name: greet(name).upper()):
...     greet("reader")
'HELLO, READER'
>>> greet("reader")
'hello, reader'
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from functools import partial, wraps
from typing import Any, ParamSpec, TypeAlias, TypeVar

Arguments = ParamSpec("Arguments")
Result = TypeVar("Result")
Replacement: TypeAlias = Callable[..., Any]


class _Call(partial[Any]):
    """The call that raised an error, which is kept with it so that `_slips` can repeat it."""

    def __reduce__(self) -> tuple[Any, ...]:  # The error may go to another process, where its arguments can't.
        return partial, (tuple,)


class Hook:
    """A stack of replacements for a function.

    The most recent replacement is called in place of the function, with the same arguments. If it calls the function
    itself, that call goes to the replacement below it, and finally to the original.
    """

    def __init__(self) -> None:
        self._installed: tuple[Replacement, ...] = ()
        self._current: ContextVar[tuple[Replacement, ...]] = ContextVar("replacements")

    def attach(self, function: Callable[Arguments, Result]) -> Callable[Arguments, Result]:
        """Decorate a function so that this hook can replace it."""

        @wraps(function)
        def hooked(*arguments: Arguments.args, **options: Arguments.kwargs) -> Result:
            replacements = self._replacements()
            try:
                if not replacements:
                    return function(*arguments, **options)
                with self._using(replacements[:-1]):
                    result: Result = replacements[-1](*arguments, **options)
                    return result
            except Exception as error:
                vars(error).setdefault("_call", _Call(function, *arguments, **options))
                # Drop this frame, so that a reader's traceback shows the function they called and their own code.
                error.__traceback__ = error.__traceback__ and error.__traceback__.tb_next
                if "_render_traceback_" in vars(error):  # Its message says all that the reader needs.
                    error.__traceback__ = None
                raise

        hooked.__kwdefaults__ = function.__kwdefaults__  # type: ignore[attr-defined]  # `wraps` leaves these out
        return hooked

    def install(self, replacement: Replacement) -> None:
        """Replace the function for the rest of the process."""
        self._installed = (replacement,)

    def replaced_by(self, replacement: Replacement) -> AbstractContextManager[None]:
        """Replace the function within a `with` block."""
        return self._using((*self._replacements(), replacement))

    def suspended(self) -> AbstractContextManager[None]:
        """Call the original function within a `with` block."""
        return self._using(())

    def _replacements(self) -> tuple[Replacement, ...]:
        return self._current.get(self._installed)

    @contextmanager
    def _using(self, replacements: tuple[Replacement, ...]) -> Iterator[None]:
        token = self._current.set(replacements)
        try:
            yield
        finally:
            self._current.reset(token)


tidying_errors = Hook().attach
"""A decorator for a search that nothing replaces, which keeps our frames out of its refusals too."""
EXPLORE = Hook()
"""For `explore`."""
STRESS = Hook()
"""For `stress`."""
SIMULATE = Hook()
"""For `simulate`."""
FAILED_CLAIM = Hook()
"""For explaining a claim that has failed."""
ALARM = Hook()
"""For the timer that stops an endless check."""
SPACETIME = Hook()
"""For `spacetime`."""
PORTABLE_FIGURE = Hook()
"""For packing a displayed figure's drawing into an image."""
DIAL_FIGURE = Hook()
"""For the HTML of a figure with dials."""
DIAL_LABEL = Hook()
"""For the text of a slider or a field in a notebook."""
BOARD_FILE = Hook()
"""For the text of one of the board's scripts or style sheets."""
BOARD_SCENE = Hook()
"""For what a notebook's board is sent: a film, a level, a scene or advice."""
RANDOM_FRACTIONS = Hook()
"""For the simulator's streams of uniform random numbers."""
