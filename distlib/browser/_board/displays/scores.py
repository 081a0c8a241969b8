"""The first rounds of the puzzles about filling a cache, told as two fans who want the football score."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from typing import Any, ClassVar

from distlib.browser._board.display import Display, Entry, Experiment, Guarantee, Happening, Label
from distlib.browser._board.displays.scores_dead_ends import no_lockout, no_second_request, no_stampede
from distlib.browser._board.displays.scores_nodes import WITH_LEASE, WITH_LOCK, site
from distlib.browser._board.displays.scores_story import (
    CHAIR,
    FANS,
    Scores,
    has_ann_walked_off,
    has_called,
    holder_of,
    is_fetching,
    is_stampede,
    node_of,
    told,
)
from distlib.browser._board.tableaux.scores import Doing, Gag
from distlib.node import World

UNAWARE = {"r1": Label("thinks it’s her turn", "wait"), "r2": Label("thinks it’s his turn", "wait")}
"""The status of each fan after the lease has expired, which the cache never announces."""


def _has_expired(fan: str, world: World) -> bool:
    """Return whether a fan's lease has expired and the cache is still empty."""
    return fan in told(world, site.Miss) and fan != holder_of(world) and not node_of("cache", world).pages


def _has_sent(world: World, kind: type) -> bool:
    return any(isinstance(message, kind) for _, _, message in world.in_flight)


def _has_ann_hung_up(world: World) -> bool:
    """Return whether Ann has left while the database is running her query, which her cancellation will end."""
    return has_ann_walked_off(world) and bool(node_of("database", world).running)


def _is_waiting_for_ann(name: str, world: World) -> bool:
    """Return whether the node is Bob and he has been told to wait while Ann holds the lock."""
    return name == "r2" and node_of(name, world).has_heard_wait and holder_of(world) == "Ann"


def _is_abandoned(name: str, world: World) -> bool:
    """Return whether the node is Bob and he is waiting for Ann, who has left without an answer."""
    return _is_waiting_for_ann(name, world) and has_ann_walked_off(world) and not _has_sent(world, site.Row)


def _loose_end(world: World) -> str:
    """Return a hint about the message that delays the win, once Bob has been told to wait."""
    if "Bob" not in told(world, site.Wait) or not has_called("r1", world):
        return ""
    is_ringing = not (_has_ann_hung_up(world) or _has_sent(world, site.Row))
    return "Deliver or lose her last call to finish." if is_ringing else ""


def lease_clock(world: World) -> list[Entry]:
    """Return the picture on the card of an empty cache that has granted a lease."""
    if holder := holder_of(world):
        return [Entry(f"{holder} has 10 seconds", shade=2, symbol="timer")]
    return [Entry("Time’s up!", shade=4, symbol="timer")]


def _starts_query(step: Happening) -> bool:
    return len(node_of("database", step.after).running) > len(node_of("database", step.before).running)


def _robs_a_fan(step: Happening) -> bool:
    """Return whether a step ends the lease of a fan who is still waiting for the score."""
    name = node_of("cache", step.before).holder
    return step.subject == "page 1" and bool(name) and node_of(name, step.before).state == "waiting"


def _makes_bob_wait_for_bob(step: Happening) -> bool:
    """Return whether Bob's request reaches the cache while the lock or the lease is his."""
    return isinstance(step.subject, site.Get) and step.source == "r2" and holder_of(step.before) == "Bob"


def _is_late_fill(step: Happening) -> bool:
    """Return whether the cache stores a score from a fan whose lease has expired."""
    return isinstance(step.subject, site.Fill) and _has_expired(FANS[step.source or ""], step.before)


def _is_refusal(step: Happening) -> bool:
    """Return whether the cache has said “Wait” to a fan who has never held the lock."""
    is_refused = isinstance(step.subject, site.Get) and bool(holder_of(step.before))
    return is_refused and FANS[step.source or ""] not in told(step.before, site.Miss)


