"""In the liar's second round, the obvious lies fail, and only framing both honest voters wins the pony."""

import pytest

from distlib import explore
from distlib.browser._board import games
from distlib.browser._board.changes.puzzles import CHANGES
from distlib.browser._board.changes.script import Move, scripted_frames
from distlib.browser._board.designs.puzzles import BLUEPRINTS

NAME = "a majority with a liar"


def move(vote):
    """Return the delivery of a vote such as "a pizza". Every vote that isn't for the bike comes from the liar."""
    voter, item = vote.split()
    return Move(f"deliver {voter if item == 'bike' else 'liar'}>c _Ballot(voter {voter}, item {item}")


def verdict_after(*votes):
    """Deliver these votes, and return "won", or else whether the round is "breakable" or "safe"."""
    board = CHANGES[NAME][0].board(games.arguments(NAME))
    script = [*map(move, votes)]
    *_, last = scripted_frames(board, script)
    if board.scene(last["run"])["won"]:
        return "won"
    while (verdict := board.advice(last["run"])["verdict"]) == "looking":
        pass
    return verdict


def test_voting_two_ways_fails_against_a_single_count():
    assert verdict_after("liar pony", "liar pizza") == "safe"


@pytest.mark.parametrize("item", ["bike", "pizza"])
def test_delivering_both_real_votes_or_both_forgeries_first_spends_the_coin(item):
    assert verdict_after(f"a {item}", f"b {item}") == "safe"


def test_a_banned_liar_can_still_forge_votes_but_cannot_win():
    board = CHANGES[NAME][0].board(games.arguments(NAME))
    *_, last = scripted_frames(board, [*map(move, ("liar pony", "liar pizza", "a pizza", "b pizza"))])
    assert board.scene(last["run"])["stake"]["note"] == "The coin has gone on a pizza."


def test_the_pony_wins_only_once_both_honest_voters_have_been_framed():
    assert verdict_after("liar pony", "a pizza", "a bike", "b bike") == "breakable"
    assert verdict_after("liar pony", "a pizza", "a bike", "b bike", "b pizza") == "won"


@pytest.mark.parametrize("unsigned", ["name", "choice", "week"])
def test_the_name_is_the_only_part_of_a_vote_that_can_be_left_unsigned(unsigned):
    draft = dict(BLUEPRINTS[NAME].drafts())["three of four", unsigned]
    found = explore(**{**games.arguments(NAME), **draft.arguments}, stop_at_violation=True)
    assert bool(found.violations) == (unsigned != "name")
