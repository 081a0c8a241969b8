"""Slides are made of the chapter's own page: nothing is lost but what was left out on purpose."""

from bs4 import BeautifulSoup

from tests.tools.example_page import PAGE
from tools.slides import slides


def cell(slide_type="", outputs=("text",)):
    return {"cell_type": "code", "metadata": {"slideshow": {"slide_type": slide_type}}, "outputs": [*outputs]}


def test_each_output_is_a_slide_and_what_is_said_besides_are_its_notes():
    made = BeautifulSoup(slides(PAGE, {"cells": [cell(), cell("skip"), cell(outputs=())]}), "html.parser")
    told = [(slide.h2.text, [one.text for one in slide("p")], slide.aside.text) for slide in made.select(".slide")]
    assert told == [
        ("Locks", ["Who has it?"], ""),
        ("Two ask", ["Watch this.", "First."], "First."),
        ("Two ask", ["So be it."], ""),
    ]
    assert [one.text for one in made.select(".cell")] == ["one"]
