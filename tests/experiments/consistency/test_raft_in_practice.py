"""The changes that the chapter suggests have the effects that it promises."""

from tests.experiments.editing import edit, experiment

CHAPTER = "consistency/raft_in_practice"


def test_a_leader_that_keeps_its_majority_stays_in_office_with_pre_vote():
    outcome = experiment(CHAPTER, dead="set()", runs=5)
    for server in ("PreVoteServer", "CheckQuorumServer"):
        assert f"{server}: 5 of 5 runs commit the write, and 0 elect" in outcome.text
    assert not outcome.agrees


def test_every_version_replaces_a_leader_that_has_crashed():
    outcome = experiment(CHAPTER, dead={"s1"}, runs=5)
    assert outcome.text.count("5 of 5 runs commit the write, and 5 elect") == 3
    assert not outcome.agrees


def test_pre_vote_also_stalls_seven_servers_until_the_leader_checks_its_quorum():
    outcome = experiment(CHAPTER, size=7, dead={"s6", "s7"}, cut_off={"s3", "s4", "s5"}, timeout=1)
    assert f"PreVoteServer: 0 of {outcome['runs']} runs commit" in outcome.text
    assert f"CheckQuorumServer: {outcome['runs']} of {outcome['runs']} runs commit" in outcome.text
    assert outcome.agrees


def test_on_a_busy_cluster_the_server_in_the_middle_can_end_the_duel():
    idle = "run(consensus.servers(3, server)"
    outcome = edit(CHAPTER, idle, idle + ' | {"a": consensus.Customer(("s1", "s2", "s3"), (("add", 1),) * 800)}')
    assert outcome["break_link"](outcome["RejectingServer"]).nodes["s2"].role == "leader"
