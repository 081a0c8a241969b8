"""Drop the entries of a list that concern only pages which an edition omits.

An *entry* is a paragraph, a list item, a table's row, a directive or a term of the glossary. It goes if the edition
omits all the chapters that it links to. In an entry that links to no chapter, the other linked pages decide. A term
also stays if a chapter of the edition uses it. A list, a table or a section that loses all its entries goes too. Only
whole entries are dropped, so the rest can still be translated.

A notebook's prose isn't wrapped, so there each line of a paragraph is an entry. A line with neither a link nor a
comment, such as an introduction, stays as long as its paragraph does.

A comment in an entry, or in a section's heading, changes the rule. It names pages as `_toc.yml` does:

==========================  ============================================================================================
`<!-- about a b -->`        It stays as though it also linked to these pages.
`<!-- needs a b -->`        It stays only if the edition has all of these pages.
`<!-- in this order -->`    It stays only if the edition has every page that it links to, in the order of the links.
`<!-- always -->`           It stays in every edition.
`<!-- continues -->`        It goes if the entry before it does.
`<!-- otherwise -->`        It is an alternative to the entries before it, and appears only if they go.
`<!-- if empty -->`         It replaces the whole page below the title, if no entry is left.
==========================  ============================================================================================
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import cached_property
from itertools import pairwise

from markdown_it import MarkdownIt
from markdown_it.tree import SyntaxTreeNode
from mdit_py_plugins.colon_fence import colon_fence_plugin
from mdit_py_plugins.front_matter import front_matter_plugin

from book.edition import CHAPTERS, Edition, EditionError

LISTINGS = {
    *(f"book/{name}" for name in ("index", "mirror", "glossary", "revision", "corrections", "puzzles")),
    *(f"chapters/{name}" for name in ("summary", "questions")),
}
RULE = re.compile(r" ?<!-- (about|needs|in this order|always|continues|otherwise|if empty)((?: \w\S*)*) -->")
LINK = re.compile(
    r"\]\((?P<file>[\w./-]+)\.(?:ipynb|md)[#)]|\{(?P<role>doc|chapter)\}`(?:[^`]*<)?(?P<name>[\w./-]+)>?`"
)
LABEL = re.compile(r'\{[.#].*\}|<a id="[\w-]+"></a>')
"""Matches a line that gives a class or an anchor to the block below it."""
PARSER = MarkdownIt("commonmark").enable("table").use(colon_fence_plugin).use(front_matter_plugin)


@dataclass
class Block:
    """Some lines of a page. A section, a list, a table and the glossary have other blocks as their parts."""

    kind: str
    start: int
    end: int
    parts: list[Block] = field(default_factory=list)


def without_rules(text: str) -> str:
    """Return a text without the comments that say when its entries stay."""
    return RULE.sub("", text)


def without_omitted(edition: Edition, page: str, text: str, *, by_line: bool = False) -> str:
    """Return some Markdown of a page such as "book/glossary", with only the entries that the edition needs."""
    lines = text.splitlines(keepends=True)
    selection = _Selection(edition, page, lines)
    kept = "".join(lines[number] for number in selection.kept_lines(_outline(lines, by_line)))
    return _renumbered(without_rules(kept))


def _renumbered(text: str) -> str:
    """Return a text whose numbered lists count from 1, without gaps."""
    lines = text.splitlines(keepends=True)
    for node in SyntaxTreeNode(PARSER.parse(text)).children:
        for number, (start, _) in enumerate(map(_span, node.children if node.type == "ordered_list" else []), start=1):
            lines[start] = re.sub(r"\d+", str(number), lines[start], count=1)
    return "".join(lines)


def _outline(lines: list[str], by_line: bool) -> Block:
    """Return a text's blocks, nested by their headings. Each includes its label, and the blank lines after it."""
    nodes = SyntaxTreeNode(PARSER.parse("".join(lines))).children
    nodes = [node for node in nodes if not LABEL.fullmatch("".join(lines[slice(*_span(node))]).strip())]
    starts = [_span(node)[0] for node in nodes]
    starts = [start - 1 if start and LABEL.fullmatch(lines[start - 1].strip()) else start for start in starts]
    enclosing = [Block("h0", 0, len(lines))]
    for node, (start, end) in zip(nodes, pairwise([*starts, len(lines)]), strict=True):
        if node.type == "heading":
            while enclosing[-1].kind >= node.tag:
                enclosing.pop().end = start
            enclosing[-1].parts.append(section := Block(node.tag, start, len(lines)))
            enclosing.append(section)
        else:
            enclosing[-1].parts.append(Block(node.type, start, end, list(_entries_in(node, lines, by_line))))
    return enclosing[0]


def _span(node: SyntaxTreeNode) -> tuple[int, int]:
    assert node.map is not None
    return node.map


