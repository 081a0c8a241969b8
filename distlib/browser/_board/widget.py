"""The notebook widgets that :func:`distlib.board` returns."""

from __future__ import annotations

from importlib.resources import files
from typing import Any

from anywidget import AnyWidget
from traitlets import Unicode

from distlib._cells.hooks import BOARD_SCENE
from distlib.browser._board import assets
from distlib.browser._board.board import Board
from distlib.browser._board.display import Display
from distlib.browser._board.scene import Json, pack
from distlib.runtimes.validation import quoted

IN_THE_HOST = """
.db-widget { width: 100%; padding: 4px; box-sizing: border-box; }
.db-widget .db-board { --book-page: var(--jp-layout-color0); }
:is([data-jp-theme-light="true"], .vscode-light) .db-widget { color-scheme: light; }
:is([data-jp-theme-light="false"], .vscode-dark) .db-widget { color-scheme: dark; }
"""


@BOARD_SCENE.attach
def _as_shown(found: Json) -> Json:
    return found


class BoardWidget(AnyWidget):
    """Shows a film, which needs nothing more from the kernel. `summary` is the text shown where widgets aren't."""

    _esm = assets.script() + (files("distlib.browser") / "static/board/widget.js").read_text(encoding="utf-8")
    _css = assets.styles() + IN_THE_HOST
    packed = Unicode().tag(sync=True)

    def __init__(self, shown: Json, summary: str) -> None:
        self._summary = summary
        super().__init__(packed=pack(_as_shown(shown)))

    def __repr__(self) -> str:
        return self._summary


class GameWidget(BoardWidget):
    """Shows a game, and computes each scene when the player reaches it."""

    def __init__(self, game: Board, summary: str) -> None:
        self._game = game
        super().__init__(self._compute("level", ""), summary)
        self.on_msg(self._reply)

    def _reply(self, widget: object, request: Json, buffers: Any) -> None:
        reply: Json
        try:
            reply = {"found": _as_shown(self._compute(request["question"], request["run"]))}
        except Exception as error:  # the board shows a faulty handler's error, which the notebook would hide
            said, line, _ = quoted(error)
            reply = {"error": "\n".join(filter(None, (line, said)))}
        self.send({"id": request["id"], **reply})

    def _compute(self, question: str, run: str) -> Json:
        try:
            return self._answer(question, run)
        except Exception:  # a display may not suit edited code, whereas the default suits any
            self._game.display = self._game.painter.display = Display()
            return self._answer(question, run)

    def _answer(self, question: str, run: str) -> Json:
        if question == "level":
            return self._game.level()
        return self._game.scene(run) if question == "scene" else self._game.advice(run)
