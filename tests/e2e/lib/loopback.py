"""The operator on an API server alone. This module stands in for the StatefulSet controller, the scheduler and the
kubelets: each pod object has a real guccho-node behind it, on a loopback address of its own. Pods start once, are never
replaced, and have no claims."""

import base64
import contextlib
import http.client
import json
import os
import random
import ssl
import subprocess
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Any

from integration.lib import ports
from integration.lib.server import BINARIES, die_with_parent

from . import machines
from .api_server import ApiServer
from .kubectl import Object, Refused, until

MANIFEST = Path(__file__).resolve().parents[3] / "deploy" / "manifests" / "operator.yaml"
SYSTEM, ACCOUNT = "guccho-system", "guccho-operator"
CLUSTERS = "/apis/guccho.io/v1/namespaces/default/redisclusters"
CORE = "/api/v1/namespaces/default"
WAIT_SECONDS = 180
AUDIT_POLICY = {"apiVersion": "audit.k8s.io/v1", "kind": "Policy",
                "omitStages": ["ResponseStarted", "ResponseComplete"],
                "rules": [{"level": "Metadata", "users": [f"system:serviceaccount:{SYSTEM}:{ACCOUNT}"]}]}


class Loopback(contextlib.ExitStack):
    """Use it as `with Loopback() as world:`. All clusters are in the namespace `default`."""

    def __enter__(self) -> Loopback:
        try:
            self._start()
        except BaseException:
            self.close()
            raise
        return self

    def _start(self) -> None:
        self.folder = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="guccho-loopback-")))
        (self.folder / "policy.json").write_text(json.dumps(AUDIT_POLICY))
        self.server = self.enter_context(ApiServer(f"--audit-policy-file={self.folder}/policy.json",
                                                   f"--audit-log-path={self.folder}/audit.log"))
        self._config = json.loads(self.server.kubeconfig.read_text())
        self._trust = ssl.create_default_context(cafile=str(self.server.authority))
        self._connection = http.client.HTTPSConnection("127.0.0.1", self.server.port, context=self._trust, timeout=60)
        self.callback(self._connection.close)
        self._network = f"127.{random.randrange(1, 255)}"  # tests that run side by side use the same ports
        self.machine_count = 0
        self.nodes: dict[str, subprocess.Popen[bytes]] = {}  # by the pod's name
        until(lambda: self.call("GET", "/api/v1/namespaces/kube-node-lease"), WAIT_SECONDS, "the namespaces exist", 0.1)
        self.server.kubectl.apply(MANIFEST)
        until(lambda: self.call("GET", CLUSTERS), WAIT_SECONDS, "the API server knows the kind", 0.1)

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        """As the administrator, and much cheaper than kubectl. A PATCH is a merge patch."""
        headers = {"Authorization": f"Bearer {self._config['users'][0]['user']['token']}",
                   "Content-Type": "application/merge-patch+json" if method == "PATCH" else "application/json"}
        self._connection.request(method, path, None if body is None else json.dumps(body), headers)
        response = self._connection.getresponse()
        text = response.read()
        if response.status >= 300:
            raise Refused(f"{method} {path}: {text!r}")
        answer: Object = json.loads(text)
        return answer

    def _spawn(self, command: list[str], log: Path, environment: Mapping[str, str]) -> subprocess.Popen[bytes]:
        with open(log, "wb") as file:
            process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file,
                                       env={**os.environ, **environment}, preexec_fn=die_with_parent)
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def start_operator(self, program: str = f"{BINARIES}/guccho-operator", flags: Sequence[str] = (),
                       **environment: str) -> subprocess.Popen[bytes]:
        """It has the rights that the chart gives it."""
        granted = self.call("POST", f"/api/v1/namespaces/{SYSTEM}/serviceaccounts/{ACCOUNT}/token",
                            {"spec": {"expirationSeconds": 86400}})
        kubeconfig = self.folder / "kubeconfig"
        kubeconfig.write_text(json.dumps({**self._config,
                                          "users": [{"name": "admin", "user": {"token": granted["status"]["token"]}}]}))
        metrics, health = ports.take(2)
        return self._spawn([program, "--backend=kubernetes", f"--kubeconfig={kubeconfig}", f"--lease-namespace={SYSTEM}",
                            "--node-image=guccho:loopback", f"--metrics-port={metrics}", f"--health-port={health}", *flags],
                           self.folder / "operator.log", environment)

    def operator_log(self) -> str:
        return (self.folder / "operator.log").read_text()

    def describe(self) -> str:
        """For the report of a failure: the clusters' conditions and the ends of the logs."""
        conditions = [f"{cluster['metadata']['name']}: {each['type']}={each['status']} {each['reason']}: {each['message']}"
                      for cluster in self.call("GET", CLUSTERS)["items"][:3]
                      for each in cluster.get("status", {}).get("conditions", [])]
        logs = [*self.folder.glob("operator.log"), *(self.folder / name / "log" for name in list(self.nodes)[:3])]
        ends = [line for log in logs for line in (f"--- {log}", *log.read_text(errors="replace").splitlines()[-20:])]
        return "\n".join([*conditions, *ends, self.server.logs(3)])

    def operator_calls(self) -> list[str]:
        """Each call so far as "VERB RESOURCE", by the API server's audit log, without those for the operator's Lease."""
        records = map(json.loads, (self.folder / "audit.log").read_text().split("\n")[:-1])
        targets = [(each["verb"], each.get("objectRef", {"resource": "discovery"})) for each in records]
        return [f"{verb} {target['resource']}" for verb, target in targets
                if (target["resource"], target.get("namespace")) != ("leases", SYSTEM)]

    def add_machines(self, count: int) -> None:
        for number in range(self.machine_count, self.machine_count + count):
            self.call("POST", "/api/v1/nodes", machines.machine(number))
        self.machine_count += count

    def add_cluster(self, name: str, **spec: Any) -> None:
        self.call("POST", CLUSTERS, {"apiVersion": "guccho.io/v1", "kind": "RedisCluster", "metadata": {"name": name},
                                     "spec": {"resources": {"requests": {"cpu": "100m"}}, **spec}})

    def start_pods(self, cluster: str, shards: int) -> None:
        """Waits for the cluster's StatefulSets, and starts their pods."""
        for shard in range(shards):
            path = f"/apis/apps/v1/namespaces/default/statefulsets/{cluster}-{shard}"
            stateful_set = until(lambda: self.call("GET", path), WAIT_SECONDS, f"{path} exists", 0.1)
            for ordinal in range(stateful_set["spec"]["replicas"]):
                self._start_pod(stateful_set, f"{cluster}-{shard}-{ordinal}")

    def _bind_claim(self, template: Object, pod: str) -> Object:
        """Makes a bound PVC for the pod, and returns the pod's volume."""
        volume, spec = template["metadata"]["name"], template["spec"]
        name = f"{volume}-{pod}"
        self.call("POST", f"{CORE}/persistentvolumeclaims",
                  {"metadata": {**template["metadata"], "name": name}, "spec": {**spec, "volumeName": name}})
        self.call("PATCH", f"{CORE}/persistentvolumeclaims/{name}/status",
                  {"status": {"phase": "Bound", "capacity": spec["resources"]["requests"]}})
        return {"name": volume, "persistentVolumeClaim": {"claimName": name}}

    def _start_pod(self, stateful_set: Object, name: str) -> None:
        number, template = len(self.nodes), stateful_set["spec"]["template"]
        address = f"{self._network}.{number // 250}.{number % 250 + 1}"
        owner = {"apiVersion": "apps/v1", "kind": "StatefulSet", "controller": True, "blockOwnerDeletion": True,
                 "name": stateful_set["metadata"]["name"], "uid": stateful_set["metadata"]["uid"]}
        labels = {**template["metadata"]["labels"], "statefulset.kubernetes.io/pod-name": name,
                  "apps.kubernetes.io/pod-index": name[-1], "controller-revision-hash": f"{owner['name']}-0123456789"}
        claims = [self._bind_claim(each, name) for each in stateful_set["spec"].get("volumeClaimTemplates", [])]
        pod = self.call("POST", f"{CORE}/pods", {
            "metadata": {**template["metadata"], "name": name, "labels": labels, "ownerReferences": [owner]},
            "spec": {**template["spec"], "volumes": [*template["spec"]["volumes"], *claims],
                     "nodeName": machines.machine_name(number % self.machine_count)}})
        container, home = pod["spec"]["containers"][0], self.folder / name
        words = {"$(POD_IP)": address, "$(POD_NAME)": name,
                 **{each["mountPath"]: str(home / each["name"]) for each in container["volumeMounts"]}}

        def here(text: str) -> str:
            """With this pod's folders and address in place of the container's."""
            for word, meaning in words.items():
                text = text.replace(f" {word}", f" {meaning}")
            return text.replace("$(POD_NAMESPACE)", "default")

        for volume in pod["spec"]["volumes"]:
            (home / volume["name"]).mkdir(parents=True)
            files = self.call("GET", f"{CORE}/secrets/{volume['secret']['secretName']}")["data"] if "secret" in volume else {}
            for file, content in files.items():
                (home / volume["name"] / file).write_text(here(base64.b64decode(content).decode()))
        arguments = [here(f" {each}")[1:] for each in container["args"]]
        self.nodes[name] = self._spawn([f"{BINARIES}/guccho-node", *arguments, "--bind", address, "--bind-source-addr", address],
                                       home / "log", {"GUCCHO_INSTANCE": pod["metadata"]["uid"]})
        self.call("PATCH", f"{CORE}/pods/{name}/status", machines.running(pod, address))

    def status(self, cluster: str) -> Object:
        status: Object = self.call("GET", f"{CLUSTERS}/{cluster}").get("status", {})
        return status

    def wait_ready(self, cluster: str) -> None:
        until(lambda: self.status(cluster).get("phase") == "Ready", WAIT_SECONDS, f"{cluster} is Ready", 0.2)
