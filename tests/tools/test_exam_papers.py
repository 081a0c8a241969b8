"""The midterm and the final: their papers and keys agree, and the command that writes them loses nobody's work."""

import os
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from zipfile import ZipFile
from zlib import crc32

import pytest
from bs4 import BeautifulSoup

from book.course import course_of, twelve_weeks
from book.edition import Edition
from book.question_bank.questions import questions
from book.question_bank.topics import TOPICS
from tests.courses import course_file
from tools import teach
from tools._teach.exams import exams
from tools._teach.folder import update
from tools._teach.printing import as_page, print_pages

COURSE = twelve_weeks(Edition())
MIDTERM, FINAL = exams(7, COURSE)


def page_of(markdown):
    return BeautifulSoup(as_page(markdown), "html.parser")


def numbers(element):
    return [int(number) for number in re.findall(r"\d+", element.get_text(" "))]


@pytest.mark.parametrize("exam", [MIDTERM, FINAL, exams(7, COURSE.until(6))[1]], ids=["midterm", "final", "six weeks"])
def test_a_papers_marks_and_minutes_add_up_and_match_its_key(exam):
    paper, key = page_of(exam.paper()), page_of(exam.key())
    assert paper.select("h2") == key.select("h2")
    assert paper.p == key.p  # the paper's code
    order, marks, minutes = zip(*map(numbers, paper.select("h2")), strict=True)
    assert order == tuple(range(1, len(order) + 1))
    assert numbers(paper.strong) == [len(order), sum(marks), sum(minutes)]
    assert numbers(paper.table.select("tr")[-1]) == [sum(marks), sum(minutes)]
    for worth, section in zip(marks, key.select("section")[1:], strict=True):
        assert sum(int(cell.text) for cell in section.select("table")[-1].select("td:last-child")) == worth
    assert "Marking scheme" not in paper.text
    assert not [strong for section in paper.select("section")[1:] for strong in section.select("strong")]  # answers


@pytest.mark.parametrize(("exam", "weeks"), [(MIDTERM, 6), (FINAL, 12)], ids=["midterm", "final"])
def test_an_exam_asks_about_every_week(exam, weeks):
    assert {COURSE.week_of(topic.page) for topic in exam.topics} == {*range(1, weeks + 1)}


@pytest.mark.parametrize(("weeks", "checksum"), [(12, 714120052), (10, 977961295)])
def test_a_seed_gives_the_papers_and_keys_that_it_gave_in_the_last_release(weeks, checksum):
    text = "".join(exam.paper() + exam.key() for exam in exams(7, course_of(Edition()).until(weeks)))
    assert crc32(re.sub(r"version [\d.]+", "", text).encode()) == checksum


def test_a_short_courses_final_is_not_filled_up_with_the_midterms_questions(tmp_path):
    weeks = ["background", "consistency/timestamps", "consistency/voting", "fault_tolerance/failover"]
    course = course_file(tmp_path, *weeks, "transactions/two_phase_commit", "caching/coherence")
    midterm, final = exams(7, course_of(Edition(course)))
    repeated = [topic for topic in final.topics if topic in midterm.topics]
    assert len(repeated) < len(midterm.topics)


def test_the_seed_fixes_the_papers():
    assert exams(7, COURSE) == [MIDTERM, FINAL]
    assert exams(8, COURSE)[1].paper() != FINAL.paper()


def test_no_question_repeats_the_homework_or_the_other_exam():
    for seed in range(20):  # The question on availability has only 19 forms.
        asked = [
            (topic.sheet, question.text)
            for exam in exams(seed, COURSE.until(10))
            for topic, question in zip(exam.topics, exam.questions, strict=True)
        ]
        assert len({*asked}) == len(asked)
        assert not {*asked} & {(chapter, one.text) for chapter in dict(asked) for one in questions(chapter, seed)}


def test_a_line_cannot_break_inside_a_vector_or_before_a_unit():
    page = page_of("# Exam\n\nD is (0, 1, 2) after 1 ms, and after 2, 3 or 4 messages.")
    assert page.p.text.replace("\xa0", "~") == "D is (0,~1,~2) after 1~ms, and after 2, 3 or 4 messages."


def test_a_minus_sign_is_not_printed_as_a_hyphen():
    page = page_of("# Exam\n\nA round-trip on a 6-bit ring takes t - 3 = **-4**, or -5.")
    assert page.p.text.replace("\N{MINUS SIGN}", "_") == "A round-trip on a 6-bit ring takes t _ 3 = _4, or _5."


