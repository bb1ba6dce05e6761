"""The operator beside other tenants: a namespace that it may not read, a second operator, and an application's selectors."""

import subprocess
import unittest

from e2e.api.test_tenancy import CHART
from e2e.kubernetes import programs
from e2e.lib.kubectl import Object, until
from e2e.lib.loopback import ACCOUNT, CLUSTERS, CORE, SYSTEM, WAIT_SECONDS, Loopback
from integration.lib.server import die_with_parent

RBAC = "/apis/rbac.authorization.k8s.io/v1"


def binding(role: str, subject: Object) -> Object:
    return {"metadata": {"name": role}, "subjects": [subject],
            "roleRef": {"apiGroup": "rbac.authorization.k8s.io", "kind": "ClusterRole", "name": role}}


class Neighbours(unittest.TestCase):
    world: Loopback

    @classmethod
    def setUpClass(cls) -> None:
        """The operator has rights in the namespace `default` alone, and watches a second one too."""
        cls.world = world = cls.enterClassContext(Loopback())
        role = f"{SYSTEM}-{ACCOUNT}"
        world.call("DELETE", f"{RBAC}/clusterrolebindings/{role}")
        world.call("POST", f"{RBAC}/namespaces/default/rolebindings",
                   binding(role, {"kind": "ServiceAccount", "name": ACCOUNT, "namespace": SYSTEM}))
        world.add_machines(2)
        world.start_operator(flags=["--namespace=default", "--namespace=gone"])
        world.add_cluster("shop", primaries=1, replicasPerPrimary=1)
        world.start_pods("shop", 1)
        world.wait_ready("shop")

    def describe(self) -> str:
        return self.world.describe()

    def message(self, kind: str) -> str:
        return "".join(each["message"] for each in self.world.status("shop")["conditions"] if each["type"] == kind)

    def pod_metadata(self) -> Object:
        metadata: Object = self.world.call("GET", f"{CORE}/pods/shop-0-0")["metadata"]
        return metadata

    def test_a_forbidden_namespace_stops_no_other(self) -> None:
        self.assertIn('in the namespace "gone"', self.world.operator_log())
        self.assertNotIn("EnsureShardFailed", self.world.operator_log())
        self.world.wait_ready("shop")

    def test_an_inherited_label_is_named_and_can_be_kept_off(self) -> None:
        world = self.world
        world.call("POST", f"{CORE}/services",
                   {"metadata": {"name": "web"}, "spec": {"selector": {"app": "shop"}, "ports": [{"port": 80}]}})
        world.call("POST", f"{CORE}/services", {"metadata": {"name": "on-purpose"},
                                                "spec": {"selector": {"guccho.io/cluster": "shop"}, "ports": [{"port": 80}]}})
        selector = {"matchExpressions": [{"key": "app", "operator": "In", "values": ["shop"]}]}
        world.call("POST", "/apis/policy/v1/namespaces/default/poddisruptionbudgets",
                   {"metadata": {"name": "web"}, "spec": {"minAvailable": 1, "selector": selector}})
        world.call("PATCH", f"{CLUSTERS}/shop", {"metadata": {"labels": {"app": "shop", "team": "cart"},
                                                              "annotations": {"example.com/owner": "cart", "note": "x"}}})
        until(lambda: "PodDisruptionBudget web" in self.message("SelectedByOthers"), WAIT_SECONDS, "the budget is named", 0.2)
        self.assertIn("Service web", self.message("SelectedByOthers"))
        self.assertNotIn("on-purpose", self.message("SelectedByOthers"))

        world.call("PATCH", f"{CLUSTERS}/shop", {"spec": {"podsInherit": {"labels": ["te*"], "annotations": ["example.com/*"]}}})
        until(lambda: not self.message("SelectedByOthers"), WAIT_SECONDS, "the condition is gone", 0.2)
        pod = self.pod_metadata()
        self.assertEqual([pod["labels"].get(name) for name in ("app", "team")], [None, "cart"])
        self.assertEqual([pod["annotations"].get(name) for name in ("example.com/owner", "note")], ["cart", None])
        self.assertEqual(pod["annotations"]["kubectl.kubernetes.io/default-container"], "node")

    def test_two_operators_show_in_the_status(self) -> None:
        second = self.world.start_operator(flags=["--namespace=default", "--lease-name=second"])
        self.addCleanup(second.kill)
        until(lambda: "two operators" in self.message("TwoOperators"), WAIT_SECONDS, "the status names them", 0.2)

    def test_a_namespaces_admin_installs_an_operator_as_the_manual_says(self) -> None:
        world = self.world
        controller = subprocess.Popen([programs.program("kubernetes"), "kube-controller-manager", "--secure-port=0",
                                       f"--kubeconfig={world.server.kubeconfig}", "--leader-elect=false",
                                       "--controllers=clusterrole-aggregation"], stdout=subprocess.DEVNULL,
                                      stderr=subprocess.DEVNULL, preexec_fn=die_with_parent)
        self.addCleanup(controller.wait)
        self.addCleanup(controller.kill)
        world.call("POST", "/api/v1/namespaces", {"metadata": {"name": "team"}})
        world.call("POST", f"{RBAC}/namespaces/team/rolebindings", binding("admin", {"kind": "User", "name": "lead"}))
        until(lambda: world.server.kubectl("auth", "can-i", "create", "deployments", "-n", "team", "--as=lead"), WAIT_SECONDS,
              "the role admin is aggregated", 0.2)

        def helm(verb: str, *flags: str) -> str:
            done = subprocess.run([programs.program("helm"), verb, "guccho", CHART, "--namespace=team", *flags,
                                   "--set=crds.install=false,rbac.nodes=false,watchNamespaces={team}",
                                   f"--kubeconfig={world.server.kubeconfig}"], capture_output=True, text=True, check=False)
            self.assertEqual(done.returncode, 0, done.stderr)
            return done.stdout

        world.server.kubectl("apply", "--filename", "-", given=helm("template", "--show-only=templates/rbac.yaml"))
        helm("install", "--set=rbac.create=false", "--kube-as-user=lead", "--disable-openapi-validation")
        world.server.kubectl("auth", "can-i", "update", "redisclusters", "--subresource=status", "-n", "team",
                             "--as=system:serviceaccount:team:guccho-operator")

    def test_helm_passes_over_a_namespace_that_is_not_there(self) -> None:
        done = subprocess.run([programs.program("helm"), "install", "other", CHART, "--namespace=kube-public",
                               "--set=watchNamespaces={kube-public,gone}", "--disable-openapi-validation",
                               f"--kubeconfig={self.world.server.kubeconfig}"], capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
