"""What the later rounds of the two football score puzzles share."""

from __future__ import annotations

PAGE = "page 1"
