"""Machines and operators fail while clients write and read."""

import signal
import time
from collections.abc import Callable

from e2e.lib.clusters import SYSTEM, ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import ready, until
from e2e.lib.load import Load
from integration.lib.goals import allowed, expect_in_time
from integration.lib.marks import extended, length

RUNS_ALONE = True  # it takes machines and the operator from all others

GAP = 2.0  # seconds in which writes may stand still
LEASE = DEPLOYMENT = "guccho-operator"
LEADS_SECONDS = 20  # until another operator leads
RETURN_SECONDS = 60  # until an operator that was away has mended everything
AWAY_SECONDS = length("GUCCHO_TEST_AWAY_SECONDS", 10, 120)
THAWED_SECONDS = 5  # several rounds of an operator


class Machines(ClusterCase):
    def test_primaries_lose_their_machine(self) -> None:
        self.make(primaries=3, replicasPerPrimary=1)
        self.wait_settled(6)
        self.crowd_two_primaries()
        # Nothing tells a client of a machine without power that its connection is dead: the others count.
        self.harm("without power", self.power_off, self.kubernetes.power_on, lambda load: load.longest_wait)
        # Last, since no pod goes back to a machine only because it is there again.
        self.harm("drained", self.kubernetes.drain, self.kubernetes.uncordon, lambda load: load.longest_gap)

    def crowd_two_primaries(self) -> None:
        """The operator is paused, so it neither spreads them again nor helps in the failover."""
        until(lambda: self.status()["tolerance"]["canLose"] == "Zone", 180, "the cluster can lose a zone")
        self.patch(paused=True)
        self.wait_condition("Paused")
        pods = self.pods("guccho.io/cluster=shop")
        machine = max((self.node(role)["spec"]["nodeName"] for role in ("primary", "replica")),
                      key=[pod["spec"]["nodeName"] for pod in pods].count)
        for pod in pods:
            if pod["spec"]["nodeName"] == machine and pod["metadata"]["labels"]["guccho.io/role"] == "replica":
                self.kubernetes.execute(pod, "guccho-cli", "CLUSTER", "FAILOVER")

        def is_crowded() -> bool:
            status = self.status()
            machines = [node["machine"] for node in status["nodes"] if node.get("slots")]
            return machines[0] == machine and machines.count(machine) >= 2 and status["tolerance"]["canLose"] == "Zone"
        until(is_crowded, 60, f"{machine} has two primaries")

    def harm(self, way: str, harm: Callable[[str], None], mend: Callable[[str], None],
             gap: Callable[[Load], float]) -> None:
        """Takes the machine of a primary away, and gives it back."""
        with self.subTest(way):
            self.wait_condition("PlacementLimited", status="False")
            primary = self.node("primary")
            machine = primary["spec"]["nodeName"]
            elsewhere = next(node for node in self.kubernetes.nodes() if node != machine)
            with self.load(node=elsewhere) as load:
                harm(machine)
                try:
                    load.goes_on()
                finally:
                    mend(machine)
                self.patch(paused=False)
                self.wait_replaced(primary, seconds=240)
                self.wait_settled(6, seconds=240)
            expect_in_time(f"longest gap, machine {way}", gap(load), GAP)
            self.expect_right(load)

    def power_off(self, machine: str) -> None:
        """Returns once the cluster knows."""
        self.kubernetes.power_off(machine)
        until(lambda: not ready(self.kubectl.get("node", machine)), 60, f"{machine} is missed")


