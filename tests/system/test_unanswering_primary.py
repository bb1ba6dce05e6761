"""A primary runs and sends, but its clients get no answers. Its replica takes over within five node timeouts."""

import time

from integration.lib.goals import expect_in_time
from integration.lib.router import RouterCase, key_in
from integration.lib.wait import until
from system import firewall
from system.isolation import isolate

KEY = key_in(0, 100)


class UnansweringPrimary(RouterCase):
    def form(self, **directives):
        isolate()
        self.cluster = self.routed(3, 1, cluster_node_timeout=1000, io_threads=1, **directives)
        servers = self.cluster.servers
        self.primary, self.replica, self.client = servers[0], servers[3], self.raw(servers[1], timeout=30)
        self.assertEqual(self.client.call("INCR", KEY), 1)
        self.cluster.wait_replicated()

    def expect_takeover(self, began):
        until(lambda: self.replica.info("replication")["role"] == "master", 20, "the replica takes over")
        self.assertEqual(self.client.call("INCR", KEY), 2)
        expect_in_time("the first write", time.monotonic() - began, 5)

    def close_ports(self, *ports):
        firewall.drop([f"--dport {port}" for port in ports])
        return time.monotonic()

    def expect_takeover_beside_a_write(self, closes_bus):
        self.form(acknowledge="replica")
        until(lambda: "Members of this shard" in self.primary.log(), 10, "the replica is in sync")
        with self.primary.connect() as local:
            own_port = local.call("CLIENT", "INFO").split()[1].rpartition(b":")[2].decode()
            bus = [self.primary.port + 10000] if closes_bus else []
            began = self.close_ports(*bus, f"{self.primary.port} ! --sport {own_port}")
            # This write stays unacknowledged, and must not cost the replica its place in the roster.
            local.send(b"SET {%s}x 1\r\n" % KEY.encode())
            self.expect_takeover(began)

    def test_all_its_ports_are_closed(self):
        self.expect_takeover_beside_a_write(closes_bus=True)

    def test_its_client_port_is_closed_while_a_write_waits_for_the_replica(self):
        self.expect_takeover_beside_a_write(closes_bus=False)

    def test_only_its_client_port_is_closed(self):
        self.form()
        self.expect_takeover(self.close_ports(self.primary.port))
        self.assertIn("PrimaryPortClosed", self.replica.log())

    def test_it_stalls_again_and_again(self):
        self.form()
        began = time.monotonic()
        for _ in range(2):
            time.sleep(0.7)
            self.primary.freeze()
            time.sleep(0.85)
            self.primary.thaw()
        self.expect_takeover(began)
