"""An installation of the last release is upgraded to this build, as docs/upgrading.md says for Kubernetes."""

import contextlib
import subprocess
import tempfile
import time
from pathlib import Path

from compat import last_release
from e2e.lib import dns
from e2e.lib.clusters import CHART, HELM_WAIT, ClusterCase, helm, install_operator
from e2e.lib.dialer import Dialer
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import IMAGE, until
from e2e.lib.rollouts import PodRecord
from integration.lib import resp
from integration.lib.server import ROOT, VERSION

RUNS_ALONE = True  # it replaces the operator, which all others use
GAP = 2.0
NODES = "guccho.io/cluster=shop"
OLD_IMAGE = f"{IMAGE.rpartition(':')[0]}:{last_release.VERSION}"


class Upgrade(ClusterCase):
    def install_last_release(self) -> None:
        """With its own chart and programs. They were built on this system, so their image needs its libraries."""
        old = last_release.tree()
        with tempfile.TemporaryDirectory(prefix="guccho-image-") as folder:
            archive = Path(folder, "image.tar")
            subprocess.run([f"{ROOT}/deploy/image/build.py", "--tree", old, "--out", archive, "--name", OLD_IMAGE], check=True)
            self.kubernetes.here.load(archive, whole=True)
        self.addCleanup(install_operator)
        helm("uninstall", "guccho", *HELM_WAIT)
        time.sleep(2)  # the API server takes a second to forget the policy that refuses the earlier CRDs
        install_operator(chart=str(old / "deploy/helm/guccho-operator"), image=OLD_IMAGE)

    def add(self, kind: str, name: str, **spec: object) -> None:
        self.apply({"apiVersion": "guccho.io/v1", "kind": kind, "metadata": {"name": name}, "spec": spec})

    def backup_status(self, name: str) -> Object:
        status: Object = self.kubectl.get("redisbackup", name, "--namespace", self.namespace).get("status", {})
        return status

    def back_up(self, name: str) -> None:
        self.add("RedisBackup", name, clusterName="shop", storeName="disk")
        until(lambda: self.backup_status(name).get("phase") == "Completed", 120, f"the backup {name} is made")

    def make_one_of_each_kind(self) -> None:
        self.make(primaries=2, persistence={"mode": "log", "storage": {"size": "1Gi", "storageClassName": "local"}})
        self.make("bare", primaries=1, replicasPerPrimary=0)
        self.add("RedisUser", "app", clusterName="shop", rules="~* +get")
        self.kubectl("wait", "--for=condition=Ready", "redisuser/app", "--timeout=60s", "--namespace", self.namespace)
        self.apply({"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "disk"},
                    "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}})
        self.add("RedisBackupStore", "disk", volume={"claimName": "disk"})
        self.back_up("before")
        self.wait_settled(4)

    def expect_no_volumes_for(self, pod_uid: str) -> None:
        """The new default is not for a cluster that exists. Its status names the edit."""
        self.assertIn("Set spec.persistence.mode to log", self.wait_condition("WritesAtRisk", "bare")["message"])
        self.assertEqual(self.status("bare")["persistence"]["mode"], "none")
        self.assertEqual([pod["metadata"]["uid"] for pod in self.pods("guccho.io/cluster=bare")], [pod_uid])
        self.kubectl("delete", "rdc/bare", "--namespace", self.namespace)

    def wait_for_names(self) -> None:
        """The rollout ran without TLS, so it did not wait for DNS caches. Redirections name hosts only now."""
        wanted = {f"{pod['metadata']['name']}.shop-nodes.{self.namespace}.svc": pod["status"]["podIP"]
                  for pod in self.pods(NODES)}

        def are_current() -> bool:
            with self.kubernetes.network(), contextlib.suppress(OSError):
                return all(dns.resolve(name) == address for name, address in wanted.items())
            return False
        began = time.monotonic()
        until(are_current, 60, "DNS has the present address of each pod")
        print(f"figure   DNS was current after {time.monotonic() - began:.1f} s", flush=True)

    def expect_only_tls(self) -> None:
        """The clients that have moved go on, and plain text is refused."""
        dial = Dialer(self.password(), authorities=self.secret("shop-app")["ca.crt"])
        self.wait_for_names()
        plain, cluster = self.tls_loads(dial)
        with plain, cluster:
            self.patch(tls={"plaintext": "Refuse"})
            self.wait_settled(4)
            for load in (plain, cluster):
                load.goes_on()
        for load in (plain, cluster):
            self.expect_clean(load, GAP)
        self.assertEqual([self.status()["live"][key] for key in ("nodeTLS", "clientTLS")], ["All", "Required"])
        for pod in self.pods(NODES):
            for port in (6379, 6380):
                with self.kubernetes.network(), resp.Connection(port, host=pod["status"]["podIP"]) as connection:
                    self.assertEqual(str(connection.ask("PING")), "ERR This port takes only TLS")

    def test_the_operator_restarts_no_node_and_the_version_rolls_them(self) -> None:
        self.install_last_release()
        self.make_one_of_each_kind()
        password, backup = self.secret("shop-user-app")["password"], self.backup_status("before")
        before, ids = self.runs(), {node["id"] for node in self.status()["nodes"]}
        self.assertEqual({image for _, _, image in before}, {OLD_IMAGE})
        bare = self.pod("bare-0-0")["metadata"]["uid"]
        with self.load() as load, self.cluster_load() as cluster_load:
            helm("upgrade", "guccho", CHART, "--reset-then-reuse-values", "--set-string", f"image.tag={IMAGE.rpartition(':')[2]}",
                 *HELM_WAIT)
            # The status of a changed spec shows that the new operator leads and has looked at the cluster.
            until(lambda: len(self.operators()) == 1, 60, "the old operator is gone")
            self.patch(version=last_release.VERSION)
            self.wait_settled(4)
            time.sleep(2)  # some rounds, in which it could restart nodes
            self.assertEqual(self.runs(), before)
            self.expect_no_volumes_for(bare)
            for secret in map(self.secret, ("shop-app", "shop-user-app")):
                self.assertEqual((secret["host"], secret["uri"]), (f"shop.{self.namespace}.svc", secret["full-uri"]))

            with PodRecord(self.kubectl, self.namespace, NODES) as record:
                self.patch(version=VERSION)
                until(lambda: {image for _, _, image in self.runs()} == {IMAGE}, 240, "every pod has the new image")
                self.wait_settled(4)
                self.assertEqual(len(record.replaced()), 4)
            self.assertEqual(self.status()["live"]["nodeTLS"], "Bus")

            rolled = self.runs()
            # A cluster may have None, so the way up from there is tested too.
            for change in ({"nodeTLS": "None"}, {"nodeTLS": "Bus"}, {"nodeTLS": None, "tls": {"plaintext": "Allow"}}):
                self.patch("shop", **change)
                self.wait_settled(4)
                cluster_load.goes_on(60)
        self.expect_clean(load, GAP)
        self.expect_right(cluster_load)  # its gap may hold the wait for a pod that has gone
        self.expect_only_tls()
        self.assertEqual(self.runs(), rolled)
        self.assertEqual({node["id"] for node in self.status()["nodes"]}, ids)
        self.assertEqual(self.status()["version"], VERSION)
        self.wait_condition("DataLost", status="False", seconds=1)
        self.assertIn(f" {VERSION} ", self.kubernetes.execute(self.node("primary"), "guccho-node", "--version"))
        self.back_up("after")
        self.assertEqual((self.secret("shop-user-app")["password"], self.backup_status("before")), (password, backup))
        self.go_back()

    def go_back(self) -> None:
        def count_keys() -> int:
            return sum(int(self.kubernetes.execute(self.node("primary", shard), "guccho-cli", "DBSIZE")) for shard in (0, 1))
        keys = count_keys()
        self.patch(version=last_release.VERSION)
        until(lambda: {image for _, _, image in self.runs()} == {OLD_IMAGE}, 240, "every pod has the old image")
        self.wait_settled(4)
        self.assertEqual(count_keys(), keys)
