"""The README's sample, unchanged and on node-local volumes, keeps its keys and regains its copies without a person."""

import collections
import contextlib
import time
from collections.abc import Iterator

from e2e.lib.clusters import DEPLOY, ClusterCase
from e2e.lib.kubernetes import ready, until
from e2e.lib.load import Load
from integration.lib.marks import extended

RUNS_ALONE = True  # it takes machines from all others
NAME = "demo"
PODS = f"guccho.io/cluster={NAME}"
KEYS = 1000
HEAL_SECONDS = 300  # a stranded pod waits a minute for its Node


@extended
class Sample(ClusterCase):
    elsewhere = ""  # a machine that stays, for the clients

    def test_all_pods_go_each_node_is_drained_and_a_machine_is_lost(self) -> None:
        self.kubectl("apply", "--filename", str(DEPLOY / "manifests/samples/demo.yaml"), "--namespace", self.namespace)
        self.wait_condition("Ready", NAME)
        self.wait_settled(6, NAME)
        self.assertEqual(self.for_each_key("SET & &"), ["OK"] * KEYS)
        machines = self.kubernetes.nodes()

        with self.checked("all pods are deleted", away="") as load:
            self.delete_pods(self.pods(PODS), "--force", "--grace-period=0")
            load.goes_on(120)

        for machine in machines:
            self.addCleanup(self.kubernetes.uncordon, machine)
            with self.checked(f"{machine} is drained", away=machine) as load:
                self.kubernetes.drain(machine)
            self.assertEqual(load.errors[:20], [])
            self.kubernetes.uncordon(machine)

        until(lambda: self.status(NAME)["tolerance"]["canLose"] in ("Node", "Zone"), HEAL_SECONDS, "it can lose a Node")
        self.wait_settled(6, NAME, HEAL_SECONDS)
        lost = self.node("primary", name=NAME)["spec"]["nodeName"]
        self.addCleanup(self.kubernetes.power_on, lost)
        with self.checked(f"{lost} is lost", away=lost):
            self.kubernetes.power_off(lost)
            until(lambda: not ready(self.kubectl.get("node", lost)), 60, f"{lost} is missed")
        self.assertIn(lost, self.wait_condition("MachineLost", NAME)["message"])

        self.kubectl("taint", "node", lost, "node.kubernetes.io/out-of-service=off:NoExecute")
        self.addCleanup(self.kubectl, "taint", "node", lost, "node.kubernetes.io/out-of-service-")
        self.wait_settled(6, NAME, HEAL_SECONDS)
        self.expect_all_keys()

    @contextlib.contextmanager
    def checked(self, fault: str, away: str) -> Iterator[Load]:
        """Clients check each acknowledged write until each shard has two copies again, without the machine `away`."""
        self.elsewhere = next(node for node in self.kubernetes.nodes() if node != away)
        with self.load(NAME, self.elsewhere) as load:
            load.replicated = 0
            began = time.monotonic()
            yield load
            until(lambda: self.copies_without(away) == [2, 2, 2], HEAL_SECONDS, f"all copies are back after {fault}")
            print(f"figure   {fault}: all copies after {time.monotonic() - began:.0f} s, {load.writes} writes, "
                  f"{len(load.errors)} errors", flush=True)
            load.goes_on()
        self.assertEqual(load.wrong[:20], [])
        self.expect_all_keys()

    def copies_without(self, away: str) -> list[int]:
        """For each shard, the number of machines on which a running pod has a whole copy."""
        running = {pod["metadata"]["uid"] for pod in self.pods(PODS) if ready(pod)}
        machines = collections.defaultdict(set)
        for node in self.status(NAME)["nodes"]:
            if node.get("run", "").partition("/")[0] in running and (node.get("slots") or node.get("inSync")):
                machines[node["shard"]].add(node["machine"])
        return [len(machines[shard] - {away}) for shard in range(3)]

    def for_each_key(self, command: str) -> list[str]:
        ask = f"redis-cli -h {self.address(NAME)} -p 6380 -a {self.password(NAME)} --no-auth-warning"
        client = self.client(self.elsewhere)
        return self.kubernetes.run("sh", "-c", f"seq {KEYS} | sed 's/.*/{command}/' | {ask}", pod=client).split()

    def expect_all_keys(self) -> None:
        self.assertEqual(self.for_each_key("GET &"), [str(number + 1) for number in range(KEYS)])
        self.wait_condition("DataLost", NAME, status="False", seconds=1)
