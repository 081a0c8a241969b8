# The twelve-week course. To make your own, copy this file, cut it, and run: make book TOC=my_course.yml
# A part whose caption begins like "Week 3" is a week. The plan in the notes for teachers and the exams follow the weeks.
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
      - file: chapters/fault_tolerance/failure_detection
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

# All the rest is optional. An entry about a page that you have cut is ignored, so you needn't delete it.
meta:
  # Links to the pages that this edition omits lead to this site. Without it, they become plain text.
  # full_edition: https://example.org/distributed-systems/

  # The last week that the midterm covers, or 0 for no midterm. By default, it covers the first half.
  # midterm_after_week: 6

  # An assignment is set in the week of the chapter after `with`. Its `page` counts as reading, from the section whose
  # title begins with `from` up to the one that begins with `until`.
  assignments:
    - with: chapters/tools
      task: the bets and the puzzles
      page: book/puzzles
    - with: chapters/consistency/timestamps
      task: "store, step 1: deduplication"
      page: chapters/project
      until: Step 2
    - with: chapters/consistency/broadcast
      task: "store, step 2: persistence"
      page: chapters/project
      from: Step 2
      until: Step 3
    - with: chapters/consistency/leader_election
      task: "store, step 3: leader election"
      page: chapters/project
      from: Step 3
      until: Step 4
    - with: chapters/consistency/consensus
      task: "store, step 4: log replication"
      page: chapters/project
      from: Step 4
      until: Step 5
    - with: chapters/consistency/limits_of_consensus
      task: a protocol of their own
      page: book/your_own
      until: Modelling timers
    - with: chapters/transactions/snapshot_isolation # The week of failover has enough reading already.
      task: the lab on PostgreSQL failover
      page: chapters/fault_tolerance/lab_postgres
    - with: chapters/caching/distribution
      task: revision, from the summary
      page: chapters/summary

  # The lectures to give if you have only one a week. The plan marks them with a dagger.
  main_lectures:
    - chapters/background
    - chapters/consistency/timestamps
    - chapters/consistency/broadcast
    - chapters/consistency/voting
    - chapters/consistency/leader_election
    - chapters/consistency/consensus
    - chapters/consistency/paxos
    - chapters/fault_tolerance/checkpointing
    - chapters/fault_tolerance/failover
    - chapters/fault_tolerance/failure_detection
    - chapters/transactions/two_phase_commit
    - chapters/caching/coherence
    - chapters/caching/distribution
