"""The parts of `tools.paper`, which prints the book."""
