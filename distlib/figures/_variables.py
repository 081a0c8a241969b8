"""Let a figure that is drawn on demand see a notebook's variables as they were when its cell ran."""

import copy
import sys
from collections.abc import Hashable, Iterator
from contextlib import contextmanager, suppress


class Variables:
    """The notebook's variables at one moment. Lists, arrays and other unhashable values are copied, one level deep."""

    def __init__(self) -> None:
        self.namespace = vars(sys.modules["__main__"])
        self.values = dict(self.namespace)
        for name, value in self.values.items():
            if not isinstance(value, Hashable):
                with suppress(TypeError):  # A dictionary's view, for example, can't be copied.
                    self.values[name] = copy.copy(value)

    @contextmanager
    def restored(self) -> Iterator[None]:
        """Put these values back for the duration of a block."""
        current = dict(self.namespace)
        self.namespace.update(self.values)
        try:
            yield
        finally:
            for name in self.namespace.keys() - current.keys():
                del self.namespace[name]
            self.namespace.update(current)
