"""The answer to a failed check says what went wrong and where the edit mattered, and draws a run."""

import re
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from html import unescape

import pytest
from jupyter_client.manager import start_new_kernel

from book.translation import Words, for_answers, in_an_answer, in_html
from distlib import claim, explore, simulate, stress
from distlib._cells import hooks
from distlib._cells.answer import CARRY_ON, differences, teller, time_limit
from distlib._cells.answer.check import Check
from distlib._cells.answer.sentences import _changes, _effect, _value
from distlib.mathematics.latency import Constant
from distlib.node import Complete, Map, Node, ReadClock, Save, Send, SetTimer, message
from distlib.runtimes.faults import Crash, Link, Network
from distlib.runtimes.trace import Kind
from tests.repository import ROOT
from tests.test_listing import CARELESS, IMPORTS
from tools.translation.catalogue import read

# The alarm may ring in Hypothesis's callback of the garbage collector, where Python ignores it. It then rings again.
pytestmark = pytest.mark.filterwarnings("ignore::pytest.PytestUnraisableExceptionWarning")

Take, Ticket = message("Take"), message("Ticket", "number")


@dataclass(frozen=True)
class Counter(Node):
    last: int = 0

    def on_start(self, saved):
        return replace(self, last=saved or 0), ()

    def on_take(self, customer):
        return replace(self, last=self.last + 1), (Save(self.last + 1), Send(customer, Ticket(self.last + 1)))

    def on_timer(self, name):
        return self.on_take("a")


@dataclass(frozen=True)
class Customer(Node):
    number: int = 0

    def on_start(self, saved):
        return self, (Send("counter", Take()),)

    def on_ticket(self, counter, number):
        return replace(self, number=self.number or number), ()


BOOK = Counter.on_take
SHOP = {"counter": Counter(), "a": Customer(), "b": Customer()}
SAFE = {"one each": lambda world: not world.nodes["a"].number == world.nodes["b"].number > 0}
SERVED = {"served": lambda world: all(each.number for each in world.of(Customer))}
NOTEBOOK = {"what_went_wrong": {"one each": lambda run: f"a and b both have number {run.world.nodes['a'].number}."}}


def never_counts(self, customer):
    return self, BOOK(self, customer)[1]


def never_saves(self, customer):
    return BOOK(self, customer)[0], BOOK(self, customer)[1][1:]


def sends_first(self, customer):
    return BOOK(self, customer)[0], BOOK(self, customer)[1][::-1]


def never_answers(self, customer):
    return BOOK(self, customer)[0], BOOK(self, customer)[1][:1]


def never_rests(self, customer):
    return BOOK(self, customer)[0], (*BOOK(self, customer)[1], SetTimer("again", 1))


def never_returns(self, customer):
    while self.last:
        pass
    return BOOK(self, customer)


@contextmanager
def in_force(handler):
    before, Counter.on_take = Counter.on_take, handler
    try:
        yield
    finally:
        Counter.on_take = before


def answer_to(edit, cell, *, is_limited=False, notebook=NOTEBOOK, edited=None):
    """Run a cell with an edit of `Counter.on_take`, and return its answer."""
    check = Check(notebook, edited or {"Counter.on_take": "cell"}, lambda: in_force(BOOK))
    with in_force(edit):
        try:
            with (
                hooks.ALARM.replaced_by(lambda seconds: time_limit._alarm(seconds / 50)),
                check.watching(is_limited=is_limited),
            ):
                cell()
        except (AssertionError, OverflowError, ValueError, time_limit.OutOfTime) as error:
            return check.explain(error)
    return check.answer


def searched(**options):
    return lambda: claim("it works", checked=explore(SHOP, messages="multiset", **options))


def simulated(seconds, delay=0.002):
    network = Network(Link(Constant(delay)))
    return lambda: claim("it works", simulated=not simulate(SHOP, seed=1, network=network, until_seconds=seconds).trace)


def test_an_answer_has_the_values_then_the_steps_that_differ_then_the_picture():
    answer = answer_to(never_counts, searched(always=SAFE))
    assert answer.verdict == ["a and b both have number 1.", '"one each" fails after 4 steps.']
    assert answer.steps[0][1:] == ["Your code leaves `last` as `0`.", "The book's code sets `last` to `1`."]
    parts = "both have number 1", "Where your edit mattered", "has the mark 1", "<details>", "ended in this state"
    assert sorted(parts, key=answer.html.index) == [*parts]
    assert "marked as the failure" in answer.picture


