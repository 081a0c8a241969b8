"""The controls of `chapters/computing/partitioning.ipynb`."""

from distlib.computing.partitioning import mistakes as partitioning
from distlib.computing.partitioning.protocol import Reducer
from tests.controls.mistakes import Edit, Patch, Swap, Without

CONTROLS = {
    # This claim follows the listings, and must notice the removal of each starred rule.
    "shuffle": [
        Edit("order_id, salts=100)", "order_id + len(self.acknowledged), salts=100)", breaks="each word once"),
        Patch(Reducer.on_part, "{mapper: counts}", "{len(self.parts): counts}", breaks="each word once"),
        Patch(Reducer.on_start, "saved or Map()", "Map()", breaks="each word once"),
        Swap("Reducer", partitioning.HastyReducer, breaks="each word once"),
    ],
    "random-runs": [
        Without("Mapper.on_timer: set timer", breaks="done"),
        Patch(Reducer.on_start, "saved or Map()", "Map()", breaks="acknowledged is saved"),
    ],
}
