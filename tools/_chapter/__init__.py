"""The parts of `tools.chapter` that compare a notebook with its last commit."""
