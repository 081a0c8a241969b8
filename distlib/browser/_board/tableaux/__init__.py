"""The tableaux in which the puzzles' characters act out the state of a protocol, with one module for each story.

A module here only draws. The story's display reads the protocol's state, and passes on the facts that matter.
"""
