"""Exam questions that ask for a number. A seed picks the parameters, and a chapter's own model computes the answer."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import Any, NamedTuple

from book.question_bank.marking import Scheme
from distlib.mathematics.latency import Constant


class Calculation(NamedTuple):
    """A question and its working, both as templates for `str.format`, and the values that each parameter can have."""

    question: str
    choices: Mapping[str, Sequence[float]]
    method: str
    """The idea behind the working, so that a marker can recognize it in another form."""
    working: str
    answer: Callable[..., Any]
    """Computes the answer from the chapter's model cells and the parameters."""
    unit: str = ""
    minutes: int = 5
    precision: str = "within 2%"
    model_from: str = ""
    """The chapter that has the model, unless it is the question's own."""

    @property
    def scheme(self) -> Scheme:
        """The marking scheme, which gives most of the marks for the working."""
        parts = {
            "A correct formula or method": 1,
            "The question's numbers put into it, in consistent units": 1,
            f"The result, {self.precision}": 1,
        }
        return Scheme(self.minutes, parts)


CALCULATIONS: Mapping[str, Sequence[Calculation]] = {
    "caching/coherence": [
        Calculation(
            "A key is read {r} times a minute at random, and is cached with a TTL of {t} seconds. A miss fills the "
            "cache immediately, and a hit doesn't extend the TTL. What percentage of reads are hits?",
            {"r": range(3, 30, 3), "t": range(10, 61, 5)},
            "Each miss is followed by rate × TTL hits on average.",
            "100 × ({r} / 60 × {t}) / (1 + {r} / 60 × {t})",
            lambda model, r, t: 100 * model.hit_ratio(t, r / 60),
            "%",
        ),
        Calculation(
            "A popular value changes at random, every {m} seconds on average, and is cached with a TTL of {t} "
            "seconds. What percentage of hits are stale?",
            {"m": range(100, 601, 50), "t": range(20, 91, 10)},
            "A hit at age a is stale with probability 1 - exp(-a / mean). Average that over the TTL.",
            "100 × (1 - {m} / {t} × (1 - exp(-{t} / {m})))",
            lambda model, m, t: 100 * model.stale_fraction(t, m),
            "%",
        ),
    ],
    "caching/fault_tolerance": [
        Calculation(
            "A page that gets {r} requests a second expires from the cache. Its query needs {d} ms of processor time "
            "in {k} slices, and the database runs all queries round-robin. How many queries do you expect to start "
            "before the first one finishes, including that one?",
            {"r": range(20, 81, 10), "d": range(40, 101, 10), "k": (4, 5, 10)},
            "Each round takes one slice per running query, so it multiplies their number by 1 + rate × slice.",
            "(1 + {r} × {d} / 1000 / {k})^{k}",
            lambda model, r, d, k: model.stampede_size(r, d / 1000, k),
        ),
    ],
    "computing/partitioning": [
        Calculation(
            "{s}% of a job's work is serial, and the rest can be divided evenly. What is the speed-up on {n} machines?",
            {"s": range(2, 16), "n": range(12, 97, 12)},
            "This is Amdahl's law: only the parallel part is divided among the machines.",
            "1 / ({s} / 100 + (1 - {s} / 100) / {n})",
            lambda model, s, n: model.amdahl(n, s / 100),
        ),
    ],
    "computing/scheduling": [
        Calculation(
            "Jobs arrive at random at one machine, which runs at {u}% utilization. Their service times are "
            "exponential with a mean of {s} ms. How long does a job wait in the queue on average?",
            {"u": range(55, 96, 5), "s": range(4, 41, 4)},
            "In an M/M/1 queue, the mean wait is the service time × ρ / (1 - ρ).",
            "{s} × {u} / (100 - {u})",
            lambda model, u, s: model.expected_wait(1, u / 100, s),
            " ms",
        ),
        Calculation(
            "Two machines share one queue, and each runs at {u}% utilization. Jobs arrive at random, and their "
            "service times are exponential with a mean of {s} ms. How long does a job wait in the queue on average? "
            "With two machines at utilization ρ, a job has to wait with probability 2ρ² / (1 + ρ).",
            {"u": range(55, 96, 5), "s": range(4, 41, 4)},
            "A job that has to wait does so for the service time / (2 × (1 - ρ)) on average.",
            "2 × ({u} / 100)^2 / (1 + {u} / 100) × {s} / (2 × (1 - {u} / 100))",
            lambda model, u, s: model.expected_wait(2, u / 100, s),
            " ms",
        ),
    ],
    "computing/task_recovery": [
        Calculation(
            "A job needs {w} hours of work, takes no checkpoints, and starts again immediately after every failure. "
            "Failures occur at random, every {m} hours on average. What is the expected run time?",
            {"w": range(10, 31, 2), "m": range(7, 26, 2)},
            "The job fails exp(work / MTBF) - 1 times on average, and failures are one MTBF apart.",
            "{m} × (exp({w} / {m}) - 1)",
            lambda model, w, m: model.with_restarts(w, m),
            " hours",
        ),
    ],
    "consistency/leader_election": [
        Calculation(
            "The leader of three servers crashes. The other two start their election timers simultaneously, with "
            "timeouts chosen uniformly from a range that is {s} ms wide. A vote request takes {d} ms to arrive. What "
            "is the probability of a split vote?",
            {"s": range(50, 301, 25), "d": range(7, 21)},
            "The vote splits if the two timeouts differ by less than the request's delay.",
            "1 - (1 - {d} / {s})^2",
            lambda model, s, d: model.split_vote_probability(s, d),
        ),
    ],
    "consistency/timestamps": [
        Calculation(
            "The errors of two servers' clocks are independent and normal, each with a mean of 0 and a standard "
            "deviation of {e} ms. One server accepts a write {g} ms after the other. With what probability does last "
            "writer wins discard the later write? You may use a table of the normal distribution function Φ.",
            {"e": range(6, 21), "g": range(3, 19)},
            "The write is lost if the difference between the errors, which is normal too, exceeds the gap.",
            "Φ(-{g} / ({e} × sqrt(2)))",
            lambda model, e, g: model.lost_write_probability(g, e),
        ),
    ],
    "consistency/voting": [
        Calculation(
            "Each of three replicas is down {p}% of the time, independently of the others. For what percentage of the "
            "time is no majority available?",
            {"p": range(2, 21)},
            "There is no majority while exactly two replicas are down, or all three.",
            "100 × (3 × ({p} / 100)^2 × (1 - {p} / 100) + ({p} / 100)^3)",
            lambda model, p: 100 * model.minutes_down(3, 2, 1 - p / 100) / model.MINUTES_PER_YEAR,
            "%",
        ),
    ],
    "fault_tolerance/byzantine": [
        Calculation(
            "An attacker controls {q}% of the hash power and never gives up. It secretly mines one block with a "
            "conflicting payment, and then pays a merchant who waits for two confirmations. With what probability "
            "does the attack succeed? The attacker must get strictly ahead of the honest chain, and the probability "
            "that it ever gains k blocks on that chain is (q / (1 - q))^k, where q is its share of the hash power.",
            {"q": range(11, 41)},
            "Sum over the attacker's progress at the second confirmation, times its chance of then getting ahead.",
            "2 × ({q} / 100)^2 × (3 - 2 × {q} / 100)",
            lambda model, q: model.double_spend_probability(q / 100, 2),
            minutes=10,
            model_from="fault_tolerance/blockchains",
        ),
    ],
    "fault_tolerance/checkpointing": [
        Calculation(
            "A job runs on {n} machines, each with an MTBF of {m} days, and a checkpoint takes {c} minutes. What "
            "checkpoint interval does Young's formula give?",
            {"n": range(200, 901, 100), "m": range(300, 1201, 100), "c": range(2, 9)},
            "The interval is the square root of 2 × checkpoint time × the whole job's MTBF.",
            "sqrt(2 × {c} × {m} × 1440 / {n})",
            lambda model, n, m, c: model.young_interval(c, m * 1440 / n),
            " minutes",
        ),
    ],
    "fault_tolerance/failover": [
        Calculation(
            "A primary and its standby each have an MTTF of {m} hours and an MTTR of {r} hours, and a failover "
            "succeeds with probability {c}. What is the mean time to the first outage? An approximation within 5% is "
            "enough.",
            {"m": range(1000, 5001, 500), "r": range(2, 13, 2), "c": (0.8, 0.85, 0.9, 0.98)},
            "An outage begins when a failover fails, or when the second machine fails during a repair.",
            "{m} × ({m} + (2 + {c}) × {r}) / ((1 - {c}) × {m} + 2 × {r})",
            lambda model, m, r, c: 8766 * model.exact_years(1, m, r, c),
            " hours",
            minutes=10,
            precision="within 5%",
        ),
    ],
    "fault_tolerance/recovery_points": [
        Calculation(
            "Two services take uncoordinated checkpoints at random, each every {t} minutes on average. Each also "
            "sends the other a message every {m} minutes on average. How far back is the oldest checkpoint that "
            "recovery needs, on average?",
            {"t": range(12, 61, 4), "m": range(2, 10)},
            "Messages keep invalidating older checkpoints, which adds the second term to one checkpoint's age.",
            "{t} + {t}^2 / (2 × {m})",
            lambda model, t, m: model.expected_rollback(t, m),
            " minutes",
            minutes=10,
        ),
    ],
    "file_systems/file_consistency": [
        Calculation(
            "A client reads a file {r} times a minute at random, and a read lease lasts {t} seconds. What percentage "
            "of reads have to contact the server?",
            {"r": range(6, 61, 6), "t": range(5, 41, 5)},
            "Each read that contacts the server is followed by rate × term reads that needn't.",
            "100 / (1 + {r} / 60 × {t})",
            lambda model, r, t: 100 * (1 - model.hit_ratio(t, r / 60)),
            "%",
            model_from="caching/coherence",
        ),
    ],
    "file_systems/gossip": [
        Calculation(
            "The network loses {p}% of messages independently. A SWIM member probes a healthy member directly, and "
            "then through {k} helpers. With what probability does it suspect that member?",
            {"p": range(4, 21), "k": (2, 3, 4)},
            "The direct probe needs two messages and each indirect probe four, and all the probes must fail.",
            "(1 - (1 - {p} / 100)^2) × (1 - (1 - {p} / 100)^4)^{k}",
            lambda model, p, k: model.false_suspicion(p / 100, k),
        ),
    ],
    "file_systems/replication": [
        Calculation(
            "A power failure destroys {f} of {n} machines at random. The chunks are stored on {c} different copysets "
            "of three machines. Treating the copysets as independent, what is the probability of losing data?",
            {"f": range(5, 13), "n": range(300, 901, 100), "c": range(20_000, 90_001, 10_000)},
            "Data is lost unless every copyset has a machine that survives.",
            "1 - (1 - {f} × ({f} - 1) × ({f} - 2) / ({n} × ({n} - 1) × ({n} - 2)))^{c}",
            lambda model, f, n, c: model.data_loss_probability(n, f, c),
        ),
    ],
    "file_systems/sharding": [
        Calculation(
            "One server can send a file in {a} ms. You stripe the file across two such servers, which send their "
            "halves in parallel. Each is independently busy with probability {b}, and a busy server starts after an "
            "exponential wait with a mean of {w} ms. What is the mean latency of reading the whole file?",
            {"a": range(100, 401, 50), "b": (0.1, 0.2, 0.3, 0.4), "w": range(40, 161, 20)},
            "Add the wait for the slower server to half the transfer. The longer of two waits has 1.5 times the mean.",
            "{a} / 2 + 2 × {b} × (1 - {b}) × {w} + {b}^2 × 1.5 × {w}",
            lambda model, a, b, w: model.read_time(2, b, w, a),
            " ms",
            minutes=10,
        ),
    ],
    "transactions/isolation": [
        Calculation(
            "{t} concurrent transactions each lock two random rows out of {r}, first one and then the other, in "
            "lockstep. Counting only cycles of two transactions, and treating the pairs as independent, what is the "
            "probability of a deadlock?",
            {"t": range(8, 31, 2), "r": range(50, 201, 25)},
            "A pair deadlocks if it locks the same two rows in opposite orders. The number of such pairs is Poisson.",
            "1 - exp(-{t} × ({t} - 1) / 2 / ({r} × ({r} - 1)))",
            lambda model, t, r: model.deadlock_probability(t, 2, r),
        ),
    ],
    "transactions/log_based": [
        Calculation(
            "Commits arrive at random, {r} per second. A flush takes {f} ms, and writes all the commits that were "
            "waiting when it began. At this load the disk is hardly ever idle. What is the mean commit latency?",
            {"r": range(6000, 20_001, 2000), "f": (3, 4, 6, 7, 8, 9, 12)},
            "A commit waits for half of the current flush on average, and then for its own.",
            "{f} / 2 + {f}",
            lambda model, r, f: 1000 * model.mean_latency(r, f / 1000),
            " ms",
        ),
    ],
    "transactions/two_phase_commit": [
        Calculation(
            "In two-phase commit, a coordinator contacts {n} participants in parallel, and they all vote yes. Every "
            "message takes exactly {d} ms. A participant's forced write takes {p} ms, and the coordinator's takes {c} "
            "ms. How long does it take from the first prepare request to the commit point?",
            {"n": range(2, 8), "d": range(12, 61, 3), "p": range(2, 10), "c": range(1, 5)},
            "The request, the participant's write, the vote and the coordinator's write follow one another.",
            "{d} + {p} + {d} + {c}",
            lambda model, n, d, p, c: 1000 * model.mean_latency(n, Constant(d / 1000), (p + c) / 1000),
            " ms",
            precision="exactly",
        ),
    ],
    "transactions/three_phase_commit": [
        Calculation(
            "Three-phase commit has {n} participants. Every message takes exactly {d} ms, and disk writes take no "
            "time. How long does it take from the first prepare request until the coordinator may commit?",
            {"n": range(2, 8), "d": range(12, 61, 3)},
            "The vote takes one round trip, and the pre-commit phase another.",
            "4 × {d}",
            lambda model, n, d: 1000 * model.latency_quantile(0.5, "three-phase commit", n, Constant(d / 1000)),
            " ms",
            precision="exactly",
        ),
    ],
}
"""The questions, by the path of their chapter."""
