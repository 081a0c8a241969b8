"""A seeded random search for faults in a student's store, which knows nothing about the store's design.

Theory of operation
-------------------
The grader's scripted scenarios are exhaustive within their bounds, but somebody had to think of each one. This search
uses only what every solution has in common: the given messages, the effects, and the clients' view.

`adversary` extends a run with random moves, such as electing a rival while the leader is cut off. After every step,
`coverage` describes what has just happened, using its `guesses` about each server's log, and `corpus` keeps a copy of
the `cluster` if that was new. Later runs start from those copies, so a bug that needs four unlikely events is reached
one event at a time [1]_. `setups` lists the clusters and workloads, and `search` spends the budget on them.

A run fails if the clients' history isn't linearizable, if the messages contradict one of Raft's safety properties
(`raft_safety`), or if a client isn't served once the faults stop (`progress`). `shrinking` then removes the steps that
the failure doesn't need, and `report` replays the rest with the grader's ordinary calls and explains it.

The seed is fixed and the budget is counted in steps and calls, so the verdict is the same on every machine.

References
----------
.. [1] A. Ecoffet et al., "First return, then explore", *Nature* 590, 2021.
"""
