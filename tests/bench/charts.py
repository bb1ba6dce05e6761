#!/usr/bin/env python3
"""Draws docs/charts/*.svg from the tables of docs/performance.md. It measures nothing."""

import argparse
import math
import os
import sys
from pathlib import Path

from matplotlib import rcParams
from matplotlib.figure import Figure

sys.path.insert(0, os.path.dirname(os.path.dirname(os.path.abspath(__file__))))

from bench.lib.figures import CHARTS, FOLDER, PAGE, Chart, Table, description, table_of

OURS, PEER, INK, FAINT_INK = "#0969da", "#9aa4af", "#1f2328", "#59636e"
WIDTH, HEAD, PANEL_HEAD, BAR = 8.0, 0.8, 0.45, 0.27  # inches
ROOM_FOR_LABELS = 1.3


def number(text: str) -> float:
    return float(text.replace(",", ""))


def draw(chart: Chart, table: Table) -> Figure:
    """Each row of the table is a panel with a bar for each server."""
    lines = math.ceil(len(table) / chart.columns)
    height = HEAD + lines * (PANEL_HEAD + BAR * max(map(len, table.values())))
    # An image cannot know the colour of the page around it, so it has an opaque background.
    figure = Figure(figsize=(WIDTH, height), facecolor="white")
    figure.text(0.02, 1 - 0.33 / height, chart.title, size=13, weight="bold")
    figure.text(0.02, 1 - 0.58 / height, chart.settings, size=9, color=FAINT_INK)
    for place, (name, bars) in enumerate(table.items(), 1):
        panel = figure.add_subplot(lines, chart.columns, place, frameon=False)
        drawn = panel.barh(list(bars), [number(text) for text in bars.values()], height=0.75,
                           color=[OURS if server == "Guccho" else PEER for server in bars])
        panel.bar_label(drawn, [f"{text} {chart.unit}" for text in bars.values()], padding=4)
        longest = max(number(text) for row in (table.values() if chart.one_scale else [bars]) for text in row.values())
        panel.set_xlim(0, longest * ROOM_FOR_LABELS)
        panel.set_xticks([])
        panel.set_title(name, loc="left", size=10, weight="bold")
        panel.tick_params(length=0)
        panel.invert_yaxis()
    figure.tight_layout(rect=(0, 0, 1, 1 - (HEAD - 0.15) / height))
    return figure


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--out", type=Path, default=FOLDER, metavar="DIR", help="default: docs/charts")
    out = parser.parse_args().out
    try:
        tables = {chart: table_of(chart, PAGE.read_text()) for chart in CHARTS}
    except ValueError as error:
        sys.exit(f"charts: {error}")
    # With a fixed salt and no date, the same figures give the same file.
    rcParams.update({"svg.hashsalt": "guccho", "text.color": INK, "ytick.color": INK})
    out.mkdir(parents=True, exist_ok=True)
    for chart, table in tables.items():
        path = out / f"{chart.name}.svg"
        draw(chart, table).savefig(path, metadata={"Title": description(chart, table), "Date": None, "Creator": None})
        path.write_text("".join(f"{line.rstrip()}\n" for line in path.read_text().splitlines()))
        print(path)


if __name__ == "__main__":
    main()
