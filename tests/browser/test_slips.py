"""A slip in a listing or an exercise is shown at the reader's own line, in a page, in a kernel and in Chinese."""

import ast
import json
import os
import re
import subprocess
import sys
from collections import defaultdict
from random import Random

import pytest
from jupyter_client.manager import start_new_kernel

from book.translation import Words, in_html
from tests.browser.slips import slips_in
from tests.browser.test_protocol_check import CHAPTERS, text_of
from tests.repository import ROOT, code_cells, source_of
from tools.bundle_python import in_context
from tools.translate import table_of

pytestmark = pytest.mark.skipif(not hasattr(os, "fork"), reason="Each edit needs its own copy of an interpreter.")

SEED = 1
RAFT, VOTING = "consistency/consensus", "consistency/voting"
SAMPLE = ("transactions/isolation",)
PAGE = """import gc, json, os, sys
from book import cells
cells.prepare()
from book import protocol_check
gc.disable()
every = json.load(sys.stdin)
for chapter in [asked for asked in every if isinstance(asked, list)][:1]:  # A page's snapshot has the imports too.
    for statement in protocol_check._plan([protocol_check.Cell(old, old, is_check) for old, _, is_check in chapter]):
        if statement.text.startswith(("from ", "import ")):
            exec(statement.text, {})
for asked in every:
    if not os.fork():
        if isinstance(asked, list):
            html = json.loads(protocol_check.answer(json.dumps(asked), "page"))[0]
        else:
            cells._pages = lambda: {"page": [asked]}
            html = cells.answer(asked["code"], "page", 0)
        print(json.dumps(html), flush=True)
        os._exit(0)
    assert os.wait()[1] == 0
"""


def tags_of(cell):
    return cell["metadata"].get("tags", ())


def answers(chapter, edits):
    """Return a page's answer to each of these edits, which are pairs of a cell's number and its new code."""
    cells, asked = code_cells(CHAPTERS[chapter]), []
    for number, code in edits:
        if "live" in tags_of(cells[number]):
            asked.append({**in_context(cells, number), "code": code})
        else:
            asked.append([[source_of(cell), source_of(cell), "protocol-check" in tags_of(cell)] for cell in cells])
            asked[-1][number][1] = code
    command = [sys.executable, "-S", "-c", PAGE]  # Without `site`, Python has only the browser's packages.
    page = subprocess.run(
        command, input=json.dumps(asked), cwd=ROOT, encoding="utf-8", capture_output=True, check=False
    )
    assert page.returncode == 0, page.stderr
    return [json.loads(line) for line in page.stdout.splitlines()]


def editable(chapter):
    """Return the source of each listing that has a check below it, and of each coding exercise, by cell number."""
    cells, found = code_cells(CHAPTERS[chapter]), {}
    for number, cell in enumerate(cells):
        source = source_of(cell)
        is_checked = "@listing(" in source and any("protocol-check" in tags_of(each) for each in cells[number:])
        if is_checked or ("live" in tags_of(cell) and "def " in source and ".check(" in source):
            found[number] = source
    return found


def drawn_slip(source, random):
    """Draw a kind of slip, and then a place for it, so that the kinds with few places get their turn."""
    by_kind = defaultdict(list)
    for function in (each for each in ast.walk(ast.parse(source)) if isinstance(each, ast.FunctionDef)):
        for slip in slips_in(source, function):
            by_kind[slip.kind].append(slip)
    return random.choice(by_kind[random.choice(sorted(by_kind))])


@pytest.mark.parametrize(
    "chapter",
    [pytest.param(name, marks=[] if name in SAMPLE else [pytest.mark.slow]) for name in CHAPTERS if editable(name)],
)
def test_a_slip_in_any_listing_or_exercise_is_shown_at_its_line(chapter):
    sources = editable(chapter)
    slips = {number: drawn_slip(source, Random(f"{SEED} {source}")) for number, source in sources.items()}
    edits, missed = [(number, slip.code) for number, slip in slips.items()], []
    for (number, slip), html in zip(slips.items(), answers(chapter, edits), strict=True):
        said = text_of(html)
        is_shown = any(f"Line {line}: {slip.code.splitlines()[line - 1].strip()}" in said for line in slip.lines)
        # A check may never get to the line. It then passes, or says just what it says without the slip.
        has_passed = re.match(r"✓|\? The check never calls", said)
        if not (is_shown or has_passed or [html] == answers(chapter, [(number, sources[number])])):
            missed.append(f"{slip.kind}, in line {slip.lines[0]}:\n{slip.code}\n{said[:600]}")
    assert not missed, "\n\n".join(missed)