def _entries_in(node: SyntaxTreeNode, lines: list[str], by_line: bool) -> Iterator[Block]:
    """Yield the items of a list, the rows of a table, the lines of a paragraph or the terms of a glossary."""
    first, end = _span(node)
    if node.type in ("bullet_list", "ordered_list"):
        for start, stop in map(_span, node.children):
            yield Block("item", start, stop if lines[stop - 1].strip() else stop - 1)
    elif node.type == "table":
        yield from (Block("item", row, row + 1) for row in range(first + 2, end))
    elif node.type == "paragraph" and by_line and end - first > 1:
        yield from (Block("line", line, line + 1) for line in range(first, end))
    elif node.type == "fence" and node.info == "{glossary}":
        starts = [first + 1, *(number + 1 for number in range(first, end) if not lines[number].strip())]
        yield from (Block("term", start, stop) for start, stop in pairwise([*starts, end - 1]))


@dataclass
class _Selection:
    """Decides which lines of a page an edition keeps."""

    edition: Edition
    page: str
    lines: list[str]

    def kept_lines(self, outline: Block) -> list[int]:
        dropped: set[int] = set()
        self._prune(outline, dropped)
        return [number for number in range(len(self.lines)) if number not in dropped]

    def _prune(self, block: Block, dropped: set[int]) -> bool | None:
        """Note the lines that a block's parts lose. Return whether it stays, or None if it isn't an entry."""
        if not block.parts:
            return self._stays(block)
        if self._rule(block)[0] and self._stays(block) is False:
            return False
        verdicts: list[bool | None] = []
        is_said = True  # whether the previous paragraph, or one of its alternatives, stays
        for part in block.parts:
            rule, stays = self._rule(part)[0], self._prune(part, dropped)
            if rule == "if empty":
                stays = None
            elif (rule == "otherwise" and is_said) or (rule == "continues" and not is_said):
                stays = False
            is_said = stays is not False or (rule == "otherwise" and is_said)
            verdicts.append(stays)
        is_empty = False in verdicts and True not in verdicts
        notices = [part for part in block.parts if self._rule(part)[0] == "if empty"]
        for part, stays in zip(block.parts, verdicts, strict=True):
            is_shown = is_empty if part in notices else stays is not False and not (is_empty and notices)
            dropped.update(() if is_shown else range(part.start, part.end))
        if is_empty and block.kind != "h1":
            return False
        return True if True in verdicts else None

    def _stays(self, block: Block) -> bool | None:
        rule, named = self._rule(block)
        linked = list(self._links(block))
        if rule == "needs":
            return all(name in self.edition for name in named)
        if rule == "in this order":
            return [page.name for page in self.edition.pages if page.name in linked] == list(dict.fromkeys(linked))
        subjects = [name for name in linked + named if name.startswith(CHAPTERS)] or linked + named
        if rule == "always" or (block.kind == "term" and self._is_used(self.lines[block.start])):
            return True
        if not subjects and rule != "about":
            return True if rule or block.kind == "item" else None
        return not all(map(self.edition.omits, subjects))  # A misspelt link stays, so that the build reports it.

    def _rule(self, block: Block) -> tuple[str, list[str]]:
        """Return the kind of a block's own comment, and the pages that it names."""
        end = block.parts[0].start if block.parts else block.end
        if not (rule := RULE.search("".join(self.lines[block.start : end]))):
            return "", []
        for name in rule[2].split():
            if self.edition.find(name) is None:
                raise EditionError(f"{self.page} has the comment{rule[0]}, but there is no page {name}.")
        return rule[1], rule[2].split()

    def _links(self, block: Block) -> Iterator[str]:
        for link in LINK.finditer("".join(self.lines[block.start : block.end])):
            folder = CHAPTERS if link["role"] == "chapter" else posixpath.dirname(self.page)
            yield posixpath.normpath(posixpath.join(folder, link["file"] or link["name"])).removeprefix("/")

    def _is_used(self, term: str) -> bool:
        """Return whether a chapter has a term such as "time to live (TTL)", in either form."""
        names = (_words(name) for name in re.split("[()]", term) if name.strip())
        return any(f" {name}{ending} " in self._prose for name in names for ending in ("", "s", "es"))

    @cached_property
    def _prose(self) -> str:
        prose = " ".join(page.prose for page in self.edition.chapters if not is_listing(page.name))
        without_addresses = re.sub(r"\]\([^)]*\)", " ", prose)
        return f" {_words(without_addresses)} "


def _words(text: str) -> str:
    return " ".join(re.findall(r"\w+", text.lower()))


def is_listing(page: str) -> bool:
    """Return whether a page consists of entries about other pages."""
    return page in LISTINGS or (page.startswith(CHAPTERS) and page.endswith("/index"))
