"""Listings that are ordinary cells. Running an edited one changes the library's code, until the edit is undone.

A listing's stamp has a checksum of its header and fields, followed by one for each method. Only code that differs from
the stamp counts as edited, so a cell never mends a bug in the library, or puts old code over a newer release. Workbooks
keep their stamps for ever, so the checksums must never change.
"""

import ast
import builtins
import inspect
import linecache
import re
import sys
from base64 import b32encode
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from symtable import symtable
from textwrap import wrap
from typing import Any
from zlib import crc32

from distlib._library import in_library

Edits = dict[tuple[Any, str], tuple[dict[str, Any], dict[str, Any]]]
_in_force: Edits = {}
"""The reader's functions and the notebook's values that they use, by the original and the stamp of their listing."""
_undo = ExitStack()


class ListingError(Exception):
    """An edit can't be applied."""

    def __str__(self) -> str:
        return f"This edit wasn't applied.\n{self.args[0]}"

    def _render_traceback_(self) -> list[str]:  # Jupyter shows this in place of a traceback.
        return [str(self)]


class listing:
    """Mark a class or function in a cell as a copy of the library's, so that editing it changes the library.

    Once you have edited its methods and run the cell, everything in this kernel uses your version. No file changes.
    A name means what it does in the library's module, or else what it did in the notebook when the cell ran.

    Parameters
    ----------
    original, stamp
        The library's definition, and a checksum of the code as the book printed it. ``make chapter`` writes both.

    Examples
    --------
    >>> from distlib import listing
    >>> listing.undo()
    The book's code is in force.
    """

    def __init__(self, original: Any, stamp: str) -> None:
        caller = sys._getframe(1)
        self._original, self._notebook, self._file = original, caller.f_globals, caller.f_code.co_filename
        self._module = vars(sys.modules[original.__module__])
        self._library = self._module.keys() - {name for _, borrowed in _in_force.values() for name in borrowed}
        cell = ast.parse("".join(linecache.getlines(self._file)))
        if nodes := [node for node in ast.walk(cell) if (mark := mark_of(node)) and mark.lineno == caller.f_lineno]:
            try:
                self._run(cell, nodes[0], stamp)
            except ListingError as refusal:
                earlier = f"\nYour earlier edit of {', '.join(edited())} is still in force." if _in_force else ""
                raise ListingError(refusal.args[0] + earlier) from None
        else:
            print("This listing's text can't be read here, so any edit of it is ignored.")
        # Python is about to run the definition. We discard the result, but its header may need the library's names.
        self._lent = self._library - self._notebook.keys()
        self._notebook.update({name: self._module[name] for name in self._lent})

    def __call__(self, written: Any) -> Any:
        for name in self._lent:
            del self._notebook[name]
        return self._notebook.get(written.__name__, self._original)  # The chapter may have its own use for the name.

    @staticmethod
    def undo() -> None:
        """Undo the edits of all listings. The cells keep your text, so running one makes its edit again."""
        enforce({})
        print("The book's code is in force.")

    def _run(self, cell: ast.Module, node: Any, stamp: str) -> None:
        """Replace this listing's earlier edit with its present one, or change nothing and raise a ListingError."""
        theirs, key = definition_of(self._original), (self._original, stamp)
        printed, written, current = wrap(stamp, 4), checksums(node), checksums(theirs)
        if [written.pop("")] != printed[:1] or node.name != theirs.name:
            raise ListingError("Only methods can be edited here. To change a header or a field, write a subclass.")
        gone = ", ".join(name for name in current if current[name] in printed[1:] and name not in written)
        if gone or len(written) < len(printed[1:]):
            raise ListingError(f"Put `{gone or 'def …'}` back. To do nothing, a handler can `return self, ()`.")
        for name in {name for each in cell.body if not mark_of(each) for name in _assigned(each)} & self._library:
            raise ListingError(f"The library would use its own `{name}`. Give yours another name.")
        differing = [name for name in written if written[name] != current.get(name)]
        changed = [name for name in differing if written[name] not in printed]
        edit = {key: self._compile(node, theirs, changed)} if changed else {}
        before = enforce({other: each for other, each in _in_force.items() if other != key} | edit)
        if outdated := ", ".join(name for name in differing if name not in changed):
            print(f"The library's version of {outdated} differs from this listing, and is the one that runs.")
        if before or edit:
            print(*notices() or ["The book's code is in force."])
        if edit:
            print("To undo it, restore the code and run this cell again, or call listing.undo().")

    def _compile(self, node: Any, theirs: Any, changed: list[str]) -> tuple[dict[str, Any], dict[str, Any]]:
        """Define the changed functions in the library's module, and find the notebook's values that they use."""
        known, borrowed = functions_in(theirs), {}
        called = {each.attr for each in ast.walk(node) if isinstance(each, ast.Attribute)}
        for name in changed:
            if name not in {*known, *called, *dir(self._original)}:
                raise ListingError(f"Nothing calls `{name}`. Check its spelling, or call it from this listing.")
            function = functions_in(node)[name]
            for used in sorted(globals_in(function) - self._library - vars(builtins).keys()):
                # If an assignment has been deleted, the notebook's variable mustn't stand in for the local one.
                if used not in self._notebook or (name in known and used in _assigned(known[name])):
                    row = min(at.lineno for at in ast.walk(function) if isinstance(at, ast.Name) and at.id == used)
                    line = f"Line {row}: {linecache.getline(self._file, row).strip()}\n"
                    raise ListingError(
                        f"{line}`{name}` uses `{used}`, which has no value. Define it before you use it."
                    )
                borrowed[used] = self._notebook[used]
        node.decorator_list, made = [], dict[str, Any]()
        with ExitStack() as undo:
            for used, value in borrowed.items():  # A decorator or a default may need it now.
                _set(sys.modules[self._original.__module__], used, value, undo)
            exec(compile(ast.Module([node], []), self._file, "exec"), self._module, made)
        members = vars(made[node.name]) if isinstance(node, ast.ClassDef) else made
        for function in (_function_of(members[name]) for name in changed):
            for variable in getattr(function, "__closure__", None) or ():
                variable.cell_contents = self._original  # This is the class from which `super()` starts.
        return {name: members[name] for name in changed}, borrowed


