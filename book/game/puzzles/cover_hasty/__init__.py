"""The game “cover-hasty”."""
