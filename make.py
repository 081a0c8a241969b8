"""Run the book's tasks on Linux, macOS or Windows: ``python make.py TASK... [VARIABLE=VALUE]...``.

Without a task, the script lists them all. The Makefile passes its targets to this script, so ``make book`` and
``python make.py book`` do the same thing. With ``-k`` or ``--keep-going``, a failure stops only the tasks that
depend on the one that failed.

The virtual environment is created in .venv from the pinned requirements.txt, and updated when that file changes.
Nothing outside this directory is modified.

This script runs before any environment exists, so it uses only the standard library. It also keeps to the syntax and
library of Python 3.6, so that an old system Python can find a newer one, or explain that there is none.
"""

import json
import os
import shlex
import shutil
import signal
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path

ROOT = Path(__file__).resolve().parent
IS_WINDOWS = os.name == "nt"
PYTHONS = "3.15 3.14 3.13 3.12 3.11"
"""The supported versions of Python. Every pinned package has a wheel for them, which the task `wheels` verifies."""
LINUX = ("x86_64-manylinux_2_28", "aarch64-manylinux_2_28")
PLATFORMS = (*LINUX, "x86_64-pc-windows-msvc", "aarch64-apple-darwin", "x86_64-apple-darwin")
MACOS = "14.0"
"""The oldest version of macOS for which the wheels are checked."""
QUICK = (
    "distlib tests/runtimes tests/transactions/test_two_phase_commit.py tests/test_exercise.py tests/test_structure.py"
)
TASKS = {
    "help": "list these commands",
    "book": "build the pages, in English and Chinese, and print their location",
    "read": "build the pages if needed, serve them to this machine only, and open a browser",
    "quick": "run a smoke test of the package, in under a minute",
    "test": "run the unit tests, the doctests, the page checks, and every notebook against its stored outputs",
    "test-all": "run those tests and then the slow ones: mutation testing, the grader's corpus, and old releases' "
    "notebooks",
    "lab": "open the chapters in JupyterLab, on this machine only, in your own copy (workbook/); "
    "add BOOK=zh for Chinese",
    "labs": "run the labs, which start real systems on this machine, inject faults and take measurements (Linux only)",
    "chapter": "run one notebook and store its outputs: add NAME=transactions/two_phase_commit",
    "check": "run the linter, the format check and the type checker",
    "wheels": "check that the pinned packages install on every supported Python and platform, from wheels alone",
    "bench": "run the benchmarks",
    "browser-test": "drive the built pages in Chromium, which must be installed",
    "install": "create or update the environment, which the other commands also do when they need it",
    "clean": "remove the pages and the environment",
}
STEPS = ("bytecode", "pages", "live", "chinese", "install-labs")
"""The intermediate steps, which can also be requested by name."""
INHERITED = "BOOK_TASK_VARIABLES"
"""The environment variable that passes the command line's variables to nested runs, such as the tests' build."""
_KEEP_GOING = ("-k", "--keep-going")
_interruptions: "list[int]" = []
"""The signals that arrived while the latest command was running."""


def say(text: str) -> None:
    """Print a line immediately, replacing any character that the output can't encode."""
    encoding = sys.stdout.encoding or "ascii"
    print(text.encode(encoding, "replace").decode(encoding), flush=True)


def run(*command: object, echo: bool = False, check: bool = True) -> int:
    """Run a command and return its exit status. With `check`, exit with that status if the command fails."""
    words = [str(word) for word in command]
    if echo:
        say(" ".join(map(shlex.quote, words)))
    try:
        process = subprocess.Popen(words)
    except OSError as error:
        sys.exit(f"{words[0]} could not be started: {error.strerror}. Run the task `clean`, and then try again.")

    def terminate(*_: object) -> None:
        _interruptions.append(signal.SIGTERM)
        process.terminate()

    _interruptions.clear()
    previous = signal.signal(signal.SIGTERM, terminate)
    while process.returncode is None:
        # The command receives Ctrl-C too, and decides for itself whether to stop. JupyterLab asks first.
        try:
            process.wait()
        except KeyboardInterrupt:
            _interruptions.append(signal.SIGINT)
    signal.signal(signal.SIGTERM, previous)
    if check and process.returncode:
        sys.exit(process.returncode)
    return process.returncode


