r"""Split a page into translatable segments: paragraphs, comments, captions and program output.

Each function traverses its input and passes every segment to `say`, which returns a translation or None. Given a `say`
that only records its argument, the same function extracts the text to translate. Extraction and replacement therefore
always agree on what the segments are.

>>> print(in_markdown("## How it works\n\nIt waits,\nand asks.", {"It waits, and asks.": "它等，也问。"}.get))
## How it works
<BLANKLINE>
它等，也问。
"""

from __future__ import annotations

import ast
import io
import re
import tokenize
from bisect import insort
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache
from html import escape, unescape
from itertools import accumulate
from pathlib import Path
from typing import Any, NamedTuple

from docutils.nodes import make_id

from book.stored_figures import inlined, stored
from book.translation import _BETWEEN_SENTENCES, FIELD, HAN, Pattern, Say, Words, general, in_html, in_lines

EVIDENCE = "application/vnd.distlib.evidence+json"
FENCE = re.compile(r"(\s*)(`{3,}|~{3,}|:{3,}|\$\$)(?:(\{[\w:-]+\})\s*)?(.*)")
AS_IT_IS = re.compile(r"\s*>?$|</?details[^>]*>$|\s*:[\w-]+:|<a id=|\{[.#].*\}$|\|[-|: ]+\|$|---$|\+\+\+|\([\w-]+\)=$")
UNTITLED = {"{container}", "{raw}", "{figure}", "{image}", "{include}", "{literalinclude}", "{code-block}"}
"""The directives whose argument is a class, a format or a path rather than a title."""
HEADING = re.compile(r"(#+ )(.*)")
ITEM = re.compile(r"(\s*(?:> +[-*]|[-*]|\d+\.|>) +)(.*)")
FOLD = re.compile(r"(<summary>)(.*)(</summary>)")
COMMENT = re.compile(r"(?<!\S)(# |-- )(.+)")
"""Matches a comment in code that is only displayed, such as shell commands, SQL or a configuration file."""
FORMULA_WORDS = re.compile(r"(?<!_)(?<!_\{)(\\text\{ *)([a-z][^{}]*?)(?= *\}(?!_))")
"""Matches the words in a formula, except for its symbols: subscripts, words that have one, and capitalized names."""
LITERAL = re.compile(r'(f?(?:"""|"))([^"\\\n]*)("""|")(\s*)')
SENTENCE = re.compile(r"""(\w\}? \S+ .*\.( \{\w+\})?|[A-Z]\w+ \S+ .*\?)['"]$""")
LISTING = re.compile(r'<div class="highlight.*?</pre>', re.DOTALL)
REMARK = re.compile(
    r'(?<=<span class="c1">)(# *)([^<]+)()'
    r'|(?<=<span class="sd">)("""| +(?=[A-Za-z`][^<]*[ .]))([^<]+?)("""|)(?=</span>)'
)
"""Matches a comment in a listing, or a line of a docstring that isn't an example or its one-word result."""
ROW = re.compile(r"\s*\|(.*)\|\s*$")
HALF = re.compile(r"(or|then|and|but|of|at|who|nor|the|a|to|for) ")
"""Matches a word that starts the continuation of a sentence."""
PYPLOT = re.compile(r"\bplt\.")


