"""The keys of a trace are what was asked for, not the lines that tell of it."""

from __future__ import annotations

from pathlib import Path

import pytest

from distlib.caching.distribution import hit_ratio_curve

ROWS = ["time,key", "1,a", "2,a", "3,a", "4,a"]


@pytest.mark.parametrize("separator", [",", ";", "\t"])
def test_a_trace_with_columns_asks_which_one_has_the_keys(tmp_path: Path, separator: str) -> None:
    file = tmp_path / "trace.csv"
    file.write_text("\n".join(ROWS).replace(",", separator), encoding="utf-8")
    with pytest.raises(ValueError, match=r"lines have 2 columns, .*: say which has the keys"):
        hit_ratio_curve(file)
    assert hit_ratio_curve(file, "Key")(1) == 0.75
    assert hit_ratio_curve(file, "all")(1) == 0


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_a_trace_is_read_as_windows_saves_it(tmp_path: Path, encoding: str) -> None:
    file = tmp_path / "trace.csv"
    file.write_text("\n".join(ROWS), encoding=encoding)
    assert hit_ratio_curve(file, "key")(1) == 0.75


def test_a_key_may_hold_a_comma(tmp_path: Path) -> None:
    file = tmp_path / "trace"
    file.write_text("user 1\nuser 2, the second\nuser 1\nuser 1\n", encoding="utf-8")
    assert hit_ratio_curve(file)(2) == 0.5
