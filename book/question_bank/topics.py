"""Say which chapter teaches each kind of question, and choose the questions of a course's homework and exams."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from book.course import Course
from book.edition import CHAPTERS
from book.question_bank.marking import Kind
from book.question_bank.questions import kinds

MIDTERM, FINAL = "midterm", "final"
LEAST_MINUTES = 30
"""A course with fewer minutes of questions gets no paper."""
USUAL_MINUTES = {MIDTERM: (60, 90), FINAL: (90, 130)}
"""A paper is filled up to the first length if there are enough questions, and never exceeds the second."""


class Topic(NamedTuple):
    """A kind of question, and its heading in an exam. The heading also selects its random stream."""

    title: str
    sheet: str
    """The chapter on whose sheet the whole book has it."""
    place: int
    """Its place on that sheet, from 0."""
    first_choice_of: tuple[str, ...] = ()
    """The exams that ask it whenever they cover its chapter."""
    taught_in: str = ""
    """The chapter that teaches it, if that isn't the sheet's."""

    @property
    def page(self) -> str:
        """The name of the page that teaches it."""
        return CHAPTERS + (self.taught_in or self.sheet)

    @property
    def kind(self) -> Kind:
        """How it is drawn and marked."""
        return kinds(self.sheet)[self.place]


TOPICS = (
    Topic("Retries", "background", 0, (MIDTERM, FINAL)),
    Topic("Clock synchronization", "consistency/timestamps", 1, (MIDTERM, FINAL)),
    Topic("Last writer wins", "consistency/timestamps", 0),
    Topic("Logical clocks", "consistency/broadcast", 0, (FINAL,), taught_in="consistency/vector_clocks"),
    Topic("Consistent cuts", "consistency/broadcast", 1, (MIDTERM,), taught_in="consistency/vector_clocks"),
    Topic("Causal broadcast", "consistency/broadcast", 2, (MIDTERM,)),
    Topic("Quorums", "consistency/voting", 1, (MIDTERM,)),
    Topic("Availability", "consistency/voting", 0, (FINAL,)),
    Topic("Gossip", "file_systems/gossip", 0),
    Topic("CRDTs", "file_systems/gossip", 1, taught_in="consistency/crdts"),
    Topic("Consistency models", "consistency/consistency_models", 0, (MIDTERM,)),
    Topic("Leader election", "consistency/leader_election", 0, (MIDTERM, FINAL)),
    Topic("Mutual exclusion", "consistency/mutual_exclusion", 0, (MIDTERM,)),
    Topic("Raft", "consistency/consensus", 1, (MIDTERM,)),
    Topic("Raft", "consistency/consensus", 0, (FINAL,)),
    Topic("Paxos", "consistency/paxos", 0, (FINAL,)),
    Topic("Synchronous consensus", "consistency/limits_of_consensus", 0, (FINAL,)),
    Topic("Global snapshots", "fault_tolerance/checkpointing", 1, (FINAL,)),
    Topic("Checkpoint intervals", "fault_tolerance/checkpointing", 0),
    Topic("Recovery points", "fault_tolerance/recovery_points", 0),
    Topic("Failover", "fault_tolerance/failover", 0, (FINAL,)),
    Topic("Double spending", "fault_tolerance/byzantine", 0, taught_in="fault_tolerance/blockchains"),
    Topic("Two-phase commit", "transactions/two_phase_commit", 0, (FINAL,)),
    Topic("Serializability", "transactions/isolation", 1, (FINAL,)),
    Topic("Deadlocks", "transactions/isolation", 0),
    Topic("Concurrency control without locks", "transactions/snapshot_isolation", 0, (FINAL,)),
    Topic("Three-phase commit", "transactions/three_phase_commit", 0),
    Topic("Group commit", "transactions/log_based", 0),
    Topic("Sharding", "file_systems/sharding", 0, (FINAL,)),
    Topic("Copysets", "file_systems/replication", 0),
    Topic("Read leases", "file_systems/file_consistency", 0),
    Topic("Cache coherence", "caching/coherence", 0, (FINAL,)),
    Topic("Stale reads", "caching/coherence", 1),
    Topic("Consistent hashing", "caching/distribution", 0, (FINAL,)),
    Topic("Cache stampedes", "caching/fault_tolerance", 0),
    Topic("Chord", "caching/chord", 0),
    Topic("Speed-up", "computing/partitioning", 0),
    Topic("Queueing", "computing/scheduling", 0),
    Topic("Shared queues", "computing/scheduling", 1),
    Topic("Task recovery", "computing/task_recovery", 0),
)


def sheets(course: Course) -> dict[str, list[Topic]]:
    """Return the topics of each homework sheet, by the name of its chapter's page.

    A question moves to the sheet of the chapter that teaches it, unless its usual sheet is set in the same week.
    """
    found: dict[str, list[Topic]] = {}
    for topic in sorted(TOPICS, key=lambda topic: topic.place):
        if topic.page in course.edition:
            usual = CHAPTERS + topic.sheet
            stays = usual in course.edition and course.week_of(usual) == course.week_of(topic.page)
            found.setdefault(usual if stays else topic.page, []).append(topic)
    return found


def papers(course: Course) -> dict[str, list[Topic]]:
    """Return the topics of each exam that the course plans. The list is empty if there are too few for a paper."""
    chosen = {}
    if course.midterm_after:
        chosen[MIDTERM] = _choose(MIDTERM, course.until(course.midterm_after), earlier=[])
    chosen[FINAL] = _choose(FINAL, course, earlier=chosen.get(MIDTERM, []))
    return chosen


def minutes_of(topics: Sequence[Topic]) -> int:
    """Return the estimated time for a question on each topic."""
    return sum(topic.kind.scheme.minutes for topic in topics)


def _choose(exam: str, course: Course, earlier: Sequence[Topic]) -> list[Topic]:
    """Ask about each chapter, unless an earlier exam had its only first choice, and then adjust the paper's length."""
    possible = [topic for page in course.chapters for topic in TOPICS if topic.page == page.name]
    examined = {topic.page for topic in earlier}
    chosen = [topic for topic in possible if exam in topic.first_choice_of]
    for topic in possible:
        if topic.page not in examined | {other.page for other in chosen}:
            chosen.append(topic)

    def redundancy(topic: Topic) -> tuple[int, int, bool]:
        """Rank a topic by the paper's questions on its chapter and its week, and by whether it has been examined."""
        chapters = Counter(other.page for other in chosen)
        weeks = Counter(course.week_of(other.page) for other in chosen)
        return chapters[topic.page], weeks[course.week_of(topic.page)], topic.page in examined

    shortest, longest = USUAL_MINUTES[exam]
    while minutes_of(chosen) < shortest:
        spare = [topic for topic in possible if topic.title not in {other.title for other in chosen}]
        if minutes_of(chosen) >= LEAST_MINUTES:  # A short paper is better than the midterm over again.
            covered = {course.week_of(topic.page) for topic in chosen}
            spare = [topic for topic in spare if topic not in earlier or course.week_of(topic.page) not in covered]
        if not spare:
            break
        chosen.append(min(spare, key=redundancy))
    while minutes_of(chosen) > longest:
        chosen.remove(max(chosen, key=redundancy))
    return sorted(chosen, key=possible.index) if minutes_of(chosen) >= LEAST_MINUTES else []
