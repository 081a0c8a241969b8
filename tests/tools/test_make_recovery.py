"""The task runner stops quietly at Ctrl-C, and replaces a broken environment without losing the reader's files."""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import venv
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

import make_environment
import make_programs
import pytest

import make
from tests.repository import ROOT
from tools.site.record import record

pytestmark = pytest.mark.skipif(os.name == "nt", reason="needs symbolic links and process groups")
VERSION = "{}.{}".format(*sys.version_info)
LIBRARY = Path(f".venv/lib/python{VERSION}/site-packages")
PYTHON, STAMP = Path(".venv/bin/python"), Path(".venv/.installed")


def add_package(name):
    metadata = LIBRARY / f"{name}-1.0.dist-info"
    metadata.mkdir()
    for path in (LIBRARY / f"{name}.py", metadata / "INSTALLER"):
        path.touch()


@pytest.fixture
def install(tmp_path, monkeypatch, capsys):
    """Make a real environment with a stand-in for a package. Return a function that returns the task's output."""

    def install(**variables):
        make.Tasks(variables).packages()
        return capsys.readouterr().out

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(make, "ROOT", Path.cwd())
    monkeypatch.setattr(make, "run", lambda *command, **options: 0)
    monkeypatch.setattr(make, "run_pip", lambda command, log: None)
    monkeypatch.setattr(make_environment, "find_python", lambda versions: [sys.executable])
    monkeypatch.setattr(make_environment, "run", lambda *command: venv.create(command[-1], symlinks=True))
    Path("requirements.txt").touch()
    install()
    add_package("pandas")
    return install


def test_a_sound_environment_is_left_alone_despite_a_stray_python_home(install, monkeypatch):
    monkeypatch.setenv("PYTHONHOME", "nowhere")
    assert install() == ""


@pytest.mark.parametrize(
    "damage",
    [
        pytest.param(PYTHON.unlink, id="Python was removed"),
        pytest.param(lambda: LIBRARY.parent.rename(".venv/lib/python3.9"), id="Python was upgraded"),
        pytest.param(lambda: STAMP.write_bytes(b"/elsewhere\n"), id="the folder has moved"),
        pytest.param((LIBRARY / "pandas-1.0.dist-info/INSTALLER").unlink, id="pip was interrupted"),
        pytest.param(lambda: (LIBRARY / "mine.pth").write_bytes(b"import os; os._exit(1)"), id="Python can't start"),
    ],
)
def test_an_unusable_environment_is_set_aside_and_made_again(install, damage):
    for name in ("pip.conf", "notes.txt"):
        Path(".venv", name).touch()
    damage()
    assert "now in .venv/old-1" in install()
    assert Path(".venv/pip.conf").exists()
    assert Path(".venv/old-1/notes.txt").exists()
    assert [path.parts[1] for path in Path(".venv/old-1/lib").rglob("pandas.py")] == ["old-1"]
    assert not (LIBRARY / "pandas.py").exists()
    assert install() == ""


def test_a_command_waits_for_another_that_is_installing_and_then_keeps_its_work(install):
    unfinished = LIBRARY / "pandas-1.0.dist-info/INSTALLER"
    with ThreadPoolExecutor(1) as pool:
        with make.Tasks({}).venv.locked():
            unfinished.unlink()
            second = pool.submit(install)
            assert not wait([second], timeout=0.5).done
            unfinished.touch()
        assert second.result() == ""


def test_a_second_repair_keeps_what_the_first_moved_aside(install):
    for text in ("first", "second"):
        PYTHON.with_name("backup.sh").write_text(text, encoding="utf-8")
        PYTHON.unlink()
        install()
    assert [path.read_bytes() for path in sorted(Path(".venv").glob("*/bin/backup.sh"))] == [b"first", b"second"]


@pytest.mark.parametrize("is_linked", [True, False])
def test_a_broken_environment_outside_the_project_is_left_whole(install, tmp_path_factory, is_linked):
    outside = tmp_path_factory.mktemp("outside") / "mine"
    PYTHON.unlink()
    Path(".venv").rename(outside)
    if is_linked:
        Path(".venv").symlink_to(outside)
    files = {*outside.rglob("*")}
    with pytest.raises(SystemExit, match="inside the book's folder"):
        install(ENVIRONMENT=".venv" if is_linked else str(outside))
    assert {*outside.rglob("*")} == files


