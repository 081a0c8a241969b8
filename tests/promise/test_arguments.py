"""Calls that 0.4.0 answered correctly still get that answer, although 0.5.0 refused them.

The expected values are the ones that 0.4.0 returned, to nine digits.
"""

from __future__ import annotations

import inspect
import math
from decimal import Decimal
from fractions import Fraction

import numpy as np
import pytest
from scipy import stats

from distlib import explore, simulate
from distlib.caching import coherence, distribution, fault_tolerance
from distlib.computing import partitioning, scheduling, task_recovery
from distlib.consistency import consensus, leader_election, timestamps, voting
from distlib.fault_tolerance import checkpointing, failover, recovery_points
from distlib.file_systems import file_consistency, replication, sharding
from distlib.judge import judge
from distlib.mathematics.latency import Constant, Exponential, Uniform
from distlib.mathematics.queueing import queueing_probability
from distlib.transactions import two_phase_commit as tpc

NINE_KEYS = distribution.zipf(9)
ONE_JOB = [scheduling.Job(0, 1)]
REQUESTS = [(1, 1), (1.5, 1), (3, 1)]
CAS_ANSWERED_OK = '0 :invoke :cas [1 2]\n0 :ok :cas "OK"'
EMPTY_TRANSACTION = "{:process 0 :type :invoke :f :txn :value []} {:process 0 :type :ok :f :txn :value []}"


def near(expected):
    return pytest.approx(expected, rel=1e-6, abs=0)


