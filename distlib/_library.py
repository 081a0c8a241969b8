"""Tell the library's code from the user's. Proofs trust the library's, and error messages point past it."""

MACHINERY = "runtimes", "analysis", "node"
"""The parts of the library that call handlers and claims."""


def in_library(module: object, *parts: str) -> bool:
    """Return whether a module's name is one of the library's. If any `parts` are given, it must belong to one of them.

    >>> in_library("distlib.node"), in_library("distlib_extras.node"), in_library("distlib.node", "runtimes")
    (True, False, False)
    """
    package, _, inner = str(module).partition(".")
    return package == "distlib" and (not parts or any(f"{inner}.".startswith(f"{part}.") for part in parts))