class Locked(Scores):
    """The story of a lock that never expires, in which fans take turns phoning the reporter."""

    title = "A page for two"
    plays_on = True
    story = (
        "Ann and Bob are following the football from home, on a web page called the scoreboard. It’s blank, so one of "
        "them must phone the busy reporter at the match. "
        "The scoreboard gives one fan a turn to phone the reporter, and the other waits until the score is posted."
    )
    prelude = ("timer r1 come",)
    opening = "The online scoreboard is blank until a fan gets the score from the reporter. Ann has asked first."
    stand_ins = WITH_LOCK
    permit = "turn"
    timers: ClassVar = {**Scores.timers, "patience": "Go to bed"}
    experiments = (
        Experiment(
            "Join the queue",
            "Get one fan turned away during the other’s turn.",
            "The scoreboard says “Wait”, which spares the reporter a second call.",
            _is_refusal,
        ),
        Experiment(
            "But it’s me!",
            "Make the scoreboard say “Wait” to Bob during his own turn.",
            "During a turn, the scoreboard doesn’t check who is asking. It only waits for the score.",
            _makes_bob_wait_for_bob,
        ),
        Experiment(
            "Absent hero",
            "Get Ann’s score posted after she has gone to bed.",
            "Ann left too late to do any harm, because the answer was already on its way.",
            lambda step: isinstance(step.subject, site.Fill) and has_ann_walked_off(step.before),
        ),
    )
    hint = "Losing Bob’s request won’t help, because he asks again. Who is he waiting for?"
    on_loss = "The score is up, so Bob can keep asking until a reply gets through."
    why = (
        "You stopped the fan who had the turn. Only posting the score ends a turn, so Bob waits forever. The "
        "scoreboard is a cache, which saves an answer for later readers, and the turn is a lock that never expires."
    )
    boast = "Lose Bob’s requests if you like. He’ll just ask again."
    last_word = "I thought hard about how a turn starts. Less so about how it ends."

    def outlook(self, world: World) -> str:
        if not holder_of(world):
            return super().outlook(world)
        if node_of("r2", world).state == "away":
            return "Bob hasn’t asked for the score yet."
        return "Bob has asked. What will the scoreboard tell him?"

    def action(self, name: str, timer: Hashable, world: World) -> str:
        is_over = _is_abandoned(name, world) or (name == "database" and _has_ann_hung_up(world))
        return "" if is_over else super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        if name == "cache" and (holder := holder_of(world)):
            return Label(f"{holder}’s turn")
        if name == "database" and _has_ann_hung_up(world):
            return Label("Ann hung up")
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "database" and _has_ann_hung_up(world):
            return [Entry("Hello? Hello?", shade=3, symbol="phone")]
        if name == "r1" and node_of(name, world).state == "gone":
            return [Entry("Gone to bed", symbol="bed")]
        return [CHAIR] if _is_waiting_for_ann(name, world) else super().entries(name, world)

    def message(self, message: Any) -> Label:
        if isinstance(message, site.Miss):
            return Label("Your turn", symbol="ticket")
        return super().message(message)

    def doing(self, name: str, world: World) -> Doing:
        is_refused = _is_waiting_for_ann(name, world) or (name == "r2" and self.gag(world))
        return "refused" if is_refused and node_of(name, world).state == "waiting" else super().doing(name, world)

    def gag(self, world: World) -> Gag:
        return "ages" if self.harm(world) and node_of("r2", world).has_heard_wait else ""

    def dead_end(self, world: World) -> str:
        return no_lockout(world)

    def explain(self, step: Happening) -> str:
        match step.subject:
            case site.Get() if has_ann_walked_off(step.before) and step.source == "r2":
                return f"It tells Bob to wait for Ann, who is fast asleep. {_loose_end(step.after)}".strip()
            case site.Get() if holder_of(step.before) not in {"", FANS[step.source or ""]}:
                return f"It’s {holder_of(step.before)}’s turn, so {FANS[step.source or '']} must wait."
            case site.Get() if not holder_of(step.before) and holder_of(step.after):
                return f"It gives {holder_of(step.after)} the turn, and waits for the score."
            case site.Miss() if node_of(step.name, step.before).state == "waiting":
                return f"{FANS[step.name]} phones the reporter."
            case site.Fill() if holder_of(step.before):
                return "Up goes the score, which ends the turn. Any fan who asks will get an answer."
            case site.Miss() if node_of(step.name, step.before).state == "gone":
                return "It’s Ann’s turn, but she’s in bed, so nobody phones the reporter."
            case site.Wait() if _is_abandoned(step.name, step.after):
                return "Bob waits. The match ends. The season ends. Bob waits."
            case site.Wait() if _is_waiting_for_ann(step.name, step.after):
                return "However often he asks, he must wait for Ann. He plumps a cushion."
            case site.Wait() if step.name == "r2" and holder_of(step.before) == "Bob" and self.harm(step.after):
                return "Bob must wait until Bob has finished."
            case site.Fetch() if _has_ann_hung_up(step.after):
                return "But Ann is in bed, so she’ll never post the score."
            case site.Fetch() if _starts_query(step):
                return "The reporter picks up, and checks the score."
            case "patience" if has_ann_walked_off(step.after) and has_called("r1", step.before):
                return f"Ann goes to bed in the middle of her turn. {_loose_end(step.after)}".strip()
            case "patience":
                return "Ann gives up and goes to bed. Nobody tells the scoreboard."
        return super().explain(step)

    def is_conceded(self, world: World) -> bool:
        # A holder's retry only gets “Wait”, so losing any message that the holder depends on is a win.
        return bool(self.harm(world))

    def is_beyond_rescue(self, world: World) -> bool:
        return has_ann_walked_off(world) and not has_called("r1", world)

    def is_last_copy(self, message: Any) -> bool:
        return isinstance(message, site.Miss | site.Fetch | site.Row | site.Fill)

    def harm(self, world: World) -> str:
        holder = node_of("cache", world).holder
        is_on_the_phone = holder and is_fetching(holder, world) and node_of("database", world).running
        is_stuck = holder and not is_on_the_phone and node_of("r2", world).state != "served"
        return "Bob is locked out" if is_stuck and "Bob" in told(world, site.Wait) else ""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return target == "r2" and isinstance(message, site.Wait)


