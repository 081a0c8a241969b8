"""The changes that the chapter suggests have the effects that it promises."""

from tests.experiments.editing import edit, experiment

CHAPTER = "transactions/snapshot_isolation"


def test_every_audit_commits_on_a_snapshot():
    assert experiment(CHAPTER, database="iso.Snapshot", audits=40)["committed"] == [True] * 40


def test_both_machines_always_pay_if_the_sum_covers_both_withdrawals():
    assert "both pay in 70 of 70" in edit(CHAPTER, "amount=150", "amount=100").text


def test_no_machine_pays_more_than_the_sum():
    assert "both pay in 0 of 70" in edit(CHAPTER, "amount=150", "amount=250").text


def test_a_deposit_vanishes_if_writes_are_not_validated():
    outcome = edit(CHAPTER, "self.written_since(session).isdisjoint(session.writes)", "True", following=2)
    assert outcome.marks.startswith("✓✗")
