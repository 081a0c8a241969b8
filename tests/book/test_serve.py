"""`make read` compresses its responses, never serves a stale page, and doesn't log disconnections."""

from __future__ import annotations

import gzip
import os
import socket
import struct
import subprocess
import sys
import threading
from contextlib import contextmanager
from pathlib import Path
from types import SimpleNamespace
from urllib.error import HTTPError
from urllib.parse import urlsplit
from urllib.request import Request, urlopen

import psutil
import pytest
from jupyter_core import paths

from book.kernel import machine
from book.kernel.server import BookServer
from book.serve import free_port
from tests.book.conftest import serving
from tests.book.reading import Server
from tests.repository import ROOT

PAGE = "<p>All or nothing.</p>" * 100


@contextmanager
def serving_with_kernel(folder):
    (folder / "index.html").touch()
    with Server(folder) as server:
        yield server.origin


EITHER_SERVER = pytest.mark.parametrize("serving", [serving, pytest.param(serving_with_kernel, marks=pytest.mark.slow)])


def test_a_taken_port_is_reported_as_the_home_of_the_saved_work(capsys):
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        assert free_port(port) > port
    assert f"edits, bets and stars belong to port {port}" in capsys.readouterr().out
    assert free_port(port) == port


@pytest.mark.skipif(os.name == "nt", reason="Windows has no file modes")
def test_secrets_stay_in_the_clone_only_if_its_disk_has_permissions(tmp_path, monkeypatch):
    monkeypatch.delenv("JUPYTER_RUNTIME_DIR", raising=False)
    with machine.private_folder(tmp_path) as folder:
        assert Path(folder).parent == tmp_path
    monkeypatch.setattr(paths, "get_file_mode", lambda _: 0o677)
    with machine.private_folder(tmp_path) as folder:
        assert Path(folder).parent != tmp_path


def test_the_browser_gets_no_file_under_wsl(monkeypatch):
    monkeypatch.setenv("WSL_DISTRO_NAME", "Ubuntu")
    assert not machine.browser_sees_files()


def test_a_kernel_on_the_readers_path_is_not_found(tmp_path, monkeypatch):
    monkeypatch.setenv("JUPYTER_PATH", str(tmp_path))
    monkeypatch.setenv("JUPYTER_PREFER_ENV_PATH", "0")
    machine.forget_other_kernels()
    assert paths.jupyter_path()[0] == paths.ENV_JUPYTER_PATH[0]


def test_a_site_with_jupyterlite_gets_no_kernel(tmp_path, capfd):
    (tmp_path / "lite").mkdir()
    for name in ("index.html", "lite/jupyter-lite.json"):
        (tmp_path / name).touch()
    command = [sys.executable, ROOT / "book/serve.py", tmp_path, "--port", "0"]
    assert subprocess.run(command, timeout=60, check=False).returncode == 1
    assert "contains JupyterLite" in capfd.readouterr().err


def test_a_python_without_jupyter_still_serves_the_pages(tmp_path):
    (tmp_path / "index.html").write_text(PAGE, encoding="utf-8")
    with Server(tmp_path, options=["-S"]) as server, urlopen(server.address) as page:
        assert page.read().decode() == PAGE
    assert "no Jupyter" in server.printed


def test_the_server_shuts_down_once_however_often_it_is_asked():
    server, scheduled = BookServer(), []
    server.io_loop = SimpleNamespace(add_callback=scheduled.append)
    server.stop()
    server.stop()
    assert len(scheduled) == 1


@pytest.mark.slow
def test_the_machines_jupyter_settings_cannot_weaken_the_guards(tmp_path):
    (tmp_path / "index.html").touch()
    (tmp_path / "jupyter_server_config.py").write_text("c.IdentityProvider.token = ''", encoding="utf-8")
    with Server(tmp_path, JUPYTER_CONFIG_PATH=str(tmp_path), JUPYTER_TOKEN="") as server:
        with pytest.raises(HTTPError, match="403") as refused:
            urlopen(f"{server.origin}/api/kernels")
        refused.value.close()
        assert {each.laddr.ip for each in psutil.Process(server.process.pid).net_connections()} == {"127.0.0.1"}


@pytest.mark.slow
def test_every_route_on_a_hub_declares_whether_it_needs_a_login(tmp_path):
    program = """
from jupyter_server.serverapp import ServerApp
from book.kernel import hub
server = ServerApp(allow_unauthenticated_access=False)
server.initialize([], find_extensions=False, new_httpserver=False)
hub._load_jupyter_server_extension(server)"""
    environment = os.environ | {f"JUPYTER_{name}_DIR": str(tmp_path) for name in ("CONFIG", "DATA", "RUNTIME")}
    command = [sys.executable, "-W", "error:Extension endpoints", "-c", program]
    assert subprocess.run(command, cwd=ROOT, env=environment, timeout=60, check=False).returncode == 0


@EITHER_SERVER
def test_a_page_is_compressed_for_clients_that_accept_compression(tmp_path: Path, serving) -> None:
    (tmp_path / "page.html").write_text(PAGE, encoding="utf-8")
    with serving(tmp_path) as server:
        with urlopen(f"{server}/page.html") as plain:
            assert plain.read().decode() == PAGE
        with urlopen(Request(f"{server}/page.html", headers={"Accept-Encoding": "gzip"})) as packed:
            content = packed.read()
            assert packed.headers["Content-Type"] == "text/html"
    assert gzip.decompress(content).decode() == PAGE
    assert len(content) < len(PAGE) / 10


@EITHER_SERVER
def test_a_page_is_sent_again_only_if_it_has_changed(tmp_path: Path, serving) -> None:
    page = tmp_path / "page.html"
    page.write_text(PAGE, encoding="utf-8")
    with serving(tmp_path) as server:
        packed = {"Accept-Encoding": "gzip"}
        with urlopen(Request(f"{server}/page.html", headers=packed)) as first:
            known = packed | {"If-None-Match": first.headers["ETag"]}
        with pytest.raises(HTTPError, match="304") as unchanged:
            urlopen(Request(f"{server}/page.html", headers=known))
        unchanged.value.close()
        page.write_text("new" * 1000, encoding="utf-8")
        os.utime(page, ns=(0, page.stat().st_mtime_ns + 1))
        with urlopen(Request(f"{server}/page.html", headers=known)) as second:
            assert gzip.decompress(second.read()) == b"new" * 1000


def test_a_client_that_disconnects_early_is_not_logged(tmp_path: Path, capfd: pytest.CaptureFixture[str]) -> None:
    (tmp_path / "memory.gz").write_bytes(bytes(50_000_000))
    with serving(tmp_path) as server:
        address = urlsplit(server)
        with socket.create_connection((address.hostname, address.port)) as reader:
            reader.sendall(b"GET /memory.gz HTTP/1.0\r\n\r\n")
            assert reader.recv(8) == b"HTTP/1.0"
            reader.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))  # reset on close
        for thread in threading.enumerate():
            if "process_request" in thread.name:
                thread.join()
    assert capfd.readouterr().err == ""