@pytest.mark.parametrize(
    ("edit", "told"),
    [
        (never_saves, "The book's code saves to disk. Your code doesn't. At step 3, counter crashes"),
        (sends_first, "then saves to disk. The book's code saves to disk, then sends"),
    ],
)
def test_a_save_is_mentioned_only_where_a_crash_makes_it_matter(edit, told):
    answer = answer_to(edit, searched(always=SAFE, crashes={"counter": 1}, stop_at_violation=True))
    assert told in repr(answer)
    assert len(answer.steps) == 1


@pytest.mark.parametrize(("edit", "blames"), [(sends_first, 0), (never_saves, 2)])
def test_a_crash_is_blamed_only_for_a_save_that_it_lost(edit, blames):
    def cell():
        claim("it works", simulated=not simulate(SHOP, seed=1, faults=[Crash("counter", at_seconds=1)]).trace)

    answer = answer_to(edit, cell)
    assert (len(answer.steps), repr(answer).count("counter crashes")) == (2, blames)


@pytest.mark.parametrize(("limit", "count"), [(1000, "in 9 other"), (12, "in at least 2 other")])
def test_a_count_that_stopped_at_a_limit_says_at_least(monkeypatch, limit, count):
    monkeypatch.setattr(differences, "MOST_INPUTS", limit)
    assert count in repr(answer_to(never_rests, simulated(10.5)))


def test_a_field_is_not_called_unchanged_if_the_clocks_handler_may_still_set_it(monkeypatch):
    monkeypatch.setattr(Counter, "on_clock", lambda self, name, seconds: BOOK(self, name))
    answer = answer_to(lambda self, customer: (self, (ReadClock(customer),)), simulated(1))
    assert answer.steps[0][1] == "Your code reads its clock."


@pytest.mark.parametrize("cell", [searched(always=SAFE), simulated(1)], ids=["search", "simulation"])
def test_a_later_error_shows_where_the_edit_mattered(monkeypatch, cell):
    monkeypatch.setattr(Customer, "on_ticket", lambda self, counter, number: (self, ()) if int(number) else None)
    answer = answer_to(lambda self, customer: (self, (Send(customer, Ticket("one")),)), cell)
    assert "ValueError" in answer.error
    assert "sends “ticket” `(number=one)`" in answer.steps[0][1]


def test_a_goal_that_needs_a_crashed_node_says_that_it_stays_down():
    answer = answer_to(BOOK, searched(eventually_possible=SERVED, crashes={"counter": 1}))
    assert answer.verdict[-1] == "In this run, counter stays down."


def test_values_that_differ_never_look_the_same_and_each_line_of_a_text_is_quoted():
    near, one = Send("a", Ticket(1 + 1e-9)), Send("a", Ticket(1.0))
    assert _effect(near, [near], [one]) == "sends “ticket” `(number=1.000000001)` to a"
    assert _value("line 1\nline 2") == "“line 1”, “line 2”"


def test_an_endless_run_names_the_message_that_it_repeats():
    def cell():
        simulate(SHOP, seed=1, max_events=2_000_000)

    answer = answer_to(lambda self, customer: (self, (Send("counter", Take()),)), cell, is_limited=True)
    assert answer.verdict[-1] == "counter sends “take” to itself again and again."


@pytest.mark.parametrize("kind", ["sometimes", "eventually", "eventually_possible"])
def test_every_kind_of_missed_goal_gets_a_run_in_which_the_edit_matters(kind):
    answer = answer_to(never_answers, searched(**{kind: SERVED}))
    assert answer.mark == "✗"
    assert re.search(r"The book's code sends “ticket” `\(number=1\)` to [ab]\. Your code doesn't\.", repr(answer))
    assert "<svg" in answer.picture


@pytest.mark.parametrize(
    "cell",
    [
        lambda: claim("it works", simulated=stress(SHOP, always=SAFE, runs=5)),
        lambda: claim("b's number", predicted=2, simulated=simulate(SHOP, seed=1).nodes["b"].number),
        lambda: simulate(SHOP, seed=1, always=SAFE),
    ],
    ids=["stress", "a number", "an invariant"],
)
def test_a_failed_simulation_is_explained_like_a_search(cell):
    answer = answer_to(never_counts, cell)
    assert "Your code leaves `last` as `0`." in repr(answer)
    assert "<svg" in answer.picture
    assert "ticket 1" in answer.details
    assert "  b: receive ticket 1 from " in answer.details


