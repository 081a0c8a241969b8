"""The package works without the features that Windows and macOS lack. Most of these tests imitate them on Linux."""

from __future__ import annotations

import errno
import mimetypes
import os
import subprocess
import sys
import threading
from pathlib import Path
from types import SimpleNamespace
from unittest.mock import Mock
from urllib.request import ProxyHandler, build_opener

import pytest

from book.serve import make_server
from distlib import _console
from distlib.project.grader import _limits
from distlib.runtimes.sockets import _system
from distlib.systems import server
from tests.platforms import hide_posix
from tests.repository import NOTEBOOKS, ROOT, read, source_of

STORE = """
from distlib.project.skeleton import *
class Server(Server):
    def on_request(self, client, serial, operation):
        {}
"""


def python(*arguments: str | Path, **environment: str) -> subprocess.CompletedProcess[bytes]:
    command = [sys.executable, *map(str, arguments)]
    return subprocess.run(command, cwd=ROOT, env=os.environ | environment, capture_output=True, timeout=300)


@pytest.mark.parametrize(
    ("command", "encoding"),
    [("distlib.project", "cp1252"), ("distlib.project", "gbk"), ("distlib.project.job", "ascii")],
)
def test_the_grader_reports_in_any_encoding(command, encoding, tmp_path):
    done = python("-m", command, tmp_path / "решение.py", PYTHONIOENCODING=encoding)
    assert done.stderr == b""
    assert b"\n  x " in done.stdout
    assert b" points." in done.stdout


@pytest.mark.parametrize(
    ("platform", "filename", "is_closed"),
    [("win32", None, True), ("win32", "what?.html", False), ("linux", None, False)],
)
def test_an_invalid_argument_means_a_closed_pipe_only_on_windows(platform, filename, is_closed, monkeypatch):
    monkeypatch.setattr(_console, "sys", SimpleNamespace(platform=platform))
    assert _console.is_closed_pipe(OSError(errno.EINVAL, "Invalid argument", filename)) == is_closed


def test_a_handler_may_print_any_character(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_text(STORE.format("print('✓'); raise KeyError('after printing')"), "utf-8")
    assert b"KeyError: 'after printing'" in python("-m", "distlib.project", path, PYTHONIOENCODING="cp1252").stdout


def test_the_grader_never_uses_the_encoding_of_the_locale(tmp_path):
    strict = {"PYTHONWARNDEFAULTENCODING": "1", "PYTHONWARNINGS": "error::EncodingWarning"}
    arguments = tmp_path / "my_store.py", "--step", "1", "--results", tmp_path / "results.json"
    done = python("-m", "distlib.project", *arguments, **strict)
    assert done.stderr == b""
    assert b" points for step 1." in done.stdout


@pytest.mark.slow
def test_an_endless_loop_is_stopped_without_a_timer_signal(tmp_path, monkeypatch):
    hide_posix(tmp_path, monkeypatch)
    path = tmp_path / "my_store.py"
    path.write_text(STORE.format("while True: pass"), "utf-8")
    output = python("-m", "distlib.project", path).stdout
    assert b"A handler ran for 3 s without returning" in output
    assert b"Line 5: while True: pass" in output
    assert b"the grader can't limit your code to 300 MiB of memory or stop it" in output


@pytest.mark.parametrize(("platform", "is_noted"), [("linux", False), ("darwin", True)])
def test_the_grader_says_that_macos_has_no_memory_limit(platform, is_noted, monkeypatch):
    monkeypatch.setattr(_limits, "sys", SimpleNamespace(platform=platform))
    monkeypatch.setattr(_limits, "find_spec", Mock())
    assert ("300 MiB of memory." in _limits.missing_limits_note(300 << 20)) == is_noted


def test_an_endless_loop_in_a_notebook_is_stopped_without_a_timer_signal(tmp_path, monkeypatch):
    hide_posix(tmp_path, monkeypatch)
    check = """
from distlib.project.grader import student_process
from distlib.project.store import PROJECT
student_process.HANDLER_SECONDS = 0.5
print(PROJECT.judge(Server)[0][1].says)
"""
    assert b"A handler ran for 0.5 s" in python("-c", STORE.format("while True: pass") + check).stdout


def test_a_refused_memory_limit_does_not_prevent_the_file_limit(monkeypatch):
    resource = Mock(**{"setrlimit.side_effect": [ValueError, None]})
    monkeypatch.setitem(sys.modules, "resource", resource)
    monkeypatch.setattr(_limits, "sys", SimpleNamespace(platform="darwin"))
    monkeypatch.setattr(_limits, "find_spec", Mock())
    _limits.limit_resources(1 << 20)
    resource.setrlimit.assert_called_with(resource.RLIMIT_FSIZE, (0, 0))


@pytest.fixture
def fcntl(monkeypatch):
    """Imitate macOS, and return the mock that stands for its `fcntl` module."""
    module = Mock()
    monkeypatch.setitem(sys.modules, "fcntl", module)
    monkeypatch.setattr(_system, "sys", SimpleNamespace(platform="darwin"))
    monkeypatch.setattr(os, "fsync", Mock())
    return module


def test_a_sync_flushes_the_cache_of_the_drive_on_macos(fcntl):
    _system.sync(7)
    fcntl.fcntl.assert_called_once_with(7, fcntl.F_FULLFSYNC)


def test_a_sync_falls_back_to_fsync_only_if_a_full_sync_is_unsupported(fcntl):
    fcntl.fcntl.side_effect = [OSError(errno.EIO, "the disk is broken"), OSError(errno.ENOTSUP, "not supported")]
    with pytest.raises(OSError, match="broken"):
        _system.sync(7)
    _system.sync(8)
    os.fsync.assert_called_once_with(8)


def test_an_old_python_is_told_which_version_it_needs():
    done = python("-c", "import sys; sys.version_info = (3, 9, 6); import distlib")
    assert done.returncode == 1
    assert done.stderr.startswith(b"distlib needs Python 3.11 or later, but this is Python 3.9.")


@pytest.mark.parametrize("need", [server.program, server.package, server.data_folder])
def test_a_lab_on_windows_recommends_wsl(need, monkeypatch):
    monkeypatch.setattr(server, "sys", SimpleNamespace(platform="win32"))
    with pytest.raises(server.SystemUnavailable, match=r"need Linux.*WSL"):
        need("etcd")


def test_every_lab_says_that_it_needs_linux_or_wsl():
    introductions = [source_of(read(path)["cells"][0]) for path in NOTEBOOKS if path.name.startswith("lab_")]
    assert introductions
    assert all("Linux" in text and "WSL" in text for text in introductions)


def test_scripts_are_served_as_javascript_whatever_the_system_says(tmp_path, monkeypatch):
    monkeypatch.setattr(mimetypes, "guess_type", lambda *_: ("text/plain", None))
    (tmp_path / "page.js").write_bytes(b"")
    with make_server(tmp_path) as site:
        threading.Thread(target=site.serve_forever, daemon=True).start()
        with build_opener(ProxyHandler({})).open(f"http://127.0.0.1:{site.server_port}/page.js") as response:
            media_type = response.headers["Content-Type"]
        site.shutdown()
    assert media_type == "text/javascript"
