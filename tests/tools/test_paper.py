"""The printable book contains every page, in order and with its pictures."""

import pytest
from bs4 import BeautifulSoup

from book._ext.steps import with_steps
from distlib.figures.interactive import Dial, Frame, Interactive
from distlib.figures.svg import Drawing
from tests.tools.example_page import PAGE
from tools.paper import one_page


def test_the_printable_page_has_all_pages_in_order_with_working_images(tmp_path):
    (tmp_path / "chapters").mkdir()
    (tmp_path / "chapters" / "a.html").write_text(PAGE, "utf-8")
    (tmp_path / "b.html").write_text(PAGE.replace("Locks", "Leases").replace("../c", "c"), "utf-8")
    whole = BeautifulSoup(one_page(tmp_path, ["chapters/a", "b"]).read_text("utf-8"), "html.parser")
    assert [title.text for title in whole.select("article h1")] == ["Locks", "Leases"]
    assert {picture["src"] for picture in whole("img")} == {"c.png"}
    assert {link["href"] for link in whole.select("article a:not(.see)")} == {"https://example.org"}
    assert [link.span.text for link in whole.select(".book-contents a")] == ["Leases"]


def printed(folder, pages):
    for number, (name, body) in enumerate(pages.items(), start=1):
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / f"{name}.html").write_text(f"<article><h1>{number} {name}</h1>{body}</article>", "utf-8")
    return BeautifulSoup(one_page(folder, list(pages)).read_text("utf-8"), "html.parser")


def test_a_cross_reference_points_to_the_section_of_the_right_chapter(tmp_path):
    links = '<a href="b.html#rules">rules</a> <a href="manual.html">manual</a>'
    whole = printed(tmp_path, {name: f'<section id="rules"><h2>Rules of {name}</h2>{links}</section>' for name in "ab"})
    assert [whole.select_one(link["href"]).text for link in whole.select("#chapter-0 a")] == ["Rules of b"]


def test_solutions_move_to_the_back_and_empty_answer_boxes_are_left_out(tmp_path):
    body = """<div class="tag_live"><pre>handler</pre></div><p>Ours:</p><div class="is-solution">right</div>
        <div class="tag_live"><pre>one.check(...)</pre></div><details><summary>Solutions</summary>42</details>"""
    chapter, back = printed(tmp_path, {"a": body}).select("article")
    assert [word for word in ("handler", "right", "check", "42") if word in chapter.text] == ["handler"]
    (heading,) = {back.select_one(link["href"]) for link in chapter("a")}
    assert [solution.text for solution in heading.find_next_siblings()] == ["right", "42"]


def test_a_shared_fold_is_opened_and_a_caption_is_printed_once(tmp_path):
    row = '<details class="fold checks"><summary>Show</summary><div class="cell">listing</div></details>'
    code = '<pre>draw(<span class="short-caption"><i>"It fails."</i></span>)</pre>'
    assert printed(tmp_path, {"a": row + code}).article.get_text(" ").endswith('a listing draw("…")')


def test_a_chapters_imports_are_left_out_whether_or_not_they_are_folded(tmp_path):
    cell = '<div class="cell"><div class="cell_input"><pre>import os\nfrom a import b\n\n{}</pre></div></div>'
    folded = f'<details class="bet-setup"><summary>Show the imports</summary>{cell.format("my_bet = 1")}</details>'
    whole = printed(tmp_path, {"chapter": folded, "lab": cell.format("start()")})
    assert [article.get_text(" ") for article in whole("article")] == ["1 chapter", "2 lab start()"]


def test_the_index_points_to_a_definition_and_not_to_the_first_mention(tmp_path):
    glossary = '<dl class="glossary"><dt>lease</dt><dt>租约</dt><dd><a href="../a.html">A</a></dd></dl>'
    chapter = "<p>We <em>release</em> a lease.</p><p><em>Leases</em> expire.</p>"
    whole = printed(tmp_path, {"a": chapter, "book/glossary": glossary})
    assert whole.select_one(whole.select_one(".book-index a")["href"]).parent.text == "Leases expire."


