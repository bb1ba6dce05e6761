"""Tests of RedisClusters: the operator is installed once for all of them, as a person would do it."""

import base64
import fcntl
import functools
import hashlib
import json
import tempfile
from pathlib import Path

from e2e.kubernetes import programs
from integration.lib.goals import expect_in_time

from . import kubernetes
from .case import Case
from .dialer import Dialer
from .kubectl import Object
from .load import ClusterLoad, Load
from .pods import sleeper

DEPLOY = Path(__file__).parents[3] / "deploy"
SYSTEM = "guccho-system"
CLIENT = "client"
READY_SECONDS = 180  # several tests form their clusters at once; test_readme.py has the goal for one
# Without a request, a node gets what the other pods leave, and the tests keep all processors busy.
REQUESTS = {"requests": {"cpu": "100m"}}
HELM_SECONDS = 120
HELM_WAIT = ("--wait", "--timeout", f"{HELM_SECONDS}s")


CHART = str(DEPLOY / "helm" / "guccho-operator")


def installation_name(chart: str, image: str) -> str:
    """Differs for each other image, and after each edit of the chart."""
    files = sorted(path for path in Path(chart).rglob("*") if path.is_file())
    return f"{image} {hashlib.sha256(b''.join(path.read_bytes() for path in files)).hexdigest()}"


def install_operator(release: str = "guccho", chart: str = CHART, image: str = kubernetes.IMAGE) -> None:
    """By its Helm chart, with an image that was loaded into the nodes."""
    repository, _, tag = image.rpartition(":")
    helm("upgrade", "--install", release, chart, "--create-namespace", *HELM_WAIT, "--description",
         installation_name(chart, image), "--set", f"image.repository={repository}", "--set-string", f"image.tag={tag}")


def is_installed() -> bool:
    if "guccho" not in helm("list", "--deployed", "--short").split():
        return False
    newest = json.loads(helm("history", "guccho", "--max", "1", "--output", "json"))[-1]
    return bool(newest["description"] == installation_name(CHART, kubernetes.IMAGE))


