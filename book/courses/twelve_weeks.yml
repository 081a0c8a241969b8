# The twelve-week course. To make your own, copy this file, cut it, and run: make book TOC=my_course.yml
# The notes for teachers (book/teaching.md) explain it, and derive their plan from it.
format: jb-book
root: book/index
options:
  numbered: false # book/_ext/numbering.py numbers the chapters
parts:
  - caption: Before you start
    chapters:
      - file: book/how_to_read
      - file: book/calculator
  - caption: "Week 1: Messages and tools"
    chapters:
      - file: chapters/background
      - file: chapters/tools
        title: The tools
  - caption: "Week 2: Models and clocks"
    chapters:
      - file: chapters/core_concepts
      - file: chapters/consistency/timestamps
  - caption: "Week 3: Causality"
    chapters:
      - file: chapters/consistency/vector_clocks
      - file: chapters/consistency/broadcast
  - caption: "Week 4: Replicated data"
    chapters:
      - file: chapters/consistency/voting
      - file: chapters/consistency/consistency_models
  - caption: "Week 5: Leaders and locks"
    chapters:
      - file: chapters/consistency/leader_election
      - file: chapters/consistency/mutual_exclusion
        title: Mutual exclusion
  - caption: "Week 6: Replicated logs"
    chapters:
      - file: chapters/consistency/consensus
  - caption: "Week 7: Agreeing on a value"
    chapters:
      - file: chapters/consistency/paxos
  - caption: "Week 8: FLP and snapshots"
    chapters:
      - file: chapters/consistency/limits_of_consensus
      - file: chapters/fault_tolerance/checkpointing
  - caption: "Week 9: Failures and shards"
    chapters:
      - file: chapters/fault_tolerance/failover
      - file: chapters/file_systems/sharding
        title: Sharding
  - caption: "Week 10: Transactions"
    chapters:
      - file: chapters/transactions/two_phase_commit
      - file: chapters/transactions/isolation
        title: Isolation by locking
  - caption: "Week 11: Versions and caches"
    chapters:
      - file: chapters/transactions/snapshot_isolation
      - file: chapters/caching/coherence
  - caption: "Week 12: Consistent hashing"
    chapters:
      - file: chapters/caching/distribution
        title: Cache distribution
  - caption: Assignments
    chapters:
      - file: book/puzzles
      - file: chapters/project
      - file: book/your_own
      - file: chapters/fault_tolerance/lab_postgres
      - file: chapters/summary
  - caption: Back matter
    chapters:
      - file: book/revision
      - file: book/corrections
      - file: book/glossary
      - file: book/teaching
      - file: book/reference
        title: API reference
