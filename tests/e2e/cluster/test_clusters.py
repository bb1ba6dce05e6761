"""A RedisCluster forms, and heals while clients write and read."""

import signal

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubernetes import until
from e2e.lib.load import Load

GAP = 2.0  # seconds in which writes may stand still when a primary dies


class Clusters(ClusterCase):
    def test_it_forms_and_serves_through_the_service(self) -> None:
        self.make(primaries=3)
        client, address, password = self.client(), self.address(), self.password()
        ask = ["redis-cli", "-h", address, "-p", "6380", "-a", password, "--no-auth-warning"]
        self.assertEqual(self.kubernetes.run(*ask, "SET", "greeting", "hello", pod=client).strip(), "OK")
        self.assertEqual(self.kubernetes.run(*ask, "GET", "greeting", pod=client).strip(), "hello")

    def test_a_primary_dies_in_every_way(self) -> None:
        self.make(primaries=3, replicasPerPrimary=1)
        self.wait_settled(6)
        with self.load() as load:
            for way in ("deleted", "deleted by force", "killed"):
                with self.subTest(way):
                    primary = self.node("primary")
                    name = primary["metadata"]["name"]
                    load.forget_gaps()
                    if way == "killed":
                        self.kubernetes.signal(primary, signal.SIGKILL)
                    else:
                        force = ["--force", "--grace-period=0"] if way == "deleted by force" else []
                        self.kubectl("delete", "pod", name, "--namespace", self.namespace, "--wait=false", *force)
                    self.wait_replaced(primary)
                    self.wait_settled(6)
                    self.expect_clean(load, GAP)
            self.lose_a_primary_and_no_write(load)

    def lose_a_primary_and_no_write(self, load: Load) -> None:
        def members() -> list[tuple[int, bool]]:
            """The status also remembers the nodes of pods that were deleted by force."""
            present = {f"{uid}/{restarts}" for uid, restarts, _ in self.runs()}
            return sorted((node.get("copies", 0), node.get("member", False)) for node in self.status()["nodes"]
                          if node.get("run") in present)
        runs, all_members = self.runs(), [(0, True)] * 3 + [(2, False)] * 3
        self.patch(durability={"acknowledge": "replica"})
        until(lambda: members() == all_members, 30, "the status shows each replica as a member")
        self.assertEqual(self.runs(), runs)
        load.replicated, load.excused = 0, ""
        load.forget_gaps()
        primary = self.node("primary")
        self.kubectl("delete", "pod", primary["metadata"]["name"], "--namespace", self.namespace, "--wait=false", "--force",
                     "--grace-period=0")
        self.wait_replaced(primary)
        until(lambda: members() == all_members, 30, "its new pod is a member")
        self.expect_clean(load, GAP)
        self.assertEqual(self.status().get("losses", []), [])

    def test_all_pods_of_a_cluster_without_volumes_at_once(self) -> None:
        self.make(primaries=3, persistence={"mode": "none"})
        self.wait_settled(6)
        self.kubectl("delete", "pods", "--namespace", self.namespace, "--selector", "guccho.io/cluster=shop",
                     "--wait=false", "--force", "--grace-period=0")
        self.wait_condition("DataLost", seconds=150)
        self.wait_settled(6)

    def test_two_clusters_in_one_namespace(self) -> None:
        for name in ("one", "two"):
            self.apply(self.resource(name, primaries=1, replicasPerPrimary=1))
        for name in ("one", "two"):
            self.wait_settled(2, name)
            self.assertEqual(len(self.status(name)["nodes"]), 2)
