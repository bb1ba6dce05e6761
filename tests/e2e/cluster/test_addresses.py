"""Two clusters with one password live in one namespace, and a pod of the second has the address that a node of the first had.

Kubernetes gives an address to another pod once it has gone round all of them. Here the pods of the first cluster are led
elsewhere instead: what they send to an address arrives at the second cluster."""

import contextlib
import re
from collections.abc import Iterator
from signal import SIGSTOP

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubectl import Object
from e2e.lib.kubernetes import until
from integration.lib import resp

KEYS = 200
PORT, ROUTER_PORT, BUS_PORT = 6379, 6380, 16379
PASSWORD = "one-for-both"


def address(pod: Object) -> str:
    return str(pod["status"]["podIP"])


class Led:
    """Pods whose connections to an address arrive at another one."""

    def __init__(self, case: ClusterCase, pods: list[Object], old: str, new: str) -> None:
        self._case, self._pods, self._old, self._new = case, pods, old, new

    def tables(self, pod: Object, *arguments: str) -> str:
        return self._case.kubernetes.run("iptables", "--wait", "--table=nat", *arguments, pod=pod)

    def change(self, how: str, port: int) -> None:
        for pod in self._pods:
            self.tables(pod, how, "OUTPUT", "--protocol", "tcp", "--destination", self._old, "--dport", str(port),
                        "--jump", "DNAT", "--to-destination", self._new)

    def count(self, port: int) -> int:
        """How many connections to this port were led elsewhere."""
        shown = "".join(self.tables(pod, "--list-rules", "OUTPUT", "--verbose") for pod in self._pods)
        return sum(int(packets) for packets in
                   re.findall(rf"-d {re.escape(self._old)}/32 .*--dport {port} -c (\d+) ", shown))


class Addresses(ClusterCase):
    @contextlib.contextmanager
    def led(self, pods: list[Object], old: Object, new: Object, *ports: int) -> Iterator[Led]:
        led = Led(self, pods, address(old), address(new))
        for port in ports:
            led.change("--append", port)
        try:
            yield led
        finally:
            for port in ports:
                led.change("--delete", port)

    def connect(self, pod: Object, port: int = PORT, timeout: float = 20) -> resp.Connection:
        with self.kubernetes.network():
            connection = resp.Connection(port, host=address(pod), timeout=timeout)
        connection.call("AUTH", PASSWORD)
        return connection

    def nodes(self, name: str) -> list[Object]:
        return [pod for pod in self.pods(f"guccho.io/cluster={name}") if "podIP" in pod["status"]]

    def wait_address(self, name: str) -> Object:
        """Until there is such a pod and it has one."""
        until(lambda: address(self.pod(name)), 60, f"{name} has an address")
        return self.pod(name)

    def fill(self, name: str) -> None:
        with self.connect(self.node("primary", name=name), ROUTER_PORT) as connection:
            for number in range(KEYS):
                connection.call("SET", f"{name}:{number}", number)

    def expect_all_keys(self, name: str) -> None:
        with self.connect(self.node("primary", name=name), ROUTER_PORT) as connection:
            for number in range(KEYS):
                self.assertEqual(connection.call("GET", f"{name}:{number}"), str(number).encode())

    def expect_apart(self) -> None:
        """No node knows one of the other cluster, or has its keys."""
        identities: dict[str, set[bytes]] = {}
        known: dict[str, set[bytes]] = {}
        for name in ("one", "two"):
            identities[name], known[name] = set(), set()
            for pod in self.nodes(name):
                with self.connect(pod) as connection:
                    identities[name].add(connection.call("CLUSTER", "MYID"))
                    known[name] |= {line.split()[0] for line in connection.call("CLUSTER", "NODES").splitlines()}
                    foreign = [key for key in connection.call("KEYS", "*") if not key.startswith(f"{name}:".encode())]
                    self.assertEqual(foreign, [], pod["metadata"]["name"])
        self.assertEqual(known["one"] & identities["two"], set())
        self.assertEqual(known["two"] & identities["one"], set())

    def test_another_cluster_has_the_address(self) -> None:
        self.apply({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "shared"},
                    "stringData": {"password": PASSWORD}})
        for name in ("one", "two"):
            self.apply(self.resource(name, primaries=1, replicasPerPrimary=1, auth={"secretName": "shared"},
                                     persistence={"mode": "none"}))
        for name in ("one", "two"):
            self.wait_settled(2, name)
            self.fill(name)
        other = self.node("primary", name="two")
        self.a_primary_had_it(other)
        self.a_new_shard_had_it(other)

    def a_primary_had_it(self, other: Object) -> None:
        """Its replica, a router, and an operator's order to meet the next node go there."""
        primary, replica = self.node("primary", name="one"), self.node("replica", name="one")
        name = primary["metadata"]["name"]
        self.patch("one", paused=True)
        with self.led([replica], primary, other, PORT) as led:
            self.kubernetes.signal(primary, SIGSTOP)  # or it would hand its role over
            self.delete_pods([primary], "--grace-period=1")
            until(lambda: led.count(PORT) > 2, 60, "its replica looks for it there")
            tried = led.count(PORT)
            with self.connect(replica, ROUTER_PORT, timeout=3) as connection, self.assertRaises((resp.ReplyError, OSError)):
                connection.call("SET", "one:lost", "never written")
            self.assertGreater(led.count(PORT), tried)
            self.expect_apart()
            # Last, since who hears another node from there seeks this one there no more.
            with self.led([replica], primary, other, BUS_PORT) as bus:
                until(lambda: bus.count(BUS_PORT) > 0, 60, "its replica greets who is there")
                self.expect_apart()
        successor = self.wait_address(name)
        with self.led([replica], successor, other, PORT, BUS_PORT) as led:
            self.patch("one", paused=False)
            until(lambda: led.count(BUS_PORT) > 2, 60, "it is told to meet its new replica")
            self.expect_apart()
        self.wait_settled(2, "one")
        self.expect_apart()
        self.expect_all_keys("one")

    def a_new_shard_had_it(self, other: Object) -> None:
        """Slots are to move there."""
        first = self.nodes("one")

        def hold_new_connections(how: str) -> None:
            for pod in first:
                self.kubernetes.run("iptables", "--wait", how, "OUTPUT", "--protocol", "tcp", "--dport", str(PORT), "--syn",
                                    "--jump", "DROP", pod=pod)
        hold_new_connections("--append")  # or a slow test would come after the move
        self.scale(2, "one")
        taker = self.wait_address("one-1-0")
        with self.led(first, taker, other, PORT) as led:
            hold_new_connections("--delete")
            until(lambda: led.count(PORT) > 2, 60, "slots are to move")
            self.expect_apart()
        self.wait_settled(4, "one")
        self.expect_apart()
        for name in ("one", "two"):
            self.expect_all_keys(name)
