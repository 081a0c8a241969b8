"""The grader: it runs a submission through fault scenarios and scores it.

`student_process` runs the submitted code in a process of its own. `cluster_state` steps a cluster of those servers,
`scenarios` drives the cluster through a series of leaders, and `scoring` turns the results into points and a report.
The scenarios themselves are in `store` and `shards`, written in the vocabulary of `_leader_terms`.
"""