@pytest.mark.parametrize(("delay", "time", "unit"), [(0.002, "At 2 ms", ">ms<"), (19.5, "At 19.5 s", ">s<")])
def test_a_step_has_its_time_in_the_unit_of_the_axis(delay, time, unit):
    answer = answer_to(never_counts, simulated(100, delay))
    assert answer.steps[0][0].startswith(f"{time}, counter receives")
    assert unit in answer.picture


def test_a_long_picture_keeps_the_event_that_the_headline_names_and_has_the_chapters_labels():
    def counts_on(self, customer):
        node, effects = BOOK(self, customer)
        return node, (*effects, SetTimer("again", 0.5))

    def fortieth(run):
        (send,) = run.of(Kind.SEND, where=lambda event: event.value == Ticket(40))
        return "a gets a fortieth ticket.", "One each keeps the queue fair.", send

    def lane_label(node):
        return "past 40" if getattr(node, "last", 0) >= 40 else ""

    notebook = {"what_went_wrong": {"it works": fortieth}, "lane_label": lane_label}
    answer = answer_to(counts_on, simulated(60), notebook=notebook)
    assert answer.verdict[:2] == ["a gets a fortieth ticket.", "One each keeps the queue fair."]
    parts = "part of the run is left out", "a receives “ticket 40”", "marked as the failure", "the state “past 40”"
    assert [part for part in parts if part not in answer.picture] == []


def test_a_repeated_message_has_its_own_arrow_at_a_step_that_the_text_describes():
    def nags(self, customer):
        return self, (Send("a", Ticket(1)), SetTimer("again", 0.5))

    def cell():
        run = simulate({"counter": Counter(), "a": Customer()}, seed=1, until_seconds=4.2)
        claim("it works", simulated=run.ended == "quiet")

    last_step = re.search(r"has the mark 2.*", answer_to(nags, cell).picture, re.DOTALL)[0]
    assert "a receives “ticket 1”" in last_step


def test_a_duplicate_is_called_one():
    def skips_a_number(self, customer):
        return BOOK(replace(self, last=2 * self.last), customer)

    def cell():
        always = {"no gap": lambda world: world.nodes["counter"].last < 3}
        claim(
            "it works", checked=explore({"counter": Counter(), "a": Customer()}, always=always, stop_at_violation=True)
        )

    assert "This message is a duplicate." in answer_to(skips_a_number, cell).steps[0]


def test_a_search_ignores_how_long_a_timer_takes():
    def book(self, customer):
        return never_counts(self, customer)[0], (Send(customer, Ticket(1)), SetTimer("again", 1))

    def slower(self, customer):
        return self, (Send(customer, Ticket(1)), SetTimer("again", 2))

    check = Check(NOTEBOOK, {"Counter.on_take": "cell"}, lambda: in_force(book))
    with in_force(slower), check.watching(is_limited=False):
        searched(always=SAFE, timers=0)()
    assert check.answer.steps == []


def test_a_missing_key_and_a_result_of_none_are_called_what_they_are():
    full, empty = Map({"s2": 1}), Map()
    assert [*_changes("match", full, empty, full)] == ["removes `match[s2]`"]
    assert [*_changes("match", empty, empty, full)] == ["leaves `match[s2]` unset"]
    assert _effect(Complete(None), [Complete(None)], [Complete(1)]).endswith("the result `None`")


def test_an_answer_shows_what_the_drawn_run_prints_and_nothing_else(capsys):
    def talks(self, customer):
        print("serving", customer)
        return never_counts(self, customer)

    answer = answer_to(talks, searched(always=SAFE), is_limited=True)
    assert sorted(text for _, text in answer.prints) == ["serving a", "serving b"]
    assert all(step.endswith(f"from {text[-1]}.") for step, text in answer.prints)
    assert capsys.readouterr().out == ""


@pytest.mark.parametrize(
    ("edit", "cell"),
    [
        (never_rests, searched(always=SAFE, max_states=2_000_000)),
        (never_rests, searched(eventually={"never": lambda world: False}, max_states=2_000_000)),
        (never_rests, lambda: simulate(SHOP, seed=1, max_events=2_000_000)),
    ],
    ids=["states", "liveness", "simulation"],
)
def test_an_endless_check_is_stopped_and_shows_the_run_so_far(edit, cell):
    answer = answer_to(edit, cell, is_limited=True)
    assert (answer.mark, answer.verdict[0][:21]) == ("?", "The check was stopped")
    assert "<svg" in answer.picture


