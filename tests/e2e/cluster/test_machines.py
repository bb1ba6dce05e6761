"""What tests do to nodes and processes from outside."""

import signal

from e2e.lib.case import Case
from e2e.lib.kubernetes import ready, until
from e2e.lib.pods import pod, sleeper
from integration.lib import resp
from integration.lib.marks import extended

BACK_SECONDS = 240  # four, when nobody else uses the machine
RUNS_ALONE = True  # it takes a node from all others


@extended
class Machines(Case):
    def test_a_stopped_process_answers_again_when_it_goes_on(self) -> None:
        self.apply(pod("node"))
        running = self.wait_pod_ready("node")
        self.kubernetes.execute(running, "redis-cli", "CONFIG", "SET", "protected-mode", "no")
        with self.kubernetes.network():
            connection = resp.Connection(6379, host=running["status"]["podIP"])
        with connection:
            self.assertEqual(connection.call("PING"), "PONG")
            self.kubernetes.signal(running, signal.SIGSTOP)
            connection.send(resp.encode("ECHO", "later"))
            connection.settimeout(1)
            self.assertRaises(TimeoutError, connection.read)
            self.kubernetes.signal(running, signal.SIGCONT)
            connection.settimeout(60)
            self.assertEqual(connection.read(), b"later")

    def test_a_killed_process_is_started_again(self) -> None:
        self.apply(pod("node"))
        running = self.wait_pod_ready("node")
        self.kubernetes.signal(running, signal.SIGKILL)
        until(lambda: self.restarts("node") == 1, 30, "kubelet starts it again")
        self.wait_pod_ready("node")

    def test_a_node_loses_its_power_and_comes_back(self) -> None:
        self.apply(sleeper("there", node="n3"))
        self.wait_pod_ready("there")
        self.kubernetes.power_off("n3")
        try:
            until(lambda: not ready(self.kubectl.get("node", "n3")), 60, "the cluster notices")
        finally:
            self.kubernetes.power_on("n3")
        # Evicted meanwhile, or started again: kubelet knows its pods only after it asked the API server.
        self.apply(sleeper("back", node="n3"))
        self.wait_pod_ready("back")

    def test_a_drained_node_has_no_pods_until_it_is_taken_back(self) -> None:
        self.apply(sleeper("moved", node="n2"))
        self.wait_pod_ready("moved")
        self.kubernetes.drain("n2")
        try:
            self.assertEqual([each["metadata"]["name"] for each in self.pods()], [])
        finally:
            self.kubernetes.uncordon("n2")

    def test_the_control_plane_survives_sigkill(self) -> None:
        self.apply(sleeper("kept"))
        before = self.wait_pod_ready("kept")
        for program in ("kube-apiserver", "etcd"):
            self.kubernetes.kill_program(program)
            until(self.api_is_ready, BACK_SECONDS, f"the API server is ready after {program} died")
        self.assertEqual(self.pod("kept")["metadata"]["uid"], before["metadata"]["uid"])
        self.assertEqual(self.restarts("kept"), 0)

    def api_is_ready(self) -> bool:
        return self.kubectl("get", "--raw", "/readyz") == "ok"

    def restarts(self, name: str) -> int:
        count: int = self.pod(name)["status"]["containerStatuses"][0]["restartCount"]
        return count
