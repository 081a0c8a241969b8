"""The group chat's numbered texts resist the earlier attacks, and fall to a restart of Bob's phone."""

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.designs.chat import BLUEPRINTS
from tests.browser.moves import note_and_win

NAME = "everyone has acknowledged"
NUMBERING = CHANGES[NAME][1]
CHILLI, RETRACT = "deliver bob>ann _Order(number 1, text Chilli", "timer bob retract"
GOT = "deliver ann>bob _Got(number {}"


def win_after(*keys):
    return note_and_win(NUMBERING.board(games.arguments(NAME)), *keys)[1]


def test_neither_overtaking_nor_duplicates_beat_numbered_texts_without_a_restart():
    def have_kept_count(world):
        bob = world.nodes["bob"]
        return bob.next_number == 1 + sum(target == "ann" for _, target, _ in world.in_flight)

    assert not explore(**{**games.arguments(NAME), **NUMBERING.arguments}, within=have_kept_count).violations


def test_restarting_bobs_phone_burns_him_only_if_it_comes_before_his_second_text():
    assert win_after(CHILLI, "timer bob restart", RETRACT, GOT.format(1))["harm"] == "Bob breathes fire"
    assert not win_after(CHILLI, RETRACT, "timer bob restart", GOT.format(1))


def test_the_acknowledgement_of_bobs_nagging_does_not_make_him_eat():
    nag = "deliver bob>ann _Order(number 2"
    assert not win_after(CHILLI, "timer bob nag", nag, RETRACT, GOT.format(2))


def test_a_broken_design_is_diagnosed_by_its_own_fault():
    designs = BLUEPRINTS[NAME].level(games.arguments(NAME))["designs"]
    notes = {design["keys"]: design["attack"][-1]["scene"]["stake"]["note"] for design in designs}
    assert "both #1" in notes["ask", "wait"]
    assert "both #1" in notes["backup", "wait"]
    assert "skipped #1" in notes["history", "timeout"]


def test_bob_is_burnt_only_if_both_texts_are_number_one_as_the_explanation_says():
    def is_explained(world):
        ann, bob = world.nodes["ann"], world.nodes["bob"]
        return not (bob.is_eating and ann.topping == "Chilli!") or bob.awaited == 1

    assert not explore(**{**games.arguments(NAME), **NUMBERING.arguments, "always": {"why": is_explained}}).violations


def test_only_a_duplicate_of_bobs_reply_fools_anns_count():
    board = CHANGES[NAME][0].board(games.arguments(NAME))
    sushi, reply = "deliver cat>ann", "deliver bob>ann _CountedAck"
    old_trick = (sushi, "deliver cat>bob", "deliver ann>bob", reply)
    assert not note_and_win(board, *old_trick)[1]
    note, won = note_and_win(board, *old_trick, sushi)
    assert "separately" in note
    assert not won
    assert note_and_win(board, *old_trick, reply)[1]["harm"] == "One text, counted twice"
