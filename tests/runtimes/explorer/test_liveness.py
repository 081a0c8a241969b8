"""`eventually` claims: fairness, lassos, limits and views, and a comparison with a naive search for fair cycles."""

from collections import Counter
from dataclasses import dataclass, replace
from random import Random

import pytest

from distlib import explore, leave_out, spacetime
from distlib.consistency.consensus import LEADER, servers
from distlib.consistency.paxos.protocol import Acceptor, Proposer
from distlib.node import CancelTimer, Choose, Node, Save, Send, SetTimer
from distlib.runtimes.explorer.exploration import Limit, Verdict
from distlib.runtimes.trace import Kind
from tests.runtimes.explorer.naive_explorer import NaiveExplorer, Place, State


@dataclass(frozen=True)
class Client(Node):
    retries: bool = True
    done: bool = False

    def on_start(self, saved):
        return self, (Send("server", "request"), *[SetTimer("retry", (1, 2))] * self.retries)

    def on_timer(self, name):
        return self.on_start(None)

    def on_message(self, source, message):
        return replace(self, done=True), (CancelTimer("retry"),)


@dataclass(frozen=True)
class Server(Node):
    def on_start(self, saved):
        return self, ()

    def on_message(self, source, message):
        return self, (Send(source, "reply"),)


RETRYING = {"client": Client(), "server": Server()}
ONE_SHOT = {"client": Client(retries=False), "server": Server()}
DONE = {"done": lambda world: any(client.done for client in world.of(Client))}


def said(found):
    return " ".join(str(found).split())


def test_retries_overcome_a_fair_loss_network_and_the_verdict_states_the_fairness():
    found = explore(RETRYING, eventually=DONE)
    assert found
    assert said(found).startswith('"done" eventually holds.')
    assert "Fairness assumed: a timer that stays set eventually fires; a message may be lost" in said(found)


@dataclass(frozen=True)
class Coin(Node):
    side: int = 0

    def on_start(self, saved):
        return self, (SetTimer("toss", (1, 2)),)

    def on_timer(self, name):
        return self, (Choose("side", (0, 1)),)

    def on_choice(self, name, side):
        return replace(self, side=side), (SetTimer("toss", (1, 2)),)


@pytest.mark.parametrize(("coins", "heads", "is_luck"), [("a", 2, False), ("ab", 3, False), ("ab", 2, True)])
def test_a_cycle_is_put_down_to_bad_luck_only_if_other_choices_would_reach_the_goal(coins, heads, is_luck):
    nodes = dict.fromkeys(coins, Coin())
    goal = {"heads": lambda world: sum(coin.side for coin in world.of(Coin)) == heads}
    found = explore(nodes, eventually=goal, messages="fifo")
    assert found.violations
    assert ("probability zero" in said(found)) == is_luck


def test_a_single_request_needs_a_reliable_network():
    assert explore(ONE_SHOT, eventually=DONE, messages="fifo")
    for network in ({}, {"messages": "multiset", "losses": 1}):
        found = explore(ONE_SHOT, eventually=DONE, **network)
        lasso = found.violations["done"]
        assert (lasso.cycle_steps, len(lasso.of(Kind.LOSE))) == (0, 1)
        assert "nothing more has to happen" in said(found)


@pytest.mark.parametrize("kind", ["eventually", "eventually_possible"])
def test_repair_assumes_a_restart_but_no_further_crash(kind):
    options = {"crashes": {"server": 1}, kind: DONE}
    assert "stays down" in said(explore(RETRYING, **options))
    assert explore(RETRYING, repair=True, **options)
    assert not explore(RETRYING, repair=True, restarts=0, **options)


@pytest.mark.parametrize(
    ("options", "limit"),
    [
        ({"timers": 2}, Limit.TIMERS),
        ({"timers": 0}, Limit.TIMERS),
        ({"max_states": 1}, Limit.MAX_STATES),
        ({"max_depth": 2}, Limit.MAX_DEPTH),
        ({"within": lambda world: len(world.in_flight) < 2}, Limit.WITHIN),
    ],
)
@pytest.mark.parametrize("always", [{}, {"true": lambda world: True}])
def test_a_limit_is_neither_a_proof_nor_a_liveness_bug(options, limit, always):
    found = explore(RETRYING, eventually=DONE, always=always, **options)
    assert (found.verdict, found.stopped_by) == (Verdict.BOUNDS_REACHED, limit)
    assert "holds" not in said(found)


def test_a_goal_that_holds_at_the_start_gets_a_warning():
    found = explore(RETRYING, eventually={"waiting": lambda world: not world.nodes["client"].done})
    assert not found
    assert "already holds at the start" in said(found)


