"""Generate the API reference from docstrings, using Sphinx's autodoc and napoleon.

The directive ``api`` lists one section of `api_index`, and ``api-commands`` lists the commands. Because autodoc writes
reStructuredText, a page puts both inside an ``{eval-rst}`` block.

The chapters' packages get only a summary of each name. Their full docstrings contain worked examples, which would give
away the results of bets.
"""

from __future__ import annotations

import atexit
import gc
import inspect
import sys
from collections.abc import Iterator, Mapping
from enum import Enum
from functools import cache
from importlib import import_module
from itertools import pairwise
from pkgutil import resolve_name
from typing import Any, Final

from api_index import MAIN_PAGE, Names, chapter_packages, sections
from docutils import nodes
from sphinx import addnodes
from sphinx.application import Sphinx
from sphinx.environment import BuildEnvironment
from sphinx.pycode import ModuleAnalyzer
from sphinx.util.docutils import SphinxDirective
from sphinx.util.nodes import make_refnode

from distlib.__main__ import _COMMANDS
from distlib.exercise import Exercise
from distlib.project.grader.scoring import Step

MODULES_WITH_ANSWERS: Final = ("exercises", "reasons")
"""Docstrings from a chapter's modules whose names end like this state what the reader is asked to find."""
WITHHELD: Final = "Not described here, because that would give away an answer in the chapter."
LONGEST_DEFAULT: Final = 24
MOST_LINES_BEFORE_EXAMPLE: Final = 40
"""An example follows the parameters and results, unless they take more lines than this, which is about a screen."""


class Api(SphinxDirective):
    """List the names in one section of the reference. A topic gets a heading for each chapter's package."""

    required_arguments = 1

    def run(self) -> list[nodes.Node]:
        """Return the entries."""
        (section,) = self.arguments
        if section not in sections():
            raise self.error(f"api_index has no section {section!r}; it has {', '.join(sections())}")
        names = sections()[section]
        packages = [package for package in chapter_packages() if package in names]
        if packages:
            return [self._chapter(package, names) for package in packages]
        return self._entries(names)

    def _chapter(self, package: str, names: Names) -> nodes.section:
        title = package.rpartition(".")[2]
        page = package.removeprefix("distlib").replace(".", "/")
        section = nodes.section("", nodes.title(text=title), ids=[nodes.make_id(title)])
        section += self.parse_text_to_nodes(f"The package ``{package}`` belongs to :doc:`/chapters{page}`.")
        section += self._entries({module: names[module] for module in names if _chapter_of(module) == package})
        for prefix in list(section.findall(addnodes.desc_addname)):  # the heading already names the package
            prefix[:] = [nodes.Text(prefix.astext().removeprefix(f"{package}."))]
        return section

    def _entries(self, names: Names) -> list[nodes.Node]:
        lines = [line for module in names for name in names[module] for line in _entry(module, name)]
        entries = self.parse_text_to_nodes("\n".join(lines))
        # Sphinx copies every page's contents into every other page, so hundreds of names there would slow the build.
        for entry in entries:
            for description in entry.findall(addnodes.desc):
                if description is not entry or any(map(_chapter_of, names)):
                    description["no-contents-entry"] = True
        return entries


class ApiCommands(SphinxDirective):
    """List the commands that ``python -m distlib`` prints."""

    def run(self) -> list[nodes.Node]:
        """Return a definition list."""
        listing = nodes.definition_list(classes=["api-commands"])
        for command in _COMMANDS:
            usage = nodes.term("", "", nodes.literal(text=command.usage), ids=[f"command-{command.module}"])
            summary = nodes.definition("", nodes.paragraph(text=command.summary))
            listing += nodes.definition_list_item("", usage, summary)
        return [listing]


# ---- One entry -------------------------------------------------------------------------------------------------------


