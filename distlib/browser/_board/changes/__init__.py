"""The later rounds of each puzzle, in which one rule of its protocol is changed.

A protocol that the player has broken gets two hotfixes, and one that can't be broken gets two shortcuts.
:mod:`.change` describes a change, and :mod:`.puzzles` lists them all. The other modules hold the changed protocols.
"""
