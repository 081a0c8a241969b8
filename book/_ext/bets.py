"""Add an input field below each bet's question, and hide the result until the reader answers.

A bet is a cell that contains `my_bet = …`. The rest of the chapter builds on the result, so it stays hidden until the
reader enters a number or skips the bet (`book/_static/bet.js`). In print, or without JavaScript, nothing is hidden. If
the cell contains only imports and constants, such as the bet, it is folded.

The page can report the reader's error if the output gives the result on the same line as the bet, or on the line above:

    333 hours, your bet: 48
    five caches: 72 of 100
    your bet: 40

The result must be in the last clause before the bet, that is, after any colon, semicolon or comma. It must be the only
number there, apart from a total such as `of 300`. If the unit is `of 300` or `%`, the page refuses a bet above 300
or 100.
"""

from __future__ import annotations

import ast
import json
import re
from collections.abc import Iterator
from html import escape, unescape
from itertools import pairwise
from pathlib import Path
from typing import Any

from docutils import nodes
from sphinx.application import Sphinx

BET = re.compile(r"^my_bet = ", re.MULTILINE)
OUTCOME = re.compile(r"(?P<number>\d[\d,]*(?:\.\d+)?) ?(?P<unit>%|(?:of|times) [\w, ]+|[a-z]+|$)")
SAMPLE = re.compile(r"your bet: (?P<number>\d[\d,]*(?:\.\d+)?) ?(?P<unit>%|[a-z]*)")
CHINESE_STOPS = ("\N{FULLWIDTH QUESTION MARK}", "\N{IDEOGRAPHIC FULL STOP}")
FORM = """<form class="bet" data-bet="{data}">
<span class="bet-entry"><label>Your bet: <input name="bet" inputmode="decimal" autocomplete="off" required></label>
<span>{unit}</span></span> <button>Check my bet</button> <button type="button">Just tell me</button>
<output>The chapter continues when you place your bet or skip it.</output>
</form>"""
FOLD = """<details class="bet-setup"><summary>Show the imports</summary>"""
HIDDEN = '<div class="bet-result" data-of-bet="{number}" hidden="until-found">'
SUMMARY = "chapters/summary"
RETIRED_BETS = {
    "chapters/consistency/consistency_models": 1,
    "chapters/fault_tolerance/byzantine": 1,
    "chapters/whole_systems/spanner": 1,
}
"""How many bets each page has replaced. Browsers store an answer under the bet's number, so no number is reused."""


def outcome(printed: str) -> tuple[float, str] | None:
    """Parse the result and its unit from the line that contains the bet, or else from the previous line.

    Examples
    --------
    >>> outcome("333 hours, your bet: 48")
    (333.0, 'hours')
    >>> outcome("ten caches: 81 of 100 requests\\nfive caches: 72 of 100\\nyour bet: 40")
    (72.0, 'of 100')
    >>> outcome("41% of 5,000 such days end without a failure\\nyour bet: 99%")
    (41.0, '%')
    >>> outcome("6 concerts: for ever\\nyour bet: 5")
    """
    before = printed.partition("your bet:")[0]
    clause = re.split(r"\n|[:;,] ", before.rstrip(", \n"))[-1]
    numbers = re.findall(r"\d[\d,.]*", re.sub(r"\bof \d[\d,]*", "", clause))
    found = OUTCOME.search(clause)
    if not found or len(numbers) != 1:
        return None
    return float(found["number"].replace(",", "")), found["unit"].strip()


def question(section: nodes.Element, bet: nodes.Node) -> str:
    """Return the last question before the bet."""
    text = " ".join(part.astext() for part in section[: section.index(bet)])
    questions = [one for one in re.split(r"(?<=[.!?)]) ", " ".join(text.split())) if one.endswith("?")]
    return questions[-1] if questions else ""


def largest_bet(unit: str, asked: str) -> float | None:
    """Return the largest possible answer to a question, or None if there is no limit.

    >>> largest_bet("of 1,000 days", "On how many?"), largest_bet("%", "What share?"), largest_bet("%", "By how much?")
    (1000.0, 100.0, None)
    >>> largest_bet("machines", "How many of the 1,000 machines miss it?")
    1000.0
    """
    among = rf"[Hh]ow many of (?:the )?(\d[\d,]*) {re.escape(unit)}"
    if total := re.match(r"of (\d[\d,]*)", unit) or re.search(among, asked):
        return float(total[1].replace(",", ""))
    is_share = unit == "%" and not re.search(r"\bby (how|what)\b", asked, re.IGNORECASE)
    return 100.0 if is_share else None


def described(printed: str, asked: str) -> dict[str, Any]:
    """Return the data that the page needs to validate a bet and to compare it with the result.

    >>> described("6 concerts: forever, your bet: 5 ms", "How long?")
    {'question': 'How long?', 'result': None, 'unit': 'ms', 'most': None, 'sample': 5.0, 'isEndless': True}
    """
    sample = SAMPLE.search(printed)
    result, unit = outcome(printed) or (None, sample["unit"] if sample else "")
    return {
        "question": asked,
        "result": result,
        "unit": unit,
        "most": largest_bet(unit, asked),
        "sample": float(sample["number"].replace(",", "")) if sample else None,
        "isEndless": bool(re.search(r"for ?ever,?\s+your bet:", printed)),
    }


