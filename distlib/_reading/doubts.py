"""Try every plausible reading of a file, and give a result only if they all agree.

Code that meets an ambiguity never guesses. It raises a `Doubt`, or gets an answer from `Choices` if it can carry on
with any of them. `settle` runs that code again with each of the other options. If the results differ, it raises
`Unsettled` with the doubts that made the difference.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any, Literal, NamedTuple, TypeAlias, TypeVar

Settings: TypeAlias = dict[Any, Any]
Kind: TypeAlias = Literal["usual", "equal", "guess"]
Result = TypeVar("Result")


class Doubt(Exception):
    """A choice that the user's settings leave open, with the settings that make it in each plausible way.

    Unless the `kind` says otherwise, the first option is the usual reading, so an error in it is reported. Among
    "equal" options, an error rules one out. A "guess" is never made for the user, even if only one option works.
    """

    def __init__(self, cause: str, options: Iterable[Settings] = (), kind: Kind = "usual") -> None:
        self.cause, self.options, self.kind = cause, [*options], kind


class Unsettled(ValueError):
    """The doubts that the user must settle. Each has only the options that can be right."""

    def __init__(self, doubts: Sequence[Doubt]) -> None:
        super().__init__("\n".join(doubt.cause for doubt in doubts))
        self.doubts = doubts


@dataclass
class Choices:
    """The settings for one reading of a file, and the doubts that it has met."""

    given: Mapping[Any, Any]
    doubts: dict[Hashable, Doubt] = field(default_factory=dict)
    lenient: dict[Hashable, str] = field(default_factory=dict)  # the questions that `allows` has met
    strict: set[Hashable] | None = None  # those of them that get the strict answer, or None for all

    def pick(self, option: Hashable, answers: Sequence[Any], question: str, kind: Kind = "usual") -> Any:
        """Return one of the answers to a question, which names the line, the cause and the option that settles it."""
        if option not in self.doubts:
            self.doubts[option] = Doubt(question, ({option: answer} for answer in answers), kind)
        return self.given.get(option, answers[0])

    def allows(self, option: Hashable, lenient: Any, question: str) -> bool:
        """Return whether to give the `lenient` answer, which can make a check pass but can never make it fail.

        The caller needs only two readings for any number of these questions, one strict and one lenient.
        """
        if option in self.given:
            return bool(self.given[option] == lenient)
        self.lenient.setdefault(option, question)
        return self.strict is not None and option not in self.strict


class _Run(NamedTuple):
    """A reading, with the position of the option that it took for each doubt."""

    answers: dict[Hashable, int]
    figures: Hashable = None  # None if the reading failed or wasn't tried
    error: ValueError | None = None


def settle(read: Callable[[Choices], tuple[Result, Hashable]], given: Settings, most_readings: int) -> Result:
    """Return the result on whose figures all the readings agree. After `most_readings`, ask about the rest."""
    doubts: dict[Hashable, Doubt] = {}
    results: list[Result] = []
    runs: list[_Run] = []
    pending: list[tuple[Settings, dict[Hashable, int]]] = [(given, {})]
    while pending and len(runs) < most_readings:
        settings, answers = pending.pop()
        choices, run, raised = Choices(settings), None, None
        try:
            result, figures = read(choices)
            results, run = results or [result], _Run(answers, figures)
        except Doubt as doubt:
            raised = choices.doubts[doubt.cause] = doubt.with_traceback(None)  # which would keep the rows in memory
        except ValueError as error:
            run = _Run(answers, error=error.with_traceback(None))
        for key, met in choices.doubts.items():
            if key not in choices.given and key not in answers:
                doubts.setdefault(key, met)
                branches = [(settings | option, answers | {key: place}) for place, option in enumerate(met.options)]
                pending += branches[::-1] if met is raised else branches[:0:-1]
                answers[key], settings = 0, branches[0][0] if branches else settings
        if run or (raised and not raised.options):
            runs.append(run or _Run(answers))
    untried = [_Run(answers) for _, answers in reversed(pending)]
    live = [run for run in (*runs, *untried) if not run.error]
    if not live:
        causes = [doubt.cause for doubt in doubts.values() if doubt.kind == "guess"]
        raise ValueError("\n".join([*causes, str(runs[0].error)]))
    asked = {key: doubts[key] for key in doubts if _matters(key, doubts[key], runs, untried)}
    if not asked and len({run.figures for run in live}) == 1 and results:
        return results[0]
    remaining, questions = asked or doubts, []
    while remaining:
        questions.append(_question(next(iter(remaining)), remaining, live, runs))
    raise Unsettled(questions)


def _matters(key: Hashable, doubt: Doubt, runs: list[_Run], untried: list[_Run]) -> bool:
    """Return whether the user must settle a doubt."""
    if any([*run.answers][-1] == key for run in untried):
        return True
    met = [run for run in runs if key in run.answers and not run.error]
    if met and (doubt.kind == "guess" or (doubt.kind == "usual" and all(run.answers[key] for run in met))):
        return True
    return any(
        one.figures != other.figures and _differences(one, other) == {key} for one, other in combinations(met, 2)
    )


def _differences(one: _Run, other: _Run) -> set[Hashable]:
    return {key for key in one.answers.keys() & other.answers.keys() if one.answers[key] != other.answers[key]}


def _question(key: Hashable, remaining: dict[Hashable, Doubt], live: list[_Run], runs: list[_Run]) -> Doubt:
    """Take a doubt out of those `remaining`, with one that follows from each option. Further ones must wait."""
    doubt = remaining.pop(key)
    causes, offers = [doubt.cause], []
    met = [
        {other for run in live if run.answers.get(key) == at for other in run.answers}
        for at, _ in enumerate(doubt.options)
    ]
    for place, (option, own) in enumerate(zip(doubt.options, met, strict=True)):
        if follower := next(
            (other for other in remaining if other in own and sum(other in each for each in met) == 1), None
        ):
            further = _question(follower, remaining, live, runs)
            causes.append(further.cause)
            offers += [option | offer for offer in further.options]
        elif own:
            offers.append(option)
        elif doubt.kind == "usual" and not place:
            causes += [str(run.error) for run in runs if run.answers.get(key) == place][:1]
    for other in [other for other in remaining if other not in next(filter(None, met), {other})]:
        del remaining[other]
    return Doubt("\n".join(dict.fromkeys(causes)), offers)
