"""The game board: the scenes of a game, the frames of a replay, and the displays that label them.

`board` computes scenes from the model checker's state space, and `film` turns any trace into frames. Both ask a
`Display` for names and labels. The scripts that draw them are in `distlib/browser/static/board/`.

The scripts only draw what they are given, so the pages and the JupyterLab widget share them. The book's own puzzles and
replays are built on this board, but live outside the package, in `game/`.
"""