ANSWERED = [
    (lambda: sharding.fullest_of_two(12, 6, highest=8), near(3.00581713)),
    (lambda: sharding.fullest_of_two(201, 10**7, highest=2), near(1.00000003)),
    (lambda: sharding.fullest(2, 10_001), near(1.00009999)),
    (lambda: sharding.longest_wait(0), near(0.0)),
    (lambda: sharding.longest_wait(1_000_001), near(1209.01426)),
    (lambda: sharding.longest_wait(5, np.array([0.25, 0.5])), near([98.4895833, 159.479167])),
    (lambda: sharding.longest_wait(5, wait=math.inf), math.inf),
    (lambda: sharding.read_time(5, wait=np.array([1, 2])), near([64.4532103, 64.9064207])),
    (lambda: sharding.read_time(5, alone=np.array([1, 1e13])), near([45.5210333, 2000000000000.0])),
    (lambda: sharding.best_width(wait=math.inf), 1),
    (lambda: sharding.best_width(alone=1e13), 100000000000),
    (lambda: sharding.best_width(1, 1, 2.0**61), 2305843009213693824),
    (lambda: sharding.read_times(10_000, reads=1), near([740.927865])),
    (lambda: sharding.read_times(2, copies=150, reads=2), near([160.0, 160.0])),
    (lambda: sharding.read_times(2, others=150, reads=2), near([1897.19486, 1899.2844])),
    (lambda: sharding.read_times(2, others=0.001, reads=2), near([160.0, 160.0])),
    (lambda: sharding.read_times(2, reads=0), near([])),
    (lambda: coherence.stale_share(1, lives=1, changes_every=1e13), near(0.0)),
    (lambda: coherence.slow(1e7).time_seconds, near(10000.0085)),
    (lambda: distribution.zipf(4, -1), near([0.1, 0.2, 0.3, 0.4])),
    (lambda: distribution.zipf(3, 150), near([1.0, 7.00649232e-46, 2.70278682e-72])),
    (lambda: distribution.zipf(3, math.inf), near([1.0, 0.0, 0.0])),
    (lambda: distribution.zipf(10**7 + 1)[0], near(0.0598970557)),
    (lambda: distribution.zipf(np.array(2), Decimal(1)), near([0.666666667, 0.333333333])),
    (lambda: distribution.hit_ratio(NINE_KEYS.round(3), 2), near(0.349748912)),
    (lambda: distribution.hit_ratio(NINE_KEYS[:5], 2), near(0.412300911)),
    (lambda: distribution.fullest_on_ring(2 * 10**9, 5), near(6.58252261)),
    (lambda: distribution.rendezvous("a", (server for server in "abc")), "c"),
    (lambda: len(distribution.ring(server for server in "ab")), 320),
    (lambda: distribution.ring([]), near([])),
    (lambda: distribution.ring(["a"], 0), near([])),
    (lambda: distribution.hit_samples(10**7, 1), near([0.92404])),
    (lambda: distribution.hit_samples(5, 0), near([])),
    (lambda: distribution.busiest_share(10**6, 1), near(0.0954132174)),
    (lambda: distribution.busiest_share(5, 1, own=math.inf), near(0.01699)),
    (lambda: distribution.work(10**6, runs=1), near(10.4807282)),
    (lambda: distribution.work.cache_info().maxsize, None),
    (lambda: distribution.join(distribution.modulo, 1, 5000, 2000, 7000)[1], near([41.7285714])),
    (lambda: distribution.seasons(0), near([])),
    (lambda: distribution.seasons(2, 0), near([])),
    (lambda: distribution.seasons(2000, 3)[-1], 361),
    (lambda: "500 B" in distribution.hit_ratio_curve([1, 2, 1]).table([1000], entry_bytes=0.5), True),
    (lambda: fault_tolerance.queries(fault_tolerance.run(1, pages=10**7, crowd=[(1, 3)])), 3),
    (lambda: fault_tolerance.share_back(np.array(2), runs=1), near(1.0)),
    (lambda: partitioning.speed_up(np.array([0.5, 1e13]), 0.1), near([0.526315789, 10.0])),
    (lambda: partitioning.speed_up(math.inf, 0.1, 0.01), near(0.0)),
    (lambda: scheduling.jobs(2000, count=1)[0], near([5.36514513e-05, 0.308453144])),
    (lambda: scheduling.jobs(math.inf, count=1)[0], near([0.0, 0.308453144])),
    (lambda: scheduling.requests(1, servers=10**7)[0], near([1.19225447e-06, 3.08453144])),
    (lambda: scheduling.schedule(ONE_JOB, lambda job: job.came, 2 * 10**6)[0][1], near(0.0)),
    (lambda: scheduling.balance(REQUESTS, lambda loads: 0, age=math.inf), near([0, 0.5, 0])),
    (lambda: scheduling.balance(REQUESTS, lambda loads: 0, servers=2 * 10**6), near([0, 0.5, 0])),
    (lambda: task_recovery.counting_hours(1, 2e6, fails_every=1e13), near(2000000.0)),
    (lambda: leader_election.elections(1, 100, least_ms=0), near([1, 118.905668])),
    (lambda: timestamps.second_is_lost(1, error=0.5), False),
    (lambda: timestamps.second_is_lost(3, error=0.2), False),
    (lambda: len(consensus.servers(0)), 0),
    (lambda: len(consensus.servers(1001)), 1001),
    (lambda: voting.majority(10**13), 5000000000001),
    (lambda: voting.majority(np.array([3, 4, 5])), near([2, 3, 3])),
    (lambda: voting.minutes_down(3, 0, 0.9), near(0.0)),
    (lambda: voting.minutes_down(3, 4, 0.9), near(525960.0)),
    (lambda: voting.minutes_down(10**13, 2, 0.9), near(0.0)),
    (lambda: voting.minutes_down(3, 2, 0.9, together=np.array([0, 60])), near([14726.88, 14785.2])),
    (lambda: voting.missed(math.inf, 9), near(0.0)),
    (lambda: voting.downtime(1001, 1001, up=0.9999, years=1), near([57279.9408])),
    (lambda: voting.downtime(up=1, together=400_000, years=1), near([399624.407])),
    (lambda: checkpointing.seen(checkpointing.run(1, count=1, payments=0)), 100),
    (lambda: failover.cut_off(1, entries=3, until=1001).time_seconds, 1001),
    (lambda: next(recovery_points.backwards(1, saves_every=math.inf)), (near(0.0721455321), "orders", "talks")),
    (lambda: next(recovery_points.backwards(1, talks_every=1e-9)), (near(7.2145532e-11), "orders", "talks")),
    (lambda: file_consistency.overlap(1, drift=0.5), near(31487.9192)),
    (lambda: file_consistency.overlap(1, drift=-0.001), near(-19.944538)),
    (lambda: file_consistency.overlap(1, term=1e7), near(10010000000.0)),
    (lambda: file_consistency.asked_share(1, term=1e7, reads_per_second=1), near(0.001)),
    (lambda: file_consistency.asked_share(1, term=1, reads_per_second=1e-9), near(1.0)),
    (lambda: replication.write_milliseconds(150, 1), near(7.47656154)),
    (lambda: tpc.commit_latency(10**7, Constant(0.001)), near(0.005)),
    (lambda: tpc.commit_latency(10**7, Uniform(0.001, 0.002)), near(0.00699958595)),
    (lambda: tpc.commit_latency(3, stats.norm(0.001, 0.0001)), near(0.00511966918)),
    (lambda: queueing_probability(2_000_000, 1_999_000), near(0.366260732)),
    (lambda: queueing_probability(np.array(2), np.array(0.5)), near(0.1)),
    (lambda: Exponential(np.array(2.0)).cdf(1), near(0.39346934)),
    (lambda: simulate(tpc.banks(1), seed=1, until_seconds=np.array(0.001)).ended, "time"),
    (lambda: explore(tpc.banks(1), always=[("atomic", tpc.all_or_nothing)]).verdict.name, "HOLDS"),
    (lambda: explore(tpc.banks(1), always=[]).verdict.name, "HOLDS"),
    (lambda: explore(tpc.banks(1), clock_readings=[Fraction(1, 2)]).verdict.name, "HOLDS"),
    (lambda: judge(CAS_ANSWERED_OK).verdict.answer, "linearizable"),
    (lambda: len(judge(EMPTY_TRANSACTION).verdict.anomalies), 0),
]