def remove(path: Path) -> None:
    """Remove a file, a symbolic link or a directory tree, if it exists."""
    if path.is_symlink() or path.is_file():
        path.unlink()
    elif path.exists():
        shutil.rmtree(path)


def tree(folder: str) -> "list[Path]":
    """Return a directory and the files and directories below it, except hidden ones and bytecode caches."""
    found = []
    for parent, folders, files in os.walk(folder):
        folders[:] = [name for name in folders if not name.startswith(".") and name != "__pycache__"]
        found += [Path(parent), *(Path(parent, name) for name in files if not name.startswith("."))]
    return found


def find_python(versions: "list[str]") -> "list[str]":
    """Return the command that starts a supported Python, or exit with an explanation if there is none."""
    # The base interpreter survives if the environment that is running this script has to be recreated.
    candidates = [[getattr(sys, "_base_executable", sys.executable)], ["python3"]]
    candidates += [["py", f"-{version}"] if IS_WINDOWS else [f"python{version}"] for version in versions]
    probe = f"import sys, venv, ensurepip; sys.exit('%d.%d' % sys.version_info[:2] not in {versions!r})"
    for command in candidates:
        with suppress(OSError):
            if subprocess.call([*command, "-c", probe], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) == 0:
                return command
    sys.exit(
        f"The book runs on Python {versions[-1]} to {versions[0]}, with venv. None was found here: "
        f"this is Python {sys.version.split()[0]}. Install a supported version, and run the command again."
    )


