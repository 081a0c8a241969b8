"""The puzzle about snapshot reads, told as an audit that runs during Alice's payment to Bob."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Happening, Label, Stake, Token
from distlib.browser._board.displays.story import Story
from distlib.node import World
from distlib.transactions.isolation import sharded as snapshots
from distlib.transactions.isolation.protocol import Ok

_OPENING = 100
_TOTAL = 2 * _OPENING
_OWNERS = {"x": "Alice", "y": "Bob"}


def given_answers(world: World) -> dict[str, int]:
    """Return the balance that each bank has reported, whether or not it has reached the auditor."""
    (auditor,) = world.of(snapshots.Reader)
    replies = (each for each in world.in_flight if isinstance(each[2], Ok))
    return {**auditor.values, **{source: message.value for source, _, message in replies}}


def _new_answer(step: Happening) -> int | None:
    """Return the balance that a bank reports in this step, if any."""
    return None if step.name in given_answers(step.before) else given_answers(step.after).get(step.name)


def _is_right_but_stale(world: World) -> bool:
    """Return whether the auditor holds both opening balances, although both banks have committed."""
    (auditor,) = world.of(snapshots.Reader)
    have_committed = all(len(bank.versions) > 1 for bank in world.of(snapshots.Shard))
    return have_committed and all(auditor.values.get(bank) == _OPENING for bank in _OWNERS)


class Audit(Story):
    """The timestamps aren't shown, because every run of the first round dates the payment before the audit."""

    title = "An audit without locks"
    story = (
        "Alice and Bob have $100 each, and she is paying him $10. Her app tells both banks to get ready, and then to "
        "commit. Meanwhile, an auditor adds up their balances. A bank that is mid-payment makes the auditor wait."
    )
    goal = "Make the auditor count a total that isn’t $200."
    normal = "When the payment reaches both banks first, the auditor waits for it, and counts $90 + $110."
    prelude = ("deliver writer>y Prepare", "deliver y>writer", "deliver reader>y")
    opening = "Bob’s bank is mid-payment, so the auditor is waiting for it. Which envelope reaches Alice’s bank first?"
    experiments = (
        Experiment(
            "Please hold",
            "Make a bank keep the auditor waiting.",
            "The bank is in the middle of a payment. Your audit is important to us.",
            lambda step: isinstance(step.subject, snapshots.ReadAt) and _new_answer(step) is None,
        ),
        Experiment(
            "Spoke too soon",
            "Get a bank to agree to the payment after it has answered the auditor.",
            "The bank gets ready anyway, and never corrects its answer.",
            lambda step: isinstance(step.subject, snapshots.Prepare) and step.name in given_answers(step.before),
        ),
        Experiment(
            "Two wrongs",
            "Give the auditor the right total from two balances that are out of date.",
            "Two wrongs make a right, as long as both answers describe the same moment.",
            lambda step: _is_right_but_stale(step.after) and not _is_right_but_stale(step.before),
        ),
    )
    hint = "Bob’s answer will include the payment. What does a bank answer if it hasn’t heard of the payment yet?"
    why = (
        "One bank answered before it heard of the payment, and the other after committing, so the auditor saw half a "
        "payment: an error called read skew. The banks end up with $200 between them, but the audit stays wrong."
    )
    top = ("writer", "reader")
    boast = "No bank answers mid-payment, so the auditor can’t see half of one."
    last_word = "Each answer was true. I never said they were true at the same time."
    scenery = "office"
    names: ClassVar = {"writer": "Alice’s app", "reader": "Auditor", "x": "Alice’s bank", "y": "Bob’s bank"}
    symbols: ClassVar = {"writer": "phone", "reader": "person", "x": "bank", "y": "bank"}

    def status(self, name: str, world: World) -> Label:
        """Return how far a node has got with the payment or the audit."""
        node: Any = world.nodes[name]
        if name in self.top:
            heard = node.votes if name == "writer" else node.values
            if name == "reader" and not snapshots.consistent_snapshot(world):
                return Label("baffled", "bad")
            if len(heard) == len(_OWNERS):
                return Label("sent “Commit”" if name == "writer" else "finished counting", "good")
            return Label("paying" if name == "writer" else "counting", "wait")
        if node.prepared and self.harm(world):  # the balances on the cards don't add up until it commits
            return Label("has yet to pay $10" if name == "x" else "has yet to get $10", "wait")
        if node.prepared:
            return Label("mid-payment", "wait")
        return Label("committed", "good") if len(node.versions) > 1 else Label("no payment yet")

    def figure(self, name: str, world: World) -> str:
        """Return a bank's balance, the payment or the auditor's sum."""
        node: Any = world.nodes[name]
        if name == "reader":
            return " + ".join(f"${node.values[bank]}" if bank in node.values else "$?" for bank in node.shards)
        return "$10 to Bob" if name == "writer" else f"${node.versions[max(node.versions)]}"

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a picture of what a bank has told the auditor."""
        if name in self.top:
            return None
        node: Any = world.nodes[name]
        answer = given_answers(world).get(name)
        shade = [*world.nodes].index("reader")
        if node.delayed:
            return [Entry("Auditor waiting", shade=shade, is_firm=False, symbol="pause")]
        text = f"Reported ${answer}" if answer else "Not audited yet"
        return [Entry(text, shade=shade, is_firm=bool(answer), symbol="lens")]

    def message(self, message: Any) -> Label:
        """Return the label of an envelope."""
        match message:
            case snapshots.Prepare():
                return Label("Get ready", detail="to pay $10" if message.value < _OPENING else "to get $10")
            case snapshots.PreparedAt():
                return Label("Ready")
            case snapshots.CommitAt():
                return Label("Commit", "good", "move the $10")
            case snapshots.ReadAt():
                return Label("Balance?")
        return Label(f"${message.value}", "wait", "before payment" if message.value == _OPENING else "after payment")

    def explain(self, step: Happening) -> str:
        """Return what a step means for the audit."""
        old: Any = step.before.nodes[step.name]
        node: Any = step.after.nodes[step.name]
        answers = given_answers(step.after)
        answer = answers.get(step.name)
        if _new_answer(step) and sum(answers.values()) != _TOTAL and len(answers) == len(_OWNERS):
            other = next(bank for bank in _OWNERS if bank != step.name)
            action = "commits and answers" if isinstance(step.subject, snapshots.CommitAt) else "answers"
            clash = "includes the payment" if answers[other] != _OPENING else "leaves the payment out"
            return f"It {action} ${answer}. That clashes with the other bank’s ${answers[other]}, which {clash}."
        match step.subject:
            case snapshots.Prepare() if answer:
                return f"It agrees to the payment, although it has already told the auditor ${answer}."
            case snapshots.Prepare():
                return "No money moves yet, but the auditor will get no answer here until “Commit” arrives."
            case snapshots.PreparedAt() if len(node.votes) < len(node.writes):
                waited_for = next(owner for bank, owner in _OWNERS.items() if bank not in node.votes)
                return f"It can’t commit until {waited_for}’s bank is ready too."
            case snapshots.PreparedAt():
                return "Both banks are ready, so it tells them to commit."
            case snapshots.ReadAt() if node.delayed:
                return "Its balance is about to change, so it won’t answer until “Commit” arrives."
            case snapshots.ReadAt() if answer == _OPENING:
                return f"It hasn’t heard of any payment, so it answers immediately: ${answer}."
            case snapshots.ReadAt():
                return f"It has committed, so it answers with its new balance: ${answer}."
            case snapshots.CommitAt() if old.delayed:
                return f"It changes the balance, and finally gives the auditor an answer: ${answer}."
            case snapshots.CommitAt() if answer:
                return f"It changes the balance, so the ${answer} it reported to the auditor is stale."
            case snapshots.CommitAt():
                return "It changes the balance. From now on, its answer will include the payment."
        if len(node.values) == len(_OWNERS):
            return f"The auditor adds it up twice, and gets ${_counted(step.after)} both times."
        return f"The auditor writes down {_OWNERS[str(step.source)]}’s balance, in ink."

    def stake(self, world: World) -> Stake:
        """Return the auditor's total, beside the correct one."""
        total = f"${_counted(world)}" if snapshots.read_finished(world) else "?"
        figures = [("Correct total", f"${_TOTAL}"), ("Audit total", total)]
        coins = [Token("$", is_missing=dollars >= _counted(world)) for dollars in range(0, _TOTAL, 10)]
        coins += [Token("$", is_extra=True) for _ in range(_TOTAL, _counted(world), 10)]
        answers = given_answers(world)
        early = [_OWNERS[bank] for bank, answer in answers.items() if answer == _OPENING]
        late = [_OWNERS[bank] for bank, answer in answers.items() if answer != _OPENING]
        if not snapshots.consistent_snapshot(world):
            return Stake(f"{early[0]} was counted before the payment, {late[0]} after it.", "bad", figures, coins)
        if early and late:
            return Stake("The answers clash. Let the auditor add them up.", "wait", figures, coins)
        if len(answers) == len(_OWNERS):
            return Stake("These answers add up to $200. Try another order.", "good", figures, coins)
        if not answers and all(bank.prepared for bank in world.of(snapshots.Shard)):
            return Stake("Both answers will include the payment.", "good", figures, coins)
        if early:
            return Stake(f"{early[0]}’s bank answered before the payment.", "wait", figures, coins)
        if late:
            return Stake(f"{late[0]}’s bank answered after the payment.", "good", figures, coins)
        return Stake("Neither bank has answered the auditor yet.", "good", figures, coins)

    def harm(self, world: World) -> str:
        """Return a headline that gives the audit's wrong total."""
        if snapshots.consistent_snapshot(world):
            return ""
        return f"The auditor finds ${_counted(world)}"


def _counted(world: World) -> int:
    (auditor,) = world.of(snapshots.Reader)
    return sum(auditor.values.values())


DISPLAYS: dict[str, Display] = {"an audit without locks": Audit()}
