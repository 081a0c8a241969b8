"""The parts of `tools.slides`, which makes a chapter's deck."""
