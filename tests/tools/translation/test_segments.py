"""The text of a page can be replaced segment by segment without changing its markup or what its code does."""

from __future__ import annotations

import json
import re

import pytest
from bs4 import BeautifulSoup
from pygments import highlight
from pygments.formatters import HtmlFormatter
from pygments.lexers import PythonLexer

from book.translation import in_lines
from tests.repository import ROOT
from tools.translate import pieces_of, text_of
from tools.translation.segments import Finder, hints, in_code, in_markdown, in_notebook, in_output, in_script, prints

WITH_ALL = ["book/index.md", "book/your_own.md", "book/puzzles.md", "chapters/transactions/two_phase_commit.ipynb"]
"""Pages that together use every kind of markup in the book."""


def same(text: str) -> str:
    return text


def words(text: str) -> str:
    return " ".join(text.split())


@pytest.mark.parametrize("name", WITH_ALL)
def test_the_identity_translation_changes_nothing(name: str) -> None:
    if name.endswith(".md"):
        assert words(in_markdown(text_of(name), same, None, same, same)) == words(text_of(name))
        return
    notebook = json.loads(text_of(name))
    in_notebook(notebook, same, same, same)
    for old, new in zip(json.loads(text_of(name))["cells"], notebook["cells"], strict=True):
        assert words("".join(new["source"])) == words("".join(old["source"]))


def test_a_possessive_between_names_is_offered_for_translation_but_a_unit_is_not(monkeypatch):
    monkeypatch.setattr("tools.translate.text_of", lambda name: "| `b1`'s `hw` | `hw` | 3 s |")
    assert [*pieces_of("book/example.md")] == ["`b1`'s `hw`"]


def test_a_translation_cannot_change_what_code_does() -> None:
    with pytest.raises(ValueError, match="changes what this code does"):
        in_code('print(f"{one} of 3")', {"{one} of 3": "3 个中有 {two} 个"}.get, "1 of 3")


def test_a_returned_message_is_translated_with_the_sentence_that_it_takes_from_a_variable():
    source = 'def explain():\n    ending = "The run ends here."\n    return f"All writes have stalled. {ending}"\n'
    said = {"The run ends here.": "执行到此结束。", "All writes have stalled. {ending}": "写入都停了。{ending}"}
    assert all(chinese in in_code(source, said.get, "") for chinese in said.values())


@pytest.mark.parametrize("sentence", ["There is no counterexample to draw.", "Which disks must a write wait for?"])
def test_a_sentence_is_translated_although_the_stored_run_never_shows_it(sentence):
    assert in_code(f'if edited:\n    show("{sentence}")', {sentence: "译文"}.get, "") == 'if edited:\n    show("译文")'


def test_comments_are_translated_in_code_that_is_only_shown() -> None:
    shown = "```sh\n# ask first\nwait --until ready  # then write\n```"
    said = {"ask first": "先问", "then write": "再写"}
    told = in_markdown(shown, said.get, None, said.get)
    assert told == shown.replace("ask first", "先问").replace("then write", "再写")


def test_a_multiline_string_keeps_its_layout_and_its_fields() -> None:
    source = 'def wait():\n    """Wait a while."""\n    print("It waits "\n          f"for {banks + 1} banks.")\n'
    said = {"Wait a while.": "等一会儿。", "It waits for {banks + 1} banks.": "有 {banks + 1} 家银行要等。"}
    told = in_code(source, said.get, "It waits for 3 banks.")
    assert told == source.replace("Wait a while.", "等一会儿。").replace(
        '"It waits "\n          f"for {banks + 1} banks."', 'f"有 {banks + 1}"\n          f" 家银行要等。"'
    )


def test_the_words_of_a_script_are_found_and_its_code_is_left_alone() -> None:
    script = 'say(`You said ${bets === 1 ? "one" : bets}.`); place.className = "bet told"; // "Not This"'
    said = {'You said ${bets === 1 ? "one" : bets}.': "你猜了 ${bets} 次。"}
    assert in_script(script, said.get) == script.replace(*next(iter(said.items())))


@pytest.mark.parametrize("ending", ["'s' if steps != 1 else ''", "'' if steps == 1 else 's'", "'s' * (steps != 1)"])
def test_a_hint_with_a_plural_ending_is_translated_in_its_plural_form(ending, tmp_path):
    (tmp_path / "exercises.py").write_text(f'hint = f"It fails after {{steps:.0f}} step{{{ending}}}."', "utf-8")
    assert [*hints(tmp_path / "exercises.py")] == ["It fails after 1 steps."]


PATTERNS = ["{one}, {another}", "{row}: {cells}", "{title} = {1} {unit}", "save {told}", "without “{rule}”: {outcome}"]


