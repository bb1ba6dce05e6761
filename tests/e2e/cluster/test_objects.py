"""A cluster's objects are made wrong, deleted, edited and orphaned, and a right spec is enough. No pod restarts for it."""

import json

from e2e.lib.clusters import REQUESTS, ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until

OURS = "guccho.io/cluster=shop"
CHILDREN = "statefulsets,services,secrets,poddisruptionbudgets"
# As OpenShift chooses them.
ANY_USER = {"spec": {"securityContext": {"runAsUser": 1000620000, "runAsGroup": 0, "fsGroup": 1000620000}}}


class Objects(ClusterCase):
    def run_kubectl(self, *arguments: str) -> str:
        return self.kubectl(*arguments, "--namespace", self.namespace)

    def children(self, kinds: str = CHILDREN) -> dict[str, Object]:
        found = self.kubectl.items(kinds, "--namespace", self.namespace, "--selector", OURS)
        return {f"{each['kind']}/{each['metadata']['name']}": each for each in found}

    def apply_shop(self, storage_class: str = "local") -> None:
        self.apply(self.resource(
            primaries=1, replicasPerPrimary=1, podTemplate=ANY_USER, resources={**REQUESTS, "limits": {"memory": "128Mi"}},
            persistence={"mode": "log", "storage": {"size": "1Gi", "storageClassName": storage_class}}))

    def test_a_right_spec_is_enough(self) -> None:
        self.run_kubectl("create", "quota", "memory", "--hard=limits.memory=290Mi")
        self.apply_shop(storage_class="lcoal")
        until(lambda: len(self.pods(OURS)) == 2, 60, "pods wait for claims of the wrong class")
        self.apply_shop()
        self.wait_settled(2)
        pods = {pod["metadata"]["uid"] for pod in self.pods(OURS)}
        password = self.password()

        self.changes_are_refused()
        self.objects_come_back()
        self.orphans_are_adopted()
        self.labels_come_and_go()

        self.wait_settled(2)
        self.assertEqual({pod["metadata"]["uid"] for pod in self.pods(OURS)}, pods)
        self.assertEqual(self.password(), password)

    def changes_are_refused(self) -> None:
        # Kubernetes can miss a pod that is made while another one goes. A changed quota makes it count again.
        hard = {"limits.memory": "300Mi"}
        self.run_kubectl("patch", "quota/memory", "--type=merge", "--patch", json.dumps({"spec": {"hard": hard}}))
        self.kubectl.until(lambda quota: quota["status"] == {"hard": hard, "used": {"limits.memory": "256Mi"}}, 60,
                           "the quota counts both pods", "quota/memory", "--namespace", self.namespace)
        self.patch(resources={"limits": {"memory": "256Mi"}})
        self.assertIn("exceeded quota: memory", self.wait_condition("QuotaExceeded")["message"])
        self.patch(resources={"limits": {"memory": "128Mi"}}, config={"maxmemory-polcy": "allkeys-lru"})
        self.assertIn("maxmemory-polcy", self.wait_condition("ConfigInvalid")["message"])

    def objects_come_back(self) -> None:
        """While the spec is still refused."""
        def contents() -> dict[str, object]:
            # Certificates and addresses are made anew.
            return {name: each["spec"].get("template", each["spec"]["selector"]) if "spec" in each else
                    each["data"].get("ca.crt", each["data"]) for name, each in self.children().items()}
        before = contents()
        self.run_kubectl("set", "image", "statefulset/shop-0", "node=localhost/guccho:was-never-made")
        self.run_kubectl("delete", "services,secrets,poddisruptionbudgets", "--selector", OURS, "--wait=false")
        until(lambda: contents() == before, 60, "all objects are as they were")

        def owners() -> list[str]:
            return [pod["metadata"]["ownerReferences"][0]["uid"] for pod in self.pods(OURS)]
        deleted = owners()[0]
        # kubectl's own wait may never end, since the operator makes the next StatefulSet of that name at once.
        self.run_kubectl("delete", "statefulset/shop-0", "--cascade=orphan", "--wait=false")
        until(lambda: deleted not in owners() and contents() == before, 60, "the pods have a new StatefulSet")

    def orphans_are_adopted(self) -> None:
        self.run_kubectl("delete", "rdc/shop", "--cascade=orphan")
        self.apply_shop()
        self.wait_settled(2)
        until(lambda: all(each["metadata"].get("ownerReferences") for each in self.children().values()), 60,
              "every object has an owner")

    def labels_come_and_go(self) -> None:
        kinds = f"{CHILDREN},pods,persistentvolumeclaims"

        def teams() -> set[str | None]:
            return {each["metadata"]["labels"].get("team") for each in self.children(kinds).values()}
        for team in ("checkout", None):
            self.run_kubectl("patch", "rdc/shop", "--type=merge", "--patch", json.dumps({"metadata": {"labels": {"team": team}}}))
            until(lambda wanted=team: teams() == {wanted}, 60, f"the children's team is {team}")