VOTE = "return node, (Send(candidate, Vote(term)), timer)"
COMMA, PARENTHESES = "One effect needs a comma", "Add parentheses"
IN_RAFT = [
    (VOTE, "return node, (Send(candidate, Vote(term)))", COMMA),
    (VOTE, "return self", "Server.on_request_vote must return (node, tuple of effects), got Server(…)"),
    (VOTE, "return node, (Send(candidate, Vote), timer)", PARENTHESES),
    (VOTE, "return node, (Vote(term), timer)", "which is not an effect"),
    (VOTE, 'return node, (Send("candidate", Vote(term)), timer)', "'candidate'"),
    ("return node.commit(ready)", "return node", "Server.on_appended must return"),
    ("return node, tuple(answers)", "return node", "The error arose after Server.commit had returned here"),
]
IN_BROADCAST = [("return node, (*effects, *more)", "return node", "after Member.advance had returned here")]
IN_PARTITIONING = [("Send(reducer, Part(self.counts_for(reducer)))", "Send(Part(()), reducer)", "Part(")]
IN_VOTING = [
    ("return self.finish()", "return self.store", "store is a method. Add parentheses"),
    ("return self.finish()", "self.finish()", "found can reach its end without returning a value"),
    ("return self, (answer,)", "self, (answer,)", "This line's value is never used"),
]


def edit_of(chapter, old, new):
    """Return the number and the new code of the first cell that has some code, and the line to be quoted."""
    number, source = next((number, source) for number, source in editable(chapter).items() if old in source)
    line, code = source[: source.index(old)].count("\n") + 1, source.replace(old, new, 1)
    return number, code, f"Line {line}: {code.splitlines()[line - 1].strip()}"


@pytest.fixture(scope="module")
def words():
    return Words(table_of("program"))


@pytest.mark.parametrize(
    ("chapter", "known"),
    [
        pytest.param(RAFT, IN_RAFT[:3], id="Raft"),
        pytest.param(VOTING, IN_VOTING, id="voting"),
        pytest.param(RAFT, IN_RAFT[3:], id="more of Raft", marks=pytest.mark.slow),
        pytest.param("consistency/broadcast", IN_BROADCAST, id="its own caller", marks=pytest.mark.slow),
        pytest.param("computing/partitioning", IN_PARTITIONING, id="an earlier line", marks=pytest.mark.slow),
    ],
)
def test_a_slip_gets_its_line_and_its_advice_in_both_languages(chapter, known, words):
    edits = [edit_of(chapter, old, new) for old, new, _ in known]
    shown = answers(chapter, [edit[:2] for edit in edits])
    for (*_, line), (*_, advice), html in zip(edits, known, shown, strict=True):
        said = text_of(html).replace("`", "")
        assert (re.findall(r"Line \d+: .*", said), advice in said) == ([line], True), said
        chinese = text_of(in_html(re.search("<pre>.*?</pre>", html, re.DOTALL)[0], words.say))
        assert re.sub(r"Line (\d+): ", r"第 \1 行：", line) in chinese
        assert not re.search("must return|needs a|parentheses|which is|arose|missing|answer c", chinese), chinese


SETUP = """%load_ext distlib.claims
from distlib import claim, explore, listing
from distlib.consistency import consensus
from distlib.consistency.consensus.runs import first_election"""
SEARCH = "explore(**first_election(consensus.Server), always={'true': lambda world: True})"


@pytest.mark.slow
def test_a_slip_is_shown_at_its_line_in_jupyterlab_and_under_make_read():
    number, code, line = edit_of(RAFT, *IN_RAFT[0][:2])
    original = editable(RAFT)[number]
    setup = f"{SETUP} ; {re.search(r'@listing.(.*?)[.]', original)[1]} = consensus"
    manager, client = start_new_kernel(cwd=str(ROOT))

    def run(source, tags=()):
        request = client.session.msg("execute_request", {"code": source, "silent": False}, metadata={"tags": tags})
        client.shell_channel.send(request)
        html = ""
        while True:
            message = client.get_iopub_msg(timeout=300)
            html += message["content"].get("data", {}).get("text/html", "")
            is_reply = message["parent_header"].get("msg_id") == request["header"]["msg_id"]
            if is_reply and message["content"].get("execution_state") == "idle":
                return text_of(html)

    try:
        run(setup), run(code)
        shown = [run(SEARCH, ["protocol-check"]), run(SEARCH)]
        run("listing.undo()\nfrom book.kernel import cell")
        for is_check in (True, False):
            shown.append(run(f"cell.run({[setup, code, SEARCH]!r}, [(1, {original!r})], False, {is_check})"))
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
    assert [line in said and COMMA in said for said in shown] == [True] * 4, shown
