"""A Chinese kernel translates everything that it shows, whichever way the output reaches the reader."""

import json
import shutil

import nbformat
import pytest
from nbclient import NotebookClient

from book.stored_figures import inlined
from tests.repository import ROOT
from tools.translation.kernel import START

CELLS = {
    "printed": "print('in doubt')",
    "result": "from IPython.display import HTML, Pretty, clear_output\nHTML('<b>in doubt</b>')",
    "displayed": "clear_output()\ndisplay(Pretty('in doubt'))",
    "bundle": "bundle = {'text/plain': 'in doubt'}\ndisplay(bundle, raw=True)\nprint(bundle)",
    "callback": """\
import threading, comm
channel = comm.create_comm()
channel.on_msg(lambda message: display(Pretty('in doubt')))
thread = threading.Thread(target=channel.handle_msg, args=[{}])
thread.start()
thread.join()""",
    "dial": """\
from distlib.figures.interactive import Dial, Frame, Interactive
from distlib.figures.svg import Drawing
draw = lambda size: Frame(Drawing(90, 90, ()), 'in doubt')
dials = [Dial('size', (1, 2), 1, 'in doubt')]
row, picture = Interactive(draw, dials, alt='A dial.', caption='A dial.').widget().children
'>存疑</output>' in picture.value and row.children[0].description == '存疑'""",
    "figure": """\
from distlib.figures.figure import Figure
Figure('<svg viewBox="0 0 90 90"><text>in doubt</text></svg>', alt='in doubt', caption='A label.')""",
    "refusal": """\
from distlib._cells.listings import ListingError
get_ipython().showtraceback((ListingError, ListingError('in doubt'), None))""",
    "board": """\
from distlib import board
from distlib.puzzles import puzzle
game = board(**puzzle('one yes'))
'协调者' in game.packed, '你就是网络' in game._esm""",
}


@pytest.fixture(scope="module")
def outputs(tmp_path_factory):
    """Run all the cells in one kernel, and return each cell's outputs by name."""
    folder = tmp_path_factory.mktemp("kernel")
    tables, scripts = folder / "said", folder / "distlib/browser/static/board"
    tables.mkdir()
    (tables / "page.json").write_text(json.dumps({"words": {"in doubt": "存疑"}}), "utf-8")
    (tables / "replays.json").write_text(json.dumps({"Coordinator": "协调者"}), "utf-8")
    shutil.copytree(ROOT / "distlib/browser/static/board", scripts)
    (scripts / "words.js").write_text('dsBoard.WORDS = { role: "你就是网络" };', "utf-8")
    startup = folder / "profile_default" / "startup"
    startup.mkdir(parents=True)
    (startup / "chinese.py").write_text(START.format(root=str(ROOT), tables=str(tables)), "utf-8")
    cells = {name: nbformat.v4.new_code_cell(source) for name, source in CELLS.items()}
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("IPYTHONDIR", str(folder))
        patch.setenv("JPY_SESSION_NAME", "page.ipynb")
        notebook = nbformat.v4.new_notebook(cells=[*cells.values()])
        NotebookClient(notebook, kernel_name="python3").execute(cwd=folder)
    return {name: cell.outputs for name, cell in cells.items()}


def test_printed_text_is_translated(outputs):
    assert "".join(output.text for output in outputs["printed"]) == "存疑\n"


def test_the_refusal_of_an_edit_is_translated_and_has_no_traceback(outputs):
    assert outputs["refusal"][0].traceback == ["This edit wasn't applied.\n存疑"]


def test_a_drawing_is_translated_and_remains_an_image(outputs):
    html = outputs["figure"][0].data["text/html"]
    assert 'alt="存疑"' in html
    assert "<text>存疑</text>" in inlined(html)


def test_the_result_of_a_cell_is_translated(outputs):
    assert outputs["result"][0].data["text/html"] == "<b>存疑</b>"


@pytest.mark.parametrize("cell", ["displayed", "bundle", "callback"])
def test_a_display_is_translated(cell, outputs):
    assert outputs[cell][0].data == {"text/plain": "存疑"}


def test_displaying_a_bundle_does_not_change_it(outputs):
    assert outputs["bundle"][1].text.strip() == "{'text/plain': 'in doubt'}"


def test_the_live_view_of_a_dial_is_translated(outputs):
    assert outputs["dial"][0].data["text/plain"] == "True"


def test_the_scenes_and_the_scripts_of_a_board_are_translated(outputs):
    assert outputs["board"][0].data["text/plain"] == "(True, True)"
