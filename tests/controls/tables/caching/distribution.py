"""The controls of `chapters/caching/distribution.ipynb`."""

from distlib.caching.distribution import ring
from tests.controls.mistakes import Patch

CONTROLS = {
    "needless-moves": [Patch(ring, "sorted(", "list(")],
    "all-give": [Patch(ring, "points=160):", "points=160):\n    points = 1")],
}
