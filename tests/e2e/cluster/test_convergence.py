"""From any state, a right spec is enough: a short run of the fake backend's seeded test, on real pods and objects.
GUCCHO_TEST_SEED chooses other mishaps."""

import os
import random

from e2e.lib import kstatus
from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until

KEYS = 100
NODES = "guccho.io/cluster=shop"
RIGHT: Object = {"primaries": 1, "replicasPerPrimary": 1,
                 "persistence": {"mode": "log", "storage": {"size": "1Gi", "storageClassName": "local"}}}
# The node answers the operator, and is then killed.
KILLED = {"spec": {"containers": [{"name": "node", "command": ["timeout", "--foreground", "-s", "KILL", "1", "guccho-node"]}]}}
WRONG: list[Object] = [{"image": "localhost/guccho:was-never-made"}, {"resources": {"requests": {"cpu": "1000"}}},
                       {"config": {"maxmemory-polcy": "allkeys-lru"}}, {"podTemplate": {"spec": {"hostNetwork": True}}}]


class Convergence(ClusterCase):
    def ask(self, lines: str) -> list[str]:
        script = f"seq {KEYS} | sed 's/.*/{lines}/' | guccho-cli -p 6380"
        return self.kubernetes.execute(self.node("primary"), "sh", "-c", script).split()

    def verdict(self) -> str:
        return kstatus.verdict(self.kubectl.get("rdc", "shop", "--namespace", self.namespace))

    def do(self, *arguments: str) -> None:
        """An earlier mishap may have taken its object."""
        self.kubectl.attempt(*arguments, "--namespace", self.namespace)

    def test_a_right_spec_is_enough(self) -> None:
        rng = random.Random(int(os.environ.get("GUCCHO_TEST_SEED", "192")))
        self.make(**RIGHT)
        self.wait_settled(2)
        self.assertEqual(self.ask("SET & &"), ["OK"] * KEYS)

        self.apply(self.resource(**RIGHT, config={"maxmemory-polcy": "allkeys-lru"}))
        until(lambda: self.verdict().startswith("Failed"), 60, "kstatus calls a refused change failed")
        self.assertIn("maxmemory-polcy", self.verdict())
        self.apply(self.resource(**RIGHT, podTemplate=KILLED))
        self.wait_condition("PodCrashing", seconds=180)

        mishaps = [("delete", "service", "shop", "--wait=false"), ("delete", "service", "shop-nodes", "--wait=false"),
                   ("delete", "secret", "shop-app"), ("delete", "poddisruptionbudget", "shop-0"),
                   ("delete", "statefulset", "shop-0", "--cascade=orphan", "--wait=false"),
                   ("scale", "statefulset", "shop-0", "--replicas=3"),
                   ("set", "env", "statefulset/shop-0", "EDITED=yes"),
                   ("delete", "pod", "shop-0-0", "--wait=false"), ("delete", "pod", "shop-0-1", "--wait=false")]
        for mishap in rng.sample(mishaps, 3):
            self.do(*mishap)
        self.apply(self.resource(**{**RIGHT, **rng.choice(WRONG)}))
        self.do(*rng.choice(mishaps))

        self.apply(self.resource(**RIGHT))
        until(lambda: self.verdict().startswith("Current") and len(self.pods(NODES)) == 2, 300, "kstatus calls it done")
        until(lambda: self.ask("GET &") == [str(n + 1) for n in range(KEYS)], 60, "every key is there")
