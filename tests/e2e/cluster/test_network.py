"""What the cluster's network must do for the tests of the project: names, services, and nothing beyond it."""

import functools

from e2e.kubernetes.instance import DNS_SECONDS
from e2e.lib.case import Case
from e2e.lib.kubernetes import until
from e2e.lib.pods import pod, sleeper
from integration.lib.marks import extended


@extended
class Network(Case):
    def test_pods_on_all_nodes_are_reached_by_service_and_by_name(self) -> None:
        nodes = self.kubernetes.nodes()
        names = [f"server-{node}" for node in nodes]
        pods = [pod(name, arguments=("--dir", "/data", "--protected-mode", "no"), node=node, labels={"app": "servers"})
                for name, node in zip(names, nodes, strict=True)]
        for each in pods:
            each["spec"].update(hostname=each["metadata"]["name"], subdomain="servers")
        ports = [{"port": 6379}]
        headless = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "servers"},
                    "spec": {"clusterIP": "None", "selector": {"app": "servers"}, "ports": ports}}
        balanced = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "any"},
                    "spec": {"selector": {"app": "servers"}, "ports": ports}}
        self.apply(*pods, headless, balanced, sleeper("client"))
        client = self.wait_pod_ready("client")
        for name in names:
            self.wait_pod_ready(name)
            # getent asks the cluster's DNS server, as the project's programs do.
            lookup = ("getent", "hosts", f"{name}.servers")
            until(functools.partial(self.kubernetes.execute, client, *lookup), 30 + DNS_SECONDS, f"{name} has a name")
        address = self.kubectl.get("service", "any", "--namespace", self.namespace)["spec"]["clusterIP"]

        def ask() -> bool:
            # From the pod's own network, where its node's kube-proxy rules hold.
            return self.kubernetes.run("redis-cli", "-h", address, "PING", pod=client).strip() == "PONG"

        until(ask, 30, "the service answers")

    def test_nothing_beyond_it_is_reached(self) -> None:
        """The cluster's machine has no way out, and no interface but its own."""
        routes = self.kubernetes.run("ip", "route", "show", "default")
        self.assertEqual(routes, "")
        links = self.kubernetes.run("ip", "-brief", "link").split()
        self.assertNotIn("eth0", links)
