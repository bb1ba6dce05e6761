"""Kubernetes' own autoscaler, as the chart sets it up, follows the memory that the primaries use."""

import json
import time

from e2e.kubernetes import network, programs
from e2e.lib.clusters import DEPLOY, REQUESTS, ClusterCase
from e2e.lib.dialer import Dialer
from e2e.lib.kubernetes import until
from e2e.lib.metrics_adapter import metrics_adapter
from integration.lib import resp
from integration.lib.marks import extended

RUNS_ALONE = True  # its adapter is a part of the API
GAP = 2.0
VALUE = b"x" * (1 << 14)
KEYS_PER_MIB = (1 << 20) // len(VALUE)
MEBIBYTES = 170  # two primaries of 128Mi have room for 160; the test writes one each second
VALUES = {
    "spec": {"primaries": 2, "resources": {**REQUESTS, "limits": {"memory": "128Mi"}}},
    "autoscaling": {"kind": "HorizontalPodAutoscaler", "minPrimaries": 2, "maxPrimaries": 4, "mebibytesPerPrimary": 35,
                    "behavior": {"scaleDown": {"stabilizationWindowSeconds": 15,
                                               "policies": [{"type": "Pods", "value": 1, "periodSeconds": 15}]}}}}


def keys_of(mebibyte: int) -> list[str]:
    return [f"big:{mebibyte}:{number}" for number in range(KEYS_PER_MIB)]


@extended
class Autoscaler(ClusterCase):
    def connect(self) -> resp.Connection:
        address, dial = self.address(), Dialer(self.password())
        with network.inside(self.kubernetes.processes(self.client(), sandbox=True)[0]):
            return dial((address, 6380), 60)

    def fill(self) -> None:
        with self.connect() as connection:
            for mebibyte in range(MEBIBYTES):
                replies = connection.pipeline([("SET", key, VALUE) for key in keys_of(mebibyte)])
                self.assertEqual(set(replies), {"OK"}, f"after {mebibyte} MiB")
                time.sleep(1)

    def empty(self) -> None:
        with self.connect() as connection:
            for mebibyte in range(MEBIBYTES):
                self.assertEqual(connection.call("DEL", *keys_of(mebibyte)), KEYS_PER_MIB)

    def wait_primaries(self, count: int) -> None:
        until(lambda: self.status()["primaries"] == count, 240, f"the autoscaler has brought {count} primaries")
        self.wait_settled(2 * count, seconds=240)

    def test_a_cluster_grows_while_it_fills_and_shrinks_afterwards(self) -> None:
        self.kubernetes.run(str(programs.program("helm")), "--kubeconfig", str(self.kubectl.kubeconfig), "--namespace",
                            self.namespace, "install", "shop", str(DEPLOY / "helm" / "redis-cluster"), "--values=-",
                            given=json.dumps(VALUES))
        self.wait_settled(4)
        with metrics_adapter(self), self.load() as load:
            self.kubectl("wait", "--for=condition=ScalingActive", "hpa/shop", "--timeout=100s", "--namespace", self.namespace)
            self.fill()
            self.wait_primaries(4)
            self.empty()
            self.wait_primaries(2)
        self.expect_clean(load, GAP)
        events = self.kubectl.items("events", "--namespace", self.namespace, "--field-selector", "reason=SuccessfulRescale",
                                    "--sort-by=.firstTimestamp")
        sizes = [int(each["message"].partition(";")[0].removeprefix("New size: "))
                 for each in events for _ in range(each["count"])]
        self.assertIn(sizes, ([3, 4, 3, 2], [4, 3, 2]), "the autoscaler turns round only once")
