"""Check a leader's decisions to commit against the acknowledgements that it had received, using only the messages."""

from __future__ import annotations

from collections.abc import Iterator

from distlib.project.hints.turns import Turn
from distlib.project.messages import Answer, Appended, AppendEntries


def commits(turn: Turn) -> Iterator[str]:
    """Yield hints for a leader that commits an entry which Raft's commit rule doesn't allow it to commit."""
    life = [*turn.past, turn]
    sent = [message for each in life for _, message in each.told(AppendEntries)]
    if not sent or not any(isinstance(each.got, Appended) for each in life) or sent[-1].term < turn.term:
        return
    who, term = turn.server, sent[-1].term
    index = _committed(turn, sent)
    elected = next(place for place, each in enumerate(life) if each.told(AppendEntries, term))
    acks = [(place, each.source, each.got) for place, each in enumerate(life) if isinstance(each.got, Appended)]
    covering = [(place, follower, ack) for place, follower, ack in acks if ack.index >= index]
    holders = {who} | {follower for _, follower, ack in covering if ack.term == term}
    if not index:
        return
    if 2 * len(holders) > turn.servers:
        terms = {entry.index: entry.term for message in sent if message.term == term for entry in message.entries}
        if terms.get(index, term) < term and not _has_own_majority(turn, term, terms):
            yield (
                f"{who}, the leader of term {term}, commits entry {index} from term {terms[index]} because a majority "
                "has stored it. A later leader can still overwrite such an entry, as in Figure 8 of the Raft paper. "
                "Count replicas only for entries from your own term: committing one of those also commits every entry "
                "before it."
            )
        return
    early = (
        f"{who}, the leader of term {term}, commits entry {index} when only {len(holders)} of {turn.servers} servers, "
        "counting itself, have acknowledged it in that term."
    )
    stale = [(place, follower, ack.term) for place, follower, ack in covering if follower not in holders]
    if late := [(follower, old) for place, follower, old in stale if place > elected]:
        follower, old_term = late[0]
        yield (
            f"{early} It seems to count {follower}'s delayed acknowledgement from term {old_term}. Ignore every "
            "`Appended` whose term isn't your current term."
        )
    elif stale:
        _, follower, old_term = stale[0]
        yield (
            f"{early} It seems to count what {follower} acknowledged in term {old_term}, which may have been "
            "overwritten since. Reset every follower's match index when you become the leader."
        )
    else:
        yield f"{early} An entry is committed only once a majority has stored it, so check how you count replicas."


def _committed(turn: Turn, sent: list[AppendEntries]) -> int:
    """Return the highest index that a leader newly treats as committed in this turn, or 0 if none is visible."""
    announced = [message.commit_index for message in sent if message.term == sent[-1].term]
    earlier = announced[: len(announced) - len(turn.told(AppendEntries))]
    found = [announced[-1]] if earlier and announced[-1] > max(earlier) else []
    received = [each.got for each in turn.past if isinstance(each.got, AppendEntries)]
    entries = [entry for message in (*received, *sent) for entry in message.entries]
    for client, answer in turn.told(Answer) if isinstance(turn.got, Appended) else ():
        places = [entry.index for entry in entries if (entry.client, entry.request.serial) == (client, answer.serial)]
        found.append(min(places, default=0))  # a retried request can be in the log twice
    return max(found, default=0)


def _has_own_majority(turn: Turn, term: int, terms: dict[int, int]) -> bool:
    """Return whether a majority has acknowledged an entry from `term`, given the term of each entry sent."""
    acks = [each for each in (*turn.past, turn) if isinstance(each.got, Appended) and each.got.term == term]
    return 2 * (1 + len({each.source for each in acks if terms.get(each.got.index) == term})) > turn.servers
