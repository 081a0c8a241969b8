"""The student's process: whatever a submitted file does, the grader survives and reports it."""

import sys

import pytest

from tests.project.grading import run_grader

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
        ("import os; os._exit(0)", "exited the program"),
        pytest.param("return self, (Send(client, Answer(serial, [0] * 10**9)),)", "MemoryError", marks=LIMITS_MEMORY),
        ("return self, (Send(client, Answer(serial, 'a' * 10**6)),)", "grows without bound"),
        pytest.param("while True: pass", "could not be graded", marks=pytest.mark.slow),
        ("import time; time.sleep(0.02); return self, ()", "must not sleep"),
        pytest.param(
            "import tempfile; tempfile.TemporaryFile().write(b'a' * 10**6)",
            "No usable temporary directory",
            marks=LIMITS_FILES,
        ),
        ("return None", "must return (node, tuple of effects)"),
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


def test_a_file_with_a_byte_order_mark_and_windows_line_endings_is_read(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_bytes(b"\xef\xbb\xbf" + HEAD.replace("\n", "\r\n").encode() + b"        return 1 +\r\n")
    assert "Line 5: return 1 +" in run_grader(path).stdout