@functools.cache
def the_operator() -> None:
    """Installs the operator once for all files of tests, which run side by side. Even an upgrade that changes nothing
    keeps a busy API server at work for many seconds, and helm refuses a release that another helm is changing."""
    with open(Path(tempfile.gettempdir()) / "guccho-e2e-operator.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not is_installed():
            install_operator()


def helm(*arguments: str) -> str:
    """In the operator's namespace. Helm must give up by itself: if it is killed, its release stays pending for good."""
    shared = kubernetes.shared()
    return shared.run(str(programs.program("helm")), "--kubeconfig", str(shared.kubectl.kubeconfig), "--namespace",
                      SYSTEM, *arguments, seconds=3 * HELM_SECONDS)


class ClusterCase(Case):
    def setUp(self) -> None:
        super().setUp()
        the_operator()

    def operators(self) -> list[Object]:
        return self.kubectl.items("pods", "--namespace", SYSTEM, "--selector", "app.kubernetes.io/name=guccho-operator")

    def resource(self, name: str = "shop", **spec: object) -> Object:
        """A RedisCluster of this test's namespace."""
        return {"apiVersion": "guccho.io/v1", "kind": "RedisCluster", "metadata": {"name": name},
                "spec": {"resources": REQUESTS, **spec}}

    def make(self, name: str = "shop", seconds: float = READY_SECONDS, **spec: object) -> None:
        """Applies it and waits until it is Ready."""
        self.apply(self.resource(name, **spec))
        self.wait_condition("Ready", name, seconds)

    def status(self, name: str = "shop") -> Object:
        found: Object = self.kubectl.get("rdc", name, "--namespace", self.namespace).get("status", {})
        return found

    def condition(self, kind: str, name: str = "shop") -> Object | None:
        return next((each for each in self.status(name).get("conditions", []) if each["type"] == kind), None)

    def wait_condition(self, kind: str, name: str = "shop", seconds: float = READY_SECONDS, status: str = "True") -> Object:
        return kubernetes.until(lambda: (found := self.condition(kind, name)) and found["status"] == status and found,
                                seconds, f"{name} has {kind}={status}")

    def wait_settled(self, instances: int, name: str = "shop", seconds: float = 120) -> None:
        """Every instance does what it shall, and nothing is to be done."""
        def settled() -> bool:
            status = self.status(name)
            generation = self.kubectl.get("rdc", name, "--namespace", self.namespace)["metadata"]["generation"]
            return (status["phase"] == "Ready" and status["readyInstances"] == instances
                    and status["observedGeneration"] == generation)
        kubernetes.until(settled, seconds, f"{name} is Ready with {instances} instances")

    def scale(self, primaries: int, name: str = "shop") -> None:
        """As kubectl and an autoscaler do it, by the scale subresource."""
        self.kubectl("scale", f"rdc/{name}", f"--replicas={primaries}", "--namespace", self.namespace)

    def patch(self, name: str = "shop", **spec: object) -> None:
        """Changes these fields of its spec."""
        self.kubectl("patch", "rdc", name, "--namespace", self.namespace, "--type=merge",
                     f"--patch={json.dumps({'spec': spec})}")

    def slots(self, name: str = "shop") -> list[int]:
        """How many each shard owns."""
        sizes: dict[int, int] = {}
        for node in self.status(name)["nodes"]:
            for part in node.get("slots", "").replace(",", " ").split():
                first, _, last = part.partition("-")
                sizes[node["shard"]] = sizes.get(node["shard"], 0) + int(last or first) - int(first) + 1
        return [size for _, size in sorted(sizes.items())]

    def scale_half_way(self, primaries: int, name: str = "shop") -> None:
        """Until slots move, and so slowly that they do not get far. take_back() ends that."""
        orders = ["events", "--namespace", self.namespace, "--field-selector", f"reason=MoveSlots,involvedObject.name={name}"]

        def ordered() -> int:
            return sum(event.get("count") or 1 for event in self.kubectl.items(*orders))
        before = ordered()
        self.patch(name, primaries=primaries, slotMoves={"bytesPerSecond": 100})
        kubernetes.until(lambda: ordered() > before, 60, f"slots of {name} move", every=0.1)

    def take_back(self, primaries: int, name: str = "shop") -> None:
        self.patch(name, primaries=primaries, slotMoves=None)

    def node(self, role: str, shard: int = 0, name: str = "shop") -> Object:
        """The pod that is the primary, or a replica, of a shard."""
        found = [each for each in self.status(name)["nodes"] if each["shard"] == shard and each["role"] == role]
        return self.pod(f"{name}-{shard}-{found[0]['ordinal']}")  # until() takes an IndexError for "not yet"

    def wait_replaced(self, old: Object, name: str = "shop", seconds: float = 120) -> None:
        """Another process runs in this pod's place and is in sync: its shard can lose a node again."""
        def run_of(pod: Object) -> str:
            return f"{pod['metadata']['uid']}/{pod['status']['containerStatuses'][0]['restartCount']}"

        def replaced() -> bool:
            run = run_of(self.pod(old["metadata"]["name"]))
            return run != run_of(old) and any(node.get("run") == run and node["inSync"]
                                              for node in self.status(name)["nodes"])
        kubernetes.until(replaced, seconds, f"{old['metadata']['name']} was replaced and is in sync")

    def secret(self, name: str) -> dict[str, str]:
        data = self.kubectl.get("secret", name, "--namespace", self.namespace)["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def password(self, name: str = "shop") -> str:
        return self.secret(f"{name}-app")["password"]

    def tls_loads(self, dial: Dialer) -> tuple[Load, ClusterLoad]:
        """Clients of both ports that use the Service's name."""
        host = f"shop.{self.namespace}.svc"
        return Load(self.kubernetes, self.client(), host, dial, 2), ClusterLoad(self.kubernetes, self.client(), host, dial, 2)

    def runs(self) -> set[tuple[str, int, str]]:
        """Another set after any restart of a node."""
        return {(pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"],
                 pod["spec"]["containers"][0]["image"]) for pod in self.pods("guccho.io/cluster=shop")}

    def address(self, name: str = "shop") -> str:
        service: Object = self.kubectl.get("service", name, "--namespace", self.namespace)
        return str(service["spec"]["clusterIP"])

    def client(self, node: str = "") -> Object:
        """A pod of an application, in whose network clients are; on this node, if one is named."""
        name = f"{CLIENT}-{node}" if node else CLIENT
        if not self.kubectl.attempt("get", "pod", name, "--namespace", self.namespace).stdout:
            self.apply(sleeper(name, node=node))
        return self.wait_pod_ready(name)

    def load(self, name: str = "shop", node: str = "") -> Load:
        """Clients that check every value, on the router port of the Service."""
        return Load(self.kubernetes, self.client(node), self.address(name), self.password(name))

    def cluster_load(self, name: str = "shop") -> ClusterLoad:
        """The same on the cluster port."""
        return ClusterLoad(self.kubernetes, self.client(), self.address(name), self.password(name))

    def expect_clean(self, load: Load, gap: float) -> None:
        """No error, no wrong value, and writes never stood still for longer than this."""
        self.expect_right(load)
        expect_in_time("longest gap between writes", load.longest_gap, gap,
                       f"{load.longest_wait:.1f} s on one connection ({load.slowest}); {load.reconnects} broke")

    def expect_right(self, load: Load) -> None:
        """No error, and no wrong value."""
        self.assertEqual(load.errors[:20], [])
        self.assertEqual(load.wrong[:20], [])