def in_markdown(
    text: str,
    say: Say,
    headings: list[str] | None = None,
    say_in_code: Say = lambda _: None,
    say_program: Say = lambda _: None,
    *,
    by_line: bool = False,
) -> str:
    """Translate paragraphs, headings, list items, table cells and the prose in code, and record the headings.

    With `by_line`, each line of a paragraph is translated separately, because an edition may drop it.
    """
    lines = iter(text.split("\n"))
    ahead: list[str] = []
    written: list[str] = []
    fences: list[tuple[str, str]] = []
    if text.startswith("---\n"):  # the page's front matter
        written += [next(lines), *iter(lambda: next(lines), "---"), "---"]
    while (line := ahead.pop() if ahead else next(lines, None)) is not None:
        if found := FENCE.match(line):
            indent, mark, directive, title = found.groups()
            if fences and not directive and not title and mark == fences[-1][0]:
                fences.pop()
                written.append(line)
            elif directive == "{live}":  # see `book/_ext/page_scripts.py`
                written.append(line)
                code, _, printed = "\n".join(iter(lambda: next(lines), mark)).partition("\n===\n")
                if code.startswith(":"):
                    options, _, code = code.partition("\n\n")
                    written += [options, ""]
                written += [in_code(code, say_in_code, printed)]
                written += ["===", in_lines(printed, say_program)] if printed else []
                written.append(mark)
            elif directive:
                fences.append((mark, directive))
                if title and directive not in UNTITLED:
                    title = say(title) or title
                written.append(f"{indent}{mark}{directive} {title}".rstrip())
            elif mark == "$$":
                formula = [line]
                while "".join(formula).count("$$") < 2:
                    formula.append(next(lines))
                written.append(FORMULA_WORDS.sub(lambda at: at[1] + (say(at[2]) or at[2]), "\n".join(formula)))
            else:  # code
                written.append(line)
                for line in lines:
                    written.append(COMMENT.sub(lambda found: found[1] + (say_in_code(found[2]) or found[2]), line))
                    if line.strip().startswith(mark):
                        break
        elif AS_IT_IS.match(line):
            written.append(line)
        elif found := HEADING.fullmatch(line):
            written.append(found[1] + (say(found[2]) or found[2]))
            if headings is not None:
                headings.append(make_id(found[2]))
        elif found := FOLD.fullmatch(line):
            written.append(found[1] + (say(found[2]) or found[2]) + found[3])
        elif found := ROW.match(line):
            cells = [cell.strip() for cell in found[1].split("|")]
            written.append(f"| {' | '.join(cell and (say(cell) or cell) for cell in cells)} |")
        else:
            before, words = (ITEM.match(line) or re.match(r"(\s*)(.*)", line)).groups()  # type: ignore[union-attr]
            paragraph = [words]
            alone = bool(fences) and fences[-1][1] == "{glossary}"
            if alone and not before:  # A glossary term is shown in both languages.
                written.append(words)
                continue
            while (line := next(lines, None)) is not None:
                if alone or any(kind.match(line) for kind in (FENCE, AS_IT_IS, HEADING, ROW, ITEM)):
                    ahead.append(line)
                    break
                paragraph.append(line.strip())
            pieces = [[line] for line in paragraph] if by_line else [paragraph]
            said = (say(" ".join(piece)) or "\n".join(piece) + "\n" for piece in pieces)
            written.append(before + "".join(said).removesuffix("\n"))
    return "\n".join(written)


def in_code(source: str, say: Say, shown: str, defined: Mapping[str, bool] | None = None) -> str:
    """Translate comments, property names, sentences, and other strings that appear in the notebook's output.

    `defined` is the result of `_defined_strings` for the whole notebook, if the code is one of its cells. Raise a
    ValueError if a translation would change the code's behaviour.
    """
    changes: list[tuple[int, int, str]] = []
    for begin, comment in _comments(source):
        if (said := say(comment.lstrip("# "))) is not None:
            changes.append((begin, begin + len(comment), f"# {said}"))
    defined = _defined_strings([source]) if defined is None else defined
    for string in _strings_in(source):
        if (re.search(r"^@listing\(", source, re.MULTILINE) or PYPLOT.search(source)) and not string.is_docstring:
            continue  # A listing with another string would count as edited, and matplotlib's font has no Chinese.
        if string.key is not None and string.key not in defined:
            continue  # The dictionary is the library's, so its keys are in English.
        # A dictionary's key is translated wherever it occurs, because any of those places may look it up.
        is_read = string.is_message or (isinstance(string.node, ast.Constant) and defined[str(string.node.value)])
        segment = source[string.begin : string.end]
        text = "".join(part[2] for part in LITERAL.finditer(segment))
        is_plain = re.fullmatch(f"(?:{LITERAL.pattern})+", segment)
        if is_plain and (is_read or _is_seen(text, shown)) and (said := say(text)) is not None and said != text:
            changes.append((string.begin, string.end, _as_literals(said, segment)))
    translated = source
    for begin, end, new in sorted(changes, reverse=True):
        translated = translated[:begin] + new + translated[end:]
    if changes and _shape(translated) != _shape(source):
        raise ValueError(f"a translation changes what this code does:\n{translated}")
    return translated