def _entry(module: str, name: str) -> Iterator[str]:
    """Yield the reStructuredText that documents one name."""
    value = getattr(import_module(module), name)
    yield from (f".. currentmodule:: {module}", "")
    if not _has_own_docstring(value):
        yield from (f".. py:data:: {name}", "")
        yield from (f"   {line}" for line in _describe_value(module, name, value).splitlines())
    elif (home := _homes()[value]) != f"{module}.{name}":
        yield from (f".. py:data:: {name}", "   :no-contents-entry:", "", f"   The same as :py:obj:`{home}`.")
    elif _chapter_of(module):
        kind = "class" if inspect.isclass(value) else "function"
        yield from (f".. py:{kind}:: {name}{_signature(value)}", "")
        yield from (f"   {line}" for line in _summarize(value).splitlines())
    elif inspect.isclass(value):
        yield from (f".. autoclass:: {name}", "   :members:")
    else:
        yield f".. autofunction:: {name}"
    yield ""


def _has_own_docstring(value: object) -> bool:
    return inspect.isclass(value) or (inspect.isroutine(value) and "<locals>" not in value.__qualname__)


@cache
def _homes() -> dict[object, str]:
    """Return the full name under which each class and function is documented. Its other names only link there."""
    listed = [
        (module, name, getattr(import_module(module), name))
        for names in sections().values()
        for module in names
        for name in names[module]
    ]
    definitions = [(module, name, value) for module, name, value in listed if _has_own_docstring(value)]
    # Prefer an object's own name to an alias, and then the shortest import.
    definitions.sort(key=lambda each: (each[1] != each[2].__name__, each[0].count(".")))
    homes: dict[object, str] = {}
    for module, name, value in definitions:
        homes.setdefault(value, f"{module}.{name}")
    return homes


def _chapter_of(module: str) -> str | None:
    """Return the chapter's package that contains a module, if any does."""
    package = ".".join(module.split(".")[:3])
    return package if package in _chapter_packages() else None


_chapter_packages = cache(chapter_packages)


def _holds_answers(module: str) -> bool:
    return _chapter_of(module) is not None and module.endswith(MODULES_WITH_ANSWERS)


def _summarize(value: Any) -> str:
    """Return the first paragraph of a docstring, and for a class the names of its methods."""
    if _holds_answers(value.__module__):
        return WITHHELD
    summary = inspect.cleandoc(value.__doc__ or "").partition("\n\n")[0]
    members = vars(value) if inspect.isclass(value) else {}
    methods = [f"``{name}``" for name in members if inspect.isfunction(members[name]) and not name.startswith("_")]
    return f"{summary}\n\nMethods: {', '.join(methods)}." if methods else summary


def _describe_value(module: str, name: str, value: object) -> str:
    """Describe a constant without showing its value, which may be an answer."""
    if isinstance(value, Exercise):
        return f"An :class:`~distlib.exercise.Exercise`: {value.question_summary}"
    if isinstance(value, Step):
        title = list(value.project.steps)[value.number - 1]
        return f"{title}. ``{name}.check(MyServer)`` grades your class up to this step."
    for source in sorted(each for each in sys.modules if f"{each}.".startswith(f"{module}.")):
        variables = vars(sys.modules[source])
        if variables.get(name) is value and not _holds_answers(source):
            for (_, documented), docstring in ModuleAnalyzer.for_module(source).find_attr_docs().items():
                is_alias = callable(value) and variables.get(documented) is value
                if documented == name or is_alias:
                    return "\n".join(docstring)
    if callable(value):
        return "A function."
    return f"A constant of type ``{type(value).__name__}``."


# ---- What autodoc shows ----------------------------------------------------------------------------------------------


def shorten_signature(
    app: Sphinx, what: str, name: str, value: Any, options: Any, signature: str | None, result: str | None
) -> tuple[str, str] | None:
    """Replace autodoc's signature with a short one."""
    return (_signature(value), "") if what in ("class", "exception", "function", "method") else None


