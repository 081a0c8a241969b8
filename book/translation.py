"""Translate the program's output (figures, tables and printed lines) after it has been generated.

A table maps complete texts and patterns to their translations. ``{1}`` matches a number or a name such as `p1`, so a
translation stays valid when a number changes. Any other field matches text that is translated recursively, with the
exceptions in :data:`KINDS`. Text that can't be translated completely is left unchanged, to avoid mixing languages.

>>> chinese = Words({"in doubt": "存疑", "{1} is {state}": "{1} {state}", "{count} of {1}": "{1} 次中 {count} 次"})
>>> chinese.say("p1 is in doubt"), chinese.say("93 of 300"), chinese.say("p1 is in trouble")
('p1 存疑', '300 次中 93 次', None)
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from functools import cache, cached_property, partial, wraps
from html import escape, unescape
from importlib.resources import files
from itertools import count, cycle
from typing import ParamSpec, TypeAlias

from distlib.figures._wrapping import WRITTEN, reworded
from distlib.figures.svg import number, text_width

Say: TypeAlias = Callable[[str], str | None]
Given = ParamSpec("Given")

THING = r"[-+−]?\d(?:[\d,]*\d)?(?:\.\d+)?|\b[a-z]\d+\b"
NUMBERS = re.compile(rf"(?<![\w.{{]){THING}(?![\w}}])")
FIELD = re.compile(r"\{([^{}]*)\}")
KINDS = {"node": r"([\w-]+)", "word": "([a-z]+(?: [a-z]+)?)", "class": r"(\w+)", "error": r"(\w+Error)"}
KINDS["claims"] = """((?:["“][^"”]+["”](?:, | and | or )?)+)"""
"""Regular expressions for specially named fields. The fields `class`, `error` and `value` are never translated."""
CODE = re.compile(
    r"\w\(\w+=|\((?:'|\{?\d+\}?,)|',?\)|^(?:\w*[a-z_][A-Z_]\w*|True|False|None)$|^(?:✓ *)?(?:def|return|class) "
    r"|^\w+: (?:int|bool|str|float) = "
)
_VALUE = re.compile(r"b'[^']*'|\[[\[(]*'.*\]|\{[^{}]*[,:] [^{}]*\}")
"""Matches printed bytes, lists of strings, sets and dictionaries, whose punctuation must stay as it is."""
_SENTENCE = re.compile(r"[A-Z][a-z]*:? [a-z].*[.?]")
"""Matches prose, which needs translating even if it quotes a tuple or a call."""
HAN, WIDE = "[\u3400-\u9fff]", "[\u3000-\u303f\u3400-\u9fff\uff00-\uffef]"
MARK = "[\u3001\u3002\uff00-\uffef]"
_CLOSING = "[，。、；：？！）”]"
"""Matches the punctuation that must not start a line."""
_PHONE_EMS = 22
_UNTRANSLATED = "〔未翻译〕"
"""Follows English text in a Chinese page; see `tools/translation/marks.py`."""
READ = re.compile(
    rf"""(?P<label>{WRITTEN.replace(" ", "[ ]")})
    | <pre>(?P<printed>[^<]*)</pre> | <desc\b[^>]*>(?P<description>[^<]+)</desc>
    | <(?:figcaption|span\ class="ds-said")>(?P<caption>.*?)</(?:figcaption|span)>
    | <script\ type="application/json">(?P<data>.*?)</script>
    | <(?:script|style)\b.*?</(?:script|style)> | (?<=>)\s*(?P<text>[^<>\s][^<>]*?)\s*(?=<)
    | \ (?:aria-label|aria-valuetext|data-longest)="(?P<name>[^"]+)" """,
    re.DOTALL | re.VERBOSE,
)
LEGEND = re.compile(r'(?<=L )([\d.]+)( [\d.]+ L )\1(?= [^>]*--d-paper\)" />(.*?)<defs>)')
_PARAGRAPH = re.compile(r'(?:<text x="0" y="[\d.]+">[^<]+</text>){2,}')
"""Matches consecutive lines of plain text at the left edge of a drawing, which may be one wrapped paragraph."""
_NEW_LINE = re.compile(r"\w+Error:|\d+ of \d+ |Step \d|[✓✗?] |on disk: |[\w-]+: [A-Z]\w*\(")
_STEP = re.compile(r"( +[\d.]+(?:e-\d+)?  )([\w-]*): (.+?)(?: \[([^][]+)\])?")
"""Matches a step of a failing run: its number or time, its node, its events and the node's new label."""
_LINE_OF_CODE = re.compile(r"(Line \d+:) ")
"""Matches the start of a line that quotes the reader's code, which must stay as it is."""
_BETWEEN_SENTENCES = re.compile(r"(?<=[.?]) (?=[A-Z])")
_AFTER_SENTENCE = re.compile(r"(?<=[.?]) (?=[A-Z`]|[a-z]\d)")
"""Also matches before a sentence that starts with code or with a node's name."""
_LONE_WORD = re.compile(r"(?<![\w.`'-])[a-z]+(?![\w.`'(=-])", re.ASCII)
"""Matches a lowercase word that isn't part of a longer name, or of code."""


def general(text: str) -> tuple[str, list[str]]:
    """Replace each number and node name with a numbered field, and return the template and the replaced values."""
    places = count(1)
    return NUMBERS.sub(lambda _: f"{{{next(places)}}}", text), NUMBERS.findall(text)


def spaced(text: str) -> str:
    """Apply Chinese spacing rules: one space between Chinese and Latin text, and none between Chinese characters."""
    text = re.sub(rf"(?<={WIDE}) (?={WIDE})|(?<={MARK}) | (?={MARK})", "", text)
    return re.sub(rf"(?<={HAN})(?=[A-Za-z0-9])|(?<=[A-Za-z0-9%])(?={HAN})", " ", text)


class Words:
    """A translation table of literal texts and patterns."""

    def __init__(self, table: Mapping[str, str]) -> None:
        self.table, self.found = dict(table), dict[tuple[str, bool], str | None]()
        patterns = [Pattern(text, other) for text, other in table.items() if re.search(r"\{(?!\d+\})", text)]
        self.patterns = sorted(patterns, key=lambda pattern: -pattern.length)

    def say(self, text: str, inner: bool = False) -> str | None:
        """Return the translation of a text, or None. Within a sentence, a single word is treated as a name."""
        if (text, inner) not in self.found:
            self.found[text, inner] = self._look_up(text, inner)
        return self.found[text, inner]

    def _look_up(self, text: str, inner: bool) -> str | None:
        kind, things = general(text)
        if other := self.table.get(text) or self.table.get(kind):
            return re.sub(r"\{(\d+)\}", lambda field: things[int(field[1]) - 1] if things else field[0], other)
        is_name = inner and re.fullmatch("[^A-Z ][^ ]*", text)
        if not re.search("[A-Za-z]{2}", text) or _VALUE.fullmatch(text) or is_name:
            return text
        has_code = bool(CODE.search(text))
        for pattern in self.patterns:
            if (pattern.tells or not has_code) and (parts := pattern.parts(text)):
                if any(_cuts_a_sentence(part) for _, part in parts) and (sentences := self._in_sentences(text)):
                    return sentences
                said = [(name, self._part(name, part, inner or pattern.tells)) for name, part in parts]
                if all(part is not None for _, part in said):
                    return spaced(_filled(pattern.other, said))
        if text.endswith(",") and (item := self.say(text[:-1], inner)):  # a line of a list that is wrapped in a figure
            return f"{item}，"
        return self._in_sentences(text) or (text if has_code and not _SENTENCE.fullmatch(text) else None)

    def _in_sentences(self, text: str) -> str | None:
        """Translate a text that consists of several entries, such as an observation followed by advice."""
        for gap in _AFTER_SENTENCE.finditer(text):
            first, rest = text[: gap.start()], text[gap.end() :]
            said = self.say(first)
            is_known = first in self.table or said not in (None, first)  # `say` returns code and names unchanged
            if is_known and (said_rest := self.say(rest)) is not None:
                return spaced(f"{said} {said_rest}")
        return None

    def _part(self, name: str, part: str, inner: bool) -> str | None:
        if name in {"claims", "others"} and re.fullmatch(KINDS["claims"], part):
            return self.say(part)  # A quoted claim isn't a name, even if it is a single word.
        return part if name.startswith(("class", "error", "value")) else self.say(part, inner)


def _filled(template: str, parts: Sequence[tuple[str, str | None]]) -> str:
    """Fill in a template's fields. Fields that share a name, such as ``{:.0f}``, take their parts in order."""
    by_name = {name: cycle([part for other, part in parts if other == name]) for name, _ in parts}
    return FIELD.sub(lambda field: next(by_name[field[1]]) or "", template)


def _cuts_a_sentence(part: str) -> bool:
    """Return whether a field holds one sentence and the start of the next, which its translation might move apart."""
    return not part.endswith((".", "?")) and bool(_AFTER_SENTENCE.search(part))


class Pattern:
    """A template with fields, together with its translation."""

    def __init__(self, text: str, other: str) -> None:
        self.between, self.names, self.other = FIELD.split(text)[::2], FIELD.findall(text), other
        self.length = len("".join(self.between))
        self._longest = max(self.between, key=len)
        self.tells = len(re.sub(" |,|and", "", "".join(self.between))) + sum(map(str.isdigit, self.names)) > 1
        """Whether the pattern is specific, as opposed to matching any text that contains a comma or "and"."""

    @cached_property
    def form(self) -> re.Pattern[str]:
        """The regular expression that matches this pattern."""
        return self._form("(.+?)")

    @cached_property
    def _balanced_form(self) -> re.Pattern[str]:
        """Like `form`, except that no field starts or ends inside parentheses."""
        return self._form(r"((?:[^()]|\([^()]*\))+?)")

    def _form(self, any_text: str) -> re.Pattern[str]:
        kinds = [f"({THING})" if name.isdigit() else KINDS.get(name, any_text) for name in self.names]
        return re.compile("".join(map(str.__add__, map(re.escape, self.between), [*kinds, ""])))

    def parts(self, text: str) -> list[tuple[str, str]]:
        """Return each field's name and matched text, or an empty list if the text doesn't match."""
        # A lone field would match any text, and translating that would never end.
        if self._longest not in text or self.between == ["", ""]:
            return []
        if ", " in text and not "".join(self.between).strip():  # `{1} {state} {2}` mustn't span the items of a list
            return []
        found = all(part in text for part in self.between) and self.form.fullmatch(text)
        if found and "(" in text:
            found = self._balanced_form.fullmatch(text) or found
        return [*zip(self.names, found.groups(), strict=True)] if found else []


def in_html(markup: str, say: Say) -> str:
    """Translate the readable text in HTML or SVG."""
    rewrapped: set[str] = set()

    def paragraph(found: re.Match[str]) -> str:
        tags, lines = zip(*re.findall("(<text[^>]*>)([^<]+)", found[0]), strict=True)
        text = unescape(" ".join(lines))
        if not re.fullmatch(r"[A-Z].*\.", text):
            return found[0]
        said = say(text)
        new = _wrapped(said, len(lines)) if said and said != text else [*map(unescape, lines)]
        rewrapped.update(new)
        return "".join(f"{tag}{escape(line, quote=False)}</text>" for tag, line in zip(tags, new, strict=False))

    def told(words: str) -> str:
        text = unescape(words)
        return escape(text if text in rewrapped else say(text) or text, quote=False).replace('"', "&quot;")

    def width(words: str, pixels: float) -> float:
        return text_width(unescape(told(words)), pixels)

    def legend(found: re.Match[str]) -> str:  # resize the legend's background to fit the translation
        texts = re.findall(r' x="([\d.]+)"[^>]*>([^<]+)<', found[3])
        right = number(max((float(x) + width(words, 13) + 6 for x, words in texts), default=float(found[1])))
        return right + found[2] + right

    def piece(found: re.Match[str]) -> str:
        kind = found.lastgroup
        if kind is None:  # A script or a style sheet.
            return found[0]
        words = found[kind]
        if kind == "data":  # a dial's JSON data
            new = re.sub(r'("(?:[^"\\]|\\.)*")(:?)', in_data, words)
        elif kind == "label":
            new = reworded(words, say)
        elif kind == "printed":
            new = escape(in_lines(unescape(words), say), quote=False)
        elif kind == "description":
            new = "\n".join(map(told, words.split("\n")))
        elif kind == "caption":  # translated as a whole, with code in backticks
            new = re.sub("`([^`]+)`", r"<code>\1</code>", told(re.sub("</?code>", "`", words)))
        else:
            new = told(words)
        start, end = found.span(kind)
        return found.string[found.start() : start] + new + found.string[end : found.end()]

    def in_data(found: re.Match[str]) -> str:
        text = json.loads(found[1])
        if found[2]:  # A colon follows, so this string is a key.
            new = text
        elif text.startswith("<"):
            new = in_html(text, say)
        else:
            new = "\n".join(line and (say(line) or line) for line in text.split("\n"))
        return json.dumps(new, ensure_ascii=False).replace("</", r"<\/") + found[2]

    markup = READ.sub(piece, LEGEND.sub(legend, _PARAGRAPH.sub(paragraph, markup)))
    return re.sub(rf"(?<={WIDE})(</\w+>)\. ?", r"\1。", markup)


def _wrapped(text: str, most_lines: int) -> list[str]:
    """Break Chinese text into lines that fit a phone, or into longer ones if there would be too many."""
    room = max(_PHONE_EMS, text_width(text, 1) / most_lines + 2)
    lines = [""]
    for word in re.findall(rf"(?:[!-~]+|.){_CLOSING}*", text):
        if text_width(lines[-1] + word, 1) > room and len(lines) < most_lines:
            lines.append("")
        lines[-1] += word
    return [line.strip() for line in lines]


def in_lines(printed: str, say: Say) -> str:
    """Translate printed output, treating a sentence that wraps over several lines as one text."""
    told = []
    for lines in _unwrapped(printed):
        if quoted := _LINE_OF_CODE.match(lines[0]):
            told.append((say(quoted[1]) or quoted[0]) + lines[0][quoted.end() :])
            continue
        if step := _STEP.fullmatch(" ".join([lines[0], *map(str.strip, lines[1:])])):
            told.append(_in_step(step, say))
            continue
        text = re.sub(r"(?<=[A-Za-z]-)\n", "", "\n".join(line.strip() for line in lines)).replace("\n", " ")
        said = say(text) if text else None
        told += lines if said in (None, text) else [" " * _indent(lines[0]) + str(said)]
    return "\n".join(told)


def _in_step(step: re.Match[str], say: Say) -> str:
    """Translate each event of a step. Their entries start with "Step:", so that they match no other text."""
    when, node, events, label = step.groups()
    said = "; ".join((say(f"Step: {event}") or event).removeprefix("Step: ") for event in events.split("; "))
    return f"{when}{say(node) or node}: {said}" + (f" [{say(label) or label}]" if label else "")


def _unwrapped(printed: str) -> list[list[str]]:
    """Group the lines of printed output, so that each group is a wrapped paragraph or a line that stands alone."""
    groups: list[list[str]] = []
    for line in printed.split("\n"):
        if groups and _continues(groups[-1], line):
            groups[-1].append(line)
        else:
            groups.append([line])
    return groups


def _continues(above: list[str], line: str) -> bool:
    first, last, words = above[0], above[-1], line.split()
    if _STEP.fullmatch(first) or _STEP.fullmatch(line):
        return _indent(line) == 8 and not _STEP.fullmatch(line)
    if len(last) < 50 or not words or _NEW_LINE.match(line.lstrip()) or any(map(_LINE_OF_CODE.match, (last, line))):
        return False
    is_title = first.startswith("✓ ") and ": " not in " ".join(above)  # of a claim, whose results follow
    is_mid_paragraph = is_title or (len(above) > 1 and words[0].islower() and not _indent(line))
    if last.endswith(":") and not (is_mid_paragraph or re.search(r"\([^)]*$", " ".join(above))):  # a heading
        return False
    if first.startswith(("✓ ", "? ")) and not _indent(line):  # a note below a claim
        return False
    if words[:2] == first.split()[:2]:  # the next row of a table
        return False
    # The first line of a grader's message is a column shorter, because it is wrapped together with a leading newline.
    room = 86 if len(above) == 1 and re.match(r"[A-Z]|[a-z]\d", first) else 87
    if len(last) + len(words[0]) > room and (len(last) < 89 or last[-1] not in ".?"):  # the next word didn't fit
        return True
    # Prose may be wrapped early by hand. The rows that a loop prints aren't prose, and must stay apart.
    is_prose = re.match(r" *(?:[A-Z][a-z]*[ ,.:']|[`\"“])", first) and "  " not in first.strip()
    return words[0][0].islower() and last[-1] not in ".?" and bool(is_prose or _indent(line) > _indent(first))


def _indent(line: str) -> int:
    return len(line) - len(line.lstrip(" "))


@cache
def words_of(page: str) -> Words:
    """Return a page's translation table, which is empty in the English book; see `tools/translation/build.py`."""
    path = files("distlib") / "words.json"
    return Words(json.loads(path.read_text(encoding="utf-8")).get(page, {}) if path.is_file() else {})


@cache
def _board_words_of(page: str) -> Words:
    """Return the translation table for a page's games, which adds the board's catalogue to the page's own."""
    return Words(words_of(page).table | words_of("replays").table)


@cache
def for_answers(words: Words) -> Words:
    """Add the entries that start with "Answer:" to a table. The prefix keeps them from changing a string in code."""
    names = {text.removeprefix("Answer: "): other for text, other in words.table.items() if text.startswith("Answer: ")}
    return Words({text: other.removeprefix("Answer: ") for text, other in names.items()} | words.table)


def in_an_answer(words: Words, text: str) -> str | None:
    """Translate a text about a reader's run, whose final state no catalogue can list in advance."""
    said, final = words.say(text), re.fullmatch(r"Final state: (.+)\.", text)
    if said is None and final and (lanes := _in_lanes(words, final[1].split(", "))):
        return words.table["Final state: {states}."].format(states="；".join(lanes))
    if said is None and text.endswith("。"):  # The chapter's code is translated, but the library's names aren't.
        return spaced(_LONE_WORD.sub(lambda word: words.table.get(word[0], word[0]), text))
    return said


def _in_lanes(words: Words, items: Sequence[str]) -> list[str] | None:
    """Translate a list of nodes with their labels. A label that contains a comma spans several items."""
    if not items:
        return []
    for end in range(1, len(items) + 1):
        node, _, label = ", ".join(items[:end]).partition(" ")
        said = [words.say(part.removeprefix("is ")) for part in label.split(" and ")]
        if label and all(said) and (rest := _in_lanes(words, items[end:])) is not None:
            # Prefer the longer label, because its second half would otherwise pass for another node's.
            longer = words.table.get(general(", ".join([label, *items[end : end + 1]]))[0])
            if not (rest and longer):
                return [f"{words.say(node) or node}：{'、'.join(map(str, said))}", *rest]
    return None


def in_its_language(answer: Callable[Given, str]) -> Callable[Given, str]:
    """Decorate a function to translate its HTML result. The page is its second argument, or else the last page used."""

    @wraps(answer)
    def told(*arguments: Given.args, **named: Given.kwargs) -> str:
        if len(arguments) > 1:
            page[0] = str(arguments[1])
        found, words = answer(*arguments, **named), for_answers(words_of(page[0]))
        if not words.table:
            return found
        if found.startswith("["):  # a JSON array whose first item is the HTML
            html, *more = json.loads(found)
            return json.dumps([in_html(html, partial(in_an_answer, words)), *more])
        return in_html(found, partial(in_an_answer, words))

    return told


page = [""]
