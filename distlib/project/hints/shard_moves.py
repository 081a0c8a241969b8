"""What went wrong between two groups of servers, read off a short run, and said in a sentence.

What goes wrong with a swap is told in :mod:`distlib.project.hints.key_swaps`.
"""

from __future__ import annotations

from itertools import pairwise

from distlib.project._names import group_of, is_server
from distlib.project.hints.key_swaps import explain_swap, explain_waiting_swap
from distlib.project.hints.raft import explain_stuck
from distlib.project.hints.shard_events import STILL_TALKS, Told, came_again, crashed, is_between, requests, told
from distlib.project.messages import Request
from distlib.runtimes.trace import Event, Kind, Trace


def explain(trace: Trace) -> str:
    """Return which rule between groups is broken, or nothing."""
    if not _has_two_groups(trace):
        return ""
    if any(event.value.operation[0] == "swap" for event in requests(trace)):
        return explain_swap(trace)
    answers = [*told(trace)]
    for rule in (twice, in_two_places, lost, misplaced):
        for place, one in enumerate(answers):
            if says := rule(trace, one, [each for each in answers[:place] if each.key == one.key]):
                return says
    return ""


def _has_two_groups(trace: Trace) -> bool:
    """Return whether a run includes servers of the second group, t."""
    return any(is_server(name) and group_of(name) == "t" for name in trace.names)


def twice(trace: Trace, one: Told, before: list[Told]) -> str:
    """Say why a request took effect twice."""
    letter = next((letter for letter in one.text if one.text.count(letter) > 1), "")
    if not letter or not any(event.value.operation[0] == "move" for event in requests(trace)):
        return ""
    groups = {group_of(event.node) for event in trace.of(Kind.DELIVER) if isinstance(event.value, Request)
              and event.value.operation[-1] == letter}  # fmt: skip
    if len(groups) > 1:
        return (
            f"“{letter}” was appended to {one.key} in one group, and once more in the other, to which {one.key} has "
            "moved. Hand over with the text what each client was answered last."
        )
    return (
        f"{one.server} appends “{letter}” to {one.key} twice, for a key that came to it brought an older memory of the "
        "clients, which replaced its own. Of two memories of a client, keep the one with the later serial number."
    )


def in_two_places(trace: Trace, one: Told, before: list[Told]) -> str:
    """Say why both groups serve a key."""
    moves = {(event.node, event.value.serial) for event in requests(trace)
             if event.value.operation == ("move", one.key) and event.number < one.event.number}  # fmt: skip
    groups = ["s", *(group_of(each.server) for each in (*before, one))]
    changes = sum(left != right for left, right in pairwise(groups))
    if changes <= len(moves):
        return ""
    if not before or not moves:
        return (
            f"{one.server} answers {one.client} about {one.key}, which it has never got. `keys` says what its group "
            "has at first. Who has not got a key says nothing to requests for it."
        )
    return still_there(trace, one.event, one.key)


def was_asked_before(trace: Trace, answer: Event, move: Event) -> bool:
    """Return whether a request came before its group had handed the key over, and the answer only later."""
    came = [event for event in trace.of(Kind.DELIVER) if event.node == answer.node and event.peer == answer.peer
            and isinstance(event.value, Request) and event.number < answer.number]  # fmt: skip
    left = [
        event for event in trace.of(Kind.SEND) if group_of(event.node) == group_of(answer.node) and is_between(event)
    ]
    handed_over = next((event.number for event in left if event.number > move.number), 0)
    return bool(came) and came[-1].number < handed_over and came[-1].number != answer.cause


def still_there(trace: Trace, answer: Event, key: str) -> str:
    """Say why a server still answers for a key that its group has given away; nothing if it has not."""
    who, group = answer.node, group_of(answer.node)
    moves = [each for each in trace.of(Kind.DELIVER) if getattr(each.value, "operation", None) == ("move", key)]
    asked = [each for each in moves if group_of(each.node) == group and each.number < answer.number]
    if not asked:
        return ""
    two = f"{who} still answers for {key}, which has moved to the other group. So {key} is in two places."
    if was_asked_before(trace, answer, asked[-1]):
        return (
            f"{two} When {answer.peer} asked, {key} was still there, and then a move went first. Look once more whose "
            "the key is at the moment in which you do what an entry says, or answer a read."
        )
    if came_again(trace, asked[-1], answer, group):
        return (
            f"{two} A message that handed it over came once more, long after. Count how often a key has moved, and "
            "ignore what is not newer than what you know."
        )
    if crashed(trace, asked[-1], answer, group) and asked[-1].node == who:
        return f"{two} After a crash {who} does not know that it has given it away. Save that before you hand it over."
    if asked[-1].node != who:
        return (
            f"{two} {asked[-1].node} gave it away, and {who}, who leads now, does not know. Put the move into the log, "
            "and hand the key over when a majority has confirmed it."
        )
    return f"{two} From the moment in which you hand a key over, say nothing to requests for it."