def test_a_part_of_several_lines_has_its_letter_once():
    page = page_of("# Key\n\n- (a) x\n- (a) y\n- (b) z\n\n## Next\n\n- (b) w")
    assert [item.text.strip() for item in page.select("li")] == ["(a) x", "y", "(b) z", "(b) w"]


@pytest.mark.browser
def test_a_page_is_printed_to_a_pdf(tmp_path):
    (tmp_path / "final.html").write_text(as_page(FINAL.paper()), "utf-8")
    with ThreadPoolExecutor(1) as thread:  # Another test's browser may be using this thread's event loop.
        assert thread.submit(print_pages, tmp_path).result()
    assert len(re.findall(rb"/Type /Page\b", (tmp_path / "final.pdf").read_bytes())) in range(4, 9)


@pytest.fixture
def run(monkeypatch):
    """Return a function that runs the command for one chapter and a small autograder, and returns a key."""

    def pack(name, folder, steps=()):
        folder.mkdir()
        (folder / "grade.py").write_text(name, "utf-8")

    def run(folder, *options):
        monkeypatch.setattr("sys.argv", ["teach", "--folder", str(folder), *options])
        teach.main()
        return (folder / "answers/background.md").read_text("utf-8")

    write_sheets = teach._write_sheets
    monkeypatch.setattr(
        teach, "_write_sheets", lambda page, *rest: page.path.stem == "background" and write_sheets(page, *rest)
    )
    monkeypatch.setattr(teach, "pack", pack)
    monkeypatch.setattr(teach, "print_pages", lambda folder: False)
    return run


def test_a_new_folder_gets_a_secret_seed_that_reproduces_its_keys(run, tmp_path):
    key = run(tmp_path / "a")
    assert run(tmp_path / "a") == key != run(tmp_path / "b")
    assert run(tmp_path / "c", "--seed", (tmp_path / "a/seed.txt").read_text("utf-8")) == key
    names = {path.name for path in (tmp_path / "a/exams").iterdir()}
    assert names == {"midterm.html", "midterm_key.html", "final.html", "final_key.html"}


def test_another_seed_does_not_replace_a_folders_keys(run, tmp_path, capsys):
    key = run(tmp_path, "--seed", "0")
    with pytest.raises(SystemExit, match="2"):
        run(tmp_path, "--seed", "1")
    assert "another --folder" in capsys.readouterr().err
    assert run(tmp_path) == key


def exam_files(folder):
    return {path.name: path.read_bytes() for path in (folder / "exams").iterdir()}


@pytest.mark.parametrize("seed", [None, "1"], ids=["moved", "edited"])
def test_a_folder_whose_seed_is_gone_keeps_its_keys(run, tmp_path, capsys, seed):
    key = run(tmp_path, "--seed", "0")
    (tmp_path / "seed.txt").unlink()
    if seed:
        (tmp_path / "seed.txt").write_text(seed, "utf-8")
    with pytest.raises(SystemExit, match="2"):
        run(tmp_path)
    assert "Restore it" in capsys.readouterr().err
    assert (tmp_path / "answers/background.md").read_text("utf-8") == key


def test_a_rerun_restores_the_key_of_a_ten_week_final_and_never_lengthens_it(run, tmp_path, capsys):
    run(tmp_path, "--weeks", "10")
    before = exam_files(tmp_path)
    (tmp_path / "exams/final_key.html").unlink()
    run(tmp_path)
    assert exam_files(tmp_path) == before
    run(tmp_path, "--weeks", "12")
    assert exam_files(tmp_path) == before
    assert "For a new final, choose another --folder" in capsys.readouterr().out


def test_a_change_of_edition_replaces_no_exam(run, tmp_path, capsys):
    folder = tmp_path / "course"
    run(folder, "--toc", str(course_file(tmp_path, "background", "consistency/voting", "consistency/consensus")))
    before = exam_files(folder)
    run(folder)
    assert exam_files(folder).items() >= before.items()
    assert "For a new final, choose another --folder" in capsys.readouterr().out


def test_a_course_that_is_too_short_for_a_paper_gets_its_homework_and_the_remedy(run, tmp_path, capsys, monkeypatch):
    monkeypatch.setenv("TOC", str(course_file(tmp_path, "background", "tools")))
    assert run(tmp_path / "course")
    assert not (tmp_path / "course/exams").exists()
    said = capsys.readouterr().out
    assert re.search("no midterm.*`midterm_after_week`.*\n.*no final.*Add chapters.*consistency/timestamps", said)


