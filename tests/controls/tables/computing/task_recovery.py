"""The controls of `chapters/computing/task_recovery.ipynb`."""

from distlib.computing.task_recovery import mistakes as task_recovery
from distlib.computing.task_recovery.protocol import Store, Worker
from tests.controls.mistakes import Patch, Swap

CONTROLS = {
    "bills": [
        Swap("Worker", task_recovery.SharingWorker, breaks="one bill each"),
        Swap("Worker", task_recovery.HastyWorker, breaks="one bill each"),
        Swap("Store", task_recovery.ReplacingStore, breaks="one bill each"),
    ],
    "whole-job": [
        Swap("Coordinator", task_recovery.TrustingCoordinator, breaks="finished"),
        Patch(Worker.on_count, "if node.missing else", "if False else", breaks="bills use every count"),
        Patch(Store.on_start, "saved or Map()", "Map()", breaks="bills are final"),
    ],
}
