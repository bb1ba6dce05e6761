#!/usr/bin/env python3
"""Makes the reference pages of docs/ from the tables of the node and the operator, and from the CRD.

  reference.py BUILT_PROGRAMS OUT
"""

import itertools
import json
import re
import subprocess
import sys
import tomllib
from pathlib import Path

import operator_reference
from generate import read_help
from markdown_table import code, row

DIRECTIVES = """# Directives

`./dev docs` makes this page from the tables of the node and the operator. Set a directive in the configuration file, on the
command line as `--name value`, or in `spec.config` of a resource. The node refuses an unknown directive by name. It accepts
those of redis.conf that have no meaning here, and warns when they differ from their default.

## Which directives need a restart

| value | by hand | in `spec.config` |
|---|---|---|
| live | CONFIG SET changes it. | The operator [changes it on the running nodes](kubernetes/changes.md). |
| restart | The node reads it only when it starts. | The operator restarts the nodes in a rollout. |
| protected | It needs a restart, unless `enable-protected-configs` allows CONFIG SET. | |
| refused | | The resource [does not accept it](kubernetes/resource.md#rules). |

The operator overrides a few directives that the resource accepts. On Kubernetes these include `metrics-port`, `health-port`,
`admin-port`, `admin-tls-*`, `live-settings-file` and `cluster-allow-replica-migration`. Under `guccho up` they include
`logfile` and `admin-socket`.

## All directives

| directive | default | by hand | in `spec.config` | meaning |
|---|---|---|---|---|
"""
COMMANDS = """# Commands on the router port

`./dev docs` makes this page from the node's table. [The router port](router.md) and [transactions](transactions.md)
have the details.

| scope | meaning |
|---|---|
"""
COMPATIBILITY = """# Compatibility

Guccho has the commands of Redis 7.0, within its [limits](limits.md). This page lists what Redis and Valkey added since, with the
version from which each has all of a row. `./dev docs` makes it from `node/compatibility.toml`.
"""
METRICS = """# Metrics

`./dev docs` makes this page from the node's table. INFO and `/metrics` on the `metrics-port` print the same measurements.
Names that begin with `redis_` are those of redis_exporter. A field without a description means what it means in Redis.
"""


def refused_directives(crd: operator_reference.Object) -> list[str]:
    """Returns the patterns of the names that the CRD's rules keep out of spec.config."""
    spec = crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"]
    rules = spec["properties"]["config"]["x-kubernetes-validations"]
    return [pattern for rule in rules for pattern in re.findall(r"!k\.matches\('([^']*)'\)", rule["rule"])]


def how_it_changes(name: str, flags: dict[str, bool], refused: list[str]) -> tuple[str, str]:
    by_hand = "restart" if flags["immutable"] else "protected" if flags["protected"] else "live"
    if any(re.search(pattern, name) for pattern in refused):
        return by_hand, "refused"
    return by_hand, "restart" if flags["operatorRestarts"] else "live"


def directives(built: Path) -> str:
    crd = operator_reference.CRDS / "redisclusters.guccho.io.yaml"
    tables = json.loads(subprocess.check_output([built / "operator_tables", crd]))
    refused = refused_directives(tables["crds"][0])
    # The loader of the configuration file handles these two itself, so the node's table lacks them.
    flags = dict.fromkeys(("include", "user"), {"immutable": True, "operatorRestarts": True}) | tables["directives"]
    page = DIRECTIVES
    for written, meaning in read_help(built / "guccho-node").options.items():
        name, _, default = written.removeprefix("--").partition(" (")
        keyword = name.split()[0]
        page += row(code(name), code(default.removesuffix(")")), *how_it_changes(keyword, flags[keyword], refused), meaning)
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
    each = [line.split("\t") for line in subprocess.check_output([built / "scope_table", "each"], text=True).splitlines()]
    return (COMMANDS + "".join(row(title, meaning) for title, meaning, _ in table)
            + "\n| command | scope | with keys of several primaries |\n|---|---|---|\n"
            + "".join(row(name.upper().replace("|", " "), title, spanning) for name, title, spanning in sorted(each)))


def subject(entry: dict[str, str]) -> str:
    def upper(key: str) -> str:
        return ", ".join(entry[key].upper().split()).replace("|", " ")

    if "commands" in entry:
        return upper("commands")
    if "options" in entry:
        return f"{upper('of')} with {upper('options')}"
    for key, title in (("directives", "Directives"), ("fields", "INFO")):
        if key in entry:
            note = f", {entry['note']}" if "note" in entry else ""
            return f"{title}{note}: " + ", ".join(map(code, entry[key].split()))
    return " ".join(entry["words"].split())


def compatibility() -> str:
    table = tomllib.loads((Path(__file__).resolve().parents[2] / "node" / "compatibility.toml").read_text())
    there = "\n## What is there\n\n| what | Redis | Valkey |\n|---|---|---|\n"
    left_out = "\n## What is left out\n\n| what | Redis | Valkey | why |\n|---|---|---|---|\n"
    for entry in table["row"]:
        cells = subject(entry), entry.get("redis", ""), entry.get("valkey", "")
        if "left_out" in entry:
            left_out += row(*cells, entry["left_out"])
        else:
            there += row(*cells)
    differences = "".join(f"- {line}\n" for line in table["differences"])
    return f"{COMPATIBILITY}{there}{left_out}\n## Where replies differ from Valkey's\n\n{differences}"


if __name__ == "__main__":
    Path(sys.argv[2], "compatibility.md").write_text(compatibility())
    Path(sys.argv[2], "commands.md").write_text(commands(Path(sys.argv[1])))
    Path(sys.argv[2], "directives.md").write_text(directives(Path(sys.argv[1])))
    Path(sys.argv[2], "metrics.md").write_text(metrics(Path(sys.argv[1])))
    operator_reference.write_pages(Path(sys.argv[1]), Path(sys.argv[2], "kubernetes"))
