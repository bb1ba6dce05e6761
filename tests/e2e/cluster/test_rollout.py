"""A changed resource reaches the nodes while clients write and read, and one that cannot run stops at the first pod."""

import functools

from e2e.lib.clusters import REQUESTS, ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from e2e.lib.rollouts import PodRecord, same_image_as
from integration.lib import resp

STARTS_FIRST = True
GAP = 2.0
NODES = "guccho.io/cluster=shop"
SHAPE = {"primaries": 2, "replicasPerPrimary": 1}
LIMITS = {**REQUESTS, "limits": {"memory": "256Mi"}}


class Rollout(ClusterCase):
    def change(self, **spec: object) -> None:
        """As a person does it: the whole resource again, with kubectl apply."""
        self.apply(self.resource("shop", **SHAPE, **spec))

    def wait_rolled_out(self) -> None:
        """Every node runs what the resource says now."""
        generation = self.kubectl.get("rdc", "shop", "--namespace", self.namespace)["metadata"]["generation"]

        def done() -> bool:
            status = self.status()
            pending = next(each for each in status["conditions"] if each["type"] == "RolloutPending")
            return bool(status["observedGeneration"] == generation and pending["status"] == "False"
                        and status["phase"] == "Ready" and status["readyInstances"] == 4)
        until(done, 240, "every node runs what the resource says")

    def directive(self, pod: Object, name: str) -> str:
        """As the running node has it."""
        with self.kubernetes.network():
            connection = resp.Connection(6379, host=pod["status"]["podIP"])
        with connection:
            connection.call("AUTH", self.password())
            value: bytes = connection.call("CONFIG", "GET", name)[1]
            return value.decode()

    def test_changes_reach_every_node_one_at_a_time(self) -> None:
        image = same_image_as(self.kubernetes, "next")
        self.change(resources=LIMITS)
        self.wait_condition("Ready")
        self.wait_settled(4)
        less = {**REQUESTS, "limits": {"memory": "192Mi"}}  # a higher limit restarts no pod
        changes: list[tuple[str, dict[str, object]]] = [
            ("image", {"image": image, "resources": LIMITS}),
            ("directive", {"image": image, "resources": LIMITS, "config": {"databases": 4}}),
            ("limit", {"image": image, "resources": less, "config": {"databases": 4, "maxmemory-policy": "allkeys-lru"}}),
        ]
        with self.load() as load:
            for what, spec in changes:
                primaries = {self.node("primary", shard)["metadata"]["name"] for shard in (0, 1)}
                with self.subTest(what), PodRecord(self.kubectl, self.namespace, NODES) as record:
                    self.change(**spec)
                    self.wait_rolled_out()
                    order = record.replaced()
                    self.assertEqual(sorted(order), ["shop-0-0", "shop-0-1", "shop-1-0", "shop-1-1"])
                    for shard in ("shop-0-", "shop-1-"):
                        last = [name for name in order if name.startswith(shard)][-1]
                        self.assertIn(last, primaries, f"replicas come first: {order}")
        self.expect_clean(load, GAP)
        for pod in self.pods(NODES):
            self.assertEqual(pod["spec"]["containers"][0]["image"], image)
            self.assertEqual(self.directive(pod, "maxmemory-policy"), "allkeys-lru")
            self.assertEqual(int(self.directive(pod, "maxmemory")), 192 * 1024 * 1024 * 3 // 4)

    def test_what_cannot_run_stops_at_the_first_pod(self) -> None:
        self.change()
        self.wait_condition("Ready")
        self.wait_settled(4)
        changes: list[tuple[str, dict[str, object]]] = [
            ("ImageUnavailable", {"image": "localhost/guccho:was-never-made"}),
            ("PodUnschedulable", {"resources": {"requests": {"cpu": "1000"}}}),
        ]
        with self.load() as load:
            for condition, spec in changes:
                with self.subTest(condition):
                    before = {pod["metadata"]["uid"] for pod in self.pods(NODES)}
                    self.change(**spec)
                    message = self.wait_condition(condition)["message"]
                    stuck, = [pod["metadata"]["name"] for pod in self.pods(NODES) if pod["metadata"]["uid"] not in before]
                    self.assertIn(stuck, message)
                    until(functools.partial(self.has_event, message), 20, "an event says the same")
                    self.assertEqual(self.condition("Ready")["status"], "True")  # type: ignore[index]
                    self.change()
                    self.wait_rolled_out()
                    self.assertIsNone(self.condition(condition))
                    self.assertEqual(len(before & {pod["metadata"]["uid"] for pod in self.pods(NODES)}), 3)
            self.nobody_goes_for_forbidden_pods()
        self.expect_clean(load, GAP)

    def nobody_goes_for_forbidden_pods(self) -> None:
        """The namespace would not let their successors in."""
        before = {pod["metadata"]["uid"] for pod in self.pods(NODES)}
        self.change(podTemplate={"spec": {"hostNetwork": True}})
        self.assertIn("hostNetwork=true", self.wait_condition("PodTemplateInvalid")["message"])
        self.change()
        self.wait_rolled_out()
        self.assertIsNone(self.condition("PodTemplateInvalid"))
        self.assertEqual({pod["metadata"]["uid"] for pod in self.pods(NODES)}, before)

    def has_event(self, message: str) -> bool:
        """As kubectl describe shows them."""
        about = "involvedObject.kind=RedisCluster,involvedObject.name=shop"
        events = self.kubectl.items("events", "--namespace", self.namespace, "--field-selector", about)
        return message in [event["message"] for event in events]