@pytest.mark.parametrize("cell", [searched(always=SAFE), lambda: simulate(SHOP, seed=1)], ids=["search", "simulation"])
def test_an_effect_that_the_runtime_rejects_shows_the_line_that_returned_it(cell):
    def on_take(self, customer):
        if self.last:
            return self, (Save(1), Send("nobody", Ticket(1)))
        return replace(self, last=1), (Send(customer, Ticket(1)),)

    answer = answer_to(on_take, cell, edited={"on_take": __file__})
    assert re.match(r'Line \d+: return self, \(Save\(1\), Send\("nobody".*\nValueError', answer.error)


def test_a_drawing_that_fails_leaves_the_rest_of_the_answer(monkeypatch):
    monkeypatch.setattr(teller, "of_marked_run", lambda *arguments: None)
    answer = answer_to(never_counts, searched(always=SAFE))
    assert (answer.verdict[0], answer.picture) == ("a and b both have number 1.", "")


def test_an_error_that_names_no_effect_shows_the_line_of_the_check():
    def cell():
        explore(SHOP, crashes=-1)

    assert answer_to(BOOK, cell, notebook=globals()).error.startswith("explore(SHOP, crashes=-1)\nValueError")


def test_a_timer_has_the_same_name_in_the_picture_as_in_the_text():
    def on_take(self, customer):
        return BOOK(self, customer)[0], (SetTimer(("serve", customer), 1),) if self.last < 2 else ()

    picture = answer_to(on_take, searched(always={"few": lambda world: world.nodes["counter"].last < 3})).picture
    assert re.search(">serve [ab]<", picture)
    assert "('serve'" not in unescape(picture)


def test_a_name_can_be_translated_in_answers_without_changing_the_code():
    table = {"Answer: get": "Answer: 查询"}
    assert (for_answers(Words(table)).say("get"), Words(table).say("get")) == ("查询", None)
    assert for_answers(Words(table | {"get": "读"})).say("get") == "读"


def test_a_final_state_is_translated_lane_by_lane():
    table = {
        "Final state: {states}.": "最终状态：{states}。",
        "disk": "磁盘",
        "count {1}, writes {2}": "计数 {1}，写入 {2} 次",
    }
    words = Words(table | {"write {1}": "写 {1}", "read": "读"})
    said = in_an_answer(words, "Final state: disk count 1, writes 2, ann write 2 and read.")
    assert said == "最终状态：磁盘：计数 1，写入 2 次；ann：写 2、读。"


def test_a_sentence_from_translated_code_gets_the_translations_of_the_names_in_it():
    words = Words({"coordinator": "协调者", "cache": "缓存", "cake": "蛋糕"})
    assert in_an_answer(words, "coordinator 已提交，清单却是 [cake]。") == "协调者已提交，清单却是 [蛋糕]。"
    assert in_an_answer(words, "ann 读了 cache-1 和 `self.cache`。") == "ann 读了 cache-1 和 `self.cache`。"


def test_a_handler_that_never_returns_is_named_with_its_line():
    def on_take(self, customer):
        return never_returns(self, customer)

    answer = answer_to(on_take, searched(always=SAFE), is_limited=True, notebook=globals())
    assert answer.verdict[0] == "The check was stopped, because `never_returns` kept running."
    assert answer.error in ("while self.last:", "pass")
    assert not answer.picture


def test_the_time_limit_strikes_again_if_its_exception_is_swallowed():
    def cell():
        with suppress(time_limit.OutOfTime):
            simulate(SHOP, seed=1, max_events=2_000_000)
        simulate(SHOP, seed=1, max_events=2_000_000)

    assert answer_to(never_rests, cell, is_limited=True).mark == "?"


