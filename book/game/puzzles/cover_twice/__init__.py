"""The game “cover-twice”."""
