"""A student's class, asked what its servers do. A file runs in a process of its own, and sees nothing of the judge.

The judge knows of a server a number, and no more. All else stays where it was made. What comes through the pipe is
JSON, and of that only the given messages and effects are made again. So whatever a file prints, ends or changes in its
own Python, it can only be a better or a worse server. Each question is asked once: handlers are pure, so the answer is
remembered. Whoever hides something outside of the nodes mixes up what happens in one run with all others.
"""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import time
import traceback
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from functools import cache, lru_cache
from importlib import import_module
from pathlib import Path
from threading import Timer
from types import ModuleType
from typing import Any

from distlib.node import CancelTimer, Save, Send, SetTimer, require_nodes, values_of
from distlib.runtimes import purity
from distlib.runtimes.equality import Exactly
from distlib.runtimes.validation import require_step

EFFECTS = {kind.__name__: kind for kind in (Send, Save, SetTimer, CancelTimer)}
MEMORY_BYTES = 300 << 20
LONGEST_ANSWER = 1 << 18
HANDLER_SECONDS = 3.0
"""Of the processor's time, whatever else it does. A handler takes less than a thousandth of that."""
NOT_JUDGED = "This could not be judged:"
MOST_STEPS = 150_000
"""Of nodes in one check: a right solution needs a quarter of them."""
MOST_QUESTIONS = 12_000
"""To a student's class in one check. What was asked before is known, and costs little."""

WATCHED = 30
"""How many steps of each kind are taken twice, to see whether the handlers are pure."""


class StoppedError(Exception):
    """The student's code failed, or ended; or, without a word, the time is over. The trace leads to there."""

    trace: Any = None


class EndlessError(Exception):
    """A handler does not return."""


class TooMuchError(Exception):
    """There is more to try than one check has room for."""


class Thing:
    """Something of the student's own, as the judge has it: a server, or what only servers know."""

    def __init__(self, number: int, text: str, student: Student) -> None:
        self.number, self.text, self.student = number, text, student
        self.steps: dict[Any, Any] = {}

    def __str__(self) -> str:
        return self.text

    __repr__ = __str__

    def on_start(self, saved: Any) -> Any:
        return self.ask("on_start", saved)

    def on_timer(self, name: Any) -> Any:
        return self.ask("on_timer", name)

    def on_message(self, source: str, message: Any) -> Any:
        return self.ask("on_message", message, source)

    def ask(self, handler: str, stimulus: Any, source: str = "") -> Any:
        """Return what a handler does. Equal messages are one and the same here, so that none is compared."""
        key = handler, source, stimulus if stimulus.__class__ is str else id(stimulus)
        if key not in self.steps:
            given = (source, stimulus) if source else (stimulus,)
            self.steps[key] = stimulus, self.student.ask(self.number, handler, *given)
        return self.steps[key][1]

    def look(self, name: str) -> Any:
        """Return a field of a server: for help only. Or its "size", in letters."""
        return self.student.ask(self.number, "look", name)

    def label(self) -> str:
        return ""


@cache
def known(messages: str) -> dict[str, type]:
    """Return what both sides know by its name: effects, and the messages of a module."""
    module = import_module(messages)
    return EFFECTS | {name: vars(module)[name] for name in module.__all__}


@lru_cache(maxsize=1 << 16)
def one(value: Any) -> Any:
    """Return the first of all equal values."""
    return value


def encode(value: Any, kinds: dict[str, type], number: Callable[[Any], int]) -> Any:
    """Return a value as JSON has it; `number` says how to call what is not known."""
    if value is None or type(value) in (bool, int, float, str):
        return value
    if type(value) in (tuple, list):
        return [encode(each, kinds, number) for each in value]
    name = type(value).__name__
    if name == "Save":
        return {name: [{"Thing": [number(value.value), str(value.value)[:200]]}, True]}
    if kinds.get(name) is type(value):
        return {name: [encode(each, kinds, number) for each in values_of(value)]}
    return {"Thing": [number(value), str(value)[:200]]}


