"""Find the strings and paths that a test mentions, so that `--chapter` needs no list of the tests that quote one."""

import inspect
from functools import cache
from pathlib import Path
from types import CodeType


def strings_in(value):
    """Return the strings and paths in a value and its nested collections. Of a dictionary, only the keys count."""
    if isinstance(value, str | Path):
        return {value.as_posix() if isinstance(value, Path) else value}
    if isinstance(value, list | tuple | set | frozenset | dict):
        return set().union(*map(strings_in, value))
    return set()


def nested_code(code):
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType):
            yield from nested_code(constant)


@cache
def mentioned_by(function):
    """Return the strings in a function, in the global constants that it reads, and in the test helpers it calls."""
    found, functions = set(), [function]
    for each in functions:
        each = inspect.unwrap(each)
        if not inspect.isfunction(each) or not each.__module__.startswith("tests."):
            continue
        for code in nested_code(each.__code__):
            values = [each.__globals__.get(name) for name in code.co_names]
            found |= strings_in([code.co_consts, each.__defaults__, values])
            functions += [value for value in values if callable(value) and value not in functions]
    return found


def mentions(item):
    """Return the strings in a collected test and in its fixtures."""
    fixtures = [definitions[-1].func for definitions in item._fixtureinfo.name2fixturedefs.values()]
    return set().union(*map(mentioned_by, [item.function, *fixtures]))
