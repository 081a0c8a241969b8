"""Two shortcuts in the careful move, both of which forward Ann's saves so that she needn't retry."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from dataclasses import dataclass, replace
from typing import Any, ClassVar

from distlib.browser._board.changes.change import Change
from distlib.browser._board.changes.essay import NO_RETRIES, TrustingClient, runs
from distlib.browser._board.display import Entry, Happening, Label, Stake
from distlib.browser._board.displays.essay import SERVERS, Essay, disks_with_essay, sharding
from distlib.browser._board.displays.slow_move import CarefulMove
from distlib.browser._board.displays.story import Story
from distlib.node import Message, Node, Save, Send, SetTimer, World

HOPS_IN_A_LOOP = 3  # there, back and there again
_PHRASES = ("My tutor is", "sort of", "truly", "an old bore", "a real genius")
"""Every phrase that Ann's essay can contain, in reading order."""
_DRAFT, _FINAL = ("My tutor is", "sort of", "an old bore"), ("My tutor is", "truly", "a real genius")
_CHECK = SetTimer("check", (10.0, 10.0))


# The changed protocols ------------------------------------------------------------------------------------------------


@dataclass(frozen=True)
class Forward(Message):
    """A write that one server passes to the other. It has been forwarded `hops` times."""

    word: str
    hops: int = 1


class ForwardingServer(sharding.Server):  # type: ignore[misc]
    """A server that forwards a write to the other server whenever it isn't serving the chunk itself."""

    def on_write(self, client: str, word: str) -> Any:
        return self.on_forward(client, word, hops=0)

    def on_forward(self, source: str, word: str, hops: int) -> Any:
        if self.copy.state == sharding.SERVES:
            return super().on_write("client", word)
        return self, (Send("s2" if source == "client" else source, Forward(word, hops + 1)),)


@dataclass(frozen=True)
class Edit(Message):
    """Old server to new server: a forwarded write, which adds a phrase to the essay or cuts one."""

    phrase: str
    is_cut: bool = False

    def applied_to(self, text: Sequence[str]) -> tuple[str, ...]:
        """Return a text with this edit made."""
        return in_reading_order({*text} - {self.phrase} if self.is_cut else {*text, self.phrase})


def in_reading_order(phrases: set[str]) -> tuple[str, ...]:
    """Return the text that consists of these phrases."""
    return tuple(sorted(phrases, key=_PHRASES.index))


_EDITS = (Edit("an old bore", is_cut=True), Edit("truly"), Edit("sort of", is_cut=True), Edit("a real genius"))
"""The edits that turn the draft into the final version, in the order in which Ann made them."""


@dataclass(frozen=True)
class Count(Message):
    """Client to new server: a request to send its word count to the old server."""


@dataclass(frozen=True)
class WordCount(Message):
    """New server to old server: the length of its copy."""

    words: int


def _word_count(text: Sequence[str]) -> int:
    return sum(len(phrase.split()) for phrase in text)


@dataclass(frozen=True)
class _CountingServer(Node[Any, Any]):
    """A server that applies forwarded edits, and deletes its copy once the other server's copy is just as long."""

    text: tuple[str, ...]

    def on_start(self, saved: Any) -> Any:
        return (self if saved is None else replace(self, text=saved)), ()

    def on_edit(self, server: str, phrase: str, is_cut: bool) -> Any:
        text = Edit(phrase, is_cut).applied_to(self.text)
        return replace(self, text=text), (Save(text),)

    def on_count(self, client: str) -> Any:
        return self, (Send("s1", WordCount(_word_count(self.text))),)

    def on_word_count(self, server: str, words: int) -> Any:
        return (replace(self, text=()), (Save(()),)) if words == _word_count(self.text) else (self, ())


@dataclass(frozen=True)
class Author(Node[Any, Any]):
    """A client that has finished editing, and takes no further steps."""

    def on_start(self, saved: None) -> Any:
        return self, ()


