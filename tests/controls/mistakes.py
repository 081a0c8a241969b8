"""The ways in which a control can put a mistake into a notebook's check."""

import inspect
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field, fields
from types import CodeType

from distlib.analysis.mutants import altered, leaving_out, named


@dataclass(frozen=True)
class Mistake:
    """`breaks` names the property that must get a counterexample. A claim that compares two values has none.

    In a search by `stress`, it is the property that fails first, a `sometimes` claim that loses its witness, or an
    exception such as "raises IndexError". A mistake `is_rare` if the notebook has too few runs to find it.
    """

    breaks: str | None = field(default=None, kw_only=True)
    is_rare: bool = field(default=False, kw_only=True)

    def in_package(self):
        """Return a context in which the package has the mistake in it."""
        return nullcontext()

    def in_cells(self, cells):
        """Return the notebook's code with the mistake in it."""
        return cells

    def notebook_names(self):
        """Return the names that the mistake needs from the notebook."""
        return []

    def in_nodes(self, nodes, namespace):
        """Return the faulty class for each node class that the mistake replaces."""
        return {}


@dataclass(frozen=True)
class Swap(Mistake):
    """Replace the nodes of the class named `correct`. `faulty` is a class, or the name of one in the notebook."""

    correct: str
    faulty: type | str

    def __str__(self):
        return getattr(self.faulty, "__name__", self.faulty)

    def notebook_names(self):
        return [self.faulty] if isinstance(self.faulty, str) else []

    def in_nodes(self, nodes, namespace):
        faulty = namespace[self.faulty] if isinstance(self.faulty, str) else self.faulty
        return {class_named(self.correct, nodes): faulty}


@dataclass(frozen=True)
class Without(Mistake):
    """Remove an effect from a handler. It is written as `leave_out` prints it, such as "Bank.on_prepare: save"."""

    omission: str

    def __str__(self):
        return self.omission

    def in_nodes(self, nodes, namespace):
        name, _, omitted = self.omission.partition(".")
        correct = class_named(name, nodes)
        return {
            correct: altered(correct, leaving_out(lambda handler, effect: f"{handler}: {named(effect)}" == omitted))
        }


@dataclass(frozen=True)
class Edit(Mistake):
    """Replace a piece of the notebook's code, which must occur exactly once. Edit the protocol, never the bounds."""

    old: str
    new: str

    def __str__(self):
        return self.new

    def in_cells(self, cells):
        count = sum(cell.count(self.old) for cell in cells)
        assert count == 1, (
            f"The notebook contains {self.old!r} {count} times, not once. Update the control that quotes it."
        )
        return [cell.replace(self.old, self.new) for cell in cells]


@dataclass(frozen=True)
class Patch(Mistake):
    """Replace a piece of a function, method or property of the package, in which it must occur exactly once."""

    function: object
    old: str
    new: str

    def __str__(self):
        return f"{self.old} -> {self.new}"

    @contextmanager
    def in_package(self):
        function = inspect.unwrap(getattr(self.function, "fget", self.function))
        correct, source = function.__code__, inspect.getsource(function)
        count = source.count(self.old)
        assert count == 1, (
            f"{correct.co_qualname} contains {self.old!r} {count} times, not once. Update the control that quotes it."
        )
        # The whole module is compiled, so that a method can still call `super`.
        module = inspect.getsource(inspect.getmodule(function)).replace(source, source.replace(self.old, self.new))
        compiled = nested_code(compile(module, correct.co_filename, "exec"))
        function.__code__ = next(code for code in compiled if code.co_qualname == correct.co_qualname)
        try:
            yield
        finally:
            function.__code__ = correct


def nested_code(code):
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from nested_code(constant)


def class_named(name, nodes):
    classes = {type(node).__name__: type(node) for node in nodes.values()}
    assert name in classes, f"The claim's nodes include no {name}. In its control, name one of {[*classes]}."
    return classes[name]


def converted(node, replacements):
    """Return the node as an instance of its faulty class, if it has one, keeping the fields that the two share."""
    faulty = replacements.get(type(node))
    if faulty is None:
        return node
    shared = [each.name for each in fields(faulty) if each.init and hasattr(node, each.name)]
    return faulty(**{name: getattr(node, name) for name in shared})
