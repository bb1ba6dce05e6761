"""A Prometheus that watches the test cluster as the chart's PodMonitors and its PrometheusRule say. What the Prometheus
operator does with them is done here once, for the pods that there are: Debian's Prometheus cannot ask Kubernetes."""

import json
import re
import subprocess
import tempfile
import urllib.parse
import urllib.request
from collections.abc import Sequence
from pathlib import Path
from types import TracebackType

from e2e.kubernetes import network
from integration.lib.server import die_with_parent

from .kubectl import Kubectl, Object, until
from .kubernetes import Kubernetes

GROUP = "monitoring.coreos.com"
KINDS = ("PodMonitor", "PrometheusRule")
ADDRESS = "127.0.0.1:9090"
INTERVAL = "1s"


def definition(kind: str) -> Object:
    """The kind, as far as an API server must know it to keep such objects."""
    name = kind.lower()
    schema = {"type": "object", "x-kubernetes-preserve-unknown-fields": True}
    version = {"name": "v1", "served": True, "storage": True, "schema": {"openAPIV3Schema": schema}}
    return {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
            "metadata": {"name": f"{name}s.{GROUP}"},
            "spec": {"group": GROUP, "scope": "Namespaced", "versions": [version],
                     "names": {"kind": kind, "listKind": f"{kind}List", "plural": f"{name}s", "singular": name}}}


def _word(label: str) -> str:
    return re.sub(r"[^a-zA-Z0-9_]", "_", label)


def _selected(kubectl: Kubectl, monitor: Object) -> list[Object]:
    spec, own = monitor["spec"], monitor["metadata"]["namespace"]
    where = spec.get("namespaceSelector", {})
    namespaces = where.get("matchNames", [own])
    labels = [f"{name}={value}" for name, value in spec["selector"].get("matchLabels", {}).items()]
    for rule in spec["selector"].get("matchExpressions", []):
        if rule["operator"] != "Exists":
            raise ValueError(f"not known here: {rule}")
        labels.append(rule["key"])
    found = kubectl.items("pods", "--all-namespaces", "--selector", ",".join(labels))
    return [pod for pod in found if "podIP" in pod.get("status", {})
            and (where.get("any") or pod["metadata"]["namespace"] in namespaces)]


def _targets(pod: Object, port: str) -> list[Object]:
    """A pod as Prometheus finds it in Kubernetes, with the labels that the Prometheus operator gives to its series."""
    metadata = pod["metadata"]
    labels = {f"__meta_kubernetes_pod_label_{_word(name)}": value for name, value in metadata["labels"].items()}
    return [{"targets": [f"{pod['status']['podIP']}:{each['containerPort']}"],
             "labels": {**labels, "namespace": metadata["namespace"], "pod": metadata["name"],
                        "container": container["name"], "endpoint": port}}
            for container in pod["spec"]["containers"] for each in container.get("ports", [])
            if each.get("name") == port]


def _jobs(kubectl: Kubectl, monitor: Object) -> list[Object]:
    name = f"{monitor['metadata']['namespace']}/{monitor['metadata']['name']}"
    pods = _selected(kubectl, monitor)
    if not pods:
        raise AssertionError(f"PodMonitor {name} finds no pod")
    jobs = []
    for number, endpoint in enumerate(monitor["spec"]["podMetricsEndpoints"]):
        rules = [{"target_label": "job", "replacement": name}]
        rules += [{"source_labels": rule["sourceLabels"], "target_label": rule["targetLabel"]}
                  for rule in endpoint.get("relabelings", [])]
        jobs.append({"job_name": f"podMonitor/{name}/{number}", "honor_labels": endpoint.get("honorLabels", False),
                     "scrape_interval": INTERVAL, "scrape_timeout": INTERVAL, "relabel_configs": rules,
                     "static_configs": [target for pod in pods for target in _targets(pod, endpoint["port"])]})
    return jobs


class Prometheus:
    """Runs in a pod's network. Its files are JSON, which is YAML, too."""

    def __init__(self, cluster: Kubernetes, pod: Object, namespace: str) -> None:
        """Follows the monitors and rules of this namespace."""
        self._cluster, self._pod = cluster, pod
        self._network = cluster.processes(pod, sandbox=True)[0]
        self._folder = tempfile.TemporaryDirectory(prefix="guccho-prometheus-")
        folder, kubectl = Path(self._folder.name), cluster.kubectl
        self.rules = [group for rule in kubectl.items("prometheusrules", "--namespace", namespace)
                      for group in rule["spec"]["groups"]]
        monitors = kubectl.items("podmonitors", "--namespace", namespace)
        (folder / "rules.json").write_text(json.dumps({"groups": self.rules}))
        (folder / "config.json").write_text(json.dumps({
            "global": {"evaluation_interval": INTERVAL}, "rule_files": ["rules.json"],
            "scrape_configs": [job for monitor in monitors for job in _jobs(kubectl, monitor)]}))

    def __enter__(self) -> Prometheus:
        folder = Path(self._folder.name)
        command = ["prometheus", f"--config.file={folder}/config.json", f"--storage.tsdb.path={folder}/data",
                   f"--web.listen-address={ADDRESS}", "--log.level=warn"]
        with open(folder / "log", "wb") as log:
            self._process = subprocess.Popen(self._cluster.command(*command, pod=self._pod), stdin=subprocess.DEVNULL,
                                             stdout=log, stderr=log,
                                             preexec_fn=die_with_parent)  # noqa: PLW1509, it calls prctl alone
        until(lambda: self.query("vector(1)"), 60, "Prometheus answers")
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self._process.terminate()
        self._process.wait()
        self._folder.cleanup()

    def _get(self, path: str, **parameters: str) -> Object:
        with network.inside(self._network):
            url = f"http://{ADDRESS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}"
            with urllib.request.urlopen(url, timeout=20) as answer:
                found: Object = json.load(answer)["data"]
                return found

    def query(self, expression: str) -> list[Object]:
        """Its series now."""
        found: list[Object] = self._get("query", query=expression)["result"]
        return found

    def problems(self, namespaces: Sequence[str]) -> list[str]:
        """Why targets of these namespaces are not read, and rules not evaluated."""
        targets = self._get("targets", state="active")["activeTargets"]
        rules = [rule for group in self._get("rules")["groups"] for rule in group["rules"]]
        return ([f"{target['scrapeUrl']}: {target['health']} {target['lastError']}" for target in targets
                 if target["health"] != "up" and target["labels"]["namespace"] in namespaces] +
                [f"{rule['name']}: {rule['health']} {rule.get('lastError', '')}" for rule in rules
                 if rule["health"] != "ok"])