@dataclass(frozen=True)
class Busy(Node):
    """Returns every message, and finishes when its timer fires, if it `finishes` at all."""

    peer: str
    finishes: bool = True
    done: bool = False

    def on_start(self, saved):
        return self, (Send(self.peer, "ping"), SetTimer("alarm", (5, 5)))

    def on_message(self, source, message):
        return self, (Send(source, "ping"),)

    def on_timer(self, name):
        return replace(self, done=self.finishes), ()


@pytest.mark.parametrize("finishes", [True, False])
def test_the_timer_of_a_node_that_is_always_busy_still_fires(finishes):
    nodes = {"busy": Busy("server", finishes), "server": Server()}
    goal = {"done": lambda world: world.nodes["busy"].done}
    found = explore(nodes, eventually=goal, messages="fifo", premature_timeouts=False)
    assert bool(found) == finishes
    assert "busy's timer “alarm” may fire at any time" in said(found)
    assert all(lasso.of(Kind.TIMER) for lasso in found.violations.values())


def test_a_proof_without_premature_timeouts_says_that_it_ignores_races_between_timers():
    options = {"messages": "fifo", "premature_timeouts": False}
    leader = {"a leader": lambda world: any(node.role == LEADER for node in world.nodes.values())}
    assert "such as a split vote, weren't checked" in said(explore(servers(3), eventually=leader, **options))
    assert "split vote" not in said(explore(RETRYING, eventually=DONE, **options))


def test_the_advice_for_retries_that_pile_up_decides_the_claim():
    options = {"eventually": DONE, "messages": "multiset"}
    with pytest.raises(OverflowError) as overflow:
        explore(RETRYING, **options)
    limited, cut_short = (said(explore(RETRYING, **options, **limit)) for limit in ({"timers": 2}, {"max_states": 50}))
    for advice in (str(overflow.value), limited, cut_short):
        assert "try `premature_timeouts=False` or messages='set'" in advice
    assert "`timers`" not in f"{overflow.value} {cut_short}"
    assert explore(RETRYING, **options, premature_timeouts=False)
    assert explore(RETRYING, eventually=DONE, messages="set")


def test_the_advice_for_an_endless_search_of_a_set_network_names_options_that_can_be_combined():
    leader = {"a leader": lambda world: any(node.role == LEADER for node in world.nodes.values())}
    advice = said(explore(servers(2), eventually=leader, max_states=100))
    assert "Try messages='fifo' with `premature_timeouts=False`" in advice
    assert "`timers`" not in advice
    assert explore(servers(2), eventually=leader, messages="fifo", premature_timeouts=False)


def paxos(proposers):
    acceptors = ("a1", "a2", "a3")
    nodes = {f"p{ballot}": Proposer(f"v{ballot}", acceptors, ballot, (1, 2)) for ballot in range(1, proposers + 1)}
    return nodes | dict.fromkeys(acceptors, Acceptor())


def ranks(world):
    ballots = [node.ballot for node in world.of(Proposer)] + [node.promised for node in world.of(Acceptor)]
    rank = sorted({*ballots, *(message.ballot for _, _, message in world.in_flight)}).index
    flying = frozenset((source, target, type(each), rank(each.ballot)) for source, target, each in world.in_flight)
    return tuple(map(rank, ballots)), flying, tuple((len(p.promises), len(p.accepts)) for p in world.of(Proposer))


CHOSEN = {"chosen": lambda world: any(node.chosen for node in world.of(Proposer))}
PATIENT = {"eventually": CHOSEN, "messages": "fifo", "premature_timeouts": False}


def test_a_single_paxos_proposer_is_live_if_its_timeout_is_long_enough():
    assert explore(paxos(1), **PATIENT)
    assert explore(paxos(1), view=ranks, **PATIENT).verdict is not Verdict.VIOLATED


@pytest.mark.slow
def test_two_paxos_proposers_can_duel_forever():
    found = explore(paxos(2), view=ranks, **PATIENT)
    lasso = found.violations["chosen"]
    cycle = [event for event in lasso if event.time_seconds > lasso.stem_steps]
    assert {event.node for event in cycle if event.kind is Kind.TIMER} == {"p1", "p2"}
    assert not any(getattr(event.state, "chosen", None) for event in lasso)
    assert "assumes that the view hides nothing" in said(found)
    assert lasso.cycle_steps <= 20  # one round of each proposer
    assert spacetime(lasso, "A duel.", width=640).alt.endswith("repeat forever.")


@dataclass(frozen=True)
class Counting(Node):
    limit: int
    count: int = 0

    def on_start(self, saved):
        return self, (SetTimer("tick", (1, 2)),)

    def on_timer(self, name):
        return replace(self, count=self.count + 1).on_start(None)


