"""The answer to a check that a reader's edit has broken: what went wrong, where the edit mattered, and the picture.

A published page, `make read` and JupyterLab all run a check's cell inside a `Check`, and show its `Answer`.
"""

CARRY_ON = "To keep running after a claim fails, run `%load_ext distlib.claims` in a new cell, as `make lab` does."