class Tasks:
    """The tasks and their steps, one method each. Paths are relative to the project's top-level directory."""

    def __init__(self, variables: "dict[str, str]", always: bool = False) -> None:
        def path(name: str, default: "str | Path") -> Path:
            return Path(variables.get(name, default))

        def words(name: str, default: "list[str]") -> "list[str]":
            return shlex.split(variables[name], posix=not IS_WINDOWS) if name in variables else default

        self.always = always
        self.done: set[str] = set()
        self.failed: set[str] = set()
        self.environment = path("ENVIRONMENT", ".venv")
        self.bin = path("BIN", self.environment / ("Scripts" if IS_WINDOWS else "bin"))
        self.python = str(self.bin / ("python.exe" if IS_WINDOWS else "python"))
        # Nothing is compiled from source, so a package without a wheel for this machine fails immediately.
        options = ["--disable-pip-version-check", "--no-input", "--progress-bar", "off", "--only-binary=:all:"]
        self.pip = words("PIP", [self.python, "-m", "pip", "install", *options])
        self.pytest = words("PYTEST", [self.python, "-m", "pytest", "--numprocesses", "2", "--dist", "loadfile"])
        self.pythons = words("PYTHONS", PYTHONS.split())
        self.quick_tests = words("QUICK", QUICK.split())
        self.html = path("HTML", "build/_build/html")
        self.installed = path("INSTALLED", self.environment / ".installed")
        self.labs_installed = path("LABS_INSTALLED", self.environment / ".labs-installed")
        self.built = path("BUILT", "build/.built")
        self.bundle = path("LIVE", self.html / "_static/live/distlib.zip")
        self.translated = path("CHINESE", "build/.chinese")

    def need(self, *names: str) -> None:
        """Run each of these tasks or steps, unless it has already run. Exit if one fails, or failed earlier."""
        for name in names:
            if name in self.failed:
                sys.exit(1)
            if name not in self.done:
                self.failed.add(name)  # until it returns
                getattr(self, name.replace("-", "_"))()
                self.failed.remove(name)
                self.done.add(name)

    def keep_going(self, *names: str) -> None:
        """Run each of these tasks even if an earlier one fails, and then exit with a list of those that failed."""
        unfinished = []
        for name in names:
            try:
                _check_name(name)
                self.need(name)
            except (SystemExit, OSError) as error:
                if _interruptions:
                    raise
                if isinstance(error, OSError) or isinstance(error.code, str):
                    print(error, file=sys.stderr)
                unfinished.append(name)
        if unfinished:
            sys.exit(f"These tasks failed, or need a step that failed: {', '.join(unfinished)}.")

    def changed(self, target: Path, *sources: "str | Path") -> "list[Path]":
        """Return the sources that are newer than a target, which is all of them if the target doesn't exist."""
        paths = [Path(source) for source in sources]
        if self.always or not target.exists():
            return paths
        made = target.stat().st_mtime_ns
        return [path for path in paths if not path.exists() or path.stat().st_mtime_ns > made]

    def help(self) -> None:
        """List the tasks."""
        for name, summary in TASKS.items():
            say(f"  {invocation()} {name:14}{summary}")

    def book(self) -> None:
        """Build both editions, and print their location."""
        self.need("chinese")
        say(f"The book is built. Open  {ROOT / self.html / 'index.html'}  or run  {invocation()} read")

    def read(self) -> None:
        """Serve the pages until interrupted."""
        self.need("chinese")
        run(self.python, "book/serve.py", self.html)

    def quick(self) -> None:
        """Run the smoke test."""
        self.need("bytecode")
        run(*self.pytest, *self.quick_tests, echo=True)

    def test(self) -> None:
        """Run the tests and the notebooks."""
        self.need("bytecode")
        run(*self.pytest, "--nbval", echo=True)

    def test_all(self) -> None:
        """Run the ordinary tests and then the slow ones."""
        self.need("test")
        # A few files hold most of the slow tests, so a worker that runs out of tests takes some from the other.
        run(*self.pytest, "--dist", "worksteal", "-m", "slow", "tests", echo=True)

    def lab(self) -> None:
        """Open the reader's copy of the chapters in JupyterLab."""
        self.need("install")
        run(self.python, "-m", "tools.lab", Path("workbook", os.environ.get("BOOK", "")))

    def labs(self) -> None:
        """Run the tests of the real systems, and then the labs."""
        if IS_WINDOWS:
            sys.exit("The labs need Linux. Run them in WSL (Windows Subsystem for Linux) or in the dev container.")
        self.need("install-labs")
        run(self.python, "-m", "pytest", "-m", "labs", "tests/systems", echo=True)
        run(self.python, "-m", "pytest", "--nbval-lax", *sorted(Path("chapters").glob("*/lab_*.ipynb")), echo=True)

    def chapter(self) -> None:
        """Run the notebook that the variable NAME selects, and store its outputs."""
        if not os.environ.get("NAME"):
            say(f"Which chapter? For example: {invocation()} chapter NAME=transactions/two_phase_commit")
            sys.exit(2)
        self.need("install")
        run(self.python, "-m", "tools.chapter", os.environ["NAME"], echo=True)

    def check(self) -> None:
        """Run the static checks."""
        self.need("install")
        run(self.bin / "ruff", "check", echo=True)
        run(self.bin / "ruff", "format", "--check", echo=True)
        run(self.bin / "mypy", echo=True)

    def wheels(self) -> None:
        """Resolve the pins for every supported Python and platform. The labs' pins are checked only for Linux."""
        self.need("install")
        run(*self.pip, "--quiet", "--upgrade", "--target", "build/uv", "uv==0.13.15")
        uv = next(path for path in Path("build/uv").glob("*/uv*") if path.name in ("uv", "uv.exe"))

        def resolves(case: "tuple[str, str]") -> bool:
            python, platform = case
            command = [str(uv), "pip", "compile", "--quiet", "--no-deps", "--only-binary", ":all:"]
            command += ["--python-version", python, "--python-platform", platform, "requirements.txt"]
            command += ["requirements-labs.txt"] if platform in LINUX else []
            environment = dict(os.environ, MACOSX_DEPLOYMENT_TARGET=MACOS)
            return subprocess.call(command, stdout=subprocess.DEVNULL, env=environment) == 0

        cases = [(python, platform) for python in self.pythons for platform in PLATFORMS]
        with ThreadPoolExecutor(5) as pool:
            results = list(pool.map(resolves, cases))
        for number, (python, platform) in enumerate(cases):
            verdict = "every package has a wheel" if results[number] else "FAILED, for the reason given above"
            say(f"Python {python} on {platform}: {verdict}")
        if not all(results):
            sys.exit(1)

    def bench(self) -> None:
        """Run each benchmark program."""
        self.need("install")
        for program in sorted(Path("benchmarks").glob("*.py")):
            if "__main__" in program.read_text(encoding="utf-8"):
                say(f"==> {program}")
                run(self.python, program)

    def browser_test(self) -> None:
        """Run the tests that need a browser."""
        self.need("live")
        run(*self.pytest, "tests/book", "-m", "browser", echo=True)

    def clean(self) -> None:
        """Remove the pages and the environment."""
        remove(Path("build"))
        remove(self.environment)
        self.done.clear()

    def bytecode(self) -> None:
        """Compile the package, which each test process would otherwise do where PYTHONDONTWRITEBYTECODE is set."""
        self.need("install")
        run(self.python, "-m", "compileall", "-qq", "distlib", "tools", check=False)

    def pages(self) -> None:
        """Build the English pages if any of their sources has changed."""
        self.need("install")
        # Directories count as sources, so that deleting a page also triggers a rebuild. So does the package, because
        # the API reference is made from its docstrings, and the pages use its scripts and style sheets.
        sources = [*package_files(), *tree("book"), *tree("chapters")]
        changed = self.changed(self.built, self.installed, "_config.yml", "_toc.yml", *sources)
        if not changed:
            return
        # Sphinx tracks changes to pages, but not to style sheets, extensions, settings or packages, so any of those
        # forces a full rebuild. So does a failed build, because Sphinx repeats a warning only for the pages that it
        # reads again, and a second attempt would otherwise pass silently.
        doctrees = Path("build/_build/.doctrees")
        if any(path.suffix not in (".md", ".ipynb") for path in changed):
            remove(doctrees)
        options = ["--path-output", "build", "-W", "--keep-going", "-n"]
        if run(self.bin / "jupyter-book", "build", ".", *options, check=False):
            remove(doctrees)
            sys.exit(1)
        self.built.touch()

    def live(self) -> None:
        """Bundle the Python runtime and the package that run editable cells in the browser."""
        self.need("pages")
        tools = ("tools/bundle_python.py", "tools/bundle_pictures.py", "tools/memory.cjs")
        if not self.changed(self.bundle, self.built, *tools, *package_files()):
            return
        if run(self.python, "-m", "tools.bundle_python", self.bundle.parent, check=False):
            remove(self.bundle)  # Otherwise an incomplete bundle would count as up to date.
            sys.exit(1)

    def chinese(self) -> None:
        """Build the Chinese pages from translated sources, and place them beside the English ones."""
        self.need("live")
        tools = [path for path in tree("tools") if path.suffix == ".py"]
        translations = [path for path in tree("translations") if path.is_file()]
        if self.changed(self.translated, self.bundle, *tools, *translations):
            run(self.python, "-m", "tools.translation.build", self.html)
            self.translated.touch()

    def install_labs(self) -> None:
        """Install the labs' packages, and their programs if a conda client is available."""
        self.need("install")
        if not self.changed(self.labs_installed, "requirements-labs.txt", "programs.txt", self.installed):
            return
        run(*self.pip, "--quiet", "--requirement", "requirements-labs.txt")
        conda = next(filter(None, map(shutil.which, ("micromamba", "mamba", "conda"))), None)
        if conda:
            source = ["--override-channels", "--channel", "conda-forge", "--file", "programs.txt"]
            run(conda, "create", "--quiet", "--yes", "--prefix", ROOT / self.environment / "programs", *source)
        else:
            say(
                "The labs will use the programs installed on this machine. To install the versions pinned in "
                f"programs.txt into\n{self.environment} instead, put micromamba, mamba or conda on your PATH and run "
                f"{invocation()} labs again."
            )
        self.labs_installed.touch()

    def install(self) -> None:
        """Create the environment, or update it if the pins have changed."""
        # A virtual environment records its own path, so it must be recreated if this directory is moved or copied.
        if self.installed.exists() and os.fsdecode(self.installed.read_bytes()).rstrip("\r\n") != str(ROOT):
            say("This folder has moved, so its environment will be recreated.")
            remove(self.environment)
        elif not self.changed(self.installed, "requirements.txt"):
            return
        if not Path(self.python).exists():
            python = find_python(self.pythons)
            version = subprocess.check_output([*python, "--version"]).decode().strip()
            say(f"Making the environment in {self.environment} with {version}")
            run(*python, "-m", "venv", self.environment)
        log = self.environment / "install.log"
        remove(self.installed)
        remove(log)
        for arguments in (["--requirement", "requirements.txt"], ["--no-deps", "--no-build-isolation", "-e", "."]):
            if not install_with_progress([*self.pip, *arguments], log):
                say(log.read_text(encoding="utf-8", errors="replace"))
                sys.exit(
                    f"If a package was not found: there are wheels for Python {self.pythons[-1]} to {self.pythons[0]}, "
                    f"on Linux with glibc 2.28 or newer and on macOS {MACOS} or newer (both x86-64 and Arm), and on "
                    "Windows (x86-64)."
                )
        self.installed.write_bytes(os.fsencode(ROOT) + b"\n")


