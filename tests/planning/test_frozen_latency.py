"""Every latency that the planning models return behaves like a frozen scipy distribution."""

import math
import pickle

import numpy as np
import pytest
from scipy import stats

from distlib import commit_latency
from distlib.planning import LOST, Deployment, Latency, mixture, queueing_delay, wait_for

LEVELS = np.array([[0.01, 0.5], [0.9, 0.999]])


def from_one_call(trip_ms, save_ms, shape):
    save = stats.lognorm(shape, scale=save_ms)
    return commit_latency([trip_ms, 2 * trip_ms], save), stats.lognorm(shape, trip_ms, save_ms)


def from_a_deployment(trip_ms, save_ms, shape):
    delays = {("", ""): 0, ("a", "b"): trip_ms / 2000, ("a", "c"): trip_ms / 1000}
    system = Deployment([*"abc"], delays=delays, disks={"": stats.lognorm(shape, scale=save_ms / 1000)})
    return system.etcd_latency("a", "a"), stats.lognorm(shape, trip_ms / 1000, save_ms / 1000)


def calls(exact):
    """Return the arguments with which to try each method."""
    times = exact.ppf(LEVELS)
    return {
        **{name: [(times,), (times[0, 1],), (-1,), (math.inf,), (math.nan,)] for name in ("cdf", "sf", "pdf")},
        **{name: [(times[1, 0],), (math.nan,)] for name in ("logcdf", "logsf", "logpdf")},
        **{name: [(LEVELS,), (0.99,), (99,)] for name in ("ppf", "isf")},
        **{name: [()] for name in ("mean", "median", "var", "std", "entropy")},
        "stats": [(), ("mvsk",)],
        "moment": [(0,), (1,), (3,), (5,)],
        "interval": [(0.9,)],
        "expect": [(math.sqrt, *times[0]), (None, *times[1], True)],  # Without bounds, scipy misses a narrow peak.
    }


@pytest.mark.parametrize("build", [from_one_call, from_a_deployment])
@pytest.mark.parametrize("times", [(30, 2, 0.5), (140, 0.1, 0.3), (300, 0.5, 0.08)])
def test_each_method_returns_what_that_of_the_exact_distribution_does(build, times):
    latency, exact = build(*times)
    methods = {name for name in dir(exact) if not name.startswith("_") and callable(getattr(exact, name))}
    assert methods == {*calls(exact), "dist", "rvs", "support"}
    for name, tries in calls(exact).items():
        for arguments in tries:
            ours, theirs = getattr(latency, name)(*arguments), getattr(exact, name)(*arguments)
            assert np.shape(ours) == np.shape(theirs), name
            np.testing.assert_allclose(ours, theirs, rtol=0.005, err_msg=f"{name}{arguments}")
    assert (latency.expect(), latency.expect(np.square)) == pytest.approx((exact.mean(), exact.moment(2)), rel=1e-3)
    assert latency.support() == (latency.ppf(0), latency.ppf(1))


@pytest.mark.parametrize("build", [from_one_call, from_a_deployment])
def test_the_first_argument_of_rvs_is_the_number_of_samples(build):
    latency, exact = build(30, 2, 0.5)
    assert [np.shape(latency.rvs(*size)) for size in [(), (5,), ((2, 3),)]] == [(), (5,), (2, 3)]
    uniform = np.random.default_rng(1).uniform(size=1000)
    assert latency.rvs(1000, np.random.default_rng(1)) == pytest.approx(exact.ppf(uniform), rel=1e-3)
    with pytest.raises(TypeError):
        latency.mean(1000)


@pytest.mark.parametrize("build", [from_one_call, from_a_deployment])
def test_a_latency_survives_pickling(build):
    latency, exact = build(140, 0.1, 0.3)
    assert pickle.loads(pickle.dumps(latency)).stats("mvsk") == pytest.approx(exact.stats("mvsk"), rel=1e-3)


def test_a_sweep_is_a_distribution_with_an_array_of_parameters():
    trips = np.array([10, 20, 140])
    latency, exact = commit_latency([trips], stats.expon()), stats.gamma(1, loc=trips)
    for name, arguments in {"ppf": [[[0.5], [0.9]]], "sf": [21], "stats": ["mv"], "moment": [2], "entropy": []}.items():
        ours, theirs = getattr(latency, name)(*arguments), getattr(exact, name)(*arguments)
        np.testing.assert_allclose(ours, theirs, rtol=1e-3, atol=1e-4, err_msg=name)
    assert latency.rvs((5, 3)).shape == (5, 3)


def test_the_spread_is_resolved_behind_a_follower_too():
    system = Deployment([*"abc"], delays={("", ""): 0.07}, disks={"": 0, "a": stats.expon(0.2, 1e-5)})
    assert system.etcd_latency("client", "a", via="b").stats() == pytest.approx((0.48001, 1e-10), rel=1e-4, abs=0)


@pytest.mark.parametrize("utilization", [0.1, 0.5, 0.9])
def test_the_time_in_an_m_m_1_queue_has_the_moments_of_an_exponential(utilization):
    service = stats.expon(scale=0.001)
    total = queueing_delay(service, 1000 * utilization) + Latency.of(service)
    assert total.stats("mvsk") == pytest.approx(stats.expon(scale=0.001 / (1 - utilization)).stats("mvsk"), rel=0.005)


def test_fixed_times_are_point_masses():
    fixed = Latency.of(0.015) + Latency.of(0.002)
    assert (fixed.support(), fixed.std(), fixed.cdf(0.017), fixed.sf(0.017)) == ((0.017, 0.017), 0, 1, 0)
    assert (fixed.moment(3), fixed.expect()) == pytest.approx((0.017**3, 0.017))
    stalling = mixture([(99, fixed), (1, Latency.of(0.217))])
    assert (stalling.cdf(0.017), stalling.var()) == pytest.approx((0.99, 0.2**2 * 0.99 * 0.01), rel=1e-3)


def test_an_operation_that_never_completes_has_infinite_samples_and_moments():
    never = wait_for(LOST, {})
    assert [never.rvs(), never.median(), never.mean(), never.std(), never.expect()] == [math.inf] * 5
