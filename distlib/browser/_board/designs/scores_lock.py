"""The blueprint for the cache whose lock never expires: who queries the database, and how a lost query is retried."""

from __future__ import annotations

from collections.abc import Hashable
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.scores import BOTH_HAVE_ASKED, ChangedScores, runs
from distlib.browser._board.changes.scores_lock import Lock
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Happening, Label, Stake
from distlib.browser._board.displays.scores import FANS, Fan, Scores, site
from distlib.node import CancelTimer, Message, Send, World

_PAGE = "page 1"
_QUERY = Send("database", site.Fetch(_PAGE))
_RESEND = site.timer("resend", 1.0)


@dataclass(frozen=True)
class _Receipt(Message):
    """The database's acknowledgement of a query."""


class _AcknowledgingDatabase(site.Database):  # type: ignore[misc]
    """A database that acknowledges every query."""

    def on_fetch(self, reader: str, page: str) -> Any:
        node, effects = super().on_fetch(reader, page)
        return node, (Send(reader, _Receipt()), *effects)


@dataclass(frozen=True)
class _Resending:
    """A mixin that resends a node's query until it is acknowledged or answered, or the node has left."""

    resends: bool = False
    is_acknowledged: bool = False

    def on_timer(self, name: str) -> Any:
        return self.timed(*((self, (_QUERY,)) if name == "resend" else super().on_timer(name)))  # type: ignore[misc]

    def on_message(self, source: str, message: Any) -> Any:
        if isinstance(message, _Receipt):
            return replace(self, is_acknowledged=True), (CancelTimer("resend"),)
        return self.timed(*super().on_message(source, message))  # type: ignore[misc]

    def timed(self, node: Any, effects: Any) -> Any:
        """Return a handler's result, with the timer set after a query and cancelled once the node stops waiting."""
        if not self.resends:
            return node, effects
        if not (node.leases if isinstance(node, Lock) else node.state == "waiting"):
            return node, (CancelTimer("resend"), *effects)
        return node, (*effects, _RESEND) if _QUERY in effects else effects


@dataclass(frozen=True)
class _Ann(_Resending, Fan):
    """A reader that may give up."""


@dataclass(frozen=True)
class _Bob(_Resending, runs.StubbornReader):  # type: ignore[misc]
    """A reader that keeps asking. If no node resends queries, it sends its own once it has waited too long."""

    def on_wait(self, cache: str) -> Any:
        return self, () if self.resends else (site.timer("barge", 2.0),)

    def on_timer(self, name: str) -> Any:
        if name != "barge":
            return super().on_timer(name)
        return self, (_QUERY,) if self.state == "waiting" else ()


@dataclass(frozen=True)
class _Cache(_Resending, Lock):
    """A cache that puts the first reader in charge, or the latest reader, or itself."""

    fetcher: str = "first"

    def on_get(self, reader: str, page: str) -> Any:
        locked = replace(self, leases=frozenset({page}))
        if self.pages:
            return self, (Send(reader, site.Hit()),)
        if self.fetcher == "latest" or (self.fetcher == "first" and not self.leases):
            return replace(locked, holder=reader), (Send(reader, site.Miss()),)
        query = () if self.leases else (_QUERY,)
        return replace(locked, refused=self.refused | {reader}), (*query, Send(reader, site.Wait()))

    def on_row(self, database: str, page: str) -> Any:
        node, _ = self.on_fill(database, page)
        return node, tuple(Send(reader, site.Hit()) for reader in sorted(self.refused))


