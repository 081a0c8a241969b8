"""The socket runtime: each node is an operating-system process, and messages travel over TCP on this machine.

`supervisor` has `deploy`, which starts, kills and restarts the processes. `host` runs one node inside its process.
"""
