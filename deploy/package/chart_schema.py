#!/usr/bin/env python3
"""Makes values.schema.json of the chart redis-cluster. The parts `spec` and `users` come from the CRDs.

  chart_schema.py BUILT_PROGRAMS OUT

Helm shows only a warning for a field that the API server drops, so the chart must refuse such a field itself.
"""

import json
import subprocess
import sys
from pathlib import Path

from operator_reference import CRDS, Object

# These mean the same in a CRD and in JSON Schema. The API server alone checks formats and the rules in CEL.
SHARED_KEYWORDS = ("minimum", "maximum", "minLength", "maxLength", "pattern", "minItems", "maxItems", "minProperties",
                   "maxProperties")
PRIMARIES = {"type": "integer", "minimum": 1, "maximum": 1000}
AMOUNT = {"type": "integer", "minimum": 0}


def closed(**properties: Object) -> Object:
    return {"type": "object", "additionalProperties": False, "properties": properties}


def translated(field: Object, *, required: bool) -> Object:
    """The JSON Schema of a CRD's field. An optional one may be null, which the API server takes for absent."""
    types = ["integer", "string"] if field.get("x-kubernetes-int-or-string") else [field["type"]]
    types += [] if required else ["null"]
    schema: Object = {"type": types if len(types) > 1 else types[0]}
    schema |= {keyword: field[keyword] for keyword in SHARED_KEYWORDS if keyword in field}
    if "enum" in field:
        schema["enum"] = field["enum"] + ([] if required else [None])
    if "items" in field:
        schema["items"] = translated(field["items"], required=True)
    if "additionalProperties" in field:
        schema["additionalProperties"] = translated(field["additionalProperties"], required=False)
    elif "object" in types and not field.get("x-kubernetes-preserve-unknown-fields"):
        schema["additionalProperties"] = False
    properties = field.get("properties", {})
    if needed := [name for name in field.get("required", []) if "default" not in properties.get(name, {})]:
        schema["required"] = needed
    if properties:
        schema["properties"] = {name: translated(part, required=name in needed) for name, part in properties.items()}
    return schema


def values_schema(built: Path) -> Object:
    files = [CRDS / f"{name}.guccho.io.yaml" for name in ("redisclusters", "redisusers")]
    crds = json.loads(subprocess.check_output([built / "operator_tables", *files]))["crds"]
    cluster, user = (crd["spec"]["versions"][0]["schema"]["openAPIV3Schema"]["properties"]["spec"] for crd in crds)
    user["required"].remove("clusterName")  # the chart fills it in
    autoscaling = closed(
        kind={"enum": ["", "HorizontalPodAutoscaler", "ScaledObject"]}, minPrimaries=PRIMARIES, maxPrimaries=PRIMARIES,
        cpuPercent=AMOUNT, mebibytesPerPrimary=AMOUNT,
        prometheus=closed(address={"type": "string"}, clusterLabel={"type": "string", "pattern": "^[a-z][a-z0-9_]*$"}),
        behavior={"type": "object"})
    values = closed(
        **{"global": {"type": "object"}},
        name={"type": "string", "maxLength": 40, "pattern": "^([a-z]([-a-z0-9]*[a-z0-9])?)?$"},
        annotations={"type": "object"},
        users={"type": "object", "additionalProperties": translated(user, required=True)},
        autoscaling=autoscaling,
        spec=translated(cluster, required=True))
    return {"$schema": "https://json-schema.org/draft-07/schema#",
            "$comment": "./dev docs makes this file by deploy/package/chart_schema.py.", "required": ["spec"], **values}


def text_of(value: object, indent: str = "") -> str:
    """JSON in which each innermost object is one line, so that a changed field is a small diff."""
    if not isinstance(value, dict) or not any(isinstance(part, dict) for part in value.values()):
        return json.dumps(value)
    inner = indent + "  "
    lines = ",\n".join(f"{inner}{json.dumps(name)}: {text_of(part, inner)}" for name, part in value.items())
    return f"{{\n{lines}\n{indent}}}"


if __name__ == "__main__":
    Path(sys.argv[2], "values.schema.json").write_text(text_of(values_schema(Path(sys.argv[1]))) + "\n")