def edited() -> dict[str, str]:
    """Return the name of each edited function, with the file name of its cell."""
    return {name: _file_of(member) for name, member in edited_functions().items()}


def edited_functions() -> dict[str, Any]:
    """Return the reader's version of each edited function, by its name."""
    return {
        name if name == original.__name__ else f"{original.__name__}.{name}": member
        for (original, _), (mine, _) in _in_force.items()
        for name, member in mine.items()
    }


def notices() -> list[str]:
    """Return a sentence that names the edited functions, if there are any."""
    return [f"Your edit of {names} is in force."] if (names := ", ".join(edited())) else []


@contextmanager
def books_code() -> Iterator[None]:
    """Suspend the edits of all listings within a `with` block."""
    edits = enforce({})
    try:
        yield
    finally:
        enforce(edits)


def _function_of(member: Any) -> Any:
    return inspect.unwrap(getattr(member, "fget", member))


def _file_of(member: Any) -> str:
    return getattr(getattr(_function_of(member), "__code__", None), "co_filename", "")


def warn_if_unmarked(cell: str, notebook: dict[str, Any]) -> None:
    """Say if a cell looks like a listing whose decorator has been deleted or commented out."""
    scopes = [notebook, *(vars(each) for each in notebook.values() if inspect.ismodule(each))]
    is_unmarked = bool(re.search(r"^#\s*@listing\(", cell, re.MULTILINE))
    with suppress(SyntaxError, ValueError, StopIteration):  # The cell, or the library's class, can't be read.
        for node in (each for each in ast.parse(cell).body if isinstance(each, ast.ClassDef) and not mark_of(each)):
            for original in (scope.get(node.name) for scope in scopes):
                is_ours = isinstance(original, type) and in_library(original.__module__)
                if is_ours and vars(original).keys() & functions_in(node).keys():
                    is_excerpt = not node.bases and len(node.body) == len(functions_in(node))
                    has_header = checksums(node)[""] == checksums(definition_of(original))[""]
                    is_unmarked |= is_excerpt or (has_header and bool(ast.get_docstring(node)))  # A draft has none.
    if is_unmarked:
        print("Without its @listing line, this cell doesn't change the library. Put that line back to make an edit.")


def require_no_edits() -> None:
    """Refuse to start work in other processes while an edit is in force, because they would import the book's code."""
    if _in_force:
        raise ListingError("New processes would run the book's code. Write a subclass, and call listing.undo().")