def lost(trace: Trace, one: Told, before: list[Told]) -> str:
    """Say why something is gone that a client had been told."""
    if one.operation[0] == "move" or not (gone := {*"".join(each.text for each in before)} - {*one.text}):
        return ""
    what = f"{one.server} has {one.key} without “{min(gone)}”, which a client had been told."
    last = next(each.event for each in reversed(before) if min(gone) in each.text)
    if group_of(last.node) != group_of(one.server) and (says := still_there(trace, last, one.key)):
        return says
    if came_again(trace, last, one.event, group_of(one.server)):
        if crashed(trace, last, one.event, group_of(one.server)):
            return (
                f"{what} After a crash, before it knew what is committed, an old message handed {one.key} over once "
                "more. Look once more whether that is newer than what you know when you do what the entry says."
            )
        return (
            f"{what} {one.key} was handed over once more, by an old message, and replaced what was newer. Count how "
            "often a key has moved, and ignore what is not newer than what you know."
        )
    if crashed(trace, last, one.event, group_of(one.server)):
        return f"{what} It had taken {one.key} over, and lost it in a crash. Save what you get before you confirm it."
    return f"{what} Hand over the text as it is when the key leaves, and answer only once it has come."


def misplaced(trace: Trace, one: Told, before: list[Told]) -> str:
    """Say why a key is not where it was moved to."""
    moves = [each for each in before if each.operation[0] == "move"]
    if not moves or one.operation[0] == "move":
        return ""
    mover, key = moves[-1].client, one.key
    came = [event for event in trace.of(Kind.DELIVER) if event.value.__class__ is Request and event.peer == mover]
    again = [event for event in came if event.value == came[0].value and group_of(event.node) != group_of(came[0].node)]
    if again and any(is_between(event) and event.node == again[0].node for event in trace.of(Kind.SEND)):
        return (
            f"{mover} asked once to move {key}, and it moved there and back: {again[0].node} took a copy of the "
            f"request for a new one. Hand over with {key} also what {mover} is told, and give a copy that answer."
        )
    if any(is_between(event) for event in trace.of(Kind.SEND)) and (says := still_there(trace, one.event, key)):
        return says
    return (
        f"{mover} was told that {key} has moved, and {one.server} still answers for it. Whoever asks from then on is "
        "answered by the other group."
    )


def explain_waiting(trace: Trace, client: str) -> str:
    """Return why a client waits for ever, if there are two groups."""
    if not _has_two_groups(trace):
        return ""
    if any(event.value.operation[0] == "swap" for event in requests(trace)):
        return explain_waiting_swap(trace)
    if said := explain_stuck(trace):
        return said
    crashes = trace.of(Kind.CRASH)
    if crashes and group_of(crashes[-1].node) == "t":
        return (
            f"{client} waits for ever: {crashes[-1].node} had taken a key over, and after a crash it does not know. "
            "Save what you get before you confirm it."
        )
    if crashes:
        return (
            f"{client} waits for ever: a key has left {crashes[-1].node}, which crashed, and nobody has it. Save that "
            "you owe it, before you say that it has moved, and go on to hand it over until the others confirm."
        )
    if not any(one.operation[0] == "move" for one in told(trace)):
        if 0 < sum(is_between(event) for event in trace.of(Kind.SEND)) < STILL_TALKS:
            return "The handover was lost: send it again until the other group confirms."
        return (
            "Somebody asks to move a key, and gets no answer. Who has the key gives it to `others`, with a message of "
            "your own, and answers “”."
        )
    return (
        f"{client} waits for ever: a key has left one group, and the other does not have it. What hands it over may be "
        "lost. Send it again, after a while, until the others confirm this move, and not an earlier one."
    )