def test_a_diagram_marks_the_cycle_of_a_lasso_even_if_it_consists_of_timers_alone():
    never = {"never": lambda world: False}
    lasso = explore({"a": Counting(-1)}, eventually=never, messages="fifo", view=lambda world: ()).violations["never"]
    figure = spacetime(lasso, "A timer fires forever.")
    assert figure.alt.endswith("Step 1 repeats forever.")
    assert ">repeats forever<" in figure.html


def test_a_diagram_marks_no_cycle_in_a_run_that_stops():
    lasso = explore(ONE_SHOT, eventually=DONE).violations["done"]
    assert "forever" not in spacetime(lasso, "The request is lost.").html
    assert str(lasso).endswith("\nNothing more happens.")


def test_a_goal_that_waits_for_an_empty_network_gets_a_warning_if_messages_never_leave_it():
    quiet = {"quiet": lambda world: not world.in_flight}
    assert "would be reached if `world.in_flight` were empty" in said(explore(ONE_SHOT, eventually=quiet))
    assert explore(ONE_SHOT, eventually=quiet, messages="multiset")


def test_a_view_that_hides_progress_gives_neither_a_lasso_nor_a_proof():
    options = {"eventually": {"full": lambda world: world.nodes["a"].count == world.nodes["a"].limit}}
    options |= {"messages": "fifo", "view": lambda world: ()}
    assert explore({"a": Counting(50)}, **options).stopped_by is Limit.VIEW
    assert explore({"a": Counting(-1)}, **options).violations["full"].cycle_steps == 1


@pytest.mark.parametrize(
    ("options", "reason"),
    [
        ({"eventually": DONE, "view": len}, "any number of messages may be lost"),
        ({"eventually": DONE, "premature_timeouts": False}, "never happens with messages='set'"),
        ({"always": DONE, "view": len, "messages": "fifo"}, "applies only to `eventually`"),
        ({"always": DONE, "eventually": DONE}, "both have a claim named 'done'"),
        ({"eventually": DONE, "symmetry": ["client", "server"]}, "can't be combined with `eventually`"),
    ],
)
def test_unsupported_combinations_are_refused_with_the_reason(options, reason):
    with pytest.raises(ValueError, match=reason):
        explore(RETRYING, **options)


@pytest.mark.parametrize("options", [{"eventually": DONE, "view": lambda world: 0}, {"symmetry": ["client", "server"]}])
def test_mutation_testing_refuses_the_options_that_it_cannot_apply_to_a_mutant(options):
    with pytest.raises(ValueError, match="`leave_out` doesn't support"):
        leave_out(RETRYING, **options)


def test_a_liveness_claim_detects_a_missing_retry_timer_but_not_a_missing_cancellation():
    assert leave_out(RETRYING, eventually=DONE).unnoticed == ["Client.on_str: cancel timer"]


@dataclass(frozen=True)
class Looping(Node):
    """A random automaton. Unless it `floods`, only a message makes it send one, so that the network stays bounded."""

    seed: int
    peer: str
    floods: bool
    phase: int = 0

    def react(self, stimulus, *, may_send):
        rng = Random(repr((self.seed, self.phase, stimulus)))
        effects = [Send(self.peer, rng.randrange(2))] * (may_send and rng.random() < 0.8)
        effects += rng.choice([[], [SetTimer("t", (1, 2))], [SetTimer("t", (1, 2))], [CancelTimer("t")], [Save(1)]])
        return replace(self, phase=0 if stimulus in (None, "saved") else rng.randrange(3)), tuple(effects)

    def on_start(self, saved):
        return self.react(saved and "saved", may_send=True)

    def on_message(self, source, message):
        return self.react(message, may_send=True)

    def on_timer(self, name):
        return self.react(name, may_send=self.floods)


def has_fair_cycle(naive, is_goal, repair):
    """Try every set of messages that may circulate forever, and compare reachability sets to find the cycles."""
    nothing = Place(None, None, frozenset(), frozenset())
    todo = [State((nothing,) * 2, (), naive.losses, naive.crashes)]
    for node, initial in enumerate(naive.nodes):
        todo = [each for state in todo for each in naive.carry_out(state, node, initial.on_start(None), nothing)]
    edges = {}
    while todo:
        state = todo.pop()
        if state not in edges and not is_goal(state):
            edges[state] = [*labelled_steps(naive, state)]
            todo += naive.following(state)
    messages = sorted({envelope for state in edges for envelope in state.network}) if naive.is_set else []
    for bits in range(2 ** len(messages)):
        circulating = {envelope for at, envelope in enumerate(messages) if bits >> at & 1}
        allowed = {
            state: [
                (after, done)
                for after, done, used in steps
                if after in edges and (not naive.is_set or used <= circulating)
            ]
            for state, steps in edges.items()
        }
        reach = {state: closure(state, allowed) for state in edges}
        for state in edges:
            loop = {other for other in reach[state] if state in reach[other]}
            done = {thing for other in loop for after, things in allowed[other] if after in loop for thing in things}
            due = set.intersection(*(enabled(naive, other, repair) for other in loop))
            if due | {(what, each) for each in circulating for what in ("sent", "delivered")} <= done:
                return True
    return False


