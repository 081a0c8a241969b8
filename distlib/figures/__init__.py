"""Everything that the book draws: one look, in both themes and on paper, on a phone, the same bytes in every run.

- :mod:`~distlib.figures.spacetime`: who told whom what, and when, from a run;
- :mod:`~distlib.figures.plot`: plots by matplotlib, in the page's own colours;
- :mod:`~distlib.figures.histories`: what clients saw, and what a judge says of it;
- :mod:`~distlib.figures.interactive`: dials that turn any of these, live in Jupyter and alive in a static page;
- :mod:`~distlib.figures.table`: tables whose cells have tones;
- :mod:`~distlib.figures.figure`: what all of them are, and how to set them beside each other.

The `spacetime_*` modules are the parts of a space-time diagram, and `system_state` draws a single global state.
"""

from types import ModuleType

from distlib.moved import _old_submodule


def __getattr__(name: str) -> ModuleType:
    return _old_submodule(__name__, name)
