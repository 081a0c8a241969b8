"""Hints: each module reads a failing run and names the mistake behind it.

`raft` and `raft_snapshots` cover a single group of servers, `shard_moves` and `key_swaps` cover two groups, and
`fallback` describes a run that no rule explains. `turns`, `shard_events` and `lost_messages` summarize a run for them.
"""