@pytest.mark.parametrize(
    ("printed", "entries"),
    [
        ("Read it with `.get(name, 0)`.", ["Read it with `.get(name, {1})`."]),
        ("{'coordinator': 5, 'a': -5}", []),  # A printed value stays as it is.
        ("It is down for an hour. With W = 2 it is slow.", ["It is down for an hour. With W = {1} it is slow."]),
        ("The mean of (3, 2.0) is wrong.", ["The mean of ({1}, {2}) is wrong."]),
        ("with fires  12 years", ["with fires  {1} years"]),
        ("without “save entries, then reply”: fails", ["save entries, then reply"]),
        (
            "without “adopt the value with the highest ballot”: violates agreement\n"
            "without “count only current promises”: violates agreement",
            ["adopt the value with the highest ballot", "count only current promises"],
        ),
    ],
)
def test_translators_get_whole_phrases_whichever_patterns_match_part_of_a_text(printed, entries):
    finder = Finder({text: text for text in [*PATTERNS, "violates agreement", "{case:12}{years} years"]})
    lines = []
    in_lines(printed, lines.append)
    assert [entry for line in lines for entry in finder.missing(line)] == entries


def test_a_short_sentence_in_a_script_may_start_with_a_contraction():
    assert in_script('shown: "That’s it.",', {"That’s it.": "就是这样。"}.get) == 'shown: "就是这样。",'


def test_a_drawing_whose_path_starts_with_a_placeholder_is_not_offered_for_translation():
    script = "path(`M${x + 3} ${y}l10 25L${x + 23} ${y}z`)"
    assert in_script(script, lambda text: "译文") == script


def test_every_sentence_of_the_board_is_offered_for_translation():
    script = (ROOT / "distlib/browser/static/board/words.js").read_text(encoding="utf-8")
    sentences = re.findall(r'(?m)^  \w+: "(.*)",$', in_script(script, lambda text: "译文"))
    assert len(sentences) > 100
    assert [sentence for sentence in sentences if sentence != "译文"] == []


def test_printed_values_that_start_in_the_same_column_get_fields_of_their_own():
    notebook = {"cells": [{"cell_type": "code", "source": 'print(first, "of",\n      second)'}]}
    assert [pattern for pattern, _ in prints(notebook, lambda text: None)] == ["{part0} of {part2}"]


def test_a_lookup_is_translated_only_together_with_the_key_that_it_finds():
    said = {"one leader": "只有一个主", "save first": "先落盘"}
    source = 'claims = {"one leader": f}\nfound["one leader"], RULES["save first"]'
    assert in_code(source, said.get, "save first") == source.replace("one leader", "只有一个主")


def test_a_key_is_also_translated_where_it_reaches_its_dictionary_through_a_variable():
    source = 'claims = {"one leader": f}\n[claims[name] for name in ["one leader"]], claims.get("one leader")'
    assert in_code(source, {"one leader": "只有一个主"}.get, "") == source.replace("one leader", "只有一个主")


def test_every_line_of_a_listed_docstring_is_translated_except_its_examples():
    code = 'def f():\n    """Sum them.\n\n    The order never matters.\n\n    >>> f() or not f()\n    True\n    """\n'
    translated = in_output(highlight(code, PythonLexer(), HtmlFormatter()), str.upper)
    expected = code.replace("Sum them", "SUM THEM").replace("The order never matters", "THE ORDER NEVER MATTERS")
    assert BeautifulSoup(translated, "html.parser").get_text().strip() == expected.strip()


@pytest.mark.parametrize("gap", ["", "\n"], ids=["one line", "several lines"])
def test_the_words_in_a_displayed_formula_are_translated_but_not_its_symbols(gap):
    formula = r"P(\text{no quorum}) = q_\text{node} \cdot t_{\text{up}} / \text{MTTR} + \text{ack}_i\text{ minutes}"
    expected = formula.replace("no quorum", "NO QUORUM").replace("minutes", "MINUTES")
    assert in_markdown(f"$${gap}{formula}{gap}$$", str.upper) == f"$${gap}{expected}{gap}$$"


def test_a_pyplot_cell_keeps_its_labels_in_english_but_not_its_output_or_its_alt_text():
    metadata = {"mystnb": {"image": {"alt": "A rising line"}}}
    code = 'plt.title("days without a leader")  # one year\nprint("days without a leader", 3)'
    cell = {"cell_type": "code", "source": code, "metadata": metadata, "outputs": [{"text": "days without a leader"}]}
    in_notebook({"cells": [cell]}, str.upper, str.upper, str.upper)
    assert cell["source"] == code.replace("one year", "ONE YEAR")
    assert cell["outputs"] == [{"text": "DAYS WITHOUT A LEADER"}]
    assert metadata["mystnb"]["image"]["alt"] == "A RISING LINE"


def test_a_notebooks_bet_is_translated_with_it():
    notebook = {"cells": [], "metadata": {"book": {"bet": "How many?"}}}
    in_notebook(notebook, {"How many?": "多少？"}.get, str.upper, str.upper)
    assert notebook["metadata"]["book"]["bet"] == "多少？"