class _String(NamedTuple):
    """A string in some code. It has a `key` if it is a subscript."""

    node: ast.expr
    begin: int
    end: int
    key: str | None
    is_prose: bool
    is_message: bool
    is_docstring: bool


@cache
def _comments(source: str) -> list[tuple[int, str]]:
    """Return the position and the text of each comment in some code."""
    starts = [0, *accumulate(map(len, io.StringIO(source)))]
    tokens = tokenize.generate_tokens(io.StringIO(source).readline)
    return [(starts[row - 1] + column, text) for kind, text, (row, column), *_ in tokens if kind == tokenize.COMMENT]


@cache
def _strings_in(source: str) -> list[_String]:
    """Return the strings in some code. A build goes through each cell several times."""
    tree, lines = ast.parse(source), source.encode().splitlines(keepends=True)
    lookups, messages, documenting = _lookups(tree), _messages(tree), docstrings(tree)

    def position(row: int, byte: int | None) -> int:
        return len(b"".join([*lines[: row - 1], lines[row - 1][:byte]]).decode())

    found = []
    for node, is_prose in _strings(tree):
        begin = position(node.lineno, node.col_offset)
        end = position(node.end_lineno or node.lineno, node.end_col_offset)
        found.append(
            _String(node, begin, end, lookups.get(id(node)), is_prose, id(node) in messages, id(node) in documenting)
        )
    return found


def _messages(tree: ast.Module) -> set[int]:
    """Return the IDs of the sentences, warnings and refusals, which a reader's edit may bring out."""
    calls = [node for node in ast.walk(tree) if isinstance(node, ast.Call)]
    wanted = [call for call in calls if re.match(r"print\(f?.The model|ValueError\(", ast.unparse(call))]
    sentences = [string for string, _ in _strings(tree) if SENTENCE.search(ast.unparse(string))]
    return {id(string) for string in (*sentences, *(argument for call in wanted for argument in call.args))}


def _as_literals(text: str, segment: str) -> str:
    """Format a string as the same number of adjacent literals as the original, without splitting a field."""
    pieces, wanted = [""], len(LITERAL.findall(segment))
    for part in re.findall(rf"\{{[^{{}}]*\}}|[^\W{HAN[1:-1]}]+|.", text):
        if len(pieces[-1]) >= len(text) / wanted:
            pieces.append("")
        pieces[-1] += part
    found = [*LITERAL.finditer(segment)]
    start = max((one[1] for one in found), key=len)  # the prefix f, if any of the literals has it
    return found[0][4].join(f"{start}{piece}{found[0][3]}" for piece in pieces)


def _strings(tree: ast.Module) -> Iterator[tuple[ast.expr, bool]]:
    """Yield each string in some code, and whether it is prose: a docstring, or a multi-word key that names a claim."""
    joined = [node for node in ast.walk(tree) if isinstance(node, ast.JoinedStr)]
    within = {id(part) for node in joined for part in ast.walk(node) if part is not node}
    told = {id(key) for node in ast.walk(tree) if isinstance(node, ast.Dict) for key in node.keys}
    told |= docstrings(tree)
    for node in ast.walk(tree):
        if id(node) not in within and isinstance(node, ast.JoinedStr):
            yield node, False
        elif id(node) not in within and isinstance(node, ast.Constant) and isinstance(node.value, str):
            yield node, id(node) in told and " " in node.value


def _lookups(tree: ast.Module) -> dict[int, str]:
    """Return the text of each string that is a subscript, by the `id` of its node."""
    keys = [node.slice for node in ast.walk(tree) if isinstance(node, ast.Subscript)]
    return {id(key): key.value for key in keys if isinstance(key, ast.Constant) and isinstance(key.value, str)}


def _defined_strings(sources: Iterable[str]) -> dict[str, bool]:
    """Return the strings that occur in some cells other than as subscripts, each with whether it is ever prose."""
    found: dict[str, bool] = {}
    for source in sources:
        for string in _strings_in(source):
            if isinstance(string.node, ast.Constant) and string.key is None:
                text = str(string.node.value)
                found[text] = string.is_prose or found.get(text, False)
    return found


