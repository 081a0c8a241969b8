"""A deployment file of every version of the format still opens. Each is named after its commit, so never edit one."""

import json
from pathlib import Path

import pytest

from distlib.planning.__main__ import _main as plan

DEPLOYMENTS = Path(__file__).with_name("deployments")
MEDIAN, NO_QUORUM = "write.latency_ms.east.p50", "write.no_quorum_minutes_per_year"
REPLAYED = "replay.minutes_per_year"
BY_HAND = {
    "1d25398": (MEDIAN, 1 + 1 + 30 + 2),
    "5e0ff32d": (MEDIAN, 1 + 30 + 2),
    "cf769832": (MEDIAN, 60 + 60 + 30 + 2),
    "cf769832_witness": (NO_QUORUM, (1 - 0.999**2) * 8766 * 60),
    "5cc01a16": (MEDIAN, 1 + 30 + 402),
    "0ec33768": (MEDIAN, 1 + 2 + 30 + 2),
    "923cc67b": (REPLAYED, 360),
    "b14ec444": (REPLAYED, 120),
    "efbe7faf": (REPLAYED, 60),
    "c733c969": (REPLAYED, 180),
    "66393a44_windows_1252": (REPLAYED, 120),
    "66393a44_replica": (REPLAYED, 180),
    "66393a44_fleet": (REPLAYED, 240),
    "3fc96c53": (MEDIAN, 1 + 2 + 30),
}
IN_DOUBT = {"0ec33768"}  # Its downtime rested on the guess that a leader which saves first isn't PostgreSQL's.


@pytest.mark.parametrize("path", sorted(DEPLOYMENTS.glob("*.toml")), ids=lambda path: path.stem)
def test_a_deployment_file_of_each_version_gives_the_figure_calculated_by_hand(path, capsys):
    assert plan([str(path), "--json"]) == (2 if path.stem in IN_DOUBT else 0)
    figure, (keys, expected) = json.loads(capsys.readouterr().out), BY_HAND[path.stem]
    for key in keys.split("."):
        figure = figure[key]
    assert figure == pytest.approx(expected, rel=2e-3)
