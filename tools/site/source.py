"""Pack the book's source into an archive."""

from __future__ import annotations

import shutil
import subprocess
import tarfile
from pathlib import Path

from book.edition import Edition
from tools._teach.folder import RECORD

FOLDERS = ".binder .ci .devcontainer .github benchmarks book chapters distlib docs game tests tools translations"
FILES = """.gitattributes .gitignore CHANGELOG.md CITATION.cff CONTRIBUTING.md LICENSE LICENSE-TEXT Makefile
    README.md README.zh.md _config.yml _toc.yml conftest.py make.py programs.txt pyproject.toml requirements*.txt
    setup.py"""
TOC, WHOLE_BOOK = "_toc.yml", "book/courses/whole_book.yml"


def _tracked_files(root: Path) -> set[Path] | None:
    """Return the existing files that git tracks, or None without a repository."""
    if not ((root / ".git").exists() and shutil.which("git")):
        return None
    names = subprocess.check_output(["git", "ls-files", "-z"], cwd=root, encoding="utf-8")
    return {root / name for name in names.split("\0") if (root / name).is_file()}


def source_files(root: Path) -> list[Path]:
    """Return the files in the book's own folders, apart from course materials and files that git doesn't track."""
    paths = [path for pattern in FILES.split() for path in root.glob(pattern)]
    for folder in (root / name for name in FOLDERS.split()):
        courses = {record.parent for record in folder.rglob(RECORD)}
        for path in folder.rglob("*"):
            is_hidden = any(part.startswith((".", "__pycache__")) for part in path.relative_to(folder).parts)
            if path.is_file() and not is_hidden and courses.isdisjoint(path.parents):
                paths.append(path)
    tracked = _tracked_files(root)
    return sorted(path for path in paths if tracked is None or path in tracked)


def _members(root: Path, edition: Edition) -> dict[str, Path]:
    """Return the archive's files by their names in it. They include the edition's pages, even those that are new."""
    members = {path.relative_to(root).as_posix(): path for path in source_files(root)}
    members |= {page.file: page.path for page in edition.pages if page.path.resolve().is_relative_to(root.resolve())}
    if TOC in members and members[TOC].read_bytes() != edition.toc.read_bytes():
        members.setdefault(WHOLE_BOOK, members[TOC])
    return members | {TOC: edition.toc.resolve()}


def write_archive(root: Path, target: Path, edition: Edition) -> None:
    """Archive the source files with any uncommitted changes, and with the edition's table of contents as `_toc.yml`."""
    members = _members(root, edition)

    def anonymous(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = 0
        member.uname = member.gname = ""
        return member

    if (tracked := _tracked_files(root)) is None:
        print(f"  Without a git repository, the archive includes every file in: {FOLDERS}")
    elif left_out := sorted(tracked.difference(members.values())):
        names = ", ".join(path.relative_to(root).as_posix() for path in left_out)
        print(f"  These tracked files aren't part of the book, so they won't be published: {names}")
    beside = (path for folder in {page.path.parent for page in edition.chapters} for path in folder.glob("[!.]*.*"))
    if untracked := sorted(path.relative_to(root).as_posix() for path in set(beside).difference(members.values())):
        print(f"  The archive lacks these files. If a chapter needs one, add it to git: {', '.join(untracked)}")
    with tarfile.open(target, "w:gz", compresslevel=6) as archive:
        for name, path in sorted(members.items()):
            archive.add(path, f"{target.name.removesuffix('.tar.gz')}/{name}", filter=anonymous)
