"""A published page checks the reader's edits of a protocol, in a Python that has only the browser's packages."""

from __future__ import annotations

import json
import re
import subprocess
import sys
from html import unescape
from pathlib import Path
from shutil import unpack_archive

import pytest

from book._ext.page_scripts import CHECK_CLASS, DRAWN_CLASS, drawn_places, protocol_cells
from tests.repository import NOTEBOOKS, ROOT, code_cells, read
from tests.test_listing import CARELESS, IMPORTS, REPLICA
from tools.bundle_python import pack

PAGE = """import sys
sys.path.insert(0, sys.argv[1])
from book import cells
cells.prepare()
from book import protocol_check
print(protocol_check.answer(sys.stdin.read(), "page"))"""
CHAPTERS = {path.relative_to(ROOT / "chapters").with_suffix("").as_posix(): read(path) for path in NOTEBOOKS}
CHECKED = [name for name, notebook in CHAPTERS.items() if any(
    "protocol-check" in cell["metadata"].get("tags", ()) for cell in notebook["cells"]
)]  # fmt: skip

VOTING = f"{IMPORTS}import numpy as np\nfrom distlib import claim\nnewest = np.zeros(3)"
VOTING_CHECK = """claim("reads are fresh", checked=explore(
    vote.register(replicas=2, read=2, write=1, ann=(2, 1, "read")), record_history=True,
    always={"linearizable": vote.is_linearizable}, stop_at_violation=True))"""
ECHO = """from distlib import claim
Ping = message("Ping", "")

@dataclass(frozen=True)
class Echo(Node):
    count: int = 0

    def on_start(self, saved):
        return self, (Send("a", Ping()),)

    def on_ping(self, source):
        return replace(self, count=min(self.count + 1, 1)), ()"""
ECHO_CHECK = """found = explore({"a": Echo(), "b": Echo()}, stop_at_violation=True,
                always={"once": lambda world: world.nodes["a"].count < 2})
claim("a duplicate has no effect", checked=found)
claim("it is deterministic", predicted=0, simulated=Echo().count)
claim("it starts at zero", checked=[Echo().count == 0, True])"""


@pytest.fixture(scope="module")
def packed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    folder = tmp_path_factory.mktemp("page")
    pack(folder / "distlib.zip")
    unpack_archive(folder / "distlib.zip", folder)
    return folder


def checked(folder: Path, *cells: tuple[str, str, bool]) -> tuple[str, int | None]:
    """Run a check in a new interpreter, as a page does. Return the verdict, and the cell that has an error."""
    command = [sys.executable, "-I", "-S", "-c", PAGE, str(folder)]
    page = subprocess.run(command, input=json.dumps(cells), encoding="utf-8", capture_output=True, check=False)
    assert page.returncode == 0, page.stderr
    html, faulty = json.loads(page.stdout)
    return text_of(html), faulty


def text_of(html: str) -> str:
    """Return the words of an answer, with a line for each block, and with `<svg>` in place of each drawing."""
    html = re.sub(r"<style.*?</style>", "", re.sub(r"<svg.*?</svg>", "&lt;svg>", html, flags=re.DOTALL))
    html = re.sub(r'<span class="(ds-answer-\w+)">', r"\1", re.sub(r"</(?:p|li|pre|summary)>", "\n", html))
    return unescape(re.sub(r"<[^>]+>", "", html))


def tagged(name: str) -> tuple[list[str], list[set[str]]]:
    """Return the code of a chapter's cells, and the classes that they have in its page."""
    cells = code_cells(CHAPTERS[name])
    classes = [{f"tag_{tag}" for tag in cell["metadata"].get("tags", ())} for cell in cells]
    for place in drawn_places(cells):
        classes[place].add(DRAWN_CLASS)
    return ["".join(cell["source"]).strip() for cell in cells], classes


@pytest.mark.parametrize("name", CHAPTERS)
@pytest.mark.style
def test_a_finished_protocol_has_a_check_and_cells_to_edit(name: str) -> None:
    text = "\n".join("".join(cell["source"]) for cell in CHAPTERS[name]["cells"] if cell["cell_type"] == "markdown")
    if name in CHECKED or re.search(r"^#+ The finished ", text, re.MULTILINE):
        sources, classes = tagged(name)
        assert name in CHECKED, "Tag the check that follows the finished protocol `protocol-check`."
        assert any(CHECK_CLASS not in classes[place] for place in protocol_cells(sources, classes)), (
            "The check needs no listing, and no open cell that defines a class or a function."
        )


@pytest.mark.slow
@pytest.mark.parametrize("name", CHECKED)
def test_a_protocol_check_passes_in_the_browsers_python(packed: Path, name: str) -> None:
    # The comment makes each editable cell count as edited, so a listing has to run too.
    sources, classes = tagged(name)
    editable = protocol_cells(sources, classes)
    cells = [
        (source, f"{source}\n# edited" if place in editable else source, CHECK_CLASS in classes[place])
        for place, source in enumerate(sources)
    ]
    verdict, _ = checked(packed, *cells)
    assert verdict.startswith("✓ The book's code passes.\n"), verdict[:2000]
    assert "ds-answer-" not in verdict, verdict[:2000]


def test_an_edited_listing_fails_the_check_and_its_counterexample_is_drawn(packed: Path) -> None:
    verdict, _ = checked(
        packed, (VOTING, VOTING, False), (REPLICA, CARELESS, False), (VOTING_CHECK, VOTING_CHECK, True)
    )
    assert verdict.startswith('✗ "linearizable" fails')
    assert "Your code sets newest to" in verdict
    assert verdict.count("in force") == verdict.count("<svg") == 1