@dataclass(frozen=True)
class _CheckingAuthor(Author):
    """A client that has finished editing, and asks the servers to compare their word counts."""

    def on_timer(self, check: str) -> Any:
        return self, (Send("s2", Count()), _CHECK)


def text_of(world: World, name: str) -> tuple[str, ...]:
    """Return the phrases in a server's copy of the essay."""
    server: Any = world.nodes[name]
    return tuple(server.text)


def _final_version_is_kept(world: World) -> bool:
    """One of the servers has the essay as Ann last saved it."""
    return any(text_of(world, name) == _FINAL for name in SERVERS)


def no_forwarding_loop(world: World) -> bool:
    """No save goes back and forth between the servers."""
    return _hops(world) < HOPS_IN_A_LOOP


def _hops(world: World) -> int:
    return max((message.hops for *_, message in world.in_flight if isinstance(message, Forward)), default=0)


def _with_four_edits_in_flight() -> dict[str, Any]:
    """Return a game in which the new server has the draft, and the old server has forwarded the edits to it."""
    old, new, ann = _CountingServer(_FINAL), _CountingServer(_DRAFT), _CheckingAuthor()
    return {
        "nodes": {"s1": old, "s2": new, "client": ann},
        "start": {
            "s1": (old, (Save(_FINAL), *(Send("s2", edit) for edit in _EDITS))),
            "s2": (new, (Save(_DRAFT),)),
            "client": (ann, (_CHECK,)),
        },
        "messages": "multiset",
        "timers": 2,  # enough to see the check work once, and then to fool it
        "always": {"nothing lost": _final_version_is_kept},
    }


# Their displays -------------------------------------------------------------------------------------------------------


class Forwarded(CarefulMove):
    """Shows servers that forward Ann's saves."""

    can_ann_retry = False

    def message(self, message: Any) -> Label:
        if not isinstance(message, Forward):
            return super().message(message)
        return Label("Save essay", "wait", "forwarded again" if message.hops > 1 else "forwarded", "page")

    def stake(self, world: World) -> Stake:
        stake = super().stake(world)
        return stake if no_forwarding_loop(world) else stake._replace(note="Each server passes the save to the other.")

    def outlook(self, world: World) -> tuple[str, str]:
        if disks_with_essay(world):
            return super().outlook(world)
        return f"Times forwarded: {_hops(world)} of {HOPS_IN_A_LOOP}.", "wait"

    def harm(self, world: World) -> str:
        return super().harm(world) if no_forwarding_loop(world) else "Round and round it goes"


class _Looping(Forwarded):
    goal = "Get Ann’s save forwarded three times."

    def explain(self, step: Happening) -> str:
        is_refused = not disks_with_essay(step.after)
        match step.subject:
            case sharding.Write() if is_refused:
                return "The old server is no longer in charge, so it forwards the save."
            case sharding.Take():
                return "The new server has the file, so it is in charge, and will keep any save that arrives."
            case Forward() if is_refused and step.name == "s2":
                return "The new server has no file to write the essay into yet, so it forwards the save back."
            case Forward() if is_refused:
                return "This save looks familiar. The old server still isn’t in charge, so off it goes again."
            case sharding.Write() | Forward():
                return "This server is in charge, so it writes the essay into Ann’s file. The save stops here."
        return super().explain(step)


class Counted(Story):
    """Shows both copies of the essay, word for word."""

    top = SERVERS
    without_plug = (*SERVERS, "client")
    names = Essay.names

    def status(self, name: str, world: World) -> Label:
        if name == "client":
            return Label("will hand in:" if text_of(world, "s1") else "has handed it in")
        words = _word_count(text_of(world, name))
        return Label(f"{words} words" if words else "now a fish tank")

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        if name == "client":
            return [Entry(f"“{' '.join(text_of(world, 's2'))}”", symbol="page")]
        phrases = [Entry(phrase, shade=_PHRASES.index(phrase)) for phrase in text_of(world, name)]
        return phrases or [Entry("A guppy", shade=1, symbol="fish")]

    def disk(self, name: str, saved: Any) -> str:
        return f"“{' '.join(saved)}”" if saved else ""

    def beside_log(self, name: str, saved: Any) -> str | None:
        return "" if name in SERVERS else None

    def message(self, message: Any) -> Label:
        return Label(f"{'Cut' if message.is_cut else 'Add'} “{message.phrase}”")