MEANINGLESS = [
    (lambda: sharding.longest_wait(5, np.array([0.5, 2])), "busy"),  # a probability of 2
    (lambda: sharding.fullest_of_two(5, 2.5), "servers"),
    (lambda: coherence.stale_share(1, lives=150, changes_every=1), "changes_every"),  # 0.4.0 said 0.03, not 0.99
    (lambda: distribution.hit_ratio(np.array([5, 3, 2, 1]), 2), "popularity"),  # 0.4.0 gave a hit ratio of 6.6
    (lambda: distribution.zipf(2.5), "keys"),
    (lambda: distribution.join(distribution.modulo, before=2500), "before"),  # 0.4.0 mislabelled the time axis
    (lambda: partitioning.speed_up(math.inf, 0.1), "machines"),  # 0.4.0 returned NaN
    (lambda: voting.downtime(3, 0), "answers"),  # 0.4.0 took 0 for a majority
    (lambda: tpc.commit_latency(10**7), "banks"),  # 0.4.0 cut off the tail that decides the result
    (lambda: tpc.commit_latency(3, stats.norm(0.001, 0.001)), "leg"),  # one message in six would arrive before it left
]


def name_of(value):
    """Name a test case after the call that it makes."""
    return inspect.getsource(value).strip().removeprefix("(lambda: ") if callable(value) else ""


@pytest.mark.parametrize(("call", "expected"), ANSWERED, ids=name_of)
def test_a_call_that_had_a_correct_answer_still_gets_it(call, expected):
    assert call() == expected


@pytest.mark.parametrize(("call", "argument"), MEANINGLESS, ids=name_of)
def test_a_call_that_had_a_wrong_or_meaningless_answer_is_refused(call, argument):
    with pytest.raises(ValueError, match=argument):
        call()
