"""Scripts can rely on the exit status, which is 1 if and only if the history contains a violation."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from distlib.judge import main
from distlib.judge._files import command

GOOD = "process,f,value,start,end\na,write,1,1,2\nb,read,1,3,4\n"
BAD = GOOD.replace("read,1", "read,2")


@pytest.fixture
def file(tmp_path: Path) -> Path:
    return tmp_path / "history.csv"


def run(file: Path, *arguments: str, **environment: str) -> subprocess.CompletedProcess[bytes]:
    command = [sys.executable, "-m", "distlib.judge", str(file), *arguments]
    return subprocess.run(command, capture_output=True, env={**os.environ, **environment}, check=False, timeout=60)


@pytest.mark.parametrize(("text", "status"), [(GOOD, 0), (BAD, 1)])
def test_the_verdict_is_printed_on_a_terminal_without_unicode(file: Path, text: str, status: int) -> None:
    file.write_text(text.replace("a,", "Zoë,"), encoding="utf-8")
    for encoding in ("ascii", "cp1252"):
        done = run(file, PYTHONIOENCODING=encoding, PYTHONUTF8="0")
        assert (done.returncode, done.stderr) == (status, b"")
        assert b"b: read -> " in done.stdout


@pytest.mark.parametrize(("text", "status"), [(GOOD, 0), (BAD, 1)])
def test_failing_to_save_the_picture_does_not_change_the_exit_status(
    file: Path, text: str, status: int, capsys: pytest.CaptureFixture[str]
) -> None:
    file.write_text(text, encoding="utf-8")
    assert main([str(file), "--picture", str(file.parent / "nowhere" / "conflict.html")]) == status
    assert "No picture: " in capsys.readouterr().err


def test_a_closed_pipe_does_not_change_the_exit_status(file: Path) -> None:
    file.write_text(BAD, encoding="utf-8")
    read, write = os.pipe()
    os.close(read)
    try:
        done = subprocess.run(
            [sys.executable, "-m", "distlib.judge", str(file)], stdout=write, stderr=subprocess.PIPE, check=False
        )
    finally:
        os.close(write)
    assert (done.returncode, done.stderr) == (1, b"")


@pytest.mark.parametrize("error", [MemoryError(), RecursionError("too deep"), KeyError("x")])
def test_an_internal_error_is_not_reported_as_a_violation(
    file: Path, error: Exception, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    def fail(*_: object, **__: object) -> None:
        raise error

    monkeypatch.setattr(command, "judge", fail)
    assert main([str(file)]) == 2
    assert "history.csv: " in capsys.readouterr().err


def test_a_missing_file_exits_with_status_2(file: Path) -> None:
    assert main([str(file)]) == 2


def test_a_long_check_reports_its_progress(
    file: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(command, "SECONDS_BETWEEN", 0)
    rows = [*(f"a,write,{n},{n},{n}.5" for n in range(2_499)), "a,read,2498,2499,2499.5"]
    file.write_text("\n".join(["process,f,value,start,end", *rows]), encoding="utf-8")
    assert main([str(file)]) == 0
    assert "850 of 2,500 operations linearized" in capsys.readouterr().err


@pytest.mark.parametrize(("history", "picture"), [("a.svg", "a.svg"), ("a.csv", "notes.html")])
def test_the_picture_never_overwrites_another_file(tmp_path: Path, history: str, picture: str) -> None:
    for name in history, picture:
        (tmp_path / name).write_text(BAD, encoding="utf-8")
    main([str(tmp_path / history), "--picture", str(tmp_path / picture)])
    assert (tmp_path / picture).read_text(encoding="utf-8") == BAD


@pytest.mark.parametrize("name", ["conflict.html", "conflict.svg"])
def test_the_picture_replaces_an_earlier_one(file: Path, name: str) -> None:
    for text, status in (GOOD, 0), (BAD, 1):
        file.write_text(text, encoding="utf-8")
        assert main([str(file), "--picture", str(file.parent / name)]) == status
