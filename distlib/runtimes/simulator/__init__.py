"""The discrete-event simulator: one seeded run in virtual time.

Start with `simulation`, which has `simulate`. It gives each node a `machine`, orders events in an `event_queue`, and
draws latencies and faults from independent `random_streams`. `many_seeds` repeats a run in parallel.
"""