def decode(plain: Any, kinds: dict[str, type], thing: Callable[[int, str], Any]) -> Any:
    """Return the value that JSON stands for; `thing` makes what is not known from its number and its text."""
    if isinstance(plain, list):
        return tuple([decode(each, kinds, thing) for each in plain])
    if not isinstance(plain, dict):
        return plain
    ((name, values),) = plain.items()
    return thing(*values) if name == "Thing" else one(kinds[name](*decode(values, kinds, thing)))


class Student:
    """Makes nodes of a student's class, and asks them. The class is in a file, or, in a notebook, here."""

    def __init__(self, given: Any, messages: str = "distlib.project.messages") -> None:
        self.given, self.messages = given, messages
        self.things: dict[int, Thing] = {}
        self.process: Any = None
        self.stopped = False
        self.steps = self.questions = 0
        self.here = None if isinstance(given, Path) else Answers(lambda name: getattr(given, name, given), messages, "")

    def __enter__(self) -> Student:
        return self

    def __exit__(self, *error: object) -> None:
        self.stop()

    def make(self, kind: str, *arguments: Any) -> Thing:
        """Return a new node, as the student's class of this name does."""
        node: Thing = self.ask(None, kind, *arguments)[0]
        return node

    def thing(self, number: int, text: str) -> Thing:
        """Return what the student's process calls by a number."""
        if number not in self.things:
            self.things[number] = Thing(number, text, self)
        return self.things[number]

    def count(self) -> None:
        """Count one more step of a search, and end a search that is too long."""
        self.steps += 1
        if self.steps > MOST_STEPS or self.questions > MOST_QUESTIONS:
            raise TooMuchError

    def ask(self, *question: Any) -> Any:
        """Return what a handler does."""
        self.questions += 1
        plain = encode(question, known(self.messages), lambda thing: thing.number)
        answer, error = self.here.answer(plain) if self.here else self.over_pipe(plain)
        if error:
            raise StoppedError(error)
        return decode(answer, known(self.messages), self.thing)

    def over_pipe(self, question: Any) -> Any:
        """Ask the student's process."""
        if self.process is None:
            command = [sys.executable, "-m", "distlib.project.grader.student_process", str(self.given), self.messages]
            self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        with suppress(OSError, ValueError):  # it has ended: the answer is nothing
            self.process.stdin.write(json.dumps(question).encode() + b"\n")
            self.process.stdin.flush()
        answer = self.process.stdout.readline(LONGEST_ANSWER)
        if answer.endswith(b"\n"):
            return json.loads(answer)
        if self.stopped:
            raise StoppedError
        if answer:
            raise StoppedError(f"What `{question[1]}` returns grows without end. What do you keep for ever?")
        raise StoppedError("Your file ended the program. A node never does: it returns from its handler.")

    @contextmanager
    def limited(self, seconds: float) -> Iterator[None]:
        """Begin to count, and end the student's process after so many seconds.

        In a page there is none, and no thread that could do it.
        """
        self.steps = self.questions = 0
        timer = Timer(seconds, self.kill)
        if not self.here:
            timer.start()
        try:
            yield
        finally:
            timer.cancel()

    def kill(self) -> None:
        """End the student's process, whatever it does."""
        self.stopped = True
        if self.process:
            self.process.kill()
            self.process.wait()

    def stop(self) -> None:
        """End the student's process, and forget it."""
        self.kill()
        for pipe in (self.process.stdin, self.process.stdout) if self.process else ():
            with suppress(OSError):
                pipe.close()


