"""Which rule was broken: read off a short run that fails, and said in words that name the fault and the next step.

Nobody fails for what is found here, only for what clients see and who leads. A run shows *that* something is wrong;
these sentences say what. Each rule looks at one turn of a server. Where nobody sees its log, the rules about logs say
nothing.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from typing import Any

from distlib.project._names import group_of, is_first_server
from distlib.project.hints import raft_snapshots
from distlib.project.hints.raft_snapshots import SAVE_FIRST
from distlib.project.hints.turns import Turn, log_of, turns
from distlib.project.messages import Answer, Appended, AppendEntries, Request, RequestVote, Vote
from distlib.runtimes.trace import Kind, Trace


def explain(trace: Trace) -> str:
    """Return what is said of the first rule that is broken, or nothing. Those that harm for sure come first."""
    return first_said(trace, votes, logs, answers, memory, terms) or raft_snapshots.explain(trace)


def first_said(trace: Trace, *rules: Callable[[Turn], Iterator[str]]) -> str:
    """Return what the first rule says that has something to say."""
    every = [*turns(trace)]
    return next((said for rule in rules for turn in every for said in rule(turn)), "")


def explain_waiting(trace: Trace, client: str, idle: Sequence[str]) -> str:
    """Return why a client waits for ever. `idle` are the servers that wait for nothing."""
    served = {event.node for event in trace.of(Kind.COMPLETE)}
    leads = [event for event in trace.of(Kind.SEND) if isinstance(event.value, AppendEntries)]
    if "s2" not in trace.names:
        if not served and any(event.node == "s1" for event in trace.of(Kind.TIMER)):
            return f"s1 is alone, and {client} gets no answer. Alone, a server is its own majority: it leads at once."
        if not served:
            return f"Nothing goes wrong, and {client} gets no answer. `on_request` should send one."
        if repeated := [event.value.serial for event in trace.of(Kind.SEND)[-4:] if isinstance(event.value, Answer)]:
            return (
                f"{client} waits for ever: it has asked for something new, and is told once more what came of its "
                f"request {repeated[-1]}. Only a copy gets the old answer: compare the serial numbers."
            )
        return (
            f"{client} waits for ever. Its request came, but the answer was lost, and to its second request the "
            "server says nothing. Keep the last answer to each client, and give it again."
        )
    if idle:
        return (
            f"{idle[0]} waits for nothing any more: no timer of it is set, and without its vote or its log nobody "
            "can lead. Whoever does not lead needs a timer at any moment, also who has just stopped leading."
        )
    if said := first_said(trace, refusals):
        return said
    if not leads:
        return "Nobody ever leads. Who has the votes of a majority sends AppendEntries to all, and again and again."
    leader = leads[-1].node
    if client and any(event.node == leader and event.number > leads[-1].number for event in trace.of(Kind.CRASH)):
        return (
            f"{leader} has led and is dead, a majority is up, and nobody gets to lead. Whoever hears of a later term "
            "takes it on, also if it does not give its vote. Else its own next term is too old for the others."
        )
    if not client:
        return (
            f"The last leader is dead, a majority is up, and nobody leads a later term: only {leader} speaks, of an "
            "old one. Whoever hears a message of an older term than its own ignores it, and sets no timer for it."
        )
    if said := raft_snapshots.explain(trace) or explain_stuck(trace):
        return said
    return (
        f"{leader} leads, a majority is up, and {client} gets no answer. Does {leader} send each follower all "
        "entries that it has not confirmed, also what it missed while it was away? Does it count itself?"
    )


def explain_stuck(trace: Trace) -> str:
    """Return who leads, and may not commit what an earlier leader has left; or nothing."""
    spoke = {event.node: event.value.term for event in trace.of(Kind.SEND) if isinstance(event.value, AppendEntries)}
    alone = [name for name in trace.names if is_first_server(name) and f"{group_of(name)}2" not in trace.names]
    last: dict[str, Any] = {event.node: event.state for event in trace if event.state or event.kind is Kind.CRASH}
    for leader in (*spoke, *alone):
        server = last.get(leader)
        if not server or not (log := log_of(server)):
            continue
        term, committed = server.look("term"), server.look("commit_index")
        is_leader = isinstance(term, int) and spoke.get(leader, term) == term
        if is_leader and isinstance(committed, int) and committed < max(log):
            left = log[max(log)]
            if left.term < term:
                return (
                    f"{leader} leads term {term}, and never commits entry {left.index}, of term {left.term}: it may "
                    "only do so together with an entry of its own term, and writes none. Whoever begins to lead puts "
                    "an entry into the log that asks for nothing."
                )
    return ""


def refusals(turn: Turn) -> Iterator[str]:
    """To whom it gives no vote."""
    who, got, log = turn.server, turn.got, turn.before or {}
    if not isinstance(got, RequestVote) or turn.told(Vote):
        return
    last = (log[max(log)].term, max(log)) if log else (0, 0)
    if turn.before is not None and (got.last_term, got.last_index) >= last and got.term > turn.term:
        yield (
            f"{who} refuses {turn.source} its vote for term {got.term}, though it has not voted in this term, and "
            "the other's log is as new. In a later term, forget your vote, and only then decide."
        )
    elif turn.waits and not turn.sent:
        yield (
            f"{who} refuses {turn.source} its vote, and yet begins to wait anew. So one who cannot win keeps all "
            "others from trying. Set the timer only when you give your vote, or hear from the leader."
        )


def got_vote(turn: Turn, term: int) -> bool:
    """Return whether this turn is a vote of a term."""
    return isinstance(turn.got, Vote) and turn.got.term == term


def voted_for(turn: Turn, term: int) -> set[str | None]:
    """Return for whom a server had voted in a term before this turn."""
    itself = {turn.server for each in turn.past if each.told(RequestVote, term)}
    return itself | {to for each in turn.past for to, _ in each.told(Vote, term)}


def votes(turn: Turn) -> Iterator[str]:
    """Whom it votes for, and with whose votes it leads."""
    who, got = turn.server, turn.got
    for candidate, vote in turn.told(Vote):
        if others := voted_for(turn, vote.term) - {candidate}:
            yield (
                f"{who} votes for {min(map(str, others))} and for {candidate}, both in term {vote.term}. Keep for "
                f"whom it voted in this term, also through a crash. {SAVE_FIRST}"
            )
    for _, asked in turn.told(RequestVote):
        if others := voted_for(turn, asked.term) - {who}:
            twice = (
                f"{who} votes for {min(map(str, others))}, and then wants to lead itself, both in term {asked.term}."
            )
            if any(each.kind is Kind.START for each in turn.past[1:]):
                yield f"{twice} Keep your term, and for whom you voted, also through a crash. {SAVE_FIRST}"
            yield f"{twice} Who wants to lead begins a new term: it is one later than all it has heard of."
    if isinstance(got, Vote) and got.term < turn.term and turn.told(AppendEntries):
        yield (
            f"{who} leads term {turn.term} with a vote that {turn.source} gave for term {got.term}. Ignore every "
            "message of an older term than your own."
        )
    term = max([turn.term, *(one.term for _, one in turn.told(AppendEntries))])
    voters = {who} | {each.source for each in (*turn.past, turn) if got_vote(each, term)}
    if turn.told(AppendEntries, term) and 2 * len(voters) <= turn.servers:
        if isinstance(got, Vote) and any(each.got == got and each.source == turn.source for each in turn.past):
            yield (
                f"{who} leads term {term}, for it has counted the vote of {turn.source} twice: a message may come "
                "again. Remember who has voted for you, and not how many."
            )
        yield (
            f"{who} speaks as the leader of term {term}, and has not got the votes of a majority in it. Only who "
            "leads sends AppendEntries, and takes requests."
        )
    if isinstance(got, RequestVote) and turn.before:
        last = turn.before[max(turn.before)]
        if turn.told(Vote) and (got.last_term, got.last_index) < (last.term, last.index):
            yield (
                f"{who} has entry {last.index}, of term {last.term}, and votes for {turn.source}, whose last one is "
                f"entry {got.last_index}, of term {got.last_term}. Vote only for a log that is as new as yours: the "
                "later term is newer, however long the logs are; in one term, the longer log is."
            )


def logs(turn: Turn) -> Iterator[str]:
    """What it confirms, keeps and commits."""
    who, got, before, after = turn.server, turn.got, turn.before, turn.after
    if before is None or after is None:
        return
    said = [one.index for each in turn.past if turn.kind is Kind.START for _, one in each.told(Appended)]
    if said and max(said) > max(after, default=0):
        yield (
            f"{who} comes back from a crash without entry {max(said)}, which it had confirmed. Save the log before "
            f"you say that you have it. {SAVE_FIRST}"
        )
    if isinstance(got, AppendEntries):
        vouched = {got.previous_index: got.previous_term} | {entry.index: entry.term for entry in got.entries}
        has = {0: 0} | {index: entry.term for index, entry in after.items()}
        wrong = [index for index, term in vouched.items() if has.get(index) != term]
        if wrong and any(one.index >= wrong[0] for _, one in turn.told(Appended)):
            yield (
                f"{who} says that its log is like the leader's, but its entry {wrong[0]} is missing or another. "
                "Compare the previous entry, its index and its term, before you say yes, to a heartbeat, too."
            )
        if (gone := before.keys() - after.keys()) and all(before.get(entry.index) == entry for entry in got.entries):
            yield (
                f"{who} drops entry {min(gone)} though nothing in the message contradicts it: the message is only "
                "old. Cut your log off only at an entry that differs from the leader's."
            )
        if turn.commits > max(vouched):
            yield (
                f"{who} commits entry {turn.commits}, and this message does not show that it is the leader's. It may "
                "be missing, or what another leader has left. Commit no further than the message reaches."
            )
        elif turn.commits > got.commit_index:
            yield (
                f"{who} commits entry {turn.commits}, and the leader has only said that {got.commit_index} are "
                "committed. Another leader may still replace the rest. Go as far as `commit_index`, and no further."
            )
    if isinstance(got, Appended) and turn.told(Answer) and got.index in after and after[got.index].term < got.term:
        yield (
            f"{who} leads term {got.term}, and commits an entry of term {after[got.index].term} because a majority "
            "has it. A later leader may still replace it. Count copies only of entries of your own term: with one "
            "of these, all before it are committed, too."
        )


def answers(turn: Turn) -> Iterator[str]:
    """What it tells clients."""
    for client, answer in turn.told(Answer):
        text = str(answer.result)
        if twice := [letter for letter in text if text.count(letter) > 1]:
            yield (
                f"{client} is told “{text}”, so a request to append “{twice[0]}” took effect twice. Remember each "
                "client's last serial number, and what you answered. A copy changes nothing, also a late one of an "
                "earlier request."
            )
        if not isinstance(turn.got, Request) or client != turn.source:
            continue
        name, _, *more = turn.got.operation
        if more and more[0] not in text:
            yield (
                f"{client} asks for “{more[0]}”, and is told “{text}”. That was for another request. Keep a memory "
                "for each client, not one for all."
            )
        elif turn.servers > 1 and all(each.got != turn.got for each in turn.past):
            yield (
                f"{turn.server} answers {client}'s {name} at once, from what it has in memory. Meanwhile another "
                "may lead, and know more; and if it dies now, nobody knows of a write. Put each request into the "
                "log, or ask a majority whether you still lead, which is enough to read. Answer when it has confirmed."
            )


def memory(turn: Turn) -> Iterator[str]:
    """What a server without peers knows after a crash."""
    if turn.servers == 1 and turn.kind is Kind.START and any(each.told(Answer) for each in turn.past):
        yield (
            f"After a crash {turn.server} does not know what it had told its clients. `on_start` gets what you saved "
            "last: the texts, and the answers. Save them before you answer."
        )


def terms(turn: Turn) -> Iterator[str]:
    """Whom it listens to."""
    for leader, confirmed in turn.told(Appended):
        if confirmed.term < turn.term and not isinstance(turn.got, AppendEntries):
            yield (
                f"{turn.server} has heard of term {turn.term}, and still says yes to {leader}, who leads term "
                f"{confirmed.term}. Ignore all messages of older terms, also those of your own kinds."
            )
    got = getattr(turn.got, "term", turn.term)
    if got < turn.term and (turn.waits or turn.sent):
        yield (
            f"{turn.server} has heard of term {turn.term}, and a message of term {got} still makes it do something. "
            "Take on every later term that you hear of, ignore all messages of older ones, and set no timer for them."
        )
