"""A Jupyter server that offers only kernels and the book's pages."""

from __future__ import annotations

import os
import secrets
import signal
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import Any

from jupyter_server.serverapp import ServerApp
from jupyter_server.services.kernels.connection.channels import ZMQChannelsWebsocketConnection
from jupyter_server.services.kernels.kernelmanager import AsyncMappingKernelManager
from tornado import ioloop, routing, web
from traitlets.config import Config

from book.kernel import machine
from book.kernel.handlers import Pages, kernel_routes
from book.kernel.login import CookieAndKey, Entrance, PageWithToken

ROOT = Path(__file__).resolve().parents[2]
SETTINGS = {
    "ServerApp": {"ip": "127.0.0.1", "port_retries": 0, "open_browser": True, "log_level": "ERROR"},
    "IdentityProvider": {"cookie_options": {"samesite": "Strict"}},
    "KernelManager": {"transport_encryption": "auto"},
    # The page replaces a dead kernel, and stops a cell that prints too much.
    "KernelRestarter": {"restart_limit": 0, "time_to_dead": 1},
    "ZMQChannelsWebsocketConnection": {"limit_rate": False},
    # A page ends its kernel when it closes. This covers a browser that crashes.
    "MappingKernelManager": {"cull_idle_timeout": 300, "cull_busy": True, "buffer_offline_messages": False},
}


class Compression(web.GZipContentEncoding):
    """Compresses the pages' Python as well as text."""

    CONTENT_TYPES = web.GZipContentEncoding.CONTENT_TYPES | {"application/wasm"}
    GZIP_LEVEL = 4


class Kernels(AsyncMappingKernelManager):
    """Ends a kernel without a traceback in the terminal, even if it is still starting."""

    async def shutdown_kernel(self, kernel_id: str, now: bool = False, restart: bool = False) -> None:  # type: ignore[override]
        """Kill a kernel, which holds nothing that needs saving. Jupyter would interrupt it first."""
        kernel: Any = self.get_kernel(kernel_id)
        kernel.stop_restarter()
        await kernel.provisioner.kill()
        await kernel.provisioner.wait()
        await super().shutdown_kernel(kernel_id, now=True, restart=restart)  # type: ignore[no-untyped-call]

    async def shutdown_all(self, now: bool = False) -> None:  # type: ignore[override]
        """Kill every kernel when the server stops. Jupyter's own method doesn't call `shutdown_kernel`."""
        for kernel_id in self.list_kernel_ids():
            with suppress(KeyError, web.HTTPError):  # Its page may have ended it in the meantime.
                await self.shutdown_kernel(kernel_id)
        await super().shutdown_all(now=True)


class Connection(ZMQChannelsWebsocketConnection):
    """A page's socket, which gives up quietly if the page or the kernel goes away while it waits for the start."""

    async def prepare(self) -> None:
        """Wait for the kernel."""
        with suppress(TimeoutError):
            await super().prepare()  # type: ignore[no-untyped-call]
        handler: Any = self.websocket_handler
        if handler.connection is None or self.kernel_manager.shutting_down:
            raise web.HTTPError(410)


class BookServer(ServerApp):
    """A Jupyter server without the file browser, the terminals or the login page."""

    default_services = ("kernels",)  # type: ignore[assignment]

    def load_config_file(self, *arguments: Any, **options: Any) -> None:
        """Ignore this machine's Jupyter settings, which may turn off the token or open the server to the network."""

    def stop(self, from_signal: bool = False) -> None:
        """Stop only once, although a request may arrive both from the shell and from `make`."""
        if not self._stopping:
            super().stop(from_signal)

    def init_signal(self) -> None:
        """End the kernels and stop on Ctrl-C, without asking, and also when the terminal is closed."""
        loop: Any = self.io_loop
        signals = [signal.SIGINT, signal.SIGTERM]
        if hasattr(signal, "SIGHUP") and signal.getsignal(signal.SIGHUP) != signal.SIG_IGN:  # `nohup` ignores it
            signals.append(signal.SIGHUP)
        for number in signals:
            signal.signal(number, lambda *_: loop.asyncio_loop.call_soon_threadsafe(self.stop))
        # A signal that comes just before the loop sleeps is handled only when it wakes, so wake it regularly.
        ioloop.PeriodicCallback(lambda: None, callback_time=500).start()


def serve(folder: Path, port: int, announce: Callable[[str], None]) -> None:
    """Serve a folder, pass its address to `announce`, and open a browser. End this process when it is interrupted."""
    config = Config(SETTINGS)
    config.ServerApp.port = port
    config.ServerApp.identity_provider_class = CookieAndKey
    config.ServerApp.kernel_manager_class = Kernels
    config.ServerApp.kernel_websocket_connection_class = Connection
    config.ServerApp.use_redirect_file = machine.browser_sees_files()
    config.IdentityProvider.token = token = secrets.token_hex(24)
    if hasattr(os, "geteuid") and os.geteuid() == 0:  # as in many containers
        print("You are root, so the cells that you run will run as root too. Use an ordinary account if you can.")
        config.ServerApp.allow_root = True
    machine.forget_other_kernels()
    build = (ROOT / "build").resolve()
    with machine.private_folder(None if build.is_relative_to(folder) else build) as private:
        for name in ("JUPYTER_CONFIG_DIR", "JUPYTER_DATA_DIR", "JUPYTER_RUNTIME_DIR", "IPYTHONDIR"):
            os.environ[name] = private
        os.environ["PYTHONPATH"] = os.pathsep.join(filter(None, [str(ROOT), os.environ.get("PYTHONPATH")]))
        server = BookServer.instance(config=config)
        server.initialize([], find_extensions=False)
        routes = [
            routing.Rule(PageWithToken(), Entrance),
            *kernel_routes(folder, "/", is_hosted=False),
            ("/(?!api/)(.*)", Pages, {"path": str(folder), "default_filename": "index.html"}),
        ]
        server.web_app.add_handlers(".*", routes)  # type: ignore[no-untyped-call]
        server.web_app.add_transform(Compression)
        server.io_loop.add_callback(announce, f"{server.connection_url}?token={token}")
        server.start()
    # A normal exit would wait for the server's idle threads, which may never finish.
    print(flush=True)
    os._exit(0)
