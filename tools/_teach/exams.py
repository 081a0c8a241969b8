"""Choose the questions of the midterm and the final, and write each exam's paper and key in Markdown."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from random import Random
from typing import NamedTuple
from zlib import crc32

from distlib import __version__
from tools._teach.markdown import bullets, table
from tools._teach.marking import FOLLOW_THROUGH, ROUNDING, Kind, Question, totals
from tools._teach.questions import SITUATIONS, calculations, questions
from tools._teach.reasoning import REASONING
from tools._teach.traces import TRACES


class Topic(NamedTuple):
    """A place in an exam: the week that teaches it, its heading, and the kind of question from a chapter's sheet."""

    week: int
    title: str
    chapter: str
    group: Mapping[str, Kind] | None
    """Where the kind is listed, or None for the chapter's first calculation."""


MIDTERM = (
    Topic(1, "Retries", "background", TRACES),
    Topic(2, "Clock synchronization", "consistency/timestamps", TRACES),
    Topic(3, "Consistent cuts", "consistency/broadcast", REASONING),
    Topic(3, "Causal broadcast", "consistency/broadcast", TRACES),
    Topic(4, "Quorums", "consistency/voting", TRACES),
    Topic(4, "Consistency models", "consistency/consistency_models", REASONING),
    Topic(5, "Leader election", "consistency/leader_election", None),
    Topic(5, "Mutual exclusion", "consistency/mutual_exclusion", TRACES),
    Topic(6, "Raft", "consistency/consensus", REASONING),
)
FINAL = (
    Topic(1, "Retries", "background", TRACES),
    Topic(2, "Clock synchronization", "consistency/timestamps", TRACES),
    Topic(3, "Logical clocks", "consistency/broadcast", SITUATIONS),
    Topic(4, "Availability", "consistency/voting", None),
    Topic(5, "Leader election", "consistency/leader_election", None),
    Topic(6, "Raft", "consistency/consensus", SITUATIONS),
    Topic(7, "Paxos", "consistency/paxos", SITUATIONS),
    Topic(8, "Synchronous consensus", "consistency/limits_of_consensus", TRACES),
    Topic(8, "Global snapshots", "fault_tolerance/checkpointing", TRACES),
    Topic(9, "Failover", "fault_tolerance/failover", None),
    Topic(9, "Sharding", "file_systems/sharding", None),
    Topic(10, "Two-phase commit", "transactions/two_phase_commit", None),
    Topic(10, "Serializability", "transactions/isolation", REASONING),
    Topic(11, "Concurrency control without locks", "transactions/snapshot_isolation", TRACES),
    Topic(11, "Cache coherence", "caching/coherence", None),
    Topic(12, "Consistent hashing", "caching/distribution", TRACES),
)
INSTRUCTIONS = (
    "Answer every question, on separate sheets. Put your name on each sheet, and number your answers.",
    f"You may use a calculator, but no notes. {ROUNDING}",
    "Show your working. A slip costs marks only once, if the rest of your answer follows from it.",
)


class Exam(NamedTuple):
    """An exam's name, such as "final", and its topics with their questions."""

    name: str
    topics: Sequence[Topic]
    questions: Sequence[Question]

    def paper(self) -> str:
        """Return what the students get."""
        paragraphs = [*self._front(""), "Name: " + r"\_" * 50, bullets(INSTRUCTIONS), self._overview()]
        for heading, question in zip(self._headings(), self.questions, strict=True):
            paragraphs += [heading, question.text]
        return "\n\n".join([*paragraphs, "*End of the paper.*"])

    def key(self) -> str:
        """Return the answers and the marking schemes."""
        paragraphs = [*self._front(": key and marking scheme"), FOLLOW_THROUGH]
        for heading, question in zip(self._headings(), self.questions, strict=True):
            paragraphs += [heading, question.answer, question.scheme.as_table()]
        return "\n\n".join(paragraphs)

    def _front(self, subtitle: str) -> list[str]:
        """Return the title and the totals, with a code that matches a paper to its key but doesn't reveal the seed."""
        marks, minutes = totals(self.questions)
        code = crc32("".join(question.text for question in self.questions).encode()) % 10_000
        return [
            f"# {self.name.title()} exam{subtitle}",
            f"Distributed systems, weeks 1 to {self.topics[-1].week}. Paper {code:04}, version {__version__}.",
            f"**{len(self.questions)} questions, {marks} marks, {minutes} minutes.**",
        ]

    def _rows(self) -> list[tuple[int, str, int, int]]:
        pairs = enumerate(zip(self.topics, self.questions, strict=True), 1)
        return [(number, topic.title, one.scheme.marks, one.scheme.minutes) for number, (topic, one) in pairs]

    def _overview(self) -> str:
        return table(["Question", "Topic", "Marks", "Minutes"], [*self._rows(), ("", "Total", *totals(self.questions))])

    def _headings(self) -> list[str]:
        return ["## {}. {} *{} marks, about {} minutes*".format(*row) for row in self._rows()]


def exams(seed: int, weeks: int) -> list[Exam]:
    """Return the midterm, and a final on that many weeks. No question repeats the homework or the other exam."""
    seen: set[str] = set()
    result = []
    for name, topics in {"midterm": MIDTERM, "final": [topic for topic in FINAL if topic.week <= weeks]}.items():
        asked = []
        for topic in topics:
            seen.update(question.text for question in questions(topic.chapter, seed))
            kind = topic.group[topic.chapter] if topic.group else calculations(topic.chapter)[0]
            chance = Random(f"{name} {topic.title} {seed}")
            while (question := Question(*kind.draw(chance), kind.scheme)).text in seen:
                pass
            seen.add(question.text)
            asked.append(question)
        result.append(Exam(name, topics, asked))
    return result
