"""A namespace is restored beside its original, with its pods and StatefulSets. The copy never reaches the original."""

import base64
import json
import subprocess
import time

from e2e.cluster.test_persistence import STORAGE
from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import ready, until
from e2e.lib.pods import sleeper

STARTS_FIRST = True
NODES = "guccho.io/cluster=shop"
GAP = 2.0


def as_restored(original: Object) -> Object:
    """As Velero makes it: without its status, its owners and all that the API server has assigned."""
    restored = {name: part for name, part in original.items() if name != "status"}
    restored["metadata"] = {name: original["metadata"][name] for name in ("name", "labels", "annotations")
                            if name in original["metadata"]}
    if original["kind"] == "Pod":
        del restored["spec"]["nodeName"]
    if original["kind"] == "PersistentVolumeClaim":
        del restored["spec"]["volumeName"]
        restored["metadata"]["annotations"] = {"guccho.io/storage": original["metadata"]["annotations"]["guccho.io/storage"]}
    return restored


class Clones(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.copy = f"copy-{self.namespace[-6:]}"
        self.kubectl("create", "namespace", self.copy)
        self.addCleanup(self.kubectl, "delete", "namespace", self.copy, "--wait=false")

    def restore(self, *kinds: str) -> None:
        for kind in kinds:
            chosen = [] if kind == "rdc" else ["--selector", NODES]
            listed = json.loads(self.kubectl("get", kind, "--output=json", "--namespace", self.namespace, *chosen))
            self.kubectl.apply(*map(as_restored, listed["items"]), namespace=self.copy)

    def copied(self, kind: str, name: str) -> Object:
        return self.kubectl.get(kind, name, "--namespace", self.copy)

    def copy_volumes(self, names: list[str]) -> None:
        self.restore("persistentvolumeclaims")
        for name in names:
            filler = sleeper(f"fill-{name}")
            filler["spec"]["volumes"] = [{"name": "data", "persistentVolumeClaim": {"claimName": f"data-{name}"}}]
            self.kubectl.apply(filler, namespace=self.copy)
        for name in names:
            until(lambda: ready(self.copied("pod", f"fill-{name}")), 120, "the copy's volume is there")
            pack = self.kubectl.command("exec", "-n", self.namespace, name, "--", "sh", "-c", "cd /data && tar -c *")
            files = subprocess.run(pack, check=True, capture_output=True).stdout
            subprocess.run(self.kubectl.command("exec", "-i", "-n", self.copy, f"fill-{name}", "--", "tar", "-C", "/data", "-x"),
                           check=True, input=files)
        self.kubectl("delete", "pods", "--all", "--namespace", self.copy)

    def ask(self, namespace: str, name: str, *command: str) -> str:
        return self.kubernetes.execute({"metadata": {"namespace": namespace, "name": name}}, "guccho-cli", *command).strip()

    def expect_only_own_addresses(self, namespace: str) -> None:
        pods = self.kubectl.items("pods", "--namespace", namespace, "--selector", NODES)
        own = {"", *(pod["status"]["podIP"] for pod in pods)}
        for pod in pods:
            lines = until(lambda: self.ask(namespace, pod["metadata"]["name"], "cluster", "nodes"), 60, "it answers").splitlines()
            self.assertLessEqual({line.split()[1].split(":")[0] for line in lines}, own)

    def copied_secret(self, name: str, key: str) -> str:
        return base64.b64decode(self.copied("secret", name)["data"][key]).decode()

    def test_the_original_restarts_beside_its_copy(self) -> None:
        """Without TLS between the nodes, only the nodes themselves keep the two apart."""
        self.make(primaries=3, nodeTLS="None", persistence={"mode": "log", "storage": STORAGE})
        self.wait_settled(6)
        self.ask(self.namespace, "shop-0-0", "-p", "6380", "mset", "a", "1", "b", "2", "c", "3")
        time.sleep(1.5)  # until the files are synced
        self.copy_volumes([pod["metadata"]["name"] for pod in self.pods(NODES)])
        with self.load() as load:
            self.restore("secrets", "pods", "statefulsets")
            until(lambda: all(pod["status"]["phase"] == "Running"
                              for pod in self.kubectl.items("pods", "--namespace", self.copy)),
                  120, "the restored pods run, and no operator looks after them")
            self.expect_only_own_addresses(self.copy)
            self.assertRegex(self.copied_secret("shop-app", "uri"), "@shop:6380$", "it leads to the original")
            self.restore("rdc")
            until(lambda: self.copied("rdc", "shop")["status"]["phase"] == "Ready", 180, "the copy is Ready")
            self.assertEqual(self.ask(self.copy, "shop-1-1", "-p", "6380", "mget", "a", "b", "c").split(), ["1", "2", "3"])
            self.ask(self.copy, "shop-1-1", "-p", "6380", "set", "a", "of the copy")
            for pod in self.pods(NODES):
                self.delete_pods([pod])
                self.wait_replaced(pod)
                self.wait_settled(6)
        self.expect_clean(load, GAP)
        self.assertEqual(self.ask(self.namespace, "shop-0-0", "-p", "6380", "get", "a"), "1")
        for namespace in (self.namespace, self.copy):
            self.expect_only_own_addresses(namespace)
        self.assertEqual(self.copied_secret("shop-app", "password"), self.password())
        self.assertEqual([self.copied_secret("shop-app", key) for key in ("host", "full-host")],
                         ["shop", f"shop.{self.copy}.svc"])
        self.assertNotIn(self.secret("shop-live-settings")["node-ca.crt"],
                         self.copied_secret("shop-live-settings", "node-ca.crt"))