class _Designed(ChangedScores):
    """Shows any of the designs."""

    triumph = "One query feeds the crowd"
    timers: ClassVar = {**Scores.timers, "barge": "Jump the queue", "resend": "Resend query"}

    def holder(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return FANS.get(cache.holder, "the database" if cache.leases else "")

    def timer(self, name: str, timer: Hashable) -> str:
        return self.timers[timer]

    def message(self, message: Any) -> Label:
        return Label("Got it", symbol="check") if isinstance(message, _Receipt) else super().message(message)

    def explain(self, step: Happening) -> str:
        if step.subject == site.Wait() and step.name == "r2":
            return "Bob can ask as often as he likes. The answer will always be “Wait”."
        if isinstance(step.subject, site.Get) and self.holder(step.before) == "the database":
            return "It is sure that the result will be along any minute, so it says “Wait”."
        return super().explain(step) if isinstance(step.subject, site.Get) else ""

    def outlook(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "The cache is fetching the score." if cache.leases and not cache.holder else super().outlook(world)

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake if site.one_query_each(world) else Stake("Two queries for one score!", "bad", stake.figures)

    def harm(self, world: World) -> str:
        return super().harm(world) if site.one_query_each(world) else "Stampede!"


class _Stuck(_Designed):
    """Shows a design that locks Bob out."""

    def brings_bad_news(self, target: str, message: Any) -> bool:
        return (target, message) == ("r2", site.Wait())


class _Unanswered(_Stuck):
    """Shows a cache that has stopped resending its query."""

    when_stuck = "The cache waits for a result that will never come."

    def outlook(self, world: World) -> str:
        return super().outlook(world) if _can_be_filled(world) else "The result is gone, and the cache doesn’t know."

    def harm(self, world: World) -> str:
        cache: Any = world.nodes["cache"]
        return "Bob waits forever" if "r2" in cache.refused and not _can_be_filled(world) else ""


def _can_be_filled(world: World) -> bool:
    """A locked cache is still resending its query, or that query is in flight, running or answered."""
    nodes: Any = world.nodes
    has_stopped = nodes["cache"].leases and nodes["cache"].is_acknowledged
    is_in_flight = any(isinstance(message, site.Fetch | site.Row) for *_, message in world.in_flight)
    return not has_stopped or is_in_flight or bool(nodes["database"].running)


def _arguments(fetcher: str, remedy: str) -> dict[str, Any]:
    resends = remedy != "barge"
    fans = {"r1": _Ann(resends=resends), "r2": _Bob(resends=resends)}
    cache = _Cache(fetcher=fetcher, resends=resends and fetcher == "cache")
    database = _AcknowledgingDatabase if remedy == "receipt" else site.Database
    return {
        "nodes": {**fans, "cache": cache, "database": database(slices=1)},
        "start": {name: fan.on_timer("come") for name, fan in fans.items()},
        "always": {"one query at a time": site.one_query_each},
    }


def _draft(fetcher: str, remedy: str) -> Draft:
    arguments = _arguments(fetcher, remedy)
    ann_asks = Move("deliver r1>cache Get")
    if fetcher == "cache":
        opening = [ann_asks, Move("deliver cache>r1 Wait"), Move("deliver cache>database Fetch")]
    else:
        opening = [ann_asks, Move("deliver cache>r1 Miss"), Move("deliver r1>database Fetch")]
    whose = "the cache’s" if fetcher == "cache" else "Ann’s"
    running = f"Ann asked first, and the database is working on {whose} query. Bob’s request is in flight."
    collision = Move("deliver r2>database Fetch", f"The engineer has kept {whose} query running, and here comes Bob’s.")
    if fetcher == "latest":
        receipt = [Move("deliver database>r1")] if remedy == "receipt" else []
        return Draft(
            display=_Designed(),
            arguments=arguments,
            so_far=running,
            script=(
                *opening,
                *receipt,
                Move("deliver r2>cache Get", "Bob is the latest to ask, so he takes over from Ann."),
                Move("deliver cache>r2 Miss", "Bob gets to work. But Ann hasn’t stopped."),
                collision,
            ),
            why=(
                "Bob took over, but that didn’t stop Ann’s query, so the database ran both. With a thousand fans, it "
                "would run a thousand."
            ),
            last_word="Everybody gets to be in charge. Have you considered management?",
        )
    if remedy == "barge":
        return Draft(
            display=_Designed(),
            arguments=arguments,
            so_far=running,
            script=(
                *opening,
                Move("deliver r2>cache Get", "The score is being fetched, so the cache tells Bob to wait."),
                Move("deliver cache>r2 Wait", "Bob waits, and the engineer takes a long lunch."),
                Move("timer r2 barge", "Bob decides that the query must be lost, and sends his own."),
                collision,
            ),
            why=(
                "The first query was only slow, but to Bob a slow query looks just like a lost one. He sent his own, "
                "and the database ran both."
            ),
            last_word="I didn’t lose a thing. I just did nothing, slowly.",
        )
    if fetcher == "first":
        return Draft(
            display=_Stuck(),
            arguments=arguments,
            so_far=BOTH_HAVE_ASKED,
            script=(
                Move(ann_asks.key, "Ann is first, so the cache puts her in charge and locks out everyone else."),
                Move("timer r1 patience", "The engineer holds back “You’re in charge” until Ann goes for tea."),
            ),
            why=(
                "Ann left before she had sent a query, so there was nothing to resend. The cache is still waiting "
                "for her, and so is Bob."
            ),
            last_word="I learned that one from you. I even made her the tea.",
        )
    if remedy == "receipt":
        # The default network lets a lost message arrive after all, so this one makes a loss permanent. Retries then
        # give it infinitely many states, which is why the dead end is stated as an invariant.
        network = {"messages": "multiset", "losses": 1, "eventually_possible": {}}
        return Draft(
            display=_Unanswered(),
            arguments={**arguments, **network, "always": {"the cache can be filled": _can_be_filled}},
            so_far="Ann asked first, so the cache has sent the database a query. Bob’s request is in flight.",
            script=(
                *opening[:2],
                Move("deliver cache>database Fetch", "The query arrives safely, and the database says “Got it”."),
                Move("deliver database>cache", "The query wasn’t lost, so the cache stops resending it."),
                Move("timer database slice", "The database sends the result, and considers the job done."),
                Move("lose database>cache Row", "The engineer drops the result instead of the query."),
            ),
            why=(
                "“Got it” proved that the query had arrived, but not that the result would. The result was lost, and "
                "by then the cache had stopped asking."
            ),
            last_word="You guarded the way there, so I waited on the way back.",
        )
    return Draft(
        display=_Designed(),
        arguments=arguments,
        so_far="Both fans are waiting. The cache has queried the database, and the result is in flight.",
        script=(
            *opening,
            Move("deliver r2>cache Get"),
            Move("deliver cache>r2 Wait"),
            Move("timer database slice"),
            Move("timer r1 patience", "Your old trick: Ann goes for tea. This time, nothing depends on her."),
            Move("lose database>cache Row", "The engineer gets desperate and drops the result."),
            Move("timer cache resend", "The cache still has no score, so it resends its query."),
            Move(
                "deliver cache>database Fetch",
                "It reruns the query. If the first run were still going, it would ignore this duplicate.",
            ),
            Move("timer database slice", "The database answers again."),
            Move("deliver database>cache Row", "The cache stores the score, and sends it to the waiting fans."),
            Move("deliver cache>r2 Hit", "2–1! Bob has the score, and Ann has her tea."),
        ),
        why=(
            "The cache never goes for tea, and it retries until it has the score. Sharing one query among all the fans "
            "is called request coalescing. The catch: the cache must know how to query the database."
        ),
        last_word="A cache that does its own fetching. I was just about to suggest that.",
    )


BLUEPRINTS = {
    "a page for two": Blueprint(
        goal="Get Bob the score, without overloading the database.",
        premise=(
            "The database can run only one query at a time. A resent query runs again, unless it’s still running. "
            "Fans may leave, and messages may be lost."
        ),
        decisions=(
            Decision(
                "fetcher",
                "Who fetches the score from the database?",
                (
                    Option(
                        "first",
                        "The first fan fetches",
                        "The first fan to ask is put in charge, and the others wait.",
                        "crown",
                    ),
                    Option(
                        "cache",
                        "The cache fetches",
                        "The cache queries the database itself, and every fan waits.",
                        "bolt",
                    ),
                    Option(
                        "latest",
                        "The latest fan fetches",
                        "Each new fan takes over, in case the previous one has left.",
                        "person",
                    ),
                ),
            ),
            Decision(
                "remedy",
                "What if no score comes back?",
                (
                    Option(
                        "receipt",
                        "Retry until “Got it”",
                        "The query is resent until the database acknowledges it.",
                        "check",
                    ),
                    Option(
                        "result",
                        "Retry until the score arrives",
                        "The query is resent, even if the database already has it.",
                        "send",
                    ),
                    Option(
                        "barge",
                        "Let a waiting fan step in",
                        "A fan who has waited too long sends a new query.",
                        "timer",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=lambda world: world.nodes["r2"].state == "served",  # type: ignore[union-attr]
    )
}
