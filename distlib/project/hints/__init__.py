"""Hints: the message that explains a failing run.

`_diagnosis` composes the message. It begins with what was observed (`_observation`), which is certain. Then comes a
rule that a server visibly broke (`raft`, `raft_snapshots`, `_commits`) or else a guess, which is worded as one
(`_restores`, `_refusals`, `shard_moves`, `key_swaps`, `fallback`). A hint may rely only on what the run shows, because
students design their stores differently. `turns`, `shard_events` and `lost_messages` summarize a run for the others.

Every hint needs a wrong store in the tests that triggers it.
"""