def test_a_counterexample_that_was_found_before_the_time_ran_out_is_the_answer():
    def endless_and_wrong(self, customer):
        return never_rests(self, customer)[0], (Send(customer, Ticket(self.last // 2 + 1)), SetTimer("again", 1))

    answer = answer_to(
        endless_and_wrong, searched(always=SAFE, sometimes=SERVED, max_states=2_000_000), is_limited=True
    )
    assert answer.verdict[0] == "a and b both have number 1."


def test_a_search_that_reaches_its_limit_gets_no_cross_but_shows_its_longest_run():
    answer = answer_to(never_rests, searched(always=SAFE, max_states=200))
    assert answer.mark == "?"
    assert "Your code sets the timer “again”." in repr(answer)


def test_messages_that_pile_up_without_bound_get_the_run_so_far_instead_of_an_error():
    def resends(self, customer):
        return self, (Send("a", Ticket(1)), SetTimer("again", 1))

    answer = answer_to(resends, searched(always=SAFE))
    assert answer.verdict == ["The search can't finish.", "A node sends the same message again and again."]
    assert "<svg" in answer.picture


@pytest.mark.parametrize("customers", [2, 3])
@pytest.mark.parametrize("seconds", [10.5, 15.5, 20.5, 25.5, 100.5])
def test_a_run_is_drawn_however_many_messages_it_has(customers, seconds):
    shop = {"counter": Counter(), **dict.fromkeys("abc"[:customers], Customer())}

    def chatters(self, customer):
        tickets = [Send(name, Ticket(self.last + place)) for place, name in enumerate("abc"[:customers], 1)]
        return replace(self, last=self.last + 3), (*tickets, SetTimer("again", 1))

    def cell():
        claim("it goes quiet", simulated=simulate(shop, seed=1, until_seconds=seconds).ended == "quiet")

    assert "<svg" in answer_to(chatters, cell).picture


def test_a_later_failure_in_the_same_cell_is_named_too():
    answer = answer_to(never_counts, lambda: (searched(always=SAFE)(), claim("a second claim", checked=False)))
    assert answer.verdict[0] == "a and b both have number 1."
    assert "The claim “a second claim” gets no tick either." in answer.remarks


def test_text_from_a_run_stays_text():
    unmarked = searched(always={"a number": lambda world: world.nodes["a"].number != "<i>"})
    answer = answer_to(lambda self, customer: (self, (Send(customer, Ticket("<i>")),)), unmarked)
    assert "number=&lt;i&gt;" in answer.html
    assert "<i>" not in answer.html


def test_the_steps_are_told_in_chinese_too():
    words = Words({entry.text: entry.translation for entry in read(ROOT / "translations/zh/program.po")})
    for edit in (never_counts, never_saves, sends_first, never_answers):
        answer = answer_to(
            edit, searched(always=SAFE, sometimes=SERVED, crashes={"counter": 1}, stop_at_violation=True)
        )
        steps = re.search("<ol>.*</ol>", in_html(answer.html, words.say))[0]
        assert not re.search("code|step|sends|receives", re.sub("</?code>", "", steps))


@pytest.mark.parametrize("extension", ["%load_ext distlib.claims", ""], ids=["make lab", "plain"])
def test_a_kernel_shows_one_answer_with_the_cells_own_figure_and_a_plain_one_also_raises(extension):
    check = """found = explore(vote.register(replicas=2, read=2, write=1, ann=(2, 1, "read")), record_history=True,
                always={"linearizable": vote.is_linearizable}, stop_at_violation=True)
display(table([["my row"]], ["my column"], "My table."))
claim("reads are fresh", checked=found)"""
    setup = f"{extension}\nfrom distlib import claim, explore, table\n"
    setup += "what_went_wrong = {'linearizable': lambda run: 'Ann reads an old value.'}"
    manager, client = start_new_kernel(cwd=str(ROOT))
    try:
        for source in (setup, IMPORTS, CARELESS):
            client.execute_interactive(source, output_hook=lambda _: None, timeout=120)
        shown = []
        reply = client.execute_interactive(check, output_hook=shown.append, timeout=120)
    finally:
        client.stop_channels()
        manager.shutdown_kernel(now=True)
    *errors, output = (each["content"] for each in shown if each["msg_type"] in ("display_data", "stream", "error"))
    assert reply["content"].get("ename") == (None if extension else "AssertionError")
    error = ["AssertionError: The claim “reads are fresh” gets no tick. The reason is below.", CARRY_ON]
    assert [each["traceback"] for each in errors] == ([] if extension else [error])
    assert output["data"]["text/plain"].startswith("✗ Ann reads an old value.")
    parts = "Ann reads an old value.", "Where your edit mattered", "my row", "ds-drawing", "<details>"
    assert sorted(parts, key=output["data"]["text/html"].index) == [*parts]
