"""The charts of docs/performance.md. Each takes its figures from the first table below its image on that page."""

import re
from pathlib import Path
from typing import NamedTuple

PAGE = Path(__file__).resolve().parents[3] / "docs/performance.md"
FOLDER = PAGE.with_name("charts")

Table = dict[str, dict[str, str]]  # figures as the page writes them, by row and by server


class Chart(NamedTuple):
    name: str
    unit: str  # each column with the heading "SERVER, UNIT" is drawn
    title: str
    settings: str
    columns: int = 2
    one_scale: bool = False


CHARTS = [
    Chart("failover", "ms", "Time from the failure of a primary to the first write",
          "Less is better. Three primaries with a replica each, node timeout 1 s, no load, median of three failovers.",
          columns=1, one_scale=True),
    Chart("small-values", "µs", "CPU time for one operation, values of 64 bytes",
          "Less is better. One worker, 50 connections, no persistence. Each panel has its own scale."),
    Chart("big-values", "µs", "CPU time for one operation, big values",
          "Less is better. One worker, 50 connections, no persistence. Each panel has its own scale."),
    Chart("memory", "bytes", "Resident memory above the data itself",
          "Less is better. All servers run in cluster mode. Each panel has its own scale."),
]


def table_of(chart: Chart, page: str) -> Table:
    """The second column names the rows."""
    section = page.partition(f"(charts/{chart.name}.svg)")[2].partition("\n#")[0]
    if not (found := re.search(r"(?m)(^\|.*\n){3,}", section)):
        raise ValueError(f"{PAGE.name} has no table below charts/{chart.name}.svg")
    head, _, *rows = ([cell.strip() for cell in line.strip("|").split("|")] for line in found[0].splitlines())
    suffix = f", {chart.unit}"
    table = {row[1]: {name.removesuffix(suffix): cell for name, cell in zip(head, row, strict=True) if name.endswith(suffix)}
             for row in rows}
    for name, bars in table.items():
        if not bars or not all(re.fullmatch(r"\d[\d,]*(\.\d+)?", text) for text in bars.values()):
            raise ValueError(f"{PAGE.name}: the row '{name}' needs a number in each column 'SERVER{suffix}'")
    return table


def description(chart: Chart, table: Table) -> str:
    """The chart in words. Screen readers read it, and a test finds an outdated chart by it."""
    rows = (f"{name}: " + ", ".join(f"{server} {text} {chart.unit}" for server, text in bars.items())
            for name, bars in table.items())
    return f"{chart.title}. {chart.settings} {'; '.join(rows)}."
