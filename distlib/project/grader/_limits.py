"""Limit the processor time, memory, file writes and privileges of a student's code, as far as the system allows."""

from __future__ import annotations

import os
import signal
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from importlib.util import find_spec

_POLL_SECONDS = 0.05
USER_VARIABLE = "DISTLIB_STUDENT_USER"
"""The environment variable that names the unprivileged user who should run the student's code."""


def limit_resources(memory_bytes: int) -> None:
    """Limit this process's memory and prevent it from writing to files. Skip any limit that the system refuses.

    If `USER_VARIABLE` is set, also become that user, or raise an exception if that is impossible.
    """
    if sys.platform != "win32" and find_spec("resource"):
        import resource

        for kind, limit in ((resource.RLIMIT_AS, memory_bytes), (resource.RLIMIT_FSIZE, 0)):
            with suppress(ValueError, OSError):
                resource.setrlimit(kind, (limit, limit))
    if user := os.environ.get(USER_VARIABLE):
        _become(user)


def _become(user: str) -> None:
    """Give up root for good, and with it the right to raise a limit again or to start another process."""
    if sys.platform == "win32":
        raise OSError("the grader can't switch users on Windows")
    import pwd
    import resource

    account = pwd.getpwnam(user)
    if account.pw_uid == 0:
        raise PermissionError(f"the user {user!r} has root's privileges")
    os.setgroups([])
    os.setgid(account.pw_gid)
    os.setuid(account.pw_uid)
    resource.setrlimit(resource.RLIMIT_NPROC, (0, 0))  # a child process could outlive its check's time limit


def missing_limits_note(memory_bytes: int) -> str:
    """Return a note about the limits that this system can't enforce, or "" if it enforces them all."""
    if not find_spec("resource"):
        missing = f"limit your code to {memory_bytes >> 20} MiB of memory or stop it from writing files"
    elif sys.platform == "darwin":
        missing = f"limit your code to {memory_bytes >> 20} MiB of memory"
    else:
        return ""
    return (
        f"Note: on this system, the grader can't {missing}. "
        "It does on Linux, so code that passes here could still fail there."
    )


def start_alarm(seconds: float, interrupt: Callable[..., None]) -> None:
    """Raise the same exception as `interrupt` in this thread, after another `seconds` of processor time."""
    if sys.platform != "win32" and hasattr(signal, "setitimer"):
        signal.signal(signal.SIGVTALRM, interrupt)
        signal.setitimer(signal.ITIMER_VIRTUAL, seconds)
    elif sys.platform != "emscripten":  # a browser has no threads
        _watchdog().start(seconds, interrupt)


def cancel_alarm() -> None:
    """Cancel the alarm that `start_alarm` set."""
    if sys.platform != "win32" and hasattr(signal, "setitimer"):
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
    elif sys.platform != "emscripten":
        _watchdog().cancel()


class _Watchdog:
    """A background thread that takes the place of the processor-time signal, which Windows doesn't have."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._alarm: tuple[float, int, Callable[..., None]] | None = None
        threading.Thread(target=self._watch, name="distlib-watchdog", daemon=True).start()

    def start(self, seconds: float, interrupt: Callable[..., None]) -> None:
        with self._lock:
            self._alarm = time.process_time() + seconds, threading.get_ident(), interrupt

    def cancel(self) -> None:
        with self._lock:
            self._alarm = None

    def _watch(self) -> None:
        while True:
            threading.Event().wait(_POLL_SECONDS)  # `time.sleep` is disabled in the student's process
            with self._lock:
                if self._alarm is None:
                    continue
                deadline_seconds, thread, interrupt = self._alarm
                if time.process_time() >= deadline_seconds:
                    self._alarm = None
                    try:
                        interrupt()
                    except Exception as error:
                        _raise_in_thread(thread, error)


@cache
def _watchdog() -> _Watchdog:
    return _Watchdog()


def _raise_in_thread(thread: int, error: Exception) -> None:
    """Raise a copy of an exception in another thread, as soon as that thread next executes Python code."""
    import ctypes  # imported here because only the watchdog needs it

    # The interpreter accepts only a class, which it calls without arguments, so a subclass has to carry the message.
    kind = type(type(error).__name__, (type(error),), {"__str__": lambda _: str(error)})
    ctypes.pythonapi.PyThreadState_SetAsyncExc(ctypes.c_ulong(thread), ctypes.py_object(kind))
