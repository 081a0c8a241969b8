"""Present a report as a self-contained HTML page, which has no scripts and loads nothing from elsewhere."""

from __future__ import annotations

from pathlib import Path

from distlib.figures.figure import scroll_box, stylesheet
from distlib.figures.svg import Drawing, escape
from distlib.planning._command import pictures
from distlib.planning._command.report import Forecast, Plan, Section, description, notes, sections, unused_input

_STYLE = """
:root{color-scheme:light dark}
body{font:16px/1.5 system-ui,sans-serif;max-width:44rem;margin:0 auto;padding:1rem;overflow-wrap:anywhere}
table{border-collapse:collapse;width:100%;font-variant-numeric:tabular-nums}
th,td{padding:.3em .5em;border-bottom:1px solid #8886;text-align:right}
td,thead th{overflow-wrap:normal}
th:first-child{text-align:left;white-space:pre-wrap}
tbody th{font-weight:400}
.withheld{white-space:pre-wrap}
@media screen and (prefers-color-scheme:dark){:root{--ds-ink:#e6edf3;--ds-soft:#aab4be;--ds-faint:#4a535c;
--ds-blue:#61a9f0;--ds-vermillion:#ff8f4f;--ds-green:#6ef28f;--ds-purple:#ea9bd5;--ds-ochre:#e8bf3a;--ds-slate:#a6b5b5}}
"""


def as_html(plan: Plan, results: dict[str, Forecast]) -> str:
    """Return the report's tables and plots as an HTML document, with all of the user's text escaped."""
    plots: dict[str, list[Drawing]] = {"Availability": [pictures.downtime_bar(results["write"])] * plan.has_leader}
    for operation, forecast in results.items():
        clients = list(forecast.latencies.items())
        plots[f"{operation.capitalize()} latency (ms)"] = [
            pictures.latency_plot(f"{operation.capitalize()}s completed", dict(clients[at : at + pictures.CURVES]))
            for at in range(0, len(clients), pictures.CURVES)
        ]
    body = [f"<h1>{escape(plan.name)}</h1><p>{escape(description(plan))}</p>"]
    body += [f"<p>{escape(paragraph)}</p>" for paragraph in unused_input(plan)]
    for section in sections(plan, results):
        body.append(f"<h2>{escape(section.title)}</h2>")
        if section.instead:
            body += [f'<p class="withheld">{escape(paragraph)}</p>' for paragraph in section.instead]
            continue
        for drawing in plots.get(section.title, ()):
            box = scroll_box(drawing, f"plot-{len(body)}", f"{section.title}. The table below gives the numbers.")
            body.append(f'<figure class="ds-figure">{box}</figure>')
        body.append(_table(section))
    body += [f"<p>{escape(note)}</p>" for note in notes(plan)]
    return (
        '<!doctype html>\n<html lang="en"><head><meta charset="utf-8">'
        '<meta name="viewport" content="width=device-width,initial-scale=1">'
        f"<title>{escape(plan.name)}</title><style>{stylesheet()}{_STYLE}</style></head>\n"
        "<body><main>" + "\n".join(body) + "</main></body></html>\n"
    )


def is_report(path: Path) -> bool:
    """Return whether a file is a page that `as_html` wrote, which its style sheet reveals."""
    with path.open("rb") as file:
        start = file.read(100_000)
    return start.startswith(b"<!doctype html>") and _STYLE.splitlines()[2].encode() in start


def _table(section: Section) -> str:
    headings, *rows = section.rows
    head = "".join(f'<th scope="col">{escape(heading or "measure")}</th>' for heading in headings)
    body = "".join(
        f'<tr><th scope="row">{escape(name)}</th>{"".join(f"<td>{escape(cell)}</td>" for cell in cells)}</tr>'
        for name, *cells in rows
    )
    return f"<table><thead><tr>{head}</tr></thead><tbody>{body}</tbody></table>"