def _signature(value: Any) -> str:
    """Return only the parameters' names and short defaults, so that a signature fits on a phone."""
    if inspect.isclass(value) and not is_created_by_users(value):
        return ""
    parameters = [parameter for parameter in inspect.signature(value).parameters.values() if parameter.name != "self"]
    plain = [
        parameter.replace(annotation=parameter.empty, default=_short_default(parameter.default))
        for parameter in parameters
    ]
    return str(inspect.Signature(plain))


def is_created_by_users(kind: type) -> bool:
    """Return whether users call a class. They don't call enumerations, interfaces, or results that list attributes."""
    headings = (inspect.getdoc(kind) or "").splitlines()
    is_result = "Attributes" in headings and "Parameters" not in headings
    is_interface = inspect.isabstract(kind) or getattr(kind, "_is_protocol", False)
    return not (is_result or is_interface or issubclass(kind, Enum))


class _Verbatim(str):
    """Text that a signature shows without quotes."""

    def __repr__(self) -> str:
        return str(self)


def _short_default(default: object) -> object:
    if default is inspect.Parameter.empty:
        return default
    if isinstance(default, Enum):
        is_constant = default.name in ("ANYTHING", "UNSEEN")  # exported under these names
        return _Verbatim(default.name if is_constant else f"{type(default).__name__}.{default.name}")
    if isinstance(default, Mapping) and not default:
        return {}
    text = str(getattr(default, "__name__", repr(default)))
    return _Verbatim(text if len(text) <= LONGEST_DEFAULT and not text.startswith("<") else "...")


def move_example_up(app: Sphinx, what: str, name: str, value: Any, options: Any, lines: list[str]) -> None:
    """Put a long docstring's examples before its other sections."""
    starts = [number for number, line in enumerate(lines[:-1]) if line and lines[number + 1] == "-" * len(line)]
    for start, end in pairwise([*starts, len(lines)]):
        if lines[start] == "Examples" and start - starts[0] > MOST_LINES_BEFORE_EXAMPLE:
            lines[starts[0] : end] = [*lines[start:end], "", *lines[starts[0] : start]]
            return


def skip_tuple_fields(app: Sphinx, what: str, name: str, value: Any, skip: bool, options: Any) -> bool | None:
    """Skip the fields of a named tuple, whose generated docstrings say only "Alias for field number 0"."""
    return True if type(value).__name__ == "_tuplegetter" else None


def resolve_reference(
    app: Sphinx, env: BuildEnvironment, node: addnodes.pending_xref, content: nodes.Element
) -> nodes.Element | None:
    """Link a name in a docstring to its entry, wherever it is defined. Show an unlisted name as plain code.

    A full name in distlib that doesn't exist stays unresolved, so the build fails.
    """
    if node["refdomain"] != "py":
        return None
    target = node["reftarget"]
    if target.startswith("distlib."):
        try:
            value = resolve_name(target)
        except (ImportError, AttributeError, ValueError):
            return None
        homes = [_homes()[value]] if _has_own_docstring(value) and value in _homes() else []
    else:
        homes = [f"{module}.{target}" for names in MAIN_PAGE.values() for module in names if target in names[module]]
    entry = env.domaindata["py"]["objects"].get(homes[0]) if len(homes) == 1 else None
    if entry is None:
        return content
    return make_refnode(app.builder, node["refdoc"], entry.docname, entry.node_id, content, homes[0])


def setup(app: Sphinx) -> dict[str, Any]:
    """Register the extension with Sphinx."""
    # The entries are a great many small objects. At Python's default threshold, scanning them takes a fifth of a build.
    gc.set_threshold(500_000)
    atexit.register(gc.freeze)  # Likewise, there is no need to scan them when the process ends.
    app.add_directive("api", Api)
    app.add_directive("api-commands", ApiCommands)
    app.connect("autodoc-process-signature", shorten_signature)
    app.connect("autodoc-process-docstring", move_example_up, priority=400)  # before napoleon reads the sections
    app.connect("autodoc-skip-member", skip_tuple_fields)
    app.connect("missing-reference", resolve_reference)
    return {"version": "1", "parallel_read_safe": True, "parallel_write_safe": True}
