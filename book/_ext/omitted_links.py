"""Send each link to a page that the edition omits to the full edition, or else make it plain text.

Sphinx reports such a cross-reference as missing, and we resolve it as though the page were there. One pass over the
finished page then treats all links alike, whether an author, an extension or an old anchor made them. A link to a page
that doesn't exist stays missing, and fails the build.
"""

from __future__ import annotations

import json
import posixpath
import re
from html import escape, unescape
from typing import Any
from urllib.parse import unquote

from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment
from sphinx.transforms.post_transforms import SphinxPostTransform
from sphinx.util import docname_join

from book._ext.listed_pages import edition_of
from book.edition import Edition, all_pages

LINK = re.compile(
    r'<a (?P<before>[^>]*?)href="(?P<page>[^":#?]+)\.html(?:#(?P<anchor>[^"]*))?"(?P<after>[^>]*)>(?P<words>.*?)</a>',
    re.DOTALL,
)


class MarkdownLinks(SphinxPostTransform):
    """Hand Markdown's links to omitted pages to Sphinx, because MyST would warn without asking any extension."""

    default_priority = 8  # before MyST resolves its references

    def run(self, **kwargs: Any) -> None:
        """Turn each into a reference to a document."""
        for link in self.document.findall(addnodes.pending_xref):
            if link["refdomain"] == "doc" and edition_of(self.app).omits(link["reftarget"]):
                link.attributes |= {"refdomain": "std", "reftype": "doc", "reftarget": f"/{link['reftarget']}"}


def resolve(
    app: Sphinx, env: BuildEnvironment, link: addnodes.pending_xref, words: nodes.Element
) -> nodes.reference | None:
    """Return an ordinary link for a reference to an omitted page."""
    edition, name = edition_of(app), docname_join(link.get("refdoc", ""), link["reftarget"])
    if link["reftype"] != "doc" or name in edition or (page := edition.find(name)) is None:
        return None
    anchor = link.get("reftargetid")
    address = app.builder.get_relative_uri(link["refdoc"], name) + (f"#{anchor}" if anchor else "")
    content = words.children if link["refexplicit"] else [nodes.Text(page.title)]
    return nodes.reference("", "", *content, refuri=address, internal=True)


def relinked(html: str, page: str, edition: Edition, language: str) -> str:
    """Return a page's HTML in which no link leads to an omitted page."""

    def replaced(link: re.Match[str]) -> str:
        name = posixpath.normpath(posixpath.join(posixpath.dirname(page), unquote(link["page"])))
        if name in edition or (target := edition.find(name)) is None:
            return link[0]
        attributes = f"{link['before']}{link['after']}".strip()
        if address := edition.address_elsewhere(name, link["anchor"] or "", language):
            attributes = attributes.replace("reference internal", "reference external")
            return f'<a {attributes} href="{escape(address)}">{link["words"]}</a>'
        words = unescape(re.sub("<[^>]*>", "", link["words"]))
        tag = "cite" if words and target.title.startswith(words) else "span"  # Italics show that it is a title.
        return f"<{tag} {attributes.replace('reference internal', 'omitted')}>{link['words']}</{tag}>"

    return LINK.sub(replaced, html)


def relink(app: Sphinx, page: str, template: str, context: dict[str, Any], doctree: object) -> None:
    """Change the page's links, and tell its scripts, for `book.addressOf`, where the omitted pages are."""
    edition, language = edition_of(app), app.config.language
    names = [other.name for other in all_pages(edition.root) if other.name not in edition]
    if names and "body" in context:
        context["body"] = relinked(context["body"], page, edition, language)
        omitted = {name: edition.address_elsewhere(name, language=language) for name in names}
        context["metatags"] += f'\n<meta name="omitted-pages" content="{escape(json.dumps(omitted))}">'


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    app.add_post_transform(MarkdownLinks)
    app.connect("missing-reference", resolve)
    app.connect("html-page-context", relink, priority=900)  # after the extensions that add links
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
