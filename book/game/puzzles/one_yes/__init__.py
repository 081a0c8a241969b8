"""The puzzle “one yes”."""