def enforce(edits: Edits) -> Edits:
    """Restore the library, make these edits, and return the earlier ones."""
    global _in_force
    _undo.close()
    before, _in_force = _in_force, edits
    for (original, _), (functions, borrowed) in edits.items():
        for name, value in borrowed.items():
            _set(sys.modules[original.__module__], name, value)
        for name, mine in functions.items():
            theirs: Any = vars(original).get(name) if isinstance(original, type) else inspect.unwrap(original)
            are_plain = all(inspect.isfunction(each) and not hasattr(each, "__wrapped__") for each in (mine, theirs))
            if are_plain and mine.__code__.co_freevars == theirs.__code__.co_freevars:
                for part in ("__code__", "__defaults__", "__kwdefaults__"):  # The function's aliases change too.
                    _set(theirs, part, getattr(mine, part))
            else:  # The method is new or decorated, or it has gained or lost a call of `super`.
                _set(original, name, mine)
    topics = [".".join(original.__module__.split(".")[:2]) for original, _ in before | edits]
    for name, module in [*sys.modules.items()] if topics else ():
        is_affected = in_library(name, "runtimes") or name.startswith(("__main__", *topics))
        for value in vars(module).values() if is_affected else ():
            if hasattr(type(value), "cache_clear"):  # It may hold what the earlier code did.
                value.cache_clear()
    return before


def _set(owner: Any, name: str, value: Any, undo: ExitStack = _undo) -> None:
    if name in vars(owner) or inspect.isfunction(owner):
        undo.callback(setattr, owner, name, vars(owner).get(name, getattr(owner, name)))
    else:
        undo.callback(delattr, owner, name)
    setattr(owner, name, value)


def mark_of(node: ast.AST) -> ast.Call | None:
    """Return a definition's decorator ``@listing(...)``, if it has one."""
    calls = (each for each in getattr(node, "decorator_list", ()) if isinstance(each, ast.Call))
    return next((call for call in calls if ast.unparse(call.func) == "listing"), None)


def definition_of(original: Any) -> Any:
    """Return the syntax tree of one of the library's classes or functions."""
    tree = ast.parse(inspect.getsource(sys.modules[original.__module__]))
    return next(node for node in tree.body if getattr(node, "name", None) == original.__name__)


def functions_in(node: Any) -> dict[str, ast.FunctionDef]:
    """Return the methods of a class, or a function itself, by name."""
    members = node.body if isinstance(node, ast.ClassDef) else [node]
    return {each.name: each for each in members if isinstance(each, ast.FunctionDef)}


def checksums(node: Any) -> dict[str, str]:
    """Return four characters for each function of a definition, after those for the rest of it, whose key is ""."""
    parts = {"": [node.name, *(each for each in node.decorator_list if each is not mark_of(node))]}
    if isinstance(node, ast.ClassDef):
        parts[""] += node.bases + node.keywords + [each for each in node.body if not isinstance(each, ast.FunctionDef)]
    for name, function in functions_in(node).items():
        parts[name] = [name, *(() if function is node else function.decorator_list), function.args, *function.body]
    sums = {name: crc32(ascii(_shape(part)).encode()).to_bytes(4) for name, part in parts.items()}
    return {name: b32encode(each).decode()[:4].lower() for name, each in sums.items()}


def _shape(node: Any) -> object:
    """Describe code without its layout, comments or docstrings, in the same way in every version of Python."""
    if isinstance(node, list):
        return [_shape(each) for each in node if not (isinstance(each, ast.Expr) and type(each.value) is ast.Constant)]
    if isinstance(node, ast.AST):
        fields = [(name, at) for name, at in ast.iter_fields(node) if (name, at) != ("is_lazy", 0)]  # new in 3.15
        return type(node).__name__, [(name, _shape(at)) for name, at in fields if at not in (None, [])]
    return node


def _assigned(node: ast.AST) -> set[str]:
    names = (each for each in ast.walk(node) if isinstance(each, ast.Name))
    return {each.id for each in names if isinstance(each.ctx, ast.Store)} | {getattr(node, "name", "")}


class _AsGenerators(ast.NodeTransformer):
    """Turn comprehensions into generator expressions. From Python 3.12, only those have a symbol table of their own."""

    def visit(self, node: ast.AST) -> ast.AST:
        match self.generic_visit(node):
            case ast.ListComp(element, generators) | ast.SetComp(element, generators):
                return ast.GeneratorExp(element, generators)
            case ast.DictComp(key, value, generators):
                return ast.GeneratorExp(ast.Tuple([key, value] if value else [key], ast.Load()), generators)
        return node


def globals_in(node: ast.AST) -> set[str]:
    """Return the global names that some code reads, apart from special ones, which depend on the version of Python."""
    scopes = [symtable(ast.unparse(_AsGenerators().visit(ast.parse(ast.unparse(node)))), "cell", "exec")]
    for scope in scopes:
        scopes += scope.get_children()
    symbols = [each for scope in scopes for each in scope.get_symbols() if each.is_global() and each.is_referenced()]
    return {each.get_name() for each in symbols if not each.get_name().startswith("__")}
