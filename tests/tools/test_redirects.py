"""After an edit, `make chapter` keeps the chapter's links working and lists the numbers that have become stale."""

import json
import subprocess
import sys

import nbformat
import pytest

from book.anchors import read_table
from distlib.claims import MIME_TYPE
from tests.repository import ROOT
from tools import chapter
from tools._chapter.redirects import write_redirects
from tools._chapter.stale_numbers import stale_numbers
from tools._lab.links import link_to_cells


def notebook(**cells):
    """Return a notebook with these cells, by ID. A string is a text cell, and a list names a code cell's claims."""

    def cell(content):
        if isinstance(content, str):
            return {"cell_type": "markdown", "source": content}
        outputs = [{"data": {MIME_TYPE: {"identifier": name}, "text/plain": name}} for name in content]
        return {"cell_type": "code", "source": "", "outputs": outputs}

    return {"cells": [cell(content) | {"id": name} for name, content in cells.items()]}


@pytest.fixture
def root(tmp_path):
    for folder in ("book", "chapters"):
        (tmp_path / folder).mkdir()
    (tmp_path / "book/old_anchors.json").write_text("{}", encoding="utf-8")
    return tmp_path


def redirects(root, earlier, now, name="raft", **named):
    path = root / f"chapters/{name}.ipynb"
    metadata = json.loads(path.read_bytes())["metadata"] if path.exists() else {}
    path.write_text(json.dumps(now | {"metadata": metadata}), encoding="utf-8")
    write_redirects(root, path, earlier, named)
    return read_table(root).get(f"chapters/{name}", {})


def test_an_anchor_follows_its_cell_but_a_deleted_section_gets_no_guess(root):
    earlier = notebook(a="# Raft", b="## Latency", c=["mean-5", "p99-5"], d="## Recap", e="## FLP")
    redirects(root, notebook(), notebook(e="## FLP"), "limits")
    assert redirects(root, earlier, notebook(a="# Raft", b="## Latency", c=["mean-7", "p99-7"])) == {
        "claim-mean-5": "claim-mean-7",
        "claim-p99-5": "claim-p99-7",
        "flp": "chapters/limits#flp",
    }


def test_a_renamed_heading_is_not_sent_to_another_chapter_with_the_same_heading_and_cell_id(root):
    earlier = notebook(title="# Raft", a="## How it works\nVote.")
    redirects(root, notebook(), earlier, "paxos")
    assert redirects(root, earlier, notebook(title="# Raft", a="## Elections\nVote.")) == {"how-it-works": "elections"}


LONG = notebook(a="# Raft", b="## Latency\nA commit takes one round trip.", c=["p99"], d="## Recap\nVote, then lead.")
REWRITTEN = notebook(a="# Raft", b="## A lost write\nAnn's order is gone.", d="## Speed\nA commit takes a round trip.")


def test_a_heading_follows_its_text_rather_than_its_cell_and_a_claim_follows_its_heading(root):
    assert redirects(root, LONG, REWRITTEN) == {"latency": "speed", "claim-p99": "latency"}


def test_the_authors_targets_win_and_stay(root):
    redirects(root, notebook(), notebook(a="# Summary"), "summary")
    named = {"latency": "a-lost-write", "recap": "chapters/summary#summary"}
    redirects(root, LONG, REWRITTEN)
    assert redirects(root, LONG, REWRITTEN, **named) == named | {"claim-p99": "latency"}
    assert redirects(root, LONG, REWRITTEN) == named | {"claim-p99": "latency"}


@pytest.mark.parametrize(
    ("old", "target"),
    [("recap", "sped"), ("recap", "chapters/none#speed"), ("recap", "chapters/raft#recap"), ("speed", "raft")],
)
def test_a_redirect_that_cannot_work_is_refused(root, old, target):
    assert old not in redirects(root, LONG, REWRITTEN, **{old: target})