def docstrings(tree: ast.Module) -> set[int]:
    """Return the `id` of each docstring node."""
    return {id(node.value) for node in ast.walk(tree) if isinstance(node, ast.Expr)}


def _is_seen(text: str, shown: str) -> bool:
    """Return whether a string that has several words or a colon appears in a notebook's output."""
    is_read = re.search(r"[A-Za-z]{2}.* |  *[A-Za-z]{2}|^[a-z ]+:$", FIELD.sub("", text))
    return bool(is_read) and all(part in shown for part in FIELD.split(text)[::2])


def _shape(source: str) -> str:
    """Return the structure of some code, ignoring the text of its strings."""
    tree = ast.parse(source)
    for node in ast.walk(tree):
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            node.value = ""
        if isinstance(node, ast.JoinedStr):
            node.values = sorted((part for part in node.values if isinstance(part, ast.FormattedValue)), key=ast.dump)
    return ast.dump(tree)


def in_notebook(
    notebook: dict[str, Any],
    say: Say,
    say_in_code: Say,
    say_program: Say,
    headings: list[str] | None = None,
    after_cell: Callable[[dict[str, Any]], None] = lambda _: None,
) -> None:
    """Translate a notebook's Markdown, the prose in its code, its outputs and its bet. Pass each finished cell on."""
    shown = "\n".join(_shown(notebook))
    defined = _defined_strings("".join(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "code")
    for cell in notebook["cells"]:
        source = "".join(cell["source"])
        if cell["cell_type"] == "markdown":
            cell["source"] = in_markdown(source, say, headings, say_in_code, by_line=True)
        else:
            cell["source"] = in_code(source, say_in_code, shown, defined)
            for output in cell["outputs"]:
                _in_cell_output(output, say_program)
            if "alt" in (image := cell.get("metadata", {}).get("mystnb", {}).get("image", {})):
                image["alt"] = say(image["alt"]) or image["alt"]
        after_cell(cell)
    if "bet" in (facts := notebook.get("metadata", {}).get("book", {})):
        facts["bet"] = in_markdown(facts["bet"], say)


def _in_cell_output(output: dict[str, Any], say: Say) -> None:
    data = output.get("data", {})
    line = "".join(data.get("text/plain", ""))
    if "text" in output:
        output["text"] = in_lines("".join(output["text"]), say)
    if "text/html" in data:
        data["text/html"] = stored(in_output(inlined("".join(data["text/html"])), say))
    if "text/plain" in data and ("text/html" not in data or EVIDENCE in data):
        data["text/plain"] = in_lines(line, say)
    if record := data.get(EVIDENCE):
        claim = say(record["claim"])
        if claim and data.get("text/plain") != line:  # A claim's anchor is found by comparing it with this line.
            record["claim"] = claim
        if verdict := record.get("verdict"):
            record["verdict"] = say(verdict) or verdict
        record["values"] = {way: say(value) or value for way, value in record["values"].items()}


def in_output(html: str, say: Say) -> str:
    """Translate the text in some HTML. In code listings, only the comments are translated."""

    def remark(found: re.Match[str]) -> str:
        words = unescape(found[2] or found[5])
        return (found[1] or found[4]) + escape(say(words) or words, quote=False) + (found[6] or "")

    parts, done = [], 0
    for listing in LISTING.finditer(html):
        parts += [in_html(html[done : listing.start()], say), REMARK.sub(remark, listing[0])]
        done = listing.end()
    return "".join([*parts, in_html(html[done:], say)])


@cache
def _texts_in(html: str) -> list[str]:
    found: list[str] = []
    in_output(inlined(html), found.append)
    return found


def _shown(notebook: dict[str, Any]) -> Iterator[str]:
    for cell in notebook["cells"]:
        for output in cell.get("outputs", []):
            data = output.get("data", {})
            yield from (
                *_texts_in("".join(data.get("text/html", ""))),
                *(" ".join("".join(text).split()) for text in (output.get("text", ""), data.get("text/plain", ""))),
            )


def prints(notebook: dict[str, Any], say: Say) -> Iterator[tuple[str, str]]:
    """Yield a pattern for the output of each `print` with several arguments, together with its translation."""
    for code in ("".join(cell["source"]) for cell in notebook["cells"] if cell["cell_type"] == "code"):
        for node in () if PYPLOT.search(code) else ast.walk(ast.parse(code)):
            match node:
                case ast.Call(func=ast.Name(id="print"), args=[_, _, *_] as parts):
                    told = [
                        str(part.value) if isinstance(part, ast.Constant) else f"{{part{number}}}"
                        for number, part in enumerate(parts)
                    ]
                    if re.search("[A-Za-z]", FIELD.sub("", " ".join(told))):
                        yield " ".join(told), " ".join(say(part) or part for part in told)


class Finder(Words):
    """A translation table that can be extended while we search for missing entries."""

    def add(self, text: str) -> None:
        """Add a text or a pattern to the table."""
        self.table[text] = text
        self.found = {asked: said for asked, said in self.found.items() if said is not None}
        if re.search(r"\{(?!\d+\})", text):
            insort(self.patterns, Pattern(text, text), key=lambda pattern: -pattern.length)

    def missing(self, text: str, inner: bool = False) -> list[str]:
        """Return the entries needed to translate a text: either the text itself or the fields of its pattern."""
        if self.say(text, inner) is not None:
            return []
        if text.endswith(","):
            return self.missing(text[:-1], inner)
        ways = [[general(text)[0]]]
        for pattern in self.patterns:
            parts = [
                part for name, part in pattern.parts(text) if self._part(name, part, inner or pattern.tells) is None
            ]
            is_list = len(parts) < len(pattern.names) and not any(map(HALF.match, parts))
            if parts and (pattern.tells or is_list) and _splits_cleanly(text, pattern):
                ways.append([one for part in parts for one in self._missing_in(text, part, inner or pattern.tells)])
        return min(ways, key=lambda missing: len("".join(missing)))

    def _missing_in(self, text: str, part: str, inner: bool) -> list[str]:
        """Return the entries needed for one part of a text. A quoted name, such as that of a rule, is kept whole."""
        return [general(part)[0]] if f"“{part}”" in text else self.missing(part, inner)


def _splits_cleanly(text: str, pattern: Pattern) -> bool:
    """Return whether a pattern divides a text into parts that can be translated separately.

    A pattern without words, such as ``{one}, {another}``, suits labels and lists, but would cut up a sentence.
    No pattern may cut through brackets or quotation marks, or leave a sentence with half of the next one.
    """
    if re.fullmatch(r"[A-Z].* .*[.?]", text) and not re.search("[A-Za-z]", "".join(pattern.between).replace("and", "")):
        return False
    if re.fullmatch("[a-z]+ ", pattern.between[0]) and re.match(r"[a-z]+ (the|before|after|\w+, then) ", text):
        return False  # A pattern such as `save {value}` describes a step of a run, whereas this text is a phrase.
    if "" in pattern.between[1:-1]:  # Nothing shows where one field ends and the next begins.
        return False
    return all(_is_whole(part) for _, part in pattern.parts(text))


def _is_whole(part: str) -> bool:
    is_balanced = all(part.count(opening) == part.count(closing) for opening, closing in ("()", "[]", "{}", "“”"))
    is_balanced &= part.count("`") % 2 == 0 and part.find("“") <= part.find("”")
    return is_balanced and (part[-1] in ".?:" or not _BETWEEN_SENTENCES.search(part))


def hints(module: Path) -> Iterator[str]:
    """Yield each line of the messages that a module can show to readers, such as the hints of exercises."""
    tree = ast.parse(module.read_text(encoding="utf-8") if module.exists() else "")
    skipped = docstrings(tree)
    for node in ast.walk(tree):
        if isinstance(node, ast.keyword) and node.arg == "wrong":  # These fragments of hints are used only by tests.
            skipped |= {id(part) for part in ast.walk(node)}
    for node in ast.walk(tree):
        match node:
            case ast.Dict(keys=keys):  # property names
                yield from (key.value for key in keys if isinstance(key, ast.Constant) and isinstance(key.value, str))
                continue
            case ast.JoinedStr(values=parts):
                skipped |= {id(part) for part in parts}
                text = "".join(_field(part) for part in parts)
                if not re.search("[A-Za-z]{2}", FIELD.sub("", text)):
                    continue
            case ast.Constant(value=str(text)) if id(node) not in skipped:
                pass
            case _:
                continue
        found: list[str] = []
        in_lines(text, found.append)
        yield from (line for line in found if " " in line)


def _field(part: ast.expr) -> str:
    """Convert part of an f-string to a field. A value with a format specifier is numeric, so any number will do."""
    if not isinstance(part, ast.FormattedValue):
        return str(part.value) if isinstance(part, ast.Constant) else ""
    if part.format_spec:
        return "1"
    if _is_plural_ending(part.value):
        return "s"
    code = re.sub(r"\[-?\d+\]", "", ast.unparse(part.value))  # An index would be mistaken for a number in the text.
    return f"{{{code}}}"


def _is_plural_ending(expression: ast.expr) -> bool:
    """Return whether an expression chooses between "s" and the empty string."""
    match expression:
        case ast.IfExp(body=ast.Constant(one), orelse=ast.Constant(other)):
            return {one, other} == {"s", ""}
        case ast.BinOp(left=ast.Constant("s"), op=ast.Mult()):
            return True
    return False


# ---- Scripts and style sheets ----------------------------------------------------------------------------------------

IN_SCRIPT = re.compile(
    r"//[^\n]*|/\*.*?\*/|(?<=[(,=:\[!&|?{};+]) *(/(?:[^/\\\n\[]|\\.|\[(?:[^\]\\]|\\.)*\])+/)|[\"'`]", re.DOTALL
)
KEYS = re.compile(
    r"/.*|M[\d, ].*|Python|English|Enter|Tab|Escape|Control|Event|GET|Traceback|Content-Type|DOMContentLoaded"
)
SPOKEN = re.compile(r"(?<![\w#.<-])[A-Z][a-z’]*(?: [^\s=]|[.:,…?!]|$|[a-z]*$)|[a-z]{2} [a-z]+ [a-z]+ [a-z]+.* ")


def in_script(source: str, say: Say) -> str:
    """Translate the user-visible strings in a script. A template literal is one segment, with its placeholders."""
    written, done = [], 0
    while found := IN_SCRIPT.search(source, done):
        written.append(source[done : found.end()])
        done = found.end()
        if (quote := found[0]) in ('"', "'", "`"):
            end = _end_of_string(source, done, quote)
            written += [in_words(source[done:end], say), quote]
            done = end + 1
    return "".join([*written, source[done:]])


def in_style(source: str, say: Say) -> str:
    """Translate the text that a style sheet inserts into the page."""
    return re.sub(
        r'(?<=content: ")(?! )[^"]*[a-z]{2}[^"]*(?=")|(?<=✓ )solved(?=")',
        lambda found: say(found[0]) or found[0],
        source,
    )


def in_words(words: str, say: Say) -> str:
    """Translate a string from a script if it is visible to readers."""
    plain = re.sub(r"<[^>]*>|\$\{[^{}\"]*\}", "", words)
    has_field = re.search(r"\{[a-z]+\}", plain) and " " in plain  # as in the board's message table
    is_spoken = (
        words == "points"
        or has_field
        or (SPOKEN.search(plain) and not KEYS.fullmatch(plain) and not re.search(r"^\(| (br|cy|assert) ", plain))
    )
    return (say(" ".join(words.split())) or words) if is_spoken else words


def _end_of_string(source: str, place: int, quote: str) -> int:
    """Return the end position of a string literal, whose placeholders may contain nested strings."""
    while source[place] != quote:
        if quote == "`" and source.startswith("${", place):
            place, depth = place + 2, 1
            while depth:
                if source[place] in "\"'`":
                    place = _end_of_string(source, place + 1, source[place])
                depth += {"{": 1, "}": -1}.get(source[place], 0)
                place += 1
        else:
            place += 2 if source[place] == "\\" else 1
    return place