@extended
class Majority(ClusterCase):
    def test_it_is_replaced_when_its_machine_is_out_of_service_and_spread_when_there_is_room(self) -> None:
        spare = self.kubernetes.nodes()[0]
        self.kubectl("cordon", spare)
        self.addCleanup(self.kubernetes.uncordon, spare)
        self.make(primaries=3, replicasPerPrimary=1)
        self.wait_settled(6)
        machines = self.machines_of_primaries()
        crowded = max(machines, key=machines.count)
        writer = next(pod for pod in self.pods("guccho.io/cluster=shop") if pod["spec"]["nodeName"] != crowded)
        self.kubernetes.execute(writer, "sh", "-c", "seq 100 | sed 's/.*/SET & &/' | guccho-cli -p 6380")
        self.kubernetes.power_off(crowded)
        try:
            until(lambda: not ready(self.kubectl.get("node", crowded)), 60, f"{crowded} is missed")
            self.assertIn(f"kubectl taint node {crowded} ", self.wait_condition("MachineLost")["message"])
            self.kubectl("taint", "node", crowded, "node.kubernetes.io/out-of-service=off:NoExecute")
            self.assertEqual(self.wait_condition("DataLost", seconds=180)["reason"], "MajorityLost")
            self.wait_condition("Ready")
        finally:
            self.kubectl.attempt("taint", "node", crowded, "node.kubernetes.io/out-of-service-")
            self.kubernetes.power_on(crowded)
        self.assertEqual(self.kubernetes.execute(writer, "guccho-cli", "-p", "6380", "DBSIZE").strip(), "100")
        self.kubernetes.uncordon(spare)
        until(lambda: len(set(self.machines_of_primaries())) == 3, 180, "each primary has a machine of its own")
        self.wait_settled(6)

    def machines_of_primaries(self) -> list[str]:
        return [node["machine"] for node in self.status()["nodes"] if node.get("slots")]


class Operators(ClusterCase):
    def setUp(self) -> None:
        super().setUp()
        self.addCleanup(self.run_operators, 1)

    def run_operators(self, count: int) -> None:
        self.kubectl("scale", "deployment", DEPLOYMENT, f"--replicas={count}", "--namespace", SYSTEM)
        until(lambda: len(self.operators()) == count and all(map(ready, self.operators())), 60, f"{count} operators run")

    def leader(self) -> Object:
        """The operator that holds the Lease."""
        lease = self.kubectl.get("lease", LEASE, "--namespace", SYSTEM)
        holder = lease["spec"]["holderIdentity"]
        return next(pod for pod in self.operators() if holder.startswith(pod["metadata"]["name"]))

    def lose_primary(self) -> Object:
        """Its pod is deleted by force. Only an operator can introduce the next one."""
        primary = self.node("primary")
        self.kubectl("delete", "pod", primary["metadata"]["name"], "--namespace", self.namespace, "--wait=false", "--force",
                     "--grace-period=0")
        return primary

    def test_the_leader_is_suspended_loses_its_lease_and_goes(self) -> None:
        self.make(primaries=3, replicasPerPrimary=1)
        self.wait_settled(6)
        self.run_operators(2)
        with self.load() as load:
            self.suspend_leader()
            self.expect_clean(load, GAP)

            self.kubectl("delete", "lease", LEASE, "--namespace", SYSTEM, "--wait=false")  # the operator makes it again
            self.wait_replaced(self.lose_primary())
            self.wait_settled(6)
            self.expect_clean(load, GAP)

            self.run_operators(0)
            self.lose_primary()
            load.goes_on()
            time.sleep(AWAY_SECONDS)
            self.expect_clean(load, GAP)
            self.run_operators(1)
            begin = time.monotonic()
            self.wait_settled(6, seconds=allowed(RETURN_SECONDS))
            expect_in_time("an operator that returned mends the cluster", time.monotonic() - begin, RETURN_SECONDS)
        self.expect_clean(load, GAP)

    def suspend_leader(self) -> None:
        """In the middle of a scale-in, which is taken back meanwhile."""
        self.scale_half_way(2)
        first = self.leader()
        name = first["metadata"]["name"]
        self.kubernetes.signal(first, signal.SIGSTOP)
        try:
            self.take_back(3)
            begin = time.monotonic()
            until(lambda: self.leader()["metadata"]["name"] != name, allowed(LEADS_SECONDS), "another operator leads")
            expect_in_time("another operator leads", time.monotonic() - begin, LEADS_SECONDS)
        finally:
            self.kubernetes.signal(first, signal.SIGCONT)
        self.wait_settled(6, seconds=180)
        self.assertEqual(sorted(self.slots()), [5461, 5461, 5462])
        time.sleep(THAWED_SECONDS)
        self.assertEqual(sorted(self.slots()), [5461, 5461, 5462])
        self.assertNotEqual(self.leader()["metadata"]["name"], name)
