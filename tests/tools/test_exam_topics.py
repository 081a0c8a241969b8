"""A course's homework and exams ask about its own chapters, and about no others."""

from random import Random

import pytest

from book.course import course_of
from book.edition import CHAPTERS, Edition
from book.question_bank.topics import TOPICS, minutes_of, papers, sheets
from tests.courses import course_file

EXAMINABLE = [*dict.fromkeys(topic.page.removeprefix(CHAPTERS) for topic in TOPICS)]


def course_with(folder, *weeks, **options):
    return course_of(Edition(course_file(folder, *weeks, **options)))


def titles_on_sheets(course):
    return {page.rpartition("/")[2]: [topic.title for topic in topics] for page, topics in sheets(course).items()}


@pytest.mark.parametrize("seed", range(20))
def test_a_random_courses_exams_fit_their_slots_and_ask_only_about_what_has_been_taught(tmp_path, seed):
    chance = Random(seed)
    chapters = chance.sample(EXAMINABLE, chance.randint(6, len(EXAMINABLE)))
    count = chance.randint(2, 6)
    course = course_with(tmp_path, *(" ".join(chapters[week::count]) for week in range(count)))
    midterm, final = papers(course).values()
    assert {course.week_of(topic.page) for topic in midterm} in ({*range(1, count // 2 + 1)}, set())
    assert {course.week_of(topic.page) for topic in final} == {*range(1, count + 1)}
    assert minutes_of(midterm) <= 90
    assert 30 <= minutes_of(final) <= 130
    assert all(len({topic.title for topic in paper}) == len(paper) for paper in (midterm, final))
    assert sheets(course).keys() <= {CHAPTERS + chapter for chapter in chapters}
    for page, topics in sheets(course).items():
        assert {course.week_of(topic.page) for topic in topics} == {course.week_of(page)}


def test_a_six_week_courses_final_asks_about_each_of_its_chapters(tmp_path):
    weeks = ["background", "consistency/timestamps", "consistency/voting", "consistency/consensus"]
    course = course_with(tmp_path, *weeks, "transactions/two_phase_commit", "caching/chord")
    assert {topic.page for topic in papers(course)["final"]} == {page.name for page in course.chapters}


@pytest.mark.parametrize(
    ("weeks", "expected"),
    [
        (["file_systems/gossip consistency/crdts"], {"gossip": ["Gossip", "CRDTs"]}),
        (["file_systems/gossip", "consistency/crdts"], {"gossip": ["Gossip"], "crdts": ["CRDTs"]}),
        (["file_systems/gossip"], {"gossip": ["Gossip"]}),
        (["consistency/crdts"], {"crdts": ["CRDTs"]}),
        (["fault_tolerance/byzantine consistency/broadcast"], {"broadcast": ["Causal broadcast"]}),
    ],
)
def test_a_question_follows_the_chapter_that_teaches_it(tmp_path, weeks, expected):
    assert titles_on_sheets(course_with(tmp_path, *weeks)) == expected


@pytest.mark.parametrize("options", [{"caption": "Part {}"}, {"midterm_after_week": 0}], ids=["no weeks", "by choice"])
def test_a_course_may_have_only_a_final(tmp_path, options):
    course = course_with(tmp_path, "background consistency/timestamps", "consistency/voting", **options)
    assert {name: len(topics) for name, topics in papers(course).items()} == {"final": 5}