def test_the_exams_of_an_earlier_release_stay_as_they_are(run, tmp_path, monkeypatch):
    with monkeypatch.context() as earlier:
        earlier.setattr("book.question_bank.topics.TOPICS", [topic for topic in TOPICS if topic.title != "Failover"])
        earlier.setattr(teach, "print_pages", lambda folder: (folder / "final.pdf").write_bytes(b"%PDF"))
        run(tmp_path)
    before = exam_files(tmp_path)
    run(tmp_path)
    assert exam_files(tmp_path) == before


@pytest.mark.skipif(os.name == "nt", reason="needs Unix permissions")
def test_the_seed_and_the_keys_are_private_in_a_folder_that_is_not(run, tmp_path):
    secrets = [tmp_path / name for name in ("seed.txt", ".written_by_teach.json", "answers", "questions", "exams")]
    tmp_path.chmod(0o755)
    for _ in range(2):
        run(tmp_path)
        assert [path.name for path in secrets if path.stat().st_mode & 0o077] == []
        for path in secrets:  # as after copying the folder from another machine
            path.chmod(0o755)


def test_the_teachers_own_file_stays_beside_an_autograder_but_out_of_its_archive(tmp_path, monkeypatch):
    (tmp_path / "job_1").mkdir()
    (tmp_path / "job_1/grades.csv").write_text("ann,75", "utf-8")
    monkeypatch.setattr("sys.argv", ["teach", "--folder", str(tmp_path), "--project", "job", "--steps", "1"])
    teach.main()
    assert (tmp_path / "job_1/grades.csv").read_text("utf-8") == "ann,75"
    with ZipFile(tmp_path / "job_1.zip") as archive:
        assert {"grade.py", "grades.csv"}.intersection(archive.namelist()) == {"grade.py"}


def write(folder, **files):
    (folder / "keys").mkdir(parents=True, exist_ok=True)
    for name, text in files.items():
        (folder / "keys" / name).write_text(text, "utf-8")
    return folder


def read(folder):
    return {path.name: path.read_text("utf-8") for path in (folder / "keys").iterdir()}


@pytest.mark.skipif(os.name == "nt", reason="needs Unix permissions")
def test_other_users_of_the_machine_cannot_read_a_new_folder(tmp_path):
    update(tmp_path / "course", write(tmp_path / "draft", final="secret"))
    assert (tmp_path / "course").stat().st_mode & 0o077 == 0


def test_an_update_replaces_or_deletes_only_its_own_unchanged_files(tmp_path):
    folder = tmp_path / "course"
    update(folder, write(tmp_path / "first", plain="1", edited="1", retired="1", retired_but_edited="1"))
    write(folder, edited="mine", retired_but_edited="mine", own="mine")
    update(folder, write(tmp_path / "second", plain="2", edited="1"))
    assert read(folder) == {"plain": "2", "edited": "mine", "retired_but_edited": "mine", "own": "mine"}


@pytest.mark.parametrize("is_first_run", [True, False])
@pytest.mark.parametrize("renames", range(3))
def test_an_interrupted_update_is_finished_by_the_next(tmp_path, monkeypatch, is_first_run, renames):
    def draft(text):  # Like a PDF, these files differ in every run.
        write(tmp_path / "draft", a=text, b=text).joinpath("seed.txt").write_text("7\n", "utf-8")
        return tmp_path / "draft"

    def interrupt(*_):
        raise KeyboardInterrupt

    folder, steps = tmp_path / "course", iter([Path.replace] * renames + [interrupt])
    if not is_first_run:
        update(folder, draft("1"))
    with monkeypatch.context() as patch:
        patch.setattr(Path, "replace", lambda *paths: next(steps)(*paths))
        with pytest.raises(KeyboardInterrupt):
            update(folder, draft("2"))
    assert (folder / "seed.txt").exists() or not [*folder.iterdir()]
    update(folder, draft("3"))
    assert read(folder) == {"a": "3", "b": "3"}


def test_an_update_that_would_replace_the_teachers_work_names_it_all_and_changes_nothing(tmp_path):
    folder = tmp_path / "course"
    update(folder, write(tmp_path / "first", a_plain="1", edited="1"))
    before = read(write(folder, edited="mine", own="mine"))
    with pytest.raises(FileExistsError, match=r"edited\n.*own$"):
        update(folder, write(tmp_path / "second", a_plain="2", edited="2", own="2"))
    assert read(folder) == before
