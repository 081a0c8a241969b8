"""An expensive cell of a release is chosen only for something that no cheaper cell does."""

from tests.promise.choose_cells import Cell, choose, keywords_in


def chosen(*cells, already_used=()):
    candidates = [Cell("1.0.0", "voting", number, seconds, uses) for number, (seconds, uses) in enumerate(cells)]
    return sorted(cell.number for cell in choose(candidates, already_used))


def test_of_two_cells_that_reach_the_same_lines_the_cheaper_is_chosen():
    assert chosen(({"a": 9}, {1, 2}), ({"b": 3}, {1, 2}), ({"c": 20}, {2, 3})) == [1, 2]


def test_a_line_that_an_earlier_release_reaches_is_not_new():
    assert chosen(({"a": 9}, {1}), ({"b": 0.01}, {1}), already_used={1}) == [1]


def test_a_cell_is_cheap_only_if_what_it_needs_is_cheap_or_runs_anyway():
    assert chosen(({"a": 9}, {1}), ({"a": 9, "b": 0.01}, set()), ({"c": 9, "d": 0.01}, set())) == [0, 1]


def test_a_keyword_counts_separately_for_each_function_that_the_notebook_does_not_define():
    found = keywords_in("tpc.banks(size=2), servers(size=3), banks(mine=1)", ["def banks(mine): ..."])
    assert {*found} == {"banks(size=)", "servers(size=)"}
