"""The last round of a game, in which the player designs the fix and the engineer attacks it.

`design.py` is the contract. Every other module holds the blueprint of one game.
"""
