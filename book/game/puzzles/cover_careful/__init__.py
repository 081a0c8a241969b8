"""The game “cover-careful”."""
