"""Wrappers for the outside programs that the build runs: uv, npm and Sphinx."""
