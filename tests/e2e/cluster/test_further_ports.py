"""The reader port and the Sentinel port follow the router port in TLS, the NetworkPolicy and listeners."""

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubernetes import until


class FurtherPorts(ClusterCase):
    def ask(self, host: str, port: int, *command: str) -> list[str]:
        return self.kubernetes.execute(self.pod("shop-0-0"), "guccho-cli", "-h", host, "-p", str(port), *command).split()

    def service_ports(self) -> dict[str, list[int]]:
        return {each["metadata"]["name"]: [port["port"] for port in each["spec"]["ports"]]
                for each in self.kubectl.items("services", "--namespace", self.namespace)}

    def test_they_open_and_close_without_a_restart(self) -> None:
        self.make(primaries=1, tls={}, networkPolicy={}, listeners=[{"name": "public", "type": "NodePort", "host": "redis.test"}])
        self.wait_settled(2)
        runs, before, host = self.runs(), self.service_ports(), f"shop.{self.namespace}.svc"

        self.patch(ports={"reader": True, "sentinel": True})
        until(lambda: len(self.status()["live"]["listeners"]) == 3, 120, "the listener has all three ports")
        self.wait_settled(2)
        self.assertEqual(self.service_ports(), before | {"shop": [6379, 6380, 6378, 26379], "shop-ro": [6380],
                                                         "shop-public": [6380, 6378, 26379]})
        policy = self.kubectl.get("networkpolicy", "shop", "--namespace", self.namespace)
        self.assertEqual([port["port"] for port in policy["spec"]["ingress"][1]["ports"]], [6379, 6380, 6378, 26379])
        self.assertEqual(self.ask(host, 26379, "sentinel", "get-master-addr-by-name", "mymaster"), [host, "6380"])
        self.assertIn(f"{host}:6378", self.ask(host, 26379, "sentinel", "replicas", "mymaster"))
        self.assertIn(f"shop-0-1.shop-nodes.{self.namespace}.svc", self.ask(host, 26379, "sentinel", "sentinels", "mymaster"))
        self.ask(host, 6380, "set", "greeting", "hello")
        reader = f"shop-ro.{self.namespace}.svc"
        self.assertEqual([self.ask(reader, 6380, "role")[0], *self.ask(reader, 6380, "get", "greeting")], ["slave", "hello"])
        listener = next(port["targetPort"] for port in self.kubectl.get("service", "shop-public", "--namespace", self.namespace)
                        ["spec"]["ports"] if port["name"] == "sentinel")
        told = self.ask("localhost", listener, "sentinel", "get-master-addr-by-name", "mymaster")
        self.assertEqual(":".join(told), self.status()["live"]["listeners"]["public"])

        self.patch(ports={"reader": False, "sentinel": False})
        until(lambda: self.service_ports() == before, 120, "the Services are as before")
        self.wait_settled(2)
        self.assertEqual(self.ask(host, 6380, "config", "get", "router-sentinel-port")[-1], "0")
        self.assertEqual(self.runs(), runs)
