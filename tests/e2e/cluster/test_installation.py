"""The operator comes, is upgraded and goes while clusters run."""

import time

from e2e.lib.clusters import CHART, HELM_WAIT, SYSTEM, ClusterCase, helm, install_operator
from e2e.lib.kubernetes import until
from integration.lib.goals import allowed, expect_in_time

RUNS_ALONE = True  # it takes the operator from all others
RELEASE = "guccho"
GONE_SECONDS = 20  # This is less than the grace period, so the nodes must end by themselves.
# The namespace controller retries on its own timers, so a namespace outlasts its pods by about 20 s.
NAMESPACE_SECONDS = 90


class Installation(ClusterCase):
    def runs(self) -> set[tuple[str, int]]:
        """Which processes the nodes are."""
        return {(pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"])
                for pod in self.pods("guccho.io/cluster=shop")}

    def test_an_upgrade_restarts_no_node(self) -> None:
        self.make(primaries=2)
        self.wait_settled(4)
        before = self.runs()
        helm("upgrade", RELEASE, CHART, "--reuse-values", "--set", "podAnnotations.upgraded=yes", *HELM_WAIT)
        until(lambda: self.status()["phase"] == "Ready", 30, "the new operator looks after it")
        time.sleep(5)  # some rounds, in which it could restart nodes
        self.assertEqual(self.runs(), before)

    def test_clusters_outlive_the_operator_and_go_without_it(self) -> None:
        self.make(primaries=3)
        self.wait_settled(6)
        elsewhere = self.cluster_elsewhere()
        before = self.runs()
        try:
            helm("uninstall", RELEASE, *HELM_WAIT)
            with self.load() as load:
                time.sleep(3)
            self.expect_clean(load, 2.0)
            self.assertEqual(self.runs(), before)
            # Another installation takes them over: as they are, and then as they shall be.
            install_operator(f"{RELEASE}-again")
            until(lambda: f"{RELEASE}-again" in self.leader(), 30, "the new operator leads")
            self.kubectl("scale", "rdc/shop", "--replicas=2", "--namespace", self.namespace)
            self.wait_settled(4, seconds=180)
            self.assertLess(self.runs(), before)
            helm("uninstall", f"{RELEASE}-again", *HELM_WAIT)
            # Nobody is needed to delete a cluster, nor the namespace of another.
            begin = time.monotonic()
            self.kubectl("delete", "namespace", elsewhere, "--wait=false")
            self.kubectl("delete", "rdc", "shop", "--namespace", self.namespace, "--timeout=30s")
            until(lambda: not self.pods("guccho.io/cluster=shop"), allowed(GONE_SECONDS), "its pods are gone")
            until(lambda: not self.kubectl("get", "pods", "--output=name", "--namespace", elsewhere), allowed(GONE_SECONDS),
                  f"the pods of {elsewhere} are gone")
            expect_in_time("the pods of both clusters are gone", time.monotonic() - begin, GONE_SECONDS)
            until(lambda: elsewhere not in self.kubectl("get", "namespaces"), NAMESPACE_SECONDS, f"{elsewhere} is gone")
        finally:
            install_operator(RELEASE)

    def test_a_protected_cluster_outlasts_its_crd_and_goes_when_asked(self) -> None:
        def delete() -> str:
            return self.kubectl.attempt("delete", "rdc/shop", "--namespace", self.namespace, "--timeout=30s").stderr

        def cli(pod: str, *words: str) -> str:
            return self.kubernetes.execute(self.pod(pod), "guccho-cli", "-p", "6380", *words)

        self.make(primaries=1)
        self.wait_settled(2)
        self.patch(deletionProtection=True)
        self.wait_condition("DeletionProtected", seconds=30)
        self.assertIn("spec.deletionProtection", delete())
        cli("shop-0-0", "set", "key", "kept")
        self.assertEqual(len({cli(pod, "config", "get", "hash-seed").split()[1] for pod in ("shop-0-0", "shop-0-1")}), 1)
        before, password = self.runs(), self.password()
        try:
            self.kubectl("delete", "crd/redisclusters.guccho.io", "--timeout=60s")
            time.sleep(3)  # for the garbage collector
        finally:
            install_operator(RELEASE)
        self.make(primaries=1, deletionProtection=True)
        self.wait_settled(2)
        self.assertEqual((self.runs(), self.password(), cli("shop-0-1", "get", "key").strip()), (before, password, "kept"))
        self.wait_condition("DeletionProtected", seconds=30)
        self.patch(deletionProtection=False, paused=True)
        until(lambda: not delete(), 30, "the deletion is admitted", every=0.05)
        until(lambda: not self.kubectl.items("statefulsets,services,secrets", "--namespace", self.namespace),
              allowed(GONE_SECONDS + 30), "its objects are gone")  # the garbage collector must first find the new CRD

    def leader(self) -> str:
        holder: str = self.kubectl.get("lease", "guccho-operator", "--namespace", SYSTEM)["spec"]["holderIdentity"]
        return holder

    def cluster_elsewhere(self) -> str:
        """One in a namespace of its own, which is returned."""
        name = f"{self.namespace}-2"
        self.kubectl.apply({"apiVersion": "v1", "kind": "Namespace", "metadata": {"name": name}})
        self.addCleanup(self.kubectl, "delete", "namespace", name, "--ignore-not-found", "--wait=false")
        self.kubectl.apply(self.resource("other", primaries=1), namespace=name)
        self.kubectl("wait", "--for=condition=Ready", "rdc/other", "--namespace", name, "--timeout=60s")
        return name
