"""An IPython extension that runs in JupyterLite, and makes its kernel fold and translate outputs as `make lab` does."""

from __future__ import annotations

import os
import shutil
from collections.abc import Callable
from importlib import import_module
from pathlib import Path
from tempfile import mkdtemp
from typing import Any

from tqdm import tqdm

from distlib.figures._folding import Folding


def add_hooks(publisher: Any) -> Callable[[Any], Any]:
    """Give a publisher ipykernel's message hooks. Return a function that passes a MIME bundle through them."""
    hooks: dict[Callable[[Any], Any], None] = {}
    publisher.register_hook = hooks.setdefault
    publisher.unregister_hook = lambda hook: hooks.pop(hook, None)

    def apply(data: Any) -> Any:
        message = {"content": {"data": data}}
        for hook in hooks:
            message = message and hook(message)
        return message and message["content"]["data"]

    return apply


def imitate_ipykernel(shell: Any) -> None:
    """Add the parts of ipykernel's interface that folding and translation use, and that this kernel lacks."""
    displays, results = shell.display_pub, shell.displayhook
    filter_display, filter_result = add_hooks(displays), add_hooks(results)
    publish, finish = displays.publish, results.finish_displayhook

    def publish_display(data: Any, *arguments: Any, **options: Any) -> None:
        if data := filter_display(data):
            publish(data, *arguments, **options)

    def publish_result() -> None:
        results.data = filter_result(results.data)
        if results.data:
            finish()

    displays.publish, results.finish_displayhook = publish_display, publish_result
    shell.get_parent = shell.kernel.get_parent


def speak_chinese(shell: Any, notebook: str) -> None:
    """Translate the kernel's output with a notebook's table."""
    edition = mkdtemp()
    for archive in Path(__file__).parent.glob("*.tar.xz"):
        shutil.unpack_archive(archive, edition)
    os.environ["JPY_SESSION_NAME"] = notebook
    import_module("tools.translation.kernel").speak(shell, f"{edition}/said")


def load_ipython_extension(shell: Any) -> None:
    """Set up the kernel. It learns which notebook it serves from the metadata of the first book cell that runs."""
    tqdm.monitor_interval = 0  # The monitor needs a thread.
    imitate_ipykernel(shell)
    run_cell = shell.run_cell

    # An event handler won't do, because IPython undoes any change to `sys.stdout.write` when a cell ends.
    def run_first_cell(*arguments: Any, **options: Any) -> Any:
        if book := shell.get_parent().get("metadata", {}).get("book"):
            shell.run_cell = run_cell
            Folding(shell).label = book["label"]
            if book["is_chinese"]:
                speak_chinese(shell, book["notebook"])
        return run_cell(*arguments, **options)

    shell.run_cell = run_first_cell
