"""How a protocol appears on the board: its story, the names of its nodes, its labels and what is at stake.

:class:`Display` has defaults that suit any protocol, and a subclass overrides only what it can say better. All text is
plain text. A *tone* is one of "good", "bad", "wait" and "calm", and selects a colour.

>>> from distlib.transactions import two_phase_commit as tpc
>>> Display().message(tpc.Vote("t1", "yes"))
Label(text='Vote', tone='calm', detail='transfer: t1, answer: yes', symbol='')
"""

from __future__ import annotations

import re
from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import fields, is_dataclass
from typing import Any, NamedTuple, Protocol

from distlib.figures.wording import words
from distlib.node import Node, World, spaced
from distlib.runtimes.trace import Kind

_SYMBOLS = {
    **dict.fromkeys(("client", "customer", "reader", "writer", "producer", "ann", "bob", "cat"), "person"),
    **dict.fromkeys(("coordinator", "controller", "directory"), "hub"),
    **dict.fromkeys(("database", "db", "disk", "store"), "disk"),
    **{"cache": "bolt", "liar": "mask", "lock": "lock", "shop": "shop", "warehouse": "parcel"},
}
"""The icons that a node's name suggests."""


class Label(NamedTuple):
    """A short text with a tone, an optional second line in smaller type, and an optional icon for an envelope."""

    text: str
    tone: str = "calm"
    detail: str = ""
    symbol: str = ""


class Entry(NamedTuple):
    """One box in a row on a node's card, such as an entry of a log.

    Boxes with the same `shade` have the same colour, and `tag` is a small caption such as a term number. A box is
    filled if it `is_firm` (committed, say), and has a dashed outline otherwise. A negative `shade` leaves
    only the text. A `symbol` names an icon in `static/board/dom.js`, which turns the box into a large picture.
    """

    text: str
    tag: str = ""
    shade: int = 0
    is_firm: bool = True
    symbol: str = ""


class Token(NamedTuple):
    """A coin, a parcel or anything else that can be counted. A gap separates tokens of different groups.

    `symbol` is a character, or the name of an icon in `static/board/dom.js`. A token that `is_extra` shouldn't exist.
    """

    symbol: str
    group: int = 0
    is_missing: bool = False
    is_extra: bool = False


class Stake(NamedTuple):
    """What is at stake: a one-line status, up to three (caption, value) figures, and a row of tokens."""

    note: str
    tone: str = "good"
    figures: Sequence[tuple[str, str]] = ()
    tokens: Sequence[Token] = ()


class Drawable(Protocol):
    """A piece of a tableau. Only the book's puzzles have tableaux, so the pieces are in `game/pieces.py`."""

    def as_json(self) -> dict[str, Any]:
        """Return the piece as the board draws it. Its "key" identifies it from one scene to the next."""


class Happening(NamedTuple):
    """A step to be explained to the reader.

    `kind` is DELIVER, LOSE, TIMER, START or CRASH, and `name` is the node at which it happens. `subject` is the message
    or the timer's name, and `source` is the message's sender.
    """

    kind: Kind
    name: str
    subject: Any
    source: str | None
    before: World
    after: World
    is_ignored: bool = False


class Experiment(NamedTuple):
    """A feat that earns the player a medal, and teaches one of the protocol's rules.

    At first the board shows only the `title`, which is a riddle. The player may ask for the `text`, which says what to
    do. The `finding` appears once a step completes the experiment.
    """

    title: str
    text: str
    finding: str
    is_done_by: Callable[[Happening], object]


class Guarantee(NamedTuple):
    """Something that the engineer says about a correct protocol, and which may be an exaggeration.

    Without `is_broken_by`, it is the puzzle's own claim in the words of the story, and needs no other texts.
    Otherwise the `hint` is a nudge towards breaking it. Once that has been done, the board stamps the `headline` on the
    stage, explains `why` it broke, and gives the engineer the `last_word`. A `rule` is the part of the protocol that
    this guarantee rests on, which the board highlights in place of the story's key sentence. `on_loss` takes the place
    of the display's attribute of that name. If the guarantee is about a simpler protocol than the one being played, its
    own `display` draws the cards, the stake and the tableau when the guarantee breaks. `dead_end` takes the place of
    the display's method of that name. The second false guarantee needs a `flaw`, which says in one sentence why it
    is false, for the player who bets on the true one instead.
    """

    text: str
    is_broken_by: Callable[[Happening], object] | None = None
    hint: str = ""
    headline: str = ""
    why: str = ""
    last_word: str = ""
    rule: str = ""
    on_loss: str = ""
    display: Display | None = None
    dead_end: Callable[[World], str] | None = None
    flaw: str = ""


