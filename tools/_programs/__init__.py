"""Wrappers for the outside programs that the build runs: npm and Sphinx."""
