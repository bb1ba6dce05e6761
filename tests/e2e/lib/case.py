"""The base class of the tests on a whole cluster: each test has a namespace of its own, which goes with it."""

import re
import secrets
import unittest
from pathlib import Path

from . import kubernetes
from .kubectl import Kubectl, Object

LOG_LINES = 40
KINDS = "pods,statefulsets,services,persistentvolumeclaims,poddisruptionbudgets"


class Case(unittest.TestCase):
    maxDiff = 4000
    # What the namespace enforces on its pods; the project's own must be fit for the strictest.
    pod_security = "restricted"

    kubernetes: kubernetes.Kubernetes
    kubectl: Kubectl
    namespace: str

    def setUp(self) -> None:
        self.kubernetes = kubernetes.shared()
        self.kubectl = self.kubernetes.kubectl
        name = re.sub(r"[^a-z0-9]+", "-", self._testMethodName.lower()).strip("-")[:40].strip("-")
        self.namespace = f"{name}-{secrets.token_hex(3)}"
        self.kubectl.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {
            "name": self.namespace,
            "labels": {"pod-security.kubernetes.io/enforce": self.pod_security, "guccho.io/test": "true"}}})
        self.addCleanup(self.kubectl, "delete", "namespace", self.namespace, "--wait=false")

    def apply(self, *objects: Object | Path) -> None:
        """Into the test's namespace."""
        self.kubectl.apply(*objects, namespace=self.namespace)

    def pod(self, name: str) -> Object:
        return self.kubectl.get("pod", name, "--namespace", self.namespace)

    def pods(self, selector: str = "") -> list[Object]:
        return self.kubectl.items("pods", "--namespace", self.namespace, "--selector", selector)

    def delete_pods(self, pods: list[Object], *options: str) -> None:
        """Waits by UID: kubectl's own wait may never end when a StatefulSet makes the next pod of that name at once."""
        names, uids = ([pod["metadata"][field] for pod in pods] for field in ("name", "uid"))
        self.kubectl("delete", "pods", *names, "--namespace", self.namespace, "--wait=false", *options)
        kubernetes.until(lambda: all(pod["metadata"]["uid"] not in uids for pod in self.pods()), 120, f"{names} are gone")

    def wait_pod_ready(self, name: str, seconds: float = 120) -> Object:
        kubernetes.until(lambda: kubernetes.ready(self.pod(name)), seconds, f"pod {name} is ready")
        return self.pod(name)

    def describe(self) -> str:
        """Called by the runner at a failure, before the namespace goes."""
        where = ["--namespace", self.namespace]
        parts = []
        for arguments in (["get", KINDS, "-o", "wide", *where],
                          ["get", "events", "--sort-by=.lastTimestamp", *where]):
            done = self.kubectl.attempt(*arguments)
            parts.append(f"--- kubectl {' '.join(arguments)}\n{done.stdout}{done.stderr}")
        for pod in self.pods():
            name = pod["metadata"]["name"]
            for container in pod["spec"]["containers"]:
                for which in ([], ["--previous"]):
                    done = self.kubectl.attempt("logs", name, "--container", container["name"], f"--tail={LOG_LINES}",
                                                *which, *where)
                    if done.returncode == 0 and done.stdout:
                        parts.append(f"--- {name} {container['name']} {' '.join(which)}\n{done.stdout}")
        return "\n".join(parts)
