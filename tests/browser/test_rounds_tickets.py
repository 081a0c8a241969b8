"""The Ferris wheel's first round follows the race that matters, and each later round needs a different attack."""

from __future__ import annotations

from distlib.browser._board.board import Board
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.displays.puzzles import DISPLAYS
from distlib.browser._board.displays.tickets_state import office
from distlib.puzzles import puzzle
from tests.browser.moves import last_frame, note_and_win

NAME = "a lock with fencing tokens"
READ, ANSWER, SET = "deliver bob>disk Read", "deliver disk>bob Count", "timer bob 0"
ANN_WRITES, BOB_WRITES = "deliver ann>disk Write", "deliver bob>disk Write"
ANN_COUNTS = ("deliver ann>lock", "deliver lock>ann", "deliver ann>disk", "deliver disk>ann", "timer ann")
KEY_EXPIRES = (*ANN_COUNTS, "timer lock", "deliver bob>lock", "deliver lock>bob")


def notes_during(*keys):
    """Return the status line once Bob has key 2, and after each of these moves."""
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    steps = board._steps_of([*KEY_EXPIRES, *keys])[-len(keys) - 1 :]
    return [board.display.stake(board.space.world(step.state)).note for step in steps]


def test_every_move_of_a_win_changes_the_status_line():
    for keys in ((READ, ANSWER, ANN_WRITES, SET), (READ, ANN_WRITES, ANSWER, SET), (READ, ANSWER, SET, ANN_WRITES)):
        notes = notes_during(*keys, BOB_WRITES)
        assert len(set(notes)) == len(notes)
        assert notes[-1] == "Rex was listed, then erased."


def test_the_status_line_says_why_the_other_orders_erase_nobody():
    assert "Bob’s read will see that" in notes_during(ANN_WRITES)[-1]
    assert "safe" in notes_during(ANN_WRITES, READ)[-1]
    assert "Ann will be refused" in notes_during(READ, ANSWER, SET, BOB_WRITES)[-1]


def second_round(*keys):
    """Return the second round's last note, and its win if there is one, after these moves."""
    return note_and_win(CHANGES[NAME][0].board(puzzle(NAME)), *keys)


OLD_WRITE = f"{ANN_WRITES}(token 1"
ANN_READS_AGAIN = ("timer lock", "deliver lock>ann", "deliver ann>disk Read")


def test_accepting_only_the_last_reader_stops_the_first_rounds_attack():
    assert "refuses Ann’s write" in second_round(OLD_WRITE)[0]
    assert not second_round(OLD_WRITE, BOB_WRITES)[1]


def test_anns_old_write_erases_dolly_only_between_her_new_read_and_her_new_write():
    win = second_round(BOB_WRITES, *ANN_READS_AGAIN, OLD_WRITE)[1]
    assert win["harm"] == "A pony among the stars"
    assert not win["aftermath"]
    new_write = ("deliver disk>ann Count", "timer ann 1", f"{ANN_WRITES}(token 3")
    assert not second_round(BOB_WRITES, OLD_WRITE)[1]
    assert not second_round(BOB_WRITES, *ANN_READS_AGAIN, *new_write, OLD_WRITE)[1]


def test_dolly_is_the_second_rounds_only_victim():
    scenes = CHANGES[NAME][0].level(puzzle(NAME))["scenes"]
    assert {scene["stake"]["note"] for scene in scenes if scene["won"]} == {"Dolly was listed, then erased."}


def test_only_an_erased_rider_is_left_on_the_wheel_at_night():
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    for keys, ending in (((BOB_WRITES, ANN_WRITES), ""), ((ANN_WRITES, BOB_WRITES), "stranded")):
        last = board._steps_of([*KEY_EXPIRES, READ, ANSWER, SET, *keys])[-1]
        assert board.display.ending(board.space.world(last.state)) == ending


def third_round(*keys):
    """Return the third round's last note, and its win if there is one, after these moves."""
    return note_and_win(CHANGES[NAME][1].board(puzzle(NAME)), *keys)


def test_a_retry_counts_rex_twice_only_if_it_reads_the_first_write():
    first, second = (f"{ANN_WRITES}(token {token}" for token in (1, 2))
    retry = ("timer lock", "deliver lock>ann", "deliver ann>disk Read", "deliver disk>ann Count")
    assert third_round(first, *retry, "timer ann 1", second)[1]["harm"] == "A ghost on the Ferris wheel"
    note, win = third_round(*retry, "timer ann 0", first, second)
    assert "No harm" in note
    assert not win


def test_a_late_acknowledgement_stops_anns_retry():
    keys = (OLD_WRITE, *ANN_READS_AGAIN, "deliver disk>ann Count", "deliver disk>ann Written")
    assert "she stops" in third_round(*keys)[0]
    board = CHANGES[NAME][1].board(puzzle(NAME))
    moves = board.scene(last_frame(board, *keys)["run"])["moves"]
    assert not [move for move in moves if move["key"].startswith("timer ann 1")]


def test_bobs_write_replaces_rex_with_dolly_on_the_list():
    board = Board(display=DISPLAYS[NAME], **puzzle(NAME))
    steps = board._steps_of([*KEY_EXPIRES, READ, ANSWER, SET, ANN_WRITES, BOB_WRITES])[-2:]
    cards = [board.display.entries("disk", board.space.world(step.state)) for step in steps]
    assert [[entry.text for entry in card] for card in cards] == [["Rex"], ["Dolly"]]


def test_a_ghost_rides_the_wheel_once_rex_is_counted_twice():
    scenes = CHANGES[NAME][1].level(puzzle(NAME))["scenes"]
    assert all(any(piece["key"] == "Ghost" for piece in s["tableau"]) == bool(s["won"]) for s in scenes)


def test_a_ghost_is_the_only_way_to_win_while_bob_waits_for_ann():
    scenes = CHANGES[NAME][1].level(puzzle(NAME))["scenes"]
    assert {scene["won"]["harm"] for scene in scenes if scene["won"]} == {"A ghost on the Ferris wheel"}


def test_a_write_shows_the_whole_list_that_it_will_leave():
    displays = (DISPLAYS[NAME], *(change.display for change in CHANGES[NAME]))
    assert {each.message_from("ann", office.Write(1, 1)).text for each in displays} == {"Write: just Rex"}
    longer = [each.message_from("ann", office.Write(3, 2)).text for each in displays]
    assert longer == ["Write: list + Rex", "Write: Dolly, Rex", "Write: Rex, Rex"]