class _QueuingBehindHimself(Scores):
    """Shows the moment at which the cache tells Bob to wait for his own lease."""

    def status(self, name: str, world: World) -> Label:
        if name == "r1" and is_fetching(name, world):
            return UNAWARE[name]
        return Label("second in line", "bad") if name == "r2" else super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "r2":
            return [Entry("Waiting for some guy called Bob", shade=1, symbol="bench")]
        return lease_clock(world) if name == "cache" else super().entries(name, world)

    def gag(self, world: World) -> Gag:
        return "two Bobs"

    def outlook(self, world: World) -> str:
        return "Bob can have a turn as soon as Bob has finished."


class Leased(Scores):
    """The story of a lock that does expire."""

    title = "A page for two, for a while"
    story = (
        "Ann and Bob are following the football from home, on a web page called the scoreboard. It’s blank, so one of "
        "them must phone the busy reporter at the match and post the answer. "
        "The scoreboard grants one fan at a time a lease: a ten-second turn to phone the reporter."
    )
    prelude = ("timer r1 come", "deliver r1>cache", "deliver cache>r1", "deliver r1>database", "timer r2 come")
    opening = "Ann has the lease, and is on the phone. Bob has just asked the scoreboard for the score."
    stand_ins = WITH_LEASE
    timers: ClassVar = {**Scores.timers, "page 1": "Let 10 seconds pass"}
    experiments = (
        Experiment(
            "Pickpocket",
            "Take the lease away from a fan who still needs it.",
            "The scoreboard tells nobody that a lease has expired, so your victim suspects nothing.",
            _robs_a_fan,
        ),
        Experiment(
            "After the whistle",
            "Get a score posted by a fan whose lease has expired.",
            "The scoreboard never checks who is posting. That’s harmless only as long as nobody scores.",
            _is_late_fill,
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
                "You let a lease expire. Its holder wasn’t told, so both fans called. Now imagine a thousand fans. "
                "When everybody rushes to fetch the same missing answer, that’s called a stampede."
            ),
            last_word="Only one of them had the lease. The other merely believed it.",
            rule="The scoreboard grants one fan at a time a lease: a ten-second turn to phone the reporter.",
            dead_end=no_stampede,
        ),
        Guarantee(
            "Bob is told to wait only during Ann’s turn.",
            _makes_bob_wait_for_bob,
            hint="Who else could have the lease? What does Bob do if he hears nothing?",
            headline="Bob queues behind Bob",
            why=(
                "Bob’s first request won the lease, and his second found it taken. The scoreboard can’t tell a retry "
                "from a rival, so if a lease is lost in flight, even its holder must wait for it to expire."
            ),
            last_word="I planned for two fans. I didn’t expect both of them to be Bob.",
            rule="While the lease is taken, the scoreboard answers every request with “Wait”.",
            display=_QueuingBehindHimself(),
            dead_end=no_second_request,
            flaw="If Bob asks twice, his first request can win the lease, so his second is refused.",
        ),
        Guarantee(
            "Ann can never lock Bob out for good.",
            rule="After ten seconds, the scoreboard takes the lease back, whatever its holder is doing.",
        ),
    )
    hint = "Stalling Bob isn’t a win. If you walked away now, and every timer ran out, would he still be stuck?"
    why = (
        "A lease expires without its holder’s help, so Bob always gets another chance. You can keep delaying him, "
        "but as soon as you stop, he gets the score."
    )
    boast = "My reporter has the quietest job in football."
    last_word = "That one holds! You can stall Bob, but every lease runs out in the end."
    triumph = "Bob can’t be locked out"

    def action(self, name: str, timer: Hashable, world: World) -> str:
        has_had_reply = "Bob" in told(world, site.Wait) | told(world, site.Miss) | told(world, site.Hit)
        is_opening = holder_of(world) == "Ann" and is_fetching("r1", world) and not has_had_reply
        if timer == "again" and is_opening:
            return ""  # keeps the opening simple
        if timer == "patience" and (node_of("r2", world).state != "served" or node_of("database", world).running):
            return ""  # neither false guarantee needs Ann to leave, but a recovery may end that way
        if timer == "again" and holder_of(world) == FANS[name] and is_fetching(name, world):
            return ""  # the only possible reply is “Wait”
        return super().action(name, timer, world)

    def status(self, name: str, world: World) -> Label:
        if name in FANS and is_fetching(name, world) and _has_expired(FANS[name], world):
            return UNAWARE[name]
        return super().status(name, world)

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name != "cache" or node_of(name, world).pages or not told(world, site.Miss):
            return super().entries(name, world)
        return lease_clock(world)

    def gag(self, world: World) -> Gag:
        if is_stampede(world):
            return "stampede"
        return "party" if node_of("r2", world).state == "served" and node_of("cache", world).pages else ""

    def explain(self, step: Happening) -> str:
        node: Any = step.before.nodes[step.name]
        fan = FANS.get(step.name) or FANS.get(step.source or "", "")
        match step.subject:
            case site.Get() if node.holder and step.source != node.holder:
                return f"{fan} must wait for as long as {holder_of(step.before)}’s lease lasts."
            case site.Get() if node.holder:
                return f"The lease is taken, so {fan} must wait. The scoreboard doesn’t notice that {fan} took it."
            case site.Miss() if node.state == "waiting" and node_of("cache", step.before).pages:
                return f"{fan} doesn’t know that the score is up, and calls the reporter."
            case site.Miss() if node.state == "waiting" and _has_expired(fan, step.before):
                return f"That lease has expired, but {fan} can’t tell, and calls the reporter anyway."
            case site.Fetch() if _starts_query(step) and not node.running and _has_expired(fan, step.before):
                return f"{fan}’s lease has expired, but the reporter never asks to see it, and picks up."
            case site.Fill() if _is_late_fill(step):
                return f"{fan}’s lease has expired, but the scoreboard never checks, and posts the score anyway."
            case "page 1" if node.holder:
                return f"Time’s up. The scoreboard takes the lease back, but doesn’t tell {holder_of(step.before)}."
        return super().explain(step)

    def outlook(self, world: World) -> str:
        if is_stampede(world):
            return "The reporter has a phone at each ear."
        for name, fan in FANS.items():
            if is_fetching(name, world) and _has_expired(fan, world):
                return f"{fan} doesn’t know that the lease has expired."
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
