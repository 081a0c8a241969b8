"""The student's process: whatever a submitted file does, the grader survives and reports it."""

import re
import sys

import pytest

from tests.project.grading import STORES, run_grader
from tests.repository import ROOT, read, source_of

HEAD = """
from distlib.project.skeleton import *
class Server(Server):
    def on_request(self, client, serial, operation):
"""
"""The beginning of a student's file, up to the faulty line."""
LIMITS_MEMORY = pytest.mark.skipif(sys.platform != "linux", reason="only Linux enforces the memory limit")
LIMITS_FILES = pytest.mark.skipif(sys.platform == "win32", reason="Windows has no limit on file sizes")


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("print('{\"tests\": []}', flush=True); raise SystemExit(0)", "exited the program"),
        ("import os; os._exit(0)", "uses `os`"),
        pytest.param("return self, (Send(client, Answer(serial, [0] * 10**9)),)", "MemoryError", marks=LIMITS_MEMORY),
        ("return self, (Send(client, Answer(serial, 'a' * 10**6)),)", "grows without bound"),
        pytest.param("while True: pass", "could not be graded", marks=pytest.mark.slow),
        ("import time; time.sleep(0.02); return self, ()", "uses `time`"),
        ("import tempfile; tempfile.TemporaryFile()", "uses `tempfile`"),
        ("return None", "must return (node, tuple of effects)"),
        ("return self", "Line 5: return self"),
        ("from distlib.node import Choose; return self, (Choose('coin', 'HT'),)", "support random choices"),
        ("return self, (Send('nobody', 1),)", "sends a message to 'nobody'"),
        ("this is no Python", "Line 5: this is no Python"),
    ],
)
def test_the_grader_survives_a_misbehaving_file_and_reports_the_problem(tmp_path, line, says):
    path = tmp_path / "my_store.py"
    path.write_text(f"{HEAD}        {line}\n", "utf-8")
    judged = run_grader(path)
    assert judged.returncode == 1
    assert says in judged.stdout
    assert "✓" not in judged.stdout


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("import os; os._exit(0)", "exited the program"),
        ("import time; time.sleep(0.02)", "must not sleep"),
        pytest.param(
            "import tempfile; tempfile.TemporaryFile().write(b'a' * 10**6)",
            "No usable temporary directory",
            marks=LIMITS_FILES,
        ),
    ],
)
def test_the_limits_also_apply_while_the_file_is_loaded(tmp_path, line, says):
    path = tmp_path / "my_store.py"
    path.write_text(f"{HEAD}        return self, ()\n{line}\n", "utf-8")
    judged = run_grader(path)
    assert judged.returncode == 1
    assert says in judged.stdout
    assert "✓" not in judged.stdout


def test_a_file_with_a_byte_order_mark_and_windows_line_endings_is_read(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_bytes(b"\xef\xbb\xbf" + HEAD.replace("\n", "\r\n").encode() + b"        return 1 +\r\n")
    assert "Line 5: return 1 +" in run_grader(path).stdout


def grade_at_home(folder, line, monkeypatch):
    """Grade step 1 of a correct store with one more line, beside some other files, and return what is printed."""
    for name in ("helper.py", "mailbox.py"):
        (folder / name).write_text("LIMIT = 3", "utf-8")
    (folder / "my_store.py").write_text((STORES / "one_class.py").read_text("utf-8") + f"\n{line}\n", "utf-8")
    monkeypatch.setenv("PYTHONPATH", str(folder))
    return run_grader(folder / "my_store.py", "--step", "1").stdout


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("import networkx", "`networkx` isn't available on Gradescope"),
        ("from helper import LIMIT", "`helper` isn't available on Gradescope"),
        ("from lib2to3.pytree import Leaf", "`lib2to3` isn't available on Gradescope"),
        ("from tkinter import Label", "`tkinter` isn't available on Gradescope"),
        ("from mailbox import LIMIT", "mailbox.py, because the grader gets only the file you submit"),
        ("open('README.md').close()", "README.md, because the grader gets only the file you submit"),
        ("import threading; threading.Thread().start()", "can't start a thread or a process"),
        ("import subprocess, sys; subprocess.run([sys.executable, '-V'])", "can't start a thread or a process"),
        ("from multiprocessing import Process", "`multiprocessing` isn't available on Gradescope"),
    ],
)
def test_what_would_fail_on_gradescope_fails_at_home_with_the_reason(tmp_path, monkeypatch, line, says):
    printed = grade_at_home(tmp_path, line, monkeypatch)
    assert says in " ".join(printed.split())
    assert line in printed
    assert "✓" not in printed


def test_a_store_may_keep_every_import_that_the_handout_shows(tmp_path, monkeypatch):
    handout = "\n".join(map(source_of, read(ROOT / "chapters/project.ipynb")["cells"]))
    imports = re.findall(r"(?m)^from \S+ import .*", handout)
    assert "from distlib.consistency import consensus" in imports
    lines = "def unused():\n    " + "\n    ".join(imports) + "\nunused()"  # They mustn't replace the store's names.
    assert "10 of 10 points" in grade_at_home(tmp_path, lines, monkeypatch)
