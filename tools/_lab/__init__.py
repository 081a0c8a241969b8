"""The parts of `tools.lab`, which prepares the reader's copy of the notebooks."""
