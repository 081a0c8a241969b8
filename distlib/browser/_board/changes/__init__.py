"""The second round of each puzzle, in which the player changes one rule and the model checker judges the result.

A protocol that the player has broken offers three patches, and one that can't be broken offers three rules to remove.
:mod:`.change` describes a change, and :mod:`.puzzles` lists them all. The other modules hold the changed protocols.
"""
