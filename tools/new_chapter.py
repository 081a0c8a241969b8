"""Start a chapter from the template: ``python -m tools.new_chapter consistency/chain_replication``."""

from __future__ import annotations

import argparse
import json
import re
import sys
from collections.abc import Sequence
from pathlib import Path

from book.edition import CHAPTERS, ROOT, find_page

TEMPLATE = Path(__file__).parent / "_chapter" / "template.ipynb"
NAME = re.compile(r"([a-z][a-z0-9_]*/)?[a-z][a-z0-9_]*")


def start(name: str, root: Path = ROOT) -> Path:
    """Write a copy of the template, with a title made from its name, and return its path. Never replace a file."""
    if not NAME.fullmatch(name):
        raise ValueError(
            f"{name!r} can't be a chapter's name. Use lower-case letters, digits and underscores, beginning with a "
            "letter, and at most one folder, as in consistency/chain_replication."
        )
    stem = name.rpartition("/")[2]
    if stem == "index" or stem.startswith("lab_"):
        raise ValueError("The name index belongs to a topic's introduction, and lab_… to a lab. Choose another.")
    if page := find_page(CHAPTERS + name, root):
        raise ValueError(f"{page.file} already exists, and hasn't been changed. Choose another name.")
    notebook = json.loads(TEMPLATE.read_bytes())
    notebook["cells"][0]["source"][0] = f"# {stem.replace('_', ' ').capitalize()}\n"
    path = root / f"{CHAPTERS}{name}.ipynb"
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("x", encoding="utf-8", newline="\n") as file:
        print(json.dumps(notebook, ensure_ascii=False, indent=1, sort_keys=True), file=file)
    return path


def main(arguments: Sequence[str] | None = None) -> None:
    """Start the chapter, and say what to add to the table of contents."""
    parser = argparse.ArgumentParser("python -m tools.new_chapter", description="Start a chapter from the template.")
    parser.add_argument("name", metavar="NAME", help="such as consistency/chain_replication")
    name = parser.parse_args(arguments).name.removeprefix(CHAPTERS).removesuffix(".ipynb")
    try:
        path = start(name)
    except ValueError as error:
        sys.exit(str(error))
    print(
        f"Wrote {path.relative_to(ROOT)}, a short chapter about retries for you to replace.\n"
        "To put it in the book, add this line to _toc.yml or to your own table of contents, indented like its "
        f"neighbours:\n\n      - file: {CHAPTERS}{name}\n"
    )


if __name__ == "__main__":
    main()
