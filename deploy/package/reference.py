#!/usr/bin/python3
"""Makes docs/commands.md, docs/directives.md and docs/metrics.md from the node's own tables.

  reference.py BUILT_PROGRAMS OUT
"""

import itertools
import subprocess
import sys
from pathlib import Path

from generate import read_help

DIRECTIVES = """# Directives

`./dev docs` makes this page from `guccho-node --help`. A directive stands in the configuration file, on the command line
as `--name value`, or in `spec.config` of a resource. The node refuses an unknown directive by name. It accepts those of
redis.conf that have no meaning here, and warns when they differ from their default.

| directive | default | meaning |
|---|---|---|
"""
COMMANDS = """# Commands on the router port

`./dev docs` makes this page from the node's table. [The router port](router.md) has the details.

| scope | meaning | commands |
|---|---|---|
"""
METRICS = """# Metrics

`./dev docs` makes this page from the node's table. INFO and `/metrics` on the `metrics-port` print the same measurements.
Names that begin with `redis_` are those of redis_exporter. A field without a description means what it means in Redis.
"""


def row(*cells: str) -> str:
    return "| " + " | ".join(cell.replace("|", r"\|") for cell in cells) + " |\n"


def code(text: str) -> str:
    return f"`{text}`" if text else ""


def directives(built: Path) -> str:
    page = DIRECTIVES
    for written, meaning in read_help(built / "guccho-node").options.items():
        name, _, default = written.removeprefix("--").partition(" (")
        page += row(code(name), code(default.removesuffix(")")), meaning)
    return page


def metrics(built: Path) -> str:
    table = [line.split("\t") for line in subprocess.check_output(built / "metrics_table", text=True).splitlines()]
    page = METRICS
    for section, lines in itertools.groupby(sorted(table, key=lambda line: line[0]), lambda line: line[0]):
        page += f"\n## {section}\n\n| field | Prometheus | meaning | constant, since |\n|---|---|---|---|\n"
        page += "".join(row(code(field), code(name), meaning, why) for _, field, name, meaning, why in lines)
    return page


def commands(built: Path) -> str:
    table = [line.split("\t") for line in subprocess.check_output(built / "scope_table", text=True).splitlines()]
    return COMMANDS + "".join(row(title, meaning, names.upper().replace(" ", ", ").replace("|", " "))
                              for title, meaning, names in table)


if __name__ == "__main__":
    Path(sys.argv[2], "commands.md").write_text(commands(Path(sys.argv[1])))
    Path(sys.argv[2], "directives.md").write_text(directives(Path(sys.argv[1])))
    Path(sys.argv[2], "metrics.md").write_text(metrics(Path(sys.argv[1])))