class Answers:
    """Where the student's class is: takes questions, and keeps all that it has said."""

    def __init__(self, load: Callable[[str], Any], messages: str, path: str) -> None:
        self.load, self.known, self.path = load, known(messages), path
        self.numbers: dict[Exactly, int] = {}
        self.things: list[Any] = []
        self.asked: Counter[Any] = Counter()

    def number(self, value: Any) -> int:
        """Return the number of a value, a new one if it was not seen before."""
        number = self.numbers.setdefault(Exactly(value), len(self.things))
        if number == len(self.things):
            self.things.append(value)
        return number

    def answer(self, question: Any) -> Any:
        """Return what a handler does, and what went wrong, if anything did."""
        alarm = getattr(signal, "setitimer", None)
        try:
            if alarm:
                signal.signal(signal.SIGVTALRM, too_long)
                alarm(signal.ITIMER_VIRTUAL, HANDLER_SECONDS)
            number, handler, *given = decode(question, self.known, lambda number, _: self.things[number])
            if number is None:
                answer: Any = self.load(handler)(*given), ()
                require_nodes({handler: answer[0]})
            elif handler == "look":
                thing = self.things[number]
                answer = len(str(thing)) if given[0] == "size" else getattr(thing, given[0], None)
            else:
                answer = self.step(self.things[number], handler, *given)
            return encode(answer, self.known, self.number), ""
        except Exception as error:
            return None, say(error, self.path)
        finally:
            if alarm:
                alarm(signal.ITIMER_VIRTUAL, 0)

    def step(self, node: Any, handler: str, *stimulus: Any) -> Any:
        """Return the step that a handler takes. Whether it is pure is looked at for some time: that is slow."""
        self.asked[handler, type(stimulus[-1])] += 1
        if self.asked[handler, type(stimulus[-1])] <= WATCHED:
            step = purity.ask(node, handler, *stimulus)
        else:
            step = require_step(handler, getattr(node, handler)(*stimulus))
        for effect in step[1]:
            if type(effect).__name__ not in EFFECTS:
                raise TypeError(f"{handler} returned {effect!r}, and a node here has {', '.join(EFFECTS)}")
        return step


def too_long(*signal: object) -> None:
    """Interrupt a handler."""
    raise EndlessError(f"it has computed for {HANDLER_SECONDS:g} s, and not returned. Does it ever?")


def refuse_to_wait(seconds: float) -> None:
    """Stand in for `time.sleep`."""
    raise RuntimeError("a handler never waits: it returns a `SetTimer`")


def say(error: BaseException, path: str) -> str:
    """Return what an error says, and the last line of the student's that led to it."""
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if frame.line and (frame.filename == path or not Path(frame.filename).exists())]
    line = [f"Line {frame.lineno}: {frame.line}" for frame in own[-1:]]
    if isinstance(error, SyntaxError) and error.text:
        line = [f"Line {error.lineno}: {error.text.strip()}"]
    kind = NOT_JUDGED if isinstance(error, EndlessError) else f"{type(error).__name__}:"
    return "\n".join([f"{kind} {getattr(error, 'msg', error)}", *line])


def main(path: str, messages: str) -> None:
    """Be the student's process. What the file prints goes nowhere, and it writes to no disk."""
    questions, answers = os.fdopen(os.dup(0)), os.fdopen(os.dup(1), "w")
    for standard in (0, 1):
        os.dup2(os.open(os.devnull, os.O_RDWR), standard)
    with suppress(ImportError, ValueError):
        import resource

        resource.setrlimit(resource.RLIMIT_AS, (MEMORY_BYTES, MEMORY_BYTES))
        resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0))

    time.sleep = refuse_to_wait  # type: ignore[assignment]

    def load(kind: str) -> Any:
        if "student" not in sys.modules:
            student = sys.modules["student"] = ModuleType("student")
            exec(compile(Path(path).read_bytes(), path, "exec"), vars(student))
        return getattr(sys.modules["student"], kind)

    asked = Answers(load, messages, path)
    for line in questions:
        answers.write(json.dumps(asked.answer(json.loads(line))) + "\n")
        answers.flush()


if __name__ == "__main__":
    main(*sys.argv[1:])