def plain(value: object) -> str:
    """Format a value for a card, using its own `__str__` if that is free of Python's punctuation."""
    has_own_text = type(value).__str__ is not object.__str__ and not isinstance(value, bool | float)
    text = str(value) if has_own_text and not re.search(r"[{(]", str(value)) else words(value)
    text = text.replace("{}", "none")
    if text.startswith("{") and text.endswith("}") and text.count("{") == 1:
        text = text[1:-1]
    return text.strip() or "none"


class Display:
    """The text and the pictures with which the board presents a protocol."""

    title: str = ""
    story: str = ""
    """Two or three sentences that introduce the actors and the protocol."""
    key_sentence: int | None = None
    """The index of the story's sentence that is highlighted, because it states the rule that is under test."""
    role: str = ""
    """The sentence that says whom the player plays, if that isn't the network."""
    goal: str = ""
    """What the player must bring about. By default, the board names the claims."""
    opening: str = ""
    """What the board says before the first move, if its usual instructions don't suit."""
    normal: str = ""
    """A caption for a run without faults. If there is one, the board offers to show that run first."""
    normal_timers: Sequence[tuple[str, Hashable]] = ()
    """The (node, timer) pairs that fire in that run, one each time that no message is in flight."""
    normal_moves: Sequence[str] = ()
    """The keys of that run's moves, such as "timer a look", if it needs a particular order."""
    prelude: Sequence[str] = ()
    """The keys of routine moves that the board makes before the player's first. `opening` then says what happened.

    They must be the start of a shortest win, if there is one. A hunt for medals skips them if they rule out an
    experiment, which requires that no node is `offstage`.
    """
    experiments: Sequence[Experiment] = ()
    """Three things to try once the puzzle is solved, each of which earns a medal, from the easiest to the hardest."""
    guarantees: Sequence[Guarantee] = ()
    """Three guarantees, exactly one of which holds. In the book, they replace a `goal` that nobody can reach.

    The player breaks the first false one, and then bets on which of the other two is true.
    """
    hint: str = ""
    """A nudge that is shown before the board gives away any moves."""
    on_loss: str = ""
    """Why losing messages isn't enough. The board says this at a dead end, if the player has lost any."""
    why: str = ""
    """The explanation that is shown once the puzzle is solved."""
    triumph: str = ""
    """The headline for a protocol that nobody can break, such as "Saved by the lease"."""
    boast: str = ""
    """What the protocol's engineer says before the first move. Without it, the board has no opponent."""
    last_word: str = ""
    """What the engineer says once the protocol has been broken, or has been shown to hold."""
    scenery: str = ""
    """The picture behind the stage, by its name in `game/static/board/scenery.js`."""
    plays_on: bool = False
    """Whether a precomputed game continues after a violation, until the player has made the harm visible.

    This suits a puzzle whose claim is violated before the player has had to think. It multiplies the number of scenes.
    """
    hides_senders: bool = False
    """Whether envelopes and the narration leave out the sender, because the receiver can't tell who it is."""
    top: Sequence[str] = ()
    """The nodes in the upper row. By default, it holds the first half of the nodes."""

    offstage: Sequence[str] = ()
    """The nodes that get no card, because the `prelude` ends their part. Messages to them must be redundant."""
    acted_out: Sequence[str] = ()
    """The nodes whose `entries` the `tableau` shows, so that their cards can leave them out and make room for it."""
    automatic_timers: Sequence[str] = ()
    """The IDs of timers that the board fires for the player, because delaying their messages has the same effect."""
    without_plug: Sequence[str] = ()
    """The nodes whose cards get no plug, because crashing them would only distract. No win or medal may need it."""
    without_timers: Sequence[str] = ()
    """The nodes whose to-do lists don't mention starting a timer, because the player can never fire it."""

    def with_ghost_fields(self, nodes: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return the nodes to play with. They must behave as the given ones do, but may record more for the display."""
        return nodes

    def name(self, name: str) -> str:
        """Return the name on a node's card."""
        return name

    def symbol(self, name: str, world: World) -> str:
        """Return the icon on a node's card, by its name in `static/board/dom.js`."""
        return _SYMBOLS.get(name.rstrip("0123456789"), "server")

    def status(self, name: str, world: World) -> Label:
        """Return the status of a running node. The default is the node's own `label`."""
        node = world.nodes[name]
        label = "" if node is None else node.label()
        return Label(label) if isinstance(label, str) else Label(*label)

    def figure(self, name: str, world: World) -> str:
        """Return a value to show in large type on a node's card, such as a balance."""
        return ""

    def entries(self, name: str, world: World) -> Sequence[Entry] | None:
        """Return a row of boxes to show on a node's card, such as its log, or None if the card has no such row."""
        return None

    def memory(self, name: str, node: Any, changing: Sequence[str]) -> Sequence[tuple[str, str]] | None:
        """Return a running node's memory as (caption, value) pairs, or None to omit the memory from its card.

        `changing` lists the fields that have been seen to change. The others are settings.
        """
        return [(field.replace("_", " "), plain(getattr(node, field))) for field in changing] or None

    def disk(self, name: str, saved: Any) -> str:
        """Return a saved value as text. An empty string means that the disk is empty."""
        if isinstance(saved, Node) and is_dataclass(saved):  # The card has the node's name already.
            kept = [field.name for field in fields(saved) if field.repr and field.name != "name"]
            return "; ".join(f"{field.replace('_', ' ')}: {plain(getattr(saved, field))}" for field in kept)
        text = "" if saved is None else plain(saved)
        return "" if text == "none" else text

    def beside_log(self, name: str, saved: Any) -> str | None:
        """Return the rest of the disk's contents if the node's entries are a log on that disk, and otherwise None."""
        return None

    def message(self, message: Any) -> Label:
        """Return the label of a message's envelope."""
        if not is_dataclass(message) or isinstance(message, type):
            return Label(plain(message))
        values = [(field.name, getattr(message, field.name)) for field in fields(message) if field.repr]
        detail = ", ".join(f"{field.replace('_', ' ')}: {plain(value)}" for field, value in values)
        return Label(spaced(type(message).__name__).capitalize(), detail=detail)

    def message_from(self, source: str, message: Any) -> Label:
        """Return the label of a message from `source`. Override this if the label depends on the sender."""
        return self.message(message)

    def timer(self, name: str, timer: Hashable) -> str:
        """Return the label of the button that fires a timer, or an empty string if the timer never does anything."""
        return f"Timer: {words(timer)}"

    def action(self, name: str, timer: Hashable, world: World) -> str:
        """Return the label of a timer's button in a given state. Override this if its effect depends on the state."""
        return self.timer(name, timer)

    def operation(self, name: str, effect: Any) -> str:
        """Return the line of a client's to-do list for an `Invoke` or a `Complete` effect."""
        text = str(effect)
        return text[:1].upper() + text[1:]

    def explain(self, step: Happening) -> str:
        """Return a sentence that explains a step, or an empty string. The board itself says who received what."""
        return ""

    def stake(self, world: World) -> Stake | None:
        """Return what is at stake, or None to show the claims instead."""
        return None

    def tableau(self, world: World) -> Iterable[Drawable]:
        """Return the pieces with which the characters act out a state in front of the `scenery`."""
        return ()

    def suspense(self, world: World) -> Iterable[Drawable]:
        """Return the tableau to show until the game ends, if the harm in this state depends on losing a message."""
        return ()

    def dead_end(self, world: World) -> str:
        """Return why the player can no longer win, or an empty string.

        The board shows this only where the model checker agrees, so it needn't decide whether the state is a dead end.
        """
        return ""

    def harm(self, world: World) -> str:
        """Return a headline such as "$40 vanished" if harm is visible in this state, or else an empty string.

        A claim may be violated before any harm is visible. The board then continues the run until it is.
        """
        return ""

    def is_conceded(self, world: World) -> bool:
        """Return whether the player can now keep the goals out of reach merely by losing messages, which is a win.

        The model checker assumes that any message that has been sent can still arrive, but the player is the network.
        """
        return False

    def damage(self, world: World) -> float:
        """Return the size of the harm. Of two equally short ways to end a won game, the board shows the worse."""
        return 0

    def recovery_timer(self, world: World) -> tuple[str, Hashable] | None:
        """Return the (node, timer) pair that fires next in a recovery once nothing is in flight, or None at its end.

        Override this if the shortest recovery, which the board plays by default, would rely on duplicate messages.
        """
        return None

    def pauses(self, step: Happening) -> bool:
        """Return whether a step waits at its to-do list. If not, the player can still crash the node afterwards."""
        return True

    def offer(self, source: str, target: str, message: Any) -> str:
        """Return the label of a button with which the player sends a message that is in flight from the start.

        Messages with the same sender and label share a button, and are sent together.
        """
        return ""

    def is_redundant(self, target: str, message: Any) -> bool:
        """Return whether the board can hide a message, because it doesn't matter or a button has its effect."""
        return False

    def is_beyond_rescue(self, world: World) -> bool:
        """Return whether a win stands even if every message in flight is delivered, so none needs to be lost."""
        return False

    def is_last_copy(self, message: Any) -> bool:
        """Return whether this message holds the last copy of what is at stake, for the player to lose after a win."""
        return False

    def brings_bad_news(self, target: str, message: Any) -> bool:
        """Return whether this message tells the victim about the harm, so that the board delivers it after a win."""
        return False
