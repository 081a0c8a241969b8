"""With several tabs and links, in either browser, a reader's work stays apart from shared code and is saved whole."""

import json
import zlib
from base64 import urlsafe_b64encode

import nbformat
import pytest

pytestmark = pytest.mark.browser

CHAPTER = "chapters/transactions/two_phase_commit.html"
SHORT_PAGE, OTHER_SHORT_PAGE = "chapters/caching/index.html", "chapters/computing/index.html"
MY_BANK, SENDS_FIRST = (".cell.tag_live", "class MyBank"), (".cell.tag_live", "class SendsFirst")


def link_to(page, letter, **sent):
    packed = zlib.compress(json.dumps(sent).encode(), wbits=-15)
    return f"{page}#sent={letter}{urlsafe_b64encode(packed).decode().rstrip('=')}"


def read(reader):
    tab = reader.open(CHAPTER)
    tab.part("form.bet").press("Just tell me")
    return tab


def add(cell, line):
    cell.write(f"{cell.code()}\n{line}")


def store(tab, name, entry):
    tab.part("body").do(f"book.store.set({json.dumps(name)}, {json.dumps(entry)})")


def text_of(cells):
    return "\n".join(cell["source"] for cell in cells)


def test_the_download_link_has_an_edit_from_another_tab(visitor):
    reader = visitor()
    here, there = read(reader), reader.open(CHAPTER)
    add(here.part(*MY_BANK), "# tab A")
    there.part(*MY_BANK).shows("in another tab")
    event = "new MouseEvent('click', { bubbles: true, cancelable: true })"
    click = f"place.querySelector('a[href*=_sources]').dispatchEvent({event})"
    assert "# tab A" in there.part("body").do(f"{click}; return until(() => window.saved)")


def test_each_link_keeps_its_own_edits(visitor):
    tab = visitor().open(SHORT_PAGE)
    sent = tab.part(".sent")
    pages = [SHORT_PAGE, SHORT_PAGE, OTHER_SHORT_PAGE]
    links = [link_to(page, "a", cell=0, code=f"# Idea {number}\nprint(1)") for number, page in enumerate(pages)]
    for number, link in enumerate(links):
        tab.open(link)
        assert "Earlier version" not in sent.shows("You can edit this code")
        add(sent, f"# mine {number}")
    for number, link in enumerate(links):
        tab.open(link)
        assert sent.code() == f"# Idea {number}\nprint(1)\n# mine {number}"
        assert "Earlier version" not in sent.shows("This is your edited version")


def test_edits_of_links_that_an_earlier_release_mixed_up_can_all_be_reached(visitor):
    tab = visitor().open(SHORT_PAGE)
    mixed = [f"edit of link {number}" for number in range(20)]
    store(tab, "live sent #mixed", {"original": "second", "code": "second, edited", "earlier": mixed, "own": []})
    store(tab, "live sent 0", {"original": "third", "code": "third, edited"})
    sent = tab.part(".sent")
    tab.open(link_to(SHORT_PAGE, "a", cell=0, code="third"))
    assert sent.code() == "third, edited"
    add(sent, "again")
    sent.press("Your edits of code from other links (1)")
    sent.shows("second, edited")
    tab.open(link_to(SHORT_PAGE, "a", cell=0, code="second"))
    for code in ["second, edited", *mixed]:
        assert sent.code() == code
        sent.press("Earlier version")


def test_a_notebook_saved_from_shared_code_keeps_the_readers_own_edit(visitor):
    tab = read(visitor())
    original = tab.part(*MY_BANK).code()
    add(tab.part(*MY_BANK), "# mine")
    tab.open(link_to(CHAPTER, "a", cell=0, code=f"{original}\n# theirs"))
    cells = tab.part(".sent").notebook()
    assert [cell["source"].splitlines()[-1] for cell in cells if original in cell["source"]] == ["# theirs", "# mine"]
    tab.part(".sent").shows("The shared code is in a cell of its own")
    nbformat.validate(json.loads(tab.part("body").do("return window.saved")))


def test_undo_restores_the_readers_version_of_the_broken_line_after_a_reload(visitor):
    tab = read(visitor())
    listing, button = tab.part("[class*=tag_edited-by]"), tab.part(".break-it")
    listing.press("Edit and run")
    listing.write(
        mine := "\n".join(f"{line}  # mine" if "*tell" in line else line for line in listing.code().splitlines())
    )
    button.press("Make this edit and run the check")
    tab.open(CHAPTER)
    button.shows("set aside")

    cells = listing.notebook()
    tolerant = ["raises-exception" in cell["metadata"].get("tags", ()) for cell in cells]
    edited = next(place for place, cell in enumerate(cells) if "class Coordinator" in cell["source"])
    assert tolerant[edited:] == [False] + [True] * (len(cells) - edited - 1)
    assert "Copy link" not in listing.shows("A link can't carry this cell")
    listing.shows("leaves out your own version of the listing")

    button.press("Undo the edit")
    button.shows("Your own version is restored.")
    assert listing.code() == mine


@pytest.mark.parametrize(
    ("page", "bets", "lines"),
    [
        (CHAPTER, ["42"], ["my_bet = 42"]),
        ("chapters/caching/distribution.html", ["42", "7"], ["my_bet = first_bet = 42", "my_bet = 7"]),
    ],
)
def test_a_saved_notebook_has_the_readers_bets_and_keeps_its_outputs(visitor, page, bets, lines):
    tab = visitor().open(page)
    for bet in bets:
        tab.part("form.bet").do(f"place.elements.bet.value = '{bet}'; place.requestSubmit()")
    cells = tab.part(".cell.tag_live").notebook()
    assert [line for line in text_of(cells).splitlines() if line.startswith("my_bet")] == lines
    outputs = [json.dumps(cell["outputs"]) for cell in cells]
    assert [
        output.rpartition("your bet: ")[2].partition("\\n")[0] for output in outputs if "your bet" in output
    ] == bets


@pytest.mark.parametrize("title", ["", "# An older title\n"])
def test_an_edit_keeps_its_cell_when_the_book_adds_or_rewords_a_title(page, title):
    page.goto(SHORT_PAGE)
    opened = """([original, code]) => {
      book.store.set("live a/page #old", { original, code, earlier: ["older"] });
      const [{ code: current, earlier }] = book.versions.of("a/page", ["# The title\\nx = 1"]);
      return [current, ...earlier];
    }"""
    assert page.evaluate(opened, [f"{title}x = 1", "x = 2"]) == ["x = 2", "older"]
    assert page.evaluate(opened, [f"{title}x = 1"] * 2) == ["# The title\nx = 1", "older"]  # It had been reset.
