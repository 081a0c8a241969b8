"""Update a folder of course materials without losing any of the teacher's work, or showing it to other users.

A record in the folder has the checksum of each file as it was written. Only a file that still matches its checksum is
ever replaced or deleted. Every step of an update leaves the record true, so the next run finishes an interrupted one.
"""

from __future__ import annotations

import json
import os
import shutil
from hashlib import sha256
from pathlib import Path
from tempfile import TemporaryDirectory

RECORD = ".written_by_teach.json"
SEED = "seed.txt"
EXAMS = "exams"
SECRET_FOLDERS = ("answers", EXAMS, "questions")


def checksum(path: Path) -> str:
    """Return the SHA-256 of a file, or "" if there is no such file."""
    return sha256(path.read_bytes()).hexdigest() if path.is_file() else ""


def recorded(folder: Path) -> dict[str, str]:
    """Return the checksum of each file that has been written to a folder, by its relative path."""
    record = folder / RECORD
    return json.loads(record.read_bytes()) if record.exists() else {}


def is_recorded(text: str, recorded_checksum: str) -> bool:
    """Return whether a checksum is that of a text, as Unix or Windows writes it."""
    return recorded_checksum in (sha256(text.replace("\n", end).encode()).hexdigest() for end in ("\n", "\r\n"))


def update(folder: Path, draft: Path) -> None:
    """Copy a draft's files into a folder, and delete what an earlier draft had in the same subfolders, except exams.

    A file that the teacher has edited stays as it is, as long as the draft has nothing new for it. Otherwise, and if
    a file of the teacher's own is in the way, this function raises `FileExistsError` before it changes any file.
    """
    old = recorded(folder)
    new = {path.relative_to(draft).as_posix(): checksum(path) for path in draft.rglob("*") if path.is_file()}
    if SEED in old | new:
        _hide_secrets(folder)
    changed = [name for name in sorted(new) if new[name] != old.get(name) or not (folder / name).exists()]
    replaced = [name for name in changed if (folder / name).exists() and checksum(folder / name) != new[name]]
    if own := [name for name in replaced if checksum(folder / name) != old.get(name)]:
        listed = "".join(f"\n  {folder / name}" for name in own)
        raise FileExistsError(f"these files would be replaced, but they are yours or have been edited:{listed}")
    subfolders = {Path(name).parts[0] for name in new}
    retired = [name for name in old.keys() - new.keys() if Path(name).parts[0] in subfolders - {EXAMS}]

    folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    with TemporaryDirectory(dir=folder, prefix=".") as place:
        staged = Path(place, "file")  # Renaming is atomic, so the folder never has half a file.
        if SEED in changed:  # It comes first, because every later run needs it.
            _require_private(Path(place))
            staged.touch(mode=0o600)
            shutil.copyfile(draft / SEED, staged).replace(folder / SEED)
        for name in replaced + retired:
            if checksum(folder / name) == old[name]:
                (folder / name).unlink()
        staged.touch(mode=0o600)
        staged.write_text(json.dumps(old | new, indent=0, sort_keys=True), encoding="utf-8")
        staged.replace(folder / RECORD)
        for name in subfolders.intersection(SECRET_FOLDERS):
            (folder / name).mkdir(mode=0o700, exist_ok=True)
        for name in changed:
            if name != SEED:
                (folder / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(draft / name, staged)
                staged.replace(folder / name)


def _hide_secrets(folder: Path) -> None:
    """Deny other users the secrets in a folder. The folder itself may be one that the teacher shares on purpose."""
    for name in (SEED, RECORD, *SECRET_FOLDERS):
        if (path := folder / name).exists():
            path.chmod(path.stat().st_mode & 0o700)
            _require_private(path)


def _require_private(path: Path) -> None:
    """Stop on a file system that ignores permissions, as a USB stick's may. Windows doesn't report them."""
    if os.name == "posix" and path.stat().st_mode & 0o077:
        raise PermissionError(f"{path.parent} is on a file system that would let other users read the keys")
