"""Volumes are added, replaced and taken over by another user, while clients check their keys."""

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.manual import type_lines

STARTS_FIRST = True
GAP = 2.0
CHANGE_SECONDS = 400


def storage(size: str = "1Gi", name: str = "local") -> Object:
    return {"mode": "log", "storage": {"size": size, "storageClassName": name}}


class Volumes(ClusterCase):
    def claims(self) -> dict[str, Object]:
        return {each["metadata"]["name"]: each for each in self.kubectl.items("pvc", "--namespace", self.namespace)}

    def claim_uids(self) -> set[str]:
        return {each["metadata"]["uid"] for each in self.claims().values()}

    def wait_for_claims(self, count: int, size: str, name: str) -> None:
        def asked() -> list[tuple[str, str]]:
            return [(each["spec"]["resources"]["requests"]["storage"], each["spec"]["storageClassName"])
                    for each in self.claims().values()]
        until(lambda: asked() == [(size, name)] * count and self.status()["phase"] == "Ready", CHANGE_SECONDS,
              f"{count} claims have {size} of {name}")
        self.wait_settled(count)

    def wait_for_reason(self, kind: str, reason: str) -> str:
        until(lambda: (self.condition(kind) or {}).get("reason") == reason, 120, f"{kind} has the reason {reason}")
        return str((self.condition(kind) or {})["message"])

    def expect_no_loss(self) -> None:
        self.wait_condition("DataLost", status="False", seconds=1)
        self.assertIsNone(self.condition("CopySetAside"))

    def test_the_class_changes(self) -> None:
        """Each shard has as many copies as there are Nodes, and no two may share one."""
        self.make(primaries=1, replicasPerPrimary=2, persistence=storage(), placement={"required": True})
        self.wait_settled(3)
        with self.load() as load:
            self.patch(persistence=storage(name="local-too"))
            self.wait_for_claims(3, "1Gi", "local-too")
        self.expect_clean(load, GAP)
        self.expect_no_loss()

    def test_bad_changes_stop_at_one_replica_and_then_the_size_shrinks(self) -> None:
        self.make(primaries=1, replicasPerPrimary=0, persistence=storage())
        self.wait_settled(1)
        before = self.claim_uids(), self.runs()
        with self.load() as load:
            self.patch(persistence=storage(name="locla"))
            self.assertIn("no StorageClass locla", self.wait_for_reason("StorageUnchanged", "ClassNotFound"))
            self.patch(persistence=storage())
            self.wait_for_claims(1, "1Gi", "local")
            self.patch(persistence=storage("1Ki"))
            self.assertIn("twice the data", self.wait_for_reason("StorageUnchanged", "CannotShrink"))
            self.patch(persistence=storage())
            self.wait_for_claims(1, "1Gi", "local")
            self.apply({"apiVersion": "v1", "kind": "ResourceQuota", "metadata": {"name": "one"},
                        "spec": {"hard": {"persistentvolumeclaims": 1}}})
            self.patch(persistence=storage("512Mi"))
            self.assertIn("persistentvolumeclaims", self.wait_condition("QuotaExceeded")["message"])
            self.assertEqual((self.claim_uids(), self.runs()), before)
            self.kubectl("delete", "quota", "one", "--namespace", self.namespace)
            self.wait_for_claims(1, "512Mi", "local")
        self.expect_right(load)
        self.expect_no_loss()

    def test_a_cluster_gets_its_first_volumes(self) -> None:
        self.make(primaries=1, persistence={"mode": "none"})
        self.wait_settled(2)
        before = self.runs()
        with self.load() as load:
            self.patch(persistence=storage(name="locla"))
            self.wait_for_reason("StorageUnchanged", "ClassNotFound")
            self.patch(persistence={"mode": "none", "storage": None})
            self.wait_settled(2)
            until(lambda: not self.claims(), 60, "the unbound claims are gone")
            self.assertEqual(self.runs(), before)
            self.patch(persistence={"mode": "log"})
            self.wait_for_claims(2, "8Gi", "local")
        self.expect_clean(load, GAP)
        self.assertTrue(all(node.get("volume") for node in self.status()["nodes"]))
        self.expect_no_loss()

    def test_a_running_cluster_never_takes_the_volumes_of_an_earlier_one(self) -> None:
        def ask(*command: str) -> list[str]:
            return self.kubernetes.execute(self.pod("shop-0-0"), "guccho-cli", "-p", "6380", *command).split()
        self.make(primaries=1, replicasPerPrimary=0)
        ask("set", "earlier", "1")
        self.kubectl("delete", "rdc/shop", "--cascade=foreground", "--namespace", self.namespace)
        self.make(primaries=1, replicasPerPrimary=0, persistence={"mode": "none"})
        ask("set", "present", "1")
        before = self.runs()
        self.patch(persistence={"mode": "log"})
        self.assertIn("delete pvc data-shop-0-0.", self.wait_condition("ForeignVolume")["message"])
        self.assertEqual(self.runs(), before)
        self.kubectl("delete", "pvc", "data-shop-0-0", "--namespace", self.namespace)
        until(lambda: self.status()["nodes"][0].get("volume"), CHANGE_SECONDS, "the node has a volume")
        self.wait_for_claims(1, "8Gi", "local")
        self.assertEqual(ask("keys", "*"), ["present"])

        used = self.claim_uids()
        type_lines(self, ["kubectl guccho replace shop-0-0"])
        until(lambda: not self.claim_uids() & used, CHANGE_SECONDS, "the node's volume is replaced")
        self.wait_for_claims(1, "8Gi", "local")
        self.assertEqual(ask("keys", "*"), ["present"])
        self.expect_no_loss()

    def test_a_difference_that_the_operator_finds_waits_for_a_person(self) -> None:
        self.make(primaries=1, persistence=storage())
        self.wait_settled(2)
        before = self.claim_uids()
        self.kubectl("delete", "rdc/shop", "--cascade=foreground", "--namespace", self.namespace)
        self.make(primaries=1, persistence=storage(name="local-too"))
        command = self.wait_for_reason("StorageUnchanged", "NotConfirmed").split(": kubectl ")[1]
        self.assertEqual(self.claim_uids(), before)
        self.kubectl(*command.split())
        self.wait_for_claims(2, "1Gi", "local-too")

    def test_another_user_of_the_same_group_and_then_another_group(self) -> None:
        self.make(primaries=1, persistence=storage())
        self.wait_settled(2)
        with self.load() as load:
            for context in ({"runAsUser": 20000, "runAsGroup": 20000}, {"runAsUser": 30000, "fsGroup": 30000}):
                self.patch(podTemplate={"spec": {"securityContext": context}})
                self.wait_settled(2)
        self.expect_right(load)
        self.assertEqual({restarts for _, restarts, _ in self.runs()}, {0})
