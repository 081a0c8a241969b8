"""What went wrong with a swap of two keys, read off a short run, and said in a sentence."""

from __future__ import annotations

from collections import Counter
from typing import Any

from distlib.project._names import group_of, is_first_server
from distlib.project.hints.shard_events import STILL_TALKS, Told, came_again, is_between, requests, told
from distlib.runtimes.trace import Event, Kind, Trace

BEGIN = (
    "Begin with this: the group of the key that is first in the alphabet holds it, which means that it says nothing to "
    "other requests for it, and sends its text to `others`. They put that into their key, and send back what was there."
)


def swaps(trace: Trace) -> list[Event]:
    """Return every request for a swap that a client sends."""
    return [event for event in requests(trace) if event.value.operation[0] == "swap"]


def are_together(trace: Trace, swap: Event) -> bool:
    """Return whether one group has both keys of a swap: what it had at first, and what has moved to it."""
    servers: dict[str, Any] = {event.node: event.state for event in trace.of(Kind.START) if is_first_server(event.node)}
    first = {key: group_of(name) for name, server in servers.items() for key in server.look("keys")}
    moved = Counter(one.key for one in told(trace) if one.operation[0] == "move" and one.event.number < swap.number)
    key, other = swap.value.operation[1:]
    return (first[key] == first[other]) == ((moved[key] + moved[other]) % 2 == 0)


def explain_swap(trace: Trace) -> str:
    """Say why a swap of two keys does not look like one thing."""
    first, answers = swaps(trace)[0], [*told(trace)]
    client, (_, key, other) = first.node, first.value.operation
    what = f"What clients see of {key} and {other} is no exchange:"
    last = swaps(trace)[-1]
    if are_together(trace, last):
        _, one, two = last.value.operation
        if len(held := {key, other} & {one, two}) == 1:
            return (
                f"{last.node} swaps {one} and {two}, while {min(held)} is held for the swap of {key} and "
                f"{other}. Say nothing to {last.node} until that one is over: whoever has no answer asks again."
            )
        return f"{what} both are in one group here. So it changes both at once, with one entry of its log."
    if not any(is_between(event) and event.number > first.number for event in trace.of(Kind.SEND)):
        return f"{client} swaps {key} and {other}, which are in two groups, and one group answers alone. {BEGIN}"
    began = [event.node for event in trace.of(Kind.DELIVER) if event.value == first.value]
    if others := [one.server for one in answers if began and is_successor(one, began[0], first)]:
        return (
            f"{what} {began[0]} began it, and {others[0]}, who leads now, does not know. Put it into the log, and tell "
            "the other group when a majority has confirmed it."
        )
    if crashes := trace.of(Kind.CRASH):
        who = crashes[-1].node
        if f"{group_of(who)}2" in trace.names and came_again(trace, crashes[-1], trace[-1], group_of(who)):
            return (
                f"{what} after a crash, before it knew what is committed, {who} got an old message, and did its part "
                "once more. Look once more whether a swap is done when you do what the entry says."
            )
        return (
            f"{what} after a crash {who} does not know how far it was. Save which keys it holds, for whom, and what it "
            "has already changed, before it says so."
        )
    if any(came_again(trace, first, trace[-1], group) for group in ("s", "t")):
        return (
            f"{what} a message between the groups came twice, and did its work twice. Remember which swaps are done, "
            "and ignore what is said of them once more."
        )
    before = {one.key: one.text for one in answers if one.event.number < first.number}
    if any(one.operation == first.value.operation and one.text == before.get(key) for one in answers):
        return (
            f"{client} swaps {key} and {other}, and is told “{before[key]}”: that was in {key} before. The answer is "
            f"what is in {key} afterwards."
        )
    return (
        f"{what} one of them shows it, and the other does not. From the moment in which a group agrees until it knows "
        "the end, it holds its key: it says nothing to other requests for it."
    )


def is_successor(one: Told, leader: str, since: Event) -> bool:
    """Return whether another server of the leader's group answers later."""
    return one.event.number > since.number and group_of(one.server) == group_of(leader) and one.server != leader


def insists(trace: Trace) -> set[str]:
    """Return the groups that ask the other one again, with nobody having asked them."""
    by_number = {event.number: event for event in trace.of(Kind.TIMER)}
    return {group_of(event.node) for event in trace.of(Kind.SEND) if is_between(event) and event.cause in by_number}


def explain_waiting_swap(trace: Trace) -> str:
    """Return why somebody who swaps waits for ever, or whoever comes after."""
    answers = [*told(trace)]
    done = {(one.client, one.event.value.serial) for one in answers}
    waiting = {event.node: event for event in swaps(trace) if (event.node, event.value.serial) not in done}
    first = min(waiting.values(), key=lambda event: event.number, default=swaps(trace)[0])
    client, (_, key, other) = first.node, first.value.operation
    if len({event.value.operation[1] for event in waiting.values()}) > 1 and len(insists(trace)) > 1:
        both = " and ".join(sorted(waiting))
        return (
            f"{both} swap {key} and {other} at the same time. One group has begun one swap, "
            "the other group the other, and neither ever gets both keys. Let the same group begin both, for example "
            "that of the key that is first in the alphabet."
        )
    if crashes := trace.of(Kind.CRASH):
        return (
            f"Two keys are being swapped, {crashes[-1].node} crashes, and the others wait for its word for ever. Save "
            "what it has begun, promised and ended, and go on with it after `on_start`."
        )
    if are_together(trace, first):
        return (
            f"{client} swaps {key} and {other}, and gets no answer. Both are in one group here: it need not ask the "
            "other one, and changes both at once."
        )
    if not any(is_between(event) for event in trace.of(Kind.SEND)):
        return f"{client} swaps {key} and {other}, and gets no answer. {BEGIN}"
    if sum(is_between(event) for event in trace.of(Kind.DELIVER)) < STILL_TALKS:
        return (
            "Two keys are being swapped, and a message between the groups is lost. So one waits for ever, and holds "
            "its key. Send it again, after a while, until the other has confirmed."
        )
    if any(came_again(trace, swaps(trace)[0], trace[-1], group) for group in ("s", "t")):
        return (
            "A swap is over, and a group holds its key for it once more: an old message asked for it. Remember which "
            "swaps are over, and ignore what still comes of them."
        )
    return (
        "A group holds its key for a swap, and never hears how it has ended. Whoever holds a key asks for that again "
        "and again."
    )
