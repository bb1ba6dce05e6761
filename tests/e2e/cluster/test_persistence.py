"""A RedisCluster with a volume for each node."""

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until

STORAGE = {"size": "1Gi", "storageClassName": "local"}
KEYS = 200


class Persistence(ClusterCase):
    def for_each_key(self, command: str) -> list[str]:
        ask = f"timeout 5 redis-cli -h {self.address()} -p 6380 -a {self.password()} --no-auth-warning"
        return self.kubernetes.run("sh", "-c", f"seq {KEYS} | sed 's/.*/{command}/' | {ask} || true", pod=self.client()).split()

    def expect_data(self) -> None:
        until(lambda: self.for_each_key("GET &") == [str(n + 1) for n in range(KEYS)], 120, "every key is there")

    def claims(self) -> list[Object]:
        return self.kubectl.items("persistentvolumeclaims", "--namespace", self.namespace)

    def delete(self, *what: str) -> None:
        self.kubectl("delete", "--namespace", self.namespace, *what)

    def delete_all_pods(self) -> None:
        self.delete_pods(self.pods("guccho.io/cluster=shop"))

    def test_all_pods_go_and_then_a_volume_too(self) -> None:
        self.make(primaries=3, persistence={"mode": "log", "storage": STORAGE})
        self.wait_settled(6)
        self.assertEqual(self.for_each_key("SET & &"), ["OK"] * KEYS)
        nodes = {node["id"] for node in self.status()["nodes"]}

        # The operator does nothing for a paused cluster, and stays for the tests beside this one.
        self.patch(paused=True)
        self.wait_condition("Paused")
        self.delete_all_pods()
        self.expect_data()
        self.patch(paused=False)
        self.wait_settled(6)
        self.assertEqual({node["id"] for node in self.status()["nodes"]}, nodes)

        primary = self.node("primary")
        self.delete("persistentvolumeclaim", f"data-{primary['metadata']['name']}", "--wait=false")
        self.delete_all_pods()
        self.wait_replaced(primary)
        self.expect_data()
        self.wait_settled(6)
        self.assertEqual(len({node["id"] for node in self.status()["nodes"]} - nodes), 1)
        # A replica that was restarted from its files cannot know that they have the last writes. If it got the role
        # before it ended, the volume was a replica's.
        # On a slow machine the other primaries come back so late that the operator replaces their majority.
        reasons = {loss["reason"] for loss in self.status().get("losses", [])}
        self.assertLessEqual(reasons, {"PromotedOutOfSync", "MajorityLost"})

    def test_the_life_of_claims(self) -> None:
        self.make(primaries=1, persistence={"mode": "snapshot", "storage": STORAGE})
        self.wait_settled(2)
        self.assertEqual(self.for_each_key("SET & &"), ["OK"] * KEYS)
        password = self.password()
        self.delete("rdc/shop", "--cascade=foreground")
        self.make(primaries=1, persistence={"mode": "snapshot", "storage": STORAGE})
        self.assertEqual(self.password(), password)
        self.expect_data()
        self.wait_settled(2)

        self.patch(replicasPerPrimary=0, persistence={"storage": {"size": "2Gi", "reclaimPolicy": "Delete"}})
        until(lambda: [claim["status"]["capacity"]["storage"] for claim in self.claims()] == ["2Gi"], 90, "one grown claim")
        self.expect_data()
        self.patch(persistence={"storage": {"size": None}})
        self.assertEqual(self.wait_condition("StorageUnchanged")["reason"], "CannotShrink")
        self.delete("rdc/shop")
        until(lambda: not self.claims(), 60, "the claim goes with the resource")
        until(lambda: not self.kubectl.items("secrets", "--namespace", self.namespace), 60, "the password goes with the claim")