def closure(state, allowed):
    found, todo = {state}, [state]
    while todo:
        new = {after for after, _ in allowed[todo.pop()]} - found
        found |= new
        todo += new
    return found


def enabled(naive, state, repair):
    due = {("timer", node) for node, place in enumerate(state.places) if place.timers}
    due |= {("restart", node) for node, place in enumerate(state.places) if place.node is None and repair}
    return due | {("delivered", envelope) for envelope in state.network if not naive.is_set}


def labelled_steps(naive, state):
    """Yield each fault-free step of a node that is up: its result, what it does, and the messages that it uses."""
    for node, place in enumerate(state.places):
        name, inputs = naive.names[node], []
        for envelope in {each for each in state.network if each[1] == name and place.node}:
            step = place.node.on_message(envelope[0], envelope[2])
            inputs.append((next(naive.deliver(state, envelope)), step, {("delivered", envelope)}, {envelope}))
        for timer in place.timers:
            step = place.node.on_timer(timer)
            after = next(naive.carry_out(state, node, step, place._replace(timers=frozenset())))
            inputs.append((after, step, {("timer", node)}, set()))
        for after, (_, effects), done, used in inputs:
            sent = {(name, each.target, each.message) for each in effects if isinstance(each, Send)}
            done |= {("sent", each) for each in sent}
            done |= {("timer", node) for each in effects if isinstance(each, SetTimer | CancelTimer)}
            yield after, done, used | (sent if state.places[1 - node].node else set())


@pytest.mark.parametrize(
    "seeds", [range(60), pytest.param(range(60, 500), marks=pytest.mark.slow)], ids=["few", "many"]
)
def test_liveness_agrees_with_a_naive_search_on_random_protocols(seeds):
    outcomes = Counter()
    for seed in seeds:
        rng = Random(seed)
        is_set, repair, crashes = rng.random() < 0.5, rng.random() < 0.7, int(rng.random() < 0.3)
        losses = int(not is_set and rng.random() < 0.2)
        nodes = {"a": Looping(2 * seed, "b", is_set), "b": Looping(2 * seed + 1, "a", is_set)}
        goal = {(a, b) for a in range(3) for b in range(3) if (a or b) and rng.random() < 0.4}

        def is_goal(both, goal=goal):
            return tuple(node and node.phase for node in both) in goal

        found = explore(
            nodes,
            eventually={"goal": lambda world: is_goal(world.nodes.values())},
            messages="set" if is_set else "multiset",
            losses=losses,
            crashes=crashes,
            repair=repair,
        )
        naive = NaiveExplorer(nodes, is_set=is_set, losses=losses, crashes=crashes)
        fails = has_fair_cycle(naive, lambda state: is_goal(place.node for place in state.places), repair)
        assert found.verdict is (Verdict.VIOLATED if fails else Verdict.HOLDS), seed
        for lasso in found.violations.values():
            steps = range(lasso.stem_steps + lasso.cycle_steps + 1)
            worlds = [replace(lasso, events=tuple(e for e in lasso if e.time_seconds <= n)).world for n in steps]
            assert not any(is_goal(world.nodes.values()) for world in worlds), seed
            assert worlds[lasso.stem_steps].nodes == worlds[-1].nodes, seed
        outcomes[is_set, min(found.violations["goal"].cycle_steps, 1) if fails else None] += 1
    assert len(outcomes) == 6  # proofs, cycles and dead ends, with both networks


def test_ruling_out_premature_timeouts_never_turns_a_proof_into_a_failure():
    outcomes = set()
    for seed in range(60):
        nodes = {"a": Looping(2 * seed, "b", floods=False), "b": Looping(2 * seed + 1, "a", floods=False)}
        goal = {"goal": lambda world: world.nodes["a"].phase == 2}
        free, patient = (
            explore(nodes, eventually=goal, messages="fifo", premature_timeouts=allowed) for allowed in (True, False)
        )
        assert patient or not free, seed
        outcomes.add((bool(patient), "may fire at any time" in said(patient)))
    assert len(outcomes) == 4
