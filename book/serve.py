"""Serve the built book on localhost and open it in a browser: ``python book/serve.py FOLDER``.

With Jupyter installed, the pages get a kernel (see `book.kernel`). Otherwise they are served as on a published site.
"""

from __future__ import annotations

import argparse
import gzip
import os
import signal
import socket
import sys
import webbrowser
from contextlib import suppress
from functools import lru_cache, partial
from http import HTTPStatus
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from importlib.util import find_spec
from io import BytesIO
from pathlib import Path
from typing import BinaryIO

if __name__ == "__main__":  # A script has only its own folder on the path.
    sys.path.insert(0, str(Path(__file__).resolve().parents[1]))

from book.kernel.media_types import MEDIA_TYPES

PORT = 8642
"""A browser stores the reader's edits, bets and stars by port, so this number must never change."""
WORTH_COMPRESSING = (".css", ".html", ".ipynb", ".js", ".json", ".svg", ".wasm")


@lru_cache(maxsize=100)
def compressed(path: str, version: str) -> bytes:
    """Return the compressed contents of a file. `version` is part of the cache key."""
    return gzip.compress(Path(path).read_bytes(), compresslevel=4)


class QuietHandler(SimpleHTTPRequestHandler):
    """A request handler that doesn't log, and that makes browsers revalidate so that they never show a stale page.

    Text and code are compressed, which reduces the Python download from 22 MB to 16 MB. The difference is noticeable
    when reading through a tunnel.
    """

    extensions_map = SimpleHTTPRequestHandler.extensions_map | MEDIA_TYPES

    def log_message(self, format: str, *arguments: object) -> None:
        """Suppress request logging."""

    def handle(self) -> None:
        """Handle requests, ignoring disconnections, which are normal when a reader leaves a page early."""
        with suppress(ConnectionError):
            super().handle()

    def send_head(self) -> BytesIO | BinaryIO | None:
        """Send the response headers, and return the body."""
        path = self.translate_path(self.path)
        accepted = "gzip" in self.headers.get("Accept-Encoding", "")
        if not (accepted and path.endswith(WORTH_COMPRESSING) and os.path.isfile(path)):
            return super().send_head()
        version = f'"{os.stat(path).st_mtime_ns}"'
        if self.headers.get("If-None-Match") == version:
            self.send_response(HTTPStatus.NOT_MODIFIED)
            self.end_headers()
            return None
        content = compressed(path, version)
        self.send_response(HTTPStatus.OK)
        self.send_header("Content-Type", self.guess_type(path))
        self.send_header("Content-Encoding", "gzip")
        self.send_header("Content-Length", str(len(content)))
        self.send_header("ETag", version)
        self.end_headers()
        return BytesIO(content)

    def end_headers(self) -> None:
        self.send_header("Cache-Control", "no-cache")
        super().end_headers()


def make_server(folder: Path, port: int = 0) -> ThreadingHTTPServer:
    """Return a server for `folder` on the loopback interface. Port 0 selects any free port."""
    return ThreadingHTTPServer(("127.0.0.1", port), partial(QuietHandler, directory=str(folder)))


def free_port(wanted: int) -> int:
    """Return the wanted port if it is free. Otherwise return the next free one, and explain what that means."""
    for port in range(wanted, min(wanted + 20, 65536)):
        with suppress(OSError), socket.create_server(("127.0.0.1", port)) as probe:
            if port != wanted:
                print(
                    f"Port {wanted} is taken, perhaps by another `make read`, so this one uses port {port}.\n"
                    f"Your saved edits, bets and stars belong to port {wanted}, and won't appear here. To get them "
                    f"back, stop the other program and start again. What you save now will belong to port {port}."
                )
            return int(probe.getsockname()[1])
    sys.exit(f"Port {wanted} and the ports after it are taken. Stop the program that uses them, or pass --port.")


def announce(address: str) -> None:
    """Tell the reader where the book is."""
    print(f"The book is at {address} until you press Ctrl-C", flush=True)


def serve_without_kernel(folder: Path, port: int) -> None:
    """Serve only the files, until interrupted."""
    print("This Python has no Jupyter, so the experiments can't be run. Use `make read` to run them.")
    with make_server(folder, port) as server:
        address = f"http://127.0.0.1:{port}/"
        signal.signal(signal.SIGINT, lambda *_: os._exit(0))  # A second Ctrl-C would interrupt any tidying up.
        announce(address)
        webbrowser.open(address)
        server.serve_forever()


def main() -> None:
    """Serve until interrupted."""
    parser = argparse.ArgumentParser(description="Serve the built book to this machine, and open it in a browser.")
    parser.add_argument("folder", type=Path, help="the folder of the built pages")
    parser.add_argument("--port", type=int, default=PORT, help=f"{PORT} by default; saved work belongs to its port")
    arguments = parser.parse_args()
    if not 0 <= arguments.port <= 65535:
        parser.error(f"--port must be in [0, 65535], got {arguments.port}")
    if not (arguments.folder / "index.html").is_file():
        sys.exit(f"{arguments.folder} does not contain a built book: run `make book` first")
    if find_spec("jupyter_server") and find_spec("ipykernel"):
        # Code in JupyterLite has its site's origin, so it could use the kernel.
        if any(arguments.folder.rglob("jupyter-lite.json")):
            sys.exit(
                f"{arguments.folder} contains JupyterLite, which must not share an address with a kernel. "
                f"To preview it, run  python -m http.server --bind 127.0.0.1 --directory {arguments.folder}"
            )
        # Jupyter would import this optional validator of addresses, which doubles the time that it takes to start.
        sys.modules["rfc3987_syntax"] = None  # type: ignore[assignment]
        from book.kernel.server import serve

        serve(arguments.folder.resolve(), free_port(arguments.port), announce)
    else:
        serve_without_kernel(arguments.folder, free_port(arguments.port))


if __name__ == "__main__":
    main()
