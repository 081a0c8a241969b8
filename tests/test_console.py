"""A command's hint names an interpreter that the user's shell can start."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from distlib._console import interpreter


def test_the_planning_hint_works_without_an_activated_environment(tmp_path):
    options = {"cwd": tmp_path, "env": os.environ | {"PATH": ""}, "capture_output": True, "text": True, "check": True}
    hint = subprocess.run([sys.executable, "-m", "distlib.planning"], **options).stdout.partition("run: ")[2].strip()
    assert "Orders database" in subprocess.run(hint, shell=True, **options).stdout


@pytest.mark.skipif(sys.platform == "win32", reason="the quoting and the file's mode are those of POSIX")
@pytest.mark.parametrize(("on_path", "expected"), [("my env/bin", "python"), ("system", "'my env/bin/python'")])
def test_plain_python_is_named_only_if_it_is_in_this_environment(tmp_path, monkeypatch, on_path, expected):
    for folder in ("my env/bin", "system"):
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "python").symlink_to(sys.executable)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("PATH", str(Path.cwd() / on_path))
    monkeypatch.setattr(sys, "executable", str(Path.cwd() / "my env/bin/python"))
    assert interpreter() == expected
