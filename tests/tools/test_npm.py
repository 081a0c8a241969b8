"""Packages are downloaded once, with or without npm on the PATH, and never used unless their checksums match."""

import base64
import hashlib
import subprocess
from pathlib import Path

import pytest

from tools._programs import npm

CONTENT = b"an archive"
PACKAGES = {"@scope/name@1.0": base64.b64encode(hashlib.sha512(CONTENT).digest()).decode()}


@pytest.fixture
def commands(tmp_path, monkeypatch):
    """Stand in for pip and npm on a machine that has no npm of its own, and record what they are asked to do."""
    asked = []

    def run(*command):
        if "--target" in command:
            asked.append("pip")
            Path(command[command.index("--target") + 1], "npm-cli.js").touch()
        else:
            asked.append(Path(command[1]).name)
            Path(command[command.index("--pack-destination") + 1], "scope-name-1.0.tgz").write_bytes(CONTENT)

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(npm, "DOWNLOADS", tmp_path)
    monkeypatch.setattr(npm, "_run", run)
    return asked


def test_a_machine_without_npm_gets_it_from_pip_and_downloads_a_package_once(commands):
    for _ in range(2):
        assert npm.downloaded(PACKAGES)["@scope/name"].read_bytes() == CONTENT
    assert commands == ["pip", "npm-cli.js"]


def test_a_damaged_archive_is_downloaded_again(commands):
    npm.downloaded(PACKAGES)["@scope/name"].write_bytes(CONTENT[:3])
    assert npm.downloaded(PACKAGES)["@scope/name"].read_bytes() == CONTENT


def test_a_download_never_writes_into_a_file_that_another_process_may_be_reading(commands, tmp_path):
    archive, being_read = npm.downloaded(PACKAGES)["@scope/name"], tmp_path / "being read"
    archive.write_bytes(b"the earlier file")
    being_read.hardlink_to(archive)
    npm.downloaded(PACKAGES)
    assert (archive.read_bytes(), being_read.read_bytes()) == (CONTENT, b"the earlier file")


def test_a_download_with_the_wrong_checksum_is_refused(commands):
    with pytest.raises(SystemExit, match="checksum of @scope/name"):
        npm.downloaded({"@scope/name@1.0": "another"})


def test_a_failed_download_gives_its_reason_and_keeps_the_other_packages(commands, monkeypatch, capsys):
    def refuse(*command):
        raise subprocess.CalledProcessError(1, command, stderr="connection refused")

    npm.downloaded(PACKAGES)
    monkeypatch.setattr(npm, "_run", refuse)
    assert [*npm.downloaded(PACKAGES | {"other@2.0": "unknown"})] == ["@scope/name"]
    assert "could not download other@2.0:\nconnection refused" in capsys.readouterr().err
