"""Read a history as far as its operations, without checking them."""

from distlib._reading.doubts import Choices
from distlib.judge._files.reading import parse
from distlib.judge._files.reading.columns import read_events
from distlib.judge._files.reading.operations import read_operations


def read_records(text):
    choices = Choices({})
    return read_operations(read_events(parse(text), {}, (), choices), choices)