@pytest.mark.parametrize(
    ("old", "new", "told", "faulty"),
    [
        ("min(self.count + 1, 1)", "self.count + 1", "sets count to 2. The book's code does nothing.", None),
        ("min(self.count + 1, 1)", "1", "✓ The check found no fault in your version", None),
        ("int = 0", "int = 1", "✗ it is deterministic: predicted 0, simulated 1", None),
        ("+ 1, 1)", "+ one, 1)", "edit of Echo.on_ping causes an error.\nLine 12: return replace(", 0),
        ("return replace(", "replace(", "Is a `return` missing?", 0),
        ("min(self.count + 1, 1)", "None", "later, in code that you haven't edited.\nalways={", 0),
        ("source):", "source)", "SyntaxError", 0),
    ],
    ids=["violation", "harmless", "disagreement", "error", "no return", "later error", "syntax"],
)
def test_a_protocol_in_the_notebooks_own_cells_can_be_edited(
    packed: Path, old: str, new: str, told: str, faulty: int | None
) -> None:
    verdict, cell = checked(packed, (ECHO, ECHO.replace(old, new), False), (ECHO_CHECK, ECHO_CHECK, True))
    assert told in verdict
    assert cell == faulty


@pytest.mark.parametrize(
    ("old", "new", "remedy"),
    [
        ("class Replica", "class Mine", "Keep the name `Replica`"),
        ("def on_store", "def on_stor", "Put `on_store` back"),
    ],
    ids=["class", "method"],
)
def test_an_edit_that_the_check_would_ignore_is_refused(packed: Path, old: str, new: str, remedy: str) -> None:
    edited = REPLICA.replace(old, new).removeprefix(REPLICA.splitlines(keepends=True)[0] if "class" in old else "")
    verdict, cell = checked(
        packed, (VOTING, VOTING, False), (REPLICA, edited, False), (VOTING_CHECK, VOTING_CHECK, True)
    )
    assert verdict.startswith(f"This edit wasn't applied.\n{remedy}")
    assert cell == 1


def test_an_error_in_a_protocol_that_the_reader_has_not_edited_shows_its_line(packed: Path) -> None:
    edited = REPLICA.replace("Answer(turn, version)", "Answer(turn, None)")
    verdict, _ = checked(packed, (VOTING, VOTING, False), (REPLICA, edited, False), (VOTING_CHECK, VOTING_CHECK, True))
    assert "later, in Client.on_answer, which you haven't edited.\nnewest = max(self.newest, version)\n" in verdict


def test_an_enlarged_check_still_shows_the_counterexample(packed: Path) -> None:
    enlarged = VOTING_CHECK.replace("record_history", "crashes=1, record_history")
    verdict, _ = checked(packed, (VOTING, VOTING, False), (REPLICA, CARELESS, False), (VOTING_CHECK, enlarged, True))
    assert verdict.startswith('✗ "linearizable" fails')
    assert "Your code sets newest to" in verdict
    verdict, _ = checked(packed, (VOTING, VOTING, False), (VOTING_CHECK, enlarged, True))
    assert verdict.startswith("✓ The book's code passes.")


def test_an_endless_loop_is_named_and_its_cell_is_marked(packed: Path) -> None:
    edited = ECHO.replace("source):", "source):\n        while True: pass")
    verdict, cell = checked(packed, (ECHO, edited, False), (ECHO_CHECK, ECHO_CHECK, True))
    assert "because Echo.on_ping kept running" in verdict
    assert "Line 12: while True: pass" in verdict
    assert cell == 0


def test_what_a_passing_check_prints_is_folded(packed: Path) -> None:
    edited = ECHO.replace("source):", "source):\n        print('ping from', source)")
    verdict, _ = checked(packed, (ECHO, edited, False), (ECHO_CHECK, ECHO_CHECK, True))
    assert verdict.index("All printed output") < verdict.index("ping from b")


UNUSED = f"{ECHO}\n\n    def on_timer(self, name):\n        return self, ()"


def test_an_edit_that_the_check_never_runs_gets_no_tick(packed: Path) -> None:
    edited = UNUSED.replace("return self, ()", "return None")
    verdict, _ = checked(packed, (UNUSED, edited, False), (ECHO_CHECK, ECHO_CHECK, True))
    assert verdict.strip() == "? The check never calls Echo.on_timer, so it says nothing about that edit."


def test_the_checks_above_the_first_edit_are_left_out_and_all_those_below_it_run(packed: Path) -> None:
    above = "from distlib import claim\nclaim('above', checked=False)"
    harmless = "claim('first', checked=True)"
    edit = ECHO, ECHO.replace("min(self.count + 1, 1)", "self.count + 1"), False
    verdict, _ = checked(packed, (above, above, True), edit, (harmless, harmless, True), (ECHO_CHECK, ECHO_CHECK, True))
    assert verdict.startswith('✗ "once" fails')


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("return self, (answer,)", "return self, (answer)"),
        ("return self, (answer,)", "return (answer,)"),
        ("Answer(turn, self.newest)),)", "Answer(turn, self.newest)))"),
        ("if version <=", "if verison <="),
    ],
)
def test_a_slip_in_a_listing_is_reported_at_its_own_line(packed, old, new):
    edited = REPLICA.replace(old, new)
    [(number, line)] = [(number, line) for number, line in enumerate(edited.splitlines(), start=1) if new in line]
    said, faulty = checked(
        packed, (VOTING, VOTING, False), (REPLICA, edited, False), (VOTING_CHECK, VOTING_CHECK, True)
    )
    assert (re.findall(r"Line \d+: .*", said), faulty) == ([f"Line {number}: {line.strip()}"], 1)
    assert "arose later" not in said
