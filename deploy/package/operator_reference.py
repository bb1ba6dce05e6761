"""Makes the pages of docs/kubernetes on the operator's metrics and on the resource."""

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from markdown_table import code, row

Object = dict[str, Any]

METRICS = """# The operator's metrics

`./dev docs` makes this page from the operator's table. The operator serves them at `/metrics` on port 9402. A *reconcile* is one
pass over one cluster: the operator observes it, plans and acts. The names of metrics call it `round`.
The nodes have [metrics of their own](../metrics.md), and [Alerts](alerts.md) says how to scrape both.
"""
OF_CLUSTERS = """
## About each cluster

These series also have the labels `namespace` and `cluster`. Only the leader reports them, and it drops them when the cluster is
deleted.
"""
RESOURCE = """# The {kind} resource

`./dev docs` makes this page from the [CRD](../../deploy/helm/guccho-operator/files/{plural}.guccho.io.yaml).
`kubectl explain` shows the same texts. In a path, `[]` stands for each entry of a list.
"Locally" means under `guccho up`, without Kubernetes.
"""
CRDS = Path(__file__).parents[1] / "manifests" / "crd"
PAGES = {"redisclusters": "resource.md", "redisusers": "user-resource.md", "redisbackups": "backup-resource.md",
         "redisbackupstores": "store-resource.md"}
BOUNDS = (("minimum", "maximum", ""), ("minItems", "maxItems", " entries"), ("minProperties", "maxProperties", " entries"))


def metrics_table(rows: list[Object]) -> str:
    return "\n| name | type | labels | meaning |\n|---|---|---|---|\n" + "".join(
        row(code(each["name"]), each["type"], ", ".join(map(code, each["labels"])), each["help"]) for each in rows)


def metrics(rows: list[Object]) -> str:
    own, of_clusters = ([each for each in rows if each["ofCluster"] == wanted] for wanted in (False, True))
    return f"{METRICS}\n## About the operator\n{metrics_table(own)}{OF_CLUSTERS}{metrics_table(of_clusters)}"


def fields(path: str, schema: Object) -> Iterator[tuple[str, Object, bool]]:
    """The path and the schema of each field below this one, and whether it is required."""
    if "items" in schema:
        path, schema = f"{path}[]", schema["items"]
    for name, field in schema.get("properties", {}).items():
        yield f"{path}.{name}", field, name in schema.get("required", [])
        yield from fields(f"{path}.{name}", field)


def values(schema: Object) -> str:
    if "enum" in schema:
        return ", ".join(code(str(value)) for value in schema["enum"])
    if "items" in schema:
        text = f"list of {values(schema['items'])}"
    elif "additionalProperties" in schema:
        text = f"map of {values(schema['additionalProperties'])}"
    elif schema.get("format") == "date-time":
        text = "time"
    else:
        text = schema.get("type", "integer or string")
    for least, most, unit in BOUNDS:
        if least in schema and most in schema:
            text += f", {schema[least]} to {schema[most]}{unit}"
        elif least in schema:
            text += f", at least {schema[least]}{unit}"
        elif most in schema:
            text += f", at most {schema[most]}{unit}"
    return text


def default(schema: Object, required: bool) -> str:
    value = schema.get("default", {})
    if value == {}:
        return "required" if required else ""
    return code(value if isinstance(value, str) else json.dumps(value))


def meaning(schema: Object) -> str:
    return " ".join(schema.get("description", "").split())


def resource(crd: Object) -> str:
    names, version = crd["spec"]["names"], crd["spec"]["versions"][0]
    schema = version["schema"]["openAPIV3Schema"]
    spec, status = schema["properties"]["spec"], schema["properties"].get("status")
    name = schema["properties"]["metadata"].get("properties", {}).get("name")
    of_name = f" Its name has at most {name['maxLength']} characters, and\nmatches `{name['pattern']}`." if name else ""
    page = (RESOURCE.format(**names) +
            f"\n{meaning(schema)}\n\nIts `apiVersion` is `{crd['spec']['group']}/{version['name']}`, and kubectl also "
            f"knows it as {', '.join(map(code, names['shortNames']))}.{of_name}"
            "\n\n## spec\n\n| field | values | default | meaning |\n|---|---|---|---|\n")
    for path, field, required in fields("spec", spec):
        page += row(code(path), values(field), default(field, required), meaning(field))
    page += "\n## Rules\n\nA resource that breaks a rule is refused with these words.\n\n| field | rule |\n|---|---|\n"
    for path, field, _ in [("spec", spec, True), *fields("spec", spec)]:
        for rule in field.get("items", field).get("x-kubernetes-validations", []):
            page += row(code(path + rule.get("fieldPath", "")), rule["message"])
    if status is None:
        return page
    page += "\n## status\n\nThe operator writes these fields.\n\n| field | values | meaning |\n|---|---|---|\n"
    return page + "".join(row(code(path), values(field), meaning(field)) for path, field, _ in fields("status", status))


def write_pages(built: Path, folder: Path) -> None:
    tables = json.loads(subprocess.check_output([built / "operator_tables",
                                                 *(CRDS / f"{name}.guccho.io.yaml" for name in PAGES)]))
    folder.mkdir(exist_ok=True)
    (folder / "operator-metrics.md").write_text(metrics(tables["metrics"]))
    for page, crd in zip(PAGES.values(), tables["crds"], strict=True):
        (folder / page).write_text(resource(crd))
