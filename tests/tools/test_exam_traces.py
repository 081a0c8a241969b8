"""Each printed question is solved again, on the book's own code or, if that made the key, from the definitions."""

import ast
import json
import re
from dataclasses import dataclass, replace
from itertools import permutations
from random import Random

from book.question_bank.traces import (
    floodset,
    hold_back,
    ntp,
    optimistic,
    quorums,
    retries,
    ricart_agrawala,
    ring,
    snapshot,
)
from distlib import node
from distlib.caching.distribution import placement
from distlib.consistency.timestamps.ntp import ClockSample
from distlib.consistency.voting.protocol import Client, Replica, Version
from distlib.judge import Operation, check_linearizable, register
from tests.repository import ROOT, source_of
from tests.tools.test_exam_reasoning import rows


def drawn(kind):
    return [kind.draw(Random(seed)) for seed in range(200)]


def numbers(text):
    return [int(number) for number in re.findall(r"(?<!\w)-?\d+", text)]


def bold(answer, part):
    """Return what the key prints in bold for one part of a question."""
    lines = [line for line in answer.splitlines() if line.removeprefix("- ").startswith(f"({part})")]
    return " ".join(re.findall(r"\*\*(.*?)\*\*", " ".join(lines)))


def chapters_banks():
    """Return the classes that the background chapter defines for its banks, by name."""
    wanted = {"Done", "Bank", "CarefulBank", "LatestOnlyBank"}
    names = {"__name__": __name__, "dataclass": dataclass, "replace": replace, **vars(node)}
    for cell in json.loads((ROOT / "chapters/background.ipynb").read_text("utf-8"))["cells"]:
        if cell["cell_type"] == "code":
            body = [each for each in ast.parse(source_of(cell)).body if getattr(each, "name", "") in wanted]
            exec(compile(ast.Module(body, []), "background", "exec"), names)
    return names


def test_the_chapters_banks_withdraw_in_the_steps_that_the_key_names():
    banks = chapters_banks()
    designs = {"a": "Bank", "b": "Bank", "c": "CarefulBank", "d": "LatestOnlyBank", "e": "CarefulBank"}
    for question, answer in drawn(retries):
        amounts = dict(zip(["Ann", "Bob", "Cat"], numbers(question), strict=False))
        for design, name in designs.items():
            bank, have_sent, withdrawals = banks[name](), set(), []
            for step, event in rows(question):
                client = event.split()[0]
                if "crashes" in event:
                    bank, _ = bank.on_start(None if design == "c" else bank.book)
                elif "it is lost" not in event and not (design == "a" and client in have_sent):
                    before, (bank, _) = bank, bank.on_take(client, client)
                    withdrawals += [(amounts[client], int(step))] * (len(bank.book) - len(before.book))
                have_sent.add(client)
            total, *working = numbers(re.search(rf"(?m)^- \({design}\).*", answer)[0])
            assert [*zip(working[::2], working[1::2], strict=True)] == withdrawals
            assert total == sum(amount for amount, _ in withdrawals)
        assert len({bold(answer, design) for design in designs}) == 5


