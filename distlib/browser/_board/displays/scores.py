"""The first rounds of the puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label
from distlib.browser._board.displays.scores_nodes import WITH_LEASE, WITH_LOCK, site
from distlib.browser._board.displays.scores_story import (
    FANS,
    Scores,
    has_ann_walked_off,
    holder_of,
    is_fetching,
    is_stampede,
    node_of,
    told,
)
from distlib.node import World


def _has_expired(fan: str, world: World) -> bool:
    """Return whether a fan's lease has expired and the cache is still empty."""
    return fan in told(world, site.Miss) and fan != holder_of(world) and not node_of("cache", world).pages


def _has_sent(world: World, kind: type) -> bool:
    return any(isinstance(message, kind) for _, _, message in world.in_flight)


def _is_saved_by_absent_ann(world: World) -> bool:
    """Return whether Ann has left and her browser has sent the score to the cache."""
    return node_of("r1", world).state == "gone" and ("r1", "cache", site.Fill("page 1")) in world.in_flight


def _starts_query(step: Happening) -> bool:
    return len(node_of("database", step.after).running) > len(node_of("database", step.before).running)


def _robs_a_fan(step: Happening) -> bool:
    """Return whether a step ends the lease of a fan who is still waiting for the score."""
    name = node_of("cache", step.before).holder
    return step.subject == "page 1" and bool(name) and node_of(name, step.before).state == "waiting"


def _is_haunting(step: Happening) -> bool:
    """Return whether a step gives Ann another lease after she has left."""
    return has_ann_walked_off(step.after) and _has_expired("Ann", step.before)


def _is_refusal(step: Happening) -> bool:
    """Return whether the cache has said “Wait” to a fan who has never held the lock."""
    is_refused = isinstance(step.subject, site.Get) and bool(holder_of(step.before))
    return is_refused and FANS[step.source or ""] not in told(step.before, site.Miss)