def is_only_setup(code: str) -> bool:
    """Return whether a bet's cell has imports, and otherwise only sets the bet and constants.

    >>> is_only_setup("import math; log = 'abc'; my_bet = 1 / 3"), is_only_setup("import math; my_bet = 1; x = f()")
    (True, False)
    """
    statements = ast.parse(code).body
    others = [one for one in statements if not isinstance(one, ast.Import | ast.ImportFrom)]
    return len(others) < len(statements) and all(map(_sets_bet_or_constant, others))


def _sets_bet_or_constant(statement: ast.stmt) -> bool:
    is_constant = isinstance(statement, ast.Assign) and isinstance(statement.value, ast.Constant)
    return is_constant or bool(BET.match(ast.unparse(statement)))


def place_fields(app: Sphinx, doctree: nodes.document, page: str) -> None:
    """Insert a form before each bet, and wrap everything after it in hidden containers."""
    cells = [cell for cell in doctree.findall(nodes.container) if "cell" in cell["classes"]]
    bets = [cell for cell in cells if BET.search(cell.astext())]
    for number, cell in enumerate(bets, start=RETIRED_BETS.get(page, 0)):
        section = cell.parent
        bet = {"number": number} | described(_output(section[section.index(cell) :]), question(section, cell))
        form = _html(FORM.format(data=escape(json.dumps(bet)), unit=escape(bet["unit"])))
        _keep_question_mark(section[section.index(cell) - 1])
        section.insert(section.index(cell), form)
        if is_only_setup(next(cell.findall(nodes.literal_block)).astext()):
            section.insert(section.index(cell), _html(FOLD))
            section.insert(section.index(cell) + 1, _html("</details>"))
        _hide_after(form, number)


def _keep_question_mark(paragraph: nodes.Node) -> None:
    """Move the punctuation that follows bold text into it, because the page gives that text a line of its own.

    A Chinese author has to write it outside, since Markdown can't end bold text between punctuation and a letter.
    """
    for bold, after in pairwise(list(paragraph.children)):
        if isinstance(bold, nodes.strong) and isinstance(after, nodes.Text) and after.startswith(CHINESE_STOPS):
            bold.append(nodes.Text(after[0]))
            bold.parent.replace(after, nodes.Text(after[1:]))


def _hide_after(last_shown: nodes.Element, number: int) -> None:
    """Hide the rest of the section, and likewise the rest of each section that contains it."""
    while isinstance(section := last_shown.parent, nodes.section):
        later = section[section.index(last_shown) + 1 :]
        if not all(isinstance(part, nodes.raw) and part.astext() == "</div>" for part in later):
            section.insert(section.index(last_shown) + 1, _html(HIDDEN.format(number=number)))
            section += _html("</div>")
        last_shown = section


def _html(text: str) -> nodes.raw:
    return nodes.raw("", text, format="html")


def _output(parts: list[nodes.Node]) -> str:
    """Return the first output that mentions the bet."""
    outputs = (
        output.astext()
        for part in parts
        for output in part.findall(nodes.container)
        if "cell_output" in output["classes"]
    )
    return next((text for text in outputs if "your bet:" in text), "")


def bets_in(html: str) -> Iterator[dict[str, Any]]:
    """Yield the data of each bet in a built page, with the page's title and the anchor of the bet's section."""
    for form in re.finditer('<form class="bet" data-bet="([^"]*)"', html):
        before = html[: form.start()]
        heading = re.findall('<h1>(?:<span class="section-number">.*?</span>)?(.*?)<a class="headerlink"', before)[-1]
        title = unescape(re.sub("<[^>]*>", "", heading))
        anchor = re.findall('<section [^>]*?id="([^"]*)"', before)[-1]
        yield json.loads(unescape(form[1])) | {"title": title, "anchor": anchor}


def list_bets(site: Path) -> None:
    """Give a built edition's Summary the words of every bet, because a browser stores them in only one language."""
    chapters, summary = site / "chapters", site / f"{SUMMARY}.html"
    bets = {
        f"{path.relative_to(chapters).with_suffix('').as_posix()} {bet['number']}": bet
        for path in sorted(chapters.rglob("*.html"))
        for bet in bets_in(path.read_text(encoding="utf-8"))
    }
    place = f'<div id="your-bets" data-bets="{escape(json.dumps(bets))}">'
    html = re.sub('<div id="your-bets"[^>]*>', lambda _: place, summary.read_text(encoding="utf-8"))
    summary.write_text(html, encoding="utf-8")


def add_script(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Add the script that lists the reader's bets to the Summary."""
    if page == SUMMARY:
        app.add_js_file("your_bets.js", priority=900, loading_method="defer")


def finish(app: Sphinx, exception: Exception | None) -> None:
    """List the bets once all the pages have been written."""
    if exception is None and Path(app.outdir, f"{SUMMARY}.html").exists():
        list_bets(Path(app.outdir))


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.connect("doctree-resolved", place_fields)
    app.connect("html-page-context", add_script)
    app.connect("build-finished", finish)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
