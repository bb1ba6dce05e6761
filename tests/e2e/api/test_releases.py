"""Helm releases of the charts on an API server: who may install them, and what an upgrade keeps."""

import json
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from e2e.kubernetes import programs
from e2e.lib.api_server import ApiServer
from e2e.lib.kubectl import until

DEPLOY = Path(__file__).parents[3] / "deploy"
CHART = DEPLOY / "helm" / "guccho-operator"


class ReleaseCase(unittest.TestCase):
    server: ApiServer

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(ApiServer())
        until(lambda: cls.server.kubectl.get("namespace", "kube-node-lease"), 60, "the API server made its namespaces", 0.1)

    def try_helm(self, *words: str | Path) -> subprocess.CompletedProcess[str]:
        return subprocess.run([programs.program("helm"), f"--kubeconfig={self.server.kubeconfig}", *words],
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)

    def helm(self, *words: str | Path) -> str:
        done = self.try_helm(*words)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout


class WithForeignDefinitions(ReleaseCase):
    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.server.kubectl.apply(DEPLOY / "manifests" / "crd")
        cls.server.kubectl.wait_for_kinds()

    def test_the_owner_of_a_namespace_installs_an_operator(self) -> None:
        self.server.kubectl("create", "namespace", "team")
        self.server.kubectl("create", "rolebinding", "all", "--namespace=team", "--clusterrole=cluster-admin", "--user=team")
        self.helm("install", "team", CHART, "--namespace=team", "--kube-as-user=team", "--disable-openapi-validation",
                  "--set=crds.install=false,rbac.nodes=false,watchNamespaces={team}")

    def test_the_notes_name_each_definition_that_stays_behind(self) -> None:
        field = "/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/secretName"
        self.server.kubectl("patch", "crd", "redisusers.guccho.io", "--type=json", "--patch",
                            json.dumps([{"op": "remove", "path": field}]))
        self.assertIn("did not install them:\nredisusers.guccho.io.\n",
                      self.helm("install", "other", CHART, "--disable-openapi-validation"))

    def test_an_upgrade_leaves_the_primaries_to_the_autoscaler(self) -> None:
        chart, kubectl = DEPLOY / "helm" / "redis-cluster", self.server.kubectl
        targets = "--set=autoscaling.cpuPercent=60,autoscaling.mebibytesPerPrimary=900,spec.resources.requests.cpu=1"
        release = ("upgrade", "--install", "shop", chart, "--disable-openapi-validation", targets,
                   "--set=autoscaling.kind=HorizontalPodAutoscaler")
        self.helm(*release)
        cpu, memory = kubectl.get("hpa", "shop")["spec"]["metrics"]
        self.assertEqual((cpu["containerResource"]["target"]["averageUtilization"], memory["pods"]["target"]["averageValue"]),
                         (60, str(900 << 20)))
        kubectl("scale", "rdc/shop", "--replicas=5")
        self.helm(*release, "--set=spec.primaries=4,spec.replicasPerPrimary=2")
        spec = kubectl.get("rdc", "shop")["spec"]
        self.assertEqual((spec["primaries"], spec["replicasPerPrimary"]), (5, 2))

        keda = ("template", "shop", chart, targets, "--set=autoscaling.kind=ScaledObject")
        self.assertIn("autoscaling.prometheus.address is needed", self.try_helm(*keda).stdout)
        self.assertIn(f"threshold: '{900 << 20}'", self.helm(*keda, "--set=autoscaling.prometheus.address=http://prometheus"))

    def test_a_protected_release_keeps_its_cluster_and_users(self) -> None:
        release = ("upgrade", "--install", "kept", DEPLOY / "helm" / "redis-cluster", "--disable-openapi-validation",
                   "--set=spec.deletionProtection=true")
        self.helm(*release, "--set=users.cart.rules=+get")
        self.assertIn("delete redisuser cart", self.try_helm(*release).stdout)
        self.helm("uninstall", "kept")
        self.assertEqual(self.server.kubectl.get("redisuser", "cart")["spec"]["clusterName"], "kept")
        self.assertTrue(self.server.kubectl.get("rdc", "kept")["spec"]["deletionProtection"])

    def test_the_chart_refuses_an_autoscaler_that_cannot_work(self) -> None:
        render = ("template", "shop", DEPLOY / "helm" / "redis-cluster",
                  "--set=autoscaling.kind=HorizontalPodAutoscaler,autoscaling.mebibytesPerPrimary=900")
        for value, refused, accepted, error in (("spec.primaries", 2, 3, "must lie between"),
                                                ("spec.primaries", 13, 12, "must lie between"),
                                                ("autoscaling.maxPrimaries", 501, 500, "1002 nodes"),
                                                ("spec.resources.limits.memory", "1250Mi", "1.5Gi", "below 852, "),
                                                ("spec.config.maxmemory", "950MB", "1gb", "has 950 MiB"),
                                                ("spec.config.maxmemory", 950 << 20, 0, "has 950 MiB")):
            self.assertIn(error, self.try_helm(*render, f"--set={value}={refused}").stdout)
            self.helm(*render, f"--set={value}={accepted}")


class Rollback(ReleaseCase):
    def earlier_chart(self) -> Path:
        """It is of version 0.5.0, has no admission policy, and its CRD lacks the field `username`."""
        chart = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-chart-")), "chart")
        shutil.copytree(CHART, chart)
        (chart / "templates" / "downgrade-guard.yaml").unlink()
        for name, old, new in (("Chart.yaml", r"appVersion: .*", "appVersion: 0.5.0"),
                               ("files/redisusers.guccho.io.yaml", " username:", " other:")):
            (chart / name).write_text(re.sub(old, new, (chart / name).read_text()))
        return chart

    def is_refused(self) -> bool:
        return "erases the newer fields" in self.server.kubectl.attempt(
            "label", "crd/redisusers.guccho.io", "app.kubernetes.io/version-", "--dry-run=server").stderr

    def set_pods(self, replicas: int, updated: int) -> None:
        self.server.kubectl("patch", "deployment/g-operator", "--subresource=status", "--type=merge", "--patch",
                            json.dumps({"status": {"replicas": replicas, "updatedReplicas": updated}}))

    def versions(self) -> set[str]:
        return {self.server.kubectl.get(each)["metadata"]["labels"]["app.kubernetes.io/version"]
                for each in ("crd/redisusers.guccho.io", "deployment/g-operator", "clusterrole/default-g-operator")}

    def test_it_is_refused_after_an_upgrade_until_a_person_allows_it(self) -> None:
        self.helm("install", "g", self.earlier_chart(), "--disable-openapi-validation")
        self.helm("upgrade", "g", CHART, "--disable-openapi-validation")
        until(self.is_refused, 30, "the policy is in force", 0.1)
        self.set_pods(replicas=2, updated=1)
        until(lambda: not self.is_refused(), 30, "an upgrade that has not ended may be taken back", 0.1)
        self.set_pods(replicas=1, updated=1)
        until(self.is_refused, 30, "the upgrade has ended", 0.1)

        before = self.versions()
        self.assertIn("delete validatingadmissionpolicybinding default-g-operator-downgrade",
                      self.try_helm("rollback", "g", "1").stdout)
        self.assertEqual(self.versions(), before)

        self.server.kubectl("delete", "validatingadmissionpolicybinding", "default-g-operator-downgrade")
        until(lambda: not self.is_refused(), 30, "the policy has ended", 0.1)
        self.helm("rollback", "g", "1")
        self.assertEqual(self.versions(), {"0.5.0"})