class _WordCounted(Counted):
    """Shows Ann's numbered edits, and the word count that is meant to catch a missing one."""

    goal = "Make Ann hand in the wrong words."
    hides_senders = True
    timers: ClassVar = {_CHECK.name: "Compare word counts"}

    def action(self, name: str, timer: Hashable, world: World) -> str:
        return super().action(name, timer, world) if text_of(world, "s1") else ""

    def message(self, message: Any) -> Label:
        match message:
            case Count():
                return Label("Count your words", "wait")
            case WordCount(words):
                return Label(f"I have {words} words", "wait")
        return Label(f"{_EDITS.index(message) + 1}. {super().message(message).text}")

    def stake(self, world: World) -> Stake:
        if self.harm(world):
            return Stake(f"Ann hands in “{' '.join(text_of(world, 's2'))}”.", "bad")
        if text_of(world, "s2") == _FINAL:
            return Stake("It worked: the new copy has all four edits.")
        return Stake("When the counts match, Ann hands in the new copy.", "wait")

    def harm(self, world: World) -> str:
        return "" if _final_version_is_kept(world) else "Right length, wrong essay"

    def explain(self, step: Happening) -> str:
        own = _word_count(text_of(step.before, "s1"))
        match step.subject:
            case Edit():
                return f"The new copy now reads “{' '.join(text_of(step.after, 's2'))}”."
            case WordCount() if not own:
                return "Guppies can’t count."
            case WordCount(words=words) if words != own:
                return f"The old server has {own} words, not {words}. An edit must be missing, so it keeps its copy."
            case WordCount():
                return "The counts match! The old server wipes its disk, and the new copy goes to the tutor."
            case Count():
                return "It sends its word count to the old server."
        return "Ann asks the new server to count the words in its copy."


# The changes ----------------------------------------------------------------------------------------------------------


_SHORTCUTS = (
    Change(
        title="Forward the save",
        boast="No more feeding the fish. A save that goes to the wrong address gets forwarded!",
        last_word="Zero downtime! Both servers have never been busier.",
        star=2,
        rule="A server that isn’t in charge of the file forwards saves to the other server.",
        so_far="Ann is saving her essay into a blank file. The old server has that file, so it is in charge.",
        why=(
            "You kept the blank file in flight, so neither server was in charge, and each passed Ann’s save to the "
            "other. That’s a forwarding loop, and it lasts until the file arrives."
        ),
        hint="Is there a moment when neither server is in charge?",
        display=_Looping(),
        arguments={
            "nodes": runs.chunk(server=ForwardingServer) | {"client": TrustingClient()},
            "messages": "multiset",
            "timers": NO_RETRIES,
            "always": {"no loop": no_forwarding_loop},
        },
    ),
    Change(
        title="Count the words",
        boast="No more bouncing. And hold back any edit you like: I count every word.",
        last_word="Seven words out, seven in. I don’t read them, I’m not nosy.",
        star=0,
        rule="The old server forwards edits, and keeps its copy until the word counts match.",
        so_far="Ann’s essay got through at last, but it’s rude! Her four polite edits are still in flight.",
        why=(
            "“An old bore” and “a real genius” are both three words long, so the count couldn’t tell them apart. "
            "Real systems compare a checksum, a number that depends on what the text says, not just its length."
        ),
        hint="One missing edit changes the count. What about two?",
        display=_WordCounted(),
        arguments=_with_four_edits_in_flight(),
    ),
)

CHANGES: dict[str, tuple[Change, ...]] = {"a file moves slowly": _SHORTCUTS}