def test_references_and_the_contents_give_numbers_and_checks_are_left_out(tmp_path):
    links = '<a href="b.html">all</a> <a href="b.html#claim">one</a>'
    checks = '<p>Two crashes.</p><details class="checks"><div id="claim">passed</div></details>'
    whole = printed(tmp_path, {"a": links, "b": f"<section><h2>2.1 What was checked</h2>{checks}</section>"})
    assert [link.text for link in whole.select("a.see")] == ["[ch. 2, p. ?]", "[§2.1, p. ?]"]
    assert all(whole.select(link["href"]) for link in whole.select("a.see"))
    assert [link.span.text for link in whole.select(".book-contents a")] == ["2 b", "2.1 What was checked"]
    assert whole.select("article section")[0].get_text(" ") == "2.1 What was checked Two crashes."


def test_each_address_is_listed_once_under_the_number_that_marks_its_links(tmp_path):
    links = "".join(f'<a href="https://{host}.example/?a&amp;b">{host}</a>' for host in ("one", "two", "one"))
    whole = printed(tmp_path, {"a": f"<p>{links}</p>"})
    assert whole.select_one("article p").text == "one[1]two[2]one[1]"
    assert [item.text for item in whole.select(".sources li")] == [
        "https://one.example/?a&b",
        "https://two.example/?a&b",
    ]


def test_the_stored_bet_and_passages_for_the_screen_are_not_printed(tmp_path):
    body = """<div class="cell_input"><pre>my_bet = 0.99</pre></div><span class="d-print-none">Drag it.</span>
        <div class="cell_output"><pre>41%, your bet: 99%</pre></div>"""
    text = printed(tmp_path, {"a": body}).article.text
    assert [word for word in ("41%", "99", "Drag") if word in text] == ["41%"]


def test_a_listing_is_printed_without_its_decorator(tmp_path):
    body = '<pre><i class="listing-mark">@listing(Bank, "abcd")\n</i>class Bank:</pre>'
    assert printed(tmp_path, {"a": body}).article.select_one("pre").text == "class Bank:"


@pytest.mark.parametrize(("label", "start", "expected"), [
    ("step", 1, "A 1. Asks. B 2. Wins."),
    ("step", 2, "A 1. Asks. B 2. Wins."),
    ("servers", 2, "servers 2 Wins. B"),
])  # fmt: skip
def test_a_stepped_figure_is_printed_with_every_step_wherever_it_opens(tmp_path, label, start, expected):
    def draw(step):
        return Frame(Drawing(9, 9, (f"<text>{'AB'[step - 1]}</text>",)), ("Asks.", "Wins.")[step - 1])

    html = Interactive(draw, [Dial("step", (1, 2), start, label)], alt="Votes.", caption="An election.").html
    figure = printed(tmp_path, {"a": with_steps(html)}).figure
    for unseen in figure.select("title, desc"):
        unseen.extract()
    assert figure.get_text(" ", strip=True) == f"{expected} An election."


def test_chinese_punctuation_stays_with_the_formula_beside_it(tmp_path):
    whole = printed(tmp_path, {"a": '<p>（<span class="math">n</span>）。于是</p>'})
    assert (whole.select_one(".unbroken").text, whole.select_one("article p").text) == ("（n）。", "（n）。于是")


def test_the_index_stays_within_the_section_that_the_glossary_links_to(tmp_path):
    glossary = '<dl class="glossary"><dt>lease</dt><dt>租约</dt><dd><a href="../a.html#expiry">A</a></dd></dl>'
    chapter = '<p>You will meet leases.</p><section id="expiry"><h2>Expiry</h2><p>A lease expires.</p></section>'
    whole = printed(tmp_path, {"a": chapter, "book/glossary": glossary})
    assert whole.select_one(whole.select_one(".book-index a")["href"]).text == "A lease expires."


def test_the_summary_refers_to_the_bets_on_paper(tmp_path):
    body = '<section id="your-bets"><h2>Your bets</h2><div id="your-bets">Your browser remembers.</div></section>'
    assert printed(tmp_path, {"a": body}).section.get_text(" ").startswith("Your bets Look back at the bets")
