"""A store that never lies, in steps: what clients see, who leads, and that everybody is served."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from pathlib import Path

from distlib.project.grader.cluster_state import Moment, reign, settle, talk, wait
from distlib.project.grader.scenarios import (
    ANYBODY,
    CUSTOMERS,
    TIMES,
    Reign,
    calm,
    cluster,
    histories,
    one_leads,
    require,
    require_served,
    story,
)
from distlib.project.grader.scoring import Check, Failed, Project
from distlib.project.grader.student_process import Student
from distlib.project.hints.raft import explain_waiting
from distlib.project.messages import AppendEntries
from distlib.project.shards import comes_late, crosses, keeps_serving, moves, outlives, swaps

# Steps 1 and 2: one server.

ALONE = {
    "a": (("append", "x", "a"), ("append", "y", "b"), ("append", "x", "c")),
    "b": (("append", "x", "d"), ("read", "x")),
    "c": (("write", "x", "e"), ("read", "y")),
}


def answers(student: Student, faults: int = 1, crashes: bool = False) -> Iterator[Moment]:
    """One server is asked by three, and messages are lost, or come again."""
    begin = Moment(cluster(student, "abc", 1, ALONE), faults, crashes)
    for moment in histories(begin, [Reign("1", "W WW WWW", falls=False), Reign("1", "- W", falls=crashes)]):
        require_served(moment)
        yield moment


# Step 3: one leads.


def stays(student: Student) -> Iterator[Moment]:
    """Nothing goes wrong, or one is dead: then one leads, and goes on to lead."""
    for count in (3, 5):
        begin = Moment(cluster(student, count=count))
        for dead in (None, "s1"):
            after = settle(begin, dead)
            if len(after.leaders()) > 1:
                hint = "A leader sends AppendEntries after each `heartbeat`, and whoever gets one waits anew."
                raise Failed(f"Nothing goes wrong, and yet nobody leads for long. {hint}", after.play().trace)
            require_leader(begin, dead, after)
            yield after


def require_leader(moment: Moment, dead: str | None, after: Moment) -> None:
    """Raise if nobody leads in the end, or only one who has been replaced."""
    if max(after.leaders(), default=(0, "")) < max(moment.leaders(), default=(1, "")):
        idle = [name for name in moment.nodes if name != dead and not after.timers[name]]
        short = after.play(after.choices()[: len(moment.choices()) + 12]).trace
        raise Failed(explain_waiting(after.play().trace, "", idle), short)


def elects_one(student: Student) -> Iterator[Moment]:
    """No term has two leaders, whoever hears whom, and whatever happens to a message."""
    yield from histories(Moment(cluster(student), 1), [Reign("1 12 32 3", "-")] * 3, one_leads)
    groups = [Reign("12 123", "-"), Reign("34 345 453", "-")]
    yield from histories(Moment(cluster(student, count=5)), groups * 2, one_leads)
    begin = Moment(cluster(student, count=5), 1, crashes=False)
    yield from histories(begin, [calm("12", "-"), calm("345", "-")], one_leads)


def replaces(student: Student) -> Iterator[Moment]:
    """Whoever has led and dies is replaced."""
    for moment in histories(Moment(cluster(student)), [Reign("12", "-"), Reign(ANYBODY, "-")], one_leads):
        for dead in (None, *moment.nodes):
            require_leader(moment, dead, settle(moment, dead))
        yield moment


# Step 4: what clients are told is in the logs of a majority.


def serves(student: Student) -> Iterator[Moment]:
    begin = Moment(cluster(student, "abr"))
    for moment in histories(begin, [Reign("12", "w W"), Reign(ANYBODY, "w W", falls=False)]):
        require_served(moment)
        yield moment


def rivals(student: Student) -> Iterator[Moment]:
    yield from histories(Moment(cluster(student, "abcd")), [Reign("12"), Reign(), Reign(), Reign(falls=False)])
    # s1 has as many entries as s2, and others.
    yield from story(Moment(cluster(student, "abcdr")), "123 -, 12 ww, 23 W, 21 W, 13 R")
    *_, begin = story(Moment(cluster(student, "abcr"), crashes=False), "123 Ww!")
    begin.faults = 2  # nobody hears that s3 leads; then s1 commits what it had, with its first entry, and crashes
    for moment in story(begin, "32 w!"):
        moment.faults = 0
        yield from story(moment, "12 -!, 31 R")


def anybody(student: Student) -> Iterator[Moment]:
    last = Reign(ANYBODY, "W r R", late=True, falls=False)
    return histories(Moment(cluster(student, "abcr")), [Reign("12", falls=False), Reign(ANYBODY), last])


def messages(student: Student) -> Iterator[Moment]:
    return histories(Moment(cluster(student, "abcd"), 1), [Reign("12", "W WW"), Reign("12 32", "W", falls=False)])


def five(student: Student) -> Iterator[Moment]:
    """The same with five servers: two are no majority, and what one had confirmed may be replaced."""
    groups = "123 345 453"
    begin = Moment(cluster(student, "abcdr", 5))
    yield from histories(begin, [Reign("123"), Reign(groups), Reign(groups, "W", falls=False)])
    for told in AMONG_FIVE:
        yield from story(begin, told)
    begin.faults, begin.crashes = 1, False
    yield from story(begin, "123 hh, 345 W, 312 -, 145 h, 325 R")
    yield from story(begin, "123 w, 423 -, 425 W, 153 R")  # an old leader is heard by one who has never heard of it


AMONG_FIVE = (
    "123 w, 234 -, 245 W, 15 -, 315 R",  # s5 follows s2, and hears of the old s1 again
    "123 hhh, 345 -, 312 -, 145 h, 523 R",  # s2 no longer has what it had confirmed to s1
    "123 h, 345 W, 423 -, 234 R",  # s2 has had an entry that was never committed
)


def waits(student: Student) -> Iterator[Moment]:
    """A message is lost, comes late, or is the last before a crash, and then whoever led dies."""
    begin = Moment(cluster(student, "ab"), 1)
    for moment in histories(begin, [Reign("12", "W", falls=False), Reign("21", "-", falls=False)]):
        require_served(moment)
        yield moment


# Step 5: the log is cut short.


def stays_small(student: Student) -> Iterator[Moment]:
    """After thirty requests, what is on the disks is as long as after ten."""
    writes = tuple(("write", "x", letter) for letter in "abcdefghijklmnopqrstuvwxyzabcd")
    sizes = []
    for count in (10, 30):
        after = settle(Moment(cluster(student, "a", customers={"a": writes[:count]}, more=(*TIMES, 3))), seconds=9.0)
        require(after)
        if not after.is_served():
            raise Failed(explain_waiting(after.play().trace, "a", []), after.play().trace)
        sizes.append(max(saved.look("size") for saved in after.saved.values() if saved))
        yield after
    if sizes[1] > 1.5 * sizes[0]:
        raise Failed(
            "Somebody writes to one key again and again, and what the servers save grows with each request. Keep at "
            "most `longest` committed entries: save what the others came to, with the last answer to each client."
        )


def cuts(student: Student) -> Iterator[Moment]:
    """Whoever was away gets what the others have cut off."""
    begin = Moment(cluster(student, "abcr", more=(*TIMES, 0)))
    for moment in histories(begin, [Reign("12", "W WW"), Reign(ANYBODY, "w W", falls=False)]):
        require_served(moment)
        yield moment
    *_, begin = story(begin, "12 W")
    begin.faults = 1  # and whoever gets it may crash
    for moment in story(begin, "13 -"):
        require_served(moment)
        yield moment


def cuts_late(student: Student) -> Iterator[Moment]:
    """Messages are lost, or come late, or before a crash."""
    begin = Moment(cluster(student, "abcdr", more=(*TIMES, 0)), 1)
    yield from histories(begin, [Reign("12", "W WW"), Reign("13 32", "W", falls=False), Reign("32", "R", falls=False)])
    begin.faults = 0
    yield from cuts_behind(begin)
    begin = Moment(cluster(student, "abr", more=(*TIMES, 1)))  # whoever was away has some of the log already
    yield from story(begin, "123 -, 12 W, 13 -, 12 W, 32 R")
    for before, late in COMES_LATE:
        *_, begin = story(Moment(cluster(student, "abcdr", more=(*TIMES, 0)), crashes=False), before)
        begin.faults = 1
        yield from story(begin, late)


COMES_LATE = (
    ("123 -, 12 W, 13 WW", "13 W, 23 R"),  # what was cut off comes once more, long after
    ("123 -, 12 W, 13 w, 23 W", "13 -"),  # and from a leader who has been replaced
    ("123 -, 12 ww, 23 W", "21 W, 13 R"),  # whoever gets nothing has as many entries, and others
)


def cuts_behind(moment: Moment) -> Iterator[Moment]:
    """Somebody gets what was cut off, and has more than that, which he has confirmed."""
    (moment,) = reign(moment, "s1", ["s2", "s3"], False, (), False)
    (moment,) = reign(moment, "s1", (), True, [("a", ()), ("b", ())], False)
    sent = [each for each in moment.sent if isinstance(each[2], AppendEntries) and each[2].entries]
    first = [each for each in sent if each[1] == "s2" and each[2].entries[-1].client == "a"]
    both = [each for each in sent if each[1] == "s3" and each[2].entries[-1].client == "b"]
    if first and both:
        moment.fresh = first[:1]
        (moment,) = talk(moment, {"s1", "s2", "a"})  # so a is served
        moment.deliver(both[0])
        confirmed, moment.fresh = moment.fresh, []
        (moment,) = wait(moment, "s1", {"s1", "s3"}, 1)
        moment.fresh = confirmed
        (moment,) = talk(moment, {"s1", "s3", "b"})  # so b is served
        moment.fresh.clear()
        yield from histories(moment, [calm("23 32", "R")])


# Step 6: reads do without the log.


def reads_save_nothing(student: Student) -> Iterator[Moment]:
    """While clients only read, no disk is written to, and all are answered."""
    readers = {"a": (("append", "x", "a"), *[("read", "x")] * 20), "r": (("read", "x"),) * 20}
    early = settle(Moment(cluster(student, "ar", customers=readers)), seconds=1.5)
    yield early
    late = settle(early, seconds=9.0)
    require(late)
    if late.is_served() and early.saved != late.saved:
        raise Failed(
            "Somebody only reads, and the servers save something for it. A read needs no entry: the leader asks a "
            "majority whether it still leads, with a message of your own, and then answers from what is committed."
        )
    if not late.is_served():
        raise Failed(
            "Two clients read, nothing goes wrong, and one of them waits for ever. Ask a majority for each read, also "
            "while another one is answered, and forget a read once it has its answer.",
            early.play(late.choices()[:60]).trace,
        )
    yield late


def reads_truly(student: Student) -> Iterator[Moment]:
    """Nobody reads what is over, though messages are lost or come late."""
    begin = Moment(cluster(student, "abrs"), 1)
    yield from histories(
        begin, [Reign("12", "W WR"), Reign("23 21", "W", falls=False), Reign("12 32", "R", True, False)]
    )
    # What was said to somebody's first read comes late, to his second.
    begin = Moment(cluster(student, "abr", customers=CUSTOMERS | {"r": (("read", "x"),) * 2}))
    *_, begin = histories(begin, [calm("123", "WR"), calm("23", "W")])
    begin.faults, begin.crashes = 1, False
    yield from histories(begin, [Reign("12", "r", late=True, falls=False)])


PROJECT = Project("distlib.project.messages", Path(__file__).with_name("skeleton.py"), {
    "A store that answers once": (
        Check("each answer is true, whatever is lost or comes twice, and all are answered", 10, answers),
    ),
    "It survives a crash": (
        Check("it knows what it had told, and serves again", 10, partial(answers, crashes=True)),
    ),
    "A leader is elected": (
        Check("one leads, and goes on to lead", 5, stays),
        Check("no term has two leaders", 10, elects_one),
        Check("whoever dies is replaced", 5, replaces),
    ),
    "A log is replicated": (
        Check("a majority is enough to be served", 10, serves),
        Check("also after a message was lost, or somebody crashed", 5, waits),
        Check("nobody is lied to, though two leaders take turns", 5, rivals),
        Check("nor whoever leads, and whoever is asked", 5, anybody),
        Check("nor if any message is lost, comes late, or comes before a crash", 5, messages),
        Check("nor by five servers", 5, five),
    ),
    "The log is cut short": (
        Check("what is saved does not grow", 5, stays_small),
        Check("whoever was away gets what was cut off", 5, cuts),
        Check("nobody is lied to, whatever happens to a message", 5, cuts_late),
    ),
    "Reads do without the log": (
        Check("a read saves nothing", 5, reads_save_nothing),
        Check("nobody reads what is over", 5, reads_truly),
    ),
    "Shards that move": (
        Check("nothing is lost, done twice or served in two places", 10, moves),
        Check("nor if what is late comes after the next move", 5, comes_late),
        Check("nor if leaders change meanwhile", 5, keeps_serving),
    ),
    "Transactions": (
        Check("two keys are exchanged at one instant, whatever happens", 10, swaps),
        Check("also if others want them at the same time", 5, crosses),
        Check("and whoever leads may die", 5, outlives),
    ),
})  # fmt: skip
