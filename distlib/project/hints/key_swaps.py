"""Hints for step 8: diagnose a counterexample in which a transaction swaps the values of two keys."""

from __future__ import annotations

from collections import Counter
from itertools import product
from typing import Any

from distlib.project._names import group_of, is_first_server
from distlib.project.hints.shard_events import Told, _crashes, came_again, is_between, requests, told
from distlib.runtimes.trace import Event, Kind, Trace

BEGIN = (
    "To get started, let the group that owns the alphabetically first key act as the coordinator. It locks its key, "
    "and asks the servers in `others` to lock theirs and report its value. Once it knows both values, it updates its "
    "own key, and tells the other group to do the same."
)


def swaps(trace: Trace) -> list[Event]:
    """Return the events in which a client sends a swap request."""
    return [event for event in requests(trace) if event.value.operation[0] == "swap"]


def are_together(trace: Trace, swap: Event) -> bool:
    """Return whether one group owns both keys of a swap, taking earlier moves into account."""
    servers: dict[str, Any] = {event.node: event.state for event in trace.of(Kind.START) if is_first_server(event.node)}
    first = {key: group_of(name) for name, server in servers.items() for key in server.look("keys")}
    moved = Counter(one.key for one in told(trace) if one.operation[0] == "move" and one.event.number < swap.number)
    key, other = swap.value.operation[1:]
    return (first[key] == first[other]) == ((moved[key] + moved[other]) % 2 == 0)


def explain_swap(trace: Trace) -> str:
    """Return a hint that explains why a swap of two keys wasn't atomic."""
    first, answers = swaps(trace)[0], [*told(trace)]
    client, (_, key, other) = first.node, first.value.operation
    last = swaps(trace)[-1]
    if are_together(trace, last):
        _, one, two = last.value.operation
        if said := _swaps_locked_key(trace):
            return said
        if sum(event.value == last.value for event in trace.of(Kind.DELIVER)) > 1:
            return (
                f"The request to swap {one} and {two} arrives twice, so the keys may have been swapped back. "
                "Deduplicate a swap at the moment when you apply it, like any other request."
            )
        return ""
    if not any(is_between(event) and event.number > first.number for event in trace.of(Kind.SEND)):
        return f"The keys {key} and {other} belong to different groups, but neither group contacts the other. {BEGIN}"
    before = {one.key: one.text for one in answers if one.event.number < first.number}
    if any(one.operation == first.value.operation and one.text == before.get(key) for one in answers):
        return (
            f"Client {client} receives “{before[key]}”, which is the value that {key} had before the swap. The reply "
            f"should contain the value that {key} has after the swap."
        )
    began = [event.node for event in trace.of(Kind.DELIVER) if event.value == first.value]
    if others := [one.server for one in answers if began and is_successor(one, began[0], first)]:
        return (
            f"{began[0]} started the swap, and the new leader {others[0]} may not know about it. Append the swap to "
            "the log, and contact the other group only after that entry is committed."
        )
    if crashes := trace.of(Kind.CRASH):
        return (
            f"{crashes[-1].node} crashes, so it has probably forgotten how far the swap had progressed. Before you "
            "send a message about a swap, save which keys are locked, which swaps have finished, and any values that "
            "you have changed."
        )
    if any(came_again(trace, first, trace[-1], group) for group in ("s", "t")):
        return (
            "A message between the groups arrives twice, and probably both copies took effect. Record which swaps have "
            "finished, and check that record when you apply a message or its log entry."
        )
    return (
        "A request may have been served in the middle of a swap. A group must keep its key locked, ignoring reads as "
        "well as writes, from the moment it agrees to the swap until it learns the outcome."
    )


def _swaps_locked_key(trace: Trace) -> str:
    """Return a hint if a swap within one group shares a key with a swap across the groups, or ""."""
    within = [swap for swap in swaps(trace) if are_together(trace, swap)]
    across = [swap for swap in swaps(trace) if swap not in within]
    for local, locking in product(within, across):
        keys, locked = local.value.operation[1:], locking.value.operation[1:]
        if len(shared := {*keys} & {*locked}) == 1:
            return (
                f"Client {local.node} swaps {' and '.join(keys)} while {min(shared)} may still be locked for the swap "
                f"of {' and '.join(locked)}. A swap within one group needs both of its keys to be free. Otherwise, "
                f"skip the request, since {local.node} will keep retrying."
            )
    return ""


def is_successor(one: Told, leader: str, since: Event) -> bool:
    """Return whether a reply was sent after the event `since`, by a different server in the leader's group."""
    return one.event.number > since.number and group_of(one.server) == group_of(leader) and one.server != leader


def insists(trace: Trace) -> set[str]:
    """Return the groups that send to the other group when a timer fires, which suggests that they retransmit."""
    by_number = {event.number: event for event in trace.of(Kind.TIMER)}
    return {group_of(event.node) for event in trace.of(Kind.SEND) if is_between(event) and event.cause in by_number}


def explain_waiting_swap(trace: Trace) -> str:
    """Return a hint that explains why a swap, or a later request for one of its keys, never completes."""
    answers = [*told(trace)]
    done = {(one.client, one.event.value.serial) for one in answers}
    waiting = {event.node: event for event in swaps(trace) if (event.node, event.value.serial) not in done}
    first = min(waiting.values(), key=lambda event: event.number, default=swaps(trace)[0])
    _, key, other = first.value.operation
    if len({event.value.operation[1] for event in waiting.values()}) > 1 and len(insists(trace)) > 1:
        both = " and ".join(sorted(waiting))
        return (
            f"Clients {both} swap {key} and {other} concurrently, and both groups keep sending messages. This looks "
            "like a deadlock, in which each has locked its own key and waits for the other's. Let the same group "
            "coordinate both swaps, for example the one that owns the alphabetically first key."
        )
    sent = [event for event in trace.of(Kind.SEND) if is_between(event)]
    if crashes := _crashes(trace):
        return (
            f"{crashes[-1].node} crashes, so it may have forgotten a swap that the other servers are waiting for. Save "
            "which swaps it has started, prepared and finished, and resume the unfinished ones after `on_start`."
        )
    if waiting and are_together(trace, first):
        return f"One group owns both {key} and {other}, so it can swap them without contacting the other group."
    if not sent:
        return f"Neither group ever contacts the other about the swap. {BEGIN}"
    arrived = {(event.peer, event.value) for event in trace.of(Kind.DELIVER)}
    if any((event.node, event.value) not in arrived for event in sent):
        return (
            "A message between the groups is lost and never sent again, so a key probably stays locked. Retransmit "
            "each message periodically until the other group acknowledges it."
        )
    if any(is_between(event) for event in trace.of(Kind.DUPLICATE)):
        return (
            "The network duplicates a message between the groups. Could the duplicate make a group lock its key again "
            "for a swap that has already finished? Record which swaps have finished, and don't take a lock for them "
            "again."
        )
    return ""