class Locked(Scores):
    """The story of a lock that never expires."""

    title = "A page for two"
    plays_on = True
    story = (
        "Ann and Bob want the football score, but the online scoreboard is blank until a fan phones the "
        "reporter. One call is enough, so the first fan to ask is sent the only permit to call, known as the lock. "
        "Whoever gets the lock fetches the score for both."
    )
    prelude = ("timer r1 come",)
    opening = "Ann has asked the blank scoreboard for the score."
    stand_ins = WITH_LOCK
    experiments = (
        Experiment(
            "Join the queue",
            "Get one fan turned away because the other has the lock.",
            "The scoreboard says “Wait”, which spares the reporter a second call.",
            _is_refusal,
        ),
        Experiment(
            "But it’s me!",
            "Make the scoreboard say “Wait” to the very fan it is waiting for.",
            "A locked scoreboard doesn’t check who is asking. It only waits for the score.",
            lambda step: isinstance(step.subject, site.Get) and step.source == node_of("cache", step.before).holder,
        ),
        Experiment(
            "Absent hero",
            "Get Ann’s score posted while she is out for pizza.",
            "Ann left too late to do any harm: her call finished the job for her.",
            lambda step: isinstance(step.subject, site.Fill) and _is_saved_by_absent_ann(step.after),
        ),
    )
    hint = "Bob will wait all day for the fan with the lock. Is Ann as patient?"
    why = (
        "You stopped Bob by stalling Ann: she left, and the scoreboard never takes its lock back. Any lock without "
        "a time limit can get stuck like this. On a real website, the scoreboard is a cache and the reporter is a "
        "database."
    )
    boast = "Lose Bob’s messages if you like. He’ll just ask again."
    last_word = "So fans eat pizza. Fine, that was the warm-up. Now I’ll concentrate."

    def outlook(self, world: World) -> str:
        is_filled = bool(node_of("cache", world).pages)
        if _is_saved_by_absent_ann(world) and is_filled:
            return "Ann’s call has saved Bob. Undo, or start over."
        if not is_filled and _has_sent(world, site.Fill):
            return "The score was sent, so it can still be posted."
        if has_ann_walked_off(world) and _has_sent(world, site.Row):
            return "Bob’s only hope is the answer to Ann’s call."
        if has_ann_walked_off(world) and node_of("r1", world).has_queried:
            return "Ann has left, but her call could still save Bob."
        if has_ann_walked_off(world):
            return "Ann has left. What will the scoreboard tell Bob?"
        if holder_of(world) == "Bob":
            return "The lock is Bob’s, and he never gives up. Try Undo."
        if holder_of(world) == "Ann" and "Bob" in told(world, site.Wait):
            return "As long as Ann is here, Bob has hope."
        return super().outlook(world)

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return "" if self._is_doomed(name, world) else super().action(name, timer, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if not self._is_doomed(name, world):
            return super().entries(name, world)
        if node_of("r1", world).has_queried:  # her call may still be on the board, so don't bury him yet
            return [Entry("Growing a long beard", shade=1, symbol="bench")]
        return [Entry("Here lies Bob", shade=1, symbol="tombstone")]

    def _is_doomed(self, name: str, world: World) -> bool:
        """Return whether this is Bob, and he has been told to wait for a score that will never come."""
        return name == "r2" and node_of(name, world).has_heard_wait and bool(self.harm(world))

    def explain(self, step: Happening) -> str:
        if step.name == "r2" and isinstance(step.subject, site.Wait) and self.harm(step.after):
            if node_of("r1", step.after).has_queried:
                return "Only Ann’s call can save him now, and that is in your hands."
            return "Bob waits. The match ends. The season ends. Bob waits."
        return super().explain(step)

    def is_conceded(self, world: World) -> bool:
        # Conceding any sooner would announce a flaw while Ann's query is still about to rescue Bob.
        return bool(self.harm(world))

    def is_last_copy(self, message: Any) -> bool:
        return isinstance(message, site.Fetch | site.Row)

    def harm(self, world: World) -> str:
        has_hope = node_of("database", world).running or _is_saved_by_absent_ann(world)
        is_stuck = has_ann_walked_off(world) and not has_hope
        return "Bob is locked out" if is_stuck and "Bob" in told(world, site.Wait) else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class Leased(Scores):
    """The story of a lock that does expire."""

    title = "A page for two, for a while"
    story = (
        "Ann and Bob want the football score, but the online scoreboard is blank until a fan phones the "
        "reporter. The reporter hates juggling calls, so the scoreboard hands out ten-second turns, known as leases. "
        "Only one fan at a time gets a lease to call."
    )
    prelude = ("timer r1 come", "deliver r1>cache", "deliver cache>r1", "deliver r1>database", "timer r2 come")
    opening = "Ann got the lease, and is on the phone. Now Bob wants the score too."
    stand_ins = WITH_LEASE
    permit = "lease"
    timers: ClassVar = {**Scores.timers, "page 1": "Skip 10 seconds"}
    experiments = (
        Experiment(
            "Pickpocket",
            "Take the lease away from a fan who still needs it.",
            "The scoreboard tells nobody that a lease has expired, so your victim suspects nothing.",
            _robs_a_fan,
        ),
        Experiment(
            "Haunted scoreboard",
            "While Bob waits, win Ann a second lease, even though she has left.",
            "The scoreboard can’t tell a duplicate from a new request, so Ann’s ghost beat Bob to the lease.",
            lambda step: _is_haunting(step) and node_of("r2", step.after).state == "waiting",
        ),
        Experiment(
            "Stampede!",
            "There is only one lease. Get both fans on the phone anyway.",
            "Both fans thought they had the lease. One lease had expired, but that fan stayed on the line.",
            lambda step: _starts_query(step) and is_stampede(step.after),
        ),
    )
    guarantees = (
        Guarantee(
            "The reporter never has two calls at a time.",
            lambda step: _starts_query(step) and is_stampede(step.after),
            hint="Bob can’t get the lease while Ann has it. If her time runs out, does she hang up?",
            headline="Stampede!",
            why=(
                "A lease expired, but its holder wasn’t told and carried on. When a website’s cache (the scoreboard) "
                "lets a crowd through to its database (the reporter), that’s a cache stampede."
            ),
            last_word="Only one of them had the lease. The other merely believed it.",
        ),
        Guarantee(
            "Once Ann has left, she can’t get a new lease.",
            _is_haunting,
            hint="Ann won’t ask again once she has left. Could “Resend” make her old request turn up again?",
            headline="The scoreboard is haunted",
            why=(
                "Ann had left, but a duplicate of her request looked just like a new one. Bob must now wait until "
                "a ghost’s lease expires."
            ),
            last_word="She isn’t even here, and she’s my best customer.",
        ),
        Guarantee("Once you stop meddling, Bob gets the score."),
    )
    hint = "Stalling Bob isn’t a win. If you walked away now, and every timer ran out, would he still be stuck?"
    why = (
        "If the holder leaves, the lease expires and Bob gets another chance. You can keep delaying him "
        "(starvation), but as soon as you stop, he gets the score."
    )
    boast = "One lease, one caller. My reporter won’t miss a kick."
    last_word = "That one holds! You can stall Bob, but you’ll need lunch. My clock won’t."
    triumph = "Bob can’t be locked out"

    def action(self, name: str, timer: Hashable, world: World) -> str:
        has_had_reply = "Bob" in told(world, site.Wait) | told(world, site.Miss) | told(world, site.Hit)
        is_opening = holder_of(world) == "Ann" and is_fetching("r1", world) and not has_had_reply
        if is_opening and timer in ("again", "slice") and node_of("r2", world).state == "waiting":
            return ""  # keeps the opening simple
        if timer == "again" and holder_of(world) == FANS[name] and is_fetching(name, world):
            return ""  # the only possible reply is “Wait”
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        if name in FANS and is_fetching(name, world) and _has_expired(FANS[name], world):
            return Label("lease expired", "wait")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name != "cache" or node_of(name, world).pages or not told(world, site.Miss):
            return super().entries(name, world)
        if holder := holder_of(world):
            return [Entry(f"{holder} has 10 seconds", shade=2, symbol="timer")]
        return [Entry("Time’s up!", shade=4, symbol="timer")]

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        fan = FANS.get(step.name) or FANS.get(step.source or "", "")
        match step.subject:
            case site.Get() if _is_haunting(step):
                return "Ann is long gone, but her old request wins a new lease!"
            case site.Get() if node.holder and step.source != node.holder and not has_ann_walked_off(step.before):
                return f"{fan} must wait for as long as {holder_of(step.before)}’s lease lasts."
            case site.Miss() if node.state == "waiting" and _has_expired(fan, step.before):
                return f"That lease has expired, but {fan} can’t tell, and calls the reporter anyway."
            case site.Fetch() if _starts_query(step) and not node.running and _has_expired(fan, step.before):
                return f"{fan}’s lease has expired, but the reporter never asks to see it, and picks up."
            case site.Row() if node.state == "waiting" and step.name == "r2" and _has_expired(fan, step.before):
                return "2–1! You took Bob’s lease, but you couldn’t take back his call."
            case "page 1" if has_ann_walked_off(step.before):
                return "Time’s up. The scoreboard can’t wait all day for Ann, so it takes the lease back."
            case "page 1" if node.holder:
                return f"Time’s up. The scoreboard takes the lease back, but doesn’t tell {holder_of(step.before)}."
        return super().explain(step)

    def outlook(self, world: World) -> str:
        if node_of("cache", world).pages:
            return super().outlook(world)
        if is_stampede(world):
            return "The reporter has a phone at each ear."
        if has_ann_walked_off(world):
            return "Ann has left, but her lease will expire."
        for name, fan in FANS.items():
            if is_fetching(name, world) and _has_expired(fan, world):
                return f"{fan} doesn’t know that the lease has expired."
        if node_of("r1", world).state == "gone" and not holder_of(world):
            return "Ann has left, and no one has the lease."
        if holder := holder_of(world):
            return f"It’s {holder}’s turn to call."
        return super().outlook(world)

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        nodes: Any = world.nodes
        if nodes["database"].running:
            return "database", "slice"
        if nodes["r2"].state == "away":
            return "r2", "come"
        if nodes["cache"].leases:
            return "cache", "page 1"
        if nodes["r2"].state == "waiting":
            return "r2", "again"
        if nodes["r1"].state == "waiting":
            # Ann retries only after a “Wait”, and gives up if she has had no answer at all.
            return "r1", "again" if self.is_ann_retrying(world) else "patience"
        return None


DISPLAYS: dict[str, Display] = {"a page for two": Locked(), "a page for two, for a while": Leased()}
