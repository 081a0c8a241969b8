"""Gossip: rumour mongering, anti-entropy, Merkle trees, CRDTs, SWIM, and exercises."""

from distlib.file_systems.gossip import exercises
from distlib.file_systems.gossip.crdts import Crdt, LwwRegister, OrSet, Tag
from distlib.file_systems.gossip.merkle import compare_trees, merkle_tree
from distlib.file_systems.gossip.mistakes import RULES, PurgingReplica
from distlib.file_systems.gossip.protocol import (
    ROUND,
    Pull,
    Replica,
    State,
    all_delivered,
    stays_deleted,
    strong_convergence,
)
from distlib.file_systems.gossip.rumours import Monger, all_know
from distlib.file_systems.gossip.runs import (
    deletion,
    failed_probes,
    group,
    indirect_probe,
    mongers,
    never_hear,
    replicas,
    shoppers,
    still_susceptible,
    two_writers,
)
from distlib.file_systems.gossip.swim import Member, Status

__all__ = [
    "Crdt", "LwwRegister", "Member", "Monger", "OrSet", "Pull", "PurgingReplica", "ROUND", "RULES", "Replica",
    "State", "Status", "Tag", "all_delivered", "all_know", "compare_trees", "deletion", "exercises",
    "failed_probes", "group", "indirect_probe", "merkle_tree", "mongers", "never_hear",
    "replicas", "shoppers", "stays_deleted", "still_susceptible", "strong_convergence",
    "two_writers",
]  # fmt: skip
