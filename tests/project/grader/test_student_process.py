"""The student's process: whatever a submitted file does, the grader survives and reports it."""

import pytest

from tests.project.grading import run_grader

HEAD = """
from distlib.project.skeleton import *
class Server(Server):
    def on_request(self, client, serial, operation):
"""
"""A student's file, as far as the line in which he goes wrong."""


@pytest.mark.parametrize(
    ("line", "says"),
    [
        ("print('{\"tests\": []}', flush=True); raise SystemExit(0)", "ended the program"),
        ("import os; os._exit(0)", "ended the program"),
        ("return self, (Send(client, Answer(serial, [0] * 10**9)),)", "MemoryError"),
        ("return self, (Send(client, Answer(serial, 'a' * 10**6)),)", "grows without end"),
        ("while True: pass", "could not be judged"),
        ("import time; time.sleep(0.02); return self, ()", "never waits"),
        ("import tempfile; tempfile.TemporaryFile().write(b'a' * 10**6)", "No usable temporary directory"),
        ("return None", "must return (node, tuple of effects)"),
        ("return self, (Send('nobody', 1),)", "sends to 'nobody'"),
        ("this is no Python", "Line 5: this is no Python"),
    ],
)
def test_whatever_a_file_does_its_judge_goes_on_and_says_so(tmp_path, line, says):
    path = tmp_path / "my_store.py"
    path.write_text(f"{HEAD}        {line}\n")
    judged = run_grader(path)
    assert judged.returncode == 1
    assert says in judged.stdout
    assert "✓" not in judged.stdout


def test_a_file_from_windows_is_read(tmp_path):
    path = tmp_path / "my_store.py"
    path.write_bytes(b"\xef\xbb\xbf" + HEAD.replace("\n", "\r\n").encode() + b"        return 1 +\r\n")
    assert "Line 5: return 1 +" in run_grader(path).stdout
