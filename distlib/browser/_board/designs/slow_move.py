"""The blueprint for keeping Ann away from stale addresses: how the directory numbers them, and which she follows."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from distlib.browser._board.changes.essay import runs
from distlib.browser._board.changes.script import Move
from distlib.browser._board.designs.design import Blueprint, Decision, Draft, Option
from distlib.browser._board.display import Label, Stake
from distlib.browser._board.displays.essay import Essay, disks_with_essay, sharding
from distlib.node import Message, Send, World


@dataclass(frozen=True)
class Question(Message):
    """A request for the file's location. Its `number` is 0 unless the design numbers the questions."""

    number: int


@dataclass(frozen=True)
class Address(Message):
    """The file's location, with a number by which the client judges how recent it is."""

    server: str
    number: int


@dataclass(frozen=True)
class _Directory(sharding.Directory):  # type: ignore[misc]
    """A directory that numbers its answers. `stamp` is the key of the chosen option."""

    stamp: str = "finished"
    started: int = 0

    def on_timer(self, move: str) -> Any:
        node, effects = super().on_timer(move)
        return replace(node, started=1), effects

    def number_for(self, question: int) -> int:
        """Return the number that the answer to a question would carry now."""
        return int({"question": question, "started": self.started, "finished": self.moved}[self.stamp])

    def on_question(self, client: str, number: int) -> Any:
        return self, (Send(client, Address(self.places[self.moved], self.number_for(number))),)


@dataclass(frozen=True)
class _Client(sharding.Client):  # type: ignore[misc]
    """A client that compares the number on each address with the highest that it has seen."""

    counts_questions: bool = False
    follows_ties: bool = True
    asked: int = 0
    highest: int = -1
    has_gone_back: bool = False  # this field and the next are only for the claims
    has_ignored_new_address: bool = False

    def on_timer(self, again: str) -> Any:
        node = replace(self, asked=self.asked + 1) if self.counts_questions else self
        _, (_, timer) = super().on_timer(again)
        return node, (Send("directory", Question(node.asked)), timer)

    def follows(self, number: int) -> bool:
        """Return whether the client would use an address with this number."""
        return number > self.highest or (self.follows_ties and number == self.highest)

    def on_address(self, directory: str, server: str, number: int) -> Any:
        if not self.follows(number):
            return replace(self, has_ignored_new_address=True) if server == "s2" else self, ()
        has_gone_back = self.has_gone_back or (self.place, server) == ("s2", "s1")
        return replace(self, highest=number, has_gone_back=has_gone_back).on_at(directory, server)


def _never_goes_back(world: World) -> bool:
    """Ann never switches from the new server to the old one."""
    client: Any = world.nodes["client"]
    return not client.has_gone_back


def _can_retry(world: World) -> bool:
    """Until her essay is saved, the directory can always give an answer that Ann will follow."""
    client: Any = world.nodes["client"]
    directory: Any = world.nodes["directory"]
    if disks_with_essay(world) or not client.has_ignored_new_address:
        return True
    return bool(client.follows(directory.number_for(client.asked + 1)))


class _NumberedAddresses(Essay):
    """Shows the number on each address, and the highest that Ann has seen."""

    triumph = "Saved at the right door"
    can_ann_retry = False

    def message(self, message: Any) -> Label:
        if isinstance(message, Address):
            return Label(f"#{message.number}: {super().message(sharding.At(message.server)).text}")
        if isinstance(message, Question):
            label = super().message(sharding.Where())
            return label._replace(text=f"#{message.number}: {label.text}") if message.number else label
        return super().message(message)

    def is_redundant(self, target: str, message: Any) -> bool:
        """Hide the order to delete the old copy, which no attack needs."""
        return isinstance(message, sharding.Drop) or super().is_redundant(target, message)

    def stake(self, world: World) -> Stake:
        client: Any = world.nodes["client"]
        stake = super().stake(world)
        highest = "none" if client.highest < 0 else f"#{client.highest}"
        stake = stake._replace(figures=[stake.figures[0], ("Highest seen", highest)])
        if not _never_goes_back(world):
            return stake._replace(note="Ann is sending her essay to a frozen server.")
        return stake if _can_retry(world) else stake._replace(note="Ann will ignore every answer from now on.")

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world):
            return "The essay is saved on the new disk.", "good"
        return "Ann’s essay isn’t saved yet.", "wait"

    def harm(self, world: World) -> str:
        if not _never_goes_back(world):
            return "Sent to the wrong door"
        return super().harm(world) if _can_retry(world) else "“Saving…” forever"


class _Attack(NamedTuple):
    """The engineer's moves after the file has reached the new server, and what the board says about their result."""

    moves: tuple[Move, ...]
    why: str
    last_word: str


_ASK, _QUESTION = "timer client", "deliver client>directory Question"
_OLD, _NEW = "deliver directory>client Address(server s1", "deliver directory>client Address(server s2"
_OPENING = tuple(map(Move, ("timer directory", "deliver directory>s1", "deliver client>s1", "deliver s1>s2", _ASK)))
_MOVE_ENDS = Move("deliver s2>directory", "The move is finished, so the directory now points to the new server.")
_SWITCHES = Move(_NEW, "Ann switches to the new server, and sends her essay there.")
_TIED_ANSWERS = (
    Move(_QUESTION, "One move has started, but it isn’t finished. The answer is “#1: Use old server”."),
    _MOVE_ENDS,
    Move(_ASK, "Ann is still waiting, so she asks again."),
    Move(_QUESTION, "The address has changed, but the number hasn’t: “#1: Use new server”."),
)

