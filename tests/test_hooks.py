"""A hook replaces a function however it was imported, and always restores it."""

import pytest

from distlib import explore
from distlib._cells import hooks
from distlib.runtimes.explorer import exploration
from tests.runtimes.simulator.scripted import scripted

NODES = {"a": scripted()}


@pytest.mark.parametrize("imported_earlier", [explore, exploration.explore])
def test_a_replacement_sees_each_call_of_explore_exactly_once(imported_earlier):
    calls = []

    def record(nodes, **options):
        calls.append(options)
        return exploration.explore(nodes, **options)

    with hooks.EXPLORE.replaced_by(record):
        assert imported_earlier(NODES, crashes=1).states == 3
    assert calls == [{"crashes": 1}]


def test_replacements_nest_and_can_be_suspended():
    hook = hooks.Hook()
    layers = hook.attach(lambda: ["original"])
    hook.install(lambda: ["installed", *layers()])
    with hook.replaced_by(lambda: ["temporary", *layers()]):
        assert layers() == ["temporary", "installed", "original"]
        with hook.suspended():
            assert layers() == ["original"]
    assert layers() == ["installed", "original"]


def test_a_replacement_that_raises_is_removed():
    hook = hooks.Hook()
    answer = hook.attach(lambda: 42)
    with pytest.raises(ZeroDivisionError), hook.replaced_by(lambda: 1 / 0):
        answer()
    assert answer() == 42