def package_files() -> "list[Path]":
    """Return the modules, scripts and style sheets of the package."""
    return [path for path in tree("distlib") if path.suffix in (".py", ".js", ".css")]


def install_with_progress(command: "list[str]", log: Path) -> bool:
    """Run pip, append its output to a log, and print only its progress. Return whether it succeeded."""
    lines = Path("requirements.txt").read_text(encoding="utf-8").splitlines()
    total = len({line.partition("==")[0] for line in lines if "==" in line})
    count = 0
    with log.open("ab") as file, subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as pip:
        for line in pip.stdout or ():
            file.write(line)
            if line.startswith((b"Collecting ", b"Processing ", b"Requirement ")):
                count += 1
                if count % 20 == 0:
                    say(f"  {count} of {total} packages found")
            elif line.startswith(b"Installing ") and count >= 20:
                say(f"  writing them to {log.parent}: a minute or two")
                count = 0
    return pip.returncode == 0


def invocation() -> str:
    """Return the command with which the user starts a task, for use in messages."""
    if "MAKELEVEL" in os.environ:
        return "make"
    return "py make.py" if IS_WINDOWS else "python3 make.py"


def _check_name(name: str) -> None:
    """Exit with an explanation unless a task or a step has this name."""
    if name not in TASKS and name not in STEPS:
        say(f"There is no task named {name}. Run  {invocation()} help  to list the tasks.")
        sys.exit(2)


def main(arguments: "list[str]") -> None:
    """Run the tasks that the arguments name, with the variables that they set."""
    variables = json.loads(os.environ.get(INHERITED, "{}"))
    variables.update(argument.split("=", 1) for argument in arguments if "=" in argument)
    names = ["help" if name in ("-h", "--help") else name for name in arguments if "=" not in name]
    # Make passes on its one-letter options as the first word of MAKEFLAGS.
    word = os.environ.get("MAKEFLAGS", "").partition(" ")[0]
    flags = word if word.isalpha() else ""
    keep_going = "k" in flags or any(name in _KEEP_GOING for name in names)
    names = [name for name in names if name not in _KEEP_GOING] or ["help"]
    if not keep_going:
        for name in names:
            _check_name(name)
    os.chdir(ROOT)
    os.environ.update(variables)
    os.environ[INHERITED] = json.dumps(variables)
    if IS_WINDOWS:  # Jupyter Book prints characters that the default code page can't encode.
        os.environ.setdefault("PYTHONUTF8", "1")
    tasks = Tasks(variables, always="B" in flags)
    if keep_going:
        tasks.keep_going(*names)
    else:
        tasks.need(*names)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except KeyboardInterrupt:
        sys.exit(130)