def test_the_ntp_intervals_are_the_offsets_that_the_samples_allow():
    for question, answer in drawn(ntp):
        samples = [ClockSample(*map(int, row[1:])) for row in rows(question)]
        first, second = ([offset for offset in range(-300, 300) if one.allows(offset)] for one in samples)
        both = sorted({*first} & {*second})
        assert numbers(bold(answer, "a")) == [value for one in samples for value in (one.delay, one.offset)]
        assert numbers(bold(answer, "b")) == [
            value for allowed in (first, second) for value in (len(allowed) // 2, allowed[0], allowed[-1])
        ]
        assert numbers(bold(answer, "c")) == [both[0], both[-1]]
        assert both not in (first, second)
        (offset,), (request, reply) = numbers(question.partition("In fact")[2]), numbers(bold(answer, "d"))
        assert (samples[0].t1 + request + offset, samples[0].t3 - offset + reply) == (samples[0].t2, samples[0].t4)
        assert offset in both


def deliveries(arrivals, is_causal):
    """Yield what each arrival delivers, D and the queue, by the chapter's printed rules."""
    counts, queue = [0, 0, 0], []

    def is_ready(sender, _, vector):
        has_past = all(vector[other] <= counts[other] for other in range(3) if other != sender)
        return vector[sender] == counts[sender] + 1 and (has_past or not is_causal)

    for text, sender, vector in arrivals:
        queue.append((["Ann", "Bob", "Cat"].index(sender), text, numbers(vector)))
        delivered = []
        while ready := sorted(message for message in queue if is_ready(*message)):
            queue.remove(ready[0])
            counts[ready[0][0]] += 1
            delivered.append(ready[0][1])
        yield delivered, [*counts], [text for _, text, _ in queue]


def test_the_hold_back_queue_follows_the_chapters_rules_and_empties():
    for question, answer in drawn(hold_back):
        printed = [
            (re.findall(r"\b[u-z]\b", delivered), numbers(counts), re.findall(r"(\w) waits", queue))
            for _, delivered, counts, queue in rows(answer)
        ]
        assert printed == [*deliveries(rows(question), is_causal=True)]
        assert printed[-1][1:] == ([2, 2, 2], [])
        for part, is_causal in {"a": True, "b": False}.items():
            order = [text for delivered, _, _ in deliveries(rows(question), is_causal) for text in delivered]
            assert bold(answer, part) == ", ".join(order)
        assert len({bold(answer, "a"), bold(answer, "b"), "u, v, w, x, y, z"}) == 3


def test_the_snapshots_run_is_fifo_and_its_channels_hold_the_transfers_that_cross_the_cut():
    for question, answer in drawn(snapshot):
        balances = dict(zip("ABC", numbers(question), strict=False))
        total, queues = sum(balances.values()), {channel: [] for channel in permutations("ABC", 2)}
        recorded, sent_before_cut, crossing = {}, set(), {}
        for step, event in rows(question):
            name, action, amount, other = event[0], event.split()[1], sum(numbers(event)), event[-2]
            if action == "sends":
                balances[name] -= amount
                queues[name, other].append(amount)
                sent_before_cut |= set() if name in recorded else {amount}
            elif action == "receives":
                assert queues[other, name].pop(0) == amount  # A marker counts as 0.
                balances[name] += amount
                if name in recorded and amount in sent_before_cut:
                    crossing.setdefault(f"{other} → {name}", []).append(str(amount))
            if not amount and name not in recorded:
                recorded[name] = [int(step), balances[name]]
                for other in "ABC".replace(name, ""):
                    queues[name, other].append(0)
        assert not any(queues.values())
        assert numbers(bold(answer, "a")) == [number for pair in recorded.values() for number in pair]
        assert bold(answer, "b") == " ".join(f"{name} {', '.join(crossing[name])}" for name in sorted(crossing))
        assert len(numbers(bold(answer, "b"))) >= 2
        assert numbers(bold(answer, "c")) == [total]


def test_the_chapters_ring_places_and_moves_the_keys_as_the_key_says(monkeypatch):
    monkeypatch.setattr(placement, "hash_of", lambda position: position)
    for question, answer in drawn(ring):
        keys = numbers(re.search(r"hash to (.*)", question)[1])
        points = sorted((position, server) for server, row in rows(question) for position in numbers(row))
        joined = sorted(points + [(position, "D") for position in numbers(re.search(r"D joins.*", question)[0])])
        survivors = [point for point in points if f"{point[1]} fails" not in question]
        owners = [placement.on_ring(position, points) for position in range(100)]
        assert not {*keys} & {position for position, _ in joined}
        assert bold(answer, "a") == " ".join(f"{key} → {owners[key]}" for key in keys)
        assert numbers(bold(answer, "b")) == [owners.count(server) for server in "ABC"]
        for part, changed in {"c": joined, "d": survivors}.items():
            moves = [(key, owners[key], placement.on_ring(key, changed)) for key in keys]
            moved = [f"{key} {old} {new}" for key, old, new in moves if old != new]
            assert bold(answer, part) == " ".join(moved)
            assert len(moved) >= 2


class HastyClient(Client):
    def found(self):
        return self.finish()


def perform(client, replicas, order):
    """Run a client's operation, with the fewest replies from `order`. Return its `Complete`, or None if it blocks."""
    client, effects = client.on_start(None)
    while not isinstance(effects[-1], node.Complete):
        request = next(effect.message for effect in effects if isinstance(effect, node.Send))
        for name in order:
            replicas[name], (*_, reply) = replicas[name].on_message("client", request)
            client, effects = client.on_message(name, reply.message)
            if effects:
                break
        else:
            return None
    return effects[-1]


def test_the_chapters_clients_return_the_versions_and_tolerate_the_crashes_in_the_key():
    for question, answer in drawn(quorums):
        (n, w, _, new), (r,) = numbers(question)[:4], numbers(bold(answer, "a"))
        assert r + w == n + 1
        (_, *versions), *_, ann, bob, cat = rows(question)
        start = {f"r{place}": Replica(Version(int(one), int(one))) for place, one in enumerate(versions, 1)}
        assert sum(int(one) >= new - 1 for one in versions) >= w > versions.count(str(new))
        names = tuple(start)
        writer, hasty = Client(names, r, w, (1,)), HastyClient(names, r, w, ("read",))
        careful = Client(names, r, w, ("read",))
        assert numbers(bold(answer, "b")) == [
            max(crashes for crashes in range(n) if perform(client, dict(start), names[crashes:]))
            for client in (writer, hasty, careful)
        ]
        for part, client in {"c": hasty, "d": careful}.items():
            replicas, violators = dict(start), []
            history = [Operation("writer", ("write", new), None, 0, 99)]
            for time, (reader, order) in enumerate([ann, bob, cat], 1):
                result = perform(client, replicas, order.split(", ")).result
                history.append(Operation(reader, ("read",), result, 2 * time, 2 * time + 1))
                if check_linearizable(history, register(new - 1)).answer != "linearizable":
                    violators.append(reader)
            assert bool(violators) == (part == "c")
            assert numbers(bold(answer, part)) == [read.result for read in history[1:]]
            assert re.findall("Ann|Bob|Cat", bold(answer, part)) == violators[:1]


def test_floodsets_key_follows_the_printed_crashes():
    verdicts = set()
    for question, key in drawn(floodset):
        known = {name: {int(value)} for name, value in zip("abcde", rows(question)[0][1:], strict=True)}
        crashes = re.findall(r"Node (.) crashes in round (\d).*? only (.*?)\.", question)
        for number in (1, 2, 3):
            reach = {name: peers.split(" and ") for name, when, peers in crashes if int(when) == number}
            known = {
                name: set().union(*(known[sender] for sender in known if name in reach.get(sender, known)))
                for name in known.keys() - reach
            }
            assert {row[0]: {*numbers(row[number])} for row in rows(key) if row[number] != "crashed"} == known
            if number == 2:
                early = [min(known[name]) for name in sorted(known)]
        assert {*numbers(bold(key, "b"))} == {*map(min, known.values())}
        assert numbers(bold(key, "c")) == early
        assert ("violates" in key) == (len({*early}) > 1)
        verdicts.add("violates" in key)
    assert verdicts == {True, False}


def test_ricart_and_agrawalas_key_follows_the_order_of_the_pairs():
    for question, key in drawn(ricart_agrawala):
        last, holder, crashed = re.search(r"(?s)p1 to p(\d).*While (p\d).*that (p\d) crashes", question).groups()
        waiting = re.findall(r"\| (p\d)", question)
        order = [name for _, name in sorted(zip(numbers(str(rows(question))), waiting, strict=True))]
        line = [holder, *order]
        for number, deferred in enumerate(rows(key)[0][1:], 1):
            later = line[line.index(f"p{number}") + 1 :] if f"p{number}" in line else []
            assert re.findall(r"p\d", deferred) == sorted(later)
        assert bold(key, "b").split(", ") == order
        assert numbers(bold(key, "c")) == [4 * 2 * (int(last) - 1)]
        assert bold(key, "d").split(", ") == order[: order.index(crashed)]


def commits(schedule, validated):
    """Return who commits if "r" or "w" steps are validated, each one's snapshot, and the last writer of each row."""
    committed, snapshots, writers = [], {}, dict.fromkeys("xyz")
    for action, number, *_ in schedule:
        snapshots.setdefault(number, writers.copy())
        used = [step[3] for step in schedule if step.startswith(validated + number)]
        if action == "c" and all(writers[row] == snapshots[number][row] for row in used):
            committed.append(number)
            writers |= {step[3]: number for step in schedule if step.startswith(f"w{number}")}
    return committed, snapshots, writers


def explains(order, schedule):
    """Return whether a serial order has the reads and the final rows that snapshot isolation gives."""
    _, snapshots, final = commits(schedule, "w")
    writers = dict.fromkeys("xyz")
    for action, number, _, row, _ in (step for one in order for step in schedule if step[1] == one and step[0] != "c"):
        if action == "w":
            writers[row] = number
        elif writers[row] != snapshots[number][row]:
            return False
    return writers == final


def test_the_key_on_optimistic_control_names_the_aborts_and_every_serial_order():
    verdicts = set()
    for question, key in drawn(optimistic):
        schedule = question.split("`")[1].split()
        for part, validated in ("a", "r"), ("b", "w"):
            assert {*re.findall(r"\d", bold(key, part))} == {*"123"} - {*commits(schedule, validated)[0]}
        orders = [order for order in permutations(sorted(commits(schedule, "w")[0])) if explains(order, schedule)]
        assert bold(key, "c") == ("Yes" if orders else "No")
        if orders:
            listed = re.search(r"serial order (.*?)\.", key)[1].split(" or ")
            assert [tuple(re.findall(r"\d", order)) for order in listed] == orders
        verdicts.add(bool(orders))
    assert verdicts == {True, False}
