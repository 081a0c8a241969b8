"""The controls of `chapters/fault_tolerance/failure_detection.ipynb`."""

from tests.controls.mistakes import Edit

EDITS = {
    "the false alarms stop": [Edit(", timeout_seconds=longer", "")],
    "a crash is still detected": [Edit("node, node._restart_timer()", "node, ()")],
}