@pytest.mark.parametrize("is_by_hand", [False, True])
def test_the_command_fails_until_a_lost_heading_has_a_target(root, monkeypatch, capsys, is_by_hand):
    def saved(text, **metadata):
        cells = [nbformat.v4.new_markdown_cell(text, id="a")]
        return chapter.canonical(nbformat.v4.new_notebook(cells=cells, metadata=metadata))

    monkeypatch.setattr(chapter, "CHAPTERS", root / "chapters")
    monkeypatch.setattr(chapter, "run", lambda *_: None)
    monkeypatch.setattr(chapter, "_committed", lambda path: saved("# Raft\n## Recap\nOld words."))
    path = root / "chapters/raft.ipynb"
    path.write_text(saved("# Raft\n## Summary\nA new text."), encoding="utf-8")
    assert chapter.main([str(path)]) == 1
    assert 'REDIRECT="recap=NEW"' in capsys.readouterr().out
    expected = {"chapters/raft": {"recap": "summary"}}
    if is_by_hand:
        path.write_text(saved("# Raft\n## Summary\nA new text.", book={"old_anchors": {"recap": "summary"}}), "utf-8")
    assert chapter.main([str(path), *([] if is_by_hand else ["--redirect=recap=summary"])]) == 0
    assert read_table(root) == expected


def test_second_thoughts_leave_no_dead_redirect(root):
    earlier = notebook(a="# Latency")
    assert redirects(root, earlier, notebook(a="# Delay")) == {"latency": "delay"}
    assert redirects(root, earlier, notebook(a="# Time")) == {"latency": "time"}
    assert redirects(root, earlier, earlier) == {}


def test_a_renamed_heading_is_redirected_although_no_output_changes(root, monkeypatch):
    text = chapter.canonical(nbformat.v4.new_notebook(cells=[nbformat.v4.new_markdown_cell("# Latency")]))
    monkeypatch.setattr(chapter, "CHAPTERS", root / "chapters")
    monkeypatch.setattr(chapter, "run", lambda *_: None)
    monkeypatch.setattr(chapter, "_committed", lambda path: text)
    (root / "chapters/raft.ipynb").write_text(text.replace("Latency", "Delay"), encoding="utf-8")
    assert chapter.main([str(root / "chapters/raft.ipynb")]) == 0
    assert read_table(root) == {"chapters/raft": {"latency": "delay"}}


def test_a_link_in_jupyterlab_follows_a_renamed_heading():
    cell = nbformat.v4.new_markdown_cell("[latency](consistency/consensus.ipynb#how-long-does-it-take)")
    link_to_cells(cell, ROOT / "chapters/summary.ipynb")
    assert "#cell-id=" in cell.source


def test_a_number_that_left_the_outputs_is_listed_even_if_the_prose_rounds_it():
    text = "It loses 1,030 writes in 4.5 ms, or 25%, with 12 servers since 1985."
    notes = stale_numbers(notebook(a=["1030, 4.52, 0.249, 12"]), notebook(a=["70, 4.1, 0.37, 12"], b=text))
    assert [note.split()[0] for note in notes] == ["1,030", "4.5", "25"]


@pytest.mark.slow
def test_a_build_follows_chains_of_redirects_and_notices_a_new_one(root):
    settings = f"import sys\nsys.path.append({str(ROOT / 'book/_ext')!r})\nextensions = ['myst_parser', 'old_anchors']"
    (root / "conf.py").write_text(f"{settings}\nmyst_heading_anchors = 1", encoding="utf-8")
    (root / "index.md").write_text("# Time\n\nSee [above](#delay).", encoding="utf-8")
    for entries in ({"delay": "time"}, {"latency": "delay", "delay": "time"}):
        (root / "book/old_anchors.json").write_text(json.dumps({"index": entries}), encoding="utf-8")
        subprocess.run([sys.executable, "-m", "sphinx", "-qW", root, root / "out"], check=True)
        assert all(f'id="{old}"' in (root / "out/index.html").read_text(encoding="utf-8") for old in entries)