def test_a_link_to_an_environment_inside_the_project_is_repaired(install):
    PYTHON.unlink()
    Path(".venv").rename("real")
    Path(".venv").symlink_to("real")
    assert "made again" in install()
    assert PYTHON.exists()


def test_cleaning_leaves_a_folder_that_is_not_inside_the_project(install, tmp_path_factory):
    outside = tmp_path_factory.mktemp("outside")
    for folder in (outside, Path.cwd()):
        make.Tasks({"ENVIRONMENT": str(folder)}).clean()
        assert folder.exists()
    make.Tasks({}).clean()
    assert not Path(".venv").exists()


def test_cleaning_leaves_the_users_own_files_and_names_them(install, capsys):
    own = [Path("build/teaching/final.md"), Path("build/midterm/key.md"), Path("workbook/mine.ipynb")]
    built = [Path("build/_build/html/index.html"), Path("build/.built"), Path("build/bdist.win-amd64/wheel")]
    for path in own + built:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.touch()
    make.Tasks({"ENVIRONMENT": "workbook"}).clean()
    assert [path for path in own + built if path.exists()] == own
    assert "build/midterm, build/teaching" in capsys.readouterr().out


def test_cleaning_leaves_a_page_that_was_added_to_the_site(install):
    site = Path("build/site")
    site.mkdir(parents=True)
    (site / "index.html").touch()
    record(site)
    (site / "syllabus.html").touch()
    make.Tasks({}).clean()
    assert [*site.iterdir()] == [site / "syllabus.html"]


def test_a_startup_file_may_print(install):
    (LIBRARY / "chatty.pth").write_text("import atexit; print('hi', end=''); atexit.register(print, '[bye]')", "utf-8")
    assert install() == ""


@pytest.mark.slow
def test_an_environment_without_pip_gains_it_and_keeps_its_packages(install, monkeypatch):
    monkeypatch.setattr(make, "run", make_programs.run)
    monkeypatch.setenv("PIP_NO_INDEX", "1")
    STAMP.unlink()
    install()
    subprocess.run([PYTHON, "-c", "import pandas, pip._internal"], check=True)


def test_a_folder_that_is_not_a_virtual_environment_is_never_emptied(install):
    Path(".venv/pyvenv.cfg").unlink()
    STAMP.write_bytes(b"/elsewhere\n")
    with pytest.raises(SystemExit, match="isn't a virtual environment"):
        install()
    assert (LIBRARY / "pandas.py").exists()


def test_an_environment_outside_the_project_survives_the_projects_move(install, monkeypatch):
    monkeypatch.setattr(make, "ROOT", Path.cwd() / "moved")
    assert install(ENVIRONMENT=str(Path.cwd() / ".venv")) == "Installing the packages in requirements.txt\n"
    assert (LIBRARY / "pandas.py").exists()


def test_nothing_is_removed_unless_a_supported_python_can_replace_it(install, monkeypatch):
    monkeypatch.setattr(make_environment, "find_python", make_programs.find_python)
    PYTHON.unlink()
    with pytest.raises(SystemExit, match="None was found"):
        install(PYTHONS="3.99")
    assert (LIBRARY / "pandas.py").exists()


@pytest.mark.parametrize("reaction", ["raise", "pass"])
def test_ctrl_c_stops_the_tasks_without_a_traceback_however_the_command_reacts(install, reaction):
    Path("requirements-test.txt").touch()
    make.Tasks({}).install_test()
    shutil.copy(ROOT / "make.py", ".")
    shutil.copytree(ROOT / "tools/_make", "tools/_make")
    pause = "[time.sleep(0.1) for _ in range(600)]"  # A signal that comes just before a sleep waits for its end.
    program = f"import os, time\ntry: os.write(2, b'begun\\n'); {pause}\nexcept KeyboardInterrupt: {reaction}"
    command = [sys.executable, "make.py", "quick", "help", "PYTEST=" + shlex.join([sys.executable, "-c", program])]
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
    with subprocess.Popen(
        command, env=os.environ | {make.INHERITED: "{}", "MAKEFLAGS": ""}, start_new_session=True, **pipes
    ) as runner:
        assert runner.stderr.readline() == b"begun\n"
        os.killpg(runner.pid, signal.SIGINT)
        printed, errors = runner.communicate()
    assert (runner.returncode, errors) == (130, b"")
    assert make.TASKS["help-all"].encode() not in printed
