"""The cluster that the tests of tests/e2e/cluster run on: the one of this machine, whose nodes and processes tests can
harm from outside, or the one that KUBECONFIG names, which they use as its users do."""

import contextlib
import functools
import os
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from e2e.kubernetes import network, processes
from e2e.kubernetes.cluster import Cluster
from e2e.kubernetes.instance import node_named
from integration.lib.wait import until_stopped

from .kubectl import Kubectl, Object, until

ROOT = Path(__file__).resolve().parents[3]
NODE_SECONDS = 180  # two, when nobody else uses the machine
IMAGE = os.environ.get("GUCCHO_E2E_IMAGE", "localhost/guccho:dev")


class Elsewhere(Exception):
    """Asked for something that only the cluster of this machine can do."""


class Kubernetes:
    def __init__(self) -> None:
        given = os.environ.get("KUBECONFIG")
        self._cluster = None if given else Cluster(Path(os.environ.get("GUCCHO_E2E", ROOT / "build" / "e2e")))
        if self._cluster is None:
            self.kubectl = Kubectl(Path(given or ""))
        else:
            self.kubectl = Kubectl(self._cluster.instance.kubeconfig, lambda: self.here.enter("net"))

    @property
    def here(self) -> Cluster:
        if self._cluster is None:
            raise Elsewhere("this needs the cluster that ./dev e2e up makes, and KUBECONFIG names another")
        return self._cluster

    # Its network. Nothing of this machine's own network reaches the cluster, nor the other way round.

    def command(self, *command: str, pod: Object | None = None) -> list[str]:
        """The command, as it runs in the network of the cluster's nodes, or in that of a pod."""
        if pod is not None:
            return ["nsenter", f"--target={self.processes(pod, sandbox=True)[0]}", "--net", "--", *command]
        return [*self.here.enter("net"), *command]

    def run(self, *command: str, pod: Object | None = None, given: str = "", seconds: float = 60) -> str:
        """Runs a program of this machine there and returns what it printed; it is an error when it fails."""
        done = subprocess.run(self.command(*command, pod=pod), input=given, capture_output=True, text=True, check=False,
                              timeout=seconds)
        if done.returncode != 0:
            raise AssertionError(f"{' '.join(command)}: {done.returncode}\n{done.stdout}{done.stderr}")
        return done.stdout

    def outside(self) -> int:
        """A process in the network between the machines."""
        first = self.here.first_process()
        if first is None:
            raise RuntimeError("no cluster runs: ./dev e2e up starts one")
        return first.pid

    @contextlib.contextmanager
    def network(self) -> Iterator[None]:
        """Connections that this thread opens meanwhile are in the cluster's network, also afterwards."""
        with network.inside(self.outside()):
            yield

    # Pods.

    def execute(self, pod: Object, *command: str, container: str | None = None) -> str:
        """Runs a command of the pod's image in it."""
        metadata = pod["metadata"]
        chosen = ["--container", container] if container else []
        return self.kubectl("exec", "--namespace", metadata["namespace"], metadata["name"], *chosen, "--", *command)

    def processes(self, pod: Object, container: str | None = None, sandbox: bool = False) -> list[int]:
        """The processes of a pod's container (the first one, if none is named), as this machine numbers them, the
        oldest first; or those that hold the pod's namespaces."""
        self.here.enter("net")
        uid, statuses = pod["metadata"]["uid"], pod["status"].get("containerStatuses", [])
        identities = {status["name"]: status.get("containerID", "").rpartition("/")[2] for status in statuses}
        found = processes.in_group(f"pod{uid}")
        if sandbox:
            found = [pid for pid in found if not any(identity and processes.is_in_group(pid, identity)
                                                     for identity in identities.values())]
        else:
            name = container or pod["spec"]["containers"][0]["name"]
            found = [pid for pid in found if identities.get(name) and processes.is_in_group(pid, identities[name])]
        if not found:
            raise LookupError(f"{pod['metadata']['name']}: no process runs here")
        return sorted(found, key=lambda pid: int(processes.process(pid).start_time))

    def signal(self, pod: Object, number: signal.Signals, container: str | None = None) -> None:
        """Sends a signal to all processes of a container from outside, which its first process cannot ignore: SIGKILL,
        SIGSTOP, SIGCONT."""
        for pid in self.processes(pod, container):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
            if number == signal.SIGSTOP:
                until_stopped(pid)

    # Nodes.

    def nodes(self) -> list[str]:
        return [node["metadata"]["name"] for node in self.kubectl.items("nodes")]

    def power_off(self, node: str) -> None:
        self.here.power_off(node_named(node))

    def power_on(self, node: str, seconds: float = NODE_SECONDS) -> None:
        """Returns when pods can run there again."""
        self.here.power_on(node_named(node))
        self.here.wait_ready([node_named(node)], seconds)

    def set_link(self, node: str, up: bool) -> None:
        """Plugs the node's network cable in or out."""
        self.run("ip", "link", "set", f"node{node_named(node).number}", "up" if up else "down")

    def drain(self, node: str, seconds: int = 120) -> None:
        self.kubectl("drain", node, "--ignore-daemonsets", "--delete-emptydir-data", "--force", f"--timeout={seconds}s")

    def uncordon(self, node: str) -> None:
        self.kubectl("uncordon", node)

    def kill_program(self, name: str, node: str | None = None) -> None:
        """SIGKILL for one of the cluster's own programs: kube-apiserver, etcd, ..., or a node's kubelet, containerd,
        kube-proxy. It is started again after a second."""
        first = self.here.first_process(node or "box")
        if first is None:
            raise RuntimeError(f"{node or 'the cluster'} is off")
        space = processes.namespace(first.pid, "pid")
        killed = 0
        for pid in processes.running():
            if processes.namespace(pid, "pid") == space and name in processes.words(pid)[:2]:
                os.kill(pid, signal.SIGKILL)
                killed += 1
        if killed == 0:
            raise LookupError(f"no {name} runs")


@functools.cache
def shared() -> Kubernetes:
    """The one of this process."""
    return Kubernetes()


def ready(pod: Object) -> bool:
    """True for a pod whose containers all serve."""
    conditions = pod.get("status", {}).get("conditions", [])
    return any(condition["type"] == "Ready" and condition["status"] == "True" for condition in conditions)


__all__ = ["IMAGE", "Elsewhere", "Kubernetes", "ready", "shared", "until"]
