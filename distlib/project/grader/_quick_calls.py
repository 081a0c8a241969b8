"""Call a student's handlers by number, which is several times as fast as the grader's ordinary calls.

The random search makes tens of thousands of calls that it will never show to anyone. Here a server's state, a saved
value and a message are just numbers, a message's content crosses the pipe once, and nothing is validated or formatted.
A failure is always replayed with ordinary calls before it is reported.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple, TypeAlias

from distlib.node import CancelTimer, Save, Send, SetTimer

NOTHING = 0
"""The number of None, which is what a server finds on an empty disk."""

QuickEffect: TypeAlias = tuple[Any, ...]
"""One of ("Send", target, message), ("Save", number), ("SetTimer", name, range) and ("CancelTimer", name)."""


class QuickMessage(NamedTuple):
    """A message's number and class name. `content` is the message itself, unless the student defined its class."""

    number: int
    kind: str
    content: Any


class QuickCalls:
    """The grader's side, which caches every result. `ask` sends a question to `QuickAnswers.answer`."""

    def __init__(self, ask: Callable[..., Any]) -> None:
        self._ask = ask
        ask("forget")  # This frees the memory that any earlier search has used.
        self._messages: dict[int, QuickMessage] = {}
        self._own_messages: dict[Any, QuickMessage] = {}
        self._results: dict[Any, tuple[int, list[QuickEffect]]] = {}

    @property
    def count(self) -> int:
        """The number of calls that have reached the student's code."""
        return len(self._results)

    def number(self, value: Any) -> int:
        """Return the number of a value, such as a server that an ordinary call has made."""
        return int(self._ask("number", value))

    def message(self, content: Any) -> QuickMessage:
        """Return the numbered form of a message that the grader has made."""
        if content not in self._own_messages:
            message = QuickMessage(self.number(content), type(content).__name__, content)
            self._own_messages[content] = self._messages.setdefault(message.number, message)
        return self._own_messages[content]

    def call(self, *question: Any) -> tuple[int, list[QuickEffect]]:
        """Call a handler, with the arguments of `QuickAnswers.call`, and return the new state and the effects."""
        if question not in self._results:
            state, effects = self._ask("call", *question)
            self._results[question] = state, [self._with_message(effect) for effect in effects]
        return self._results[question]

    def _with_message(self, effect: QuickEffect) -> QuickEffect:
        if effect[0] != "Send":
            return effect
        _, target, number, *description = effect
        if description:
            self._messages[number] = QuickMessage(number, *description)
        return "Send", target, self._messages[number]


class QuickAnswers:
    """The student's side, which keeps the values. `known` holds the project's own message classes, by name."""

    def __init__(self, known: dict[str, type]) -> None:
        self._known = known
        self.forget()

    def answer(self, method: str, *arguments: Any) -> Any:
        """Call one of the three methods below."""
        return getattr(self, method)(*arguments)

    def forget(self) -> None:
        """Discard every value."""
        self._values: list[Any] = [None]
        self._numbers: dict[tuple[type, Any], int] = {}
        self._described: set[int] = set()

    def number(self, value: Any) -> int:
        """Return the number of a value, which equal values share."""
        number = self._numbers.setdefault((type(value), value), len(self._values))
        if number == len(self._values):
            self._values.append(value)
        return number

    def call(self, state: int, handler: str, stimulus: Any, source: str = "") -> tuple[int, list[QuickEffect]]:
        """Call a handler. The stimulus is a timer's name, or the number of a message or of a saved value."""
        server = self._values[state]
        if handler == "on_message":
            after, effects = server.on_message(source, self._values[stimulus])
        elif handler == "on_start":
            after, effects = server.on_start(self._values[stimulus])
        else:
            after, effects = server.on_timer(stimulus)
        return state if after is server else self.number(after), [self._numbered(effect) for effect in effects]

    def _numbered(self, effect: Any) -> QuickEffect:
        match effect:
            case Send():
                number, kind = self.number(effect.message), type(effect.message)
                if number in self._described:
                    return "Send", effect.target, number
                self._described.add(number)
                content = effect.message if self._known.get(kind.__name__) is kind else None
                return "Send", effect.target, number, kind.__name__, content
            case Save():
                self._values.append(effect.value)
                return "Save", len(self._values) - 1
            case SetTimer():
                return "SetTimer", effect.name, effect.range_seconds
            case CancelTimer():
                return "CancelTimer", effect.name
        raise TypeError(f"{effect!r} isn't an effect that the grader allows")
