"""Explain why no candidate wins an election, by testing possible causes against every vote granted or refused."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from distlib.project.hints.raft_snapshots import is_own
from distlib.project.hints.turns import Turn, turns
from distlib.project.messages import AppendEntries, RequestVote, Vote
from distlib.runtimes.trace import Kind, Trace


class Ballot(NamedTuple):
    """A request for a vote that Raft's rules say to grant. Each log is given by its last entry's term and index."""

    turn: Turn
    own: tuple[int, int]
    theirs: tuple[int, int]

    def suspects(self) -> set[str]:
        """Return the common mistakes that would make the server refuse this request."""
        has_voted = any(each.told(Vote) or each.told(RequestVote) for each in self.turn.past)
        applies = {"shorter": self.theirs[1] < self.own[1], "equal": self.theirs == self.own, "voted": has_voted}
        return {mistake for mistake, refuses in applies.items() if refuses}


def last_entry(turn: Turn) -> tuple[int, int] | None:
    """Return the term and index of the server's last entry before this turn, or None if the run doesn't reveal them."""
    if turn.before is not None:
        return (turn.before[max(turn.before)].term, max(turn.before)) if turn.before else (0, 0)
    for each in reversed(turn.past):
        if each.told(AppendEntries) or not (each.kind is Kind.TIMER or isinstance(each.got, RequestVote | Vote)):
            return None
        for _, asked in each.told(RequestVote):
            return asked.last_term, asked.last_index
    return None


def _is_new(term: int, turn: Turn) -> bool:
    """Return whether a server certainly hasn't reached `term` before this turn."""
    for each in reversed(turn.past[1:]):
        if each.told(RequestVote) or each.told(Vote):
            break
        if each.kind is Kind.START or is_own(each.got, each.source):  # either can raise the term unseen
            return False
    return term > max([turn.term, *(getattr(each.got, "term", 0) for each in turn.past)])


def ballots(trace: Trace) -> Iterator[Ballot]:
    """Yield each request for a vote in a new term from a candidate whose log is at least as up to date."""
    interrupted = {(event.node, event.time_seconds) for event in trace.of(Kind.CRASH)}
    handled = [event for event in trace if hasattr(event.state, "look")]
    for event, turn in zip(handled, turns(trace), strict=True):
        got = turn.got
        if isinstance(got, RequestVote) and _is_new(got.term, turn) and (own := last_entry(turn)):
            theirs = got.last_term, got.last_index
            if theirs >= own and (event.node, event.time_seconds) not in interrupted:
                yield Ballot(turn, own, theirs)


def _may_trust_a_leader(turn: Turn) -> bool:
    """Return whether a server has heard from a leader since its last timeout, which allows it to ignore candidates."""
    since = [each for each in turn.past if each.kind is Kind.TIMER or isinstance(each.got, AppendEntries)]
    return bool(since) and since[-1].kind is not Kind.TIMER


def explain(trace: Trace) -> str:
    """Return a hint about a vote that was wrongly refused, or "" if there is none."""
    every = [*ballots(trace)]
    refused = [one for one in every if not one.turn.told(Vote) and not _may_trust_a_leader(one.turn)]
    if not refused:
        return ""
    suspects = set.intersection(*(one.suspects() for one in refused))
    suspects -= {mistake for one in every if one.turn.told(Vote) for mistake in one.suspects()}
    turn, (own_term, own_index), (term, index) = refused[0]
    fact = (
        f"{turn.server} refuses to vote for {turn.source} in term {turn.got.term}, although it hasn't voted in that "
        "term and the candidate's log is at least as up to date as its own."
    )
    guesses = {
        "shorter": (
            f"The log comparison is the likely cause: {turn.source}'s log ends with entry {index} from term {term}, "
            f"and {turn.server}'s with entry {own_index} from term {own_term}. The higher last term wins even if that "
            "log is shorter, so compare the lengths only if the terms are equal."
        ),
        "equal": "Both logs end with the same entry. Does your log comparison accept a log that equals your own?",
        "voted": "Does the server clear its previous vote when it sees a higher term?",
    }
    if "shorter" in suspects:  # the rarest circumstance, so it is unlikely to hold in every refusal by chance
        suspects = {"shorter"}
    return " ".join([fact, *(guess for mistake, guess in guesses.items() if mistake in suspects)])