_OVERTAKEN = _Attack(
    (
        Move(_ASK, "The engineer delays question #1, so Ann asks again."),
        Move(f"{_QUESTION}(number 2", "Question #2 arrives first, and gets the old address."),
        _MOVE_ENDS,
        Move(f"{_QUESTION}(number 1", "Question #1 arrives at last, and gets the new address."),
        _SWITCHES,
        Move(_OLD, "#2 beats #1, so Ann goes back to the old server."),
    ),
    why=(
        "Ann’s second question overtook her first, so the stale address got the higher number. Her numbers show the "
        "order in which she asked, not the order in which the directory answered."
    ),
    last_word="You were watching the answers, so I shuffled the questions.",
)
_TIE_FOLLOWED = _Attack(
    (*_TIED_ANSWERS, _SWITCHES, Move(_OLD, "The stale address is #1 too, so Ann goes back to the old server.")),
    why=(
        "The number went up when the move started, but the address changed only when it finished. Two different "
        "addresses shared #1, so Ann couldn’t tell which was stale."
    ),
    last_word="Two addresses, both number one. I do like a contest where everybody wins.",
)
_TIE_IGNORED = _Attack(
    (
        *_TIED_ANSWERS,
        Move(_OLD, "Ann follows #1 to the frozen server, which will never reply."),
        Move(_NEW, "Here is the right address! But Ann has already seen #1, so she ignores it."),
    ),
    why=(
        "The old address and the new one shared #1, because the number went up before the address changed. Ann "
        "followed the old address first, and now dismisses the right one as a duplicate."
    ),
    last_word="She never went back to the old server. She never left it.",
)
_NO_RETRY = _Attack(
    (
        _MOVE_ENDS,
        Move(_QUESTION, "One move has finished, so the answer is “#1: Use new server”."),
        _SWITCHES,
        Move("lose client>s2", "The engineer loses her save."),
        Move(_ASK, "Ann gets no reply, so she asks the directory again."),
        Move(_QUESTION, "The file hasn’t moved again, so the answer is still #1."),
        Move(_NEW, "Ann has already seen #1, so she ignores it and never resends her essay."),
    ),
    why=(
        "No stale address can fool Ann now. But she resends her essay only when she follows an answer, and the "
        "number won’t go up again, so one lost save leaves her waiting forever."
    ),
    last_word="She’ll try again the next time we move the file. Spring, probably.",
)
_FOILED = _Attack(
    (
        Move(_QUESTION, "No move has finished, so the answer is “#0: Use old server”. The engineer delays it."),
        _MOVE_ENDS,
        Move(_ASK, "Ann is still waiting, so she asks again."),
        Move(_QUESTION, "The address and its number have changed together: “#1: Use new server”."),
        _SWITCHES,
        Move(_OLD, "Your old trick: the stale address arrives last. But #0 is lower than #1, so Ann ignores it."),
        Move("deliver client>s2 Write"),
        Move("deliver s2>client"),
    ),
    why=(
        "Your counter is a version number, or epoch. It changes exactly when the address does, so a lower number "
        "marks a stale address, and a tie is safe to follow. All it costs is one number in each answer."
    ),
    last_word="Beaten by a counter that only goes up to one.",
)
_ATTACKS = {
    ("question", "higher"): _OVERTAKEN,
    ("question", "ties"): _OVERTAKEN,
    ("finished", "higher"): _NO_RETRY,
    ("finished", "ties"): _FOILED,
    ("started", "higher"): _TIE_IGNORED,
    ("started", "ties"): _TIE_FOLLOWED,
}


def _draft(stamp: str, follow: str) -> Draft:
    attack = _ATTACKS[stamp, follow]
    nodes = runs.chunk() | {
        "client": _Client(counts_questions=stamp == "question", follows_ties=follow == "ties"),
        "directory": _Directory(stamp=stamp),
    }
    claims = {"nothing lost": sharding.nothing_lost, "never goes back": _never_goes_back, "can retry": _can_retry}
    bounds = {"timers": {"client": 2}} if stamp == "question" else {}  # numbered questions never run out
    return Draft(
        display=_NumberedAddresses(),
        arguments={"nodes": nodes, "always": claims, **bounds},
        so_far="The file has just arrived, but the directory hasn’t heard. Ann is asking which server to use.",
        script=(*_OPENING, *attack.moves),
        why=attack.why,
        last_word=attack.last_word,
    )


BLUEPRINTS = {
    "a file moves slowly": Blueprint(
        goal="Get Ann’s essay saved, and never send her back to the old server.",
        premise=(
            "In round 1, a stale “Use old server” could arrive after the move and send Ann back. Now the directory "
            "numbers its answers, and Ann ignores an answer if the number has gone down. She resends her essay only "
            "when she follows an answer."
        ),
        decisions=(
            Decision(
                "stamp",
                "The address changes when a move finishes. How are answers numbered?",
                (
                    Option(
                        "question",
                        "Number Ann’s questions",
                        "Each answer carries the number of Ann’s question.",
                        "question",
                    ),
                    Option(
                        "finished",
                        "Count finished moves",
                        "The number goes up when the directory hears “Got the file”.",
                        "check",
                    ),
                    Option(
                        "started",
                        "Count started moves",
                        "The number goes up as soon as the directory orders a move.",
                        "parcel",
                    ),
                ),
            ),
            Decision(
                "follow",
                "What if Ann gets the same number twice?",
                (
                    Option(
                        "higher",
                        "Ignore a repeated number",
                        "She has seen that number, so she treats the answer as a duplicate.",
                        "ban",
                    ),
                    Option(
                        "ties",
                        "Follow a repeated number",
                        "She follows any answer that matches her highest number.",
                        "send",
                    ),
                ),
            ),
        ),
        draft=_draft,
        is_done=sharding.cleaned_up,
    )
}
